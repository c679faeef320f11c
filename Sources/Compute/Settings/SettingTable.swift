import Metadata
import SQLOptimizer
import SQLTypes

/// All session settings: those that affect Kunlog, and those of PostgreSQL that drivers and dumps set but that have no
/// effect here.
package enum SettingTable {
  /// By lower-case name.
  package static let definitions: [String: SettingDefinition] = Dictionary(
    (used + UnusedSettings.all).map { ($0.name.lowercased(), $0) }, uniquingKeysWith: { first, _ in first })

  /// The names in the order of SHOW ALL.
  package static let names: [String] = definitions.keys.sorted()

  /// Settings that clients are told at the start and after each change (GUC_REPORT in PostgreSQL 15).
  package static let reportedNames = reported.map(\.name)

  /// The defaults by lower-case name. Each SET copies those of the used settings, so the others are kept apart.
  static let usedDefaults = defaults(used)
  package static let unusedDefaults = defaults(UnusedSettings.all)

  private static func defaults(_ settings: [SettingDefinition]) -> [ExactText: String] {
    Dictionary(uniqueKeysWithValues: settings.map { (ExactText($0.name.lowercased()), $0.standard) })
  }

  private static let used: [SettingDefinition] =
    reported + effective + search + planner + AuditRules.settings + accepted + shown

  private static let search = SearchSettings.defaults.enumerated().map {
    SettingDefinition(
      name: $1.name, kind: $0 == 0 ? .searchConfiguration : .real(minimum: 0, maximum: 1), standard: $1.value)
  }

  static let planner =
    Rule.allCases.map {
      SettingDefinition(name: $0.settingName, kind: .boolean, standard: "on", summary: $0.summary)
    } + [
      SettingDefinition(
        name: PostgreSQLVersion.settingName, kind: .choice(PostgreSQLVersion.allCases.map { "\($0.rawValue)" }),
        standard: "15", summary: "The version of PostgreSQL that Kunlog reports, and whose system catalogs it shows."),
      SettingDefinition(
        name: ICUVersions.settingName, kind: .boolean, standard: "off",
        summary: "With ALTER SYSTEM: lets nodes run with different versions of ICU."),
      SettingDefinition(
        name: PathPlanner.forcedPathSetting, kind: .integer(minimum: 0, maximum: 1000, unit: .none), standard: "0",
        summary: "For tests: makes each SELECT take its n-th access path instead of the best."),
      SettingDefinition(
        name: Optimizer.skippedRuleSetting, kind: .choice(["off"] + Optimizer.ruleNames), standard: "off",
        summary: "For tests: makes the optimizer leave out one rule."),
    ]

  static let isolationLevels = ["serializable", "repeatable read", "read committed", "read uncommitted"]
  private static let messageLevels = [
    "debug5", "debug4", "debug3", "debug2", "debug1", "log", "notice", "warning", "error",
  ]
  private static let noLimit = Int64(Int32.max)
  private static let count = SettingDefinition.Kind.integer(minimum: 0, maximum: noLimit, unit: .none)

  private static let reported = [
    SettingDefinition(name: "application_name", kind: .text, standard: "", summary: "Sets the application name."),
    SettingDefinition(name: "client_encoding", kind: .clientEncoding, standard: "UTF8"),
    SettingDefinition(name: "DateStyle", kind: .dateStyle, standard: "ISO, MDY"),
    SettingDefinition(name: "default_transaction_read_only", kind: .boolean, standard: "off"),
    SettingDefinition(name: "in_hot_standby", kind: .boolean, standard: "off", isReadOnly: true),
    SettingDefinition(name: "integer_datetimes", kind: .boolean, standard: "on", isReadOnly: true),
    SettingDefinition(
      name: "IntervalStyle", kind: .choice(["postgres", "postgres_verbose", "sql_standard", "iso_8601"]),
      standard: "postgres"),
    SettingDefinition(name: "is_superuser", kind: .boolean, standard: "off", isReadOnly: true),
    SettingDefinition(name: "server_encoding", kind: .text, standard: "UTF8", isReadOnly: true),
    SettingDefinition(
      name: "server_version", kind: .text, standard: PostgreSQLVersion.v15.text, isReadOnly: true),
    SettingDefinition(name: "session_authorization", kind: .text, standard: "", isReadOnly: true),
    SettingDefinition(name: "standard_conforming_strings", kind: .boolean, standard: "on"),
    SettingDefinition(name: "TimeZone", kind: .timeZone, standard: "UTC"),
  ]

  private static let effective = [
    SettingDefinition(
      name: "client_min_messages", kind: .choice(messageLevels), standard: "notice",
      summary: "Messages below this level are not sent."),
    SettingDefinition(
      name: "deadlock_timeout", kind: .integer(minimum: 1, maximum: noLimit, unit: .milliseconds), standard: "40ms",
      isForSuperusers: true, summary: "How long a wait for a row lasts before other shards are asked for a deadlock."),
    SettingDefinition(
      name: "default_transaction_isolation", kind: .choice(isolationLevels), standard: "read committed"),
    SettingDefinition(
      name: "idle_in_transaction_session_timeout",
      kind: .integer(minimum: 0, maximum: noLimit, unit: .milliseconds), standard: "0",
      summary: "Longest silence of a client within a transaction; 0: no limit."),
    SettingDefinition(
      name: "idle_session_timeout", kind: .integer(minimum: 0, maximum: noLimit, unit: .milliseconds), standard: "0",
      summary: "Longest silence of a client outside of transactions; 0: no limit."),
    SettingDefinition(
      name: ReplicaReading.momentName, kind: .moment, standard: "",
      summary: "Queries read this past moment, at followers; empty: the present."),
    SettingDefinition(
      name: ReplicaReading.stalenessName, kind: .integer(minimum: 0, maximum: 3_600_000, unit: .milliseconds),
      standard: "0",
      summary: "Queries may read a moment that is so old, at followers; 0: the present."),
    SettingDefinition(
      name: "kunlog.snapshot", kind: .choice(["shard", "cluster"]), standard: "cluster",
      summary: "Accepted for older applications. Reads always see one moment of all shards."),
    SettingDefinition(
      name: "lock_timeout", kind: .integer(minimum: 0, maximum: noLimit, unit: .milliseconds), standard: "0",
      summary: "Longest wait for a lock; 0: no limit."),
    SettingDefinition(
      name: "log_min_duration_statement", kind: .integer(minimum: -1, maximum: noLimit, unit: .milliseconds),
      standard: "-1", isForSuperusers: true, summary: "Logs statements that take this long; -1: none."),
    SettingDefinition(
      name: "auto_explain.log_min_duration", kind: .integer(minimum: -1, maximum: noLimit, unit: .milliseconds),
      standard: "-1", isForSuperusers: true, summary: "Logs statements that take this long, with their plans; -1: none."
    ),
    SettingDefinition(name: "search_path", kind: .searchPath, standard: "\"$user\", public"),
    SettingDefinition(
      name: "statement_timeout", kind: .integer(minimum: 0, maximum: noLimit, unit: .milliseconds), standard: "0",
      summary: "Longest run of a statement; 0: no limit."),
    SettingDefinition(
      name: "transaction_timeout", kind: .integer(minimum: 0, maximum: noLimit, unit: .milliseconds), standard: "0",
      summary: "A transaction that lasts longer ends its session; 0: no limit."),
    SettingDefinition(name: "transaction_isolation", kind: .choice(isolationLevels), standard: "read committed"),
    SettingDefinition(name: "transaction_read_only", kind: .boolean, standard: "off"),
    SettingDefinition(
      name: "work_mem", kind: .integer(minimum: 64, maximum: 1 << 31, unit: .kilobytes), standard: "256MB",
      summary: "Memory for the rows that a statement brings to the compute node."),
    SettingDefinition(
      name: "max_slot_wal_keep_size", kind: .integer(minimum: 1, maximum: 1024, unit: .megabytes), standard: "1GB",
      isForSuperusers: true, summary: "How much of its log a shard keeps for a replication slot. Only for ALTER SYSTEM."
    ),
  ]

  /// Shown as PostgreSQL has them. docs/reference/settings.md says which of them have an effect.
  private static let accepted = [
    SettingDefinition(name: "bytea_output", kind: .choice(["hex", "escape"]), standard: "hex"),
    SettingDefinition(name: "check_function_bodies", kind: .boolean, standard: "on"),
    SettingDefinition(name: "extra_float_digits", kind: .integer(minimum: -15, maximum: 3, unit: .none), standard: "1"),
    SettingDefinition(name: "row_security", kind: .boolean, standard: "on"),
    SettingDefinition(
      name: "session_replication_role", kind: .choice(["origin", "replica", "local"]), standard: "origin"),
    SettingDefinition(
      name: "synchronous_commit", kind: .choice(["local", "remote_write", "remote_apply", "on", "off"]), standard: "on"),
    SettingDefinition(name: "transaction_deferrable", kind: .boolean, standard: "off"),
    SettingDefinition(name: "default_transaction_deferrable", kind: .boolean, standard: "off"),
  ]

  private static let shown = [
    SettingDefinition(name: "block_size", kind: count, standard: "8192", isReadOnly: true),
    SettingDefinition(name: "data_checksums", kind: .boolean, standard: "on", isReadOnly: true),
    SettingDefinition(name: "lc_collate", kind: .text, standard: "C", isReadOnly: true),
    SettingDefinition(name: "lc_ctype", kind: .text, standard: "C.UTF-8", isReadOnly: true),
    SettingDefinition(name: "listen_addresses", kind: .text, standard: "*", isReadOnly: true),
    SettingDefinition(name: "max_connections", kind: count, standard: "1000", isReadOnly: true),
    SettingDefinition(name: "max_identifier_length", kind: count, standard: "63", isReadOnly: true),
    SettingDefinition(name: "max_index_keys", kind: count, standard: "32", isReadOnly: true),
    SettingDefinition(name: "port", kind: count, standard: "5432", isReadOnly: true),
    SettingDefinition(
      name: "server_version_num", kind: count, standard: "\(PostgreSQLVersion.v15.number)", isReadOnly: true),
    SettingDefinition(
      name: "shared_buffers", kind: .integer(minimum: 16, maximum: noLimit, unit: .blocks), standard: "128MB",
      isReadOnly: true),
    SettingDefinition(name: "ssl", kind: .boolean, standard: "on", isReadOnly: true),
    SettingDefinition(name: "wal_level", kind: .text, standard: "logical", isReadOnly: true),
    SettingDefinition(name: "max_replication_slots", kind: count, standard: "100", isReadOnly: true),
    SettingDefinition(name: "max_wal_senders", kind: count, standard: "100", isReadOnly: true),
    SettingDefinition(name: "data_directory_mode", kind: .text, standard: "0700", isReadOnly: true),
  ]
}
