import ClusterTransactions
import EventLoop
import LocalSQL
import PlanAdmission
import RowStreams
import SQLPlanner
import SQLTypes
import SessionCore
import SessionModel
import ShardClient
import WriteRequests

// Queries that lock the rows they return. A query that runs on the shards locks them there. One that the compute node
// finishes reads a snapshot and locks them afterwards. It is repeated if one of them has changed since.
//
// Rows of several tablets of a table are first tried without waiting. If one is not free, all are released and locked in the
// query's order, so that the query never holds a later row while it waits for an earlier one.
extension QueryExecution {
  /// How long NOWAIT and SKIP LOCKED wait for a whole tablet, whose holder may be a single statement.
  private static let patienceMilliseconds = 200

  /// A query that calls routines runs to its end at once: they must not run while the session does something else. Only a
  /// cursor can compute its rows later.
  ///
  /// - Parameter isReadAtOnce: the session runs nothing else until the source has ended.
  package func open(
    _ plan: QueryPlan, of analyzed: AnalyzedStatement, _ parameters: [StoredValue], _ scope: StatementScope,
    isReadAtOnce: Bool = false
  ) async throws(AttemptFailure) -> any BatchSource {
    for locks in analyzed.subqueryLocks { try await engine.writer.lock(locks, parameters, scope) }
    if try await engine.transactions.takeReplicaSnapshot(for: analyzed, scope),
      engine.transactions.formerImage(for: analyzed) != nil
    {
      throw .snapshotLost
    }
    if !analyzed.dependencies.filteredByRows.isEmpty {
      try await PastRowSecurity.check(analyzed.dependencies, engine, scope)
    }
    var query = self
    (query.isReadAtOnce, query.hiddenSince, query.searchSnapshot) = (
      isReadAtOnce, scope.startSavepoint, scope.searchSnapshot
    )
    if !plan.readLocks.isEmpty, engine.transactions.locksReadsOfExpression {
      try await lockReads(of: plan, parameters, scope)
    } else if plan.locks == nil, analyzed.subqueryLocks.isEmpty {
      query.shared = try await failingAsync { () throws(SQLError) in
        try await engine.transactions.sharedSnapshot(for: analyzed, scope)
      }
    }
    query.callsVolatileRoutines = !analyzed.dependencies.volatileRoutines.isEmpty && !session.dialect.readsOwnWrites
    let source = try await query.openLocking(plan, parameters, scope)
    if scope.isOfCursor, source is LockedRows, !analyzed.columns.isEmpty { return source }
    let hasNoColumns = analyzed.columns.isEmpty && analyzed.command == .select
    let needsSession = analyzed.dependencies.runsRoutines || analyzed.frozenReads != nil
    guard needsSession && !scope.isComputedByFetch || hasNoColumns else { return source }
    let columnCount = plan.rowLocks?.visibleColumns ?? plan.columnCount
    return try await store(source, columnCount, scope).source(firstColumns: hasNoColumns ? 0 : nil)
  }

  /// Starts any query, after it has locked what it must.
  package func openLocking(
    _ plan: QueryPlan, _ parameters: [StoredValue], _ scope: StatementScope
  ) async throws(AttemptFailure) -> any BatchSource {
    guard let locks = plan.locks else { return try await open(plan, parameters, scope) }
    guard let rowLocks = plan.rowLocks else {
      try await lockBeforeReading(plan, locks, parameters, scope)
      return try await open(plan, parameters, scope, copies: .first)
    }
    try failing { () throws(SQLError) in try engine.admission.check(locks) }
    do throws(AttemptFailure) {
      let start = callsVolatileRoutines ? session.transaction.map { engine.transactions.setSavepoint(in: $0) } : nil
      defer { if let start { session.transaction?.machine.release(start) } }
      let written = start == nil ? nil : RowVersions(plan, rowLocks).watch(in: session.transaction)
      var rows = try await lockedRows(plan, rowLocks, parameters, scope)
      if let start {
        rows = try await failingAsync { () throws(SQLError) in
          try await unchanged(rows, RowVersions(plan, rowLocks), since: start, written, scope)
        }
      }
      return scope.isOfCursor
        ? LockedRows(rows, RowVersions(plan, rowLocks), engine) : rows.source(firstColumns: rowLocks.visibleColumns)
    } catch {
      guard case .failed(let failure) = error, failure.sqlState == .lockNotAvailable, rowLocks.wait == .noWait else {
        throw error
      }
      let name = locks.relations.first?.name ?? ""
      throw .failed(SQLError(.lockNotAvailable, "could not obtain lock on row in relation \"\(name)\""))
    }
  }

  /// As in PostgreSQL, a query skips the rows that its own functions have changed before it locks them.
  private func unchanged(
    _ rows: RowStore, _ versions: RowVersions, since start: Savepoint, _ written: WatchedWrites?,
    _ scope: StatementScope
  )
    async throws(SQLError) -> RowStore
  {
    guard versions.mayChange(by: scope.changedByRoutines, in: session.image) else { return rows }
    var earlier = engine.queries
    earlier.hiddenSince = start.number
    let (slices, kept) = (rows.slices(scope.cancellation), RowStore(columnCount: rows.columnCount, session))
    var hasSkipped = false
    while let slice = try await slices.next() {
      let former = try await versions.read(slice, by: earlier, scope)
      let present = try await versions.read(slice, by: engine.queries, written: written, scope)
      var batch = RowBatch(columnCount: rows.columnCount)
      for place in slice.indices {
        let isChanged = former[place] != present[place]
        // PostgreSQL would go on beyond the LIMIT. And it keeps a row that the call for a later one changes.
        guard isChanged ? !versions.locks.isLimited : !hasSkipped else {
          throw SQLError(
            .featureNotSupported, "a function that changes some of the rows which its query locks is not supported",
            hint: "Lock the rows in a subquery, and call the function in the outer query.")
        }
        if isChanged { hasSkipped = true } else { batch.append(slice[place]) }
      }
      if batch.rowCount > 0 { try await kept.append(batch) }
    }
    return kept
  }

  /// For a query whose rows are not those of tables.
  private func lockBeforeReading(
    _ plan: QueryPlan, _ locks: TabletLocks, _ parameters: [StoredValue], _ scope: StatementScope
  ) async throws(AttemptFailure) {
    if let examined = plan.examinedRows.first { return try await openLocking(examined, parameters, scope).close() }
    try await engine.writer.lock(locks, parameters, scope)
  }

  /// Starts the query of an INSERT.
  package func openForInsert(
    _ plan: QueryPlan, _ parameters: [StoredValue], _ scope: StatementScope
  ) async throws(AttemptFailure) -> any BatchSource {
    try await lockReads(of: plan, parameters, scope)
    var query = self
    (query.hiddenSince, query.searchSnapshot) = (scope.startSavepoint, scope.searchSnapshot)
    if plan.locks == nil, !plan.relations.isEmpty, session.transaction?.writesNewest == false {
      query.shared = try await failingAsync { () throws(SQLError) in
        try await engine.transactions.snapshot(of: scope.sharedSnapshot(isNeeded: false), scope)
      }
    }
    return try await query.openLocking(plan, parameters, scope)
  }

  /// Locks the rows that a query of MySQL's dialect is about to read. At REPEATABLE READ, it also keeps out inserts among them.
  private func lockReads(of plan: QueryPlan, _ parameters: [StoredValue], _ scope: StatementScope)
    async throws(AttemptFailure)
  {
    guard let transaction = session.transaction, transaction.mayLockReads, !transaction.isReadOnly else { return }
    let queries = engine.queries
    for lock in plan.readLocks where transaction.writesNewest || !lock.needsRepeatableRead {
      do throws(AttemptFailure) {
        if !transaction.writesNewest, let rows = lock.matchingRows {
          try await queries.openLocking(rows, parameters, scope).close()
        } else if let probe = lock.sizeProbe,
          try await store(queries.open(probe, parameters, scope), probe.columnCount, scope).rowCount > 0
        {
          let tablets = lock.rows.locks?.relations.flatMap { $0.remaining(parameters) } ?? []
          try await engine.writer.lock(tablets.sorted { $0.tabletID < $1.tabletID }, scope, admitsRowLocks: true)
        } else {
          try await queries.openLocking(lock.rows, parameters, scope).close()
        }
      } catch {
        // The statement raises such an error itself, unless it skips the expression, as in a branch of CASE.
        guard case .failed(let cause) = error, cause.isCausedByRows else {
          throw error
        }
      }
    }
  }

  /// Locks the rows that a query has found, under the snapshot that it has read. Throws 40001 if one has changed since; false if
  /// one is gone.
  package typealias Claim = @LoopActor (RowStore) async throws(AttemptFailure) -> Bool

  /// The rows of a query, locked, with the columns that identify them.
  ///
  /// - Parameter write: changes the rows, which locks them too. It gets one try, in place of a request that only locks.
  /// - Parameter removesKey: whether the statement will remove a row's key from the first target, although its lock is weaker.
  package func lockedRows(
    _ plan: QueryPlan, _ locks: RowLocks, _ parameters: [StoredValue], _ scope: StatementScope, write: Claim? = nil,
    removesKey: ((ArraySlice<StoredValue>) -> Bool)? = nil
  ) async throws(AttemptFailure) -> RowStore {
    var mirrored: [RowLocks.Target] = []
    for (place, target) in locks.targets.enumerated()
    where target.strength == .update || place == 0 && removesKey != nil {
      if try await engine.writer.undoMirror(of: plan.relations[target.relation]) { mirrored.append(target) }
    }
    guard !mirrored.isEmpty else { return try await lockAtShards(plan, locks, parameters, scope, write: write) }
    var query = self
    if locks.wait == .skipLocked { query.heldRows = try await rowsHeldAtCopies(of: mirrored, plan, scope) }
    return try await engine.writer.awaitingMirrorKeys(isNoWait: locks.wait == .noWait, scope) {
      () throws(AttemptFailure) in
      let rows = try await query.lockAtShards(plan, locks, parameters, scope, write: nil)
      var keys: [MirrorKeys] = []
      let slices = rows.slices(scope.cancellation)
      while let slice = try await failingAsync({ () throws(SQLError) in try await slices.next() }) {
        keys += mirrored.compactMap { target in
          MirrorKeys(
            of: slice.filter { target.strength == .update || removesKey?($0) == true }, target, plan, session.image)
        }
      }
      return (rows, keys)
    }
  }

  private func lockAtShards(
    _ plan: QueryPlan, _ locks: RowLocks, _ parameters: [StoredValue], _ scope: StatementScope, write: Claim?
  ) async throws(AttemptFailure) -> RowStore {
    try await failingAsync { () throws(SQLError) in try await self.checkRowCounts(plan.rowCounts, parameters) }
    // Only the search of a write has no `locks`. Other queries have locked their reads by now.
    if plan.locks == nil, !plan.readLocks.isEmpty { try await lockReads(of: plan, parameters, scope) }
    let plan = plan.sessionExpressions.isEmpty ? plan : await knowingSession(plan, parameters)
    // Rows of a mirror table are locked at its first copy.
    let locksMirror = locks.targets.contains { plan.relations[$0.relation].tablets.first?.copies.isEmpty == false }
    var copies = locksMirror ? .first : copyChoice
    copies.automaticUpTo = 0
    var query = plan.bind(parameters, reading: copies)
    var reading = engine.queries
    reading.heldRows = heldRows
    reading.locksGaps = session.transaction?.mayLockGaps == true && locks.wait != .skipLocked
    let isOnShards = plan.rowLocks != nil && !query.isLocal
    let skips = locks.wait == .skipLocked
    let locksAsItReads = isOnShards && searchSnapshot == nil && !plan.hidesWrites
    if locksAsItReads, let rows = try await reading.uniqueRows(of: query, locks: true, scope) {
      return rows
    }
    // Each tablet would lock rows up to the LIMIT, also those that the merge leaves out.
    if locksAsItReads, !query.isLimitedMerge {
      if case .merge(let fragments, let merge) = query, !skips {
        let needed = try await PieceFinder(reading, scope).needed(among: fragments, merge.probes)
        (query, reading.beginning) = (.merge(needed.fragments, merge), needed.beginning)
      }
      do throws(AttemptFailure) {
        func read() async throws(AttemptFailure) -> RowStore {
          try await reading.allRows(of: query, plan, mayWait: true, scope)
        }
        guard case .merge(let fragments, let merge) = query, fragments.count > 1, locks.wait == .block else {
          return try await read()
        }
        return try await lockingInOrder(of: plan, parameters, fragments, scope, read) {
          (fragment) throws(AttemptFailure) in
          _ = try await reading.allRows(of: .merge([fragment], merge), plan, mayWait: true, scope)
        }
      } catch {
        // A shard keeps the rows that it locks in memory. If they are too many, they are read first and locked in slices.
        guard case .failed(let failure) = error, failure.sqlState == .programLimitExceeded, !skips else { throw error }
      }
    }
    if isOnShards {
      var unlocked = plan
      unlocked.rowLocks = nil
      (query, reading.beginning) = (unlocked.bind(parameters, reading: copies), nil)
    }
    try await engine.transactions.takeSnapshot(scope, joins: true)
    if skips { reading.skipsUnless = locks.targets.map(\.strength).max() }
    (reading.searchSnapshot, reading.hiddenSince) = (searchSnapshot, plan.hidesWrites ? scope.startSavepoint : nil)
    return try await reading.readUntilLocked(query, plan, locks, write: write, scope)
  }

  /// Runs a body that locks the query's rows in several tablets. If one is not free, it first waits for them in the query's order.
  /// After each failed try it releases them: they may no longer match, and the holder of another row may want them.
  /// Any wait with locks held out of that order gives way, so it causes no deadlock.
  ///
  /// - Parameter runPart: does the body's work in one tablet.
  package func lockingInOrder<Value, Part>(
    of plan: QueryPlan, _ parameters: [StoredValue], _ parts: [Part], _ scope: StatementScope,
    _ body: () async throws(AttemptFailure) -> Value,
    runPart: @LoopActor (Part) async throws(AttemptFailure) -> Void
  ) async throws(AttemptFailure) -> Value {
    if let value = try await engine.writer.ifRowsAreFree(body) { return value }
    var unlocked = plan
    guard let locks = unlocked.rowLocks.take() else { return try await body() }
    func lockRows() async throws(AttemptFailure) {
      let rows = try await engine.queries.allRows(of: unlocked.bind(parameters), plan, scope)
      _ = try await lock(rows, plan, locks, scope)
    }
    func lockAndRun() async throws(AttemptFailure) -> Value {
      try await lockRows()
      return try await body()
    }
    while true {
      try await engine.transactions.takeSnapshot(scope, joins: true)
      if let value = try await engine.writer.ifRowsAreFree(after: lockRows, body) { return value }
      // A gap, a unique value or a new row was in its way. A deadlock with its earlier statements' locks shows here.
      for part in parts {
        try await engine.writer.awaitLocks { () throws(AttemptFailure) in try await runPart(part) }
      }
      // Beside steady writers, its tablets are never all free at once.
      if let value = try await engine.writer.givingWay(scope, lockAndRun) { return value }
    }
  }

  /// Runs the query until it finds only rows that nobody has changed between the read and the lock.
  private func readUntilLocked(
    _ query: BoundQuery, _ plan: QueryPlan, _ locks: RowLocks, write: Claim?, _ scope: StatementScope
  ) async throws(AttemptFailure) -> RowStore {
    var (reading, tries) = (self, ConflictTries(isEndless: locks.wait == .skipLocked || query.isLimitedMerge))
    var (held, heldAtFirst): (Set<[StoredValue]>, Set<[StoredValue]>) = ([], [])
    // Until another part has read the statement's snapshot, each try can replace it.
    let (start, isSnapshotFixed) = (AttemptStart(session), searchSnapshot?.snapshot != nil)
    while true {
      try await tries.begin(scope)
      let leavesSnapshot = isSnapshotFixed && !tries.isFirst
      if !isSnapshotFixed { searchSnapshot?.snapshot = nil }
      reading.shared = try await failingAsync { () throws(SQLError) in
        try await engine.transactions.snapshot(of: leavesSnapshot ? nil : searchSnapshot, scope)
      }
      let effects = LastingEffects(session)
      defer { effects.end() }
      if let rows = try await reading.readAndLock(
        query, plan, locks, held: &held, write: tries.isFirst ? write : nil, scope)
      {
        guard leavesSnapshot else { return rows }
        // As in PostgreSQL, it may see later versions of the rows that it has found in the snapshot, and nothing else.
        guard plan.relations.count == locks.targets.count,
          try await identities(of: rows, locks, scope)?.isSubset(of: heldAtFirst) == true
        else { throw .failed(tries.failure.caused(by: .searchLeftSnapshot)) }
        return rows
      }
      if tries.isFirst { heldAtFirst = held }
      scope.forgetSnapshot()
      try await failingAsync(start.restore)
      // PostgreSQL too draws a second value for a row that has changed, but not for the other rows.
      effects.prepareRerun(givesBackValues: held.count != locks.targets.count)
    }
  }

  /// nil: the query must run again. What its routines and `write` have done is undone then, and its rows are locked for the next try.
  ///
  /// - Parameter held: the rows that earlier tries have locked. Nobody else has changed them since.
  private func readAndLock(
    _ query: BoundQuery, _ plan: QueryPlan, _ locks: RowLocks, held: inout Set<[StoredValue]>, write: Claim?,
    _ scope: StatementScope
  ) async throws(AttemptFailure) -> RowStore? {
    guard let transaction = session.transaction else { return try await allRows(of: query, plan, scope) }
    let lock: Claim = { (rows) throws(AttemptFailure) in try await self.lock(rows, plan, locks, scope) }
    // It must not wait with its gaps locked, because the holder of a row may write into them.
    let isTrial =
      locks.wait == .block && (locksGaps || locks.targets.contains { plan.relations[$0.relation].tablets.count > 1 })
    let (note, effects) = (SharedSnapshot(), session.routines.effects)
    var found: RowStore?
    let tried = try await engine.transactions.attempt { () -> Bool? in
      var reading = self
      reading.note = note
      let rows = try await reading.allRows(of: query, plan, scope)
      found = rows
      if !held.isEmpty, try await identities(of: rows, locks, scope)?.isSubset(of: held) == true { return true }
      let needsUndo = session.routines.effects != effects || write != nil || isTrial
      do throws(AttemptFailure) {
        func claimRows() async throws(AttemptFailure) -> Bool {
          try await claim(rows, readAt: note.snapshot, by: write ?? lock, transaction)
        }
        if try await isTrial ? engine.writer.withoutWaiting(claimRows) : claimRows() { return true }
      } catch {
        guard case .failed(let failure) = error,
          failure.sqlState == .lockNotAvailable
            ? locks.wait == .skipLocked || isTrial : failure.losesSnapshot && !transaction.isRepeatableRead
        else { throw error }
      }
      // If it has only read, it keeps the locks that it has waited for.
      return needsUndo ? nil : false
    }
    if tried.value == true { return found }
    if let found, locks.wait != .skipLocked, try await lock(found) {
      held.formUnion(try await identities(of: found, locks, scope) ?? [])
    }
    return nil
  }

  private func allRows(
    of query: BoundQuery, _ plan: QueryPlan, mayWait: Bool = false, _ scope: StatementScope
  ) async throws(AttemptFailure) -> RowStore {
    let watched =
      mayWait || locksGaps
      ? session.transaction.map { session.watchForDeadlocks($0.id, scope, givesWay: engine.writer.givesWay) } : nil
    defer { if let watched { session.services.deadlocks.end(watched) } }
    return try await store(open(query, plan, scope), plan.columnCount, scope)
  }

  private func claim(
    _ rows: RowStore, readAt snapshot: ClusterSnapshot?, by claim: Claim, _ transaction: SessionTransaction
  )
    async throws(AttemptFailure) -> Bool
  {
    guard let snapshot else { return try await claim(rows) }
    let former = exchange(&transaction.snapshot, with: snapshot)
    defer { transaction.snapshot = former }
    return try await transaction.reading(newest: true) { () throws(AttemptFailure) in try await claim(rows) }
  }

  private func lock(
    _ rows: RowStore, _ plan: QueryPlan, _ locks: RowLocks, _ scope: StatementScope
  ) async throws(AttemptFailure) -> Bool {
    var areAllThere = true
    let shards = engine.writer.shards(
      scope, lockTimeoutMilliseconds: locks.wait == .block ? nil : Self.patienceMilliseconds)
    for target in locks.targets {
      let needsOrder =
        locks.wait == .block && engine.writer.waitsForLocks && plan.relations[target.relation].tablets.count > 1
      let slices = try await slices(of: rows, by: needsOrder && !locks.isSorted ? target.keyOrder : [], scope)
      while let slice = try await failingAsync({ () throws(SQLError) in try await slices.next() }) {
        let fragments = lookups(of: slice, target, plan, locks.wait == .block ? .block : .noWait)
        var outcome = WriteOutcome(columnCount: 0)
        try await shards.send(fragments, &outcome)
        if outcome.lookedUp != fragments.reduce(0, { $0 + $1.rows.count }) { areAllThere = false }
      }
    }
    return areAllThere
  }

  /// Rows that do not fit in memory keep their order.
  private func slices(of rows: RowStore, by order: [MergeKey], _ scope: StatementScope) async throws(AttemptFailure)
    -> RowSlices
  {
    guard !order.isEmpty, rows.isInMemory else { return rows.slices(scope.cancellation) }
    let all = try await failingAsync { () throws(SQLError) in try await rows.rows(0..<rows.rowCount) }
    let sorted = RowBatch(
      columnCount: all.columnCount, rows: all.rows.sorted { order.isOrderedBefore($0, $1, by: SharedLookups.languages) }
    )
    return RowSlices(StaticSource(sorted), scope.cancellation, size: rows.sliceRows)
  }

  /// The number of the target, the tablet and the key of each row to lock; nil if there are too many.
  private func identities(of rows: RowStore, _ locks: RowLocks, _ scope: StatementScope) async throws(AttemptFailure)
    -> Set<[StoredValue]>?
  {
    guard rows.isInMemory else { return nil }
    var identities: Set<[StoredValue]> = []
    let slices = rows.slices(scope.cancellation)
    while let slice = try await failingAsync({ () throws(SQLError) in try await slices.next() }) {
      for (number, target) in locks.targets.enumerated() {
        let columns = [target.tabletColumn] + target.keyColumns
        for row in slice { identities.insert([.integer(Int64(number))] + columns.map { row[row.startIndex + $0] }) }
      }
    }
    return identities
  }

  /// In the order of the rows, so that statements which find the same ones do not deadlock.
  private func lookups(
    of rows: [ArraySlice<StoredValue>], _ target: RowLocks.Target, _ plan: QueryPlan, _ wait: LockWait
  )
    -> [WriteFragment]
  {
    var keys: [Int64: [(key: [StoredValue], position: Int)]] = [:]
    for (position, row) in rows.enumerated() {
      let key = target.keyColumns.map { row[row.startIndex + $0] }
      // An outer join may have found no row.
      guard let tablet = row[row.startIndex + target.tabletColumn].integerValue, key.first != .null else { continue }
      keys[tablet, default: []].append((key, position))
    }
    return plan.relations[target.relation].tablets.compactMap { tablet in
      keys[Int64(bitPattern: tablet.tabletID.rawValue)].map {
        WriteFragment(
          fragment: target.lookup(in: tablet), rows: $0.map(\.key), kind: .rowLocks, strength: target.strength,
          lockWait: wait, positions: $0.map(\.position))
      }
    }
  }
}

extension BoundQuery {
  fileprivate var isLimitedMerge: Bool {
    if case .merge(let fragments, let merge) = self { fragments.count > 1 && merge.limit != nil } else { false }
  }

  fileprivate var isLocal: Bool { if case .local = self { true } else { false } }
}
