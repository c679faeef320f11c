/// Bytes that are not what their format says.
package struct FormatError: Error, Equatable, CustomStringConvertible {
  package var description: String
  package init(_ description: String) { self.description = description }
}

/// Reads fields one after another. Every access is checked, so the bytes may come from anywhere.
struct ByteCursor {
  private(set) var rest: ArraySlice<UInt8>

  init(_ bytes: ArraySlice<UInt8>) { rest = bytes }

  mutating func take(_ count: Int) throws(FormatError) -> ArraySlice<UInt8> {
    guard count >= 0, count <= rest.count else { throw FormatError("a message ends early") }
    let end = rest.startIndex + count
    defer { rest = rest[end..<rest.endIndex] }
    return rest[rest.startIndex..<end]
  }

  mutating func byte() throws(FormatError) -> UInt8 { UInt8(try bigEndian(1)) }

  /// An unsigned number of up to 8 bytes.
  mutating func bigEndian(_ count: Int) throws(FormatError) -> UInt64 {
    try take(count).reduce(0) { $0 << 8 | UInt64($1) }
  }

  mutating func littleEndian(_ count: Int) throws(FormatError) -> UInt64 {
    try take(count).reversed().reduce(0) { $0 << 8 | UInt64($1) }
  }

  mutating func text(_ count: Int) throws(FormatError) -> String { String(decoding: try take(count), as: UTF8.self) }

  /// A text that ends with a zero byte.
  mutating func terminated() throws(FormatError) -> String {
    let text = try text(rest.prefix { $0 != 0 }.count)
    _ = try take(1)
    return text
  }
}

extension [UInt8] {
  mutating func append(bigEndian number: some FixedWidthInteger) {
    Swift.withUnsafeBytes(of: number.bigEndian) { append(contentsOf: $0) }
  }

  mutating func append(littleEndian number: some FixedWidthInteger) {
    Swift.withUnsafeBytes(of: number.littleEndian) { append(contentsOf: $0) }
  }

  mutating func append(terminated text: String) {
    append(contentsOf: text.utf8)
    append(0)
  }
}
