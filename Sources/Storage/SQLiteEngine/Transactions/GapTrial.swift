import Coordination
import EventLoop
import Metadata
import StorageEngine
import StorageModel

/// Tells whether uncommitted changes fall into the gaps of statements, by running these with and without the changes. That needs no
/// analysis of conditions, as for SERIALIZABLE.
///
/// Inserts do if the result differs. Updates do if the statement finds a row only after its update: row locks guard the other rows.
@LoopActor
struct GapTrial {
  /// The rows that a statement finds.
  private struct Found {
    var count: UInt64 = 0
    /// Their locks' names. Empty if they are very many, or if the compute node locks them.
    var names: [Int] = []
  }

  private let engine: SQLiteEngine
  private let tablet: TabletID
  private var changes: LargeBytes
  private let footprint: WriteFootprint
  /// Transactions that nobody else knows. Both see the same commits.
  private let before: EngineTransaction
  private let after: EngineTransaction

  init(_ changes: OwnChanges, _ footprint: WriteFootprint, in tablet: TabletID, _ engine: SQLiteEngine) {
    (self.engine, self.tablet, self.changes, self.footprint) = (engine, tablet, changes.all, footprint)
    before = EngineTransaction(id: TransactionName([]), options: TransactionOptions(isRepeatableRead: true))
    after = EngineTransaction(id: before.id, options: before.options)
    before.snapshot = engine.history.present
    after.snapshot = before.snapshot
    after.views[tablet] = TabletView(changes)
  }

  /// The locks into whose gaps the changes fall; nil if the changes do not fit the committed rows.
  func disturbed(_ gaps: [GapLocks.Lock]) async -> [GapLocks.Lock]? {
    let histories = Set(gaps.flatMap { $0.statement?.fragment.tabletIDs ?? [] } + [tablet]).compactMap {
      try? engine.history(of: $0)
    }
    for history in histories { history.watchers += 1 }
    defer { for history in histories { history.watchers -= 1 } }
    guard (try? await engine.forks(of: [tablet], after).value()) != nil else { return nil }
    var found: [GapLocks.Lock] = []
    for gap in gaps where engine.gapLocks.isHeld(gap, on: tablet) {
      var isDisturbed = try? await disturbs(gap)
      if isDisturbed != true, let trial = withEarlierChanges(of: gap), let result = try? await trial.disturbs(gap) {
        isDisturbed = result
      }
      if isDisturbed != false { found.append(gap) }
    }
    return found
  }

  /// Without its transaction's earlier changes, a statement may find other rows, as with LIMIT, or fail on a unique value that they freed.
  private func withEarlierChanges(of gap: GapLocks.Lock) -> GapTrial? {
    guard let mark = gap.statement?.marks[tablet], let earlier = engine.transactions[gap.owner]?.views[tablet]?.own,
      mark <= earlier.mark, earlier.definitions.isEmpty, earlier.sizeBytes(before: mark) <= GapLocking.examinedBytes
    else { return nil }
    var trial = GapTrial(earlier.prefix(mark, followedBy: changes), footprint, in: tablet, engine)
    trial.before.views[tablet] = TabletView(earlier.prefix(mark))
    trial.changes = changes
    return trial
  }

  private func disturbs(_ gap: GapLocks.Lock) async throws(EngineFailure) -> Bool {
    guard let statement = gap.statement else { return true }
    if footprint.inserts, gap.watched.inserts {
      let former = try await engine.digest(of: statement, in: before)
      if try await engine.digest(of: statement, in: after) != former { return true }
    }
    guard footprint.updatedColumns.overlaps(gap.watched.updatedColumns) else { return false }
    let found = try await rows(of: statement, in: after)
    guard found.count > 0 else { return false }
    guard !found.names.isEmpty else { return try await rows(of: statement, in: before).count < found.count }
    var names = Set(found.names)
    // With LIMIT, it may also find an unchanged row in place of one that no longer matches.
    if changes.count <= ChangeFormat.pieceBytes {
      names.formIntersection(try await engine.locks(of: changes, in: tablet).rows.map(\.name))
    }
    guard !names.isEmpty else { return false }
    return try await !names.isSubset(of: rows(of: statement, in: before).names)
  }

  private func rows(of statement: TransactionReads.Statement, in trial: EngineTransaction) async throws(EngineFailure)
    -> Found
  {
    let fragment = statement.fragment
    if fragment.isWrite {
      var counted = fragment
      counted.counting = RowCounting(changed: 1, unchanged: 1)
      let written = try await engine.run(counted, trial, statement.session).mapError(\.cause).get()
      return Found(count: written.affected, names: written.locks.map(\.name))
    }
    var (found, batches) = (Found(), [EncodedRows]())
    try await engine.read(fragment, trial, statement.session).finish {
      found.count += UInt64($0.count)
      if !fragment.rowLocks.isEmpty { batches.append($0) }
      return true
    }
    found.names = try await engine.locks(for: batches, fragment)[tablet]?.map(\.name) ?? []
    return found
  }
}
