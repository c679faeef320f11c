import EventLoop
import MySQLParser
import SQLTypes

/// Runs the statements of one session that define objects or show them.
@LoopActor
package protocol MySQLDefinitionRunner {
  /// - Parameter text: for the history in the metadata log.
  func run(_ definition: MySQLDefinition, text: String, in backend: MySQLBackend) async throws(SQLError)
  /// SHOW and DESCRIBE.
  func run(_ show: MySQLStatement.Show, in backend: MySQLBackend) async throws(SQLError)
}
