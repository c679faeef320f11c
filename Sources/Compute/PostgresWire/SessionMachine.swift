import SQLTypes
import SessionModel

/// The protocol of an open session (PostgreSQL 15 manual, 55.2.2 and 55.2.3): simple and extended queries, and COPY.
///
/// Pure: each input returns the messages to send and the next effect. Statements and portals are numbers here; the
/// caller keeps the objects. The caller also encodes rows and COPY data, between two inputs.
///
/// Invariants:
/// - One effect at a time: messages are accepted only while nothing runs (`isAwaitingMessage`).
/// - Every Query and every Sync is answered by exactly one ReadyForQuery.
/// - After an error of the extended protocol, messages are ignored until Sync.
/// - No portal outlives its transaction.
package struct SessionMachine {
  /// The state of the session.
  enum State: Sendable, Equatable {
    /// Waiting for a message.
    case ready
    /// Splitting the text of a simple query.
    case splitting
    /// Running a statement of a simple query.
    case runningSimple(index: Int, count: Int)
    /// Ending the implicit transaction of a simple query.
    case endingSimple
    /// Handling Parse.
    case parsing(name: String, id: Int, declaredTypes: [UInt32])
    /// Handling Execute.
    case executing(portal: String)
    /// Committing at Sync.
    case syncing
    /// Rolling back the implicit transaction of a failed pipeline.
    case abortingPipeline
    /// Ignoring messages until Sync.
    case skipping
    /// Receiving COPY data.
    case copyIn(CopyOrigin)
    /// The backend handles a message of COPY.
    case handlingCopy(CopyOrigin)
    /// The connection ends.
    case ended
  }

  /// The statement to which a COPY belongs, and where the session continues after it.
  enum CopyOrigin: Sendable, Equatable {
    case simple(index: Int, count: Int)
    case extended(portal: String)
  }

  /// What the caller does after it has written the replies.
  package enum Effect: Sendable, Equatable {
    /// Read the next message. Send pending output if none is buffered.
    case awaitMessage
    /// Send pending output, then read the next message.
    case flush
    /// Split a simple query, then call `querySplit` or `failed`.
    case split(String)
    /// Parse and run a statement of a simple query, then report its result.
    case runSimple(index: Int, endsTransaction: Bool)
    /// Parse and keep the statement under this number, then call `parsed` or `failed`.
    indirect case parse(id: Int, sql: String, parameterTypes: [UInt32])
    /// Run a new portal, then report its result. The caller adds whether Sync follows.
    indirect case execute(ExecuteRequest)
    /// Continue a suspended portal.
    case resume(portal: Int, rowLimit: Int)
    /// Write COPY data, then call `copyContinues` or `failed`.
    case copyData([UInt8])
    /// End the COPY, then call `completed` or `failed`.
    case copyDone
    /// Abort the COPY, then call `failed` with the error.
    case copyAbort(SQLError)
    /// Commit the implicit transaction if there is one, then call `transactionEnded` or `failed`.
    case commit
    /// Tell the backend that the transaction has failed, then call `transactionEnded`.
    case abort
    /// Close the connection after sending the replies.
    case close
  }

  /// A portal to run.
  package struct ExecuteRequest: Sendable, Equatable {
    /// The portal's number, under which its rows are kept while it is suspended.
    package let portal: Int
    /// The statement's number.
    package let statement: Int
    /// Values of its parameters.
    package let parameters: [StoredValue]
    /// Formats of the columns.
    package let resultFormats: [FormatCode]
    /// Maximum number of rows; 0 for all.
    package let rowLimit: Int

    package init(portal: Int, statement: Int, parameters: [StoredValue], resultFormats: [FormatCode], rowLimit: Int) {
      self.portal = portal
      self.statement = statement
      self.parameters = parameters
      self.resultFormats = resultFormats
      self.rowLimit = rowLimit
    }
  }

  /// The result of an input.
  package struct Step: Sendable, Equatable {
    /// Messages to send, in order.
    package var replies: [BackendMessage]
    /// The effect to carry out after sending them.
    package var effect: Effect
    /// Statements and suspended portals to drop before the effect.
    package var dropped: [Int] = []

    /// A step.
    package init(replies: [BackendMessage] = [], effect: Effect, dropped: [Int] = []) {
      self.replies = replies
      self.effect = effect
      self.dropped = dropped
    }
  }

  /// Maximum numbers of open objects in a session.
  package struct Limits: Sendable, Equatable {
    /// Prepared statements.
    package var statements = 10_000
    /// Portals.
    package var portals = 1_000

    /// The default limits.
    package init() {}
  }

  var state = State.ready
  var statements: [ExactText: Statement] = [:]
  /// The numbers of closed statements that portals still use.
  private var closedStatements: Set<Int> = []
  var portals = Portals()
  var nextID = 1
  let limits: Limits
  /// The status reported by the last input.
  var status = TransactionStatus.idle

  /// The current settings for the text forms of bound parameters; set by the owner.
  package var conversionContext = ConversionContext.standard

  /// The columns of the SQL cursor that the next Describe names, if there is one; set by the owner.
  package var cursorColumns: [ResultColumn]?

  /// The client's text encoding; set by the owner.
  package var clientEncoding = ClientEncoding.utf8

  /// A session that has just been opened.
  package init(limits: Limits = Limits()) { self.limits = limits }

  /// Whether `receive` may be called.
  package var isAwaitingMessage: Bool {
    switch state {
    case .ready, .skipping, .copyIn: true
    default: false
    }
  }

  /// Whether the session receives COPY data.
  package var isInCopy: Bool {
    if case .copyIn = state { return true }
    return false
  }

  /// Handles a message.
  package mutating func receive(_ message: FrontendMessage) -> Step {
    switch state {
    case .ready: return receiveReady(message)
    case .skipping: return receiveSkipping(message)
    case .copyIn(let origin): return receiveCopy(message, origin)
    default: preconditionFailure("a message is not taken while \(state)")
    }
  }

  /// The connection cannot continue (invalid framing, shutdown, timeout). Tells the client if possible.
  package mutating func fatal(_ error: SQLError) -> Step {
    state = .ended
    return Step(replies: [.errorResponse(.fatal, error)], effect: .close)
  }

  /// `DEALLOCATE`: drops a named statement, or all if the name is nil.
  ///
  /// - Returns: the numbers to drop.
  package mutating func deallocate(_ name: String?) -> [Int] {
    if let name { return statements[name] == nil ? [] : releaseStatement(name) }
    return statements.keys.sorted().flatMap { releaseStatement($0.text) }
  }

  /// The number of the prepared statement with this name.
  package func statementNumber(_ name: String) -> Int? { statements[name]?.id }

  package var statementNames: [String] { statements.keys.map(\.text) }

  private mutating func receiveReady(_ message: FrontendMessage) -> Step {
    switch message {
    case .query(let sql): return receiveQuery(sql)
    case .parse(let parse): return receiveParse(parse)
    case .bind(let bind): return receiveBind(bind)
    case .run(let bind, let describes): return receiveRun(bind, describes: describes)
    case .describe(let object): return receiveDescribe(object)
    case .execute(let portal, let rowLimit): return receiveExecute(portal, rowLimit)
    case .close(let object): return receiveClose(object)
    case .sync:
      state = .syncing
      return Step(effect: .commit)
    case .flush: return Step(effect: .flush)
    case .terminate:
      state = .ended
      return Step(effect: .close)
    // Remaining messages of a failed COPY are ignored.
    case .copyData, .copyDone, .copyFail: return Step(effect: .awaitMessage)
    case .functionCall:
      state = .endingSimple
      let error = SQLError(.featureNotSupported, "function call messages are not supported", hint: "Use SELECT.")
      return Step(replies: [.errorResponse(.error, error)], effect: .abort)
    case .authenticationResponse:
      return fatal(SQLError(.protocolViolation, "invalid frontend message type 112"))
    case .malformed(let tag, let error):
      guard tag == FrontendMessage.Tag.query || tag == FrontendMessage.Tag.functionCall else {
        return failPipeline(error)
      }
      state = .endingSimple
      return Step(replies: [.errorResponse(.error, error)], effect: .abort)
    }
  }

  private mutating func receiveSkipping(_ message: FrontendMessage) -> Step {
    switch message {
    case .sync:
      // The failed transaction was rolled back, so there is nothing to commit.
      return becomeReady()
    case .terminate:
      state = .ended
      return Step(effect: .close)
    default: return Step(effect: .awaitMessage)
    }
  }

  /// Sends ReadyForQuery. Outside of a block, this closes all portals.
  mutating func becomeReady() -> Step {
    state = .ready
    if status == .inTransaction { return Step(replies: Self.readyInBlock, effect: .flush) }
    guard status == .idle else { return Step(replies: [.readyForQuery(status)], effect: .flush) }
    var dropped = releasePortal("")
    if !portals.named.isEmpty { dropped += portals.named.keys.sorted().flatMap { releasePortal($0.text) } }
    return Step(replies: Self.readyAndIdle, effect: .flush, dropped: dropped)
  }

  /// The most frequent replies need no array of their own.
  private static let readyAndIdle = [BackendMessage.readyForQuery(.idle)]
  private static let readyInBlock = [BackendMessage.readyForQuery(.inTransaction)]
  static let bindComplete = [BackendMessage.bindComplete]

  /// An error of the extended protocol: ignores messages until Sync.
  mutating func failPipeline(_ error: SQLError) -> Step {
    state = .abortingPipeline
    return Step(replies: [.errorResponse(.error, error)], effect: .abort)
  }

  /// Closes a portal, and its statement if nothing else uses it. Returns the numbers to drop.
  mutating func releasePortal(_ name: String) -> [Int] {
    guard let portal = portals.remove(name) else { return [] }
    let (statement, own) = (portal.statement, portal.progress == .suspended ? [portal.id] : [])
    guard closedStatements.contains(statement.id), !portals.use(statement) else { return own }
    closedStatements.remove(statement.id)
    return own + [statement.id]
  }

  /// Closes a statement by name. Portals made from it keep it alive.
  mutating func releaseStatement(_ name: String) -> [Int] {
    guard let statement = statements.removeValue(forKey: name) else { return [] }
    guard portals.use(statement) else { return [statement.id] }
    closedStatements.insert(statement.id)
    return []
  }

  /// A new number for a statement or portal, unique within the session.
  mutating func takeID() -> Int {
    defer { nextID += 1 }
    return nextID
  }
}
