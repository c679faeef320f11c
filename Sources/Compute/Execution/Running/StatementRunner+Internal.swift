import EventLoop
import KeyConstraints
import RowStreams
import SQLPlan
import SQLTypes
import SessionModel
import ShardClient

/// A statement that the compute node itself has written. It is a step of the running statement, needs no
/// privileges and meets no policies.
package struct InternalStatement {
  enum Source {
    /// In PostgreSQL's SQL.
    case text(String)
    case key(KeyStatement)
  }

  let source: Source
  let values: [StoredValue]

  package init(_ sql: String, _ values: [StoredValue] = []) { (source, self.values) = (.text(sql), values) }

  init(_ bound: BoundKeyStatement) { (source, values) = (.key(bound.statement), bound.values) }
}

extension StatementRunner {
  /// All rows of a query.
  package func rows(of statement: InternalStatement, _ scope: StatementScope) async throws(SQLError) -> RowBatch {
    let (source, columnCount) = try await open(statement, scope)
    return try await session.queries.drain(source, columnCount, scope)
  }

  /// Starts a query. It shares no snapshot with the queries of the client.
  package func open(_ statement: InternalStatement, _ scope: StatementScope) async throws(SQLError) -> (
    source: any BatchSource, columnCount: Int
  ) {
    try await attempt(statement, scope) { (analyzed) throws(AttemptFailure) in
      guard case .query(let plan) = analyzed.plan else {
        throw .failed(SQLError(.internalError, "the statement is no query"))
      }
      return (try await session.queries.openLocking(plan, statement.values, scope), analyzed.columns.count)
    }
  }

  /// Runs a write on the newest rows, with its triggers and checks. Returns the number of changed rows.
  @discardableResult
  package func write(_ statement: InternalStatement, _ scope: StatementScope) async throws(SQLError) -> Int {
    let end = StatementEnd(session, scope)
    let count = try await write(statement, before: end)
    try await end.run()
    return count
  }

  /// The same, but leaves its AFTER triggers and checks to the end.
  @discardableResult
  func write(_ statement: InternalStatement, before end: StatementEnd) async throws(SQLError) -> Int {
    do {
      return try await session.transactions.onNewestRows { () throws(SQLError) in
        try await attempt(statement, end.scope) { (analyzed) throws(AttemptFailure) in
          guard case .write(let plan) = analyzed.plan else {
            throw .failed(SQLError(.internalError, "the statement is no write"))
          }
          return try await session.writes.write(analyzed, plan, statement.values, end, mayCommit: false).affected
        }
      }
    } catch {
      guard error.cause == .droppedConstraint else { throw error }
      return 0
    }
  }

  private func attempt<Value>(
    _ statement: InternalStatement, _ scope: StatementScope,
    _ body: (AnalyzedStatement) async throws(AttemptFailure) -> Value
  ) async throws(SQLError) -> Value {
    try await session.withReplanning(scope) { () throws(AttemptFailure) in
      let analyzed = try await failingAsync { () throws(SQLError) in
        let analyzed = try await session.plans.plan(statement)
        try session.admission.admit(internal: analyzed, scope)
        return analyzed
      }
      return try await body(analyzed)
    }
  }
}
