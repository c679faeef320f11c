/// `unistr`: characters from their code points.
package enum UnicodeEscapes {
  /// Replaces `\XXXX`, `\+XXXXXX`, `\uXXXX`, `\UXXXXXXXX` and surrogate pairs with characters.
  /// - Throws: 42601 for anything else after a backslash.
  package static func decode(_ text: String) throws(SQLError) -> String {
    var result: [UInt8] = []
    var scanner = ByteScanner(text)
    var high: UInt32?
    while let byte = scanner.peek {
      scanner.advance()
      if byte != 0x5c || scanner.accept(0x5c) {
        if high != nil { throw invalidPair }
        result.append(byte)
        continue
      }
      let code = try code(&scanner)
      switch (high, code) {
      case (nil, 0xd800..<0xdc00): high = code
      case (let first?, 0xdc00..<0xe000):
        append(0x10000 + (first & 0x3ff) << 10 + (code & 0x3ff), to: &result)
        high = nil
      case (nil, 0xdc00..<0xe000), (_?, _): throw invalidPair
      case (nil, 0), (nil, 0x110000...): throw SQLError(.syntaxError, "invalid Unicode code point: \(code)")
      case (nil, _): append(code, to: &result)
      }
    }
    if high != nil { throw invalidPair }
    return String(decoding: result, as: UTF8.self)
  }

  private static let invalidPair = SQLError(.syntaxError, "invalid Unicode surrogate pair")

  private static func append(_ code: UInt32, to bytes: inout [UInt8]) {
    if let scalar = Unicode.Scalar(code) { bytes.append(contentsOf: String(scalar).utf8) }
  }

  private static func code(_ scanner: inout ByteScanner) throws(SQLError) -> UInt32 {
    var width = 4
    if scanner.accept(0x2b) {
      width = 6
    } else if scanner.peek == 0x55 {
      scanner.advance()
      width = 8
    } else {
      _ = scanner.accept(0x75)
    }
    var code: UInt32 = 0
    for _ in 0..<width {
      guard let byte = scanner.peek, byte < 0x80, let digit = Character(Unicode.Scalar(byte)).hexDigitValue else {
        throw SQLError(
          .syntaxError, "invalid Unicode escape",
          hint: "Unicode escapes must be \\XXXX, \\+XXXXXX, \\uXXXX, or \\UXXXXXXXX.")
      }
      code = code << 4 | UInt32(digit)
      scanner.advance()
    }
    return code
  }
}
