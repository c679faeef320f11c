/// Reads and writes the parts of a binary form: numbers of four bytes, and values that follow their lengths.
struct BinaryFields {
  var rest: ArraySlice<UInt8>

  mutating func word() throws(SQLError) -> Int {
    guard rest.count >= 4 else { throw BinaryFormat.invalid }
    defer { rest.removeFirst(4) }
    return Int(Int32(bitPattern: rest.prefix(4).reduce(0) { $0 << 8 | UInt32($1) }))
  }

  /// The next value; nil for NULL, whose length is -1.
  mutating func counted() throws(SQLError) -> [UInt8]? {
    let length = try word()
    guard length >= 0 else { return nil }
    guard rest.count >= length else { throw BinaryFormat.invalid }
    defer { rest.removeFirst(length) }
    return Array(rest.prefix(length))
  }

  static func counted(_ value: [UInt8]?) -> [UInt8] {
    BinaryFormat.bigEndian(Int32(value?.count ?? -1)) + (value ?? [])
  }
}
