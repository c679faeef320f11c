import EventLoop
import Execution
import PreparedStatements
import SQLTypes
import SessionCore

/// The behaviour of PostgreSQL.
package struct PostgresDialect: Dialect {
  package var chosenSchema: String? { nil }
  package var generatedKeys: GeneratedKeys? { nil }
  package var upsertsRowTwice: Bool { false }
  package var restrictsReturningActions: Bool { false }
  package var letsKeysChangeRows: Bool { true }
  package var waitsForUncommittedParents: Bool { false }
  package var writesNewestRows: Bool { false }
  package var sendsWholeResults: Bool { false }
  package var tableLockTimeoutMilliseconds: Int? { nil }
  package var readsOwnWrites: Bool { false }
  package var utilitiesTakeSnapshots: Bool { true }
  package var checksUsageAtLookup: Bool { true }
  package var mergesEqualKeys: Bool { true }
  package var emptyRoleNameIsCurrentUser: Bool { true }
  package var dropsPrivilegesWithRole: Bool { false }
  package var tracksGrantors: Bool { true }
  package var bindsForeignKeysToIndexes: Bool { true }
  package var allowsPartialGrants: Bool { true }

  package func shape(of query: String) -> String { StatementShape.text(query) }

  package func saveVariables() -> @LoopActor () -> Void { {} }

  package var programHost: (any ProgramHost)? { nil }

  package func callSessionFunction(_ arguments: [StoredValue]) async throws(SQLError) -> StoredValue {
    throw SQLError(.featureNotSupported, "this function needs a session of MySQL's protocol")
  }
}

extension Dialect where Self == PostgresDialect {
  /// The dialect in which every session begins.
  package static var postgres: Self { Self() }
}
