import EventLoop
import Metadata
import OperationsWire
import ProtocolOperations
import SQLTypes
import TableLocking

/// The table locks of a session. It takes weak ones at its own node, which costs no message, and strong ones at every
/// compute node, in the order of their ids.
///
/// Locks are released in the reverse order of taking them: back to a `mark`.
@LoopActor
package final class SessionTableLocks {
  /// A request that is not granted everywhere yet.
  struct Wait {
    var request: NodeTableLocks.Request
    /// On `Loop.now`'s clock, and in microseconds since 1970.
    var since: UInt64
    var startMicroseconds: Int64
    var asked: Set<NodeID> = []
    var remedy: DeadlockRemedy?
  }

  /// How long one question to a node waits for the locks.
  private static let pollMilliseconds = 100

  let owner: SessionReference
  private let services: ExecutionServices
  private var node: NodeTableLocks { services.tableLocks }
  private(set) var held: [TableLock] = []
  private(set) var wait: Wait?
  /// The locks up to this mark outlast transactions: those of MySQL's LOCK TABLES, and of a definition that commits
  /// several times.
  package var kept = 0
  /// The nodes that have not confirmed the last strong request.
  private(set) var missed: [NodeID: ComputePeers.Answer] = [:]
  private var strongCount = 0
  /// Whether other nodes may keep something that the session no longer holds or wants.
  private var hasNews = false
  private var sequence: UInt64 = 0
  /// The metadata index that other nodes reach before they release anything.
  private var metadataIndex: UInt64 = 0
  private var toldAt: UInt64 = 0
  /// This node was silent for so long that others have dropped the locks.
  private var isLost = false
  /// A statement that is being stopped may still ask for locks then.
  private var hasEnded = false

  init(_ owner: SessionReference, _ services: ExecutionServices) { (self.owner, self.services) = (owner, services) }

  /// The present state, for `release` and `kept`.
  package var mark: Int { held.count }

  func holds(_ lock: TableLock) -> Bool { node.queue.holds(lock, owner) }

  /// Adds a weak lock that the node admits.
  func hold(_ lock: TableLock) {
    guard !hasEnded, !holds(lock) else { return }
    held.append(lock)
    node.hold(lock, owner)
  }

  // MARK: Taking

  /// Asks for the locks and waits. False if they are not granted by the deadline, which is on `Loop.now`'s clock.
  ///
  /// - Parameter isPassive: takes nothing, and only waits until those have ended who are in the way now.
  func take(_ locks: [TableLock], isPassive: Bool = false, until deadline: UInt64, _ scope: StatementScope)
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
    while let next = ([owner.nodeID] + (isStrong ? node.peers.ids : [])).filter({ wait?.asked.contains($0) == false })
      .min()
    {
      wait?.asked.insert(next)
      while try await !ask(next, until: deadline, scope) {
        if wait?.remedy == .fail { throw Self.deadlock }
        guard Loop.now < deadline else { return false }
        guard wait?.remedy == .stepBack else { continue }
        begin(locks, isPassive: isPassive)
        await tell(node.peers.ids)
        break
      }
    }
    guard !isPassive, !hasEnded else { return true }
    isHeld = true
    held += locks
    strongCount += locks.count(where: \.mode.isStrong)
    return true
  }

  /// Replaces an earlier request by one that no node has yet.
  private func begin(_ locks: [TableLock], isPassive: Bool) {
    sequence += 1
    wait = Wait(
      request: .init(number: sequence, locks: locks, isPassive: isPassive), since: Loop.now,
      startMicroseconds: services.clock())
    missed = [:]
    if strongCount == 0 { (toldAt, isLost) = (Loop.now, false) }
    node.set(owner, held: held, request: nil)
    node.watch(self, true)
  }

  /// Whether nothing is in the way at a node.
  private func ask(_ id: NodeID, until deadline: UInt64, _ scope: StatementScope) async throws(SQLError) -> Bool {
    try scope.check()
    let milliseconds = min(Self.pollMilliseconds, Int((deadline - min(deadline, Loop.now)) / 1_000_000))
    if id == owner.nodeID {
      node.set(owner, held: held, request: wait?.request)
      if node.queue.isGranted(to: owner) { return true }
    }
    let answer = await scope.answer { [self] () -> ComputePeers.Answer in
      guard id != owner.nodeID else {
        return await node.isGranted(to: owner, withinMilliseconds: milliseconds) ? .granted : .waiting
      }
      var message = nextMessage(for: id)
      message.waitMilliseconds = UInt32(milliseconds)
      return await withUnsafeContinuation { continuation in
        node.peers.send(message, to: id) { continuation.resume(returning: $0) }
      }
    }
    try scope.check()
    if answer == .down || answer == .unconfirmed { missed[id] = answer }
    return answer != .waiting && answer != nil
  }

  /// Does not wait for the nodes: a cancel must not. The next `release` does.
  private func withdraw() {
    hasNews = true
    for id in node.peers.ids { node.peers.send(nextMessage(for: id), to: id) }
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
  package func release(to mark: Int = 0, hasDefined: Bool = false) async {
    if releaseHere(to: mark) || hasDefined { await publish() }
  }

  /// Whether no other node knows of them, or has to.
  var areAllHere: Bool { strongCount == 0 && !hasNews && (try? checkNotLost()) != nil }

  /// The same without waiting for other nodes.
  func releaseSoon() {
    if releaseHere(to: 0) { LoopActor.start { await self.publish() } }
  }

  /// The session has ended.
  func end() {
    hasEnded = true
    releaseSoon()
  }

  /// Whether other nodes must be told.
  private func releaseHere(to mark: Int) -> Bool {
    let mark = hasEnded ? 0 : max(mark, kept)
    guard mark < held.count else { return hasNews }
    let strong = strongCount == 0 ? 0 : held[mark...].count(where: \.mode.isStrong)
    held.removeLast(held.count - mark)
    node.set(owner, held: held, request: nil)
    guard strong > 0 else { return hasNews }
    strongCount -= strong
    metadataIndex = services.metadata.catalogIndex
    node.watch(self, strongCount > 0)
    return true
  }

  private func publish() async {
    (hasNews, metadataIndex) = (false, services.metadata.catalogIndex)
    await tell(node.peers.ids)
  }

  // MARK: Other nodes

  private func nextMessage(for id: NodeID) -> SessionLocks {
    sequence += 1
    return .with {
      ($0.session, $0.sequence, $0.metadataIndex) = (owner.message, sequence, metadataIndex)
      $0.held = held.filter(\.mode.isStrong).messages
      guard let wait, wait.asked.contains(id) else { return }
      ($0.wanted, $0.requestNumber, $0.isPassive) = (
        wait.request.locks.messages, wait.request.number, wait.request.isPassive
      )
    }
  }

  /// Sends the present state to the nodes side by side.
  func tell(_ ids: [NodeID]) async {
    guard !ids.isEmpty else { return }
    await withUnsafeContinuation { continuation in
      var left = ids.count
      for id in ids {
        node.peers.send(nextMessage(for: id), to: id) { _ in
          left -= 1
          if left == 0 { continuation.resume() }
        }
      }
    }
  }

  /// Shows other nodes that the session is alive, if that is due.
  func renew() {
    guard strongCount > 0 || wait?.request.locks.contains(where: \.mode.isStrong) == true,
      Loop.now - toldAt >= NodeTableLocks.renewalMilliseconds * 1_000_000
    else { return }
    (isLost, toldAt) = (mayBeLost, Loop.now)
    for id in node.peers.ids { node.peers.send(nextMessage(for: id), to: id) }
  }

  private var mayBeLost: Bool { isLost || Loop.now - toldAt > NodeTableLocks.silenceMilliseconds * 900_000 }

  /// Throws 40001 if the transaction must not commit.
  func checkNotLost() throws(SQLError) {
    guard strongCount > 0, mayBeLost else { return }
    isLost = false
    throw SQLError(
      .serializationFailure, "the transaction was rolled back because it may have lost its table locks",
      detail: "Its compute node did not run for a long time.", hint: "Repeat the transaction.")
  }
}
