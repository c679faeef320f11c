import SQLTypes

/// `information_schema` and `mysql` as MySQL's dialect has them, with the columns of MariaDB 10.11.
enum MySQLSchema {
  static func relation(schema: String, name: String) -> VirtualRelation? {
    relations[schema.lowercased() + "." + name.lowercased()]
  }

  static let relations: [String: VirtualRelation] = lists.split(separator: "\n").reduce(into: [:]) { all, line in
    let words = line.split(separator: " ")
    let path = (words[0].contains(".") ? "" : "information_schema.") + words[0]
    let (schema, name) = (String(path.prefix { $0 != "." }), String(path.drop { $0 != "." }.dropFirst()))
    let names = words.dropFirst().map { String($0.prefix { $0 != "#" }) }
    let columns = zip(names, words.dropFirst()).map { name, word in
      // Names of databases and tables differ by their letter case.
      let isExact = name.hasSuffix("table_name") || name.contains("schema")
      return VirtualRelation.Column(
        schema == "mysql" ? name : name.uppercased(),
        word.last == "#" ? .int8 : .text.with(collation: isExact ? .binary : .folded))
    }
    var relation = VirtualRelation(schema: schema, name: name, oid: 0, columns: columns, content: .mysqlCatalog)
    if let place = names.firstIndex(of: "table_name") { relation.keys[place] = .name }
    all[path] = relation
  }

  /// A relation and its columns; `#` marks numbers.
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
    files file_id# file_name file_type tablespace_name table_catalog table_schema table_name logfile_group_name \
    logfile_group_number# engine fulltext_keys deleted_rows# update_count# free_extents# total_extents# extent_size# \
    initial_size# maximum_size# autoextend_size# creation_time last_update_time last_access_time recover_time# \
    transaction_counter# version# row_format table_rows# avg_row_length# data_length# max_data_length# index_length# \
    data_free# create_time update_time check_time checksum# status extra
    global_status variable_name variable_value
    global_variables variable_name variable_value
    innodb_cmp page_size# compress_ops# compress_ops_ok# compress_time# uncompress_ops# uncompress_time#
    innodb_cmpmem page_size# buffer_pool_instance# pages_used# pages_free# relocation_ops# relocation_time#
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
    plugins plugin_name plugin_version plugin_status plugin_type plugin_type_version plugin_library \
    plugin_library_version plugin_author plugin_description plugin_license load_option plugin_maturity plugin_auth_version
    processlist id# user host db command time# state info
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
    tables table_catalog table_schema table_name table_type engine version# row_format table_rows# avg_row_length# \
    data_length# max_data_length# index_length# data_free# auto_increment# create_time update_time check_time \
    table_collation checksum# create_options table_comment max_index_length# temporary
    table_constraints constraint_catalog constraint_schema constraint_name table_schema table_name constraint_type
    table_privileges grantee table_catalog table_schema table_name privilege_type is_grantable
    triggers trigger_catalog trigger_schema trigger_name event_manipulation event_object_catalog event_object_schema \
    event_object_table action_order# action_condition action_statement action_orientation action_timing \
    action_reference_old_table action_reference_new_table action_reference_old_row action_reference_new_row created \
    sql_mode definer character_set_client collation_connection database_collation
    user_privileges grantee table_catalog privilege_type is_grantable
    views table_catalog table_schema table_name view_definition check_option is_updatable definer security_type \
    character_set_client collation_connection algorithm
    mysql.user Host User Password Super_priv Create_user_priv max_user_connections# plugin authentication_string \
    is_role
    """
}
