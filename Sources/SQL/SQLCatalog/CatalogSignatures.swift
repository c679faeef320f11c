import SQLTypes

/// PostgreSQL's functions that read the catalog. The target SystemCatalog implements them.
enum CatalogSignatures {
  /// Their signatures, for `FunctionCatalog.standard`. See `FunctionTableReader` for the format.
  static let all: [FunctionSignature] = (table.split(separator: "\n") + PrivilegeQuestion.signatures + later).map {
    FunctionTableReader.signature(.function, $0)
  }

  /// These come last, so that the others keep their oids.
  private static let later: [Substring] = [
    "pg_get_statisticsobjdef oid => text stable pg_catalog_statistics_definition"
  ]

  private static let table = """
    pg_get_userbyid oid => name stable pg_catalog_get_userbyid
    acldefault char oid => aclitem[] stable pg_catalog_acldefault
    pg_catalog_records int4 any => text[] stable pg_catalog_records
    pg_table_is_visible oid => bool stable pg_catalog_table_is_visible
    pg_type_is_visible oid => bool stable pg_catalog_type_is_visible
    pg_function_is_visible oid => bool stable pg_catalog_function_is_visible
    pg_operator_is_visible oid => bool stable pg_catalog_operator_is_visible
    pg_collation_is_visible oid => bool stable pg_catalog_collation_is_visible
    oidvectortypes oidvector => text stable pg_catalog_vector_types
    pg_relation_is_publishable regclass => bool stable pg_catalog_is_publishable
    pg_get_expr pg_node_tree oid => text stable pg_catalog_get_expr
    pg_get_expr pg_node_tree oid bool => text stable pg_catalog_get_expr
    pg_get_indexdef oid => text stable pg_catalog_get_indexdef
    pg_get_indexdef oid int4 bool => text stable pg_catalog_get_indexdef
    pg_get_constraintdef oid => text stable pg_catalog_get_constraintdef
    pg_get_constraintdef oid bool => text stable pg_catalog_get_constraintdef
    pg_get_viewdef text => text stable pg_catalog_get_viewdef
    pg_get_viewdef text bool => text stable pg_catalog_get_viewdef
    pg_get_viewdef oid => text stable pg_catalog_get_viewdef
    pg_get_viewdef oid bool => text stable pg_catalog_get_viewdef
    pg_get_viewdef oid int4 => text stable pg_catalog_get_viewdef
    pg_get_partkeydef oid => text stable pg_catalog_get_partkeydef
    pg_get_partition_constraintdef oid => text stable pg_catalog_get_partition_constraintdef
    pg_get_replica_identity_index regclass => regclass stable pg_catalog_identity_index
    pg_get_ruledef oid => text stable pg_catalog_get_ruledef
    pg_get_ruledef oid bool => text stable pg_catalog_get_ruledef
    pg_get_triggerdef oid => text stable pg_catalog_get_triggerdef
    pg_get_triggerdef oid bool => text stable pg_catalog_get_triggerdef
    pg_get_statisticsobjdef_columns oid => text stable pg_catalog_statistics_keys
    pg_get_function_result oid => text stable pg_catalog_get_function_result
    pg_get_function_arguments oid => text stable pg_catalog_get_function_arguments
    pg_get_function_identity_arguments oid => text stable pg_catalog_get_function_identity
    pg_get_functiondef oid => text stable pg_catalog_get_functiondef
    pg_get_function_sqlbody oid => text stable pg_catalog_get_function_sqlbody
    pg_get_serial_sequence text text => text stable pg_catalog_get_serial_sequence
    obj_description oid name => text stable pg_catalog_obj_description
    obj_description oid => text stable pg_catalog_obj_description
    col_description oid int4 => text stable pg_catalog_col_description
    shobj_description oid name => text stable pg_catalog_obj_description
    pg_encoding_to_char int4 => name stable pg_catalog_encoding_to_char
    pg_char_to_encoding name => int4 stable pg_catalog_char_to_encoding
    pg_client_encoding => name stable pg_catalog_client_encoding
    getdatabaseencoding => name stable 'UTF8'
    pg_tablespace_location oid => text stable ''
    parse_ident text => text[] stable pg_catalog_parse_ident
    parse_ident text bool => text[] stable pg_catalog_parse_ident
    to_regclass text => regclass stable pg_catalog_to_regclass
    to_regtype text => regtype stable pg_catalog_to_regtype
    to_regnamespace text => regnamespace stable pg_catalog_to_regnamespace
    to_regrole text => regrole stable pg_catalog_to_regrole
    has_tablespace_privilege oid text => bool stable pg_catalog_has_tablespace
    has_language_privilege oid text => bool stable pg_catalog_has_language
    has_parameter_privilege text text => bool stable pg_catalog_has_parameter
    has_parameter_privilege name text text => bool stable pg_catalog_has_parameter
    has_parameter_privilege oid text text => bool stable pg_catalog_has_parameter
    row_security_active regclass => bool stable pg_catalog_row_security_active
    pg_reload_conf => bool volatile 1
    pg_is_other_temp_schema oid => bool stable pg_catalog_is_other_temp_schema
    pg_my_temp_schema => oid stable pg_catalog_my_temp_schema
    pg_index_column_has_property regclass int4 text => bool stable pg_catalog_index_column_has_property
    pg_postmaster_start_time => timestamptz stable pg_catalog_start_time
    pg_stat_get_numscans oid => int8 stable 0
    pg_stat_reset_single_table_counters oid => void volatile pg_stat_reset
    pg_stat_reset => void volatile pg_stat_reset
    pg_blocking_pids int4 => int4[] volatile pg_blocking_pids
    pg_stat_statements_reset => void volatile pg_stat_statements_reset
    pg_is_wal_replay_paused => bool volatile pg_raise('55000', 'recovery is not in progress')
    pg_get_function_arg_default oid int4 => text stable pg_catalog_get_argument_default
    """

}
