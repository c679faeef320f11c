import EventLoop
import Execution
import MySQLParser
import PreparedStatements
import SQLTypes
import SessionCore

/// The behaviour of MySQL.
struct MySQLDialect: Dialect {
  /// Weak, because it owns the session.
  weak var backend: MySQLBackend?

  var chosenSchema: String? { backend?.variables.database }
  var generatedKeys: GeneratedKeys? { backend?.generatedKeys }
  var programHost: (any ProgramHost)? { backend }
  var tableLockTimeoutMilliseconds: Int? { backend.map { $0.variables.seconds("lock_wait_timeout") * 1000 } }
  var upsertsRowTwice: Bool { true }
  var restrictsReturningActions: Bool { true }
  var letsKeysChangeRows: Bool { false }
  var waitsForUncommittedParents: Bool { true }
  var writesNewestRows: Bool { true }
  var sendsWholeResults: Bool { true }
  var readsOwnWrites: Bool { true }
  var utilitiesTakeSnapshots: Bool { false }
  var checksUsageAtLookup: Bool { false }
  var mergesEqualKeys: Bool { false }
  /// The empty name is the anonymous user, who does not exist here.
  var emptyRoleNameIsCurrentUser: Bool { false }
  var dropsPrivilegesWithRole: Bool { true }
  var tracksGrantors: Bool { false }
  var bindsForeignKeysToIndexes: Bool { false }
  var allowsPartialGrants: Bool { false }

  func shape(of query: String) -> String {
    let bytes = Array(query.utf8)
    return StatementShape.text(bytes, tokens: MySQLScript.tokens(bytes, mode: backend?.variables.mode ?? []))
  }

  func saveVariables() -> @LoopActor () -> Void {
    guard let backend else { return {} }
    return {
      [
        values = backend.variables.values, names = backend.locks.names,
        ids = (backend.variables.lastInsertID, backend.completion.insertID)
      ] in
      (backend.variables.lastInsertID, backend.completion.insertID) = ids
      (backend.variables.values, backend.locks.names) = (values, names)
    }
  }

  func callSessionFunction(_ arguments: [StoredValue]) async throws(SQLError) -> StoredValue {
    guard let backend else { throw MySQLSession.gone }
    return try await backend.call(arguments)
  }
}
