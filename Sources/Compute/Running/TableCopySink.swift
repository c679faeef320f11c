import EventLoop
import PreparedStatements
import SQLAnalysis
import SQLTypes
import SessionCore
import SessionModel
import ShardClient
import WriteRequests
import Writes

/// Receives the rows of COPY FROM, completes and routes them, and sends them to the shards in batches within the
/// transaction.
@LoopActor
final class TableCopySink: CopySink {
  /// The approximate size at which a batch is sent.
  private static let batchBytes = 512 << 10

  let options: CopyOptions
  let tableName: String
  let columns: [CopyColumn]
  private let runner: StatementRunner
  private var session: SessionState { runner.session }
  private let scope: StatementScope
  private let plan: WritePlan
  /// The source of each value of a complete row.
  private let slots: [InsertSlot]
  /// WHERE, with a complete row as its parameters.
  private let condition: PlanParameter?
  /// Whether the client sends complete rows.
  private lazy var isComplete = slots.elementsEqual(columns.indices) { $0 == .source($1) }
  private lazy var batchRows =
    if case .rowwise(let rowwise) = plan, rowwise.isStepwise { 1 } else { session.services.batches.copiedRows }
  private let endsTransaction: Bool
  /// The error with which the first rows are answered, or the end.
  private let refusal: SQLError?
  /// From `TransactionControl.markStart`.
  private let start: Savepoint?
  private var pending: [[StoredValue]] = []
  /// Sends the last batch while the next one is read.
  private var sending: Task<AttemptFailure?, Never>?
  /// Begun with the first rows.
  private var rowwise: RowwiseWrite?
  private var hasFailed = false
  private var pendingBytes = 0
  private var count = 0
  /// Collects what foreign keys have to check.
  private var outcome: WriteOutcome
  private let end: StatementEnd

  init(
    runner: StatementRunner, scope: StatementScope, plan: WritePlan, slots: [InsertSlot], condition: PlanParameter?,
    options: CopyOptions,
    tableName: String, columns: [CopyColumn], endsTransaction: Bool, refusal: SQLError?, start: Savepoint?
  ) {
    (self.refusal, self.start) = (refusal, start)
    self.runner = runner
    self.scope = scope
    self.plan = plan
    self.slots = slots
    self.condition = condition
    self.options = options
    self.tableName = tableName
    self.columns = columns
    self.endsTransaction = endsTransaction
    (outcome, end) = (WriteOutcome(columnCount: 0, checks: plan.checks), StatementEnd(runner.writes, scope))
  }

  func write(_ rows: [[StoredValue]]) async throws(SQLError) {
    for values in rows {
      pendingBytes += values.reduce(0) { $0 + $1.memoryBytes }
      pending.append(values)
      if pending.count >= batchRows || pendingBytes >= Self.batchBytes { try await flush() }
    }
    // A large request leaves over several turns of the loop. Without them, the shard would wait until this batch is read.
    if sending != nil { await runner.writes.nextTurn() }
  }

  func checkBeforeMalformedRow(_ rows: [[StoredValue]]) async throws(SQLError) {
    do {
      try await write(rows)
      try await flush()
      try await reporting { try await awaitSending() }
    } catch {
      // PostgreSQL buffers rows, and checks their keys only later.
      guard [.uniqueViolation, .exclusionViolation, .foreignKeyViolation].contains(error.sqlState) else { throw error }
    }
  }

  func finish() async throws(SQLError) -> StatementOutcome {
    try await flush()
    try await reporting {
      try await awaitSending()
      try await begunRowwise()?.finish()
      if let keys = outcome.keys { end.add(keys) }
      try await end.run()
      runner.transactions.forgetStart(start, of: scope)
    }
    // Commits before the client is told that the rows are stored.
    if endsTransaction { try await runner.transactionCommands.commitImplicitTransaction() }
    let copied = StatementOutcome.copied(rows: rowwise?.outcome.affected ?? count)
    scope.run?.outcome = copied
    runner.finish(scope)
    return copied
  }

  private func begunRowwise() async throws -> RowwiseWrite? {
    guard rowwise == nil, case .rowwise(let plan) = plan else { return rowwise }
    rowwise = RowwiseWrite(plan, [], columnCount: 0, runner.writes, end)
    try await rowwise?.begin()
    return rowwise
  }

  func fail() {
    hasFailed = true
    scope.cancellation.cancel()
    pending = []
    runner.finish(scope)
  }

  private func flush() async throws(SQLError) {
    try scope.check()
    if let refusal { throw refusal }
    guard !pending.isEmpty else { return }
    let batch = pending
    pending.removeAll(keepingCapacity: true)
    pendingBytes = 0
    let unconfined = session.confineImport(to: plan.writes.first?.table)
    defer { if let unconfined { session.settings = unconfined } }
    try await reporting {
      // Routing needs no answer, so it goes on while the shards write the last batch. That one's error comes first.
      var routed: [WriteFragment]?
      if case .insert(let plan) = plan, isComplete, condition == nil, plan.isPlain {
        routed = try? await runner.writes.routed(plan, batch, [])
      }
      try await awaitSending()
      var rows =
        isComplete
        ? batch
        : try await runner.writes.completed(batch.map { values in slots.map { $0.parameter(values[...], []) } })
      if let condition {
        let tests = try await runner.expressions.evaluate(rows.map(condition.bound))
        rows = zip(rows, tests).filter { $0.1 == .boolean(true) }.map(\.0)
      }
      try await begunRowwise()?.insert(rows)
      guard case .insert(let plan) = plan else { return }
      if let automatic = plan.autoIncrement { try await runner.writes.number(&rows, automatic) }
      try await runner.writes.lockMirror(plan, scope)
      let fragments = if let routed { routed } else { try await runner.writes.routed(plan, rows, []) }
      count += rows.count
      sending = LoopActor.start { await self.send(fragments) }
      await runner.writes.nextTurn()
    }
  }

  private func send(_ fragments: [WriteFragment]) async -> AttemptFailure? {
    guard !hasFailed else { return nil }
    // Moved out, because the keys must not be copied.
    var outcome = self.outcome
    self.outcome = WriteOutcome(columnCount: 0)
    do {
      try await runner.writer.shards(scope).send(fragments, &outcome)
      try await runner.writes.checkLarge(&outcome, end)
    } catch {
      return error
    }
    self.outcome = outcome
    return nil
  }

  private func awaitSending() async throws {
    if let failure = await sending?.value { throw failure }
  }

  /// Words the body's errors for the client.
  private func reporting(_ body: () async throws -> Void) async throws(SQLError) {
    do { try await body() } catch {
      guard case .failed(let failure) = AttemptFailure(error) else {
        throw SQLError(
          .serializationFailure, "table \"\(tableName)\" moved while rows were copied", hint: "Repeat the COPY.")
      }
      throw scope.reason(for: failure)
    }
  }
}
