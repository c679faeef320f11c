import Metadata
import SQLTypes

/// What `COPY … FROM STDIN (VERBATIM)` neither computes nor checks, because its rows were stored before.
package struct VerbatimCopy: Sendable {
  /// The target and its partitions.
  private let tables: Set<ObjectID>
  private let columns: Set<ExactText>
  private let checksDomains: Bool
  private let checksMySQLTypes: Bool

  package init(tables: [ObjectID], columns: [String], checksDomains: Bool, checksMySQLTypes: Bool) {
    (self.tables, self.columns) = (Set(tables), Set(texts: columns))
    (self.checksDomains, self.checksMySQLTypes) = (checksDomains, checksMySQLTypes)
  }

  /// Like the types, the checks may come from an existing parent.
  package func skipsComputedChecks(of table: TableDefinition) -> Bool { tables.contains(table.id) && !checksMySQLTypes }

  /// Whether the rows have values for this generated column.
  package func supplies(_ column: ColumnDefinition, of table: TableDefinition) -> Bool {
    tables.contains(table.id) && columns.contains(column.name)
  }

  package func skipsChecks(of column: ColumnDefinition, _ table: TableDefinition) -> Bool {
    tables.contains(table.id) && !(column.type.hasConstraints ? checksDomains : checksMySQLTypes)
  }
}
