import Metadata
import MySQLClient

extension ServerSession {
  /// 49 days, which stands for no timeout: after it a commit would go on without acknowledgements.
  static let endlessMilliseconds = UInt32.max

  /// The order matters: a commit that waits for acknowledgements outlasts KILL, answers OK once semi-synchronous replication is
  /// off, and blocks `super_read_only` until then.
  func fence() throws(MySQLFailure) {
    try kill(holders(of: Self.writerLocks))
    try run("SET GLOBAL rpl_semi_sync_source_enabled = OFF", "SET GLOBAL super_read_only = ON")
  }

  func promote(acknowledgements: Int) throws(MySQLFailure) {
    try persistReadOnly()
    try run("SET GLOBAL rpl_semi_sync_source_enabled = OFF")
    if acknowledgements > 0 {
      try run(
        "SET GLOBAL rpl_semi_sync_source_wait_point = AFTER_SYNC, GLOBAL rpl_semi_sync_source_wait_no_replica = ON, "
          + "GLOBAL rpl_semi_sync_source_timeout = \(Self.endlessMilliseconds), "
          + "GLOBAL rpl_semi_sync_source_wait_for_replica_count = \(acknowledgements)",
        "SET GLOBAL rpl_semi_sync_source_enabled = ON")
    }
    try run("SET GLOBAL read_only = OFF")
  }

  /// After a restart the server takes no writes, whatever it was before.
  private func persistReadOnly() throws(MySQLFailure) { try run("SET PERSIST_ONLY super_read_only = ON") }

  /// Only for a server without a source, since it removes the relay log.
  func attach(to source: MySQLReplication.Server, usesTLS: Bool) throws(MySQLFailure) {
    try persistReadOnly()
    var options = [
      "SOURCE_HOST = \(Self.literal(source.host))", "SOURCE_PORT = \(source.port)", "SOURCE_AUTO_POSITION = 1",
      // The keeper reconnects, after it has compared both servers.
      "SOURCE_RETRY_COUNT = 1", "SOURCE_CONNECT_RETRY = 1", "SOURCE_HEARTBEAT_PERIOD = 1",
      usesTLS ? "SOURCE_SSL = 1" : "GET_SOURCE_PUBLIC_KEY = 1",
    ]
    if usesTLS, let file = address.options["sslrootcert"] { options.append("SOURCE_SSL_CA = \(Self.literal(file))") }
    if address.sslMode == "verify-full" { options.append("SOURCE_SSL_VERIFY_SERVER_CERT = 1") }
    try run("CHANGE REPLICATION SOURCE TO " + options.joined(separator: ", "))
    try startReceiving()
  }

  /// A password that is given here is kept only in the server's memory.
  func startReceiving() throws(MySQLFailure) {
    // An election should come before the timeout: stopping a receiver that reconnects to a paused server takes 2 s.
    try run(
      "SET GLOBAL rpl_semi_sync_replica_enabled = ON, GLOBAL replica_net_timeout = 10",
      "START REPLICA IO_THREAD USER = \(Self.literal(address.user)) PASSWORD = \(Self.literal(address.password ?? ""))")
  }

  func stopReceiving() throws(MySQLFailure) { try run("STOP REPLICA IO_THREAD") }

  func startApplying() throws(MySQLFailure) { try run("START REPLICA SQL_THREAD") }

  func forgetSource() throws(MySQLFailure) {
    try stopReceiving()
    // STOP REPLICA would wait a minute for the rest of a transaction that has arrived in part. KILL rolls it back, but logs an
    // error, so an idle applier is spared.
    let applier =
      "SELECT processlist_id FROM performance_schema.threads "
      + "LEFT JOIN performance_schema.replication_applier_status_by_coordinator USING (thread_id) "
      + "WHERE name = 'thread/sql/replica_sql'"
    let busy = try column(
      applier + " AND (processing_transaction <> '' OR @@global.gtid_owned <> '' "
        + "OR IFNULL(processlist_state, '') NOT LIKE 'Replica has read all relay log%')")
    try kill(busy)
    // It waits too if STOP REPLICA comes before it has noticed the KILL.
    var polls = 0
    while !busy.isEmpty, try !column(applier).isEmpty {
      polls += 1
      guard polls < 100 else { throw .unexpected("an applier that is still rolling back") }
      try run("DO SLEEP(0.02)")
    }
    try run("STOP REPLICA", "RESET REPLICA ALL")
  }

  func resetGTIDs() throws(MySQLFailure) { try run("RESET BINARY LOGS AND GTIDS") }

  /// Removes what would make CLONE fail or hang.
  func prepareClone(from donor: MySQLReplication.Server) throws(MySQLFailure) {
    if try channel() != nil { try forgetSource() }
    try persistReadOnly()
    // `read_only` stays on.
    try run(
      "SET GLOBAL super_read_only = OFF", "SET SESSION sql_log_bin = OFF",
      "SET GLOBAL clone_valid_donor_list = \(Self.literal(donor.description))")
    if let file = address.options["sslrootcert"] { try run("SET GLOBAL clone_ssl_ca = \(Self.literal(file))") }
    for branch in try connection.rows("XA RECOVER CONVERT XID") {
      guard let format = branch[0], let length = Int(branch[1] ?? ""), let digits = branch[3]?.dropFirst(2) else {
        throw .unexpected("an XA branch without a name")
      }
      try run("XA ROLLBACK X'\(digits.prefix(2 * length))', X'\(digits.dropFirst(2 * length))', \(format)")
    }
  }

  /// Returns when the copy is complete. The server then restarts, or shuts down if nothing would restart it.
  func clone(from donor: MySQLReplication.Server, usesTLS: Bool) throws(MySQLFailure) {
    do {
      try run(
        "CLONE INSTANCE FROM \(Self.literal(address.user))@\(Self.literal(donor.host)):\(donor.port) "
          + "IDENTIFIED BY \(Self.literal(address.password ?? ""))" + (usesTLS ? " REQUIRE SSL" : ""))
    } catch {
      guard error.number == MySQLFailure.cannotRestart else { throw error }
    }
  }

  func cancelClone() throws(MySQLFailure) { try kill(holders(of: [Self.cloneLock])) }

  private func kill(_ sessions: [String]) throws(MySQLFailure) {
    for session in sessions {
      do { try run("KILL \(session)") } catch {
        guard error.number == MySQLFailure.unknownSession else { throw error }
      }
    }
  }
}
