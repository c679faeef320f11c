import EventLoop
import FoundationEssentials
import Logging
import OperationsWire
import PreparedStatements
import ProtocolOperations
import SQLTypes
import SessionModel
import Settings

/// What a session does or did last. Times are microseconds since 1970.
package struct SessionActivity {
  package var start: Int64 = 0
  package var command: PreparedCommand?
  package var changed: Int64 = 0
  /// Collects the costs of the parts while MySQL's CALL or DDL runs. The parts do not count as statements.
  package var parts: StatementTallies.Tally?
  /// A write that commits at once has a name of its own on the shard.
  package var lastName: [UInt8]?
  /// Its DDL waits for the end of another transaction's DDL.
  package var awaitsDefinitions = false
}

/// A client's statement while it runs.
package struct StatementRun {
  package var command: PreparedCommand
  package var parameters: [StoredValue]
  package var start: Int64
  /// The same moment on the loop's clock.
  let startedAt: UInt64
  /// How many runs of a pipeline it stands for.
  package var calls = 1
  /// Set when it has succeeded.
  package var outcome: StatementOutcome?

  @LoopActor package var elapsedMicroseconds: Int64 {
    let shared = Loop.roughlyNow
    // A statement that has not waited ends within the shared reading of its start.
    return Int64(((shared > startedAt ? shared : Loop.now) - startedAt) / 1000)
  }
}

extension SessionState {
  /// Makes a client's statement the running one.
  package func begin(_ command: PreparedCommand, _ parameters: [StoredValue]) -> StatementScope {
    let scope = newScope()
    (activity.command, activity.changed) = (command, statementMicroseconds + postgresEpochMicroseconds)
    scope.run = StatementRun(
      command: command, parameters: parameters, start: activity.changed, startedAt: Loop.roughlyNow)
    self.scope = scope
    audit?.begin(command, parameters)
    return scope
  }

  /// Shows others a statement that waits for a table lock before it has a plan.
  package func waitsToPlan(_ command: PreparedCommand) {
    statementMicroseconds = services.now
    (activity.command, activity.changed) = (command, services.clock())
  }

  /// Counts a failed call for the ranking. Returns the tally that takes its costs, if there is room for one.
  @discardableResult
  package func countFailure(of command: PreparedCommand, milliseconds: Double) -> StatementTallies.Tally? {
    if let parts = activity.parts { return parts }
    let shape = dialect.shape(of: StatementTallies.trimmed(command.talliedText))
    let tally = services.tallies.tally(ofFailedShape: shape, user: user, database: database)
    tally?.add(milliseconds: milliseconds, rows: 0)
    return tally
  }

  /// Counts a call of a statement that has no plan of its own. Only its shape is kept, because a value may be a password.
  @discardableResult
  package func countUnplanned(_ command: PreparedCommand, milliseconds: Double, rows: Int) -> StatementTallies.Tally {
    if let parts = activity.parts { return parts }
    let tally = services.tallies.tally(
      dialect.shape(of: command.talliedText), user: user, database: database, shape: { $0 }, table: { nil })
    tally.add(milliseconds: milliseconds, rows: rows)
    return tally
  }

  /// Counts the statements that the body runs as one call of this text.
  package func countingAsOne(_ text: String, _ body: () async throws(SQLError) -> Void) async throws(SQLError) {
    guard activity.parts == nil else { return try await body() }
    let (parts, start) = (StatementTallies.Tally(), Loop.now)
    var hasFailed = true
    parts.keep(plan: "")
    activity.parts = parts
    defer {
      activity.parts = nil
      let (command, milliseconds) = (PreparedCommand(text: text, tree: nil), Double(Loop.now - start) / 1e6)
      let tally =
        hasFailed
        ? countFailure(of: command, milliseconds: milliseconds)
        : countUnplanned(command, milliseconds: milliseconds, rows: Int(parts.figures.rows))
      tally?.figures.shardRequests += parts.figures.shardRequests
      tally?.figures.twoPhaseCommits += parts.figures.twoPhaseCommits
    }
    try await body()
    hasFailed = false
  }
}
