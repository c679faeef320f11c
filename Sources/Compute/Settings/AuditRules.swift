import SQLTypes

/// What a session's settings ask the access audit to record. The settings are those of pgaudit.
package final class AuditRules: Sendable {
  /// The classes of statements.
  package enum Class: String, Sendable, CaseIterable {
    case read, write, function, role, ddl, misc
    case set = "misc_set"
  }

  package static let loginsName = "log_connections"

  static let settings = [
    setting(loginsName, .boolean, "off", "Audits logins and failed logins."),
    setting("pgaudit.log", .auditClasses, "none", "The classes of statements that are audited."),
    setting("pgaudit.role", .text, "", "Audits each use of a privilege that this role has been granted."),
    setting("pgaudit.log_catalog", .boolean, "on", "Whether the class read has queries that use no user's table."),
    setting("pgaudit.log_parameter", .boolean, "off", "Whether the audit has the values of parameters."),
  ]

  package let recordsLogins: Bool
  package let classes: Set<Class>
  /// Empty: none.
  package let role: String
  package let recordsCatalog: Bool
  package let recordsParameters: Bool

  /// nil if nothing is audited.
  package init?(_ settings: SessionSettings) {
    (recordsLogins, role) = (settings.flag(Self.loginsName), settings.known("pgaudit.role"))
    let list = settings.known("pgaudit.log")
    classes = list == "none" ? [] : Self.classes(list) ?? []
    guard recordsLogins || !classes.isEmpty || !role.isEmpty else { return nil }
    (recordsCatalog, recordsParameters) = (settings.flag("pgaudit.log_catalog"), settings.flag("pgaudit.log_parameter"))
  }

  /// From a list such as `all, -misc`; nil if it has an unknown word.
  static func classes(_ list: String) -> Set<Class>? {
    var classes: Set<Class> = []
    for word in SessionSettings.names(in: list) {
      let name = word.hasPrefix("-") ? String(word.dropFirst()) : word
      let several: [String: [Class]] = ["all": Class.allCases, "none": [], "misc": [.misc, .set]]
      guard let named = several[name] ?? Class(rawValue: name).map({ [$0] }) else { return nil }
      if name == word { classes.formUnion(named) } else { classes.subtract(named) }
    }
    return classes
  }

  private static func setting(_ name: String, _ kind: SettingDefinition.Kind, _ standard: String, _ summary: String)
    -> SettingDefinition
  {
    SettingDefinition(name: name, kind: kind, standard: standard, isForSuperusers: true, summary: summary)
  }
}

extension SessionSettings {
  /// The audit's settings whose defaults differ from what the catalog has now.
  ///
  /// - Parameter stored: the catalog's value, if any.
  package func outdatedAuditDefaults(stored: (_ name: String) -> String?) -> [(name: String, value: String)] {
    AuditRules.settings.compactMap { setting in
      let value = stored(setting.name).flatMap { try? setting.normalized($0) } ?? setting.standard
      return value == defaults[setting.name] ?? setting.standard ? nil : (setting.name, value)
    }
  }
}
