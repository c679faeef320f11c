import EventLoop
import Metadata
import OperationsWire
import ProtocolOperations
import RPC
import TableLocking

/// Table locks and notifications below feature level 29. Nodes cannot be fenced there, so one that is silent is left out, and its
/// sessions (guests) lose their locks after a time.
@LoopActor
package final class PeersBeforeEpochs {
  package enum Answer {
    case granted, waiting
    /// It accepts no connections, so it has no sessions that could be in the way.
    case down
    /// It is silent, or runs a version without table locks. Its sessions may not obey.
    case unconfirmed
  }

  /// A node that does not answer in this time is not waited for until it has answered again.
  private static let patienceMilliseconds = 5000
  /// Nor is one whose call has failed after this long.
  private static let slowNanoseconds: UInt64 = 1_000_000_000
  /// A guest repeats its message this often.
  static let renewalMilliseconds: UInt64 = 500
  /// A guest that is silent for this long loses its locks, as its transaction does on the shards.
  static let silenceMilliseconds: UInt64 = 20_000
  /// It loses them sooner if its node does not accept connections.
  private static let goneMilliseconds: UInt64 = 1500

  private let services: LoopServices
  /// nil if there is no network, in tests.
  private var channels: NodeChannels?
  /// A node that starts is here before the log has its address.
  private var joined: [NodeID: NodeDefinition] = [:]
  private var silent: Set<NodeID> = []
  /// A guest stays here for a while after it has released its locks, so that an overtaken message is recognized.
  private var guests: [SessionReference: (sequence: UInt64, heardAt: UInt64)] = [:]
  private var isProbing = false
  private var locks: NodeTableLocks { services.tableLocks }

  init(_ services: LoopServices) { self.services = services }

  package func serve(on server: RPCServer, tls: TLSConfiguration?) {
    channels = NodeChannels(tls: tls)
    server.handle(OperationMethods.lockTables) { [self] message, _ in
      let isGranted = await take(message)
      return .with { $0.isGranted = isGranted }
    }
    server.handle(OperationMethods.join) { [self] request, _ in
      await welcome(request)
      return .init()
    }
    server.handle(OperationMethods.notify) { [self] request, _ in
      services.notifications.deliver(request)
      return .init()
    }
  }

  package func close() { channels.take()?.close() }

  var ids: [NodeID] {
    let image = services.metadata.image
    let known = ComputeLoops(image).all.map(\.id)
    return Set(known + joined.keys).filter {
      $0 != services.nodeID && !image.removedNodes.contains(ComputeLoops(image).owner(of: $0))
    }.sorted()
  }

  private func node(_ id: NodeID) -> NodeDefinition? { joined[id] ?? ComputeLoops(services.metadata.image)[id] }

  /// Learns the locks of other nodes' sessions. Call it before clients are served.
  package func join(host: String, port: Int, loop: Int) async {
    guard services.metadata.featureLevel < FeatureLevel.epochs else { return }
    let request = Kunlog_Operations_V1_JoinRequest.with {
      ($0.nodeID, $0.incarnation) = (services.nodeID.rawValue, services.incarnation)
      ($0.host, $0.port, $0.loop) = (host, UInt32(port), UInt32(loop))
    }
    _ = await channels?.ask(
      ids.compactMap(node), OperationMethods.join, request, timeoutMilliseconds: Self.patienceMilliseconds)
  }

  /// A node that does not answer in time may miss them.
  package func notify(_ batch: NodeNotifications.Batch) async {
    services.notifications.deliver(batch)
    _ = await channels?.ask(ids.compactMap(node), OperationMethods.notify, batch, timeoutMilliseconds: 500)
  }

  private func take(_ message: SessionLocks) async -> Bool {
    let owner = SessionReference(message.session)
    // A node that cannot follow the log plans with an old catalog anyway, and shards refuse what contradicts them.
    try? await services.metadata.wait(for: message.metadataIndex)
    if let epoch = epoch(of: owner) { return await locks.receive(message, from: epoch) }
    guard message.sequence > guests[owner]?.sequence ?? 0 else { return false }
    guests[owner] = (message.sequence, Loop.now)
    locks.startTimer()
    locks.set(message)
    return await locks.isGranted(to: owner, withinMilliseconds: Int(message.waitMilliseconds))
  }

  private func welcome(_ request: Kunlog_Operations_V1_JoinRequest) async {
    let id = NodeID(rawValue: request.nodeID)
    dropGuests { $0.nodeID == id && $0.incarnation != request.incarnation }
    var node = NodeDefinition(id: id, role: .compute, name: "", host: request.host, port: Int(request.port))
    node.loop = Int(request.loop)
    joined[id] = node
    silent.remove(id)
    channels?.forget(id)
    for session in locks.watched.values { await session.tellBeforeEpochs([id]) }
  }

  private func epoch(of guest: SessionReference) -> UInt64? {
    services.membership.epochs.unretired.first { $0.loop == guest.nodeID }?.number
  }

  /// Removes and returns the guests whose loops have got an epoch.
  func handOverGuests() -> [(owner: SessionReference, epoch: UInt64, sequence: UInt64)] {
    let handed = guests.compactMap { owner, guest in epoch(of: owner).map { (owner, $0, guest.sequence) } }
    for (owner, _, _) in handed { guests[owner] = nil }
    return handed
  }

  private func dropGuests(where isMeant: (SessionReference) -> Bool) {
    for guest in guests.keys.filter(isMeant) {
      guests[guest] = nil
      locks.set(guest, held: [], request: nil)
    }
  }

  var hasGuests: Bool { !guests.isEmpty }

  package func tick() {
    for session in locks.watched.values { session.renewBeforeEpochs() }
    dropGuests { isSilent($0, milliseconds: locks.queue.knows($0) ? Self.silenceMilliseconds : Self.goneMilliseconds) }
    guard !isProbing, let suspect = guests.keys.first(where: { isSilent($0, milliseconds: Self.goneMilliseconds) })
    else { return }
    isProbing = true
    LoopActor.start { [self] in
      defer { isProbing = false }
      guard await isGone(suspect.nodeID) else { return }
      dropGuests { $0.nodeID == suspect.nodeID && isSilent($0, milliseconds: Self.goneMilliseconds) }
    }
  }

  private func isSilent(_ guest: SessionReference, milliseconds: UInt64) -> Bool {
    guests[guest].map { Loop.now - $0.heardAt > milliseconds * 1_000_000 } ?? false
  }

  private func isGone(_ id: NodeID) async -> Bool {
    guard let channels, let node = node(id) else { return true }
    do {
      _ = try await channels[node].unary(OperationMethods.describe, .init(), timeoutMilliseconds: 1000)
      return false
    } catch {
      return error.code == .unavailable
    }
  }

  /// Sends the message now, so that messages leave in the order of their calls.
  func send(_ message: SessionLocks, to id: NodeID, then: @escaping @LoopActor (Answer) -> Void = { _ in }) {
    guard let channels, let node = node(id) else { return then(.down) }
    let (isAwaited, start) = (!silent.contains(id), Loop.now)
    if !isAwaited { then(.unconfirmed) }
    channels[node].unary(OperationMethods.lockTables, message, timeoutMilliseconds: Self.patienceMilliseconds) {
      [self] result in
      switch result {
      case .success(let answer):
        silent.remove(id)
        if isAwaited { then(answer.isGranted ? .granted : .waiting) }
      case .failure(let error):
        // A machine that is gone lets a connection time out.
        if Loop.now - start > Self.slowNanoseconds { silent.insert(id) }
        if isAwaited { then(error.code == .unavailable && !silent.contains(id) ? .down : .unconfirmed) }
      }
    }
  }
}
