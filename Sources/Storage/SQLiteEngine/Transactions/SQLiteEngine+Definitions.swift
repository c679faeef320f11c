import Coordination
import EventLoop
import Metadata
import SQLTypes
import StorageEngine
import StorageModel
import TabletSQL

// A fragment's SQL was planned for one definition of each table. A table may be altered while the fragment waits for a
// lock, or while it reads, because readers take no lock.
//
// `TabletSummary.definitionIndex` changes before the tablet's file does. So if it is still the planned one when the
// first rows arrive, the rows are from the planned table.
extension SQLiteEngine {
  /// Runs the rest of a fragment that has to wait. Throws `SQLError.redefined` if a table gets another definition meanwhile.
  func finishAsPlanned(
    _ rest: @escaping FragmentProgress.Rest, of fragment: ShardFragment, _ transaction: EngineTransaction,
    _ rows: RowSink
  ) async throws(EngineFailure) -> UInt64 {
    try checkDefinitions(fragment, transaction)
    transaction.hasGivenRows = false
    let affected: UInt64
    do throws(EngineFailure) {
      affected = try await rest { batch in
        if !transaction.hasGivenRows {
          guard self.redefinition(of: fragment, transaction) == nil else { return false }
          transaction.hasGivenRows = true
        }
        return await rows(batch)
      }
    } catch {
      // It may have failed because of the new definition, for instance because a column is gone.
      if !transaction.hasGivenRows { try checkDefinitions(fragment, transaction) }
      throw error
    }
    if !transaction.hasGivenRows, let failure = redefinition(of: fragment, transaction) {
      // It may have read an altered table, and its writes can no longer be undone alone.
      if fragment.isWrite, !fragment.kind.changesNothing { transaction.doom = .alteredSinceFirstRead }
      throw failure
    }
    return affected
  }

  func checkDefinitions(_ fragment: ShardFragment, _ transaction: EngineTransaction) throws(EngineFailure) {
    if let failure = redefinition(of: fragment, transaction) { throw failure }
  }

  /// The error for a fragment that was planned for another definition of a table; nil if all definitions match.
  func redefinition(of fragment: ShardFragment, _ transaction: EngineTransaction) -> EngineFailure? {
    for tablet in fragment.tablets where !tablet.isFormer {
      let present = transaction.definitionIndex(of: tablet.id) ?? tablets[tablet.id]?.definitionIndex
      guard let present, present != tablet.definitionIndex else { continue }
      return EngineFailure(error: .redefined(tablet.id), tabletID: tablet.id)
    }
    return nil
  }
}

// A transaction's own definitions. They are among its changes, so savepoints, the log and other replicas treat them like
// rows.
extension SQLiteEngine {
  package func definitionIndexes(in id: TransactionName) -> [TabletID: UInt64] {
    guard let transaction = transactions[id] else { return [:] }
    return transaction.views.keys.reduce(into: [:]) { $0[$1] = transaction.definitionIndex(of: $1) }
  }

  package func define(
    _ tablet: TabletID, as definition: TabletRedefinition, in id: TransactionName
  ) async throws(EngineFailure) {
    let transaction = try entered(id)
    defer { transaction.leave() }
    try checkUsable(tablet)
    defer { unlockIfUnused(tablet, transaction) }
    try await lockWhole(tablet, .againstWrites, transaction)
    let view = transaction.view(of: tablet)
    view.setSavepoint(transaction.savepoint)
    view.define(definition, columnCount: definition.columnCount)
  }
}

extension TabletRedefinition {
  /// Columns of the tablet's table, including a hidden key.
  fileprivate var columnCount: Int {
    TabletSchema.columnNames(table).count + (indexes.contains { $0.isRowKey } ? 0 : 1)
  }
}

extension SQLError {
  /// The transaction's snapshot holds the table with its old definition.
  static let alteredSinceFirstRead = SQLError(
    .serializationFailure, "could not serialize access: a table was altered since the transaction first used it",
    hint: "Retry the transaction.")
}
