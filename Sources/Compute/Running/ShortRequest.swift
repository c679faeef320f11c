import EventLoop
import Metadata
import PreparedStatements
import Queries
import SQLAnalysis
import SQLTree
import SQLTypes
import SessionCore
import SessionModel
import ShardClient
import WriteRequests
import Writes

/// The only request of a statement on the `ShortPath`, while its answers are awaited.
@LoopActor
protocol ShortRequest: AnyObject, Sendable {
  typealias Then = @LoopActor (ShortAnswer) -> Void
  typealias Waiter = (watched: Int?, then: Then)

  var runner: StatementRunner { get }
  var reader: ShardReader { get }
  var scope: StatementScope { get }
  /// Kept here, because a closure that captures only the request needs no allocation.
  var waiter: Waiter? { get set }

  /// The result; nil if `rest` must find it.
  func usual(_ answers: Result<[ShardAnswer], ShardFailure>?) -> ShortAnswer?
  func rest() async throws(AttemptFailure) -> StatementResult
}

extension ShortRequest {
  var session: SessionState { runner.session }

  /// nil: `then` gets the answer later.
  @inline(__always) func wait(forLocks: Bool, then: @escaping Then) -> ShortAnswer? {
    let watched =
      forLocks ? session.watchForDeadlocks(reader.request.transactionID, scope) : nil
    waiter = (watched, then)
    let isSent = reader.whenAnswered { [self] answers in
      guard let (watched, then) = waiter.take() else { return }
      if let watched { session.services.deadlocks.end(watched) }
      guard !session.isClosed else { return runner.finish(scope) }
      guard let answer = usual(answers) else {
        scope.rest = rest
        return then(.unfinished)
      }
      reader.takeAnswers()
      if case .done(let outcome, _) = answer { scope.run?.outcome = outcome }
      runner.finish(scope)
      then(answer)
    }
    guard !isSent else { return nil }
    waiter = nil
    if let watched { session.services.deadlocks.end(watched) }
    scope.rest = rest
    return .unfinished
  }
}

/// A `QueryExecution` that many reads share, because it is large.
@LoopActor
final class ShortQueries {
  var execution: QueryExecution

  init(_ execution: QueryExecution) { self.execution = execution }
}

@LoopActor
final class ShortRead: ShortRequest {
  let runner: StatementRunner
  let queries: ShortQueries
  let reader: ShardReader
  let scope: StatementScope
  var waiter: Waiter?
  private let analyzed: AnalyzedStatement
  private let columns: [ResultColumn]
  /// With those that the client does not see.
  private let columnCount: Int

  init(
    _ reader: ShardReader, of analyzed: AnalyzedStatement, _ columns: [ResultColumn], columnCount: Int,
    _ queries: ShortQueries, _ scope: StatementScope, _ runner: StatementRunner
  ) {
    (self.reader, self.analyzed, self.columns) = (reader, analyzed, columns)
    (self.columnCount, self.queries, self.scope, self.runner) = (columnCount, queries, scope, runner)
  }

  func usual(_ answers: Result<[ShardAnswer], ShardFailure>?) -> ShortAnswer? {
    if let reason = scope.cancellation.failure {
      reader.close()
      return .failed(reason)
    }
    if case .failure(.statement(let error, let violation))? = answers, reader.request.transactionID.isEmpty {
      return .failed(reader.sqlError(.statement(error, violation)))
    }
    guard case .success(let answers)? = answers, let rows = rows(of: answers) else { return nil }
    session.transaction?.used(reader.request.fragments)
    return .done(.selected(rows: rows.rowCount), (columns, rows))
  }

  func rest() async throws(AttemptFailure) -> StatementResult {
    // By itself it has had no transaction to keep its table locks.
    if runner.lockCommands.admits(analyzed.dependencies) { runner.lockCommands.hold(analyzed.dependencies) }
    let source = try await queries.execution.resume(
      reader, columnCount: columnCount, visibleColumns: columns.count, scope)
    return .rows(runner.rows(columns, source, scope) { .selected(rows: $0) })
  }

  private func rows(of answers: [ShardAnswer]) -> RowBatch? {
    var all = RowBatch(columnCount: columns.count)
    for case .rows(let fragment, let rowCount, let values) in answers {
      let encoded = ShardReader.Rows(fragment: fragment, rowCount: rowCount, values: values)
      guard let batch = try? encoded.batch(columnCount: columnCount) else { return nil }
      if all.rowCount == 0, columns.count == columnCount {
        all = batch
      } else {
        for row in 0..<batch.rowCount { all.append(batch[row].prefix(columns.count)) }
      }
    }
    return all
  }
}

@LoopActor
final class ShortWrite: ShortRequest {
  let runner: StatementRunner
  let reader: ShardReader
  let scope: StatementScope
  var waiter: Waiter?
  private let write: SingleRequest
  private let analyzed: AnalyzedStatement
  private let columns: [ResultColumn]
  private let transaction: SessionTransaction

  init(
    _ reader: ShardReader, _ write: SingleRequest, of analyzed: AnalyzedStatement, _ columns: [ResultColumn],
    in transaction: SessionTransaction, _ scope: StatementScope, _ runner: StatementRunner
  ) {
    (self.reader, self.write, self.analyzed, self.scope) = (reader, write, analyzed, scope)
    (self.columns, self.transaction, self.runner) = (columns, transaction, runner)
  }

  func usual(_ answers: Result<[ShardAnswer], ShardFailure>?) -> ShortAnswer? {
    let commits = reader.request.commits
    guard case .success(let answers)? = answers,
      commits ? answers.last == .committed : scope.cancellation.failure == nil,
      let outcome = outcome(of: answers)
    else { return nil }
    if commits { session.commitProgress = .confirmed } else { transaction.used(write.chunk.fragments) }
    runner.writes.skippedRows = write.offered - outcome.affected
    return .done(
      analyzed.outcome(rows: outcome.affected, firstID: session.sequences.firstOfStatement),
      outcome.rows.map { (columns, $0) })
  }

  private func outcome(of answers: [ShardAnswer]) -> (affected: Int, rows: RowBatch?)? {
    // A shared chunk has one write, which only lookups follow.
    if write.chunk.parameters != nil, analyzed.columns.isEmpty {
      var (affected, lookedUp) = (0, 0)
      for case .done(let place, let count) in answers { if place == 0 { affected += count } else { lookedUp += count } }
      return lookedUp == write.lookups ?? 0 ? (affected, nil) : nil
    }
    var outcome = WriteOutcome(columnCount: analyzed.columns.count, checks: write.checks)
    outcome.lookups = write.lookups
    guard (try? answers.forEach { try outcome.add($0, to: write.chunk) }) != nil, outcome.lookedUp == write.lookups ?? 0
    else { return nil }
    return (outcome.affected, outcome.rows)
  }

  func rest() async throws(AttemptFailure) -> StatementResult {
    var outcome = WriteOutcome(returning: analyzed.columns.count, checks: write.checks, session)
    (outcome.offered, outcome.lookups) = (write.offered, write.lookups)
    try await runner.writer.shards(scope).finish(reader, write.chunk, isFirst: true, &outcome)
    transaction.used(write.chunk.fragments)
    if let keys = write.keys { outcome.keys = keys() }
    let end = StatementEnd(runner.writes, scope)
    runner.writes.finish(outcome, before: end)
    try await failingAsync(end.run)
    let rows = try await failingAsync(outcome.result)
    return runner.result(of: .init(analyzed: analyzed, rows: rows, affected: outcome.affected), scope)
  }
}

/// The COMMIT of a block that has written one shard. If the answer is not the usual one, the general path asks that shard again.
@LoopActor
final class ShortCommit: ShortRequest {
  let runner: StatementRunner
  let reader: ShardReader
  let scope: StatementScope
  var waiter: Waiter?
  private let statement: TransactionStatement
  private let block: SessionTransaction
  private var refusal: SQLError?

  init(
    _ statement: TransactionStatement, of block: SessionTransaction, on shard: ShardID, _ scope: StatementScope,
    _ runner: StatementRunner
  ) {
    (self.statement, self.block, self.runner, self.scope) = (statement, block, runner, scope)
    let session = runner.session
    session.commitProgress = .sent
    let request = ShardRequest(
      shardID: shard, metadataIndex: 0, transactionID: block.id, isContinuation: true, fragments: [], commits: true,
      session: session.shardSession)
    request.sender = session.epoch
    reader = ShardReader(
      request, shards: session.services.shards, scope: scope.cancellation,
      errors: session.catalogFacts.errors)
  }

  func usual(_ answers: Result<[ShardAnswer], ShardFailure>?) -> ShortAnswer? {
    if case .failure(.statement(let error, _))? = answers { refusal = error }
    guard case .success([.committed])? = answers else { return nil }
    runner.transactionCommands.release(block, after: .onePhase(reader.request.shardID))
    return .done(.command("COMMIT"), nil)
  }

  func rest() async throws(AttemptFailure) -> StatementResult {
    block.commitRequest = reader
    do throws(SQLError) { return .done(.command(try await runner.transactionCommands.run(statement))) } catch {
      // A shard that has refused no longer knows the transaction.
      throw .failed(error.sqlState == .serializationFailure ? refusal ?? error : error)
    }
  }
}
