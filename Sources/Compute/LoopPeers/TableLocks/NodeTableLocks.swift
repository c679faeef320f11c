import Cancellation
import EventLoop
import Metadata
import OperationsWire
import ProtocolOperations
import TableLocking

/// Keeps a compute node's `TableLockQueue`, for its own sessions and for those of other nodes (guests).
@LoopActor
package final class NodeTableLocks {
  package typealias Request = TableLockQueue<SessionReference>.Request

  private static let tickMilliseconds = 100

  private let services: LoopServices
  package private(set) var queue = TableLockQueue<SessionReference>()
  /// Own sessions that wait, or whose locks other nodes keep.
  private(set) var watched: [SessionReference: SessionTableLocks] = [:]
  private var guests = GuestList<SessionReference>()
  var mirrorKeys = HeldMirrorKeys()
  /// The epochs that have said that they hold advisory locks.
  package var advisoryHolders: Set<UInt64> = []
  private var polled: Set<UInt64> = []
  /// Of the last message or list about this loop's sessions.
  private var sequence: UInt64 = 0
  private var waiters: [SessionReference: FirstAnswer<Bool>] = [:]
  private lazy var deadlocks = TableDeadlocks(services)
  private var timer: LoopTimer?

  init(_ services: LoopServices) { self.services = services }

  // MARK: The queue

  package func hold(_ lock: TableLock, _ owner: SessionReference) { queue.hold(lock, owner) }

  func set(_ owner: SessionReference, held: [TableLock], request: Request?) {
    if case .none = request, queue.isQuiet { return queue.replaceHeld(of: owner, with: held) }
    for granted in queue.set(owner, held: held, request: request) { waiters.removeValue(forKey: granted)?.give(true) }
  }

  /// Whether the owner's request is granted within that time.
  func isGranted(to owner: SessionReference, withinMilliseconds milliseconds: Int) async -> Bool {
    guard milliseconds > 0, !queue.isGranted(to: owner) else { return queue.isGranted(to: owner) }
    return await withUnsafeContinuation { continuation in
      let answer = FirstAnswer(continuation)
      waiters[owner] = answer
      LoopTimer(afterMilliseconds: milliseconds) { [self] in
        if waiters[owner] === answer { waiters[owner] = nil }
        answer.give(false)
      }
    }
  }

  // MARK: Other nodes

  package func close() { timer.take()?.cancel() }

  func nextSequence() -> UInt64 {
    sequence += 1
    return sequence
  }

  func set(_ message: SessionLocks) {
    let request = Request(number: message.requestNumber, locks: .init(message.wanted), isPassive: message.isPassive)
    set(SessionReference(message.session), held: .init(message.held), request: request.locks.isEmpty ? nil : request)
  }

  /// Whether the guest's request is granted. Its session reads the answer only if that request is still its newest.
  func receive(_ message: SessionLocks, from epoch: UInt64) async -> Bool {
    let owner = SessionReference(message.session)
    if guests.accept(owner, epoch: epoch, sequence: message.sequence) { set(message) }
    return await isGranted(to: owner, withinMilliseconds: Int(message.waitMilliseconds))
  }

  /// What all of this loop's sessions hold and want at another one.
  func list(for epoch: UInt64) -> PeerAnswer {
    .with {
      if let peer = services.membership.epochs[epoch] {
        $0.tableLocks = watched.values.filter { $0.concernsOthers && !$0.epoch.hasEnded }.map {
          $0.nextMessage(for: peer)
        }
      }
      ($0.sequence, $0.metadataIndex) = (nextSequence(), services.metadata.catalogIndex)
      $0.holdsAdvisoryLocks = services.sessions.holdAdvisoryLocks
      $0.announcements = services.notifications.announcements
      $0.harmlessEpochs = harmlessEpochs
      $0.mirrorKeys = mirrorKeys.encoded(in: services.metadata.image)
    }
  }

  private var harmlessEpochs: [UInt64] {
    let own = services.membership
    return guests.harmless(in: own.epochs, isServing: !own.current.hasEnded, hasEnded: own.hasOutlived)
  }

  /// False if the catalog that the list needs has not arrived.
  private func take(_ list: PeerAnswer, of epoch: UInt64) async -> Bool {
    guard (try? await services.metadata.wait(for: list.metadataIndex)) != nil else { return false }
    guard services.membership.epochs[epoch] != nil else { return true }
    for message in list.tableLocks
    where guests.accept(SessionReference(message.session), epoch: epoch, sequence: list.sequence) {
      set(message)
    }
    for guest in guests.endList(of: epoch, sequence: list.sequence) { set(guest, held: [], request: nil) }
    for announcement in list.announcements { services.notifications.receive(announcement, from: epoch) }
    if list.holdsAdvisoryLocks { advisoryHolders.insert(epoch) }
    return true
  }

  /// Learns the locks of all live loops, before this one serves. False if one cannot be reached, or a fenced one may still use its locks.
  func learnAll() async -> Bool {
    guard let lists = await services.peers.broadcast(from: services.membership.number, { _ in .listTableLocks(true) })
    else { return false }
    for (peer, list) in lists where await !take(list, of: peer.number) { return false }
    let known = harmlessEpochs + lists.flatMap { peer, list in list.harmlessEpochs + [peer.number] }
    let awaited = guests.awaited(in: services.membership.epochs, by: services.membership.number, known: known)
    return await services.fences.areRetired(awaited, by: loopTime(inMilliseconds: 200))
  }

  /// Asks the loops that others may have to wait for. That makes up for lost messages, and fences a loop that is silent.
  func poll() {
    let wanted = guests.epochs.union(advisoryHolders).union(services.notifications.awaitedEpochs)
    for epoch in wanted.subtracting(polled) {
      let hadAdvisoryLocks = advisoryHolders.remove(epoch) != nil
      guard let peer = services.membership.epochs[epoch] else { continue }
      polled.insert(epoch)
      LoopActor.start { [self] in
        defer { polled.remove(epoch) }
        let delivery = await services.peers.send(
          .listTableLocks(true), to: peer, from: services.membership.number, until: .max)
        if case .answered(let list) = delivery, await take(list, of: epoch) { return }
        if hadAdvisoryLocks { advisoryHolders.insert(epoch) }
      }
    }
  }

  func epochsChanged() {
    for guest in services.olderPeers.handOverGuests() {
      _ = guests.accept(guest.owner, epoch: guest.epoch, sequence: guest.sequence)
    }
    for guest in guests.removeRetired(services.membership.epochs) { set(guest, held: [], request: nil) }
  }

  // MARK: Time

  func watch(_ session: SessionTableLocks, _ isWatched: Bool) {
    watched[session.owner] = isWatched ? session : nil
    if isWatched { startTimer() }
  }

  func startTimer() {
    guard timer == nil else { return }
    timer = LoopTimer(afterMilliseconds: Self.tickMilliseconds, repeatMilliseconds: Self.tickMilliseconds) {
      [weak self] in self?.tick()
    }
  }

  private func tick() {
    if watched.isEmpty, !services.olderPeers.hasGuests { timer.take()?.cancel() }
    deadlocks.tick()
    services.olderPeers.tick()
  }
}
