import Metadata
import SQLTypes
import StorageEngine
import StorageModel

// Many statements read the same snapshot at a replica. The first one undoes the later commits, and the others use its fork.
extension SQLiteEngine {
  func sharedFork(of tablet: TabletID, at snapshot: Moment, _ point: ReplicaPoint, _ transaction: EngineTransaction)
    async throws(EngineFailure) -> Fork
  {
    let history = try await opened([tablet], former: transaction.formerTablets)[0]
    guard history.beginning.entry <= point.firstIndex, history.beginning.microseconds <= snapshot.microseconds else {
      throw EngineFailure(error: .beforeBeginning, tabletID: tablet)
    }
    if snapshot.covers(history.last), let fork = history.readOnlyFork { return fork }
    if let fork = history.pastFork(at: snapshot) { return fork }
    let (view, schema) = (TabletView(), history.schema)
    guard let update = view.update(to: snapshot, history, definitionIndex: 0, isWritten: false) else {
      throw EngineFailure(error: .beyondRetention(retention), tabletID: tablet)
    }
    try await apply(update, of: view, transaction)
    let fork = view.finish(update)
    if history.schema == schema { history.keep(fork, at: snapshot) }
    return fork
  }
}

extension SQLError {
  fileprivate static let beforeBeginning = SQLError(
    SQLState(rawValue: "72000"), "snapshot too old",
    detail: "A table was created, truncated, rewritten or moved after that moment, or its replicas have started since.",
    hint: "Read a later moment.")

  fileprivate static func beyondRetention(_ retention: Retention) -> SQLError {
    SQLError(
      SQLState(rawValue: "72000"), "snapshot too old",
      detail: "A replica keeps the changes of \(retention.seconds) s, up to \(retention.bytes >> 20) MiB, "
        + "and none from before a table moved there.",
      hint: "Read a later moment, or see: kunlog cluster retention")
  }
}
