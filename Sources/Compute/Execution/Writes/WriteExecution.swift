import Coordination
import EventLoop
import Metadata
import SQLPlan
import SQLTypes
import SessionModel

/// Runs INSERT, UPDATE and DELETE.
@LoopActor
package struct WriteExecution {
  let session: ComputeSession

  /// Runs the plan of a write, and what foreign keys require after it.
  ///
  /// - Parameter mayCommit: whether the statement is a transaction of its own, so that it can commit at once.
  package func write(
    _ analyzed: AnalyzedStatement, _ plan: WritePlan, _ parameters: [StoredValue], _ scope: StatementScope,
    mayCommit: Bool
  ) async throws(AttemptFailure) -> WriteOutcome {
    session.transaction?.isWriting = true
    defer { session.transaction?.isWriting = false }
    for locks in analyzed.subqueryLocks { try await lock(locks, parameters, scope) }
    if case .modifyByKey(let keyed) = plan, !keyed.companions.isEmpty {
      return try await change([keyed] + keyed.companions, analyzed.commandName, parameters, scope)
    }
    let outcome: WriteOutcome
    do throws(AttemptFailure) {
      outcome = try await change(analyzed, plan, parameters, scope, mayCommit: mayCommit)
    } catch {
      guard case .modify(let modify) = plan, let reinsertion = modify.reinsertion, case .failed(let failure) = error,
        failure.sqlState == .uniqueViolation
      else { throw error }
      // The shard has undone the statement, which wrote a single tablet.
      outcome = try await change(analyzed, .modifyByKey(reinsertion), parameters, scope, mayCommit: false)
    }
    if let keys = outcome.keys {
      try await failingAsync { () throws(SQLError) in try await session.foreignKeyChecks.check(keys, scope) }
    }
    return outcome
  }

  private func change(
    _ analyzed: AnalyzedStatement, _ plan: WritePlan, _ parameters: [StoredValue], _ scope: StatementScope,
    mayCommit: Bool
  ) async throws(AttemptFailure) -> WriteOutcome {
    try failing { () throws(SQLError) in
      try session.transactions.checkWritable(analyzed.commandName)
      try session.checkIsNoMaterializedView(analyzed.writtenTable)
    }
    let columnCount = analyzed.columns.count
    var fragments: [WriteFragment]
    var isFirst = true
    var beginning: ClusterSnapshot?
    defer { extendLifetime(beginning) }
    switch plan {
    case .insert(let insert):
      return try await self.insert(insert, parameters, columnCount: columnCount, scope, mayCommit: mayCommit)
    case .rowwise(let rowwise):
      do { return try await RowwiseWrite(rowwise, parameters, columnCount: columnCount, session, scope).run() } catch {
        throw error as? AttemptFailure ?? .failed(error as? SQLError ?? SQLError(.internalError, "\(error)"))
      }
    case .modify(let modify):
      let bound = modify.bind(parameters)
      beginning = try await session.transactions.beginning(of: bound, scope)
      fragments = try await failingAsync { () throws(SQLError) in
        var list: [WriteFragment] = []
        for fragment in bound {
          list.append(
            WriteFragment(
              fragment: fragment, rows: [try await session.expressions.evaluate(fragment.parameters)],
              locksGaps: session.transaction?.locksGaps == true, beganAt: beginning?.timestamp))
        }
        return list
      }
    case .modifyByKey(let keyed):
      let changes = try await keyedChanges(keyed, parameters, scope)
      try await remove(changes.removals, scope)
      fragments = changes.fragments
      isFirst = changes.removals.isEmpty
    }
    // Fragments without rows have nothing to do.
    fragments.removeAll { $0.rows.isEmpty }
    var outcome = WriteOutcome(columnCount: columnCount, checks: plan.checks)
    try await send(fragments, &outcome, scope, mayCommit: mayCommit && plan.checks == nil, isFirst: isFirst)
    return outcome
  }

  // MARK: UPDATE and DELETE by key

  /// Changes several tables. Foreign keys are checked when all are written.
  private func change(
    _ plans: [KeyedModifyPlan], _ command: String, _ parameters: [StoredValue], _ scope: StatementScope
  ) async throws(AttemptFailure) -> WriteOutcome {
    var all: [KeyedChanges] = []
    for plan in plans {
      try failing { () throws(SQLError) in
        try session.transactions.checkWritable(command)
        try session.checkIsNoMaterializedView(plan.relation.tableID)
      }
      all.append(try await keyedChanges(plan, parameters, scope))
    }
    var total = WriteOutcome(columnCount: 0)
    var keys: [CheckedKeys?] = []
    for (plan, changes) in zip(plans, all) {
      var (removed, outcome) = (WriteOutcome(columnCount: 0), WriteOutcome(columnCount: 0, checks: plan.checks))
      try await send(changes.removals, &removed, scope, mayCommit: false, isFirst: false)
      try await send(changes.fragments.filter { !$0.rows.isEmpty }, &outcome, scope, mayCommit: false, isFirst: false)
      total.affected += outcome.affected
      keys.append(outcome.keys)
    }
    for case let keys? in keys {
      try await failingAsync { () throws(SQLError) in try await session.foreignKeyChecks.check(keys, scope) }
    }
    return total
  }

  /// Finds the rows with a query and locks them, then changes them by key.
  private func keyedChanges(
    _ plan: KeyedModifyPlan, _ parameters: [StoredValue], _ scope: StatementScope
  ) async throws(AttemptFailure) -> KeyedChanges {
    guard !plan.relation.remaining(parameters).isEmpty else { return KeyedChanges() }
    let rows = try await keyedRows(plan, parameters, scope)
    return try await failingAsync { () throws(SQLError) in try await self.changes(plan, rows, parameters) }
  }

  /// NOWAIT waits this long for single writes, which hold a tablet for milliseconds.
  private static let noWaitMilliseconds = 200

  /// Locks tablets for writing until the end of the transaction.
  ///
  /// - Parameters:
  ///   - isNoWait: throws 55P03 instead of waiting.
  ///   - admitsRowLocks: others may go on locking rows without changing them.
  func lock(
    _ tablets: [TabletTarget], _ scope: StatementScope, isNoWait: Bool = false, admitsRowLocks: Bool = false
  ) async throws(AttemptFailure) {
    let fragments = tablets.map { tablet in
      WriteFragment(
        fragment: Fragment(
          shardID: tablet.shardID, tablets: [tablet], sql: "", parameters: [], columnCount: 0, isWrite: true),
        rows: [[]], isLockOnly: true, isLookup: admitsRowLocks)
    }
    var outcome = WriteOutcome(columnCount: 0)
    try await send(
      fragments, &outcome, scope, mayCommit: false, lockTimeoutMilliseconds: isNoWait ? Self.noWaitMilliseconds : nil)
  }

  /// The same for all tablets of a table.
  package func lock(table: ObjectID, isNoWait: Bool = false) async throws(SQLError) {
    try await session.inScope { (scope) throws(SQLError) in
      try await session.withReplanning(scope) { () throws(AttemptFailure) in
        try await lock(PartitionTree(table, image: session.image).leaves, scope, isNoWait: isNoWait)
      }
    }
  }

  /// SELECT … FOR UPDATE. The query then reads the latest rows, and they cannot change until the end of the
  /// transaction.
  func lock(
    _ locks: TabletLocks, _ parameters: [StoredValue], _ scope: StatementScope
  ) async throws(AttemptFailure) {
    try failing { () throws(SQLError) in try session.transactions.checkWritable("SELECT \(locks.clause)") }
    let tablets = Set(locks.relations.flatMap { $0.remaining(parameters) }).sorted { $0.tabletID < $1.tabletID }
    guard !tablets.isEmpty else { return }
    do {
      try await lock(tablets, scope, isNoWait: locks.isNoWait)
    } catch {
      guard locks.isNoWait, case .failed(let failure) = error, failure.sqlState == .lockNotAvailable else {
        throw error
      }
      let name = locks.relations.first?.name ?? ""
      throw .failed(SQLError(.lockNotAvailable, "could not obtain lock on row in relation \"\(name)\""))
    }
  }

  /// Sorts the found rows, by tablet, into those that stay and those that move.
  private func changes(
    _ plan: KeyedModifyPlan, _ rows: [TabletID: [[StoredValue]]], _ parameters: [StoredValue]
  ) async throws(SQLError) -> KeyedChanges {
    let moved = SQLError(
      .serializationFailure, "a table moved while the statement ran", hint: "Repeat the transaction.")
    var changes = KeyedChanges()
    var arriving: [TabletTarget: [[StoredValue]]] = [:]
    for tablet in rows.keys.sorted() {
      guard let fragment = plan.fragment(tabletID: tablet, parameters: parameters) else { throw moved }
      var (staying, leaving): ([[StoredValue]], [[StoredValue]]) = ([], [])
      for (index, row) in (rows[tablet] ?? []).enumerated() {
        if index % Self.sliceRows == Self.sliceRows - 1 { await nextTurn() }
        if let target = try plan.destination(of: row, from: tablet) {
          leaving.append(row)
          arriving[target, default: []].append(row)
        } else {
          staying.append(row)
        }
      }
      changes.fragments += try await with(fragment, staying)
      if !leaving.isEmpty, let removal = plan.removal(tabletID: tablet, parameters: parameters) {
        changes.removals += try await with(removal, leaving)
      }
    }
    for target in arriving.keys.sorted(by: { $0.tabletID < $1.tabletID }) {
      guard let arrival = plan.arrival(target, parameters: parameters) else { continue }
      changes.fragments += try await with(arrival, arriving[target] ?? [], isInsert: true)
    }
    return changes
  }

  /// The fragment for each copy of its tablet, with these rows. Each row is followed by the fragment's own values.
  private func with(
    _ fragment: Fragment, _ rows: [[StoredValue]], isInsert: Bool = false
  ) async throws(SQLError) -> [WriteFragment] {
    let common = try await session.expressions.evaluate(fragment.parameters)
    let rows = common.isEmpty ? rows : rows.map { $0 + common }
    return fragment.forAllCopies.map { WriteFragment(fragment: $0, rows: rows, isInsert: isInsert) }
  }

  /// Removes rows from tablets before they are inserted into others. They are counted only at the insertion.
  private func remove(_ fragments: [WriteFragment], _ scope: StatementScope) async throws(AttemptFailure) {
    guard !fragments.isEmpty else { return }
    var fragments = fragments
    for place in fragments.indices { fragments[place].movesRows = true }
    let gone = try await send(fragments, columnCount: 0, scope, mayCommit: false)
    guard gone.affected == fragments.reduce(0, { $0 + ($1.fragment.isCopy ? 0 : $1.rows.count) }) else {
      throw .failed(
        SQLError(.serializationFailure, "could not serialize access due to concurrent update"))
    }
  }

  /// The result of a query for rows to change, with these rows locked.
  ///
  /// - Parameter locks: nil: whole tablets are locked before.
  func rowsToChange(
    _ query: QueryPlan, _ locks: RowLocks?, of relation: RelationAccess?, _ parameters: [StoredValue],
    _ scope: StatementScope
  ) async throws(AttemptFailure) -> RowBatch {
    if let locks { return try await session.queries.lockedRows(query, locks, parameters, scope) }
    try await lock(relation?.remaining(parameters) ?? [], scope)
    let source = try await session.queries.open(
      query, parameters, scope, copies: relation?.tablets.first?.copies.isEmpty == false ? .first : nil)
    return try await failingAsync { () throws(SQLError) in
      try await session.queries.drain(source, query.columnCount, scope)
    }
  }

  /// The found rows by tablet, with the values that the plan's statements need.
  private func keyedRows(
    _ plan: KeyedModifyPlan, _ parameters: [StoredValue], _ scope: StatementScope
  ) async throws(AttemptFailure) -> [TabletID: [[StoredValue]]] {
    let batch = try await rowsToChange(plan.query, plan.query.rowLocks, of: plan.relation, parameters, scope)
    return try await failingAsync { () throws(SQLError) in
      var rows: [TabletID: [[StoredValue]]] = [:]
      for index in 0..<batch.rowCount {
        if index % Self.sliceRows == Self.sliceRows - 1 { await self.nextTurn() }
        let row = batch[index].prefix(plan.columnCount)
        guard let tablet = row.first?.integerValue else { continue }
        rows[TabletID(rawValue: UInt64(tablet)), default: []].append(Array(row.dropFirst()))
      }
      return rows
    }
  }

  // MARK: Sending

  /// With more RETURNING rows than this, the commit is a request of its own: the rows must fit into memory before it is
  /// final.
  private static let returningRowsWithCommit = 1000

  /// Sends writing fragments to their shards and returns what they did.
  func send(
    _ fragments: [WriteFragment], columnCount: Int, _ scope: StatementScope, mayCommit: Bool
  ) async throws(AttemptFailure) -> WriteOutcome {
    var outcome = WriteOutcome(columnCount: columnCount)
    try await send(fragments, &outcome, scope, mayCommit: mayCommit)
    return outcome
  }

  /// Sends writing fragments to their shards, one shard after another, and adds their results to the outcome. The order
  /// is fixed, so that statements do not deadlock. The first copy of a mirror table comes first: its locks decide.
  ///
  /// - Parameters:
  ///   - isFirst: nothing of the statement has been sent yet, so it can be planned again if a tablet has moved.
  ///   - lockTimeoutMilliseconds: nil uses the session's setting.
  func send(
    _ fragments: [WriteFragment], _ outcome: inout WriteOutcome, _ scope: StatementScope, mayCommit: Bool,
    isFirst: Bool = true, lockTimeoutMilliseconds: Int? = nil
  ) async throws(AttemptFailure) {
    let byShard = Dictionary(grouping: fragments, by: \.fragment.shardID)
    var isFirst = isFirst
    outcome.rowNumbers = []
    let place = { (shard: ShardID) in (byShard[shard]![0].fragment.isCopy ? 1 : 0, shard) }
    for shard in byShard.keys.sorted(by: { place($0) < place($1) }) {
      try await send(
        byShard[shard]!, to: shard, &outcome, scope, mayCommit: mayCommit && byShard.count == 1, isFirst: isFirst,
        lockTimeoutMilliseconds ?? session.statementSettings.lockTimeoutMilliseconds)
      isFirst = false
    }
    outcome.restoreOrder()
    try failing { () throws(SQLError) in try outcome.checkCopies() }
  }

  private func send(
    _ fragments: [WriteFragment], to shard: ShardID, _ outcome: inout WriteOutcome, _ scope: StatementScope,
    mayCommit: Bool, isFirst: Bool, _ lockTimeoutMilliseconds: Int
  ) async throws(AttemptFailure) {
    guard let transaction = session.transaction else { return }
    let boundedRows =
      outcome.rows == nil
      || fragments.allSatisfy { $0.isInsert || $0.isLookup }
        && fragments.reduce(0) { $0 + $1.rows.count } <= Self.returningRowsWithCommit
    var chunks = WriteChunks(fragments)
    var isFirst = isFirst
    var present = chunks.next()
    while let chunk = present {
      present = chunks.next()
      try session.queries.checkNotMoved(chunk.fragments)
      let commits = mayCommit && isFirst && present == nil && transaction.joined.isEmpty && boundedRows
      if !commits { try await session.transactions.takeSnapshot(scope, joins: true) }
      var request = ShardRequest(
        shardID: shard, metadataIndex: session.services.metadata.schemaIndex,
        transactionID: commits ? session.transactionName() : transaction.id,
        isContinuation: transaction.knows(shard), fragments: chunk.fragments, commits: commits,
        session: session.shardSession,
        lockTimeoutMilliseconds: lockTimeoutMilliseconds)
      request.isResumable = !transaction.written.contains(shard)
      request.isRepeatableRead = transaction.isRepeatableRead
      request.isSerializable = transaction.isSerializable
      request.savepoints = transaction.savepoints.map(\.number)
      try transaction.setSnapshot(of: &request)
      if !commits {
        let redefines = transaction.redefines(chunk.fragments)
        transaction.wrote(
          shard, onlyLocks: !redefines && chunk.sources.allSatisfy { $0.fragment.isLookup && !$0.fragment.isLockOnly })
      }
      try await run(request, chunk, isFirst: isFirst, &outcome, scope)
      transaction.used(chunk.fragments)
      isFirst = false
    }
  }

  /// Runs one request and adds its result to the outcome.
  private func run(
    _ request: ShardRequest, _ chunk: WriteChunk, isFirst: Bool, _ outcome: inout WriteOutcome, _ scope: StatementScope
  ) async throws(AttemptFailure) {
    let reader = ShardReader(
      request, shards: session.services.shards, scope: scope, errors: ConstraintErrors(image: session.image))
    // A request that commits at once holds no locks while it waits, so it cannot be part of a deadlock, unless the
    // session has advisory locks.
    let watched =
      request.commits && session.usedAdvisoryLocks == nil
      ? nil : session.services.deadlocks.begin(request.transactionID, scope, of: session)
    defer { if let watched { session.services.deadlocks.end(watched) } }
    var finished = 0
    do {
      while let answer = try await reader.nextAnswer() {
        switch answer {
        case .rows(let fragment, let rowCount, let values):
          let source = chunk.sources[fragment].fragment
          guard !source.fragment.isCopy else { continue }
          try collect(
            ShardReader.Rows(fragment: fragment, rowCount: rowCount, values: values), &outcome,
            isNumbered: source.isNumbered)
        case .done(let fragment, let affected):
          let source = chunk.sources[fragment].fragment
          if source.isLookup { outcome.lookedUp += affected } else { outcome.add(affected, by: source.fragment) }
          finished += 1
        case .committed: return scope.settle()
        }
      }
      // Only the confirmation proves that the commit happened.
      if request.commits { throw ShardFailure.interrupted("the answer ended early") }
    } catch let failure as ShardFailure {
      try await failed(
        failure, request, chunk, reader, isFirst: isFirst, isComplete: finished == chunk.fragments.count)
    } catch {
      reader.close()
      throw .failed(error as? SQLError ?? SQLError(.internalError, "\(error)"))
    }
  }

  /// Each row has the columns of RETURNING, those that foreign keys check, and its number.
  private func collect(_ rows: ShardReader.Rows, _ outcome: inout WriteOutcome, isNumbered: Bool) throws(SQLError) {
    let (returned, checked) = (outcome.rows?.columnCount ?? 0, outcome.keys?.checks.columnCount ?? 0)
    let width = returned + checked + (isNumbered ? 1 : 0)
    guard width > 0 else { return }
    let batch = try rows.batch(columnCount: width)
    for index in 0..<batch.rowCount {
      let row = batch[index]
      outcome.rows?.append(row.prefix(returned))
      if checked > 0 { outcome.keys?.add(row.dropFirst(returned).prefix(checked)) }
      if isNumbered { outcome.rowNumbers.append(Int(row.last?.integerValue ?? 0)) }
    }
    try checkMemory(outcome)
  }

  private func checkMemory(_ outcome: WriteOutcome) throws(SQLError) {
    guard (outcome.rows?.values.count ?? 0) * 16 <= session.settings.bytes("work_mem") else {
      throw SQLError.outOfWorkMemory(session.settings.known("work_mem"))
    }
  }

  /// Decides what a failure means: the commit happened after all, the statement must be planned again, or an error.
  private func failed(
    _ failure: ShardFailure, _ request: ShardRequest, _ chunk: WriteChunk, _ reader: ShardReader, isFirst: Bool,
    isComplete: Bool
  ) async throws(AttemptFailure) {
    switch failure {
    case .staleRoute(let index) where isFirst:
      if !request.commits, !request.isContinuation { session.transaction?.leave(request.shardID) }
      throw .replan(atLeast: index)
    case .staleRoute(let index) where session.transaction?.canRestart == true:
      if let transaction = session.transaction {
        session.transactions.rollback(transaction)
        transaction.restart(id: session.transactionName())
      }
      throw .replan(atLeast: index)
    case .interrupted where request.commits, .cancelled where request.commits:
      do throws(ShardFailure) {
        try await session.transactions.confirmCommit(request.transactionID, on: request.shardID, reader.scope)
      } catch {
        switch (failure, error) {
        case (.cancelled, .transactionLost): throw .failed(reader.sqlError(failure))
        case (.cancelled, _), (_, .statement):
          throw .failed(session.transactions.commitError(error, shard: request.shardID))
        default: throw .failed(session.transactions.commitError(failure, shard: request.shardID))
        }
      }
      guard isComplete else {
        throw .failed(
          SQLError(
            SQLState(rawValue: "08007"), "the statement was committed, but its result was lost",
            detail: "The connection to shard \(request.shardID) broke."))
      }
      reader.scope.settle()
    case .statement(let error, let violation):
      if request.commits { session.services.shards.rollback(request.transactionID, on: request.shardID) }
      throw .failed(explained(error, violation, request, chunk, reader))
    default:
      if request.commits { session.services.shards.rollback(request.transactionID, on: request.shardID) }
      throw .failed(reader.sqlError(failure))
    }
  }

  /// Adds the violating row to the error, if the shard reported it or it was to be inserted.
  private func explained(
    _ error: SQLError, _ violation: ConstraintViolation?, _ request: ShardRequest, _ chunk: WriteChunk,
    _ reader: ShardReader
  ) -> SQLError {
    var worded = reader.sqlError(.statement(error, violation))
    guard let violation, let tablet = session.image.tablets[violation.tabletID],
      let table = session.image.tables[tablet.tableID]
    else {
      return worded
    }
    var row = violation.failingRow
    if row.isEmpty, chunk.sources.indices.contains(violation.fragment) {
      let (source, firstRow) = chunk.sources[violation.fragment]
      let index = firstRow + violation.parameterRow
      if source.isInsert, source.rows.indices.contains(index) { row = source.rows[index] }
    }
    let detail = ViolationDetail(table: table, image: session.image, context: session.conversionContext)
      .text(violation.kind, constraint: worded.constraint, row)
    if let detail { worded.detail = detail }
    return worded
  }
}

extension ComputeSession {
  package var writes: WriteExecution { WriteExecution(session: self) }
}

extension ComputeSession {
  /// Throws 42809 for a write to a materialized view, except by REFRESH.
  func checkIsNoMaterializedView(_ table: ObjectID?) throws(SQLError) {
    let image = self.image
    guard !image.materializedViews.isEmpty, let table, image.materializedViews[table] != nil, filledView != table else {
      return
    }
    throw SQLError(.wrongObjectType, "cannot change materialized view \"\(image.tables[table]?.name ?? "")\"")
  }
}
