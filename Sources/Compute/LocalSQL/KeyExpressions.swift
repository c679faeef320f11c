import SQLTypes
import SQLite
import Synchronization

/// Computes the keys of partitions and global indexes. They are immutable, so one connection without a session serves the node.
package enum KeyExpressions {
  private static let database = Mutex<SQLiteDatabase?>(nil)

  @Sendable package static func evaluate(_ sql: String, _ values: [StoredValue]) throws(SQLError) -> [StoredValue] {
    try database.withLock { (known) throws(SQLError) in
      do throws(SQLiteError) {
        if known == nil {
          let opened = try SQLiteDatabase(.memory)
          try PostgresFunctions.register(on: opened, context: SessionContext())
          known = opened
        }
        return try known?.query(sql, values).first ?? []
      } catch {
        throw error.sqlError
      }
    }
  }
}
