import EventLoop
import MySQLParser
import SQLTypes

/// Runs the statements of one session that define objects or show them.
@LoopActor
package protocol MySQLDefinitionRunner {
  /// - Parameter text: for the history in the metadata log.
  func run(_ definition: MySQLDefinition, text: String, in backend: MySQLBackend) async throws(SQLError)
  /// Repeats each CREATE and DROP of a temporary table that a rollback has undone. The rollback stands, so a failure only warns.
  func restoreTemporaryTables(in backend: MySQLBackend) async
  /// SHOW and DESCRIBE.
  func run(_ show: MySQLStatement.Show, in backend: MySQLBackend) async throws(SQLError)
}
