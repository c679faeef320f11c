import Metadata
import SQLTypes

/// A relation of `pg_catalog` or `information_schema`; rows are computed from the image, as stored values.
package struct VirtualRelation: Sendable {
  package struct Column: Sendable, Hashable {
    package var name: String
    package var type: SQLType
    package init(_ name: String, _ type: SQLType) {
      self.name = name
      self.type = type
    }
  }
  /// Where the rows come from.
  package enum Content: Sendable {
    case catalog
    case mysqlCatalog
    /// One row with the state of the sequence that has the relation's oid.
    case sequence
    /// The executor gives them.
    case given
  }
  package var schema: String
  package var name: String
  /// The oid in `pg_class`; below `ObjectID.firstUser`.
  package var oid: UInt32
  package var columns: [Column]
  package var content: Content
  /// Columns by whose values rows are found, by their indexes.
  var keys: [Int: CatalogKey] = [:]
}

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

  /// pg_dump empties its search path, and then turns this setting off.
  package var isDumping: Bool { settings["synchronize_seqscans"] == "off" && searchPath.allSatisfy(\.isEmpty) }
}
