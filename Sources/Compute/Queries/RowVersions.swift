import EventLoop
import Metadata
import SQLPlanner
import SQLTypes
import SessionCore
import ShardClient

/// Tells whether a transaction has changed the rows that one of its queries has locked. Rows carry no version number, so a hash of
/// their values stands in for it. `WatchedWrites` adds the writes that leave the same values.
@LoopActor
struct RowVersions {
  let locks: RowLocks
  private let tables: Set<ObjectID>
  private let tablets: [StoredValue: TabletTarget]

  init(_ plan: QueryPlan, _ locks: RowLocks) {
    let relations = locks.targets.map { plan.relations[$0.relation] }
    (self.locks, tables) = (locks, Set(relations.map(\.tableID)))
    tablets = Dictionary(relations.flatMap(\.tablets).map { ($0.storedID, $0) }) { first, _ in first }
  }

  func mayChange(by writes: some Sequence<PlannedWrite>, in image: Image) -> Bool {
    writes.contains { $0.events != .insert && !$0.affectedTables(in: image).isDisjoint(with: tables) }
  }

  func watch(in transaction: SessionTransaction?) -> WatchedWrites? {
    transaction.map { WatchedWrites(of: Set(tablets.values.map(\.tabletID)), in: $0) }
  }

  /// One version for each row of the query, which covers all the table rows behind it; 0 if they are gone, or if one is among `written`.
  func read(
    _ rows: [ArraySlice<StoredValue>], by queries: QueryExecution, written: WatchedWrites? = nil,
    _ scope: StatementScope
  )
    async throws(SQLError) -> [Int]
  {
    var reads: [ShardID: [(row: Int, fragment: Fragment)]] = [:]
    for (place, row) in rows.enumerated() {
      let keys = locks.targets.compactMap { target in
        // An outer join may have found no row.
        tablets[row[row.startIndex + target.tabletColumn]].map { tablet in
          (target: target, tablet: tablet, key: target.keyColumns.map { row[row.startIndex + $0] })
        }
      }
      if let written, keys.contains(where: { written.contains($0.key, of: $0.tablet.tabletID) }) { continue }
      for (target, tablet, key) in keys {
        reads[tablet.shardID, default: []].append((place, target.read(key, in: tablet)))
      }
    }
    var versions = [Int](repeating: 0, count: rows.count)
    // The rows are locked, so the shards need no common snapshot.
    for (_, group) in reads.sorted(by: { $0.key < $1.key }) {
      let reader = try await queries.engine.transactions.withReplanning(scope) { () throws(AttemptFailure) in
        try await queries.readers([group.map(\.fragment)], scope)[0]
      }
      defer { reader.close() }
      while let found = try await reader.next() {
        let place = group[found.fragment].row
        if found.rowCount > 0 { versions[place] = [versions[place], found.values.hashValue].hashValue }
      }
    }
    return versions
  }
}

extension TabletTarget {
  package var storedID: StoredValue { .integer(Int64(tabletID.rawValue)) }
}
