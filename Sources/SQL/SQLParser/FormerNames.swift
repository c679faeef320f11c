import SQLTypes

/// Keeps the words that PostgreSQL 16 to 18 made keywords usable as names, as in the SQL that older versions accepted and stored.
///
/// The parser gets such a word with another first byte, which UTF-8 never has. So it sees a name, and no position changes.
enum FormerNames {
  /// These can still name columns and tables, but no longer functions and types.
  private static let keywords: [StaticString] = [
    "json", "json_array", "json_arrayagg", "json_exists", "json_object", "json_objectagg", "json_query", "json_scalar",
    "json_serialize", "json_table", "json_value", "merge_action",
  ]
  /// The first letters of all these words, and the byte for the first of them.
  private static let initials = Array("jms".utf8)
  private static let firstMask: UInt8 = 0xF8

  /// The text with a NUL at its end; nil if it has no such word.
  ///
  /// - Parameter all: false hides only `system_user`, which is reserved now.
  static func masked(_ text: String, all: Bool) -> [UInt8]? {
    var text = text
    return text.withUTF8 { bytes in
      let mayHaveReserved = bytes.indices.dropFirst(6).dropLast().contains {
        bytes[$0] == UInt8(ascii: "_") && bytes[$0 - 1] | 0x20 == UInt8(ascii: "m")
          && bytes[$0 + 1] | 0x20 == UInt8(ascii: "u")
      }
      guard all || mayHaveReserved else { return nil }
      var (scanner, copy) = (SQLScanner(bytes), [UInt8]?.none)
      while let token = scanner.next() {
        guard scanner.matches(token, "system_user") || all && keywords.contains(where: { scanner.matches(token, $0) }),
          let letter = initials.firstIndex(of: bytes[token.start] | 0x20)
        else { continue }
        if copy == nil { copy = bytes + [0] }
        copy?[token.start] = firstMask + UInt8(letter)
      }
      return copy
    }
  }

  /// Restores the words in a text that the parser has returned.
  static func unmask(_ text: UnsafeMutablePointer<CChar>?) {
    guard var next = text else { return }
    while next.pointee != 0 {
      let letter = Int(UInt8(bitPattern: next.pointee)) - Int(firstMask)
      if initials.indices.contains(letter) { next.pointee = CChar(bitPattern: initials[letter]) }
      next += 1
    }
  }
}
