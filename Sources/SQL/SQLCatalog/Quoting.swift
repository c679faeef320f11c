import Metadata
import SQLTypes

/// Quotes and parentheses as PostgreSQL prints them in definitions.
package enum Quoting {
  /// An identifier for SQL, quoted if necessary.
  package static func name(_ name: String) -> String {
    let plain = name.utf8.enumerated().allSatisfy { position, byte in
      (97...122).contains(byte) || byte == 95 || (position > 0 && ((48...57).contains(byte) || byte == 36))
    }
    if plain, !name.isEmpty, !SQLKeywords.reserved.contains(name) { return name }
    return name.quoted(with: "\"")
  }

  /// A string literal.
  package static func literal(_ text: String) -> String {
    text.quoted(with: "'")
  }

  /// The quoted column names: `(a, b)`.
  package static func columnList(_ columns: [Int], of table: TableDefinition) -> String {
    "(" + columns.map { Self.name(table.columns[$0 - 1].name) }.joined(separator: ", ") + ")"
  }

  /// An expression without its outer parentheses.
  package static func withoutParentheses(_ expression: String) -> String {
    var bytes = Array(expression.utf8)[...]
    while bytes.first == UInt8(ascii: "("), bytes.last == UInt8(ascii: ")") {
      var depth = 0
      var quote: UInt8?
      var closing = bytes.startIndex
      for (place, byte) in zip(bytes.indices, bytes) {
        if let open = quote {
          if byte == open { quote = nil }
          continue
        }
        switch byte {
        case UInt8(ascii: "'"), UInt8(ascii: "\""): quote = byte
        case UInt8(ascii: "("): depth += 1
        case UInt8(ascii: ")"): depth -= 1
        default: break
        }
        if depth == 0 {
          closing = place
          break
        }
      }
      guard closing == bytes.index(before: bytes.endIndex) else { break }
      bytes = bytes.dropFirst().dropLast()
    }
    return String(decoding: bytes, as: UTF8.self)
  }
}
