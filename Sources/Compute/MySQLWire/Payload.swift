import MySQLValues
import SQLTypes

/// Reads the fields of a message. Integers are little-endian.
struct PayloadReader {
  private(set) var rest: ArraySlice<UInt8>

  init(_ bytes: ArraySlice<UInt8>) { rest = bytes }

  static let malformed = SQLError(mysql: 1835, "Malformed communication packet")

  mutating func bytes(_ count: Int) throws(SQLError) -> ArraySlice<UInt8> {
    guard count <= rest.count else { throw Self.malformed }
    defer { rest.removeFirst(count) }
    return rest.prefix(count)
  }

  mutating func integer(_ count: Int) throws(SQLError) -> UInt64 {
    try bytes(count).reversed().reduce(0) { $0 << 8 | UInt64($1) }
  }
  mutating func count(_ bytes: Int) throws(SQLError) -> Int { Int(clamping: try integer(bytes)) }
  mutating func byte() throws(SQLError) -> UInt8 { UInt8(try integer(1)) }

  /// Bytes behind their length.
  mutating func counted() throws(SQLError) -> ArraySlice<UInt8> {
    let first = try count(1)
    return try bytes(first < 0xfb ? first : count(first == 0xfc ? 2 : first == 0xfd ? 3 : 8))
  }

  /// A text up to a zero or the message's end.
  mutating func terminated() -> String {
    let text = rest.prefix { $0 != 0 }
    rest = rest.dropFirst(text.count + 1)
    return String(decoding: text, as: UTF8.self)
  }
}

extension [UInt8] {
  mutating func add(_ value: some BinaryInteger, bytes: Int) {
    let bits = UInt64(truncatingIfNeeded: value)
    for place in 0..<bytes { append(UInt8(truncatingIfNeeded: bits >> (8 * place))) }
  }

  /// An integer in as few bytes as it needs.
  mutating func add(count: Int) {
    guard !(0..<0xfb).contains(count) else { return append(UInt8(count)) }
    let bytes = count >> 16 == 0 ? 2 : count >> 24 == 0 ? 3 : 8
    append(bytes == 2 ? 0xfc : bytes == 3 ? 0xfd : 0xfe)
    add(count, bytes: bytes)
  }

  mutating func add(counted bytes: some Collection<UInt8>) {
    add(count: bytes.count)
    self += bytes
  }
}
