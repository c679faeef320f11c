import EventLoop
import Metadata
import OperationsWire
import ProtocolOperations
import RPC

/// The other compute nodes, as table locks need them.
@LoopActor
final class ComputePeers {
  enum Answer {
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

  private unowned let services: ExecutionServices
  /// nil if there is no network, in tests.
  private var channels: NodeChannels?
  /// A node that starts is here before the log has its address.
  private var joined: [NodeID: NodeDefinition] = [:]
  private var silent: Set<NodeID> = []

  init(_ services: ExecutionServices) { self.services = services }

  func open(tls: TLSConfiguration?) { channels = NodeChannels(tls: tls) }

  func close() { channels.take()?.close() }

  var ids: [NodeID] {
    let image = services.metadata.image
    let known = ComputeLoops(image).all.map(\.id)
    return Set(known + joined.keys).filter {
      $0 != services.nodeID && !image.removedNodes.contains(ComputeLoops(image).owner(of: $0))
    }.sorted()
  }

  private func node(_ id: NodeID) -> NodeDefinition? { joined[id] ?? ComputeLoops(services.metadata.image)[id] }

  func add(_ node: NodeDefinition) {
    joined[node.id] = node
    silent.remove(node.id)
    channels?.forget(node.id)
  }

  func introduce(_ request: Kunlog_Operations_V1_JoinRequest) async {
    _ = await channels?.ask(
      ids.compactMap(node), OperationMethods.join, request, timeoutMilliseconds: Self.patienceMilliseconds)
  }

  func isGone(_ id: NodeID) async -> Bool {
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
