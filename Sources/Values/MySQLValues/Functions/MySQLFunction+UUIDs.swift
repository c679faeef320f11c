import SQLTypes

// MariaDB sorts the UUIDs of versions 1 to 5 by their groups of digits from last to first, and all others by their bytes.
// Indexes store the keys, so they must never change.
extension MySQLFunction {
  static let uuids: [MySQLFunction] = [
    // Bytes with that order. A 17th byte marks reversed groups.
    MySQLFunction("_uuid_key", "b>b") { a in
      let bytes = a.bytes(0)
      guard bytes.count == 16, (1..<0x60).contains(bytes[6]), bytes[8] >= 0x80 else { return .blob(bytes) }
      return .blob(joined([10..<16, 8..<10, 6..<8, 4..<6, 0..<4], of: bytes) + [0])
    },
    MySQLFunction("_uuid_of_key", "b>b") { a in
      a.bytes(0).count == 17 ? .blob(joined([12..<16, 10..<12, 8..<10, 6..<8, 0..<6], of: a.bytes(0))) : a[0]
    },
    // A text or bytes that are compared with a UUID; NULL if they are none.
    MySQLFunction("_uuid", "t>b") { a in
      if a.bytes(0).count == 16 { return a[0] }
      return (try? ByteaText.parseUUID(a.text(0))).map(StoredValue.blob) ?? .null
    },
  ]

  private static func joined(_ groups: [Range<Int>], of bytes: [UInt8]) -> [UInt8] { groups.flatMap { bytes[$0] } }
}
