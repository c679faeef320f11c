import Metadata

/// Stops the applications' writes for a cutover.
protocol WriteStopper: SQLSession {
  /// Does what takes time before `stopWrites`.
  func prepareStop(_ plan: ImportPlan, _ tables: [ImportedTable]) throws
  /// Returns once no transaction writes the tables, and none can. Only an import's connection still may.
  func stopWrites(_ plan: ImportPlan, _ tables: [ImportedTable]) throws
  /// Undoes `stopWrites`, as far as it was done.
  func resumeWrites(_ plan: ImportPlan, _ tables: [ImportedTable]) throws
  /// Call it after `resumeWrites`. It takes time, and skips tables that are busy.
  func undoPrepareStop(_ plan: ImportPlan) throws
  /// For the cluster, whose writes are always stopped in PostgreSQL's dialect: leaves it stopped as a source of this dialect is.
  /// Returns a message for the operator if it could not.
  func replaceStop(of cluster: PostgresDatabase, _ plan: ImportPlan, _ tables: [ImportedTable]) throws -> String?
  /// nil if `stopWrites` is quick enough.
  func stagedStop(of tables: [ImportedTable]) throws -> (any StagedStop)?
  /// Does what an earlier run's `StagedStop` has left undone.
  func completeStagedStop(_ plan: ImportPlan) throws
  /// Drops what `undoPrepareStop` has left.
  func dropStop(_ plan: ImportPlan) throws
}
