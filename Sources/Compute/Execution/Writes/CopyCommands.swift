import EventLoop
import Metadata
import SQLPlan
import SQLTree
import SQLTypes
import SessionModel

/// COPY.
@LoopActor
struct CopyCommands {
  let session: ComputeSession

  func run(
    _ statement: CopyStatement, _ command: PreparedCommand, _ scope: StatementScope, endsTransaction: Bool
  ) async throws(SQLError) -> StatementResult {
    switch statement.endpoint {
    case .client: break
    case .file, .program:
      throw SQLError(
        .featureNotSupported, "COPY with a file or program of the server is not supported",
        hint: "Use COPY … FROM STDIN or TO STDOUT; psql's \\copy does.")
    }
    let options = try CopyOptions(copyOptions(statement.options, text: command.text), isFrom: statement.isFrom)
    return statement.isFrom
      ? try await copyIn(statement, options, text: command.text, scope, endsTransaction: endsTransaction)
      : try await copyOut(statement, options, command, scope)
  }

  /// Converts the options of the syntax tree.
  private func copyOptions(_ options: [DefinitionOption], text: String) -> [CopyOptions.Option] {
    options.map { option in
      let argument: CopyOptions.Argument
      switch option.value {
      case .none: argument = .absent
      case .string(let text), .decimal(let text): argument = .text(text)
      case .integer(let number): argument = .text(String(number))
      case .boolean(let flag): argument = .text(flag ? "true" : "false")
      case .name(let names): argument = .text(names.joined(separator: "."))
      case .names(let names): argument = .list(names)
      case .star: argument = .star
      }
      return CopyOptions.Option(
        name: option.name, argument: argument,
        position: text.characterPosition(of: option.location))
    }
  }

  // MARK: TO STDOUT

  private func copyOut(
    _ statement: CopyStatement, _ options: CopyOptions, _ command: PreparedCommand, _ scope: StatementScope
  ) async throws(SQLError) -> StatementResult {
    let query: Statement
    switch statement.source {
    case .query(let inner): query = inner
    case .table(let name, let columns):
      var columns = columns
      if columns.isEmpty, case .table(let table) = try session.catalog.relation(name),
        table.columns.contains(where: \.isGenerated)
      {
        columns = table.columns.filter { !$0.isGenerated }.map(\.name)
      }
      let targets =
        columns.isEmpty
        ? [SelectTarget(expression: .column([], isStar: true, location: -1))]
        : columns.map { SelectTarget(expression: .column([$0], isStar: false, location: -1)) }
      if case .table(let table) = try session.catalog.relation(name), table.partitioning != nil {
        throw SQLError(
          .wrongObjectType, "cannot copy from partitioned table \"\(table.name)\"",
          hint: "Try the COPY (SELECT ...) TO variant.")
      }
      var core = SelectCore(targets: targets)
      var own = name
      own.includesDescendants = false
      core.from = [.table(own, alias: nil)]
      query = .select(SelectStatement(body: .select(core)))
    }
    let analyzed = try await session.plans.plan(query, text: command.text, declaredTypes: [])
    try session.admit(analyzed.dependencies)
    let columns = analyzed.columns.map(\.resultColumn)
    let source: any BatchSource
    switch analyzed.plan {
    case .query(let plan):
      source = try await session.withReplanning(scope) { () throws(AttemptFailure) in
        try await session.queries.open(plan, of: analyzed, [], scope, isReadAtOnce: true)
      }
    case .write(let plan):
      guard !columns.isEmpty else {
        throw SQLError(.featureNotSupported, "COPY query must have a RETURNING clause")
      }
      let outcome = try await session.withReplanning(scope) { () throws(AttemptFailure) in
        try await session.writes.write(analyzed, plan, [], scope, mayCommit: false)
      }
      source = try await outcome.result() ?? StaticSource(RowBatch(columnCount: columns.count))
    }
    return .copyOut(session.rows(columns, source, scope) { .copied(rows: $0) }, options)
  }

  // MARK: FROM STDIN

  private func copyIn(
    _ statement: CopyStatement, _ options: CopyOptions, text: String, _ scope: StatementScope, endsTransaction: Bool
  ) async throws(SQLError) -> StatementResult {
    guard case .table(var name, let names) = statement.source else {
      throw SQLError(.syntaxError, "COPY FROM needs a table")
    }
    try session.transactions.checkWritable("COPY FROM")
    switch try session.catalog.relation(name, text: text) {
    case .table(let table):
      if let root = hashRoot(restoring: table, columns: names) {
        name = RelationName(schema: session.image.schemas[root.schemaID]?.name, name: root.name)
      }
    case .view(let view) where session.image.triggers(of: view.id).contains(where: { $0.rule == nil }): break
    case .view(let view): throw SQLError(.wrongObjectType, "cannot copy to view \"\(view.name)\"")
    case .sequence(let sequence): throw SQLError(.wrongObjectType, "cannot copy to sequence \"\(sequence.name)\"")
    case .index(let index): throw SQLError(.wrongObjectType, "cannot copy to index \"\(index.name)\"")
    }
    let (plan, columns, dependencies) = try await session.lockCommands.planning { () throws(SQLError) in
      try session.planner().planCopyFrom(name, columns: names, text: text)
    } dependencies: {
      $0.2
    }
    try session.admit(dependencies)
    if !session.temporary.onCommit.isEmpty { session.temporary.writes(dependencies.tables.keys) }
    let source: InsertPlan.Source? =
      if case .insert(let insert) = plan {
        insert.source
      } else if case .rowwise(let rowwise) = plan, case .rows(let source, _) = rowwise.source { source } else { nil }
    guard case .rows(let slots)? = source else {
      throw SQLError(.internalError, "a plan of COPY without slots")
    }
    let condition = try statement.condition.map { (condition) throws(SQLError) in
      try session.planner().copyCondition(condition, of: name, text: text)
    }
    return .copyIn(
      TableCopySink(
        session: session, scope: scope, plan: plan, slots: slots, condition: condition, options: options,
        tableName: name.name,
        columns: columns.map { CopyColumn(name: $0.name, type: $0.type) }, endsTransaction: endsTransaction))
  }

  /// PostgreSQL's dumps fill each hash partition by its name, but its hash function is not ours. Returns the partitioned
  /// table to copy into instead. nil if this is no dump, or if defaults, triggers or privileges would make a difference.
  private func hashRoot(restoring partition: TableDefinition, columns: [String]) -> TableDefinition? {
    let image = session.image
    var chain = [partition]
    while let parent = chain.last?.partition.flatMap({ image.tables[$0.parentID] }) { chain.append(parent) }
    // pg_restore --jobs empties each partition in the transaction that fills it, which would delete rows of the others.
    let (committed, own) = (
      session.services.metadata.image.tablets(of: partition.id).first, image.tablets(of: partition.id).first
    )
    let isEmptied = committed.map { $0.id != own?.id || $0.generation != own?.generation } ?? false
    guard let top = chain.lastIndex(where: { $0.partitioning?.strategy == .hash }), top > 0, !isEmptied,
      !session.settings.flag("row_security"), columns.count == partition.columns.count(where: { !$0.isGenerated }),
      chain[...top].allSatisfy({
        (image.attachments[$0.id] ?? []).allSatisfy { $0.isStatistics || $0.membership != nil }
      }),
      image.privileges(of: session.roleID, on: chain[top].id).contains(.insert)
    else { return nil }
    return chain[top]
  }
}

/// Receives the rows of COPY FROM, completes and routes them, and sends them to the shards in batches within the
/// transaction.
@LoopActor
final class TableCopySink: CopySink {
  /// Maximum number of rows, and approximate size, of a batch.
  private static let batchRows = 4000
  private static let batchBytes = 512 << 10

  let options: CopyOptions
  let tableName: String
  let columns: [CopyColumn]
  private let session: ComputeSession
  private let scope: StatementScope
  private let plan: WritePlan
  /// The source of each value of a complete row.
  private let slots: [InsertSlot]
  /// WHERE, with a complete row as its parameters.
  private let condition: PlanParameter?
  /// Whether the client sends complete rows.
  private lazy var isComplete = slots.elementsEqual(columns.indices) { $0 == .source($1) }
  private let endsTransaction: Bool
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

  init(
    session: ComputeSession, scope: StatementScope, plan: WritePlan, slots: [InsertSlot], condition: PlanParameter?,
    options: CopyOptions,
    tableName: String, columns: [CopyColumn], endsTransaction: Bool
  ) {
    self.session = session
    self.scope = scope
    self.plan = plan
    self.slots = slots
    self.condition = condition
    self.options = options
    self.tableName = tableName
    self.columns = columns
    self.endsTransaction = endsTransaction
    outcome = WriteOutcome(columnCount: 0, checks: plan.checks)
  }

  func write(_ rows: RowBatch) async throws(SQLError) {
    for index in 0..<rows.rowCount {
      let values = Array(rows[index])
      pendingBytes += values.reduce(0) { $0 + $1.memoryBytes }
      pending.append(values)
      if pending.count >= Self.batchRows || pendingBytes >= Self.batchBytes { try await flush() }
    }
    // A large request leaves over several turns of the loop. Without them, the shard would wait until this batch is read.
    if sending != nil { await session.writes.nextTurn() }
  }

  func finish() async throws(SQLError) -> StatementOutcome {
    try await flush()
    try await reporting {
      try await awaitSending()
      try await begunRowwise()?.end()
    }
    if let keys = outcome.keys { try await session.foreignKeyChecks.check(keys, scope) }
    // Commits before the client is told that the rows are stored.
    if endsTransaction { try await session.commitImplicitTransaction() }
    let copied = StatementOutcome.copied(rows: rowwise?.outcome.affected ?? count)
    scope.run?.outcome = copied
    session.finish(scope)
    return copied
  }

  private func begunRowwise() async throws -> RowwiseWrite? {
    guard rowwise == nil, case .rowwise(let plan) = plan else { return rowwise }
    rowwise = RowwiseWrite(plan, [], columnCount: 0, session, scope)
    try await rowwise?.begin()
    return rowwise
  }

  func fail() {
    hasFailed = true
    scope.cancel()
    pending = []
    session.finish(scope)
  }

  private func flush() async throws(SQLError) {
    try scope.check()
    guard !pending.isEmpty else { return }
    let batch = pending
    pending = []
    pendingBytes = 0
    try await reporting {
      // Routing needs no answer, so it goes on while the shards write the last batch. That one's error comes first.
      var routed: [WriteFragment]?
      if case .insert(let plan) = plan, isComplete, condition == nil, plan.isPlain, plan.autoIncrement == nil {
        routed = try? await session.writes.routed(plan, batch, [])
      }
      try await awaitSending()
      var rows =
        isComplete
        ? batch
        : try await session.writes.completed(batch.map { values in slots.map { $0.parameter(values[...], []) } })
      if let condition {
        let tests = try await session.expressions.evaluate(rows.map(condition.bound))
        rows = zip(rows, tests).filter { $0.1 == .boolean(true) }.map(\.0)
      }
      try await begunRowwise()?.insert(rows)
      guard case .insert(let plan) = plan else { return }
      try await session.writes.lockMirror(plan, scope)
      let fragments = if let routed { routed } else { try await session.writes.routed(plan, rows, []) }
      count += rows.count
      sending = LoopActor.start { await self.send(fragments) }
      await session.writes.nextTurn()
    }
  }

  private func send(_ fragments: [WriteFragment]) async -> AttemptFailure? {
    guard !hasFailed else { return nil }
    // Moved out, because the keys must not be copied.
    var outcome = self.outcome
    self.outcome = WriteOutcome(columnCount: 0)
    do {
      try await session.writes.shards(scope).send(fragments, &outcome)
      try await session.writes.checkLarge(&outcome, scope)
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
    do {
      try await body()
    } catch let failure as AttemptFailure {
      switch failure {
      case .failed(let error): throw scope.failure ?? error
      case .replan, .snapshotLost:
        throw SQLError(
          .serializationFailure, "table \"\(tableName)\" moved while rows were copied", hint: "Repeat the COPY.")
      }
    } catch {
      throw scope.failure ?? (error as? SQLError) ?? SQLError(.internalError, "\(error)")
    }
  }
}
