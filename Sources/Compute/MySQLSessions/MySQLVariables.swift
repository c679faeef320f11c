import Execution
import LocalSQL
import MySQLValues
import MySQLWire
import SQLPlanner
import SQLTree
import SQLTypes
import SessionModel

/// What a session of MySQL's dialect remembers between statements: system variables, user variables, and the results of
/// functions such as LAST_INSERT_ID().
package struct MySQLVariables: Sendable {
  /// `@name`, `@@name` and `name()`, where they differ from the defaults.
  var values: [ExactText: MySQLValue] = [:]
  package var database: String?
  var lastInsertID: Int64 = 0
  var foundRows = 0
  var rowCount = 0

  // What follows from system variables.
  package var mode: MySQLMode = [.strict, .noZeroDate, .errorForDivisionByZero]
  private(set) var isAutocommit = true
  private(set) var refusesUnsafeUpdates = false
  /// For queries without a LIMIT.
  private(set) var selectLimit: Int?
  /// `max_join_size`, unless `sql_big_selects` is on.
  private(set) var joinLimit: Double?
  /// `wait_timeout`, if it is below its default.
  private(set) var idleSeconds: Int?
  /// `timestamp`, in microseconds since 2000.
  private(set) var fixedTime: Int64?
  private(set) var clientEncoding = ClientEncoding.utf8
  private(set) var resultEncoding = ClientEncoding.utf8
  private(set) var resultCollation = MySQLCollation.standard
  /// Whether `character_set_connection` can change the characters or bytes of a client's literal.
  private(set) var convertsLiterals = false

  func value(_ name: String) -> MySQLValue? {
    switch name {
    case "last_insert_id()", "@@last_insert_id", "@@identity":
      return MySQLValue(StoredValue(unsigned: UInt64(bitPattern: lastInsertID)), .int8)
    case "found_rows()": return .integer(foundRows)
    case "row_count()": return .integer(rowCount)
    case "database()", "schema()": return .text(database)
    case "version()": return .text(Greeting.version)
    case _ where name.hasPrefix("unset @"): return .integer(values[String(name.dropFirst(6))] == nil ? 1 : 0)
    case "@@global.max_connections", "@@global.port", "@@global.require_secure_transport":
      return value("@@" + name.dropFirst(9))
    case _ where name.hasPrefix("@@global."): return Self.defaults[Self.canonical(name.dropFirst(9))]
    case _ where name.hasPrefix("@@"):
      return values["@@" + Self.canonical(name.dropFirst(2))] ?? Self.defaults[Self.canonical(name.dropFirst(2))]
    default: return values[name] ?? (name.hasPrefix("@") ? .null : nil)
    }
  }

  package func text(_ variable: String) -> String { value("@@" + variable)?.text() ?? "" }
  func seconds(_ variable: String) -> Int { min(max(Int(text(variable)) ?? 0, 1), 2_000_000) }

  var recordsNotes: Bool { text("sql_notes") == "1" && !text("note_verbosity").isEmpty }

  var planSettings: MySQLSettings {
    func number(_ name: String) -> Int { max(0, Int(value("@@" + name)?.integer() ?? 0)) }
    var settings = MySQLSettings()
    let (collation, limit) = (try? MySQLCollation.named(text("collation_connection")), number("group_concat_max_len"))
    settings.collation = collation == .standard ? nil : collation?.number
    settings.groupConcatLimit = limit < number("global.group_concat_max_len") ? max(4, limit) : nil
    settings.regexFlags = RegexFlags(setting: text("default_regex_flags")) ?? []
    settings.quotientDigits = min(38, number("div_precision_increment"))
    (settings.weekMode, settings.isAutoNull) = (min(7, number("default_week_format")), number("sql_auto_is_null") != 0)
    settings.roundsTimes = mode.contains(.roundsTimes)
    return settings
  }

  /// The rows of SHOW VARIABLES.
  package func shown(isGlobal: Bool) -> [[String]] {
    (Array(Self.defaults.keys) + Self.synonyms.keys).sorted().map { [$0, shown(isGlobal ? "global." + $0 : $0)] }
  }

  func shown(_ variable: String) -> String {
    guard let value = value("@@" + variable), value.type == .bool else { return text(variable) }
    return value.integer() == 0 ? "OFF" : "ON"
  }

  /// The rows of `global_variables`, `session_variables`, `system_variables` or `user_variables`.
  func rows(of view: String, _ context: ConversionContext) -> [[String: StoredValue]] {
    if view == "user_variables" { return userRows(context) }
    return shown(isGlobal: view == "global_variables").map { entry in
      let (name, global) = (Self.canonical(entry[0][...]), StoredValue.text(shown("global." + entry[0])))
      let (isFixed, type) = (Self.fixed[name] != nil, Self.defaults[name]?.type)
      return [
        "variable_name": .text(entry[0].uppercased()), "variable_value": .text(entry[1]),
        "session_value": .text(entry[1]),
        "global_value": global, "default_value": global, "variable_scope": .text(isFixed ? "GLOBAL" : "SESSION"),
        "variable_type": .text(type == .bool ? "BOOLEAN" : type == .int8 ? "BIGINT" : "VARCHAR"),
        "read_only": .text(isFixed ? "YES" : "NO"),
      ]
    }
  }

  private func userRows(_ context: ConversionContext) -> [[String: StoredValue]] {
    let own = values.filter { $0.key.text.hasPrefix("@") && !$0.key.text.hasPrefix("@@") }
    return own.sorted { $0.key < $1.key }.map { name, value in
      let type =
        switch MySQLValue.Kind(value.type) {
        case .integer: "INT"
        case .decimal: "DECIMAL"
        case let kind: kind.isNumber ? "DOUBLE" : "VARCHAR"
        }
      return [
        "variable_name": .text(String(name.text.dropFirst())), "variable_type": .text(type),
        "variable_value": value.value.isNull ? .null : .text(value.text(context)),
        "character_set_name": .text(value.type == .bytea ? "binary" : "utf8mb4"),
      ]
    }
  }

  /// Sets a system variable; nil is its default.
  mutating func set(_ written: Substring, to given: MySQLValue?, _ context: ConversionContext) throws(SQLError) {
    let name = Self.canonical(written)
    guard let standard = Self.defaults[name] else { throw SQLError(mysql: 1193, "Unknown system variable '\(name)'") }
    if Self.restatable[name] != nil {
      let wanted = (given ?? standard).text().lowercased()
      if wanted == standard.text() || wanted == shown(name).lowercased() { return }
    }
    guard Self.fixed[name] == nil else { throw SQLError(mysql: 1238, "Variable '\(name)' is a read only variable") }
    var value = given ?? standard
    let text = value.text()
    let refusal = SQLError(
      mysql: 1231, "Variable '\(name)' can't be set to the value of '\(value.value.isNull ? "NULL" : text)'")
    switch name {
    case _ where standard.type == .bool:
      guard let place = ["0", "1", "off", "on", "false", "true"].firstIndex(of: text.lowercased()) else {
        throw refusal
      }
      value = MySQLValue(.boolean(place % 2 == 1), .bool)
      if name == "event_scheduler", place % 2 == 0 {
        throw SQLError(.featureNotSupported, "The scheduler is always on. Disable its events instead")
      }
      if name == "sql_big_selects" { joinLimit = place % 2 == 1 ? nil : self.value("@@max_join_size")?.double() }
      if name == "autocommit" { isAutocommit = place % 2 == 1 }
      if name == "sql_safe_updates" { refusesUnsafeUpdates = place % 2 == 1 }
    case _ where standard.type == .int8:
      guard MySQLValue.Kind(value.type).isNumber else {
        throw SQLError(mysql: 1232, "Incorrect argument type to variable '\(name)'")
      }
      if name == "timestamp" {
        guard value.double() < 1e10 else { throw refusal }
        fixedTime =
          value.double() > 0 ? Int64((value.double() * 1e6).rounded()) - CivilCalendar.unixEpochMicroseconds : nil
      }
      if name == "max_join_size" {
        joinLimit = value.double() < standard.double() ? max(1, value.double()) : nil
        values["@@sql_big_selects"] = MySQLValue(.boolean(joinLimit == nil), .bool)
      }
      if name == "wait_timeout" {
        idleSeconds = value.double() < standard.double() ? max(1, Int(value.integer())) : nil
      }
      if name == "sql_select_limit" { selectLimit = value.integer() == .max ? nil : max(0, Int(value.integer())) }
    case "sql_mode":
      let names = Set(
        text.uppercased().split(separator: ",").flatMap { [String($0)] + (Self.combinedModes[String($0)] ?? []) })
      let known = Self.modes.filter { names.contains($0.key) }
      guard known.count == names.count else { throw refusal }
      mode = known.reduce(mode.intersection([.foundRows, .latin1Client])) { $0.union($1.value) }
      if !names.contains("NO_ZERO_IN_DATE") { mode.insert(.zeroInDate) }
      value = .text(known.map(\.key).joined(separator: ","))
    case "default_regex_flags":
      guard !value.value.isNull, let flags = RegexFlags(setting: text) else { throw refusal }
      value = .text(flags.setting)
    case "tx_isolation":
      guard ["READ-UNCOMMITTED", "READ-COMMITTED", "REPEATABLE-READ", "SERIALIZABLE"].contains(text.uppercased()) else {
        throw refusal
      }
      value = .text(text.uppercased())
    case "time_zone":
      guard text.first?.isNumber != true, context.zone(mysqlName: text) != nil else {
        throw SQLError(mysql: 1298, "Unknown or incorrect time zone: '\(text)'")
      }
    case "character_set_client":
      let collation = try MySQLCollation.of(characterSet: text)
      (clientEncoding, value) = (ClientEncoding(collation), .text(collation.characterSet))
      mode = clientEncoding.isConverted ? mode.union(.latin1Client) : mode.subtracting(.latin1Client)
    case "collation_connection", "character_set_connection":
      // Dumps name the collation of each view and program, even one that Kunlog lacks.
      let collation: MySQLCollation? = try? name == "collation_connection" ? .named(text) : .of(characterSet: text)
      guard let collation else { break }
      values["@@collation_connection"] = .text(collation.name)
      values["@@character_set_connection"] = .text(collation.characterSet)
      value = values["@@" + name] ?? value
    case "collation_server", "character_set_server":
      let collation: MySQLCollation = try name == "collation_server" ? .named(text) : .of(characterSet: text)
      values["@@collation_server"] = .text(collation.name)
      values["@@character_set_server"] = .text(collation.characterSet)
      return
    case "character_set_results":
      resultCollation = value.value.isNull || text == "binary" ? .standard : try .of(characterSet: text)
      resultEncoding = ClientEncoding(resultCollation)
    default: break
    }
    values["@@" + name] = value
    let client = Repertoire(characterSet: self.text("character_set_client"))
    let connection = Repertoire(characterSet: self.text("character_set_connection"))
    convertsLiterals = client != connection && (client, connection) != (.utf8mb3, .unicode)
  }

  private static let synonyms = [
    "transaction_isolation": "tx_isolation", "transaction_read_only": "tx_read_only",
    "storage_engine": "default_storage_engine", "kunlog.as_of": "kunlog_as_of",
    "kunlog.max_staleness": "kunlog_max_staleness", "kunlog.access_path": "kunlog_access_path",
    "kunlog.skipped_rule": "kunlog_skipped_rule",
  ]
  private static func canonical(_ name: Substring) -> String { synonyms[String(name)] ?? String(name) }

  /// In the order in which they are shown.
  private static let modes: KeyValuePairs<String, MySQLMode> = [
    "REAL_AS_FLOAT": .realAsFloat, "PIPES_AS_CONCAT": .pipesAsConcat, "ANSI_QUOTES": .ansiQuotes, "IGNORE_SPACE": [],
    "ONLY_FULL_GROUP_BY": .onlyFullGroupBy, "NO_UNSIGNED_SUBTRACTION": .noUnsignedSubtraction,
    "NO_DIR_IN_CREATE": [], "MYSQL323": [], "MYSQL40": [], "ANSI": [], "NO_AUTO_VALUE_ON_ZERO": .noAutoValueOnZero,
    "NO_BACKSLASH_ESCAPES": .noBackslashEscapes, "STRICT_TRANS_TABLES": .strict, "STRICT_ALL_TABLES": .strict,
    "NO_ZERO_IN_DATE": [], "NO_ZERO_DATE": .noZeroDate, "ALLOW_INVALID_DATES": .allowInvalidDates,
    "ERROR_FOR_DIVISION_BY_ZERO": .errorForDivisionByZero,
    "TRADITIONAL": [], "NO_AUTO_CREATE_USER": [], "HIGH_NOT_PRECEDENCE": .highNotPrecedence,
    "NO_ENGINE_SUBSTITUTION": [],
    "SIMULTANEOUS_ASSIGNMENT": .simultaneousAssignment, "TIME_ROUND_FRACTIONAL": .roundsTimes,
  ]
  private static let combinedModes = [
    "ANSI": ["REAL_AS_FLOAT", "PIPES_AS_CONCAT", "ANSI_QUOTES", "IGNORE_SPACE"],
    "MYSQL323": ["HIGH_NOT_PRECEDENCE"], "MYSQL40": ["HIGH_NOT_PRECEDENCE"],
    "TRADITIONAL": [
      "STRICT_TRANS_TABLES", "STRICT_ALL_TABLES", "NO_ZERO_IN_DATE", "NO_ZERO_DATE", "ERROR_FOR_DIVISION_BY_ZERO",
      "NO_AUTO_CREATE_USER", "NO_ENGINE_SUBSTITUTION",
    ],
  ]

  /// The fixed variables that MySQL's sessions can set. Here they accept only the value that they have.
  private static let restatable = table(
    """
    auto_increment_increment=1 auto_increment_offset=1 character_set_filesystem=binary
    check_constraint_checks=ON completion_type=NO_CHAIN
    explicit_defaults_for_timestamp=ON idle_readonly_transaction_timeout=0
    idle_transaction_timeout=0 idle_write_transaction_timeout=0 innodb_snapshot_isolation=OFF lc_time_names=en_US
    log_queries_not_using_indexes=OFF old=OFF old_mode=UTF8_IS_UTF8MB3 old_passwords=OFF profiling=OFF slow_query_log=OFF sql_if_exists=OFF
    standard_compliant_cte=ON wsrep_on=OFF gtid_domain_id=0 log_slow_query=OFF optimizer_trace=enabled=off skip_replication=OFF
    """)

  /// They tune parts of MariaDB that Kunlog does not have.
  private static let tuning = """
    aria_repair_threads=1 aria_sort_buffer_size=268434432 aria_stats_method=nulls_unequal binlog_annotate_row_events=ON
    binlog_direct_non_transactional_updates=OFF binlog_row_image=FULL bulk_insert_buffer_size=8388608
    deadlock_search_depth_long=15 deadlock_search_depth_short=4 deadlock_timeout_long=50000000
    deadlock_timeout_short=10000 eq_range_index_dive_limit=200 expensive_subquery_limit=100 histogram_size=254
    histogram_type=DOUBLE_PREC_HB innodb_table_locks=ON in_predicate_conversion_threshold=1000 join_buffer_size=262144
    join_buffer_space_limit=2097152 join_cache_level=2 log_slow_rate_limit=1 log_slow_verbosity= log_warnings=2
    low_priority_updates=OFF max_heap_table_size=16777216 max_length_for_sort_data=1024 max_rowid_filter_size=131072
    max_seeks_for_key=4294967295 max_sort_length=1024 max_tmp_tables=32 min_examined_row_limit=0 mrr_buffer_size=262144
    myisam_repair_threads=1 myisam_sort_buffer_size=134216704 myisam_stats_method=NULLS_UNEQUAL net_retry_count=10
    optimizer_extra_pruning_depth=8 optimizer_join_limit_pref_ratio=0 optimizer_max_sel_args=16000
    optimizer_max_sel_arg_weight=32000 optimizer_prune_level=2 optimizer_search_depth=62
    optimizer_selectivity_sampling_limit=100 optimizer_use_condition_selectivity=4 preload_buffer_size=32768
    profiling_history_size=15 progress_report_time=5 query_alloc_block_size=32768 query_cache_strip_comments=OFF
    query_cache_wlock_invalidate=OFF query_prealloc_size=32768 range_alloc_block_size=4096 read_buffer_size=131072
    read_rnd_buffer_size=262144 rowid_merge_buff_size=8388608 sort_buffer_size=2097152 sql_buffer_result=OFF
    sql_log_off=OFF tmp_memory_table_size=16777216 tmp_table_size=16777216 transaction_alloc_block_size=8192
    transaction_prealloc_size=4096 use_stat_tables=PREFERABLY_FOR_QUERIES
    """

  private static let fixed = table(
    """
    character_set_database=utf8mb4 character_set_system=utf8mb3 collation_database=utf8mb4_general_ci
    error_count=0 ft_min_word_len=3 have_query_cache=NO have_ssl=YES
    hostname=kunlog in_transaction=0 init_connect= license= local_infile=ON log_bin=OFF lower_case_file_system=OFF
    lower_case_table_names=0 max_allowed_packet=\(PacketStream.maximumMessageBytes) max_connections=0 max_prepared_stmt_count=\(MySQLBackend.maximumPrepared)
    net_buffer_length=16384 performance_schema=OFF port=0 protocol_version=10 query_cache_size=0 read_only=OFF server_id=1 socket=
    system_time_zone=UTC version=\(Greeting.version) version_comment=Kunlog version_compile_os=Linux warning_count=0
    have_profiling=NO innodb_stats_persistent=ON innodb_stats_persistent_sample_pages=0 innodb_stats_transient_sample_pages=0
    long_query_time=10 max_error_count=\(ValueWarnings.maximumKept) binlog_format=ROW innodb_autoinc_lock_mode=2 innodb_page_size=16384 innodb_ft_min_token_size=3 innodb_file_per_table=ON
    general_log=OFF have_dynamic_loading=NO have_geometry=NO have_openssl=YES have_rtree_keys=NO have_symlink=NO
    innodb_buffer_pool_size=0 innodb_deadlock_detect=ON innodb_default_row_format=dynamic innodb_doublewrite=OFF
    innodb_flush_log_at_trx_commit=1 innodb_force_primary_key=OFF innodb_force_recovery=0 innodb_read_only=OFF
    innodb_stats_auto_recalc=ON innodb_stats_on_metadata=OFF key_buffer_size=0 log_slave_updates=OFF max_user_connections=0
    query_cache_limit=0 skip_grant_tables=OFF skip_name_resolve=ON skip_networking=OFF sync_binlog=0 table_definition_cache=0
    table_open_cache=0 thread_cache_size=0 userstat=OFF
    basedir= datadir= tmpdir= plugin_dir= pid_file= character_sets_dir= log_error= general_log_file= slow_query_log_file=
    log_output=NONE log_slow_query_time=10 log_bin_basename= log_bin_index= relay_log= report_host= expire_logs_days=0
    binlog_expire_logs_seconds=0 binlog_cache_size=0 binlog_stmt_cache_size=0 binlog_checksum=NONE max_binlog_size=0
    gtid_binlog_pos= gtid_binlog_state= gtid_current_pos= gtid_slave_pos= gtid_strict_mode=OFF slave_parallel_threads=0
    rpl_semi_sync_master_enabled=OFF rpl_semi_sync_slave_enabled=OFF wsrep_provider=none wsrep_cluster_address=
    innodb_adaptive_hash_index=OFF innodb_log_buffer_size=0 innodb_log_file_size=0 innodb_encrypt_tables=OFF
    innodb_print_all_deadlocks=OFF innodb_rollback_on_timeout=OFF aria_pagecache_buffer_size=0 host_cache_size=0
    connect_timeout=60 require_secure_transport=OFF secure_auth=ON skip_show_database=OFF default_password_lifetime=0
    date_format=%Y-%m-%d time_format=%H:%i:%s large_files_support=ON large_pages=OFF thread_handling=pool-of-threads
    """
  ).merging(restatable) { first, _ in first }
    .merging(["datetime_format": .text("%Y-%m-%d %H:%i:%s"), "ft_boolean_syntax": .text(#"+ -><()~*:""&|"#)]) {
      first, _ in first
    }

  /// docs/reference/mysql.md says which of them have an effect. Clients set the others as a matter of course.
  private static let defaults = table(
    """
    event_scheduler=ON log_bin_trust_function_creators=ON max_sp_recursion_depth=255 sql_safe_updates=OFF max_join_size=9223372036854775807
    autocommit=ON big_tables=OFF character_set_client=utf8mb4 character_set_connection=utf8mb4 character_set_results=utf8mb4
    collation_connection=utf8mb4_general_ci default_storage_engine=InnoDB foreign_key_checks=ON group_concat_max_len=1048576
    innodb_lock_wait_timeout=50 innodb_strict_mode=ON interactive_timeout=28800 lc_messages=en_US lock_wait_timeout=86400
    max_statement_time=0 net_read_timeout=30 net_write_timeout=60 note_verbosity=basic optimizer_switch= query_cache_type=OFF
    session_track_schema=ON session_track_state_change=OFF session_track_system_variables=* sql_auto_is_null=OFF sql_big_selects=ON
    sql_log_bin=ON sql_notes=ON sql_quote_show_create=ON sql_select_limit=9223372036854775807 sql_warnings=OFF time_zone=SYSTEM
    sql_mode=STRICT_TRANS_TABLES,NO_ZERO_IN_DATE,NO_ZERO_DATE,ERROR_FOR_DIVISION_BY_ZERO,NO_ENGINE_SUBSTITUTION
    tx_isolation=REPEATABLE-READ tx_read_only=OFF timestamp=0 unique_checks=ON wait_timeout=28800 kunlog_as_of= kunlog_max_staleness=
    character_set_server=utf8mb4 collation_server=utf8mb4_general_ci default_week_format=0 div_precision_increment=4
    default_regex_flags= kunlog_access_path= kunlog_skipped_rule= \(tuning)
    """
  ).merging(fixed) { first, _ in first }

  private static func table(_ text: String) -> [String: MySQLValue] {
    text.split(whereSeparator: \.isWhitespace).reduce(into: [:]) { all, entry in
      let parts = entry.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
      all[parts[0]] =
        parts[1] == "ON" || parts[1] == "OFF"
        ? MySQLValue(.boolean(parts[1] == "ON"), .bool) : Int(parts[1]).map { .integer($0) } ?? .text(parts[1])
    }
  }
}
