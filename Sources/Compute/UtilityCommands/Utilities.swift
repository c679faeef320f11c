import Execution
import PreparedStatements
import SQLTree
import SQLTypes
import SessionCore

/// COPY and EXPLAIN.
package struct Utilities: UtilityRunner {
  package init() {}

  package func copy(
    _ statement: CopyStatement, _ command: PreparedCommand, _ scope: StatementScope, in session: ComputeSession,
    endsTransaction: Bool
  ) async throws(SQLError) -> StatementResult {
    try await CopyCommands(session: session).run(statement, command, scope, endsTransaction: endsTransaction)
  }

  package func explain(
    _ inner: Statement, _ options: [DefinitionOption], _ command: PreparedCommand, _ parameters: [StoredValue],
    _ scope: StatementScope, in session: ComputeSession, endsTransaction: Bool
  ) async throws(SQLError) -> StatementResult {
    try await ExplainCommand(session: session).run(
      inner, options, command, parameters, scope, endsTransaction: endsTransaction)
  }
}
