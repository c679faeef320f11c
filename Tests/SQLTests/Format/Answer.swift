import BinaryCoding

/// What a client sees of a statement, as the lines of a file.
struct Answer {
  var lines: [String] = []
  /// The last error's whole message. Files have only its beginning.
  var errorMessage: String?

  /// The statement waits for a lock of another session.
  static let waits = Answer(lines: ["waits"])

  private static let maximumRows = 100
  private static let maximumValueBytes = 2000

  var isError: Bool { lines.last?.after("ERROR ") != nil }

  /// Compares bytes. Of an error only the code counts: its message is there for the reader.
  func matches(_ other: Answer) -> Bool { compared == other.compared }

  private var compared: [[UInt8]] {
    lines.map { Array($0.after("ERROR ") == nil ? $0.utf8[...] : $0.utf8.prefix { $0 != UInt8(ascii: ":") }) }
  }

  mutating func addError(code: String, message: String) {
    let words = message.split(whereSeparator: \.isWhitespace).joined(separator: " ")
    errorMessage = words
    lines.append("ERROR \(code): \(words.prefix(120))")
  }

  /// Rows are sorted unless the statement has asked for an order.
  mutating func addRows(_ rows: [[[UInt8]?]], isOrdered: @autoclosure () -> Bool) {
    var texts = rows.map { $0.isEmpty ? "()" : $0.map(Self.text).joined(separator: " | ") }
    if texts.count > 1, !isOrdered() { texts.sort { $0.utf8.lexicographicallyPrecedes($1.utf8) } }
    lines +=
      texts.count <= Self.maximumRows
      ? texts : ["(\(texts.count) rows, \(Self.digest(Array(texts.joined(separator: "\n").utf8))))"]
  }

  /// A value; in quotes if it could be mistaken for something else.
  static func text(_ value: [UInt8]?) -> String {
    guard let value else { return "NULL" }
    guard value.count <= maximumValueBytes else { return "(\(value.count) bytes, \(digest(value)))" }
    let text = String(validating: value, as: UTF8.self)
    if let text, let first = value.first, let last = value.last, first != 32, first != 34, last != 32, text != "NULL",
      text.after("ERROR ") == nil, !value.contains(where: { $0 < 32 || $0 == UInt8(ascii: "|") })
    {
      return text
    }
    let escaped = value.flatMap { byte -> [UInt8] in
      switch byte {
      case 10: Array("\\n".utf8)
      case 34, 92: [92, byte]
      case ..<32: Array("\\x\(hexadecimal(byte))".utf8)
      default: byte >= 128 && text == nil ? Array("\\x\(hexadecimal(byte))".utf8) : [byte]
      }
    }
    return "\"\(String(decoding: escaped, as: UTF8.self))\""
  }

  private static func hexadecimal(_ byte: UInt8) -> String { (byte < 16 ? "0" : "") + String(byte, radix: 16) }

  private static func digest(_ bytes: [UInt8]) -> String {
    var hash = SHA256()
    hash.update(bytes)
    return "SHA-256 " + hash.finish().prefix(8).map(hexadecimal).joined()
  }

  /// Whether the outermost query has an ORDER BY, or the rows are the lines of a plan.
  static func isOrdered(_ sql: String) -> Bool {
    let words = sql.outline.words
    return words.first == "explain" || zip(words, words.dropFirst()).contains { $0 == ("order", "by") }
  }
}

extension String {
  /// The statement in lower case, with blanks for what is in quotes, and for what is in parentheses with those.
  var outline: String {
    var (depth, isQuoted) = (0, false)
    let bytes = lowercased().utf8.map { byte -> UInt8 in
      if byte == UInt8(ascii: "'") { isQuoted.toggle() }
      if !isQuoted, byte == UInt8(ascii: "(") { depth += 1 }
      defer { if !isQuoted, byte == UInt8(ascii: ")") { depth -= 1 } }
      return isQuoted || depth > 0 ? 32 : byte
    }
    return String(decoding: bytes, as: UTF8.self)
  }

  var words: [String] {
    utf8.split { $0 <= 32 || $0 == UInt8(ascii: "(") || $0 == UInt8(ascii: ")") || $0 == UInt8(ascii: ",") }
      .map { String(decoding: $0, as: UTF8.self) }
  }
}
