import Metadata
import SQLPlanner
import SQLTree
import SQLTypes
import Settings

// Settings that the catalog keeps for a function, a role, a database or the cluster.
extension SettingCommands {
  /// The settings that a SET or RESET changes; nil removes one.
  package func stored(_ statement: Statement, among known: [String]) throws(SQLError) -> [(
    name: String, value: String?
  )] {
    let changes: [(name: String, value: String?)] =
      switch statement {
      case .set(let name, let values, _):
        [(name, values.isEmpty ? nil : try qualified(text(values, name), of: name, mayBeMissing: true))]
      case .reset(let name): [(name, nil)]
      case .resetAll:
        known.map { ($0, nil) }
      default: throw SQLError(.featureNotSupported, "this form of SET cannot be stored")
      }
    var trial = session.settings
    for (name, value) in changes {
      guard !SessionSettings.identity.contains(name.lowercased()) else {
        throw SQLError(.featureNotSupported, "the setting \"\(name)\" cannot be stored")
      }
      try checkMaySet(name, to: value)
      if let value { try trial.setDefault(name, to: value) }
    }
    return changes.map { ($0.lowercased(), $1) }
  }

  /// The value of a setting, with the schema of a user's text search configuration.
  ///
  /// - Parameter mayBeMissing: a dump stores the setting before it creates the configuration.
  func qualified(_ value: String, of name: String, mayBeMissing: Bool = false) throws(SQLError) -> String {
    guard name.lowercased() == SearchSettings.defaults[0].name else { return value }
    let names = session.planner().names
    if let own = names.searchConfiguration(named: value) { return names.qualifiedName(of: own) }
    guard !mayBeMissing || !value.contains(".") else { return value }
    guard let language = try? SearchLanguage.named(value) else {
      throw SQLError(
        .invalidParameterValue, "invalid value for parameter \"\(name)\": \"\(value)\"",
        hint: "pg_ts_config lists them.")
    }
    return language.name
  }

  /// Throws for a setting that only has an effect on the whole cluster.
  package func checkIsOfSessions(_ name: String) throws(SQLError) {
    guard [ReplicationSlot.limitName, ICUVersions.settingName].contains(name.lowercased()) else { return }
    throw SQLError(
      .cantChangeRuntimeParameter, "parameter \"\(name)\" cannot be changed now", hint: "Use ALTER SYSTEM.")
  }

  /// At the start of a session. A value that is not valid any more must not keep it from starting.
  package func takeStored() {
    for (name, value) in session.image.storedSettings(of: [session.databaseID, session.roleID]) {
      try? session.settings.setDefault(name, to: value)
    }
  }
}
