import EventLoop
import Execution
import Plans
import SQLTypes
import SessionCore

/// The system views that ask other nodes or the session.
package struct LiveViews: SystemViewReader {
  package init() {}

  package func rows(of relation: VirtualRelation, for session: ComputeSession) async -> [[StoredValue]]? {
    // The rows have the columns of version 15. Later columns are counters that stay 0, or NULL.
    let first =
      relation.content == .catalog ? SystemRelations.of(.v15).relation(oid: relation.oid) ?? relation : relation
    let rows = await ClusterTables(session: session).rows(of: first)
    guard first.columns != relation.columns else { return rows }
    let places = relation.columns.map { column in (first.columns.firstIndex { $0.name == column.name }, column.type) }
    return rows?.map { row in
      places.map { place, type in
        place.map { row[$0] } ?? (type == .int8 ? .integer(0) : type == .float8 ? .real(0) : .null)
      }
    }
  }

  package func readHistory(
    _ key: VirtualKey?, columns: [String], for session: ComputeSession, _ scope: StatementScope,
    into take: @LoopActor ([[StoredValue]]) async throws(SQLError) -> Void
  ) async throws(SQLError) {
    try await HistoryTable(session: session, scope: scope).read(key, columns: columns, into: take)
  }
}
