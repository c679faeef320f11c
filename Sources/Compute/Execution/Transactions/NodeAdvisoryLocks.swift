import Coordination
import EventLoop
import FoundationEssentials
import Metadata
import ProtocolOperations
import ProtocolStorage
import SQLTypes
import StorageWire

/// The advisory locks of all sessions of a loop. It gives a new leader of their shard the holders of the whole cluster, see
/// `AdvisoryOwners`.
@LoopActor
final class NodeAdvisoryLocks {
  private static let tickMilliseconds = 500
  /// Without owners, the shard is asked only at every so many ticks.
  private static let idleTicks = 4

  private let services: ExecutionServices
  /// By the names of their owners at the shard.
  var sessions: [TransactionName: ComputeSession] = [:]
  private var timer: LoopTimer?
  private var ticks = 0
  /// Whether other loops have been told since the last tick to watch this one.
  private var isWatched = false
  private var checking: Task<SQLError?, Never>?

  init(_ services: ExecutionServices) { self.services = services }

  var home: ShardID? { AdvisoryOwners.home(in: services.metadata.image) }

  /// Whether other loops are to go on watching this one.
  var areHeld: Bool {
    isWatched || sessions.values.contains { !$0.advisoryLocks.holds.isEmpty || $0.advisoryLocks.isAsking }
  }

  /// Before each request. Other loops fence this one if it falls silent with a lock.
  func willAsk() {
    if timer == nil { timer = LoopTimer(everyMilliseconds: Self.tickMilliseconds) { [self] in tick() } }
    guard !exchange(&isWatched, with: true), case let epoch = services.loop.membership.number, epoch > 0 else { return }
    LoopActor.start { [services] in _ = await services.loop.peers.broadcast(from: epoch) { _ in .watchSender(true) } }
  }

  func report() -> [Kunlog_Storage_V1_AdvisoryHolder] {
    sessions.filter { !$0.value.epoch.hasEnded }.map { owner, session in
      session.advisoryLocks.holds.report(owner: owner, epoch: session.epoch.number).wire
    }
  }

  /// Returns after one try to give the shard's leader the holders.
  func awaitRestore(_ scope: StatementScope) async throws(SQLError) {
    let failure = await scope.cancellation.answer { [task = check()] in await task.value }
    try scope.check()
    if let failure = failure ?? nil { throw failure }
  }

  private func tick() {
    (ticks, isWatched) = (ticks + 1, false)
    for session in sessions.values { session.advisoryLocks.tick() }
    if services.loop.membership.links == nil, sessions.isEmpty { timer.take()?.cancel() }
    if services.loop.membership.number > 0, !sessions.isEmpty || ticks.isMultiple(of: Self.idleTicks) { check() }
  }

  @discardableResult
  private func check() -> Task<SQLError?, Never> {
    if let checking { return checking }
    let task = LoopActor.start { [self] () -> SQLError? in
      defer { checking = nil }
      do throws(SQLError) { try await checkShard() } catch { return error }
      return nil
    }
    checking = task
    return task
  }

  private func checkShard() async throws(SQLError) {
    let epoch = services.loop.membership.number
    guard let shards = services.loop.membership.links?.shards, let home, epoch > 0 else { throw .fenced }
    let index = services.metadata.catalogIndex
    let state = try await shards.advisoryLocks(.with { $0.epoch = epoch }, on: home)
    // The rollback of these owners was lost, or a delayed request has come after it.
    for owner in state.transactionIds.map({ Array($0) })
    where sessions[TransactionName(owner)] == nil && services.loop.membership.number == epoch {
      shards.rollback(owner, on: home)
    }
    guard !state.isRestored, !sessions.isEmpty else { return }
    let answers = await services.loop.peers.broadcast(from: epoch, index: index, awaitsRetirement: true) { _ in
      .listAdvisoryLocks(true)
    }
    guard services.loop.membership.number == epoch else { throw .fenced }
    guard let answers else { throw services.loop.fences.unconfirmed }
    var request = Kunlog_Storage_V1_AdvisoryLocksRequest.with {
      ($0.epoch, $0.term, $0.holders) = (epoch, state.term, report())
    }
    do {
      request.holders += try answers.flatMap(\.answer.advisoryHolders).map { try .init(serializedBytes: $0) }
    } catch {
      throw SQLError(.protocolViolation, "the advisory locks of another compute node cannot be read: \(error)")
    }
    _ = try await shards.advisoryLocks(request, on: home)
  }
}
