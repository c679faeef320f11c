/// Incoming messages: the rules on terms that precede all others (Raft paper, section 5.1), and dispatch.
extension Raft {
  mutating func receive(_ message: Message) {
    guard message.to == id, message.from != id, message.from != 0 else {
      effects.append(.peerFault(from: message.from, "a message for member \(message.to) reached member \(id)"))
      return
    }
    guard isHeard(message) else { return }
    if message.body.isWork { wake() }
    switch message.body {
    case .preVoteRequest(let lastIndex, let lastTerm):
      return receivePreVoteRequest(message, lastIndex: lastIndex, lastTerm: lastTerm)
    case .preVoteResponse(let isGranted):
      return receivePreVoteResponse(message, isGranted: isGranted)
    case .voteRequest(_, _, let isTransfer)
    where message.term > hardState.term && (hasLiveLeader || !isVoteFree)
      && !(isTransfer && configuration.isVoter(message.from)):
      return
    default:
      break
    }
    if message.term > hardState.term {
      becomeFollower(term: message.term, leader: nil)
    } else if message.term < hardState.term {
      return answerStale(message)
    }
    dispatch(message)
  }

  private mutating func dispatch(_ message: Message) {
    let from = message.from
    switch message.body {
    case .preVoteRequest, .preVoteResponse: break
    case .voteRequest(let lastIndex, let lastTerm, let isTransfer):
      receiveVoteRequest(message, lastIndex: lastIndex, lastTerm: lastTerm, isTransfer: isTransfer)
    case .voteResponse(let isGranted):
      measureElection()
      if role == .candidate { recordVote(from: from, isGranted: isGranted) }
    case .appendRequest(let request):
      if follow(from) { receiveAppend(request, from: from) }
    case .heartbeatRequest(let commitIndex, let round):
      answerRound(message, commitIndex: commitIndex) { _ in .heartbeatResponse(round: round) }
    case .leaseRequest(let commitIndex, let round, let milliseconds, let end):
      answerRound(message, commitIndex: commitIndex) {
        $0.grantLease(round: round, milliseconds: milliseconds, end: end)
      }
    case .restOffer(let commitIndex, let round, let milliseconds):
      answerRound(message, commitIndex: commitIndex) { $0.answerRestOffer(round: round, milliseconds: milliseconds) }
    case .commitAdvanced(let commitIndex):
      if follow(from) { receiveCommitIndex(commitIndex, from: from) }
    case .promiseRecalled(let position):
      if follow(from) { receivePromiseRecalled(position, from: from) }
    case .promiseKept: receivePromiseKept(from: from)
    case .promiseQuestion(let id): receivePromiseQuestion(id: id, from: from)
    case .promiseAnswer(let id, let position):
      if follow(from) { receivePromiseAnswer(id: id, position) }
    case .appendAccepted(let matchIndex, let round):
      receiveAccepted(from: from, matchIndex: matchIndex, round: round)
    case .appendRejected(let previousIndex, let hintIndex, let hintTerm, let round):
      receiveRejected(
        from: from, previousIndex: previousIndex, hintIndex: hintIndex, hintTerm: hintTerm, round: round)
    case .heartbeatResponse(let round):
      if round > 0 { receiveReach(message.network.reach, from: from) }
      receiveHeartbeatResponse(from: from, round: round)
    case .leaseGranted(let round, let end):
      receiveReach(message.network.reach, from: from)
      receiveLease(from: from, round: round, end: end)
    case .restAgreed(let round):
      receiveReach(message.network.reach, from: from)
      receiveRestAgreed(from: from, round: round)
    case .timeoutNow:
      if role != .leader, mayCampaign, !isDiskStalled { campaign(isTransfer: true) }
    case .readIndexRequest(let id): readIndex(id: id, from: from)
    case .readIndexResponse(let id, let index):
      effects.append(index.map { .readReady(id: id, index: $0) } ?? .readRefused(id: id, .notLeader(leaderID)))
    case .foreignDisk(let recorded):
      // A deposed leader may only know an old configuration; `receive` has already dropped its message.
      if disk != 0, recorded != disk { effects.append(.foreignDisk(recorded: recorded)) }
    }
  }

  private mutating func answerRound(_ message: Message, commitIndex: UInt64, _ answer: (inout Raft) -> Message.Body) {
    latency = message.network.latency
    guard follow(message.from) else { return }
    receiveCommitIndex(commitIndex, from: message.from)
    let network = Message.NetworkReport(reach: message.network.asksForReach ? probeReach() : 0)
    let body = answer(&self)
    send(body, to: message.from, network: network)
  }

  /// Tells a sender with an old term about the new one, if its message expects an answer.
  private mutating func answerStale(_ message: Message) {
    switch message.body {
    case .appendRequest, .heartbeatRequest, .leaseRequest, .restOffer, .promiseRecalled:
      send(.heartbeatResponse(round: 0), to: message.from)
    case .voteRequest: send(.voteResponse(isGranted: false), to: message.from)
    case .readIndexRequest(let id): send(.readIndexResponse(id: id, index: nil), to: message.from)
    default: break
    }
  }

  /// Accepts the sender as leader of the term; false if there is another one.
  mutating func follow(_ leader: NodeID) -> Bool {
    if role == .leader || (leaderID != nil && leaderID != leader) {
      effects.append(.peerFault(from: leader, "two leaders in term \(hardState.term)"))
      return false
    }
    if role != .follower { becomeFollower(term: hardState.term, leader: leader) }
    leaderID = leader
    promptCampaigns = 0
    deferredCampaigns = 0
    isLateTickExcused = false
    expectLeader()
    askForPromise(leader)
    return true
  }
}
