import EventLoop
import Metadata
import SQLTypes
import StorageEngine
import StorageModel

/// Takes a batch of rows; returns false to stop.
typealias RowSink = @LoopActor (EncodedRows) async -> Bool

extension SQLiteEngine {
  /// Approximate size of a batch of rows.
  nonisolated static let batchBytes = 64 << 10

  /// Runs a query on the transaction's views. Returns the commits that each of its tablets had by then.
  @discardableResult
  func read(
    _ fragment: ShardFragment, _ transaction: EngineTransaction, _ session: ShardSession, _ rows: RowSink
  ) async throws(EngineFailure) -> [TabletID: Moment] {
    // A statement runs on the connection of one of its tablets, so there must be one.
    guard !fragment.tablets.isEmpty else {
      throw EngineFailure(error: SQLError(.protocolViolation, "a fragment must name the tablets that it reads"))
    }
    let names = fragment.distinctTablets
    let (forks, seen) = try await forks(of: names, transaction)
    let connection = try await pool.take(.reader, forks)
    defer { pool.give(connection) }
    if let all = readBriefly(fragment, on: connection, session) {
      if all.count > 0, await !rows(all) { throw EngineFailure(error: transaction.stop ?? .canceled) }
    } else {
      try await stream(FragmentCursor(fragment, on: connection), transaction, connection, session, rows)
    }
    return fragment.rowLocks.isEmpty ? [:] : Dictionary(uniqueKeysWithValues: zip(names, seen))
  }

  /// Sends rows in batches. Between batches the worker is free for other work.
  private func stream(
    _ cursor: FragmentCursor, _ transaction: EngineTransaction, _ connection: TabletConnection,
    _ session: ShardSession, _ rows: RowSink
  ) async throws(EngineFailure) {
    while !cursor.isDone {
      let batch = try await job(transaction, connection) { () throws(EngineFailure) in
        connection.setSession(session)
        return try cursor.next(limitBytes: Self.batchBytes)
      }
      let isWanted = batch.count == 0 ? true : await rows(batch)
      if !cursor.isDone, !isWanted || transaction.stop != nil || Task.isCancelled {
        await workers.run { cursor.abandon() }
        throw EngineFailure(error: transaction.stop ?? .canceled)
      }
    }
  }
}
