import EventLoop
import Metadata
import SQLite
import StorageEngine
import StorageModel

// Most statements take SQLite some microseconds, less than it takes to wake a worker. They are first tried on the loop's
// thread, within the limits of `SQLiteDatabase.briefly`. If that fails, for whatever reason, a worker runs them again.
extension SQLiteEngine {
  /// Steps of SQLite's virtual machine for one try.
  private static let briefSteps = 4_000
  /// After this many commits on the loop a worker makes one, which may start a checkpoint.
  private static let briefCommits = 64

  package func lookUp(_ fragment: ShardFragment, session: ShardSession) -> EncodedRows? {
    guard fragment.tablets.count == 1, let tablet = fragment.tablets.first, !fragment.isWrite,
      let summary = tablets[tablet.id], summary.isUsable,
      summary.definitionIndex == tablet.definitionIndex, let connection = pool.takeIdle(.reader, [tablet.id])
    else { return nil }
    defer { pool.give(connection) }
    guard connection.looksBrief(fragment) else { return nil }
    connection.setSession(session)
    let rows: EncodedRows? = connection.briefly(steps: Self.briefSteps) {
      let cursor = FragmentCursor(fragment, on: connection)
      defer { cursor.abandon() }
      let rows = try? cursor.next(limitBytes: Self.batchBytes)
      return cursor.isDone ? rows : nil
    }
    if rows == nil { connection.wasNotBrief(fragment) }
    return rows
  }

  /// Runs writes in a new SQLite transaction, which stays open. nil: nothing was done.
  func writeBriefly(_ statements: [EngineStatement], on connection: TabletConnection) -> [EngineOutcome]? {
    guard !connection.isInTransaction, statements.count <= 32,
      statements.allSatisfy({ connection.looksBrief($0.fragment) })
    else { return nil }
    let outcomes: [EngineOutcome]? = connection.briefly(steps: Self.briefSteps) {
      guard (try? connection.run("BEGIN IMMEDIATE")) != nil else { return nil }
      return try? statements.map { try StatementBatch.run($0, on: connection) }
    }
    if outcomes == nil {
      connection.endTransaction("ROLLBACK")
      for statement in statements { connection.wasNotBrief(statement.fragment) }
    }
    return outcomes
  }

  /// Commits the entry of a transaction that `writeBriefly` has run. False: the entry is still to be applied.
  func commitBriefly(_ entry: EngineEntry) -> Bool {
    // Beside large writes, the kernel makes even a small one wait.
    guard case .commit(let id, _, let index) = entry, lanes.isEmpty, snapshots.isEmpty, shadows.isEmpty,
      let transaction = transactions[id], transaction.isBrief, let (tablet, connection) = transaction.writers.first
    else { return false }
    connection.briefCommits = (connection.briefCommits + 1) % Self.briefCommits
    guard connection.briefCommits > 0, transaction.claimEnd() else { return false }
    connection.recorder?.reset()
    let committed: Void? = connection.briefly(steps: Self.briefSteps) {
      (try? connection.setAppliedIndex(index)).flatMap { _ in try? connection.run("COMMIT") }
    }
    connection.endTransaction("ROLLBACK")
    guard committed != nil else {
      resumed.insert(id)
      return false
    }
    contains(tablet, through: index)
    highestIndex = max(highestIndex, index)
    transactions[id] = nil
    free(transaction)
    return true
  }
}

extension TabletConnection {
  /// Whether to try a fragment as brief work: it is small, prepared, and has not failed there lately.
  fileprivate func looksBrief(_ fragment: ShardFragment) -> Bool {
    guard fragment.parameterRows <= 1, fragment.parameters.count <= SQLiteDatabase.briefBytes,
      let statement = preparedStatement(fragment.sql)
    else { return false }
    guard statement.runsUntilBrief > 0 else { return true }
    statement.runsUntilBrief -= 1
    return false
  }

  fileprivate func wasNotBrief(_ fragment: ShardFragment) { preparedStatement(fragment.sql)?.runsUntilBrief = 32 }
}
