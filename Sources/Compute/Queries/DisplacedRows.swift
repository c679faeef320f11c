import ClusterTransactions
import EventLoop
import Metadata
import RowStreams
import SQLPlanner
import SQLTypes
import SessionCore
import ShardClient
import StorageModel
import TabletSQL

/// In InnoDB's snapshot, a row that the transaction has written replaces the older row with the same key. This finds the older rows that
/// lie in another piece, because other transactions have moved or deleted them since.
@LoopActor
struct DisplacedRows {
  /// The rows of a `ShardFragment.KeyList`: values by name.
  private typealias Keys = [StoredValue: StoredValue]
  private static let lookupRows = 1000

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
      guard let definition = reading.session.image.tables[table] else { continue }
      try await check(tablets.filter { $0.tableID == table }, of: definition)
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
  private func check(_ read: [TabletTarget], of table: TableDefinition) async throws(AttemptFailure) {
    let key = reading.session.image.identifyingKey(of: table)
    let targets = Dictionary(read.map { ($0.tabletID, $0) }) { first, _ in first }
    let former = targets.filter { $1.isFormer }
    let pairs = transaction.writtenPieces.pieces.filter { $1.tableID == table.id }.flatMap { id, piece in
      targets.keys.filter { ($0 != id || key == nil) && piece.displaced[$0] == nil }.map { (written: id, read: $0) }
    }
    let removed = try await keys(
      .removed, in: Set(pairs.map(\.read)).subtracting(former.keys).sorted().compactMap { targets[$0] })
    let suspects = Set(pairs.filter { removed[$0.read] != nil || former[$0.read] != nil }.map(\.written))
    let leaves = suspects.isEmpty ? [] : PartitionTree(table.id, image: reading.session.image).leaves
    let written = try await keys(.written, in: leaves.filter { suspects.contains($0.tabletID) })
    for pair in pairs {
      let own = written[pair.written] ?? [:]
      // No shard has all commits of a piece that has moved, so its rows cannot be hidden.
      if let piece = former[pair.read], try await mayHave(own, of: key, in: piece, table) {
        throw .failed(.movedSinceSnapshot)
      }
      var keys: [[UInt8]] = []
      if let gone = removed[pair.read] {
        guard own[.null] == nil else { throw .failed(Self.withoutKey) }
        for case .blob(let name) in own.keys where gone[.blob(name)] != nil { keys.append(name) }
      }
      transaction.writtenPieces.pieces[pair.written]?.displaced[pair.read] = keys
    }
  }

  /// Looks the keys up in the snapshot.
  private func mayHave(_ keys: Keys, of index: IndexDefinition?, in piece: TabletTarget, _ table: TableDefinition)
    async throws(AttemptFailure) -> Bool
  {
    guard let index, keys[.null] == nil else { return !keys.isEmpty }
    let test = index.parts.map { "\(TabletSchema.keyText($0, table)) = ?" }.joined(separator: " AND ")
    let sql = "SELECT 1 FROM \(TabletSchema.quoted(TabletSchema.tableName(piece.tabletID))) WHERE \(test)"
    let rows = Array(keys.values)
    for start in stride(from: 0, to: rows.count, by: Self.lookupRows) {
      var query = ShardFragment(.query, tablets: [piece.reference], sql: sql, resultColumns: 1)
      let batch = rows[start...].prefix(Self.lookupRows)
      for case .blob(let values) in batch { query.parameters += values }
      (query.parameterColumns, query.parameterRows) = (index.parts.count, batch.count)
      if try await !answers(to: [query], on: [piece.shardID], at: snapshot).isEmpty { return true }
    }
    return false
  }

  /// Leaves out the pieces without any.
  private func keys(_ list: ShardFragment.KeyList, in targets: [TabletTarget])
    async throws(AttemptFailure) -> [TabletID: Keys]
  {
    guard !targets.isEmpty else { return [:] }
    let queries = targets.map {
      var query = ShardFragment(.query, tablets: [$0.reference], sql: "", resultColumns: 2)
      query.keyList = list
      return query
    }
    // A piece's new shard cannot go back to the snapshot, but it has the transaction's own changes.
    let moment = list == .written && snapshot.predatesRoute(of: queries) ? nil : snapshot
    // A shard must wait for the prepared transactions that have committed elsewhere.
    let found = try await transaction.reading(newest: true) { () async throws(AttemptFailure) in
      try await answers(to: queries, on: targets.map(\.shardID), at: moment)
    }
    return found.mapValues { values in
      Keys(stride(from: 0, to: values.count, by: 2).map { (values[$0], values[$0 + 1]) }) { first, _ in first }
    }
  }

  /// The values that each query returns, by its tablet.
  private func answers(to queries: [ShardFragment], on shards: [ShardID], at snapshot: ClusterSnapshot?)
    async throws(AttemptFailure) -> [TabletID: [StoredValue]]
  {
    let asked = Set(shards).sorted()
    let requests = asked.map { shard in zip(queries, shards).filter { $1 == shard }.map(\.0) }
    let readers = try await reading.readers(requests, on: asked, at: snapshot, scope)
    defer { for reader in readers { reader.close() } }
    return try await failingAsync { () throws(SQLError) in
      var found: [TabletID: [StoredValue]] = [:]
      for (reader, request) in zip(readers, requests) {
        while let rows = try await reader.next() {
          let query = request[rows.fragment]
          found[query.tablets[0].id, default: []] += try rows.batch(columnCount: query.resultColumns).values
        }
      }
      return found.filter { !$1.isEmpty }
    }
  }

  private static let withoutKey = SQLError(
    .serializationFailure, "a row that this transaction has written was moved after its snapshot",
    hint: "Retry the transaction, or give the table a primary key.")
}
