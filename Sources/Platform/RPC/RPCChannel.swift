import EventLoop
import SwiftProtobuf
import WireFormat

/// A call under way, in callback form.
@LoopActor
package struct RPCCall: Sendable {
  let call: ClientCall

  /// Cancels the call; the completion gets CANCELLED, unless the call has ended.
  package func cancel() {
    call.stop(RPCError(.cancelled, "cancelled"))
  }
}

/// A client of one server. It connects at the first call, and again after the connection has ended. Once connected, it
/// stays alive until `close()` or the end of the connection.
///
/// Calls wait while a connection is being made. If that fails, they fail with UNAVAILABLE, and so do calls made before
/// the next attempt is due.
@LoopActor
package final class RPCChannel {
  private enum State {
    case idle
    case connecting
    case ready(HTTP2Session)
    /// The last attempt failed; the next one may start at the given time.
    case backingOff(until: UInt64, NetworkError)
    case closed
  }

  /// The server's host, as given.
  package let host: String
  /// The server's port.
  package let port: Int
  let options: RPCOptions
  private let tls: TLSConfiguration?
  private let requestHeaders: HeaderBlock
  private var headersByPath: [String: HeaderBlock] = [:]
  private var state = State.idle
  private var failedAttempts = 0
  package private(set) var pendingCalls = 0
  private var waiting: [ClientCall] = []

  /// Makes a channel that is not connected yet.
  package init(host: String, port: Int, tls: TLSConfiguration? = nil, options: RPCOptions = RPCOptions()) {
    self.host = host
    self.port = port
    self.options = options
    self.tls = tls.map { tls in
      var tls = tls
      if tls.alpn.isEmpty { tls.alpn = ["h2"] }
      return tls
    }
    var headers = HeaderBlock()
    headers.add(":method", "POST")
    headers.add(":scheme", tls == nil ? "http" : "https")
    headers.add(":authority", "\(tls?.serverName ?? (host.contains(":") ? "[\(host)]" : host)):\(port)")
    headers.add("te", "trailers")
    headers.add("content-type", "application/grpc")
    headers.add("user-agent", "kunlog")
    // Not in HPACK's table, where it could be guessed bit by bit.
    if let token = tls?.token { headers.add("authorization", "Bearer \(token)", isIndexed: false) }
    for (name, value) in options.metadata.sorted(by: <) { headers.add(name, value) }
    requestHeaders = headers
  }

  /// Whether a connection is established.
  package var isConnected: Bool {
    if case .ready = state { return true }
    return false
  }

  /// When the server last sent something, on the loop's clock; 0 without a connection.
  package var lastReceived: UInt64 { if case .ready(let session) = state { session.lastReceived } else { 0 } }

  /// Closes the connection; open and later calls fail with UNAVAILABLE.
  package func close() {
    let previous = state
    state = .closed
    if case .ready(let session) = previous { session.connection.abort(.closed) }
    failWaiting(RPCError(.unavailable, "the channel is closed"))
  }

  // MARK: Calls

  /// Starts a call whose callbacks are set. It completes later, even if it cannot be started.
  func start(_ call: ClientCall) {
    guard pendingCalls < options.maximumPendingCalls else {
      failLater(call, RPCError(.resourceExhausted, "\(pendingCalls) calls are open to \(host):\(port)"))
      return
    }
    pendingCalls += 1
    call.onRelease = { [self] in pendingCalls -= 1 }
    switch state {
    case .closed: failLater(call, RPCError(.unavailable, "the channel is closed"))
    case .ready(let session): open(call, session)
    case .connecting: waiting.append(call)
    case .idle:
      waiting.append(call)
      connect()
    case .backingOff(let until, let error):
      guard Loop.now >= until else {
        failLater(call, RPCError(.unavailable, "\(error)"))
        return
      }
      waiting.append(call)
      connect()
    }
  }

  private func failLater(_ call: ClientCall, _ error: RPCError) {
    LoopActor.post { call.complete(error.unsent) }
  }

  private func open(_ call: ClientCall, _ session: HTTP2Session) {
    guard !call.isComplete else { return }
    var headers = headers(call.path)
    call.addHeaders(to: &headers)
    if !session.open(call, headers) { failLater(call, RPCError(.unavailable, "\(host):\(port) accepts no new calls")) }
  }

  private func headers(_ path: String) -> HeaderBlock {
    if let known = headersByPath[path] { return known }
    var headers = requestHeaders
    // Pseudo-headers come first.
    headers.insertPath(path)
    headersByPath[path] = headers
    return headers
  }

  // MARK: Connection

  private func connect() {
    state = .connecting
    Connection.connect(
      host: host, port: port, tls: tls, addressee: options.addressee,
      timeoutMilliseconds: RoundTrip.extend(options.connectTimeoutMilliseconds)
    ) {
      [self] result in
      switch result {
      case .success(let connection): connected(connection)
      case .failure(let error): connectFailed(error)
      }
    }
  }

  private func connected(_ connection: Connection) {
    guard case .connecting = state else {
      connection.abort()
      return
    }
    guard tls == nil || connection.negotiatedProtocol == "h2" else {
      connection.abort()
      connectFailed(.tls("\(host):\(port) does not speak HTTP/2"))
      return
    }
    let session = HTTP2Session(connection, .client, options)
    failedAttempts = 0
    state = .ready(session)
    session.onGoingAway = { [self, unowned session] in leave(session) }
    session.onClosed = { [self, unowned session] _ in leave(session) }
    let calls = waiting
    waiting = []
    for call in calls { open(call, session) }
  }

  /// The next call makes a new connection; calls on the old one may finish there.
  private func leave(_ session: HTTP2Session) {
    guard case .ready(let current) = state, current === session else { return }
    state = .idle
  }

  private func connectFailed(_ error: NetworkError) {
    if case .closed = state { return }
    failedAttempts += 1
    let factor = 1 << min(failedAttempts - 1, 10)
    let delay = min(options.initialBackoffMilliseconds * factor, options.maximumBackoffMilliseconds)
    let jittered = Double(delay) * Double.random(in: 0.8...1.2)
    state = .backingOff(until: Loop.now &+ UInt64(jittered * 1_000_000), error)
    failWaiting(RPCError(.unavailable, "\(error)"))
  }

  private func failWaiting(_ error: RPCError) {
    let calls = waiting
    waiting = []
    for call in calls { call.complete(error.unsent) }
  }
}

// MARK: - Kinds of calls

extension RPCChannel {
  /// Calls a unary method. Cancelled with the task.
  package func unary<Request, Response>(
    _ method: RPCMethod<Request, Response>, _ request: Request, timeoutMilliseconds: Int?, metadata: RPCMetadata = []
  ) async throws(RPCError) -> Response {
    let handle = CallHandle()
    let result = await withTaskCancellationHandler {
      await withUnsafeContinuation { (continuation: UnsafeContinuation<Result<Response, RPCError>, Never>) in
        guard !Task.isCancelled else {
          continuation.resume(returning: .failure(RPCError(.cancelled, "cancelled")))
          return
        }
        handle.call = unary(method, request, timeoutMilliseconds: timeoutMilliseconds, metadata: metadata) {
          continuation.resume(returning: $0)
        }
      }
    } onCancel: {
      LoopActor.post { handle.call?.cancel() }
    }
    return try result.get()
  }

  /// Calls a unary method in callback form, without a task. `then` is called once, later.
  @discardableResult
  package func unary<Request, Response>(
    _ method: RPCMethod<Request, Response>, _ request: Request, timeoutMilliseconds: Int?, metadata: RPCMetadata = [],
    then: @escaping @LoopActor (Result<Response, RPCError>) -> Void
  ) -> RPCCall {
    let call = ClientCall(
      path: method.path, metadata: metadata, timeoutMilliseconds: timeoutMilliseconds, options: options)
    expectAnswer(of: call, decode: { bytes throws(RPCError) in try decodeMessage(Response.self, bytes) }, then: then)
    send(request, call)
    return RPCCall(call: call)
  }

  /// The same for a caller that codes both messages itself. `write` must not send anything.
  @discardableResult
  package func unary<Request, Response, Decoded>(
    _ method: RPCMethod<Request, Response>, fields write: (inout FieldWriter) -> Void, timeoutMilliseconds: Int?,
    decode: @escaping Decode<Decoded>, then: @escaping @LoopActor (Result<Decoded, RPCError>) -> Void
  ) -> RPCCall {
    let call = ClientCall(path: method.path, metadata: [], timeoutMilliseconds: timeoutMilliseconds, options: options)
    expectAnswer(of: call, decode: decode, then: then)
    send(on: call) { () throws(RPCError) in try call.frame(writing: write) }
    return RPCCall(call: call)
  }

  private func expectAnswer<Response>(
    of call: ClientCall, decode: @escaping Decode<Response>,
    then: @escaping @LoopActor (Result<Response, RPCError>) -> Void
  ) {
    let answer = UnaryAnswer<Response>()
    call.onMessage = { bytes throws(RPCError) in
      guard answer.message == nil else {
        throw RPCError(.unimplemented, "more than one response message of a unary method")
      }
      answer.message = try decode(bytes)
    }
    call.onComplete = { error in
      if let error {
        then(.failure(error))
      } else if let message = answer.message {
        then(.success(message))
      } else {
        then(.failure(RPCError(.unimplemented, "no response message of a unary method")))
      }
    }
  }

  /// Calls a server-streaming method.
  package func serverStream<Request, Response>(
    _ method: RPCMethod<Request, Response>, _ request: Request, timeoutMilliseconds: Int? = nil,
    metadata: RPCMetadata = []
  ) -> RPCReader<Response> {
    serverStream(method, request, timeoutMilliseconds: timeoutMilliseconds, metadata: metadata) {
      (bytes) throws(RPCError) in try decodeMessage(Response.self, bytes)
    }
  }

  /// The same for a caller that decodes the responses itself.
  package func serverStream<Request, Response, Decoded>(
    _ method: RPCMethod<Request, Response>, _ request: Request, timeoutMilliseconds: Int? = nil,
    metadata: RPCMetadata = [], decode: @escaping Decode<Decoded>
  ) -> RPCReader<Decoded> {
    let call = ClientCall(
      path: method.path, metadata: metadata, timeoutMilliseconds: timeoutMilliseconds, options: options)
    let reader = makeReader(call, decode)
    send(request, call)
    return reader
  }

  /// Calls a bidirectional streaming method. The call ends when the reader ends or is cancelled.
  package func bidirectional<Request, Response>(
    _ method: RPCMethod<Request, Response>, timeoutMilliseconds: Int? = nil, metadata: RPCMetadata = []
  ) -> (RPCWriter<Request>, RPCReader<Response>) {
    bidirectional(method, timeoutMilliseconds: timeoutMilliseconds, metadata: metadata) { (bytes) throws(RPCError) in
      try decodeMessage(Response.self, bytes)
    }
  }

  /// The same for a caller that decodes the responses itself.
  package func bidirectional<Request, Response, Decoded>(
    _ method: RPCMethod<Request, Response>, timeoutMilliseconds: Int? = nil, metadata: RPCMetadata = [],
    decode: @escaping Decode<Decoded>
  ) -> (RPCWriter<Request>, RPCReader<Decoded>) {
    let call = ClientCall(
      path: method.path, metadata: metadata, timeoutMilliseconds: timeoutMilliseconds, options: options)
    let reader = makeReader(call, decode)
    let writer = RPCWriter<Request>(call)
    start(call)
    return (writer, reader)
  }

  /// Opens a stream that delivers messages as bytes, for callers that read a few fields of very many. The bytes are
  /// valid only during the call, and count as consumed after it.
  /// - Parameter keepsOpen: does not end this side after the request, as bidirectional methods need.
  package func byteStream<Request, Response>(
    _ method: RPCMethod<Request, Response>, _ request: Request, keepsOpen: Bool = false,
    onMessage: @escaping @LoopActor (UnsafeRawBufferPointer) -> Void, onEnd: @escaping @LoopActor (RPCError?) -> Void
  ) -> RPCCall {
    let call = ClientCall(path: method.path, metadata: [], timeoutMilliseconds: nil, options: options)
    call.onMessage = { bytes throws(RPCError) in onMessage(bytes) }
    call.onComplete = onEnd
    do throws(RPCError) {
      call.enqueue(try FramedBytes.encode(request, maximumBytes: options.maximumMessageBytes))
      if !keepsOpen { call.finishOutbound() }
      start(call)
    } catch {
      failLater(call, error)
    }
    return RPCCall(call: call)
  }

  private func send(_ request: some Message, _ call: ClientCall) {
    send(on: call) { () throws(RPCError) in try FramedBytes.encode(request, maximumBytes: options.maximumMessageBytes) }
  }

  private func send(on call: ClientCall, _ makeFrame: () throws(RPCError) -> [UInt8]) {
    do throws(RPCError) {
      call.enqueue(try makeFrame())
      call.finishOutbound()
      start(call)
    } catch {
      failLater(call, error)
    }
  }

  /// The bytes are valid only during the call.
  package typealias Decode<Decoded> = (UnsafeRawBufferPointer) throws(RPCError) -> Decoded

  private func makeReader<Response>(_ call: ClientCall, _ decode: @escaping Decode<Response>) -> RPCReader<Response> {
    let reader = RPCReader<Response>(call) { [unowned call] in call.stop(RPCError(.cancelled, "cancelled")) }
    call.onInitialMetadata = { reader.initialMetadata = $0 }
    call.onMessage = { bytes throws(RPCError) in reader.receive(try decode(bytes)) }
    call.onComplete = { [unowned call] error in
      reader.trailingMetadata = call.trailingMetadata
      reader.finish(error)
    }
    return reader
  }
}

/// The message of a unary call between its arrival and the status.
private final class UnaryAnswer<Response> {
  var message: Response?
}

/// Lets a task's cancellation reach its call.
@LoopActor
private final class CallHandle {
  var call: RPCCall?

  nonisolated init() {}
}
