import Metadata
import MySQLClient
import MySQLFailover
import StreamFormats

extension ServerSession {
  private static let systemDatabases = ["information_schema", "mysql", "performance_schema", "sys"]

  /// The order matters while the server works: what could still change the data is read before the data, a transaction is
  /// `committing` before it is `executed`, and it is in the tables before it is `executed`.
  /// - Parameter firstTerm: the first row of `_kunlog.terms` to read; by default that of the server's history term.
  func facts(termsFrom firstTerm: UInt64? = nil) throws(MySQLFailure) -> ServerFacts {
    let hasWriters = try !holders(of: Self.writerLocks).isEmpty
    let row = try texts(
      "SELECT @@server_uuid, @@read_only, @@super_read_only, @@global.gtid_owned, @@rpl_semi_sync_source_enabled")
    var facts = ServerFacts(uuid: try Self.uuid(row[0]))
    (facts.hasWriters, facts.isWritable, facts.isReadOnly) = (hasWriters, row[1] == "0", row[2] == "1")
    facts.committing = try Self.gtids(row[3])
    if row[4] == "1" { (facts.semisync, facts.replicas) = try semisync() }
    facts.clone = try clone()
    guard facts.clone != .running else {
      facts.content = .locked
      return facts
    }
    facts.channel = try channel()
    let sets = try texts("SELECT @@global.gtid_executed, @@global.gtid_purged")
    (facts.executed, facts.purged) = (try Self.gtids(sets[0]), try Self.gtids(sets[1]))
    facts.content = try content()
    guard let term = facts.historyTerm else { return facts }
    do { facts.terms = try terms(from: firstTerm ?? term, and: term) } catch {
      // A clone that was cut off may have dropped only some tables.
      guard error.number == MySQLFailure.unknownTable else { throw error }
      facts.content = .foreign(databases: ["_kunlog"])
    }
    return facts
  }

  private func texts(_ sql: String) throws(MySQLFailure) -> [String] {
    guard let row = try connection.rows(sql).first else { throw .unexpected("no row for \(sql)") }
    return row.map { $0 ?? "" }
  }

  private func semisync() throws(MySQLFailure) -> (ServerFacts.Semisync, replicas: Int) {
    let settings = try texts(
      "SELECT @@rpl_semi_sync_source_wait_for_replica_count, @@rpl_semi_sync_source_wait_point = 'AFTER_SYNC' "
        + "AND @@rpl_semi_sync_source_wait_no_replica AND @@rpl_semi_sync_source_timeout >= \(Self.endlessMilliseconds)"
    )
    let status = try connection.rows("SHOW GLOBAL STATUS LIKE 'Rpl\\_semi\\_sync\\_source\\_%s'")
    func value(_ name: String) -> String { status.first { $0[0] == "Rpl_semi_sync_source_" + name }?[1] ?? "" }
    let isStrict = settings[1] == "1" && value("status") == "ON"
    return (isStrict ? .on(acknowledgements: Int(settings[0]) ?? 0) : .weakened, Int(value("clients")) ?? 0)
  }

  private func clone() throws(MySQLFailure) -> ServerFacts.Clone {
    guard try holders(of: [Self.cloneLock]).isEmpty else { return .running }
    let sql =
      "SELECT state, UNIX_TIMESTAMP(begin_time), "
      + "(SELECT state FROM performance_schema.clone_progress WHERE stage = 'RECOVERY') FROM performance_schema.clone_status"
    guard let row = try connection.rows(sql).first else { return .ended(began: "", isComplete: false) }
    if row[0] == "In Progress" || row[0] == "Completed" && row[2] != "Completed" { return .running }
    return .ended(began: row[1] ?? "", isComplete: row[0] == "Completed")
  }

  func channel() throws(MySQLFailure) -> ServerFacts.Channel? {
    guard let row = try connection.namedRows("SHOW REPLICA STATUS").first(where: { $0["Channel_Name"] == "" }) else {
      return nil
    }
    var channel = ServerFacts.Channel(
      source: MySQLReplication.Server(host: row["Source_Host"] ?? "", port: Int(row["Source_Port"] ?? "") ?? 0))
    channel.isReceiving = row["Replica_IO_Running"] != "No"
    channel.isConnecting = row["Replica_IO_Running"] == "Connecting"
    channel.isApplying = row["Replica_SQL_Running"] == "Yes"
    channel.received = try Self.gtids(row["Retrieved_Gtid_Set"] ?? "")
    channel.lagSeconds = UInt64(row["Seconds_Behind_Source"] ?? "") ?? 0
    if row["Last_IO_Errno"] != "0" { channel.receiveError = row["Last_IO_Error"] }
    if !channel.isApplying, let number = UInt32(row["Last_SQL_Errno"] ?? ""), number != 0 {
      // The coordinator's own text only points to this table.
      let detail = try value(
        "SELECT last_error_message FROM performance_schema.replication_applier_status_by_worker "
          + "WHERE last_error_number = \(number)")
      channel.applyError = ServerFacts.ApplyError(number: number, text: detail ?? row["Last_SQL_Error"] ?? "")
    }
    return channel
  }

  func content() throws(MySQLFailure) -> ServerFacts.Content {
    if let content = try shardRow() { return content }
    let databases = try column("SHOW DATABASES").filter { !Self.systemDatabases.contains($0) }
    // A replica may have got the row and then a database since the first look.
    if let content = try shardRow() { return content }
    let others = databases.filter { $0 != "_kunlog" }
    return databases.isEmpty ? .pristine : others.isEmpty ? .unfinished : .foreign(databases: others)
  }

  private func shardRow() throws(MySQLFailure) -> ServerFacts.Content? {
    var content: ServerFacts.Content?
    do {
      try connection.run(Array("SELECT cluster_id, shard_id, term FROM _kunlog.shard".utf8)) { row in
        let texts = row.texts
        guard let cluster = row[0], let shard = UInt32(texts[1] ?? ""), let term = UInt64(texts[2] ?? "") else {
          return content = .foreign(databases: ["_kunlog"])
        }
        content = .shard(ClusterID(rawValue: Array(cluster)), ShardID(rawValue: shard), term: term)
      }
    } catch {
      if error.number == MySQLFailure.lockWaitTimeout { return .locked }
      guard [MySQLFailure.unknownDatabase, MySQLFailure.unknownTable].contains(error.number) else { throw error }
    }
    return content
  }

  private func terms(from first: UInt64, and last: UInt64) throws(MySQLFailure) -> [UInt64: ServerFacts.TermStart] {
    var terms: [UInt64: ServerFacts.TermStart] = [:]
    let select = "SELECT term, server_uuid, earlier_gtids FROM _kunlog.terms WHERE term"
    let sql = "(\(select) >= \(first) ORDER BY term LIMIT 2) UNION ALL \(select) = \(last)"
    for row in try connection.rows(sql) {
      terms[UInt64(row[0] ?? "") ?? 0] = ServerFacts.TermStart(
        primary: try Self.uuid(row[1] ?? ""), earlier: try Self.gtids(row[2] ?? ""))
    }
    return terms
  }

  private static func uuid(_ text: String) throws(MySQLFailure) -> ServerUUID {
    guard let uuid = ServerUUID(text) else { throw .unexpected("the UUID \(text)") }
    return uuid
  }

  private static func gtids(_ text: String) throws(MySQLFailure) -> GTIDSet {
    guard let set = GTIDSet(ofServer: text) else { throw .unexpected("the GTIDs \(text)") }
    return set
  }
}
