import Coordination
import EventLoop
import Metadata
import SQLTypes
import StorageEngine
import StorageModel

/// Runs a fragment as a plain call. No commit or schema change can come between its steps, so nothing has to be checked twice.
///
/// It gives up wherever `SQLiteEngine.execute` would wait, use a worker or fail. The transaction's changes and locks are then as
/// they were.
@LoopActor
struct ShortStatement {
  let engine: SQLiteEngine
  /// nil: a read outside of transactions.
  let transaction: EngineTransaction?
  /// Of such a read. It must cover all commits of the tablets.
  let snapshot: Timestamp

  func run(_ fragment: ShardFragment, _ session: ShardSession) -> EngineOutcome? {
    guard !fragment.tablets.isEmpty, fragment.lockWait == .block, fragment.beganAt == nil else { return nil }
    for tablet in fragment.tablets {
      guard !tablet.isFormer, let summary = engine.tablets[tablet.id], summary.isUsable,
        summary.definitionIndex == tablet.definitionIndex, transaction?.definitionIndex(of: tablet.id) == nil
      else { return nil }
    }
    if let transaction {
      guard transaction.isIdle, !transaction.options.isSerializable, transaction.replicaPoint == nil else { return nil }
      (transaction.formerTablets, transaction.unlockedWrite) = ([:], nil)
      transaction.takeSnapshotIfNeeded(engine.history)
      guard !fragment.ignoresSnapshot || transaction.snapshot == nil else { return nil }
      if fragment.isWrite { return write(fragment, session, transaction) }
      if !fragment.rowLocks.isEmpty { return readLocking(fragment, session, transaction) }
    }
    return fragment.isWrite || !fragment.rowLocks.isEmpty ? nil : read(fragment, session)
  }

  // MARK: Reading

  private func read(_ fragment: ShardFragment, _ session: ShardSession) -> EngineOutcome? {
    guard !fragment.locksGaps, let connection = connection(for: fragment) else { return nil }
    defer { engine.pool.give(connection) }
    guard let rows = engine.readBriefly(fragment, on: connection, session) else { return nil }
    return EngineOutcome(affected: 0, rows: rows.count > 0 ? [rows] : [])
  }

  private func readLocking(_ fragment: ShardFragment, _ session: ShardSession, _ transaction: EngineTransaction)
    -> EngineOutcome?
  {
    guard fragment.rowLocks.count == 1, fragment.hasValidRowLocks else { return nil }
    let tablet = fragment.tablets[fragment.rowLocks[0].tablet].id
    guard let history = lock(tablet, .locksRows, transaction) else { return nil }
    defer { engine.unlockIfUnused(tablet, transaction) }
    guard let unseen = UnseenCommits(afterSnapshotOf: transaction, history, engine) else { return nil }
    guard let outcome = read(fragment, session), let found = try? FoundRows(outcome.rows, fragment) else { return nil }
    guard let rows = found.locks[tablet] else { return outcome }
    guard !unseen.conflict(with: rows), engine.tabletLocks.takeRows(tablet, rows, for: .transaction(transaction.id))
    else { return nil }
    transaction.view(of: tablet).holdsLocks = true
    return outcome
  }

  // MARK: Writing

  private func write(_ fragment: ShardFragment, _ session: ShardSession, _ transaction: EngineTransaction)
    -> EngineOutcome?
  {
    let (tablet, kind) = (fragment.tablets[0].id, fragment.kind)
    guard !transaction.options.isReadOnly, fragment.locking != .tablet, !kind.locksTablet, kind != .valueLocks,
      !fragment.movesRows, !fragment.reportsChanges, !fragment.locksGaps || fragment.locking == .keyedRows,
      transaction.memoryBytes <= engine.spill.thresholdBytes,
      let history = lock(tablet, kind.changesNothing ? .locksRows : .shared, transaction)
    else { return nil }
    let view = transaction.view(of: tablet)
    defer { if !view.holdsLocks { engine.unlockIfUnused(tablet, transaction) } }
    view.setSavepoints(transaction.savepoints)
    if hasWrittenRow(lockedBy: fragment, view) { return EngineOutcome(affected: 1, rows: []) }
    if mayLag(fragment), let (fork, moment) = view.useLaggingFork(history),
      let unseen = UnseenCommits(after: moment, history, engine)
    {
      guard let written = change(fragment, session, view, history, lagging: fork) else { return nil }
      // A row that it has not found may be in those commits.
      if written.hasLocks, keep(written, of: fragment, session, view, history, transaction, unseen) {
        return EngineOutcome(affected: written.affected, rows: written.rows)
      }
      view.ran(written.changes)
    }
    guard let unseen = UnseenCommits(afterSnapshotOf: transaction, history, engine),
      let written = change(fragment, session, view, history)
    else { return nil }
    guard keep(written, of: fragment, session, view, history, transaction, unseen) else {
      view.ran(written.changes)
      if fragment.tablets.count == 1 { transaction.unlockedWrite = UnlockedWrite(written, history) }
      return nil
    }
    return EngineOutcome(affected: written.affected, rows: written.rows)
  }

  /// Whether the fragment locks a foreign key's row that the transaction has written, and so holds already.
  private func hasWrittenRow(lockedBy fragment: ShardFragment, _ view: TabletView) -> Bool {
    fragment.kind == .rowLocks && fragment.unchangedStrength == .keyShare && fragment.resultColumns == 0
      && view.own.searchable.map(fragment.findsRow) == true
  }

  /// Whether a write depends only on the rows and unique values that it locks, so that its fork may lack commits of others.
  private func mayLag(_ fragment: ShardFragment) -> Bool {
    !fragment.keyParameters.isEmpty && fragment.tablets.count == 1 && transaction?.snapshot == nil
      && (fragment.parameterRows <= 1 || fragment.kind == .insert)
  }

  /// Runs the write in the view's fork.
  private func change(
    _ fragment: ShardFragment, _ session: ShardSession, _ view: TabletView, _ history: TabletHistory,
    lagging: Fork? = nil
  ) -> ForkWrite? {
    func run(on connection: TabletConnection, commits: Bool) -> ForkWrite? {
      engine.briefly(fragment, on: connection) {
        try? ForkWrite.run(
          fragment, on: connection, session, locksRows: true, maximumRowBytes: SQLiteEngine.batchBytes, commits: commits
        ).get()
      }
    }
    // Most transactions write a tablet only once.
    guard view.own.mark > 0, fragment.tablets.count == 1, transaction?.snapshot == nil else {
      guard let connection = connection(for: fragment) else { return nil }
      defer { engine.pool.give(connection) }
      return run(on: connection, commits: true)
    }
    if (lagging == nil ? view.currentOpenFork(history) : view.openFork)?.connection == nil {
      let idle = if let lagging { engine.pool.takeIdle(.writer, [lagging]) } else { connection(for: fragment) }
      guard let connection = idle else { return nil }
      view.openFork = OpenFork(connection, at: view.own.mark, engine.pool)
    }
    guard let open = view.openFork, let connection = open.connection else { return nil }
    let written = run(on: connection, commits: false)
    if connection.isInTransaction { open.countWrite() } else { view.noteRollback(of: open) }
    return written
  }

  /// Locks the written rows and makes the changes the transaction's. False: a row or a gap may belong to another one.
  private func keep(
    _ written: ForkWrite, of fragment: ShardFragment, _ session: ShardSession, _ view: TabletView,
    _ history: TabletHistory, _ transaction: EngineTransaction, _ unseen: UnseenCommits
  ) -> Bool {
    let tablet = history.tablet
    guard written.obstacles.isEmpty, written.pieces.isEmpty, !fragment.locksGaps || written.hasLocks,
      !written.hasInserted || engine.gapLocks.locks(on: tablet, after: 0, against: transaction.id).isEmpty,
      written.newHiddenKeys == nil || written.changes.count <= SQLiteEngine.briefChangeBytes
    else { return false }
    func claim(_ written: ForkWrite, areAsRun: Bool) -> Bool {
      guard !unseen.conflict(with: written.locks),
        engine.tabletLocks.takeRows(tablet, written.locks, for: .transaction(transaction.id))
      else { return false }
      view.keep(written, label: session.logsWholeRows ? fragment.label : nil, areAsRun: areAsRun, seen: history.last)
      if written.hasLocks { view.holdsLocks = true }
      return true
    }
    let distance = written.reserveHiddenKeys(in: tablet, above: unseen.highestHiddenKey, engine)
    guard distance > 0 else { return claim(written, areAsRun: true) }
    guard let numbered = try? written.renumbered(by: distance, tablet, engine.spill), claim(numbered, areAsRun: false)
    else { return false }
    view.ran(written.changes)
    return true
  }

  /// Holds the tablet in order to lock rows.
  private func lock(_ tablet: TabletID, _ mode: TabletLocks.Mode, _ transaction: EngineTransaction) -> TabletHistory? {
    let (locks, owner) = (engine.tabletLocks, TabletLocks.Owner.transaction(transaction.id))
    guard let history = engine.history[tablet], !locks.mustSpillRows(of: transaction.locked, owner, to: engine.spill)
    else { return nil }
    if let held = locks.table.mode(of: owner, on: tablet), held >= mode { return held <= .shared ? history : nil }
    guard locks.tryTablet(tablet, mode, for: owner) else { return nil }
    transaction.locked.insert(tablet)
    return history
  }

  // MARK: Forks

  /// An idle connection that shows the fragment's tablets as it is to see them.
  private func connection(for fragment: ShardFragment) -> TabletConnection? {
    let purpose: TabletConnection.Purpose = fragment.isWrite ? .writer : .reader
    guard fragment.tablets.count > 1 else {
      return (sharedFork(for: fragment) ?? fork(of: fragment.tablets[0].id, isWritten: fragment.isWrite)).flatMap {
        engine.pool.takeIdle(purpose, [$0])
      }
    }
    var forks: [Fork] = []
    for tablet in fragment.isWrite ? fragment.writtenTabletFirst : fragment.distinctTablets {
      guard let fork = fork(of: tablet, isWritten: fragment.isWrite && forks.isEmpty) else { return nil }
      forks.append(fork)
    }
    return engine.pool.takeIdle(purpose, forks)
  }

  /// The fork with all commits, for a query by a key that the transaction has not written. Its own fork then stays as it is.
  private func sharedFork(for query: ShardFragment) -> Fork? {
    guard let transaction, !query.isWrite, transaction.snapshot == nil, case let tablet = query.tablets[0].id,
      let changes = transaction.views[tablet]?.own.searchable, !query.mayRead(anyOf: changes)
    else { return nil }
    return engine.history[tablet]?.useReadOnlyFork(at: .never)
  }

  private func fork(of tablet: TabletID, isWritten: Bool) -> Fork? {
    guard let history = engine.history[tablet] else { return nil }
    guard let transaction else { return history.useReadOnlyFork(at: snapshot) }
    let known = transaction.views[tablet]
    guard history.newest != nil,
      !transaction.mayOvertakeSnapshot || transaction.snapshot?.covers(known?.writtenAfter ?? .zero) == true
    else { return nil }
    history.usedAt = Loop.roughlyNow
    // Making a large fork anew would take long, so the view keeps it for the worker.
    let forks = known?.forks
    do throws(EngineFailure) {
      guard let (view, update) = try engine.update(of: history, transaction, isWritten: isWritten) else {
        return history.readOnlyFork
      }
      if update.steps.isEmpty || apply(ForkUpdate(update, of: view, transaction), to: update.cache.fork) {
        return view.finish(update)
      }
    } catch {}
    if let forks { known?.forks = forks }
    return nil
  }

  /// False: the fork is as it was.
  private func apply(_ update: ForkUpdate, to fork: Fork) -> Bool {
    guard update.isSmall, let connection = engine.pool.takeIdle(.applier, [fork]) else { return false }
    defer { engine.pool.give(connection) }
    return engine.briefly(on: connection) { try? update.run(on: connection) } != nil
  }
}

/// A write that `ShortStatement` has run in its fork, but has to wait for its locks. It need not run again before the wait.
@LoopActor
final class UnlockedWrite {
  private let written: ForkWrite
  private let schema: UInt64
  private let seen: Moment

  fileprivate init(_ written: ForkWrite, _ history: TabletHistory) {
    (self.written, schema, seen) = (written, history.schema, history.applied)
  }

  /// What `SQLiteEngine.run` would return; nil if the tablet has changed since.
  func outcome(in history: TabletHistory?) -> (Result<ForkWrite, ForkWrite.Failure>, Moment)? {
    guard let history, history.schema == schema, history.applied == seen else { return nil }
    return (.success(written), seen)
  }
}
