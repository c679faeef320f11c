import EventLoop

/// A small HTTP/1.1 server for requests without a body.
///
/// Limits: 32 connections, of which a new one replaces the one silent for longest; a request head of 16 KiB, which must
/// arrive within 5 s; responses that are not read within 10 s end the connection.
@LoopActor
package final class HTTPServer {
  /// Limits, which tests lower.
  package struct Limits: Sendable {
    package var connections = 32
    /// From a request's first byte to the end of its head.
    package var headMilliseconds = 5_000
    /// From the start of a connection, or a response, to the next request.
    package var idleMilliseconds = 120_000
    /// For reading a response.
    package var answerMilliseconds = 10_000
    package init() {}
  }

  let limits: Limits
  let answer: @LoopActor (HTTPRequestHead) async -> HTTPResponse
  private var listener: TCPListener?
  private var connections: [ObjectIdentifier: HTTPConnection] = [:]
  private var timer: LoopTimer?

  /// Starts to listen.
  package init(
    host: String, port: Int, tls: TLSConfiguration? = nil, limits: Limits = Limits(),
    answer: @escaping @LoopActor (HTTPRequestHead) async -> HTTPResponse
  ) throws(NetworkError) {
    self.limits = limits
    self.answer = answer
    listener = try TCPListener(host: host, port: port, backlog: 64, tls: tls) { [weak self] connection in
      if let self { accept(connection) } else { connection.abort() }
    }
    let interval = max(10, min(1_000, limits.headMilliseconds / 4))
    timer = LoopTimer(everyMilliseconds: interval) { [weak self] in self?.sweep() }
  }

  /// The port it listens on.
  package var port: Int { listener?.port ?? 0 }

  /// Open connections.
  package var connectionCount: Int { connections.count }

  /// Ends all connections and stops listening.
  package func close() {
    listener?.close()
    listener = nil
    timer?.cancel()
    for connection in connections.values { connection.end() }
  }

  private func accept(_ connection: Connection) {
    guard listener != nil else { return connection.abort() }
    if connections.count >= limits.connections {
      connections.values.min { $0.lastHeard < $1.lastHeard }?.end()
    }
    let accepted = HTTPConnection(connection, self)
    connections[ObjectIdentifier(accepted)] = accepted
    accepted.start()
  }

  func remove(_ connection: HTTPConnection) { connections[ObjectIdentifier(connection)] = nil }

  private func sweep() {
    let now = Loop.now
    for connection in connections.values { connection.check(now) }
  }
}

/// One client of a `HTTPServer`.
@LoopActor
final class HTTPConnection {
  private let connection: Connection
  /// nil once the server has been closed and released.
  private weak var server: HTTPServer?
  private let limits: HTTPServer.Limits
  private var parser = HTTPRequestParser()
  private var isAnswering = false
  private var isEnding = false
  private(set) var lastHeard = Loop.now
  /// When the current, incomplete request head began.
  private var headSince: UInt64?
  /// When a response was written that the client has not fully read yet.
  private var answerSince: UInt64?

  init(_ connection: Connection, _ server: HTTPServer) {
    self.connection = connection
    self.server = server
    limits = server.limits
  }

  func start() {
    // A strong reference until the connection is closed.
    connection.onClose = { [self] _ in
      isEnding = true
      server?.remove(self)
    }
    connection.onDrain = { [self] in work() }
    connection.onBytes = { [self] bytes in
      guard !isEnding else { return }
      lastHeard = Loop.now
      parser.append(bytes)
      work()
      // Read nothing while a response is being made or not yet taken.
      if isAnswering || isFull { connection.pauseReading() }
    }
  }

  private var isFull: Bool { connection.queuedBytes > Connection.highWaterMarkBytes }

  /// Disconnects the client.
  func end() {
    isEnding = true
    connection.abort()
    server?.remove(self)
  }

  /// Answers the pending requests one by one.
  private func work() {
    guard !isAnswering, !isEnding, !isFull else { return }
    do throws(HTTPRequestError) {
      guard let head = try parser.next() else {
        headSince = parser.isInRequest ? headSince ?? Loop.now : nil
        connection.resumeReading()
        return
      }
      headSince = nil
      guard !head.hasBody else { return finish(HTTPResponse(413, "Requests must not have a body.")) }
      isAnswering = true
      LoopActor.start {
        let response = await self.server?.answer(head)
        self.isAnswering = false
        if let response { self.send(response, head) } else { self.end() }
      }
    } catch {
      finish(HTTPResponse(error.status, "Invalid request: \(error.reason)."))
    }
  }

  private func send(_ response: HTTPResponse, _ head: HTTPRequestHead) {
    guard !isEnding else { return }
    answerSince = Loop.now
    connection.write(response.bytes(keepsAlive: head.keepsAlive, omitsBody: head.method == "HEAD"))
    guard head.keepsAlive else {
      isEnding = true
      return connection.close()
    }
    work()
  }

  /// Sends a last response after an invalid request.
  private func finish(_ response: HTTPResponse) {
    isEnding = true
    connection.write(response.bytes(keepsAlive: false, omitsBody: false))
    connection.close()
  }

  func check(_ now: UInt64) {
    if connection.queuedBytes == 0 { answerSince = nil }
    guard !isEnding, !isAnswering else { return }
    func isOver(_ since: UInt64?, _ milliseconds: Int) -> Bool {
      since.map { now > $0 &+ UInt64(milliseconds) * 1_000_000 } ?? false
    }
    if isOver(answerSince, limits.answerMilliseconds) {
      end()
    } else if isOver(headSince, limits.headMilliseconds) {
      finish(HTTPResponse(408, "The request did not come in time."))
    } else if isOver(lastHeard, limits.idleMilliseconds) {
      end()
    }
  }
}
