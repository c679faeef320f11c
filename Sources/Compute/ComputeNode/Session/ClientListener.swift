import EventLoop
import PostgresWire
import SQLTypes

/// Accepts the clients of both protocols and keeps their sessions.
///
/// Bounds: at most `maximumSessions` sessions and `maximumNewcomers` connections that have not logged in yet; more are
/// refused with 53300.
@LoopActor
package final class ClientListener {
  /// The listener's settings.
  package struct Configuration: Sendable {
    /// The address to listen at.
    package var host: String
    /// The port; 0 lets the system choose.
    package var port: Int
    /// Maximum number of sessions.
    package var maximumSessions = 200
    /// The certificate for clients that ask for TLS; nil if TLS is not offered.
    package var tls: TLSConfiguration?
    /// Whether clients without TLS are refused.
    package var requiresTLS = false
    /// Maximum time from the connection to the end of authentication.
    package var authenticationTimeoutMilliseconds = 60_000
    /// How long a client may leave results unread before its connection is closed; 0 for no limit. TCP detects clients
    /// that are gone.
    package var stallTimeoutMilliseconds = 0
    /// Process IDs begin with it, so that they differ from those of other nodes.
    package var nodeNumber: UInt64 = 0
    /// Maximum sizes of messages.
    package var limits = FrontendDecoder.Limits()

    /// A configuration with the default limits.
    package init(host: String, port: Int, tls: TLSConfiguration? = nil) {
      self.host = host
      self.port = port
      self.tls = tls
    }
  }

  let configuration: Configuration
  let factory: any SessionBackendFactory
  /// Statistics of all sessions since the start.
  package let statistics = StatementStatistics()
  /// Gives roles that do not exist a stable salt, so that clients cannot tell them from others.
  let mockSecret = SecureRandom.bytes(32)
  private var listener: TCPListener?
  private var mysqlListener: TCPListener?
  /// All open connections.
  private var connections: [ObjectIdentifier: any ClientSession] = [:]
  /// Sessions that have sent the startup packet, by the process ID that cancel requests carry.
  private var sessions: [Int32: any ClientSession] = [:]
  private var lastProcessID: Int32 = 0
  private var isClosed = false
  var gate = LoginGate()
  /// Whether sessions end as soon as they are between transactions.
  private(set) var isDraining = false

  /// Starts to listen.
  package init(configuration: Configuration, factory: any SessionBackendFactory) throws(NetworkError) {
    self.configuration = configuration
    self.factory = factory
    listener = try TCPListener(host: configuration.host, port: configuration.port) { [weak self] connection in
      if let self { accept(PostgresSession(connection: connection, listener: self)) }
    }
  }

  /// Also listens for MySQL's clients.
  package func listenForMySQL(host: String, port: Int, factory: SessionFactory) throws(NetworkError) {
    let logins = MySQLLogins(factory)
    mysqlListener = try TCPListener(host: host, port: port) { [weak self] connection in
      if let self { accept(MySQLSession(connection: connection, listener: self, logins: logins)) }
    }
  }

  /// The port of MySQL's protocol; 0 if there is none.
  package var mysqlPort: Int { mysqlListener?.port ?? 0 }

  /// The port in use.
  package var port: Int { listener?.port ?? 0 }

  /// Number of sessions that have sent the startup packet.
  package var sessionCount: Int { sessions.count }

  /// Number of connections, including those that have not logged in yet.
  package var connectionCount: Int { connections.count }

  /// Accepts no new connections; existing sessions continue.
  package func stopAccepting() {
    listener?.close()
    listener = nil
    mysqlListener?.close()
    mysqlListener = nil
  }

  /// Stops listening, cancels all statements and ends every session with 57P01.
  package func close() {
    guard !isClosed else { return }
    isClosed = true
    listener?.close()
    mysqlListener?.close()
    for session in connections.values { session.terminate(Self.terminatedByCommand) }
  }

  static let terminatedByCommand = SQLError(
    .adminShutdown, "terminating connection due to administrator command")

  func drain() {
    isDraining = true
    stopAccepting()
    for session in sessions.values { session.endIfDrained() }
  }

  /// Maximum number of connections that have not logged in yet.
  private static let maximumNewcomers = 1000

  /// The error for a client beyond the limit.
  static let tooManyClients = SQLError(.tooManyConnections, "sorry, too many clients already")

  private func accept(_ session: any ClientSession) {
    guard !isClosed else { return session.connection.abort(nil) }
    guard connections.count - sessions.count < Self.maximumNewcomers else {
      return session.terminate(Self.tooManyClients)
    }
    connections[ObjectIdentifier(session)] = session
    session.start()
  }

  func nextProcessID() -> Int32 {
    repeat {
      lastProcessID = Int32(configuration.nodeNumber % 2000) * 1_000_000 + lastProcessID % 1_000_000 % 999_999 + 1
    } while sessions[lastProcessID] != nil
    return lastProcessID
  }

  /// Counts a connection that has its process ID as a session; false if there are too many.
  func admit(_ session: any ClientSession) -> Bool {
    guard sessions.count < configuration.maximumSessions else { return false }
    sessions[session.processID] = session
    return true
  }

  /// Handles a cancel request. Does nothing unless process ID and key match.
  func cancel(processID: Int32, secretKey: Int32) {
    guard let session = sessions[processID] as? PostgresSession, session.secretKey == secretKey else { return }
    session.cancelStatement()
  }

  /// The session has ended.
  func remove(_ session: any ClientSession) {
    connections[ObjectIdentifier(session)] = nil
    if sessions[session.processID] === session { sessions[session.processID] = nil }
  }
}
