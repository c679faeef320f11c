/// A log that lost acknowledged entries (bit rot, a lost write, a restored backup) must not act as if it never had
/// them: its word may have committed them. So it records how far it had promised to hold the log. Until it reaches that
/// position again, it does not campaign and votes for nobody whose log is behind it. The current or next leader resends
/// the entries. If no member has them, nobody can win: the group halts rather than lose committed entries.
///
/// The promise ends once the log is as up to date: an entry that equals or exceeds it in term and index can only follow
/// the promised entries (log matching and leader completeness, section 5.3 and 5.4.3).
extension Raft {
  /// The position that a candidate's log must reach.
  var votingPosition: LogPosition { max(terms.lastPosition, promised ?? terms.lastPosition) }

  /// Drops the promise once the log has reached it.
  mutating func settlePromise() {
    if let promised, terms.lastPosition >= promised { self.promised = nil }
  }

  /// If a file is missing, nobody knows how many entries it held. The promise is then the highest possible position,
  /// which nothing of the same term can reach. So the node asks that term's leader where its log ends, on contact and
  /// at most once per election timeout.
  ///
  /// Why that is enough: the leader sent all entries of its term that this node acknowledged before asking, and it only
  /// ever appends. Of earlier terms it has all that was or will be committed, since they commit nothing more once a
  /// quorum has elected it. It need not have committed an entry of its own.
  mutating func askForPromise(_ leader: NodeID) {
    guard let promised, promised.term == hardState.term, !options.mutants.contains(.keepsUnknownPromise) else { return }
    guard promiseQuestionDue.term != promised.term || now >= promiseQuestionDue.time else { return }
    promiseQuestionDue = (promised.term, now + electionTimeoutMilliseconds)
    if promiseQuestionID == 0 { promiseQuestionID = random.next() | 1 }
    send(.promiseQuestion(id: promiseQuestionID), to: leader)
  }

  mutating func receivePromiseQuestion(id question: UInt64, from follower: NodeID) {
    guard role == .leader else { return }
    send(.promiseAnswer(id: question, terms.lastPosition), to: follower)
  }

  /// Nothing beyond the position was lost here. An answer to a question from an earlier run is ignored: this node may
  /// have acknowledged more in between.
  mutating func receivePromiseAnswer(id question: UInt64, _ position: LogPosition) {
    guard question == promiseQuestionID, let promised, position < promised else { return }
    promiseQuestionDue.time = .max
    self.promised = position
    writePromise(position)
    settlePromise()
  }

  /// The leader has an acknowledgement of entries that this log lacks. All that this node ever acknowledged, to this
  /// leader or earlier ones, is in the leader's log. A promise that reaches further stays.
  mutating func receivePromiseRecalled(_ position: LogPosition, from leader: NodeID) {
    // Outdated: the log has reached the position since.
    guard position >= terms.lastPosition, position > terms.lastPosition || promised != nil else { return }
    if position > promised ?? terms.lastPosition {
      promised = position
      promiseQuestionDue = (hardState.term, .max)
      writePromise(position)
    }
    send(.promiseKept, to: leader, after: promiseSequence)
  }

  private mutating func writePromise(_ position: LogPosition) {
    promiseSequence = writes.issue(lastIndex: flushedIndex, at: now)
    effects.append(.writePromise(position, sequence: promiseSequence))
  }

  /// The follower's promise is durable, so its log may now be accepted as it is.
  mutating func receivePromiseKept(from follower: NodeID) {
    guard role == .leader, let slot = slot(of: follower), progress[slot].mode != .snapshot else { return }
    progress[slot].lastContactMilliseconds = now
    progress[slot].matchIndex = 0
    probe(slot)
    isReplicationDue = true
  }
}
