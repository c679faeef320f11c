import Metadata
import Plans
import SQLTypes
import SessionCore
import ShardClient

/// Transactions whose queries go to followers (`ReplicaReading`).
extension TransactionControl {
  /// Lets the transaction read as the settings say now. It cannot change its mind while it holds something of the other kind.
  func followSettings() throws(SQLError) {
    let wanted = session.statementSettings.replicaReading
    guard let transaction = session.transaction, transaction.replicaReading != wanted else { return }
    let keepsSnapshot = transaction.isBlock && transaction.isRepeatableRead && transaction.snapshot != nil
    guard transaction.shards.written.isEmpty, transaction.definitions == nil, transaction.leadingSnapshots == nil,
      !keepsSnapshot,
      session.scope?.isNested != true,
      cursors.byName.isEmpty || transaction.snapshot == nil && transaction.statements <= 1
    else {
      throw SQLError(
        .activeSQLTransaction, "\((wanted ?? transaction.replicaReading)?.settingName ?? "") cannot change here",
        detail: "The transaction has written, has a REPEATABLE READ snapshot or an open cursor, or runs a function.",
        hint: "Set it before the transaction's first query.")
    }
    (transaction.replicaReading, transaction.snapshot) = (wanted, nil)
  }

  /// Before the first query with tables. Returns whether it has taken one: then the query may need the plan of older tablets.
  /// Throws 42501 if the query may not read the snapshot's moment.
  package func takeReplicaSnapshot(for analyzed: AnalyzedStatement, _ scope: StatementScope)
    async throws(AttemptFailure)
    -> Bool
  {
    guard session.transaction?.replicaReading != nil, case .query = analyzed.plan else { return false }
    let image = session.image
    let tablets = analyzed.dependencies.tables.keys.flatMap(image.leaves).flatMap { image.tablets(of: $0.id) }
    let isNew = try await takeReplicaSnapshot(with: Set(tablets.map(\.shardID)), scope)
    guard !tablets.isEmpty, let time = session.transaction?.snapshot?.pastMicroseconds,
      !PastAccess.isExempt(session, at: time)
    else { return isNew }
    try await failingAsync { () throws(SQLError) in
      let past = try await session.waiting { [metadata = session.services.metadata] () throws(SQLError) in
        try await metadata.catalog(at: time)
      }
      try PastAccess(session, past).check(analyzed.dependencies)
    }
    return isNew
  }

  @discardableResult
  package func takeReplicaSnapshot(with shards: Set<ShardID>, _ scope: StatementScope) async throws(AttemptFailure)
    -> Bool
  {
    guard let transaction = session.transaction, let reading = transaction.replicaReading, !shards.isEmpty else {
      return false
    }
    try await failingAsync { () throws(SQLError) in
      try await session.awaitLease()
    }
    guard transaction.snapshot == nil else { return false }
    transaction.snapshot = try await failingAsync { () throws(SQLError) in
      try await session.services.replicaSnapshots.snapshot(
        for: reading, with: shards, reach: session.services.loop.membership.links?.shards.reach, scope.cancellation)
    }
    transaction.replicaStatement = transaction.statements
    return true
  }

  /// Drops a stale snapshot that the running statement has taken and cannot read, for instance because a table is younger. Returns
  /// whether the statement may run again.
  func dropsReplicaSnapshot(after error: SQLError) -> Bool {
    guard error.losesSnapshot, let transaction = session.transaction, case .staleness = transaction.replicaReading,
      transaction.replicaStatement == transaction.statements, session.scope?.isNested != true,
      let snapshot = transaction.snapshot.take()
    else { return false }
    session.services.replicaSnapshots.discard(snapshot)
    return true
  }

  func refuseReplicaReading(_ verb: String) throws(SQLError) {
    guard let name = session.statementSettings.replicaReading?.settingName else { return }
    throw SQLError(.featureNotSupported, "cannot \(verb) a snapshot while \(name) is set")
  }
}
