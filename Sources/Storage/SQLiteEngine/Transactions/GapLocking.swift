import Coordination
import EventLoop
import Metadata
import SQLTypes
import StorageEngine
import StorageModel

/// Takes the gap lock of a statement, and makes its changes wait for those of other transactions.
///
/// `GapTrial` tells whether changes fall into a statement's gaps. Whoever comes second waits: the change, or the statement.
@LoopActor
struct GapLocking {
  /// A transaction with more changes than this in a tablet is assumed to conflict, where a trial would have to apply them all.
  static let examinedBytes = 4 << 20

  private let engine: SQLiteEngine
  private let transaction: EngineTransaction
  /// The number of the last lock before the statement.
  private let start: Int
  /// A tablet in which all of the transaction's row locks are the statement's.
  private let ownsRowsOf: TabletID?

  init(engine: SQLiteEngine, transaction: EngineTransaction, ownsRowsOf tablet: TabletID? = nil) {
    (self.engine, self.transaction, start, ownsRowsOf) = (engine, transaction, engine.gapLocks.lastNumber, tablet)
  }

  /// Changes when a transaction ends that has made a write which the fragment watches.
  func endedWrites(_ fragment: ShardFragment) -> Int {
    guard fragment.takesGapLock else { return 0 }
    return fragment.tablets.reduce(0) {
      $0 + (engine.history[$1.id]?.endedWrites.count(overlapping: fragment.watchedWrites(in: $1.id)) ?? 0)
    }
  }

  /// `lock` for a write that has just run on the loop, if there is nothing to examine.
  ///
  /// - Parameter claim: locks its rows.
  func tryLock(_ fragment: ShardFragment, _ session: ShardSession, claim: () -> Bool) -> Bool {
    let tablet = fragment.tablets[0].id
    guard fragment.tablets.count == 1, writers(of: fragment.watchedWrites(in: tablet), in: tablet).isEmpty, claim()
    else { return false }
    transaction.view(of: tablet).holdsLocks = true
    if !engine.gapLocks.covers(fragment, session, transaction) {
      engine.gapLocks.add(fragment, session, for: transaction)
    }
    return true
  }

  /// For a query whose rows the compute node locks afterwards.
  func lockBeforeReading(_ fragment: ShardFragment, _ session: ShardSession) async throws(EngineFailure) {
    while try await !lock(fragment, session, readAfter: endedWrites(fragment)) {}
  }

  /// Locks the gaps of a statement that has run. False: it must run again, because it may have missed a row.
  ///
  /// - Parameter ended: `endedWrites` before it ran.
  func lock(_ fragment: ShardFragment, _ session: ShardSession, readAfter ended: Int) async throws(EngineFailure)
    -> Bool
  {
    guard !engine.gapLocks.covers(fragment, session, transaction) else { return true }
    let tablets = fragment.distinctTablets
    for tablet in tablets {
      // This also keeps out writes that lock the whole tablet, which look at no gaps.
      try await engine.lock(tablet, .shared, transaction)
      transaction.view(of: tablet).holdsLocks = true
    }
    var gap = engine.gapLocks.add(fragment, session, for: transaction)
    do throws(EngineFailure) {
      for tablet in tablets {
        gap.watched = fragment.watchedWrites(in: tablet)
        for other in writers(of: gap.watched, in: tablet) {
          guard await other.isSealed ? true : disturbs(gap, other, tablet) else { continue }
          guard fragment.lockWait == .block || other.isSealed else {
            throw EngineFailure(error: .rowNotFree, tabletID: tablet)
          }
          // An open one may have more rows to write, and must not wait for this statement in turn.
          let givesWay = !other.isSealed
          if givesWay { giveWay() }
          try await waitForEnd(of: other.id, tablet)
          if givesWay { return false }
        }
      }
    } catch {
      unlock()
      throw error
    }
    return endedWrites(fragment) == ended
  }

  /// Releases what the statement has locked, before it waits and runs again.
  private func giveWay() {
    unlock()
    if let ownsRowsOf { engine.tabletLocks.releaseRows(of: ownsRowsOf, by: .transaction(transaction.id)) }
  }

  /// Releases the statement's gaps, and wakes the writes that wait for them. A repeated run does so before it waits for a row, whose
  /// holder may want to write into them.
  func unlock() {
    let keys = Set(
      engine.gapLocks.removeAll(of: transaction.id, after: start).map { Self.key(of: transaction.id, gap: $0) })
    for tablet in transaction.locked.sorted() where !keys.isEmpty {
      engine.tabletLocks.release(keys, of: tablet, by: .transaction(transaction.id))
    }
  }

  private static func key(of transaction: TransactionName, gap: Int) -> TabletLocks.RowKey {
    UniqueIndex.noValue + transaction.bytes + RowCodec.encode([.integer(Int64(gap))])
  }

  private func writers(of watched: WriteFootprint, in tablet: TabletID) -> [EngineTransaction] {
    engine.tabletLocks.table.holders(of: tablet).compactMap { $0.transaction.flatMap { engine.transactions[$0] } }
      .filter {
        guard $0 !== transaction, let view = $0.views[tablet] else { return false }
        return view.footprint.overlaps(watched) || view.overtakenUpdate?.footprint.overlaps(watched) == true
      }
  }

  private func disturbs(_ gap: GapLocks.Lock, _ other: EngineTransaction, _ tablet: TabletID) async -> Bool {
    guard let view = other.views[tablet] else { return false }
    // The update may be waiting for this transaction's earlier gaps.
    if let update = view.overtakenUpdate, !engine.gapLocks.hasLock(before: gap, on: tablet),
      await GapTrial(update.changes, update.footprint, in: tablet, by: other, engine).disturbed([gap])?.isEmpty == false
    {
      return true
    }
    if other.isSealed { return true }
    guard view.own.mark > 0 else { return false }
    if view.footprint.inserts, gap.watched.inserts, view.own.all.count > Self.examinedBytes { return true }
    return await GapTrial(view.own, view.footprint, in: tablet, by: other, engine).disturbed([gap])?.isEmpty != true
  }

  /// Waits for the first transaction into whose gaps a statement's rows fall. False if there is none; no turn of the
  /// loop has then passed since the last gap was looked at.
  ///
  /// - Parameters:
  ///   - lastGap: the number of the last lock that was looked at.
  ///   - rowMark: the row locks after it are released before a wait, because the gap's holder may want those rows.
  ///   - holdsRows: the statement has locked its rows, and keeps its changes if this returns false.
  func waitForGap(
    of written: ForkWrite, by fragment: ShardFragment, after lastGap: inout Int, rowMark: inout Int?, holdsRows: Bool
  ) async throws(EngineFailure) -> Bool {
    let (tablet, footprint) = (fragment.tablets[0].id, written.footprint)
    let view = transaction.view(of: tablet)
    defer { view.announced = nil }
    // A partner for one of its rows may have been written since the last trial.
    if holdsRows,
      let join = engine.gapLocks.locks(on: tablet, watching: footprint, against: transaction.id).first(
        where: \.isOfJoin)
    {
      lastGap = min(lastGap, join.number - 1)
    }
    while case let gaps = engine.gapLocks.locks(
      on: tablet, watching: footprint, after: lastGap, against: transaction.id),
      let last = gaps.last
    {
      lastGap = last.number
      let own = view.own
      if holdsRows, gaps.contains(where: \.isOfJoin) { view.announce(written) }
      // New rows seldom need the transaction's earlier changes, which may be many.
      var found: [GapLocks.Lock]?
      let hasSelfJoin = gaps.contains { $0.statement?.fragment.tablets.count { $0.id == tablet } ?? 0 > 1 }
      for var changes in footprint.updatedColumns.isEmpty && !footprint.deletes && !hasSelfJoin
        ? [OwnChanges(), own] : [own]
      where found == nil {
        changes.append(written.changes, columnCount: written.columnCount)
        found = await GapTrial(changes, footprint, in: tablet, by: transaction, engine).disturbed(gaps)
      }
      if let stop = transaction.stop { throw EngineFailure(error: stop) }
      // If they do not fit the newest rows, a commit has come between, and the statement runs again.
      guard let found else { return true }
      // Of two statements that fall into each other's gaps, only the first to get here waits.
      guard let gap = found.first(where: { engine.gapLocks.isHeld($0, on: tablet) }) else { continue }
      view.announced = nil
      giveWay()
      // A mark is used once. Restoring also wakes those who wait for this transaction, and would hide a deadlock for ever.
      if let mark = rowMark.take() { engine.tabletLocks.restoreRows(to: mark, of: .transaction(transaction.id)) }
      guard fragment.lockWait == .block || footprint.inserts else {
        throw EngineFailure(error: .rowNotFree, tabletID: tablet)
      }
      if gap.number > start, !footprint.inserts {
        var changes = own
        changes.append(written.changes, columnCount: written.columnCount)
        view.overtakenUpdate = .init(changes, footprint)
      }
      try await waitForEnd(of: gap.owner, gap: gap.number, tablet)
      return true
    }
    return false
  }

  /// Waits for a row that stands for the other transaction, so that deadlocks are found and timeouts apply. It also ends when
  /// that one returns to a savepoint, or releases the gap with this number.
  private func waitForEnd(of other: TransactionName, gap: Int = 0, _ tablet: TabletID) async throws(EngineFailure) {
    guard engine.transactions[other]?.locked.contains(tablet) == true else { return }
    let key = Self.key(of: other, gap: gap)
    _ = engine.tabletLocks.takeRows(tablet, [TabletLocks.Row(key, .update)], for: .transaction(other))
    try await engine.wait(for: TabletLocks.Row(key, .keyShare), tablet, transaction)
    engine.tabletLocks.release([key], of: tablet, by: .transaction(transaction.id))
  }
}

extension TabletView {
  /// Of two statements that are tried at the same time, the later one then sees the rows of the earlier one.
  fileprivate func announce(_ written: ForkWrite) {
    var (changes, all) = (own, footprint)
    changes.append(written.changes, columnCount: written.columnCount)
    all.formUnion(written.footprint)
    announced = PendingChanges(changes, all)
  }
}
