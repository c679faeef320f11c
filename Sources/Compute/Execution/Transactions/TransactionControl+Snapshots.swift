import StorageModel
import SQLPlan
import EventLoop
import Metadata
import SQLTypes

/// Snapshots of several shards for `kunlog.snapshot = 'cluster'`.
extension TransactionControl {
  private var wantsClusterSnapshots: Bool { session.settings.known("kunlog.snapshot") == "cluster" }

  /// Whether a read of these shards needs a common snapshot that the transaction does not have yet.
  func needsSnapshot(_ shards: [ShardID]) -> Bool {
    // A single SERIALIZABLE query reads all shards as of one moment; in a block, each is checked at the end.
    let isQuery = session.transaction.map { $0.isSerializable && !$0.isBlock && $0.joined.isEmpty } ?? false
    guard wantsClusterSnapshots || isQuery, session.transaction?.hasClusterSnapshot != true else { return false }
    return Set(shards).count > 1
  }

  /// A transaction reads its own writes together with the latest commits of others, which does not fit a common
  /// snapshot.
  func checkSnapshot() throws(SQLError) {
    guard let transaction = session.transaction, !transaction.joined.isEmpty else { return }
    throw SQLError(
      .featureNotSupported,
      "a transaction that has written cannot read several shards as of one moment",
      detail: "kunlog.snapshot is 'cluster'.",
      hint: "Read before it writes, use REPEATABLE READ, or SET LOCAL kunlog.snapshot = 'shard'.")
  }

  /// Under REPEATABLE READ, the first statement of a block takes one snapshot of all shards for the whole block.
  /// If the block has announced tables, its first read of rows does, and the shards keep those tables as they are then.
  func takeClusterSnapshot(_ scope: StatementScope, readsRows: Bool = false) async throws(AttemptFailure) {
    guard let transaction = session.transaction, transaction.isBlock, transaction.isRepeatableRead,
      !transaction.hasClusterSnapshot,
      transaction.joined.isEmpty, transaction.announcedTables.isEmpty ? wantsClusterSnapshots : readsRows
    else { return }
    let all = session.image.shards.values.filter { !$0.replicas.isEmpty }.map(\.id).sorted()
    let image = session.image
    let kept = Set(transaction.announcedTables.flatMap { PartitionTree($0, image: image).leaves }.flatMap(\.everyCopy))
    try await session.services.snapshots.take(all, scope) { (point) async throws(AttemptFailure) in
      for shard in all {
        var request = ShardRequest(
          shardID: shard, metadataIndex: session.services.metadata.schemaIndex, transactionID: transaction.id,
          fragments: kept.filter { $0.shardID == shard }.map {
            ShardFragment(
              tablets: [$0.reference], sql: "SELECT 1 WHERE 0", parameters: [], parameterColumns: 0, parameterRows: 0,
              isWrite: false, resultColumns: 1)
          },
          isReadOnly: transaction.isReadOnly, isRepeatableRead: true, session: session.shardSession)
        request.isSerializable = transaction.isSerializable
        request.snapshot = point
        request.snapshot?.tablets = kept.map(\.reference)
        transaction.join(shard)
        transaction.used(request.fragments)
        let reader = ShardReader(
          request, shards: session.services.shards, scope: scope, errors: ConstraintErrors(image: session.image))
        do throws(ShardFailure) {
          while try await reader.nextAnswer() != nil {}
        } catch {
          rollback(transaction)
          transaction.restart(id: session.transactionName())
          if case .transactionLost = error { throw .snapshotLost }
          if case .staleRoute(let index) = error { throw .replan(atLeast: index) }
          throw .failed(reader.sqlError(error))
        }
      }
    }
    transaction.hasClusterSnapshot = true
  }
}
