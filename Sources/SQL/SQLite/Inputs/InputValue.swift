import CSQLite
import SQLTypes

/// A value within `InputRows`, whose bytes have been checked.
struct InputValue {
  enum Tag: UInt8 {
    case null, integer, real, text, blob

    var bit: UInt8 { 1 << rawValue }
  }

  let start: UnsafeRawPointer

  private var tag: Tag { Tag(rawValue: start.load(as: UInt8.self)) ?? .null }
  private var word: UInt64 { UInt64(littleEndian: start.loadUnaligned(fromByteOffset: 1, as: UInt64.self)) }
  private var content: UnsafeRawBufferPointer {
    UnsafeRawBufferPointer(
      start: start + 5, count: Int(UInt32(littleEndian: start.loadUnaligned(fromByteOffset: 1, as: UInt32.self))))
  }

  var next: InputValue {
    switch tag {
    case .null: InputValue(start: start + 1)
    case .integer, .real: InputValue(start: start + 9)
    case .text, .blob: InputValue(start: start + 5 + content.count)
    }
  }

  var stored: StoredValue {
    switch tag {
    case .null: .null
    case .integer: .integer(Int64(bitPattern: word))
    case .real: .real(Double(bitPattern: word))
    case .text: .text(String(decoding: content, as: UTF8.self))
    case .blob: .blob(Array(content))
    }
  }

  func setResult(of context: OpaquePointer?) {
    switch tag {
    case .null: sqlite3_result_null(context)
    case .integer: sqlite3_result_int64(context, Int64(bitPattern: word))
    case .real: sqlite3_result_double(context, Double(bitPattern: word))
    case .text: sqlite3_result_text(context, (start + 5).assumingMemoryBound(to: CChar.self), Int32(content.count), nil)
    case .blob: sqlite3_result_blob(context, start + 5, Int32(content.count), nil)
    }
  }

  // MARK: Hashing

  /// The same for all values that SQLite takes for equal under the collation; nil stands for BINARY.
  func hash(collation: String?) -> UInt64 {
    switch tag {
    case .null: 0
    case .integer: Self.mixed(word)
    case .real: Self.hash(Double(bitPattern: word))
    case .text: Self.hash(content, collation)
    case .blob: Self.hash(content, nil)
    }
  }

  /// The same for a `sqlite3_value`.
  static func hash(_ value: OpaquePointer?, collation: String?) -> UInt64 {
    switch sqlite3_value_type(value) {
    case SQLITE_INTEGER: return mixed(UInt64(bitPattern: sqlite3_value_int64(value)))
    case SQLITE_FLOAT: return hash(sqlite3_value_double(value))
    case SQLITE_NULL: return 0
    case let type:
      let bytes = sqlite3_value_blob(value)
      return hash(
        UnsafeRawBufferPointer(start: bytes, count: Int(sqlite3_value_bytes(value))),
        type == SQLITE_TEXT ? collation : nil)
    }
  }

  /// The last step of SplitMix64.
  static func mixed(_ word: UInt64) -> UInt64 {
    let first = (word ^ word >> 30) &* 0xbf58_476d_1ce4_e5b9
    let second = (first ^ first >> 27) &* 0x94d0_49bb_1331_11eb
    return second ^ second >> 31
  }

  private static func hash(_ number: Double) -> UInt64 {
    mixed(Int64(exactly: number).map { UInt64(bitPattern: $0) } ?? number.bitPattern)
  }

  private static func hash(_ bytes: UnsafeRawBufferPointer, _ collation: String?) -> UInt64 {
    var hasher = Hasher()
    if let collation {
      var key = CollationKey.key(.text(String(decoding: bytes, as: UTF8.self)), collation: collation).textValue ?? ""
      key.withUTF8 { hasher.combine(bytes: UnsafeRawBufferPointer($0)) }
    } else {
      hasher.combine(bytes: bytes)
    }
    return UInt64(truncatingIfNeeded: hasher.finalize())
  }
}
