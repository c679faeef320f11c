import ChangeStreams
import ClientConnections
import EventLoop
import Execution
import Passwords
import PostgresWire
import PreparedStatements
import SQLTypes
import SessionModel

/// One client's connection: decodes messages, lets the state machines decide, and carries out their effects with the
/// backend.
///
/// One task per connection runs `run()`. It only suspends at explicit waits; callbacks of the connection just store
/// bytes and wake it.
///
/// Bounds: while a statement runs, at most `readAheadBytes` are read ahead. When the connection's write buffer reaches
/// its high-water mark, no more rows are fetched.
@LoopActor
final class PostgresSession: ClientSession {
  let connection: Connection
  /// A strong reference until the session ends, because a session may outlive other references to its listener.
  let listener: ClientListener
  let logins: PostgresLogins
  private(set) var processID: Int32 = 0
  let secretKey = SecureRandom.int32()
  var cancelKey: Int32? { secretKey }
  var decoder: FrontendDecoder
  var output = MessageWriter()
  var machine = SessionMachine()
  var backend: (any SessionBackend)?
  var isBetweenTransactions = false
  /// Statements and cursors by the machine's numbers.
  var statements: [Int: any ParsedStatement] = [:]
  var cursors: [Int: RowCursor] = [:]
  var simpleStatements: [StatementText] = []
  /// The only one of them, if it has not had to be parsed.
  var knownStatement: (any ParsedStatement)?
  /// What the client's password was checked against.
  var checkedVerifier: String?
  var pipeline = Pipeline()
  var copy: CopyInProgress?
  /// Set if the client has asked for a replication connection.
  var replication: ReplicationSession?
  /// The connection has ended or is about to: nothing more is done for the client.
  private(set) var isGone = false
  private var terminationError: SQLError?
  private var authenticationTimer: LoopTimer?
  private var inputWaiter: UnsafeContinuation<Void, Never>?
  private var drainWaiter: UnsafeContinuation<Void, Never>?
  private var isReadingPaused = false
  /// What the machine wants done next.
  var nextStep: SessionMachine.Step?
  /// That of the machine's `conversionContext`.
  var conversionVersion: UInt64 = 0
  /// Whether a statement runs without the task.
  var isRunningShort: Bool { shortRun?.startedAt != nil }
  var shortRun: ShortRun?
  /// Whether messages may be handled without the task: the client is authenticated.
  var isServing = false
  /// Where the task has to go on, after messages were handled without it.
  private var halt: Halt?
  private var idleTimer: LoopTimer?

  init(connection: Connection, listener: ClientListener, logins: PostgresLogins) {
    self.connection = connection
    self.listener = listener
    self.logins = logins
    decoder = FrontendDecoder(limits: logins.limits)
  }

  /// Starts to serve the connection.
  func start() {
    // These retain the session until the connection has closed.
    connection.onBytes = { [self] in received($0) }
    connection.onDrain = { [self] in wakeDrainWaiter() }
    connection.onClose = { [self] _ in closed() }
    authenticationTimer = LoopTimer(
      afterMilliseconds: listener.configuration.authenticationTimeoutMilliseconds
    ) { [self] in
      terminate(SQLError(.queryCanceled, "canceling authentication due to timeout"))
    }
    LoopActor.start { await self.run() }
  }

  private func run() async {
    if await startUp() {
      authenticationTimer?.cancel()
      authenticationTimer = nil
      await serve()
    }
    authenticationTimer?.cancel()
    releaseAll()
    flush()
    connection.close()
    listener.remove(self)
  }

  /// Releases everything that the session holds.
  private func releaseAll() {
    for (_, cursor) in cursors.sorted(by: { $0.key < $1.key }) { cursor.close() }
    cursors = [:]
    copy?.sink.fail()
    copy = nil
    (statements, replication) = ([:], nil)
    backend?.close()
    backend = nil
  }

  // MARK: The connection's callbacks

  private func received(_ bytes: UnsafeRawBufferPointer) {
    guard !isGone else { return }
    decoder.append(bytes)
    if inputWaiter != nil, !isRunningShort {
      // An idle session's timeout starts anew with each message, which the task sees to.
      if isServing, idleTimer == nil, !isReadingPaused {
        resume(at: proceed())
      } else {
        wakeInputWaiter()
      }
    } else if decoder.bufferedBytes > ClientLimits.readAheadBytes, !isReadingPaused {
      isReadingPaused = true
      connection.pauseReading()
    }
  }

  private func closed() {
    isGone = true
    backend?.cancel()
    wakeAll()
  }

  private func wakeAll() {
    wakeInputWaiter()
    wakeDrainWaiter()
  }

  private func wakeInputWaiter() {
    guard let waiter = inputWaiter else { return }
    inputWaiter = nil
    waiter.resume()
  }

  /// Goes on after messages were handled: the task rests on if there is nothing for it to do.
  func resume(at halt: Halt) {
    switch halt {
    case .waiting:
      if isRunningShort { return }
      flush()
      if !isReadingPaused, !hasUnreadOutput, backend?.idleLimit == nil { return }
    // What is written already leaves together with the effect's answer.
    case .effect: break
    case .unread, .end: flush()
    }
    self.halt = halt
    wakeInputWaiter()
  }

  func takeHalt() -> Halt? {
    defer { halt = nil }
    return halt
  }

  private func wakeDrainWaiter() {
    guard let waiter = drainWaiter else { return }
    drainWaiter = nil
    waiter.resume()
  }

  // MARK: From the listener

  /// Ends the session from outside: cancels its statement and tells the client.
  func terminate(_ error: SQLError) {
    guard !isGone else { return }
    isGone = true
    // The client reads this if it is idle or waits for an answer, but not in the middle of a row or a handshake.
    output.append(.errorResponse(.fatal, backend?.commitProgress.terminationError(error) ?? error))
    flush()
    backend?.cancel()
    connection.close()
    wakeAll()
  }

  /// Handles a cancel request for this session.
  func cancelStatement() {
    guard !isGone else { return }
    backend?.cancel()
  }

  /// Obtains a process ID; false if there are too many sessions.
  func admit() -> Bool {
    processID = listener.nextProcessID()
    return listener.admit(self)
  }

  // MARK: Input and output

  /// Sends pending output, then waits for input; false if there will be none.
  func waitForInput() async -> Bool {
    guard !isGone else { return false }
    flush()
    let before = decoder.bufferedBytes
    // A client that sends commands without reading the answers must not fill the memory.
    guard await drain() else { return false }
    resumeReading()
    // Meanwhile a query may have ended, and input may have come.
    if halt == nil, decoder.bufferedBytes == before || isRunningShort {
      idleTimer = isRunningShort ? nil : makeIdleTimer()
      await withUnsafeContinuation { inputWaiter = $0 }
      idleTimer?.cancel()
      idleTimer = nil
    }
    return !isGone
  }

  func resumeReading() {
    guard isReadingPaused else { return }
    isReadingPaused = false
    connection.resumeReading()
  }

  /// Ends a session that is silent for longer than its settings allow. COPY data has no time limit.
  private func makeIdleTimer() -> LoopTimer? {
    guard copy == nil, let limit = backend?.idleLimit else { return nil }
    return LoopTimer(afterMilliseconds: limit.milliseconds) { [self] in terminate(limit.error) }
  }

  /// Passes pending output to the connection.
  func flush() {
    guard output.count > 0 else { return }
    output.drain { connection.write($0) }
  }

  /// Whether `drain` would wait, or find that the connection has ended.
  var hasUnreadOutput: Bool { !connection.isOpen || connection.queuedBytes > Connection.highWaterMarkBytes }

  /// Waits until the client has read most of the output; false if it does not.
  func drain() async -> Bool {
    // An aborted connection accepts output without sending it. Its end is reported only in a later turn of the loop.
    guard !isGone, connection.isOpen else { return false }
    guard connection.queuedBytes > Connection.highWaterMarkBytes else { return true }
    let limit = listener.configuration.stallTimeoutMilliseconds
    let timer =
      limit > 0
      ? LoopTimer(afterMilliseconds: limit) { [self] in
        connection.abort(.timedOut("client \(connection.peerAddress) to read its results"))
      } : nil
    await withUnsafeContinuation { drainWaiter = $0 }
    timer?.cancel()
    return !isGone && connection.isOpen
  }

  /// Whether to call `flushAndDrain` before writing more.
  var isOutputFull: Bool { output.count >= ClientLimits.flushBytes }

  /// Sends pending output; false if the client does not read it.
  func flushAndDrain() async -> Bool {
    flush()
    return await drain()
  }

  // MARK: SessionClient

  func report(_ notice: SQLNotice) {
    output.append(.noticeResponse(notice))
    flushIfIdle()
  }

  func notify(_ channel: String, payload: String, from processID: Int32) {
    guard connection.queuedBytes + output.count < 64 << 20 else {
      return connection.abort(.timedOut("client \(connection.peerAddress) to read its notifications"))
    }
    output.append(.notification(processID: processID, channel: channel, payload: payload))
    flushIfIdle()
  }

  func reportSetting(name: String, value: String) {
    if name == "client_encoding", let encoding = try? ClientEncoding(named: value) {
      decoder.encoding = encoding
      machine.clientEncoding = encoding
      output.encoding = encoding
    }
    output.append(.parameterStatus(name: name, value: value))
    flushIfIdle()
  }

  func deallocatePreparedStatement(named name: String?) -> Bool {
    let isThere = name.map { machine.statementNumber($0) != nil } ?? true
    for id in machine.deallocate(name) { statements[id] = nil }
    return isThere
  }

  var preparedStatementNames: [String] { machine.statementNames.filter { !$0.isEmpty } }

  func preparedStatement(named name: String) -> (any ParsedStatement)? {
    machine.statementNumber(name).flatMap { statements[$0] }
  }

  /// While the session waits for input, notices would otherwise stay in the buffer until the client's next message.
  private func flushIfIdle() {
    if inputWaiter != nil { flush() }
  }
}
