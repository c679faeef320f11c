import SQLOptimizer
import SQLTypes
import SessionModel
import TransactionModel

/// The session's settings. SET LOCAL lasts until the end of the transaction; a rollback undoes SET (PostgreSQL 15
/// manual, SET).
package struct SessionSettings {
  /// Values set by SET, by lower-case name.
  private var values: [ExactText: String] = [:] { didSet { revision = Revision() } }
  /// Defaults from the startup packet, to which RESET returns.
  package private(set) var defaults: [ExactText: String] = [:] { didSet { revision = Revision() } }
  /// Values set by SET LOCAL.
  private var local: [ExactText: String] = [:] { didSet { revision = Revision() } }
  /// `values` before the transaction's first SET.
  private var saved: [ExactText: String]?

  /// The running functions that have an owner or settings of their own, with the values of SET LOCAL before them.
  private var functions: [(definer: String?, oid: UInt32?, former: [(name: String, value: String?)])] = []

  /// Settings with the same one have the same values.
  fileprivate final class Revision: Sendable {}
  fileprivate private(set) var revision = Revision()

  package init() {}

  package var isInFunction: Bool { !functions.isEmpty }
  /// The role of SECURITY DEFINER.
  package var definer: String? { functions.last?.definer }
  /// The roles of the running functions, the outermost first, each with its function's oid if that is known.
  package var definers: [(role: String, oid: UInt32?)] {
    functions.compactMap { call in call.definer.map { ($0, call.oid) } }
  }

  package mutating func enter(
    as role: String?, _ settings: [(name: String, value: String)] = [], function oid: UInt32? = nil
  ) throws(SQLError) {
    functions.append((role ?? definer, oid, settings.map { ($0.name, local[$0.name]) }))
    for (name, value) in settings { try set(name, to: value, isLocal: true, isInTransaction: true) }
  }

  package mutating func leave() { for (name, value) in functions.popLast()?.former ?? [] { local[name] = value } }

  /// Custom settings have a dot in their name and accept any value.
  static func isCustom(_ name: String) -> Bool { name.contains(".") }

  /// The value; nil if there is no such setting.
  package func value(_ name: String) -> String? {
    let key = name.utf8.contains { $0 >= 0x80 || (0x41...0x5a).contains($0) } ? name.lowercased() : name
    if key.hasPrefix("server_version"), let text = versionTexts[key] { return text }
    return local[key] ?? values[key] ?? defaults[key] ?? SettingTable.definitions[key]?.standard
  }

  package var version: PostgreSQLVersion { PostgreSQLVersion(setting: value(PostgreSQLVersion.settingName)) }

  private var versionTexts: [ExactText: String] {
    [ExactText("server_version"): version.text, ExactText("server_version_num"): "\(version.number)"]
  }

  /// The value of a setting that is known to exist.
  package func known(_ name: String) -> String { value(name) ?? "" }

  package func flag(_ name: String) -> Bool { known(name) == "on" }

  /// A time in milliseconds.
  package func milliseconds(_ name: String) -> Int {
    let value = known(name)
    return Int(SettingDefinition.scaled(value, .milliseconds) ?? 0)
  }

  /// Memory in bytes.
  package func bytes(_ name: String) -> Int { Int((SettingDefinition.scaled(known(name), .kilobytes) ?? 0) * 1024) }

  /// The definition of a setting; throws 42704 if there is none.
  package static func definition(_ name: String) throws(SQLError) -> SettingDefinition {
    if let definition = SettingTable.definitions[name.lowercased()] { return definition }
    if isCustom(name) { return SettingDefinition(name: name, kind: .text, standard: "") }
    throw SQLError(.undefinedObject, "unrecognized configuration parameter \"\(name)\"")
  }

  /// SET. Returns the name as it is reported to clients.
  ///
  /// - Throws: 42704, 22023, 0A000, or 55P02 if the setting is read-only.
  @discardableResult
  package mutating func set(
    _ name: String, to value: String, isLocal: Bool, isInTransaction: Bool
  ) throws(SQLError) -> String {
    let definition = try Self.definition(name)
    guard !definition.isReadOnly else {
      throw SQLError(.cantChangeRuntimeParameter, "parameter \"\(definition.name)\" cannot be changed")
    }
    let normalized = try definition.normalized(value, present: self.value(name), context: dates)
    store(name.lowercased(), normalized, isLocal: isLocal, isInTransaction: isInTransaction)
    return definition.name
  }

  /// Sets a value that the caller has checked.
  package mutating func store(_ key: String, _ value: String, isLocal: Bool, isInTransaction: Bool) {
    define(key)
    if isLocal {
      if isInTransaction { local[key] = value }
      return
    }
    if isInTransaction, saved == nil { saved = values }
    values[key] = value
    local[key] = nil
  }

  /// A custom setting exists from its first use to the end of the session, and is empty while it has no value.
  private mutating func define(_ key: String) {
    if Self.isCustom(key), defaults[key] == nil, SettingTable.definitions[key] == nil { defaults[key] = "" }
  }

  /// ROLLBACK TO.
  package mutating func restore(_ earlier: SessionSettings) {
    let later = exchange(&self, with: earlier)
    guard later.defaults.count != defaults.count else { return }
    for name in later.defaults.keys { define(name.text) }
  }

  /// The settings that say who the session is. RESET ALL keeps them.
  package static let identity = ["role", "session_authorization", "is_superuser"]

  /// The role that SET ROLE has chosen; nil if there is none.
  package var role: String? { (local["role"] ?? values["role"]).flatMap { $0 == "none" ? nil : $0 } }

  package var sessionUser: String? { value("session_authorization").flatMap { $0.isEmpty ? nil : $0 } }

  /// RESET, SET TO DEFAULT.
  @discardableResult
  package mutating func reset(_ name: String, isLocal: Bool = false, isInTransaction: Bool) throws(SQLError) -> String {
    let definition = try Self.definition(name)
    guard !definition.isReadOnly else {
      throw SQLError(.cantChangeRuntimeParameter, "parameter \"\(definition.name)\" cannot be changed")
    }
    guard !isLocal else {
      var standard = self
      try standard.reset(name, isInTransaction: false)
      store(name.lowercased(), standard.value(name) ?? "", isLocal: true, isInTransaction: isInTransaction)
      return definition.name
    }
    if isInTransaction, saved == nil { saved = values }
    define(name.lowercased())
    values[name.lowercased()] = nil
    local[name.lowercased()] = nil
    return definition.name
  }

  /// RESET ALL.
  package mutating func resetAll(isInTransaction: Bool) {
    if isInTransaction, saved == nil { saved = values }
    values = values.filter { Self.identity.contains($0.key.text) }
    local = local.filter { Self.identity.contains($0.key.text) }
  }

  /// Sets a default of this session: from the startup packet, or fixed, such as its user.
  package mutating func setDefault(_ name: String, to value: String, isTrusted: Bool = false) throws(SQLError) {
    let definition = try Self.definition(name)
    if isTrusted {
      defaults[name.lowercased()] = value
      return
    }
    guard !definition.isReadOnly else {
      throw SQLError(.cantChangeRuntimeParameter, "parameter \"\(definition.name)\" cannot be changed")
    }
    defaults[name.lowercased()] = try definition.normalized(value, present: self.value(name), context: dates)
  }

  /// How the session reads dates.
  private var dates: ConversionContext {
    var context = ConversionContext.standard
    context.setFormats(ValueFormats(all))
    context.findTimeZone = { TimeZones.rule(named: $0) }
    if let zone = TimeZones.rule(named: known("TimeZone")) { context.timeZone = zone }
    return context
  }

  /// Whether the end of the transaction may change any value.
  package var belongToTransaction: Bool { !local.isEmpty || saved != nil || isInFunction }

  /// Ends SET LOCAL, and undoes SET if the transaction failed.
  ///
  /// - Returns: whether a value may have changed.
  package mutating func transactionEnded(isCommitted: Bool) -> Bool {
    guard belongToTransaction else { return false }
    functions = []
    if !local.isEmpty { local = [:] }
    if !isCommitted, let saved { values = saved }
    saved = nil
    return true
  }

  /// The values by lower-case name, for `pg_settings` and `current_setting`; of unused settings, only those that are set.
  package var all: [ExactText: String] {
    var result = SettingTable.usedDefaults
    result.merge(defaults) { _, new in new }
    result.merge(values) { _, new in new }
    result.merge(local) { _, new in new }
    result.merge(versionTexts) { _, new in new }
    return result
  }

  /// The schemas of `search_path`, in order.
  package var searchPath: [String] { Self.names(in: known("search_path")) }

  /// Splits a list of identifiers; unquoted ones become lower case.
  package static func names(in list: String) -> [String] {
    var names: [String] = []
    var current = ""
    var isQuoted = false
    var wasQuoted = false
    var previous: Unicode.Scalar?
    func finish() {
      let name = wasQuoted ? current : current.filter { $0 != " " && $0 != "\t" && $0 != "\n" }.lowercased()
      if !name.isEmpty { names.append(name) }
      current = ""
      wasQuoted = false
    }
    for character in list.unicodeScalars {
      switch character {
      case "\"":
        // A doubled quote within quotes is one quote.
        if !isQuoted, wasQuoted, previous == "\"" { current.append("\"") }
        if !wasQuoted { current = "" }
        isQuoted.toggle()
        wasQuoted = true
      case "," where !isQuoted: finish()
      case _ where wasQuoted && !isQuoted: break
      default: current.unicodeScalars.append(character)
      }
      previous = character
    }
    finish()
    return names
  }
}

/// The settings that every statement asks for, read once.
package struct StatementSettings {
  package let timeoutMilliseconds: Int
  package let lockTimeoutMilliseconds: Int
  package let transactionMilliseconds: Int
  package let deadlockNanoseconds: UInt64
  package let idleMilliseconds: Int
  package let idleInTransactionMilliseconds: Int
  /// From how long on statements are logged, and logged with their plans.
  package let slowMilliseconds: Double
  package let explainMilliseconds: Double
  package let transactionModes: TransactionModes
  package let isReplica: Bool
  package private(set) var belongToTransaction: Bool
  package let workMemoryBytes: Int
  /// The planner's settings that differ from their defaults, as `name=value`.
  package let plannerSettings: [String]
  package let usesGlobalIndexes: Bool
  package let replicaReading: ReplicaReading?
  package let audit: AuditRules?
  private let revision: SessionSettings.Revision

  /// Parses the values again only if they have changed. Each call of a SECURITY DEFINER function comes here.
  package mutating func follow(_ settings: SessionSettings) {
    if settings.revision !== revision { self = StatementSettings(settings) }
    belongToTransaction = settings.belongToTransaction
  }

  package init(_ settings: SessionSettings) {
    revision = settings.revision
    (replicaReading, belongToTransaction) = (ReplicaReading(settings), settings.belongToTransaction)
    (workMemoryBytes, audit) = (settings.bytes("work_mem"), AuditRules(settings))
    plannerSettings = SettingTable.planner.compactMap { setting in
      let value = settings.known(setting.name)
      return value == setting.standard ? nil : "\(setting.name)=\(value)"
    }
    usesGlobalIndexes = settings.flag(Rule.globalIndexes.settingName)
    timeoutMilliseconds = settings.milliseconds("statement_timeout")
    transactionMilliseconds = settings.milliseconds("transaction_timeout")
    lockTimeoutMilliseconds = settings.milliseconds("lock_timeout")
    deadlockNanoseconds = UInt64(settings.milliseconds("deadlock_timeout")) * 1_000_000
    idleMilliseconds = settings.milliseconds("idle_session_timeout")
    idleInTransactionMilliseconds = settings.milliseconds("idle_in_transaction_session_timeout")
    func limit(_ name: String) -> Double {
      settings.known(name).hasPrefix("-") ? .infinity : Double(settings.milliseconds(name))
    }
    explainMilliseconds = limit("auto_explain.log_min_duration")
    slowMilliseconds = min(explainMilliseconds, limit("log_min_duration_statement"))
    transactionModes = TransactionModes(
      Isolation(name: settings.known("default_transaction_isolation")) ?? .readCommitted,
      isReadOnly: settings.flag("default_transaction_read_only"),
      isDeferrable: settings.flag("default_transaction_deferrable"))
    isReplica = settings.known("session_replication_role") == "replica"
  }
}

extension SessionSettings {
  /// The columns of SHOW.
  package static func showColumns(_ name: String) throws(SQLError) -> [ResultColumn] {
    if name.lowercased() == "all" {
      return ["name", "setting", "description"].map { ResultColumn(name: $0, type: .text) }
    }
    let definition = try Self.definition(name)
    return [ResultColumn(name: definition.name, type: .text)]
  }
}
