import EventLoop
import PreparedStatements
import RowStreams
import Running
import SQLTree
import SQLTypes
import SessionCore
import SessionModel
import Settings
import TabletSQL
import TransactionSteps

/// SET, RESET, SHOW, SET TRANSACTION and DISCARD.
@LoopActor
package struct SettingCommands {
  let runner: StatementRunner
  var session: SessionState { runner.session }
  private var transactions: TransactionControl { runner.transactions }

  package init(_ runner: StatementRunner) {

    self.runner = runner
  }

  package func run(_ tree: Statement, _ scope: StatementScope) async throws(SQLError) -> StatementResult {
    switch tree {
    case .set(let name, let values, let isLocal): return try set(name, values, isLocal: isLocal)
    case .reset(let name):
      _ = try set(name, [], isLocal: false)
      return .done(.command("RESET"))
    case .setTransaction(let options, let isSession):
      let result = try setTransaction(options, isSession: isSession)
      if !isSession, let option = options.first, option.name == "snapshot", case .string(let name) = option.value {
        try await transactions.importSnapshot(name)
      }
      return result
    case .resetAll:
      session.settingChanges += 1
      session.settings.resetAll(isInTransaction: session.transaction != nil)
      session.reportAllSettings()
      return .done(.command("RESET"))
    case .show(let name): return .rows(try show(name, scope))
    case .discard(let target):
      if target == "temp" || target == "all" && !session.isInBlock {
        try await runner.transactionCommands.catalogWriter.temporaryObjects.discard()
      }
      if target == "all", !session.isInBlock { try await session.usedAdvisoryLocks?.releaseAll() }
      return try discard(target)
    default: throw SQLError(.internalError, "not a setting")
    }
  }

  private func set(_ name: String, _ values: [Expression], isLocal: Bool) throws(SQLError) -> StatementResult {
    if isLocal, !session.isInBlock {
      session.report(.warning(.noActiveSQLTransaction, "SET LOCAL can only be used in transaction blocks"))
    }
    switch name {

    case "timezone":
      guard case .cast(.constant(.string(let text), location: _), _, location: _)? = values.first else { break }
      try change(name, to: Self.timeZone(ofInterval: text), isLocal: isLocal)
      return .done(.command("SET"))
    case "default_transaction_isolation" where !values.isEmpty:
      try TransactionControl.isolation(text(values, name))
    default: break
    }
    try change(name, to: values.isEmpty ? nil : text(values, name), isLocal: isLocal)
    return .done(.command("SET"))
  }

  /// Changes a setting (nil resets it) and tells the client if it is a reported one.
  package func change(_ name: String, to value: String?, isLocal: Bool) throws(SQLError) {
    try checkIsOfSessions(name)
    session.settingChanges += 1
    if ["role", "session_authorization"].contains(name.lowercased()) {
      return try become(value, isSessionUser: name.lowercased() != "role", isLocal: isLocal)
    }
    if Self.transactionModes.contains(name.lowercased()) { return try setMode(name.lowercased(), to: value) }
    try checkMaySet(name, to: value)
    let isInTransaction = session.transaction != nil
    let reported: String
    if let value {
      reported = try session.settings.set(
        name, to: qualified(value, of: name), isLocal: isLocal, isInTransaction: isInTransaction)
    } else {
      reported = try session.settings.reset(name, isLocal: isLocal, isInTransaction: isInTransaction)
    }
    if SettingTable.reportedNames.contains(reported) {
      session.client?.reportSetting(name: reported, value: session.settings.known(reported))
    }
  }

  private static let transactionModes = ["transaction_isolation", "transaction_read_only", "transaction_deferrable"]

  /// These settings are another way to write SET TRANSACTION.
  private func setMode(_ name: String, to value: String?) throws(SQLError) {
    transactions.beginImplicitly()
    guard let value, let transaction = session.transaction else { return }
    var option = DefinitionOption(name: name, value: .string(value))
    if name != "transaction_isolation" {
      guard let flag = SettingDefinition.boolean(value) else {
        throw SQLError(.invalidParameterValue, "parameter \"\(name)\" requires a Boolean value")
      }
      option.value = .integer(flag ? 1 : 0)
    }
    try transactions.apply([option], to: transaction)
  }

  package func checkMaySet(_ name: String, to value: String?) throws(SQLError) {
    let skipsTriggers =
      name.lowercased() == "session_replication_role" && !["origin", "local"].contains(value?.lowercased() ?? "origin")
    guard skipsTriggers || SettingTable.definitions[name.lowercased()]?.isForSuperusers == true, !session.isSuperuser
    else { return }
    throw SQLError(.insufficientPrivilege, "permission denied to set parameter \"\(name)\"")
  }

  /// SET ROLE and SET SESSION AUTHORIZATION; nil resets.
  private func become(_ given: String?, isSessionUser: Bool, isLocal: Bool) throws(SQLError) {
    guard session.settings.definer == nil else {
      throw SQLError(.insufficientPrivilege, "cannot set the role within a security-definer function")
    }
    let (image, name) = (session.image, given == "none" || given == "default" ? nil : given)
    let own = isSessionUser ? session.login.name : session.settings.sessionUser ?? ""
    guard let role = image.role(named: name ?? own), let base = image.role(named: own) else {
      throw SQLError(.invalidParameterValue, "role \"\(name ?? own)\" does not exist")
    }
    // The login role must still exist: a new role of the same name must not lend it rights.
    guard image.roles[session.login.id] != nil,
      isSessionUser ? base.isSuperuser || role.id == base.id : image.isMember(base.id, of: role.id)
    else {
      throw SQLError(
        .insufficientPrivilege,
        "permission denied to set \(isSessionUser ? "session authorization" : "role") \"\(role.name)\"")
    }
    let reported =
      (isSessionUser ? [("session_authorization", role.name)] : []) + [
        ("is_superuser", role.isSuperuser ? "on" : "off")
      ]
    if session.isInBlock { transactions.beginImplicitly() }
    for (key, value) in [("role", isSessionUser ? "none" : name ?? "none")] + reported {
      session.settings.store(key, value, isLocal: isLocal, isInTransaction: session.transaction != nil)
    }
    for (key, _) in reported { session.client?.reportSetting(name: key, value: session.settings.known(key)) }
  }

  /// The value of SET as text. Several values become a list, with names quoted if necessary.
  package func text(_ values: [Expression], _ name: String) throws(SQLError) -> String {
    var words: [String] = []
    for value in values {
      switch value {
      case .constant(.string(let text), location: _):
        words.append(values.count > 1 || name == "search_path" ? Self.listItem(text) : text)
      case .constant(.integer(let number), location: _): words.append(String(number))
      case .constant(.decimal(let number), location: _): words.append(number)
      case .constant(.boolean(let flag), location: _): words.append(flag ? "true" : "false")
      case .cast(.constant(.string(let text), location: _), _, location: _): words.append(text)
      // FROM CURRENT
      case .function(let call) where call.name == ["current_setting"]: words.append(try knownValue(name))
      default: throw SQLError(.featureNotSupported, "this form of SET \(name) is not supported")
      }
    }
    return words.joined(separator: ", ")
  }

  /// `SET TIME ZONE INTERVAL '+05:30' HOUR TO MINUTE`: the name of the zone with this fixed offset.
  private static func timeZone(ofInterval text: String) throws(SQLError) -> String {
    let interval = try IntervalInput.parse(text)
    guard interval.months == 0, interval.days == 0 else {
      throw SQLError(
        .invalidParameterValue, "invalid value for parameter \"TimeZone\": \"INTERVAL '\(text)'\"",
        detail: "Cannot specify \(interval.months != 0 ? "months" : "days") in time zone interval.")
    }
    return TimeZoneRule(offsetSeconds: Int(interval.microseconds / 1_000_000)).name
  }

  /// A name in a list, quoted unless it is plain lower case.
  private static func listItem(_ name: String) -> String {
    let isPlain =
      !name.isEmpty && name.utf8.allSatisfy { (97...122).contains($0) || $0 == 95 || (48...57).contains($0) }
    return isPlain
      ? name : TabletSchema.quoted(name)
  }

  private func setTransaction(_ options: [DefinitionOption], isSession: Bool) throws(SQLError) -> StatementResult {
    if isSession {
      for option in options {
        switch (option.name, option.value) {
        case ("transaction_isolation", .string(let level)):
          try TransactionControl.isolation(level)
          try change("default_transaction_isolation", to: level, isLocal: false)
        case ("transaction_read_only", .integer(let flag)):
          try change("default_transaction_read_only", to: flag != 0 ? "on" : "off", isLocal: false)
        case ("transaction_deferrable", .integer(let flag)):
          try change("default_transaction_deferrable", to: flag != 0 ? "on" : "off", isLocal: false)
        default: break
        }
      }
      return .done(.command("SET"))
    }
    if !session.isInBlock {
      session.report(.warning(.noActiveSQLTransaction, "SET TRANSACTION can only be used in transaction blocks"))
    }
    // As in PostgreSQL, it holds for the rest of a pipeline despite the warning.
    transactions.beginImplicitly()
    guard let transaction = session.transaction else { return .done(.command("SET")) }
    try transactions.apply(options, to: transaction)
    return .done(.command("SET"))
  }

  private func show(_ name: String, _ scope: StatementScope) throws(SQLError) -> any RowSource {
    let columns = try SessionSettings.showColumns(name)
    var batch = RowBatch(columnCount: columns.count)
    if name.lowercased() == "all" {
      for key in SettingTable.names {
        guard let definition = SettingTable.definitions[key] else { continue }
        batch.append([.text(definition.name), .text(shownValue(key) ?? ""), .text(definition.summary)])
      }
    } else {
      batch.append([.text(try knownValue(name))])
    }
    return runner.rows(columns, StaticSource(batch), scope) { _ in .command("SHOW") }
  }

  private func knownValue(_ name: String) throws(SQLError) -> String {
    guard let value = shownValue(name) else {
      throw SQLError(.undefinedObject, "unrecognized configuration parameter \"\(name)\"")
    }
    return value
  }

  /// The value as SHOW and current_setting return it; nil if there is no such setting.
  package func shownValue(_ name: String) -> String? {
    switch name.lowercased() {
    case "transaction_isolation":
      return transactions.modes.isolation.name
    case "transaction_read_only":
      guard let transaction = session.transaction else {
        return session.settings.known("default_transaction_read_only")
      }
      return transaction.isReadOnly ? "on" : "off"
    case "transaction_deferrable":
      guard let transaction = session.transaction else {
        return session.settings.known("default_transaction_deferrable")
      }
      return transaction.machine.modes.isDeferrable ? "on" : "off"
    case "role": return session.settings.role ?? "none"
    default: return session.settings.value(name)
    }
  }

  private func discard(_ target: String) throws(SQLError) -> StatementResult {
    if target == "all" || target == "plans" { session.functions.withFirstReadings { $0 = .init() } }
    switch target {
    case "all":
      if session.transaction?.isBlock == true {
        throw SQLError(.activeSQLTransaction, "DISCARD ALL cannot run inside a transaction block")
      }
      session.settings.resetAll(isInTransaction: false)
      try become(nil, isSessionUser: true, isLocal: false)
      (runner.plans.prepared, session.channels) = ([:], [])
      runner.cursors.closeAll()
      _ = session.client?.deallocatePreparedStatement(named: nil)
      session.sequences = SessionSequences()
      session.reportAllSettings()
      return .done(.command("DISCARD ALL"))
    case "sequences":
      session.sequences = SessionSequences()
      return .done(.command("DISCARD SEQUENCES"))
    default: return .done(.command("DISCARD \(target.uppercased())"))
    }
  }
}
