import Metadata
import TableLocking

/// `NodeTableLocks`: a loop's queue, with its own sessions and its guests.
final class ModelNodeTableLocks {
  /// What a session holds and wants at one loop.
  struct Message {
    let owner: SessionReference
    var sequence: UInt64 = 0
    var held: [TableLock] = []
    var request: TableLockQueue<SessionReference>.Request?
    var waitMilliseconds: UInt64 = 0
  }

  struct List {
    var sessions: [Message] = []
    var sequence: UInt64 = 0
    var metadataIndex: UInt64 = 0
    var holdsAdvisoryLocks = false
    var announcements: [ModelNotifications.Part] = []
    var harmlessEpochs: [UInt64] = []
  }

  private unowned let loop: ModelLoop
  private var world: FencingWorld { loop.world }
  private(set) var queue = TableLockQueue<SessionReference>()
  private(set) var guests: GuestList<SessionReference>
  /// Own sessions that hold or want strong locks.
  var watched: [ModelSessionTableLocks] = []
  var advisoryHolders: Set<UInt64> = []
  private var polled: Set<UInt64> = []
  /// Counts grants, so that waiters need not search the queue at every step.
  private var grants = 0

  init(_ loop: ModelLoop) { (self.loop, guests) = (loop, GuestList(mutants: loop.world.mutants)) }

  func set(_ message: Message) {
    grants += queue.set(message.owner, held: message.held, request: message.request).count
  }

  func isGranted(_ message: Message, then: @escaping (Bool) -> Void) {
    let isGranted = queue.isGranted(to: message.owner)
    guard message.waitMilliseconds > 0, !isGranted else { return then(isGranted) }
    loop.wait(
      until: world.time(inMilliseconds: message.waitMilliseconds),
      for: { [grants] in self.grants != grants && self.queue.isGranted(to: message.owner) }, then: then)
  }

  func receive(_ message: Message, from epoch: UInt64, then: @escaping (Bool) -> Void) {
    if guests.accept(message.owner, epoch: epoch, sequence: message.sequence) { set(message) }
    isGranted(message, then: then)
  }

  func list(for epoch: UInt64) -> List {
    List(
      sessions: watched.filter { !$0.epoch.hasEnded }.map { $0.nextMessage(for: epoch) }, sequence: world.nextNumber(),
      metadataIndex: loop.imageIndex, holdsAdvisoryLocks: loop.advisoryLocks.areHeld,
      announcements: loop.notifications.announcements, harmlessEpochs: harmlessEpochs)
  }

  private var harmlessEpochs: [UInt64] {
    guests.harmless(in: loop.epochs, isServing: !loop.current.hasEnded) { $0.loop == loop.nodeID }
  }

  private func take(_ lists: ArraySlice<(epoch: UInt64, answer: ModelPeers.Answer)>, then: @escaping (Bool) -> Void) {
    guard let (epoch, answer) = lists.first else { return then(true) }
    let list = answer.list
    loop.follow(to: list.metadataIndex, until: world.time(inMilliseconds: 10_000)) { [self] isReached in
      guard isReached else { return then(false) }
      if loop.epochs[epoch] != nil {
        for message in list.sessions where guests.accept(message.owner, epoch: epoch, sequence: list.sequence) {
          set(message)
        }
        release(guests.endList(of: epoch, sequence: list.sequence))
        if list.holdsAdvisoryLocks { advisoryHolders.insert(epoch) }
        for part in list.announcements { loop.notifications.receive(part, from: epoch) }
      }
      take(lists.dropFirst(), then: then)
    }
  }

  func learnAll(then: @escaping (Bool) -> Void) {
    loop.peers.broadcast(from: loop.number, kind: { _ in .listTableLocks }) { [self] lists in
      guard let lists else { return then(false) }
      take(lists[...]) { [self] isTaken in
        let known = harmlessEpochs + lists.flatMap { $0.answer.list.harmlessEpochs + [$0.epoch] }
        then(isTaken && guests.awaited(in: loop.epochs, by: loop.number, known: known).isEmpty)
      }
    }
  }

  func poll() {
    let wanted = guests.epochs.union(advisoryHolders).union(loop.notifications.inbox.awaitedEpochs)
    for epoch in wanted.subtracting(polled).sorted() {
      let hadAdvisoryLocks = advisoryHolders.remove(epoch) != nil
      guard let peer = loop.epochs[epoch] else { continue }
      polled.insert(epoch)
      let end = { [self] (isTaken: Bool) in
        polled.remove(epoch)
        if !isTaken, hadAdvisoryLocks { advisoryHolders.insert(epoch) }
      }
      loop.peers.send(.listTableLocks, to: peer, from: loop.number, until: .max) { delivery in
        if case .answered(let answer) = delivery { self.take([(epoch, answer)], then: end) } else { end(false) }
      }
    }
  }

  func epochsChanged() { release(guests.removeRetired(loop.epochs)) }

  private func release(_ owners: [SessionReference]) {
    for owner in owners.sorted(by: { $0.number < $1.number }) { set(Message(owner: owner)) }
  }
}

/// `SessionTableLocks`. Timeouts end deadlocks here.
final class ModelSessionTableLocks {
  let epoch: ModelSessionEpoch
  private let owner: SessionReference
  private unowned let loop: ModelLoop
  private var world: FencingWorld { loop.world }
  private var node: ModelNodeTableLocks { loop.tableLocks }
  private(set) var held: [TableLock] = []
  private var request: TableLockQueue<SessionReference>.Request?
  /// The epochs that have been sent the request.
  private var asked: [UInt64] = []
  private var hasNews = false
  private var metadataIndex: UInt64 = 0

  init(session: UInt64, _ epoch: ModelSessionEpoch, _ loop: ModelLoop) {
    owner = SessionReference(nodeID: loop.nodeID, incarnation: 0, number: session)
    (self.epoch, self.loop) = (epoch, loop)
  }

  // MARK: Taking

  func take(_ lock: TableLock, until deadline: UInt64, _ scope: ModelScope, then: @escaping (Bool) -> Void) {
    guard !held.contains(lock) else { return then(true) }
    func end(isHeld: Bool) {
      if isHeld { held.append(lock) }
      request = nil
      updateNode()
      if lock.mode.isStrong, !isHeld {
        hasNews = true
        tell()
      }
      then(isHeld)
    }
    func next(repeating repeated: LoopEpoch? = nil) {
      guard !epoch.hasEnded, !scope.isStopped else { return end(isHeld: false) }
      guard let peer = repeated ?? loops(isStrong: lock.mode.isStrong).first(where: { !asked.contains($0.number) })
      else { return end(isHeld: true) }
      if repeated == nil { asked.append(peer.number) }
      let answered = { [self] (isGranted: Bool?) in
        guard let isGranted, isGranted || world.now < deadline else { return end(isHeld: false) }
        next(repeating: isGranted ? nil : peer)
      }
      scope.answer(then: answered) { ask(peer, until: deadline, then: $0) }
    }
    if !lock.mode.isStrong, node.queue.admits([lock], owner) { return end(isHeld: true) }
    (request, asked) = (.init(number: world.nextNumber(), locks: [lock]), [])
    updateNode()
    next()
  }

  private func loops(isStrong: Bool) -> [LoopEpoch] {
    let (own, peers) = (LoopEpoch(loop: loop.nodeID, number: epoch.number), loop.peers)
    guard isStrong else { return [own] }
    return peers.all.filter { !peers.isLive($0) }
      + (peers.all.filter(peers.isLive) + [own]).sorted { $0.loop < $1.loop }
  }

  /// Tells whether nothing is in the way at a loop; nil if that can be neither reached nor fenced.
  private func ask(_ peer: LoopEpoch, until deadline: UInt64, then: @escaping (Bool?) -> Void) {
    var message = nextMessage(for: peer.number)
    message.waitMilliseconds = 100
    guard peer.number != epoch.number else {
      message.held = held
      node.set(message)
      return node.isGranted(message, then: then)
    }
    let end = min(
      max(deadline, world.time(inMilliseconds: 2000)), world.time(inMilliseconds: ModelFences.patienceMilliseconds))
    loop.peers.send(.tableLocks(message), to: peer, from: epoch.number, index: metadataIndex, until: end) { [loop] in
      switch $0 {
      case .answered(let answer): then(answer.isGranted)
      case .fenced: loop.fences.areRetired([peer.number], by: end) { then($0 ? true : nil) }
      case .failed: then(nil)
      }
    }
  }

  private func updateNode() {
    node.set(.init(owner: owner, held: held))
    node.watched.removeAll { $0 === self }
    if (held + (request?.locks ?? [])).contains(where: \.mode.isStrong) { node.watched.append(self) }
  }

  // MARK: Releasing

  /// Tells false if a loop may still use the old catalog.
  func release(hasDefined: Bool = false, then: @escaping (Bool) -> Void = { _ in }) {
    guard releaseHere() || hasDefined else { return then(true) }
    (hasNews, metadataIndex) = (false, loop.imageIndex)
    tell(awaitsRetirement: hasDefined, then: then)
  }

  /// The epoch has ended.
  func drop() {
    _ = releaseHere()
    hasNews = false
  }

  /// Whether other loops must be told.
  private func releaseHere() -> Bool {
    guard !held.isEmpty, !epoch.mustKeepLocks else { return hasNews }
    let released = exchange(&held, with: [])
    updateNode()
    return hasNews || released.contains(where: \.mode.isStrong)
  }

  // MARK: Other loops

  func nextMessage(for peer: UInt64) -> ModelNodeTableLocks.Message {
    .init(
      owner: owner, sequence: world.nextNumber(), held: held.filter(\.mode.isStrong),
      request: asked.contains(peer) ? request : nil)
  }

  private func tell(awaitsRetirement: Bool = false, then: @escaping (Bool) -> Void = { _ in }) {
    guard !epoch.hasEnded else { return then(false) }
    loop.peers.broadcast(
      from: epoch.number, index: metadataIndex, awaitsRetirement: awaitsRetirement,
      kind: { .tableLocks(nextMessage(for: $0.number)) }, then: { then($0 != nil) })
  }
}
