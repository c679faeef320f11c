import Coordination
import Metadata

/// `ComputePeers`: repeats a message until its receiver answers or is fenced.
final class ModelPeers {
  enum Kind {
    case tableLocks(ModelNodeTableLocks.Message)
    case listTableLocks, listAdvisoryLocks, watchSender
    case notifications(ModelNotifications.Part)
  }

  struct Answer {
    var isBehind = false
    var isGranted = false
    var list = ModelNodeTableLocks.List()
    var advisoryHolders: [AdvisoryHolder] = []
  }

  enum Delivery {
    case answered(Answer)
    case fenced, failed
  }

  private struct Message {
    let receiver: LoopEpoch
    /// nil: a ping.
    var kind: Kind?
    var sender: UInt64 = 0
    var metadataIndex: UInt64 = 0
  }

  private unowned let loop: ModelLoop
  private var world: FencingWorld { loop.world }
  private var relays: [UInt64: LoopEpoch] = [:]
  private var probed: Set<UInt64> = []

  init(_ loop: ModelLoop) { self.loop = loop }

  /// The other epochs that are not retired.
  var all: [LoopEpoch] { loop.epochs.unretired.filter { $0.number != loop.number } }

  func isLive(_ peer: LoopEpoch) -> Bool { loop.epochs.state(of: peer.number) == .live }

  func epochsChanged() { relays = relays.filter { loop.epochs.state(of: $0.key) == .live && isLive($0.value) } }

  func tick() {
    for peer in all where relays[peer.number] != nil {
      ping(peer, through: [peer]) { if $0 != nil { self.relays[peer.number] = nil } }
    }
  }

  // MARK: Receiving

  private func receive(_ message: Message, reply: @escaping (Answer?) -> Void) {
    guard message.receiver.loop == loop.nodeID else { return call(message, at: message.receiver, then: reply) }
    let isReady = { [loop] in
      loop.number == message.receiver.number && loop.imageIndex >= message.metadataIndex
        && (message.kind == nil || loop.epochs.state(of: message.sender) == .live)
    }
    loop.wait(until: world.time(inMilliseconds: 300), for: isReady) { [self] isReady in
      guard isReady else { return reply(Answer(isBehind: true)) }
      var answer = Answer()
      switch message.kind {
      case nil: break
      case .tableLocks(let locks):
        return loop.tableLocks.receive(locks, from: message.sender) { [self] isGranted in
          let hasEnded = loop.number != message.receiver.number && !world.has(.grantsWhenFenced)
          reply(Answer(isBehind: hasEnded, isGranted: isGranted))
        }
      case .listTableLocks: answer.list = loop.tableLocks.list(for: message.sender)
      case .listAdvisoryLocks: answer.advisoryHolders = loop.advisoryLocks.report()
      case .watchSender: loop.tableLocks.advisoryHolders.insert(message.sender)
      case .notifications(let part): loop.notifications.receive(part, from: message.sender)
      }
      reply(answer)
    }
  }

  // MARK: Sending

  func send(
    _ kind: Kind, to peer: LoopEpoch, from epoch: UInt64, index: UInt64 = 0, until deadline: UInt64,
    then: @escaping (Delivery) -> Void
  ) {
    let message = Message(receiver: peer, kind: kind, sender: epoch, metadataIndex: max(index, loop.epochsIndex))
    var (failures, timesBehind) = (0, 0)
    func attempt() {
      guard epoch > 0, loop.number == epoch, world.now < deadline else { return then(.failed) }
      guard isLive(peer) else { return then(.fenced) }
      call(message, at: relays[peer.number] ?? peer, timeoutMilliseconds: 500 << min(failures, 3)) { [self] answer in
        guard let answer else {
          failures += 1
          if world.has(.goesOnWithoutFence) {
            return failures < 3 ? attempt() : then(.answered(Answer(isGranted: true)))
          }
          for other in all where isLive(other) && probed.insert(other.number).inserted { probe(other, round: 0) }
          let isProbed = { !self.probed.contains(peer.number) || !self.isLive(peer) }
          return loop.wait(until: deadline, for: isProbed) { _ in attempt() }
        }
        guard answer.isBehind else { return then(.answered(answer)) }
        timesBehind += 1
        if timesBehind >= 10 { loop.fences.fence(peer, then: attempt) } else { attempt() }
      }
    }
    attempt()
  }

  /// nil unless each other loop has answered or is fenced.
  func broadcast(
    from epoch: UInt64, index: UInt64 = 0, awaitsRetirement: Bool = false, until deadline: UInt64? = nil,
    kind: (LoopEpoch) -> Kind, then: @escaping ([(epoch: UInt64, answer: Answer)]?) -> Void
  ) {
    let (peers, deadline) = (all, deadline ?? world.time(inMilliseconds: ModelFences.patienceMilliseconds))
    var answers: [(epoch: UInt64, answer: Answer)] = []
    var (fenced, hasFailed) = ([UInt64](), false)
    for peer in peers {
      send(kind(peer), to: peer, from: epoch, index: index, until: deadline) { delivery in
        switch delivery {
        case .answered(let answer): answers.append((peer.number, answer))
        case .fenced: fenced.append(peer.number)
        case .failed: hasFailed = true
        }
      }
    }
    loop.wait(for: { hasFailed || answers.count + fenced.count == peers.count }) { [loop] _ in
      guard !hasFailed else { return then(nil) }
      loop.fences.areRetired(awaitsRetirement ? fenced : [], by: deadline) { then($0 ? answers : nil) }
    }
  }

  private func call(
    _ message: Message, at peer: LoopEpoch, timeoutMilliseconds: UInt64 = 500, then: @escaping (Answer?) -> Void
  ) {
    guard isLive(peer) else { return then(nil) }
    let other = world.loops[Int(peer.loop.rawValue) - 1]
    loop.call(
      other, timeoutMilliseconds: timeoutMilliseconds, serve: { other.peers.receive(message, reply: $0) }, then: then)
  }

  // MARK: Silent loops

  /// Tells the first of the ways through which the peer answers.
  private func ping(_ peer: LoopEpoch, through ways: [LoopEpoch], then: @escaping (LoopEpoch?) -> Void) {
    var pending = Optional(then)
    for way in ways { call(Message(receiver: peer), at: way) { if $0?.isBehind == false { pending.take()?(way) } } }
    loop.after(milliseconds: 500) { pending.take()?(nil) }
  }

  private func probe(_ peer: LoopEpoch, round: Int) {
    let end = { _ = self.probed.remove(peer.number) }
    guard isLive(peer) else { return end() }
    guard round <= 3 else { return loop.fences.fence(peer, then: end) }
    let ask = { [self] in
      let third = all.filter { isLive($0) && $0.loop != peer.loop && $0.loop != loop.nodeID }
      ping(peer, through: [peer] + third) { [self] way in
        guard let way else { return probe(peer, round: round + 1) }
        relays[peer.number] = way == peer ? nil : way
        end()
      }
    }
    if round < 3 { ask() } else { loop.catchUp { if $0 { ask() } else { end() } } }
  }

  func awaitAny(until deadline: UInt64, then: @escaping () -> Void) {
    let others = all.filter { isLive($0) && $0.loop != loop.nodeID }
    guard world.now < deadline, !others.isEmpty else { return then() }
    let peer = world.pick(others)
    ping(peer, through: [peer]) { if $0 == nil { self.awaitAny(until: deadline, then: then) } else { then() } }
  }
}
