import EventLoop
import Metadata
import OperationsWire
import ProtocolOperations
import RPC
import TableLocking

/// Keeps a compute node's `TableLockQueue`, for its own sessions and for those of other nodes (guests).
@LoopActor
package final class NodeTableLocks {
  typealias Request = TableLockQueue<SessionReference>.Request

  /// A guest repeats its message this often.
  static let renewalMilliseconds: UInt64 = 500
  /// A guest that is silent for this long loses its locks, as its transaction does on the shards.
  static let silenceMilliseconds: UInt64 = 20_000
  /// It loses them sooner if its node does not accept connections.
  private static let goneMilliseconds: UInt64 = 1500
  private static let tickMilliseconds = 100

  private unowned let services: ExecutionServices
  private(set) var queue = TableLockQueue<SessionReference>()
  private(set) lazy var peers = ComputePeers(services)
  /// Own sessions that wait, or whose locks other nodes keep.
  private(set) var watched: [SessionReference: SessionTableLocks] = [:]
  /// A guest stays here for a while after it has released its locks, so that an overtaken message is recognized.
  private var guests: [SessionReference: (sequence: UInt64, heardAt: UInt64)] = [:]
  private var waiters: [SessionReference: FirstAnswer<Bool>] = [:]
  private lazy var deadlocks = TableDeadlocks(services)
  private var timer: LoopTimer?
  private var isProbing = false

  init(_ services: ExecutionServices) { self.services = services }

  // MARK: The queue

  func hold(_ lock: TableLock, _ owner: SessionReference) { queue.hold(lock, owner) }

  func set(_ owner: SessionReference, held: [TableLock], request: Request?) {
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

  package func serve(on server: RPCServer, tls: TLSConfiguration?) {
    peers.open(tls: tls)
    server.handle(OperationMethods.lockTables) { [self] message, _ in
      let isGranted = await take(message)
      return .with { $0.isGranted = isGranted }
    }
    server.handle(OperationMethods.join) { [self] request, _ in
      await welcome(request)
      return .init()
    }
  }

  /// Learns the locks of other nodes' sessions. Call it before clients are served.
  package func join(host: String, port: Int, loop: Int) async {
    await peers.introduce(
      .with {
        ($0.nodeID, $0.incarnation, $0.host, $0.port) = (
          services.nodeID.rawValue, services.incarnation, host, UInt32(port)
        )
        $0.loop = UInt32(loop)
      })
  }

  package func close() {
    timer.take()?.cancel()
    peers.close()
  }

  private func take(_ message: SessionLocks) async -> Bool {
    let owner = SessionReference(message.session)
    // A node that cannot follow the log plans with an old catalog anyway, and shards refuse what contradicts them.
    try? await services.metadata.wait(for: message.metadataIndex)
    guard message.sequence > guests[owner]?.sequence ?? 0 else { return false }
    guests[owner] = (message.sequence, Loop.now)
    startTimer()
    let request = Request(number: message.requestNumber, locks: .init(message.wanted), isPassive: message.isPassive)
    set(owner, held: .init(message.held), request: request.locks.isEmpty ? nil : request)
    return await isGranted(to: owner, withinMilliseconds: Int(message.waitMilliseconds))
  }

  private func welcome(_ request: Kunlog_Operations_V1_JoinRequest) async {
    let id = NodeID(rawValue: request.nodeID)
    dropGuests { $0.nodeID == id && $0.incarnation != request.incarnation }
    var node = NodeDefinition(id: id, role: .compute, name: "", host: request.host, port: Int(request.port))
    node.loop = Int(request.loop)
    peers.add(node)
    for session in watched.values { await session.tell([id]) }
  }

  private func dropGuests(where isMeant: (SessionReference) -> Bool) {
    for guest in guests.keys.filter(isMeant) {
      guests[guest] = nil
      set(guest, held: [], request: nil)
    }
  }

  // MARK: Time

  func watch(_ session: SessionTableLocks, _ isWatched: Bool) {
    watched[session.owner] = isWatched ? session : nil
    if isWatched { startTimer() }
  }

  private func startTimer() {
    guard timer == nil else { return }
    timer = LoopTimer(afterMilliseconds: Self.tickMilliseconds, repeatMilliseconds: Self.tickMilliseconds) {
      [weak self] in self?.tick()
    }
  }

  private func tick() {
    if watched.isEmpty, guests.isEmpty { timer.take()?.cancel() }
    for session in watched.values { session.renew() }
    deadlocks.tick()
    dropGuests { isSilent($0, milliseconds: queue.knows($0) ? Self.silenceMilliseconds : Self.goneMilliseconds) }
    guard !isProbing, let suspect = guests.keys.first(where: { isSilent($0, milliseconds: Self.goneMilliseconds) })
    else { return }
    isProbing = true
    LoopActor.start { [self] in
      defer { isProbing = false }
      guard await peers.isGone(suspect.nodeID) else { return }
      dropGuests { $0.nodeID == suspect.nodeID && isSilent($0, milliseconds: Self.goneMilliseconds) }
    }
  }

  private func isSilent(_ guest: SessionReference, milliseconds: UInt64) -> Bool {
    guests[guest].map { Loop.now - $0.heardAt > milliseconds * 1_000_000 } ?? false
  }
}
