import MySQLValues
import SQLTree

// Handlers, SIGNAL and GET DIAGNOSTICS of MySQL's stored programs.
extension Call {
  /// Runs a statement whose error a handler may catch. The error undoes only that statement.
  func runGuarded(_ action: Program.Action) throws(SQLError) -> Jump? {
    var savepoint = !mysql.isTopLevel && mayWrite(action) ? try ask(.setSavepoint).count : nil
    let watchesWarnings = mayHandleWarning(of: action)
    if watchesWarnings { try ask(.takeWarning) }
    let jump: Jump?
    do {
      jump = try insertRowByRow(action, &savepoint) ? nil : run(action)
      if let savepoint { try ask(.endSavepoint(savepoint, keeps: true)) }
    } catch {
      guard !mysql.isFailing, canHandle(error) else { throw error }
      if let savepoint { try ask(.endSavepoint(savepoint, keeps: false)) }
      if let (level, handler) = handler(for: error, isWarning: false) { return try run(handler, at: level, for: error) }
      mysql.isFailing = true
      throw error
    }
    guard watchesWarnings, jump == nil, let warning = try ask(.takeWarning).warning,
      let (level, handler) = handler(for: warning, isWarning: true)
    else { return jump }
    return try run(handler, at: level, for: warning)
  }

  /// Whether it is a write, and a handler may be meant for its warnings.
  private func mayHandleWarning(of action: Program.Action) -> Bool {
    guard case .mysql(.run(let sql, _)) = action, sql.tree.writtenRelation != nil else { return false }
    return mysql.handlers.joined().contains {
      !Set($0.conditions).isSubset(of: [.notFound, .exception, .state("02000")])
    }
  }

  /// Within a function or trigger, MySQL keeps the rows of VALUES before the one that fails. So the savepoint follows each row.
  /// false for other statements, and if no handler can catch an error.
  private func insertRowByRow(_ action: Program.Action, _ savepoint: inout Int?) throws(SQLError) -> Bool {
    guard savepoint != nil, case .mysql(.run(let sql, _)) = action, case .insert(var insert) = sql.tree,
      case .query(var select) = insert.source, case .values(let rows) = select.body, rows.count > 1,
      select.limit == nil, select.orderBy.isEmpty, rows.allSatisfy({ $0.count == rows[0].count }),
      mysql.handlers.joined().contains(where: { $0.conditions != [.notFound] })
    else { return false }
    var answers: [RoutineAnswer] = []
    for (place, row) in rows.enumerated() {
      select.body = .values([row])
      insert.source = .query(select)
      // Plans are cached by their text, and no client's text has a zero byte.
      let one = Program.SQL(
        "\(sql.text)\n-- row \(place + 1)\0", .insert(insert), names: sql.names, number: sql.number,
        sessionSlots: sql.sessionSlots)
      answers.append(try run(.query(one), keeping: 0))
      if let passed = savepoint.take() { try ask(.endSavepoint(passed, keeps: true)) }
      savepoint = try ask(.setSavepoint).count
    }
    (rowCount, mysql.condition) = (answers.reduce(0) { $0 + $1.count }, caught)
    if let id = answers.compactMap(\.insertID).first { interpreter.nestedInsertID = id }
    return true
  }

  private func canHandle(_ error: SQLError) -> Bool {
    if error.signalNumber != nil { return true }
    // Within another statement, a conflict ends or repeats all of it.
    let code = error.sqlState.rawValue
    let endsStatement =
      code.hasPrefix("40") || error.sqlState == .generatedValueTaken || error.cause.map(MySQLError.hasNumber) == false
    return !code.hasPrefix("57") && (mysql.isTopLevel || !endsStatement)
  }

  /// Blocks and CALL are not undone as a whole: their statements are, one by one.
  private func mayWrite(_ action: Program.Action) -> Bool {
    switch action {
    case .mysql(.run(let sql, _)) where sql.tree.writtenRelation != nil: true
    case .mysql(.run), .mysql(.set), .mysql(.open):
      routine.program.words.contains { !interpreter.planner.image.functions(named: $0).isEmpty }
    default: false
    }
  }

  private func worded(_ error: SQLError) -> MySQLError {
    MySQLError(error, database: interpreter.planner.image.schemas[routine.function.schemaID]?.name ?? "")
  }

  /// Of the innermost block that has one: for the number, else for the SQLSTATE, else for its class.
  private func handler(for error: SQLError, isWarning: Bool) -> (level: Int, handler: Program.Handler)? {
    let seen = worded(error)
    let kind: Program.Condition = seen.sqlState.hasPrefix("02") ? .notFound : isWarning ? .warning : .exception
    for level in mysql.handlers.indices.reversed() {
      for condition in [.number(seen.number), .state(seen.sqlState), kind] {
        if let found = mysql.handlers[level].first(where: { $0.conditions.contains(condition) }) {
          return (level, found)
        }
      }
    }
    return nil
  }

  /// Errors within it are for the handlers of the blocks further out.
  private func run(_ handler: Program.Handler, at level: Int, for error: SQLError) throws(SQLError) -> Jump? {
    let outer = (mysql.handlers, caught)
    (mysql.handlers, caught, mysql.condition, isInContext) = (Array(mysql.handlers[..<level]), error, error, false)
    defer { (mysql.handlers, caught) = outer }
    return try run([handler.body]) ?? handler.exit.map { .leave(label: $0, continues: false) }
  }

  /// A warning goes to a handler, or else to the client.
  func warn(_ warning: SQLError) throws(SQLError) -> Jump? {
    if let (level, handler) = handler(for: warning, isWarning: true) {
      return try run(handler, at: level, for: warning)
    }
    mysql.condition = warning
    try ask(.notice(level: "warning", warning))
    return nil
  }

  func signal(_ given: String?, isAgain: Bool, _ items: [(name: String, value: Program.SQL)]) throws(SQLError) -> Jump?
  {
    guard !isAgain || caught != nil else { throw SQLError(mysql: 1645, "RESIGNAL when handler not active") }
    if let caught, given == nil, items.isEmpty, !worded(caught).sqlState.hasPrefix("01") { throw caught }
    var texts: [String: String] = [:]
    for (name, sql) in items {
      let value = try value(sql)
      guard !value.isNull else {
        throw SQLError(mysql: 1231, "Variable '\(name.uppercased())' can't be set to the value of 'NULL'")
      }
      texts[name] = MySQLValue(value.stored, value.type).text(interpreter.conversion)
    }
    let former = isAgain ? caught.map(worded) : nil
    let state = given ?? former?.sqlState ?? "45000"
    let (number, kind) =
      state.hasPrefix("01") ? (1642, "warning") : state.hasPrefix("02") ? (1643, "not found") : (1644, "exception")
    guard let code = texts["mysql_errno"].map({ Int($0) ?? 0 }) ?? (given == nil ? former?.number : number),
      (1...65_534).contains(code)
    else {
      throw SQLError(mysql: 1231, "Variable 'MYSQL_ERRNO' can't be set to the value of '\(texts["mysql_errno"] ?? "")'")
    }
    var error = SQLError(
      signal: state, number: code,
      texts["message_text"] ?? former?.message ?? "Unhandled user-defined \(kind) condition")
    (error.schema, error.table) = (texts["schema_name"], texts["table_name"])
    (error.column, error.constraint) = (texts["column_name"], texts["constraint_name"])
    guard state.hasPrefix("01") else { throw error }
    return try warn(error)
  }

  func diagnostics(_ number: Program.SQL?, _ items: [(target: Program.Target, item: String)]) throws(SQLError) {
    var condition = mysql.condition
    if routine.function.id.rawValue == 0, condition == nil {
      // The client asks about its last statement.
      let last = try ask(.variables(["row_count()", "condition.number", "condition.state", "condition.message"]))
        .values
      rowCount = Int(last[0].integer())
      if !last[1].value.isNull {
        condition = SQLError(signal: last[2].text(), number: Int(last[1].integer()), last[3].text())
      }
    }
    if let number, try value(number).stored.integerValue != 1 || condition == nil {
      try ask(.notice(level: "warning", SQLError(mysql: 1758, "Invalid condition number")))
      return
    }
    let seen = condition.map(worded)
    let numbers = ["number": seen == nil ? 0 : 1, "row_count": rowCount, "mysql_errno": seen?.number ?? 0]
    let texts = [
      "returned_sqlstate": seen?.sqlState, "message_text": seen?.message, "schema_name": condition?.schema,
      "table_name": condition?.table,
      "column_name": condition?.column, "constraint_name": condition?.constraint,
    ]
    for (target, item) in items {
      try store(
        numbers[item].map { Value(.integer(Int64($0)), .int8) } ?? Value(texts[item, default: nil] ?? ""), in: target)
    }
  }
}
