import MySQLValues
import SQLTree

// The statements of stored programs that contain no others.
extension BodyParser {
  func simpleStatement() throws(SQLError) -> Program.Action {
    if key == "set", !["transaction", "statement", "password"].contains(parser.peek().key),
      parser.peek(2).key != "transaction"
    {
      parser.place += 1
      return sequence(try list { try assignment() })
    }
    switch parser.take(any: "call", "open", "fetch", "close", "signal", "resignal", "get") {
    case "call": return .mysql(try procedureCall())
    case "open": return sequence(try opening(declaredCursor()))
    case "close": return .mysql(.close(try declaredCursor().slot))
    case "fetch": return .mysql(try fetch())
    case "signal", "resignal": return .mysql(try signal(isAgain: parser.peek(-1).key == "resignal"))
    case "get": return .mysql(try diagnostics())
    default: return .mysql(try sqlStatement())
    }
  }

  private func sqlStatement() throws(SQLError) -> Program.MySQLAction {
    let start = beginSQL()
    var outer = (mode, parser.parsed)
    defer {
      (parser.mode, parser.parsed, parser.intoVariables, parser.rowAlias, parser.fieldVariables) = (
        outer.0, outer.1, [], nil, []
      )
    }
    let statement = try parser.statement()
    // The session checks the names of a definition when it runs.
    if case .definition = statement {
    } else {
      (outer.1.longNames, outer.1.relations) = (parser.parsed.longNames, parser.parsed.relations)
    }
    switch statement {
    case .into(let names, var query):
      query.mysql?.formUnion(
        names.isEmpty || names.contains { $0.hasPrefix("@") } ? .assigns : assignmentMode)
      let targets = try names.map { name throws(SQLError) in try target(named: name) }
      return .run(sql(from: start, .select(query)), into: targets)
    case .planned(.select) where scope.isNested, .show where scope.isNested, .explain where scope.isNested:
      throw SQLError(mysql: 1415, "Not allowed to return a result set from a \(scope.definition?.kind.rawValue ?? "")")
    case .planned(.select(let query)) where selectsRowVariable(query):
      throw SQLError(mysql: 1241, "Operand should contain 1 column(s)")
    case .planned(let tree) where !parser.parsed.countsAllRows: return .run(sql(from: start, tree), into: nil)
    case .nothing where location == start: throw parser.unexpected("a statement")
    case .use, .lockTables, .load:
      throw SQLError(mysql: 1314, "USE, LOCK TABLES and LOAD DATA are not allowed in stored programs")
    // Stored functions from earlier versions may contain DEALLOCATE.
    case .deallocate where scope.isNested && parser.session != nil, .prepare where scope.isNested,
      .execute where scope.isNested, .executeImmediate where scope.isNested:
      throw SQLError(mysql: 1336, "Dynamic SQL is not allowed in stored function or trigger")
    case .transaction where scope.isNested, .definition where scope.isNested:
      throw SQLError(
        mysql: 1422, "Statements about transactions, and definitions, are not allowed in stored function or trigger")
    default: return other(parser.lexer.text(start..<parser.peek(-1).end))
    }
  }

  private func selectsRowVariable(_ query: SelectStatement) -> Bool {
    guard case .select(let core) = query.body else { return false }
    return core.targets.contains {
      guard case .column(let name, false, _) = $0.expression, name.count == 1 else { return false }
      return scope.declaration(of: name[0])?.isRow == true
    }
  }

  private func other(_ text: String) -> Program.MySQLAction {
    // The session reads its own values when it parses the text.
    _ = scope.takeSQL("", .maintenance(""))
    return .other(text, scope.declared.variables)
  }

  // MARK: Variables

  private func assignment() throws(SQLError) -> Program.Step {
    let start = location
    guard isAtVariable else {
      _ = try parser.settings()
      let action = other("SET " + parser.lexer.text(start..<parser.peek(-1).end))
      return step("set", .mysql(action))
    }
    let target = try variableTarget()
    if !parser.take(":=") { try parser.expect("=") }
    let value = try scope.program.variables[target.slot].name.hasPrefix("@") ? sqlExpression() : assignedExpression()
    return step("set", .mysql(.set(target, value)))
  }

  /// Whether a variable of the program or of the user follows, or a column of the trigger's row.
  private var isAtVariable: Bool {
    if parser.token.kind == .variable { return !parser.token.text.hasPrefix("@@") }
    guard parser.peek().key == "." else { return scope.variable(nextName) != nil }
    return scope.declaration(of: nextName)?.isRow
      ?? (scope.definition?.trigger != nil && ["new", "old"].contains(nextName))
  }

  /// In lower case.
  var nextName: String { parser.token.kind == .quotedName ? parser.token.text.lowercased() : key }

  func variableTarget() throws(SQLError) -> Program.Target {
    guard parser.token.kind != .variable else { return try target(named: parser.variableName()) }
    let name = try parser.name()
    guard parser.take(".") else { return try target(named: name) }
    if scope.declaration(of: name)?.isRow == true {
      return try target(named: name + Self.fieldSeparator + parser.name())
    }
    let isNew = name.lowercased() == "new"
    guard scope.variable(name) != nil else {
      throw SQLError(
        mysql: 1363, "There is no \(name.uppercased()) row in this \(scope.definition?.kind.rawValue ?? "statement")")
    }
    guard isNew, scope.definition?.trigger?.isBefore == true else {
      throw SQLError(
        mysql: 1362, "Updating of \(isNew ? "NEW row is not allowed in after" : "OLD row is not allowed in") trigger")
    }
    let column = try parser.name()
    scope.program.rowColumns.append(column)
    return Program.Target(0, field: column)
  }

  private func target(named name: String) throws(SQLError) -> Program.Target {
    if name.hasPrefix("@"), !name.hasPrefix("@@") { return Program.Target(scope.sessionSlot(name)) }
    let parts = name.split(separator: Character(Self.fieldSeparator), omittingEmptySubsequences: false).map(String.init)
    guard let slot = scope.variable(parts[0]), let type = scope.declaration(of: parts[0]),
      type.isRow || parts.count == 1
    else {
      throw SQLError(mysql: 1327, "Undeclared variable: \(parts[0])")
    }
    return Program.Target(slot, field: parts.dropFirst().first)
  }

  private func procedureCall() throws(SQLError) -> Program.MySQLAction {
    let name = try parser.relation()
    let arguments: [(value: Program.SQL, target: Program.Target?)] =
      try optionalList {
        let start = parser.place
        let receiver = parser.receivers.dropFirst(parser.parsed.parameterCount).first ?? nil
        let target = isAtVariable ? try? variableTarget() : nil
        let end = exchange(&parser.place, with: start)
        let value = try assignedExpression()
        if parser.place == start + 1, parser.peek(-1).key == "?", let receiver {
          return (value, Program.Target(scope.sessionSlot(receiver)))
        }
        return (value, parser.place == end ? target : nil)
      }
    return .call([name.schema, name.name].compactMap { $0 }, arguments)
  }

  // MARK: Conditions

  private static let conditionItems = [
    "message_text", "mysql_errno", "class_origin", "subclass_origin", "constraint_catalog", "constraint_schema",
    "constraint_name",
    "catalog_name", "schema_name", "table_name", "column_name", "cursor_name", "row_number",
  ]

  private func item() throws(SQLError) -> String {
    if key == "row_number" { scope.program.isExtended = true }
    return try parser.word().lowercased()
  }

  private func signal(isAgain: Bool) throws(SQLError) -> Program.MySQLAction {
    var state: String?
    if !isAgain || parser.isAtName {
      guard case .state(let code) = try conditionValue() else {
        throw SQLError(mysql: 1646, "SIGNAL/RESIGNAL can only use a CONDITION defined with SQLSTATE")
      }
      state = code
    }
    let items: [(name: String, value: Program.SQL)] =
      !parser.take("set")
      ? []
      : try list {
        guard Self.conditionItems.contains(key) else {
          throw parser.unexpected("MESSAGE_TEXT or another item of a condition")
        }
        let name = try item()
        try parser.expect("=")
        return (name, try sqlExpression())
      }
    return .signal(state: state, isAgain: isAgain, items: items)
  }

  private func diagnostics() throws(SQLError) -> Program.MySQLAction {
    let isStacked = parser.take(any: "current", "stacked") == "stacked"
    try parser.expect("diagnostics")
    let number = parser.take("condition") ? try sqlExpression() : nil
    let known = number == nil ? ["number", "row_count"] : Self.conditionItems + ["returned_sqlstate"]
    return .diagnostics(
      number: number, isStacked: isStacked,
      try list {
        let target = try variableTarget()
        try parser.expect("=")
        guard known.contains(key) else { throw parser.unexpected(known[0].uppercased() + " or another item") }
        return (target, try item())
      })
  }
}
