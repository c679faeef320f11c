import Metadata
import SQLTree
import SQLTypes

/// Locks the rows that a statement is about to read in one table.
package struct ReadLock: Sendable {
  package var rows: QueryPlan
  /// Set if all rows are read. It returns a row if they are so many that the tablets are locked instead.
  package var sizeProbe: QueryPlan?
  /// Replaces both at READ COMMITTED, where InnoDB releases the scanned rows that do not match.
  package var matchingRows: QueryPlan?
  /// Set for INSERT … SELECT and the UPDATE of one table, which lock nothing at READ COMMITTED.
  package var needsRepeatableRead = false

  package init(rows: QueryPlan) { self.rows = rows }
}
