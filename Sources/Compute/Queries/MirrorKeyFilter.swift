import EventLoop
import Metadata
import PlanAdmission
import RowStreams
import SQLPlan
import SQLTypes
import SessionCore
import SessionModel

/// For SKIP LOCKED: leaves out the rows whose keys others have checked at the copy of an automatic mirror. The mirrors are undone,
/// so a free key stays free.
@LoopActor
final class MirrorKeyFilter {
  private let targets: [RowLocks.Target]
  private let plan: QueryPlan
  /// They count the free rows.
  var (offset, limit) = (0, Int.max)

  init(_ targets: [RowLocks.Target], of plan: QueryPlan) { (self.targets, self.plan) = (targets, plan) }

  func freeRows(of rows: RowStore, _ session: SessionState, _ scope: StatementScope) async throws(SQLError) -> RowStore
  {
    let (slices, free) = (rows.slices(scope.cancellation), RowStore(columnCount: rows.columnCount, session))
    var toSkip = offset
    while free.rowCount < limit, let slice = try await slices.next() {
      var pending = [slice]
      while free.rowCount < limit, let part = pending.popLast() {
        let keys = targets.compactMap { MirrorKeys(of: part, $0, plan, session.image) }
        if try await !AutomaticMirrors(session).areHeld(keys) {
          let kept = part.dropFirst(toSkip).prefix(limit - free.rowCount).map { Array($0) }
          toSkip = max(0, toSkip - part.count)
          if !kept.isEmpty { try await free.append(RowBatch(columnCount: rows.columnCount, rows: kept)) }
        } else if part.count > 1 {
          pending += [Array(part.dropFirst(part.count / 2)), Array(part.prefix(part.count / 2))]
        }
      }
    }
    return free
  }
}

extension MirrorKeys {
  /// The target's keys in the rows of a locking query.
  init?(of rows: [ArraySlice<StoredValue>], _ target: RowLocks.Target, _ plan: QueryPlan, _ image: Image) {
    let values = rows.map { row in target.keyColumns.map { row[row.startIndex + $0] } }
    self.init(values, of: plan.relations[target.relation].tableID, in: image)
  }
}
