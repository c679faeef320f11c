import Raft

/// Checks that each term has at most one leader (docs/testing/simulator.md, 1).
struct ElectionChecker {
  // The leader's id by term. Terms rise in small steps.
  private var leaders: [MemberID] = []
  /// The highest term that had a leader.
  private(set) var highestTerm: UInt64 = 0
  /// How many terms had a leader.
  private(set) var count: UInt64 = 0

  /// Notes that a node leads; returns another leader of the same term, if there was one.
  mutating func leads(_ id: MemberID, term: UInt64) -> MemberID? {
    highestTerm = max(highestTerm, term)
    while leaders.count <= Int(term) { leaders.append(0) }
    let other = leaders[Int(term)]
    if other == 0 {
      leaders[Int(term)] = id
      count += 1
    }
    return other == 0 || other == id ? nil : other
  }

  /// A survivor was forced to continue alone: the leaders of terms unknown to it never come back.
  mutating func forget(above term: UInt64) {
    highestTerm = min(highestTerm, term)
    while leaders.count > Int(term) + 1 { leaders.removeLast() }
  }

  /// The leader of a term; 0: none.
  func leader(of term: UInt64) -> MemberID { Int(term) < leaders.count ? leaders[Int(term)] : 0 }
}
