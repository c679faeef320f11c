/// How strongly a row is locked, weakest first (PostgreSQL 15 manual, section 13.3.2).
package enum RowLockStrength: Int, Sendable, Hashable, Comparable, CaseIterable {
  /// Keeps the row and its key. Rows that refer to it take this lock.
  case keyShare
  /// Keeps the row as it is.
  case share
  /// For changes of other columns than keys.
  case noKeyUpdate
  /// For deletes and changes of keys.
  case update

  /// Whether two transactions cannot hold these locks on the same row.
  package func conflicts(with other: RowLockStrength) -> Bool { rawValue + other.rawValue >= 3 }

  package static func < (left: Self, right: Self) -> Bool { left.rawValue < right.rawValue }
}

/// What a query does if another transaction has locked a row that it wants.
package enum LockWait: Sendable, Hashable {
  case block
  /// NOWAIT: fail with 55P03.
  case noWait
  /// SKIP LOCKED: leave the row out.
  case skipLocked
}

/// Locks the rows of one tablet that a query returns, until the transaction ends.
package struct RowLock: Sendable, Hashable {
  /// Index into the tablets that the query reads.
  package var tablet: Int
  package var strength: RowLockStrength
  /// Indexes of the result's columns with the row's key, in the order of PRIMARY KEY.
  package var keyColumns: [Int]
  package init(tablet: Int, strength: RowLockStrength, keyColumns: [Int]) {
    self.tablet = tablet
    self.strength = strength
    self.keyColumns = keyColumns
  }
}
