/// How long a quorum takes to answer, including the delays of overloaded processes. Timeouts and leases follow it.
///
/// The leader times its rounds and announces the result with each heartbeat, so all members use the same timeouts and a
/// successor starts with them. A candidate times its first vote, so a group that is too slow to elect anybody learns too.
/// Safety does not depend on these values.
package struct Latency: Sendable, Equatable {
  /// The round trip without outliers: it falls at once and rises slowly.
  package var usualMilliseconds: UInt16
  /// The longest recent round trip: it rises at once and halves in about 20 s.
  package var peakMilliseconds: UInt16

  /// The default is that of a group that has measured nothing.
  package init(usualMilliseconds: UInt16 = 0, peakMilliseconds: UInt16 = 0) {
    self.usualMilliseconds = usualMilliseconds
    self.peakMilliseconds = peakMilliseconds
  }

  fileprivate mutating func record(_ sample: UInt16) {
    peakMilliseconds = max(peakMilliseconds, sample)
    usualMilliseconds = sample > usualMilliseconds ? usualMilliseconds + 1 + (sample - usualMilliseconds) / 8 : sample
  }
}

/// The measurements under way.
struct Stopwatch: Sendable {
  /// The round that a leader times, and when that round was due.
  var round: (number: UInt64, start: UInt64)?
  /// The election that this node times.
  var election: (term: UInt64, start: UInt64)?
  /// How late a leader's heartbeat last was, and when it was sent.
  var stall: (milliseconds: UInt64, end: UInt64) = (0, 0)
  /// When the peak is next lowered.
  var decayDeadline: UInt64 = 0
}

extension Raft {
  /// The election timeout in force: three of the longest recent round trips, within the limits of the options.
  package var electionTimeoutMilliseconds: UInt64 {
    max(
      options.electionTimeoutMilliseconds,
      min(3 * UInt64(latency.peakMilliseconds), options.maximumElectionTimeoutMilliseconds))
  }

  /// How long followers keep a leader that is silent but connected.
  @inline(__always) var failoverTimeoutMilliseconds: UInt64 {
    max(electionTimeoutMilliseconds, options.failoverTimeoutMilliseconds)
  }

  /// How long a due write may make no progress before the disk counts as stalled. A leader without a disk serves nobody
  /// and steps down; another one leads within two election timeouts.
  var stalledWriteMilliseconds: UInt64 { electionTimeoutMilliseconds * 3 / 2 }

  /// The time between the early campaigns of two voters. The first one's request must arrive before the second votes.
  var promptCampaignMilliseconds: UInt64 {
    max(options.promptCampaignMilliseconds, UInt64(latency.usualMilliseconds) * 3 / 2)
  }

  private var measuresLatency: Bool { options.maximumElectionTimeoutMilliseconds > 0 }

  /// A leader that was stalled has asked nothing meanwhile, so its followers get a whole timeout to answer. Followers that
  /// were already silent get none, or an overloaded leader would never notice that it is cut off.
  mutating func noteLateHeartbeat() {
    guard measuresLatency, now >= heartbeatDeadline + options.heartbeatMilliseconds else { return }
    stopwatch.stall = (now - heartbeatDeadline, now)
    if isFollowed(at: heartbeatDeadline) { quorumCheckDeadline = now + electionTimeoutMilliseconds }
  }

  /// The length of a leader's stall that may have caused an election just now; 0: there was none.
  var recentStallMilliseconds: UInt64 {
    let (noted, end) = stopwatch.stall
    let longest = max(
      now - min(now, heartbeatDeadline), now < end + options.maximumElectionTimeoutMilliseconds ? noted : 0)
    return longest >= options.heartbeatMilliseconds ? longest : 0
  }

  /// Times the round that starts now, unless an earlier one is being timed. A late heartbeat counts from when it was due.
  mutating func timeRound() {
    guard measuresLatency, stopwatch.round == nil else { return }
    stopwatch.round = (reads.round, min(now, heartbeatDeadline))
  }

  /// A quorum has confirmed a further round.
  mutating func measureRound() {
    guard let timed = stopwatch.round, timed.number <= reads.confirmedRound else { return }
    stopwatch.round = nil
    if now >= stopwatch.decayDeadline {
      stopwatch.decayDeadline = (now / 1000 + 1) * 1000
      latency.peakMilliseconds = UInt16(UInt64(latency.peakMilliseconds) * 31 / 32)
    }
    latency.record(sample(since: timed.start))
  }

  /// A vote of this term has arrived, possibly after the election timed out.
  mutating func measureElection() {
    guard measuresLatency, let timed = stopwatch.election, timed.term == hardState.term, leaderID == nil else { return }
    stopwatch.election = nil
    let sample = sample(since: timed.start)
    // The remaining voters may be much further apart than the last leader's quorum was.
    latency = Latency(usualMilliseconds: sample, peakMilliseconds: max(latency.peakMilliseconds, sample))
  }

  /// One sample at most doubles the timeout, because it may have waited out a pause or a partition.
  private func sample(since start: UInt64) -> UInt16 {
    UInt16(
      clamping: min(now - start, electionTimeoutMilliseconds * 2 / 3, options.maximumElectionTimeoutMilliseconds / 3))
  }
}
