import CNGHTTP2
import EventLoop
import WireFormat

/// One call as an HTTP/2 stream, either side: outbound messages with back-pressure, inbound messages with credit.
/// `ServerCall` and `ClientCall` handle the headers.
@LoopActor
package class RPCStream {
  enum ReadResult {
    case bytes(Int)
    case nothingYet
    case end(Int, hasTrailers: Bool)
  }

  /// Largest header list that a peer may send.
  nonisolated static let maximumHeaderBytes = 64 << 10

  private static var maximumFrontBytes: Int { 2048 }
  private static var scratch = FieldWriter()

  let options: RPCOptions
  private(set) var session: HTTP2Session?
  private(set) var id: Int32 = 0

  // Outbound: framed messages. Those in `front` leave first, then `frames[firstFrame]` from `offset` on.
  /// Small messages, which so need no allocation each. Unary calls have none.
  private var front: ByteQueue?
  private var frames: [[UInt8]] = []
  private var firstFrame = 0
  private var offset = 0
  private(set) var queuedBytes = 0 {
    didSet { session?.bufferedBytes += queuedBytes - oldValue }
  }
  private(set) var isOutboundFinished = false
  private var isDeferred = false
  private var wasFull = false

  // Inbound.
  private var headerBytes = 0
  private var deframer = MessageDeframer()
  /// Size of the deframer's incomplete message.
  private var partialBytes = 0 {
    didSet { session?.bufferedBytes += partialBytes - oldValue }
  }
  private var unconsumedBytes = 0
  /// Small messages are credited together. What all streams keep back must stay below half of the connection's window.
  private static var smallestCreditBytes: Int { 512 }
  private(set) var isInboundEnded = false
  private(set) var messageCount = 0
  /// Whether a reader has messages that nobody has taken: then the peer gets no credit.
  var isBacklogged = false {
    didSet { if !isBacklogged, oldValue { releaseCredit() } }
  }

  /// Set once the call is over on this side: nothing more is delivered or sent.
  private(set) var isOver = false
  /// Called when the queue has room again, and when the call is over.
  var onWritable: (@LoopActor () -> Void)?

  init(_ options: RPCOptions) {
    self.options = options
  }

  func attach(_ session: HTTP2Session, _ id: Int32) {
    self.session = session
    self.id = id
    session.bufferedBytes += queuedBytes
  }

  // MARK: For subclasses

  /// Receives a header of any block. Returning false refuses the stream.
  func receivedHeader(_ name: UnsafeBufferPointer<UInt8>, _ value: UnsafeBufferPointer<UInt8>) -> Bool { true }
  /// Called when a block of headers is complete.
  func receivedHeaders() {}
  /// Receives a complete message; the bytes are valid only during the call.
  func receivedMessage(_ bytes: UnsafeRawBufferPointer) throws(RPCError) {}
  /// Called when the peer has sent everything.
  func endedInbound() {}
  /// Called when received messages are invalid.
  func failedInbound(_ error: RPCError) {}
  /// Called when HTTP/2 has closed the stream.
  func streamClosed(_ code: UInt32) {}
  /// Called when the connection has ended.
  func streamLost(_ reason: NetworkError?) {}
  /// Called before each message is queued, to send the headers unless that is done.
  func sendHeaders() {}
  /// Why nothing more can be sent, or nil.
  var sendFailure: RPCError? { nil }
  /// The headers after the messages; requested while the last data is read.
  func trailers() -> HeaderBlock? { nil }

  // MARK: Outbound

  /// Whether a writer may continue.
  var isWritable: Bool { queuedBytes < options.writerQueueBytes }

  /// Queues a framed message.
  func enqueue(_ frame: [UInt8]) {
    guard !isOver, !isOutboundFinished else { return }
    frames.append(frame)
    queued(frame.count)
  }

  /// Queues a message that is coded by hand, after the headers.
  final func send(_ fields: borrowing FieldWriter) throws(RPCError) {
    let message = fields.unsafeBytes
    try FramedBytes.check(message.count, maximumBytes: options.maximumMessageBytes)
    sendHeaders()
    guard !isOver, !isOutboundFinished else { return }
    guard frames.isEmpty, queuedBytes + message.count <= Self.maximumFrontBytes else {
      return enqueue(FramedBytes.frame(message))
    }
    if front == nil { front = ByteQueue() }
    FramedBytes.withPrefix(count: message.count) { front?.append($0) }
    front?.append(message)
    queued(FramedBytes.prefixBytes + message.count)
  }

  /// The same by way of a buffer that all streams share, so the closure must not send anything.
  final func send(writing write: (inout FieldWriter) -> Void) throws(RPCError) {
    defer { Self.scratch.removeAll() }
    write(&Self.scratch)
    try send(Self.scratch)
  }

  /// Frames the only message of a unary call. The closure must not send anything.
  final func frame(writing write: (inout FieldWriter) -> Void) throws(RPCError) -> [UInt8] {
    defer { Self.scratch.removeAll() }
    write(&Self.scratch)
    try FramedBytes.check(Self.scratch.count, maximumBytes: options.maximumMessageBytes)
    return FramedBytes.frame(Self.scratch.unsafeBytes)
  }

  private func queued(_ bytes: Int) {
    queuedBytes += bytes
    if !isWritable { wasFull = true }
    resumeIfDeferred()
  }

  /// Marks the end of this side's messages.
  func finishOutbound() {
    guard !isOver, !isOutboundFinished else { return }
    isOutboundFinished = true
    resumeIfDeferred()
  }

  private func resumeIfDeferred() {
    guard isDeferred, let session else { return }
    isDeferred = false
    session.resume(id)
  }

  func read(into buffer: UnsafeMutableRawBufferPointer) -> ReadResult {
    guard queuedBytes > 0 else { return result(0) }
    var written = 0
    if let front {
      written = min(front.count, buffer.count)
      buffer.copyMemory(from: UnsafeRawBufferPointer(rebasing: front.bytes[0..<written]))
      front.consume(written)
    }
    while firstFrame < frames.count, written < buffer.count {
      let count = min(frames[firstFrame].count - offset, buffer.count - written)
      frames[firstFrame].withUnsafeBytes { frame in
        buffer.baseAddress!.advanced(by: written).copyMemory(from: frame.baseAddress! + offset, byteCount: count)
      }
      written += count
      offset += count
      guard offset == frames[firstFrame].count else { break }
      if firstFrame == frames.count - 1 {
        frames.removeLast()
      } else {
        frames[firstFrame] = []
        firstFrame += 1
      }
      offset = 0
    }
    if firstFrame >= 64 || (firstFrame > 0 && firstFrame == frames.count) {
      frames.removeSubrange(0..<firstFrame)
      firstFrame = 0
    }
    queuedBytes -= written
    if wasFull, queuedBytes <= options.writerQueueBytes / 2 {
      wasFull = false
      onWritable?()
    }
    return result(written)
  }

  private func result(_ written: Int) -> ReadResult {
    if isOutboundFinished, queuedBytes == 0 {
      guard let block = trailers() else { return .end(written, hasTrailers: false) }
      session?.submitTrailers(id, block)
      return .end(written, hasTrailers: true)
    }
    guard written == 0 else { return .bytes(written) }
    isDeferred = true
    return .nothingYet
  }

  /// Called when this side's last frame was sent. (The stream may still wait for the peer's end, which nobody needs.)
  func sentEnd() {}

  // MARK: Inbound

  func countHeader(_ bytes: Int) -> Bool {
    // HTTP/2 counts 32 bytes of overhead per header.
    headerBytes += bytes + 32
    return headerBytes <= Self.maximumHeaderBytes
  }

  func receivedBytes(_ bytes: UnsafeRawBufferPointer) {
    unconsumedBytes += bytes.count
    defer { if unconsumedBytes >= Self.smallestCreditBytes, !isBacklogged { releaseCredit() } }
    guard !isOver else { return }
    do throws(RPCError) {
      try deframer.receive(bytes, maximumBytes: options.maximumMessageBytes) { message throws(RPCError) in
        guard !isOver else { return }
        messageCount += 1
        try receivedMessage(message)
      }
      if isOver { deframer.reset() }
      guard deframer.partialBytes != partialBytes else { return }
      partialBytes = deframer.partialBytes
      if let session, session.bufferedBytes > options.maximumBufferedBytes, partialBytes > FramedBytes.prefixBytes {
        throw RPCError(.resourceExhausted, "the connection already holds \(session.bufferedBytes) bytes of messages")
      }
    } catch {
      deframer.reset()
      partialBytes = 0
      failedInbound(error)
    }
  }

  func receivedEnd() {
    guard !isInboundEnded else { return }
    isInboundEnded = true
    guard !isOver else { return }
    guard deframer.isAtBoundary else {
      failedInbound(RPCError(.internalError, "the stream ended within a message"))
      return
    }
    endedInbound()
  }

  private func releaseCredit() {
    guard unconsumedBytes > 0 else { return }
    let count = unconsumedBytes
    unconsumedBytes = 0
    session?.consume(id, count, isOpen: true)
  }

  // MARK: End

  /// Ends the call on this side: drops queued messages and delivers nothing more.
  func end() {
    guard !isOver else { return }
    isOver = true
    (front, frames) = (nil, [])
    firstFrame = 0
    offset = 0
    queuedBytes = 0
    partialBytes = 0
    let writable = onWritable
    onWritable = nil
    isBacklogged = false
    writable?()
  }

  /// Tells the peer to stop.
  func reset(_ code: nghttp2_error_code) {
    session?.reset(id, code)
  }

  func closedByHTTP2(_ code: UInt32) {
    session?.consume(id, unconsumedBytes, isOpen: false)
    unconsumedBytes = 0
    session?.bufferedBytes -= queuedBytes + partialBytes
    session = nil
    streamClosed(code)
  }

  func connectionLost(_ reason: NetworkError?) {
    session = nil
    streamLost(reason)
  }
}
