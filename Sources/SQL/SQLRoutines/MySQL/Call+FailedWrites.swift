import MySQLParser
import MySQLValues
import SQLPlanner
import SQLTree

// Within a function or trigger, MySQL does not roll back a statement whose error a handler catches.
extension Call {
  typealias Savepoint = (number: Int, changedRows: Int)

  func setSavepoint() throws(SQLError) -> Savepoint {
    let answer = try ask(.setSavepoint)
    return (answer.count, answer.changedRows)
  }

  /// Blocks and CALL are not undone as a whole: their statements are, one by one.
  func mayWrite(_ action: Program.Action) -> Bool {
    switch action {
    case .mysql(.run(let sql, _)) where sql.tree.writtenRelation != nil: true
    case .mysql(.run), .mysql(.set), .mysql(.open):
      interpreter.callsRoutines(routine)
    default: false
    }
  }

  /// Keeps the rows of VALUES before the one that fails: the savepoint follows each row.
  /// false for other statements, and if no handler can catch an error.
  func insertRowByRow(_ action: Program.Action, _ savepoint: inout Savepoint?) throws(SQLError) -> Bool {
    guard savepoint != nil, case .mysql(.run(let sql, _)) = action, case .insert(var insert) = sql.tree,
      case .query(var select) = insert.source, case .values(let rows) = select.body, rows.count > 1,
      select.limit == nil, select.orderBy.isEmpty, rows.allSatisfy({ $0.count == rows[0].count }),
      interpreter.calls.flatMap(\.mysql.handlers).joined().contains(where: { $0.conditions != [.notFound] })
    else { return false }
    var answers: [RoutineAnswer] = []
    for (place, row) in rows.enumerated() {
      select.body = .values([row])
      insert.source = .query(select)
      answers.append(try run(.query(sql.variant("row \(place + 1)", .insert(insert))), keeping: 0))
      if let passed = savepoint.take() { try ask(.endSavepoint(passed.number, keeps: true)) }
      savepoint = try setSavepoint()
    }
    rowCount = answers.reduce(0) { $0 + $1.count }
    (mysql.conditions, mysql.duplicateWarnings) = ([], answers.flatMap(\.conditions))
    if let id = answers.compactMap(\.insertID).first { interpreter.nestedInsertID = id }
    return true
  }

  /// Rolls back a failed statement. Throws if MySQL would keep a part of its work, and a handler would go on without that part.
  func undo(_ action: Program.Action, to savepoint: Savepoint, after error: SQLError) throws(SQLError) {
    let keeps = callsOnlyGuardedFunctions(action)
    let changedRows = try ask(.endSavepoint(savepoint.number, keeps: keeps)).changedRows
    guard !keeps, interpreter.calls.contains(where: { $0.handler(for: error, isWarning: false) != nil }) else { return }
    if changedRows == savepoint.changedRows {
      let seen = worded(error)
      // Neither a name nor a lock is worth a second try.
      guard !seen.sqlState.hasPrefix("42"), error.sqlState != .lockNotAvailable, try mayHaveEarlierRows(action) else {
        return
      }
    }
    // No handler of a function or trigger further out may catch this.
    for call in interpreter.calls { call.mysql.isFailing = true }
    try ask(.countChangedRow)
    throw SQLError(
      .featureNotSupported,
      "In a function or trigger, a handler cannot continue after a statement that has already changed rows",
      detail: worded(error).message, hint: "Use IGNORE, change one row at a time, or handle the error in a procedure.")
  }

  /// Such a function has undone its own failed statement.
  private func callsOnlyGuardedFunctions(_ action: Program.Action) -> Bool {
    guard case .mysql(.set(let target, let sql)) = action, !isRow(target),
      let expression = try? plan(sql, as: nil).expression
    else { return false }
    return expression.dependencies.called.allSatisfy { interpreter.planner.image.functions[$0]?.isMySQL == true }
  }

  /// Whether the failed row may not be the first one.
  private func mayHaveEarlierRows(_ action: Program.Action) throws(SQLError) -> Bool {
    guard case .mysql(.run(let sql, _)) = action, let tree = sql.tree.probeOfEarlierRows else { return false }
    // An only row is the first one, even if a second INSERT would succeed with new values of RAND() or a sequence.
    if case .insert(let insert) = sql.tree, case .query(var source) = insert.source {
      source.limit = source.limit ?? .integer(2)
      if try probe(sql.variant("source", .select(source))) { return false }
    }
    return try probe(sql.variant("first row", tree))
  }

  /// Whether the write succeeds, or the query returns exactly one row.
  private func probe(_ sql: Program.SQL) throws(SQLError) -> Bool {
    guard let statement = try statements(.query(sql)).first else { return false }
    return try ask(.probe(statement)).count == 1
  }
}

extension Statement {
  /// The write with LIMIT 1. A join has no fixed first row, so it gets a query for a second one. nil for other statements.
  fileprivate var probeOfEarlierRows: Statement? {
    func secondRow(_ tables: [FromItem], _ condition: Expression?) -> Statement {
      var query = SelectStatement([.integer(1)], from: tables, where: condition, mode: mysqlMode ?? [])
      (query.offset, query.limit) = (.integer(1), .integer(1))
      return .select(query)
    }
    switch self {
    case .update(let update) where !update.from.isEmpty: return secondRow(update.from, update.condition)
    case .delete(let delete) where !delete.using.isEmpty: return secondRow(delete.using, delete.condition)
    case .update(var update):
      update.mysql?.limit = .integer(1)
      return .update(update)
    case .delete(var delete):
      delete.mysql?.limit = .integer(1)
      return .delete(delete)
    case .insert(var insert):
      guard case .query(var query) = insert.source else { return nil }
      if case .values = query.body { return nil }
      query.limit = .integer(1)
      insert.source = .query(query)
      return .insert(insert)
    default: return nil
    }
  }
}
