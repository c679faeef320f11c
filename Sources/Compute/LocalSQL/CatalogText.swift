import MySQLParser
import SQLParser
import SQLTree
import SQLTypes

/// The SQL that the catalog keeps: views, defaults, checks and routines.
package enum CatalogText {
  /// Parses such a text. Any session can read a view of either dialect.
  @Sendable package static func parse(_ text: String) throws(SQLError) -> [ParsedStatementText] {
    if let query = try MySQLParser.parse(view: text) { return query }
    return try SQLParser.parse(text)
  }
}
