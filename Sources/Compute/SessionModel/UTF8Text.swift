import SQLTypes

/// Checks text from outside.
package enum UTF8Text {
  /// Decodes text. Throws 22021 with the invalid bytes, as PostgreSQL prints them.
  package static func decode(_ bytes: UnsafeRawBufferPointer) throws(SQLError) -> String {
    // PostgreSQL's text cannot contain zero bytes.
    if bytes.isPlainASCII { return String(decoding: bytes, as: UTF8.self) }
    if !bytes.contains(0), let text = String(validating: bytes, as: UTF8.self) { return text }
    throw invalidSequence(in: Array(bytes))
  }

  /// The same for a part of an array.
  package static func decode(_ bytes: ArraySlice<UInt8>) throws(SQLError) -> String {
    try bytes.withUnsafeBytes { bytes in Result { () throws(SQLError) in try decode(bytes) } }.get()
  }

  /// The error for the first invalid sequence.
  private static func invalidSequence(in bytes: [UInt8]) -> SQLError {
    var start = 0
    while start < bytes.count {
      let length = sequenceLength(bytes[start])
      let end = min(start + length, bytes.count)
      if bytes[start] == 0 || end - start < length || String(validating: bytes[start..<end], as: UTF8.self) == nil {
        return SQLError(
          .characterNotInRepertoire,
          "invalid byte sequence for encoding \"UTF8\": \(shown(Array(bytes[start..<end])))")
      }
      start = end
    }
    return SQLError(.characterNotInRepertoire, "invalid byte sequence for encoding \"UTF8\"")
  }

  /// Bytes as PostgreSQL prints them.
  package static func shown(_ bytes: [UInt8]) -> String { bytes.map { "0x" + hexadecimal($0) }.joined(separator: " ") }

  /// Length of the character that begins with this byte.
  package static func sequenceLength(_ lead: UInt8) -> Int {
    switch lead {
    case 0xc0..<0xe0: 2
    case 0xe0..<0xf0: 3
    case 0xf0..<0xf8: 4
    default: 1
    }
  }

  private static func hexadecimal(_ byte: UInt8) -> String {
    let digits = String(byte, radix: 16)
    return digits.utf8.count == 1 ? "0" + digits : digits
  }
}
