import Metadata
import SQLTree
import SQLTypes

/// The generated columns and index values of a table that call routines. The compute node computes them for each written row, and
/// tablets only store them. In each expression, $1, $2 … stand for the columns of the row.
package struct ComputedValues: Sendable {
  /// Generated columns, from 0.
  package var columns: [(column: Int, value: PlanParameter)] = []
  /// Each may also read the earlier ones, which follow the columns.
  package var indexValues: [PlanParameter] = []
  /// The hidden columns for `indexValues`.
  package var indexColumns: [String] = []
  /// The positions of these columns: see `position(ofValue:)`.
  package var indexPositions: [Int] = []
  /// As in PostgreSQL, an update tests them all, whichever columns it assigns.
  package var checks: [ComputedCheck] = []

  package var isEmpty: Bool { columns.isEmpty && indexValues.isEmpty && checks.isEmpty }

  package init() {}
}

extension ComputedValues {
  /// A generated column that must follow a change of other columns. Columns count from 0.
  package struct Generated: Sendable {
    package let column: Int
    package let value: PlanParameter
    /// The changed columns that it reads.
    package let sources: [Int]

    package init(column: Int, value: PlanParameter, sources: [Int]) {
      (self.column, self.value, self.sources) = (column, value, sources)
    }
  }
}

extension TableDefinition {
  /// Key checks number the hidden columns of `IndexValue`s after the table's own columns, which count from 0.
  package func position(ofValue number: Int) -> Int { columns.count + number - 1 }
}
