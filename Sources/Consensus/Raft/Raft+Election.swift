/// Timeouts, campaigns and votes (Raft paper, section 5.2; thesis, sections 4.2.3 and 9.6).
extension Raft {
  var mayCampaign: Bool { isElectable && promised == nil && !isForeignDisk && !isDiskFull }

  /// A voter, or a node whose log holds its own removal, not known to be committed: the others may have no quorum
  /// without it and cannot win against its longer log. It does not vote for itself (thesis, section 4.2.2).
  private var isElectable: Bool {
    configuration.isVoter(id) || committedConfiguration?.isVoter(id) == true
  }

  /// While true, votes are refused: a leader is alive and must not be disrupted (thesis, section 4.2.3).
  var hasLiveLeader: Bool {
    if role == .leader { return true }
    guard let leaderID, let contact = lastLeaderContact else { return false }
    let patience = leaderID == brokenLeaderID ? silenceOfBroken : failoverTimeoutMilliseconds
    return now < max(contact + patience, rest.trustedUntil)
  }

  // A leader that is alive despite a broken connection is heard from within this time.
  private var silenceOfBroken: UInt64 { options.heartbeatMilliseconds * 5 / 4 }

  /// Resets the election timeout after hearing from the leader.
  mutating func expectLeader() {
    (lastLeaderContact, rest) = (now, Rest())
    let grace = failoverTimeoutMilliseconds - electionTimeoutMilliseconds
    electionDeadline = now + (leaderID == brokenLeaderID ? silenceOfBroken + promptWait() : grace + electionWait())
  }

  /// When this node last had contact with the quorum: a follower with its leader, a leader with a majority. nil: never
  /// since start. Its data may be as old as that.
  package var contactMilliseconds: UInt64? {
    guard role == .leader else { return lastLeaderContact }
    let contacts = configuration.members.map { member in
      member.id == id ? now : progress.first { $0.id == member.id }?.lastContactMilliseconds ?? 0
    }
    let voters = zip(configuration.members, contacts).filter { configuration.voters.contains($0.0.id) }.map(\.1)
    // A majority has been heard from since this time.
    return voters.isEmpty ? now : voters.sorted(by: >)[voters.count / 2]
  }

  /// Whether a write has taken so long that the disk is assumed to hang.
  package var isDiskStalled: Bool { writes.stalledMilliseconds(at: now) >= stalledWriteMilliseconds }

  private var isDiskSlow: Bool { writes.latencyMilliseconds(at: now) >= options.slowWriteMilliseconds }

  mutating func tick() {
    if role == .leader { return tickLeader() }
    guard now >= electionDeadline, mayCampaign || leaderID != nil else { return }
    guard mayCampaign else {
      // It must notice too that it is cut off or removed: its subscribers would wait for ever.
      if hasLiveLeader {
        electionDeadline = now + electionWait()
      } else {
        becomeFollower(term: hardState.term, leader: nil)
      }
      return
    }
    if now >= electionDeadline + options.heartbeatMilliseconds, !isLateTickExcused {
      // This node itself was delayed: process messages that arrived meanwhile first.
      isLateTickExcused = true
      electionDeadline = now + options.heartbeatMilliseconds + random.next(below: options.heartbeatMilliseconds)
      return
    }
    isLateTickExcused = false
    if isDiskStalled {
      // Without a disk it cannot vote for itself; check again later.
      electionDeadline = now + electionWait()
    } else if isDiskSlow, deferredCampaigns < 2 {
      // Let others campaign first, twice (tikv #18058).
      deferredCampaigns += 1
      electionDeadline = now + promptCampaignMilliseconds * UInt64(configuration.members.count) + promptWait()
    } else {
      preCampaign()
    }
  }

  /// The delay before an early campaign; voters are staggered by rank.
  mutating func promptWait() -> UInt64 {
    var rank: UInt64 = 0
    for member in configuration.members
    where member.id < id && member.id != lostLeaderID && configuration.isVoter(member.id) {
      rank += 1
    }
    return 1 + rank * promptCampaignMilliseconds
      + random.next(below: promptCampaignMilliseconds / 4 + 1)
  }

  /// Schedules an early campaign, unless there were too many already.
  private mutating func hasten(afterMilliseconds: UInt64 = 0) {
    guard promptCampaigns < options.promptCampaigns else { return }
    promptCampaigns += 1
    electionDeadline = min(electionDeadline, firstCampaign + afterMilliseconds + promptWait())
  }

  /// Starts a pre-vote, which disturbs nobody's term.
  mutating func preCampaign() {
    guard mayCampaign else { return }
    guard now >= firstCampaign else {
      electionDeadline = firstCampaign + promptWait()
      return
    }
    (role, rest) = (.preCandidate, Rest())
    lostLeaderID = leaderID ?? lostLeaderID
    leaderID = nil
    lastLeaderContact = nil
    votes = [:]
    electionDeadline = now + electionWait()
    forEachOtherVoter { raft, voter in raft.requestPreVote(of: voter) }
    recordVote(from: id, isGranted: true)
  }

  mutating func campaign(isTransfer: Bool) {
    (role, rest) = (.candidate, Rest())
    leaderID = nil
    lastLeaderContact = nil
    votes = [:]
    isOwnVoteDurable = false
    electionDeadline = now + electionWait()
    setHardState(HardState(term: hardState.term + 1, vote: id))
    stopwatch.election = (hardState.term, now)
    forEachOtherVoter { raft, voter in raft.requestVote(of: voter, isTransfer: isTransfer) }
  }

  private mutating func requestPreVote(of voter: NodeID) {
    send(
      .preVoteRequest(lastIndex: terms.lastIndex, lastTerm: terms.lastTerm), to: voter, term: hardState.term + 1)
  }

  private mutating func requestVote(of voter: NodeID, isTransfer: Bool) {
    send(
      .voteRequest(lastIndex: terms.lastIndex, lastTerm: terms.lastTerm, isTransfer: isTransfer), to: voter)
  }

  mutating func recordVote(from voter: NodeID, isGranted: Bool) {
    if votes[voter] == nil { votes[voter] = isGranted }
    if configuration.hasQuorum({ votes[$0] == true }) {
      if role == .preCandidate { campaign(isTransfer: false) } else { becomeLeader() }
    } else if !configuration.hasQuorum({ votes[$0] != false }) {
      becomeFollower(term: hardState.term, leader: nil)
      hasten()
    } else if !isGranted {
      // A silent voter may be dead and leave the election undecided for long: campaign again after one answer's time.
      hasten(afterMilliseconds: promptCampaignMilliseconds)
    }
  }

  mutating func becomeFollower(term: UInt64, leader: NodeID?) {
    if role == .leader {
      if term > hardState.term {
        leadershipLoss = transfer?.reason ?? .newerTerm(lateMilliseconds: recentStallMilliseconds)
      }
      abandonLeadership()
    }
    if role != .follower { electionDeadline = now + electionWait() }
    if term > hardState.term { setHardState(HardState(term: term)) }
    (role, rest) = (.follower, Rest())
    leaderID = leader
    lastLeaderContact = leader == nil ? nil : now
    votes = [:]
  }

  mutating func receivePreVoteRequest(_ message: Message, lastIndex: UInt64, lastTerm: UInt64) {
    let isRecent = mayVote(lastIndex: lastIndex, lastTerm: lastTerm)
    let isGranted = message.term > hardState.term && !hasLiveLeader && isVoteFree && isRecent
    if !isRecent, role == .follower, leaderID == nil, brokenLeaderID != nil, promptCampaigns == 1 {
      // The voter whose turn came before this one's is behind, so there is nobody to wait for.
      electionDeadline = min(electionDeadline, firstCampaign)
    }
    send(
      .preVoteResponse(isGranted: isGranted), to: message.from, term: isGranted ? message.term : hardState.term)
  }

  mutating func receivePreVoteResponse(_ message: Message, isGranted: Bool) {
    if !isGranted, message.term > hardState.term { return becomeFollower(term: message.term, leader: nil) }
    reach.answeredAt[message.from] = now
    guard role == .preCandidate, !isGranted || message.term == hardState.term + 1 else { return }
    recordVote(from: message.from, isGranted: isGranted)
  }

  mutating func receiveVoteRequest(_ message: Message, lastIndex: UInt64, lastTerm: UInt64, isTransfer: Bool) {
    let isFree = hardState.vote == message.from || (hardState.vote == nil && leaderID == nil)
    let isGranted =
      isFree && (isVoteFree || isTransfer) && mayVote(lastIndex: lastIndex, lastTerm: lastTerm)
    if isGranted {
      electionDeadline = now + electionWait()
      setHardState(HardState(term: hardState.term, vote: message.from))
    }
    send(.voteResponse(isGranted: isGranted), to: message.from)
  }

  /// Whether the candidate's log is recent enough for this node's vote.
  private func mayVote(lastIndex: UInt64, lastTerm: UInt64) -> Bool {
    if options.mutants.contains(.electsSlowVoter), lastTerm == terms.lastTerm { return true }
    return !isForeignDisk && LogPosition(index: lastIndex, term: lastTerm) >= votingPosition
  }

  private mutating func forEachOtherVoter(_ body: (inout Raft, NodeID) -> Void) {
    for member in configuration.members where member.id != id && configuration.isVoter(member.id) {
      body(&self, member.id)
    }
  }

  /// The peer is reachable; a leader probes its log.
  mutating func connected(_ peer: NodeID) {
    if peer == brokenLeaderID { brokenLeaderID = nil }
    if role == .preCandidate || role == .candidate, votes[peer] == nil, configuration.isVoter(peer) {
      // Requests sent before the connection was up are lost.
      return role == .candidate ? requestVote(of: peer, isTransfer: false) : requestPreVote(of: peer)
    }
    guard role == .leader, let slot = slot(of: peer) else { return }
    progress[slot].isConnected = true
    if progress[slot].mode != .snapshot { probe(slot) }
    isReplicationDue = true
  }

  /// A follower that loses its leader's connection skips the timeout: most likely the leader's process died.
  mutating func disconnected(_ peer: NodeID) {
    if role == .leader, let slot = slot(of: peer) {
      progress[slot].isConnected = false
      if progress[slot].mode != .snapshot { probe(slot) }
    } else if role == .follower, peer == leaderID {
      brokenLeaderID = peer
      lostLeaderID = peer
      leaderID = nil
      lastLeaderContact = nil
      hasten()
    }
  }
}
