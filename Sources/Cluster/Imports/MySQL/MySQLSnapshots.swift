import Metadata
import SQLTypes
import StreamFormats

/// Opens a snapshot on several connections, and finds its exact position in the binlog, without a global read lock.
///
/// Connections cannot share a snapshot. So they all start a transaction at once, until they happen to see the same position.
struct MySQLSnapshots {
  /// After this many attempts, fewer readers are enough.
  private static let attemptsPerReader = 15

  let database: MySQLDatabase
  let readers: [MySQLDatabase]

  func snapshot(_ plan: ImportPlan, _ tables: [ImportedTable]) throws -> Snapshot {
    for reader in readers { try reader.run("SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ") }
    _ = try xaCounters()
    let isMariaDB = database.isMariaDB
    let search = try isMariaDB ? nil : SnapshotSearch(database, plan, tables)
    for attempt in 0..<Self.attemptsPerReader * (readers.count + 1) {
      let counters = try xaCounters()
      let positions = try search?.positions(of: readers, begin: begin) ?? reportedPositions()
      let needed = max(1, readers.count - attempt / Self.attemptsPerReader)
      guard try xaCounters() == counters,
        var position = positions.compactMap({ $0 }).first(where: { one in positions.count { $0 == one } >= needed })
      else { continue }
      let agreeing = zip(readers, positions).filter { $1 == position }.map(\.0)
      if isMariaDB {
        let (file, offset) = try reportedPlace(of: agreeing[0])
        let gtids = GTIDSet(try database.text("SELECT binlog_gtid_pos(\(database.literal(file)), \(offset))"))
        (position.server, position.gtids) = (try database.serverID, gtids.map { .init(applied: $0, restart: $0) })
      }
      return Snapshot(readers: agreeing, position: position)
    }
    throw ImportFailure("waiting for a pause in the writes at \(database.address.text), to take a snapshot", .retry)
  }

  private func begin() throws {
    for reader in readers { try reader.run("ROLLBACK") }
    for reader in readers { try reader.connection.send("START TRANSACTION WITH CONSISTENT SNAPSHOT") }
    for reader in readers { try reader.connection.awaitResult() }
  }

  private func reportedPositions() throws -> [LogPosition?] {
    try begin()
    return try readers.map(reportedPlace).map { LogPosition(BinlogFeed.position(file: $0.file, offset: $0.offset)) }
  }

  private func reportedPlace(of reader: MySQLDatabase) throws -> (file: String, offset: UInt64) {
    let rows = try reader.texts("SHOW SESSION STATUS LIKE 'binlog_snapshot_%'")
    guard rows.count == 2, !rows[0][1].isEmpty, let offset = UInt64(rows[1][1]) else {
      throw ImportFailure("\(database.address.text) writes no binlog")
    }
    return (rows[0][1], offset)
  }

  /// They change with each XA PREPARE and XA COMMIT. Throws if an XA transaction is prepared: the snapshot would lack its rows,
  /// and the binlog from there has only its commit.
  private func xaCounters() throws -> [[String]] {
    let counters = try database.texts("SHOW GLOBAL STATUS WHERE variable_name IN ('Com_xa_prepare', 'Com_xa_commit')")
    guard let prepared = try database.texts("XA RECOVER").first else { return counters }
    throw ImportFailure(
      "\(database.address.text) has the prepared XA transaction \(prepared.last ?? ""); commit it or roll it back",
      .retry)
  }
}
