import Metadata
import Queries
import RowStreams
import SQLAnalysis
import SQLRoutines
import SQLTypes
import SessionCore
import ShardClient
import WriteRequests

// ON CONFLICT DO UPDATE for many rows at once. One request locks the rows in the way, and one inserts the others. That changes the
// order of locks, so neither waits: if a lock is not free or a row fails, both are undone, and the rows go one by one.
extension RowwiseWrite {
  /// Whether nobody can tell that the rows are looked up and inserted before the first one is updated.
  func mayUpsertTogether(_ changes: [Change]) async throws -> Bool {
    guard let search = plan.conflict?.search, changes.count >= session.services.batches.triedRows,
      session.transaction?.isRepeatableRead == false, !followsMySQL(search),
      !plan.isStepwise, !plan.hasReadingCondition, plan.insertion?.guardedKeys.isEmpty == true,
      search.query.rowLocks != nil, search.query.relations.count == 1, search.actions[0].late == nil,
      search.query.relations[0].tablets.allSatisfy({ $0.copies.isEmpty && $0.automaticMirror == nil })
    else { return false }
    let tables = Set(changes.map { $0.leaf?.tableID })
    let (inserts, updates) = (
      tables.flatMap { triggers(rowMoment, .insert, on: $0) }, tables.flatMap { triggers(rowMoment, .update, on: $0) }
    )
    guard !inserts.isEmpty || !updates.isEmpty else { return true }
    return try await session.interpreting { try $0.seeOnlyTheirRow(inserts + updates) && $0.leaveNoTrace(inserts) }
  }

  /// MySQL's statements also run in sessions of PostgreSQL's dialect, in stored programs.
  private func followsMySQL(_ search: RowwisePlan.Search) -> Bool {
    guard case .rows(_, nil) = plan.source else { return true }
    return session.dialect.upsertsRowTwice || hasMySQLTriggers || search.actions[0].event != .update
      || plan.skipping != nil || plan.counting != nil
  }

  /// - Parameter proposals: rows that BEFORE INSERT triggers have passed.
  /// - Returns: false if nothing was done.
  func upsertTogether(_ proposals: [Change]) async throws -> Bool {
    let before = (keys, outcome.offered)
    let tried = try await writes.transactions.attempt(expecting: {
      $0.isCausedByRows || [.objectState, .syntaxOrAccess].contains($0.errorClass)
    }) { () -> [Change]? in
      try await writes.writer.withoutWaiting { () throws(AttemptFailure) -> [Change]? in
        do { return try await lockOrInsert(proposals) } catch { throw AttemptFailure(error) }
      }
    }
    guard var rest = tried.value?[...] else {
      (keys, outcome.offered) = before
      return false
    }
    outcome.offered = before.1 + proposals.count
    // AFTER triggers and RETURNING get the rows in the statement's order.
    while let event = rest.first?.event {
      let run = Array(rest.take(rest.prefix { $0.event == event }.count))
      if event == .insert {
        for change in run { try await noteTriggers(of: change) }
        try await record(run)
      } else if event == .update {
        try await apply(run)
      }
    }
    return true
  }

  /// For each proposal, the row as it was inserted, or the change of the locked row in its way. nil if two proposals meet one row.
  private func lockOrInsert(_ proposals: [Change]) async throws -> [Change]? {
    guard let (search, count) = plan.conflict else { return nil }
    let values = proposals.map { Array(parameters.prefix(count)) + ($0.new ?? []) }
    guard let found = try await writes.queries.rows(of: search.query, forEach: values, scope) else { return nil }
    var (existing, changes) = ([Change](), [Change?](repeating: nil, count: proposals.count))
    try await forEachSlice(of: found.rows, search, keepsRepeated: true) { existing += $0 }
    guard Set(existing.map(\.identity)).count == Set(found.runs).count, existing.count == Set(found.runs).count,
      !existing.contains(where: isUpsertedAlready)
    else { return nil }
    for (place, change) in zip(found.runs, existing) { changes[place] = change }
    let absent = proposals.indices.filter { changes[$0] == nil }
    let inserted = absent.isEmpty ? [] : try await insertUnlessInConflict(absent.map { proposals[$0] })
    guard inserted.count == absent.count else { return nil }
    // Each tablet returns its rows in the order in which they were sent.
    var ofTablet = Dictionary(grouping: inserted.reversed()) { $0.leaf?.storedID }
    for place in absent { changes[place] = try ofTablet[proposals[place].new.flatMap(leaf)?.storedID]?.popLast() }
    let all = changes.compactMap(\.self)
    return all.count == proposals.count ? all : nil
  }

  /// Whether this statement has written the row that is in the way of another one.
  func isUpsertedAlready(_ found: Change) -> Bool {
    found.old.map(upserted.contains) == true || end.tracked.skips(found)
  }
}
