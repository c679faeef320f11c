import SQLTypes

/// The different values in a column of fetched rows, to be sent to another table's tablets.
struct KeySet {
  /// For one round.
  static let maximumCount = 50_000
  /// For the keys of all fragments of an input together. A request to a shard has at most 16 MiB.
  static let maximumBytes = 2 << 20
  /// An incomplete set counts one in this many of its further keys.
  private static let sampling = 64

  /// How many keys are worth sending in `KeyBatches`.
  var batchedCount = 0
  private var integers: Set<Int64> = []
  /// Texts and blobs, as `RowCodec` has them.
  private var others: Set<[UInt8]> = []
  private var sampledHashes: Set<UInt64> = []
  private(set) var sizeBytes = 0
  /// Whether a key is too long even for a batch of its own.
  private(set) var hasOverlongKey = false

  /// An estimate, unless the set is complete.
  var count: Int { integers.count + others.count + sampledHashes.count * Self.sampling }
  /// Whether it has kept all keys.
  var isComplete: Bool { count <= Self.maximumCount && sizeBytes <= Self.maximumBytes }

  /// Adds an encoded value. Returns false if the set cannot be used any more.
  mutating func add(_ value: UnsafeRawBufferPointer) -> Bool {
    switch value[0] {
    case Self.nullTag: return true
    // SQLite's JSON ends a text at a zero byte.
    case Self.textTag where !value.dropFirst(Self.headerBytes).contains(0), Self.blobTag, Self.integerTag: break
    default: return false
    }
    if value.count > KeyBatches.maximumBytes, Self.jsonBytes(value) > KeyBatches.maximumKeyBytes {
      hasOverlongKey = true
    }
    if isComplete { insert(value) } else { sample(value) }
    return isComplete || count <= batchedCount
  }

  /// Keeps a value that `add` accepts.
  mutating func insert(_ value: UnsafeRawBufferPointer) {
    guard value[0] != Self.nullTag else { return }
    let isNew = Self.integer(value).map { integers.insert($0).inserted } ?? others.insert(Array(value)).inserted
    if isNew { sizeBytes += value.count }
  }

  private mutating func sample(_ value: UnsafeRawBufferPointer) {
    // Multiplicative hashing by the golden ratio; the high bits depend on all bytes.
    let hash = value.reduce(UInt64(0)) { ($0 ^ UInt64($1)) &* 0x9E37_79B9_7F4A_7C15 }
    guard hash < .max / UInt64(Self.sampling),
      !(Self.integer(value).map(integers.contains) ?? others.contains(Array(value)))
    else { return }
    sampledHashes.insert(hash)
  }

  private static func integer(_ value: UnsafeRawBufferPointer) -> Int64? {
    value[0] == integerTag ? Int64(littleEndian: value.loadUnaligned(fromByteOffset: 1, as: Int64.self)) : nil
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
        guard Self.isEscaped(byte) || value[0] == Self.blobTag else {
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

  private static func isEscaped(_ byte: UInt8) -> Bool {
    byte < 0x20 || byte == UInt8(ascii: "\"") || byte == UInt8(ascii: "\\")
  }

  /// The length of a text or blob in `json`.
  private static func jsonBytes(_ value: UnsafeRawBufferPointer) -> Int {
    let bytes = value.dropFirst(headerBytes)
    return value[0] == blobTag ? 2 * bytes.count : bytes.count + 5 * bytes.count(where: isEscaped)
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
  private static let headerBytes = RowCodec.encode([.text("")]).count
}
