import Coordination

/// A session waits for another one: for a table lock, or for rows on a shard.
package struct TableLockWait<Session: Hashable & Sendable>: Hashable, Sendable {
  package var waiter: Session
  package var blocker: Session
  /// The blocker does not hold its lock yet; it has only asked for it earlier.
  package var isBehindRequest: Bool

  package init(_ waiter: Session, for blocker: Session, isBehindRequest: Bool = false) {
    (self.waiter, self.blocker, self.isBehindRequest) = (waiter, blocker, isBehindRequest)
  }
}

/// What a session that waits for a table lock does to end a deadlock.
package enum DeadlockRemedy: Sendable {
  /// Its statement fails.
  case fail
  /// It withdraws its request and asks again, so that those behind it go on.
  case stepBack

  /// The remedies for all circles with a table lock in them. All nodes that see the same waits choose the same.
  ///
  /// If a circle consists of held locks, the session that has asked last for a table lock fails. Any other circle is due
  /// to the order of a queue, and nobody has to fail.
  ///
  /// - Parameter starts: when each session that waits for a table lock has asked for it.
  package static func choose<Session: Comparable>(
    for waits: Set<TableLockWait<Session>>, starts: [Session: Int64]
  ) -> [Session: DeadlockRemedy] {
    let failing = victims(waits.filter { !$0.isBehindRequest }) { starts[$0] }
    guard failing.isEmpty else { return Dictionary(uniqueKeysWithValues: failing.map { ($0, .fail) }) }
    // The oldest request goes first, and is the youngest afterwards. So each one is tried.
    let requesters = Set(waits.filter(\.isBehindRequest).map(\.blocker))
    let yielding = victims(waits) { requesters.contains($0) ? starts[$0].map { -$0 } : nil }
    return Dictionary(uniqueKeysWithValues: yielding.map { ($0, .stepBack) })
  }

  /// The session of each circle with the highest rank, if one has a rank.
  private static func victims<Session: Comparable>(
    _ waits: Set<TableLockWait<Session>>, rank: (Session) -> Int64?
  ) -> [Session] {
    func ranked(_ session: Session) -> Ranked<Session> { Ranked(rank: rank(session) ?? .min, session: session) }
    let graph = WaitGraph(waits.map { .init(waiter: ranked($0.waiter), blocker: ranked($0.blocker), resource: 0) })
    return graph.victims().filter { $0.rank != .min }.map(\.session)
  }
}

private struct Ranked<Session: Hashable & Comparable & Sendable>: Hashable, Comparable {
  var rank: Int64
  var session: Session

  static func < (left: Self, right: Self) -> Bool { (left.rank, left.session) < (right.rank, right.session) }
}
