import ClusterTransactions
import Coordination
import EventLoop
import Metadata
import SQLPlan
import SQLRoutines
import SQLTypes
import SessionModel
import ShardClient

/// Runs the plans of writes. Either the tablets do all the work, or the compute node sees each row (`RowwiseWrite`). Both send
/// their fragments by `ShardWrites`.
@LoopActor
package struct WriteExecution {
  let session: ComputeSession

  /// Runs an admitted plan. The checks of its keys and its AFTER triggers wait for the end.
  ///
  /// - Parameter mayCommit: whether the statement is a transaction of its own, so that it can commit at once.
  func write(
    _ analyzed: AnalyzedStatement, _ usual: WritePlan, _ parameters: [StoredValue], _ end: StatementEnd, mayCommit: Bool
  ) async throws(AttemptFailure) -> WriteOutcome {
    for locks in analyzed.subqueryLocks { try await lock(locks, parameters, end.scope) }
    var plan = usual
    if analyzed.stepwise != nil || analyzed.numbersRowsOnComputeNode {
      plan = try await failingAsync { () throws(SQLError) in try await choose(usual, of: analyzed) }
    }
    var outcome = WriteOutcome(returning: analyzed.columns.count, checks: plan.checks, session)
    switch plan {
    case .insert(let insert): try await self.insert(insert, parameters, &outcome, end, mayCommit: mayCommit)
    case .rowwise(let rowwise): outcome = try await write(rowwise, parameters, analyzed.columns.count, end)
    case .modify(let modify):
      do throws(AttemptFailure) {
        try await write(modify, parameters, &outcome, end.scope, mayCommit: mayCommit)
      } catch {
        guard case .rowwise(let reinsertion)? = modify.reinsertion, case .failed(let failure) = error,
          failure.sqlState == .uniqueViolation
        else { throw error }
        // The shard has undone the statement, which wrote a single tablet.
        outcome = try await write(reinsertion, parameters, analyzed.columns.count, end)
      }
    }
    finish(outcome, before: end)
    return outcome
  }

  /// The stepwise plan if the statement's functions or triggers could tell the difference.
  func choose(_ usual: WritePlan, of analyzed: AnalyzedStatement) async throws(SQLError) -> WritePlan {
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
  func finish(_ outcome: WriteOutcome, before end: StatementEnd) {
    if let keys = outcome.uncheckedKeys { end.add(keys) }
    session.skippedRows = outcome.offered - outcome.affected
  }

  private func write(
    _ plan: ModifyPlan, _ parameters: [StoredValue], _ outcome: inout WriteOutcome, _ scope: StatementScope,
    mayCommit: Bool
  ) async throws(AttemptFailure) {
    let bound = plan.bind(parameters)
    let beginning = try await session.transactions.beginning(of: bound, scope)
    defer { extendLifetime(beginning) }
    let fragments = try await failingAsync { () throws(SQLError) in try await self.fragments(bound, beginning) }
    try await shards(scope).send(fragments, &outcome, mayCommit: mayCommit && plan.checks == nil)
  }

  /// The fragments of an UPDATE or DELETE, with the values of their parameters.
  func fragments(_ bound: [Fragment], _ beginning: ClusterSnapshot? = nil) async throws(SQLError) -> [WriteFragment] {
    var list: [WriteFragment] = []
    for fragment in bound {
      list.append(change(fragment, try await session.expressions.evaluate(fragment.parameters), beginning))
    }
    return list
  }

  func change(_ fragment: Fragment, _ values: [StoredValue], _ beginning: ClusterSnapshot? = nil) -> WriteFragment {
    WriteFragment(
      fragment: fragment, rows: [values], locksGaps: session.transaction?.locksGaps == true,
      beganAt: beginning?.timestamp)
  }

  /// The rows of all tables are found before any is changed.
  private func write(_ plan: RowwisePlan, _ parameters: [StoredValue], _ columnCount: Int, _ end: StatementEnd)
    async throws(AttemptFailure) -> WriteOutcome
  {
    let writes = ([plan] + plan.companions).map {
      RowwiseWrite($0, parameters, columnCount: columnCount, session, end)
    }
    do {
      for write in writes { try await write.begin() }
      for write in writes { try await write.run() }
      if writes.contains(where: { $0.plan.isHeir && $0.outcome.affected > 0 }) {
        try writes[0].refuseTransitionTables()
      }
    } catch {
      throw AttemptFailure(error)
    }
    for write in writes { write.finish() }
    var outcome = writes[0].outcome
    for other in writes.dropFirst() {
      try await failingAsync { () throws(SQLError) in try await outcome.add(other.outcome) }
    }
    return outcome
  }

  // MARK: Locks on tablets

  /// NOWAIT waits this long for single writes, which hold a tablet for milliseconds.
  private static let noWaitMilliseconds = 200

  /// Locks tablets for writing until the end of the transaction.
  ///
  /// - Parameters:
  ///   - isNoWait: throws 55P03 instead of waiting.
  ///   - admitsRowLocks: others may go on locking rows without changing them.
  func lock(
    _ tablets: [TabletTarget], _ scope: StatementScope, isNoWait: Bool = false, admitsRowLocks: Bool = false
  ) async throws(AttemptFailure) {
    let fragments = tablets.map { tablet in
      WriteFragment(
        fragment: Fragment(
          shardID: tablet.shardID, tablets: [tablet], sql: "", parameters: [], columnCount: 0, isWrite: true),
        rows: [[]], kind: admitsRowLocks ? .lockAgainstWrites : .tabletLock)
    }
    var outcome = WriteOutcome(columnCount: 0)
    try await ShardWrites(
      session: session, scope: scope, lockTimeoutMilliseconds: isNoWait ? Self.noWaitMilliseconds : nil
    ).send(fragments, &outcome)
  }

  /// The same for all tablets of a table.
  package func lock(table: ObjectID, isNoWait: Bool = false) async throws(SQLError) {
    try await session.inScope { (scope) throws(SQLError) in
      try await session.withReplanning(scope) { () throws(AttemptFailure) in
        try await lock(PartitionTree(table, image: session.image).leaves, scope, isNoWait: isNoWait)
      }
    }
  }

  /// SELECT … FOR UPDATE. The query then reads the latest rows, and they cannot change until the end of the
  /// transaction.
  func lock(
    _ locks: TabletLocks, _ parameters: [StoredValue], _ scope: StatementScope
  ) async throws(AttemptFailure) {
    try failing { () throws(SQLError) in try session.admission.check(locks) }
    let tablets = Set(locks.relations.flatMap { $0.remaining(parameters) }).sorted { $0.tabletID < $1.tabletID }
    guard !tablets.isEmpty else { return }
    do {
      try await lock(tablets, scope, isNoWait: locks.isNoWait)
    } catch {
      guard locks.isNoWait, case .failed(let failure) = error, failure.sqlState == .lockNotAvailable else {
        throw error
      }
      let name = locks.relations.first?.name ?? ""
      throw .failed(SQLError(.lockNotAvailable, "could not obtain lock on row in relation \"\(name)\""))
    }
  }

  package func shards(_ scope: StatementScope) -> ShardWrites { ShardWrites(session: session, scope: scope) }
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

extension ComputeSession {
  package var writes: WriteExecution { WriteExecution(session: self) }
}
