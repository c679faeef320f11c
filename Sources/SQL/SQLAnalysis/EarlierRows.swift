import Metadata
import SQLTypes

/// Makes a plan see the former rows of tables that earlier parts of its statement change.
///
/// Shards usually hide those changes (`StatementScope.startSavepoint`). But the search of a second write to a table, or of
/// ON CONFLICT, must see them in its target. So its other reads become parts of their own: whole subqueries where possible, else
/// the rows of a table that meet its own conditions.
///
/// Unchecked because only the thread that plans the statement uses it.
package final class EarlierRows: @unchecked Sendable {
  package struct Read {
    package var name: String
    package var query: Query
    package var rangeTable: RangeTable
    package var givenNames: Set<String>

    package init(name: String, query: Query, rangeTable: RangeTable, givenNames: Set<String>) {
      (self.name, self.query, self.rangeTable) = (name, query, rangeTable)
      self.givenNames = givenNames
    }
  }

  package let changed: Set<ObjectID>
  /// Those of them in which rows may be updated or deleted.
  package var overwritten: Set<ObjectID> = []
  /// The parts that run before the first write.
  package let early: Set<String>
  package let shardsHideWrites: Bool
  package let prefix: String
  /// Later parameters stand for the proposed row of ON CONFLICT.
  package var parameterCount = Int.max
  package var reads: [Read] = []
  /// The given relations that the plan reads.
  package var givenNames: Set<String> = []
  /// Whether the plan or one of `reads` needs the former rows.
  package var readsChangedTables = false
  /// Whether later plans read the result, and so may need the keys behind its `ctid`s.
  package var isPart = false
  package var kept: (count: Int, givenNames: Set<String>) = (0, [])

  package init(changed: Set<ObjectID>, early: Set<String>, prefix: String, _ image: Image) {
    (self.changed, self.early, self.prefix) = (changed, early, prefix)
    shardsHideWrites = image.featureLevel >= FeatureLevel.hiddenWrites
  }

  /// Forgets the last analysis of the statement, unless it was kept.
  package func beginAnalysis() {
    (reads, givenNames, parameterCount) = (Array(reads.prefix(kept.count)), kept.givenNames, .max)
  }

  /// The next analysis makes an alternative plan.
  package func keepAnalysis() { kept = (reads.count, givenNames) }

  /// See `QueryPlan.hidesWrites`.
  ///
  /// - Parameter target: the table that the plan searches in order to change it.
  package func areHidden(from plan: QueryPlan, target: ObjectID? = nil) -> Bool {
    shardsHideWrites && target.map(changed.contains) != true && plan.relations.contains { changed.contains($0.tableID) }
  }
}
