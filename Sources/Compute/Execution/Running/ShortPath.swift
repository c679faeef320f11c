import EventLoop
import Metadata
import SQLPlan
import SQLTree
import SQLTypes
import SessionModel
import StorageModel

/// Runs a statement that is one request to one shard, in a block or by itself. Nothing has to be waited for but the answer, so it
/// needs no task. It passes the same `Admission`. If the answer is not the usual one, the `StatementRunner` takes
/// the request over (`StatementScope.rest`), so errors, redirects and new plans have no code here.
@LoopActor
private struct ShortPath {
  let session: ComputeSession
  let command: PreparedCommand
  let analyzed: AnalyzedStatement
  let permit: Admission.Permit
  let parameters: [StoredValue]
  let then: @LoopActor (ShortAnswer) -> Void

  private var values: [StoredValue] { command.literals ?? parameters }

  private func begin() -> StatementScope {
    if session.transaction != nil { session.transactions.beginStatement(isLast: true) }
    let scope = session.newScope()
    session.admission.enter(permit, scope)
    session.began(command, parameters, scope)
    session.scope = scope
    return scope
  }

  private func leave(_ failure: AttemptFailure, _ scope: StatementScope) -> ShortAnswer {
    scope.rest = { () throws(AttemptFailure) in throw failure }
    return .unfinished
  }

  // MARK: Queries

  func read(_ plan: QueryPlan) -> ShortAnswer? {
    let (transaction, locks) = (session.transaction, plan.locks != nil)
    guard let columns = command.columns, !columns.isEmpty, plan.rowCounts.isEmpty,
      !locks || plan.rowLocks?.wait == .block && transaction?.isReadOnly == false
    else { return .unfinished }
    guard !plan.relations.isEmpty else { return compute(plan, columns) }
    guard plan.pushdown != nil, let queries = queries(locking: locks) else { return .unfinished }
    let copies: CopyChoice =
      locks
      ? .first
      : transaction == nil ? .nearest(Int(truncatingIfNeeded: session.statementMicroseconds)) : queries.copyChoice
    guard
      case .pushdown(let fragment) = plan.bind(values, reading: copies, route: locks ? nil : queries.formerRoutes),
      let bound = session.expressions.evaluateAtOnce(fragment.parameters)
    else { return .unfinished }
    let (scope, columnCount) = (begin(), plan.columnCount)
    let reader: ShardReader
    do {
      reader = try queries.start([queries.encoded(fragment, bound)], on: fragment.shardID, at: queries.shared, scope)
    } catch {
      return leave(error, scope)
    }
    return reader.answerShortly(in: session, mayWaitForLocks: locks, then: then) { () throws(AttemptFailure) in
      // By itself it has had no transaction to keep its table locks.
      if session.lockCommands.admits(analyzed.dependencies) { session.lockCommands.hold(analyzed.dependencies) }
      let source = try await queries.resume(reader, columnCount: columnCount, visibleColumns: columns.count)
      return .rows(session.rows(columns, source, scope) { .selected(rows: $0) })
    } usual: { answers in
      if let reason = scope.failure {
        reader.close()
        return .failed(reason)
      }
      if case .failure(.statement(let error, let violation))? = answers, reader.request.transactionID.isEmpty {
        return .failed(reader.sqlError(.statement(error, violation)))
      }
      guard case .success(let answers)? = answers, let rows = Self.rows(answers, columnCount, visible: columns.count)
      else { return nil }
      transaction?.used(reader.request.fragments)
      return .done(.selected(rows: rows.rowCount), (columns, rows))
    }
  }

  /// nil: under InnoDB's REPEATABLE READ, the first plain query has to take the snapshot.
  private func queries(locking: Bool) -> QueryExecution? {
    var queries = session.queries
    queries.isReadAtOnce = session.dialect.sendsWholeResults
    guard let block = session.transaction, block.writesNewest else { return queries }
    (queries.locksGaps, queries.shared) = locking ? (block.locksGaps, nil) : (false, block.querySnapshot.snapshot)
    return locking || queries.shared != nil ? queries : nil
  }

  /// A query without tables, such as those by which pools test their connections.
  private func compute(_ plan: QueryPlan, _ columns: [ResultColumn]) -> ShortAnswer {
    guard case .local(let inputs, let sql, let unbound) = plan.bind(values, reading: .first, route: nil),
      inputs.isEmpty,
      plan.columnCount == columns.count, let bound = session.expressions.evaluateAtOnce(unbound),
      let rows = session.services.briefExpressions.rows(of: sql, bound, session)
    else { return .unfinished }
    var batch = RowBatch(columnCount: columns.count)
    for row in rows { batch.append(row.prefix(columns.count)) }
    let (scope, outcome) = (begin(), StatementOutcome.selected(rows: rows.count))
    scope.run?.outcome = outcome
    session.finish(scope)
    return .done(outcome, (columns, batch))
  }

  private static func rows(_ answers: [ShardAnswer], _ columnCount: Int, visible: Int) -> RowBatch? {
    var all = RowBatch(columnCount: visible)
    for case .rows(let fragment, let rowCount, let values) in answers {
      let encoded = ShardReader.Rows(fragment: fragment, rowCount: rowCount, values: values)
      guard let batch = try? encoded.batch(columnCount: columnCount) else { return nil }
      if all.rowCount == 0, visible == columnCount {
        all = batch
      } else {
        for row in 0..<batch.rowCount { all.append(batch[row].prefix(visible)) }
      }
    }
    return all
  }

  // MARK: Writes

  func write(_ plan: WritePlan) -> ShortAnswer? {
    let (isAlone, writes, columnCount) = (session.transaction == nil, session.writes, analyzed.columns.count)
    // The values may name the transaction's time.
    session.transactions.beginImplicitly()
    guard let transaction = session.transaction, session.temporary.onCommit.isEmpty,
      !isAlone || session.usedAdvisoryLocks == nil,
      // The permit may be older than the transaction, which can be read-only.
      !transaction.isReadOnly,
      let write = writes.singleRequest(of: plan, values, commits: isAlone, returnsRows: columnCount > 0)
    else {
      if isAlone { session.transaction = nil }
      return .unfinished
    }
    let scope = begin()
    let shards = writes.shards(scope)
    let reader: ShardReader
    do { reader = try shards.startAtOnce(write.chunk, transaction, commits: isAlone) } catch {
      return leave(error, scope)
    }
    return reader.answerShortly(in: session, mayWaitForLocks: !isAlone, then: then) { () throws(AttemptFailure) in
      var outcome = WriteOutcome(returning: columnCount, checks: write.checks, session)
      (outcome.offered, outcome.lookups) = (write.offered, write.lookups)
      try await shards.finish(reader, write.chunk, isFirst: true, &outcome)
      transaction.used(write.chunk.fragments)
      let end = StatementEnd(session, scope)
      writes.finish(outcome, before: end)
      try await failingAsync(end.run)
      let rows = try await failingAsync(outcome.result)
      return session.runner.result(of: .init(analyzed: analyzed, rows: rows, affected: outcome.affected), scope)
    } usual: { answers in
      var outcome = WriteOutcome(columnCount: columnCount, checks: write.checks)
      outcome.lookups = write.lookups
      guard case .success(let answers)? = answers, isAlone ? answers.last == .committed : scope.failure == nil,
        (try? answers.forEach { try outcome.add($0, to: write.chunk) }) != nil, outcome.uncheckedKeys == nil
      else { return nil }
      transaction.used(write.chunk.fragments)
      if isAlone { session.commitProgress = .confirmed }
      session.skippedRows = write.offered - outcome.affected
      return .done(
        analyzed.outcome(rows: outcome.affected, firstID: session.sequences.firstOfStatement),
        outcome.rows.map { (command.columns ?? [], $0) })
    }
  }
}

/// The COMMIT of a block that has written one shard at most. If the answer is not the usual one, the general path asks that shard again.
@LoopActor
private struct ShortCommit {
  let session: ComputeSession
  let command: PreparedCommand
  let statement: TransactionStatement
  let block: SessionTransaction

  var isPossible: Bool {
    statement.kind == .commit && !statement.isChained && block.isBlock && !block.hasFailed && !block.isSerializable
      && block.written.count <= 1 && session.transactions.hasOnlyRows(block)
      && block.written.allSatisfy { session.image.shards[$0]?.fullsync.level == 0 }
  }

  func end() -> String {
    session.transactions.endCommitted(block)
    return "COMMIT"
  }

  func send(to shard: ShardID, then: @escaping @LoopActor (ShortAnswer) -> Void) -> ShortAnswer? {
    let scope = session.newScope()
    session.began(command, [], scope)
    session.scope = scope
    session.commitProgress = .sent
    var request = ShardRequest(
      shardID: shard, metadataIndex: 0, transactionID: block.id, isContinuation: true, fragments: [], commits: true,
      session: session.shardSession)
    request.sender = session.epoch
    let reader = ShardReader(
      request, shards: session.services.shards, scope: scope, errors: ConstraintErrors(image: session.image))
    var refusal: SQLError?
    return reader.answerShortly(in: session, mayWaitForLocks: false, then: then) { () throws(AttemptFailure) in
      block.commitRequest = reader
      do throws(SQLError) { return .done(.command(try await session.transactions.run(statement))) } catch {
        // A shard that has refused no longer knows the transaction.
        throw .failed(error.sqlState == .serializationFailure ? refusal ?? error : error)
      }
    } usual: { answers in
      if case .failure(.statement(let error, _))? = answers { refusal = error }
      guard case .success([.committed])? = answers else { return nil }
      return .done(.command(end()), nil)
    }
  }
}

extension ShardReader {
  fileprivate typealias Rest = @LoopActor () async throws(AttemptFailure) -> StatementResult

  /// - Parameter usual: the result; nil if `rest` must find it.
  fileprivate func answerShortly(
    in session: ComputeSession, mayWaitForLocks: Bool, then: @escaping @LoopActor (ShortAnswer) -> Void,
    rest: @escaping Rest, usual: @escaping @LoopActor (Result<[ShardAnswer], ShardFailure>?) -> ShortAnswer?
  ) -> ShortAnswer? {
    let deadlocks = session.services.deadlocks
    let watched = mayWaitForLocks ? deadlocks.begin(request.transactionID, scope, of: session) : nil
    let isSent = whenAnswered { [self] answers in
      if let watched { deadlocks.end(watched) }
      guard !session.isClosed else { return session.finish(scope) }
      guard let answer = usual(answers) else {
        scope.rest = rest
        return then(.unfinished)
      }
      takeAnswers()
      if case .done(let outcome, _) = answer { scope.run?.outcome = outcome }
      session.finish(scope)
      then(answer)
    }
    guard !isSent else { return nil }
    if let watched { deadlocks.end(watched) }
    scope.rest = rest
    return .unfinished
  }
}

extension ComputeSession {
  package func runShort(
    _ statement: any ParsedStatement, parameters: [StoredValue], endsTransaction: Bool,
    then: @escaping @LoopActor (ShortAnswer) -> Void
  ) -> ShortAnswer? {
    guard let command = statement as? PreparedCommand, statementsLeft == 0, statementSettings.replicaReading == nil,
      !temporary.isOverdue, isServed
    else { return .unfinished }
    if case .transaction(let begin)? = command.tree, begin.kind == .begin, transaction == nil {
      return runAtOnce(command) { () throws(SQLError) in try transactions.begin(begin) }
    }
    if case .transaction(let end)? = command.tree, let transaction {
      let commit = ShortCommit(session: self, command: command, statement: end, block: transaction)
      guard commit.isPossible else { return .unfinished }
      guard let shard = transaction.written.first else { return runAtOnce(command, commit.end) }
      // Older shards take no commit in a series of requests.
      guard image.featureLevel >= FeatureLevel.loops, (try? admitStatement()) != nil else { return .unfinished }
      return commit.send(to: shard, then: then)
    }
    guard
      transaction?.needsOnlyRequests
        ?? (endsTransaction && !settings.belongToTransaction && statementSettings.isolation != "serializable"),
      let analyzed = plans.valid(command), analyzed.isSimple,
      let permit = try? admission.check(analyzed)
    else { return .unfinished }
    do { try admitStatement() } catch { return .failed(error) }
    let path = ShortPath(
      session: self, command: command, analyzed: analyzed, permit: permit, parameters: parameters, then: then)
    switch analyzed.plan {
    case .query(let plan): return analyzed.command == .select ? path.read(plan) : .unfinished
    case .write(let plan): return path.write(plan)
    }
  }

  private func runAtOnce(_ command: PreparedCommand, _ body: () throws(SQLError) -> String) -> ShortAnswer {
    do throws(SQLError) {
      try admitStatement()
      let scope = newScope()
      began(command, [], scope)
      defer { finish(scope) }
      let outcome = StatementOutcome.command(try body())
      scope.run?.outcome = outcome
      return .done(outcome, nil)
    } catch {
      return .failed(error)
    }
  }

  /// Whether `runShort` has begun a statement with which `execute` must go on.
  package var hasUnfinishedStatement: Bool { scope?.rest != nil }

  /// Ends a statement that `execute` will not go on with.
  func dropRest() {
    guard let scope, scope.rest.take() != nil else { return }
    scope.run = nil
    finish(scope)
  }
}
