import ClientConnections
import EventLoop
import Execution
import MySQLValues
import MySQLWire
import Passwords
import SQLTypes
import SessionModel

/// The connection of one of MySQL's clients. One command runs at a time: in a task, unless it takes the short path.
///
/// Bounds: as in `PostgresSession`.
@LoopActor
package final class MySQLSession: ClientSession {

  package let connection: Connection
  package let listener: ClientListener
  let logins: MySQLLogins
  package var processID: Int32 = 0
  /// Printable, because clients take it for a text.
  let nonce = SecureRandom.bytes(20).map { 33 + $0 % 94 }
  var stream = PacketStream()
  var capabilities: Capabilities = []
  var backend: MySQLBackend?
  var statements: [Int: Prepared] = [:]
  var lastStatement = 0
  /// Where the rows of the running statement go.
  var destination = Destination.text
  /// nil until the running statement has a result.
  var format: RowFormat?
  var fields = MySQLFields()

  private(set) var isGone = false
  private var isBusy = false
  private var isReadingPaused = false
  private var idleTimer: LoopTimer?
  private var waiter: UnsafeContinuation<Void, Never>?

  static let gone = SQLError(.adminShutdown, "the client has gone")

  init(connection: Connection, listener: ClientListener, logins: MySQLLogins) {
    self.connection = connection
    self.listener = listener
    self.logins = logins
  }

  package func start() {
    connection.onBytes = { [unowned self] in received($0) }
    connection.onDrain = { [unowned self] in wake() }
    // A strong reference: the session lives until the connection has closed.
    connection.onClose = { [self] _ in end() }
    let timer = LoopTimer(afterMilliseconds: listener.configuration.authenticationTimeoutMilliseconds) { [weak self] in
      self?.terminate(SQLError(mysql: 1043, "Bad handshake: the login has taken too long"))
    }
    work { [self] in
      do throws(SQLError) { try await greet() } catch { terminate(error) }
      timer.cancel()
    }
  }

  private func received(_ bytes: UnsafeRawBufferPointer) {
    guard !isGone else { return }
    stream.append(bytes)
    if isBusy || hasUnreadOutput, stream.inputBytes > ClientLimits.readAheadBytes, !isReadingPaused {
      isReadingPaused = true
      connection.pauseReading()
    }
    wake()
  }

  /// Lets the command go on that waits for the client, or starts the next one.
  private func wake() {
    waiter.take()?.resume()
    guard !isBusy else { return }
    if isGone {
      backend.take()?.close()
      return listener.remove(self)
    }
    // A client that sends commands without reading the answers must not fill the memory.
    guard !hasUnreadOutput else { return }
    do {
      guard let message = try stream.next() else { return resumeReading() }
      idleTimer.take()?.cancel()
      isBusy = true
      begin(message)
    } catch {
      terminate(error, isAnswer: true)
    }
  }

  func work(_ body: @escaping @LoopActor @Sendable () async -> Void) {
    isBusy = true
    LoopActor.start { [self] in
      await body()
      commandEnded()
    }
  }

  func commandEnded() {
    flush()
    isBusy = false
    backend?.session.commitProgress = .notSent
    if let seconds = backend?.variables.idleSeconds, !isGone { endWhenIdle(seconds: seconds) }
    endIfDrained()
    wake()
  }

  private func endWhenIdle(seconds: Int) {
    idleTimer = LoopTimer(afterMilliseconds: seconds * 1000) { [weak self] in
      guard let self else { return }
      // The client may still be reading a result, or sending a long command.
      if connection.queuedBytes + stream.inputBytes > 0 { endWhenIdle(seconds: seconds) } else { end() }
    }
  }

  // MARK: Input and output

  private var hasUnreadOutput: Bool { connection.queuedBytes > Connection.highWaterMarkBytes }

  private func resumeReading() {
    guard isReadingPaused else { return }
    isReadingPaused = false
    connection.resumeReading()
  }

  func flush() {
    if stream.outputBytes > 0, !isGone { connection.write(stream.takeOutput()) }
  }

  /// The client's next message within a command.
  func receive() async throws(SQLError) -> [UInt8] {
    flush()
    while !isGone {
      resumeReading()
      do {
        if let message = try stream.next() { return message }
        if !isReadingPaused { await withUnsafeContinuation { waiter = $0 } }
      } catch {
        terminate(error)
      }
    }
    throw Self.gone
  }

  /// Sends pending output if it is much, and waits until the client has read most of it: at most `net_write_timeout`.
  func drain() async throws(SQLError) {
    if stream.outputBytes >= ClientLimits.flushBytes { flush() }
    if hasUnreadOutput, let seconds = backend?.variables.seconds("net_write_timeout") {
      let timer = LoopTimer(afterMilliseconds: seconds * 1000) { [connection] in
        connection.abort(.timedOut("client \(connection.peerAddress) to read its results"))
      }
      while hasUnreadOutput, !isGone { await withUnsafeContinuation { waiter = $0 } }
      timer.cancel()
    }
    guard !isGone, connection.isOpen else { throw Self.gone }
  }

  func end() {
    flush()
    isGone = true
    idleTimer.take()?.cancel()
    cancelStatement()
    connection.close()
    wake()
  }

  // MARK: ClientSession

  package var isBetweenTransactions: Bool { !isBusy && backend?.session.isInTransaction == false }
  var user: String? { backend?.session.state.login.name }

  package func terminate(_ error: SQLError) { terminate(error, isAnswer: isBusy || backend == nil) }

  private func terminate(_ error: SQLError, isAnswer: Bool) {
    guard !isGone else { return }
    if !isAnswer { stream.restartNumbers() }
    stream.send(MySQLError(backend?.session.commitProgress.terminationError(error) ?? error))
    end()
  }

  package func cancelStatement() { backend?.cancel() }
  package func report(_ notice: SQLNotice) {
    backend?.warn(
      notice.fields, level: notice.severity == .error ? "Error" : notice.severity == .warning ? "Warning" : "Note")
  }
  package func reportSetting(name: String, value: String) {}
  package func deallocatePreparedStatement(named name: String?) -> Bool { false }
}
