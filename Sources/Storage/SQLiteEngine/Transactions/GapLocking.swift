import Coordination
import EventLoop
import Metadata
import SQLTypes
import StorageEngine
import StorageModel

/// Takes the gap locks of a transaction, and makes its inserts wait for those of others.
///
/// An insert falls into a statement's gaps if the statement gives another result with the new rows than without them. That
/// needs no analysis of conditions, as for SERIALIZABLE. Whoever comes second waits: the insert, or the statement.
@LoopActor
struct GapLocking {
  /// A statement waits for an open transaction that has inserted rows and has more changes than this, without looking.
  private static let examinedBytes = 4 << 20

  let engine: SQLiteEngine
  let transaction: EngineTransaction

  /// Changes when a transaction ends that has inserted into a tablet of the fragment.
  func endedInserts(_ fragment: ShardFragment) -> Int {
    fragment.locksGaps ? fragment.tablets.reduce(0) { $0 + (engine.history[$1.id]?.endedInserts ?? 0) } : 0
  }

  /// For a query whose rows the compute node locks afterwards.
  func lockBeforeReading(_ fragment: ShardFragment, _ session: ShardSession) async throws(EngineFailure) {
    while try await !lock(fragment, session, readAfter: endedInserts(fragment)) {}
  }

  /// Locks the gaps of a statement that has run. False: it must run again, because it may have missed a new row.
  ///
  /// - Parameter inserts: `endedInserts` before it ran.
  func lock(_ fragment: ShardFragment, _ session: ShardSession, readAfter inserts: Int) async throws(EngineFailure)
    -> Bool
  {
    guard !engine.gapLocks.covers(fragment, transaction.id) else { return true }
    let tablets = fragment.distinctTablets
    for tablet in tablets {
      // This also keeps out writes that lock the whole tablet, which look at no gaps.
      try await engine.lock(tablet, .shared, transaction)
      transaction.view(of: tablet).holdsLocks = true
    }
    let gap = engine.gapLocks.add(fragment, session, for: transaction.id, savepoint: transaction.savepoints.last)
    do throws(EngineFailure) {
      for tablet in tablets {
        for other in inserters(into: tablet) where other !== transaction {
          guard await other.isSealed ? true : disturbs(gap, other, tablet) else { continue }
          guard fragment.lockWait == .block || other.isSealed else {
            throw EngineFailure(error: .rowNotFree, tabletID: tablet)
          }
          // An open one may have more rows to insert, and must not wait for this statement in turn.
          let givesWay = !other.isSealed
          if givesWay { engine.gapLocks.remove(gap) }
          try await waitForEnd(of: other.id, tablet)
          if givesWay { return false }
        }
      }
    } catch {
      engine.gapLocks.remove(gap)
      throw error
    }
    return endedInserts(fragment) == inserts
  }

  private func inserters(into tablet: TabletID) -> [EngineTransaction] {
    engine.tabletLocks.table.holders(of: tablet).compactMap { $0.transaction.flatMap { engine.transactions[$0] } }
      .filter { $0.views[tablet]?.hasInserted == true }
  }

  private func disturbs(_ gap: GapLocks.Lock, _ other: EngineTransaction, _ tablet: TabletID) async -> Bool {
    guard let own = other.views[tablet]?.own, own.mark > 0 else { return false }
    guard own.all.count <= Self.examinedBytes else { return true }
    return await disturbed([gap], by: own, in: tablet).map { !$0.isEmpty } ?? true
  }

  /// Waits for the first transaction into whose gaps a statement's new rows fall. False if there is none; no turn of the
  /// loop has then passed since the last gap was looked at.
  ///
  /// - Parameter lastGap: the number of the last lock that was looked at.
  func waitForGap(of written: ForkWrite, _ tablet: TabletID, after lastGap: inout Int) async throws(EngineFailure)
    -> Bool
  {
    guard written.hasInserted else { return false }
    while case let gaps = engine.gapLocks.locks(on: tablet, after: lastGap, against: transaction.id),
      let last = gaps.last
    {
      lastGap = last.number
      // New rows seldom need the transaction's earlier changes, which may be many.
      var found: [GapLocks.Lock]?
      for var changes in [OwnChanges(), transaction.view(of: tablet).own] where found == nil {
        changes.append(written.changes, columnCount: written.columnCount)
        found = await disturbed(gaps, by: changes, in: tablet)
      }
      if let stop = transaction.stop { throw EngineFailure(error: stop) }
      // If they do not fit the newest rows, a commit has come between, and the statement runs again.
      guard let found else { return true }
      guard let holder = found.first?.owner else { continue }
      try await waitForEnd(of: holder, tablet)
      return true
    }
    return false
  }

  /// The locks whose statements give other results after the changes; nil if those do not fit the committed rows.
  private func disturbed(_ gaps: [GapLocks.Lock], by changes: OwnChanges, in tablet: TabletID) async -> [GapLocks.Lock]?
  {
    let histories = Set(gaps.flatMap { $0.statement?.fragment.tabletIDs ?? [] } + [tablet]).compactMap {
      try? engine.history(of: $0)
    }
    for history in histories { history.watchers += 1 }
    defer { for history in histories { history.watchers -= 1 } }
    // Both see the same commits.
    let (before, after) = (trial(), trial())
    after.views[tablet] = TabletView(changes)
    guard (try? await engine.forks(of: [tablet], after).value()) != nil else { return nil }
    var found: [GapLocks.Lock] = []
    for gap in gaps {
      if let statement = gap.statement, let former = try? await engine.digest(of: statement, in: before),
        (try? await engine.digest(of: statement, in: after)) == former
      {
        continue
      }
      found.append(gap)
    }
    return found
  }

  /// A transaction that nobody else knows.
  private func trial() -> EngineTransaction {
    let trial = EngineTransaction(id: TransactionName([]), options: TransactionOptions(isRepeatableRead: true))
    trial.snapshot = engine.history.present
    return trial
  }

  /// Waits for a row that stands for the other transaction, so that deadlocks are found and timeouts apply. It also ends when
  /// that one returns to a savepoint.
  private func waitForEnd(of other: TransactionName, _ tablet: TabletID) async throws(EngineFailure) {
    guard engine.transactions[other]?.locked.contains(tablet) == true else { return }
    let key = UniqueIndex.noValue + other.bytes
    _ = engine.tabletLocks.takeRows(tablet, [TabletLocks.Row(key, .update)], for: .transaction(other))
    try await engine.wait(for: TabletLocks.Row(key, .keyShare), tablet, transaction)
    engine.tabletLocks.release([key], of: tablet, by: .transaction(transaction.id))
  }
}
