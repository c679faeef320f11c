import Cursors
import EventLoop
import PreparedStatements
import Queries
import RowStreams
import Running
import Plans
import SQLTree
import SQLTypes
import SessionCore
import SessionModel

/// DECLARE, FETCH, MOVE and CLOSE.
@LoopActor
package struct CursorCommands {
  let runner: StatementRunner
  var session: SessionState { runner.session }

  package init(_ runner: StatementRunner) { self.runner = runner }

  package func run(
    _ statement: CursorStatement, _ command: PreparedCommand, _ parameters: [StoredValue], _ scope: StatementScope
  ) async throws(SQLError) -> StatementResult {
    switch statement {
    case .declare(let declaration):
      try checkNew(declaration)
      try await open(declaration, runner.plans.query(of: declaration, in: command), parameters, scope)
      return .done(.command("DECLARE CURSOR"))
    case .open(let name, let statement, let arguments, let isScroll):
      guard let prepared = try? runner.plans.command(named: statement), case .select(let query)? = prepared.tree else {
        throw SQLError(SQLState(rawValue: "42P11"), "a cursor needs one SELECT")
      }
      let declaration = CursorStatement.Declaration(name: name, query: query, isScroll: isScroll)
      try checkNew(declaration)
      let values = try await PreparedStatementCommands(runner).values(of: arguments, for: statement, text: command.text)
      try await open(declaration, prepared, values, scope)
      return .done(.command("DECLARE CURSOR"))
    case .fetch(let name, let direction, let isMove):
      let cursor = try runner.cursors.cursor(name)
      try await cursor.checkCanFetch()
      var source: any BatchSource = FetchSource(cursor, direction, scope)
      if cursor.isComputedByFetch, !isMove {
        // Its functions must have ended before the session does something else.
        let store = RowStore(columnCount: cursor.columns.count, session)
        try await store.append(all: source, scope.cancellation)
        source = store.source()
      }
      guard isMove else { return .rows(runner.rows(cursor.columns, source, scope) { .command("FETCH \($0)") }) }
      var count = 0
      while let batch = try await source.next() { count += batch.rowCount }
      return .done(.command("MOVE \(count)"))
    case .close(nil):
      for cursor in runner.cursors.byName.values { try cursor.checkEarlyEffects(isClosing: true) }
      runner.cursors.closeAll()
      return .done(.command("CLOSE CURSOR ALL"))
    case .close(let name?):
      let cursor = try runner.cursors.cursor(name)
      try cursor.checkEarlyEffects(isClosing: true)
      cursor.close()
      runner.cursors.byName[name] = nil
      return .done(.command("CLOSE CURSOR"))
    }
  }

  private func checkNew(_ declaration: CursorStatement.Declaration) throws(SQLError) {
    guard declaration.isHeld || session.isInBlock else {
      throw SQLError(.noActiveSQLTransaction, "DECLARE CURSOR can only be used in transaction blocks")
    }
    guard runner.cursors.byName[declaration.name] == nil else {
      throw SQLError(.duplicateCursor, "cursor \"\(declaration.name)\" already exists")
    }
  }

  /// Opens a cursor for a FOR loop whose body could tell when the rows are computed. Returns its name; nil if the loop needs none.
  ///
  /// - Parameter firstRows: how many rows the loop fetches before its first iteration.
  package func openLoop(
    over query: PreparedCommand, _ parameters: [StoredValue], firstRows: Int, _ scope: StatementScope,
    within parent: StatementScope, bodyMayTell: (PlanDependencies, _ locksRows: Bool) async throws(SQLError) -> Bool
  ) async throws(SQLError) -> String? {
    guard case .select(let tree)? = query.tree, let analyzed = query.analyzed, analyzed.writes.isEmpty,
      !analyzed.columns.isEmpty, !tree.onlyScansFunction,
      case .query(let plan) = analyzed.plan,
      plan.rowLocks != nil || !analyzed.dependencies.volatileRoutines.isEmpty
        || !analyzed.dependencies.advancedSequences.isEmpty
        || analyzed.isVolatile && !RoutineEffects(.select(tree)).onSession.isEmpty,
      try await bodyMayTell(analyzed.dependencies, plan.rowLocks != nil)
    else { return nil }
    if session.temporary.isOverdue {
      try await runner.transactionCommands.catalogWriter.temporaryObjects.catchUp(before: .select(tree))
    }
    session.transaction?.machine.beginStatement(isLast: false)
    session.routines.lastCursor += 1
    let name = "<unnamed portal \(session.routines.lastCursor)>"
    try await open(.init(name: name, query: tree, isHeld: true), query, parameters, firstRows: firstRows, scope)
    runner.cursors.byName[name]?.loopStatement = parent
    return name
  }

  private func open(
    _ declaration: CursorStatement.Declaration, _ query: PreparedCommand, _ parameters: [StoredValue],
    firstRows: Int = 0,
    _ scope: StatementScope
  ) async throws(SQLError) {
    guard let analyzed = query.analyzed, analyzed.writes.isEmpty else {
      throw SQLError(.featureNotSupported, "DECLARE CURSOR must not contain data-modifying statements in WITH")
    }
    let isVolatile = analyzed.isVolatile || !analyzed.dependencies.volatileRoutines.isEmpty
    let isLate = isVolatile && session.isInBlock ? try await canComputeByFetch(analyzed) : false
    let isEarly = !isLate && (isVolatile || analyzed.dependencies.runsRoutines)
    let before = isEarly ? EarlyEffects.Snapshot(session) : nil
    // Later statements do not change the rows of its tables: what the transaction has written is read before they run, and shards
    // answer each request with the rows of one moment.
    let lasting = StatementScope(counter: session.services.counter)
    (lasting.isComputedByFetch, lasting.startSavepoint) = (isLate, scope.startSavepoint)
    (isEarly ? scope : lasting).isOfCursor = session.isInBlock && declaration.isScroll != true
    let handler = scope.cancellation.onStop {
      lasting.cancellation.stop(scope.cancellation.failure ?? SQLError(.queryCanceled, "canceling statement"))
    }
    defer { scope.cancellation.forget(handler) }
    // The commit at the end of a message is no statement, so it would not make room.
    let mayOccupy =
      session.transaction?.isBlock == true && lasting.isOfCursor && !isLate && !scope.isNested && !declaration.isHeld
      && !analyzed.locksRows
    do throws(SQLError) {
      let outcome = try await runner.run(
        query, parameters, isEarly ? scope : lasting, .init(isLast: !session.isInBlock, isReadAtOnce: mayOccupy))
      let cursor = SessionCursor(
        declaration, columns: query.columns ?? [], text: query.text,
        source: outcome.rows ?? StaticSource(RowBatch(columnCount: 0)), scope: lasting, session: session)
      if let locked = outcome.rows as? LockedRows {
        try await locked.watch(from: firstRows, limit: declaration.query.limit, scope)
      } else if isEarly || !session.isInBlock {
        try await cursor.readToEnd()
      } else {
        try await cursor.begin()
      }
      if let before {
        let effects = EarlyEffects(scope.changedByRoutines, since: before, session)
        // COMMIT would compute all rows of a cursor WITH HOLD anyway.
        guard declaration.isHeld || !effects.changesTableOrSequence else {
          throw SessionCursor.unsupported("changes a table or a sequence")
        }
        if isVolatile, declaration.isHeld, session.isInBlock { cursor.earlyEffects = effects }
        cursor.earlyRoutines = analyzed.dependencies.volatileRoutines
      }
      if !isLate { cursor.settings = CursorSettings(query.tree, analyzed.dependencies, session) }
      runner.cursors.byName[declaration.name] = cursor
      if cursor.occupiesTransaction { runner.cursors.occupant = cursor }
    } catch {
      lasting.finish()
      throw error
    }
  }

  /// DECLARE locks all rows, and only then can STABLE functions see the tables as the cursor does.
  private func canComputeByFetch(_ analyzed: AnalyzedStatement) async throws(SQLError) -> Bool {
    guard case .query(let plan) = analyzed.plan, plan.rowLocks == nil, !analyzed.columns.isEmpty else { return false }
    guard analyzed.dependencies.runsStableRoutines else { return true }
    return try await !session.interpreting { try $0.stableRoutinesMayRead(analyzed.dependencies) }
  }
}

extension AnalyzedStatement {
  fileprivate var locksRows: Bool {
    guard case .query(let query) = plan else { return true }
    return query.locks != nil || query.rowLocks != nil || !subqueryLocks.isEmpty
  }
}

extension SelectStatement {
  /// Whether it only returns columns of a function in FROM, which runs to its end before the first row.
  fileprivate var onlyScansFunction: Bool {
    guard case .select(let core) = body, core.from.count == 1, case .function = core.from[0], core.condition == nil,
      core.having == nil
    else { return false }
    return core.targets.allSatisfy { if case .column = $0.expression { true } else { false } }
  }
}

/// The rows that one FETCH returns.
@LoopActor
private final class FetchSource: BatchSource {
  private static let batchRows: Int64 = 512

  private let cursor: SessionCursor
  private let direction: CursorStatement.Direction
  private let scope: StatementScope
  /// Rows still to be returned; nil before the first.
  private var remaining: Int64?

  init(_ cursor: SessionCursor, _ direction: CursorStatement.Direction, _ scope: StatementScope) {
    self.cursor = cursor
    self.direction = direction
    self.scope = scope
  }

  func next() async throws(SQLError) -> RowBatch? {
    guard remaining != 0 else { return nil }
    let batch = try await cursor.reading(for: scope) { () throws(SQLError) in try await rows() }
    return batch.rowCount == 0 ? nil : batch
  }

  private func rows() async throws(SQLError) -> RowBatch {
    switch direction {
    case .forward(0), .backward(0):
      remaining = 0
      return try await cursor.current()
    case .forward(let count): return try await step(count, isForward: count > 0)
    case .backward(let count): return try await step(count, isForward: count < 0)
    case .absolute(let number):
      remaining = 0
      return try await cursor.absolute(Int(number))
    case .relative(let distance):
      remaining = 0
      return try await cursor.relative(Int(distance))
    }
  }

  private func step(_ count: Int64, isForward: Bool) async throws(SQLError) -> RowBatch {
    let left = remaining ?? Int64(clamping: count.magnitude)
    let wanted = Int(min(left, Self.batchRows))
    let batch = try await isForward ? cursor.forward(wanted) : cursor.backward(wanted)
    remaining = batch.rowCount < wanted ? 0 : left - Int64(wanted)
    return batch
  }

  func close() { remaining = 0 }
}
