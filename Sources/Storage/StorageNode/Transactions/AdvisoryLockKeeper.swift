import Coordination
import EventLoop
import FoundationEssentials
import Metadata
import ProtocolStorage
import SQLTypes
import StorageEngine
import StorageModel
import StorageWire

/// Runs `AdvisoryOwners` at a shard's leader. Each owner is an open transaction that no silence ends.
@LoopActor
final class AdvisoryLockKeeper {
  private let service: StorageService
  private var owners = AdvisoryOwners()
  private let restoring = SerialGate()

  init(_ service: StorageService) {
    self.service = service
    service.feed.observe { [weak self] in self?.releaseIfMoved() }
  }

  var isRestored: Bool { owners.isRestored }

  func leadershipChanged() { owners = AdvisoryOwners() }

  func remove(_ owner: TransactionName) { owners.remove(owner) }

  func releaseRetired() { release(owners.removeRetired(service.epochs.roster)) }

  /// Another shard keeps the locks from now on, and asks the sessions for them.
  private func releaseIfMoved() {
    guard owners.isRestored, AdvisoryOwners.home(in: service.feed.image) != service.configuration.shardID else {
      return
    }
    release(exchange(&owners, with: AdvisoryOwners()).all)
  }

  private func release(_ names: [TransactionName]) {
    for entry in names.compactMap({ service.transactions[$0] }) {
      LoopActor.start { [service] in await service.transactions.rollback(entry) }
    }
  }

  /// The transaction for a request to take or release locks. It stops an earlier request, whose sender no longer waits.
  func entry(for owner: TransactionName, epoch: UInt64, sequence: UInt64) async throws(ExecuteCall.Stop)
    -> OpenTransactions.Entry
  {
    // A later leader must not take the holders from a fenced loop, which may not know this one.
    guard await service.epochs.enforce() else { throw .notLeader }
    while true {
      guard service.machine.isLeader else { throw .notLeader }
      guard !service.epochs.hasEnded(epoch) else { throw .failure(ShardEpochs.refusal(of: epoch)) }
      switch owners.admit(owner, epoch: epoch, sequence: sequence) {
      case .admitted: break
      case .overtaken: throw .gone
      case .unrestored: throw .failure(Self.unrestored)
      }
      let entry: OpenTransactions.Entry
      do { entry = try open(owner, epoch: epoch) } catch { throw .failure(Failures.message(error)) }
      guard exchange(&entry.isBusy, with: true) else { return entry }
      service.transactions.stop(entry)
      await service.transactions.rested(entry)
    }
  }

  static let unrestored = Failures.message(
    SQLError(.serializationFailure, "the shard's leader does not know the holders of advisory locks yet"),
    isTransactionLost: true)

  private func open(_ owner: TransactionName, epoch: UInt64) throws(SQLError) -> OpenTransactions.Entry {
    let entry =
      if let known = service.transactions[owner] { known } else {
        try service.transactions.open(owner, options: TransactionOptions()) { true }
      }
    (entry.epoch, entry.outlivesLeader, entry.outlivesSilence) = (epoch, true, true)
    return entry
  }

  func answer(_ request: Kunlog_Storage_V1_AdvisoryLocksRequest) async throws -> Kunlog_Storage_V1_AdvisoryLocksResponse
  {
    await restoring.enter()
    defer { restoring.leave() }
    guard service.machine.isLeader else { return .with { $0.notLeader = service.notLeader } }
    guard !service.epochs.hasEnded(request.epoch) else { return .with { $0.isFenced = true } }
    if request.term == service.clock.term, !owners.isRestored {
      try await restore(request.holders.map { AdvisoryHolder(wire: $0) })
    }
    return .with {
      ($0.term, $0.isRestored) = (service.clock.term, owners.isRestored)
      $0.transactionIds = owners.owners(of: request.epoch).map { Data($0.bytes) }
    }
  }

  private func restore(_ holders: [AdvisoryHolder]) async throws {
    let leadership = service.machine.leadership
    let session = ShardSession(wire: .init())
    for holder in holders where service.isLeading(leadership) {
      // A session that took its locks before it had an epoch may be waiting here for another one.
      guard try !open(holder.owner, epoch: holder.epoch).isBusy else { continue }
      for lock in holder.locks {
        let fragment = ShardFragment(AdvisoryLock(name: lock.name, isShared: lock.isShared), .noWait)
        let grants = try await service.engine.execute(fragment, in: holder.owner, session: session) { _ in true }
        // The lock has changed hands at its former shard while the list was collected. The sender collects a new one.
        if grants == 0 { return release(holders.map(\.owner)) }
      }
    }
    guard service.isLeading(leadership) else { return }
    owners.restore(holders)
    releaseRetired()
  }
}
