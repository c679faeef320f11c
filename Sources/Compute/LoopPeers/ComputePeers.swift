import Cancellation
import EventLoop
import Metadata
import MetadataClient
import OperationsWire
import ProtocolOperations
import RPC

package typealias PeerMessage = Kunlog_Operations_V1_PeerMessage
package typealias PeerAnswer = Kunlog_Operations_V1_PeerAnswer

/// Carries messages between the loops of compute nodes. A message is repeated until its receiver answers or is fenced. If only the
/// link to the receiver is down, a third node passes the message on.
@LoopActor
package final class ComputePeers {
  enum Delivery {
    case answered(PeerAnswer)
    /// The receiver's epoch has ended.
    case fenced
    /// The time is over, or this loop's own epoch has ended.
    case failed
  }

  /// A loop is fenced after five unanswered calls of this length.
  private static let callMilliseconds = 500
  private static let probeRounds = 3
  /// How long a receiver waits for the metadata that a message needs, and how often it may do so in vain.
  private static let catchUpMilliseconds = 300
  private static let catchUpRounds = 10

  private let services: LoopServices
  private var membership: LoopMembership { services.membership }
  private var tls: TLSConfiguration?
  /// By epoch, so a loop that has started again is called at once.
  private var channels: [UInt64: NodeChannels] = [:]
  /// For the epochs that do not answer directly: the loop that reaches them.
  private var relays: [UInt64: LoopEpoch] = [:]
  private var probes: [UInt64: Task<Void, Never>] = [:]

  init(_ services: LoopServices) { self.services = services }

  package func serve(on server: RPCServer, tls: TLSConfiguration?) {
    self.tls = tls
    server.handle(OperationMethods.deliver) { [self] message, context in
      guard message.toLoop != services.nodeID.rawValue else { return try await receive(message) }
      guard !message.isRelayed else { throw RPCError(.unavailable, "loop \(message.toLoop) is not at this address") }
      var relayed = message
      relayed.isRelayed = true
      let receiver = LoopEpoch(loop: NodeID(rawValue: message.toLoop), number: message.toEpoch)
      guard let answer = await call(relayed, at: receiver, context.remainingMilliseconds ?? Self.callMilliseconds)
      else {
        throw RPCError(.unavailable, "loop \(message.toLoop) does not answer")
      }
      return answer
    }
  }

  package func close() { for channel in exchange(&channels, with: [:]).values { channel.close() } }

  /// The other epochs that are not retired.
  package var all: [LoopEpoch] { membership.epochs.unretired.filter { $0.number != membership.number } }

  private func isLive(_ peer: LoopEpoch) -> Bool { membership.epochs.state(of: peer.number) == .live }

  func epochsChanged() {
    for number in channels.keys where membership.epochs.state(of: number) != .live {
      channels.removeValue(forKey: number)?.close()
    }
    relays = relays.filter { membership.epochs.state(of: $0.key) == .live && isLive($0.value) }
  }

  package func tick() {
    services.tableLocks.poll()
    for peer in all where relays[peer.number] != nil {
      LoopActor.start { [self] in if await answers(peer, through: [peer]) != nil { relays[peer.number] = nil } }
    }
  }

  // MARK: Receiving

  private func receive(_ message: PeerMessage) async throws -> PeerAnswer {
    let deadline = loopTime(inMilliseconds: Self.catchUpMilliseconds)
    try? await membership.links?.log.wait(for: message.metadataIndex, timeoutMilliseconds: Self.catchUpMilliseconds)
    let isReady = await membership.changes.wait(until: deadline) {
      membership.number == message.toEpoch && services.metadata.imageIndex >= message.metadataIndex
        && (message.kind == nil || membership.epochs.state(of: message.fromEpoch) == .live)
    }
    guard isReady else { return .with { $0.isBehind = true } }
    var answer = PeerAnswer()
    switch message.kind {
    case nil: break
    case .tableLocks(let locks): answer.isGranted = await services.tableLocks.receive(locks, from: message.fromEpoch)
    case .listTableLocks: answer = services.tableLocks.list(for: message.fromEpoch)
    case .listAdvisoryLocks:
      answer.advisoryHolders = try services.sessions.advisoryHolders.map { try $0.serializedBytes() }
    case .explicitValue(let given):
      await services.sequences.passAnnounced(given.value, ObjectID(rawValue: given.sequenceID))
    case .watchSender: services.tableLocks.advisoryHolders.insert(message.fromEpoch)
    case .notifications(let part): services.notifications.receive(part, from: message.fromEpoch)
    }
    // A loop that is fenced meanwhile drops its own locks, so its grant says nothing.
    return membership.number == message.toEpoch ? answer : .with { $0.isBehind = true }
  }

  // MARK: Sending

  /// - Parameters:
  ///   - epoch: the sender's.
  ///   - index: the receiver first catches up to this record of the metadata log.
  func send(
    _ kind: PeerMessage.OneOf_Kind, to peer: LoopEpoch, from epoch: UInt64, index: UInt64 = 0, until deadline: UInt64
  ) async -> Delivery {
    var message = ping(peer)
    (message.kind, message.fromEpoch, message.metadataIndex) = (kind, epoch, max(index, membership.epochsIndex))
    var (failures, timesBehind) = (0, 0)
    while epoch > 0, membership.number == epoch, Loop.now < deadline {
      guard isLive(peer) else { return .fenced }
      let patience = RoundTrip.extend(Self.callMilliseconds << min(failures, 3), trips: 2)
      guard let answer = await call(message, at: relays[peer.number] ?? peer, patience) else {
        failures += 1
        // A machine has several loops, and a request for a lock would wait for one after the other.
        for other in all where isLive(other) { startProbe(of: other) }
        _ = await membership.changes.wait(until: deadline) { probes[peer.number] == nil || !isLive(peer) }
        continue
      }
      guard answer.isBehind else { return .answered(answer) }
      timesBehind += 1
      if timesBehind >= Self.catchUpRounds {
        await services.fences.fence(peer, reason: "it does not follow the metadata log")
      }
    }
    return .failed
  }

  /// Sends to all other loops side by side. nil unless each has answered or is fenced.
  ///
  /// - Parameter awaitsRetirement: a fenced epoch must also be retired.
  package func broadcast(
    from epoch: UInt64, index: UInt64 = 0, awaitsRetirement: Bool = false, until deadline: UInt64? = nil,
    _ kind: (LoopEpoch) -> PeerMessage.OneOf_Kind
  ) async -> [(peer: LoopEpoch, answer: PeerAnswer)]? {
    let deadline = deadline ?? loopTime(inMilliseconds: Fences.patienceMilliseconds)
    let deliveries = all.map { peer in
      (
        peer,
        LoopActor.start { [kind = kind(peer)] in
          await self.send(kind, to: peer, from: epoch, index: index, until: deadline)
        }
      )
    }
    var answers: [(peer: LoopEpoch, answer: PeerAnswer)] = []
    var fenced: [UInt64] = []
    for (peer, delivery) in deliveries {
      switch await delivery.value {
      case .answered(let answer): answers.append((peer, answer))
      case .fenced: fenced.append(peer.number)
      case .failed: return nil
      }
    }
    guard awaitsRetirement else { return answers }
    return await services.fences.areRetired(fenced, by: deadline) ? answers : nil
  }

  private func ping(_ peer: LoopEpoch) -> PeerMessage {
    .with { ($0.toLoop, $0.toEpoch) = (peer.loop.rawValue, peer.number) }
  }

  private func call(_ message: PeerMessage, at peer: LoopEpoch, _ timeoutMilliseconds: Int) async -> PeerAnswer? {
    guard membership.links != nil, isLive(peer), let node = ComputeLoops(services.metadata.image)[peer.loop] else {
      return nil
    }
    let known = channels[peer.number] ?? NodeChannels(tls: tls)
    channels[peer.number] = known
    return try? await known[node].unary(OperationMethods.deliver, message, timeoutMilliseconds: timeoutMilliseconds)
  }

  // MARK: Silent loops

  /// The first of these loops through which the peer answers. The peer itself stands for the direct way.
  private func answers(_ peer: LoopEpoch, through ways: [LoopEpoch], trips: Int = 2) async -> LoopEpoch? {
    let patience = RoundTrip.extend(Self.callMilliseconds, trips: trips)
    return await firstAnswer(
      withinMilliseconds: patience,
      of: ways.map { way in { [self] in await call(ping(peer), at: way, patience)?.isBehind == false ? way : nil } })
  }

  private func startProbe(of peer: LoopEpoch) {
    guard probes[peer.number] == nil else { return }
    probes[peer.number] = LoopActor.start { [self] in
      await probe(peer)
      probes[peer.number] = nil
      membership.changes.wake()
    }
  }

  /// Finds a way to the peer, or fences it. It counts calls and not time, so a pause of this process blames nobody.
  private func probe(_ peer: LoopEpoch) async {
    for round in 0...Self.probeRounds where isLive(peer) {
      let isLast = round == Self.probeRounds
      if isLast {
        // This loop may be the one that was cut off. So the last call comes after an answer of the log, on a new connection.
        guard (try? await membership.links?.log.catchUp(timeoutMilliseconds: RoundTrip.extend(1000))) != nil else {
          return
        }
        channels.removeValue(forKey: peer.number)?.close()
      }
      let third = all.filter {
        isLive($0) && ![peer.loop.loopOwner, services.nodeID.loopOwner].contains($0.loop.loopOwner)
      }
      let earliestEnd = loopTime(inMilliseconds: 50)
      if let way = await answers(peer, through: [peer] + third.shuffled().prefix(2), trips: isLast ? 3 : 1) {
        return relays[peer.number] = way == peer ? nil : way
      }
      try? await loopSleep(milliseconds: millisecondsLeft(until: earliestEnd))
    }
    if isLive(peer) { await services.fences.fence(peer, reason: "it does not answer") }
  }

  /// Before a fenced loop joins again. If it reaches no other node it would fence them all, so it gives the network some time.
  func awaitAny() async {
    let deadline = loopTime(inMilliseconds: Fences.patienceMilliseconds)
    while membership.links != nil, Loop.now < deadline {
      let others = all.filter { isLive($0) && $0.loop.loopOwner != services.nodeID.loopOwner }
      guard let peer = others.randomElement(), await answers(peer, through: [peer], trips: 3) == nil else { return }
      try? await loopSleep(milliseconds: 50)
    }
  }
}
