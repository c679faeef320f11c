import SQLTypes

/// `information_schema` and `mysql` as MySQL's dialect has them, with the columns of MariaDB 10.11.
package enum MySQLSchema {
  /// nil if there is none. Letter case does not count.
  package static func relation(schema: String, name: String) -> VirtualRelation? {
    relations[schema.lowercased() + "." + name.lowercased()]
  }

  /// The names of a database's relations, as SHOW TABLES lists them.
  package static func names(in schema: String) -> [String] {
    relations.values.filter { $0.schema == schema }.map { schema == "mysql" ? $0.name : $0.name.uppercased() }.sorted()
  }

  private static let marks: [Character?: SQLType] = ["#": .int8, "%": .float8, "@": .timestamptz.with(modifier: 0)]

  static let relations: [String: VirtualRelation] = lists.split(separator: "\n").reduce(into: [:]) { all, line in
    let words = line.split(separator: " ")
    let path = (words[0].contains(".") ? "" : "information_schema.") + words[0]
    let (schema, name) = (String(path.prefix { $0 != "." }), String(path.drop { $0 != "." }.dropFirst()))
    let names = words.dropFirst().map { String($0.prefix { marks[$0] == nil }) }
    let keepsCase = schema == "mysql" || ["innodb_trx", "innodb_lock_waits"].contains(name)
    let columns = zip(names, words.dropFirst()).map { name, word in
      // Names of databases and tables differ by their letter case.
      let isExact =
        name.lowercased().hasSuffix("table_name") || name.contains("schema")
        || ["Db", "db_name", "database_name"].contains(name)
      return VirtualRelation.Column(
        keepsCase ? name : name.uppercased(),
        marks[word.last] ?? .text.with(collation: isExact ? .binary : .folded))
    }
    var relation = VirtualRelation(schema: schema, name: name, oid: 0, columns: columns, content: .mysqlCatalog)
    if let place = names.firstIndex(of: "table_name") { relation.keys[place] = .name }
    all[path] = relation
  }

  /// A relation and its columns; `#` marks integers, `%` other numbers, and `@` times.
  private static let lists = """
    character_sets character_set_name default_collate_name description maxlen#
    check_constraints constraint_catalog constraint_schema table_name constraint_name level check_clause
    collation_character_set_applicability collation_name character_set_name full_collation_name id# is_default
    collations collation_name character_set_name id# is_default is_compiled sortlen#
    column_privileges grantee table_catalog table_schema table_name column_name privilege_type is_grantable
    columns table_catalog table_schema table_name column_name ordinal_position# column_default is_nullable data_type \
    character_maximum_length# character_octet_length# numeric_precision# numeric_scale# datetime_precision# \
    character_set_name collation_name column_type column_key extra privileges column_comment is_generated \
    generation_expression default_value
    engines engine support comment transactions xa savepoints
    events event_catalog event_schema event_name definer time_zone event_body event_definition event_type execute_at \
    interval_value interval_field sql_mode starts ends status on_completion created last_altered last_executed \
    event_comment originator# character_set_client collation_connection database_collation
    global_status variable_name variable_value
    global_variables variable_name variable_value
    innodb_lock_waits requesting_trx_id# requested_lock_id blocking_trx_id# blocking_lock_id
    innodb_trx trx_id# trx_state trx_started@ trx_requested_lock_id trx_wait_started@ trx_weight# \
    trx_mysql_thread_id# trx_query trx_operation_state trx_tables_in_use# trx_tables_locked# trx_lock_structs# \
    trx_lock_memory_bytes# trx_rows_locked# trx_rows_modified# trx_concurrency_tickets# trx_isolation_level \
    trx_unique_checks# trx_foreign_key_checks# trx_last_foreign_key_error trx_is_read_only# \
    trx_autocommit_non_locking#
    key_column_usage constraint_catalog constraint_schema constraint_name table_catalog table_schema table_name \
    column_name ordinal_position# position_in_unique_constraint# referenced_table_schema referenced_table_name \
    referenced_column_name
    parameters specific_catalog specific_schema specific_name ordinal_position# parameter_mode parameter_name \
    data_type character_maximum_length# character_octet_length# numeric_precision# numeric_scale# \
    datetime_precision# character_set_name collation_name dtd_identifier routine_type
    partitions table_catalog table_schema table_name partition_name subpartition_name partition_ordinal_position# \
    subpartition_ordinal_position# partition_method subpartition_method partition_expression subpartition_expression \
    partition_description table_rows# avg_row_length# data_length# max_data_length# index_length# data_free# \
    create_time update_time check_time checksum# partition_comment nodegroup tablespace_name
    processlist id# user host db command time# state info time_ms% stage# max_stage# progress% memory_used# \
    max_memory_used# examined_rows# query_id# info_binary tid#
    referential_constraints constraint_catalog constraint_schema constraint_name unique_constraint_catalog \
    unique_constraint_schema unique_constraint_name match_option update_rule delete_rule table_name \
    referenced_table_name
    routines specific_name routine_catalog routine_schema routine_name routine_type data_type \
    character_maximum_length# character_octet_length# numeric_precision# numeric_scale# datetime_precision# \
    character_set_name collation_name dtd_identifier routine_body routine_definition external_name external_language \
    parameter_style is_deterministic sql_data_access sql_path security_type created last_altered sql_mode \
    routine_comment definer character_set_client collation_connection database_collation
    schema_privileges grantee table_catalog table_schema privilege_type is_grantable
    schemata catalog_name schema_name default_character_set_name default_collation_name sql_path schema_comment
    session_status variable_name variable_value
    session_variables variable_name variable_value
    statistics table_catalog table_schema table_name non_unique# index_schema index_name seq_in_index# column_name \
    collation cardinality# sub_part# packed nullable index_type comment index_comment ignored
    system_variables variable_name session_value global_value global_value_origin default_value variable_scope \
    variable_type variable_comment numeric_min_value numeric_max_value numeric_block_size enum_value_list read_only \
    command_line_argument global_value_path
    table_constraints constraint_catalog constraint_schema constraint_name table_schema table_name constraint_type
    table_privileges grantee table_catalog table_schema table_name privilege_type is_grantable
    tables table_catalog table_schema table_name table_type engine version# row_format table_rows# avg_row_length# \
    data_length# max_data_length# index_length# data_free# auto_increment# create_time update_time check_time \
    table_collation checksum# create_options table_comment max_index_length# temporary
    triggers trigger_catalog trigger_schema trigger_name event_manipulation event_object_catalog event_object_schema \
    event_object_table action_order# action_condition action_statement action_orientation action_timing \
    action_reference_old_table action_reference_new_table action_reference_old_row action_reference_new_row created \
    sql_mode definer character_set_client collation_connection database_collation
    user_privileges grantee table_catalog privilege_type is_grantable
    user_variables variable_name variable_value variable_type character_set_name
    views table_catalog table_schema table_name view_definition check_option is_updatable definer security_type \
    character_set_client collation_connection algorithm
    mysql.columns_priv Host Db User Table_name Column_name Timestamp@ Column_priv
    mysql.db Host Db User Select_priv Insert_priv Update_priv Delete_priv Create_priv Drop_priv Grant_priv \
    References_priv Index_priv Alter_priv Create_tmp_table_priv Lock_tables_priv Create_view_priv Show_view_priv \
    Create_routine_priv Alter_routine_priv Execute_priv Event_priv Trigger_priv Delete_history_priv
    mysql.innodb_table_stats database_name table_name last_update@ n_rows# clustered_index_size# \
    sum_of_other_index_sizes#
    mysql.proc db name type specific_name language sql_data_access is_deterministic security_type param_list returns \
    body definer created@ modified@ sql_mode comment character_set_client collation_connection db_collation body_utf8 \
    aggregate
    mysql.procs_priv Host Db User Routine_name Routine_type Grantor Proc_priv Timestamp@
    mysql.roles_mapping Host User Role Admin_option
    mysql.table_stats db_name table_name cardinality#
    mysql.tables_priv Host Db User Table_name Grantor Timestamp@ Table_priv Column_priv
    mysql.time_zone_name Name Time_zone_id#
    mysql.user Host User Password Select_priv Insert_priv Update_priv Delete_priv Create_priv Drop_priv Reload_priv \
    Shutdown_priv Process_priv File_priv Grant_priv References_priv Index_priv Alter_priv Show_db_priv Super_priv \
    Create_tmp_table_priv Lock_tables_priv Execute_priv Repl_slave_priv Repl_client_priv Create_view_priv \
    Show_view_priv Create_routine_priv Alter_routine_priv Create_user_priv Event_priv Trigger_priv \
    Create_tablespace_priv Delete_history_priv ssl_type ssl_cipher x509_issuer x509_subject max_questions# \
    max_updates# max_connections# max_user_connections# plugin authentication_string password_expired is_role \
    default_role max_statement_time%
    \(empty)
    """

  /// They describe parts that Kunlog lacks, or that its variables show as turned off.
  private static let empty = """
    all_plugins plugin_name plugin_version plugin_status plugin_type plugin_type_version plugin_library \
    plugin_library_version plugin_author plugin_description plugin_license load_option plugin_maturity \
    plugin_auth_version
    client_statistics client total_connections# concurrent_connections# connected_time# busy_time% cpu_time% \
    bytes_received# bytes_sent# binlog_bytes_written# rows_read# rows_sent# rows_deleted# rows_inserted# \
    rows_updated# select_commands# update_commands# other_commands# commit_transactions# rollback_transactions# \
    denied_connections# lost_connections# access_denied# empty_queries# total_ssl_connections# \
    max_statement_time_exceeded#
    files file_id# file_name file_type tablespace_name table_catalog table_schema table_name logfile_group_name \
    logfile_group_number# engine fulltext_keys deleted_rows# update_count# free_extents# total_extents# extent_size# \
    initial_size# maximum_size# autoextend_size# creation_time last_update_time last_access_time recover_time# \
    transaction_counter# version# row_format table_rows# avg_row_length# data_length# max_data_length# index_length# \
    data_free# create_time update_time check_time checksum# status extra
    geometry_columns f_table_catalog f_table_schema f_table_name f_geometry_column g_table_catalog g_table_schema \
    g_table_name g_geometry_column storage_type# geometry_type# coord_dimension# max_ppr# srid#
    index_statistics table_schema table_name index_name rows_read#
    innodb_cmp page_size# compress_ops# compress_ops_ok# compress_time# uncompress_ops# uncompress_time#
    innodb_cmp_per_index database_name table_name index_name compress_ops# compress_ops_ok# compress_time# \
    uncompress_ops# uncompress_time#
    innodb_cmpmem page_size# buffer_pool_instance# pages_used# pages_free# relocation_ops# relocation_time#
    innodb_metrics name subsystem count# max_count# min_count# avg_count% count_reset# max_count_reset# \
    min_count_reset# avg_count_reset% time_enabled@ time_disabled@ time_elapsed# time_reset@ enabled# type comment
    key_caches key_cache_name segments# segment_number# full_size# block_size# used_blocks# unused_blocks# \
    dirty_blocks# read_requests# reads# write_requests# writes#
    optimizer_trace query trace missing_bytes_beyond_max_mem_size# insufficient_privileges#
    plugins plugin_name plugin_version plugin_status plugin_type plugin_type_version plugin_library \
    plugin_library_version plugin_author plugin_description plugin_license load_option plugin_maturity plugin_auth_version
    profiling query_id# seq# state duration% cpu_user% cpu_system% context_voluntary# context_involuntary# \
    block_ops_in# block_ops_out# messages_sent# messages_received# page_faults_major# page_faults_minor# swaps# \
    source_function source_file source_line#
    spatial_ref_sys srid# auth_name auth_srid# srtext
    table_statistics table_schema table_name rows_read# rows_changed# rows_changed_x_indexes#
    tablespaces tablespace_name engine tablespace_type logfile_group_name extent_size# autoextend_size# maximum_size# \
    nodegroup_id# tablespace_comment
    user_statistics user total_connections# concurrent_connections# connected_time# busy_time% cpu_time% \
    bytes_received# bytes_sent# binlog_bytes_written# rows_read# rows_sent# rows_deleted# rows_inserted# \
    rows_updated# select_commands# update_commands# other_commands# commit_transactions# rollback_transactions# \
    denied_connections# lost_connections# access_denied# empty_queries# total_ssl_connections# \
    max_statement_time_exceeded#
    mysql.func name ret# dl type
    mysql.general_log event_time@ user_host thread_id# server_id# command_type argument
    mysql.gtid_slave_pos domain_id# sub_id# server_id# seq_no#
    mysql.help_topic help_topic_id# name help_category_id# description example url
    mysql.plugin name dl
    mysql.proxies_priv Host User Proxied_host Proxied_user With_grant# Grantor Timestamp@
    mysql.servers Server_name Host Db Username Password Port# Socket Wrapper Owner
    mysql.slow_log start_time@ user_host query_time lock_time rows_sent# rows_examined# db last_insert_id# insert_id# \
    server_id# sql_text thread_id# rows_affected#
    """
}
