import EventLoop
import Metadata
import PlanAdmission
import PreparedStatements
import Queries
import SQLAnalysis
import SQLTree
import SQLTypes
import SessionCore
import SessionModel
import ShardClient

/// Runs a statement that is one request to one shard, in a block or by itself. Nothing has to be waited for but the answer, so it
/// needs no task. It passes the same `Admission`. If the answer is not the usual one, the `StatementRunner` takes
/// the request over (`StatementScope.rest`), so errors, redirects and new plans have no code here.
@LoopActor
private struct ShortPath {
  let runner: StatementRunner
  var session: SessionState { runner.session }
  let command: PreparedCommand
  let analyzed: AnalyzedStatement
  let permit: Admission.Permit
  let parameters: [StoredValue]
  let then: @LoopActor (ShortAnswer) -> Void

  private var values: [StoredValue] { command.literals ?? parameters }

  private func begin() -> StatementScope {
    if session.transaction != nil { runner.transactions.beginStatement(isLast: true) }
    let scope = session.begin(command, parameters)
    runner.admission.enter(permit, of: command, scope)
    return scope
  }

  private func leave(_ failure: AttemptFailure, _ scope: StatementScope) -> ShortAnswer {
    scope.rest = { () throws(AttemptFailure) in throw failure }
    return .unfinished
  }

  // MARK: Queries

  private var queryPlan: QueryPlan? { if case .query(let plan) = analyzed.plan { plan } else { nil } }

  func read(_ query: PreparedRoutes.Query, _ routes: PreparedRoutes) -> ShortAnswer? {
    let locks = query.locks
    // Locks need a transaction that outlasts the request.
    guard let columns = command.columns,
      !locks || session.transaction != nil && (try? queryPlan?.locks.map(runner.admission.check)) != nil
    else { return .unfinished }
    guard query.readsTables else { return compute(columns) }
    guard let queries = queries(locking: locks), let route = route(routes, &queries.execution, locks: locks),
      let bound = runner.expressions.evaluateAtOnce(route.mergeParameters ?? routes.parameters, with: values)
    else { return .unfinished }
    let scope = begin()
    do {
      let reader = try send(bound, along: route, &queries.execution, scope)
      let columnCount = if case .some = route.mergeParameters { route.fragment.columnCount } else { query.columnCount }
      return ShortRead(reader, of: analyzed, columns, columnCount: columnCount, queries, scope, runner)
        .wait(forLocks: locks, then: then)
    } catch {
      return leave(error, scope)
    }
  }

  /// This and `route` take the large `QueryExecution` as inout and are not inlined, because it would be copied otherwise.
  @inline(never) private func send(
    _ values: [StoredValue], along route: PreparedRoutes.Route, _ queries: inout QueryExecution, _ scope: StatementScope
  ) throws(AttemptFailure) -> ShardReader {
    if route.sentQuery.isEmpty || route.sentQuery[0].locksGaps != queries.locksGaps {
      route.sentQuery = [.init(query: route.fragment)]
      queries.bind(values, to: &route.sentQuery[0])
      route.sentQuery[0].parameters = []
    }
    return try queries.start(
      route.sentQuery, parameters: RowCodec.encode(values), on: route.fragment.shardID, at: queries.shared, scope)
  }

  /// nil if the query needs more than one.
  @inline(never) private func route(_ routes: PreparedRoutes, _ queries: inout QueryExecution, locks: Bool)
    -> PreparedRoutes.Route?
  {
    let formerRoutes = locks ? nil : queries.formerRoutes
    let isUsual =
      formerRoutes == nil
      && (routes.newestCopyIndex == 0 || !locks && routes.newestCopyIndex <= queries.copyChoice.automaticUpTo)
    if isUsual, let known = routes.route(for: values) { return known }
    // At a snapshot, the general path reads the table if the entries have lost that moment.
    if let (covered, routes) = routes.covered, session.transaction?.snapshot == nil, queries.shared == nil,
      queries.trusts(covered.source)
    {
      if let known = routes.route(for: values) { return known }
      guard covered.plan.relations[0].remaining(values).count == 1, case .pushdown(let only) = covered.plan.bind(values)
      else { return nil }
      return routes.keep(only, for: values)
    }
    let spread = CopyChoice.nearest(Int(truncatingIfNeeded: session.statementMicroseconds))
    let copies = locks ? .first : session.transaction == nil ? spread : queries.copyChoice
    guard let bound = queryPlan?.bind(values, reading: copies, route: formerRoutes) else { return nil }
    return routes.route(of: bound, for: values, keeps: isUsual)
  }

  /// nil: under InnoDB's REPEATABLE READ, the first plain query has to take the snapshot, and later ones may have `DisplacedRows`.
  private func queries(locking: Bool) -> ShortQueries? {
    if runner.shortQueries.execution.isReadAtOnce != session.dialect.sendsWholeResults {
      var queries = runner.queries
      queries.isReadAtOnce = session.dialect.sendsWholeResults
      runner.shortQueries = ShortQueries(queries)
    }
    guard let block = session.transaction, let shared = block.snapshotOfQueries else { return runner.shortQueries }
    var queries = runner.shortQueries.execution
    (queries.locksGaps, queries.shared) = locking ? (block.mayLockGaps, nil) : (false, shared.snapshot)
    return locking || queries.shared != nil && block.writtenPieces.pieces.isEmpty ? ShortQueries(queries) : nil
  }

  /// A query without tables, such as those by which pools test their connections.
  private func compute(_ columns: [ResultColumn]) -> ShortAnswer {
    guard let plan = queryPlan,
      case .local(let inputs, let sql, let unbound, _, _) = plan.bind(values, reading: .first, route: nil),
      inputs.isEmpty,
      plan.columnCount == columns.count, let bound = runner.expressions.evaluateAtOnce(unbound),
      let rows = session.services.briefExpressions.rows(of: sql, bound, session.moment)
    else { return .unfinished }
    var batch = RowBatch(columnCount: columns.count)
    for row in rows { batch.append(row.prefix(columns.count)) }
    let (scope, outcome) = (begin(), StatementOutcome.selected(rows: rows.count))
    scope.run?.outcome = outcome
    runner.finish(scope)
    return .done(outcome, (columns, batch))
  }

  // MARK: Writes

  func write(_ routes: PreparedRoutes) -> ShortAnswer? {
    guard case .write(let plan) = analyzed.plan else { return .unfinished }
    let (isAlone, writes, columnCount) = (session.transaction == nil, runner.writes, analyzed.columns.count)
    // The values may name the transaction's time.
    runner.transactions.beginImplicitly(atMicroseconds: session.statementMicroseconds)
    guard let transaction = session.transaction,
      !isAlone || runner.transactionCommands.directCommit(of: transaction) != nil,
      let write = writes.singleRequest(
        of: plan, values, routes, commits: isAlone, returnsRows: columnCount > 0)
    else {
      if isAlone { session.transaction = nil }
      return .unfinished
    }
    let scope = begin()
    do {
      let reader = try runner.writer.shards(scope).startAtOnce(write.chunk, transaction, commits: isAlone)
      return ShortWrite(reader, write, of: analyzed, command.columns ?? [], in: transaction, scope, runner)
        .wait(forLocks: !isAlone, then: then)
    } catch {
      return leave(error, scope)
    }
  }
}

extension StatementRunner {
  package func runShort(
    _ statement: any ParsedStatement, parameters: [StoredValue], endsTransaction: Bool,
    then: @escaping @LoopActor (ShortAnswer) -> Void
  ) -> ShortAnswer? {
    guard let command = statement as? PreparedCommand, session.statementsLeft == 0, session.isReady,
      cursors.occupant == nil
    else { return .unfinished }
    if case .transaction(let control)? = command.tree {
      if let block = session.transaction { return commitShortly(block, by: control, command, then: then) }
      if case .begin = control.kind {
        return runAtOnce(command) { () throws(SQLError) in try transactions.begin(control) }
      }
    }
    // By itself, a query runs without a transaction, whose end would reset the settings.
    guard
      session.transaction.map({ $0.machine.state == .block })
        ?? (endsTransaction && !session.statementSettings.belongToTransaction),
      transactions.needsNoSnapshot, let analyzed = plans.shared(command),
      case let routes = command.routes(of: analyzed), routes.fitsOneRequest,
      let permit = try? admission.check(analyzed)
    else { return .unfinished }
    do { try session.admitStatement() } catch { return .failed(error) }
    let path = ShortPath(
      runner: self, command: command, analyzed: analyzed, permit: permit, parameters: parameters, then: then)
    return if let query = routes.query { path.read(query, routes) } else { path.write(routes) }
  }

  private func commitShortly(
    _ block: SessionTransaction, by statement: TransactionStatement, _ command: PreparedCommand,
    then: @escaping ShortRequest.Then
  ) -> ShortAnswer? {
    guard case .commit = statement.kind, !statement.isChained, block.isBlock,
      let commit = transactionCommands.directCommit(of: block)
    else { return .unfinished }
    guard commit != .nothing else {
      return runAtOnce(command) {
        transactionCommands.release(block, after: commit)
        return "COMMIT"
      }
    }
    guard case .onePhase(let shard) = commit, !block.isSerializable,
      session.catalogFacts.shardsWithShortCommits.contains(shard), (try? session.admitStatement()) != nil
    else { return .unfinished }
    let scope = session.begin(command, [])
    return ShortCommit(statement, of: block, on: shard, scope, self).wait(forLocks: false, then: then)
  }

  private func runAtOnce(_ command: PreparedCommand, _ body: () throws(SQLError) -> String) -> ShortAnswer {
    do throws(SQLError) {
      try session.admitStatement()
      let scope = session.begin(command, [])
      defer { finish(scope) }
      let outcome = StatementOutcome.command(try body())
      scope.run?.outcome = outcome
      return .done(outcome, nil)
    } catch {
      return .failed(error)
    }
  }

  /// Whether `runShort` has begun a statement with which `execute` must go on.
  package var hasUnfinishedStatement: Bool { session.scope?.rest != nil }

  /// Ends a statement that `execute` will not go on with.
  package func dropRest() {
    guard let scope = session.scope, scope.rest.take() != nil else { return }
    scope.run = nil
    finish(scope)
  }
}
