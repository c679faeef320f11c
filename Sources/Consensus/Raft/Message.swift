/// A message between members of a group (Raft paper, figure 2, and Ongaro's thesis, chapters 3, 4, 6, 9 and 10).
package struct Message: Sendable, Equatable {
  /// The sender.
  package var from: NodeID
  /// The receiver.
  package var to: NodeID
  /// The sender's term. In a pre-vote request and a granted answer: the term of the intended election.
  package var term: UInt64
  /// The content.
  package var body: Body
  /// The sender's disk; 0 if not given.
  package var fromDisk: UInt64
  /// Only in the messages of a round and their answers.
  package var network = NetworkReport()

  /// What the sender has measured. Older programs ignore it and send the defaults.
  package struct NetworkReport: Sendable, Equatable {
    /// From the leader: the group's latency.
    package var latency = Latency()
    /// From the leader: a member is silent.
    package var asksForReach = false
    /// From a follower that was asked: how many other members answer it (`Reach`).
    package var reach: UInt8 = 0
  }

  /// Makes a message.
  package init(from: NodeID, to: NodeID, term: UInt64, body: Body, fromDisk: UInt64 = 0) {
    self.from = from
    self.to = to
    self.term = term
    self.body = body
    self.fromDisk = fromDisk
  }

  /// The kinds of message.
  package enum Body: Sendable, Equatable {
    /// Asks whether the receiver would grant its vote; changes nothing there (thesis, section 9.6).
    case preVoteRequest(lastIndex: UInt64, lastTerm: UInt64)
    /// The answer to a pre-vote request.
    case preVoteResponse(isGranted: Bool)
    /// Asks for a vote; with `isTransfer` the old leader requested the election, so it is valid while that one lives.
    case voteRequest(lastIndex: UInt64, lastTerm: UInt64, isTransfer: Bool)
    /// The answer to a vote request.
    case voteResponse(isGranted: Bool)
    /// Entries that follow `previousIndex`; may be empty.
    case appendRequest(AppendRequest)
    /// The receiver has acknowledged entries that its log now lacks; the sender's log ends at the position.
    case promiseRecalled(LogPosition)
    /// The sender has durably recorded that promise.
    case promiseKept
    /// The sender lost an unknown number of entries and asks how far its log can have reached. The id is unique to this
    /// run of the sender.
    case promiseQuestion(id: UInt64)
    /// The answer to a promise question: the sender's log ends at the position, and the receiver acknowledged nothing
    /// beyond it before asking.
    case promiseAnswer(id: UInt64, LogPosition)
    /// The receiver's log is durable and matches the sender's up to `matchIndex`.
    case appendAccepted(matchIndex: UInt64, round: UInt64)
    /// The receiver's log has no entry of that term at `previousIndex`; the two may agree at `hintIndex`, of `hintTerm`.
    case appendRejected(previousIndex: UInt64, hintIndex: UInt64, hintTerm: UInt64, round: UInt64)
    /// The leader is alive; entries up to `commitIndex` are committed.
    case heartbeatRequest(commitIndex: UInt64, round: UInt64)
    /// The receiver follows the sender; `round` is that of the request.
    case heartbeatResponse(round: UInt64)
    /// A heartbeat that also asks the receiver to support no other leader for some time. `end` is until when the sender
    /// will use that, on its own clock; the answer returns it.
    case leaseRequest(commitIndex: UInt64, round: UInt64, milliseconds: UInt64, end: UInt64)
    /// The receiver follows the sender, and will support no other leader for the time that was asked.
    case leaseGranted(round: UInt64, end: UInt64)
    /// A heartbeat that also asks the receiver to wait so much longer for the next one.
    case restOffer(commitIndex: UInt64, round: UInt64, milliseconds: UInt64)
    /// The receiver follows the sender, and will wait as long as was asked.
    case restAgreed(round: UInt64)
    /// Entries up to `commitIndex` are committed, and the receiver's log is known to hold them; needs no answer.
    case commitAdvanced(commitIndex: UInt64)
    /// Start an election at once: the leader hands over.
    case timeoutNow
    /// A follower asks which entry a read must wait for.
    case readIndexRequest(id: UInt64)
    /// The answer to a read index request; nil if the sender does not lead (any more).
    case readIndexResponse(id: UInt64, index: UInt64?)
    /// The leader has another disk on record for the receiver.
    case foreignDisk(recorded: UInt64)
  }

  /// Entries and the position that they follow.
  package struct AppendRequest: Sendable, Equatable {
    /// Index of the entry before the first.
    package var previousIndex: UInt64
    /// Its term.
    package var previousTerm: UInt64
    /// The leader's commit index.
    package var commitIndex: UInt64
    /// The leader's current confirmation round; the answer proves that the follower still followed it then.
    package var round: UInt64
    /// The entries, contiguous.
    package var entries: [Entry]

    /// Makes a request.
    package init(
      previousIndex: UInt64, previousTerm: UInt64, commitIndex: UInt64, round: UInt64, entries: [Entry] = []
    ) {
      self.previousIndex = previousIndex
      self.previousTerm = previousTerm
      self.commitIndex = commitIndex
      self.round = round
      self.entries = entries
    }
  }
}
