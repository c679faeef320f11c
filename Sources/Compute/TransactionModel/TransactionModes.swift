/// What BEGIN and SET TRANSACTION choose.
package struct TransactionModes: Sendable, Equatable {
  package var isolation: Isolation
  package var isReadOnly: Bool
  /// DEFERRABLE has no effect but can be shown.
  package var isDeferrable: Bool

  package init(_ isolation: Isolation = .readCommitted, isReadOnly: Bool = false, isDeferrable: Bool = false) {
    (self.isolation, self.isReadOnly, self.isDeferrable) = (isolation, isReadOnly, isDeferrable)
  }
}

package enum Isolation: Sendable, CaseIterable {
  /// The same as READ COMMITTED, but shown.
  case readUncommitted
  case readCommitted
  /// PostgreSQL's: all statements see one snapshot.
  case repeatableRead
  /// InnoDB's: only plain queries see one snapshot. Writes and locking reads see the newest rows, and lock gaps.
  case innoDBRepeatableRead
  /// REPEATABLE READ, and the shards check at the end what was read.
  case serializable

  /// PostgreSQL's level with this `name`.
  package init?(name: String) {
    guard let level = Self.allCases.first(where: { $0.name == name }) else { return nil }
    self = level
  }

  /// As SHOW prints it.
  package var name: String {
    switch self {
    case .readUncommitted: "read uncommitted"
    case .readCommitted: "read committed"
    case .repeatableRead, .innoDBRepeatableRead: "repeatable read"
    case .serializable: "serializable"
    }
  }

  /// Whether reads and writes all see one snapshot.
  package var hasOneSnapshot: Bool { self == .repeatableRead || self == .serializable }

  var seesEachCommit: Bool { self == .readUncommitted || self == .readCommitted }
}
