import MySQLClient
import SQLTypes
import StorageEngine

/// Inserts the rows of a move through several sessions side by side. That is not atomic, so it replaces the rows that an
/// interrupted load has left.
struct ParallelLoad {
  /// Fewer are not worth a session.
  private static let leastRows = 256

  private var rows: [TabletRow] = []

  /// nil unless the changes are many inserts.
  init?(_ changes: LargeBytes) {
    let read: Void? = try? RowChange.forEach(in: changes) { (change) throws(SQLError) in
      guard change.old == nil, let new = change.new else { throw SQLError(.internalError, "not an insert") }
      rows.append(new.map { $0 ?? .null })
    }
    guard read != nil, usefulSessions > 1 else { return nil }
  }

  var usefulSessions: Int { rows.count / Self.leastRows }

  /// Blocks until each session has committed its part, or has failed.
  func run(into table: String, _ shape: TableShape, on sessions: [MySQLConnection], _ connections: StoreConnections)
    throws(RowStoreFailure)
  {
    var statements = sessions.map { _ in Array("REPLACE INTO \(table) \(shape.columnList) VALUES ".utf8) }
    do throws(SQLError) {
      for (place, row) in rows.enumerated() {
        let part = place * sessions.count / rows.count
        if statements[part].last == UInt8(ascii: ")") { statements[part].append(sql: ", ") }
        try shape.check(row)
        statements[part] += try shape.values(shape.places, of: row)
      }
    } catch {
      throw .refused(error)
    }
    for (session, sql) in zip(sessions, statements) {
      try connections.requiring { () throws(MySQLFailure) in try session.send(sql) }
    }
    let results = sessions.map { session in Result { () throws(MySQLFailure) in try session.awaitResults() } }
    for result in results { try connections.attempting { () throws(MySQLFailure) in _ = try result.get() } }
  }
}
