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

  /// The error for a client. The caller should reword constraint violations, because it knows the names in the catalog.
  package var sqlError: SQLError {
    if let functionError { return functionError }
    switch extendedCode {
    case kunlogUniqueCode, kunlogPrimaryKeyCode, kunlogRowIDCode: return SQLError(.uniqueViolation, message)
    case kunlogNotNullCode: return SQLError(.notNullViolation, message)
    case kunlogCheckCode: return SQLError(.checkViolation, message)
    case kunlogForeignKeyCode: return SQLError(.foreignKeyViolation, message)
    default: break
    }
    switch code {
    case SQLITE_INTERRUPT: return SQLError(.queryCanceled, "canceling statement due to user request")
    case SQLITE_FULL: return SQLError(.diskFull, message)
    case SQLITE_NOMEM: return SQLError(.outOfMemory, "out of memory")
    case SQLITE_BUSY, SQLITE_LOCKED: return SQLError(.lockNotAvailable, message)
    case SQLITE_TOOBIG: return SQLError(.programLimitExceeded, "value is too large: \(message)")
    case SQLITE_IOERR, SQLITE_CANTOPEN: return SQLError(.ioError, message)
    case SQLITE_CORRUPT, SQLITE_NOTADB: return SQLError(.dataCorrupted, message)
    case SQLITE_READONLY: return SQLError(.readOnlySQLTransaction, message)
    case SQLITE_ERROR where isLimit: return SQLError(.statementTooComplex, "statement is too complex: \(message)")
    default: return SQLError(.internalError, message)
    }
  }

  /// Whether a statement exceeds one of SQLite's limits (sqlite.org/limits.html). Only the message shows that.
  private var isLimit: Bool {
    ["parser stack overflow", "Expression tree is too large", "too many", "at most 64 tables in a join"]
      .contains { message.hasPrefix($0) }
  }
}

// Swift does not import the macros of the extended codes.
private let kunlogUniqueCode = SQLITE_CONSTRAINT | 8 << 8
private let kunlogPrimaryKeyCode = SQLITE_CONSTRAINT | 6 << 8
private let kunlogRowIDCode = SQLITE_CONSTRAINT | 10 << 8
private let kunlogNotNullCode = SQLITE_CONSTRAINT | 5 << 8
private let kunlogCheckCode = SQLITE_CONSTRAINT | 1 << 8
private let kunlogForeignKeyCode = SQLITE_CONSTRAINT | 3 << 8

/// Encodes a function's error as text, because SQLite passes on only a message. The fields are separated by a control
/// character that SQLite's own messages never contain.
enum SQLErrorText {
  private static let mark = "\u{1}"

  static func encode(_ error: SQLError) -> String {
    // A message may quote values that contain the mark. A zero byte would end the C string.
    let fields = [error.sqlState.rawValue, error.message, error.detail ?? "", error.hint ?? "", error.cause?.rawValue ?? ""]
    return fields.reduce(into: "") { $0 += mark + $1.replacing(mark, with: "").replacing("\0", with: "") }
  }

  static func decode(_ message: String) -> SQLError? {
    guard message.hasPrefix(mark) else { return nil }
    let fields = message.split(separator: mark, omittingEmptySubsequences: false).dropFirst().map(String.init)
    guard fields.count == 5 else { return nil }
    return SQLError(
      SQLState(rawValue: fields[0]), fields[1], detail: fields[2].isEmpty ? nil : fields[2],
      hint: fields[3].isEmpty ? nil : fields[3]
    ).caused(by: SQLError.Cause(rawValue: fields[4]))
  }
}
