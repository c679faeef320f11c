import Cursors
import EventLoop
import PlanAdmission
import Planning
import PreparedStatements
import Queries
import RowStreams
import SQLAnalysis
import SQLRoutines
import SQLTree
import SQLTypes
import SessionCore
import SessionModel
import ShardClient
import TransactionEnd
import TransactionSteps
import WriteRequests
import Writes

/// Runs SELECT, INSERT, UPDATE, DELETE, MERGE and CALL: plans, admits, runs the parts and the main plan, ends the statement, and
/// does it all again if a tablet has moved. COPY, EXPLAIN, EXECUTE, cursors and definitions only say what becomes of the rows.
@LoopActor
package final class StatementRunner {
  /// What the caller does around the statement.
  package struct Options {
    /// Outside of a block, the transaction ends with the statement.
    var isLast = false
    /// Nothing that the caller does afterwards can fail, so a write may commit with its only request.
    package var mayCommit = false
    /// The session runs nothing else until the rows have been read.
    var isReadAtOnce = false

    package init(isLast: Bool = false, mayCommit: Bool = false, isReadAtOnce: Bool = false) {
      (self.isLast, self.mayCommit, self.isReadAtOnce) = (isLast, mayCommit, isReadAtOnce)
    }
  }

  /// What a statement has done.
  package struct Outcome {
    package let analyzed: AnalyzedStatement
    /// nil for a write without RETURNING.
    package let rows: (any BatchSource)?
    /// The rows that the main plan has changed.
    package let affected: Int
  }

  package let session: SessionState
  package let transactions: TransactionControl
  package let cursors: OpenCursors
  let lockCommands: TableLockCommands
  let admission: Admission
  package let plans: StatementPlans
  package let expressions: ExpressionEvaluation
  let queries: QueryExecution
  var shortQueries: ShortQueries
  let writer: ShardWriter
  let writes: WriteExecution
  package let transactionCommands: TransactionCommands
  package let log: StatementLog

  package init(
    _ session: SessionState, _ transactions: TransactionControl, _ cursors: OpenCursors,
    _ lockCommands: TableLockCommands, _ admission: Admission, _ plans: StatementPlans,
    _ expressions: ExpressionEvaluation, _ queries: QueryExecution, _ writer: ShardWriter, _ writes: WriteExecution,
    _ transactionCommands: TransactionCommands, _ log: StatementLog
  ) {
    self.session = session
    self.transactions = transactions
    self.cursors = cursors
    self.lockCommands = lockCommands
    self.admission = admission
    self.plans = plans
    self.expressions = expressions
    (self.queries, shortQueries) = (queries, ShortQueries(queries))
    self.writer = writer
    self.writes = writes
    self.transactionCommands = transactionCommands
    self.log = log
  }

  /// Runs a statement of a client or a routine.
  @discardableResult
  package func run(
    _ command: PreparedCommand, _ parameters: [StoredValue], _ scope: StatementScope, _ options: Options = Options()
  ) async throws(SQLError) -> Outcome {
    guard let tree = command.tree else { throw SQLError(.internalError, "the statement is empty") }
    let isFirst = transactions.beginStatement(isLast: options.isLast)
    return try await attempt(command, tree, parameters, scope, options, restartsTransaction: isFirst && !scope.isNested)
  }

  /// The same, with the result for the client. It takes over a statement that the short path has begun.
  package func result(
    of command: PreparedCommand, _ parameters: [StoredValue], _ scope: StatementScope, endsTransaction: Bool
  ) async throws(SQLError) -> StatementResult {
    let options = Options(
      isLast: endsTransaction, mayCommit: endsTransaction, isReadAtOnce: session.dialect.sendsWholeResults)
    guard let rest = scope.rest.take(), let tree = command.tree else {
      return result(of: try await run(command, parameters, scope, options), scope)
    }
    // A query by itself has begun without a transaction.
    if session.transaction == nil { transactions.beginStatement(isLast: endsTransaction) }
    // Even a stopped statement must learn what has become of its request.
    do { return try await rest() } catch {
      // After a moved row, the shard has undone the only fragment. An INSERT has more, for its foreign keys.
      var follows = false
      if case .failed(let cause) = error, cause.isAboutMovedRow, command.kind != .insert {
        follows = command.analyzed?.followsMovedRows(in: session.image) == true
      }
      if !follows { try await transactions.prepareAttempt(after: error, number: 1, known: 0) }
    }
    // The next attempt computes the values again.
    session.valueWarnings?.forget(after: 0)
    session.giveBackStatementValues()
    let isAlone = session.transaction?.isBlock == false
    return result(of: try await attempt(command, tree, parameters, scope, options, restartsTransaction: isAlone), scope)
  }

  package func result(of outcome: Outcome, _ scope: StatementScope) -> StatementResult {
    let analyzed = outcome.analyzed
    let done = analyzed.outcome(rows: outcome.affected, firstID: session.sequences.firstOfStatement)
    guard let source = outcome.rows, let columns = analyzed.resultColumns else { return .done(done) }
    let isQuery = analyzed.command == .select
    return .rows(rows(columns, source, scope) { isQuery ? .selected(rows: $0) : done })
  }

  /// The result of the running statement.
  package func rows(
    _ columns: [ResultColumn], _ source: any BatchSource, _ scope: StatementScope,
    outcome: @escaping @Sendable (Int) -> StatementOutcome
  ) -> any RowSource {
    ResultRows(columns: columns, source: source, scope: scope, runner: self, outcome: outcome)
  }

  /// Ends a client's statement.
  package func finish(_ scope: StatementScope) {
    if let run = scope.run.take() { log.ended(run, scope) }
    session.leave(scope)
  }

  /// Commits an implicit transaction after its last statement, before the client is told that the statement succeeded.
  /// If rows are still to be read, `ResultRows` commits after the last one, because reading can still fail.
  package func commit(with result: StatementResult) async throws(SQLError) {
    guard let transaction = session.transaction, !transaction.isBlock,
      !transaction.shards.written.isEmpty || session.commitProgress == .confirmed
    else {
      return
    }
    switch result {
    case .copyIn: return
    case .rows(let source), .copyOut(let source, _):
      if let rows = source as? ResultRows, !rows.isInMemory {
        rows.commitsAtEnd = true
        return
      }
    case .empty, .done: break
    }
    try await transactionCommands.commitImplicitTransaction()
    if let scope = session.scope { session.settle(scope) }
  }

  private func attempt(
    _ command: PreparedCommand, _ tree: Statement, _ parameters: [StoredValue], _ scope: StatementScope,
    _ options: Options, restartsTransaction: Bool
  ) async throws(SQLError) -> Outcome {
    // Values that were drawn earlier, for parameters or by an outer statement, stay used.
    let effects = session.claimedSequences.isEmpty ? nil : LastingEffects(session)
    defer { effects?.end() }
    let notices = session.routines.notices
    var isRepeated = false
    return try await transactions.withReplanning(scope, restartsTransaction: restartsTransaction) {
      () throws(AttemptFailure) in
      // A notice may have told the client a value.
      if exchange(&isRepeated, with: true), session.routines.notices == notices {
        if let effects { effects.giveBackValues() } else { session.giveBackStatementValues() }
      }
      // The plan may depend on the snapshot, and the need for a snapshot on the plan.
      try await transactions.takeSnapshot(scope)
      let (analyzed, parameters) = try await failingAsync { () throws(SQLError) in
        let current = try await plans.current(command, tree, parameters)
        try admission.admit(current.analyzed, of: command, scope)
        return current
      }
      if let literal = analyzed.dependencies.clockLiteral { session.warn(of: literal, in: command) }
      if analyzed.isCompound { try await transactions.takeSnapshot(scope) }
      if analyzed.stepwise != nil, tree.searchesWhileWritingToLimit { scope.usedByRoutines = [] }
      var options = options
      options.mayCommit =
        options.mayCommit && session.transaction?.isBlock != true && !session.hasOwnCatalog && analyzed.parts.isEmpty
        && !analyzed.dependencies.runsRoutines
      let sharesSnapshot =
        (analyzed.parts.isEmpty ? analyzed.searchesForRules : analyzed.searchesInParts)
        && session.transaction?.writesNewest == false
      guard let transaction = session.transaction, !transaction.isRepeatableRead,
        case let followsRows = analyzed.followsMovedRows(in: session.image), sharesSnapshot || followsRows
      else { return try await run(analyzed, parameters, scope, options) }
      let ways = followsRows ? timesToGiveWay(analyzed, in: transaction, scope) : 0
      return try await repeating(sharesSnapshot: sharesSnapshot, followsRows: followsRows, givingWay: ways, scope) {
        () throws(AttemptFailure) in
        try await run(analyzed, parameters, scope, options)
      }
    }
  }

  /// One row of a split table takes locks on several shards, so writes can deadlock that could not in PostgreSQL. They give way
  /// instead. That does not help against the locks of earlier statements, and a routine could catch the error.
  private func timesToGiveWay(
    _ analyzed: AnalyzedStatement, in transaction: SessionTransaction, _ scope: StatementScope
  ) -> Int {
    let image = session.image
    guard !scope.isNested, !analyzed.dependencies.runsRoutines,
      analyzed.writes.contains(where: { image.leaves(of: $0.table).contains { image.isSplit($0.id) } }),
      TriggersOfWrites(analyzed.writes, in: image).isEmpty,
      TriggersOfWrites(actionsOf: analyzed.writes, in: image).isEmpty
    else { return 0 }
    return transaction.shards.written.isEmpty && session.usedAdvisoryLocks == nil ? 100 : 3
  }

  /// Under READ COMMITTED: undoes and repeats the statement if one of its searches could not keep to the snapshot of the others,
  /// one of its rows has gone to another piece, or it has given way.
  private func repeating(
    sharesSnapshot: Bool, followsRows: Bool, givingWay: Int, _ scope: StatementScope,
    _ body: () async throws(AttemptFailure) -> Outcome
  ) async throws(AttemptFailure) -> Outcome {
    defer { scope.searchSnapshot = nil }
    var (tries, givenWay) = (ConflictTries(), 0)
    while true {
      try await tries.begin(scope)
      if sharesSnapshot {
        scope.searchSnapshot = scope.sharedSnapshot(isNeeded: true)
        scope.searchSnapshot?.snapshot = nil
      }
      let givesWay = givenWay < givingWay
      let isConflict = { (error: SQLError) in
        sharesSnapshot && error.cause == .searchLeftSnapshot || followsRows && error.isAboutMovedRow
          || givesWay && scope.hasGivenWay(error)
      }
      let tried = try await transactions.attempt(.givenBackOrReported, expecting: isConflict) {
        try await writer.withRequests(givingWay: givesWay, body)
      }
      switch tried {
      case .kept(let outcome): return outcome
      case .undone(let error) where error?.sqlState == .deadlockDetected:
        // Those who have given way together must not come back together.
        givenWay += 1
        try? await loopSleep(milliseconds: Int.random(in: 1...10 * min(givenWay, 10)))
      case .undone: break
      }
      scope.forgetSnapshot()
    }
  }

  /// Undoes the statement if it fails, and runs `WrittenOrder.fallback` instead.
  private func run(
    _ analyzed: AnalyzedStatement, orElse fallback: AnalyzedStatement,
    _ parameters: [StoredValue], _ scope: StatementScope, _ options: Options
  ) async throws(AttemptFailure) -> Outcome {
    // The order can also cause a trigger's error, a refusal or a lack of work_mem.
    let first = try await transactions.attempt(
      .givenBack, expecting: { !$0.isCausedByOthers && $0.errorClass != .system }
    ) {
      try await run(analyzed, parameters, scope, options, mayReorder: false)
    }
    switch first {
    case .kept(let outcome): return outcome
    case .undone(let error):
      let outcome = try await run(fallback, parameters, scope, options)
      if ![.uniqueViolation, .exclusionViolation].contains(error?.sqlState) { warnOfWrittenOrder() }
      return outcome
    }
  }

  private func warnOfWrittenOrder() {
    session.report(
      .warning(
        .warning, "the writes in WITH run before the main query, in the order in which they are written",
        detail: "PostgreSQL runs them last. Triggers, sequences and writes to the same rows may give other results.",
        hint: "Use separate statements, or read their RETURNING rows in the main query."))
  }

  private func run(
    _ analyzed: AnalyzedStatement, _ parameters: [StoredValue], _ scope: StatementScope, _ options: Options,
    mayReorder: Bool = true
  ) async throws(AttemptFailure) -> Outcome {
    if case .inUse? = analyzed.writtenOrder { warnOfWrittenOrder() }
    if mayReorder, case .fallback(let other)? = analyzed.writtenOrder, session.transaction != nil {
      return try await run(analyzed, orElse: other, parameters, scope, options)
    }
    let end = StatementEnd(writes, scope)
    // These do not see the statement's writes even if they fire after it.
    let hasStableTriggers = hasStableTriggers(analyzed)
    // The query of a STABLE function keeps the start of the statement that calls it.
    let readsLate = analyzed.readsAfterWriting && (!analyzed.writes.isEmpty || scope.startSavepoint == nil)
    var start = hasStableTriggers || readsLate ? transactions.markStart(of: scope) : nil
    scope.running = analyzed
    defer {
      scope.running = nil
      if !scope.isComputedByFetch { scope.frozenValues = nil }
      transactions.forgetStart(start, of: scope)
    }
    if !analyzed.parts.isEmpty { try await runParts(of: analyzed, parameters, end) }
    var main = try await runPlan(of: analyzed, parameters, end, options)
    if case .query = analyzed.plan, !analyzed.writes.isEmpty, let source = main.rows {
      // The query must not see what triggers and the actions of foreign keys do.
      main.rows = try await queries.store(source, analyzed.columns.count, scope).source()
    }
    for part in analyzed.parts where part.followsMain {
      if case .write = analyzed.plan { session.routines.effects += 1 }
      try await run(part, parameters, end)
    }
    if !hasStableTriggers { transactions.forgetStart(start.take(), of: scope) }
    try await failingAsync(end.run)
    return Outcome(analyzed: analyzed, rows: main.rows, affected: main.affected)
  }

  func hasStableTriggers(_ analyzed: AnalyzedStatement) -> Bool {
    let mayFire =
      switch analyzed.plan {
      case .write(.rowwise): true
      case .write(.modify(let plan)) where plan.checks?.referenced.isEmpty == false: true
      default: !analyzed.parts.isEmpty
      }
    return mayFire && !session.dialect.readsOwnWrites
      && (TriggersOfWrites(analyzed.writes, in: session.image).includeStable
        || TriggersOfWrites(actionsOf: analyzed.writes, in: session.image).includeStable)
  }

  private func runParts(of analyzed: AnalyzedStatement, _ parameters: [StoredValue], _ end: StatementEnd)
    async throws(AttemptFailure)
  {
    let scope = end.scope
    // An earlier part may read rows for a later one, which counts on its lock.
    for locks in analyzed.parts.dropFirst().flatMap(\.statement.subqueryLocks) + analyzed.subqueryLocks {
      try await writer.lock(locks, parameters, scope)
    }
    let shared = scope.sharedSnapshot(isNeeded: analyzed.readsInParts || analyzed.dependencies.readsChangedTables)
    if analyzed.dependencies.readsChangedTables {
      _ = try await failingAsync { () throws(SQLError) in try await transactions.snapshot(of: shared, scope) }
    }
    (scope.hasParts, scope.changedByRoutines) = (true, [])
    for part in analyzed.parts where !part.followsMain { try await run(part, parameters, end) }
    try failing { () throws(SQLError) in try refuseChangedTables(of: analyzed, scope) }
  }

  private func run(_ part: StatementPart, _ parameters: [StoredValue], _ end: StatementEnd) async throws(AttemptFailure)
  {
    let scope = end.scope
    try failing { () throws(SQLError) in try refuseChangedTables(of: part.statement, scope) }
    let source = try await runPlan(of: part.statement, parameters, end, Options()).rows
    if !part.statement.writes.isEmpty { session.routines.effects += 1 }
    guard let source else { return }
    scope.parts[part.name] = try await queries.store(source, part.statement.columns.count, scope)
  }

  /// A search for rows to change sees the statement's own writes. The planner knows those of the parts, but not those of their
  /// BEFORE triggers and functions.
  private func refuseChangedTables(of analyzed: AnalyzedStatement, _ scope: StatementScope) throws(SQLError) {
    let changed = Set(scope.changedByRoutines.flatMap { $0.affectedTables(in: session.image) })
    guard let table = analyzed.exposedTables.first(where: changed.contains) else { return }
    throw SQLError(
      .featureNotSupported,
      "searching table \"\(session.catalog.name(of: table))\", which a trigger or function in WITH has changed, is not supported",
      hint: "Use two statements.")
  }

  private func runPlan(
    of analyzed: AnalyzedStatement, _ parameters: [StoredValue], _ end: StatementEnd, _ options: Options
  ) async throws(AttemptFailure) -> (rows: (any BatchSource)?, affected: Int) {
    if let reads = analyzed.frozenReads {
      let names = try? await expressions.evaluate(reads.settings.map { $0.bound(parameters) })
      end.scope.frozenValues = FrozenValues(reads, settings: names?.compactMap(\.textValue), session)
    }
    // MySQL would run AFTER triggers between the rows, so their changes count even if they run at the end here.
    defer {
      if end.scope.frozenValues?.hasVariables == false, !end.scope.isComputedByFetch { end.scope.frozenValues = nil }
    }
    switch analyzed.plan {
    case .query(let plan):
      return (
        try await queries.open(plan, of: analyzed, parameters, end.scope, isReadAtOnce: options.isReadAtOnce), 0
      )
    case .write(let plan):
      let written = try await writes.write(analyzed, plan, parameters, end, mayCommit: options.mayCommit)
      return (try await failingAsync(written.result), written.affected)
    }
  }
}

extension Statement {
  /// Whether it has a LIMIT, and MySQL may evaluate its WHERE between its writes.
  fileprivate var searchesWhileWritingToLimit: Bool {
    switch self {
    case .update(let update): update.mysql?.limit != nil && update.mysql?.orderBy.isEmpty == true
    case .delete(let delete): delete.mysql?.limit != nil
    default: false
    }
  }
}
