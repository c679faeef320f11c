/// An INSERT of literals, as mydumper writes it.
package struct DumpedInsert: Equatable {
  package var table: String
  /// nil: all.
  package var columns: [String]?
  /// Numbers as they are written, strings as their bytes; nil is NULL.
  package var rows: [[[UInt8]?]] = []

  package init(_ statement: [UInt8]) throws(FormatError) {
    var text = Text(rest: statement[...])
    text.rest = text.rest.drop { $0 != UInt8(ascii: "`") }
    table = try text.name()
    if text.skip("(") {
      var names: [String] = []
      repeat { names.append(try text.name()) } while text.skip(",")
      try text.expect(")")
      columns = names
    }
    try text.expect("VALUES")
    repeat {
      var row: [[UInt8]?] = []
      try text.expect("(")
      repeat { row.append(try text.value()) } while text.skip(",")
      try text.expect(")")
      rows.append(row)
    } while text.skip(",")
    try text.expect(";")
  }
}

private struct Text {
  var rest: ArraySlice<UInt8>

  mutating func skip(_ word: String) -> Bool {
    rest = rest.drop { $0 <= 32 }
    guard rest.starts(with: word.utf8) else { return false }
    rest.removeFirst(word.utf8.count)
    return true
  }

  mutating func expect(_ word: String) throws(FormatError) { if !skip(word) { throw lacks(word) } }

  private func lacks(_ what: String) -> FormatError {
    FormatError("an INSERT lacks \(what) before \"\(String(decoding: rest.prefix(30), as: UTF8.self))\"")
  }

  mutating func name() throws(FormatError) -> String {
    try expect("`")
    return String(decoding: try quoted(by: UInt8(ascii: "`")), as: UTF8.self)
  }

  mutating func value() throws(FormatError) -> [UInt8]? {
    if skip("NULL") { return nil }
    if skip("CONVERT(") {
      guard !skip("CONVERT("), let text = try value() else { throw lacks("a text") }
      try expect("USING UTF8MB4)")
      return text
    }
    _ = skip("_binary")
    if skip("\"") { return try quoted(by: UInt8(ascii: "\"")) }
    if skip("'") { return try quoted(by: UInt8(ascii: "'")) }
    let number = rest.prefix { (48...57).contains($0) || "+-.eE".utf8.contains($0) }
    guard !number.isEmpty else { throw lacks("a value") }
    rest.removeFirst(number.count)
    return Array(number)
  }

  /// Reads up to the closing quote.
  private mutating func quoted(by quote: UInt8) throws(FormatError) -> [UInt8] {
    var bytes: [UInt8] = []
    while let end = rest.firstIndex(where: { $0 == quote || $0 == 92 && quote != 96 }) {
      bytes += rest[..<end]
      let isEscape = rest[end] == 92
      rest = rest[(end + 1)...]
      guard isEscape || rest.first == quote else { return bytes }
      guard let byte = rest.popFirst() else { break }
      bytes.append(Self.escapes[byte] ?? byte)
    }
    throw lacks("a closing quote")
  }

  private static let escapes: [UInt8: UInt8] = [48: 0, 98: 8, 110: 10, 114: 13, 116: 9, 90: 26]
}
