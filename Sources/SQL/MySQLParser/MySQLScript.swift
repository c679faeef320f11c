import MySQLValues
import SQLTree
import SQLTypes

/// One statement of a client's query.
package struct MySQLText: Sendable {
  /// As it was written; strings that are no text have become hexadecimal literals.
  package var text: String
  /// The text with `?` in place of `values`. Statements that differ only in these share a plan.
  package var template: String
  package var values: [MySQLValue]

  package init(_ template: String, values: [MySQLValue] = []) {
    (text, self.template, self.values) = (template, template, values)
  }
}

/// The statements of a query, which are read one at a time: each may change how the next one is read.
package struct MySQLScript: Sendable {
  /// Texts with more literals rarely share a plan.
  private static let maximumValues = 64

  private var lexer: MySQLLexer

  package init(_ bytes: [UInt8]) { lexer = MySQLLexer(bytes, mode: []) }

  package var remainingBytes: Int { lexer.bytes.count - lexer.place }

  package var hasMore: Bool {
    var rest = lexer
    while let token = try? rest.next() {
      if token.key != ";" { return token.kind != .end }
    }
    return true
  }

  package mutating func next(_ mode: MySQLMode) throws(SQLError) -> MySQLText {
    lexer.mode = mode
    let start = lexer.place
    var binary: [(range: Range<Int>, text: String)] = []
    var literals: [(range: Range<Int>, text: String)] = []
    var values: [MySQLValue] = []
    var context = LiteralContext()
    var token = try lexer.next()
    var program = ProgramContext()
    while token.kind != .end, token.key != ";" || program.goesOn(lexer.text(start..<token.start), mode) {
      let following = try lexer.next()
      if token.kind == .string, String(validating: token.content, as: UTF8.self) == nil {
        let introducer = context.followsIntroducer ? "" : " _binary"
        binary.append((token.start..<token.end, "\(introducer) x'\(ByteaText.hexadecimal(token.content))'"))
      } else if values.count <= Self.maximumValues, let first = context.startOfField(token, before: following),
        let value = number(lexer.text(first..<token.end))
      {
        literals.append((first..<token.end, "?"))
        values.append(value)
      } else if values.count <= Self.maximumValues, context.takesValue(token, before: following),
        let value = value(token)
      {
        literals.append((token.start..<token.end, "?"))
        values.append(value)
      }
      context.pass(token)
      program.pass(token, before: following)
      token = following
    }
    var statement = MySQLText(try text(start..<token.start, replacing: binary))
    if binary.isEmpty, !context.hasPlaceholder, (1...Self.maximumValues).contains(values.count) {
      (statement.template, statement.values) = (try text(start..<token.start, replacing: literals), values)
    }
    return statement
  }

  private func value(_ token: Token) -> MySQLValue? {
    guard token.kind == .string else { return Int64(lexer.text(token.start..<token.end)).map { .integer($0) } }
    return lexer.mode.contains(.latin1Client) ? .latin1(token.text) : .text(token.text)
  }

  /// An integer or a decimal. Others, such as `1e3`, stay literals.
  private func number(_ text: String) -> MySQLValue? {
    if let integer = Int64(text) { return .integer(integer) }
    let parts = text.utf8.dropFirst(text.hasPrefix("-") ? 1 : 0).split(separator: UInt8(ascii: "."))
    guard parts.count == 2,
      parts.allSatisfy({ $0.count <= 30 && $0.allSatisfy { digit in digit >= 0x30 && digit <= 0x39 } })
    else {
      return nil
    }
    return (try? MySQLValue.text(text).converted(to: .numeric, .standard)).map { MySQLValue($0, .numeric) }
  }

  private func text(_ range: Range<Int>, replacing parts: [(range: Range<Int>, text: String)]) throws(SQLError)
    -> String
  {
    var bytes: [UInt8] = []
    var place = range.lowerBound
    for part in parts {
      bytes += lexer.bytes[place..<part.range.lowerBound]
      bytes += part.text.utf8
      place = part.range.upperBound
    }
    bytes += lexer.bytes[place..<range.upperBound]
    guard let text = String(validating: bytes, as: UTF8.self) else {
      throw SQLError(
        mysql: 1300,
        "Invalid utf8mb4 character string outside of quotes. SET NAMES tells the server another character set")
    }
    return text
  }

  /// A view's stored query as clients write it. Names in the given database stand without it.
  package static func shown(view text: String, in database: String?) -> String {
    var lexer = MySQLLexer(Array(text.utf8), mode: .ansiQuotes)
    guard var tokens = try? lexer.all() else { return text }
    for place in tokens.indices.dropFirst().dropLast(3).reversed()
    where tokens[place + 1].key == "." && ["from", "join", "(", ","].contains(tokens[place - 1].key) {
      if (tokens[place].kind == .word ? tokens[place].key : tokens[place].text) == database {
        tokens.removeSubrange(place...place + 1)
      }
    }
    return lexer.requoted(tokens.dropLast(), quote: "`")
  }

  /// A stored expression with a column's new name, given in double quotes, in its last string: the text that was written.
  package static func renaming(_ column: String, to quoted: String, inSourceOf stored: String) -> String {
    var outer = MySQLLexer(Array((stored + quoted).utf8), mode: [.ansiQuotes, .noBackslashEscapes])
    guard let all = try? outer.all(), let source = all.last(where: { $0.kind == .string }) else { return stored }
    var lexer = MySQLLexer(source.content, mode: [])
    guard var tokens = try? lexer.all() else { return stored }
    for (place, token) in tokens.enumerated().dropLast() where mayBeColumn(at: place, in: tokens) {
      guard (token.kind == .quotedName ? token.text : token.key).lowercased() == column.lowercased() else { continue }
      (tokens[place].kind, tokens[place].content) = (.quotedName, all[all.count - 2].content)
    }
    return outer.text(0..<source.start) + MySQLQuoting.name(lexer.requoted(tokens.dropLast(), quote: "`"), quote: "'")
      + outer.text(source.end..<stored.utf8.count)
  }

  /// False for the names of functions, tables and types, and for units: `INTERVAL 1 day`, `EXTRACT(year FROM …)`.
  private static func mayBeColumn(at place: Int, in tokens: [Token]) -> Bool {
    let next = tokens[place + 1]
    guard next.key != "(", next.key != "." else { return false }
    guard tokens[place].kind == .word else { return true }
    guard next.kind != .string else { return false }
    guard place > 0 else { return true }
    let (previous, earlier) = (tokens[place - 1], place > 1 ? tokens[place - 2].key : "")
    switch previous.kind {
    case .word: return previous.key != "as" && earlier != "interval"
    case .symbol:
      return previous.key == "("
        ? !["extract", "timestampadd", "timestampdiff"].contains(earlier) : previous.key != ")"
    default: return false
    }
  }
}

extension MySQLLexer {
  /// A latin1 client's text with `_utf8 x'c3a4'` for `_utf8'ä'`, because a stored definition is read without the client's character set.
  func withIntroducedStringsAsSent(_ tokens: [Token]) -> [UInt8] {
    let introducers = ["n", "_utf8", "_utf8mb3", "_utf8mb4", "_latin1", "_binary"]
    var result = bytes
    for (place, word) in tokens.enumerated().reversed() where introducers.contains(word.key) {
      let strings = tokens[(place + 1)...].prefix { $0.kind == .string }
      let sent = strings.flatMap { MySQLLatin1.bytes($0.text) }
      guard let last = strings.last, sent.contains(where: { $0 >= 0x80 }),
        word.key != "n" || tokens[place + 1].start == word.end && String(validating: sent, as: UTF8.self) != nil
      else { continue }
      let digits = sent.map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined()
      result.replaceSubrange(word.start..<last.end, with: "\(word.key == "n" ? "_utf8" : word.key) x'\(digits)'".utf8)
    }
    return result
  }

  func requoted(_ tokens: ArraySlice<Token>, quote: Unicode.Scalar) -> String {
    tokens.indices.map { place in
      let token = tokens[place]
      let blank = place > tokens.startIndex && tokens[place - 1].end < token.start ? " " : ""
      switch token.kind {
      case .quotedName: return blank + MySQLQuoting.name(token.text, quote: quote)
      case .string: return blank + MySQLQuoting.text(token.text)
      default: return blank + text(token.start..<token.end)
      }
    }.joined()
  }
}

/// Knows where a literal means the same as a parameter: behind a comparison, and in the lists of IN and VALUES. Those of
/// the select list stay, because they name its columns.
private struct LiteralContext {
  private(set) var hasPlaceholder = false
  private var command: String?
  private var previous = ""
  private var isActive = false
  private var isInRows = false
  /// Where the minus is with which a value in a row of VALUES has just begun.
  private var sign: Int?
  /// For each open parenthesis, whether it is such a list.
  private var lists: [Bool] = []

  /// Whether the last word names the character set of a string, as `_latin1` does.
  var followsIntroducer: Bool { previous.hasPrefix("_") }

  func takesValue(_ token: Token, before next: Token) -> Bool {
    guard isActive, token.kind == .string || token.kind == .number, next.kind != .string else { return false }
    switch previous {
    case "=", "<", ">", "<=", ">=", "<>", "!=", "between", "and": return true
    case "(", ",": return lists.last == true
    default: return false
    }
  }

  private var beginsField: Bool { isActive && isInRows && lists == [true] && (previous == "(" || previous == ",") }

  /// Where a number begins, with its sign, that is a whole value in a row of VALUES.
  func startOfField(_ token: Token, before next: Token) -> Int? {
    guard token.kind == .number, next.key == "," || next.key == ")" else { return nil }
    return beginsField ? token.start : sign
  }

  mutating func pass(_ token: Token) {
    defer { previous = token.key }
    sign = token.key == "-" && beginsField ? token.start : nil
    guard let command else {
      command = token.key
      isActive = ["insert", "replace", "update", "delete"].contains(token.key)
      return
    }
    if token.kind == .word, lists.isEmpty { isInRows = token.key == "values" }
    switch token.key {
    case "(": lists.append(previous == "in" || isInRows && lists.isEmpty)
    case ")": _ = lists.popLast()
    case "select" where !lists.isEmpty: lists[lists.count - 1] = false
    case "where" where lists.isEmpty && command == "select": isActive = true
    case "returning": isActive = false
    case "?": hasPlaceholder = true
    default: break
    }
  }
}

/// Knows whether a semicolon is within the body of a stored program.
private struct ProgramContext {
  private var count = 0
  private var mayDefine = false
  private var isProgram = false
  /// Blocks that are open. The parser decides where this says none.
  private var depth = 0
  private var followsEnd = false

  mutating func pass(_ token: Token, before next: Token) {
    count += 1
    if count == 1 {
      (mayDefine, isProgram) = (
        token.key == "create" || token.key == "alter", BodyParser.beginsCompound(token, before: next)
      )
    }
    if mayDefine, count <= 10, MySQLProgram.Kind(rawValue: token.key) != nil { isProgram = true }
    guard isProgram else { return }
    if !followsEnd, ["begin", "case", "loop"].contains(token.key) { depth += 1 }
    if token.key == "end", !["if", "while", "repeat"].contains(next.key) { depth -= 1 }
    followsEnd = token.key == "end"
  }

  func goesOn(_ text: @autoclosure () -> String, _ mode: MySQLMode) -> Bool {
    isProgram && (depth > 0 || MySQLParser.isIncomplete(text(), mode: mode))
  }
}
