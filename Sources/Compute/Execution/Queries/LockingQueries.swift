import EventLoop
import Metadata
import SQLPlan
import SQLTypes
import SessionModel

// Queries that lock the rows they return. A query that runs on the shards locks them there. One that the compute node
// finishes is repeated until all rows that it returns were locked before.
extension QueryExecution {
  /// Queries with more rows lock whole tablets.
  private static let maximumRows = 1000
  private static let maximumTries = 20
  /// How long NOWAIT and SKIP LOCKED wait for a row whose holder may be a single statement.
  private static let patienceMilliseconds = 200

  /// A query that calls routines runs to its end at once: they must not run while the session does something else.
  func open(_ plan: QueryPlan, of analyzed: AnalyzedStatement, _ parameters: [StoredValue], _ scope: StatementScope)
    async throws(AttemptFailure) -> any BatchSource
  {
    for locks in analyzed.subqueryLocks { try await session.writes.lock(locks, parameters, scope) }
    let source = try await openLocking(plan, parameters, scope)
    guard analyzed.dependencies.runsRoutines else { return source }
    defer { source.close() }
    return try await failingAsync { () throws(SQLError) in
      StaticSource(try await drain(source, plan.rowLocks?.visibleColumns ?? plan.columnCount, scope))
    }
  }

  /// Starts any query, after it has locked what it must.
  func openLocking(
    _ plan: QueryPlan, _ parameters: [StoredValue], _ scope: StatementScope
  ) async throws(AttemptFailure) -> any BatchSource {
    guard let locks = plan.locks else { return try await open(plan, parameters, scope) }
    guard let rowLocks = plan.rowLocks else {
      try await session.writes.lock(locks, parameters, scope)
      return try await open(plan, parameters, scope)
    }
    try failing { () throws(SQLError) in try session.transactions.checkWritable("SELECT \(locks.clause)") }
    do throws(AttemptFailure) {
      let rows = try await lockedRows(plan, rowLocks, parameters, scope) { () throws(AttemptFailure) in
        try await session.writes.lock(locks, parameters, scope)
      }
      let visible = rowLocks.visibleColumns
      return StaticSource(
        RowBatch(columnCount: visible, rows: (0..<rows.rowCount).map { Array(rows[$0].prefix(visible)) }))
    } catch {
      guard case .failed(let failure) = error, failure.sqlState == .lockNotAvailable, rowLocks.wait == .noWait else {
        throw error
      }
      let name = locks.relations.first?.name ?? ""
      throw .failed(SQLError(.lockNotAvailable, "could not obtain lock on row in relation \"\(name)\""))
    }
  }

  /// The rows of a query, locked, with the columns that identify them.
  ///
  /// - Parameter lockTablets: locks all tablets of the locked tables.
  func lockedRows(
    _ plan: QueryPlan, _ locks: RowLocks, _ parameters: [StoredValue], _ scope: StatementScope,
    lockTablets: () async throws(AttemptFailure) -> Void
  ) async throws(AttemptFailure) -> RowBatch {
    try await failingAsync { () throws(SQLError) in try await self.checkRowCounts(plan.rowCounts, parameters) }
    let query = plan.bind(parameters, reading: copyChoice)
    guard case .local = query else {
      let watched = session.transaction.map { session.services.deadlocks.begin($0.id, scope) }
      defer { if let watched { session.services.deadlocks.end(watched) } }
      return try await allRows(of: query, plan, scope)
    }
    var locked: Set<FoundRow> = []
    for _ in 0..<Self.maximumTries {
      let rows = try await allRows(of: query, plan, scope)
      var new: [Int: Set<FoundRow>] = [:]
      for (place, target) in locks.targets.enumerated() {
        for row in 0..<rows.rowCount {
          let found = FoundRow(rows[row], target)
          if !locked.contains(found) { new[place, default: []].insert(found) }
        }
      }
      guard !new.isEmpty else { return rows }
      guard new.values.allSatisfy({ $0.count <= Self.maximumRows }) else { break }
      do throws(AttemptFailure) {
        try await lock(new, plan, locks, scope)
        for found in new.values { locked.formUnion(found) }
      } catch {
        // The next run leaves the row out.
        guard locks.wait == .skipLocked, case .failed(let failure) = error, failure.sqlState == .lockNotAvailable
        else { throw error }
      }
    }
    try await lockTablets()
    return try await allRows(of: query, plan, scope)
  }

  private func allRows(
    of query: BoundQuery, _ plan: QueryPlan, _ scope: StatementScope
  ) async throws(AttemptFailure) -> RowBatch {
    let source = try await open(query, plan, scope)
    return try await failingAsync { () throws(SQLError) in try await drain(source, plan.columnCount, scope) }
  }

  private func lock(
    _ rows: [Int: Set<FoundRow>], _ plan: QueryPlan, _ locks: RowLocks, _ scope: StatementScope
  ) async throws(AttemptFailure) {
    var fragments: [WriteFragment] = []
    for (place, found) in rows {
      let target = locks.targets[place]
      for (tablet, rows) in Dictionary(grouping: found, by: \.tablet) {
        guard let route = plan.relations[target.relation].tablets.first(where: { $0.tabletID == tablet }) else {
          continue
        }
        var fragment = WriteFragment(fragment: target.lookup(in: route), rows: rows.map(\.key), isLookup: true)
        fragment.strength = target.strength
        fragments.append(fragment)
      }
    }
    var outcome = WriteOutcome(columnCount: 0)
    try await session.writes.send(
      fragments, &outcome, scope, mayCommit: false,
      lockTimeoutMilliseconds: locks.wait == .block ? nil : Self.patienceMilliseconds)
  }
}

/// A row of a table that a query has returned.
private struct FoundRow: Hashable {
  let tablet: TabletID
  let key: [StoredValue]

  init(_ row: ArraySlice<StoredValue>, _ target: RowLocks.Target) {
    tablet = TabletID(rawValue: UInt64(bitPattern: row[row.startIndex + target.tabletColumn].integerValue ?? 0))
    key = target.keyColumns.map { row[row.startIndex + $0] }
  }
}
