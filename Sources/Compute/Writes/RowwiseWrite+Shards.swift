import KeyConstraints
import Metadata
import PlanAdmission
import Queries
import RowStreams
import SQLAnalysis
import SQLTypes
import SessionCore
import WriteRequests

// How a rowwise write finds and changes the rows on the shards.
extension RowwiseWrite {
  func lockedRows(_ search: RowwisePlan.Search, _ values: [StoredValue], write: QueryExecution.Claim? = nil)
    async throws -> RowStore
  {
    var queries = writes.queries
    // ON CONFLICT and the actions of foreign keys must find the newest rows.
    if plan.conflict == nil, session.transaction?.readsNewest == false { queries.searchSnapshot = scope.searchSnapshot }
    if plan.isView { queries.shared = try await writes.transactions.snapshot(of: queries.searchSnapshot, scope) }
    if let locks = search.rowLocks {
      return try await queries.lockedRows(
        search.query, locks, values, scope, write: write, removesKey: keyRemoval(by: search))
    }
    return try await rowsOfLockedTablets(search.query, of: search, values, queries)
  }

  /// Tells whether a found row loses its key. The search then waits for those who have checked the key at an automatic mirror
  /// before it keeps the row, which they may want too. nil if there can be no such row.
  private func keyRemoval(by search: RowwisePlan.Search) -> ((ArraySlice<StoredValue>) -> Bool)? {
    guard !session.image.mirrors.isEmpty, !plan.isView, let key = session.image.rowKey(of: plan.table.id) else {
      return nil
    }
    let places = key.parts.map { search.newColumns.firstIndex(of: $0.column - 1) }
    guard search.isMerge || places.contains(where: { $0 != nil }) else { return nil }
    return { row in
      guard let number = row[row.startIndex + 1 + search.keyCount].integerValue else { return false }
      let action = search.actions[Int(number)]
      guard action.event == .update, action.late?.isFilter != true else { return action.event == .delete }
      let firstNew = row.startIndex + 2 + search.keyCount + search.oldColumns.count
      return zip(row.dropFirst(), places).contains { old, place in
        // A late value is still NULL.
        guard let place, !row[firstNew + place].isNull else { return false }
        return row[firstNew + place] != old
      }
    }
  }

  /// Waits for the keys that the search could not foresee, such as those that a trigger changes. Without the mirror, the shard
  /// would wait at this point, and not yet hold the rows against further references.
  private func awaitMirrorKeys(of changes: [Change]) async throws(SQLError) {
    let (table, image) = (plan.table.id, session.image)
    let columns = image.rowKey(of: table)?.parts.map { $0.column - 1 } ?? []
    let removed = changes.filter { change in
      // A column that the statement does not use is NULL.
      change.new.map { new in zip(columns, change.key).contains { !new[$0].isNull && new[$0] != $1 } } ?? true
    }
    guard !removed.isEmpty, let keys = MirrorKeys(removed.map(\.key), of: table, in: image) else { return }
    try await AutomaticMirrors(session).wait(for: [keys], of: table, isNoWait: !writes.writer.waitsForLocks)
  }

  func rowsOfLockedTablets(
    _ query: QueryPlan, of search: RowwisePlan.Search, _ values: [StoredValue], _ queries: QueryExecution
  ) async throws -> RowStore {
    var queries = queries
    if query.hidesWrites { queries.hiddenSince = scope.startSavepoint }
    try await writes.writer.lock(search.relation?.remaining(values) ?? [], scope)
    let isMirror = search.relation?.tablets.first?.copies.isEmpty == false
    let source = try await queries.open(query, values, scope, copies: isMirror ? .first : nil)
    return try await queries.store(source, query.columnCount, scope)
  }

  /// MERGE chooses all actions before it writes. If it changes only one row, that row might as well have been the last.
  func refuseEarlyCalls(of search: RowwisePlan.Search, _ found: RowStore) async throws {
    var count = 0
    try await forEachSlice(of: found, search) { count += $0.count { !$0.event.isEmpty } }
    let writes = WritePlan.rowwise(plan).writes
    guard count > 1, try await session.interpreting({ try $0.maySee(writes, from: search.earlyRoutines) }) else {
      return
    }
    throw SQLError(
      .featureNotSupported,
      "MERGE of several rows is not supported if a condition calls a volatile function that may read \"\(plan.table.name)\"",
      hint: "Declare the function STABLE, or use UPDATE and INSERT.")
  }

  /// The same for MySQL's LIMIT, if the search applies it.
  func refuseEarlyReads(_ found: RowStore) throws(SQLError) {
    guard scope.usedByRoutines.take()?.contains(plan.table.id) == true, found.rowCount > 1,
      plan.search?.lateLimit == nil
    else { return }
    throw SQLError(
      .featureNotSupported,
      "changing several rows with LIMIT is not supported if a function in WHERE reads \"\(plan.table.name)\"",
      hint: "Use LIMIT 1, or select the keys first.")
  }

  /// The tablets that the search can find, by their ids.
  package var leaves: [StoredValue: TabletTarget] {
    Dictionary((plan.search?.relation?.tablets ?? []).map { ($0.storedID, $0) }) { first, _ in first }
  }

  /// The changes that a search has found. Those that no action takes have no event.
  func forEachSlice(
    of found: RowStore, _ search: RowwisePlan.Search, skipsTracked: Bool = true, keepsRepeated: Bool = false,
    _ body: ([Change]) async throws -> Void
  )
    async throws
  {
    let (slices, leaves) = (found.slices(scope.cancellation), leaves)
    var last: ArraySlice<StoredValue>?
    let isFilteredLate = search.actions[0].late?.isFilter == true
    while let rows = try await slices.next() {
      var changes: [Change] = []
      for var rest in rows {
        let identity = rest.take(1 + search.keyCount)
        let action = rest.removeFirst().integerValue.map { Int($0) }
        let event = action.map { search.actions[$0].event } ?? []
        var old = [StoredValue](repeating: .null, count: plan.table.columns.count)
        for column in search.oldColumns { old[column] = rest.removeFirst() }
        var new = old
        for column in search.newColumns { new[column] = rest.removeFirst() }
        var change = Change(event: event, new: new, others: Array(rest.prefix(search.otherCount)), action: action)
        if event == .insert {
          if action.flatMap({ search.actions[$0].late }) == nil { change.leaf = try leaf(for: new) }
          changes.append(change)
        } else if plan.isView || event.isEmpty || isFilteredLate || keepsRepeated
          || exchange(&last, with: identity) != identity
        {
          (change.leaf, change.key, change.old) = (
            identity.first.flatMap { leaves[$0] }, Array(identity.dropFirst()), old
          )
          if event != .update { change.new = nil }
          if plan.conflict != nil || !skipsTracked || !end.tracked.skips(change) { changes.append(change) }
        } else if search.isMerge {
          throw Self.mergedTwice
        }
      }
      try await body(changes)
      if rows.count >= session.services.batches.sliceRows { await writes.nextTurn() }
    }
  }

  func leaf(for row: [StoredValue]) throws -> TabletTarget? {
    try plan.insertion.map { $0.router.tree.leaves[try $0.router.leaf(for: row)] }
  }

  /// Returns the rows that were inserted. ON CONFLICT also applies to those whose value another piece has.
  func insertUnlessInConflict(_ changes: [Change]) async throws -> [Change] {
    outcome.offered += changes.count
    guard let renumbered else { return try await insertNumbered(changes) }
    var written: [Change] = []
    let before = changes.count > 1 ? keys : nil
    try await writes.closingGaps(in: changes.compactMap(\.new), renumbered) { rows in
      if let before { keys = before }
      written = try await insertNumbered(rows.map { Change(event: .insert, new: $0) })
      return written.compactMap { $0.new?[renumbered.column] }
    }
    return written
  }

  /// The column for `closingGaps`, if that has work to do.
  private var renumbered: InsertPlan.AutoIncrement? {
    if case .rows(_, let automatic?) = plan.source, automatic.reuse == .byComputeNode { automatic } else { nil }
  }

  private func insertNumbered(_ changes: [Change]) async throws -> [Change] {
    guard let insertion = plan.insertion, !insertion.guardedKeys.isEmpty else { return try await sendInserts(changes) }
    let speculation = SpeculativeInsert(plan: insertion, parameters: parameters, writes: writes, scope: scope)
    var written: [Change] = []
    try await speculation.inParts(of: changes.count) { part, isRepeated in
      let rows = changes[part].compactMap(\.new)
      if try await speculation.checks.mayConflict(rows, insertion, locks: plan.conflict == nil) {
        return rows.count == 1
      }
      guard let sent = try await speculation.insert(rows, isRepeated: isRepeated) else { return false }
      written += try accept(sent)
      return true
    }
    return try changes.first?.others.isEmpty == false ? paired(written, with: changes) : written
  }

  /// Leaves `RowwisePlan.upsert` to the tablets. Only a row that they cannot handle takes the way of single rows.
  func upsertOnPieces(_ changes: [Change], _ batched: InsertPlan) async throws {
    let speculation = SpeculativeInsert(plan: batched, parameters: parameters, writes: writes, scope: scope)
    if arbiter == nil { arbiter = InsertArbiter(batched) }
    try await speculation.inParts(of: changes.count) { part, _ in
      let (rows, before) = (changes[part].compactMap(\.new), (affected: outcome.affected, offered: outcome.offered))
      let written: Set<Int>
      var sent: WriteOutcome?
      try await writes.closingGaps(in: rows, renumbered) { numbered in
        sent = try await speculation.insert(numbered, isRepeated: false)
        return renumbered.flatMap { automatic in sent?.rows?.rows.map { $0[automatic.column] } } ?? []
      }
      if let sent {
        try await record(accept(sent))
        (outcome.affected, written) = (before.affected + sent.affected, Set(sent.rowNumbers))
      } else {
        guard rows.count == 1 else { return false }
        try await upsert(changes[part.lowerBound])
        written = outcome.affected > before.affected ? [0] : []
      }
      outcome.offered = before.offered + rows.count
      guard let key = batched.arbiter else { return true }
      let keys = try await writes.completed(rows.map { row in key.parts.map { $0.bound(row) } })
      try arbiter?.check(keys) { written.contains($0) }
      return true
    }
  }

  /// Notes the keys of rows that tablets have returned.
  private func accept(_ sent: WriteOutcome) throws -> [Change] {
    if let new = sent.keys { keys[.insert, default: CheckedKeys(new.checks)].add(inserted: new) }
    return try (sent.rows?.rows ?? []).map { Change(event: .insert, leaf: try leaf(for: $0), new: $0) }
  }

  /// - Parameter isChecked: false for rows that come back to their table, and are checked as updated ones.
  func sendInserts(_ changes: [Change], indexValues: [[StoredValue]]? = nil, isChecked: Bool = true) async throws
    -> [Change]
  {
    guard let insertion = plan.insertion else { return [] }
    var fragments = try await writes.routed(insertion, changes.compactMap(\.new), parameters, indexValues: indexValues)
    if changes.first?.event == .update {
      fragments = fragments.map { $0.moving(changes, at: $0.positions) }
      // Older shards would take these rows for departed ones.
      for place in fragments.indices where session.image.featureLevel >= FeatureLevel.mysqlFunctions {
        fragments[place].movesRows = true
      }
    }
    var sent = WriteOutcome(columnCount: plan.table.columns.count, checks: insertion.checks)
    if isChecked, let known = keys.removeValue(forKey: .insert) { sent.keys = known }
    try await send(fragments, &sent)
    if isChecked { keys[.insert] = sent.keys }
    let written = try (sent.rows?.rows ?? []).map { Change(event: .insert, leaf: try leaf(for: $0), new: $0) }
    return try unsortedAfter == nil && changes.first?.others.isEmpty != false ? written : paired(written, with: changes)
  }

  /// Gives inserted rows what only their changes know. Each tablet returns its rows in the order in which they were sent.
  private func paired(_ written: [Change], with changes: [Change]) throws -> [Change] {
    var given = try Dictionary(grouping: changes.reversed()) { try $0.new.flatMap(leaf)?.storedID }
    return written.map { row in
      guard let change = given[row.leaf?.storedID]?.popLast() else { return row }
      var row = row
      (row.position, row.others) = (change.position, change.others)
      return row
    }
  }

  /// Returns the changes as they were written.
  ///
  /// - Parameter removes: deletes the rows of updates, which are about to be inserted again.
  func sendChanges(_ changes: [Change], removes: Bool = false) async throws -> [Change] {
    guard let event = changes.first?.event, let keyed = plan.changes[removes ? .delete : event] else { return [] }
    if changes[0].leaf?.automaticMirror != nil { try await awaitMirrorKeys(of: changes) }
    var fragments: [WriteFragment] = []
    let indexValues =
      try await keyed.computed.indexValues.isEmpty
      ? nil : writes.indexValues(keyed.computed, of: changes.map { $0.new ?? [] })
    // Who waits for a row that stays in its tablet will find it there again.
    let groups = Dictionary(grouping: changes.indices) { place -> [UInt64] in
      let (change, moves) = (changes[place], removes && changes[place].leavesTablet)
      return [change.leaf?.tabletID.rawValue ?? 0, moves ? 1 : 0, moves && change.leavesPartition ? 1 : 0]
    }
    for (group, places) in groups.sorted(by: { $0.key.lexicographicallyPrecedes($1.key) }) {
      guard let leaf = changes[places[0]].leaf else { throw SQLError.heldMovingTable }
      let fragment = keyed.fragment(leaf, parameters)
      let common = try await writes.expressions.evaluate(fragment.parameters)
      let rows = places.map { place in
        var row = changes[place].key
        for column in keyed.oldColumns { row.append(changes[place].old?[column] ?? .null) }
        for column in keyed.newColumns { row.append(changes[place].new?[column] ?? .null) }
        if let indexValues { row += indexValues[place] }
        if keyed.returnedColumns != nil { row.append(.integer(Int64(place))) }
        return row + common
      }
      fragments += fragment.forAllCopies.map {
        var write = WriteFragment(fragment: $0, rows: rows, movesRows: group[1] == 1, isByKey: true)
        // InnoDB has no error for a row that has changed its partition.
        write.leavesPartition = group[2] == 1 && !session.dialect.writesNewestRows
        // With a counting, shards do not write unchanged rows, so those keep their version in InnoDB's snapshot.
        if session.dialect.writesNewestRows { write.fragment.counting = RowCounting(changed: 1, unchanged: 1) }
        return removes ? write.moving(changes, at: places) : write
      }
    }
    var sent = WriteOutcome(columnCount: fragments[0].fragment.columnCount)
    try await send(fragments, &sent)
    guard sent.affected == changes.count || plan.isOneOfSeveral else {
      throw SQLError(
        SQLState(rawValue: "27000"),
        "tuple to be \(event == .update ? "updated" : "deleted") was already modified by an operation triggered by the current command",
        hint: "Change other rows in an AFTER trigger.")
    }
    guard let columns = keyed.returnedColumns, let returned = sent.rows else { return changes }
    var written = [Change?](repeating: nil, count: changes.count)
    for index in 0..<returned.rowCount {
      let place = Int(returned[index].last?.integerValue ?? 0)
      written[place] = changes[place]
      for (column, value) in zip(columns, returned[index]) {
        if column < plan.table.columns.count {
          written[place]?.new?[column] = value
        } else {
          written[place]?.indexValues[column] = value
        }
      }
    }
    return written.compactMap(\.self)
  }

  private func send(_ fragments: [WriteFragment], _ outcome: inout WriteOutcome) async throws {
    try await writes.writer.shards(scope).send(fragments, &outcome)
    session.routines.effects += 1
  }

  /// ON CONFLICT DO UPDATE, and REPLACE. Others may delete the row in the way before it is locked.
  func upsert(_ proposed: Change, source: ArraySlice<StoredValue> = []) async throws {
    guard let (search, count) = plan.conflict, let new = proposed.new else { return }
    var (misses, tries) = (0, ConflictTries())
    while misses < 20 {
      guard let inserted = try await attempt([proposed]) else { return }
      guard inserted.isEmpty else { return try await record(inserted) }
      var first: Change?
      let values = Array(parameters.prefix(count)) + new + source
      try await forEachSlice(of: lockedRows(search, values), search) { first = first ?? $0.first }
      first?.parameters = values
      guard let found = first else {
        if session.transaction?.isRepeatableRead == true { misses += 1 } else { try await tries.begin(scope) }
        continue
      }
      if found.event == .delete {
        let before = outcome.affected
        try await apply([found])
        try await finishRows(withKeys: true)
        // A trigger can keep the row.
        if outcome.affected == before { misses += 1 }
        continue
      }
      guard session.dialect.upsertsRowTwice || !isUpsertedAlready(found) else {
        throw SQLError(.cardinalityViolation, "ON CONFLICT DO UPDATE command cannot affect row a second time")
      }
      return try await apply(found.event.isEmpty ? [] : [found])
    }
    throw SQLError.concurrentUpdate
  }
}

extension WriteFragment {
  /// With the `moveNumber`s of its rows, which are the changes at these places.
  fileprivate func moving(_ changes: [RowwiseWrite.Change], at places: [Int]) -> WriteFragment {
    guard places.contains(where: { changes[$0].moveNumber > 0 }) else { return self }
    var write = self
    (write.streamRole, write.streamNumbers) = (.moves, places.map { changes[$0].moveNumber })
    return write
  }
}

extension ArraySlice {
  /// Removes the first elements and returns them.
  package mutating func take(_ count: Int) -> ArraySlice {
    defer { self = dropFirst(count) }
    return prefix(count)
  }
}
