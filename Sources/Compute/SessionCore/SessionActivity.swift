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
  /// How long planning has waited for table locks. It counts for the next statement that ends.
  package var lockWaitMilliseconds = 0.0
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
    return scope
  }

  /// Shows others a statement that waits for a table lock before it has a plan.
  package func waitsToPlan(_ command: PreparedCommand) {
    statementMicroseconds = services.now
    (activity.command, activity.changed) = (command, services.clock())
  }

  /// - Parameter start: on the loop's clock.
  package func endWaitToPlan(_ command: PreparedCommand, since start: UInt64, hasPlan: Bool) {
    let milliseconds = Double(Loop.now - start) / 1e6
    guard !hasPlan else { return activity.lockWaitMilliseconds += milliseconds }
    services.tallies.tally(ofFailed: command.talliedText, user: user, database: database)?.add(
      milliseconds: milliseconds, rows: 0)
  }
}
