import MySQLClient
import MySQLServers
import Testing

struct ServerCheckTests {
  private var setup = ServerSetup(
    variables: [
      "version": "8.4.2", "server_id": "1", "server_uuid": "a", "gtid_mode": "ON", "enforce_gtid_consistency": "ON",
      "log_bin": "ON", "log_replica_updates": "ON", "sync_binlog": "1", "innodb_flush_log_at_trx_commit": "1",
      "sync_relay_log": "1", "relay_log_recovery": "OFF", "skip_replica_start": "ON",
      "replica_preserve_commit_order": "ON", "xa_detach_on_prepare": "ON", "lower_case_table_names": "0",
      "max_allowed_packet": "1073741824", "binlog_format": "ROW", "binlog_error_action": "ABORT_SERVER",
      "replica_skip_errors": "OFF", "replica_exec_mode": "STRICT", "performance_schema": "ON",
      "persisted_globals_load": "ON", "rpl_semi_sync_source_enabled": "OFF", "rpl_semi_sync_replica_enabled": "OFF",
      "clone_valid_donor_list": "",
    ], account: "'kunlog'@'%'", grants: [ServerRequirements.grant(to: "`kunlog`@`%`")])

  @Test mutating func `each lack is named with its remedy`() {
    #expect(setup.faults == [])
    setup.variables["sync_relay_log"] = "10000"
    setup.variables["clone_valid_donor_list"] = nil
    setup.grants = [
      setup.grants[0].replacing(", XA_RECOVER_ADMIN", with: "").replacing("DROP, ", with: ""),
      "GRANT DROP ON `shop`.* TO `kunlog`@`%`",
    ]
    #expect(
      setup.faults == [
        "sync_relay_log is 10000, but a replica must have on disk what it acknowledges; "
          + "put sync_relay_log=1 in my.cnf, and restart it",
        "a plugin is missing; put plugin_load_add=mysql_clone.so in my.cnf, and restart it",
        "the account lacks privileges; run GRANT DROP, XA_RECOVER_ADMIN ON *.* TO 'kunlog'@'%'",
      ])
  }

  @Test mutating func `other versions and MariaDB are refused`() {
    setup.variables["version"] = "8.0.40"
    #expect(setup.faults == ["it has version 8.0.40; a shard needs MySQL 8.4"])
    setup.variables["version"] = "10.11.19-MariaDB"
    #expect(setup.faults.map { $0.hasPrefix("it is MariaDB (10.11.19-MariaDB)") } == [true])
  }

  @Test func `servers need ids of their own`() {
    var other = setup
    other.variables["server_uuid"] = "b"
    #expect(
      ServerCheck.problems(between: [("a:1", setup), ("b:1", other)])
        == ["b:1: it has the server_id of a:1; give each server its own in my.cnf"])
  }

  @Test func `servers need one account`() throws {
    let addresses = try ["u:p@a:1", "u:p@a:1", "u:q@b:1"].map { try MySQLAddress(url: "mysql://" + $0) }
    #expect(
      ServerCheck.problems(ofAddresses: addresses) == [
        "a:1 is named twice",
        "b:1: its user or password differs from that of a:1; the servers log in to each other, so give all the same account",
      ])
  }
}
