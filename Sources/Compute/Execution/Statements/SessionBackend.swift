import EventLoop
import PreparedStatements
import Running
import SQLTypes
import SessionCore
import SessionModel

/// What a client's protocol needs from the rest of the compute node. There is one backend per session.
///
/// The protocol's session makes one asynchronous call at a time. Only `cancel()` and `close()` may come during another
/// call.
@LoopActor
package protocol SessionBackend: AnyObject {
  /// The state of the transaction block; an implicit transaction counts as `idle`.
  var transactionStatus: TransactionStatus { get }

  /// The current settings that affect how values are printed (TimeZone, DateStyle, names of objects).
  var conversionContext: ConversionContext { get }

  /// Makes an earlier copy equal to `conversionContext`. That is cheap while its version is current; a new copy has version 0.
  func update(_ context: inout ConversionContext, _ version: inout UInt64)

  /// How long the client may be silent now, and the error when that time is over; nil for no limit.
  var idleLimit: (milliseconds: Int, error: SQLError)? { get }

  /// See `RoutineState.ruleResults`.
  var ruleResults: [RuleResult]? { get set }

  /// Splits the text of a simple query into its statements, without empty ones.
  ///
  /// - Throws: a syntax error anywhere in the text, with its position in the whole text. Nothing of it runs then.
  func splitStatements(_ sql: String) async throws(SQLError) -> [StatementText]

  /// Parses one statement and resolves its names and the types of its parameters and columns.
  ///
  /// - Parameters:
  ///   - sql: one statement. More than one throws 42601. An empty text gives a statement that returns `.empty`.
  ///   - parameterTypes: type OIDs of `$1`, `$2` … as the client declares them; 0 or missing means to infer the type.
  /// - Throws: the statement's error, with its position in characters of `sql`.
  func parse(_ sql: String, parameterTypes: [UInt32]) async throws(SQLError) -> any ParsedStatement

  /// Starts a statement.
  ///
  /// Outside of a transaction block this opens an implicit transaction, which lasts until `commitImplicitTransaction`
  /// or `transactionFailed`.
  ///
  /// - Parameters:
  ///   - statement: a result of this backend's `parse`, however old; the backend plans it again if necessary.
  ///   - parameters: one value for each of `statement.parameterTypes`.
  ///   - endsTransaction: no other statement follows in the implicit transaction, so the backend may commit at once and
  ///     save a round trip.
  func execute(
    _ statement: any ParsedStatement, parameters: [StoredValue], endsTransaction: Bool
  ) async throws(SQLError) -> StatementResult

  /// The statement of a simple query, if it is the only one and needs neither the parser nor a wait.
  func knownStatement(_ sql: String) -> (any ParsedStatement)?

  /// Runs a statement without a task, if one request to a shard, or none, is all that it needs. See `execute`.
  ///
  /// - Returns: nil if `then` gets the answer: once and later, unless the session is closed before.
  func runShort(
    _ statement: any ParsedStatement, parameters: [StoredValue], endsTransaction: Bool,
    then: @escaping @LoopActor (ShortAnswer) -> Void
  ) -> ShortAnswer?

  /// Whether `executeTogether` is worth a try.
  func runsTogether(_ statement: any ParsedStatement) -> Bool

  /// Runs a statement once for each list of parameters, as `execute` would with other statements to follow.
  ///
  /// - Returns: an answer for each run; nil if nothing was done, and `execute` has to run them.
  func executeTogether(_ statement: any ParsedStatement, runs: [[StoredValue]]) async throws(SQLError) -> [ShortAnswer]?

  /// Does what `commitImplicitTransaction` does, if that needs no wait. false: nothing was done.
  func commitsAtOnce() -> Bool

  /// Whether there is a transaction, implicit or a block. If not, `commitImplicitTransaction` does nothing.
  var isInTransaction: Bool { get }

  /// Commits the implicit transaction at the end of a simple query or at Sync. Does nothing if there is none.
  func commitImplicitTransaction() async throws(SQLError)

  /// Of the running statement. The protocol's session resets it once the client has its answer.
  var commitProgress: CommitProgress { get set }

  /// Whether a part of the implicit transaction is already committed, so that an error must say so.
  var hasCommittedEarly: Bool { get }

  /// Called after any error, in the backend or before it. Rolls back an implicit transaction and marks a block as
  /// failed.
  func transactionFailed() async

  /// The client is told that it lacks a privilege for the text; nil: for the statement that has last begun.
  func audit(refusal: SQLError, in text: String?)

  /// The columns of a cursor that a statement has declared; nil if there is none of this name.
  func cursorColumns(_ name: String) -> [ResultColumn]?

  /// Whether cursors are open. They hold what their queries need.
  var hasCursors: Bool { get }

  /// Makes the running statement fail soon with 57014. Returns at once; does nothing if no statement runs.
  func cancel()

  /// The client is gone: rolls back and frees everything. This is the last call.
  func close()
}

extension SessionBackend {
  package func update(_ context: inout ConversionContext, _ version: inout UInt64) { context = conversionContext }

  package var hasCommittedEarly: Bool { false }

  package func audit(refusal: SQLError, in text: String?) {}

  package func knownStatement(_ sql: String) -> (any ParsedStatement)? { nil }

  package func runShort(
    _ statement: any ParsedStatement, parameters: [StoredValue], endsTransaction: Bool,
    then: @escaping @LoopActor (ShortAnswer) -> Void
  ) -> ShortAnswer? { .unfinished }

  package func runsTogether(_ statement: any ParsedStatement) -> Bool { false }

  package func executeTogether(_ statement: any ParsedStatement, runs: [[StoredValue]]) async throws(SQLError)
    -> [ShortAnswer]?
  { nil }

  package func commitsAtOnce() -> Bool { !isInTransaction || transactionStatus != .idle }

  package var isInTransaction: Bool { true }

  package var idleLimit: (milliseconds: Int, error: SQLError)? { nil }

  package func cursorColumns(_ name: String) -> [ResultColumn]? { nil }

  package var hasCursors: Bool { false }
}

/// Authenticates clients and opens their sessions.
@LoopActor
package protocol SessionBackendFactory: AnyObject {
  /// The first step of a login. Waits for a node that is about to serve again, or throws 57P03.
  func beginLogin() async throws(SQLError)

  /// The role's password verifier in PostgreSQL's form (`SCRAM-SHA-256$4096:salt$StoredKey:ServerKey`).
  ///
  /// nil if the role does not exist or has no password. The client then goes through a mock exchange that fails with
  /// 28P01, so that it cannot tell these cases apart.
  ///
  /// - Throws: 57P03 if the catalog has not been read yet.
  func authenticationVerifier(user: String) async throws(SQLError) -> String?

  /// Opens a session for an authenticated role.
  ///
  /// - Parameters:
  ///   - parameters: settings from the connection's start in the client's order, without `user` and `database`.
  ///   - client: receives notices and reported settings; the backend holds it weakly.
  /// - Throws: 3D000 for an unknown database, 28000 for a role that may not log in, 22023 or 42704 for a bad setting.
  func makeSession(
    user: String, database: String, parameters: [(name: String, value: String)], client: any SessionClient
  ) async throws(SQLError) -> any SessionBackend

  func auditFailedLogin(of client: any SessionClient, user: String, database: String, _ error: SQLError)
}

extension SessionBackendFactory {
  package func auditFailedLogin(of client: any SessionClient, user: String, database: String, _ error: SQLError) {}
}
