import EventLoop
import PreparedStatements
import SQLTree
import SQLTypes
import SessionCore

/// Runs COPY and EXPLAIN, which give the `StatementRunner` a plan and use its rows.
@LoopActor
package protocol UtilityRunner {
  func copy(
    _ statement: CopyStatement, _ command: PreparedCommand, _ scope: StatementScope, in session: ComputeSession,
    endsTransaction: Bool
  ) async throws(SQLError) -> StatementResult

  func explain(
    _ inner: Statement, _ options: [DefinitionOption], _ command: PreparedCommand, _ parameters: [StoredValue],
    _ scope: StatementScope, in session: ComputeSession, endsTransaction: Bool
  ) async throws(SQLError) -> StatementResult
}
