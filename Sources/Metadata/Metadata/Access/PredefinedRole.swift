/// Roles that every cluster has, with PostgreSQL's names and oids. They are not in the log; their members are.
package enum PredefinedRole: UInt32, CaseIterable, Sendable {
  case monitor = 3373
  case readAllSettings = 3374
  case readAllStatistics = 3375
  case scanTables = 3377
  case signalBackend = 4200
  /// Its one member is the owner of the database in question.
  case databaseOwner = 6171
  case readAllData = 6181
  case writeAllData = 6182

  package init?(_ id: ObjectID) { self.init(rawValue: id.rawValue) }

  package var id: ObjectID { ObjectID(rawValue: rawValue) }

  package var name: String {
    switch self {
    case .monitor: "pg_monitor"
    case .readAllSettings: "pg_read_all_settings"
    case .readAllStatistics: "pg_read_all_stats"
    case .scanTables: "pg_stat_scan_tables"
    case .signalBackend: "pg_signal_backend"
    case .databaseOwner: "pg_database_owner"
    case .readAllData: "pg_read_all_data"
    case .writeAllData: "pg_write_all_data"
    }
  }

  package var definition: RoleDefinition { RoleDefinition(id: id, name: name, canLogin: false) }

  /// The memberships among them.
  package static let memberships = [Self.readAllSettings, .readAllStatistics, .scanTables].map {
    RoleMembership(roleID: $0.id, memberID: monitor.id)
  }

  /// What it may do with every object of a kind.
  func privileges(on target: PrivilegeTarget) -> Privileges {
    switch (self, target) {
    case (.readAllData, .schema), (.writeAllData, .schema): .usage
    case (.readAllData, .table), (.readAllData, .sequence): .select
    case (.writeAllData, .table), (.writeAllData, .sequence): [.insert, .update, .delete]
    default: []
    }
  }
}
