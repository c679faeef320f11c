import CSQLite
import SQLTypes
import Synchronization

/// Arguments as values of PostgreSQL's types.
extension SQLiteArguments {
  /// An argument as numeric; integers and reals are converted.
  func numeric(_ index: Int) throws(SQLError) -> NumericValue {
    switch self[index] {
    case .integer(let value): return NumericValue(value)
    case .real(let value): return NumericValue(rounding: value)
    default: return try NumericValue(stored: text(index))
    }
  }

  /// An interval.
  func interval(_ index: Int) throws(SQLError) -> IntervalValue { try IntervalValue(stored: blob(index)) }

  /// A JSON document.
  func json(_ index: Int) throws(SQLError) -> JSONValue { try JSONParser.parse(text(index)) }

  /// The elements of an array.
  func array(_ index: Int) throws(SQLError) -> ArrayText.Elements { try ArrayText.parse(text(index)) }

  /// The types and values of typed arguments, from a position on.
  func typed(from start: Int = 0) -> [(type: SQLType, value: StoredValue)] {
    stride(from: start, to: count - 1, by: 2).map { (type($0), self[$0 + 1]) }
  }

  /// The type that an argument names (`SQLType.argument`).
  package func type(_ index: Int) -> SQLType {
    guard sqlite3_value_type(values![index]) == SQLITE_BLOB else {
      return SQLType(oid: UInt32(truncatingIfNeeded: integer(index)))
    }
    return UserTypes.type(blob(index))
  }
}

/// Types of users that statements have named lately: reading one for each row would be slow.
private enum UserTypes {
  private static let known = Mutex<[[UInt8]: SQLType]>([:])

  static func type(_ bytes: [UInt8]) -> SQLType {
    known.withLock { known in
      if let type = known[bytes] { return type }
      let type = SQLType(argument: bytes) ?? .text
      if known.count >= 200 { known.removeAll() }
      known[bytes] = type
      return type
    }
  }
}

extension StoredValue {
  /// A numeric in stored form.
  static func numeric(_ value: NumericValue) -> StoredValue { .text(value.text) }

  /// An interval in stored form.
  static func interval(_ value: IntervalValue) -> StoredValue { .blob(value.stored) }

  /// An integer of any width.
  static func int(_ value: Int) -> StoredValue { .integer(Int64(value)) }

  /// Text, or NULL.
  static func optional(_ text: String?) -> StoredValue { text.map { .text($0) } ?? .null }
}
