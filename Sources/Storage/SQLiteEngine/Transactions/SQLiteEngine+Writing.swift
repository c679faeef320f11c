import EventLoop
import Metadata
import SQLTypes
import StorageEngine
import StorageModel

// A write runs on its transaction's fork first, and then locks the rows that it has written. If another transaction has
// changed one of them meanwhile, it is undone and runs again; under a snapshot it fails.
extension SQLiteEngine {
  /// A run of a write, with what others had done before it.
  private struct WriteRun {
    let inserts: Int
    let seen: Moment
    let outcome: Eventual<ForkWriter.Outcome>
  }

  /// Starts a write by locking its tablet.
  func write(_ fragment: ShardFragment, _ transaction: EngineTransaction, _ session: ShardSession) throws(EngineFailure)
    -> FragmentProgress
  {
    guard let tablet = fragment.tablets.first?.id else {
      throw EngineFailure(error: SQLError(.protocolViolation, "a fragment that writes must name the tablet"))
    }
    guard !transaction.options.isReadOnly else {
      throw EngineFailure(
        error: SQLError(.readOnlySQLTransaction, "cannot execute a statement that writes in a read-only transaction"))
    }
    let held = tabletLocks.table.mode(of: .transaction(transaction.id), on: tablet)
    let mode = fragment.lockMode(whileHolding: held)
    if mode <= .shared, fragment.kind != .valueLocks, transaction.memoryBytes <= spill.thresholdBytes,
      held == mode && !transaction.isInterrupted || tryLock(tablet, mode, transaction)
    {
      return try writeRows(fragment, transaction, session)
    }
    return .waits { [self] (rows) async throws(EngineFailure) in
      defer { unlockIfUnused(tablet, transaction) }
      if mode > .shared {
        try await lockWhole(tablet, mode, transaction)
      } else {
        try await lock(tablet, mode, transaction)
      }
      // No schema change comes while it may change rows.
      try checkDefinitions(fragment, transaction)
      guard !fragment.kind.locksTablet else { return 0 }
      if transaction.memoryBytes > spill.thresholdBytes { try await spillChanges(of: transaction) }
      guard fragment.kind == .valueLocks else {
        return try await writeRows(fragment, transaction, session).finish(rows)
      }
      try await lockValues(fragment.parameters, in: history(of: tablet), transaction)
      return 0
    }
  }

  private func lockValues(_ values: [UInt8], in history: TabletHistory, _ transaction: EngineTransaction)
    async throws(EngineFailure)
  {
    history.watchers += 1
    defer { history.watchers -= 1 }
    transaction.view(of: history.tablet).holdsLocks = true
    let names = ((try? RowCodec.decode(values)) ?? []).map { UniqueIndex.noValue + RowCodec.encode([$0]) }
    _ = try await claim(names.map { .init($0, .update) }, history, seen: history.last, transaction, waitsForAll: true)
  }

  /// Goes on with a write whose tablet is locked.
  private func writeRows(_ fragment: ShardFragment, _ transaction: EngineTransaction, _ session: ShardSession)
    throws(EngineFailure) -> FragmentProgress
  {
    let tablet = fragment.tablets[0].id
    let view = transaction.view(of: tablet)
    var waits = false
    defer { if !waits, !view.holdsLocks { unlockIfUnused(tablet, transaction) } }
    let history = try history(of: tablet)
    view.setSavepoints(transaction.savepoints)
    if fragment.locksOwnRow(in: view), !transaction.options.isSerializable { return .done(affected: 1, rows: nil) }
    // A row that it does not find may be in the commits that the fork lacks.
    if fragment.mayLag, transaction.snapshot == nil, let (fork, moment) = view.useLaggingFork(history),
      let unseen = UnseenCommits(after: moment, history, self),
      let written = ForkWriter(self, transaction, view).runOpen(fragment, on: [fork], session), written.hasLocks,
      tryKeep(written, of: fragment, view, history, transaction, session, unseen)
    {
      return .done(affected: written.affected, rows: written.rows.first)
    }
    let first = try startRun(of: fragment, view, history, transaction, session)
    if case .ready(.success(let written)) = first.outcome,
      let unseen = UnseenCommits(afterSnapshotOf: transaction, history, self),
      tryKeep(written, of: fragment, view, history, transaction, session, unseen)
    {
      return .done(affected: written.affected, rows: written.rows.first)
    }
    waits = true
    return .waits { [self] (rows) async throws(EngineFailure) in
      defer { unlockIfUnused(tablet, transaction) }
      return try await finishWrite(fragment, after: first, view, history, transaction, session, rows)
    }
  }

  private func startRun(
    of fragment: ShardFragment, _ view: TabletView, _ history: TabletHistory, _ transaction: EngineTransaction,
    _ session: ShardSession
  ) throws(EngineFailure) -> WriteRun {
    // Most transactions write a tablet only once.
    let staysOpen =
      view.own.mark > 0 && fragment.tablets.count == 1 && transaction.snapshot == nil && view.own.definitions.isEmpty
    return WriteRun(
      inserts: GapLocking(engine: self, transaction: transaction).endedInserts(fragment), seen: history.applied,
      outcome: try ForkWriter(self, transaction, view).run(fragment, session, openFor: staysOpen ? history : nil))
  }

  /// Locks the rows that were just written on the loop, and makes the changes the transaction's. False: `finishWrite` has
  /// something to wait for or to check.
  private func tryKeep(
    _ written: ForkWrite, of fragment: ShardFragment, _ view: TabletView, _ history: TabletHistory,
    _ transaction: EngineTransaction, _ session: ShardSession, _ unseen: UnseenCommits
  ) -> Bool {
    let tablet = history.tablet
    guard !fragment.followsRows, !written.leavesGaps(fragment),
      written.obstacles.isEmpty, written.pieces.isEmpty, written.rows.count <= 1,
      !written.hasInserted || gapLocks.locks(on: tablet, after: 0, against: transaction.id).isEmpty,
      written.newHiddenKeys == nil || written.changes.count <= Self.briefChangeBytes
    else { return false }
    func keep(_ written: ForkWrite, areAsRun: Bool) -> Bool {
      guard tryClaim(written.locks, tablet, transaction, unseen) else { return false }
      view.keep(written, label: session.logsWholeRows ? fragment.label : nil, areAsRun: areAsRun, seen: history.last)
      return true
    }
    let distance = written.reserveHiddenKeys(in: tablet, above: unseen.highestHiddenKey, self)
    guard distance > 0 else { return keep(written, areAsRun: true) }
    return (try? written.renumbered(by: distance, tablet, spill)).map { keep($0, areAsRun: false) } == true
  }

  private func finishWrite(
    _ fragment: ShardFragment, after first: WriteRun, _ view: TabletView, _ history: TabletHistory,
    _ transaction: EngineTransaction, _ session: ShardSession, _ rows: RowSink
  ) async throws(EngineFailure) -> UInt64 {
    history.watchers += 1
    defer { history.watchers -= 1 }
    let (mark, movedRows) = (view.own.mark, MovedRowCheck(fragment, transaction, self))
    let written = try await change(fragment, after: first, view, history, transaction, session)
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
    _ fragment: ShardFragment, after first: WriteRun, _ view: TabletView, _ history: TabletHistory,
    _ transaction: EngineTransaction,
    _ session: ShardSession
  ) async throws(EngineFailure) -> ForkWrite {
    let gaps = GapLocking(engine: self, transaction: transaction)
    let obstacles = Obstacles(engine: self, transaction: transaction)
    var isRepeated = false
    while true {
      defer { isRepeated = true }
      let run = isRepeated ? try startRun(of: fragment, view, history, transaction, session) : first
      let (outcome, seen) = (try await run.outcome.value(), run.seen)
      if let stop = transaction.stop { throw EngineFailure(error: stop) }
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
        if written.leavesGaps(fragment), try await !gaps.lock(fragment, session, readAfter: run.inserts) { continue }
        if written.hasInserted, try await gaps.waitForGap(of: written, history.tablet, after: &lastGap) { continue }
      }
      view.keep(written, label: session.logsWholeRows ? fragment.label : nil, areAsRun: areAsRun, seen: history.last)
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
  func run(_ fragment: ShardFragment, _ transaction: EngineTransaction, _ session: ShardSession)
    async throws(EngineFailure) -> ForkWriter.Outcome
  {
    try await ForkWriter(self, transaction, transaction.view(of: fragment.tablets[0].id)).run(fragment, session).value()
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
    guard case .failure(let failure)? = try? await run(fragment, transaction, session),
      failure.cause.isDuplicate
    else { return conflict }
    return failure.cause
  }
}

extension ShardFragment {
  /// Whether its changes are reported, or rows that change their tablet concern it.
  fileprivate var followsRows: Bool { beganAt != nil || movesRows || reportsChanges }

  /// Whether a write depends only on the rows and unique values that it locks, so that its fork may lack commits of others.
  fileprivate var mayLag: Bool {
    !keyParameters.isEmpty && tablets.count == 1 && (parameterRows <= 1 || kind == .insert) && !followsRows
  }

  /// Whether it locks a foreign key's row that the transaction has written, and so holds already.
  @LoopActor
  fileprivate func locksOwnRow(in view: TabletView) -> Bool {
    kind == .rowLocks && unchangedStrength == .keyShare && resultColumns == 0
      && view.own.searchable.map(findsRow) == true
  }

  /// How a write locks its tablet.
  fileprivate func lockMode(whileHolding held: TabletLocks.Mode?) -> TabletLocks.Mode {
    if kind == .lockAgainstWrites { return .againstWrites }
    // Who has altered the tablet may name its rows in another way than others do.
    if locking == .tablet || kind == .tabletLock || held == .againstWrites { return .exclusive }
    return kind.changesNothing ? .locksRows : .shared
  }
}

extension ForkWrite {
  /// Whether it has gaps to lock. A row that was found by its key leaves none.
  fileprivate func leavesGaps(_ fragment: ShardFragment) -> Bool {
    fragment.locksGaps && (fragment.locking != .keyedRows || !hasLocks)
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
