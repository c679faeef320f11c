import SQLTypes

/// Functions that only a compute node can evaluate, as they use the catalog, sequences or the session, and functions
/// that translated SQL calls. The compute node registers their implementations in SQLite under the names at the end of
/// each line; arguments are stored values of the given types. Format: see ``FunctionTableReader``.
package enum PlannerFunctions {
  /// Compute node only.
  package static let computeNode = """
    nextval regclass => int8 volatile pg_nextval
    currval regclass => int8 volatile pg_currval
    lastval => int8 volatile pg_lastval
    setval regclass int8 => int8 volatile pg_setval
    setval regclass int8 bool => int8 volatile pg_setval
    pg_sequence_last_value regclass => int8 volatile pg_sequence_last_value
    pg_opclass_is_visible oid => bool stable pg_catalog_opclass_is_visible
    pg_opfamily_is_visible oid => bool stable pg_catalog_opfamily_is_visible
    pg_conversion_is_visible oid => bool stable NULL
    pg_statistics_obj_is_visible oid => bool stable pg_catalog_statistics_is_visible
    pg_ts_config_is_visible oid => bool stable pg_catalog_ts_config_is_visible
    pg_ts_dict_is_visible oid => bool stable pg_catalog_ts_dict_is_visible
    pg_ts_parser_is_visible oid => bool stable pg_catalog_ts_parser_is_visible
    pg_ts_template_is_visible oid => bool stable pg_catalog_ts_template_is_visible
    pg_get_statisticsobjdef_expressions oid => text[] stable pg_catalog_statistics_expressions
    pg_relation_filenode regclass => oid stable pg_catalog_filenode
    pg_relation_size regclass => int8 volatile pg_relation_bytes
    pg_relation_size regclass text => int8 volatile pg_relation_bytes
    pg_table_size regclass => int8 volatile pg_relation_bytes
    pg_indexes_size regclass => int8 volatile 0
    pg_total_relation_size regclass => int8 volatile pg_relation_bytes
    pg_database_size name => int8 volatile pg_database_bytes
    pg_database_size oid => int8 volatile pg_database_bytes
    pg_tablespace_size name => int8 volatile NULL
    pg_tablespace_size oid => int8 volatile NULL
    pg_size_pretty int8 => text pg_size_pretty
    pg_size_pretty numeric => text pg_size_pretty
    pg_cancel_backend int4 => bool volatile pg_cancel_backend
    pg_terminate_backend int4 => bool volatile pg_terminate_backend
    pg_terminate_backend int4 int8 => bool volatile pg_terminate_backend
    pg_notify text text => void volatile nonstrict pg_notify
    pg_export_snapshot => text volatile pg_export_snapshot
    pg_drop_replication_slot name => void volatile pg_drop_replication_slot
    pg_current_wal_lsn => pg_lsn volatile pg_current_wal_lsn
    pg_current_wal_flush_lsn => pg_lsn volatile pg_current_wal_lsn
    pg_current_wal_insert_lsn => pg_lsn volatile pg_current_wal_lsn
    pg_last_wal_receive_lsn => pg_lsn stable nonstrict NULL
    pg_last_wal_replay_lsn => pg_lsn stable nonstrict NULL
    pg_last_xact_replay_timestamp => timestamptz stable nonstrict NULL
    pg_trigger_depth => int4 volatile pg_trigger_depth
    txid_current_if_assigned => int8 stable pg_assigned_txid
    pg_current_xact_id => xid8 stable pg_txid_current
    pg_advisory_lock int8 => void volatile pg_advisory_lock
    pg_advisory_lock int4 int4 => void volatile pg_advisory_lock
    pg_advisory_lock_shared int8 => void volatile pg_advisory_lock_shared
    pg_advisory_lock_shared int4 int4 => void volatile pg_advisory_lock_shared
    pg_advisory_xact_lock int8 => void volatile pg_advisory_xact_lock
    pg_advisory_xact_lock int4 int4 => void volatile pg_advisory_xact_lock
    pg_advisory_xact_lock_shared int8 => void volatile pg_advisory_xact_lock_shared
    pg_advisory_xact_lock_shared int4 int4 => void volatile pg_advisory_xact_lock_shared
    pg_try_advisory_lock int8 => bool volatile pg_try_advisory_lock
    pg_try_advisory_lock int4 int4 => bool volatile pg_try_advisory_lock
    pg_try_advisory_lock_shared int8 => bool volatile pg_try_advisory_lock_shared
    pg_try_advisory_lock_shared int4 int4 => bool volatile pg_try_advisory_lock_shared
    pg_try_advisory_xact_lock int8 => bool volatile pg_try_advisory_xact_lock
    pg_try_advisory_xact_lock int4 int4 => bool volatile pg_try_advisory_xact_lock
    pg_try_advisory_xact_lock_shared int8 => bool volatile pg_try_advisory_xact_lock_shared
    pg_try_advisory_xact_lock_shared int4 int4 => bool volatile pg_try_advisory_xact_lock_shared
    pg_advisory_unlock int8 => bool volatile pg_advisory_unlock
    pg_advisory_unlock int4 int4 => bool volatile pg_advisory_unlock
    pg_advisory_unlock_shared int8 => bool volatile pg_advisory_unlock_shared
    pg_advisory_unlock_shared int4 int4 => bool volatile pg_advisory_unlock_shared
    pg_advisory_unlock_all => void volatile pg_advisory_unlock_all
    inet_client_port => int4 stable pg_client_port
    inet_server_port => int4 stable pg_server_port
    """

  /// Called by translated SQL on any node; registered by `PostgresFunctions`. `pg_raise(state, message)` throws that
  /// error; `pg_array_build(oid, value, …)` makes an array; `pg_array_element(oid, array, i)` returns element i (from
  /// 1) as stored, null if out of range; `pg_array_rows(array, …)` returns JSON, a row per index; the aggregates
  /// collect distinct values in order.
  package static let translation: [String] = [
    "pg_raise", "pg_array_build", "pg_array_element", "pg_array_rows", "pg_array_agg_distinct",
    "pg_string_agg_distinct",
  ]

  /// The cast from text to `regconfig` in a database that has users' configurations.
  package static let configurationInput = "pg_catalog_regconfig_in"

  /// Session functions of the standard catalog that storage nodes do not have.
  private static let sessionNames: Set<String> = [
    "pg_current_schema", "pg_current_schemas", "pg_current_setting", "pg_set_config", "pg_version", "pg_backend_pid",
    "pg_txid_current", "pg_sleep", "mysql_session", "mysql_local", "mysql_rand", "pg_client_address",
    "pg_server_address", configurationInput,
  ]

  /// Signatures of the system catalog's functions.
  static let signatures: [FunctionSignature] =
    computeNode.split(separator: "\n").map { FunctionTableReader.signature(.function, $0) }
    + CatalogSignatures.all

  package static let implementations: Set<String> = Set(
    (signatures + LaterSignatures.ofCatalog).compactMap { implementationName($0) }
  )
  .union(sessionNames).union(RecordFunction.ofSlots)

  package static func implementationName(_ signature: FunctionSignature) -> String? {
    switch signature.implementation {
    case .sqlite(let name), .sqliteTyped(let name): name
    case .inline(let sql): sql.hasPrefix("pg_sleep(") ? "pg_sleep" : nil
    }
  }
}

extension FunctionCatalog {
  /// The standard catalog, the compute node's own functions, and later additions. Their order gives them their oids.
  package static let planning = FunctionCatalog.standard.adding(
    PlannerFunctions.signatures + FuzzySignatures.all + LaterSignatures.all + NewerSignatures.all
      + FunctionCatalog.asciiSignatures)
}
