import SQLTree
import SQLTypes

/// Parses the bodies of routines (PostgreSQL 15 manual, chapter 43). The SQL within them goes to `SQLParser`.
///
/// libpg_query has a parser for PL/pgSQL too, but it lacks the catalog, and its result lacks the scopes of names.
package struct ProgramParser {
  /// What is known of a routine without its body.
  package struct Head {
    package var name: String
    /// The names of each variable that is there from the start.
    package var variables: [[String]]
    package var returnsSet = false
    /// Whether RETURN, or RETURN NEXT, has a value.
    package var returnsValue = false

    package init(name: String, variables: [[String]] = []) { (self.name, self.variables) = (name, variables) }
  }

  let head: Head
  private let bytes: [UInt8]
  let tokens: [SQLToken]
  var place = 0
  var program = Program()
  var names: [Program.Name] = []
  /// The blocks and loops around the present place.
  var labels: [(name: String?, isLoop: Bool)] = []
  var depth = 0

  package static func parse(_ text: String, isProcedural: Bool, _ head: Head) throws(SQLError) -> Program {
    var parser = ProgramParser(text, head)
    do {
      parser.program.body = try isProcedural ? parser.procedure() : parser.statements()
    } catch {
      var error = error
      error.position = nil
      error.context =
        isProcedural
        ? "compilation of PL/pgSQL function \"\(head.name)\" near line \(parser.line)" : "SQL function \"\(head.name)\""
      throw error
    }
    return parser.program
  }

  private init(_ text: String, _ head: Head) {
    self.head = head
    bytes = Array(text.utf8)
    tokens = SQLToken.all(bytes, in: bytes.indices)
    for (slot, known) in head.variables.enumerated() {
      program.variables.append(Program.Variable(known.last ?? ""))
      names += known.map { Program.Name($0, label: head.name, slot: slot) }
    }
  }

  private mutating func statements() throws(SQLError) -> Program.Body {
    program.conflict = .column
    var rest = tokens[...]
    if rest.prefix(2).map(\.keyword) == ["begin", "atomic"] { rest = rest.dropFirst(2).dropLast() }
    var all: [Program.SQL] = []
    for part in rest.split(whereSeparator: { $0.keyword == ";" && $0.depth == 0 }) {
      all.append(try sql(part.first?.keyword == "return" ? "SELECT " + text(part.dropFirst()) : text(part)))
    }
    return .statements(all)
  }

  private mutating func procedure() throws(SQLError) -> Program.Body {
    while accept("#") {
      let (option, value) = (try name(), try name())
      guard option == "variable_conflict" else { continue }
      guard let conflict = Program.Conflict(rawValue: value) else { throw unexpected }
      (program.conflict, program.choosesConflict) = (conflict, true)
    }
    let found = declare(Program.Variable("found"), label: head.name)
    labels = [(head.name, false)]
    let step = Program.Step(line: line, "statement block", try block(label()))
    _ = accept(";")
    guard place == tokens.count else { throw unexpected }
    return .procedural(step, found: found)
  }

  // MARK: Tokens

  var line: Int { (place < tokens.count ? tokens[place] : tokens.last)?.line ?? 1 }
  func token(_ ahead: Int = 0) -> SQLToken? { place + ahead < tokens.count ? tokens[place + ahead] : nil }
  func peek(_ ahead: Int = 0) -> String { token(ahead)?.keyword ?? "" }
  var unexpected: SQLError {
    SQLError(.syntaxError, "syntax error " + (token().map { "at or near \"\(text([$0]))\"" } ?? "at end of input"))
  }

  /// Takes these words if all of them follow.
  mutating func accept(_ words: String...) -> Bool {
    guard words.enumerated().allSatisfy({ peek($0) == $1 }) else { return false }
    place += words.count
    return true
  }

  mutating func expect(_ alternatives: String...) throws(SQLError) {
    guard alternatives.contains(peek()) else { throw unexpected }
    place += 1
  }

  mutating func name() throws(SQLError) -> String {
    guard let token = token(), token.isName else { throw unexpected }
    place += 1
    return token.text
  }

  /// The value of a string, or of several on lines that follow each other.
  mutating func string() throws(SQLError) -> String {
    let literal = tokens[place...].prefix { $0.kind == .string }
    guard case .constant(.string(let value), _)? = try Self.value(text(literal)) else { throw unexpected }
    place += literal.count
    return value
  }

  static func value(_ text: String) throws(SQLError) -> Expression? {
    try SQLParser.parse("SELECT " + text).first?.statement.onlyExpression
  }

  /// The tokens up to one of the words, outside of parentheses and CASE.
  mutating func run(until ends: [String]) throws(SQLError) -> ArraySlice<SQLToken> {
    let (start, depth) = (place, token()?.depth ?? 0)
    var cases = 0
    while let token = token(), token.keyword != ";" || ends.contains(";") || token.depth > depth {
      if ends.contains(token.keyword), token.keyword == ")" ? token.depth < depth : token.depth == depth,
        cases <= 0 || token.keyword == ";",
        place == 0 || tokens[place - 1].keyword != "."
      {
        guard place > start else { break }
        return tokens[start..<place]
      }
      if token.keyword == "case" { cases += 1 } else if token.keyword == "end" { cases -= 1 }
      place += 1
    }
    throw unexpected
  }

  func text(_ run: ArraySlice<SQLToken>) -> String {
    run.first.map { String(decoding: bytes[$0.start..<run.last!.end], as: UTF8.self) } ?? ""
  }

  // MARK: SQL

  mutating func sql(_ text: String, with more: [Program.Name] = []) throws(SQLError) -> Program.SQL {
    let parsed = try SQLParser.parse(text)
    // Unreachable: callers pass tokens up to a semicolon, which are one statement or a syntax error.
    guard parsed.count == 1 else { throw unexpected }
    defer { program.sqlCount += 1 }
    return Program.SQL(text, parsed[0].statement, names: more.isEmpty ? names : names + more, number: program.sqlCount)
  }

  mutating func expression(until ends: [String]) throws(SQLError) -> Program.SQL {
    let run = try run(until: ends)
    return try sql("SELECT " + text(run))
  }

  mutating func query(until end: String) throws(SQLError) -> Program.SQL {
    let run = try run(until: [end])
    return try sql(text(run))
  }

  mutating func list(until ends: [String]) throws(SQLError) -> [Program.SQL] {
    var all: [Program.SQL] = []
    repeat { all.append(try expression(until: ends + [","])) } while accept(",")
    return all
  }

  // MARK: Variables

  mutating func declare(_ variable: Program.Variable, label: String?) -> Int {
    names.append(Program.Name(variable.name, label: label, slot: program.variables.count))
    program.variables.append(variable)
    return program.variables.count - 1
  }

  /// The variable that the next tokens name, perhaps with its block's label.
  mutating func optionalVariable() -> Int? {
    guard let first = token(), first.isName else { return nil }
    let second = peek(1) == "." ? token(2)?.text : nil
    if let found = names.last(where: { $0.label == first.text && $0.name == second }) {
      place += 3
      return found.slot
    }
    guard let found = names.last(where: { $0.name == first.text }) else { return nil }
    place += 1
    return found.slot
  }

  mutating func variable(isAssigned: Bool = false) throws(SQLError) -> Int {
    guard let slot = optionalVariable() else {
      throw token().map { SQLError(.syntaxError, "\"\($0.text)\" is not a known variable") } ?? unexpected
    }
    guard !isAssigned || !program.variables[slot].isConstant else {
      throw SQLError(SQLState(rawValue: "22005"), "variable \"\(program.variables[slot].name)\" is declared CONSTANT")
    }
    return slot
  }

  mutating func target() throws(SQLError) -> Program.Target {
    Program.Target(try variable(isAssigned: true), field: accept(".") ? try name() : nil)
  }

  mutating func targets() throws(SQLError) -> [Program.Target] {
    var all: [Program.Target] = []
    repeat { all.append(try target()) } while accept(",")
    return all
  }
}
