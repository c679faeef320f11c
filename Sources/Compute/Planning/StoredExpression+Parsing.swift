import MySQLParser
import LocalSQL
import SQLParser
import SQLPlanner
import SQLTypes

/// What needs the parsers, which the planner does not know.
extension StoredExpression {
  package init(_ text: String) { self.init(text, parse: CatalogText.parse) }

  /// The text with a column's new name, also in the source that MySQL's dialect shows.
  package func renaming(_ column: String, to newName: String) -> String {
    let text = replacing(column, with: newName)
    return isMySQL ? MySQLScript.renaming(column, to: newName.quoted(with: "\""), inSourceOf: text) : text
  }
}
