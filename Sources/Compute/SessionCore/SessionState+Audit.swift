import Metadata
import SQLTypes
import Settings

/// What a session remembers for the access audit.
package struct AuditState {
  /// Settings that the client has given at its login, which take precedence over the catalog's.
  package var ownSettings: Set<String> = []
  /// The catalog and the settings that were last compared.
  fileprivate var followed: (index: UInt64, version: UInt64) = (0, 0)
  /// The client's statement.
  var statement = AuditedStatement(text: "")
  /// MySQL's protocol tells where a client's statement begins, because it may run as several.
  var hasParts = false
}

extension SessionState {
  /// nil while nothing is audited, and for the cluster's own work.
  package var audit: SessionAudit? {
    guard let rules = statementSettings.audit, task == nil || task == .event, let trail = services.auditTrail else {
      return nil
    }
    return SessionAudit(session: self, rules: rules, trail: trail)
  }

  /// The same after `followAuditSettings`.
  package var currentAudit: SessionAudit? {
    followAuditSettings()
    return audit
  }

  /// Unlike other stored settings, the audit's reach open sessions: a pool may keep those for weeks.
  func followAuditSettings() {
    let index = services.metadata.catalogIndex
    guard auditState.followed != (index, settingsVersion) else { return }
    let image = services.metadata.image
    let outdated = settings.outdatedAuditDefaults { image.storedSetting($0, of: [databaseID, login.id]) }
    for (name, value) in outdated where !auditState.ownSettings.contains(name) {
      try? settings.setDefault(name, to: value, isTrusted: true)
      (auditState.statement, auditState.hasParts) = (AuditedStatement(text: ""), false)
    }
    auditState.followed = (index, settingsVersion)
  }
}

extension Image {
  /// The settings of ALTER SYSTEM and then those of the objects. A later value takes precedence.
  package func storedSettings(of objects: [ObjectID]) -> [(name: String, value: String)] {
    ([WellKnown.catalogSchema] + objects).flatMap { properties(of: $0).settings }
  }

  func storedSetting(_ name: String, of objects: [ObjectID]) -> String? {
    storedSettings(of: objects).last { $0.name == name }?.value
  }
}
