import EventLoop
import Execution
import Metadata
import MySQLParser
import MySQLValues
import MySQLWire
import SQLPlanner
import SQLTypes
import Settings

extension MySQLBackend {
  func use(_ name: String) throws(SQLError) {
    let isSystem = ["information_schema", "mysql"].contains(name.lowercased())
    guard isSystem || session.image.schema(named: name) != nil else {
      throw SQLError(mysql: 1049, "Unknown database '\(name)'")
    }
    try checkAccess(toDatabase: name)
    variables.database = isSystem ? name.lowercased() : name
    let collation = session.image.schema(named: name).map { session.image.mysqlCollation(ofSchema: $0.id) } ?? .standard
    variables.values["@@collation_database"] = .text(collation.name)
    variables.values["@@character_set_database"] = .text(collation.characterSet)
    completion.changes.append(.database(name))
    try applyVariables()
  }

  /// All values are computed before one is assigned.
  func set(_ settings: [MySQLStatement.Setting]) async throws(SQLError) {
    let outer = exchange(&session.state.routines.computesClientValues, with: true)
    defer { session.state.routines.computesClientValues = outer }
    let changesSettings = settings.contains { $0.name.hasPrefix("@@") }
    let values = try await evaluate(settings.compactMap(\.value)) { values throws(SQLError) in
      // A refused value must undo the writes of the functions that have computed it.
      if changesSettings { _ = try sessionSettings(for: assigning(values, to: settings)) }
    }
    let changed = try assigning(values, to: settings)
    guard changesSettings else { return variables = changed }
    if changed.isAutocommit, !variables.isAutocommit, session.transaction != nil {
      // Nor must it commit. The commit changes the settings, so these cannot be kept.
      _ = try sessionSettings(for: changed)
      try await end(.commit)
    }
    try adopt(changed)
    for setting in settings where setting.name.hasPrefix("@@") {
      let name = String(setting.name.dropFirst(2))
      completion.changes.append(.variable(name, changed.shown(name)))
      if name == "collation_connection" && (try? MySQLCollation.named(changed.text(name))) == nil
        || name == "character_set_connection" && (try? MySQLCollation.of(characterSet: changed.text(name))) == nil
      {
        warn(
          SQLError(mysql: 1273, "'\(changed.text(name))' is not supported, so it does not apply to literals"),
          level: "Warning")
      }
    }
  }

  /// - Parameter values: of the settings that have one.
  private func assigning(_ values: [MySQLValue], to settings: [MySQLStatement.Setting]) throws(SQLError)
    -> MySQLVariables
  {
    var (values, changed) = (values[...], variables)
    for setting in settings {
      let value = setting.value == nil ? nil : values.popFirst()
      if setting.name.hasPrefix("@@") {
        try changed.set(setting.name.dropFirst(2), to: value, session.conversionContext)
      } else {
        changed.values[setting.name] = value
      }
    }
    return changed
  }

  /// Gives the session the settings that variables stand for.
  package func applyVariables() throws(SQLError) { try adopt(variables) }

  /// Changes nothing if a value is refused.
  private func adopt(_ changed: MySQLVariables) throws(SQLError) {
    session.state.settings = try sessionSettings(for: changed)
    (variables, session.state.fixedMicroseconds) = (changed, changed.fixedTime)
    session.state.mysqlSettings = changed.planSettings
    // Stored programs keep their mode, and older nodes cannot read these bits.
    if session.image.featureLevel < FeatureLevel.mysqlFunctions {
      variables.mode.subtract([.zeroInDate, .realAsFloat])
    }
    session.writes.checksForeignKeys = variables.text("foreign_key_checks") == "1"
    for name in Self.kunlogSettings where variables.values["@@kunlog_" + name] != nil {
      variables.values["@@kunlog_" + name] = .text(session.state.settings.known("kunlog." + name))
    }
  }

  private static let kunlogSettings = ["access_path", "as_of", "max_staleness", "skipped_rule"]

  private func sessionSettings(for variables: MySQLVariables) throws(SQLError) -> SessionSettings {
    let level = FeatureLevel.mysqlFunctions
    for name in ["div_precision_increment", "default_week_format", "default_regex_flags"]
    where session.image.featureLevel < level && variables.text(name) != variables.text("global." + name) {
      throw SQLError(.featureNotSupported, "Changing '\(name)' needs feature level \(level)")
    }
    if variables.mode.contains(.roundsTimes), session.image.featureLevel < FeatureLevel.mysqlFunctions {
      throw SQLError(.featureNotSupported, "TIME_ROUND_FRACTIONAL needs feature level \(FeatureLevel.mysqlFunctions)")
    }
    // Policies and audit columns rely on the clock.
    guard variables.fixedTime == nil || variables.fixedTime == self.variables.fixedTime || session.isSuperuser else {
      throw SQLError(mysql: 1227, "Access denied; only a superuser can set 'timestamp'")
    }
    let timeout = min(max(Double(variables.text("max_statement_time")) ?? 0, 0), 2_000_000)
    var settings = session.state.settings
    for (name, value) in [
      "search_path": variables.database.map { MySQLQuoting.name($0, quote: "\"") } ?? "",
      "TimeZone": session.conversionContext.zone(mysqlName: variables.text("time_zone"))?.name ?? "UTC",
      "default_transaction_isolation": variables.text("tx_isolation").lowercased().replacing("-", with: " "),
      "default_transaction_read_only": variables.text("tx_read_only"),
      "lock_timeout": "\(variables.seconds("innodb_lock_wait_timeout"))s",
      "statement_timeout": "\(Int(exactly: (timeout * 1000).rounded(.up)) ?? 0)",
    ] {
      try settings.setDefault(name, to: value)
    }
    // Until they are set, those of the role count.
    for name in Self.kunlogSettings where variables.values["@@kunlog_" + name] != nil {
      let value = variables.text("kunlog_" + name)
      try settings.setDefault("kunlog." + name, to: value.isEmpty && name != "as_of" ? "0" : value)
    }
    return settings
  }

  /// The functions that change the session while a statement runs. The first argument is the name.
  func call(_ arguments: [StoredValue]) async throws(SQLError) -> StoredValue {
    let a = arguments + [.null, .null, .null, .null]
    func type(_ place: Int) -> SQLType { SQLType(oid: UInt32(clamping: a[place].integerValue ?? 0)) }
    let name = a[1].textValue ?? ""
    switch a[0].textValue {
    case "_assign":
      let modifier = Int32(clamping: a[4].integerValue ?? -1)
      let width = UInt8(clamping: a.dropFirst(6).first?.integerValue ?? 0)
      let order = a.dropFirst(5).first?.integerValue.map { TextCollation(oid: UInt16(clamping: $0)).with(width: width) }
      variables.values[name] = kept(MySQLValue(a[2], type(3).with(modifier: modifier).with(collation: order)))
      return a[2]
    case "_variable": return try (variables.value(name) ?? .null).converted(to: type(2), session.conversionContext)
    case "last_insert_id":
      (variables.lastInsertID, completion.insertID) = (a[1].integerValue ?? 0, a[1].integerValue ?? 0)
      return a[1]
    case let function: return try await namedLock(function ?? "", name, seconds: MySQLValue(a[2], .text).double())
    }
  }
}
