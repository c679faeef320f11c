import ClusterTransactions
import EventLoop
import PlanAdmission
import SQLPlanner
import SQLTypes
import SessionCore
import ShardClient
import StorageModel
import TransactionSteps
import WriteRequests

/// The system views whose rows are not in the catalog, as one session sees them.
@LoopActor
package protocol SessionViews: AnyObject {
  /// nil for another view.
  func rows(of relation: VirtualRelation) async -> [[StoredValue]]?
  func readHistory(
    _ key: VirtualKey?, columns: [String], _ scope: StatementScope,
    into take: @LoopActor ([[StoredValue]]) async throws(SQLError) -> Void) async throws(SQLError)
}

/// What all queries of a session use.
@LoopActor
package final class QueryEngine {
  package let session: SessionState
  package let transactions: TransactionControl
  let admission: Admission
  package let expressions: ExpressionEvaluation
  let writer: ShardWriter
  package let views: any SessionViews

  package init(
    _ session: SessionState, _ transactions: TransactionControl, _ admission: Admission,
    _ expressions: ExpressionEvaluation, _ writer: ShardWriter, _ views: any SessionViews
  ) {
    self.session = session
    self.transactions = transactions
    self.admission = admission
    self.expressions = expressions
    self.writer = writer
    self.views = views
  }

  package var queries: QueryExecution { QueryExecution(engine: self) }

  /// The snapshot for requests that a statement sends together, unless the transaction has one. nil: they need none.
  ///
  /// - Parameter isNeeded: the caller wants to know what even a single request has seen.
  package func snapshot(
    for requests: [[Fragment]], isNeeded: Bool, areCandidates: Bool = false, _ scope: StatementScope
  ) async throws(AttemptFailure) -> ClusterSnapshot? {
    guard !requests.isEmpty else { return nil }
    let locks = requests.joined().contains { !$0.rowLocks.isEmpty }
    if let transaction = session.transaction {
      try await transactions.takeSnapshot(
        scope, joins: locks || requests.contains { transaction.mustJoin($0[0].shardID) })
      try await transactions.takeReplicaSnapshot(with: Set(requests.map { $0[0].shardID }), scope)
      try await keepAnnouncedTables(transaction, scope)
      guard transaction.snapshot == nil else { return nil }
    }
    // One request sees one moment of its shard. Rows that are locked are the newest ones.
    guard isNeeded || requests.count > 1 && !locks && session.transaction?.readsNewest != true else { return nil }
    return try await transactions.snapshot(of: Array(requests.joined()), areCandidates: areCandidates, scope)
  }

  /// Reads nothing of each announced table, so that its shard makes the transaction's view of it now.
  private func keepAnnouncedTables(_ transaction: SessionTransaction, _ scope: StatementScope)
    async throws(AttemptFailure)
  {
    guard transaction.hasTablesToKeep else { return }
    let tables = transaction.announcedTables.flatMap { session.image.leaves(of: $0) }.map(\.id)
    let image = transactions.formerImage(of: tables) ?? session.image
    let kept = Set(
      transaction.announcedTables.flatMap { PartitionTree($0, image: image).leaves }.map(
        transaction.routingSnapshot?.routes(in: session.image) ?? { $0 }))
    for (shard, tablets) in Dictionary(grouping: kept, by: \.shardID).sorted(by: { $0.key < $1.key }) {
      let request = queries.request(
        shard, tablets.map { ShardFragment(.query, tablets: [$0.reference], sql: "SELECT 1 WHERE 0", resultColumns: 1) }
      )
      try transaction.setSnapshot(of: request)
      let reader = ShardReader(
        request, shards: session.services.shards, scope: scope.cancellation)
      try await queries.prime(reader)
      _ = try await failingAsync { () throws(SQLError) in try await reader.next() }
      transaction.used(request.fragments)
    }
    transaction.announcedTables = []
  }
}
