import EventLoop
import Metadata
import Planning
import RowStreams
import SQLAnalysis
import SQLRoutines
import SQLTypes
import SessionCore
import SessionModel
import ShardClient

/// Runs the statements that the compute node writes itself, as steps of the running one.
@LoopActor
package struct InternalStatements {
  let writes: WriteExecution
  private var session: SessionState { writes.session }

  /// All rows of a query.
  package func rows(of statement: InternalStatement, _ scope: StatementScope) async throws(SQLError) -> RowBatch {
    // A new constraint or index calls functions for the existing rows.
    var table: ObjectID?
    if session.isImporting, case .query(let plan) = try await writes.plans.plan(statement).plan {
      table = plan.relations.first?.tableID
    }
    let unconfined = session.confineImport(to: table)
    defer { if let unconfined { session.settings = unconfined } }
    let (source, columnCount) = try await open(statement, scope)
    return try await writes.queries.drain(source, columnCount, scope)
  }

  /// Starts a query. It shares no snapshot with the queries of the client.
  package func open(_ statement: InternalStatement, _ scope: StatementScope) async throws(SQLError) -> (
    source: any BatchSource, columnCount: Int
  ) {
    try await attempt(statement, scope) { (analyzed) throws(AttemptFailure) in
      guard case .query(let plan) = analyzed.plan else {
        throw .failed(SQLError(.internalError, "the statement is no query"))
      }
      return (try await writes.queries.openLocking(plan, statement.values, scope), analyzed.columns.count)
    }
  }

  /// Runs a write on the newest rows, with its triggers and checks. Returns the number of changed rows.
  @discardableResult
  package func write(_ statement: InternalStatement, _ scope: StatementScope) async throws(SQLError) -> Int {
    let end = StatementEnd(writes, scope)
    let count = try await write(statement, before: end)
    try await end.run()
    return count
  }

  /// The same, but leaves its AFTER triggers and checks to the end.
  @discardableResult
  package func write(_ statement: InternalStatement, before end: StatementEnd) async throws(SQLError) -> Int {
    do {
      return try await writes.transactions.onNewestRows { () throws(SQLError) in
        try await attempt(statement, end.scope) { (analyzed) throws(AttemptFailure) in
          guard case .write(let plan) = analyzed.plan else {
            throw .failed(SQLError(.internalError, "the statement is no write"))
          }
          return try await writes.write(analyzed, plan, statement.values, end, mayCommit: false).affected
        }
      }
    } catch {
      guard error.cause == .droppedConstraint else { throw error }
      return 0
    }
  }

  /// Runs a write in PostgreSQL's SQL as a part of ALTER TABLE, in the running transaction block.
  package func rewriteRows(_ sql: String) async throws(SQLError) {
    let outer = (session.definitionName, session.definitionStatement)
    (session.definitionName, session.definitionStatement) = (
      "ALTER TABLE", SchemaStatement(text: sql, principal: session.user, startedMicroseconds: session.services.clock())
    )
    defer { (session.definitionName, session.definitionStatement) = outer }
    try await session.inScope { (scope) throws(SQLError) in _ = try await write(InternalStatement(sql), scope) }
  }

  private func attempt<Value>(
    _ statement: InternalStatement, _ scope: StatementScope,
    _ body: (AnalyzedStatement) async throws(AttemptFailure) -> Value
  ) async throws(SQLError) -> Value {
    try await writes.transactions.withReplanning(scope) { () throws(AttemptFailure) in
      let analyzed = try await failingAsync { () throws(SQLError) in
        let analyzed = try await writes.plans.plan(statement)
        try writes.admission.admit(internal: analyzed, scope)
        return analyzed
      }
      return try await body(analyzed)
    }
  }
}
