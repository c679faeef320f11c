import EventLoop
import SwiftProtobuf

/// The messages from the other side of a call, in order. Credit is granted only for messages taken: a reader that
/// stalls stops the sender.
///
/// Either one task at a time calls `next()`, or `onMessage` and `onEnd` are set.
@LoopActor
package final class RPCReader<Element: Sendable> {
  private enum End {
    case complete
    case failed(RPCError)
  }

  private var queue: [Element] = []
  private var first = 0
  private var end: End?
  private var isEndDelivered = false
  private var waiter: UnsafeContinuation<Result<Element?, RPCError>, Never>?
  private let stream: RPCStream
  private let onCancel: @LoopActor () -> Void

  /// Metadata that the server sent before its first message (client side; empty until it arrives).
  package internal(set) var initialMetadata: RPCMetadata = []
  /// Metadata that came with the end (client side).
  package internal(set) var trailingMetadata: RPCMetadata = []

  /// Receives each message as it arrives, including earlier ones.
  package var onMessage: (@LoopActor (Element) -> Void)? {
    didSet { deliver() }
  }
  /// Called once after the last message: with nil if the other side ended cleanly.
  package var onEnd: (@LoopActor (RPCError?) -> Void)? {
    didSet { deliver() }
  }
  /// While set, `onMessage` is not called, and the sender stops once its credit is used up.
  package var isPaused = false {
    didSet { if !isPaused { deliver() } }
  }

  /// When the connection last received something, on `Loop.now`'s clock: within `onMessage`, when the message arrived.
  package var receivedAt: UInt64 { stream.session?.lastReceived ?? Loop.now }

  init(_ stream: RPCStream, onCancel: @escaping @LoopActor () -> Void) {
    self.stream = stream
    self.onCancel = onCancel
  }

  /// The next message; nil at the end. Throws the call's error after the messages that arrived before it.
  package func next() async throws(RPCError) -> Element? {
    precondition(waiter == nil && onMessage == nil, "a reader must have a single consumer")
    if let element = takeFirst() { return element }
    if let end { return try Self.result(end).get() }
    let result = await withTaskCancellationHandler {
      await withUnsafeContinuation { (continuation: UnsafeContinuation<Result<Element?, RPCError>, Never>) in
        guard !Task.isCancelled else {
          continuation.resume(returning: .failure(RPCError(.cancelled, "cancelled")))
          return
        }
        waiter = continuation
      }
    } onCancel: {
      LoopActor.post { self.cancelWaiter() }
    }
    return try result.get()
  }

  /// Cancels reading: the other side is told to stop, `next()` and `onEnd` get CANCELLED.
  package func cancel() {
    onCancel()
  }

  private func cancelWaiter() {
    waiter?.resume(returning: .failure(RPCError(.cancelled, "cancelled")))
    waiter = nil
  }

  private func takeFirst() -> Element? {
    guard first < queue.count else { return nil }
    let element = queue[first]
    first += 1
    if first == queue.count {
      queue.removeAll(keepingCapacity: true)
      first = 0
      stream.isBacklogged = false
    } else if first >= 256 {
      queue.removeSubrange(0..<first)
      first = 0
    }
    return element
  }

  private static func result(_ end: End) -> Result<Element?, RPCError> {
    switch end {
    case .complete: .success(nil)
    case .failed(let error): .failure(error)
    }
  }

  // MARK: Called by the call

  func receive(_ element: Element) {
    guard end == nil else { return }
    guard let onMessage, !isPaused, first == queue.count else { return keep(element) }
    onMessage(element)
  }

  /// Not inlined, because it begins by looking its generic types up.
  @inline(never) private func keep(_ element: Element) {
    if let waiter {
      self.waiter = nil
      waiter.resume(returning: .success(element))
    } else {
      queue.append(element)
      stream.isBacklogged = true
    }
  }

  func finish(_ error: RPCError?) {
    guard end == nil else { return }
    let end = error.map(End.failed) ?? .complete
    self.end = end
    waiter?.resume(returning: Self.result(end))
    waiter = nil
    deliver()
  }

  /// Apart from the rest, which first looks its generic types up.
  @inline(__always) private func deliver() { if stream.isBacklogged || end != nil { deliverAll() } }

  @inline(never) private func deliverAll() {
    while !isPaused, let onMessage, let element = takeFirst() { onMessage(element) }
    guard !isPaused, first == queue.count, let end, let onEnd, !isEndDelivered else { return }
    isEndDelivered = true
    self.onEnd = nil
    onMessage = nil
    switch end {
    case .complete: onEnd(nil)
    case .failed(let error): onEnd(error)
    }
  }
}
