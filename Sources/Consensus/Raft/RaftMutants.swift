/// Deliberate bugs of the core, to prove that the simulator finds them (docs/testing/simulator.md). None in production.
package struct RaftMutants: OptionSet, Sendable {
  package let rawValue: UInt32
  package init(rawValue: UInt32) { self.rawValue = rawValue }

  /// Acknowledges entries, and counts the leader's own, before they are durable (etcd #14370).
  package static let acknowledgesBeforeDurable = RaftMutants(rawValue: 1 << 0)
  /// Sends votes before they are durable.
  package static let votesBeforeDurable = RaftMutants(rawValue: 1 << 1)
  /// Commits entries of earlier terms by counting replicas (Raft paper, figure 8).
  package static let countsOldTerms = RaftMutants(rawValue: 1 << 2)
  /// Serves reads without confirming that this node still leads.
  package static let readsWithoutRound = RaftMutants(rawValue: 1 << 3)
  /// Accepts entries without checking the entry before them.
  package static let skipsLogCheck = RaftMutants(rawValue: 1 << 4)
  /// Keeps the old members after installing a snapshot (openraft #1808).
  package static let keepsMembersAtSnapshot = RaftMutants(rawValue: 1 << 5)
  /// Ignores membership changes in the log after a restart (etcd #19557).
  package static let forgetsMembersAtRestart = RaftMutants(rawValue: 1 << 6)
  /// Describes a snapshot with the members at the log's base, which brings removed members back (etcd #13196).
  package static let describesOldMembers = RaftMutants(rawValue: 1 << 7)
  /// Votes for candidates whose log is shorter (tikv #18058).
  package static let electsSlowVoter = RaftMutants(rawValue: 1 << 8)
  /// Keeps leading with a hung disk (etcd #13527, hashicorp/raft #503).
  package static let leadsWithHungDisk = RaftMutants(rawValue: 1 << 9)
  /// Does not return to probing after a rejection while messages are in flight (hashicorp/raft #612).
  package static let ignoresRejections = RaftMutants(rawValue: 1 << 10)
  /// Changes members before the last change is committed.
  package static let changesMembersAtOnce = RaftMutants(rawValue: 1 << 11)
  /// Lets a node take part with another disk than the recorded one (KAFKA-14077).
  package static let trustsAnyDisk = RaftMutants(rawValue: 1 << 12)
  /// Campaigns and votes as if no acknowledged entries had been lost.
  package static let forgetsPromise = RaftMutants(rawValue: 1 << 13)
  /// Resends entries that a follower acknowledged and lost, without recalling its promise.
  package static let toleratesRollback = RaftMutants(rawValue: 1 << 14)
  /// Does not ask the leader how many entries can have been lost.
  package static let keepsUnknownPromise = RaftMutants(rawValue: 1 << 15)
  /// Votes for others before the leader's lease ends.
  package static let votesDespiteLease = RaftMutants(rawValue: 1 << 16)
  /// Campaigns before the leader's lease ends, if its connection breaks.
  package static let campaignsDespiteLease = RaftMutants(rawValue: 1 << 17)
  /// Votes and campaigns at once after a restart.
  package static let forgetsLeaseAtRestart = RaftMutants(rawValue: 1 << 18)
  /// Counts the lease from when it was granted, not from when it was asked for.
  package static let countsLeaseFromAnswer = RaftMutants(rawValue: 1 << 19)
  /// Uses the whole lease, as if all clocks ran at the same rate.
  package static let trustsClocks = RaftMutants(rawValue: 1 << 20)
  /// Uses the lease although others were allowed to vote for the leader's successor.
  package static let keepsLeaseInTransfer = RaftMutants(rawValue: 1 << 21)
  /// Does not look at the clock for each read, so a leader that was paused reads after its lease.
  package static let checksLeaseLate = RaftMutants(rawValue: 1 << 22)
}
