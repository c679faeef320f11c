import Metadata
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
      case .set(let name, let values, _): [(name, values.isEmpty ? nil : try text(values, name))]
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

  /// Throws for a setting that only has an effect on the whole cluster.
  package func checkIsOfSessions(_ name: String) throws(SQLError) {
    guard name.lowercased() == ReplicationSlot.limitName else { return }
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
