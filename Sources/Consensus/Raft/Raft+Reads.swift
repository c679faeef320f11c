/// Linearizable reads without clocks (thesis, section 6.4): a read may be served at the commit index of its arrival,
/// once a quorum has confirmed, after that arrival, that this node leads. With a lease (`LeadersLease`) none has to ask.
///
/// Rounds let many reads share one confirmation: every request of a leader carries the current round, every answer
/// returns it, and a read waits for a round that began after it arrived.
struct PendingReads: Sendable {
  struct Read: Sendable {
    var id: UInt64
    var from: NodeID
    var index: UInt64
    var round: UInt64
  }
  /// Reads that arrived before the leader's first entry was committed; until then its commit index may be too low.
  var untilTermCommitted: [(id: UInt64, from: NodeID)] = []
  /// Reads waiting for a round, in order of rounds.
  var unconfirmed: [Read] = []
  /// The last round started.
  var round: UInt64 = 0
  /// The last round confirmed by a quorum.
  var confirmedRound: UInt64 = 0

  var count: Int { untilTermCommitted.count + unconfirmed.count }

  /// Whether a read waits for a round that has not started. At most two rounds are open; later reads share the next.
  var wantsRound: Bool {
    guard let last = unconfirmed.last else { return false }
    return last.round > round && round - confirmedRound < 2
  }
}

extension Raft {
  mutating func readIndex(id read: UInt64, from reader: NodeID) {
    guard role == .leader else {
      if reader == id, let leader = leaderID, leader != id { return send(.readIndexRequest(id: read), to: leader) }
      return refuseRead(read, from: reader, .notLeader(leaderID))
    }
    guard reads.count < options.maximumPendingReads else { return refuseRead(read, from: reader, .overloaded) }
    guard commitIndex >= firstIndexOfTerm else { return reads.untilTermCommitted.append((read, reader)) }
    if reader == id, options.mutants.contains(.readsWithoutRound) || usesLease(atMilliseconds: now) {
      return effects.append(.readReady(id: read, index: commitIndex))
    }
    reads.unconfirmed.append(.init(id: read, from: reader, index: commitIndex, round: reads.round + 1))
  }

  mutating func admitWaitingReads() {
    guard commitIndex >= firstIndexOfTerm else { return }
    for waiting in reads.untilTermCommitted {
      reads.unconfirmed.append(
        .init(id: waiting.id, from: waiting.from, index: commitIndex, round: reads.round + 1))
    }
    reads.untilTermCommitted = []
  }

  /// Asks all members for confirmation; also serves as the heartbeat.
  mutating func startRound() {
    reads.round += 1
    noteLateHeartbeat()
    timeRound()
    (roundMilliseconds, heartbeatDeadline) = (now, now + options.heartbeatMilliseconds)
    if options.spareIntervalMilliseconds > 0, progress.contains(where: { $0.nextIndex <= terms.lastIndex }) {
      isReplicationDue = true
    }
    let asksForLease = takeLeaseWish()
    if asksForLease { rest.workedAt = now }
    rest.offeredRound = mayOfferRest ? reads.round : 0
    let network = Message.NetworkReport(latency: latency, asksForReach: asksForReach)
    for slot in progress.indices {
      let known = min(commitIndex, progress[slot].matchIndex)
      progress[slot].sentCommitIndex = max(progress[slot].sentCommitIndex, known)
      send(roundRequest(commitIndex: known, asksForLease: asksForLease), to: progress[slot].id, network: network)
    }
    releaseReads()
    restIfAgreed()
  }

  /// The message of a round, which may ask for a lease or offer a rest.
  private func roundRequest(commitIndex: UInt64, asksForLease: Bool) -> Message.Body {
    if asksForLease { return leaseRequest(commitIndex: commitIndex) }
    guard rest.offeredRound > 0 else { return .heartbeatRequest(commitIndex: commitIndex, round: reads.round) }
    return .restOffer(commitIndex: commitIndex, round: reads.round, milliseconds: options.restMilliseconds)
  }

  mutating func releaseReads() {
    let confirmed = configuration.quorumValue { member in
      if member == id { return reads.round }
      return slot(of: member).map { progress[$0].confirmedRound } ?? 0
    }
    guard confirmed > reads.confirmedRound else { return }
    reads.confirmedRound = confirmed
    measureRound()
    var done = 0
    while done < reads.unconfirmed.count, reads.unconfirmed[done].round <= confirmed {
      let read = reads.unconfirmed[done]
      if read.from == id {
        effects.append(.readReady(id: read.id, index: read.index))
      } else {
        send(.readIndexResponse(id: read.id, index: read.index), to: read.from)
      }
      done += 1
    }
    reads.unconfirmed.removeFirst(done)
  }

  mutating func refuseReads() {
    for read in reads.untilTermCommitted { refuseRead(read.id, from: read.from, .notLeader(nil)) }
    for read in reads.unconfirmed { refuseRead(read.id, from: read.from, .notLeader(nil)) }
    reads = PendingReads()
  }

  private mutating func refuseRead(_ read: UInt64, from reader: NodeID, _ reason: Refusal) {
    if reader == id {
      effects.append(.readRefused(id: read, reason))
    } else {
      send(.readIndexResponse(id: read, index: nil), to: reader)
    }
  }
}
