import Metadata
import MySQLClient
import MySQLTables
import Replica
import SQLTypes
import StorageEngine

/// The tables of `_kunlog` that hold a shard's identity, its log and its checkpoint. All methods block.
struct LogTables {
  /// Of all tables in `_kunlog`.
  private static let format = 1

  /// `shard` comes last and gets its row last: with that row, a server has a history.
  private static let creation = """
    CREATE DATABASE IF NOT EXISTS _kunlog;
    CREATE TABLE IF NOT EXISTS _kunlog.log (
      position BIGINT UNSIGNED PRIMARY KEY, leadership BIGINT UNSIGNED NOT NULL, entry LONGBLOB NOT NULL) ENGINE = InnoDB;
    CREATE TABLE IF NOT EXISTS _kunlog.branches (position BIGINT UNSIGNED PRIMARY KEY) ENGINE = InnoDB;
    CREATE TABLE IF NOT EXISTS _kunlog.checkpoint (
      id TINYINT PRIMARY KEY, position BIGINT UNSIGNED NOT NULL, state LONGBLOB NOT NULL) ENGINE = InnoDB;
    CREATE TABLE IF NOT EXISTS _kunlog.lease (id TINYINT PRIMARY KEY, renewals BIGINT UNSIGNED NOT NULL) ENGINE = InnoDB;
    CREATE TABLE IF NOT EXISTS _kunlog.terms (
      term BIGINT UNSIGNED PRIMARY KEY, server_uuid CHAR(36) NOT NULL, earlier_gtids MEDIUMTEXT NOT NULL) ENGINE = InnoDB;
    \(TableCatalog.creation);
    CREATE TABLE IF NOT EXISTS _kunlog.shard (
      id TINYINT PRIMARY KEY, cluster_id VARBINARY(64) NOT NULL, shard_id INT UNSIGNED NOT NULL, term BIGINT UNSIGNED NOT NULL,
      leadership BIGINT UNSIGNED NOT NULL, format INT NOT NULL) ENGINE = InnoDB
    """

  /// With its hexadecimal digits, a statement must fit into MySQL's packet of 64 MiB.
  static let maximumBlobBytes = 30 << 20

  private let connection: MySQLConnection
  private let connections: StoreConnections

  init(_ connection: MySQLConnection, _ connections: StoreConnections) {
    (self.connection, self.connections) = (connection, connections)
  }

  /// Opens the transaction that begins a leadership, and returns the leadership's number. The caller commits it.
  func beginLeadership(of shard: ShardID, in cluster: ClusterID, term: UInt64) throws -> UInt64 {
    var found: (cluster: [UInt8], shard: UInt64, term: UInt64, leadership: UInt64, format: UInt64)?
    do throws(MySQLFailure) {
      try connection.run(Array("SELECT cluster_id, shard_id, term, leadership, format FROM _kunlog.shard".utf8)) {
        found = ($0.bytes(0), $0.number(1), $0.number(2), $0.number(3), $0.number(4))
      }
    } catch {
      // The database or the table is missing.
      guard error.number == 1049 || error.number == 1146 else { throw error }
    }
    if let found {
      guard found.cluster == cluster.rawValue, found.shard == shard.rawValue else {
        throw SQLError(.objectNotInPrerequisiteState, "the server belongs to another cluster or shard")
      }
      guard found.format == Self.format else {
        throw SQLError(.objectNotInPrerequisiteState, "a newer version of Kunlog has written _kunlog")
      }
      guard found.term <= term else {
        throw SQLError(.objectNotInPrerequisiteState, "the server has reached term \(found.term) already")
      }
    } else {
      try connection.run(Self.creation)
    }
    let leadership = (found?.leadership ?? 0) + 1
    var sql = Array(
      "BEGIN; INSERT IGNORE INTO _kunlog.terms VALUES (\(term), @@server_uuid, @@global.gtid_executed); ".utf8)
    sql.append(
      sql: "INSERT IGNORE INTO _kunlog.lease VALUES (1, 0); INSERT IGNORE INTO _kunlog.checkpoint VALUES (1, 0, ''); ")
    sql.append(sql: "REPLACE INTO _kunlog.shard VALUES (1, ")
    sql.append(hexadecimal: cluster.rawValue)
    sql.append(sql: ", \(shard), \(term), \(leadership), \(Self.format))")
    try connection.run(sql)
    return leadership
  }

  /// Adds what earlier versions did not create. They ignore it, so the format is the same.
  func addMissingTables() throws(MySQLFailure) {
    if try connection.rows("SHOW TABLES FROM _kunlog LIKE 'bookmarks'").isEmpty {
      try connection.run(BinlogHistory.creation)
    }
  }

  // MARK: Entries

  static let insertion = RowWriter.Statement(start: "INSERT INTO _kunlog.log VALUES ")

  /// What `insertion` takes.
  static func row(of entry: CommittedEntry) -> [UInt8] {
    var sql = Array("(\(entry.index), \(entry.term), ".utf8)
    sql.append(hexadecimal: entry.payload)
    sql.append(sql: ")")
    return sql
  }

  /// The first and the last entry; 0 if there are none.
  func range() throws(MySQLFailure) -> (first: UInt64, last: UInt64) {
    var range = (first: UInt64(0), last: UInt64(0))
    try connection.run(Array("SELECT MIN(position), MAX(position) FROM _kunlog.log".utf8)) {
      range = ($0.number(0), $0.number(1))
    }
    return range
  }

  /// The first entries of a range: at least one if there is any, and about as many as fit the limit.
  func entries(in range: ClosedRange<UInt64>, limitBytes: Int) throws(MySQLFailure) -> [CommittedEntry] {
    func rows(_ columns: String, through last: UInt64, limit: Int, each: (MySQLRow) -> Void) throws(MySQLFailure) {
      let sql =
        "SELECT position, \(columns) FROM _kunlog.log WHERE position BETWEEN \(range.lowerBound) AND \(last) ORDER BY 1 LIMIT \(limit)"
      try connection.run(Array(sql.utf8), each: each)
    }
    var (last, size, entries) = (UInt64(0), 0, [CommittedEntry]())
    // MySQL reads an entry to find its length, so only a few are asked for at first.
    for limit in [16, 1024] where size < limitBytes / 16 {
      size = 0
      try rows("LENGTH(entry)", through: range.upperBound, limit: limit) { row in
        if size < limitBytes { (last, size) = (row.number(0), size + Int(row.number(1))) }
      }
    }
    try rows("leadership, entry", through: last, limit: 1024) {
      entries.append(CommittedEntry(index: $0.number(0), term: $0.number(1), payload: $0.bytes(2)))
    }
    return entries
  }

  /// Deletes the entries before the index, the marks of the branches that they have prepared, and useless bookmarks.
  func trim(before index: UInt64) throws(MySQLFailure) {
    // The binlog need not have the entries once more.
    try connection.run("SET SESSION binlog_row_image = 'MINIMAL'")
    defer { _ = try? connection.run("SET SESSION binlog_row_image = DEFAULT") }
    for table in ["log", "branches"] {
      try delete(from: table, "SELECT position FROM _kunlog.\(table) WHERE position < \(index) LIMIT 500")
    }
    try delete(from: "bookmarks", BinlogHistory.purgedBookmarks)
  }

  /// Repeats the query until it finds nothing. A DELETE by range would wait for the locks of prepared branches beyond it.
  private func delete(from table: String, _ query: String) throws(MySQLFailure) {
    let deletion = RowWriter.Statement.deletion(from: "_kunlog.\(table)", key: "position")
    while case let positions = try connection.rows(query), !positions.isEmpty {
      try connection.run(deletion.start + positions.compactMap { $0[0] }.joined(separator: ", ") + deletion.end)
    }
  }

  // MARK: The checkpoint

  func checkpoint() throws(MySQLFailure) -> EngineState {
    var state = EngineState(index: 0, nodeState: [])
    try connection.run(Array("SELECT position, state FROM _kunlog.checkpoint".utf8)) {
      state = EngineState(index: $0.number(0), nodeState: $0.bytes(1))
    }
    return state
  }

  func checkpointIndex() throws(MySQLFailure) -> UInt64 {
    try connection.rows("SELECT position FROM _kunlog.checkpoint").first?[0].flatMap { UInt64($0) } ?? 0
  }

  /// Does nothing if there is a later one.
  func write(_ checkpoint: EngineState) throws(RowStoreFailure) {
    guard checkpoint.nodeState.count <= Self.maximumBlobBytes else {
      throw .refused(SQLError(.programLimitExceeded, "large transactions are prepared"))
    }
    var sql = Array("UPDATE _kunlog.checkpoint SET position = \(checkpoint.index), state = ".utf8)
    sql.append(hexadecimal: checkpoint.nodeState)
    sql.append(sql: " WHERE id = 1 AND position < \(checkpoint.index)")
    try connections.attempting { () throws(MySQLFailure) in _ = try connection.run(sql) }
  }
}
