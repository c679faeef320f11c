/// The parts of record and range literals: texts, quoted where a character would end them or be lost.
enum QuotedPart {
  /// Writes a part.
  ///
  /// - Parameter special: what must be quoted, besides quotes, backslashes and white space.
  static func text(_ part: String, special: [UInt8]) -> String {
    let quotes: [UInt8] = [0x22, 0x5c]
    guard part.isEmpty || part.utf8.contains(where: { isSpace($0) || quotes.contains($0) || special.contains($0) })
    else { return part }
    var bytes: [UInt8] = [0x22]
    for byte in part.utf8 {
      if quotes.contains(byte) { bytes.append(byte) }
      bytes.append(byte)
    }
    bytes.append(0x22)
    return String(decoding: bytes, as: UTF8.self)
  }

  /// Reads a part up to one of the characters that end it. nil: nothing is there, or the literal ends too early; the
  /// scanner is at its end then.
  static func read(_ scanner: inout ByteScanner, upTo ends: [UInt8]) -> String? {
    if let byte = scanner.peek, ends.contains(byte) { return nil }
    var bytes: [UInt8] = []
    var isQuoted = false
    while let byte = scanner.peek, isQuoted || !ends.contains(byte) {
      scanner.advance()
      if byte == 0x5c {
        guard let escaped = scanner.peek else { return nil }
        bytes.append(escaped)
        scanner.advance()
      } else if byte == 0x22 {
        if isQuoted, scanner.accept(0x22) { bytes.append(0x22) } else { isQuoted.toggle() }
      } else {
        bytes.append(byte)
      }
    }
    return scanner.isAtEnd ? nil : String(decoding: bytes, as: UTF8.self)
  }
}
