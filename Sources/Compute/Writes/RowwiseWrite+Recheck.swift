import RowStreams
import SQLAnalysis
import SQLTypes
import SessionCore
import ShardClient

extension RowwiseWrite {
  /// Lets the statement go on after a routine has changed one of its `FrozenValues`, if the same rows remain to be written.
  func offerRecheck(of found: RowStore, _ search: RowwisePlan.Search) {
    guard let frozen = scope.frozenValues, let recheck = frozen.recheck.take(),
      found.rowCount <= FrozenReads.Recheck.maximumRows, found.rowCount == 1 || plan.isStepwise && recheck.coversValues
    else { return }
    frozen.findsSameRows = { [self] () throws(SQLError) in
      var before: [[StoredValue]] = []
      do {
        try await forEachSlice(of: found, search) { before += $0.map(\.identity) }
        let rows = try await rows(recheck.query, over: [])
        let (now, remaining) = (Set(rows), before.dropFirst(max(1, begunCount)))
        return rows.count <= FrozenReads.Recheck.maximumRows && now.isSubset(of: before)
          && now.isSuperset(of: remaining)
      } catch {
        if case .failed(let cause) = AttemptFailure(error) { throw cause }
        throw .movedMidway
      }
    }
  }
}
