import EventLoop
import Metadata
import SQLTypes
import StorageEngine
import StorageModel

extension SQLiteEngine {
  /// Approximate size of a batch of rows.
  nonisolated static let batchBytes = 64 << 10

  /// Starts a query on the transaction's views.
  func read(_ fragment: ShardFragment, _ transaction: EngineTransaction, _ session: ShardSession) throws(EngineFailure)
    -> FragmentProgress
  {
    // A statement runs on the connection of one of its tablets, so there must be one.
    guard !fragment.tablets.isEmpty else {
      throw EngineFailure(error: SQLError(.protocolViolation, "a fragment must name the tablets that it reads"))
    }
    let forks: Eventual<[Fork]> =
      if let fork = committedFork(for: fragment, transaction) { .ready([fork]) } else {
        try self.forks(of: fragment.distinctTablets, transaction)
      }
    if case .ready(let forks) = forks, let rows = readBriefly(fragment, forks, session) {
      return .done(affected: 0, rows: rows.count > 0 ? rows : nil)
    }
    return .waits { [self] (sink) async throws(EngineFailure) in
      let ready = try await forks.value()
      if case .waits = forks, let rows = readBriefly(fragment, ready, session) {
        if rows.count > 0 { _ = await sink(rows) }
        return 0
      }
      // The plan for a virtual table would not name the index.
      let isMerged = ready[0].version != nil && !fragment.sql.utf8.starts(with: "EXPLAIN ".utf8)
      let connection = try await pool.take(isMerged ? .merger : .reader, ready)
      defer { pool.give(connection) }
      if ready.count == 1, let rows = await readByKey(fragment, on: connection, session) {
        if rows.count > 0 { _ = await sink(rows) }
        return 0
      }
      try await stream(FragmentCursor(fragment, on: connection), transaction, connection, session, sink)
      return 0
    }
  }

  /// The fork with all commits, for a query that cannot read a row which its transaction has written. Its own fork then stays as it is.
  private func committedFork(for query: ShardFragment, _ transaction: EngineTransaction) -> Fork? {
    guard transaction.snapshot == nil, query.tablets.count == 1, case let tablet = query.tablets[0].id,
      let history = history[tablet]
    else { return nil }
    if let view = transaction.views[tablet] {
      guard let changes = view.own.searchable, !query.mayRead(anyOf: changes) else { return nil }
    }
    history.usedAt = Loop.roughlyNow
    return history.readOnlyFork
  }

  /// All rows of a query; nil: it needs a worker.
  private func readBriefly(_ fragment: ShardFragment, _ forks: [Fork], _ session: ShardSession) -> EncodedRows? {
    guard forks[0].version == nil, let connection = pool.takeIdle(.reader, forks) else { return nil }
    defer { pool.give(connection) }
    return readBriefly(fragment, on: connection, session)
  }

  /// The same for a query that needs only one row of a `RowStore`.
  private func readByKey(_ fragment: ShardFragment, on connection: TabletConnection, _ session: ShardSession) async
    -> EncodedRows?
  {
    guard let overlay = connection.overlays?.main, overlay.isEmpty else { return nil }
    func run(with rows: BriefRows) -> (result: EncodedRows?, missed: [KeySearch?]) {
      overlay.briefRows = rows
      let result = readBriefly(fragment, on: connection, session)
      let missed = overlay.briefRows.take()?.missed ?? []
      return (missed.isEmpty ? result : nil, missed)
    }
    let trial = run(with: BriefRows())
    guard trial.missed.count == 1, let search = trial.missed[0],
      let rows = await keyReads.rows(search, in: overlay.version, of: overlay.tablet)
    else { return trial.result }
    return run(with: BriefRows(fetched: (search, rows))).result
  }

  private func readBriefly(_ fragment: ShardFragment, on connection: TabletConnection, _ session: ShardSession)
    -> EncodedRows?
  {
    briefly(fragment, on: connection) {
      connection.setSession(session)
      let cursor = FragmentCursor(fragment, on: connection)
      defer { cursor.abandon() }
      let rows = try? cursor.next(limitBytes: Self.batchBytes)
      return cursor.isDone ? rows : nil
    }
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
