import Cancellation
import Coordination
import EventLoop
import Metadata
import OperationsWire
import ProtocolOperations
import RPC
import SQLTypes
import ShardClient
import TableLocking

/// The table locks of a session. It takes weak ones at its own node, which costs no message, and strong ones at every
/// compute node, in the order of their ids.
///
/// Locks are released in the reverse order of taking them: back to a `mark`.
@LoopActor
package final class SessionTableLocks {
  /// A request that is not granted everywhere yet.
  package struct Wait {
    package var request: NodeTableLocks.Request
    /// On `Loop.now`'s clock, and in microseconds since 1970.
    var since: UInt64
    package var startMicroseconds: Int64
    var asked: Set<LoopEpoch> = []
    var remedy: DeadlockRemedy?
  }

  /// How long one question to a node waits for the locks.
  private static let pollMilliseconds = 100
  private static let answerMilliseconds = 2000

  package let owner: SessionReference
  package let epoch: SessionEpoch
  let services: LoopServices
  private var node: NodeTableLocks { services.tableLocks }
  package private(set) var held: [TableLock] = []
  package private(set) var wait: Wait?
  /// The locks up to this mark outlast transactions: those of MySQL's LOCK TABLES, and of a definition that commits
  /// several times.
  package var kept = 0
  package var beforeEpochs = BeforeEpochs()
  private var strongCount = 0
  private var holdsMirrorKeys = false
  /// Whether other nodes may keep something that the session no longer holds or wants.
  private var hasNews = false
  /// The metadata index that other nodes reach before they release anything.
  private var metadataIndex: UInt64 = 0
  private var awaitsCommits = false
  /// A statement that is being stopped may still ask for locks then.
  private var hasEnded = false

  package init(_ owner: SessionReference, _ epoch: SessionEpoch, _ services: LoopServices) {
    (self.owner, self.epoch, self.services) = (owner, epoch, services)
  }

  /// The present state, for `release` and `kept`.
  package var mark: Int { held.count }

  package func holds(_ lock: TableLock) -> Bool {
    held.count <= 16 ? held.contains(lock) : node.queue.holds(lock, owner)
  }

  /// Adds a weak lock that the node admits.
  package func hold(_ lock: TableLock) {
    guard !hasEnded, !holds(lock) else { return }
    held.append(lock)
    node.hold(lock, owner)
  }

  /// Adds the lock that stands for a row key of an automatic mirror. Others only wait for it passively, so it is always admitted.
  package func hold(_ lock: TableLock, forKey key: [StoredValue], of table: ObjectID) {
    guard !hasEnded, !holds(lock) else { return }
    node.mirrorKeys.add(key, of: table, owner, mark: mark)
    holdsMirrorKeys = true
    hold(lock)
  }

  // MARK: Taking

  /// Asks for the locks and waits. False if they are not granted by the deadline, which is on `Loop.now`'s clock.
  ///
  /// - Parameter isPassive: takes nothing, and only waits until those have ended who are in the way now.
  package func take(_ locks: [TableLock], isPassive: Bool = false, until deadline: UInt64, _ scope: CancellationScope)
    async throws(SQLError) -> Bool
  {
    let isStrong = locks.contains(where: \.mode.isStrong)
    var isHeld = false
    defer {
      wait = nil
      node.set(owner, held: held, request: nil)
      if isStrong, !isHeld { withdraw() }
      node.watch(self, strongCount > 0)
    }
    begin(locks, isPassive: isPassive)
    while let next = loops(isStrong: isStrong).first(where: { wait?.asked.contains($0) == false }) {
      wait?.asked.insert(next)
      while try await !ask(next, until: deadline, scope) {
        if wait?.remedy == .fail { throw Self.deadlock }
        guard Loop.now < deadline else { return false }
        guard wait?.remedy == .stepBack else { continue }
        begin(locks, isPassive: isPassive)
        await tell()
        break
      }
    }
    if epoch.hasEnded { throw .fenced }
    guard !isPassive, !hasEnded else { return true }
    isHeld = true
    held += locks
    strongCount += locks.count(where: \.mode.isStrong)
    return true
  }

  /// Where to ask, in order. Fenced epochs come first, so that nobody queues behind a request that waits for their retirement.
  private func loops(isStrong: Bool) -> [LoopEpoch] {
    let own = LoopEpoch(loop: owner.nodeID, number: epoch.number)
    guard isStrong else { return [own] }
    let others = epoch.number == 0 ? services.olderPeers.ids.map { LoopEpoch(loop: $0, number: 0) } : services.peers.all
    let fences = services.membership.epochs.fences
    return others.filter { fences[$0.number] != nil }
      + (others.filter { fences[$0.number] == nil } + [own]).sorted { $0.loop < $1.loop }
  }

  /// Replaces an earlier request by one that no node has yet.
  private func begin(_ locks: [TableLock], isPassive: Bool) {
    wait = Wait(
      request: .init(number: node.nextSequence(), locks: locks, isPassive: isPassive), since: Loop.now,
      startMicroseconds: services.clock())
    if strongCount == 0 { beforeEpochs = BeforeEpochs(toldAt: Loop.now) } else { beforeEpochs.missed = [:] }
    node.set(owner, held: held, request: nil)
    node.watch(self, true)
  }

  /// Whether nothing is in the way at a loop.
  private func ask(_ loop: LoopEpoch, until deadline: UInt64, _ scope: CancellationScope) async throws(SQLError) -> Bool
  {
    try scope.check()
    if epoch.hasEnded { throw .fenced }
    let milliseconds = min(Self.pollMilliseconds, Int((deadline - min(deadline, Loop.now)) / 1_000_000))
    let isOwn = loop.loop == owner.nodeID && (loop.number == epoch.number || loop.number == 0)
    if isOwn {
      node.set(owner, held: held, request: wait?.request)
      if node.queue.isGranted(to: owner) { return true }
    }
    // Even NOWAIT has to give the other loop time to answer.
    let end = min(
      max(deadline, loopTime(inMilliseconds: RoundTrip.extend(Self.answerMilliseconds))),
      loopTime(inMilliseconds: Fences.patienceMilliseconds))
    let answer = await scope.answer { [self] () -> Bool? in
      if isOwn { return await node.isGranted(to: owner, withinMilliseconds: milliseconds) }
      var message = nextMessage(for: loop)
      message.waitMilliseconds = UInt32(milliseconds)
      guard loop.number > 0 else { return await askBeforeEpochs(message, at: loop.loop) }
      switch await services.peers.send(
        .tableLocks(message), to: loop, from: epoch.number, index: metadataIndex, until: end)
      {
      case .answered(let answer): return answer.isGranted
      case .fenced: return await services.fences.areRetired([loop.number], by: end) ? true : nil
      case .failed: return nil
      }
    }
    try scope.check()
    if let isGranted = answer ?? nil { return isGranted }
    guard Loop.now >= deadline else { throw epoch.hasEnded ? .fenced : services.fences.unconfirmed }
    return false
  }

  /// Does not wait for the nodes: a cancel must not. The next `release` does.
  private func withdraw() {
    hasNews = true
    LoopActor.start { await self.tell() }
  }

  func apply(_ remedy: DeadlockRemedy, toWaitFrom startMicroseconds: Int64?) {
    if wait?.startMicroseconds == startMicroseconds { wait?.remedy = remedy }
  }

  private static let deadlock = SQLError(
    .deadlockDetected, "deadlock detected",
    detail: "The transaction waited for a table lock of another one, which waited for it.",
    hint: "Retry the transaction.")

  // MARK: Releasing

  /// Releases what was taken after the mark and is not kept. Returns when all nodes have done so, and have this node's
  /// catalog.
  ///
  /// - Parameter hasDefined: other nodes get the catalog even if they have no lock to release.
  /// - Returns: false if a node that has neither answered nor been fenced may still use the old catalog.
  @discardableResult
  package func release(to mark: Int = 0, hasDefined: Bool = false) async -> Bool {
    releaseHere(to: mark) || hasDefined ? await publish(awaitsRetirement: hasDefined) : true
  }

  /// Whether no other node knows of them, or has to.
  package var areAllHere: Bool { strongCount == 0 && !hasNews }

  /// Whether it holds or wants a strong lock.
  package var concernsOthers: Bool { strongCount > 0 || wait?.request.locks.contains(where: \.mode.isStrong) == true }

  /// The epoch has ended. Other loops release the locks when it is retired.
  package func drop() {
    _ = releaseHere(to: 0)
    hasNews = false
  }

  /// The same without waiting for other nodes.
  package func releaseSoon() {
    if releaseHere(to: 0) { LoopActor.start { await self.publish() } }
  }

  /// The session has ended.
  package func end() {
    hasEnded = true
    releaseSoon()
  }

  /// Whether other nodes must be told.
  private func releaseHere(to mark: Int) -> Bool {
    let mark = hasEnded ? 0 : max(mark, kept)
    guard mark < held.count else { return hasNews }
    guard !epoch.mustKeepLocks else {
      if !exchange(&awaitsCommits, with: true) {
        epoch.afterCommits { [self] in
          awaitsCommits = false
          if !services.sessions.isBusy(owner) { releaseSoon() }
        }
      }
      return hasNews
    }
    let strong = strongCount == 0 ? 0 : held[mark...].count(where: \.mode.isStrong)
    held.removeLast(held.count - mark)
    if holdsMirrorKeys { holdsMirrorKeys = node.mirrorKeys.release(to: mark, owner) }
    node.set(owner, held: held, request: nil)
    guard strong > 0 else { return hasNews }
    strongCount -= strong
    metadataIndex = services.metadata.catalogIndex
    node.watch(self, strongCount > 0)
    return true
  }

  @discardableResult
  private func publish(awaitsRetirement: Bool = false) async -> Bool {
    (hasNews, metadataIndex) = (false, services.metadata.catalogIndex)
    return await tell(awaitsRetirement: awaitsRetirement)
  }

  // MARK: Other nodes

  func nextMessage(for loop: LoopEpoch) -> SessionLocks {
    .with {
      ($0.session, $0.sequence, $0.metadataIndex) = (owner.message, node.nextSequence(), metadataIndex)
      $0.held = held.filter(\.mode.isStrong).messages
      guard let wait, wait.asked.contains(loop) else { return }
      ($0.wanted, $0.requestNumber, $0.isPassive) = (
        wait.request.locks.messages, wait.request.number, wait.request.isPassive
      )
    }
  }

  /// Sends the present state to all other loops. False if one can be neither reached nor fenced.
  @discardableResult
  private func tell(awaitsRetirement: Bool = false) async -> Bool {
    guard !epoch.hasEnded else { return false }
    guard epoch.number > 0 else {
      await tellBeforeEpochs(services.olderPeers.ids)
      return true
    }
    return await services.peers.broadcast(from: epoch.number, index: metadataIndex, awaitsRetirement: awaitsRetirement)
    {
      .tableLocks(nextMessage(for: $0))
    } != nil
  }
}
