import EventLoop
import Logging
import ProtocolRaft
import RPC
import Raft
import WireFormat

/// This member's stream of messages to another one: connects, identifies itself, and reconnects when the stream breaks.
///
/// Messages of a turn are sent together. While the stream is not accepted yet, or full, messages are dropped: consensus
/// resends what matters. The link lives until `close`.
@LoopActor
final class PeerLink: TurnParticipant {
  private(set) var member: Member
  private(set) var channel: RPCChannel
  // Other possible addresses, tried in turn while the member is unreachable.
  var alternatives: [String]
  private let tls: TLSConfiguration?
  /// The first message of each stream. Made anew each time, since this member's address may have changed.
  private let hello: @LoopActor () -> Kunlog_Raft_V1_Hello
  private let logger: Logger
  private let receiver: any RaftReceiver
  private var writer: RPCWriter<Kunlog_Raft_V1_ExchangeRequest>?
  private var reader: RPCReader<Kunlog_Raft_V1_ExchangeResponse>?
  private var isWelcome = false
  private var isClosed = false
  /// The next `ExchangeRequest`.
  private var queued = FieldWriter()
  private var isRegistered = false
  private var retryMilliseconds = PeerLink.firstRetryMilliseconds
  private var retryTimer: LoopTimer?
  private var lastComplaint = ""

  private static let firstRetryMilliseconds = 25
  private static let lastRetryMilliseconds = 500
  private static let maximumQueuedBytes = 16 * 1024 * 1024
  private static let maximumRequestBytes = 1024 * 1024

  /// - Parameter addresses: the member's possible addresses, at least one, in the order to try.
  init(
    id: NodeID, addresses: [String], hello: @escaping @LoopActor () -> Kunlog_Raft_V1_Hello, tls: TLSConfiguration?,
    receiver: any RaftReceiver, logger: Logger
  ) {
    member = Member(id: id, address: addresses[0])
    alternatives = Array(addresses.dropFirst())
    self.tls = tls
    self.hello = hello
    self.receiver = receiver
    self.logger = logger
    channel = Self.channel(to: member.address, tls: tls)
  }

  private static func channel(to address: String, tls: TLSConfiguration?) -> RPCChannel {
    var options = RPCOptions()
    options.initialBackoffMilliseconds = Self.firstRetryMilliseconds
    options.maximumBackoffMilliseconds = Self.lastRetryMilliseconds
    options.writerQueueBytes = 4 * 1024 * 1024
    options.keepaliveMilliseconds = 3_000
    options.keepaliveTimeoutMilliseconds = 3_000
    let (host, port) = split(address)
    return RPCChannel(host: host, port: port, tls: tls, options: options)
  }

  private static func split(_ address: String) -> (host: String, port: Int) {
    guard let colon = address.lastIndex(of: ":") else { return (address, 0) }
    var host = address[..<colon]
    if host.hasPrefix("["), host.hasSuffix("]") { host = host.dropFirst().dropLast() }
    return (String(host), Int(address[address.index(after: colon)...]) ?? 0)
  }

  /// Whether it waits before reconnecting.
  var isPausing: Bool { !isClosed && reader == nil && retryTimer != nil }
  /// Whether the member has accepted the stream.
  var isOpen: Bool { isWelcome }
  /// The member's possible addresses, the current one first.
  var addresses: [String] { [member.address] + alternatives }

  func open() {
    guard !isClosed, reader == nil else { return }
    let (writer, reader) = channel.bidirectional(RaftService.exchange)
    self.writer = writer
    self.reader = reader
    reader.onMessage = { _ in self.welcomed() }
    reader.onEnd = { error in self.ended(error) }
    writer.onReady = { self.sendQueued() }
    if !writer.trySend(.with { $0.hello = hello() }) { reader.cancel() }
  }

  func close() {
    isClosed = true
    retryTimer?.cancel()
    let reader = reader
    self.reader = nil
    writer = nil
    isWelcome = false
    reader?.cancel()
    channel.close()
  }

  func send(_ message: Message) {
    guard isWelcome else { return }
    if queued.count >= Self.maximumRequestBytes { sendQueued() }
    guard queued.count < Self.maximumQueuedBytes else { return }
    message.write(to: &queued)
    guard !isRegistered else { return }
    isRegistered = true
    Loop.callAtEndOfTurn(self)
  }

  func endOfTurn() {
    isRegistered = false
    sendQueued()
  }

  private func sendQueued() {
    guard isWelcome, queued.count > 0, let writer, writer.isReady else { return }
    if !writer.trySend(written: queued) { logger.error("messages to member \(member.id) are too long to be sent") }
    queued.removeAll()
  }

  private func welcomed() {
    guard !isWelcome, !isClosed else { return }
    isWelcome = true
    retryMilliseconds = Self.firstRetryMilliseconds
    lastComplaint = ""
    receiver.connected(to: member.id)
  }

  private func tryNextAddress() {
    guard !isClosed, let next = alternatives.first else { return }
    alternatives.removeFirst()
    alternatives.append(member.address)
    member.address = next
    channel.close()
    channel = Self.channel(to: next, tls: tls)
  }

  private func ended(_ error: RPCError?) {
    guard !isClosed else { return }
    let wasWelcome = isWelcome
    isWelcome = false
    reader = nil
    writer = nil
    queued.removeAll()
    let complaint = error?.description ?? "it closed the stream"
    if complaint != lastComplaint {
      logger.info("no stream to member \(member.id) at \(member.address): \(complaint)")
      lastComplaint = complaint
    }
    retryTimer = LoopTimer(afterMilliseconds: retryMilliseconds) {
      if !wasWelcome { self.tryNextAddress() }
      self.open()
    }
    retryMilliseconds = min(retryMilliseconds * 2, Self.lastRetryMilliseconds)
    if wasWelcome { receiver.disconnected(from: member.id) }
  }
}
