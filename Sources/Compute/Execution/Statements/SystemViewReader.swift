import EventLoop
import SQLPlanner
import SQLTypes
import SessionCore

/// Reads the system views whose rows are not in the catalog.
@LoopActor
package protocol SystemViewReader {
  /// What sessions, locks and moves are doing; nil for another view.
  func rows(of relation: VirtualRelation, for session: ComputeSession) async -> [[StoredValue]]?

  /// `kunlog.history`, some rows at a time.
  func readHistory(
    _ key: VirtualKey?, columns: [String], for session: ComputeSession, _ scope: StatementScope,
    into take: @LoopActor ([[StoredValue]]) async throws(SQLError) -> Void) async throws(SQLError)
}
