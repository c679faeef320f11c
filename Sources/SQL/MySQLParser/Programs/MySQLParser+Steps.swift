import MySQLValues
import SQLTree

// The statements of stored programs that contain no others.
extension MySQLParser {
  mutating func simpleStatement() throws(SQLError) -> Program.Action {
    if key == "set", !["transaction", "statement", "password"].contains(peek().key), peek(2).key != "transaction" {
      place += 1
      return sequence(try list { try $0.assignment() })
    }
    switch take(any: "call", "open", "fetch", "close", "signal", "resignal", "get") {
    case "call": return .mysql(try procedureCall())
    case "open":
      let cursor = try declaredCursor()
      return .mysql(.open(cursor.slot, cursor.query))
    case "close": return .mysql(.close(try declaredCursor().slot))
    case "fetch":
      if !take("next", "from") { take("from") }
      let slot = try declaredCursor().slot
      try expect("into")
      return .mysql(.fetch(slot, into: try list { try $0.variableTarget() }))
    case "signal", "resignal": return .mysql(try signal(isAgain: peek(-1).key == "resignal"))
    case "get": return .mysql(try diagnostics())
    default: return .mysql(try sqlStatement())
    }
  }

  private mutating func sqlStatement() throws(SQLError) -> Program.MySQLAction {
    let start = beginSQL()
    var outer = (mode, parsed)
    defer { (mode, parsed, intoVariables, rowAlias, fieldVariables) = (outer.0, outer.1, [], nil, []) }
    let statement = try statement()
    // The session checks the names of a definition when it runs.
    if case .definition = statement {
    } else {
      (outer.1.longNames, outer.1.relations) = (parsed.longNames, parsed.relations)
    }
    switch statement {
    case .into(let names, var query):
      query.mysql?.insert(.assigns)
      let targets = try names.map { name throws(SQLError) in try target(named: name) }
      return .run(sql(from: start, .select(query)), into: targets)
    case .planned(.select) where scope.isNested, .show where scope.isNested, .explain where scope.isNested:
      throw SQLError(mysql: 1415, "Not allowed to return a result set from a \(scope.definition?.kind.rawValue ?? "")")
    case .planned(let tree) where !parsed.countsAllRows: return .run(sql(from: start, tree), into: nil)
    case .nothing where location == start: throw unexpected("a statement")
    case .use, .lockTables, .load:
      throw SQLError(mysql: 1314, "USE, LOCK TABLES and LOAD DATA are not allowed in stored programs")
    case .prepare where scope.isNested, .execute where scope.isNested, .executeImmediate where scope.isNested:
      throw SQLError(mysql: 1336, "Dynamic SQL is not allowed in stored function or trigger")
    case .transaction where scope.isNested, .definition where scope.isNested:
      throw SQLError(
        mysql: 1422, "Statements about transactions, and definitions, are not allowed in stored function or trigger")
    default: return other(lexer.text(start..<peek(-1).end))
    }
  }

  private mutating func other(_ text: String) -> Program.MySQLAction {
    // The session reads its own values when it parses the text.
    _ = scope.takeSQL("", .maintenance(""))
    return .other(text, scope.declared.variables)
  }

  // MARK: Variables

  private mutating func assignment() throws(SQLError) -> Program.Step {
    let start = location
    guard isAtVariable else {
      _ = try settings()
      let action = other("SET " + lexer.text(start..<peek(-1).end))
      return step("set", .mysql(action))
    }
    let target = try variableTarget()
    if !take(":=") { try expect("=") }
    let value = try sqlExpression()
    return step("set", .mysql(.set(target, value)))
  }

  /// Whether a variable of the program or of the user follows, or a column of the trigger's row.
  private var isAtVariable: Bool {
    if token.kind == .variable { return !token.text.hasPrefix("@@") }
    let name = token.kind == .quotedName ? token.text.lowercased() : key
    return peek().key == "."
      ? scope.definition?.trigger != nil && ["new", "old"].contains(name) : scope.variable(name) != nil
  }

  private mutating func variableTarget() throws(SQLError) -> Program.Target {
    guard token.kind != .variable else { return try target(named: variableName()) }
    let name = try name()
    guard take(".") else { return try target(named: name) }
    let isNew = name.lowercased() == "new"
    guard scope.variable(name) != nil else {
      throw SQLError(
        mysql: 1363, "There is no \(name.uppercased()) row in this \(scope.definition?.kind.rawValue ?? "statement")")
    }
    guard isNew, scope.definition?.trigger?.isBefore == true else {
      throw SQLError(
        mysql: 1362, "Updating of \(isNew ? "NEW row is not allowed in after" : "OLD row is not allowed in") trigger")
    }
    let column = try self.name()
    scope.program.rowColumns.append(column)
    return Program.Target(0, field: column)
  }

  private mutating func target(named name: String) throws(SQLError) -> Program.Target {
    if name.hasPrefix("@"), !name.hasPrefix("@@") { return Program.Target(scope.sessionSlot(name)) }
    guard let slot = scope.variable(name), scope.program.variables[slot].mysqlType != nil else {
      throw SQLError(mysql: 1327, "Undeclared variable: \(name)")
    }
    return Program.Target(slot)
  }

  private mutating func declaredCursor() throws(SQLError) -> (name: String, slot: Int, query: Program.SQL) {
    let name = try name().lowercased()
    guard let cursor = scope.declared.cursors.last(where: { $0.name == name }) else {
      throw SQLError(mysql: 1324, "Undefined CURSOR: \(name)")
    }
    return cursor
  }

  private mutating func procedureCall() throws(SQLError) -> Program.MySQLAction {
    let name = try relation()
    let arguments: [(value: Program.SQL, target: Program.Target?)] =
      key != "("
      ? []
      : try enclosed(mayBeEmpty: true) { parser in
        let start = parser.place
        let receiver = parser.receivers.dropFirst(parser.parsed.parameterCount).first ?? nil
        let target = parser.isAtVariable ? try? parser.variableTarget() : nil
        let end = exchange(&parser.place, with: start)
        let value = try parser.sqlExpression()
        if parser.place == start + 1, parser.peek(-1).key == "?", let receiver {
          return (value, Program.Target(parser.scope.sessionSlot(receiver)))
        }
        return (value, parser.place == end ? target : nil)
      }
    return .call([name.schema, name.name].compactMap { $0 }, arguments)
  }

  // MARK: Conditions

  private static let conditionItems = [
    "message_text", "mysql_errno", "class_origin", "subclass_origin", "constraint_catalog", "constraint_schema",
    "constraint_name",
    "catalog_name", "schema_name", "table_name", "column_name", "cursor_name",
  ]

  private mutating func signal(isAgain: Bool) throws(SQLError) -> Program.MySQLAction {
    var state: String?
    if !isAgain || isAtName {
      guard case .state(let code) = try conditionValue() else {
        throw SQLError(mysql: 1646, "SIGNAL/RESIGNAL can only use a CONDITION defined with SQLSTATE")
      }
      state = code
    }
    let items: [(name: String, value: Program.SQL)] =
      !take("set")
      ? []
      : try list { parser in
        guard Self.conditionItems.contains(parser.key) else {
          throw parser.unexpected("MESSAGE_TEXT or another item of a condition")
        }
        let name = try parser.word().lowercased()
        try parser.expect("=")
        return (name, try parser.sqlExpression())
      }
    return .signal(state: state, isAgain: isAgain, items: items)
  }

  private mutating func diagnostics() throws(SQLError) -> Program.MySQLAction {
    take(any: "current", "stacked")
    try expect("diagnostics")
    let number = take("condition") ? try sqlExpression() : nil
    let known = number == nil ? ["number", "row_count"] : Self.conditionItems + ["returned_sqlstate"]
    return .diagnostics(
      number: number,
      try list { parser in
        let target = try parser.variableTarget()
        try parser.expect("=")
        guard known.contains(parser.key) else { throw parser.unexpected(known[0].uppercased() + " or another item") }
        return (target, try parser.word().lowercased())
      })
  }
}
