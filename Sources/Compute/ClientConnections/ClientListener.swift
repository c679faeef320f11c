import EventLoop
import Execution
import PreparedStatements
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
    /// nil: the node has one loop.
    package var sharing: (any ClientSharing)?

    /// A configuration with the default limits.
    package init(host: String, port: Int, tls: TLSConfiguration? = nil) {
      self.host = host
      self.port = port
      self.tls = tls
    }
  }

  package let configuration: Configuration
  /// Statistics of all sessions since the start.
  package let statistics = StatementStatistics()
  /// One for each protocol.
  private var listeners: [TCPListener] = []
  private var sessionMakers: [MakeSession] = []
  /// All open connections.
  private var connections: [ObjectIdentifier: any ClientSession] = [:]
  /// Sessions that have sent the startup packet, by the process ID that cancel requests carry.
  private var sessions: [Int32: any ClientSession] = [:]
  private var lastProcessID: Int32 = 0
  private var isClosed = false
  private var (acceptedCount, refusedCount, peakSessionCount) = (0, 0, 0)
  package var gate = LoginGate()
  /// Whether sessions end as soon as they are between transactions.
  package private(set) var isDraining = false
  package var isAccepting: Bool { !isClosed && !isDraining }

  /// Makes the session of a new connection.
  package typealias MakeSession = @LoopActor (Connection, ClientListener) -> any ClientSession

  /// Starts to listen at the configured address.
  package init(configuration: Configuration, makeSession: @escaping MakeSession) throws(NetworkError) {
    self.configuration = configuration
    _ = try listen(host: configuration.host, port: configuration.port, makeSession: makeSession)
  }

  /// Listens for the clients of one more protocol. Returns the port in use.
  package func listen(host: String, port: Int, makeSession: @escaping MakeSession) throws(NetworkError) -> Int {
    let (number, sharing) = (sessionMakers.count, configuration.sharing)
    if sharing?.listens != false {
      listeners.append(
        try TCPListener(host: host, port: port) { [weak self] connection in
          if sharing?.handOver(connection, protocolNumber: number) != true {
            self?.adopt(connection, protocolNumber: number)
          }
        })
    }
    sessionMakers.append(makeSession)
    return listeners.last?.port ?? port
  }

  /// Serves a new client. Protocols are numbered in the order of `listen`.
  package func adopt(_ connection: Connection, protocolNumber: Int) {
    guard sessionMakers.indices.contains(protocolNumber) else { return connection.abort() }
    accept(sessionMakers[protocolNumber](connection, self))
  }

  /// The port in use at the configured address.
  package var port: Int { listeners.first?.port ?? (configuration.sharing?.listens == false ? configuration.port : 0) }

  /// Number of sessions that have sent the startup packet.
  package var sessionCount: Int { sessions.count }

  /// Number of connections, including those that have not logged in yet.
  package var connectionCount: Int { connections.count }

  /// The counters of MySQL's SHOW STATUS. The peak is that of the whole node, as this loop has seen it.
  package var status: [String: UInt64] {
    let own = [
      "Connections": acceptedCount, "Connection_errors_max_connections": refusedCount,
      "Max_used_connections": peakSessionCount,
    ]
    return statistics.status.byName.merging(own.mapValues { UInt64($0) }) { $1 }
  }

  /// Accepts no new connections; existing sessions continue.
  package func stopAccepting() {
    for listener in listeners { listener.close() }
    listeners = []
  }

  /// Stops listening, cancels all statements and ends every session with 57P01.
  package func close() {
    guard !isClosed else { return }
    isClosed = true
    for listener in listeners { listener.close() }
    for session in connections.values { session.terminate(Self.terminatedByCommand) }
  }

  static let terminatedByCommand = SQLError(
    .adminShutdown, "terminating connection due to administrator command")

  package func drain() {
    isDraining = true
    stopAccepting()
    for session in sessions.values { session.endIfDrained() }
  }

  /// Maximum number of connections that have not logged in yet.
  private static let maximumNewcomers = 1000

  /// The error for a client beyond the limit.
  package static let tooManyClients = SQLError(.tooManyConnections, "sorry, too many clients already")

  private func accept(_ session: any ClientSession) {
    guard !isClosed else { return session.connection.abort(nil) }
    acceptedCount += 1
    guard connections.count - sessions.count < Self.maximumNewcomers else {
      return session.terminate(Self.tooManyClients)
    }
    connections[ObjectIdentifier(session)] = session
    publishCounts()
    session.start()
  }

  package func nextProcessID() -> Int32 {
    repeat {
      lastProcessID = Int32(configuration.nodeNumber % 2000) * 1_000_000 + lastProcessID % 1_000_000 % 999_999 + 1
    } while sessions[lastProcessID] != nil
    return lastProcessID
  }

  /// Counts a connection that has its process ID as a session; false if there are too many.
  package func admit(_ session: any ClientSession) -> Bool {
    // Counted first, so that two loops cannot both take the last place.
    sessions[session.processID] = session
    publishCounts()
    let count = configuration.sharing?.sessionCount ?? sessions.count
    if count <= configuration.maximumSessions {
      peakSessionCount = max(peakSessionCount, count)
      return true
    }
    refusedCount += 1
    sessions[session.processID] = nil
    publishCounts()
    return false
  }

  /// Handles a cancel request. Does nothing unless process ID and key match.
  package func cancel(processID: Int32, secretKey: Int32) async {
    guard let session = sessions[processID] else {
      return await configuration.sharing?.cancelElsewhere(processID: processID, key: secretKey) ?? ()
    }
    if session.cancelKey == secretKey { session.cancelStatement() }
  }

  private func publishCounts() {
    configuration.sharing?.publish(connections: connections.count, sessions: sessions.count)
  }

  /// The session has ended.
  package func remove(_ session: any ClientSession) {
    connections[ObjectIdentifier(session)] = nil
    if sessions[session.processID] === session { sessions[session.processID] = nil }
    publishCounts()
  }
}
