import EventLoop
import Metadata
import SQLTypes
import StorageEngine
import StorageModel

// A write runs on its transaction's fork first, and then locks the rows that it has written. If another transaction has
// changed one of them meanwhile, it is undone and runs again; under a snapshot it fails.
extension SQLiteEngine {
  func write(
    _ fragment: ShardFragment, _ transaction: EngineTransaction, _ session: ShardSession, _ rows: RowSink
  ) async throws(EngineFailure) -> UInt64 {
    guard let tablet = fragment.tablets.first?.id else {
      throw EngineFailure(error: SQLError(.protocolViolation, "a fragment that writes must name the tablet"))
    }
    guard !transaction.options.isReadOnly else {
      throw EngineFailure(
        error: SQLError(.readOnlySQLTransaction, "cannot execute a statement that writes in a read-only transaction"))
    }
    defer { unlockIfUnused(tablet, transaction) }
    // Who has altered the tablet may name its rows in another way than others do.
    let hasAltered = tabletLocks.table.mode(of: .transaction(transaction.id), on: tablet) == .againstWrites
    if fragment.kind == .lockAgainstWrites {
      try await lockWhole(tablet, .againstWrites, transaction)
    } else if fragment.locking == .tablet || fragment.kind == .tabletLock || hasAltered {
      try await lockWhole(tablet, .exclusive, transaction)
    } else {
      try await lock(tablet, fragment.kind.changesNothing ? .locksRows : .shared, transaction)
    }
    // No schema change comes while it may change rows.
    try checkDefinitions(fragment, transaction)
    guard !fragment.kind.locksTablet else { return 0 }
    if transaction.memoryBytes > spill.thresholdBytes { try await spillChanges(of: transaction) }
    let (view, history) = (transaction.view(of: tablet), try history(of: tablet))
    view.setSavepoints(transaction.savepoints)
    history.watchers += 1
    defer { history.watchers -= 1 }
    guard fragment.kind != .valueLocks else {
      view.holdsLocks = true
      let names = ((try? RowCodec.decode(fragment.parameters)) ?? []).map {
        UniqueIndex.noValue + RowCodec.encode([$0])
      }
      _ = try await claim(names.map { .init($0, .update) }, history, seen: history.last, transaction, waitsForAll: true)
      return 0
    }
    let (mark, movedRows) = (view.own.mark, MovedRowCheck(fragment, transaction, self))
    let written = try await change(fragment, view, history, transaction, session)
    do throws(EngineFailure) {
      try await movedRows?.run(on: [history], session)
      for batch in written.rows where await !rows(batch) { throw EngineFailure(error: .canceled) }
      try await ChangeReport(fragment)?.send(written.changes, to: rows, workers)
    } catch {
      view.undo(to: mark)
      throw error
    }
    return written.affected
  }

  /// Runs the statement until its changes can be kept.
  private func change(
    _ fragment: ShardFragment, _ view: TabletView, _ history: TabletHistory, _ transaction: EngineTransaction,
    _ session: ShardSession
  ) async throws(EngineFailure) -> ForkWrite {
    let gaps = GapLocking(engine: self, transaction: transaction)
    let obstacles = Obstacles(engine: self, transaction: transaction)
    var isRepeated = false
    while true {
      defer { isRepeated = true }
      let inserts = gaps.endedInserts(fragment)
      let (outcome, seen) = try await run(fragment, transaction, session)
      var written: ForkWrite
      switch outcome {
      case .success(let found): written = found
      case .failure(let failure):
        try await waitForCause(of: failure, in: fragment, history, transaction, session)
        continue
      }
      var areAsRun = true
      if !hasLockedWhole(history.tablet, transaction) {
        // The row that was in the way may be about to go.
        if !written.obstacles.isEmpty {
          if try await obstacles.waitForWriter(of: written.obstacles, history.tablet) { continue }
          if try await hasChanged(written.obstacles, history, seen: seen, transaction, mindsMoves: false) { continue }
        }
        if written.newHiddenKeys != nil { areAsRun = try await written.number(history, transaction, self) }
        // Who holds a gap may want to insert the same key, so new rows wait before they are locked.
        var lastGap = 0
        if written.hasInserted, try await gaps.waitForGap(of: written, history.tablet, after: &lastGap) { continue }
        do throws(EngineFailure) {
          guard try await claim(written, by: fragment, history, seen: seen, transaction, isRepeated: isRepeated) else {
            continue
          }
        } catch {
          throw await violation(by: fragment, written, transaction, session, insteadOf: error)
        }
        // A row that was found by its key leaves no gap.
        if fragment.locksGaps, fragment.locking != .keyedRows || !written.hasLocks,
          try await !gaps.lock(fragment, session, readAfter: inserts)
        {
          continue
        }
        if written.hasInserted, try await gaps.waitForGap(of: written, history.tablet, after: &lastGap) { continue }
      }
      view.keep(written, label: session.logsWholeRows ? fragment.label : nil, areAsRun: areAsRun, seen: history.last)
      if written.hasLocks { view.holdsLocks = true }
      return written
    }
  }

  /// Locks the rows that a statement has written. False: it must run again.
  private func claim(
    _ written: ForkWrite, by fragment: ShardFragment, _ history: TabletHistory, seen: Moment,
    _ transaction: EngineTransaction, isRepeated: Bool
  ) async throws(EngineFailure) -> Bool {
    func claimRows(_ rows: [TabletLocks.Row]) async throws(EngineFailure) -> Bool {
      if fragment.lockWait != .block,
        rows.contains(where: {
          tabletLocks.table.isHeld(history.tablet, $0, againstOwner: .transaction(transaction.id))
        })
      {
        throw EngineFailure(error: .rowNotFree, tabletID: history.tablet)
      }
      let stands = try await claim(
        rows, history, seen: seen, transaction, waitsForAll: isRepeated, mindsMoves: !fragment.kind.inserts,
        isInOrder: fragment.kind.changesNothing)
      if stands, fragment.movesRows {
        let move: RowMove = fragment.leavesPartition ? .toPartition : .toPiece
        transaction.view(of: history.tablet).movedRows.merge(rows.map { ($0.name, move) }) { $1 }
      }
      return stands
    }
    var stands = try await claimRows(written.locks)
    for (piece, strength) in written.pieces {
      var rows = try await locks(of: piece, in: history.tablet).rows
      if let strength { for place in rows.indices { rows[place].strength = strength } }
      // The next run finds the other pieces locked too.
      if try await !claimRows(rows) { stands = false }
    }
    return stands
  }

  /// Runs a write once, on the transaction's views, and locks nothing.
  ///
  /// - Returns: also the commits that the written tablet had by then.
  func run(
    _ fragment: ShardFragment, _ transaction: EngineTransaction, _ session: ShardSession
  ) async throws(EngineFailure) -> (Result<ForkWrite, ForkWrite.Failure>, Moment) {
    let tablet = fragment.tablets[0].id
    if let outcome = transaction.unlockedWrite.take()?.outcome(in: history[tablet]) { return outcome }
    let (forks, seen) = try await forks(of: fragment.writtenTabletFirst, transaction, isWrite: true)
    let outcome = try await run(fragment, on: forks, transaction, session)
    if case .success(let written) = outcome { transaction.view(of: tablet).ran(written.changes) }
    if let stop = transaction.stop { throw EngineFailure(error: stop) }
    return (outcome, seen[0])
  }

  private func run(
    _ fragment: ShardFragment, on forks: [Fork], _ transaction: EngineTransaction, _ session: ShardSession
  ) async throws(EngineFailure) -> Result<ForkWrite, ForkWrite.Failure> {
    let locksRows = !hasLockedWhole(forks[0].tablet, transaction)
    if let load = BulkLoad(fragment) {
      let loader = try await pool.take(.loader, forks)
      defer { pool.give(loader) }
      let outcome = try await job(transaction, loader) { load.run(on: loader, session, locksRows: locksRows) }
      if let outcome { return outcome }
    }
    let connection = try await pool.take(.writer, forks)
    defer { pool.give(connection) }
    let work: @Sendable () -> Result<ForkWrite, ForkWrite.Failure> = { [maximumRowBytes] in
      ForkWrite.run(fragment, on: connection, session, locksRows: locksRows, maximumRowBytes: maximumRowBytes)
    }
    if let written = briefly(fragment, on: connection, { try? work().get() }) { return .success(written) }
    return try await job(transaction, connection) { work() }
  }

  /// Moves the transaction's changes to the disk.
  private func spillChanges(of transaction: EngineTransaction) async throws(EngineFailure) {
    for view in transaction.views.values where view.own.memoryBytes > 0 {
      let result = await workers.run { [changes = view.own.all, spill] in
        Result { () throws(SQLError) in try changes.spilled(to: spill) }
      }
      view.spilled(try result.mapError { EngineFailure(error: $0) }.get())
    }
  }

  /// Throws the failure, unless an open transaction may take away the row that is in the way. Then it waits for that one.
  private func waitForCause(
    of failure: ForkWrite.Failure, in fragment: ShardFragment, _ history: TabletHistory,
    _ transaction: EngineTransaction, _ session: ShardSession
  ) async throws(EngineFailure) {
    guard failure.cause.isDuplicate else { throw failure.cause }
    let (tablet, owner) = (history.tablet, TabletLocks.Owner.transaction(transaction.id))
    guard !failure.rows.isEmpty else {
      // The row is unknown, so any of the others may hold it.
      guard tabletLocks.table.isShared(tablet, by: { $0 != owner }), !hasLockedWhole(tablet, transaction) else {
        throw failure.cause
      }
      return try await lockWhole(tablet, .exclusive, transaction)
    }
    if try await Obstacles(engine: self, transaction: transaction).waitForWriter(of: failure.rows, tablet) { return }
    // The row may be in the snapshot only.
    guard !transaction.readsNewest, let later = try await changedAfterSnapshot(history, transaction),
      failure.rows.contains(where: later.conflicts)
    else { throw failure.cause }
    throw await violation(by: fragment, nil, transaction, session, insteadOf: EngineFailure(error: .concurrentChange()))
  }

  /// A value that was committed after the snapshot is a duplicate like any other. But a SERIALIZABLE transaction that has
  /// looked for it before must start again.
  private func violation(
    by fragment: ShardFragment, _ written: ForkWrite?, _ transaction: EngineTransaction, _ session: ShardSession,
    insteadOf conflict: EngineFailure
  ) async -> EngineFailure {
    guard conflict.error.sqlState == .serializationFailure, transaction.snapshot != nil, !transaction.readsNewest,
      written?.locks.contains(where: { $0.strength == .update }) != false || written?.pieces.isEmpty == false,
      !transaction.reads.tablets.contains(fragment.tablets[0].id)
    else { return conflict }
    transaction.readsNewest = true
    defer { transaction.readsNewest = false }
    guard case (.failure(let failure), _)? = try? await run(fragment, transaction, session), failure.cause.isDuplicate
    else { return conflict }
    return failure.cause
  }
}

extension EngineFailure {
  fileprivate var isDuplicate: Bool {
    switch constraint {
    case .primaryKey, .unique, .index: true
    case .notNull, .check, nil: false
    }
  }
}
