import Coordination
import EventLoop
import Metadata
import SQLTypes
import StorageEngine
import StorageModel

/// Tells whether uncommitted changes fall into the gaps of statements, by running these with and without the changes. That needs no
/// analysis of conditions, as for SERIALIZABLE.
///
/// Inserts do if the result differs, and so do all changes of an anti-joined tablet. Other updates do if the statement finds a row only
/// after its update: row locks guard the other rows.
@LoopActor
struct GapTrial {
  /// The rows that a statement finds.
  private struct Found {
    var count: UInt64 = 0
    /// Their locks' names. Empty if they are very many, or if it locks only rows of other tablets.
    var names: [Int] = []
  }

  private typealias OtherChanges = (tablet: TabletID, changes: OwnChanges)

  /// Each group of changes that can hide a row doubles the trials of a join. With more groups, a conflict is assumed.
  private static let maximumHidingGroups = 4

  private let engine: SQLiteEngine
  private let tablet: TabletID
  private let writer: EngineTransaction
  private let changes: OwnChanges
  private let footprint: WriteFootprint
  /// Transactions that nobody else knows. Both see the same commits.
  private let before: EngineTransaction
  private let after: EngineTransaction

  init(
    _ changes: OwnChanges, _ footprint: WriteFootprint, in tablet: TabletID, by writer: EngineTransaction,
    _ engine: SQLiteEngine
  ) {
    (self.engine, self.tablet, self.changes, self.footprint) = (engine, tablet, changes, footprint)
    self.writer = writer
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
      if await disturbs(gap) { found.append(gap) }
    }
    return found
  }

  /// In doubt, true.
  private func disturbs(_ gap: GapLocks.Lock) async -> Bool {
    guard let statement = gap.statement else { return true }
    // It can fail without its transaction's earlier changes, for example on a unique value that they freed.
    let plain = try? await changesResult(of: statement, watching: gap.watched)
    if let plain, plain || statement.fragment.testsRowsIndependently { return plain }
    let alone = withEarlierChanges(for: statement, of: gap.owner, [])
    if await disturbs(gap, statement, in: alone, plain: plain) { return true }
    guard gap.isOfJoin else { return false }
    guard let outcomes = outcomesOfOthers(for: statement.fragment, of: gap.owner) else { return true }
    // Without other writers, a trial finds the partners that were committed meanwhile. All trials are made before the first one
    // runs, so that their snapshots fit the changes.
    let trials = outcomes.filter { !$0.isEmpty || engine.history.present != before.snapshot }
      .map { withEarlierChanges(for: statement, of: gap.owner, $0) }
    for trial in trials where await disturbs(gap, statement, in: trial, plain: plain) { return true }
    return false
  }

  /// - Parameter plain: the result without any earlier changes; nil if that trial has failed.
  private func disturbs(
    _ gap: GapLocks.Lock, _ statement: TransactionReads.Statement, in trial: GapTrial?, plain: Bool?
  ) async -> Bool {
    guard let trial else { return true }
    guard trial.before !== before else { return plain ?? true }
    do throws(EngineFailure) { return try await trial.changesResult(of: statement, watching: gap.watched) } catch {
      // If both transactions have changed the same row, its lock makes the writer wait.
      return error.error.sqlState == .serializationFailure ? plain ?? true : true
    }
  }

  /// The uncommitted changes of third transactions, whose rows may match a join together with the writer's. Changes that can hide
  /// a row may be rolled back, so there are outcomes with and without them. nil if there are too many.
  private func outcomesOfOthers(for join: ShardFragment, of owner: TransactionName) -> [[OtherChanges]]? {
    var (adding, hiding) = ([OtherChanges](), [[OtherChanges]]())
    for id in join.distinctTablets {
      let watched = join.watchedWrites(in: id)
      let partnerCount = join.tablets.count { $0.id == id } - (id == tablet ? 1 : 0)
      guard partnerCount > 0 || watched.deletes else { continue }
      var (inserting, removing) = ([OtherChanges](), [OtherChanges]())
      for case .transaction(let name) in engine.tabletLocks.table.holders(of: id)
      where name != owner && name != writer.id {
        guard let view = engine.transactions[name]?.views[id] else { continue }
        let (changes, footprint) = (view.announced?.changes ?? view.own, view.announced?.footprint ?? view.footprint)
        guard changes.mark > 0, footprint.overlaps(watched) else { continue }
        let removes = footprint.deletes || footprint.updatedColumns.overlaps(watched.updatedColumns)
        if removes { removing.append((id, changes)) } else { inserting.append((id, changes)) }
      }
      if watched.deletes { hiding.append(inserting) } else { adding += inserting }
      // A single partner is either committed or one writer's row, so all writers can be tried together.
      hiding += watched.deletes || partnerCount > 1 ? removing.map { [$0] } : [removing]
    }
    hiding.removeAll(where: \.isEmpty)
    guard hiding.count <= Self.maximumHidingGroups else { return nil }
    return hiding.reduce([adding]) { outcomes, group in outcomes + outcomes.map { $0 + group } }
  }

  /// Adds the changes that the statement has seen, those of others, and the writer's changes in the statement's other tablets. Returns
  /// this trial if there is nothing to add, and nil if the changes are too large or alter a table.
  private func withEarlierChanges(
    for statement: TransactionReads.Statement, of owner: TransactionName, _ others: [OtherChanges]
  ) -> GapTrial? {
    let trial = GapTrial(changes, footprint, in: tablet, by: writer, engine)
    var hasAny = statement.fragment.tablets.count > 1 && trial.before.snapshot != before.snapshot
    for id in statement.fragment.distinctTablets {
      var written = id == tablet ? changes : OwnChanges()
      if id != tablet, let view = writer.views[id], view.footprint.overlaps(statement.fragment.watchedWrites(in: id)) {
        guard !writer.isSealed, view.own.canBeTried(upTo: view.own.mark) else { return nil }
        (written, hasAny) = (view.own, true)
      }
      var parts = others.filter { $0.tablet == id }.map { ($0.changes, $0.changes.mark) }
      // The owner has fewer changes than the mark if it has undone the statement, or is committing.
      if let seen = engine.transactions[owner]?.views[id]?.own {
        parts.append((seen, min(seen.mark, statement.marks[id] ?? 0)))
      }
      var earlier = OwnChanges()
      for (part, mark) in parts where mark > 0 {
        guard part.canBeTried(upTo: mark) else { return nil }
        earlier.append(part, upTo: mark)
      }
      if earlier.mark > 0 {
        trial.before.views[id] = TabletView(earlier)
        earlier.append(written, upTo: written.mark)
        (written, hasAny) = (earlier, true)
      }
      trial.after.views[id] = TabletView(written)
    }
    return hasAny ? trial : self
  }

  private func changesResult(of statement: TransactionReads.Statement, watching watched: WriteFootprint)
    async throws(EngineFailure) -> Bool
  {
    if watched.deletes { return try await changesDigest(of: statement) }
    if footprint.inserts, watched.inserts, try await changesDigest(of: statement) { return true }
    guard footprint.updatedColumns.overlaps(watched.updatedColumns) else { return false }
    guard statement.fragment.isWrite || !statement.fragment.rowLocks.isEmpty else {
      return try await addsRows(toUnlocked: statement)
    }
    let found = try await rows(of: statement, in: after)
    guard found.count > 0 else { return false }
    guard !found.names.isEmpty else { return try await rows(of: statement, in: before).count < found.count }
    var names = Set(found.names)
    // With LIMIT, it may also find an unchanged row in place of one that no longer matches.
    if let changed = try await changedRows() { names.formIntersection(changed.map(\.name)) }
    guard !names.isEmpty else { return false }
    return try await !names.isSubset(of: rows(of: statement, in: before).names)
  }

  private func changesDigest(of statement: TransactionReads.Statement) async throws(EngineFailure) -> Bool {
    let former = try await engine.digest(of: statement, in: before)
    return try await engine.digest(of: statement, in: after) != former
  }

  /// nil if they are very many.
  private func changedRows() async throws(EngineFailure) -> [TabletLocks.Row]? {
    changes.all.count <= ChangeFormat.pieceBytes ? try await engine.locks(of: changes.all, in: tablet).rows : nil
  }

  /// For a query of whose rows the compute node locks only some. With other values, any of them may get a partner in a join, or a
  /// place within a LIMIT.
  private func addsRows(toUnlocked query: TransactionReads.Statement) async throws(EngineFailure) -> Bool {
    guard let keys = try await changedRows().map({ KeyMatches($0) }) else { return try await changesDigest(of: query) }
    func run(in trial: EngineTransaction) async throws(EngineFailure) -> (count: Int, matches: KeyMatches) {
      var (count, matches) = (0, keys)
      try await engine.read(query.fragment, trial, query.session).finish {
        count += $0.count
        matches.add($0, columnCount: query.fragment.resultColumns)
        return true
      }
      return (count, matches)
    }
    let found = try await run(in: after)
    guard found.count > 0 else { return false }
    let former = try await run(in: before)
    return found.count > former.count || !found.matches.isSubset(of: former.matches)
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
      batches.append($0)
      return true
    }
    found.names = try await engine.locks(for: batches, fragment)[tablet]?.map(\.name) ?? []
    return found
  }
}

extension OwnChanges {
  @LoopActor
  fileprivate func canBeTried(upTo mark: Int) -> Bool {
    definitions.isEmpty && sizeBytes(before: mark) <= GapLocking.examinedBytes
  }
}
