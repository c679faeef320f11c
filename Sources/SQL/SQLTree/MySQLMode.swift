/// Marks a statement as one of MySQL's dialect, with the parts of `sql_mode` that have an effect.
package struct MySQLMode: OptionSet, Sendable, Hashable {
  package var rawValue: UInt32
  package init(rawValue: UInt32) { self.rawValue = rawValue }

  /// A value that does not fit its column is an error.
  package static let strict = MySQLMode(rawValue: 1)
  package static let noZeroDate = MySQLMode(rawValue: 2)
  package static let errorForDivisionByZero = MySQLMode(rawValue: 4)
  package static let noAutoValueOnZero = MySQLMode(rawValue: 8)
  package static let onlyFullGroupBy = MySQLMode(rawValue: 16)
  package static let ansiQuotes = MySQLMode(rawValue: 32)
  package static let pipesAsConcat = MySQLMode(rawValue: 64)
  package static let noBackslashEscapes = MySQLMode(rawValue: 128)
  /// NOT binds as tightly as `!`.
  package static let highNotPrecedence = MySQLMode(rawValue: 1 << 21)
  /// The client wants to know how many rows an update has found, not how many it has changed.
  package static let foundRows = MySQLMode(rawValue: 256)
  /// All values of SET are computed from the old row.
  package static let simultaneousAssignment = MySQLMode(rawValue: 1 << 24)
  package static let noUnsignedSubtraction = MySQLMode(rawValue: 512)
  /// The client has written the statement in latin1.
  package static let latin1Client = MySQLMode(rawValue: 1024)
  /// A strict INSERT or UPDATE: it is an error to compare a date with a literal that is none, or to read a string as a number
  /// that is none.
  package static let strictComparisons = MySQLMode(rawValue: 2048)
  /// An INSERT of one row without IGNORE: NULL for a NOT NULL column is an error, also if the mode is not strict.
  package static let refusesNull = MySQLMode(rawValue: 4096)
  /// IGNORE: a row that violates a constraint is skipped.
  package static let ignores = MySQLMode(rawValue: 1 << 16)
  /// The compute node converts the values, so that it can warn: in an UPDATE, or in a query whose warnings a handler takes.
  package static let warns = MySQLMode(rawValue: 8192)
  /// A date such as February 30 is an error, because MariaDB would keep it and Kunlog cannot.
  package static let allowInvalidDates = MySQLMode(rawValue: 16384)
  /// A SELECT whose results go into variables, which get the digits that a client does not see.
  package static let assigns = MySQLMode(rawValue: 32768)
  /// TIME_ROUND_FRACTIONAL.
  package static let roundsTimes = MySQLMode(rawValue: 1 << 27)
  /// NO_ZERO_IN_DATE is off.
  package static let zeroInDate = MySQLMode(rawValue: 1 << 29)
  package static let realAsFloat = MySQLMode(rawValue: 1 << 30)
}

/// What MySQL's UPDATE and DELETE have beyond PostgreSQL's.
package struct MySQLModification: Sendable, Hashable {
  package var mode: MySQLMode
  package var orderBy: [SortItem] = []
  package var limit: Expression?
  /// For a statement over several tables, which are all in FROM or USING then: the names there of those to delete from,
  /// or for each assignment that of its table, if it is given.
  package var targets: [RelationName?] = []

  package init(mode: MySQLMode) { self.mode = mode }
}
