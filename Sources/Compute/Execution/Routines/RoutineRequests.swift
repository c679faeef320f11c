import EventLoop
import MySQLValues
import PreparedStatements
import RowStreams
import Running
import SQLPlanner
import SQLRoutines
import SQLTree
import SQLTypes
import SessionCommands
import SessionCore
import SessionModel
import TransactionEnd

/// Does for the interpreter, whose thread waits meanwhile, what needs the session.
@LoopActor
struct RoutineRequests {
  let session: ComputeSession
  /// Each level holds a thread.
  private static let maximumDepth = 100

  func answer(_ request: RoutineRequest) async throws(SQLError) -> RoutineAnswer {
    guard let scope = session.state.scope else { throw Self.noDatabase }
    try scope.check()
    if let answer = try await answerWithoutTransaction(request, scope) { return answer }
    guard let transaction = session.transaction else { throw Self.noDatabase }
    var answer = RoutineAnswer()
    answer.changedRows = session.state.routines.changedRows
    switch request {
    case .run(let statement):
      // A trigger of a foreign key's action sees the transaction's snapshot.
      return try await transaction.reading(newest: false) { () throws(SQLError) in
        guard case .insert = statement.tree else { return try await run(statement, within: scope) }
        return try await session.writes.numberingSeparately { () throws(SQLError) in
          try await run(statement, within: scope)
        }
      }
    case .runTogether(let statement, let runs, let query):
      return try await transaction.reading(newest: false) { () throws(SQLError) in
        try await run(statement, together: runs, before: query, within: scope)
      }
    case .probe(let statement):
      do {
        try await session.transactions.rehearse(.givenBack, expecting: \.isCatchableWithinStatement) {
          let result = try await self.answer(.run(statement))
          answer.count = result.columns == nil ? 1 : result.count
        }
      } catch { throw error.sqlError }
      session.state.routines.changedRows = answer.changedRows
    case .countChangedRow: session.state.routines.changedRows += 1
    case .setSavepoint: answer.count = Int(session.transactions.setSavepoint(in: transaction).number)
    case .endSavepoint(let number, let keeps):
      guard let savepoint = transaction.savepoints.last(where: { $0.number == number }) else {
        if keeps { break }
        throw TransactionCommands.cannotCommit
      }
      if !keeps { try await session.transactions.rollBack(transaction, to: savepoint) }
      transaction.machine.release(savepoint)
    case .enter(let function):
      try session.state.settings.enter(
        as: function.isSecurityDefiner ? session.image.roles[function.ownerID]?.name ?? "" : nil, function.settings,
        function: function.id.rawValue)
    case .leave: session.state.settings.leave()
    case .endTransaction(let commits, let isChained): try await end(transaction, commits: commits, isChained: isChained)
    case .cursorNumber:
      session.state.routines.lastCursor += 1
      return RoutineAnswer(count: session.state.routines.lastCursor)
    case .notice, .nextRows, .variables, .valueWarnings, .conditions, .dropConditions, .passOutput, .setVariable,
      .returnParameter, .checkFrozenValues, .topLevel, .warnOfClock:
      break
    }
    return answer
  }

  private static let noDatabase = SQLError(.featureNotSupported, "a function cannot use the database here")

  /// nil for the other requests.
  private func answerWithoutTransaction(_ request: RoutineRequest, _ scope: StatementScope) async throws(SQLError)
    -> RoutineAnswer?
  {
    var answer = RoutineAnswer()
    let host = session.state.dialect.programHost
    switch request {
    case .notice(let level, let fields):
      session.state.routines.notices += 1
      session.report(SQLNotice(severity: Severity(rawValue: level.uppercased()) ?? .notice, fields: fields))
      if await session.state.client?.flushAndDrain() == false { scope.cancellation.cancel() }
    case .warnOfClock(let literal, let routine): session.state.warn(of: literal, inRoutine: routine)
    case .nextRows(let pending):
      guard let pending = pending as? StoredAnswer, let batch = try await pending.source.next() else { break }
      (answer.rows, answer.rest) = (batch.rows, pending)
    case .variables(let names):
      for name in names {
        guard let value = host == nil ? standInValue(name) : host?.variable(name) else {
          throw SQLError(mysql: 1193, "Unknown system variable '\(name.drop { $0 == "@" })'")
        }
        answer.values.append(value)
      }
    case .valueWarnings(let clears): answer.conditions = session.state.valueWarnings?.recent(clearing: clears) ?? []
    case .conditions: answer.conditions = host?.conditions ?? []
    case .dropConditions:
      guard let warnings = session.state.valueWarnings else { break }
      warnings.forget(after: max(0, warnings.mark - warnings.recent(clearing: true).count))
      host?.dropConditions()
    case .passOutput(let output): session.state.routines.outputs.append(output)
    case .returnParameter(let name, let value, let type): host?.returnParameter(name, value, as: type)
    case .setVariable(let name, let value):
      if let host { host.setVariable(name, to: value) } else { session.state.routines.variables[name] = value }
    case .checkFrozenValues: try await scope.frozenValues?.check(session.state)
    case .topLevel(let statement):
      guard let host else { throw Self.noDatabase }
      try? session.services.local.pause(scope.cancellation)
      session.state.scope = nil
      defer {
        if !scope.cancellation.isOver { session.state.scope = scope }
        session.state.noteNewContext()
      }
      let kept = if case .planned(let planned) = statement.content { planned.keptRows } else { 0 }
      session.state.routines.outputs = []
      let count = try await host.run(statement) { result throws(SQLError) in
        answer = try await collect(result, keeping: kept)
        return answer.rows.count
      }
      if answer.columns == nil { answer.count = count }
      (answer.outputs, answer.changedMode) = (exchange(&session.state.routines.outputs, with: []), host.changedMode)
    default: return nil
    }
    return answer
  }

  /// What a stored program of MySQL's dialect sees of a session of PostgreSQL's.
  private func standInValue(_ name: String) -> MySQLValue? {
    switch name {
    case "current_user()": .text(session.user + "@%")
    case "user()", "session_user()", "system_user()": .text(session.state.login.name + "@%")
    case "database()", "schema()": .text(session.state.settings.searchPath.first)
    case "connection_id()": .integer(session.state.info.processID)
    case "last_insert_id()": .integer(session.state.sequences.last.flatMap { session.state.sequences.values[$0] } ?? 0)
    case "row_count()", "found_rows()": .integer(0)
    case _ where name.hasPrefix("unset @"):
      .integer(session.state.routines.variables[String(name.dropFirst(6))] == nil ? 1 : 0)
    default: name.hasPrefix("@@") || !name.hasPrefix("@") ? nil : session.state.routines.variables[name] ?? .null
    }
  }

  private func end(_ transaction: SessionTransaction, commits: Bool, isChained: Bool) async throws(SQLError) {
    guard session.state.routines.mayCommit, transaction.savepoints.isEmpty, !session.state.settings.isInFunction else {
      throw SQLError(
        SQLState(rawValue: "2D000"), "invalid transaction termination",
        hint: "A procedure can do this only outside of transaction blocks and of blocks with EXCEPTION.")
    }
    if session.cursors.hasUnfinishedHolds, let scope = session.state.scope {
      // Their queries may need the slot.
      try? session.services.local.pause(scope.cancellation)
      try await session.cursors.finishHolds(onlyLoops: true)
    }
    session.state.routines.hasCommitted = true
    if commits { try await session.commitImplicitTransaction() } else { await session.transactionFailed() }
    session.transactions.beginImplicitly()
    if isChained { session.transaction?.machine.chain(after: transaction.machine.modes) }
  }

  private func run(
    _ statement: NestedStatement, together runs: [[StoredValue]]? = nil, before query: NestedStatement? = nil,
    within parent: StatementScope
  ) async throws(SQLError) -> RoutineAnswer {
    guard session.state.routines.depth < Self.maximumDepth else { throw Interpreter.tooDeep }
    try Self.checkIsAllowed(statement.tree)
    // It may wait for a session that needs the slot.
    try? session.services.local.pause(parent.cancellation)
    if let query = parent.fetchedQuery { try? session.services.local.pause(query) }
    let (outer, scope) = (session.state.routines, StatementScope(within: parent, sees: statement.sight))
    let around = (
      session.state.definitionName, session.state.definitionStatement.take(), session.admission.filledView.take(),
      session.state.sequences.firstOfStatement
    )
    (session.state.scope, session.state.routines.statement, session.state.routines.depth) = (
      scope, statement, outer.depth + 1
    )
    session.state.routines.mayCommit = outer.mayCommit && statement.mayCommit && statement.tree.runsProcedure
    session.transaction?.machine.expectSeveralSteps()
    (session.state.routines.isKeyAction, session.state.sequences.firstOfStatement) = (false, nil)
    let given = session.state.sequences.givenInStatement
    session.state.routines.outputs = []
    defer {
      scope.finish()
      session.state.routines.outputs = outer.outputs
      if !parent.cancellation.isOver { session.state.scope = parent }
      (session.state.routines.isKeyAction, session.state.sequences.givenInStatement) = (outer.isKeyAction, given)
      (session.state.routines.statement, session.state.routines.depth, session.state.routines.mayCommit) = (
        outer.statement, outer.depth, outer.mayCommit
      )
      (
        session.state.definitionName, session.state.definitionStatement, session.admission.filledView,
        session.state.sequences.firstOfStatement
      ) = around
    }
    var answer = RoutineAnswer()
    var command: PreparedCommand
    do { command = try await prepared(statement.tree, text: statement.text) } catch {
      answer.cannotJoin = statement.purpose == .joinedCommand && RuleRows.misplacedRowStates.contains(error.sqlState)
      // ON CONFLICT is refused for a table with rules or a deferrable key.
      let isRefusal = !error.isCausedByOthers || error.sqlState == .objectNotInPrerequisiteState
      guard answer.cannotJoin || statement.purpose == .skippingDuplicates && isRefusal
      else { throw failure(error, scope) }
      return answer
    }
    do {
      if let (tree, text) = command.limited(for: statement.purpose) { command = try await prepared(tree, text: text) }
      guard let tree = command.tree else { return RoutineAnswer() }
      session.runner.log.measure(command, calls: runs?.count ?? 1)
      session.state.audit?.runs(command)
      if command.kind != .select && statement.purpose != .loopStep || command.analyzed?.parts.isEmpty == false {
        session.state.routines.effects += 1
      }
      if case .loop(let mayPrefetch) = statement.purpose {
        let mayCommit = outer.mayCommit && statement.mayCommit && !session.state.settings.isInFunction
        // PostgreSQL does not prefetch where the routine could commit.
        answer.cursor = try await openLoop(statement, command, prefetches: mayPrefetch && !mayCommit, scope, parent)
        if answer.cursor != nil { return answer }
      }
      let writes = PipelinedWrites(command, session.runner).flatMap { $0.suitsRoutines ? $0 : nil }
      if let runs, let query {
        if let writes { answer = try await run(writes, runs, before: query, scope) }
      } else if let runs, statement.purpose == .skippingDuplicates {
        answer.runsTogether = try await PipelinedWrites(command, session.runner)?.skipDuplicates(runs, scope) == true
      } else if let runs {
        answer.runsTogether = try await writes?.run(runs, scope) != nil
      } else if command.kind == .select, outer.ruleResults != nil, !outer.isKeyAction,
        outer.runningRules.count == outer.depth + 1
      {
        // Only rules have led to this query.
        answer.count = try await keepForClient(
          session.run(command, tree, statement.values, scope, endsTransaction: false))
      } else {
        answer = try await collect(
          session.run(command, tree, statement.values, scope, endsTransaction: false), keeping: statement.keptRows)
        (answer.runsTogether, answer.outputs) = (writes != nil, session.state.routines.outputs)
        if case .insert(let insert) = tree, insert.onConflict?.action == .nothing, session.writes.skippedRows > 0 {
          answer.conditions = [SQLError(mysql: 1062, "Duplicate entry: a row was skipped")]
        }
      }
      return answer
    } catch { throw failure(error, scope) }
  }

  /// nil if the loop needs no cursor.
  private func openLoop(
    _ statement: NestedStatement, _ command: PreparedCommand, prefetches: Bool, _ scope: StatementScope,
    _ parent: StatementScope
  ) async throws(SQLError) -> (name: String, firstRows: Int, laterRows: Int)? {
    let (first, later) = prefetches ? (10, 50) : (1, 1)
    guard
      let name = try await CursorCommands(session.runner).openLoop(
        over: command, statement.values, firstRows: first, scope, within: parent,
        bodyMayTell: { (needs, locks) throws(SQLError) in try await loopMayTell(statement, needs, locksRows: locks) })
    else { return nil }
    if let body = statement.loopBody {
      session.cursors.byName[name]?.earlyEffects?.note(body, query: statement.tree, in: session.state.callGraph)
    }
    return (name, first, later)
  }

  /// The query must have a plan already, because planning may wait for locks that come after those of the writes.
  private func run(
    _ writes: PipelinedWrites, _ runs: [[StoredValue]], before query: NestedStatement, _ scope: StatementScope
  ) async throws(SQLError) -> RoutineAnswer {
    let write = exchange(&session.state.routines.statement, with: query)
    var command = session.plans.cachedCommand(query.tree, text: query.text)
    if let (tree, text) = command?.limited(for: query.purpose) {
      command = session.plans.cachedCommand(tree, text: text)
    }
    let following = command.flatMap { FollowingQuery($0, query.values, session.runner) }
    session.state.routines.statement = write
    guard let following, let result = try await writes.run(runs, before: following, scope) else {
      return RoutineAnswer()
    }
    var answer = try await collect(result, keeping: query.keptRows)
    answer.runsTogether = true
    return answer
  }

  /// The error for the routine, which may catch it.
  private func failure(_ error: SQLError, _ scope: StatementScope) -> SQLError {
    if error.sqlState == .insufficientPrivilege { session.state.audit?.refused(error.message, isInRoutine: true) }
    return scope.reason(for: error)
  }

  private func loopMayTell(_ query: NestedStatement, _ dependencies: PlanDependencies, locksRows: Bool)
    async throws(SQLError) -> Bool
  {
    guard let body = query.loopBody else { return true }
    return try await session.state.interpreting {
      try $0.mayTellEarlyRows(body, of: query, dependencies, locksRows: locksRows)
    }
  }

  private func prepared(_ tree: Statement, text: String) async throws(SQLError) -> PreparedCommand {
    if let command = session.plans.cachedCommand(tree, text: text) { return command }
    return try await session.plans.command(tree, text: text, declaredTypes: [])
  }

  private static func checkIsAllowed(_ tree: Statement) throws(SQLError) {
    switch tree {
    case .transaction(let statement): if case .setConstraints = statement.kind { return }
    case .copy, .discard: break
    default: return
    }
    throw SQLError(
      .featureNotSupported, "this statement is not supported within a function",
      hint: "A block with EXCEPTION takes the place of savepoints.")
  }

  /// Returns the number of rows.
  private func keepForClient(_ result: StatementResult) async throws(SQLError) -> Int {
    guard case .rows(let source) = result else { return 0 }
    defer { source.close() }
    let store = RowStore(columnCount: source.columns.count, session.state)
    while let batch = try await source.nextBatch(maximumRows: session.services.batches.sliceRows) {
      try await store.append(batch)
    }
    session.state.routines.ruleResults?.append((source.columns, store.source()))
    return store.rowCount
  }

  private func collect(_ result: StatementResult, keeping limit: Int) async throws(SQLError) -> RoutineAnswer {
    if case .done(let outcome) = result {
      session.state.routines.changedRows += outcome.rowCount
      var answer = RoutineAnswer(count: outcome.rowCount)
      if case .inserted(_, let first) = outcome { answer.insertID = first }
      return answer
    }
    guard case .rows(let source) = result else { return RoutineAnswer() }
    defer { source.close() }
    var (answer, rest) = (RoutineAnswer(), RowStore?.none)
    answer.columns = source.columns.map { .init(name: $0.name, type: $0.declared ?? $0.type) }
    answer.declaredTypes = source.columns.map { $0.mysqlType.flatMap(MySQLType.init(encoded:)) }
    while let batch = try await source.nextBatch(maximumRows: session.services.batches.sliceRows) {
      answer.count += batch.rowCount
      guard answer.rows.count < limit else { continue }
      if answer.rows.isEmpty {
        answer.rows = Array(batch.rows.prefix(limit))
      } else {
        if rest == nil { rest = RowStore(columnCount: batch.columnCount, session.state) }
        try await rest?.append(batch)
      }
    }
    answer.rest = rest.map { StoredAnswer($0.source()) }
    return answer
  }
}

/// The rows of a routine's query behind the first batch.
@LoopActor
private final class StoredAnswer: PendingRows {
  let source: any BatchSource

  init(_ source: any BatchSource) { self.source = source }
}

extension PreparedCommand {
  /// The query with a LIMIT, so that the rows which the routine does not fetch cost nothing, take no locks and raise no errors.
  fileprivate func limited(for purpose: NestedStatement.Purpose) -> (tree: Statement, text: String)? {
    guard case .firstRows(let count) = purpose, let analyzed, analyzed.writes.isEmpty,
      case .query(let plan) = analyzed.plan, !plan.needsNoLimit || analyzed.isVolatile, case .select(var query)? = tree
    else { return nil }
    if case .constant(.integer(1), _)? = query.limit, !query.isWithTies { return nil }
    // WITH TIES may return more rows than its count.
    if query.isWithTies, count > 1 { return nil }
    let limit = Expression.constant(.integer(Int64(count)), location: -1)
    (query.limit, query.isWithTies) = (query.limit.map { .least([$0, limit], location: -1) } ?? limit, false)
    return (.select(query), Self.text(text, variant: count))
  }
}

extension Statement {
  var runsProcedure: Bool {
    switch self {
    case .call, .block: true
    default: false
    }
  }
}
