import EventLoop
import Metadata
import SQLPlan
import SQLTypes
import SessionModel

/// Runs a write that a driver or a routine repeats, with one request to each shard. Each run writes at most one row, so
/// if all together have written as many rows, each has written one. In any other case they are undone, and run one by one: then
/// counts and errors belong to the right statement.
@LoopActor
struct PipelinedWrites {
  let session: ComputeSession
  let analyzed: AnalyzedStatement
  let plan: WritePlan

  /// nil if the order of the runs could matter, apart from that within a tablet.
  init?(_ statement: any ParsedStatement, _ session: ComputeSession) {
    guard let command = statement as? PreparedCommand, command.kind != .select, command.literals == nil,
      session.statementSettings.replicaReading == nil, !session.hasOwnCatalog, session.transaction?.hasFailed != true,
      let analyzed = session.plans.valid(command), case .write(let plan) = analyzed.plan,
      analyzed.isSimple
    else { return nil }
    switch plan {
    case .rowwise: return nil
    case .modify(let modify):
      // On several shards, rows would be locked in another order than the client has chosen.
      guard modify.isKeyed, modify.checks == nil, modify.reinsertion == nil, modify.relation.tablets.count == 1,
        modify.relation.tablets[0].copies.isEmpty
      else { return nil }
    case .insert(let insert):
      let tablets = insert.router.tree.leaves
      guard case .values(let rows) = insert.source, rows.count == 1, insert.autoIncrement == nil,
        insert.guardedKeys.isEmpty,
        tablets.allSatisfy(\.copies.isEmpty), tablets.count == 1 || insert.isPlain && analyzed.columns.isEmpty,
        insert.checks.map({ insert.isPlain && !Self.refersToItself($0, session.image) }) ?? true
      else { return nil }
    }
    (self.session, self.analyzed, self.plan) = (session, analyzed, plan)
  }

  /// Then a row could refer to a later one.
  private static func refersToItself(_ checks: ReferenceChecks, _ image: Image) -> Bool {
    let own = Set(image.family(of: checks.tableID).map(\.id))
    return checks.referencing.contains {
      !own.isDisjoint(with: image.family(of: $0.reference.key.referencedTableID).map(\.id))
    }
  }

  /// Whether it returns no rows, and takes values of sequences a second time only after an error.
  var suitsRoutines: Bool {
    guard analyzed.columns.isEmpty else { return false }
    if case .insert(let insert) = plan, insert.isPlain { return true }
    return analyzed.dependencies.advancedSequences.isEmpty
  }

  /// nil: they have been undone.
  func run(_ runs: [[StoredValue]], _ scope: StatementScope) async throws(SQLError) -> WriteOutcome? {
    session.transactions.beginStatement(isLast: false)
    guard let transaction = session.transaction else { return nil }
    let (start, savepoint) = (AttemptStart(session), session.transactions.setHiddenSavepoint(in: transaction))
    var outcome: WriteOutcome?
    do { outcome = try await write(runs, scope) } catch {
      try scope.check()
      // Such errors are not about a statement's values, or would come only after another wait.
      if case .failed(let error) = error, ["08", "40", "55", "57"].contains(where: error.sqlState.rawValue.hasPrefix) {
        throw error
      }
    }
    if outcome?.affected != runs.count {
      outcome = nil
      _ = try await session.transactions.rollBack(toSavepoint: savepoint)
      try await start.restore()
    }
    _ = try session.transactions.releaseSavepoint(savepoint)
    return outcome
  }

  private func write(_ runs: [[StoredValue]], _ scope: StatementScope) async throws(AttemptFailure) -> WriteOutcome {
    try await session.transactions.takeSnapshot(scope)
    let fragments = try await failingAsync { () throws(SQLError) in
      try session.admission.admit(analyzed, scope)
      var merged: [WriteFragment] = []
      for parameters in runs {
        for new in try await self.fragments(parameters) {
          let last = merged.lastIndex { $0.fragment.tablets.first == new.fragment.tablets.first }
          if let last, merged[last].fragment.sql == new.fragment.sql {
            merged[last].rows += new.rows
          } else {
            merged.append(new)
          }
        }
      }
      return merged
    }
    var outcome = WriteOutcome(columnCount: analyzed.columns.count, checks: plan.checks)
    try await session.writes.shards(scope).send(fragments, &outcome)
    outcome.offered = outcome.affected
    let end = StatementEnd(session, scope)
    session.writes.finish(outcome, before: end)
    try await failingAsync(end.run)
    return outcome
  }

  private func fragments(_ parameters: [StoredValue]) async throws(SQLError) -> [WriteFragment] {
    switch plan {
    case .insert(let insert):
      guard case .values(let rows) = insert.source else { return [] }
      let values = try await session.expressions.evaluate(rows[0].map { $0.bound(parameters) })
      return try await session.writes.routed(insert, [values], parameters)
    case .modify(let modify):
      guard let fragment = modify.bind(parameters).first else { return [] }
      return [WriteFragment(fragment: fragment, rows: [try await session.expressions.evaluate(fragment.parameters)])]
    case .rowwise: return []
    }
  }
}

extension ComputeSession {
  package func runsTogether(_ statement: any ParsedStatement) -> Bool { PipelinedWrites(statement, self) != nil }

  package func executeTogether(_ statement: any ParsedStatement, runs: [[StoredValue]]) async throws(SQLError)
    -> [ShortAnswer]?
  {
    if !isServed { try await awaitEpoch() }
    guard let command = statement as? PreparedCommand, let writes = PipelinedWrites(command, self) else { return nil }
    try admitStatement()
    transactions.beginImplicitly()
    let scope = newScope()
    self.scope = scope
    began(command, runs[0], scope)
    defer { finish(scope) }
    do throws(SQLError) {
      guard let written = try await writes.run(runs, scope) else {
        scope.run = nil
        return nil
      }
      scope.run?.calls = runs.count
      scope.run?.outcome = writes.analyzed.outcome(rows: runs.count, firstID: nil)
      let outcome = writes.analyzed.outcome(rows: 1, firstID: nil)
      return runs.indices.map { run in .done(outcome, written.rows.map { (command.columns ?? [], $0.slice(run, 1)) }) }
    } catch {
      throw scope.reason(for: error)
    }
  }
}
