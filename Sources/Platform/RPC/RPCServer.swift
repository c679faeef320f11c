import EventLoop
import Logging
import SwiftProtobuf

/// A gRPC server. Methods may be registered before and after it starts. It always has the standard health and
/// reflection services.
@LoopActor
package final class RPCServer {
  package let host: String
  let options: RPCOptions
  private let requestedPort: Int
  private let tls: TLSConfiguration?
  private var listener: TCPListener?
  private var handshakes: ServerHandshakes?
  private var handlers: [String: ServerHandler] = [:]
  private var sessions: [ObjectIdentifier: HTTP2Session] = [:]
  private var shutdownWaiters: [UnsafeContinuation<Void, Never>] = []
  private var isShutDown = false
  /// Calls of unknown methods.
  var unknownMethods: UInt64 = 0
  let logger = Logger(label: "rpc")

  /// Authenticates and authorizes callers; nil: everybody may call everything.
  package var gate: (any RPCGate)?

  /// The state for the health service.
  package let health = RPCHealth()
  let reflection = ReflectionRegistry()

  /// Makes a server that does not listen yet. Port 0 lets the system choose.
  package init(host: String, port: Int, tls: TLSConfiguration? = nil, options: RPCOptions = RPCOptions()) {
    self.host = host
    requestedPort = port
    self.options = options
    self.tls = tls.map { tls in
      var tls = tls
      if tls.alpn.isEmpty { tls.alpn = ["h2"] }
      return tls
    }
    HealthService.register(health, self)
    ReflectionService.register(reflection, self)
    reflection.listServices = { [unowned self] in services }
  }

  /// The port it listens on; 0 before the start.
  package var port: Int { listener?.port ?? 0 }

  /// Full names of the services that have methods, sorted.
  package var services: [String] {
    var names: Set<String> = []
    for path in handlers.keys {
      let parts = path.split(separator: "/")
      if let name = parts.first { names.insert(String(name)) }
    }
    return names.sorted()
  }

  /// The paths of all methods, sorted.
  package var methods: [String] { handlers.keys.sorted() }

  /// Starts to listen. The server stays alive until `shutdown`, even if nothing refers to it.
  ///
  /// - Parameters:
  ///   - listens: false: it only serves what `adopt` gives it.
  ///   - onAddressed: see `ServerHandshakes`.
  package func start(
    listens: Bool = true, onAddressed: (@LoopActor (Connection, UInt8) -> Void)? = nil
  ) throws(NetworkError) {
    let handshakes = try ServerHandshakes(tls: tls) { [self] in accept($0) }
    handshakes.onAddressed = onAddressed
    if listens { listener = try TCPListener(host: host, port: requestedPort) { handshakes.admit($0) } }
    self.handshakes = handshakes
  }

  /// Serves a connection that another process has accepted.
  package func adopt(_ connection: Connection) {
    if let handshakes { handshakes.admit(connection) } else { connection.abort() }
  }

  /// Stops listening, lets open calls continue for the grace period, then ends the connections.
  package func shutdown(graceMilliseconds: Int = 0) async {
    listener?.close()
    handshakes = nil
    isShutDown = true
    health.shutDown()
    for session in sessions.values { session.shutDown() }
    guard !sessions.isEmpty else { return }
    let timer = LoopTimer(afterMilliseconds: graceMilliseconds) { [self] in
      for session in sessions.values { session.connection.abort() }
    }
    await withUnsafeContinuation { shutdownWaiters.append($0) }
    timer.cancel()
  }

  /// Adds a descriptor set for reflection, as made by `tools/generate`: serialized, in base64.
  package func addDescriptors(_ fileDescriptorSet: StaticString) {
    reflection.add(fileDescriptorSet)
  }

  /// The number of open connections.
  var connectionCount: Int { sessions.count }

  /// Statistics of the methods, by path.
  var statistics: [MethodStatistics] {
    handlers.sorted { $0.key < $1.key }.map(\.value.statistics)
  }

  private func accept(_ connection: Connection) {
    guard !isShutDown else {
      connection.abort()
      return
    }
    let session = HTTP2Session(
      connection, .server(makeStream: { [unowned self] session in ServerCall(self, session) }), options)
    let key = ObjectIdentifier(session)
    sessions[key] = session
    session.onClosed = { [self] _ in
      sessions[key] = nil
      guard isShutDown, sessions.isEmpty else { return }
      let waiters = shutdownWaiters
      shutdownWaiters = []
      for waiter in waiters { waiter.resume() }
    }
  }

  func handler(_ path: String) -> ServerHandler? { handlers[path] }
}

// MARK: - Registration

extension RPCServer {
  /// Registers a unary method. Other errors than `RPCError` become UNKNOWN with their description.
  package func handle<Request, Response>(
    _ method: RPCMethod<Request, Response>,
    _ body: @escaping @LoopActor (Request, RPCContext) async throws -> Response
  ) {
    handleUnary(method) { request, context, reply in
      context.call.task = LoopActor.start {
        do {
          reply.send(try await body(request, context))
        } catch {
          reply.fail(error)
        }
        context.call.task = nil
      }
    }
  }

  /// Registers a unary method in callback form, without a task per call. The closure must answer `reply`, now or later.
  package func handleUnary<Request, Response>(
    _ method: RPCMethod<Request, Response>,
    _ body: @escaping @LoopActor (Request, RPCContext, RPCReply<Response>) -> Void
  ) {
    handleUnaryBytes(method) { bytes, context, reply throws(RPCError) in
      body(try decodeMessage(Request.self, bytes), context, reply)
    }
  }

  /// The same for a handler that decodes the request itself. The bytes are valid only during the call.
  package func handleUnaryBytes<Request, Response>(
    _ method: RPCMethod<Request, Response>,
    _ body: @escaping @LoopActor (UnsafeRawBufferPointer, RPCContext, RPCReply<Response>) throws(RPCError) -> Void
  ) {
    handlers[method.path] = ServerHandler(
      statistics: MethodStatistics(path: method.path, isUnary: true),
      open: nil,
      message: { call, bytes throws(RPCError) in
        guard call.messageCount == 1 else {
          throw RPCError(.unimplemented, "more than one request message for a unary method")
        }
        try body(bytes, RPCContext(call), RPCReply(call: call))
      },
      ended: { call in
        if call.messageCount == 0 { call.finish(RPCError(.unimplemented, "no request message")) }
      })
  }

  /// Registers a server-streaming method in callback form, without a task per call. The call stays open until
  /// `RPCStreamEnd` ends it, or the client does (`RPCContext.onCancel`).
  package func handleStream<Request, Response>(
    _ method: RPCMethod<Request, Response>,
    _ body: @escaping @LoopActor (Request, RPCWriter<Response>, RPCContext, RPCStreamEnd) -> Void
  ) {
    handlers[method.path] = ServerHandler(
      statistics: MethodStatistics(path: method.path, isUnary: false),
      open: nil,
      message: { call, bytes throws(RPCError) in
        guard call.messageCount == 1 else {
          throw RPCError(.unimplemented, "more than one request message for this method")
        }
        let request = try decodeMessage(Request.self, bytes)
        body(request, RPCWriter<Response>(call), RPCContext(call), RPCStreamEnd(call: call))
      },
      ended: { call in
        if call.messageCount == 0 { call.finish(RPCError(.unimplemented, "no request message")) }
      })
  }

  /// Registers a server-streaming method; the stream ends when the closure returns. `send` waits for flow control.
  package func handleStream<Request, Response>(
    _ method: RPCMethod<Request, Response>,
    _ body: @escaping @LoopActor (Request, RPCWriter<Response>, RPCContext) async throws -> Void
  ) {
    handlers[method.path] = ServerHandler(
      statistics: MethodStatistics(path: method.path, isUnary: false),
      open: nil,
      message: { call, bytes throws(RPCError) in
        guard call.messageCount == 1 else {
          throw RPCError(.unimplemented, "more than one request message for this method")
        }
        let request = try decodeMessage(Request.self, bytes)
        let writer = RPCWriter<Response>(call)
        Self.run(call) { try await body(request, writer, RPCContext(call)) }
      },
      ended: { call in
        if call.messageCount == 0 { call.finish(RPCError(.unimplemented, "no request message")) }
      })
  }

  /// Registers a bidirectional streaming method. The call ends when the closure returns, even if the client has not
  /// sent everything. A client-streaming method is this with a single `send`.
  package func handleBidirectional<Request, Response>(
    _ method: RPCMethod<Request, Response>,
    _ body: @escaping @LoopActor (RPCReader<Request>, RPCWriter<Response>, RPCContext) async throws -> Void
  ) {
    handleBidirectional(method, decode: { bytes throws(RPCError) in try decodeMessage(Request.self, bytes) }, body)
  }

  /// The same for a handler that decodes the requests itself.
  package func handleBidirectional<Request, Response, Decoded>(
    _ method: RPCMethod<Request, Response>, decode: @escaping RPCChannel.Decode<Decoded>,
    _ body: @escaping @LoopActor (RPCReader<Decoded>, RPCWriter<Response>, RPCContext) async throws -> Void
  ) {
    handlers[method.path] = ServerHandler(
      statistics: MethodStatistics(path: method.path, isUnary: false),
      open: { call in
        let writer = RPCWriter<Response>(call)
        let reader = RPCReader<Decoded>(call) { [unowned call] in
          call.finish(RPCError(.cancelled, "the server stopped reading"))
        }
        call.receive = { bytes throws(RPCError) in reader.receive(try decode(bytes)) }
        call.readerFinish = { reader.finish($0) }
        Self.run(call) { try await body(reader, writer, RPCContext(call)) }
      },
      message: { call, bytes throws(RPCError) in try call.receive?(bytes) },
      ended: { call in call.readerFinish?(nil) })
  }

  /// Takes a message, whose bytes are valid only during the call.
  package typealias Receive = @LoopActor (UnsafeRawBufferPointer) throws(RPCError) -> Void

  /// Registers a bidirectional streaming method in callback form, without a task. The closure is called when a call opens,
  /// and returns what receives its messages. The call ends with the client's last message, or by `RPCStreamEnd`.
  package func handleMessages<Request, Response>(
    _ method: RPCMethod<Request, Response>,
    _ open: @escaping @LoopActor (RPCWriter<Response>, RPCContext, RPCStreamEnd) -> Receive
  ) {
    handlers[method.path] = ServerHandler(
      statistics: MethodStatistics(path: method.path, isUnary: false),
      open: { call in
        call.receive = open(RPCWriter<Response>(call), RPCContext(call), RPCStreamEnd(call: call))
      },
      message: { call, bytes throws(RPCError) in try call.receive?(bytes) },
      ended: { call in call.finish(nil) })
  }

  private static func run(_ call: ServerCall, _ body: @escaping @LoopActor () async throws -> Void) {
    call.task = LoopActor.start {
      do {
        try await body()
        call.finish(nil)
      } catch {
        call.finish(RPCError(thrown: error))
      }
      call.task = nil
    }
  }
}
