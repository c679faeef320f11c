/// What a MySQL server needs to be part of a shard.
package enum ServerRequirements {
  /// A global variable, and the line of the option file that sets it.
  struct Setting: Sendable {
    let name: String
    let line: String
    let purpose: String
    /// It is MySQL's default, and seldom changed.
    let isImplied: Bool
    let accepts: @Sendable (String) -> Bool

    init(
      _ name: String, _ value: String, line: String? = nil, isImplied: Bool = false, _ purpose: String,
      accepts: (@Sendable (String) -> Bool)? = nil
    ) {
      (self.name, self.line, self.purpose, self.isImplied) = (name, line ?? "\(name)=\(value)", purpose, isImplied)
      self.accepts = accepts ?? { $0 == value }
    }
  }

  static let settings = [
    Setting("gtid_mode", "ON", "elections compare GTIDs"),
    Setting("enforce_gtid_consistency", "ON", "elections compare GTIDs"),
    Setting("log_bin", "ON", line: "log_bin=binlog", "replicas read the binlog"),
    Setting("log_replica_updates", "ON", "each replica may become the primary"),
    Setting("sync_binlog", "1", "a commit must be durable before it is sent"),
    Setting("innodb_flush_log_at_trx_commit", "1", "a commit must be durable"),
    Setting("sync_relay_log", "1", "a replica must have on disk what it acknowledges"),
    Setting("relay_log_recovery", "OFF", "a restart must keep what the replica has acknowledged"),
    Setting("skip_replica_start", "ON", "only the wrapper may connect a replica"),
    Setting("replica_preserve_commit_order", "ON", "a replica must have no gaps"),
    Setting("xa_detach_on_prepare", "ON", "other sessions finish prepared transactions"),
    Setting("lower_case_table_names", "0", "names of tables may differ only in case"),
    Setting("max_allowed_packet", "64M", "a row is written in one statement") { UInt64($0) ?? 0 >= 64 << 20 },
    Setting("binlog_format", "ROW", isImplied: true, "replicas must get the same rows"),
    Setting("binlog_error_action", "ABORT_SERVER", isImplied: true, "no commit may miss the binlog"),
    Setting("replica_skip_errors", "OFF", isImplied: true, "a replica must not skip transactions"),
    Setting("replica_exec_mode", "STRICT", isImplied: true, "a replica must not hide differences"),
    Setting("performance_schema", "ON", isImplied: true, "it shows how a clone has ended"),
    Setting("persisted_globals_load", "ON", isImplied: true, "the wrapper persists super_read_only"),
  ]

  /// Each plugin's library, and a variable that exists once it is loaded.
  static let plugins = [
    (library: "semisync_source.so", variable: "rpl_semi_sync_source_enabled"),
    (library: "semisync_replica.so", variable: "rpl_semi_sync_replica_enabled"),
    (library: "mysql_clone.so", variable: "clone_valid_donor_list"),
  ]

  /// All on `*.*`, because the wrapper creates databases.
  static let privileges = [
    "SELECT", "INSERT", "UPDATE", "DELETE", "CREATE", "DROP", "ALTER", "INDEX", "LOCK TABLES", "RELOAD", "PROCESS",
    "SHOW DATABASES", "REPLICATION SLAVE", "REPLICATION CLIENT", "BACKUP_ADMIN", "CLONE_ADMIN", "CONNECTION_ADMIN",
    "SYSTEM_USER", "REPLICATION_SLAVE_ADMIN", "SYSTEM_VARIABLES_ADMIN", "PERSIST_RO_VARIABLES_ADMIN",
    "XA_RECOVER_ADMIN",
  ]

  /// MySQL's replication cuts a longer password.
  package static let passwordLimitBytes = 32

  /// The lines for the section `[mysqld]`. Each server also needs a `server_id` of its own.
  package static var optionLines: [String] {
    // The relay log's default name has the host's name in it, which may change. A replica syncs its relay log after each event,
    // so large events save syncs.
    settings.filter { !$0.isImplied }.map(\.line) + ["relay_log=relay-bin", "binlog_row_event_max_size=1048576"]
      + plugins.map { "plugin_load_add=\($0.library)" }
  }

  /// The statement for an account such as `'kunlog'@'%'`. The plugins must be loaded.
  package static func grant(to account: String) -> String { grant(privileges, to: account) }

  static func grant(_ privileges: [String], to account: String) -> String {
    "GRANT \(privileges.joined(separator: ", ")) ON *.* TO \(account)"
  }
}
