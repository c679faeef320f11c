/// The settings of PostgreSQL that Kunlog never reads, or only if they are set. Drivers, dumps and tuned applications set or show them.
///
/// An entry is `name=default`. A number is followed by `:minimum:maximum`, and an integer by `:unit` too, which may be empty.
/// A choice is followed by `|` and the other values.
enum UnusedSettings {
  static let all =
    definitions(planner + " " + others) { _ in } + definitions(ofSuperusers) { $0.isForSuperusers = true }
    + definitions(fixed) { $0.acceptsOnlyDefault = true } + definitions(shown) { $0.isReadOnly = true }
    + definitions(effective) { $0.summary = "" }

  private static let effective = """
    backslash_quote=safe_encoding|on|off lc_monetary=C lc_numeric=C lc_time=C plpgsql.check_asserts=on
    plpgsql.variable_conflict=error|use_variable|use_column quote_all_identifiers=off transform_null_equals=off
    xmloption=content|document plpgsql.extra_errors=none timezone_abbreviations=Default|Australia|India
    """

  private static let planner = """
    constraint_exclusion=partition|on|off
    cpu_index_tuple_cost=0.005:0: cpu_operator_cost=0.0025:0: cpu_tuple_cost=0.01:0:
    cursor_tuple_fraction=0.1:0:1 default_statistics_target=100:1:10000: effective_cache_size=4GB:1::8kB
    enable_async_append=on enable_bitmapscan=on enable_gathermerge=on enable_hashagg=on enable_hashjoin=on
    enable_incremental_sort=on enable_indexonlyscan=on enable_indexscan=on enable_material=on enable_memoize=on
    enable_mergejoin=on enable_nestloop=on enable_parallel_append=on enable_parallel_hash=on enable_partition_pruning=on
    enable_partitionwise_aggregate=off enable_partitionwise_join=off enable_seqscan=on enable_sort=on enable_tidscan=on
    force_parallel_mode=off|on|regress from_collapse_limit=8:1:: geqo=on geqo_effort=5:1:10: geqo_generations=0:0::
    geqo_pool_size=0:0:: geqo_seed=0:0:1 geqo_selection_bias=2:1.5:2 geqo_threshold=12:2:: hash_mem_multiplier=2:1:1000
    jit=off jit_above_cost=100000:-1: jit_expressions=on jit_inline_above_cost=500000:-1:
    jit_optimize_above_cost=500000:-1: jit_tuple_deforming=on join_collapse_limit=8:1::
    max_parallel_maintenance_workers=0:0:1024: max_parallel_workers=0:0:1024: max_parallel_workers_per_gather=0:0:1024:
    min_parallel_index_scan_size=512kB:0::8kB min_parallel_table_scan_size=8MB parallel_leader_participation=on
    parallel_setup_cost=1000:-1: parallel_tuple_cost=0.1:-1: plan_cache_mode=auto|force_generic_plan|force_custom_plan
    random_page_cost=4:0:
    recursive_worktable_factor=10:0.001:1e6 seq_page_cost=1:0:
    """

  private static let others = """
    backend_flush_after=0:0:256:8kB client_connection_check_interval=0:0::ms
    commit_siblings=5:0:1000: debug_pretty_print=on default_table_access_method=heap default_tablespace=
    default_toast_compression=pglz|lz4 effective_io_concurrency=1:0:1000: escape_string_warning=on
    gin_fuzzy_search_limit=0:0:: gin_pending_list_limit=4MB:64::kB lc_messages=C
    lo_compat_privileges=off log_statement_stats=off logical_decoding_work_mem=64MB:64::kB
    maintenance_io_concurrency=10:0:1000: maintenance_work_mem=64MB:1024::kB max_stack_depth=2MB:100::kB
    plpgsql.extra_warnings=none plpgsql.print_strict_params=off stats_fetch_consistency=none|cache|snapshot synchronize_seqscans=on
    tcp_keepalives_count=0:0:: tcp_keepalives_idle=0:0::s tcp_keepalives_interval=0:0::s tcp_user_timeout=0:0::ms
    temp_buffers=8MB:100::8kB temp_tablespaces= track_activities=on
    vacuum_cost_delay=0:0:100:ms vacuum_cost_limit=200:1:10000:
    vacuum_cost_page_dirty=20:0:10000: vacuum_cost_page_hit=1:0:10000: vacuum_cost_page_miss=2:0:10000:
    vacuum_failsafe_age=1600000000:0:: vacuum_freeze_min_age=50000000:0:: vacuum_freeze_table_age=150000000:0::
    vacuum_multixact_failsafe_age=1600000000:0:: vacuum_multixact_freeze_min_age=5000000:0::
    vacuum_multixact_freeze_table_age=150000000:0:: wal_skip_threshold=2MB:0::kB xmlbinary=base64|hex
    """

  private static let ofSuperusers = """
    commit_delay=0:0:100000: compute_query_id=auto|regress|on|off log_error_verbosity=default|terse|verbose
    track_counts=on update_process_title=on wal_compression=off|on|pglz|lz4|zstd wal_init_zero=on wal_recycle=on
    """

  /// Another value would ask for a behaviour or a log that Kunlog does not have.
  private static let fixed = """
    allow_in_place_tablespaces=off allow_system_table_mods=off array_nulls=on debug_print_parse=off debug_print_plan=off
    debug_print_rewritten=off exit_on_error=off ignore_checksum_failure=off local_preload_libraries= log_duration=off
    log_executor_stats=off log_lock_waits=off log_min_duration_sample=-1:-1::ms log_parser_stats=off log_planner_stats=off
    log_replication_commands=off log_statement=none|ddl|mod|all log_temp_files=-1:-1::kB
    password_encryption=scram-sha-256|md5 session_preload_libraries= temp_file_limit=-1:-1::kB trace_notify=off
    trace_sort=off track_functions=none|pl|all track_io_timing=off track_wal_io_timing=off zero_damaged_pages=off
    default_with_oids=off
    """

  private static let shown = """
    archive_command= archive_mode=off autovacuum=on bonjour=off cluster_name= db_user_namespace=off debug_assertions=off
    fsync=on hot_standby_feedback=off log_timezone=UTC logging_collector=off max_function_args=100:0::
    max_prepared_transactions=0:0:: primary_conninfo= primary_slot_name= restore_command= shared_preload_libraries=
    ssl_library=OpenSSL synchronous_standby_names= track_commit_timestamp=off unix_socket_directories= wal_log_hints=off
    """

  private static func definitions(_ text: String, _ adjust: (inout SettingDefinition) -> Void) -> [SettingDefinition] {
    text.split(whereSeparator: \.isWhitespace).map { entry in
      let words = entry.split(omittingEmptySubsequences: false) { "=:|".contains($0) }.map(String.init)
      let values = Array(words.dropFirst())
      var definition = SettingDefinition(
        name: words[0], kind: entry.contains("|") ? .choice(values) : kind(values), standard: values[0],
        summary: "Has no effect in Kunlog.")
      adjust(&definition)
      return definition
    }
  }

  private static func kind(_ values: [String]) -> SettingDefinition.Kind {
    switch values.count {
    case 1: ["on", "off"].contains(values[0]) ? .boolean : .text
    case 3: .real(minimum: Double(values[1]) ?? 0, maximum: Double(values[2]) ?? 1e300)
    default:
      .integer(
        minimum: Int64(values[1]) ?? 0, maximum: Int64(values[2]) ?? Int64(Int32.max),
        unit: SettingDefinition.Unit(rawValue: values[3]) ?? .none)
    }
  }
}
