import EventLoop
import LocalSQL
import Metadata
import RowStreams
import Plans
import SQLTypes
import SessionCore
import ShardClient

/// Entries of a global index to insert or delete.
final class EntryBatch {
  let index: GlobalIndex
  let entries: [[StoredValue]]
  let inserts: Bool
  let ignoresSnapshot: Bool
  /// The number of leading entries that a shard has confirmed.
  var writtenCount = 0

  init(_ index: GlobalIndex, _ entries: [[StoredValue]], inserts: Bool, ignoresSnapshot: Bool) {
    (self.index, self.entries, self.inserts, self.ignoresSnapshot) = (index, entries, inserts, ignoresSnapshot)
  }

  func with(_ entries: [[StoredValue]]) -> EntryBatch {
    EntryBatch(index, entries, inserts: inserts, ignoresSnapshot: ignoresSnapshot)
  }
}

// Keeps global indexes right. Shards report what a write has changed in the indexed columns, and the entries follow before `send`
// returns. So a row is always locked before its entries, and whatever undoes the one undoes the others.
extension ShardWrites {
  func sendWithEntries(
    _ given: [WriteFragment], _ transaction: SessionTransaction, _ outcome: inout WriteOutcome, mayCommit: Bool,
    isFirst: Bool
  ) async throws(AttemptFailure) {
    if try await insertBesideEntries(given, transaction, &outcome, mayCommit: mayCommit && isFirst) { return }
    // As in PostgreSQL, an INSERT that waits for a unique value has not locked the rows that it refers to.
    let isInsert = given.contains(where: \.isInsert)
    var (fragments, reports) = (given.filter { !isInsert || !$0.isLookup }, [ReportedChanges]())
    for place in fragments.indices {
      guard let layout = fragments[place].affectedEntries else { continue }
      let known = reports.last { $0.layout == layout }
      let changes = known ?? ReportedChanges(layout, session)
      if known == nil { reports.append(changes) }
      fragments[place].maintenance = .reports(to: changes)
    }
    do throws(AttemptFailure) {
      if needsRowOrder(fragments) {
        try await sendInRowOrder(fragments, &outcome, mayCommit: false, isFirst: isFirst)
      } else {
        try await transmit(fragments, &outcome, isFirst: isFirst)
      }
    } catch {
      for report in reports { try await checkKeys(before: error, report, transaction) }
      throw error
    }
    // Several runs may change a row twice, so their changes are netted as a whole. Their parameters are in memory too.
    let areRuns = fragments.contains { $0.rows.count > 1 } || fragments.allSatisfy(\.isPerRow)
    for report in reports where report.rows.rowCount > 0 {
      let changes = report.rows
      try await follow(changes, report.layout, sliceRows: areRuns ? changes.rowCount : changes.sliceRows, transaction)
    }
    if fragments.count < given.count { try await transmit(given.filter(\.isLookup), &outcome, isFirst: false) }
  }

  /// Deletes all old entries before it inserts a new one, because a unique value may pass from one row to another.
  private func follow(_ changes: RowStore, _ layout: EntryLayout, sliceRows: Int, _ transaction: SessionTransaction)
    async throws(AttemptFailure)
  {
    for steps in changes.rowCount <= sliceRows ? [[false, true]] : [[false], [true]] {
      let slices = RowSlices(changes.source(), scope.cancellation, size: sliceRows)
      while let slice = try await failingAsync({ () throws(SQLError) in try await slices.next() }) {
        var batches: [EntryBatch] = []
        for (place, index) in layout.indexes.enumerated() {
          let (removed, added) = try failing { () throws(SQLError) in
            try layout.difference(in: place, after: slice, KeyExpressions.evaluate)
          }
          let ignores = !transaction.snapshotHasEntries(of: index)
          batches += steps.map { EntryBatch(index, $0 ? added : removed, inserts: $0, ignoresSnapshot: ignores) }
        }
        // A request has one snapshot for all its fragments.
        for ignores in [false, true] {
          try await writeInKeyOrder(batches.filter { $0.ignoresSnapshot == ignores && !$0.entries.isEmpty })
        }
      }
    }
  }

  /// The rows are written by now, so a stale route repeats only the entries that are left, not the statement.
  func write(_ batches: [EntryBatch]) async throws(AttemptFailure) {
    guard !batches.isEmpty else { return }
    var rest = batches
    try await failingAsync { () throws(SQLError) in
      try await writer.transactions.withReplanning(scope) { () throws(AttemptFailure) in
        let fragments = try routed(rest)
        var outcome = WriteOutcome(columnCount: 0)
        do throws(AttemptFailure) { try await transmit(fragments, &outcome, isFirst: false) } catch {
          guard case .movedMidway(let index) = error else { throw error }
          rest = fragments.compactMap(\.entryBatch).map { $0.with(Array($0.entries.dropFirst($0.writtenCount))) }
          throw .replan(atLeast: index)
        }
      }
    }
  }

  private func routed(_ batches: [EntryBatch]) throws(AttemptFailure) -> [WriteFragment] {
    if session.sharedCatalogIndex == nil || writer.entryRouters.index != session.sharedCatalogIndex {
      writer.entryRouters = (session.sharedCatalogIndex, [:])
    }
    var fragments: [WriteFragment] = []
    for batch in batches {
      let id = batch.index.entryTable.id
      guard let router = writer.entryRouters.known[id] ?? EntryRouter(batch.index, session.image) else {
        // The index was dropped, and the plan has no other check for duplicates.
        if batch.index.refusesDuplicates, batch.inserts { throw .failed(.movedMidway) }
        continue
      }
      writer.entryRouters.known[id] = router
      let parts = try failing { () throws(SQLError) in try router.fragments(batch.entries, inserts: batch.inserts) }
      for part in parts {
        var write = WriteFragment(
          fragment: part.fragment, rows: part.rows.map { batch.entries[$0] }, kind: batch.inserts ? .insert : .change,
          isInsert: batch.inserts)
        write.maintenance = .writes(batch.with(write.rows))
        fragments.append(write)
      }
    }
    return fragments
  }

  /// Sends the rows of a plain INSERT and their entries at once. False: nothing was done. This waits for no lock and reports no
  /// violation, since both must come in the usual order.
  private func insertBesideEntries(
    _ given: [WriteFragment], _ transaction: SessionTransaction, _ outcome: inout WriteOutcome, mayCommit: Bool
  ) async throws(AttemptFailure) -> Bool {
    guard !transaction.isRepeatableRead, transaction.snapshot == nil, given.rowCount <= Self.maximumRows,
      given.allSatisfy({ $0.isLookup || $0.fragment.entryEffect == .ofParameters })
    else { return false }
    var (fragments, rows) = (given, [(layout: EntryLayout, values: [[StoredValue]])]())
    for place in fragments.indices {
      guard let layout = fragments[place].affectedEntries else { continue }
      fragments[place].maintenance = .isAccompanied
      if rows.last?.layout != layout { rows.append((layout, [])) }
      rows[rows.count - 1].values += fragments[place].rows
    }
    for (layout, values) in rows {
      guard let entries = layout.entries(ofRows: values, KeyExpressions.evaluate) else { return false }
      fragments += try routed(
        zip(layout.indexes, entries).map { EntryBatch($0, $1, inserts: true, ignoresSnapshot: false) })
    }
    return try await transmit(fragments, &outcome, mayCommit: mayCommit, isFirst: true, isTrial: true)
  }
}

extension SessionTransaction {
  /// If not, it never reads them as of a snapshot of its own, and must not conflict with the builder that has added them since.
  func snapshotHasEntries(of index: GlobalIndex) -> Bool {
    isRepeatableRead && index.hasAllEntries(at: snapshot?.timestamp.metadataIndex ?? 0)
  }
}

extension WriteChunk {
  /// Whether it belongs to a try of `insertBesideEntries`.
  var isAccompanied: Bool {
    sources.contains { if case .isAccompanied = $0.fragment.maintenance { true } else { false } }
  }
}

extension ShardFailure {
  /// Whether the shard has answered, and the transaction can go on there.
  var isRefusal: Bool {
    switch self {
    case .statement, .staleRoute: true
    case .unavailable, .interrupted, .transactionLost, .cancelled: false
    }
  }
}
