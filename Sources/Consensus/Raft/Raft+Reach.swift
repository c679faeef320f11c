/// Partial partitions: a leader that cannot exchange messages with a member hands over to a voter that can. Clients on
/// that member's machine cannot reach the leader either, and the member's log falls behind.
///
/// A member's reach is the number of other members that answer it. While a member is silent, the leader asks its followers
/// for their reach. Each handover raises the leader's reach, so handovers end as long as the links stay as they are.
struct Reach: Sendable {
  /// When a follower may next probe the other members.
  var probeDeadline: UInt64 = 0
  /// When each member last answered a probe.
  var answeredAt: [NodeID: UInt64] = [:]
}

extension Raft {
  private var leadersReach: Int { progress.count { isAlive($0, atMilliseconds: now) } }

  /// Whether a leader's heartbeats ask for the followers' reach.
  var asksForReach: Bool { options.partialPartitionMilliseconds > 0 && leadersReach < progress.count }

  /// Probes the other members if that is due, and returns this follower's reach; 0 if it could not take over.
  mutating func probeReach() -> UInt8 {
    guard mayCampaign, !isDiskStalled else { return 0 }
    if now >= reach.probeDeadline {
      reach.probeDeadline = now + electionTimeoutMilliseconds / 2
      let oldest = now - min(now, 2 * electionTimeoutMilliseconds)
      reach.answeredAt = reach.answeredAt.filter { $0.value >= oldest }
      for member in configuration.members where member.id != id && member.id != leaderID {
        // Every version of the program answers a pre-vote for term 0, and refuses it.
        send(.preVoteRequest(lastIndex: terms.lastIndex, lastTerm: terms.lastTerm), to: member.id, term: 0)
      }
    }
    return UInt8(clamping: configuration.members.count { $0.id == leaderID || reach.answeredAt[$0.id] != nil })
  }

  /// A leader hands over once a voter's reach has exceeded its own for long enough.
  mutating func receiveReach(_ count: UInt8, from follower: NodeID) {
    guard role == .leader, let slot = slot(of: follower) else { return }
    guard count > 0, count > leadersReach, transfer == nil, isAlive(progress[slot], atMilliseconds: now),
      configuration.voters.contains(follower), progress[slot].mode == .replicating
    else {
      progress[slot].reachesMoreSince = nil
      return
    }
    let since = progress[slot].reachesMoreSince ?? now
    progress[slot].reachesMoreSince = since
    guard now - since >= max(options.partialPartitionMilliseconds, 3 * electionTimeoutMilliseconds),
      progress[slot].matchIndex + options.promotionLagEntries >= commitIndex
    else { return }
    startTransfer(to: follower, .partialPartition)
  }
}
