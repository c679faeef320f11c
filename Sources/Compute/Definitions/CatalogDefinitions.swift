import Execution
import PreparedStatements
import SQLTree
import SQLTypes
import SessionCore

/// Runs the definitions of all sessions of a node.
package struct CatalogDefinitions: DefinitionRunner {
  package init() {}

  package func run(_ tree: Statement, _ command: PreparedCommand, _ scope: StatementScope, in session: ComputeSession)
    async throws(SQLError) -> String
  {
    try await DefinitionCommands(session: session).run(tree, command, scope)
  }
}
