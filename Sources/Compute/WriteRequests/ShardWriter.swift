import Coordination
import EventLoop
import KeyConstraints
import Metadata
import PlanAdmission
import Plans
import SQLTypes
import SessionCore
import ShardClient
import TransactionSteps

/// Sends a session's writes and locks to the shards.
@LoopActor
package final class ShardWriter {
  package let session: SessionState
  package let transactions: TransactionControl
  let admission: Admission
  /// So many of its next writes on several shards go to one after another: see `ShardWrites`.
  var orderedWrites = 0
  /// By entry table, as of an index of the catalog.
  var entryRouters: (index: UInt64?, known: [ObjectID: EntryRouter]) = (nil, [:])
  /// If not, writes and locking queries fail with 55P03 when a row is not free.
  package private(set) var waitsForLocks = true
  /// See `ShardRequest.givesWay`.
  package private(set) var givesWay = false
  /// Those of the last violation.
  package var refusedRows: RefusedRows?

  package init(_ session: SessionState, _ transactions: TransactionControl, _ admission: Admission) {
    self.session = session
    self.transactions = transactions
    self.admission = admission
  }

  /// - Parameter lockTimeoutMilliseconds: nil uses the session's setting.
  package func shards(_ scope: StatementScope, lockTimeoutMilliseconds: Int? = nil) -> ShardWrites {
    ShardWrites(writer: self, scope: scope, lockTimeoutMilliseconds: lockTimeoutMilliseconds)
  }

  /// Runs the body with `waitsForLocks` off. It must call no routine that writes.
  package func withoutWaiting<Value>(_ body: () async throws(AttemptFailure) -> Value) async throws(AttemptFailure)
    -> Value
  {
    let former = exchange(&waitsForLocks, with: false)
    defer { waitsForLocks = former }
    return try await body()
  }

  /// The same, but if a row is not free, undoes the body's requests and returns nil.
  ///
  /// - Parameter prepare: runs first, and may wait. It is undone with the body.
  package func ifRowsAreFree<Value>(
    after prepare: () async throws(AttemptFailure) -> Void = {}, _ body: () async throws(AttemptFailure) -> Value
  ) async throws(AttemptFailure) -> Value? {
    guard session.transaction != nil else { return try await body() }
    var isPrepared = false
    return try await transactions.attempt(expecting: { isPrepared && $0.sqlState == .lockNotAvailable }) {
      () -> Value? in
      try await prepare()
      isPrepared = true
      return .some(try await withoutWaiting(body))
    }.value
  }

  /// Runs a body that may wait. If that could cause a deadlock, undoes its requests and returns nil. It must call no routine that writes.
  package func givingWay<Value>(_ scope: StatementScope, _ body: () async throws(AttemptFailure) -> Value)
    async throws(AttemptFailure) -> Value?
  {
    guard session.transaction != nil else { return try await body() }
    return try await transactions.attempt(expecting: scope.hasGivenWay) { () -> Value? in
      .some(try await withRequests(givingWay: true, body))
    }.value
  }

  /// Sets `givesWay` for the body. The caller must undo the body if it has given way.
  package func withRequests<Value>(givingWay: Bool, _ body: () async throws(AttemptFailure) -> Value)
    async throws(AttemptFailure) -> Value
  {
    let former = exchange(&givesWay, with: givingWay || givesWay)
    defer { givesWay = former }
    return try await body()
  }

  /// Runs a part of a statement only to wait for the locks in its way, and undoes it.
  package func awaitLocks(of part: () async throws(AttemptFailure) -> Void) async throws(AttemptFailure) {
    guard session.transaction != nil else { return }
    // Another part of the statement may free the value.
    try await transactions.rehearse(expecting: { $0.sqlState == .uniqueViolation }) { try await part() }
  }

  /// Runs a body that locks rows, and names their keys. If another transaction has checked one at the copy of an automatic mirror,
  /// undoes the body, waits and repeats it. It must not wait with the rows locked, because that transaction may want them.
  package func awaitingMirrorKeys<Value>(
    isNoWait: Bool = false, _ scope: StatementScope, _ body: () async throws(AttemptFailure) -> (Value, [MirrorKeys])
  ) async throws(AttemptFailure) -> Value {
    guard session.transaction != nil else { return try await body().0 }
    let mirrors = AutomaticMirrors(session)
    while true {
      var held: [MirrorKeys] = []
      let tried = try await transactions.attempt { () -> Value? in
        let (value, keys) = try await body()
        held = keys
        return try await mirrors.areHeld(keys) ? nil : .some(value)
      }
      if case .kept(let value) = tried { return value }
      do { try await mirrors.wait(for: held, isNoWait: isNoWait) } catch { throw .failed(error) }
      scope.forgetSnapshot()
    }
  }

  /// See `AutomaticMirrors.undoForKeyChange`.
  package func undoMirror(of relation: RelationAccess) async throws(AttemptFailure) -> Bool {
    do { return try await AutomaticMirrors(session).undoForKeyChange(relation.tableID) } catch { throw .failed(error) }
  }

  /// Call it before all rows of these tables are locked against foreign keys.
  private func undoMirrors(of relations: [RelationAccess], isNoWait: Bool) async throws(AttemptFailure) {
    for relation in relations where relation.tablets.first?.automaticMirror != nil {
      do { try await AutomaticMirrors(session).wait(for: nil, of: relation.tableID, isNoWait: isNoWait) } catch {
        throw .failed(error)
      }
    }
  }

  // MARK: Locks on tablets

  /// NOWAIT waits this long for single writes, which hold their locks for milliseconds.
  private static let noWaitMilliseconds = 200

  /// Locks tablets for writing until the end of the transaction.
  ///
  /// - Parameters:
  ///   - isNoWait: throws 55P03 instead of waiting.
  ///   - admitsRowLocks: others may go on locking rows without changing them.
  package func lock(
    _ tablets: [TabletTarget], _ scope: StatementScope, isNoWait: Bool = false, admitsRowLocks: Bool = false
  ) async throws(AttemptFailure) {
    let fragments = tablets.map { tablet in
      WriteFragment(
        fragment: Fragment(
          shardID: tablet.shardID, tablets: [tablet], sql: "", parameters: [], columnCount: 0, isWrite: true),
        rows: [[]], kind: admitsRowLocks ? .lockAgainstWrites : .tabletLock)
    }
    var outcome = WriteOutcome(columnCount: 0)
    try await shards(
      scope, lockTimeoutMilliseconds: isNoWait ? Self.noWaitMilliseconds : nil
    ).send(fragments, &outcome)
  }

  /// The same for all tablets of a table.
  package func lock(table: ObjectID, isNoWait: Bool = false) async throws(SQLError) {
    try await session.inScope { (scope) throws(SQLError) in
      try await transactions.withReplanning(scope) { () throws(AttemptFailure) in
        try await lock(PartitionTree(table, image: session.image).leaves, scope, isNoWait: isNoWait)
      }
    }
  }

  /// SELECT … FOR UPDATE. The query then reads the latest rows, and they cannot change until the end of the
  /// transaction.
  package func lock(
    _ locks: TabletLocks, _ parameters: [StoredValue], _ scope: StatementScope
  ) async throws(AttemptFailure) {
    try failing { () throws(SQLError) in try admission.check(locks) }
    let tablets = Set(locks.relations.flatMap { $0.remaining(parameters) }).sorted { $0.tabletID < $1.tabletID }
    guard !tablets.isEmpty else { return }
    do {
      try await undoMirrors(of: locks.relations, isNoWait: locks.isNoWait)
      try await lock(tablets, scope, isNoWait: locks.isNoWait)
    } catch {
      guard locks.isNoWait, case .failed(let failure) = error, failure.sqlState == .lockNotAvailable else {
        throw error
      }
      let name = locks.relations.first?.name ?? ""
      throw .failed(SQLError(.lockNotAvailable, "could not obtain lock on row in relation \"\(name)\""))
    }
  }
}

extension StatementScope {
  /// For an error of requests that give way. The deadlock detector stops the whole statement instead.
  package func hasGivenWay(_ error: SQLError) -> Bool {
    error.sqlState == .deadlockDetected && cancellation.failure == nil
  }
}
