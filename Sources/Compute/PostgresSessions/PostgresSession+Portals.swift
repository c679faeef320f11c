import Execution
import PostgresWire
import PreparedStatements
import SQLTypes

// A query's portal must not see what its transaction writes after Bind. Nearly all portals run at once, so Bind opens none.
extension PostgresSession {
  /// Opens the queries that are bound and have not run, if the statement could change their rows.
  func openPortals(before statement: any ParsedStatement, _ backend: any SessionBackend) async throws(SQLError) {
    for (name, request) in machine.waitingPortals where statement.mayWrite {
      guard let query = statements[request.statement] else { continue }
      switch query.portalStart {
      case .atExecute: break
      case .refusedAfterWrites: machine.portalOutdated(name)
      case .beforeWrites:
        let result = try await backend.execute(query, parameters: request.parameters, endsTransaction: false)
        guard case .rows(let source) = result else { continue }
        let cursor = RowCursor(source, formats: request.resultFormats, context: backend.conversionContext)
        cursors[request.portal] = cursor
        machine.portalOpened(name)
        try await cursor.begin()
        guard source.columns.map(\.type.oid) == query.columns?.map(\.type.oid) else { throw .cachedPlanChanged }
      }
    }
  }
}
