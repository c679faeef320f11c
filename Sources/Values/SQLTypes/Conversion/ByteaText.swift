/// The output format of bytea (the setting `bytea_output`).
package enum ByteaOutput: String, Sendable, CaseIterable {
  case hexadecimal = "hex"
  case escape
}

/// Text forms of bytea and uuid.
package enum ByteaText {
  private static let digits = Array("0123456789abcdef".utf8)
  /// `nibble` as a table, because branches are mispredicted for random bytes. 16: no digit.
  private static let values = (0...255).map { nibble($0) ?? 16 }

  /// Two hexadecimal digits per byte.
  package static func hexadecimal(_ bytes: [UInt8], after prefix: String = "") -> String {
    String(unsafeUninitializedCapacity: prefix.utf8.count + 2 * bytes.count) { [digits] result in
      var place = result.initialize(fromContentsOf: prefix.utf8)
      for byte in bytes {
        (result[place], result[place + 1]) = (digits[Int(byte >> 4)], digits[Int(byte & 15)])
        place += 2
      }
      return place
    }
  }

  /// bytea as printed by PostgreSQL: `\x` and hexadecimal digits.
  package static func text(_ bytes: [UInt8]) -> String { hexadecimal(bytes, after: "\\x") }

  /// Parses bytea in its hexadecimal or escape format.
  /// - Throws: 22P02 for a malformed escape, 22023 for malformed hexadecimal digits.
  package static func parse(_ text: String) throws(SQLError) -> [UInt8] {
    guard !text.utf8.starts(with: "\\x".utf8) else {
      var text = text
      return try text.withUTF8 { digits in Result { () throws(SQLError) in try parse(digits: digits[2...]) } }.get()
    }
    let bytes = Array(text.utf8)
    var result: [UInt8] = []
    var index = 0
    while index < bytes.count {
      if bytes[index] != 0x5c {
        result.append(bytes[index])
        index += 1
      } else if index + 1 < bytes.count, bytes[index + 1] == 0x5c {
        result.append(0x5c)
        index += 2
      } else {
        let octal = bytes[(index + 1)...].prefix(3)
        guard octal.count == 3, octal.allSatisfy({ $0 >= 0x30 && $0 <= 0x37 }), octal.first! <= 0x33 else {
          throw SQLError(.invalidTextRepresentation, "invalid input syntax for type bytea")
        }
        result.append(octal.reduce(0) { $0 &<< 3 | ($1 - 0x30) })
        index += 4
      }
    }
    return result
  }

  /// Bytes from hexadecimal digits; white space between pairs is skipped.
  package static func parseHexadecimal(_ digits: ArraySlice<UInt8>) throws(SQLError) -> [UInt8] {
    try digits.withUnsafeBufferPointer { (digits) throws(SQLError) in try parse(digits: digits[...]) }
  }

  private static func parse(digits: Slice<UnsafeBufferPointer<UInt8>>) throws(SQLError) -> [UInt8] {
    try [UInt8](unsafeUninitializedCapacity: digits.count / 2) { [values] (result, count) throws(SQLError) in
      var high: UInt8?
      for byte in digits {
        guard case let value = values[Int(byte)], value < 16 else {
          if isSpace(byte), high == nil { continue }
          throw SQLError(
            .invalidParameterValue, "invalid hexadecimal digit: \"\(String(decoding: [byte], as: UTF8.self))\"")
        }
        guard let first = high.take() else {
          high = value
          continue
        }
        result[count] = first << 4 | value
        count += 1
      }
      if high != nil { throw SQLError(.invalidParameterValue, "invalid hexadecimal data: odd number of digits") }
    }
  }

  /// A uuid as printed by PostgreSQL.
  package static func uuid(_ bytes: [UInt8]) -> String {
    let text = hexadecimal(bytes)
    guard bytes.count == 16 else { return text }
    var result = ""
    for (index, character) in text.enumerated() {
      if [8, 12, 16, 20].contains(index) { result.append("-") }
      result.append(character)
    }
    return result
  }

  /// Parses a uuid's 16 bytes: hexadecimal digits, optionally with hyphens after groups of four, and in braces.
  /// - Throws: 22P02.
  package static func parseUUID(_ text: String) throws(SQLError) -> [UInt8] {
    let invalid = SQLError(.invalidTextRepresentation, "invalid input syntax for type uuid: \"\(text)\"")
    var scanner = ByteScanner(text)
    let braced = scanner.accept(0x7b)
    var result: [UInt8] = []
    for index in 0..<16 {
      guard let high = scanner.peek.flatMap(nibble), let low = scanner.peek(1).flatMap(nibble) else { throw invalid }
      result.append(high << 4 | low)
      scanner.advance(2)
      if index % 2 == 1, index < 15 { _ = scanner.accept(0x2d) }
    }
    if braced, !scanner.accept(0x7d) { throw invalid }
    guard scanner.isAtEnd else { throw invalid }
    return result
  }

  private static func nibble(_ byte: UInt8) -> UInt8? {
    switch byte {
    case 0x30...0x39: return byte - 0x30
    case 0x61...0x66: return byte - 0x57
    case 0x41...0x46: return byte - 0x37
    default: return nil
    }
  }
}
