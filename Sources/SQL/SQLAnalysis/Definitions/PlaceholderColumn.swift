import Metadata
import SQLTypes

/// Tablets need a column. A table that is created without any gets this hidden one, until the same transaction adds a real one.
package enum PlaceholderColumn {
  package static let name = "_kunlog_no_columns"
}

extension TableDefinition {
  package var hasPlaceholder: Bool { columns.first?.name == PlaceholderColumn.name }
}

extension SQLError {
  package static func withoutColumns(_ table: String) -> SQLError {
    SQLError(
      .featureNotSupported, "table \"\(table)\" has no columns, which is not supported",
      hint: "Create it in a transaction block, and add a column before COMMIT.")
  }
}
