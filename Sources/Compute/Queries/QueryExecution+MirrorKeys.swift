import Metadata
import PlanAdmission
import SQLPlanner
import SQLTypes
import SessionCore
import ShardClient
import StorageModel

extension QueryExecution {
  /// For SKIP LOCKED: the rows whose keys others have checked at the copy of an automatic mirror. The mirrors are undone, so a
  /// free key stays free.
  func rowsHeldAtCopies(of targets: [RowLocks.Target], _ plan: QueryPlan, _ scope: StatementScope)
    async throws(AttemptFailure) -> HeldRows
  {
    let held = try await failingAsync { () throws(SQLError) in try await session.tableLocks.mirrorKeysOfOthers() }
    var listed: Set<[UInt8]> = []
    for target in targets {
      let relation = plan.relations[target.relation]
      guard let keys = held[relation.tableID], let parts = session.image.rowKey(of: relation.tableID)?.parts else {
        continue
      }
      for tablet in relation.tablets {
        // A referring row may spell the key in another way.
        let reads = keys.map { target.read($0, in: tablet) }
        let width = reads[0].columnCount
        let slices = try await store(engine.queries.read(reads, columnCount: width, scope), width, scope).slices(
          scope.cancellation)
        while let rows = try await failingAsync({ () throws(SQLError) in try await slices.next() }) {
          for row in rows {
            listed.insert(RowCodec.encode([tablet.storedID] + parts.map { row[row.startIndex + $0.column - 1] }))
          }
        }
      }
    }
    return HeldRows(listed: listed)
  }
}

extension MirrorKeys {
  /// The target's keys in the rows of a locking query.
  init?(of rows: [ArraySlice<StoredValue>], _ target: RowLocks.Target, _ plan: QueryPlan, _ image: Image) {
    let values = rows.map { row in target.keyColumns.map { row[row.startIndex + $0] } }
    self.init(values, of: plan.relations[target.relation].tableID, in: image)
  }
}
