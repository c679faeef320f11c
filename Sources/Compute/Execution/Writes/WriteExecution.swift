import Coordination
import EventLoop
import Metadata
import SQLPlan
import SQLTypes
import SessionModel

/// Runs the plans of writes. Either the tablets do all the work, or the compute node sees each row (`RowwiseWrite`). Both send
/// their fragments by `ShardWrites`.
@LoopActor
package struct WriteExecution {
  let session: ComputeSession

  /// Runs the plan of a write, and what foreign keys require after it.
  ///
  /// - Parameter mayCommit: whether the statement is a transaction of its own, so that it can commit at once.
  package func write(
    _ analyzed: AnalyzedStatement, _ plan: WritePlan, _ parameters: [StoredValue], _ scope: StatementScope,
    mayCommit: Bool
  ) async throws(AttemptFailure) -> WriteOutcome {
    session.transaction?.isWriting = true
    defer { session.transaction?.isWriting = false }
    for locks in analyzed.subqueryLocks { try await lock(locks, parameters, scope) }
    try failing { () throws(SQLError) in try admit(analyzed) }
    if !session.temporary.onCommit.isEmpty { session.temporary.writes(analyzed.dependencies.tables.keys) }
    var outcome = WriteOutcome(returning: analyzed.columns.count, checks: plan.checks, session)
    switch plan {
    case .insert(let insert): try await self.insert(insert, parameters, &outcome, scope, mayCommit: mayCommit)
    case .rowwise(let rowwise): return try await write(rowwise, parameters, analyzed.columns.count, scope)
    case .modify(let modify):
      do throws(AttemptFailure) {
        try await write(modify, parameters, &outcome, scope, mayCommit: mayCommit)
      } catch {
        guard case .rowwise(let reinsertion)? = modify.reinsertion, case .failed(let failure) = error,
          failure.sqlState == .uniqueViolation
        else { throw error }
        // The shard has undone the statement, which wrote a single tablet.
        return try await write(reinsertion, parameters, analyzed.columns.count, scope)
      }
    }
    try await conclude(&outcome, scope)
    return outcome
  }

  /// Throws if the session may not run the write now.
  func admit(_ analyzed: AnalyzedStatement) throws(SQLError) {
    try session.transactions.checkWritable(analyzed.commandName)
    let table = analyzed.writtenTable
    try session.checkIsNoMaterializedView(table)
    if analyzed.command != .insert, let table {
      try session.checkReplicaIdentity(of: table, deletes: analyzed.command == .delete)
    }
  }

  /// Does what is left once the tablets have the rows.
  func conclude(_ outcome: inout WriteOutcome, _ scope: StatementScope) async throws(AttemptFailure) {
    if let keys = outcome.uncheckedKeys {
      session.transaction?.isWriting = true
      defer { session.transaction?.isWriting = false }
      try await failingAsync { () throws(SQLError) in try await session.foreignKeyChecks.check(keys, scope) }
    }
    session.skippedRows = outcome.offered - outcome.affected
  }

  /// Runs a write that the compute node itself has written, on the newest rows. Returns the number of changed rows.
  @discardableResult
  func write(own sql: String, _ values: [StoredValue], types: [UInt32] = [], _ scope: StatementScope)
    async throws(SQLError) -> Int
  {
    try await session.transactions.onNewestRows { () throws(SQLError) in
      try await session.withReplanning(scope) { () throws(AttemptFailure) in
        let analyzed = try await failingAsync { () throws(SQLError) in
          try await session.plans.own(sql, declaredTypes: types)
        }
        guard case .write(let plan) = analyzed.plan else { return 0 }
        return try await write(analyzed, plan, values, scope, mayCommit: false).affected
      }
    }
  }

  private func write(
    _ plan: ModifyPlan, _ parameters: [StoredValue], _ outcome: inout WriteOutcome, _ scope: StatementScope,
    mayCommit: Bool
  ) async throws(AttemptFailure) {
    let bound = plan.bind(parameters)
    let beginning = try await session.transactions.beginning(of: bound, scope)
    defer { extendLifetime(beginning) }
    let fragments = try await failingAsync { () throws(SQLError) in
      var list: [WriteFragment] = []
      for fragment in bound {
        list.append(
          WriteFragment(
            fragment: fragment, rows: [try await session.expressions.evaluate(fragment.parameters)],
            locksGaps: session.transaction?.locksGaps == true, beganAt: beginning?.timestamp))
      }
      return list
    }
    try await shards(scope).send(fragments, &outcome, mayCommit: mayCommit && plan.checks == nil)
  }

  /// The rows of all tables are found before any is changed, and foreign keys are checked when all are written.
  private func write(_ plan: RowwisePlan, _ parameters: [StoredValue], _ columnCount: Int, _ scope: StatementScope)
    async throws(AttemptFailure) -> WriteOutcome
  {
    let writes = ([plan] + plan.companions).map {
      RowwiseWrite($0, parameters, columnCount: columnCount, session, scope)
    }
    do {
      for other in plan.companions { try session.checkIsNoMaterializedView(other.table.id) }
      for write in writes { try await write.begin() }
      for write in writes { try await write.run() }
      for write in writes { try await write.end() }
    } catch {
      throw AttemptFailure(error)
    }
    var outcome = writes[0].outcome
    for other in writes.dropFirst() {
      try await failingAsync { () throws(SQLError) in try await outcome.add(other.outcome) }
    }
    session.skippedRows = outcome.offered - outcome.affected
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
        rows: [[]], isLockOnly: true, isLookup: admitsRowLocks)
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
    try failing { () throws(SQLError) in try session.transactions.checkWritable("SELECT \(locks.clause)") }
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

  func shards(_ scope: StatementScope) -> ShardWrites { ShardWrites(session: session, scope: scope) }
}

extension ComputeSession {
  package var writes: WriteExecution { WriteExecution(session: self) }
}

extension ComputeSession {
  /// Throws 55000 for an update or delete that subscribers could not apply.
  fileprivate func checkReplicaIdentity(of table: ObjectID, deletes: Bool) throws(SQLError) {
    guard !isAltering else { return }
    let index = services.metadata.catalogIndex
    if identified.index != index { identified = (index, [], []) }
    guard hasOwnCatalog || !(deletes ? identified.deleted : identified.updated).contains(table) else { return }
    try Publications(of: databaseID, image).checkIdentity(of: table, for: deletes ? .delete : .update)
    guard !hasOwnCatalog else { return }
    if deletes { identified.deleted.insert(table) } else { identified.updated.insert(table) }
  }

  /// Throws 42809 for a write to a materialized view, except by REFRESH.
  func checkIsNoMaterializedView(_ table: ObjectID?) throws(SQLError) {
    let image = self.image
    guard !image.materializedViews.isEmpty, let table, image.materializedViews[table] != nil, filledView != table else {
      return
    }
    throw SQLError(.wrongObjectType, "cannot change materialized view \"\(image.tables[table]?.name ?? "")\"")
  }
}
