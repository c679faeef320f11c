/// Rest: a group without work exchanges heartbeats only now and then.
///
/// The leader offers it with a round, and rests once every member has agreed to wait that much longer. Any work ends it. So
/// does a follower that is asked to doubt its leader (`Input.wake`): it then waits only briefly for a sign of life. Rest moves
/// timeouts and nothing else, so safety does not depend on it.
struct Rest: Sendable {
  /// A leader: all members have agreed. A follower: it has agreed, and has no doubt.
  var isResting = false
  /// When a leader last had work.
  var workedAt: UInt64 = 0
  /// When a leader's last rest ended. Silence before that says nothing about a member.
  var endedAt: UInt64 = 0
  /// The round with which a leader has offered it; 0: none, or there was work since.
  var offeredRound: UInt64 = 0
  /// Until when a follower takes its leader for alive without hearing from it.
  var trustedUntil: UInt64 = 0
}

extension Raft {
  /// Whether this node expects no message for a while.
  package var isResting: Bool { mutating get { rest.isResting } }

  /// As leader: whether the member answers in time.
  package func isAlive(_ member: Progress, atMilliseconds time: UInt64) -> Bool {
    rest.isResting || max(member.lastContactMilliseconds, rest.endedAt) + electionTimeoutMilliseconds >= time
  }

  /// There is work, or a reason to look whether the others are still there.
  mutating func wake() {
    guard role != .leader else {
      (rest.workedAt, rest.offeredRound) = (now, 0)
      return endRest()
    }
    guard rest.isResting, let leaderID, let contact = lastLeaderContact else { return }
    let timeout = failoverTimeoutMilliseconds
    // A third of the shortest timeout, and all that slow round trips or the operator have added to it.
    let patience = options.electionTimeoutMilliseconds / 3 + timeout - options.electionTimeoutMilliseconds
    rest.isResting = false
    rest.trustedUntil = min(
      rest.trustedUntil, max(contact + timeout, now + max(patience, 2 * UInt64(latency.usualMilliseconds))))
    electionDeadline = min(electionDeadline, rest.trustedUntil + promptWait())
    // An answer to no round, which makes the leader start one.
    send(.heartbeatResponse(round: 0), to: leaderID)
  }

  /// Makes a leader's next round due at once.
  mutating func endRest() {
    guard rest.isResting else { return }
    (rest.isResting, rest.endedAt) = (false, now)
    (heartbeatDeadline, quorumCheckDeadline) = (now, now + electionTimeoutMilliseconds)
  }

  /// Whether a leader has had no work for as long as a rest lasts, and all members have its log.
  var mayOfferRest: Bool {
    options.restMilliseconds > 0 && now >= rest.workedAt + options.restMilliseconds && transfer == nil
      && !asksForReach && reads.count == 0 && min(commitIndex, writes.durableIndex) == terms.lastIndex
      && progress.allSatisfy { $0.isConnected && $0.mode == .replicating && $0.matchIndex == terms.lastIndex }
  }

  /// A follower agrees, unless it has its own reasons to watch the leader closely.
  mutating func answerRestOffer(round: UInt64, milliseconds: UInt64) -> Message.Body {
    guard milliseconds <= options.restMilliseconds, leaderID != brokenLeaderID, promised == nil else {
      return .heartbeatResponse(round: round)
    }
    (rest.isResting, rest.trustedUntil) = (true, now + milliseconds + failoverTimeoutMilliseconds)
    electionDeadline += milliseconds
    return .restAgreed(round: round)
  }

  mutating func receiveRestAgreed(from follower: NodeID, round: UInt64) {
    receiveHeartbeatResponse(from: follower, round: round)
    guard role == .leader, round == rest.offeredRound, let slot = slot(of: follower) else { return }
    progress[slot].restRound = round
    restIfAgreed()
  }

  mutating func restIfAgreed() {
    guard rest.offeredRound > 0, progress.allSatisfy({ $0.restRound == rest.offeredRound }) else { return }
    rest.isResting = true
    // At a multiple of the interval, when the process wakes for its housekeeping anyway.
    heartbeatDeadline = (roundMilliseconds / options.restMilliseconds + 1) * options.restMilliseconds
    quorumCheckDeadline = .max
  }
}

extension Input {
  /// Whether it ends a rest.
  var isWork: Bool {
    switch self {
    case .tick, .flush, .written, .snapshotTaken, .entriesRead, .snapshotSent, .snapshotReceived, .receive: false
    case .propose, .readIndex, .transferLeadership, .changeMembership, .connected, .disconnected, .diskFull, .campaign,
      .wake:
      true
    }
  }
}

extension Message.Body {
  /// Whether it ends a rest. A leader's messages need not: they set the follower's timeout anew.
  var isWork: Bool {
    switch self {
    case .restAgreed: false
    case .heartbeatResponse(let round): round == 0
    default: !isFromLeader
    }
  }
}
