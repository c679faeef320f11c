/// Settings of the consensus core. Times in milliseconds, sizes in bytes.
package struct Options: Sendable, Equatable {
  /// Interval between a leader's heartbeats.
  package var heartbeatMilliseconds: UInt64 = 50
  /// Time without a leader after which a node starts an election; each wait is drawn from 1.1 to 1.5 times this. Also
  /// how long a leader continues without a quorum, and how long followers refuse votes after hearing from a leader.
  package var electionTimeoutMilliseconds: UInt64 = 250
  /// The election timeout grows with the measured round trip (`Latency`) up to this; 0: nothing is measured.
  package var maximumElectionTimeoutMilliseconds: UInt64 = 0
  /// If this exceeds the election timeout: how long followers keep a silent leader, and a leader its silent followers,
  /// while their connections stay open. It does not delay elections after a start or a crash.
  package var failoverTimeoutMilliseconds: UInt64 = 0
  /// How long a voter must reach more members than the leader before the leader hands over to it (`Reach`); 0: never.
  package var partialPartitionMilliseconds: UInt64 = 0
  /// When there is a reason not to wait for the timeout (the connection to the leader broke, an election was lost), the
  /// first voter campaigns at once and each further one this much later, so that they do not compete.
  package var promptCampaignMilliseconds: UInt64 = 20
  /// How many elections in a row may skip the timeout; beyond that, haste does not help.
  package var promptCampaigns = 8
  /// Whether a leader tells followers at once what is committed. Otherwise they learn it with the next entries, read
  /// round or heartbeat, which halves the messages for groups whose followers serve no reads.
  package var announcesCommits = true
  /// The longest time for which a follower supports no other leader after it has confirmed a read, and so how long it
  /// does not vote after a restart; 0: leases are off. Lower it only while all members are stopped.
  package var leaseMilliseconds: UInt64 = 0
  /// The lease that a leader asks for while round trips are short. This one can be changed at any time.
  package var askedLeaseMilliseconds = UInt64.max
  /// Whether heartbeats renew the lease even without reads.
  package var keepsIdleLeases = false
  /// A follower that a quorum does not need gets small entries with the heartbeats, and so writes many at once. If a faster
  /// member stalls, a commit takes this much longer. 0: it gets each at once.
  package var spareIntervalMilliseconds: UInt64 = 0
  /// Interval between the heartbeats of a group that has had no work for as long (`Rest`); 0: it never rests.
  package var restMilliseconds: UInt64 = 0
  /// Most bytes of entries in one message.
  package var maximumAppendBytes = 256 * 1024
  /// Most unacknowledged messages with entries per follower.
  package var maximumInflightAppends = 64
  /// Most unacknowledged bytes of entries per follower.
  package var maximumInflightBytes = 8 * 1024 * 1024
  /// Most uncommitted bytes that a leader accepts; beyond it, proposals are refused as overloaded.
  package var maximumUncommittedBytes = 64 * 1024 * 1024
  /// Most bytes of recent entries kept in memory; followers further behind are served from disk.
  package var recentBytes = 8 * 1024 * 1024
  /// Most reads waiting for confirmation.
  package var maximumPendingReads = 100_000
  /// Most entries that a learner may be behind when promoted.
  package var promotionLagEntries: UInt64 = 1_000

  /// How much longer a leader goes on with a stalled disk. For groups in which a change of leader loses work.
  package var diskGraceMilliseconds: UInt64 = 0
  /// Write latency from which a disk counts as slow, so that others should lead if they can.
  package var slowWriteMilliseconds: UInt64 { electionTimeoutMilliseconds / 2 }

  /// Deliberate bugs for the simulator to find; none in production.
  package var mutants: RaftMutants = []

  /// The defaults.
  package init() {}
}
