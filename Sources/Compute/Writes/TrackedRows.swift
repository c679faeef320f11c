import Metadata
import SQLTypes

/// The rows that earlier parts of a statement have written, which a later write leaves alone: see `RowwisePlan.tracksRows`.
///
/// A table may have no key that its writes return. But rows with equal values can stand for each other, so it is enough to count them.
struct TrackedRows {
  private struct Row: Hashable {
    var table: ObjectID?
    var values: [StoredValue]
  }

  private var counts: [Row: Int] = [:]
  /// Those of the running write, which count from the next one on.
  private var written: [Row] = []
  /// The identities of the rows that the running write has taken for counted ones.
  private var skipped: [Row: Set<[StoredValue]>] = [:]

  mutating func add(_ change: RowwiseWrite.Change) {
    if let new = change.new { written.append(Row(table: change.leaf?.tableID, values: new)) }
  }

  mutating func endWrite() {
    for row in written { counts[row, default: 0] += 1 }
    (written, skipped) = ([], [:])
  }

  /// Whether an earlier write has left the row that a search has found.
  mutating func skips(_ change: RowwiseWrite.Change) -> Bool {
    guard !counts.isEmpty, let old = change.old else { return false }
    let row = Row(table: change.leaf?.tableID, values: old)
    guard let count = counts[row] else { return false }
    if skipped[row, default: []].count < count { skipped[row, default: []].insert(change.identity) }
    return skipped[row]?.contains(change.identity) == true
  }
}
