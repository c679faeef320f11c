import EventLoop
import MySQLParser
import MySQLSessions
import RowStreams
import SQLTypes

/// Runs the definitions of one session.
@LoopActor
package final class MySQLSessionDefinitions: MySQLDefinitionRunner {
  /// Those of the open transaction, in their order.
  var temporaryChanges: [MySQLDefinitionCommands.TemporaryChange] = []
  /// The first rows of the temporary table that is being created within a transaction.
  var selectedRows: RowStore?
  /// Whether a step of the running statement has taken effect.
  var hasCommittedStep = false

  package init() {}

  package func run(_ definition: MySQLDefinition, text: String, in backend: MySQLBackend) async throws(SQLError) {
    var text = text
    // The constants of the query may be users' data, which stays out of the metadata log.
    if case .createTable(let table) = definition, table.query != nil {
      text = backend.session.state.dialect.shape(of: text)
    }
    try await MySQLDefinitionCommands(runner: self, backend: backend, text: text).run(definition)
  }

  package func restoreTemporaryTables(in backend: MySQLBackend) async {
    guard !temporaryChanges.isEmpty else { return }
    let commands = MySQLDefinitionCommands(runner: self, backend: backend, text: "ROLLBACK")
    do { try await commands.restoreTemporaryTables() } catch { backend.warn(error, level: "Warning") }
  }

  package func run(_ show: MySQLStatement.Show, in backend: MySQLBackend) async throws(SQLError) {
    try await MySQLShow(backend: backend, show: show).run()
  }
}
