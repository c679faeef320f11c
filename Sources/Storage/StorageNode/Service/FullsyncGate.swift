import EventLoop
import Metadata
import Replica
import SQLTypes

/// Holds the answer to a commit back until as many followers have it as the shard's `Fullsync` asks for.
///
/// The commit itself needs only a majority. So its locks are free meanwhile, and a follower that is down stops no read,
/// election or change of the members.
@LoopActor
final class FullsyncGate {
  private struct Waiter {
    let index: UInt64
    let since: UInt64
    let continuation: UnsafeContinuation<SQLError?, Never>
  }

  private static let lookMilliseconds = 20
  /// A follower holds commits up if one has waited so long for it.
  private static let overdueNanoseconds: UInt64 = 500_000_000

  private let shardID: ShardID
  private let feed: any MetadataFeed
  private let replica: Replica<ShardStateMachine>
  private var fullsync = Fullsync()
  private var waiters: [Waiter] = []
  private var timer: LoopTimer?
  /// The last entry that has waited for long.
  private var overdueIndex: UInt64 = 0
  private(set) var timeouts: UInt64 = 0
  var waitingCount: Int { waiters.count }

  init(_ shardID: ShardID, feed: any MetadataFeed, replica: Replica<ShardStateMachine>) {
    (self.shardID, self.feed, self.replica) = (shardID, feed, replica)
    feed.observe { [self] in readSettings() }
    replica.onMessage = { [self] in look() }
    readSettings()
  }

  /// Waits for an entry that is committed. Returns the client's error if it cannot be confirmed.
  func pass(_ index: UInt64) async -> SQLError? {
    guard !isConfirmed(index) else { return nil }
    if timer == nil {
      timer = LoopTimer(afterMilliseconds: Self.lookMilliseconds, repeatMilliseconds: Self.lookMilliseconds) {
        [self] in look()
      }
    }
    return await withUnsafeContinuation { waiters.append(Waiter(index: index, since: Loop.now, continuation: $0)) }
  }

  /// At the leader: the followers because of which commits do not reach the level; empty if they do.
  var awaitedNodes: [NodeID] {
    guard replica.isLeader else { return [] }
    let followers = replica.status.members.filter { $0.isVoter && $0.id != replica.configuration.nodeID }
    let late = followers.filter { $0.isAlive != true || $0.matchIndex ?? 0 < overdueIndex }
    return followers.count - late.count < fullsync.level ? late.map { NodeID(rawValue: $0.id) } : []
  }

  func isConfirmed(_ index: UInt64) -> Bool {
    // A node that has just started does not know the level yet.
    index == 0
      || feed.index > 0 && (fullsync.level == 0 || replica.followerCount(having: index) >= fullsync.level)
  }

  private func readSettings() {
    fullsync = feed.image.shards[shardID]?.fullsync ?? Fullsync()
    look()
  }

  private func look() {
    replica.setAwaitedFollowers(Int(fullsync.level))
    guard !waiters.isEmpty else { return }
    let now = Loop.now
    for waiter in exchange(&waiters, with: []) {
      let isLate = now - waiter.since >= UInt64(fullsync.timeoutMilliseconds) * 1_000_000
      if isConfirmed(waiter.index) {
        waiter.continuation.resume(returning: nil)
        continue
      }
      if isLate || now - waiter.since >= Self.overdueNanoseconds { overdueIndex = max(overdueIndex, waiter.index) }
      if isLate { timeouts += 1 }
      if isLate || !replica.isLeader {
        waiter.continuation.resume(returning: unconfirmed(waiter.index))
      } else {
        waiters.append(waiter)
      }
    }
    if waiters.isEmpty { timer.take()?.cancel() }
  }

  private func unconfirmed(_ index: UInt64) -> SQLError {
    let names = awaitedNodes.map { feed.image.nodes[$0]?.name ?? "node \($0)" }
    let cause =
      replica.isLeader
      ? "After \(fullsync.timeoutMilliseconds) ms it was on \(replica.followerCount(having: index)) of them."
      : "The shard's leader changed before they had confirmed it."
    return SQLError(
      .transactionResolutionUnknown, "it is unknown whether the transaction was committed",
      detail: "Shard \(shardID) needs a commit on \(fullsync.level) followers. \(cause)"
        + (names.isEmpty ? "" : " It waits for \(names.joined(separator: ", "))."),
      hint:
        "Look whether its changes are there before you repeat it. An operator finds advice in kunlog cluster status.")
  }
}
