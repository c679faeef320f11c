import Coordination
import EventLoop
import StorageModel

/// Takes a batch of rows; returns false to stop.
package typealias RowSink = @LoopActor (EncodedRows) async -> Bool

/// How far a fragment has come in a plain call.
@LoopActor
package enum FragmentProgress {
  /// Waits, runs the fragment to its end, and returns the number of changed rows.
  package typealias Rest = @LoopActor (RowSink) async throws(EngineFailure) -> UInt64

  case done(affected: UInt64, rows: EncodedRows?)
  /// It needs a lock or a worker. If the rest is dropped, the transaction's changes are as they were.
  case waits(Rest)

  /// Passes all result rows to the sink, and returns the number of changed rows.
  @discardableResult
  package func finish(_ sink: RowSink) async throws(EngineFailure) -> UInt64 {
    switch self {
    case .waits(let rest): return try await rest(sink)
    case .done(let affected, let rows):
      if let rows { _ = await sink(rows) }
      return affected
    }
  }
}

extension StorageEngine {
  /// Starts a fragment and finishes it.
  package func execute(_ fragment: ShardFragment, in id: TransactionName, session: ShardSession, rows: RowSink)
    async throws(EngineFailure) -> UInt64
  {
    try await start(fragment, in: id, session: session).finish(rows)
  }
}
