import Metadata
import SQLTree
import SQLTypes
import TabletSQL

extension IndexDefinition {
  /// Whether lookups by its columns can use it whatever rows they look for.
  package var servesAllRows: Bool { options.condition == nil && options.isOrdered }
}

extension IndexDefinition.Part {
  /// The number of its column; nil for an expression. As in SQLite, a column with COLLATE is no expression.
  package func bareColumn(in table: TableDefinition) -> Int? {
    expression == nil ? column : collatedColumn(in: table)?.number
  }

  /// Its text in the target of ON CONFLICT, where SQLite accepts only one COLLATE after a column.
  package func conflictText(in table: TableDefinition) -> String {
    collatedColumn(in: table)?.text ?? TabletSchema.keyText(self, table)
  }

  private func collatedColumn(in table: TableDefinition) -> (number: Int, text: String)? {
    guard let expression else { return nil }
    let clause = " COLLATE " + (expression.type.sqliteCollation ?? "BINARY")
    for (place, column) in table.columns.enumerated() {
      let text = TabletSchema.quoted(column.name) + clause
      if [text, "(\(text))", "(\(text))" + clause].contains(expression.storageExpression) { return (place + 1, text) }
    }
    return nil
  }
}
