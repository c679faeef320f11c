import SQLite
import StorageEngine

/// A plain INSERT for many rows at once. That takes SQLite half the time of one run for each row.
struct BulkInsert {
  static let rowCount = 32
  private static let maximumColumns = 128

  private let sql: String
  private let columnCount: Int

  /// nil unless the statement ends with one row of its parameters, in their order.
  init?(_ single: String, columnCount: Int) {
    guard (1...Self.maximumColumns).contains(columnCount),
      single.utf8.reversed().starts(
        with: (") VALUES (" + (1...columnCount).map { "?\($0)" }.joined(separator: ", ") + ")").utf8.reversed())
    else { return nil }
    // A parameter without a number has the next one.
    let row = ", (?" + String(repeating: ", ?", count: columnCount - 1) + ")"
    sql = single + String(repeating: row, count: Self.rowCount - 1)
    self.columnCount = columnCount
  }

  /// Inserts the next `rowCount` rows, all or none.
  ///
  /// - Parameter tag: the byte that precedes each row, if any.
  /// - Returns: the offset after them; nil if there are not so many, or SQLite refuses one. Row by row, the caller finds out which.
  func run(
    _ bytes: UnsafeRawBufferPointer, at start: Int, tag: UInt8? = nil, on connection: TabletConnection
  ) throws(EngineFailure) -> Int? {
    let mark = connection.recorder?.mark ?? 0
    do throws(EngineFailure) {
      let statement = try connection.prepare(sql)
      defer { statement.release() }
      var offset = start
      for first in stride(from: 1, through: Self.rowCount * columnCount, by: columnCount) {
        guard offset < bytes.count, tag == nil || bytes[offset] == tag,
          let end = statement.lend(bytes, at: tag == nil ? offset : offset + 1, to: first..<(first + columnCount))
        else { return nil }
        offset = end
      }
      _ = try connection.checked { () throws(SQLiteError) in try statement.step() }
      return offset
    } catch {
      guard error.isRefusal, connection.isInTransaction, connection.recorderFailure == nil else { throw error }
      connection.recorder?.truncate(to: mark)
      return nil
    }
  }
}
