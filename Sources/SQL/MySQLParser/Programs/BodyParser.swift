import MySQLValues
import SQLTree

/// Parses the body of a stored program: blocks, declarations and control structures. `parser` reads the SQL within it.
final class BodyParser {
  var parser: MySQLParser
  /// Whether a handler of an enclosing block takes warnings about values.
  private var watchesWarnings = false

  fileprivate init(_ parser: MySQLParser) { self.parser = parser }

  /// Stands between a row variable and its field in the names of SELECT … INTO.
  static let fieldSeparator = "\0"

  /// Whether a client's statement that begins with these tokens contains other statements.
  static func beginsCompound(_ first: Token, before next: Token) -> Bool {
    switch first.key {
    case "begin": next.key == "not"
    case "if", "case", "loop", "while", "repeat", "for": true
    default: false
    }
  }

  var key: String { parser.key }
  var location: SourceLocation { parser.location }
  var mode: MySQLMode { parser.mode }
  var scope: ProgramScope {
    get { parser.programScope! }
    _modify { yield &parser.programScope! }
  }

  /// Items with commas between them.
  func list<Item>(_ item: () throws -> Item) throws(SQLError) -> [Item] {
    var items: [Item] = []
    do {
      repeat { items.append(try item()) } while parser.take(",")
    } catch {
      throw error as? SQLError ?? parser.unexpected()
    }
    return items
  }

  /// The same in parentheses, which may be empty or missing.
  func optionalList<Item>(_ item: () throws -> Item) throws(SQLError) -> [Item] {
    guard !parser.take("(", ")"), parser.take("(") else { return [] }
    let items = try list(item)
    try parser.expect(")")
    return items
  }

  fileprivate func body(of definition: MySQLProgram?) throws(SQLError) -> (program: Program, text: String) {
    guard parser.programScope == nil else {
      throw SQLError(mysql: 1303, "Can't create a stored program from within another one")
    }
    if definition != nil { parser.arguments = [] }
    let names = definition?.parameters.map { $0.name.lowercased() } ?? []
    guard Set(texts: names).count == names.count else { throw SQLError(mysql: 1330, "Duplicate parameter") }
    parser.programScope = ProgramScope(definition, mode: mode.subtracting(.latin1Client))
    defer { parser.programScope = nil }
    let (start, found) = (parser.place, scope.slot("found"))
    let root = try step()
    scope.program.body = .procedural(root, found: found)
    guard definition?.kind != .function || scope.hasReturn else {
      throw SQLError(mysql: 1320, "No RETURN found in FUNCTION \(definition?.name.name ?? "")")
    }
    guard definition?.isAggregate != true || scope.fetchesGroupRows else {
      throw SQLError(mysql: 4106, "An aggregate function needs FETCH GROUP NEXT ROW")
    }
    return (scope.program, parser.lexer.text(parser.tokens[start].start..<parser.peek(-1).end))
  }

  func step(_ name: String, _ action: Program.Action) -> Program.Step {
    let step = Program.Step(line: scope.program.steps.count, name, action)
    scope.program.steps.append(step)
    return step
  }

  private func step() throws(SQLError) -> Program.Step {
    let outer = (parser.depth, scope.declared)
    defer { (parser.depth, scope.declared) = outer }
    try parser.descend()
    var label: String?
    if parser.peek().key == ":" {
      label = try parser.name().lowercased()
      guard !scope.declared.labels.contains(where: { $0.name == label }) else {
        throw SQLError(mysql: 1309, "Redefining label \(label ?? "")")
      }
      parser.place += 1
      guard ["begin", "loop", "while", "repeat", "for"].contains(key) else {
        throw parser.unexpected("BEGIN or a loop")
      }
      scope.declared.labels.append((label ?? "", key != "begin"))
    }
    let word = parser.take(any: "begin", "loop", "while", "repeat", "for", "if", "case", "leave", "iterate", "return")
    let action: Program.Action =
      switch word {
      case "begin": try block(label)
      case "loop", "while", "repeat": try loop(word ?? "", label)
      case "for": try isAtRange ? countingLoop(label) : cursorLoop(label)
      case "if", "case": try choice(word ?? "")
      case "leave", "iterate": try jump(continues: word == "iterate")
      case "return": try result()
      default: try simpleStatement()
      }
    if let label, parser.isAtName, try parser.name().lowercased() != label {
      throw SQLError(mysql: 1310, "End-label without match")
    }
    return step(word ?? "statement", action)
  }

  /// Statements with their semicolons, up to one of the words.
  func steps(until ends: String...) throws(SQLError) -> [Program.Step] {
    var all: [Program.Step] = []
    while !ends.contains(key) {
      all.append(try step())
      try parser.expect(";")
    }
    return all
  }

  /// An expression as a SELECT.
  func sqlExpression(_ wrap: (Expression) -> Expression = { $0 }) throws(SQLError) -> Program.SQL {
    let start = beginSQL()
    let value = try parser.expression()
    return sql(from: start, .select(SelectStatement([wrap(value)], mode: mode.union(.assigns))))
  }

  /// An expression whose value goes into a variable with a declared type.
  func assignedExpression() throws(SQLError) -> Program.SQL {
    let start = beginSQL()
    let value = try parser.expression()
    return sql(from: start, .select(SelectStatement([value], mode: assignmentMode)))
  }

  /// Strict mode applies as in a write: see `ExpressionConditions`.
  var assignmentMode: MySQLMode { mode.union(mode.contains(.strict) ? [.assigns, .strictComparisons] : .assigns) }

  private func condition() throws(SQLError) -> Program.SQL {
    try sqlExpression { .not(.not($0, location: -1), location: -1) }
  }

  func beginSQL() -> SourceLocation {
    parser.noteAssignedVariables(in: parser.tokens[parser.place...].prefix { $0.key != ";" })
    return location
  }

  func sql(from start: SourceLocation, _ tree: Statement) -> Program.SQL {
    let text = parser.lexer.text(start..<max(start, parser.peek(-1).end))
    let sql = scope.takeSQL(text, tree)
    return watchesWarnings ? sql.withValueWarnings : sql
  }

  // MARK: Control

  private func loop(_ word: String, _ label: String?) throws(SQLError) -> Program.Action {
    let test = word == "while" ? try condition() : nil
    if word == "while" { try parser.expect("do") }
    var body = try steps(until: word == "repeat" ? "until" : "end")
    if parser.take("until") { body.append(step("until", .leave(label: nil, continues: false, try condition()))) }
    try parser.expect("end", word)
    return .loop(label: label, .while(test), body)
  }

  private var isAtRange: Bool {
    parser.tokens[parser.place...].prefix { $0.key != ";" }.dropFirst(3).first { ["..", "do"].contains($0.key) }?.key
      == ".."
  }

  /// `FOR i IN 1..n DO`. The counter advances at the top, where ITERATE continues.
  private func countingLoop(_ label: String?) throws(SQLError) -> Program.Action {
    let (counter, end) = (try parser.name().lowercased(), "end \(location)")
    try parser.expect("in")
    let (isReversed, low) = (parser.take("reverse"), try sqlExpression())
    try parser.expect("..")
    let high = try sqlExpression()
    try parser.expect("do")
    let slots = [counter, end].map { Program.Target(scope.declare($0, .type(MySQLType(.bigint).encoded))) }
    func compute(_ text: String) throws(SQLError) -> Program.SQL {
      var parser = try MySQLParser(text, mode: mode)
      return scope.takeSQL(text, .select(SelectStatement([try parser.expression()], mode: mode.union(.assigns))))
    }
    let (quoted, stride) = (MySQLQuoting.name(counter), isReversed ? -1 : 1)
    let (back, next) = (try compute("\(quoted) - \(stride)"), try compute("\(quoted) + \(stride)"))
    let isPast = try compute("\(quoted) \(isReversed ? "<" : ">") `\(end)`")
    let items = [
      ("mysql_errno", try compute("1048")), ("message_text", try compute("'A bound of FOR cannot be null'")),
    ]
    let refusal = step("for", .mysql(.signal(state: "23000", isAgain: false, items: items)))
    let top = [.mysql(.set(slots[0], next)), .leave(label: nil, continues: false, isPast)].map { step("for", $0) }
    let body = try steps(until: "end")
    try parser.expect("end", "for")
    let actions: [Program.Action] = [
      .mysql(.set(slots[0], isReversed ? high : low)), .mysql(.set(slots[1], isReversed ? low : high)),
      .choice([(try compute("isnull(\(quoted) = `\(end)`)"), [refusal])], otherwise: []),
      .mysql(.set(slots[0], back)), .loop(label: label, .while(nil), top + body),
    ]
    return sequence(actions.map { step("for", $0) })
  }

  private func choice(_ word: String) throws(SQLError) -> Program.Action {
    var (before, operand) = ([Program.Step](), Program.Name?.none)
    if word == "case", key != "when" {
      // It is computed once, into a variable that takes any type.
      let name = "case \(location)"
      let (value, slot) = (try sqlExpression(), scope.slot(name))
      (before, operand) = ([step(word, .mysql(.set(.init(slot), value)))], Program.Name(name, slot: slot))
      scope.declared.variables += [operand!]
    }
    if word == "case" { try parser.expect("when") }
    var branches: [(condition: Program.SQL, body: [Program.Step])] = []
    repeat {
      let test =
        if let operand {
          try sqlExpression {
            .binary(["="], left: .column([operand.name], isStar: false, location: -1), right: $0, location: -1)
          }
        } else { try condition() }
      try parser.expect("then")
      branches.append((test, try steps(until: "elseif", "when", "else", "end")))
    } while parser.take(word == "if" ? "elseif" : "when")
    let otherwise: [Program.Step]? = parser.take("else") ? try steps(until: "end") : word == "if" ? [] : nil
    try parser.expect("end", word)
    return sequence(before + [step(word, .choice(branches, otherwise: otherwise))])
  }

  func sequence(_ steps: [Program.Step]) -> Program.Action {
    steps.count == 1 ? steps[0].action : .block(label: nil, variables: [], steps, handlers: [], state: 0)
  }

  private func jump(continues: Bool) throws(SQLError) -> Program.Action {
    let label = try parser.name().lowercased()
    guard scope.declared.labels.contains(where: { $0.name == label && ($0.isLoop || !continues) }) else {
      throw SQLError(mysql: 1308, "\(continues ? "ITERATE" : "LEAVE") with no matching label: \(label)")
    }
    return .leave(label: label, continues: continues, nil)
  }

  private func result() throws(SQLError) -> Program.Action {
    guard scope.definition?.kind == .function else {
      throw SQLError(mysql: 1313, "RETURN is only allowed in a FUNCTION")
    }
    scope.hasReturn = true
    return .mysql(.return(try assignedExpression()))
  }

  // MARK: Declarations

  private func block(_ given: String?) throws(SQLError) -> Program.Action {
    parser.take("not", "atomic")
    let (label, outer) = (given ?? "block \(location)", scope.declared)
    var (initials, handlers) = ([Program.Step](), [Program.Handler]())
    while parser.take("declare") {
      if parser.peek().key == "handler" {
        handlers.append(try handler(exiting: label, besides: handlers))
      } else if parser.peek().key == "cursor" {
        guard handlers.isEmpty else { throw SQLError(mysql: 1338, "Cursor declaration after handler declaration") }
        try cursor(besides: outer.cursors.count)
      } else if !handlers.isEmpty || scope.declared.cursors.count > outer.cursors.count {
        throw SQLError(mysql: 1337, "Variable or condition declaration after cursor or handler declaration")
      } else if parser.peek().key == "condition" {
        let name = try parser.name().lowercased()
        try parser.expect("condition", "for")
        scope.declared.conditions.append((name, try conditionValue()))
      } else {
        initials += try variables(besides: outer.variables.count)
      }
      try parser.expect(";")
    }
    let outerWatches = watchesWarnings
    defer { watchesWarnings = outerWatches }
    if handlers.contains(where: \.takesValueWarnings) { watchesWarnings = true }
    let body = try steps(until: "end")
    try parser.expect("end")
    let cursors = scope.declared.cursors.dropFirst(outer.cursors.count).map(\.slot)
    let guarded = step("block", .mysql(.guarded(handlers, cursors: cursors, body)))
    return .block(label: label, variables: [], initials + [guarded], handlers: [], state: 0)
  }

  /// Returns what gives them their first values.
  private func variables(besides outer: Int) throws(SQLError) -> [Program.Step] {
    let (names, type) = (try list { try parser.name() }, try declaration())
    func value(_ text: String, _ expression: Expression) -> Program.SQL {
      scope.takeSQL(text, .select(SelectStatement([expression], mode: mode)))
    }
    var initial = parser.take("default") ? try assignedExpression() : value("NULL", .null)
    var steps: [Program.Step] = []
    for name in names {
      guard !scope.declared.variables[outer...].contains(where: { $0.name == name.lowercased() }) else {
        throw SQLError(mysql: 1331, "Duplicate variable: \(name)")
      }
      let slot = scope.declare(name, type)
      if case .rowOfCursor(let query) = type { steps.append(step("declare", .mysql(.describe(slot, query)))) }
      steps.append(step("declare", .mysql(.set(.init(slot), initial))))
      // The default is computed once.
      initial = value(MySQLQuoting.name(name), .column([name], isStar: false, location: -1))
    }
    return steps
  }

  func declaration() throws(SQLError) -> Program.Declaration {
    guard key == "row" || parser.peek().key == "of" else { return .type(try parser.variableType().encoded) }
    scope.program.isExtended = true
    if parser.take("row", "type", "of") {
      return isAtCursor
        ? .rowOfCursor(try declaredCursor().query) : .anchored(try parser.anchor(isRow: true), isRow: true)
    }
    if parser.take("row") {
      let fields = try parser.enclosed { (name: try $0.name(), type: try $0.variableType().encoded) }
      guard Set(texts: fields.map { $0.name.lowercased() }).count == fields.count else {
        throw SQLError(mysql: 1060, "Duplicate field name in ROW")
      }
      return .row(fields)
    }
    try parser.expect("type", "of")
    if parser.peek().key == "." { return .anchored(try parser.anchor(), isRow: false) }
    let name = try parser.name()
    guard let type = scope.declaration(of: name) else { throw SQLError(mysql: 1327, "Undeclared variable: \(name)") }
    return type
  }

  private func handler(exiting label: String, besides others: [Program.Handler]) throws(SQLError)
    -> Program.Handler
  {
    guard let kind = parser.take(any: "continue", "exit") else { throw parser.unexpected("CONTINUE or EXIT") }
    try parser.expect("handler", "for")
    let conditions = try list { () -> Program.Condition in
      parser.take("sqlwarning")
        ? .warning
        : parser.take("not", "found")
          ? .notFound : parser.take("sqlexception") ? .exception : try conditionValue()
    }
    guard !others.contains(where: { !Set($0.conditions).isDisjoint(with: conditions) }) else {
      throw SQLError(mysql: 1413, "Duplicate handler declared in the same block")
    }
    // It cannot jump to the labels around it.
    let labels = exchange(&scope.declared.labels, with: [])
    defer { scope.declared.labels = labels }
    return Program.Handler(conditions, exit: kind == "exit" ? label : nil, try step())
  }

  /// An error's number, an SQLSTATE, or the name of one.
  func conditionValue() throws(SQLError) -> Program.Condition {
    if parser.token.kind == .number { return .number(try parser.integer()) }
    guard parser.take("sqlstate") else {
      let name = try parser.name().lowercased()
      guard let known = scope.declared.conditions.last(where: { $0.name == name }) else {
        throw SQLError(mysql: 1319, "Undefined CONDITION: \(name)")
      }
      return known.value
    }
    parser.take("value")
    let state = try parser.string()
    guard state.utf8.count == 5, !state.hasPrefix("00"), state.utf8.allSatisfy({ $0 &- 0x30 < 10 || $0 &- 0x41 < 26 })
    else {
      throw SQLError(mysql: 1407, "Bad SQLSTATE: '\(state)'")
    }
    return .state(state)
  }
}

extension MySQLParser {
  /// One statement, as a program and as it was written.
  mutating func body(of definition: MySQLProgram?) throws(SQLError) -> (program: Program, text: String) {
    let reader = BodyParser(self)
    defer { self = reader.parser }
    return try reader.body(of: definition)
  }
}

extension Program.Handler {
  /// Whether it matches a warning about a value.
  package var takesValueWarnings: Bool { !Self.valueConditions.isDisjoint(with: conditions) }

  private static let valueConditions = Set<Program.Condition>(
    [.warning] + [1264, 1265, 1292, 1365, 1366].map { .number($0) }
      + ["01000", "22003", "22007", "22012"].map { .state($0) })
}
