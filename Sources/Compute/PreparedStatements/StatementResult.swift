import EventLoop
import SQLTypes
import SessionModel

/// One statement of a simple query.
package struct StatementText: Sendable, Equatable {
  /// The text without its semicolon.
  package let text: String
  /// Number of characters before it in the query; the positions of errors are shifted by it.
  package let characterOffset: Int

  /// A statement of a query.
  package init(text: String, characterOffset: Int) {
    self.text = text
    self.characterOffset = characterOffset
  }
}

/// A parsed statement; each backend has its own type.
package protocol ParsedStatement: AnyObject, Sendable {
  /// The types of `$1`, `$2` …
  var parameterTypes: [SQLType] { get }
  /// The columns of the result; nil if the statement returns no rows.
  var columns: [ResultColumn]? { get }
  /// The kind, for statistics.
  var kind: StatementKind { get }
  /// For MOVE FORWARD: the cursor, which may be a portal of the protocol, and the number of rows.
  var forwardMove: (cursor: String, rows: Int)? { get }
  /// Whether it may change rows, itself or through routines.
  var mayWrite: Bool { get }
  var portalStart: PortalStart { get }
}

/// When a portal starts if its transaction writes between Bind and Execute.
package enum PortalStart: Sendable {
  /// It reads no table, or it is a write, which sees the earlier ones.
  case atExecute
  case beforeWrites
  /// It must not see the writes, but its locks or volatile calls must not come before them.
  case refusedAfterWrites
}

extension ParsedStatement {
  package var kind: StatementKind { .other }
  package var forwardMove: (cursor: String, rows: Int)? { nil }
  package var mayWrite: Bool { false }
  package var portalStart: PortalStart { .atExecute }
}

/// Kinds of statements in the statistics.
package enum StatementKind: Int, Sendable, CaseIterable {
  case select, insert, update, delete, copy
  /// CREATE, ALTER, DROP, TRUNCATE.
  case definition
  /// BEGIN, COMMIT, ROLLBACK, SAVEPOINT and so on.
  case transaction
  /// Statements that could not be parsed.
  case unknown
  case other
}

/// The result of a statement.
package enum StatementResult: Sendable {
  /// The text was empty.
  case empty
  /// The statement has finished and returns no rows.
  case done(StatementOutcome)
  /// The statement returns rows.
  case rows(any RowSource)
  /// `COPY … TO STDOUT`: the rows and their format.
  case copyOut(any RowSource, CopyOptions)
  /// `COPY … FROM STDIN`: where to write the rows.
  case copyIn(any CopySink)
}

/// The rows of a result.
@LoopActor
package protocol RowSource: AnyObject, Sendable {
  /// Names and types of the columns.
  var columns: [ResultColumn] { get }

  /// The next rows, between one and `maximumRows`; nil after the last.
  func nextBatch(maximumRows: Int) async throws(SQLError) -> RowBatch?

  /// What the statement has done, given the number of rows sent. Called after the last row.
  func outcome(rowCount: Int) -> StatementOutcome

  /// The client may fetch the other rows later: `nextBatch` or `close` follows.
  ///
  /// - Throws: an error if the rows cannot be kept.
  func pause() throws(SQLError)

  /// Ends the result before its last row.
  func close()
}

extension RowSource {
  package func pause() throws(SQLError) {}
}

/// Receives the rows of `COPY … FROM STDIN`, which the protocol's session has decoded.
@LoopActor
package protocol CopySink: AnyObject, Sendable {
  /// Format, delimiter and so on.
  var options: CopyOptions { get }
  /// The table's name, for errors.
  var tableName: String { get }
  /// The columns that the client sends, in order.
  var columns: [CopyColumn] { get }

  /// Writes rows. Returns when the sink can take more.
  func write(_ rows: [[StoredValue]]) async throws(SQLError)

  /// Throws if a row before a malformed one is refused, since that error comes first. `fail` follows.
  ///
  /// - Parameter rows: those that `write` has not received.
  func checkBeforeMalformedRow(_ rows: [[StoredValue]]) async throws(SQLError)

  /// Ends the COPY after the last row. The transaction is committed as after any statement.
  func finish() async throws(SQLError) -> StatementOutcome

  /// Discards the COPY after an error of the client or its data. `transactionFailed` follows.
  func fail()
}
