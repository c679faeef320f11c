import ClusterTransactions
import Coordination
import EventLoop
import Metadata
import PlanAdmission
import Planning
import Queries
import SQLAnalysis
import SQLRoutines
import SQLTypes
import SessionCore
import ShardClient
import TransactionSteps
import WriteRequests

/// Runs the plans of writes. Either the tablets do all the work, or the compute node sees each row (`RowwiseWrite`). Both send
/// their fragments by `ShardWrites`.
@LoopActor
package final class WriteExecution {
  package let session: SessionState
  package let transactions: TransactionControl
  let lockCommands: TableLockCommands
  let admission: Admission
  package let plans: StatementPlans
  package let expressions: ExpressionEvaluation
  let queries: QueryExecution
  let writer: ShardWriter
  /// MySQL's `foreign_key_checks`.
  package var checksForeignKeys = true
  /// The rows that the last INSERT has not written, because others were in their way.
  package var skippedRows = 0
  /// Those of the running statements, by sequence.
  var reservations: [ObjectID: ReservedValues] = [:]
  /// See `giveBackValues`.
  var lastNumbering: Numbering?
  package var triggers: Triggers { Triggers(session: session) }
  package var internalStatements: InternalStatements { InternalStatements(writes: self) }

  package init(
    _ session: SessionState, _ transactions: TransactionControl, _ lockCommands: TableLockCommands,
    _ admission: Admission, _ plans: StatementPlans, _ expressions: ExpressionEvaluation, _ queries: QueryExecution,
    _ writer: ShardWriter
  ) {
    self.session = session
    self.transactions = transactions
    self.lockCommands = lockCommands
    self.admission = admission
    self.plans = plans
    self.expressions = expressions
    self.queries = queries
    self.writer = writer
  }

  /// Runs an admitted plan. The checks of its keys and its AFTER triggers wait for the end.
  ///
  /// - Parameter mayCommit: whether the statement is a transaction of its own, so that it can commit at once.
  package func write(
    _ analyzed: AnalyzedStatement, _ usual: WritePlan, _ parameters: [StoredValue], _ end: StatementEnd, mayCommit: Bool
  ) async throws(AttemptFailure) -> WriteOutcome {
    let unconfined = session.confineImport(to: analyzed.writes.first?.table)
    defer { if let unconfined { session.settings = unconfined } }
    for locks in analyzed.subqueryLocks { try await writer.lock(locks, parameters, end.scope) }
    var plan = usual
    if analyzed.stepwise != nil || analyzed.numbersRowsOnComputeNode {
      plan = try await failingAsync { () throws(SQLError) in try await choose(usual, of: analyzed) }
    }
    let outcome = try await write(plan, parameters, analyzed.columns.count, end, mayCommit: mayCommit)
    if case .modify(let modify) = plan, let (sequence, value) = modify.counter, outcome.affected > 0 {
      // The write may have committed, so it must not fail now. An INSERT detects a counter that is behind.
      try? await advance(sequence, past: expressions.evaluate([value.bound(parameters)])[0].integerValue ?? 0)
    }
    if !mayCommit, !session.sequences.keptCounters.isEmpty {
      try await failingAsync { () throws(SQLError) in try await keepUpdatedCounters(of: analyzed) }
    }
    finish(outcome, before: end)
    return outcome
  }

  private func write(
    _ plan: WritePlan, _ parameters: [StoredValue], _ columnCount: Int, _ end: StatementEnd, mayCommit: Bool
  ) async throws(AttemptFailure) -> WriteOutcome {
    switch plan {
    case .insert(let insert):
      var outcome = WriteOutcome(returning: columnCount, checks: plan.checks, session)
      try await self.insert(insert, parameters, &outcome, end, mayCommit: mayCommit)
      return outcome
    case .rowwise(let rowwise): return try await write(rowwise, parameters, columnCount, end)
    case .modify(let modify):
      guard let (states, fallback) = modify.fallback else {
        return try await change(modify, parameters, columnCount, end.scope, mayCommit: mayCommit)
      }
      if modify.relation.tablets.count > 1 {
        let tried = try await transactions.attempt(expecting: { states.contains($0.sqlState) }) {
          try await change(modify, parameters, columnCount, end.scope, mayCommit: false)
        }
        if let outcome = tried.value { return outcome }
      } else {
        let start = AttemptStart(session)
        do { return try await change(modify, parameters, columnCount, end.scope, mayCommit: mayCommit) } catch {
          guard case .failed(let failure) = error, states.contains(failure.sqlState) else { throw error }
        }
        // The shard has undone the statement, which saves the request of a rollback.
        try await failingAsync(start.restore)
      }
      return try await write(fallback, parameters, columnCount, end, mayCommit: mayCommit)
    }
  }

  private func change(
    _ plan: ModifyPlan, _ parameters: [StoredValue], _ columnCount: Int, _ scope: StatementScope, mayCommit: Bool
  ) async throws(AttemptFailure) -> WriteOutcome {
    func run(mayCommit: Bool) async throws(AttemptFailure) -> WriteOutcome {
      var outcome = WriteOutcome(returning: columnCount, checks: plan.checks, session)
      try await write(plan, parameters, &outcome, scope, mayCommit: mayCommit)
      return outcome
    }
    guard plan.checks?.referenced.isEmpty == false, try await writer.undoMirror(of: plan.relation) else {
      return try await run(mayCommit: mayCommit)
    }
    return try await writer.awaitingMirrorKeys(scope) { () throws(AttemptFailure) in
      let outcome = try await run(mayCommit: false)
      return (outcome, outcome.uncheckedKeys?.mirrorKeys(in: session.image) ?? [])
    }
  }

  /// The stepwise plan if the statement's functions or triggers could tell the difference.
  package func choose(_ usual: WritePlan, of analyzed: AnalyzedStatement) async throws(SQLError) -> WritePlan {
    if let stepwise = analyzed.stepwise {
      // The calls in RETURNING take turns with those that compute the rows.
      let (functions, hasReturning) = (analyzed.dependencies.volatileRoutines, !analyzed.columns.isEmpty)
      let setters =
        analyzed.dependencies.readsSettings
        ? functions.union(TriggersOfWrites(stepwise.writes, in: session.image).functionsBetweenRows) : []
      let needsSteps = try await session.interpreting {
        try $0.maySee(stepwise.writes, from: functions) || hasReturning && $0.mayWrite(functions)
          || $0.mayChangeSettings(setters)
      }
      if needsSteps { return stepwise }
    }
    guard analyzed.numbersRowsOnComputeNode, case .rowwise(var plan) = usual,
      case let triggers = TriggersOfWrites(usual.writes, in: session.image).functionsBetweenRows, !triggers.isEmpty,
      try await session.interpreting({ try $0.mayUseSequences(triggers) })
    else { return usual }
    plan.isStepwise = true
    return .rowwise(plan)
  }

  /// Notes what is left once the tablets have the rows.
  package func finish(_ outcome: WriteOutcome, before end: StatementEnd) {
    if let keys = outcome.uncheckedKeys { end.add(keys) }
    skippedRows = outcome.offered - outcome.affected
  }

  private func write(
    _ plan: ModifyPlan, _ parameters: [StoredValue], _ outcome: inout WriteOutcome, _ scope: StatementScope,
    mayCommit: Bool
  ) async throws(AttemptFailure) {
    let plan = plan.sessionExpressions.isEmpty ? plan : await knowingSession(plan, parameters)
    var reading = queries
    reading.locksGaps = session.transaction?.locksGaps == true
    let (all, probes, finder) = (plan.bind(parameters), plan.relation.probes(parameters), PieceFinder(reading, scope))
    if let likely = try await finder.likely(among: all, probes, locks: true) {
      // It cannot commit with the request, because the row may have left the piece.
      let fragments = try await failingAsync { () throws(SQLError) in try await self.fragments(likely) }
      try await writer.shards(scope).send(fragments, &outcome)
      if likely.isEmpty || outcome.affected > 0 { return }
      outcome = WriteOutcome(returning: outcome.rows?.columnCount ?? 0, checks: plan.checks, session)
    }
    let (bound, beginning) = try await finder.needed(among: all, probes)
    defer { extendLifetime(beginning) }
    let fragments = try await failingAsync { () throws(SQLError) in try await self.fragments(bound, beginning) }
    var isRepeated = false
    func send() async throws(AttemptFailure) {
      if exchange(&isRepeated, with: true) {
        outcome = WriteOutcome(returning: outcome.rows?.columnCount ?? 0, checks: plan.checks, session)
      }
      try await writer.shards(scope).send(
        fragments, &outcome, mayCommit: mayCommit && plan.checks == nil && bound.count == all.count)
    }
    guard fragments.count > 1, let search = plan.lockOrder.first else { return try await send() }
    let columnCount = outcome.rows?.columnCount ?? 0
    try await queries.lockingInOrder(of: search, parameters, fragments, scope, send) {
      (fragment) throws(AttemptFailure) in
      var discarded = WriteOutcome(returning: columnCount, checks: plan.checks, session)
      try await writer.shards(scope).send([fragment], &discarded)
    }
  }

  /// See `SessionValues`.
  package func knowingSession(_ plan: ModifyPlan, _ parameters: [StoredValue]) async -> ModifyPlan {
    plan.knowing(await expressions.sessionValues(of: plan.sessionExpressions, parameters))
  }

  /// The fragments of an UPDATE or DELETE, with the values of their parameters.
  package func fragments(_ bound: [Fragment], _ beginning: ClusterSnapshot? = nil) async throws(SQLError)
    -> [WriteFragment]
  {
    var list: [WriteFragment] = []
    for fragment in bound {
      list.append(change(fragment, try await expressions.evaluate(fragment.parameters), beginning))
    }
    return list
  }

  package func change(_ fragment: Fragment, _ values: [StoredValue], _ beginning: ClusterSnapshot? = nil)
    -> WriteFragment
  {
    var write = WriteFragment(
      fragment: fragment, rows: [values], locksGaps: session.transaction?.locksGaps == true,
      beganAt: beginning?.timestamp)
    write.locksSearch = locksSearch && !fragment.isKeyed
    return write
  }

  /// See `ShardFragment.locksSearch`.
  var locksSearch: Bool { session.transaction?.mayLockGaps == true }

  /// The rows of all tables are found before any is changed.
  private func write(_ plan: RowwisePlan, _ parameters: [StoredValue], _ columnCount: Int, _ end: StatementEnd)
    async throws(AttemptFailure) -> WriteOutcome
  {
    let writes = ([plan] + plan.companions).map {
      RowwiseWrite($0, parameters, columnCount: columnCount, self, end)
    }
    do {
      try await WriteRules.run(around: writes) { writes in
        if let replay = plan.replay.first {
          let replayed = try await begin(writes) { try await write(replay, parameters, columnCount, end) }
          if let replayed { return writes[0].outcome = replayed }
        } else {
          for write in writes { try await write.begin() }
        }
        for write in writes { try await write.run() }
        if writes.contains(where: { $0.plan.isHeir && $0.outcome.affected > 0 }) {
          try writes[0].refuseTransitionTables()
        }
        writes[0].finish(with: writes.dropFirst())
      }
    } catch {
      throw AttemptFailure(error)
    }
    var outcome = writes[0].outcome
    for other in writes.dropFirst() {
      try await failingAsync { () throws(SQLError) in try await outcome.add(other.outcome) }
    }
    return outcome
  }
}

extension AnalyzedStatement {
  /// Whether it is a rowwise INSERT or COPY that may call `nextval` for several rows.
  fileprivate var numbersRowsOnComputeNode: Bool {
    guard !dependencies.advancedSequences.isEmpty, case .write(.rowwise(let plan)) = plan,
      case .rows(let source, nil) = plan.source
    else { return false }
    return if case .values(let rows) = source { rows.count > 1 } else { true }
  }
}
