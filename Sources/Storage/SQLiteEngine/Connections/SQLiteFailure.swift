import CSQLite
import Metadata
import SQLTypes
import SQLite
import StorageEngine
import TabletSQL

/// Converts SQLite's errors into PostgreSQL's.
enum SQLiteFailure {
  // SQLITE_CONSTRAINT_…: Swift does not import these macros (sqlite3.h, "Extended Result Codes").
  private static let violatedCheck = SQLITE_CONSTRAINT | 1 << 8
  private static let violatedNotNull = SQLITE_CONSTRAINT | 5 << 8
  private static let violatedPrimaryKey = SQLITE_CONSTRAINT | 6 << 8
  private static let violatedUnique = SQLITE_CONSTRAINT | 8 << 8
  private static let violatedRowID = SQLITE_CONSTRAINT | 10 << 8

  /// Converts an error that SQLite itself has raised.
  static func failure(_ error: SQLiteError, tablet: TabletID?) -> EngineFailure {
    if error.isConstraintViolation, let constraint = constraint(error.extendedCode, error.message, tablet: tablet) {
      return EngineFailure(error: violation(constraint), constraint: constraint, tabletID: tablet)
    }
    return EngineFailure(error: self.error(error), tabletID: tablet)
  }

  /// Converts an error that is no constraint violation.
  static func error(_ error: SQLiteError) -> SQLError {
    let text = error.message
    return switch error.code {
    case SQLITE_INTERRUPT: SQLError(.queryCanceled, "canceling statement due to user request")
    case SQLITE_FULL: SQLError(.diskFull, "could not write to the tablet: no space left on device")
    case SQLITE_NOMEM: SQLError(.outOfMemory, "out of memory")
    case SQLITE_TOOBIG: SQLError(.programLimitExceeded, "a value or a statement is too large for the tablet: \(text)")
    case SQLITE_CORRUPT, SQLITE_NOTADB: SQLError(.dataCorrupted, "the tablet's file is damaged: \(text)")
    case SQLITE_IOERR, SQLITE_CANTOPEN, SQLITE_PERM: SQLError(.ioError, "could not access the tablet's file: \(text)")
    case SQLITE_READONLY: SQLError(.readOnlySQLTransaction, "cannot write in a read-only transaction")
    case SQLITE_BUSY, SQLITE_LOCKED, SQLITE_PROTOCOL:
      SQLError(.lockNotAvailable, "could not lock the tablet's file: \(text)")
    case SQLITE_MISMATCH: SQLError(.datatypeMismatch, "the value does not fit the column: \(text)")
    case SQLITE_ERROR where text == "integer overflow":
      SQLError(.numericValueOutOfRange, "bigint out of range")
    case SQLITE_ERROR where text.hasPrefix("no such table: t"):
      SQLError(.undefinedTable, "tablet \(text.dropFirst(16)) does not exist on this shard")
    default: SQLError(.internalError, "the tablet cannot run the statement: \(text)")
    }
  }

  private static func constraint(_ code: Int32, _ text: String, tablet: TabletID?) -> EngineFailure.Constraint? {
    guard let colon = text.firstRange(of: ": ") else { return nil }
    let subject = text[colon.upperBound...]
    let table = tablet.map { TabletSchema.tableName($0) + "." } ?? ""
    switch code {
    case violatedCheck:
      return .check(name: String(subject))
    case violatedNotNull:
      return .notNull(column: String(subject).replacing(table, with: "", maxReplacements: 1))
    case violatedUnique where subject.hasPrefix("index '"):
      return TabletSchema.indexID(subject.dropFirst(7).dropLast()).map { .index($0) }
    case violatedUnique:
      return .unique(columns: columns(subject, table: table))
    case violatedPrimaryKey, violatedRowID:
      return .primaryKey(columns: columns(subject, table: table))
    default:
      return nil
    }
  }

  /// "t1.a, t1.b" gives a and b. A column's name may contain a comma.
  private static func columns(_ subject: Substring, table: String) -> [String] {
    (", " + subject).split(separator: ", " + table, omittingEmptySubsequences: false).dropFirst().map(String.init)
  }

  /// The error without table and constraint names, which the compute node adds.
  private static func violation(_ constraint: EngineFailure.Constraint) -> SQLError {
    switch constraint {
    case .primaryKey, .unique, .index: SQLError(.uniqueViolation, "duplicate key value violates a unique constraint")
    case .notNull(let column):
      SQLError(.notNullViolation, "null value in column \"\(column)\" violates not-null constraint", column: column)
    case .check(let name):
      SQLError(.checkViolation, "new row violates check constraint \"\(name)\"", constraint: name)
    }
  }
}
