import CLibUV
import Glibc

/// A TCP connection, with or without TLS.
///
/// Bytes are delivered while `onBytes` is set and reading is not paused. What is written within a turn of the loop
/// leaves at its end, as one write. `onClose` is called once, whichever side ends the connection, in a later turn phase
/// than the cause; nothing is called after it. The connection keeps itself alive until then.
///
/// **Callbacks set late miss nothing.** Whoever makes a connection (`onMade`) may pass it on to its user (`onBytes`,
/// `onClose`) some turns later. Nothing is read until `onBytes` is set: the peer's bytes, and the end after them, wait
/// in the socket, or in TLS if they came with the handshake. A closed connection keeps its first reason and reports it
/// to an `onClose` set afterwards, in a later turn phase.
@LoopActor
package final class Connection: TurnParticipant {
  enum State {
    /// Being established: libuv's handle exists, but nothing can be written.
    case connecting
    case open
    /// Closed by this side: pending bytes are still being sent.
    case closing
    case closed
  }

  /// The outcome of establishing a connection.
  enum Making {
    case established
    case ended(NetworkError?)
  }

  /// Queue size above which a writer should wait for `onDrain`.
  package static let highWaterMarkBytes = 256 << 10
  /// `onDrain` is called when the queue falls to this many bytes.
  package static let lowWaterMarkBytes = 64 << 10
  /// How long a peer may take to read the rest after `close()`.
  private static let lingerMilliseconds = 5000
  /// How long a peer may take for the TLS handshake.
  static let handshakeMilliseconds = 10_000

  var state = State.connecting
  let handle: UnsafeMutablePointer<uv_tcp_t>
  private let writeRequest: UnsafeMutablePointer<uv_write_t>
  private var isReading = false
  private var isPaused = false
  /// Whether reading pauses until the next turn.
  private var isYielding = false
  private var isScheduled = false
  private var isWriting = false
  private var isAboveHighWaterMark = false
  /// Plaintext bytes that wait for the end of the turn.
  private let pending = ByteQueue()
  /// Bytes for the socket, encrypted if TLS is on.
  private let sending = ByteQueue()
  /// Bytes that libuv is writing; must not change while `isWriting`.
  private let inFlight = ByteQueue()
  private var saidGoodbye = false
  private var tls: TLSSession?
  private var handshakeTimer: LoopTimer?
  private var onAddressee: (@LoopActor (UInt8?) -> Void)?
  private var lingerTimer: LoopTimer?
  private var closeReason: NetworkError?
  /// libuv has closed the handle: only `onClose` may still be called.
  private var hasEnded = false
  /// Called once for whoever establishes the connection: the TLS handshake has succeeded, or the connection has ended.
  var onMade: (@LoopActor (Making) -> Void)?

  /// The peer, as `address:port`.
  package internal(set) var peerAddress = "?"
  /// This end, as `address:port`.
  package var localAddress: String { hasEnded ? "?" : Self.address(of: handle, isLocal: true) }
  /// The subject of the peer's verified certificate; nil without one.
  package private(set) var peerCertificate: PeerCertificate?
  /// The common name in that certificate.
  package var peerCertificateCommonName: String? { peerCertificate?.commonName }
  /// Whether the connection is encrypted.
  package var isEncrypted: Bool { tls?.isEstablished ?? false }
  /// For the channel binding `tls-server-end-point`; nil without TLS, or if the certificate's signature names no hash.
  package var ownCertificateHash: [UInt8]? { tls?.ownCertificateHash }
  /// The application protocol negotiated by TLS.
  package private(set) var negotiatedProtocol: String?

  /// Receives the peer's bytes; the buffer is valid only during the call. Nothing is delivered until this is set.
  package var onBytes: (@LoopActor (UnsafeRawBufferPointer) -> Void)? {
    didSet {
      // Nothing would ever release the closure.
      if hasEnded { onBytes = nil } else { readingChanged() }
    }
  }
  /// Called once when the connection has ended, even if it is set afterwards: with nil if either side closed it
  /// cleanly.
  package var onClose: (@LoopActor (NetworkError?) -> Void)? {
    didSet {
      if hasEnded, onClose != nil { LoopActor.post { [self] in tellEnd() } }
    }
  }
  /// Called when the queue has fallen to the low-water mark after exceeding the high one.
  package var onDrain: (@LoopActor () -> Void)? {
    didSet {
      if hasEnded { onDrain = nil }
    }
  }

  init() {
    handle = .allocate(capacity: 1)
    writeRequest = .allocate(capacity: 1)
    uv_tcp_init(LoopExecutor.shared.loop, handle)
    // Released when libuv has closed the handle.
    handle.pointee.data = Unmanaged.passRetained(self).toOpaque()
    writeRequest.pointee.data = handle.pointee.data
  }

  /// The next one that has come in at a listener or a `HandoverPipe`.
  convenience init?(acceptedAt source: UnsafeMutablePointer<uv_stream_t>) {
    self.init()
    guard uv_accept(source, stream) == 0 else {
      abort()
      return nil
    }
    opened()
  }

  private var descriptor: Int32 {
    var descriptor: Int32 = -1
    uv_fileno(UnsafeMutableRawPointer(handle).assumingMemoryBound(to: uv_handle_t.self), &descriptor)
    return descriptor
  }

  var stream: UnsafeMutablePointer<uv_stream_t> {
    UnsafeMutableRawPointer(handle).assumingMemoryBound(to: uv_stream_t.self)
  }

  /// Whether it accepts writes.
  package var isOpen: Bool { state == .open }

  /// Bytes written but not yet taken by the kernel.
  package var queuedBytes: Int { pending.count + sending.count + inFlight.count }

  /// Called when the socket is connected.
  func opened() {
    state = .open
    NetworkCounts.current.open += 1
    uv_tcp_nodelay(handle, 1)
    uv_tcp_keepalive(handle, 1, 60)
    peerAddress = Self.address(of: handle)
    readingChanged()
  }

  /// Makes the connection recover soon after a partition. By default TCP doubles the pause between retransmissions, up to
  /// two minutes. Linux before 6.15 cannot limit the pause, so there the connection ends before the pause exceeds 2 s.
  package func limitRetransmissionBackoff() {
    guard state == .open else { return }
    // TCP_RTO_MAX_MS, which older headers lack.
    let maximumPause: Int32 = 44
    if !setOption(maximumPause, milliseconds: 1000) { _ = setOption(TCP_USER_TIMEOUT, milliseconds: 5000) }
  }

  private func setOption(_ name: Int32, milliseconds: Int32) -> Bool {
    var value = milliseconds
    return setsockopt(descriptor, Int32(IPPROTO_TCP), name, &value, socklen_t(MemoryLayout<Int32>.size)) == 0
  }

  // MARK: Addressees

  /// Precedes an addressee's number. No record of TLS begins with it.
  static let addresseeMark: UInt8 = 0

  /// Waits for the peer's first bytes, and takes them only if they name an addressee.
  func readAddressee(then: @escaping @LoopActor (UInt8?) -> Void) {
    onAddressee = then
    limitHandshake()
    // Without a buffer, libuv only says that there is something to read.
    uv_read_start(stream, { _, _, buffer in buffer?.pointee = uv_buf_init(nil, 0) }) { stream, _, _ in
      onLoop(stream?.pointee.data, Connection.self) { $0.tellAddressee() }
    }
  }

  private func tellAddressee() {
    uv_read_stop(stream)
    handshakeTimer.take()?.cancel()
    var bytes: [UInt8] = [0, 0]
    let isAddressed = recv(descriptor, &bytes, 2, Int32(MSG_PEEK)) == 2 && bytes[0] == Self.addresseeMark
    onAddressee.take()?(isAddressed && recv(descriptor, &bytes, 2, 0) == 2 ? bytes[1] : nil)
  }

  // MARK: TLS

  /// Starts a TLS handshake as server. Bytes written before leave unencrypted. A configuration that cannot be loaded,
  /// or a failed handshake, ends the connection with the reason.
  ///
  /// - Parameter received: the start of the handshake, if the client has sent it without waiting.
  package func startTLSServer(_ configuration: TLSConfiguration, received: [UInt8] = []) {
    startTLS(configuration, .server, host: nil)
    guard let tls, !received.isEmpty else { return }
    received.withUnsafeBytes { tls.receive($0) }
    continueHandshake()
  }

  func startTLS(_ configuration: TLSConfiguration, _ role: TLSContext.Role, host: String?) {
    guard state == .open, tls == nil else { return }
    do throws(NetworkError) {
      let session = try TLSSession(configuration, role, host: host, outgoing: sending)
      moveToSending()
      tls = session
    } catch {
      abort(error)
      return
    }
    limitHandshake()
    continueHandshake()
    readingChanged()
  }

  /// Spends about 33 KiB to make each TLS record cheaper. For connections that are few and busy.
  package func keepTLSBuffers() { tls?.keepBuffers() }

  private func limitHandshake() {
    handshakeTimer = LoopTimer(afterMilliseconds: Self.handshakeMilliseconds) { [self] in
      abort(.timedOut("TLS handshake with \(peerAddress)"))
    }
  }

  private func continueHandshake() {
    guard let tls, !tls.isEstablished else { return }
    let outcome = tls.handshake()
    // After a failure too: an alert tells the peer.
    transmit()
    guard state == .open else { return }
    switch outcome {
    case .wantsMore: break
    case .ended: abort(.tls("the peer closed the connection during the handshake"))
    case .failed(let reason): abort(.tls(reason))
    case .done:
      NetworkCounts.current.handshakes &+= 1
      handshakeTimer?.cancel()
      handshakeTimer = nil
      peerCertificate = tls.peerCertificate
      negotiatedProtocol = tls.negotiatedProtocol
      let made = onMade
      onMade = nil
      made?(.established)
      // If nobody takes bytes yet, the rest stays in the socket: the end must not overtake what TLS holds.
      readingChanged()
      if !pending.isEmpty { schedule() }
    }
  }

  // MARK: Reading

  /// Stops delivery until `resumeReading()`; TCP's window slows down the peer.
  package func pauseReading() {
    isPaused = true
    readingChanged()
  }

  /// Resumes delivery from the end of this turn on.
  package func resumeReading() {
    guard isPaused else { return }
    isPaused = false
    readingChanged()
  }

  private var delivers: Bool { state == .open && onBytes != nil && !isPaused }

  private func readingChanged() {
    let mustRead =
      switch state {
      case .open: !isYielding && (delivers || (tls.map { !$0.isEstablished } ?? false))
      // Discards input, to notice the end that the peer sends.
      case .closing: true
      case .connecting, .closed: false
      }
    if mustRead, !isReading {
      isReading = true
      uv_read_start(stream, { _, _, buffer in buffer?.pointee = readBuffer.descriptor }) { stream, count, _ in
        onLoop(stream?.pointee.data, Connection.self) { $0.received(count) }
      }
    } else if !mustRead, isReading {
      isReading = false
      uv_read_stop(stream)
    }
    if delivers, let tls, tls.isEstablished, tls.hasInput { schedule() }
  }

  private func received(_ count: Int) {
    guard count != 0 else { return }
    // libuv would continue to read. Process what has arrived first: disk and peers can then work in parallel, and one
    // busy peer does not block the others.
    if count == readBuffer.memory.count {
      isYielding = true
      readingChanged()
      schedule()
    }
    guard count > 0 else {
      let status = Int32(count)
      finish(status == UV_EOF.rawValue ? nil : .broken(uvMessage(status)))
      return
    }
    guard state == .open else { return }
    NetworkCounts.current.receivedBytes &+= UInt64(count)
    let bytes = UnsafeRawBufferPointer(rebasing: UnsafeRawBufferPointer(readBuffer.memory)[0..<count])
    guard let tls else {
      onBytes?(bytes)
      return
    }
    tls.receive(bytes)
    if !tls.isEstablished { continueHandshake() }
    deliverDecrypted()
  }

  private func deliverDecrypted() {
    guard let tls, tls.isEstablished else { return }
    while delivers {
      switch tls.read(into: readBuffer.memory) {
      case .done(let count):
        onBytes?(UnsafeRawBufferPointer(rebasing: UnsafeRawBufferPointer(readBuffer.memory)[0..<count]))
      case .wantsMore:
        // TLS may have a response of its own to send at the end of the turn.
        if !sending.isEmpty { schedule() }
        return
      case .ended:
        finish(nil)
        return
      case .failed(let reason):
        finish(.tls(reason))
        return
      }
    }
  }

  // MARK: Writing

  /// Queues the bytes, which leave at the end of this turn. Does nothing if the connection is not open.
  package func write(_ bytes: [UInt8]) {
    bytes.withUnsafeBytes { write($0) }
  }

  /// Queues a copy of the bytes, which leave at the end of this turn. Does nothing if the connection is not open.
  package func write(_ bytes: UnsafeRawBufferPointer) {
    guard state == .open, !bytes.isEmpty else { return }
    pending.append(bytes)
    if queuedBytes > Self.highWaterMarkBytes { isAboveHighWaterMark = true }
    schedule()
  }

  private func schedule() {
    guard !isScheduled else { return }
    isScheduled = true
    Loop.transmitAtEndOfTurn(self)
  }

  /// Sends what was written during the turn.
  package func endOfTurn() {
    // `transmit` below sends what this delivery causes; registering again for it would keep the loop awake forever.
    deliverDecrypted()
    isScheduled = false
    if isYielding {
      isYielding = false
      readingChanged()
    }
    transmit()
  }

  /// Moves written bytes to the socket's queue, encrypted if TLS is on.
  private func moveToSending() {
    guard !pending.isEmpty else { return }
    if let tls {
      guard tls.isEstablished else { return }
      let failure = tls.write(pending.bytes)
      pending.removeAll()
      if let failure { finish(.tls(failure)) }
    } else if sending.isEmpty {
      sending.swapContents(with: pending)
    } else {
      sending.append(pending.bytes)
      pending.removeAll()
    }
  }

  private func transmit() {
    guard state == .open || state == .closing, !isWriting else { return }
    moveToSending()
    guard state != .closed else { return }
    if state == .closing, !saidGoodbye {
      saidGoodbye = true
      tls?.shutdown()
    }
    if !sending.isEmpty {
      var buffer = uvBuffer(sending.bytes)
      let sent = uv_try_write(stream, &buffer, 1)
      guard sent >= 0 || sent == UV_EAGAIN.rawValue else {
        finish(.broken(uvMessage(sent)))
        return
      }
      sending.consume(max(0, Int(sent)))
      NetworkCounts.current.sentBytes &+= UInt64(max(0, sent))
      if !sending.isEmpty {
        waitForSocket()
        return
      }
      sending.removeAll()
    }
    drained()
  }

  /// Leaves the rest to libuv, which writes it when the socket is ready.
  private func waitForSocket() {
    inFlight.swapContents(with: sending)
    var buffer = uvBuffer(inFlight.bytes)
    isWriting = true
    let status = uv_write(writeRequest, stream, &buffer, 1) { request, status in
      onLoop(request?.pointee.data, Connection.self) { $0.written(status) }
    }
    if status != 0 {
      isWriting = false
      finish(.broken(uvMessage(status)))
    }
  }

  private func written(_ status: Int32) {
    isWriting = false
    if status == 0 { NetworkCounts.current.sentBytes &+= UInt64(inFlight.count) }
    inFlight.removeAll()
    guard state != .closed else { return }
    guard status == 0 else {
      finish(.broken(uvMessage(status)))
      return
    }
    transmit()
  }

  private func drained() {
    if state == .closing {
      // The peer reads what was sent, then the end, and then closes its side.
      if descriptor >= 0 { Glibc.shutdown(descriptor, Int32(SHUT_WR)) }
    } else if isAboveHighWaterMark, queuedBytes <= Self.lowWaterMarkBytes {
      isAboveHighWaterMark = false
      onDrain?()
    }
  }

  // MARK: Closing

  /// Sends what was written, then closes; disconnects a peer that does not read within 5 s.
  package func close() {
    switch state {
    case .closing, .closed: return
    case .connecting:
      finish(.closed)
      return
    case .open: break
    }
    guard tls.map({ $0.isEstablished }) ?? true else {
      finish(.closed)
      return
    }
    state = .closing
    handshakeTimer?.cancel()
    lingerTimer = LoopTimer(afterMilliseconds: Self.lingerMilliseconds) { [self] in finish(nil) }
    readingChanged()
    transmit()
  }

  /// Closes at once and drops queued bytes. `onClose` receives the reason.
  package func abort(_ reason: NetworkError? = nil) {
    finish(reason)
  }

  private func finish(_ reason: NetworkError?) {
    guard state != .closed else { return }
    if state != .connecting { NetworkCounts.current.open -= 1 }
    if let tls, !tls.isEstablished { NetworkCounts.current.failedHandshakes &+= 1 }
    state = .closed
    isReading = false
    closeReason = reason
    handshakeTimer?.cancel()
    lingerTimer?.cancel()
    uv_close(UnsafeMutableRawPointer(handle).assumingMemoryBound(to: uv_handle_t.self)) { handle in
      onLoop(handle?.pointee.data, Connection.self) { $0.handleClosed() }
    }
  }

  private func handleClosed() {
    tls?.release()
    tls = nil
    pending.removeAll(keeping: 0)
    sending.removeAll(keeping: 0)
    inFlight.removeAll(keeping: 0)
    hasEnded = true
    onBytes = nil
    (onDrain, onAddressee) = (nil, nil)
    let made = onMade
    onMade = nil
    made?(.ended(closeReason))
    tellEnd()
    let reference = handle.pointee.data
    handle.deallocate()
    writeRequest.deallocate()
    if let reference { Unmanaged<Connection>.fromOpaque(reference).release() }
  }

  /// Reports the end to `onClose`, if set, once.
  private func tellEnd() {
    let told = onClose
    onClose = nil
    told?(closeReason)
  }

  private static func address(of handle: UnsafeMutablePointer<uv_tcp_t>, isLocal: Bool = false) -> String {
    var storage = sockaddr_storage()
    var length = Int32(MemoryLayout<sockaddr_storage>.size)
    return withUnsafeMutablePointer(to: &storage) { storage in
      storage.withMemoryRebound(to: sockaddr.self, capacity: 1) { address in
        (isLocal ? uv_tcp_getsockname : uv_tcp_getpeername)(handle, address, &length) == 0 ? addressText(address) : "?"
      }
    }
  }
}

/// The read buffer of all connections: its bytes are consumed before the next read.
private struct ReadBuffer: @unchecked Sendable {  // confined to the loop's thread, on which libuv reads
  let memory = UnsafeMutableRawBufferPointer.allocate(byteCount: 1 << 16, alignment: 64)

  var descriptor: uv_buf_t {
    uv_buf_init(memory.baseAddress?.assumingMemoryBound(to: CChar.self), UInt32(memory.count))
  }
}

private let readBuffer = ReadBuffer()

private func uvBuffer(_ bytes: UnsafeRawBufferPointer) -> uv_buf_t {
  let start = UnsafeMutableRawPointer(mutating: bytes.baseAddress)?.assumingMemoryBound(to: CChar.self)
  return uv_buf_init(start, UInt32(min(bytes.count, Int(UInt32.max >> 1))))
}

/// `address:port`, with an IPv6 address in brackets.
func addressText(_ address: UnsafePointer<sockaddr>) -> String {
  var text = [CChar](repeating: 0, count: 64)
  uv_ip_name(address, &text, text.count)
  let name = String(decoding: text.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }, as: UTF8.self)
  if address.pointee.sa_family == sa_family_t(AF_INET6) {
    return address.withMemoryRebound(to: sockaddr_in6.self, capacity: 1) {
      "[\(name)]:\(UInt16(bigEndian: $0.pointee.sin6_port))"
    }
  }
  return address.withMemoryRebound(to: sockaddr_in.self, capacity: 1) {
    "\(name):\(UInt16(bigEndian: $0.pointee.sin_port))"
  }
}
