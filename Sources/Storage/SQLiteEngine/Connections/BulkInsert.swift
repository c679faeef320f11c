import SQLite
import StorageEngine

/// A plain INSERT for many rows at once. That takes SQLite half the time of one run for each row.
struct BulkInsert {
  static let rowCount = 32
  private static let maximumColumns = 128

  private let sql: String
  private let columnCount: Int

  /// nil if the table is too wide.
  init?(_ columns: TabletColumns) {
    columnCount = columns.names.count
    guard columnCount <= Self.maximumColumns else { return nil }
    // A parameter without a number has the next one.
    let row = ", (?" + String(repeating: ", ?", count: columnCount - 1) + ")"
    sql = columns.insertText + String(repeating: row, count: Self.rowCount - 1)
  }

  /// Applies the next `rowCount` inserts of a changeset, all or none.
  ///
  /// - Returns: the offset after them; nil if there are not so many, or SQLite refuses one. Row by row, the caller finds out which.
  func run(
    _ bytes: UnsafeRawBufferPointer, at start: Int, on connection: TabletConnection
  ) throws(EngineFailure) -> Int? {
    do throws(EngineFailure) {
      let statement = try connection.prepare(sql)
      defer { statement.release() }
      var offset = start
      for first in stride(from: 1, through: Self.rowCount * columnCount, by: columnCount) {
        guard offset < bytes.count, bytes[offset] == ChangeFormat.Kind.insert.rawValue,
          let end = statement.lend(bytes, at: offset + 1, to: first..<(first + columnCount))
        else { return nil }
        offset = end
      }
      _ = try connection.checked { () throws(SQLiteError) in try statement.step() }
      return offset
    } catch {
      guard error.isRefusal, connection.isInTransaction else { throw error }
      return nil
    }
  }
}
