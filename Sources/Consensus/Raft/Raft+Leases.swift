/// Leases: as long as a quorum has promised to elect nobody else, a leader answers reads without asking (thesis,
/// section 6.4.1).
///
/// Reads that have to ask also ask for a lease, so an idle group has none, and its elections wait for nothing. Each rule
/// has a mutant that the simulator finds:
/// - Who has granted a lease neither votes nor campaigns before it ends, even if the leader's connection breaks.
/// - A restarted node has forgotten what it granted, so it waits for the longest lease.
/// - The leader counts from when it asked, and counts less than it was granted: clocks run at different rates.
/// - It looks at the clock for each read, because it may have been paused.
/// - In a transfer the others vote despite their promise. So the leader uses no lease from then on in its term.
///
/// Quorums of successive configurations overlap, so changes of the members need no rule. What remains is a clock that
/// stands still while others go on, as after a virtual machine was suspended from outside.
struct LeadersLease: Sendable {
  /// Whether a read was served since the last round, which makes the next round ask for a lease.
  var isWanted = false
  /// Until when rounds ask for a lease without further reads. A distant client's next read takes some round trips.
  var wantedUntil: UInt64 = 0
  /// Whether the lease needs a round now.
  var isRoundDue = false
  /// Whether a transfer has ended the leases of this term.
  var isGivenUp = false
}

extension Raft {
  /// The end of this leader's lease, on its own clock; 0: it has none.
  @inline(__always) private var leaseEnd: UInt64 {
    guard role == .leader, options.leaseMilliseconds > 0 else { return 0 }
    if lease.isGivenUp, !options.mutants.contains(.keepsLeaseInTransfer) { return 0 }
    return configuration.quorumValue { member in
      member == id ? .max : slot(of: member).map { progress[$0].leaseEnd } ?? 0
    }
  }

  /// The first round trip of a lease has passed when it is granted, and its renewal takes another one.
  private var askedMilliseconds: UInt64 {
    let needed = extendsLeases ? 4 * UInt64(latency.usualMilliseconds) : 0
    return min(max(options.askedLeaseMilliseconds, needed), options.leaseMilliseconds)
  }

  /// How much of a lease the leader uses.
  private var usableMilliseconds: UInt64 {
    options.mutants.contains(.trustsClocks) ? askedMilliseconds : askedMilliseconds * 3 / 4
  }

  /// Whether this node leads and has a lease at the given time.
  package func holdsLease(atMilliseconds time: UInt64) -> Bool { leaseClock(time) < leaseEnd }

  private func leaseClock(_ time: UInt64) -> UInt64 {
    options.mutants.contains(.checksLeaseLate) ? now : max(now, time)
  }

  /// Whether this node may answer a read at the given time from what it knows to be committed. If not, the next round
  /// asks for a lease; if it ends soon, a round starts now.
  package mutating func usesLease(atMilliseconds time: UInt64) -> Bool {
    guard role == .leader, options.leaseMilliseconds > 0, commitIndex >= firstIndexOfTerm else { return false }
    lease.isWanted = true
    let end = leaseEnd
    guard leaseClock(time) < end else { return false }
    if max(now, time) + usableMilliseconds / 3 > end, reads.round == reads.confirmedRound {
      lease.isRoundDue = true
    }
    return true
  }

  func leaseRequest(commitIndex: UInt64) -> Message.Body {
    .leaseRequest(
      commitIndex: commitIndex, round: reads.round, milliseconds: askedMilliseconds, end: now + usableMilliseconds)
  }

  /// Whether the next round asks for a lease.
  mutating func takeLeaseWish() -> Bool {
    defer { lease.isWanted = false }
    lease.isRoundDue = false
    if lease.isWanted, extendsLeases { lease.wantedUntil = now + 4 * UInt64(latency.usualMilliseconds) }
    let isWanted = lease.isWanted || now < lease.wantedUntil || options.keepsIdleLeases
    return options.leaseMilliseconds > 0 && isWanted && !lease.isGivenUp
  }

  /// A follower grants its leader a lease, unless it would be longer than what a restart waits for.
  mutating func grantLease(round: UInt64, milliseconds: UInt64, end: UInt64) -> Message.Body {
    guard milliseconds <= options.leaseMilliseconds else { return .heartbeatResponse(round: round) }
    grantedUntil = max(grantedUntil, now + milliseconds)
    return .leaseGranted(round: round, end: end)
  }

  mutating func receiveLease(from follower: NodeID, round: UInt64, end: UInt64) {
    if role == .leader, let slot = slot(of: follower) {
      let end = options.mutants.contains(.countsLeaseFromAnswer) ? now + usableMilliseconds : end
      progress[slot].leaseEnd = max(progress[slot].leaseEnd, end)
    }
    receiveHeartbeatResponse(from: follower, round: round)
  }

  /// Whether this node's vote is free: no lease that it has granted binds it.
  var isVoteFree: Bool { now >= grantedUntil || options.mutants.contains(.votesDespiteLease) }

  /// The earliest time for a campaign of this node.
  var firstCampaign: UInt64 { options.mutants.contains(.campaignsDespiteLease) ? now : max(now, grantedUntil) }
}
