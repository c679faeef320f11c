import EventLoop
import Execution
import Plans
import SQLTypes
import SessionCore

/// The system views that ask other nodes or the session.
package struct LiveViews: SystemViewReader {
  package init() {}

  package func rows(of relation: VirtualRelation, for session: ComputeSession) async -> [[StoredValue]]? {
    await ClusterTables(session: session).rows(of: relation)
  }

  package func readHistory(
    _ key: VirtualKey?, columns: [String], for session: ComputeSession, _ scope: StatementScope,
    into take: @LoopActor ([[StoredValue]]) async throws(SQLError) -> Void
  ) async throws(SQLError) {
    try await HistoryTable(session: session, scope: scope).read(key, columns: columns, into: take)
  }
}
