import SQLPlanner

/// The SQL functions that `LocalSessionFunctions` gets by name.
enum SessionFunctionNames {
  static let general =
    [
      "pg_cancel_backend", "pg_terminate_backend", "pg_blocking_pids", "pg_stat_statements_reset", "pg_trigger_depth",
      "pg_export_snapshot", "pg_drop_replication_slot", "pg_current_wal_lsn", "pg_stat_reset",
    ] + RecordFunction.ofSlots

  /// They take no arguments.
  static let facts = [
    "pg_client_address", "pg_client_port", "pg_server_address", "pg_server_port", "pg_assigned_txid",
  ]

  static let advisory: [String] =
    [
      "pg_advisory_lock", "pg_advisory_xact_lock", "pg_try_advisory_lock", "pg_try_advisory_xact_lock",
      "pg_advisory_unlock",
    ]
    .flatMap { [$0, $0 + "_shared"] } + ["pg_advisory_unlock_all"]

  static func returnsNothing(_ function: String) -> Bool {
    function == "pg_advisory_unlock_all" || function.hasPrefix("pg_advisory_") && !function.contains("unlock")
  }
}
