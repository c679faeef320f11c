import Cancellation
import Coordination
import EventLoop
import Logging
import Metadata
import MetadataClient
import RPC
import SQLTypes
import ShardClient

/// This loop's own epoch: joins the cluster, notices when it is fenced or cut off, and joins again (docs/design/fencing.md).
@LoopActor
package final class LoopMembership {
  /// How the loop reaches the metadata log and the shards.
  package struct Links {
    package let log: MetadataClient
    package let shards: StorageClient
  }

  private static let tickMilliseconds = 500
  /// How long a statement waits for a loop that cannot serve.
  private static let joiningMilliseconds = 3000
  /// After so long without news of the metadata log, the loop asks whether it still belongs to the cluster.
  private static let silenceMilliseconds: UInt64 = 1500
  private static let questionMilliseconds = 1000
  /// It is cut off after so many unanswered questions in a row.
  private static let cutOffQuestions = 2
  private static let cutOffReason = "it reaches neither the metadata log nor a shard"

  private let services: LoopServices
  private let logger = Logger(label: "compute")
  /// nil if there is no network, in tests, and after `leave`.
  package private(set) var links: Links?
  /// The epoch of new statements. A new one takes its place only when the loop knows the table locks of all others.
  package private(set) var current = ServingEpoch(0)
  /// The epoch under which it answers other loops; 0: none.
  package private(set) var number: UInt64 = 0
  package private(set) var epochs = EpochTable()
  /// The metadata index of the last change of `epochs`.
  private(set) var epochsIndex: UInt64 = 0
  /// Woken when `epochs` or the loop's own state change.
  let changes = WakeUp()
  /// The last epoch that had begun when this process started.
  private var lastBeforeStart: UInt64 = 0
  private var isJoining = false
  private var timer: LoopTimer?
  private var lease = EpochLease()
  private var renewals = LeaseRenewals()
  private var question: Task<Void, Never>?
  private var unansweredQuestions = 0 { didSet { if unansweredQuestions < oldValue { changes.wake() } } }
  /// The shard that answered the last question.
  private var witness: ShardID?

  init(_ services: LoopServices) { self.services = services }

  /// It reaches neither the metadata log nor the leader of any shard.
  package var isCutOff: Bool { unansweredQuestions >= Self.cutOffQuestions }

  /// Why the loop cannot serve; nil if it can.
  package var unreadiness: String? {
    if isCutOff { return Self.cutOffReason }
    if current.hasEnded, number > 0 { return "it waits for the table locks of the other compute nodes" }
    return current.hasEnded ? "it has to join the cluster, for which it needs the metadata log" : nil
  }

  /// Call it once the catalog is read, before clients are accepted.
  package func open(log: MetadataClient, shards: StorageClient) {
    links = Links(log: log, shards: shards)
    current.hasEnded = log.image.featureLevel >= FeatureLevel.epochs
    lastBeforeStart = log.image.epochs.last?.number ?? 0
    shards.onFenced = { [self] in if $0 == number { fenced() } }
  }

  /// Call it once the log has the loop's address. Returns when statements can run.
  package func join() async {
    links?.log.observe(withOutcomes: false) { [self] _ in followLog() }
    timer = LoopTimer(everyMilliseconds: Self.tickMilliseconds) { [self] in tick() }
    followLog()
    if current.hasEnded { await beginEpoch(isFirst: true) }
  }

  /// A loop that stops without commits in doubt retires its own epoch, so nobody has to fence it.
  package func leave() async {
    timer?.cancel()
    let isClean = !exchange(&current.hasEnded, with: true)
    let (links, number) = (self.links.take(), exchange(&self.number, with: 0))
    changes.wake()
    guard let links, isClean, number > 0, links.shards.slots.isIdle else { return }
    _ = try? await links.log.append([.node(.retireEpoch(number))], timeoutMilliseconds: RoundTrip.extend(200))
  }

  package func awaitServing() async throws(SQLError) {
    _ = await changes.wait(until: loopTime(inMilliseconds: Self.joiningMilliseconds)) { unreadiness == nil }
    if let unreadiness { throw Self.refusal(unreadiness) }
  }

  /// Gives a fenced loop a moment to join again. After a stall, the log's silence does not mean that it is out of reach.
  package func awaitRejoining() async {
    guard current.hasEnded else { return }
    _ = await changes.wait(until: loopTime(inMilliseconds: Self.joiningMilliseconds)) { !current.hasEnded || isCutOff }
  }

  /// Returns when the loop serves under a lease, or is fenced and lacks the log; see `hasStaleLogin`. Throws 57P03.
  package func admitLogin() async throws(SQLError) {
    do throws(SQLError) {
      repeat {
        if isCutOff { throw Self.refusal(Self.cutOffReason) }
        if current.hasEnded, links?.log.silenceMilliseconds ?? 0 > Self.silenceMilliseconds { return }
        try await awaitServing()
        try await awaitLease(of: current)
      } while current.hasEnded
    } catch {
      throw SQLError(.cannotConnectNow, error.message, hint: error.hint)
    }
  }

  private static func refusal(_ reason: String) -> SQLError {
    SQLError(
      .connectionFailure, "the compute node cannot serve: \(reason)",
      hint: "Connect to another compute node, or try again later.")
  }

  private func tick() {
    guard let links else { return }
    let isSilent = links.log.silenceMilliseconds > Self.silenceMilliseconds
    if !isSilent { unansweredQuestions = 0 }
    if renewals.tick() || isSilent { ask() }
    if number > 0 { links.shards.reach.tick(links.shards, epoch: number) }
    services.fences.tick()
    services.peers.tick()
  }

  // MARK: Epochs

  /// Whether a fenced epoch was this loop's own, or belonged to this node before its restart. Further loops end with the first one.
  func hasOutlived(_ epoch: LoopEpoch) -> Bool {
    epoch.loop == services.nodeID || epoch.loop.loopOwner == services.nodeID && epoch.number <= lastBeforeStart
  }

  private func followLog() {
    guard let image = links?.log.image, image.featureLevel >= FeatureLevel.epochs,
      image.epochs != epochs || epochsIndex == 0
    else { return }
    (epochs, epochsIndex) = (image.epochs, image.index)
    if current.number == 0, !current.hasEnded {
      // The feature level has just risen.
      guard let first = epochs.liveEpoch(of: services.nodeID) else { return fenced() }
      (number, current.number) = (first.number, first.number)
    } else if number > 0, epochs.state(of: number) != .live {
      fenced()
    }
    services.tableLocks.epochsChanged()
    services.notifications.epochsChanged()
    services.peers.epochsChanged()
    changes.wake()
  }

  private func fenced() {
    let ended = exchange(&number, with: 0)
    changes.wake()
    guard !exchange(&current.hasEnded, with: true) else { return }
    logger.warning("epoch \(ended) of this node is fenced: its transactions and locks are lost, and it joins again")
    services.sessions.epochEnded()
    LoopActor.start { await self.beginEpoch(isFirst: false) }
  }

  /// A session's change may still reach the log, and must not do so after its locks are free. So it keeps them, and the loop begins
  /// a new epoch once the log answers again.
  package func renounce(_ epoch: SessionEpoch) {
    guard case let doubted = epoch.number, doubted > 0 else { return }
    epoch.commitSent()
    LoopActor.start { [self] in
      while let log = links?.log, number == doubted {
        if (try? await log.catchUp()) != nil, number == doubted { fenced() }
        try? await loopSleep(milliseconds: 100)
      }
      epoch.commitEnded()
    }
  }

  private func beginEpoch(isFirst: Bool) async {
    guard !exchange(&isJoining, with: true) else { return }
    defer { isJoining = false }
    let patience = Fences.patienceMilliseconds
    let warning = LoopTimer(afterMilliseconds: patience, repeatMilliseconds: patience) { [self] in
      guard number > 0, let reason = services.fences.unconfirmed.detail else { return }
      logger.warning("waits for the table locks of a compute node that does not answer. \(reason)")
    }
    defer { warning.cancel() }
    while let log = links?.log, current.hasEnded {
      do throws(MetadataError) {
        if number == 0 {
          if !isFirst {
            try await log.catchUp(timeoutMilliseconds: RoundTrip.extend(Self.questionMilliseconds))
            await services.peers.awaitAny()
          }
          let events = try await log.append([.node(.beginEpoch(loop: services.nodeID))]).events
          for case .node(.epochBegun(let epoch)) in events where epochs.state(of: epoch.number) == .live {
            number = epoch.number
          }
          services.fences.retire()
        }
        if number > 0, await services.tableLocks.learnAll(), number > 0, links != nil { serve() }
      } catch {
        logger.warning("cannot join the cluster, and tries again: \(error)")
        try? await loopSleep(milliseconds: 200)
      }
    }
  }

  private func serve() {
    services.sessions.epochBegins()
    (current, unansweredQuestions) = (ServingEpoch(number), 0)
    changes.wake()
  }

  // MARK: Whether it still belongs to the cluster

  /// Whether the epoch cannot have been retired by that time, see `EpochLease`. Followers and the loop's own catalog know no fences.
  package func hasLease(of epoch: UInt64, at time: UInt64 = Loop.now) -> Bool {
    guard epoch > 0 else { return true }
    renewals.isUsed = true
    return lease.covers(epoch, at: time)
  }

  /// Returns when the epoch has a lease or has ended. Throws 08006 if the loop is cut off.
  package func awaitLease(of epoch: ServingEpoch) async throws(SQLError) {
    let (start, deadline) = (Loop.now, loopTime(inMilliseconds: Fences.patienceMilliseconds))
    while !epoch.hasEnded, !hasLease(of: epoch.number, at: start) {
      let isLast = Loop.now > deadline
      await ask().value
      if isCutOff || isLast && !lease.covers(epoch.number, at: start) { throw Self.refusal(Self.cutOffReason) }
    }
  }

  /// Asks the metadata log whether the epoch is live, and the shards if the log is slow.
  @discardableResult
  private func ask() -> Task<Void, Never> {
    if let question { return question }
    let task = LoopActor.start { [self] in
      let (epoch, start, patience) = (current, Loop.now, RoundTrip.extend(Self.questionMilliseconds))
      let isAnswered = await isAnswered(about: epoch.number, withinMilliseconds: patience)
      // Refused connections come back at once, also during a short restart.
      if !isAnswered {
        try? await loopSleep(milliseconds: millisecondsLeft(until: start + UInt64(patience) * 1_000_000))
      }
      if isAnswered, !epoch.hasEnded { lease.confirmed(epoch.number, askedAt: start) }
      (question, unansweredQuestions) = (nil, isAnswered ? 0 : unansweredQuestions + 1)
      if isCutOff { cutOff() } else if !isAnswered, links != nil { ask() }
    }
    question = task
    return task
  }

  /// An answer that the epoch has ended leads to `fenced`.
  private func isAnswered(about epoch: UInt64, withinMilliseconds patience: Int) async -> Bool {
    // Shards below feature level 29 do not know the question.
    guard let links, epochsIndex > 0 else { return true }
    let log = LoopActor.start { (try? await links.log.catchUp(timeoutMilliseconds: patience)).map { _ in true } }
    var questions: [@LoopActor @Sendable () async -> Bool?] = [{ await log.value }]
    if await firstAnswer(withinMilliseconds: RoundTrip.extend(50, trips: 2), of: questions) != nil { return true }
    for shard in witness.take().map({ [$0] }) ?? Array(links.log.image.shards.keys) {
      questions.append { [self] in
        guard await links.shards.fence(nil, on: shard, from: epoch, withinMilliseconds: patience) else { return nil }
        witness = shard
        return true
      }
    }
    return await firstAnswer(withinMilliseconds: patience, of: questions) != nil
  }

  private func cutOff() {
    services.sessions.cutOff(Self.refusal(Self.cutOffReason))
  }
}
