import ClusterTransactions
import EventLoop
import LocalSQL
import Metadata
import RowStreams
import SQLPlanner
import SQLTypes
import SessionCore
import SessionModel
import ShardClient
import StorageModel

/// Runs the plans of queries: on shards, or in the compute node's SQLite over rows from shards.
@LoopActor
package struct QueryExecution {
  let engine: QueryEngine
  package var session: SessionState { engine.session }
  /// Set if the query must read a snapshot, even of one shard. It is left there.
  package var note: SharedSnapshot?
  /// Whether its fragments keep out inserts.
  package var locksGaps = false
  /// For SKIP LOCKED in a query that the compute node finishes: the lock that rows must admit.
  var skipsUnless: RowLockStrength?
  /// The further rows that it skips.
  var heldRows: HeldRows?
  /// The snapshot that it shares with other queries, if the transaction has none.
  package var shared: ClusterSnapshot?
  /// See `StatementScope.searchSnapshot`.
  package var searchSnapshot: SharedSnapshot?
  /// See `ShardFragment.beganAt`.
  package var beginning: ClusterSnapshot?
  /// The session runs nothing else until the rows have been read.
  package var isReadAtOnce = false
  /// The compute node computes no row before the last one has been used.
  package var isStepwise = false
  /// Another plan may take over if a request fails.
  var isTrial = false
  /// Whether its functions may change the rows that it locks.
  var callsVolatileRoutines = false
  /// The savepoint whose later changes it does not see: see `StatementScope.startSavepoint`.
  package var hiddenSince: UInt32?
  /// Whether its fragments read the entries of a global index.
  var readsEntries = false
  /// The snapshot at which entries have chosen its fragments.
  var entrySnapshot: ClusterSnapshot?

  /// Which copies of mirror tables the next query reads.
  package var copyChoice: CopyChoice {
    guard let transaction = session.transaction else { return .nearest(0) }
    // Another copy may be younger than the transaction's snapshot.
    let hasSnapshot = transaction.isRepeatableRead && transaction.isBlock || shared != nil
    var choice: CopyChoice = hasSnapshot ? .first : .nearest(Int(truncatingIfNeeded: transaction.number >> 10))
    // A statement that writes may undo a mirror, and could not start again afterwards.
    let mayWrite =
      session.scope.map { $0.isWrite || $0.running?.dependencies.volatileRoutines.isEmpty == false } == true
    choice.automaticUpTo = mayWrite ? 0 : min(transaction.automaticCopiesUpTo, shared?.timestamp.metadataIndex ?? .max)
    return choice
  }

  /// Where tablets were at the snapshot that a plain query reads; nil: they must be read where they are.
  package var formerRoutes: ((TabletTarget) -> TabletTarget)? {
    (shared ?? session.transaction?.routingSnapshot)?.routes(in: session.image)
  }

  /// Starts a query. The source delivers its rows.
  ///
  /// - Parameter copies: which copies of mirror tables to read; nil chooses the best.
  package func open(
    _ plan: QueryPlan, _ parameters: [StoredValue], _ scope: StatementScope, copies: CopyChoice? = nil
  ) async throws(AttemptFailure) -> any BatchSource {
    try await failingAsync { () throws(SQLError) in try await self.checkRowCounts(plan.rowCounts, parameters) }
    let plan = plan.sessionExpressions.isEmpty ? plan : await knowingSession(plan, parameters)
    if plan.covered != nil, let source = try await openCovered(plan, parameters, scope) { return source }
    let route = plan.locks == nil && plan.rowLocks == nil ? formerRoutes : nil
    return try await open(plan.bind(parameters, reading: copies ?? copyChoice, route: route), plan, scope)
  }

  package func open(
    _ query: BoundQuery, _ plan: QueryPlan, _ scope: StatementScope
  ) async throws(AttemptFailure) -> any BatchSource {
    switch query {
    case .pushdown(let fragment):
      return try await read([fragment], columnCount: plan.columnCount, scope)
    case .merge(let fragments, let merge) where !merge.probes.isEmpty:
      return try await mergeByEntries(fragments, merge, scope)
    case .merge(let fragments, let merge): return try await self.merge(fragments, merge, scope)
    case .local(let inputs, let sql, let values, let lookups, let fallback):
      var query = LocalQuery(reading: self, inputs: inputs, scope: scope)
      if scope.isOfCursor { query.reading.isReadAtOnce = false }
      if fallback != nil { query.reading.isTrial = true }
      do { return try await query.open(sql, values, lookups: lookups, columnCount: plan.columnCount) } catch {
        guard let fallback, error.isAboutValue else { throw error }
        return try await open(fallback, plan, scope)
      }
    }
  }

  /// See `SessionValues`.
  func knowingSession(_ plan: QueryPlan, _ parameters: [StoredValue]) async -> QueryPlan {
    plan.knowing(await engine.expressions.sessionValues(of: plan.sessionExpressions, parameters))
  }

  func checkRowCounts(_ checks: [RowCountCheck], _ parameters: [StoredValue]) async throws(SQLError) {
    for check in checks {
      let value = try await engine.expressions.evaluate([check.value.bound(parameters)])[0]
      guard let count = value.integerValue, count < 0 else { continue }
      switch check.clause {
      case .limit: throw SQLError(.invalidRowCountInLimitClause, "LIMIT must not be negative")
      case .offset: throw SQLError(.invalidRowCountInResultOffsetClause, "OFFSET must not be negative")
      }
    }
  }

  /// Reads fragments whose order does not matter, with one request per shard.
  package func read(
    _ fragments: [Fragment], columnCount: Int, _ scope: StatementScope
  ) async throws(AttemptFailure) -> any BatchSource {
    try await source(of: readers(grouped(fragments), scope), columnCount: columnCount, scope)
  }

  private func source(of readers: [ShardReader], columnCount: Int, _ scope: StatementScope)
    async throws(AttemptFailure) -> any BatchSource
  {
    // A transaction sends one request at a time to each shard.
    if readers.contains(where: { !$0.request.transactionID.isEmpty }) {
      guard isReadAtOnce else { return try await stored(readers, columnCount, scope).store.source() }
      scope.occupiesTransaction = true
    }
    return FragmentSource(readers, columnCount: columnCount)
  }

  /// Goes on with a query whose only request has been sent.
  package func resume(_ reader: ShardReader, columnCount: Int, visibleColumns: Int, _ scope: StatementScope)
    async throws(AttemptFailure)
    -> any BatchSource
  {
    let request = reader.request
    let locks = !request.fragments[0].rowLocks.isEmpty
    let watched = locks ? session.watchForDeadlocks(request.transactionID, scope, givesWay: request.givesWay) : nil
    defer { if let watched { session.services.deadlocks.end(watched) } }
    do throws(AttemptFailure) {
      try await prime(reader)
      session.transaction?.used(request.fragments)
      if locks { return try await stored([reader], columnCount, scope).store.source(firstColumns: visibleColumns) }
      let rows = try await source(of: [reader], columnCount: columnCount, scope)
      guard visibleColumns < columnCount else { return rows }
      return MergeSource([rows], visibleColumns: visibleColumns, offset: 0, remaining: .max) { _, _ in false }
    } catch {
      reader.close()
      // The next attempt locks them in slices.
      if locks, case .failed(let failure) = error, failure.sqlState == .programLimitExceeded { throw .snapshotLost }
      throw error
    }
  }

  func merge(
    _ fragments: [Fragment], _ plan: MergePlan, _ scope: StatementScope
  ) async throws(AttemptFailure) -> any BatchSource {
    let bounds = try await failingAsync { () throws(SQLError) in
      try await engine.expressions.evaluate([plan.offset ?? .constant(.null), plan.limit ?? .constant(.null)])
    }
    let offset = bounds[0].integerValue ?? 0
    let limit = bounds[1].integerValue ?? .max
    let columnCount = plan.template.columnCount
    guard !plan.order.isEmpty else {
      let source = try await read(fragments, columnCount: columnCount, scope)
      return offset > 0 || limit < .max ? LimitSource(source, offset: offset, remaining: limit) : source
    }
    // A transaction sends one request at a time to each shard. So its fragments cannot be read in parallel.
    let sources: [any BatchSource]
    if fragments.contains(where: { mustJoin($0.shardID) || !$0.rowLocks.isEmpty }) {
      let (store, starts) = try await stored(readers(grouped(fragments), scope), columnCount, scope)
      sources = zip(starts, starts.dropFirst() + [store.end]).map { store.source($0..<$1) }
    } else {
      sources = try await readers(merging: fragments, offset: offset, limit: limit, scope).map {
        FragmentSource([$0], columnCount: columnCount)
      }
    }
    return MergeSource(
      sources, visibleColumns: plan.visibleColumns, offset: offset, remaining: limit,
      isOrderedBefore: { plan.order.isOrderedBefore($0, $1, by: SharedLookups.languages) })
  }

  /// Reads all rows, because their transaction may send other requests before it uses them. Also returns where the rows of each
  /// fragment start.
  private func stored(_ readers: [ShardReader], _ columnCount: Int, _ scope: StatementScope)
    async throws(AttemptFailure) -> (store: RowStore, starts: [Int])
  {
    defer { for reader in readers { reader.close() } }
    do { return try await store(all: readers, columnCount, scope) } catch {
      await awaitTrial(readers)
      throw retry(after: readers) ?? error
    }
  }

  /// How a query that has passed on no row starts again after a shard has failed amid a long answer; nil if it cannot.
  func retry(after readers: [ShardReader]) -> AttemptFailure? {
    guard readers.allSatisfy({ $0.request.transactionID.isEmpty }),
      let reader = readers.first(where: { $0.failure != nil })
    else { return nil }
    switch reader.failure {
    case .staleRoute(let index)?: return .replan(atLeast: index)
    case .statement(let error, _)? where error.sqlState == .serializationFailure && readsOwnSnapshot(reader):
      return .snapshotLost
    default: return nil
    }
  }

  private func readsOwnSnapshot(_ reader: ShardReader) -> Bool {
    reader.request.readAt != nil && session.transaction?.snapshot == nil && shared == nil
  }

  /// The transaction goes on after a failed try, so its requests must have ended.
  func awaitTrial(_ readers: [ShardReader]) async {
    guard isTrial || !engine.writer.waitsForLocks || engine.writer.givesWay else { return }
    for reader in readers where !reader.request.transactionID.isEmpty {
      if case .staleRoute? = await reader.skipAnswers() { session.transaction?.refused(reader.request) }
    }
  }

  private func store(all readers: [ShardReader], _ columnCount: Int, _ scope: StatementScope)
    async throws(AttemptFailure) -> (store: RowStore, starts: [Int])
  {
    let store = RowStore(columnCount: columnCount, session)
    return try await failingAsync { () throws(SQLError) in
      var starts: [Int] = []
      for reader in readers {
        var current: Int?
        while let rows = try await reader.next() {
          try scope.check()
          if exchange(&current, with: rows.fragment) != rows.fragment { starts.append(store.end) }
          try await store.append(rows)
        }
      }
      return (store, starts)
    }
  }

  func mustJoin(_ shard: ShardID) -> Bool {
    guard let transaction = session.transaction else { return false }
    // A view of entries would only tie the transaction to their tablet. Checked reads take them as hints.
    if readsEntries { return !transaction.checksReads && transaction.shards.hasChanges(on: shard) }
    // SKIP LOCKED must tell the transaction's own locks from others.
    if transaction.mustJoin(shard) || locksGaps || skipsUnless != nil { return true }
    // The shard then keeps its view of the snapshot for the next query.
    return shared != nil && transaction.writesNewest && transaction.isBlock
  }

  /// Groups fragments by shard, in the order of shards.
  func grouped(_ fragments: [Fragment]) -> [[Fragment]] {
    guard fragments.count != 1 else { return [fragments] }
    let byShard = Dictionary(grouping: fragments, by: \.shardID)
    return byShard.keys.sorted().compactMap { byShard[$0] }
  }

  /// Sends a request for each group and waits until all have begun to answer.
  func readers(
    _ groups: [[Fragment]], _ scope: StatementScope
  ) async throws(AttemptFailure) -> [ShardReader] {
    try await readers(groups, at: snapshot(for: groups, scope), scope)
  }

  /// The snapshot for requests that belong to one query, unless the transaction has one. nil: they need none.
  package func snapshot(for groups: [[Fragment]], areCandidates: Bool = false, _ scope: StatementScope)
    async throws(AttemptFailure)
    -> ClusterSnapshot?
  {
    var snapshot = shared ?? entrySnapshot
    if snapshot == nil {
      snapshot = try await engine.snapshot(for: groups, isNeeded: note != nil, areCandidates: areCandidates, scope)
    }
    note?.snapshot = snapshot
    return snapshot
  }

  func readers(
    _ groups: [[Fragment]], at snapshot: ClusterSnapshot?, _ scope: StatementScope
  ) async throws(AttemptFailure) -> [ShardReader] {
    // A parameter may call a function that reads, so all are computed before the first request is sent.
    var requests: [[ShardFragment]] = []
    for group in groups {
      requests.append([])
      for fragment in group {
        let values = try await failingAsync { () throws(SQLError) in
          try await engine.expressions.evaluate(fragment.parameters)
        }
        requests[requests.count - 1].append(encoded(fragment, values))
      }
    }
    if shared != nil, let displaced = DisplacedRows(self, scope) {
      try await displaced.hide(from: groups, in: &requests)
    }
    return try await readers(requests, on: groups.map { $0[0].shardID }, at: snapshot, scope)
  }

  func readers(
    _ requests: [[ShardFragment]], on shards: [ShardID], at snapshot: ClusterSnapshot?, _ scope: StatementScope
  ) async throws(AttemptFailure) -> [ShardReader] {
    var readers: [ShardReader] = []
    do throws(AttemptFailure) {
      for (shard, fragments) in zip(shards, requests) {
        readers.append(try start(fragments, on: shard, at: snapshot, scope))
      }
      var staleIndex: UInt64?
      for reader in readers {
        do {
          try await prime(reader)
          if !readsEntries { session.transaction?.used(reader.request.fragments) }
        } catch {
          // The next attempt must know which of the other shards have the transaction.
          guard case .replan(let index) = error, !reader.request.transactionID.isEmpty else { throw error }
          staleIndex = max(index, staleIndex ?? 0)
        }
      }
      if let staleIndex { throw .replan(atLeast: staleIndex) }
      return readers
    } catch {
      await awaitTrial(readers)
      for reader in readers { reader.close() }
      throw error
    }
  }

  /// Sends one request.
  package func start(
    _ fragments: [ShardFragment], parameters: [UInt8]? = nil, on shard: ShardID, at snapshot: ClusterSnapshot?,
    _ scope: StatementScope
  )
    throws(AttemptFailure) -> ShardReader
  {
    try session.transaction?.checkNotMoved(fragments)
    let request = request(shard, fragments)
    request.parameters = parameters
    if let transaction = session.transaction {
      try transaction.setSnapshot(of: request, snapshot, isShared: shared != nil)
    } else {
      (request.readAt, request.askedTerm) = (snapshot?.timestamp, snapshot?.terms[shard])
      request.isUnasked = snapshot?.asked.contains(shard) == false
    }
    return ShardReader(request, shards: session.services.shards, scope: scope.cancellation)
  }

  func prime(_ reader: ShardReader) async throws(AttemptFailure) {
    do {
      try await reader.prime()
    } catch {
      switch error {
      case .staleRoute(let index):
        session.transaction?.refused(reader.request)
        throw .replan(atLeast: index)
      case .statement(let error, _) where readsOwnSnapshot(reader) && error.losesSnapshot: throw .snapshotLost
      default: throw .failed(reader.sqlError(error))
      }
    }
  }

  /// A request that reads from a shard, within the transaction if necessary.
  package func request(_ shard: ShardID, _ fragments: [ShardFragment]) -> ShardRequest {
    let request = ShardRequest(
      shardID: shard, metadataIndex: session.services.metadata.schemaIndex, fragments: fragments, isReadOnly: true,
      session: session.shardSession, lockTimeoutMilliseconds: session.statementSettings.lockTimeoutMilliseconds)
    let locks = fragments.contains { !$0.rowLocks.isEmpty || $0.locksGaps }
    if let transaction = session.transaction, locks || mustJoin(shard) {
      let header = transaction.machine.header(for: shard)
      transaction.address(request, header, featureLevel: session.services.metadata.featureLevel)
      request.givesWay = locks && engine.writer.givesWay
      // It may still write temporary tables.
      request.isReadOnly = transaction.isReadOnly && session.temporary.schemaID == nil
      if !locks, let hiddenSince, transaction.machine.isOpen(savepoint: hiddenSince) {
        request.hideChanges(since: hiddenSince)
      }
      // A shard alters tablets for the transaction, which a rollback undoes like a write.
      transaction.send(
        transaction.redefines(fragments) ? .writes : locks ? .holds : .reads, to: shard, locksRows: locks)
    }
    return request
  }

  /// The fragment as it is sent, with the values of its parameters.
  package func encoded(_ fragment: Fragment, _ values: [StoredValue]) -> ShardFragment {
    var query = ShardFragment(query: fragment)
    bind(values, to: &query)
    if !query.rowLocks.isEmpty, !engine.writer.waitsForLocks { query.lockWait = .noWait }
    return query
  }

  package func bind(_ values: [StoredValue], to query: inout ShardFragment) {
    (query.parameters, query.beganAt) = (RowCodec.encode(values), beginning?.timestamp)
    (query.parameterColumns, query.parameterRows) = (values.count, values.isEmpty ? 0 : 1)
    if let skipsUnless { (query.lockWait, query.unchangedStrength) = (.skipLocked, skipsUnless) }
    if query.lockWait == .skipLocked { query.heldRows = heldRows }
    query.locksGaps = locksGaps
  }

  /// Reads all rows of a source, however many.
  package func store(_ source: any BatchSource, _ columnCount: Int, _ scope: StatementScope)
    async throws(AttemptFailure)
    -> RowStore
  {
    let store = RowStore(columnCount: columnCount, session)
    try await failingAsync { () throws(SQLError) in try await store.append(all: source, scope.cancellation) }
    return store
  }

  /// Reads all rows of a source into memory, up to `work_mem`.
  package func drain(
    _ source: any BatchSource, _ columnCount: Int, _ scope: StatementScope
  ) async throws(SQLError) -> RowBatch {
    let limit = session.settings.bytes("work_mem")
    var rowCount = 0
    var bytes = 0
    var values: [StoredValue] = []
    while let batch = try await source.next() {
      try scope.check()
      rowCount += batch.rowCount
      bytes += batch.values.reduce(0) { $0 + $1.memoryBytes }
      guard bytes <= limit else {
        source.close()
        throw SQLError.outOfWorkMemory(session.settings.known("work_mem"))
      }
      values.append(contentsOf: batch.values)
    }
    return RowBatch(columnCount: columnCount, rowCount: rowCount, values: values)
  }
}
