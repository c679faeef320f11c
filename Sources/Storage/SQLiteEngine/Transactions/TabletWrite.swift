import EventLoop
import Metadata
import SQLTypes
import StorageEngine
import StorageModel

/// A statement that writes rows of a tablet which its transaction holds.
///
/// It runs on the transaction's fork first, and then locks the rows that it has written. If another transaction has
/// changed one of them meanwhile, it is undone and runs again; under a snapshot it fails.
@LoopActor
struct TabletWrite {
  /// A run of a write, with what others had done before it.
  private struct Run {
    let endedWrites: Int
    let seen: Moment
    let outcome: Eventual<ForkWriter.Outcome>
  }

  /// What a write must pass before its changes are kept, in this order.
  private enum Check: CaseIterable {
    /// A row that was in the way may be about to go.
    case obstacles
    case hiddenKeys
    /// A gap's holder may want to write the same rows, so they wait before they are locked.
    case othersGaps
    case rows, ownGaps
    /// Gaps that others have locked meanwhile.
    case laterGaps
  }

  /// What a check takes for one write.
  private enum Effort { case nothing, brief, task }

  private let engine: SQLiteEngine
  private let transaction: EngineTransaction
  private let view: TabletView
  private let history: TabletHistory

  private var tablet: TabletID { history.tablet }

  init(to tablet: TabletID, _ transaction: EngineTransaction, _ engine: SQLiteEngine) throws(EngineFailure) {
    history = try engine.history(of: tablet)
    (self.engine, self.transaction, view) = (engine, transaction, transaction.view(of: tablet))
  }

  func start(_ fragment: ShardFragment, _ session: ShardSession) throws(EngineFailure) -> FragmentProgress {
    var waits = false
    defer { if !waits, !view.holdsLocks { engine.unlockIfUnused(tablet, transaction) } }
    view.setSavepoint(transaction.savepoint)
    if fragment.locksOwnRow(in: view), !transaction.options.isSerializable { return .done(affected: 1, rows: nil) }
    // A row that it does not find may be in the commits that the fork lacks.
    if fragment.mayLag, transaction.snapshot == nil, let (fork, moment) = view.useLaggingFork(history),
      let unseen = UnseenCommits(after: moment, history, engine),
      let written = ForkWriter(engine, transaction, view).runOpen(fragment, on: [fork], session), written.hasLocks,
      tryKeep(written, of: fragment, session, unseen)
    {
      return .done(affected: written.affected, rows: written.rows.first)
    }
    let first: Run
    switch try runInFork(fragment, session) {
    case .ready(.success(let written)):
      if let unseen = UnseenCommits(afterSnapshotOf: transaction, history, engine),
        tryKeep(written, of: fragment, session, unseen)
      {
        return .done(affected: written.affected, rows: written.rows.first)
      }
      first = started(fragment, .ready(.success(written)))
    case .ready(.failure(let failure)): first = started(fragment, .ready(.failure(failure)))
    case .waits(let rest): first = started(fragment, .waits(rest))
    }
    waits = true
    return .waits { (rows) async throws(EngineFailure) in
      defer { engine.unlockIfUnused(tablet, transaction) }
      return try await finish(fragment, after: first, session, rows)
    }
  }

  private func runInFork(_ fragment: ShardFragment, _ session: ShardSession) throws(EngineFailure) -> Eventual<
    ForkWriter.Outcome
  > {
    // Most transactions write a tablet only once.
    let staysOpen =
      view.own.mark > 0 && fragment.tablets.count == 1 && transaction.snapshot == nil && view.own.definitions.isEmpty
    return try ForkWriter(engine, transaction, view).run(fragment, session, openFor: staysOpen ? history : nil)
  }

  /// Must follow `runInFork` without a wait.
  private func started(_ fragment: ShardFragment, _ outcome: Eventual<ForkWriter.Outcome>) -> Run {
    Run(
      endedWrites: GapLocking(engine: engine, transaction: transaction).endedWrites(fragment), seen: history.applied,
      outcome: outcome)
  }

  @inline(__always)
  private func effort(of check: Check, _ written: ForkWrite, _ fragment: ShardFragment) -> Effort {
    switch check {
    case .obstacles: written.obstacles.isEmpty ? .nothing : .task
    case .hiddenKeys:
      written.newHiddenKeys == nil ? .nothing : written.changes.count <= SQLiteEngine.briefChangeBytes ? .brief : .task
    case .othersGaps, .laterGaps:
      engine.gapLocks.locks(on: tablet, watching: written.footprint, against: transaction.id).isEmpty ? .nothing : .task
    case .rows: written.pieces.isEmpty ? .brief : .task
    case .ownGaps: written.leavesGaps(fragment) ? .brief : .nothing
    }
  }

  /// Locks the rows that were just written on the loop, and makes the changes the transaction's. False: `finish` has
  /// something to wait for or to check.
  private func tryKeep(
    _ written: ForkWrite, of fragment: ShardFragment, _ session: ShardSession, _ unseen: UnseenCommits
  ) -> Bool {
    guard !fragment.followsRows, written.rows.count <= 1 else { return false }
    for check in Check.allCases where effort(of: check, written, fragment) == .task { return false }
    func keep(_ written: ForkWrite, areAsRun: Bool) -> Bool {
      func claim() -> Bool { engine.tryClaim(written.locks, tablet, transaction, unseen) }
      let isLocked =
        written.leavesGaps(fragment)
        ? GapLocking(engine: engine, transaction: transaction).tryLock(fragment, session, claim: claim) : claim()
      guard isLocked else { return false }
      accept(written, of: fragment, session, areAsRun: areAsRun)
      return true
    }
    let distance = written.reserveHiddenKeys(in: tablet, above: unseen.highestHiddenKey, engine)
    guard distance > 0 else { return keep(written, areAsRun: true) }
    return (try? written.renumbered(by: distance, tablet, engine.spill)).map { keep($0, areAsRun: false) } == true
  }

  /// Makes the changes the transaction's, once their locks are taken.
  private func accept(_ written: ForkWrite, of fragment: ShardFragment, _ session: ShardSession, areAsRun: Bool) {
    view.keep(written, label: session.logsWholeRows ? fragment.label : nil, areAsRun: areAsRun, seen: history.last)
    // The compute node knows which fragments only lock. `locksSearch` alone need not outlast its statement.
    if written.locksUnchangedRows || fragment.locksGaps && written.leavesGaps(fragment), !fragment.kind.changesNothing {
      transaction.hasUnloggedLocks = true
    }
  }

  private func finish(_ fragment: ShardFragment, after first: Run, _ session: ShardSession, _ rows: RowSink)
    async throws(EngineFailure) -> UInt64
  {
    history.watchers += 1
    defer { history.watchers -= 1 }
    let (mark, movedRows) = (view.own.mark, MovedRowCheck(fragment, transaction, engine))
    let written = try await change(fragment, after: first, session)
    do throws(EngineFailure) {
      try await movedRows?.run(on: [history], session)
      for batch in written.rows where await !rows(batch) { throw EngineFailure(error: .canceled) }
      try await ChangeReport(fragment)?.send(written.changes, to: rows, engine.workers)
    } catch {
      view.undo(to: mark)
      throw error
    }
    return written.affected
  }

  /// Runs the statement until its changes can be kept.
  private func change(_ fragment: ShardFragment, after first: Run, _ session: ShardSession) async throws(EngineFailure)
    -> ForkWrite
  {
    let ownsRows = !view.holdsLocks && transaction.savepoint == nil
    let gaps = GapLocking(engine: engine, transaction: transaction, ownsRowsOf: ownsRows ? tablet : nil)
    var isRepeated = false
    var rowMark: Int?
    defer { view.overtakenUpdate = nil }
    runs: while true {
      defer { isRepeated = true }
      let run = isRepeated ? try started(fragment, runInFork(fragment, session)) : first
      let (outcome, seen) = (try await run.outcome.value(), run.seen)
      if let stop = transaction.stop { throw EngineFailure(error: stop) }
      var written: ForkWrite
      switch outcome {
      case .success(let found): written = found
      case .failure(let failure):
        try await waitForCause(of: failure, in: fragment, session)
        continue
      }
      if fragment.movesRows, written.footprint.inserts { view.mayReinsert = true }
      if fragment.movesRows { written.countInsertsAsUpdates() }
      var (areAsRun, lastGap) = (true, 0)
      let checks = engine.hasLockedWhole(tablet, transaction) ? [] : Check.allCases
      for check in checks where effort(of: check, written, fragment) != .nothing {
        switch check {
        case .obstacles:
          let obstacles = Obstacles(engine: engine, transaction: transaction)
          if try await obstacles.waitForWriter(of: written.obstacles, tablet) { continue runs }
          if try await engine.hasChanged(written.obstacles, history, seen: seen, transaction, mindsMoves: false) {
            continue runs
          }
        case .hiddenKeys: areAsRun = try await written.number(history, transaction, engine)
        // An update waits here only once, or it might never get a contended row.
        case .othersGaps where isRepeated && !written.footprint.inserts: break
        case .othersGaps, .laterGaps:
          let hasWaited = try await gaps.waitForGap(
            of: written, by: fragment, after: &lastGap, rowMark: &rowMark, holdsRows: check == .laterGaps)
          if hasWaited { continue runs }
        case .rows:
          if isRepeated, fragment.takesGapLock, isAnyHeld(written.locks) { gaps.unlock() }
          if rowMark == nil, !ownsRows, fragment.takesGapLock {
            rowMark = engine.tabletLocks.mark(.transaction(transaction.id))
          }
          do throws(EngineFailure) {
            if try await !claim(written, by: fragment, seen: seen, isRepeated: isRepeated, ownsRows: ownsRows) {
              continue runs
            }
          } catch {
            throw await violation(by: fragment, written, session, insteadOf: error)
          }
        case .ownGaps: if try await !gaps.lock(fragment, session, readAfter: run.endedWrites) { continue runs }
        }
      }
      accept(written, of: fragment, session, areAsRun: areAsRun)
      return written
    }
  }

  private func isAnyHeld(_ rows: [TabletLocks.Row]) -> Bool {
    rows.contains { engine.tabletLocks.table.isHeld(tablet, $0, againstOwner: .transaction(transaction.id)) }
  }

  /// Locks the rows that a statement has written. False: it must run again.
  private func claim(_ written: ForkWrite, by fragment: ShardFragment, seen: Moment, isRepeated: Bool, ownsRows: Bool)
    async throws(EngineFailure) -> Bool
  {
    func claimRows(_ rows: [TabletLocks.Row]) async throws(EngineFailure) -> Bool {
      if fragment.lockWait != .block, isAnyHeld(rows) {
        throw EngineFailure(error: .rowNotFree, tabletID: tablet)
      }
      let stands = try await lock(
        rows, fragment, seen: seen, isRepeated: isRepeated, areAll: ownsRows && written.pieces.isEmpty)
      if stands, fragment.movesRows, !written.footprint.inserts {
        let move: RowMove = fragment.leavesPartition ? .toPartition : .toPiece
        view.movedRows.merge(rows.map { ($0.name, move) }) { $1 }
      }
      return stands
    }
    var stands = try await claimRows(written.locks)
    for (piece, strength) in written.pieces {
      var rows = try await engine.locks(of: piece, in: tablet).rows
      if let strength { for place in rows.indices { rows[place].strength = strength } }
      // The next run finds the other pieces locked too.
      if try await !claimRows(rows) { stands = false }
    }
    return stands
  }

  /// If no earlier statement has locks in the tablet, a write resolves a deadlock by releasing its rows. It then locks them in the
  /// order of their names, so that such writes do not keep giving way to each other.
  private func lock(_ rows: [TabletLocks.Row], _ fragment: ShardFragment, seen: Moment, isRepeated: Bool, areAll: Bool)
    async throws(EngineFailure) -> Bool
  {
    let mayGiveWay = areAll && !fragment.kind.changesNothing
    var (rows, hasGivenWay) = (rows, false)
    while true {
      do throws(EngineFailure) {
        return try await engine.claim(
          rows, history, seen: seen, transaction, waitsForAll: isRepeated || hasGivenWay,
          mindsMoves: !fragment.kind.inserts, isInOrder: fragment.kind.changesNothing || hasGivenWay)
      } catch {
        guard mayGiveWay, error.error.sqlState == .deadlockDetected,
          engine.tabletLocks.releaseRows(of: tablet, by: .transaction(transaction.id))
        else { throw error }
        // A row's strongest lock comes first.
        rows.sort { ($0.name, $0.strength) > ($1.name, $1.strength) }
        hasGivenWay = true
      }
    }
  }

  /// Throws the failure, unless an open transaction may take away the row that is in the way. Then it waits for that one.
  private func waitForCause(of failure: ForkWrite.Failure, in fragment: ShardFragment, _ session: ShardSession)
    async throws(EngineFailure)
  {
    guard failure.cause.isDuplicate else { throw failure.cause }
    let owner = TabletLocks.Owner.transaction(transaction.id)
    guard !failure.rows.isEmpty else {
      // The row is unknown, so any of the others may hold it.
      guard engine.tabletLocks.table.isShared(tablet, by: { $0 != owner }), !engine.hasLockedWhole(tablet, transaction)
      else {
        throw failure.cause
      }
      transaction.hasUnloggedLocks = true
      return try await engine.lockWhole(tablet, .exclusive, transaction)
    }
    if try await Obstacles(engine: engine, transaction: transaction).waitForWriter(of: failure.rows, tablet) { return }
    // The row may be in the snapshot only.
    guard !transaction.readsNewest, let later = try await engine.changedAfterSnapshot(history, transaction),
      failure.rows.contains(where: later.conflicts)
    else { throw failure.cause }
    throw await violation(by: fragment, nil, session, insteadOf: EngineFailure(error: .concurrentChange()))
  }

  /// A value that was committed after the snapshot is a duplicate like any other. But a SERIALIZABLE transaction that has
  /// looked for it before must start again.
  private func violation(
    by fragment: ShardFragment, _ written: ForkWrite?, _ session: ShardSession, insteadOf conflict: EngineFailure
  ) async -> EngineFailure {
    guard conflict.error.sqlState == .serializationFailure, transaction.snapshot != nil, !transaction.readsNewest,
      written?.locks.contains(where: { $0.strength == .update }) != false || written?.pieces.isEmpty == false,
      !transaction.reads.tablets.contains(fragment.tablets[0].id)
    else { return conflict }
    transaction.readsNewest = true
    defer { transaction.readsNewest = false }
    guard case .failure(let failure)? = try? await engine.run(fragment, transaction, session),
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
}

extension ForkWrite {
  /// Whether it has gaps to lock. A row that was found by a unique key leaves none.
  fileprivate func leavesGaps(_ fragment: ShardFragment) -> Bool {
    fragment.takesGapLock && !(hasLocks && (fragment.locking == .keyedRows || fragment.searchesByUniqueKey))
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
