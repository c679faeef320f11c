import ClusterTransactions
import Metadata
import Plans
import SQLRoutines
import SQLTree
import SQLTypes
import SessionCore
import ShardClient

/// Which snapshot a statement reads.
extension TransactionControl {
  /// Under REPEATABLE READ, the first statement of a block takes the snapshot of the whole block. So does a statement outside
  /// of a block that needs more than single requests.
  ///
  /// - Parameter joins: the transaction is about to join a shard.
  package func takeSnapshot(_ scope: StatementScope, joins: Bool = false) async throws(AttemptFailure) {
    try failing { () throws(SQLError) in try followSettings() }
    guard let transaction = session.transaction, transaction.machine.lacksSnapshot(joins: joins),
      transaction.replicaReading == nil
    else { return }
    if let start = transaction.leadingSnapshots?.start { return transaction.snapshot = start }
    transaction.snapshot = try await failingAsync { () throws(SQLError) in
      try await session.services.snapshots.take(scope.cancellation)
    }
    if modes.isReadOnly { transaction.snapshot?.isLikelyLong = true }
  }

  /// As in PostgreSQL, a utility statement also fixes its transaction's snapshot and isolation level, even if it reads no rows.
  ///
  /// - Parameter isLast: outside of a block, no statement follows in the transaction.
  package func takeUtilitySnapshot(_ scope: StatementScope, isLast: Bool) async throws(SQLError) {
    guard session.dialect.utilitiesTakeSnapshots, session.isInBlock || !isLast else { return }
    if session.transaction?.isBlock == true { session.transaction?.machine.beginStatement(isLast: false) }
    guard modes.isolation.hasOneSnapshot else { return }
    beginImplicitly()
    session.transaction?.machine.beginStatement(isLast: false)
    try await withReplanning(scope) { () throws(AttemptFailure) in try await takeSnapshot(scope) }
  }

  /// Runs a DDL statement. If it is the transaction's first, later statements see the rows as of its start.
  ///
  /// - Parameter isLast: outside of a block, no statement follows in the transaction.
  package func defining(
    _ tree: Statement, isLast: Bool, _ scope: StatementScope, _ body: () async throws(SQLError) -> String
  ) async throws(SQLError) -> String {
    func run() async throws(SQLError) -> String {
      let tag = try await body()
      if session.transaction != nil { try await takeUtilitySnapshot(scope, isLast: true) }
      return tag
    }
    guard session.dialect.utilitiesTakeSnapshots, session.isInBlock || !isLast && tree.fillsOrEmptiesTable,
      let transaction = session.transaction, transaction.isRepeatableRead, transaction.snapshot == nil,
      session.statementSettings.replicaReading == nil
    else { return try await run() }
    if transaction.leadingSnapshots == nil { transaction.leadingSnapshots = (try await newSnapshot(), nil) }
    // REINDEX may write stored values, which later statements must be able to read.
    if case .reorganize = tree { return try await run() }
    guard !tree.fillsOrEmptiesTable, let (start, checked) = transaction.leadingSnapshots.take() else {
      return try await run()
    }
    // On `start`, ALTER TABLE would fail with 40001 whenever a writer that it has waited for commits.
    transaction.snapshot = checked
    defer { transaction.leadingSnapshots = (start, transaction.snapshot.take()) }
    return try await run()
  }

  /// Whether the next statement can send its request without `takeSnapshot` and `snapshot(for:)`.
  package var needsNoSnapshot: Bool {
    guard session.statementSettings.replicaReading == nil else { return false }
    guard let transaction = session.transaction else { return true }
    return transaction.replicaReading == nil
      && !(transaction.isRepeatableRead && (transaction.machine.lacksSnapshot() || transaction.hasTablesToKeep))
  }

  /// The snapshot that a plain query shares with others although the transaction has none for all statements: under InnoDB's
  /// REPEATABLE READ, with STABLE functions, or among the parts of a statement.
  package func sharedSnapshot(
    for analyzed: AnalyzedStatement, _ scope: StatementScope
  ) async throws(SQLError) -> ClusterSnapshot? {
    guard let transaction = session.transaction, !analyzed.dependencies.tables.isEmpty else { return nil }
    let shared =
      (skipsSnapshotOfQueries ? nil : transaction.snapshotOfQueries)
      ?? session.scope?.sharedSnapshot(isNeeded: analyzed.dependencies.runsStableRoutines)
    return try await snapshot(of: shared, scope)
  }

  /// In InnoDB, a subquery in SET, DO, IF or RETURN sees the latest committed rows, unless a SELECT has called its program.
  private var skipsSnapshotOfQueries: Bool {
    session.transaction?.snapshotOfQueries != nil && isExpressionOutsideSelect
  }

  private var isExpressionOutsideSelect: Bool {
    let purpose = session.routines.statement?.purpose
    if session.routines.computesClientValues { return purpose == nil || purpose == .expression }
    guard purpose == .expression else { return false }
    return session.scope.map { !$0.isNested || $0.isWithinWrite } ?? true
  }

  /// Such a subquery also locks the rows that it reads. That matters only if its transaction can write afterwards.
  package var locksReadsOfExpression: Bool {
    guard let transaction = session.transaction, transaction.mayLockReads, transaction.replicaReading == nil else {
      return false
    }
    guard !transaction.isBlock else { return isExpressionOutsideSelect }
    guard session.routines.statement?.purpose == .expression, let scope = session.scope else { return false }
    return scope.isWithinWrite || scope.isNested && session.routines.computesClientValues
  }

  /// The first query that shares a snapshot takes it. nil if the transaction has one for all statements.
  package func snapshot(of shared: SharedSnapshot?, _ scope: StatementScope) async throws(SQLError) -> ClusterSnapshot?
  {
    guard let shared, let transaction = session.transaction, !transaction.isRepeatableRead,
      transaction.replicaReading == nil
    else { return nil }
    if shared.snapshot == nil { shared.snapshot = try await session.services.snapshots.take(scope.cancellation) }
    return shared.snapshot
  }

  /// The image for which a plain query must be planned, because its tables were split or merged after the transaction's snapshot,
  /// or have got a unique index since; nil: the present one.
  package func formerImage(for analyzed: AnalyzedStatement) -> Image? {
    guard session.transaction != nil, case .query(let plan) = analyzed.plan, plan.locks == nil, plan.rowLocks == nil,
      analyzed.subqueryLocks.isEmpty, analyzed.parts.isEmpty
    else { return nil }
    return formerImage(of: analyzed.dependencies.tables.keys)
  }

  package func formerImage(of tables: some Collection<ObjectID>) -> Image? {
    guard let transaction = session.transaction, !transaction.readsNewest, !skipsSnapshotOfQueries else { return nil }
    let snapshot = transaction.routingSnapshot == nil ? transaction.querySnapshot.snapshot : transaction.snapshot
    let unsplit = snapshot?.beforeSplits(of: tables, in: session.image, isUsed: transaction.mayHaveWritten)
    return snapshot?.beforeUniqueIndexes(of: tables, in: unsplit ?? session.image) ?? unsplit
  }

  /// MySQL's START TRANSACTION WITH CONSISTENT SNAPSHOT.
  package func takeQuerySnapshot() async throws(SQLError) {
    guard session.statementSettings.replicaReading == nil else { return }
    session.transaction?.querySnapshot.snapshot = try await newSnapshot()
  }

  /// The moment at which a statement begins that writes or locks the newest rows of several partitions; nil for others. See
  /// `ShardFragment.beganAt`.
  package func beginning(of fragments: [Fragment], _ scope: StatementScope) async throws(AttemptFailure)
    -> ClusterSnapshot?
  {
    guard let first = fragments.first?.tablets.first?.tabletID, session.transaction?.isRepeatableRead == false,
      fragments.contains(where: { $0.tablets.first?.tabletID != first })
    else { return nil }
    return try await snapshot(of: fragments, scope)
  }

  /// - Parameter areCandidates: the query may read only a few of the fragments.
  package func snapshot(of fragments: [Fragment], areCandidates: Bool = false, _ scope: StatementScope)
    async throws(AttemptFailure)
    -> ClusterSnapshot
  {
    let tablets = Dictionary(grouping: fragments, by: \.shardID).mapValues { $0.flatMap(\.tablets).map(\.tabletID) }
    if areCandidates { return try await session.services.snapshots.take(ofCandidates: tablets, scope.cancellation) }
    return try await session.services.snapshots.take(of: tablets, scope.cancellation)
  }

  /// Runs statements that must also see rows which are later than the transaction's snapshot. Changing such a row fails with
  /// 40001.
  package func onNewestRows<Value>(_ body: () async throws(SQLError) -> Value) async throws(SQLError) -> Value {
    guard let transaction = session.transaction else { return try await body() }
    return try await transaction.reading(newest: true, body)
  }

  /// Runs queries that must see one moment of all shards, and all commits so far.
  package func onPresentSnapshot<Value>(
    _ transaction: SessionTransaction, _ scope: StatementScope, _ body: () async throws(SQLError) -> Value
  ) async throws(SQLError) -> Value {
    // An older shard would check a SERIALIZABLE transaction's reads only against commits after the snapshot that it got last.
    if transaction.isSerializable, session.image.featureLevel < FeatureLevel.changingSnapshots {
      return try await onNewestRows(body)
    }
    let own = transaction.snapshot
    defer { if transaction.isRepeatableRead { transaction.snapshot = own } }
    if transaction.isRepeatableRead {
      transaction.snapshot = try await session.services.snapshots.take(scope.cancellation)
    }
    return try await transaction.reading(newest: false, body)
  }

  /// pg_export_snapshot().
  package func exportSnapshot() async throws(SQLError) -> String {
    guard let transaction = session.transaction, transaction.savepoints.isEmpty else {
      throw SQLError(.activeSQLTransaction, "cannot export a snapshot from a subtransaction")
    }
    try refuseReplicaReading("export")
    let snapshot: ClusterSnapshot
    if let own = transaction.snapshot { snapshot = own } else { snapshot = try await newSnapshot() }
    transaction.exportedSnapshots.append(snapshot)
    return snapshot.name
  }

  /// SET TRANSACTION SNAPSHOT, with PostgreSQL's checks in their order.
  package func importSnapshot(_ name: String) async throws(SQLError) {
    if let transaction = session.transaction, transaction.machine.hasRun || !transaction.savepoints.isEmpty {
      throw SQLError(.activeSQLTransaction, "SET TRANSACTION SNAPSHOT must be called before any query")
    }
    guard modes.isolation.hasOneSnapshot else {
      throw SQLError(
        .featureNotSupported,
        "a snapshot-importing transaction must have isolation level SERIALIZABLE or REPEATABLE READ")
    }
    try refuseReplicaReading("import")
    let snapshot = try await session.services.snapshots.find(name, before: newSnapshot())
    beginImplicitly()
    session.transaction?.snapshot = snapshot
    session.transaction?.machine.beginStatement(isLast: false)
  }

  /// A new snapshot that belongs to no transaction.
  package func keepSnapshot() async throws(SQLError) -> KeptSnapshot {
    try await session.inScope { (scope) throws(SQLError) in
      KeptSnapshot(snapshot: try await session.services.snapshots.takeTimed(scope.cancellation))
    }
  }

  /// The snapshot at the last record of a later image.
  package func advance(_ kept: KeptSnapshot, to image: Image) -> KeptSnapshot {
    KeptSnapshot(snapshot: session.services.snapshots.advance(kept.snapshot, to: image))
  }

  private func newSnapshot() async throws(SQLError) -> ClusterSnapshot {
    try await session.inScope { (scope) throws(SQLError) in
      try await session.services.snapshots.take(scope.cancellation)
    }
  }
}

extension Statement {
  /// Such DDL runs the client's queries or triggers.
  fileprivate var fillsOrEmptiesTable: Bool {
    switch self {
    case .createTableAs, .refresh, .truncate: true
    default: false
    }
  }

  /// Whether `takeUtilitySnapshot` comes before it. Statements with a plan take their snapshot themselves.
  package var beginsWithSnapshot: Bool {
    switch self {
    case .block, .copy, .explain, .prepare, .deallocate, .analyze, .cursor(.close): true
    default: false
    }
  }
}
