import Coordination
import EventLoop
import Metadata
import ProtocolStorage
import Replica
import SQLTypes
import StorageWire

/// Runs a replica's `CommitGate`: refuses what fenced compute nodes send, and resolves commits whose answers were lost.
@LoopActor
final class ShardEpochs {
  private let machine: ShardStateMachine
  private let replica: any ShardLog
  private var gate = CommitGate()
  /// The last roster that this leader has proposed.
  private var proposed = EpochRoster()
  /// Called when epochs may have ended.
  var onChange: @LoopActor () -> Void = {}

  init(feed: any MetadataFeed, machine: ShardStateMachine, replica: any ShardLog) {
    (self.machine, self.replica) = (machine, replica)
    var table = EpochTable()
    let follow: @LoopActor () -> Void = { [self] in
      let image = feed.image
      if exchange(&table, with: image.epochs) != table { learn(EpochRoster(table, at: image.index)) }
    }
    feed.observe(follow)
    follow()
  }

  var roster: EpochRoster { gate.roster }

  func hasEnded(_ epoch: UInt64) -> Bool { gate.roster.hasEnded(epoch) }

  func beganLeading() {
    proposed = machine.state.outcomes.roster
    learn(proposed)
  }

  /// A leader logs the roster at once, before the commits of those who rely on it.
  private func learn(_ newer: EpochRoster) {
    gate.learn(newer)
    guard machine.isLeader else { return }
    if !proposed.refusesSame(as: roster), let payload = try? machine.rosterEntry(roster) {
      replica.propose(payload, onAppended: { [self] _ in proposed = roster }, then: { _ in })
    }
    onChange()
  }

  /// Returns once the shard's log has this roster and all that this replica knows. False: it could not be logged here.
  func enforce(_ newer: EpochRoster? = nil) async -> Bool {
    if let newer { learn(newer) }
    guard !machine.state.outcomes.roster.refusesSame(as: roster) else { return true }
    guard machine.isLeader, let payload = try? machine.rosterEntry(roster) else { return false }
    return (try? await replica.propose(payload)) != nil
  }

  /// Proposes the entry that commits or prepares these transactions. If one of them is refused, all are told to look for the
  /// leader, and the others come again.
  func propose(
    _ payload: [UInt8], of members: [ShardEntry.Member],
    then: @escaping @LoopActor (Result<UInt64, ReplicaError>) -> Void
  ) {
    guard machine.isLeader, members.allSatisfy({ gate.admits(epoch: $0.epoch, $0.ticket, machine.state.outcomes) })
    else { return then(.failure(.notLeader(leaderID: nil, leaderAddress: nil))) }
    replica.propose(payload, then: then)
  }

  func propose(_ payload: [UInt8], of members: [ShardEntry.Member]) async throws(ReplicaError) -> UInt64 {
    try await withUnsafeContinuation { continuation in
      propose(payload, of: members) { continuation.resume(returning: $0) }
    }.get()
  }

  /// The final outcome of a ticket; `.open` if this replica could not log its cancellation.
  func resolve(_ ticket: CommitTicket) async -> CommitOutcomes.Answer {
    if case .open = machine.state.outcomes[ticket], let payload = try? machine.cancellationEntry(ticket) {
      gate.cancel(ticket)
      _ = try? await replica.propose(payload)
    }
    return machine.state.outcomes[ticket]
  }

  /// The answer to a request of an epoch that has ended.
  static func refusal(of epoch: UInt64) -> Kunlog_Storage_V1_SQLFailure {
    var failure = Failures.message(.fenced)
    failure.fencedEpoch = epoch
    return failure
  }
}

extension StorageService {
  func resolve(_ ticket: CommitTicket, of id: TransactionName) async -> Kunlog_Storage_V1_CommitResponse {
    var response = Kunlog_Storage_V1_CommitResponse()
    switch machine.isLeader ? await epochs.resolve(ticket) : .open {
    case .open: response.notLeader = notLeader
    case .committed(let index, let affected):
      (response.committedIndex, response.affected) = (index, affected)
      if let error = await confirm(index) { response.failure = Failures.message(error) }
    case .cancelled:
      if let entry = transactions[id] { await transactions.rollback(entry) }
      response.unknownTransaction = true
    case .forgotten:
      response.failure = Failures.message(.unknownCommit("Its compute node was fenced before it had the answer."))
      if epochs.hasEnded(ticket.epoch) { response.failure.fencedEpoch = ticket.epoch }
    }
    response.clock = clock.last.wire
    return response
  }

  func fence(_ request: Kunlog_Storage_V1_FenceRequest) async -> Kunlog_Storage_V1_FenceResponse {
    guard machine.isLeader,
      request.hasRoster ? await epochs.enforce(EpochRoster(wire: request.roster)) : await leadsStill()
    else { return .with { $0.notLeader = notLeader } }
    return .with { $0.isFenced = epochs.hasEnded(request.epoch) }
  }
}
