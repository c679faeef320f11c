import SQLTypes
import SessionModel

/// Reads the fields of a message's body and checks every read against its end.
///
/// Invalid content throws PostgreSQL's errors (08P01, 22021).
struct MessageReader {
  private let bytes: UnsafeRawBufferPointer
  /// The array that holds `bytes`, and their place in it.
  private let source: (array: [UInt8], start: Int)
  private let encoding: ClientEncoding
  private(set) var offset = 0

  /// Reads a body from all bytes or a range of them.
  static func read<Value>(
    _ bytes: [UInt8], in range: Range<Int>? = nil, encoding: ClientEncoding = .utf8,
    _ body: (inout MessageReader) throws(SQLError) -> Value
  ) throws(SQLError) -> Value {
    let range = range ?? bytes.indices
    let result = bytes.withUnsafeBytes { all -> Result<Value, SQLError> in
      var reader = MessageReader(
        bytes: UnsafeRawBufferPointer(rebasing: all[range]), source: (bytes, range.lowerBound), encoding: encoding)
      return Result { () throws(SQLError) in try body(&reader) }
    }
    return try result.get()
  }

  /// Number of unread bytes.
  var remainingCount: Int { bytes.count - offset }

  private static let insufficient = SQLError(.protocolViolation, "insufficient data left in message")

  /// One byte.
  mutating func readByte() throws(SQLError) -> UInt8 {
    guard remainingCount >= 1 else { throw Self.insufficient }
    defer { offset += 1 }
    return bytes[offset]
  }

  /// Two bytes, big-endian.
  mutating func readInt16() throws(SQLError) -> Int16 {
    guard remainingCount >= 2 else { throw Self.insufficient }
    defer { offset += 2 }
    return Int16(bigEndian: bytes.loadUnaligned(fromByteOffset: offset, as: Int16.self))
  }

  /// Four bytes, big-endian.
  mutating func readInt32() throws(SQLError) -> Int32 {
    guard remainingCount >= 4 else { throw Self.insufficient }
    defer { offset += 4 }
    return Int32(bigEndian: bytes.loadUnaligned(fromByteOffset: offset, as: Int32.self))
  }

  /// Four bytes, big-endian, unsigned.
  mutating func readUInt32() throws(SQLError) -> UInt32 { UInt32(bitPattern: try readInt32()) }

  /// The number of the following items, which take at least `itemBytes` each. The count is checked before memory is
  /// allocated for them.
  mutating func readCount(itemBytes: Int) throws(SQLError) -> Int {
    let count = Int(UInt16(bitPattern: try readInt16()))
    guard count * itemBytes <= remainingCount else { throw Self.insufficient }
    return count
  }

  /// Skips bytes.
  mutating func skip(count: Int) throws(SQLError) {
    guard count >= 0, count <= remainingCount else { throw Self.insufficient }
    offset += count
  }

  /// A zero-terminated string in the client's encoding.
  mutating func readString() throws(SQLError) -> String {
    let rest = UnsafeRawBufferPointer(rebasing: bytes[offset...])
    guard let length = rest.firstIndex(of: 0) else {
      throw SQLError(.protocolViolation, "invalid string in message")
    }
    offset += length + 1
    guard length > 0 else { return "" }
    let text = UnsafeRawBufferPointer(rebasing: rest[..<length])
    return encoding.isConverted ? try UTF8Text.decode(encoding.decode(text)[...]) : try UTF8Text.decode(text)
  }

  /// What was read since an offset, without a copy.
  func slice(from first: Int) -> ArraySlice<UInt8> { source.array[source.start + first..<source.start + offset] }

  /// Copies the remaining bytes.
  mutating func readRest() -> [UInt8] {
    defer { offset = bytes.count }
    return Array(bytes[offset...])
  }

  /// Throws if there are unread bytes.
  func expectEnd() throws(SQLError) {
    guard remainingCount == 0 else { throw SQLError(.protocolViolation, "invalid message format") }
  }
}
