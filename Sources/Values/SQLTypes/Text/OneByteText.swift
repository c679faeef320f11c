/// Values of the one-byte type `"char"`: one ASCII character, an empty text for zero, or `\ooo` for another byte.
package enum OneByteText {
  /// From text: three octal digits after a backslash, otherwise the first byte.
  package static func parse(_ text: String) -> String {
    let bytes = Array(text.utf8.prefix(5))
    if bytes.count == 4, bytes[0] == 0x5c, (0x30...0x33).contains(bytes[1]),
      bytes[2...].allSatisfy({ (0x30...0x37).contains($0) })
    {
      return OneByteText.text(bytes[1...].reduce(0) { $0 << 3 | ($1 - 0x30) })
    }
    return OneByteText.text(bytes.first ?? 0)
  }

  /// The stored and printed form of a byte.
  package static func text(_ byte: UInt8) -> String {
    if byte == 0 { return "" }
    if byte < 0x80 { return String(Unicode.Scalar(byte)) }
    return "\\" + [byte >> 6, byte >> 3 & 7, byte & 7].map { String($0) }.joined()
  }

  /// The byte of a stored value.
  package static func byte(_ stored: String) -> UInt8 {
    let bytes = Array(stored.utf8)
    guard bytes.count == 4 else { return bytes.first ?? 0 }
    return bytes[1...].reduce(0) { $0 << 3 | ($1 & 7) }
  }
}
