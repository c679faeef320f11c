import EventLoop
import FoundationEssentials
import Logging
import Metadata
import OperationsWire
import Planning
import PreparedStatements
import ProtocolOperations
import SQLTree
import SQLTypes
import SessionCore
import SessionModel

/// Counts a session's statements for the views of statistics, and logs the slow ones.
@LoopActor
package final class StatementLog {
  private static let slowLog = Logger(label: "statement")

  private let session: SessionState
  private let plans: StatementPlans
  private lazy var database = session.services.tallies.tally(ofDatabase: session.databaseID)
  private let countWrite: @LoopActor (StatementOutcome, ObjectID) -> Void

  package init(
    _ session: SessionState, _ plans: StatementPlans,
    countWrite: @escaping @LoopActor (StatementOutcome, ObjectID) -> Void
  ) {
    self.session = session
    self.plans = plans
    self.countWrite = countWrite
  }

  /// Counts a query or write for the estimates of splits.
  package func measure(_ command: PreparedCommand, calls: Int = 1, rows: Int = 0, milliseconds: Double = .infinity) {
    let known = command.workload.flatMap { $0.isForgotten ? nil : $0 }
    guard let tally = known ?? session.services.tallies.workload.tally(of: command, query: { session.activity.query })
    else {
      return
    }
    var firstWritten: ObjectID?
    if let table = tally.writtenTable, let transaction = session.transaction {
      firstWritten = transaction.firstWritten
      transaction.firstWritten = firstWritten ?? table
    }
    tally.add(calls: calls, rows: rows, milliseconds: milliseconds, after: firstWritten)
  }

  func ended(_ run: StatementRun, _ scope: StatementScope) {
    session.activity.changed = run.start + run.elapsedMicroseconds
    let waited = exchange(&run.command.lockWaitMilliseconds, with: 0)
    let milliseconds = Double(session.activity.changed - run.start) / 1000 + waited
    if milliseconds >= session.statementSettings.slowMilliseconds { logSlow(run, milliseconds) }
    if milliseconds >= OlderConsoleStatements.slowMilliseconds { keepSlow(run, milliseconds) }
    if !session.isInBlock { countTransaction(endingWith: run.outcome) }
    guard let outcome = run.outcome else {
      guard let tally = session.countFailure(of: run.command, milliseconds: milliseconds) else { return }
      tally.addCost(of: scope.cancellation)
      if tally.needsPlan { tally.keep(plan: shortPlan(run)) }
      return
    }
    let (command, tallies) = (run.command, session.services.tallies)
    let tally = tally(of: command)
    tally.addCost(of: scope.cancellation)
    measure(command, calls: run.calls, rows: outcome.rowCount, milliseconds: milliseconds / Double(run.calls))
    for _ in 0..<run.calls {
      tally.add(milliseconds: milliseconds / Double(run.calls), rows: outcome.rowCount / run.calls)
    }
    if tally.needsPlan { tally.keep(plan: shortPlan(run)) }
    guard let id = tally.table, case let table = id.rawValue else { return }
    countWrite(outcome, id)
    switch outcome {
    case .updated(let rows), .merged(let rows): tallies.tables[table, default: .init()].updated += UInt64(rows)
    case .deleted(let rows): tallies.tables[table, default: .init()].deleted += UInt64(rows)
    default: tallies.tables[table, default: .init()].inserted += UInt64(outcome.rowCount)
    }
  }

  private func countTransaction(endingWith outcome: StatementOutcome?) {
    switch outcome {
    case nil, .command("ROLLBACK"): database.figures.rollbacks += 1
    default: database.figures.commits += 1
    }
  }

  private func writtenTable(_ tree: Statement?) -> ObjectID? {
    tree?.writtenRelation.flatMap { try? session.catalog.table($0).id }
  }

  private func planText(_ run: StatementRun) -> String? {
    plans.valid(run.command).map {
      session.planner().explain($0, parameters: run.command.literals ?? run.parameters).lines.joined(separator: "\n")
    }
  }

  private func tally(of command: PreparedCommand) -> StatementTallies.Tally {
    if let parts = session.activity.parts {
      parts.table = writtenTable(command.tree)
      return parts
    }
    if let known = command.tally, !known.isForgotten, known.figures.user == session.user { return known }
    let tally = session.services.tallies.tally(
      command.talliedText, user: session.user, database: session.database, shape: { session.dialect.shape(of: $0) },
      table: { writtenTable(command.tree) })
    command.tally = tally
    return tally
  }

  private func keepSlow(_ run: StatementRun, _ milliseconds: Double) {
    session.services.tallies.forOlderConsoles.add {
      .with {
        ($0.user, $0.database, $0.query) = (session.user, session.database, run.command.shown(run.command.text))
        ($0.start, $0.milliseconds, $0.plan) = (run.start, milliseconds, String((shortPlan(run) ?? "").prefix(8192)))
      }
    }
  }

  private func shortPlan(_ run: StatementRun) -> String? {
    // The plan of a long statement would be long too.
    run.command.text.utf8.count < 8192 && run.parameters.count < 100 ? planText(run) : nil
  }

  private func logSlow(_ run: StatementRun, _ milliseconds: Double) {
    var fields: Logger.Metadata = [
      "user": "\(session.user)", "database": "\(session.database)", "pid": "\(session.client?.processID ?? 0)",
    ]
    if milliseconds >= session.statementSettings.explainMilliseconds, let plan = planText(run) {
      fields["plan"] = "\(plan)"
    }
    Self.slowLog.notice(
      "duration: \(milliseconds) ms  statement: \(run.command.shown(run.command.text))", metadata: fields)
  }
}

extension SessionActivity {
  /// The client's statement as in `pg_stat_statements`.
  @LoopActor fileprivate var query: String {
    StatementTallies.trimmed(command.map { $0.shown($0.sharedText ?? $0.text) } ?? "")
  }
}

extension StatementOutcome {
  package var rowCount: Int {
    switch self {
    case .selected(let rows), .inserted(let rows, _), .updated(let rows), .deleted(let rows), .merged(let rows),
      .copied(let rows):
      rows
    case .command: 0
    }
  }
}
