import CSQLite
import SQLTypes

/// An error of SQLite, with its result codes (sqlite.org/rescode.html). If one of PostgreSQL's functions has raised it,
/// ``sqlError`` has the SQLSTATE and message.
package struct SQLiteError: Error, Sendable, Equatable, CustomStringConvertible {
  /// The primary result code, `SQLITE_CONSTRAINT`.
  package let code: Int32
  /// The extended result code, `SQLITE_CONSTRAINT_UNIQUE`.
  package let extendedCode: Int32
  /// SQLite's message.
  package let message: String
  /// The error that a function has raised; nil if the error is SQLite's own.
  package let functionError: SQLError?

  /// Creates an error from SQLite's code and message. Decodes a function's error from the message.
  package init(extendedCode: Int32, message: String) {
    code = extendedCode & 0xff
    self.extendedCode = extendedCode
    functionError = SQLErrorText.decode(message)
    self.message = functionError?.message ?? message
  }

  init(handle: OpaquePointer?, result: Int32) {
    let message = handle.flatMap { sqlite3_errmsg($0) } ?? sqlite3_errstr(result)
    let extended = handle.map { sqlite3_extended_errcode($0) } ?? result
    self.init(
      extendedCode: extended & 0xff == result & 0xff ? extended : result,
      message: message.map { String(cString: $0) } ?? "unknown error")
  }

  /// The message with the code.
  package var description: String { "\(message) (SQLite \(extendedCode))" }

  /// Whether the statement was stopped by ``SQLiteInterrupt`` or a progress handler.
  package var isInterrupted: Bool { code == SQLITE_INTERRUPT }

  /// Whether another connection holds a lock.
  package var isBusy: Bool { code == SQLITE_BUSY || code == SQLITE_LOCKED }

  /// Whether a constraint is violated.
  package var isConstraintViolation: Bool { code == SQLITE_CONSTRAINT }

  /// The kinds of SQLite's constraints.
  package enum Constraint: Sendable {
    case check, foreignKey, notNull, primaryKey, unique
  }

  /// The kind of constraint that is violated; nil for other errors.
  package var violatedConstraint: Constraint? {
    guard isConstraintViolation else { return nil }
    // Swift does not import the macros SQLITE_CONSTRAINT_… (sqlite3.h, "Extended Result Codes"). 10 is the rowid.
    return switch extendedCode >> 8 {
    case 1: .check
    case 3: .foreignKey
    case 5: .notNull
    case 6, 10: .primaryKey
    case 8: .unique
    default: nil
    }
  }

  /// The error for a client, if the database is a temporary one.
  package var sqlError: SQLError { sqlError(in: "the temporary database") }

  /// The error for a client. The caller should reword constraint violations, because it knows the names in the catalog.
  ///
  /// - Parameter database: what messages call the database, such as "the tablet".
  package func sqlError(in database: String) -> SQLError {
    if let functionError { return functionError }
    switch violatedConstraint {
    case .check: return SQLError(.checkViolation, message)
    case .foreignKey: return SQLError(.foreignKeyViolation, message)
    case .notNull: return SQLError(.notNullViolation, message)
    case .primaryKey, .unique: return SQLError(.uniqueViolation, message)
    case nil: break
    }
    return switch code {
    case SQLITE_INTERRUPT: SQLError(.queryCanceled, "canceling statement due to user request")
    case SQLITE_FULL: SQLError(.diskFull, "could not write to \(database): no space left on device")
    case SQLITE_NOMEM: SQLError(.outOfMemory, "out of memory")
    case SQLITE_TOOBIG:
      SQLError(.programLimitExceeded, "a value or a statement is too large for \(database): \(message)")
    case SQLITE_CORRUPT, SQLITE_NOTADB: SQLError(.dataCorrupted, "\(database)'s file is damaged: \(message)")
    case SQLITE_IOERR, SQLITE_CANTOPEN, SQLITE_PERM:
      SQLError(.ioError, "could not access \(database)'s file: \(message)")
    case SQLITE_READONLY: SQLError(.readOnlySQLTransaction, "cannot write in a read-only transaction")
    case SQLITE_BUSY, SQLITE_LOCKED, SQLITE_PROTOCOL:
      SQLError(.lockNotAvailable, "could not lock \(database)'s file: \(message)")
    case SQLITE_MISMATCH: SQLError(.datatypeMismatch, "the value does not fit the column: \(message)")
    case SQLITE_ERROR where message == "integer overflow": SQLError(.numericValueOutOfRange, "bigint out of range")
    case SQLITE_ERROR where isLimit: SQLError(.statementTooComplex, "statement is too complex: \(message)")
    default: SQLError(.internalError, "\(database) cannot run the statement: \(message)")
    }
  }

  /// Whether a statement exceeds one of SQLite's limits (sqlite.org/limits.html). Only the message shows that.
  private var isLimit: Bool {
    ["parser stack overflow", "Expression tree is too large", "too many", "at most 64 tables in a join"]
      .contains { message.hasPrefix($0) }
  }
}

/// Encodes a function's error as text, because SQLite passes on only a message. The fields are separated by a control
/// character that SQLite's own messages never contain.
package enum SQLErrorText {
  private static let mark = "\u{1}"

  package static func encode(_ error: SQLError) -> String {
    // A message may quote values that contain the mark. A zero byte would end the C string.
    let fields = [
      error.sqlState.rawValue, error.message, error.cause?.rawValue, error.detail, error.hint, error.schema,
      error.table, error.column, error.constraint, error.dataType, error.context, error.subject, error.routine,
    ]
    return fields.reduce(into: "") { $0 += mark + ($1 ?? "").replacing(mark, with: "").replacing("\0", with: "") }
  }

  static func decode(_ message: String) -> SQLError? {
    guard message.hasPrefix(mark) else { return nil }
    let fields = message.split(separator: mark, omittingEmptySubsequences: false).dropFirst().map(String.init)
    guard fields.count == 13 else { return nil }
    let given = fields.map { $0.isEmpty ? nil : $0 }
    return SQLError(
      SQLState(rawValue: fields[0]), fields[1], detail: given[3], hint: given[4], schema: given[5], table: given[6],
      column: given[7], constraint: given[8], dataType: given[9], context: given[10], routine: given[12]
    ).caused(by: SQLError.Cause(rawValue: fields[2])).about(given[11])
  }
}
