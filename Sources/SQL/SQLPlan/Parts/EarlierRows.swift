import Metadata
import SQLTypes

/// Makes a plan see the former rows of tables that earlier parts of its statement change.
///
/// Shards usually hide those changes (`StatementScope.startSavepoint`). But the search of a second write to a table, or of
/// ON CONFLICT, must see them in its target. So its other reads become parts of their own: whole subqueries where possible, else
/// the rows of a table that meet its own conditions.
///
/// Unchecked because only the thread that plans the statement uses it.
final class EarlierRows: @unchecked Sendable {
  struct Read {
    var name: String
    var query: Query
    var rangeTable: RangeTable
    var givenNames: Set<String>
  }

  let changed: Set<ObjectID>
  /// Those of them in which rows may be updated or deleted.
  var overwritten: Set<ObjectID> = []
  /// The parts that run before the first write.
  let early: Set<String>
  let shardsHideWrites: Bool
  let prefix: String
  /// Later parameters stand for the proposed row of ON CONFLICT.
  var parameterCount = Int.max
  var reads: [Read] = []
  /// The given relations that the plan reads.
  var givenNames: Set<String> = []
  /// Whether the plan or one of `reads` needs the former rows.
  var readsChangedTables = false
  /// Whether later plans read the result, and so may need the keys behind its `ctid`s.
  var isPart = false
  var kept: (count: Int, givenNames: Set<String>) = (0, [])

  init(changed: Set<ObjectID>, early: Set<String>, prefix: String, _ image: Image) {
    (self.changed, self.early, self.prefix) = (changed, early, prefix)
    shardsHideWrites = image.featureLevel >= FeatureLevel.hiddenWrites
  }

  /// Forgets the last analysis of the statement, unless it was kept.
  func beginAnalysis() {
    (reads, givenNames, parameterCount) = (Array(reads.prefix(kept.count)), kept.givenNames, .max)
  }

  /// The next analysis makes an alternative plan.
  func keepAnalysis() { kept = (reads.count, givenNames) }

  /// See `QueryPlan.hidesWrites`.
  ///
  /// - Parameter target: the table that the plan searches in order to change it.
  func areHidden(from plan: QueryPlan, target: ObjectID? = nil) -> Bool {
    shardsHideWrites && target.map(changed.contains) != true && plan.relations.contains { changed.contains($0.tableID) }
  }
}
