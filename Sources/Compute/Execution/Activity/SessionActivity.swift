import EventLoop
import FoundationEssentials
import Logging
import Metadata
import OperationsWire
import PreparedStatements
import ProtocolOperations
import SQLPlan
import SQLTree
import SQLTypes
import SessionModel
import Settings
import TableLocking

/// What a session does or did last. Times are microseconds since 1970.
package struct SessionActivity {
  var start: Int64 = 0
  var command: PreparedCommand?
  var changed: Int64 = 0
  /// A write that commits at once has a name of its own on the shard.
  var lastName: [UInt8]?
}

/// A client's statement while it runs.
struct StatementRun {
  var command: PreparedCommand
  var parameters: [StoredValue]
  var start: Int64
  /// How many runs of a pipeline it stands for.
  var calls = 1
  /// Set when it has succeeded.
  var outcome: StatementOutcome?
}

extension ComputeSession {
  private static let slowLog = Logger(label: "statement")

  func began(_ command: PreparedCommand, _ parameters: [StoredValue], _ scope: StatementScope) {
    (activity.command, activity.changed) = (command, statementMicroseconds + postgresEpochMicroseconds)
    scope.run = StatementRun(command: command, parameters: parameters, start: activity.changed)
  }

  /// Shows others a statement that waits for a table lock before it has a plan.
  func waitsToPlan(_ command: PreparedCommand) {
    statementMicroseconds = services.now
    (activity.command, activity.changed) = (command, services.clock())
  }

  func ended(_ run: StatementRun) {
    activity.changed = services.clock()
    let milliseconds = Double(max(0, activity.changed - run.start)) / 1000
    if milliseconds >= statementSettings.slowMilliseconds { logSlow(run, milliseconds) }
    if milliseconds >= StatementTallies.slowMilliseconds { keepSlow(run, milliseconds) }
    if !isInBlock { countTransaction(endingWith: run.outcome) }
    guard let outcome = run.outcome else { return }
    let (command, tallies) = (run.command, services.tallies)
    let tally =
      command.tally.flatMap { $0.isForgotten || $0.figures.user != user ? nil : $0 }
      ?? tallies.tally(command.shown(command.sharedText ?? command.text), user: user, database: database) {
        writtenTable(command.tree)
      }
    command.tally = tally
    for _ in 0..<run.calls {
      tally.add(milliseconds: milliseconds / Double(run.calls), rows: outcome.rowCount / run.calls)
    }
    guard let id = tally.table, case let table = id.rawValue else { return }
    services.maintenance.count(outcome, in: id)
    switch outcome {
    case .updated(let rows), .merged(let rows): tallies.tables[table, default: .init()].updated += UInt64(rows)
    case .deleted(let rows): tallies.tables[table, default: .init()].deleted += UInt64(rows)
    default: tallies.tables[table, default: .init()].inserted += UInt64(outcome.rowCount)
    }
  }

  private func countTransaction(endingWith outcome: StatementOutcome?) {
    switch outcome {
    case nil, .command("ROLLBACK"): services.tallies.databases[databaseID.rawValue, default: .init()].rollbacks += 1
    default: services.tallies.databases[databaseID.rawValue, default: .init()].commits += 1
    }
  }

  private func writtenTable(_ tree: Statement?) -> ObjectID? {
    tree?.writtenRelation.flatMap { try? catalog.table($0).id }
  }

  private func planText(_ run: StatementRun) -> String? {
    plans.valid(run.command).map {
      planner().explain($0, parameters: run.command.literals ?? run.parameters).lines.joined(separator: "\n")
    }
  }

  private func keepSlow(_ run: StatementRun, _ milliseconds: Double) {
    services.tallies.addSlow {
      .with {
        ($0.user, $0.database, $0.query) = (user, database, run.command.shown(run.command.text))
        ($0.start, $0.milliseconds) = (run.start, milliseconds)
        // The plan of a long statement would be long too.
        if run.command.text.utf8.count < 8192, run.parameters.count < 100 {
          $0.plan = String((planText(run) ?? "").prefix(8192))
        }
      }
    }
  }

  private func logSlow(_ run: StatementRun, _ milliseconds: Double) {
    var fields: Logger.Metadata = ["user": "\(user)", "database": "\(database)", "pid": "\(client?.processID ?? 0)"]
    if milliseconds >= statementSettings.explainMilliseconds, let plan = planText(run) { fields["plan"] = "\(plan)" }
    Self.slowLog.notice(
      "duration: \(milliseconds) ms  statement: \(run.command.shown(run.command.text))", metadata: fields)
  }

  /// The session as others see it.
  var report: NodeActivity.Session {
    .with {
      ($0.pid, $0.client, $0.user, $0.database) = (
        client?.processID ?? 0, client?.peerAddress ?? "", login.name, database
      )
      ($0.application, $0.query) = (
        settings.known("application_name"), activity.command.map { $0.shown($0.text) } ?? ""
      )
      $0.state =
        scope != nil
        ? "active"
        : transaction.map { $0.hasFailed ? "idle in transaction (aborted)" : "idle in transaction" } ?? "idle"
      ($0.sessionStart, $0.stateChange) = (activity.start, max(activity.start, activity.changed))
      if activity.command != nil { $0.queryStart = statementMicroseconds + postgresEpochMicroseconds }
      if let transaction { $0.transactionStart = transaction.startMicroseconds + postgresEpochMicroseconds }
      ($0.name, $0.heldLocks) = (reference.message, tableLocks.held.messages)
      if let wait = tableLocks.wait {
        ($0.wantedLocks, $0.waitStart) = (wait.request.locks.messages, wait.startMicroseconds)
      }
      $0.schema = dialect.chosenSchema ?? ""
      $0.transactions = [transaction?.id, activity.lastName, usedAdvisoryLocks?.prefix].compactMap {
        $0.map { Data($0) }
      }
    }
  }
}

extension PreparedCommand {
  /// Its text for others: at most 1024 characters, and no password.
  fileprivate func shown(_ text: String) -> String {
    switch tree {
    case .createRole: "CREATE ROLE …"
    case .alterRole: "ALTER ROLE …"
    case .select, .insert, .update, .delete, .merge: Self.shortened(text)
    default: Self.shortened(PasswordMask.shown(text))
    }
  }

  private static func shortened(_ text: String) -> String {
    text.utf8.count > 1024 ? String(text.unicodeScalars.prefix(1024)) : text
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
