import EventLoop
import PreparedStatements
import SQLTree
import SQLTypes
import SessionCore

/// Runs the statements that define objects: CREATE, ALTER, DROP, GRANT and the like.
@LoopActor
package protocol DefinitionRunner {
  /// Runs the statement and returns the command's name.
  func run(_ tree: Statement, _ command: PreparedCommand, _ scope: StatementScope, in session: ComputeSession)
    async throws(SQLError) -> String
}
