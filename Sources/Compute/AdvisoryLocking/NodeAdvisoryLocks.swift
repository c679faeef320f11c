import Cancellation
import ClusterTransactions
import Coordination
import EventLoop
import FoundationEssentials
import LocalSQL
import LoopPeers
import Metadata
import ProtocolOperations
import ProtocolStorage
import SQLTypes
import ShardClient
import StorageWire

/// The advisory locks of all sessions of a loop. It gives a new leader of their shard the holders of the whole cluster, see
/// `AdvisoryOwners`.
@LoopActor
package final class NodeAdvisoryLocks {
  private static let tickMilliseconds = 500
  /// Without owners, the shard is asked only at every so many ticks.
  private static let idleTicks = 4

  let loop: LoopServices
  let shards: any ShardAccess
  let deadlocks: DeadlockDetector
  /// A statement gives up its slot there while it waits for a lock.
  let local: any LocalEngine
  let counter: HoldingCounter
  /// By the names of their owners at the shard.
  var sessions: [TransactionName: any AdvisoryLockUser] = [:]
  private var timer: LoopTimer?
  private var ticks = 0
  /// Whether other loops have been told since the last tick to watch this one.
  private var isWatched = false
  private var checking: Task<SQLError?, Never>?

  package init(
    _ loop: LoopServices, shards: any ShardAccess, deadlocks: DeadlockDetector, local: any LocalEngine,
    counter: HoldingCounter
  ) {
    (self.loop, self.shards, self.deadlocks) = (loop, shards, deadlocks)
    (self.local, self.counter) = (local, counter)
  }

  var home: ShardID? { AdvisoryOwners.home(in: loop.metadata.image) }

  /// Whether other loops are to go on watching this one.
  package var areHeld: Bool {
    isWatched || sessions.values.contains { !$0.advisoryLocks.holds.isEmpty || $0.advisoryLocks.isAsking }
  }

  /// Before each request. Other loops fence this one if it falls silent with a lock.
  func willAsk() {
    if timer == nil { timer = LoopTimer(everyMilliseconds: Self.tickMilliseconds) { [self] in tick() } }
    guard !exchange(&isWatched, with: true), case let epoch = loop.membership.number, epoch > 0 else { return }
    LoopActor.start { [loop] in _ = await loop.peers.broadcast(from: epoch) { _ in .watchSender(true) } }
  }

  package func report() -> [Kunlog_Storage_V1_AdvisoryHolder] {
    sessions.filter { !$0.value.epoch.hasEnded }.map { owner, session in
      session.advisoryLocks.holds.report(owner: owner, epoch: session.epoch.number).wire
    }
  }

  /// Returns after one try to give the shard's leader the holders.
  func awaitRestore(_ scope: CancellationScope) async throws(SQLError) {
    let failure = await scope.answer { [task = check()] in await task.value }
    try scope.check()
    if let failure = failure ?? nil { throw failure }
  }

  private func tick() {
    (ticks, isWatched) = (ticks + 1, false)
    for session in sessions.values { session.advisoryLocks.tick() }
    if loop.membership.links == nil, sessions.isEmpty { timer.take()?.cancel() }
    if loop.membership.number > 0, !sessions.isEmpty || ticks.isMultiple(of: Self.idleTicks) { check() }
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
    let epoch = loop.membership.number
    guard let shards = loop.membership.links?.shards, let home, epoch > 0 else { throw .fenced }
    let index = loop.metadata.catalogIndex
    let state = try await shards.advisoryLocks(.with { $0.epoch = epoch }, on: home)
    // The rollback of these owners was lost, or a delayed request has come after it.
    for owner in state.transactionIds.map({ Array($0) })
    where sessions[TransactionName(owner)] == nil && loop.membership.number == epoch {
      shards.rollback(owner, on: home)
    }
    guard !state.isRestored, !sessions.isEmpty else { return }
    let answers = await loop.peers.broadcast(from: epoch, index: index, awaitsRetirement: true) { _ in
      .listAdvisoryLocks(true)
    }
    guard loop.membership.number == epoch else { throw .fenced }
    guard let answers else { throw loop.fences.unconfirmed }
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
