import EventLoop
import SwiftProtobuf
import WireFormat

/// Sends this side's messages of a call. The queue is bounded: `send` waits for room, `trySend` returns false.
@LoopActor
package final class RPCWriter<Element: Message & Sendable> {
  private let stream: RPCStream
  private var waiters: [UnsafeContinuation<Void, Never>] = []

  /// Called when there is room again, and when the call is over.
  package var onReady: (@LoopActor () -> Void)?

  init(_ stream: RPCStream) {
    self.stream = stream
    stream.onWritable = { [self] in becameReady() }
  }

  /// Whether a message can be queued now without waiting.
  package var isReady: Bool { stream.sendFailure == nil && stream.isWritable }

  /// Bytes waiting to be sent.
  package var queuedBytes: Int { stream.queuedBytes }

  /// Waits for room, then queues the message. Throws the call's error, or CANCELLED if the task is cancelled.
  package func send(_ element: Element) async throws(RPCError) {
    while stream.sendFailure == nil, !stream.isWritable { try await awaitRoom() }
    if let error = stream.sendFailure { throw error }
    try queue(element)
  }

  /// The same for a message serialized in advance, to send it to many.
  package func send(_ message: RPCSerialized<Element>) async throws(RPCError) {
    while stream.sendFailure == nil, !stream.isWritable { try await awaitRoom() }
    if let error = stream.sendFailure { throw error }
    enqueue(message.frame)
  }

  /// The same for a message that the closure writes. The closure must not send anything.
  package func send(fields write: (inout FieldWriter) -> Void) async throws(RPCError) {
    while stream.sendFailure == nil, !stream.isWritable { try await awaitRoom() }
    if let error = stream.sendFailure { throw error }
    try stream.send(writing: write)
  }

  /// Queues the message. Returns false without queueing it if there is no room or the call is over.
  package func trySend(_ element: Element) -> Bool {
    guard isReady else { return false }
    do throws(RPCError) {
      try queue(element)
      return true
    } catch {
      return false
    }
  }

  /// The same for one or more messages serialized in advance.
  package func trySend(_ messages: RPCSerialized<Element>) -> Bool {
    guard isReady else { return false }
    enqueue(messages.frame)
    return true
  }

  /// The same for a message that is coded by hand.
  package func trySend(written fields: borrowing FieldWriter) -> Bool {
    guard isReady else { return false }
    return (try? stream.send(fields)) != nil
  }

  /// The same for a message that the closure writes. The closure must not send anything.
  package func trySend(fields write: (inout FieldWriter) -> Void) -> Bool {
    isReady && (try? stream.send(writing: write)) != nil
  }

  /// Ends this side's messages. (A server's stream ends when its handler returns.)
  package func finish() {
    stream.finishOutbound()
  }

  private func awaitRoom() async throws(RPCError) {
    guard !Task.isCancelled else { throw RPCError(.cancelled, "cancelled") }
    await withTaskCancellationHandler {
      await withUnsafeContinuation { waiters.append($0) }
    } onCancel: {
      LoopActor.post { self.resumeWaiters() }
    }
  }

  private func enqueue(_ frame: [UInt8]) {
    stream.sendHeaders()
    stream.enqueue(frame)
  }

  private func queue(_ element: Element) throws(RPCError) {
    let frame = try FramedBytes.encode(element, maximumBytes: stream.options.maximumMessageBytes)
    enqueue(frame)
  }

  private func becameReady() {
    resumeWaiters()
    onReady?()
    if stream.isOver { onReady = nil }
  }

  private func resumeWaiters() {
    let waiting = waiters
    waiters = []
    for waiter in waiting { waiter.resume() }
  }
}

/// One or more messages in serialized form, which can be sent to many without copying.
package struct RPCSerialized<Element: Message & Sendable>: Sendable {
  private(set) var frame: [UInt8]

  package init(_ element: Element, options: RPCOptions = RPCOptions()) throws(RPCError) {
    frame = try FramedBytes.encode(element, maximumBytes: options.maximumMessageBytes)
  }

  /// Combines messages to send them together, in order.
  package init(joining messages: some Sequence<Self>) {
    frame = []
    for message in messages { frame += message.frame }
  }

  /// Size in bytes.
  package var sizeBytes: Int { frame.count }
}
