import Coordination
import EventLoop
import Metadata
import SQLTypes
import StorageEngine
import StorageModel

// Small writes that commit at once need no fork. They lock the whole tablet for a moment, and run in an open SQLite
// transaction on its file, which is committed when the log has them.
extension SQLiteEngine {
  /// Writes that take more steps of SQLite's virtual machine, some milliseconds, must lock their rows instead.
  private nonisolated static let singleWriteSteps = 300_000

  package func run(
    _ statements: [EngineStatement], on tablet: TabletID, in id: TransactionName, lockTimeoutMilliseconds: Int
  ) async throws(SQLError) -> [Result<EngineOutcome, EngineFailure>] {
    try begin(id, options: TransactionOptions(lockTimeoutMilliseconds: lockTimeoutMilliseconds))
    do throws(EngineFailure) {
      let transaction = try entered(id)
      defer { transaction.leave() }
      try checkUsable(tablet)
      try await lock(tablet, .exclusive, transaction)
      let connection = try await pool.take(.writer, tablet)
      transaction.writer = connection
      // The table may have been altered while they waited for the lock.
      let refusals = statements.map { redefinition(of: $0.fragment, transaction) }
      if transaction.doom == nil, refusals.allSatisfy({ $0 == nil }),
        let outcomes = writeBriefly(statements, on: connection)
      {
        transaction.isBrief = true
        return outcomes.map { .success($0) }
      }
      let outcomes = try await job(transaction, connection) { () throws(EngineFailure) in
        try connection.write(statements, refusals, maximumSteps: Self.singleWriteSteps)
      }
      if let doom = transaction.doom { throw EngineFailure(error: doom) }
      return outcomes
    } catch {
      await rollback(id)
      throw error.error
    }
  }

  package func runAtOnce(_ statements: [EngineStatement], on tablet: TabletID, in id: TransactionName)
    -> [EngineOutcome]?
  {
    let transaction = EngineTransaction(id: id, options: TransactionOptions())
    guard transactions[id] == nil, tablets[tablet]?.isUsable == true,
      statements.allSatisfy({ redefinition(of: $0.fragment, transaction) == nil }),
      tabletLocks.tryTablet(tablet, .exclusive, for: .transaction(id))
    else { return nil }
    transaction.locked.insert(tablet)
    (transaction.writer, transaction.isBrief) = (pool.takeIdle(.writer, tablet), true)
    let outcomes = transaction.writer.flatMap { writeBriefly(statements, on: $0) }
    if outcomes == nil { free(transaction) } else { transactions[id] = transaction }
    return outcomes
  }

  /// Runs writes in a new SQLite transaction, which stays open. nil: nothing was done.
  private func writeBriefly(_ statements: [EngineStatement], on connection: TabletConnection) -> [EngineOutcome]? {
    guard statements.count <= 32, statements.allSatisfy({ connection.looksBrief($0.fragment) }) else { return nil }
    let outcomes: [EngineOutcome]? = briefly(on: connection) {
      guard (try? connection.run("BEGIN IMMEDIATE")) != nil else { return nil }
      return try? statements.map { try connection.write($0) }
    }
    if outcomes == nil {
      connection.rollBack()
      for statement in statements { connection.wasNotBrief(statement.fragment) }
    } else if !connection.briefPauses.isEmpty {
      for statement in statements { connection.wasBrief(statement.fragment) }
    }
    return outcomes
  }

  /// Commits the entry of a transaction that `writeBriefly` has run. False: the entry is still to be applied.
  func commitBriefly(_ entry: EngineEntry) -> Bool {
    guard case .commit(let id, _, let index) = entry, isQuiet, let transaction = transactions[id], transaction.isBrief,
      let connection = transaction.writer, connection.mayCommitBriefly(), transaction.claimEnd()
    else { return false }
    let committed: Void? = briefly(on: connection) { try? connection.commit(through: index) }
    connection.rollBack()
    guard committed != nil else {
      resumed.insert(id)
      return false
    }
    contains(connection.tablet, through: index)
    publish([entry])
    highestIndex = max(highestIndex, index)
    transactions[id] = nil
    free(transaction)
    return true
  }
}

extension TabletConnection {
  fileprivate func write(_ statement: EngineStatement) throws(EngineFailure) -> EngineOutcome {
    try write(statement.fragment, statement.session, maximumRowBytes: EngineStatement.maximumRowBytes)
  }

  /// On a worker. A statement that fails is undone alone.
  ///
  /// - Parameter refusals: for each statement, why it must not run; nil: it runs.
  fileprivate func write(
    _ statements: [EngineStatement], _ refusals: [EngineFailure?], maximumSteps: Int
  ) throws(EngineFailure) -> [Result<EngineOutcome, EngineFailure>] {
    try run("BEGIN IMMEDIATE")
    var outcomes: [Result<EngineOutcome, EngineFailure>] = []
    for (statement, refusal) in zip(statements, refusals) {
      let outcome = within(steps: maximumSteps) {
        Result { () throws(EngineFailure) in
          if let refusal { throw refusal }
          return try write(statement)
        }
      }
      guard let outcome else {
        throw EngineFailure(error: SQLError(.programLimitExceeded, "the statement takes too long for a single write"))
      }
      // SQLite rolls the whole transaction back if the disk is full.
      if case .failure(let failure) = outcome, !isInTransaction { throw failure }
      outcomes.append(outcome)
    }
    return outcomes
  }
}
