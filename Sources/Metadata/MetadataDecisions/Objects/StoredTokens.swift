import SQLTypes

/// SQL of the catalog, split by the lexer that the parser uses too. A constant is one token, and comments are none.
struct StoredTokens {
  private let bytes: [UInt8]
  private let tokens: [SQLScanner.Token]

  init(_ sql: String) {
    bytes = Array(sql.utf8)
    tokens = bytes.withUnsafeBufferPointer { buffer in
      Array(sequence(state: SQLScanner(buffer)) { $0.next() })
    }
  }

  var places: Range<Int> { tokens.indices }

  /// A token as it is written; empty outside of the text.
  subscript(place: Int) -> String {
    tokens.indices.contains(place)
      ? String(decoding: bytes[tokens[place].start..<tokens[place].end], as: UTF8.self) : ""
  }

  func kind(at place: Int) -> SQLScanner.Kind? { tokens.indices.contains(place) ? tokens[place].kind : nil }

  /// The identifier that a token spells.
  func name(at place: Int) -> String? {
    switch kind(at: place) {
    case .word: String(decoding: self[place].utf8.map { (65...90).contains($0) ? $0 + 32 : $0 }, as: UTF8.self)
    case .quotedName: String(self[place].unicodeScalars.dropFirst().dropLast()).replacing("\"\"", with: "\"")
    default: nil
    }
  }

  /// The value of a constant that `quote_literal` has written.
  func literal(at place: Int) -> String? {
    let (written, hasEscapes) = (self[place], self[place].hasPrefix("E'"))
    guard hasEscapes || written.hasPrefix("'") else { return nil }
    let value = String(written.unicodeScalars.dropFirst(hasEscapes ? 2 : 1).dropLast()).replacing("''", with: "'")
    return hasEscapes ? value.replacing("\\\\", with: "\\") : value
  }

  func isKeyword(_ word: String, at place: Int) -> Bool { kind(at: place) == .word && name(at: place) == word }

  /// Whether a token follows `::`.
  func followsCast(_ place: Int) -> Bool { self[place - 1] == ":" && self[place - 2] == ":" }

  /// The text in which `replacement` has replaced a number of tokens from a place on.
  func replacing(_ replacement: (_ place: Int) -> (count: Int, text: String)?) -> String {
    var (result, copied) = ([UInt8](), 0)
    for place in tokens.indices {
      guard tokens[place].start >= copied, let (count, text) = replacement(place) else { continue }
      result += bytes[copied..<tokens[place].start] + Array(text.utf8)
      copied = tokens[place + count - 1].end
    }
    return String(decoding: result + bytes[copied...], as: UTF8.self)
  }
}

/// Text as an SQL literal.
func quotedLiteral(_ text: String) -> String { text.quoted(with: "'") }
