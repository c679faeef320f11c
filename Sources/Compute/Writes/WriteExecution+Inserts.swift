import EventLoop
import KeyConstraints
import RowStreams
import SQLAnalysis
import SQLTypes
import SessionCore
import SessionModel
import ShardClient
import WriteRequests

/// INSERT. Rows are completed, routed and sent in slices, so that the loop is never blocked for long and the result of
/// a query is never entirely in memory.
extension WriteExecution {
  private var sliceRows: Int { session.services.batches.sliceRows }

  package func insert(
    _ plan: InsertPlan, _ parameters: [StoredValue], _ outcome: inout WriteOutcome, _ end: StatementEnd,
    mayCommit: Bool
  ) async throws(AttemptFailure) {
    let scope = end.scope
    try await lockMirror(plan, scope)
    let automatic = plan.autoIncrement?.isReturned == true ? plan.autoIncrement : nil
    if automatic != nil { outcome = WriteOutcome(columnCount: 1, checks: plan.checks) }
    let reservation = beginReservation(plan.autoIncrement)
    defer { endReservation(reservation) }
    switch plan.source {
    case .values(let rows):
      try await insert(rows, plan, parameters, &outcome, scope, mayCommit: mayCommit)
    case .query(let query, let slots):
      try await insert(query, slots, plan, parameters, &outcome, end, mayCommit: mayCommit)
    case .rows:
      throw .failed(SQLError(.internalError, "rows of COPY outside of COPY"))
    }
    guard let automatic, let keys = outcome.rows.take()?.values else { return }
    if automatic.reuse == nil { settle(automatic, writtenKeys: keys) }
    note(lastKey: keys.last, outcome, automatic, skips: plan.onConflict == .skip)
  }

  /// Locks a mirror table for ON CONFLICT. Otherwise the row that is in the way at one copy could be gone at the next.
  package func lockMirror(_ plan: InsertPlan, _ scope: StatementScope) async throws(AttemptFailure) {
    // Mirror tables have no partitions.
    guard !plan.isPlain, let only = plan.router.tree.leaves.first, !only.copies.isEmpty else { return }
    try await writer.lock([only], scope)
  }

  /// Inserts VALUES. All rows are routed before the first one is sent.
  private func insert(
    _ rows: [[PlanParameter]], _ plan: InsertPlan, _ parameters: [StoredValue], _ outcome: inout WriteOutcome,
    _ scope: StatementScope, mayCommit: Bool
  ) async throws(AttemptFailure) {
    var arbiter = InsertArbiter(plan)
    if let automatic = plan.autoIncrement, automatic.isReturned, automatic.reuse != nil {
      for start in stride(from: 0, to: rows.count, by: sliceRows) {
        try await insertInParts(
          rows[start...].prefix(sliceRows).map { $0.map { $0.bound(parameters) } }, plan, parameters, &arbiter,
          &outcome,
          scope, mayCommit: mayCommit && rows.count <= sliceRows)
      }
      return
    }
    var (slices, lastRows) = try await failingAsync { () throws(SQLError) in
      var slices: [Slice] = []
      var values: [[StoredValue]] = []
      for start in stride(from: 0, to: rows.count, by: sliceRows) {
        if start > 0 { await self.nextTurn() }
        try scope.check()
        let slice = rows[start..<min(start + sliceRows, rows.count)]
        values = try await self.completed(
          slice.map { row in row.map { $0.bound(parameters) } }, counting: plan.autoIncrement)
        if let automatic = plan.autoIncrement { try await number(&values, automatic) }
        slices.append(try await self.slice(plan, values, parameters, &arbiter, scope))
      }
      return (slices, values)
    }
    if mayCommit, slices.count == 1,
      try await insertWithReferences(slices[0].fragments, lastRows, plan, &outcome, scope)
    {
      return
    }
    if slices.count == 1, let locks = referenceLocks(slices[0].fragments, lastRows, plan) {
      slices[0].fragments += locks
      outcome.lookups = locks.rowCount
    }
    for (place, slice) in slices.enumerated() {
      try await send(
        slice, &arbiter, &outcome, scope, mayCommit: mayCommit && plan.checks == nil && slices.count == 1,
        isFirst: place == 0)
    }
  }

  /// Inserts the result of a query while it is being read. (If the query reads what this transaction has written,
  /// `open` reads it to the end first.)
  private func insert(
    _ query: QueryPlan, _ slots: [InsertSlot], _ plan: InsertPlan, _ parameters: [StoredValue],
    _ outcome: inout WriteOutcome,
    _ end: StatementEnd, mayCommit: Bool
  ) async throws(AttemptFailure) {
    let scope = end.scope
    let source = try await queries.openForInsert(query, parameters, scope)
    defer { source.close() }
    let slices = RowSlices(source, scope.cancellation, size: sliceRows)
    var arbiter = InsertArbiter(plan)
    var present = try await failingAsync { () throws(SQLError) in try await slices.next() }
    while let batch = present {
      present = try await failingAsync { () throws(SQLError) in try await slices.next() }
      try await insertInParts(
        batch.map { row in slots.map { $0.parameter(row, parameters) } }, plan, parameters, &arbiter, &outcome, scope,
        mayCommit: mayCommit && present == nil)
      try await checkLarge(&outcome, end)
    }
  }

  /// Completes, numbers and sends the rows of one slice: see `nextPart`. Of the returned values of AUTO_INCREMENT, the last one stays.
  private func insertInParts(
    _ given: [[PlanParameter]], _ plan: InsertPlan, _ parameters: [StoredValue], _ arbiter: inout InsertArbiter,
    _ outcome: inout WriteOutcome, _ scope: StatementScope, mayCommit: Bool
  ) async throws(AttemptFailure) {
    let returned = plan.autoIncrement?.isReturned == true ? plan.autoIncrement : nil
    do {
      var rest = try await completed(given, counting: plan.autoIncrement)[...]
      while !rest.isEmpty {
        var (part, isFirst) = (nextPart(of: &rest, returned), outcome.offered == 0)
        let before = returned?.reuse == .byComputeNode && part.count > 1 ? (outcome, arbiter) : nil
        let (commits, earlier) = (
          mayCommit && plan.checks == nil && rest.isEmpty && before == nil, outcome.rows?.rowCount ?? 0
        )
        if let automatic = plan.autoIncrement { try await number(&part, automatic) }
        var keys: [StoredValue] = []
        try await closingGaps(in: part, returned) { rows in
          if let before { (outcome, arbiter) = before }
          let slice = try await slice(plan, rows, parameters, &arbiter, scope)
          try await send(slice, &arbiter, &outcome, scope, mayCommit: commits, isFirst: exchange(&isFirst, with: false))
          if returned != nil { keys = Array(outcome.rows?.values.dropFirst(earlier) ?? []) }
          return keys
        }
        guard let returned else { continue }
        settle(returned, writtenKeys: keys)
        if let last = keys.last { outcome.rows = RowBatch(columnCount: 1, rows: [[last]]) }
      }
    } catch {
      throw AttemptFailure(error)
    }
  }

  /// Rows that are ready to be sent.
  private struct Slice {
    var fragments: [WriteFragment]
    var count: Int
    /// Their keys, if the arbiter can check them only when it knows which rows were written.
    var openKeys: [[StoredValue]] = []
    /// Whether that check may fail even if no other rows come before.
    var repeatsKeys = false
    /// Set in place of `fragments` if REPLACE may have to delete rows of other pieces.
    var replacement: (insertion: SpeculativeInsert, rows: [[StoredValue]])?
  }

  private func slice(
    _ plan: InsertPlan, _ rows: [[StoredValue]], _ parameters: [StoredValue], _ arbiter: inout InsertArbiter,
    _ scope: StatementScope
  ) async throws(SQLError) -> Slice {
    guard plan.guardedKeys.isEmpty else {
      let insertion = SpeculativeInsert(plan: plan, parameters: parameters, writes: self, scope: scope)
      return Slice(fragments: [], count: rows.count, replacement: (insertion, rows))
    }
    var slice = Slice(fragments: try await routed(plan, rows, parameters), count: rows.count)
    guard let key = plan.arbiter else { return slice }
    let keys = try await completed(rows.map { row in key.parts.map { $0.bound(row) } })
    if key.isConditional {
      var trial = InsertArbiter(plan)
      (slice.openKeys, slice.repeatsKeys) = (keys, (try? trial.check(keys)) == nil)
    } else {
      try arbiter.check(keys)
    }
    return slice
  }

  private func send(
    _ slice: Slice, _ arbiter: inout InsertArbiter, _ outcome: inout WriteOutcome, _ scope: StatementScope,
    mayCommit: Bool, isFirst: Bool
  ) async throws(AttemptFailure) {
    try await failingAsync { () throws(SQLError) in try await outcome.storeRows() }
    outcome.offered += slice.count
    if let (insertion, rows) = slice.replacement {
      do { return try await insertion.replace(rows, &outcome, isFirst: isFirst) } catch { throw AttemptFailure(error) }
    }
    try await writer.shards(scope).send(
      slice.fragments, &outcome, mayCommit: mayCommit && !slice.repeatsKeys, isFirst: isFirst)
    guard !slice.openKeys.isEmpty else { return }
    let written = Set(outcome.rowNumbers)
    do { try arbiter.check(slice.openKeys) { written.contains($0) } } catch { throw .failed(error) }
  }

  /// Checks the keys of a large INSERT before its end, so that they do not fill the memory. Those that are missing may still come.
  package func checkLarge(_ outcome: inout WriteOutcome, _ end: StatementEnd) async throws(AttemptFailure) {
    // A later part may undo what this one has done to a key.
    guard let keys = outcome.keys, keys.largestCount >= session.services.batches.uncheckedKeys, !end.scope.hasParts
    else {
      return
    }
    try await failingAsync { () throws(SQLError) in
      try await UniqueKeyChecks(keyAccess(end.scope)).check(keys)
      end.add(try await ForeignKeyChecks(keyAccess(end.scope)).unresolved(keys))
    }
    outcome.keys = CheckedKeys(keys.checks)
  }

  /// Lets other work on the loop run.
  package func nextTurn() async { try? await loopSleep(milliseconds: 0) }

  /// Evaluates all values of the rows.
  package func completed(_ rows: [[PlanParameter]]) async throws(SQLError) -> [[StoredValue]] {
    let values = try await expressions.evaluate(rows.flatMap { $0 })
    var completed: [[StoredValue]] = []
    completed.reserveCapacity(rows.count)
    var start = 0
    for row in rows {
      completed.append(Array(values[start..<(start + row.count)]))
      start += row.count
    }
    return completed
  }

  /// Groups rows by tablet. Each row is followed by the values that the fragment itself needs.
  ///
  /// - Parameters:
  ///   - known: the rows' index values, if the caller has computed them.
  ///   - guests: see `UniqueKeyChecks.guests`.
  package func routed(
    _ plan: InsertPlan, _ given: [[StoredValue]], _ parameters: [StoredValue],
    indexValues known: [[StoredValue]]? = nil,
    guests: [Int: Int] = [:]
  ) async throws(SQLError) -> [WriteFragment] {
    var rows = markingGenerated(given, plan.autoIncrement)
    if !plan.computed.indexValues.isEmpty {
      let values = if let known { known } else { try await indexValues(plan.computed, of: given) }
      rows = zip(rows, values).map { $0 + $1 }
    }
    var fragments: [WriteFragment] = []
    var common: [StoredValue] = []
    for group in try plan.route(rows, parameters: parameters, guests: guests) {
      // Copies use the values of the first one, which comes before them.
      if !group.fragment.isCopy { common = try await expressions.evaluate(group.fragment.parameters) }
      let values: [[StoredValue]] = group.rows.map { index in
        let rest = plan.numbersRows ? [.integer(Int64(guests[index] == nil ? index : ~index))] + common : common
        return rest.isEmpty ? rows[index] : rows[index] + rest
      }
      fragments.append(
        WriteFragment(
          fragment: group.fragment, rows: values, kind: plan.fragmentKind, isInsert: true,
          isNumbered: plan.numbersRows, positions: group.rows))
    }
    return fragments
  }
}

extension InsertSlot {
  /// The value of this column for a row of the source.
  package func parameter(_ row: ArraySlice<StoredValue>, _ parameters: [StoredValue]) -> PlanParameter {
    switch self {
    case .source(let column): .constant(row[row.startIndex + column])
    case .value(let parameter): parameter.bound(parameters)
    case .computed(let parameter): parameter.bound(Array(row))
    }
  }
}
