import EventLoop
import Metadata
import PreparedStatements
import SQLAnalysis
import SQLTree
import SQLTypes
import SessionCore
import SessionModel
import ShardClient
import WriteRequests
import Writes

/// Runs a write that a driver or a routine repeats, with one request to each shard. Each run writes at most one row, so
/// if all together have written as many rows, each has written one. In any other case they are undone, and run one by one: then
/// counts and errors belong to the right statement.
@LoopActor
package struct PipelinedWrites {
  let runner: StatementRunner
  package var session: SessionState { runner.session }
  private let command: PreparedCommand
  package let analyzed: AnalyzedStatement
  package let plan: WritePlan

  /// nil if the runs must go one by one.
  package init?(_ statement: any ParsedStatement, _ runner: StatementRunner) {
    guard let command = statement as? PreparedCommand, command.kind != .select, command.literals == nil,
      runner.session.transaction?.hasFailed != true, let analyzed = runner.plans.shared(command),
      case .write(let plan) = analyzed.plan,
      analyzed.canBeBatched(in: runner.session.image),
      // Values cannot be given back across the end of a cycle.
      !analyzed.dependencies.advancedSequences.contains(where: { runner.session.image.sequences[$0]?.isCycle == true })
    else { return nil }
    (self.runner, self.command, self.analyzed, self.plan) = (runner, command, analyzed, plan)
  }

  /// Whether it returns no rows, and takes values of sequences a second time only after an error.
  package var suitsRoutines: Bool {
    guard analyzed.columns.isEmpty else { return false }
    if case .insert(let insert) = plan, insert.isPlain { return true }
    return analyzed.dependencies.advancedSequences.isEmpty
  }

  /// Runs an INSERT with ON CONFLICT DO NOTHING in place of one whose duplicates are ignored. False: nothing was written.
  package func skipDuplicates(_ runs: [[StoredValue]], _ scope: StatementScope) async throws(SQLError) -> Bool {
    // Under a snapshot, ON CONFLICT fails at a row that the transaction does not see. And it does not undo what the values have done.
    let image = session.image
    guard session.transaction?.isRepeatableRead == false, let tree = command.tree,
      RoutineEffects(tree).onSession.isDisjoint(with: .changes),
      analyzed.dependencies.called.allSatisfy({ image.functions[$0]?.volatility != .volatile })
    else { return false }
    return try await run(runs, needsAllRows: false, scope) != nil
  }

  /// nil: they have been undone.
  package func run(_ runs: [[StoredValue]], needsAllRows: Bool = true, _ scope: StatementScope) async throws(SQLError)
    -> WriteOutcome?
  {
    runner.transactions.beginStatement(isLast: false)
    guard session.transaction != nil else { return nil }
    do {
      return try await runner.transactions.attempt(.givenBack) { () -> WriteOutcome? in
        do throws(AttemptFailure) {
          let outcome = try await write(runs, scope)
          return outcome.affected == runs.count || !needsAllRows ? outcome : nil
        } catch {
          try scope.check()
          // One by one, such an error would come only after another wait.
          guard case .failed(let error) = error, error.isCausedByOthers,
            !(error.isAboutMovedRow && analyzed.followsMovedRows(in: session.image))
          else { return nil }
          throw error
        }
      }.value
    } catch { throw error.sqlError }
  }

  /// Runs them and the query in one request, and returns the query's rows. nil: nothing has happened.
  ///
  /// The writes do not wait for locks, because the query would then have to see all that was committed meanwhile.
  package func run(_ runs: [[StoredValue]], before query: FollowingQuery, _ scope: StatementScope)
    async throws(SQLError) -> StatementResult?
  {
    guard plan.checks == nil else { return nil }
    runner.transactions.beginStatement(isLast: false)
    let written: WriteOutcome?
    do {
      written = try await runner.transactions.attempt(.givenBack) { () -> WriteOutcome? in
        var outcome = WriteOutcome(returning: query.columnCount, session)
        do throws(AttemptFailure) {
          let writes = try await merged(runs, scope)
          guard query.canFollow(writes) else { return nil }
          try failing { () throws(SQLError) in try runner.admission.admit(query.analyzed, of: query.command, scope) }
          try await runner.writer.withoutWaiting { () throws(AttemptFailure) in
            try await runner.writer.shards(scope).send(writes + [query.fragment], &outcome)
          }
          return runs.count == 1 || outcome.affected == runs.count ? outcome : nil
        } catch {
          try scope.check()
          return nil
        }
      }.value
    } catch { throw error.sqlError }
    guard let rows = try await written?.result() else { return nil }
    runner.log.measure(query.command)
    return runner.result(of: .init(analyzed: query.analyzed, rows: rows, affected: 0), scope)
  }

  /// Admits the write, and joins the runs that go to the same tablet.
  private func merged(_ runs: [[StoredValue]], _ scope: StatementScope) async throws(AttemptFailure) -> [WriteFragment]
  {
    try await runner.transactions.takeSnapshot(scope)
    return try await failingAsync { () throws(SQLError) in
      try runner.admission.admit(analyzed, of: command, scope)
      var merged: [WriteFragment] = []
      let firstNumber = streamsNeedOrder ? session.transaction?.takeChangeNumbers(runs.count) : nil
      for (position, parameters) in runs.enumerated() {
        let fragments = try await self.fragments(parameters)
        // A stream could not tell which runs have found their rows in which tablet.
        if firstNumber != nil, fragments.count(where: { !$0.fragment.isCopy }) > 1 { return [WriteFragment]() }
        for var new in fragments {
          if let firstNumber {
            (new.streamRole, new.streamNumbers) = (.statements, new.rows.map { _ in firstNumber + UInt64(position) })
          }
          if !new.positions.isEmpty { new.positions = [position] }
          let last = merged.lastIndex { $0.fragment.tablets.first == new.fragment.tablets.first }
          if let last, merged[last].fragment.sql == new.fragment.sql {
            merged[last].rows += new.rows
            merged[last].positions += new.positions
            merged[last].streamNumbers += new.streamNumbers
          } else {
            merged.append(new)
          }
        }
      }
      return merged
    }
  }

  private func write(_ runs: [[StoredValue]], _ scope: StatementScope) async throws(AttemptFailure) -> WriteOutcome {
    let fragments = try await merged(runs, scope)
    var outcome = WriteOutcome(columnCount: analyzed.columns.count, checks: plan.checks)
    try await runner.writer.shards(scope).send(fragments, &outcome)
    outcome.offered = outcome.affected
    let end = StatementEnd(runner.writes, scope)
    runner.writes.finish(outcome, before: end)
    try await failingAsync(end.run)
    return outcome
  }

  /// Whether the runs may write several tablets of a published table.
  private var streamsNeedOrder: Bool {
    let (image, publications) = (session.image, Publications(of: session.databaseID, session.image))
    guard !publications.all.isEmpty else { return false }
    let leaves = plan.writes.flatMap { image.leaves(of: $0.table) }.map(\.id)
    return (Set(leaves).count > 1 || leaves.contains { image.isSplit($0) })
      && leaves.contains(where: publications.include)
  }

  private func fragments(_ parameters: [StoredValue]) async throws(SQLError) -> [WriteFragment] {
    switch plan {
    case .insert(let insert):
      guard case .values(let rows) = insert.source else { return [] }
      let values = try await runner.expressions.evaluate(rows[0].map { $0.bound(parameters) })
      return try await runner.writes.routed(insert, [values], parameters)
    case .modify(var modify):
      if !modify.sessionExpressions.isEmpty { modify = await runner.writes.knowingSession(modify, parameters) }
      return try await runner.writes.fragments(modify.bind(parameters))
    case .rowwise: return []
    }
  }
}

extension StatementRunner {

  package func executeTogether(_ statement: any ParsedStatement, runs: [[StoredValue]]) async throws(SQLError)
    -> [ShortAnswer]?
  {
    guard session.isReady, let command = statement as? PreparedCommand, let writes = PipelinedWrites(command, self)
    else { return nil }
    try session.admitStatement()
    transactions.beginImplicitly()
    let scope = session.begin(command, runs[0])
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
