import ClusterTransactions
import Metadata
import RowStreams
import SQLPlanner
import SQLTypes
import SessionCore
import ShardClient

// Queries that read global indexes. Every plan also runs without them, so each execution decides for itself.
extension QueryExecution {
  /// Reads entries at the same moment, and locks nothing.
  var ofEntries: QueryExecution {
    var reading = self
    (reading.readsEntries, reading.locksGaps, reading.skipsUnless, reading.beginning) = (true, false, nil, nil)
    return reading
  }

  /// Whether the entries are complete, and where the plan expects them, at the moment that the query reads.
  func canRead(_ source: EntrySource, at own: ClusterSnapshot? = nil) -> Bool {
    // A prepared statement keeps its plan when the setting changes.
    guard session.statementSettings.usesGlobalIndexes, !session.hasOwnCatalog, !session.isAltering
    else { return false }
    let transaction = session.transaction
    guard let snapshot = transaction?.snapshot ?? shared ?? own else {
      return transaction?.replicaReading == nil && transaction?.leadingSnapshots == nil
        && session.statementSettings.replicaReading == nil
    }
    return snapshot.hasEntries(of: source)
  }

  /// Whether a piece that the entries do not name can be left out.
  package func trusts(_ source: EntrySource, at own: ClusterSnapshot? = nil) -> Bool {
    guard canRead(source, at: own) else { return false }
    guard let transaction = session.transaction else { return true }
    // Each piece guards the absence of rows by the statement that it has run.
    if locksGaps || transaction.checksReads { return false }
    // A shared snapshot shows the newest version of a row that the transaction has written, but perhaps an older entry.
    return shared == nil || !source.pieces.leaves.contains { transaction.mayHaveWritten($0.tabletID) }
  }

  /// nil: the table must be read.
  func openCovered(_ plan: QueryPlan, _ parameters: [StoredValue], _ scope: StatementScope) async throws(AttemptFailure)
    -> (any BatchSource)?
  {
    guard let covered = plan.covered(for: parameters), trusts(covered.source) else { return nil }
    do { return try await ofEntries.open(covered.plan.bind(parameters), covered.plan, scope) } catch {
      guard error.leavesTableReadable else { throw error }
      return nil
    }
  }

  /// The result of a merge by a whole unique key, from one piece. nil: nothing was found or locked, and the general way must follow.
  func uniqueRows(of query: BoundQuery, locks: Bool, _ scope: StatementScope) async throws(AttemptFailure) -> RowStore?
  {
    guard case .merge(let all, let plan) = query,
      let likely = try await PieceFinder(self, scope).likely(among: all, plan.probes, locks: locks)
    else { return nil }
    let watched =
      locks
      ? session.transaction.map { session.watchForDeadlocks($0.id, scope, givesWay: engine.writer.givesWay) } : nil
    defer { if let watched { session.services.deadlocks.end(watched) } }
    let rows = try await store(merge(likely, plan, scope), plan.resultColumnCount, scope)
    return likely.isEmpty || rows.rowCount > 0 ? rows : nil
  }

  /// Merges the rows of those pieces that the entries name.
  func mergeByEntries(_ fragments: [Fragment], _ plan: MergePlan, _ scope: StatementScope) async throws(AttemptFailure)
    -> any BatchSource
  {
    guard fragments.count > 1, fragments[0].rowLocks.isEmpty else { return try await merge(fragments, plan, scope) }
    if shared == nil, note == nil, session.transaction?.snapshot == nil || session.transaction?.isSerializable == true,
      let rows = try await uniqueRows(of: .merge(fragments, plan), locks: false, scope)
    {
      return rows.source()
    }
    let probes = plan.probes.filter { trusts($0.source) }
    guard !probes.isEmpty else { return try await merge(fragments, plan, scope) }
    let (finder, requests) = (PieceFinder(self, scope), (probes.flatMap(\.source.candidates) + fragments).map { [$0] })
    func read(without empty: Set<TabletID>, at snapshot: ClusterSnapshot?) async throws(AttemptFailure)
      -> any BatchSource
    {
      var reading = self
      reading.entrySnapshot = snapshot
      return try await reading.merge(fragments.filter { !$0.uses(anyOf: empty) }, plan, scope)
    }
    let guessed = try await guessing(requests) { (snapshot) throws(AttemptFailure) -> RowStore? in
      guard let empty = try await finder.emptyPieces(probes, at: snapshot) else { return nil }
      return try await store(read(without: empty, at: snapshot), plan.resultColumnCount, scope)
    }
    switch guessed {
    case let rows??: return rows.source()
    case .some(nil): return try await merge(fragments, plan, scope)
    case nil:
      let snapshot = try await snapshot(for: requests, areCandidates: true, scope)
      return try await read(without: finder.emptyPieces(probes, at: snapshot) ?? [], at: snapshot)
    }
  }
}

extension SessionTransaction {
  /// Whether shards note what it reads now, to check that at its commit. The checks of keys rely on locks instead.
  var checksReads: Bool { isSerializable && !readsNewest }
}

extension MergePlan {
  fileprivate var resultColumnCount: Int { order.isEmpty ? template.columnCount : visibleColumns }
}
