import ClusterTransactions
import EventLoop
import Metadata
import RowStreams
import SQLPlan
import SQLTypes
import SessionCore
import ShardClient
import StorageModel

/// In InnoDB's snapshot, a row that the transaction has written replaces the older row with the same key. This finds the older rows that
/// lie in another piece, because other transactions have moved or deleted them since.
@LoopActor
struct DisplacedRows {
  private let reading: QueryExecution
  private let snapshot: ClusterSnapshot
  private let transaction: SessionTransaction
  private let scope: StatementScope

  /// nil if the query can meet none.
  init?(_ reading: QueryExecution, _ scope: StatementScope) {
    guard let transaction = reading.session.transaction, !transaction.writtenPieces.pieces.isEmpty,
      !transaction.readsNewest, !reading.locksGaps, let snapshot = reading.shared,
      snapshot === transaction.querySnapshot.snapshot
    else { return nil }
    (self.reading, self.snapshot, self.transaction, self.scope) = (reading, snapshot, transaction, scope)
  }

  /// Lists the rows in the fragments that read their pieces. `requests` has the groups as they will be sent.
  func hide(from groups: [[Fragment]], in requests: inout [[ShardFragment]]) async throws(AttemptFailure) {
    let tablets = groups.joined().flatMap(\.tablets)
    for table in Set(transaction.writtenPieces.pieces.values.map(\.tableID)).sorted() {
      let read = tablets.filter { $0.tableID == table }
      // No shard has all commits of such a piece. An unsplit table that has moved and is then written gives the same error.
      guard !read.contains(where: \.isFormer) else { throw .failed(.movedSinceSnapshot) }
      try await check(Set(read.map(\.tabletID)), of: table)
    }
    let written = transaction.writtenPieces.pieces.values
    for request in requests.indices {
      for place in requests[request].indices where requests[request][place].lockWait != .skipLocked {
        let listed = requests[request][place].tabletIDs.flatMap { piece in
          written.flatMap { $0.displaced[piece] ?? [] }.map { HeldRows.entry(piece, $0) }
        }
        if !listed.isEmpty { requests[request][place].heldRows = HeldRows(listed: Set(listed)) }
      }
    }
  }

  /// Written keys are locked, so later commits displace no row. Each pair of pieces is checked once after a write.
  private func check(_ read: Set<TabletID>, of table: ObjectID) async throws(AttemptFailure) {
    let pairs = transaction.writtenPieces.pieces.filter { $1.tableID == table }.flatMap { id, piece in
      read.filter { $0 != id && piece.displaced[$0] == nil }.map { (written: id, read: $0) }
    }
    let removed = try await keys(.removed, in: Set(pairs.map(\.read)), of: table)
    let written = try await keys(.written, in: Set(pairs.filter { removed[$0.read] != nil }.map(\.written)), of: table)
    for pair in pairs {
      var keys: [[UInt8]] = []
      for value in removed[pair.read, default: []].intersection(written[pair.written] ?? []) {
        guard case .blob(let key) = value else { throw .failed(Self.withoutKey) }
        keys.append(key)
      }
      transaction.writtenPieces.pieces[pair.written]?.displaced[pair.read] = keys
    }
  }

  /// Leaves out the pieces without any.
  private func keys(_ list: ShardFragment.KeyList, in pieces: Set<TabletID>, of table: ObjectID)
    async throws(AttemptFailure) -> [TabletID: Set<StoredValue>]
  {
    guard !pieces.isEmpty else { return [:] }
    let targets = PartitionTree(table, image: reading.session.image).leaves.filter { pieces.contains($0.tabletID) }
    let groups = reading.grouped(
      targets.map {
        Fragment(shardID: $0.shardID, tablets: [$0], sql: "", parameters: [], columnCount: 1, isWrite: false)
      })
    let requests = groups.map { group in
      group.map {
        var query = ShardFragment(query: $0)
        query.keyList = list
        return query
      }
    }
    // A shard must wait for the prepared transactions that have committed elsewhere.
    let readers = try await transaction.reading(newest: true) { () async throws(AttemptFailure) in
      try await reading.readers(requests, on: groups.map { $0[0].shardID }, at: snapshot, scope)
    }
    defer { for reader in readers { reader.close() } }
    return try await failingAsync { () throws(SQLError) in
      var keys: [TabletID: Set<StoredValue>] = [:]
      for (reader, group) in zip(readers, groups) {
        while let rows = try await reader.next() {
          keys[group[rows.fragment].tablets[0].tabletID, default: []].formUnion(try rows.batch(columnCount: 1).values)
        }
      }
      return keys
    }
  }

  private static let withoutKey = SQLError(
    .serializationFailure, "a row that this transaction has written was moved to another piece after its snapshot",
    hint: "Retry the transaction, or give the table a primary key.")
}
