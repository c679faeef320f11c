import EventLoop
import SwiftProtobuf
import WireFormat

/// What a handler knows about its call. A class, because each request of a stream gets it.
package final class RPCContext: Sendable {
  let call: ServerCall
  /// The client's metadata.
  package let metadata: RPCMetadata
  /// The client, as `address:port`.
  package let peerAddress: String
  /// The caller, as identified by the server's gate; nil without a gate.
  package let identity: (any RPCIdentity)?
  /// The common name of the client's certificate; nil without mutual TLS.
  package let peerCommonName: String?
  /// When the client stops waiting, on `Loop.now`'s clock; nil if it waits forever.
  package let deadline: UInt64?

  @LoopActor
  init(_ call: ServerCall) {
    self.call = call
    metadata = call.metadata
    peerAddress = call.peerAddress
    identity = call.identity
    peerCommonName = call.peerCommonName
    deadline = call.deadline
  }

  /// When the call arrived, on `Loop.now`'s clock.
  package var startedAt: UInt64 { call.startedAt }

  /// Whether nobody waits for the answer: the client cancelled, its deadline passed or its connection ended.
  @LoopActor package var isCancelled: Bool { call.isCancelled }

  /// Milliseconds until the deadline, at least 0; nil if there is none.
  package var remainingMilliseconds: Int? {
    guard let deadline else { return nil }
    let now = Loop.now
    return deadline > now ? Int((deadline - now) / 1_000_000) : 0
  }

  /// Identifies the connection: equal for all calls that share it, while one of them is open.
  @LoopActor package var connection: ObjectIdentifier { ObjectIdentifier(call.session as AnyObject? ?? call) }

  /// Returns a closure that tells, even after the call, whether its connection is still open.
  @LoopActor package var connectionProbe: @LoopActor () -> Bool {
    // A closed connection holds no buffers. A weak reference would slow down all other references to its object.
    { [connection = call.session?.connection] in connection?.isOpen ?? false }
  }

  /// Calls the closure once if the call is cancelled before it is finished.
  @LoopActor
  package func onCancel(_ body: @escaping @LoopActor () -> Void) {
    call.onCancel(body)
  }

  /// Drops the closures given to `onCancel`, for a call that serves one request after another.
  @LoopActor
  package func forgetCancelHandlers() {
    call.forgetCancelHandlers()
  }

  /// Adds metadata to send before the first message.
  @LoopActor
  package func addInitialMetadata(_ metadata: RPCMetadata) {
    call.addInitialMetadata(metadata)
  }

  /// Adds metadata to send with the status.
  @LoopActor
  package func addTrailingMetadata(_ metadata: RPCMetadata) {
    call.addTrailingMetadata(metadata)
  }

  /// Sends the headers and initial metadata now, before the first message.
  @LoopActor
  package func sendHeaders() {
    call.sendHeaders()
  }
}

/// Sends the answer of a handler in callback form. Only the first answer counts.
package struct RPCReply<Response: Message & Sendable>: Sendable {
  let call: ServerCall

  /// Answers with a message.
  @LoopActor
  package func send(_ response: Response) {
    call.reply { () throws(RPCError) in try FramedBytes.encode(response, maximumBytes: call.options.maximumMessageBytes)
    }
  }

  /// Answers with a message that the closure writes. The closure must not send anything.
  @LoopActor
  package func send(fields write: (inout FieldWriter) -> Void) {
    call.reply { () throws(RPCError) in try call.frame(writing: write) }
  }

  /// Answers with an error; other types than `RPCError` become UNKNOWN with their description.
  @LoopActor
  package func fail(_ error: any Error) {
    call.finish(RPCError(thrown: error))
  }
}

/// Ends the stream of a handler in callback form. Only the first end counts.
package struct RPCStreamEnd: Sendable {
  let call: ServerCall

  /// Ends the stream after the queued messages: with OK, or with an error. Other types than `RPCError` become UNKNOWN
  /// with their description.
  @LoopActor
  package func callAsFunction(_ error: (any Error)? = nil) {
    call.finish(error.map { RPCError(thrown: $0) })
  }
}
