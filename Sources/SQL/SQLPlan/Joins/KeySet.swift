import SQLTypes

/// The different values in a column of fetched rows, to be sent to another table's tablets.
struct KeySet {
  /// For one round.
  static let maximumCount = 50_000
  /// For the keys of all fragments of an input together. A request to a shard has at most 16 MiB.
  static let maximumBytes = 2 << 20
  /// For a set that is sent in `batches`.
  private static let maximumKeptBytes = 16 << 20

  /// How many keys are worth sending in batches.
  var batchedCount = 0
  private var integers: Set<Int64> = []
  /// Texts and blobs, as `RowCodec` has them.
  private var others: Set<[UInt8]> = []
  private(set) var sizeBytes = 0

  var count: Int { integers.count + others.count }

  /// Adds an encoded value. Returns false if the set cannot be used any more.
  mutating func add(_ value: UnsafeRawBufferPointer) -> Bool {
    switch value[0] {
    case Self.nullTag: return true
    case Self.integerTag:
      if integers.insert(Int64(littleEndian: value.loadUnaligned(fromByteOffset: 1, as: Int64.self))).inserted {
        sizeBytes += value.count
      }
    // SQLite's JSON ends a text at a zero byte.
    case Self.textTag where !value.dropFirst(Self.headerBytes).contains(0), Self.blobTag:
      if others.insert(Array(value)).inserted { sizeBytes += value.count }
    default: return false
    }
    return count <= Self.maximumCount && sizeBytes <= Self.maximumBytes
      || count <= batchedCount && sizeBytes <= Self.maximumKeptBytes
  }

  /// The keys in their order, divided so that a round can send this many copies of each batch.
  func batches(copies: Int) -> [KeySet] {
    var all = [KeySet()]
    func place(forBytes bytes: Int) -> Int {
      let last = all.count - 1
      if all[last].count == Self.maximumCount || (all[last].sizeBytes + bytes) * copies > Self.maximumBytes {
        all.append(KeySet())
      }
      all[all.count - 1].sizeBytes += bytes
      return all.count - 1
    }
    for integer in integers.sorted() {
      let batch = place(forBytes: Self.integerBytes)
      all[batch].integers.insert(integer)
    }
    for value in others.sorted(by: { $0.lexicographicallyPrecedes($1) }) {
      let batch = place(forBytes: value.count)
      all[batch].others.insert(value)
    }
    return all
  }

  var values: [StoredValue] {
    integers.map { .integer($0) } + others.flatMap { (try? RowCodec.decode($0)) ?? [] }
  }

  /// Leaves out the keys without a part.
  func split(by part: (StoredValue) -> Int?) -> [Int: KeySet] {
    var parts: [Int: KeySet] = [:]
    for integer in integers {
      if let place = part(.integer(integer)) { parts[place, default: KeySet()].integers.insert(integer) }
    }
    for other in others {
      if let place = (try? RowCodec.decode(other))?.first.flatMap(part) {
        parts[place, default: KeySet()].others.insert(other)
      }
    }
    return parts
  }

  /// A JSON array. Blobs are texts in the form that `bytea` reads. The same keys give the same text.
  var json: String {
    var bytes = [UInt8(ascii: "[")]
    for integer in integers.sorted() { bytes += "\(integer),".utf8 }
    for value in others.sorted(by: { $0.lexicographicallyPrecedes($1) }) {
      bytes += value[0] == Self.blobTag ? #""\\x"#.utf8 : #"""#.utf8
      for byte in value.dropFirst(Self.headerBytes) {
        let isEscaped = byte < 0x20 || byte == UInt8(ascii: "\"") || byte == UInt8(ascii: "\\")
        guard isEscaped || value[0] == Self.blobTag else {
          bytes.append(byte)
          continue
        }
        if value[0] == Self.textTag { bytes += #"\u00"#.utf8 }
        bytes += [Self.digits[Int(byte >> 4)], Self.digits[Int(byte & 15)]]
      }
      bytes += #"","#.utf8
    }
    if count > 0 { bytes.removeLast() }
    return String(decoding: bytes + [UInt8(ascii: "]")], as: UTF8.self)
  }

  /// SQL for a key of this type, from the `value` of `json`.
  static func keyText(_ type: SQLType) -> String {
    let blob = "pg_in(\(SQLType.bytea.oid), value, -1)"
    if type == .unsignedBigint { return "CASE type WHEN 'text' THEN \(blob) ELSE value END" }
    return type.sqliteColumnType == "BLOB" ? blob : "value"
  }

  private static let digits = Array("0123456789abcdef".utf8)
  private static let nullTag = RowCodec.encode([.null])[0]
  private static let integerTag = RowCodec.encode([.integer(0)])[0]
  private static let textTag = RowCodec.encode([.text("")])[0]
  private static let blobTag = RowCodec.encode([.blob([])])[0]
  private static let integerBytes = RowCodec.encode([.integer(0)]).count
  private static let headerBytes = RowCodec.encode([.text("")]).count
}
