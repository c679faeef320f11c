import Metadata
import SQLTypes

/// Tells which rows of an INSERT have violated a constraint.
package struct RefusedRows {
  package let table: TableDefinition
  private let columns: [Int]
  private let values: [[StoredValue]]

  /// The rows that have one of these values.
  ///
  /// - Parameter columns: from 1; 0 stands for an expression, which matches no row.
  package init(with values: [[StoredValue]], in columns: [Int], of table: TableDefinition) {
    (self.values, self.columns, self.table) = (values, columns, table)
  }

  /// The places of the refused rows among these.
  package func places(in rows: [[StoredValue]]) -> [Int] {
    guard columns.allSatisfy({ table.columns.indices.contains($0 - 1) }) else { return [] }
    let key = KeyColumns(columns, of: table)
    let refused = Set(values.map(key.identity))
    return rows.indices.filter { place in
      rows[place].count == table.columns.count && refused.contains(key.identity(columns.map { rows[place][$0 - 1] }))
    }
  }
}
