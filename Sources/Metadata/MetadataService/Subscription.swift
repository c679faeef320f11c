import AccessControl
import EventLoop
import Metadata
import MetadataLog
import MetadataWire
import ProtocolMetadata
import RPC
import Replica

/// One subscription: a cursor, driven by gRPC's flow control. What the subscriber has not taken stays in the log. An
/// idle subscription is only this object: the hub pumps it when there are new records, the writer when there is room.
/// Only waiting for a disk or the leader needs a task.
@LoopActor
final class Subscription {
  typealias Writer = RPCWriter<Kunlog_Metadata_V1_SealedSubscribeResponse>
  typealias Response = Kunlog_Metadata_V1_SealedSubscribeResponse

  private static let bookmarkMilliseconds = 1_000
  /// A subscriber that is ahead of this replica for this long should use another one.
  private static let behindMilliseconds = 3_000
  /// Without a leader for this long, a replica ends its subscriptions: it may be cut off.
  private static let leaderlessMilliseconds = 3_000
  /// If a subscriber takes nothing for this long, records read for it are released; the second one is for images.
  private static let stallMilliseconds = 2_000
  private static let imageStallMilliseconds = 60_000
  /// Steps per turn: a subscriber that is far behind must not block the loop.
  private static let stepsPerTurn = 8

  let group: FilterGroup
  let connection: ObjectIdentifier
  private let service: MetadataService
  private let request: Kunlog_Metadata_V1_SubscribeRequest
  private let writer: Writer
  private let end: RPCStreamEnd
  /// The subscriber, if its access can be revoked during the subscription.
  private let revocable: AppendDesk.Asker?
  private var cursor: SubscriptionCursor
  private let start = Loop.now
  private var lastSent = Loop.now
  private var leaderlessSince: UInt64?
  /// Whether the subscriber may assume that this replica has a leader.
  private var hadLeader: Bool
  /// A task is running for it.
  private var isBusy = false
  private var isConfirmed = false
  private(set) var isOver = false

  init(
    _ service: MetadataService, _ request: Kunlog_Metadata_V1_SubscribeRequest, _ cursor: SubscriptionCursor,
    _ group: FilterGroup, _ writer: Writer, _ context: RPCContext, _ end: RPCStreamEnd
  ) {
    self.service = service
    self.request = request
    self.cursor = cursor
    self.group = group
    self.writer = writer
    self.end = end
    hadLeader = service.replica.leaderID != nil
    connection = context.connection
    revocable = AppendDesk.Asker(context).flatMap { $0.caller.isRevocable ? $0 : nil }
    // The call holds these closures, and releases them when it ends.
    writer.onReady = { [self] in pump() }
    context.onCancel { [self] in finish(RPCError(.cancelled, "the subscriber has disconnected")) }
  }

  /// Starts; call it once.
  func begin() {
    keepAwake()
    // A replica that has just started may have applied little of what is committed, and its image would be outdated.
    guard request.wantImage else { return pump() }
    work { [self] in try await service.confirm() }
  }

  /// Sends what is available, as far as the subscriber takes it.
  func pump() {
    guard !isBusy, !isOver else { return }
    let state = service.machine.state
    do {
      if let revocable { try service.desk.gate?.recheck(revocable.caller, peerAddress: revocable.address) }
      for _ in 0..<Self.stepsPerTurn {
        guard writer.isReady, try step(state) else { return }
      }
    } catch { return finish(error) }
    if !isBusy, !isOver { LoopTimer(afterMilliseconds: 0) { [self] in pump() } }
  }

  /// Sends the next messages. False if there are none, or they are not ready.
  private func step(_ state: MetadataState) throws -> Bool {
    if let position = cursor.sharedPosition, position < state.image.index,
      let step = try group.step(after: position, state)
    {
      if let messages = step.messages {
        guard writer.trySend(messages) else { return false }
        service.statistics.sentRecords &+= UInt64(step.run.elements.count)
        lastSent = Loop.now
      }
      cursor.advance(over: step.run)
      return true
    }
    switch cursor.next(state, credit: .max, isBookmarkDue: isBookmarkDue) {
    case .records(let elements):
      guard !elements.isEmpty else { return true }
      service.statistics.sentRecords &+= UInt64(elements.count)
      try send(group.sealed.messages(elements))
      return true
    case .summary(let summary):
      let bytes = try summary.encoded()
      try send(.init(.with { $0.summary = .init(bytes) }))
      return true
    case .image(let image): work { [self] in try await send(image) }
    case .bookmark(let index):
      try checkLeader()
      service.statistics.sentBookmarks &+= 1
      try send(
        .init(
          .with {
            $0.bookmark = index; $0.follower = service.follower
          }))
      return true
    case .readLog(let index): work { [self] in try await readLog(from: index) }
    case .wait: break
    case .behind: try behind()
    case .compacted(let first):
      throw RPCError(.outOfRange, "records before index \(first) have been compacted")
    case .finished: finish(nil)
    }
    return false
  }

  /// The writer is ready, so it accepts messages of any size.
  private func send(_ messages: SealedRecords.Message) throws {
    guard writer.trySend(messages) else { throw RPCError(.cancelled, "the call is over") }
    lastSent = Loop.now
  }

  /// The loss of the leader is reported without delay, so that the subscriber can move to another replica.
  private var isBookmarkDue: Bool {
    milliseconds(since: lastSent) >= bookmarkMilliseconds || (hadLeader && service.replica.leaderID == nil)
  }

  /// A subscriber with a limit on staleness gets bookmarks more often.
  private var bookmarkMilliseconds: Int {
    staleness.map { max(100, min(Self.bookmarkMilliseconds, $0 / 2)) } ?? Self.bookmarkMilliseconds
  }

  private var staleness: Int? {
    request.maximumStalenessMilliseconds == 0 ? nil : max(200, Int(request.maximumStalenessMilliseconds))
  }

  /// The position up to which it has been served.
  var position: UInt64 { cursor.position }

  /// Bytes buffered for this subscriber alone.
  var heldBytes: Int { writer.queuedBytes + cursor.pendingBytes }

  /// Called periodically.
  func sweep() {
    guard !isOver else { return }
    keepAwake()
    do throws(RPCError) { try checkStaleness() } catch { return finish(error) }
    let silence = milliseconds(since: lastSent)
    if !writer.isReady, silence > Self.stallMilliseconds { cursor.dropPending() }
    if isBookmarkDue { pump() }
  }

  /// The heartbeats of a resting group are too rare for a low limit on staleness.
  private func keepAwake() {
    if let staleness, staleness < 2 * service.replica.configuration.raft.restMilliseconds { service.replica.wake() }
  }

  private func checkStaleness() throws(RPCError) {
    // A group that rested at the start needs a moment to wake.
    guard let staleness, milliseconds(since: start) > 100 else { return }
    let contact = service.replica.contactMilliseconds ?? UInt64(milliseconds(since: start))
    guard contact > staleness else { return }
    throw RPCError(
      .unavailable,
      "this meta node has heard from no \(service.replica.status.role == .leader ? "quorum" : "leader") "
        + "for \(contact) ms, more than the \(staleness) that the subscriber accepts: ask another one")
  }

  // MARK: Asynchronous work

  private func work(_ body: @escaping @LoopActor @Sendable () async throws -> Void) {
    isBusy = true
    LoopActor.start { [self] in
      var failure: (any Error)?
      do { try await body() } catch { failure = error }
      isBusy = false
      if let failure { finish(failure) } else { pump() }
    }
  }

  private func send(_ image: Image) async throws {
    service.statistics.sentImages &+= 1
    // Who follows no roles has no use for the seals of their verifiers either.
    let shown = group.filter.passesRoles ? image : image.mappingSecrets { _, _ in "" }
    var encoder = ImageEncoder(shown.disclosed(group.sealed.disclosure))
    while !isOver, let part = try encoder.next() {
      try await awaitRoom()
      try send(.init(.with { $0.image = .init(part) }))
      // Let the loop do other work during a large image.
      try await loopSleep(milliseconds: 0)
    }
  }

  /// Waits for room; abandons a subscriber that no longer reads, so that its image can be released.
  private func awaitRoom() async throws {
    var waits = 1
    while !writer.isReady, !isOver {
      guard milliseconds(since: lastSent) < Self.imageStallMilliseconds else {
        throw RPCError(
          .resourceExhausted, "the image was not read for \(Self.imageStallMilliseconds / 1000) s: start again")
      }
      try await loopSleep(milliseconds: waits)
      waits = min(waits * 2, 50)
    }
  }

  private func readLog(from index: UInt64) async throws {
    var reading = cursor
    try await service.read(from: index, readsArchive: request.readArchive, into: &reading)
    cursor = reading
  }

  // MARK: Subscribers ahead of this replica, and a replica that is cut off

  private func behind() throws(RPCError) {
    let reached = max(service.machine.image.index, service.replica.appliedIndex)
    switch request.futureIndex {
    case .wait: try heartbeat()
    case .refuse:
      guard isConfirmed else {
        return work { [self] in
          try await service.confirm()
          isConfirmed = true
        }
      }
      guard reached < request.afterIndex else { return try heartbeat() }
      throw RPCError(
        .outOfRange, "index \(request.afterIndex) is in the future: the log goes to \(reached)",
        metadata: [("kunlog-reason", "future-index")])
    default:
      guard milliseconds(since: start) >= Self.behindMilliseconds else { return }
      throw RPCError(
        .unavailable, "this meta node is at index \(service.machine.image.index), behind \(request.afterIndex)")
    }
  }

  /// Sends only a sign of life.
  private func heartbeat() throws(RPCError) {
    guard isBookmarkDue else { return }
    try checkLeader()
    guard writer.trySend(try .init(.with { $0.follower = service.follower })) else { return }
    lastSent = Loop.now
  }

  private func checkLeader() throws(RPCError) {
    hadLeader = service.replica.leaderID != nil
    guard !hadLeader else {
      leaderlessSince = nil
      return
    }
    let since = leaderlessSince ?? Loop.now
    leaderlessSince = since
    guard milliseconds(since: since) < Self.leaderlessMilliseconds else {
      throw RPCError(.unavailable, "this meta node knows no leader")
    }
  }

  private func finish(_ error: (any Error)?) {
    guard !isOver else { return }
    isOver = true
    writer.onReady = nil
    service.hub.remove(self)
    end(error)
  }

  private func milliseconds(since time: UInt64) -> Int { Int((Loop.now - time) / 1_000_000) }
}
