import Metadata

/// How far a detached server's log reaches. The highest vote of a quorum has every acknowledged transaction.
package struct Vote: Sendable, Equatable, Comparable {
  /// The last term whose first write the server has; 0: none.
  package var historyTerm: UInt64
  /// The number of its GTIDs that come from the primary of that term.
  package var transactions: UInt64

  package init(historyTerm: UInt64, transactions: UInt64) {
    (self.historyTerm, self.transactions) = (historyTerm, transactions)
  }

  package static func < (left: Vote, right: Vote) -> Bool {
    (left.historyTerm, left.transactions) < (right.historyTerm, right.transactions)
  }
}

extension MySQLReplication {
  /// The votes that elect a primary. Any such set meets any primary with its n/2 acknowledging replicas.
  package var quorum: Int { servers.count - servers.count / 2 }

  /// The replicas that must have a commit.
  package func acknowledgements(_ fullsync: Fullsync) -> Int {
    min(max(servers.count / 2, Int(fullsync.level)), max(servers.count - 1, 0))
  }
}
