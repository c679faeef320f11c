import MySQLValues
import SQLTree

// CREATE, ALTER and DROP of stored programs, up to their bodies.
extension MySQLParser {
  /// Reads `MySQLProgram.stored`.
  ///
  /// - Parameter mode: replaces the stored mode.
  package static func parse(stored text: String, mode: MySQLMode? = nil) throws(SQLError) -> (
    definition: MySQLProgram, program: Program
  ) {
    var (parser, definition) = try head(stored: text)
    parser.mode = mode ?? parser.mode
    let (program, body) = try parser.body(of: definition)
    definition.body = body
    try parser.expectEnd()
    return (definition, program)
  }

  /// The same without the body.
  package static func parseHead(stored text: String) throws(SQLError) -> MySQLProgram {
    try head(stored: text).definition
  }

  private static func head(stored text: String) throws(SQLError) -> (rest: MySQLParser, definition: MySQLProgram) {
    let words =
      text.hasPrefix("/*mysql ") ? text.dropFirst(2).prefix { $0 != "*" }.split(separator: " " as Character) : []
    let mode = MySQLMode(rawValue: words.count > 1 ? UInt32(words[1]) ?? 0 : 0)
    var parser = try MySQLParser(text, mode: mode)
    let comments = parser.lexer.text(0..<parser.tokens[0].start).split { "/* ".contains($0) }
    parser.databaseCollation = comments.drop { $0 != "database" }.dropFirst().first.flatMap { try? .named(String($0)) }
    let isAggregate = parser.take("aggregate")
    guard let kind = MySQLProgram.Kind(rawValue: parser.key) else {
      throw parser.unexpected("FUNCTION, PROCEDURE, TRIGGER or EVENT")
    }
    parser.place += 1
    var definition = try parser.head(kind, definer: nil, isNew: false)
    definition.isAggregate = isAggregate
    definition.databaseCollation = parser.databaseCollation
    definition.collation = comments.drop { $0 != "collation" }.last.flatMap { try? .named(String($0)) }
    definition.modeText = words.count > 2 ? String(words[2]) : ""
    return (parser, definition)
  }

  /// CALL, SIGNAL, GET DIAGNOSTICS or BEGIN NOT ATOMIC, as a program of one statement.
  package static func parse(
    block text: String, mode: MySQLMode, arguments: [MySQLValue], receivers: [String?],
    databaseCollation: MySQLCollation? = nil
  ) throws(SQLError) -> Program {
    var parser = try MySQLParser(text, mode: mode, arguments: arguments)
    (parser.receivers, parser.databaseCollation) = (receivers, databaseCollation)
    return try parser.body(of: nil).program
  }

  /// Whether a statement has ended too early: the semicolon behind it belongs to the body of a program.
  static func isIncomplete(_ text: String, mode: MySQLMode) -> Bool {
    guard var parser = try? MySQLParser(text, mode: mode, session: { _ in .null }) else { return false }
    return (try? parser.statement()) == nil && parser.token.kind == .end
  }

  /// Behind the word that names the kind.
  mutating func programDefinition(_ verb: String, _ kind: MySQLProgram.Kind, definer: String?, orReplace: Bool)
    throws(SQLError)
    -> MySQLDefinition
  {
    let (isAggregate, isOptional) = (peek(-2).key == "aggregate", takeCondition())
    switch verb {
    case "create":
      var definition = try head(kind, definer: definer, isNew: true)
      definition.isAggregate = isAggregate
      if isAggregate, definition.assignsArguments { throw unsupported("an OUT parameter of an aggregate") }
      definition.body = try body(of: definition).text
      return .createProgram(definition, orReplace: orReplace, ifNotExists: isOptional)
    case "drop": return .dropProgram(kind, try relation(), ifExists: isOptional)
    case "alter" where kind != .trigger:
      var change = MySQLProgram(kind: kind, name: try relation(), definer: definer, mode: mode)
      try kind == .event ? eventOptions(&change) : characteristics(&change)
      if kind == .event, take("do") { change.body = try body(of: change).text }
      return .alterProgram(change)
    default: throw unexpected()
    }
  }

  private mutating func head(_ kind: MySQLProgram.Kind, definer: String?, isNew: Bool) throws(SQLError) -> MySQLProgram
  {
    var definition = MySQLProgram(kind: kind, name: try relation(isNew: isNew), definer: definer, mode: mode)
    switch kind {
    case .function, .procedure:
      let start = token.end
      definition.parameters = try enclosed(mayBeEmpty: true) { parser in
        let mode = parser.take(any: "in", "out", "inout") ?? "in"
        let name = try parser.name()
        guard parser.take("type", "of") else { return .init(name: name, mode: mode, type: try parser.variableType()) }
        return .init(
          name: name, mode: mode, type: MySQLType(.longtext).completed(.standard), anchor: try parser.anchor())
      }
      definition.parameterText = lexer.text(start..<peek(-1).start)
      if kind == .function {
        try expect("returns")
        definition.writtenResult = try VariableType.read(&self)
        definition.result = definition.writtenResult?.resolved(in: databaseCollation)
      }
      try characteristics(&definition)
    case .trigger:
      guard let timing = take(any: "before", "after"), let event = take(any: "insert", "update", "delete") else {
        throw unexpected("BEFORE or AFTER, and INSERT, UPDATE or DELETE")
      }
      try expect("on")
      definition.trigger = .init(isBefore: timing == "before", event: event, table: try relation())
      try expect("for", "each", "row")
      if let side = take(any: "follows", "precedes") {
        definition.trigger?.neighbour = try word()
        definition.trigger?.precedes = side == "precedes"
      }
    case .event:
      try eventOptions(&definition)
      guard definition.schedule != nil else { throw unexpected("ON SCHEDULE") }
      try expect("do")
    }
    return definition
  }

  mutating func variableType() throws(SQLError) -> MySQLType {
    try VariableType.read(&self).resolved(in: databaseCollation)
  }

  /// A query of the column behind TYPE OF, or of the table behind ROW TYPE OF.
  mutating func anchor(isRow: Bool = false) throws(SQLError) -> SelectStatement {
    let table = isRow || peek(3).key == "." ? try relation() : RelationName(name: try name())
    if !isRow { try expect(".") }
    let columns = Expression.column(isRow ? [] : [try name()], isStar: isRow, location: -1)
    return SelectStatement([columns], from: [.table(table, alias: nil)], mode: mode)
  }

  private mutating func characteristics(_ definition: inout MySQLProgram) throws(SQLError) {
    while true {
      let start = place
      if take("comment") {
        definition.comment = try string()
      } else if take("deterministic") || take("not", "deterministic") {
        definition.isDeterministic = tokens[start].key != "not"
      } else if take("sql", "security", "invoker") || take("sql", "security", "definer") {
        definition.isInvoker = peek(-1).key == "invoker"
      } else if take("contains", "sql") || take("no", "sql") || take("reads", "sql", "data")
        || take("modifies", "sql", "data")
      {
        definition.access = tokens[start..<place].map { $0.key.uppercased() }.joined(separator: " ")
      } else if !take("language", "sql") {
        return
      }
    }
  }

  private mutating func eventOptions(_ definition: inout MySQLProgram) throws(SQLError) {
    if take("on", "schedule") {
      var schedule = MySQLProgram.Schedule()
      if take("every") {
        (schedule.every, schedule.unit) = (try expression(), key)
        _ = try unit()
        guard MySQLProgram.Schedule.units[schedule.unit] != nil else { throw unsupported("EVERY with this unit") }
        if take("starts") { schedule.start = try expression() }
        if take("ends") { schedule.end = try expression() }
      } else {
        try expect("at")
        schedule.start = try expression()
      }
      definition.schedule = schedule
    }
    if take("on", "completion", "preserve") || take("on", "completion", "not", "preserve") {
      definition.isPreserved = peek(-2).key != "not"
    }
    if take("rename", "to") { definition.newName = try relation(isNew: true) }
    if let state = take(any: "enable", "disable") { definition.isEnabled = state == "enable" }
    take("on", "slave")
    if take("comment") { definition.comment = try string() }
  }
}
