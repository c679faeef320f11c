import Metadata

/// Says what a database holds, and whether it can be imported.
protocol ImportSource: SQLSession {
  /// The connection that gives snapshots and the log if this primary has a standby.
  func reader(withStandby address: ServerAddress) throws -> any Database
  func findings(_ plan: ImportPlan) throws -> [ImportFinding]
  /// For the primary: the steps of the import that the user may not take. Changes nothing.
  func missingPrivileges(_ plan: ImportPlan, _ tables: [ImportedTable]) throws -> [ImportFinding]
  /// Sorted by name.
  func tables(_ plan: ImportPlan) throws -> [ImportedTable]
  func valueLimits(of table: ImportedTable) -> [ValueLimit]
  func definitions(_ plan: ImportPlan, _ tables: [ImportedTable]) -> any Definitions
}
