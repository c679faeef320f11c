import Metadata
import SQLTree
import SQLTypes

/// Session data that analysis and the system catalog use.
package struct SessionInfo: Sendable, Hashable {
  package var user: String
  package var database: String
  /// Schema names as set by `SET search_path`; `"$user"` is the user's name. `pg_catalog` is searched first.
  package var searchPath: [String]
  package var processID: Int32
  /// The session's time zone, as set by `SET timezone`.
  package var timeZone: String
  /// Settings by lower-case name, for `pg_settings` and `current_setting`.
  package var settings: [ExactText: String]
  package var mysql = MySQLSettings()
  /// For a statement within a routine.
  package var variables: RoutineVariables?
  /// For what the compute node itself asks, for foreign keys and the like.
  package var ignoresPolicies = false
  /// For the checks of keys, which compare by the types' own operators.
  package var ignoresUserOperators = false
  /// Where the names of time zones are looked up.
  package var timeZones = TimeZoneSource { _ in nil }
  /// What `'now'` means in a definition, in microseconds since 2000-01-01 UTC. Plans do not depend on it.
  package var transactionMicroseconds: Int64 = 0
  package init(
    user: String, database: String, searchPath: [String] = ["$user", "public"], processID: Int32 = 0,
    timeZone: String = "UTC", settings: [ExactText: String] = [:]
  ) {
    self.user = user
    self.database = database
    self.searchPath = searchPath
    self.processID = processID
    self.timeZone = timeZone
    self.settings = settings
  }

  package var version: PostgreSQLVersion { PostgreSQLVersion(setting: settings[PostgreSQLVersion.settingName]) }

  /// pg_dump empties its search path, and then turns this setting off.
  package var isDumping: Bool { settings["synchronize_seqscans"] == "off" && searchPath.allSatisfy(\.isEmpty) }
}

extension SessionInfo {
  /// The collation of its database, if that orders texts as a language does.
  package func language(in image: Image) -> TextCollation? {
    let oid = image.database(named: database).flatMap { image.properties(of: $0.id).collationOID }
    return oid.map(TextCollation.init(oid:))
  }
}
