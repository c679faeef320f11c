import Metadata
import SQLTypes

/// The NOT VALID checks of a table and its partitions. Existing rows may violate them, and SQLite tests a check only if an
/// UPDATE assigns one of its columns.
package struct UnvalidatedChecks {
  package let table: TableDefinition
  /// The columns that the checks read, from 0.
  package private(set) var columns: Set<Int> = []
  /// The checks that read no column, such as `CHECK (false)`.
  package var constants: [CheckDefinition] = []

  package init(of table: TableDefinition, in image: Image) {
    self.table = table
    for owner in table.partitioning == nil ? [table] : [table] + image.leaves(of: table.id) {
      for check in owner.checks where !image.isValidated(check, of: owner) {
        let read = table.columns(readBy: check.storageExpression)
        columns.formUnion(read)
        if read.isEmpty, owner.id == table.id { constants.append(check) }
      }
    }
  }
}

extension SessionInfo {
  /// A definition that fills a column leaves the rest of the row alone.
  package var isFillingColumn: Bool { ignoresPolicies && !ignoresUserOperators && variables == nil }
}

extension Image {
  /// Whether all rows of the table are known to pass the check.
  package func isValidated(_ check: CheckDefinition, of table: TableDefinition) -> Bool {
    guard !properties(of: table.id).contains(.unvalidatedCheck(check.name)) else { return false }
    return table.partition.flatMap { tables[$0.parentID] }.map { isValidated(check, of: $0) } ?? true
  }
}
