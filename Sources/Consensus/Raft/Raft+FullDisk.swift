/// A full disk. Entries accepted before are still written (the log reserves space for them, and for terms and votes);
/// new ones are refused. The node steps down, still votes and answers, and resumes when there is space again.
extension Raft {
  /// The refusal for requests that only a leader serves.
  var notLeading: Refusal { isDiskFull && leaderID == nil ? .diskFull : .notLeader(leaderID) }

  mutating func setDiskFull(_ isFull: Bool) {
    guard isFull != isDiskFull else { return }
    isDiskFull = isFull
    if isFull {
      if role == .leader {
        handOver(.fullDisk)
      } else if role != .follower {
        becomeFollower(term: hardState.term, leader: nil)
      }
    } else {
      electionDeadline = configuration.voters == [id] ? now : now + electionWait()
    }
  }
}
