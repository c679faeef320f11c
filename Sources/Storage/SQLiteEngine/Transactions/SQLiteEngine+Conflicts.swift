import Coordination
import EventLoop
import Metadata
import SQLTypes
import StorageEngine

// Locks rows after a statement has used them, and finds out whether others have changed them before.
extension SQLiteEngine {
  /// So many rows are locked in one turn of the loop.
  static let rowsPerTurn = 8192

  /// Locks the rows, waiting for them if necessary. False: one has changed since it was read, and the statement must run
  /// again.
  ///
  /// - Parameters:
  ///   - seen: the commits that the statement has seen.
  ///   - waitsForAll: goes on after it has waited for a row that has changed. Else a statement of many rows could meet
  ///     another one each time.
  ///   - mindsMoves: see `hasChanged`.
  ///   - isInOrder: takes the earlier rows before it waits. Otherwise it could later wait for one of them with this row held.
  func claim(
    _ rows: [TabletLocks.Row], _ history: TabletHistory, seen: Moment, _ transaction: EngineTransaction,
    waitsForAll: Bool, mindsMoves: Bool = true, isInOrder: Bool = false
  ) async throws(EngineFailure) -> Bool {
    let tablet = history.tablet
    var mayHaveChanged = transaction.snapshot != nil
    var start = 0
    while start < rows.count {
      let part = rows.count <= Self.rowsPerTurn ? rows : Array(rows[start...].prefix(Self.rowsPerTurn))
      switch tabletLocks.settle(
        tablet, part, for: .transaction(transaction.id), seen: seen.sequence, applied: history.last.sequence)
      {
      case .stands: break
      case .repeats: mayHaveChanged = true
      case .waits(let row):
        if isInOrder {
          _ = tabletLocks.takeRows(tablet, Array(part.prefix { $0 != row }), for: .transaction(transaction.id))
        }
        try await wait(for: row, tablet, transaction)
        if !waitsForAll, transaction.snapshot == nil || transaction.options.isRepeatableRead,
          try await hasChanged([row], history, seen: seen, transaction, mindsMoves: mindsMoves)
        {
          return false
        }
        mayHaveChanged = true
        continue
      }
      start += part.count
      if start < rows.count { try? await loopSleep(milliseconds: 0) }
      do throws(SQLError) {
        try await tabletLocks.spillRows(of: transaction.locked, .transaction(transaction.id), to: spill, workers)
      } catch {
        throw EngineFailure(error: error, tabletID: tablet)
      }
      if let stop = transaction.stop { throw EngineFailure(error: stop) }
    }
    guard mayHaveChanged else { return true }
    return try await !hasChanged(rows, history, seen: seen, transaction, mindsMoves: mindsMoves)
  }

  /// `claim` for a statement that has just run on the loop. False: a row is held or has changed, and nothing is locked.
  func tryClaim(
    _ rows: [TabletLocks.Row], _ tablet: TabletID, _ transaction: EngineTransaction, _ unseen: UnseenCommits
  ) -> Bool {
    let owner = TabletLocks.Owner.transaction(transaction.id)
    return !unseen.conflict(with: rows) && !tabletLocks.mustSpillRows(of: transaction.locked, owner, to: spill)
      && tabletLocks.takeRows(tablet, rows, for: owner)
  }

  func wait(
    for row: TabletLocks.Row, _ tablet: TabletID, _ transaction: EngineTransaction
  ) async throws(EngineFailure) {
    do throws(SQLError) {
      try await tabletLocks.acquireRow(
        tablet, row, for: .transaction(transaction.id),
        timeoutMilliseconds: transaction.options.lockTimeoutMilliseconds, givesWay: transaction.options.givesWay)
    } catch {
      throw EngineFailure(error: error, tabletID: tablet)
    }
    if let stop = transaction.stop { throw EngineFailure(error: stop) }
  }

  /// Whether a commit that a statement has not seen has changed one of its locked rows. Throws 40001 if running it again
  /// does not help: the commit is later than its snapshot, or has moved the row to another partition.
  ///
  /// - Parameter mindsMoves: false for an INSERT, to which a row that has gone is just gone.
  func hasChanged(
    _ rows: [TabletLocks.Row], _ history: TabletHistory, seen: Moment, _ transaction: EngineTransaction,
    mindsMoves: Bool
  ) async throws(EngineFailure) -> Bool {
    guard !rows.isEmpty else { return false }
    if let later = try await changedAfterSnapshot(history, transaction) {
      guard rows.contains(where: later.conflicts) else { return false }
      // A statement that takes a new snapshot and tries again finds them free.
      transaction.view(of: history.tablet).holdsLocks = true
      throw EngineFailure(error: .concurrentChange(), tabletID: history.tablet)
    }
    guard transaction.snapshot == nil else { return false }
    guard seen.covers(history.indexedSince), let commits = history.commits(after: seen) else { return true }
    guard !commits.isEmpty else { return false }
    let changed = try await changedRows(by: commits, history)
    guard mindsMoves, let move = rows.compactMap(changed.move).max() else {
      return rows.contains(where: changed.conflicts)
    }
    throw EngineFailure(error: move.error, tabletID: history.tablet)
  }

  /// What the commits after the transaction's snapshot have changed; nil: it has none, or there are none.
  func changedAfterSnapshot(
    _ history: TabletHistory, _ transaction: EngineTransaction
  ) async throws(EngineFailure) -> ChangedRows? {
    guard let snapshot = transaction.snapshot, !snapshot.covers(history.last) else { return nil }
    guard snapshot.covers(history.indexedSince) else {
      throw EngineFailure(
        error: .concurrentChange(
          detail:
            "A table was changed and then got a new key, type or unique index since the transaction's first statement."),
        tabletID: history.tablet)
    }
    let view = transaction.view(of: history.tablet)
    guard let commits = view.newCommits(after: snapshot, history) else { throw self.history.tooOld(history) }
    let sequence = history.last.sequence
    return view.addLater([try await changedRows(by: commits, history)], after: snapshot, through: sequence)
  }

  private func changedRows(
    by commits: [TabletHistory.Commit], _ history: TabletHistory
  ) async throws(EngineFailure) -> ChangedRows {
    let unread = commits.filter { $0.rows == nil }
    if !unread.isEmpty {
      let changes = unread.map { ($0.changes, $0.movedRows) }
      let found = try await withLocking(of: history.tablet, changeBytes: changes.reduce(0) { $0 + $1.0.count }) {
        (connection) throws(EngineFailure) in
        try changes.map { (change) throws(EngineFailure) in try ChangedRows(change.0, moved: change.1, on: connection) }
      }
      for (commit, rows) in zip(unread, found) { commit.rows = rows }
    }
    return commits.reduce(into: ChangedRows()) { $0.add($1.rows!) }
  }

  /// Runs work that reads changes with the help of the tablet's schema.
  func withLocking<Value: Sendable>(
    of tablet: TabletID, changeBytes: Int, _ work: @escaping @Sendable (TabletConnection) throws(EngineFailure) -> Value
  ) async throws(EngineFailure) -> Value {
    let connection = try await pool.take(.reader, opened([tablet]).compactMap(\.fileFork))
    defer { pool.give(connection) }
    if changeBytes <= Self.briefChangeBytes, let value = briefly(on: connection, { try? work(connection) }) {
      return value
    }
    return try await workers.run { Result { () throws(EngineFailure) in try work(connection) } }.get()
  }

  // MARK: Prepared under another leader

  package func adopt(_ id: TransactionName, _ changesets: [TabletChangeset]) async {
    let transaction = EngineTransaction(id: id, options: TransactionOptions())
    transaction.isSealed = true
    transaction.isAdopted = true
    transactions[id] = transaction
    for changeset in changesets.sorted(by: { $0.tabletID < $1.tabletID })
    where tablets[changeset.tabletID]?.isLost != true {
      await adopt(changeset, .transaction(id))
      transaction.noteLock(on: changeset.tabletID)
    }
  }

  private func adopt(_ changeset: TabletChangeset, _ owner: TabletLocks.Owner) async {
    let tablet = changeset.tabletID
    // The only possible holders are schema changes of an earlier leadership, and those end by themselves.
    try? await tabletLocks.acquire(tablet, .shared, for: owner, timeoutMilliseconds: 0)
    if changeset.definitions.isEmpty, (try? await takeRows(of: changeset, owner)) == true { return }
    // A transaction that has locked the whole tablet is the only one that is prepared there.
    try? await tabletLocks.acquire(tablet, .exclusive, for: owner, timeoutMilliseconds: 0)
  }

  /// False if a row is not free.
  private func takeRows(of changeset: TabletChangeset, _ owner: TabletLocks.Owner) async throws(EngineFailure) -> Bool {
    let tablet = changeset.tabletID
    for piece in try await workers.run({ Result { () throws(EngineFailure) in try changeset.bytes.pieces() } }).get() {
      let (rows, hiddenKey) = try await locks(of: piece, in: tablet)
      hiddenKeys[tablet] = max(hiddenKey, hiddenKeys[tablet] ?? 0)
      guard !rows.isEmpty else { return false }
      for start in stride(from: 0, to: rows.count, by: Self.rowsPerTurn) {
        if start > 0 { try? await loopSleep(milliseconds: 0) }
        guard tabletLocks.takeRows(tablet, Array(rows[start...].prefix(Self.rowsPerTurn)), for: owner) else {
          return false
        }
      }
      // If the disk is full, they stay in memory.
      try? await tabletLocks.spillRows(of: [tablet], owner, to: spill, workers)
    }
    return true
  }

  /// See `TabletConnection.locks`.
  func locks(
    of piece: LargeBytes, in tablet: TabletID
  ) async throws(EngineFailure) -> (rows: [TabletLocks.Row], hiddenKey: Int64) {
    try await withLocking(of: tablet, changeBytes: piece.count) { (connection) throws(EngineFailure) in
      try connection.locks(of: piece)
    }
  }
}

extension TabletConnection {
  /// What a piece of a changeset locks, and the highest hidden key of a new row.
  func locks(of piece: LargeBytes) throws(EngineFailure) -> (rows: [TabletLocks.Row], hiddenKey: Int64) {
    let (changes, locking) = (try piece.loaded(), try rowLocking())
    let computed = try locking.computedValues(of: changes, on: self)
    do throws(ChangeReader.Failure) {
      return (try locking.rows(of: changes) + computed, try locking.newHiddenKeys(in: changes)?.upperBound ?? 0)
    } catch {
      throw .damagedChanges(error, tablet)
    }
  }
}
