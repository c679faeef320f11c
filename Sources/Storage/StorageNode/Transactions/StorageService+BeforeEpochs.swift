import Coordination
import EventLoop
import ProtocolStorage

// For compute nodes below feature level 29, which have neither epochs nor tickets.
extension StorageService {
  /// How long a new leader gives no advisory locks, except to sessions that had them. These notice the change within a
  /// second.
  private static let reclaimMilliseconds: UInt64 = 2000

  /// Waits until all sessions had time to reclaim the advisory locks that they had under the former leader.
  func awaitReclaims() async {
    let end = leadingSince + Self.reclaimMilliseconds * 1_000_000
    while Loop.now < end, machine.isLeader {
      try? await loopSleep(milliseconds: Int((end - Loop.now) / 1_000_000) + 1)
    }
  }

  /// Commits an open transaction, or returns the outcome of one that has ended.
  func commitWithoutTicket(_ id: TransactionName) async -> Kunlog_Storage_V1_CommitResponse {
    guard machine.isLeader else { return .with { $0.notLeader = notLeader } }
    if let done = machine.state.recent[id] { return .with { $0.committedIndex = done.index } }
    if let entry = transactions[id] {
      entry.isBusy = true
      return await commit(entry, [ShardEntry.Member(id: id, affected: [], ticket: nil)])
    }
    // Only the present leader can know that a transaction does not exist.
    guard await leadsStill() else { return .with { $0.notLeader = notLeader } }
    if let done = machine.state.recent[id] { return .with { $0.committedIndex = done.index } }
    return .with { $0.unknownTransaction = true }
  }
}
