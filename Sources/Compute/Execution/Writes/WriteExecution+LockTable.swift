import EventLoop
import Metadata
import SQLPlan
import SQLTree
import SQLTypes

extension WriteExecution {
  /// Keeps other writers away until the end of the transaction.
  package func lock(table: ObjectID) async throws(SQLError) {
    try await session.inScope { (scope) throws(SQLError) in
      try await session.withReplanning(scope) { () throws(AttemptFailure) in
        try await lock(PartitionTree(table, image: session.image).leaves, scope)
      }
    }
  }

  /// SHARE UPDATE EXCLUSIVE, the weakest mode that excludes itself.
  private static let firstExclusiveMode = 4

  /// LOCK TABLE. Modes that exclude writers, or each other, lock the tablets like a writer of all rows. Readers never wait.
  /// The weaker modes are those of statements, which lock what they need themselves.
  func lock(
    _ names: [RelationName], mode: Int, isNoWait: Bool, text: String, _ scope: StatementScope
  ) async throws(SQLError) {
    guard session.isInBlock else {
      throw SQLError(.noActiveSQLTransaction, "LOCK TABLE can only be used in transaction blocks")
    }
    for name in names {
      let relation = try session.catalog.relation(name, text: text)
      if case .view = relation { continue }
      guard case .table(let table) = relation else {
        throw SQLError(.wrongObjectType, "\"\(name.name)\" is not a table or view")
      }
      if session.transaction?.isReadOnly == true { session.transaction?.announcedTables.insert(table.id) }
      guard mode >= Self.firstExclusiveMode else { continue }
      try session.catalog.check([.update, .delete, .truncate], on: table.id)
      try session.transactions.checkWritable("LOCK TABLE")
      do throws(SQLError) {
        try await session.withReplanning(scope) { () throws(AttemptFailure) in
          try await lock(PartitionTree(table.id, image: session.image).leaves, scope, isNoWait: isNoWait)
        }
      } catch {
        guard isNoWait, error.sqlState == .lockNotAvailable else { throw error }
        throw SQLError(.lockNotAvailable, "could not obtain lock on relation \"\(table.name)\"")
      }
    }
  }
}
