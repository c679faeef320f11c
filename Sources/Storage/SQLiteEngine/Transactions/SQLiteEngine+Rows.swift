import EventLoop
import Metadata
import SQLTypes
import SQLite
import StorageEngine
import StorageModel
import TabletSQL

// Statements that lock rows instead of the whole tablet. A statement runs at once in its own SQLite transaction, over
// the committed rows and the earlier changes of its transaction. The SQLite transaction is rolled back. Then the rows
// that it wrote are locked, and its recorded changes are kept (`TabletOverlay`). If another transaction holds one of
// the rows, or has committed a change of one meanwhile, the statement runs again.
extension SQLiteEngine {
  /// A statement with more parameter rows locks the whole tablet.
  private static let maximumParameterRows = 1024
  /// A transaction with larger changes locks the whole tablet, because its changes are applied again for each
  /// statement.
  private static let maximumOverlayBytes = 256 << 10

  package func hasLockedRows(_ tablet: TabletID, besides: Set<TransactionID>) -> Bool {
    tabletLocks.table.isShared(tablet) {
      if case .transaction(let id) = $0 { !besides.contains(id) } else { false }
    }
  }

  /// Runs a statement that locks the rows it changes; nil if it must lock the whole tablet instead. Then nothing was
  /// done.
  func writeRows(
    _ fragment: ShardFragment, _ transaction: EngineTransaction, _ session: ShardSession,
    _ rows: @escaping @LoopActor (EncodedRows) async -> Bool
  ) async throws(EngineFailure) -> UInt64? {
    let tablet = fragment.tablets[0].id
    guard fragment.locking != .tablet, fragment.parameterRows <= Self.maximumParameterRows,
      fragment.parameters.count <= Self.maximumOverlayBytes,
      transaction.writers[tablet] == nil, transaction.definitions[tablet] == nil
    else { return nil }
    try await lock(tablet, .shared, transaction)
    do throws(EngineFailure) {
      guard tablets[tablet] != nil else { throw missing(tablet) }
      // No schema change comes while the shared lock is held.
      try checkDefinitions(fragment, transaction)
      if let result = try await changeRows(fragment, transaction, session) {
        if !transaction.needsLock(tablet) { unlock(tablet, transaction) }
        for batch in result.rows where await !rows(batch) {
          throw EngineFailure(error: .canceled)
        }
        return result.affected
      }
    } catch {
      if !transaction.needsLock(tablet) { unlock(tablet, transaction) }
      throw error
    }
    if !transaction.needsLock(tablet) { unlock(tablet, transaction) }
    return nil
  }

  private func changeRows(
    _ fragment: ShardFragment, _ transaction: EngineTransaction, _ session: ShardSession
  ) async throws(EngineFailure) -> RowStatement.Result? {
    let tablet = fragment.tablets[0].id
    transaction.overlays[tablet, default: TabletOverlay()].setSavepoints(transaction.savepoints)
    transaction.beginSnapshot(at: highestIndex)
    while true {
      try checkUnchanged(tablet, transaction)
      let changes = transaction.overlays[tablet]!.changes
      let outcome = try await run(fragment, over: ground([tablet], [tablet], transaction), transaction, session)
      switch outcome {
      case .success(var result):
        try transaction.snapshot?.check(result.indexes)
        try number(&result, tablet)
        guard result.changes.count + changes.count <= Self.maximumOverlayBytes else { return nil }
        guard try await lockRows(result, tablet, transaction) else { continue }
        if !result.changes.isEmpty { transaction.overlays[tablet]!.append(result.changes) }
        if !result.locks.isEmpty { transaction.overlays[tablet]!.holdsRows = true }
        return result
      case .tooLarge: return nil
      case .failure(let failure, let names):
        guard try await mayEndOtherwise(failure, names, tablet, transaction) else {
          throw failure
        }
        // The conflicting row is unknown, so lock the whole tablet and run the statement again.
        if names.isEmpty { return nil }
      }
    }
  }

  /// Gives new rows without a primary key numbers that no other open transaction has given to its own.
  private func number(_ result: inout RowStatement.Result, _ tablet: TabletID) throws(EngineFailure) {
    guard let keys = result.newHiddenKeys else { return }
    let last = hiddenKeys[tablet] ?? 0
    let distance = max(0, last + 1 - keys.lowerBound)
    hiddenKeys[tablet] = max(last, keys.upperBound + distance)
    guard distance > 0 else { return }
    do throws(ChangeReader.Failure) {
      result.changes = try RowLocking.renumbered(result.changes, keys, by: distance)
      result.locks = try result.locking.rows(of: result.changes)
    } catch {
      throw .damagedChanges(error, tablet)
    }
  }

  /// Locks the rows that a statement has written, including unchanged ones; false if the statement must run again.
  private func lockRows(
    _ result: RowStatement.Result, _ tablet: TabletID, _ transaction: EngineTransaction
  ) async throws(EngineFailure) -> Bool {
    let end = tabletLocks.settle(
      tablet, result.locks + result.computedLocks, for: .transaction(transaction.id), seen: result.indexes[tablet] ?? 0,
      applied: tablets[tablet]?.appliedIndex ?? 0)
    switch end {
    case .stands: return true
    case .repeats: return false
    case .waits(let row):
      try await wait(for: row, tablet, transaction)
      return false
    }
  }

  func wait(
    for row: TabletLocks.Row, _ tablet: TabletID, _ transaction: EngineTransaction
  ) async throws(EngineFailure) {
    do throws(SQLError) {
      try await tabletLocks.acquireRow(
        tablet, row, for: .transaction(transaction.id),
        timeoutMilliseconds: transaction.options.lockTimeoutMilliseconds)
    } catch {
      throw EngineFailure(error: error, tabletID: tablet)
    }
    if let stop = transaction.stop { throw EngineFailure(error: stop) }
  }

  /// An open transaction may delete the conflicting row: waits for it. False if there is none, so the failure is final.
  ///
  /// - Parameter names: what the violating row is and has; empty if that is unknown.
  private func mayEndOtherwise(
    _ failure: EngineFailure, _ names: [TabletLocks.RowKey], _ tablet: TabletID, _ transaction: EngineTransaction
  ) async throws(EngineFailure) -> Bool {
    switch failure.constraint {
    case .primaryKey, .unique, .index: break
    default: return false
    }
    let owner = TabletLocks.Owner.transaction(transaction.id)
    guard !names.isEmpty else { return tabletLocks.table.isShared(tablet) { $0 != owner } }
    for name in names {
      let row = TabletLocks.Row(name, .keyShare)
      guard tabletLocks.table.isHeld(tablet, row, againstOwner: owner) else { continue }
      try await wait(for: row, tablet, transaction)
      return true
    }
    return false
  }

  // MARK: From rows to the tablet

  /// Applies the transaction's overlay on the connection that writes the tablet, once the whole tablet is locked.
  func carryOver(
    _ tablet: TabletID, to connection: TabletConnection, _ transaction: EngineTransaction
  ) async throws(EngineFailure) {
    guard let overlay = transaction.overlays.removeValue(forKey: tablet), !overlay.isEmpty else { return }
    let definitions = transaction.definitions
    let failure: EngineFailure? = await job(transaction, connection) {
      do throws(EngineFailure) {
        try connection.run("BEGIN IMMEDIATE")
        connection.definitions = definitions
        try connection.put(overlay)
        return nil
      } catch {
        connection.endTransaction("ROLLBACK")
        return error
      }
    }
    guard let failure else { return }
    transaction.overlays[tablet] = overlay
    pool.give(connection)
    throw failure
  }

  /// Takes the locks of a transaction that was prepared under another leader.
  func adopt(_ changeset: TabletChangeset, _ transaction: EngineTransaction) async {
    let (tablet, owner) = (changeset.tabletID, TabletLocks.Owner.transaction(transaction.id))
    // The only possible holders are schema changes of an earlier leadership, and those end by themselves.
    try? await tabletLocks.acquire(tablet, .shared, for: owner, timeoutMilliseconds: 0)
    let (rows, hiddenKey) = (try? await locks(of: changeset)) ?? ([], nil)
    if let hiddenKey { hiddenKeys[tablet] = max(hiddenKey, hiddenKeys[tablet] ?? 0) }
    if !rows.isEmpty, tabletLocks.takeRows(tablet, rows, for: owner) { return }
    // A transaction that has locked the whole tablet is the only one that is prepared there.
    try? await tabletLocks.acquire(tablet, .exclusive, for: owner, timeoutMilliseconds: 0)
  }

  /// What the changes lock, and the highest hidden key of a new row.
  private func locks(
    of changeset: TabletChangeset
  ) async throws(EngineFailure) -> (rows: [TabletLocks.Row], hiddenKey: Int64?) {
    let tablet = changeset.tabletID
    guard tablets[tablet] != nil, changeset.definitions.isEmpty else { throw missing(tablet) }
    let connection = try await pool.take(.reader, [tablet])
    let result: Result<([TabletLocks.Row], Int64?), EngineFailure> = await workers.run {
      do throws(EngineFailure) {
        let locking = try connection.rowLocking()
        let computed = try locking.computedValues(of: changeset.bytes, on: connection)
        do throws(ChangeReader.Failure) {
          return .success(
            (
              try locking.rows(of: changeset.bytes) + computed,
              try locking.newHiddenKeys(in: changeset.bytes)?.upperBound
            ))
        } catch {
          return .failure(.damagedChanges(error, tablet))
        }
      } catch {
        return .failure(error)
      }
    }
    pool.give(connection)
    return try result.get()
  }
}

/// Runs a statement over the committed rows and its transaction's earlier changes.
enum RowStatement {
  struct Result {
    var affected: UInt64
    var rows: [EncodedRows]
    /// The recorded changes; empty if it changed nothing.
    var changes: [UInt8]
    /// What it must lock: the rows that it has written, including those that an update left unchanged.
    var locks: [TabletLocks.Row]
    /// The values of unique indexes that only SQLite can compute.
    let computedLocks: [TabletLocks.Row]
    let locking: RowLocking
    /// The hidden keys of new rows, in a table without a primary key.
    var newHiddenKeys: ClosedRange<Int64>?
    /// The last log entry that each tablet contained.
    var indexes: [TabletID: UInt64]
  }

  /// Limits in steps of SQLite's virtual machine, some tens of milliseconds. No entries are applied while such a
  /// statement runs, so a longer one must lock the whole tablet.
  private static let writeSteps = 300_000
  private static let readSteps = 1_000_000

  enum Outcome {
    case success(Result)
    /// Too many rows or changes for memory, or too many steps.
    case tooLarge
    /// With the names of the row that violates a constraint and of its unique values, if it is known.
    case failure(EngineFailure, [TabletLocks.RowKey])
  }

  /// On a worker. Rolls back all that it did.
  static func run(
    _ fragment: ShardFragment, over ground: OverlaidGround, on connection: TabletConnection, _ session: ShardSession
  ) -> Outcome {
    ground.enter()
    connection.recorder?.notesUnchangedRows = true
    defer {
      connection.recorder?.notesUnchangedRows = false
      connection.endTransaction("ROLLBACK")
      ground.leave()
    }
    let limit = StepLimit(connection, steps: fragment.isWrite ? writeSteps : readSteps)
    defer { limit.end() }
    do throws(EngineFailure) {
      connection.setSession(session)
      let indexes = try ground.begin(on: connection)
      let cursor = FragmentCursor(fragment, on: connection)
      var rows: [EncodedRows] = []
      var size = 0
      while !cursor.isDone {
        let batch = try cursor.next(limitBytes: 64 << 10)
        if batch.count > 0 { rows.append(batch) }
        size += batch.bytes.count
        guard size <= EngineStatement.maximumRowBytes else {
          cursor.abandon()
          return .tooLarge
        }
      }
      return .success(try result(of: cursor, rows, fragment, connection, indexes))
    } catch {
      if limit.isReached || error.error.sqlState == .programLimitExceeded { return .tooLarge }
      return .failure(
        error, (try? connection.rowLocking().names(of: error.failingRow, on: connection.database())) ?? [])
    }
  }

  private static func result(
    of cursor: FragmentCursor, _ rows: [EncodedRows], _ fragment: ShardFragment, _ connection: TabletConnection,
    _ indexes: [TabletID: UInt64]
  ) throws(EngineFailure) -> Result {
    let changes = connection.recorder?.takeChangeset() ?? []
    let unchanged = connection.recorder?.takeUnchangedRows() ?? []
    let locking = try connection.rowLocking()
    let computed = try locking.computedValues(of: changes, on: connection)
    do throws(ChangeReader.Failure) {
      var locks = try locking.rows(of: changes)
      for var row in try locking.rows(of: unchanged) {
        row.strength = fragment.unchangedStrength
        locks.append(row)
      }
      return Result(
        affected: cursor.affected, rows: rows, changes: changes, locks: locks, computedLocks: computed,
        locking: locking,
        newHiddenKeys: try locking.newHiddenKeys(in: changes), indexes: indexes)
    } catch {
      throw .damagedChanges(error, connection.tablet)
    }
  }
}

/// Interrupts a statement after a number of steps of SQLite's virtual machine.
private final class StepLimit {
  private let connection: TabletConnection
  private(set) var isReached = false

  init(_ connection: TabletConnection, steps: Int) {
    self.connection = connection
    connection.limitSteps(steps) { [unowned self] in isReached = true }
  }

  func end() { connection.limitSteps(0) {} }
}

extension TabletConnection {
  /// Applies changes within a transaction without recording them again.
  ///
  /// - Parameter other: the attached tablet that they belong to; nil: the connection's own.
  func putOver(_ changes: [UInt8], of other: TabletID? = nil) throws(EngineFailure) {
    guard !changes.isEmpty else { return }
    recorder?.isEnabled = false
    defer { recorder?.isEnabled = true }
    do throws(EngineFailure) { try ChangeApplier(self, tablet: other).apply(changes) } catch {
      // The violation is not the present statement's.
      guard error.constraint != nil else { throw error }
      throw EngineFailure(
        error: SQLError(
          .serializationFailure, "could not serialize access: an earlier change conflicts with a concurrent one",
          hint: "Retry the transaction."), tabletID: error.tabletID)
    }
  }

  /// Applies an overlay's changes within a transaction and sets its savepoints at the same places.
  func put(_ overlay: TabletOverlay) throws(EngineFailure) {
    var done = 0
    for (place, savepoint) in overlay.savepoints.enumerated() {
      try putOver(overlay, from: done, to: savepoint.mark)
      done = max(done, savepoint.mark)
      try setSavepoints(overlay.savepoints[...place].map(\.number))
    }
    try putOver(overlay, from: done, to: overlay.changes.count)
    recorder?.restore(overlay)
  }

  private func putOver(_ overlay: TabletOverlay, from start: Int, to end: Int) throws(EngineFailure) {
    let header = ChangeFormat.headerBytes
    guard end > max(start, header) else { return }
    // An altered table may have other columns than the first rows.
    let first = ChangeFormat.header(columnCount: try tableColumns().names.count)
    try putOver(first + overlay.changes[max(start, header)..<end])
    recorder?.add(overlay.changes[max(start, header)..<end])
  }
}

extension EngineFailure {
  static func damagedChanges(_ failure: ChangeReader.Failure, _ tablet: TabletID) -> EngineFailure {
    EngineFailure(error: SQLError(.internalError, "recorded changes are damaged: \(failure)"), tabletID: tablet)
  }
}
