import Metadata
import PreparedStatements
import SQLPlan
import SQLRoutines
import SessionModel

extension SessionState {
  /// A Parse message begins no transaction. A first run that follows within this time counts as part of the same one.
  private static let parseToRunMicroseconds: Int64 = 1_000_000

  /// Warns once if the running statement was prepared in an earlier transaction, or belongs to a PL/pgSQL routine.
  package func warn(of literal: ClockLiteral, in command: PreparedCommand) {
    if let routine = routines.statement?.plannedFor { return warn(of: literal, inRoutine: routine) }
    let (prepared, now) = (command.preparedMicroseconds, transactionMicroseconds)
    if command.firstClockMicroseconds == nil {
      command.firstClockMicroseconds = prepared > 0 && now - prepared > Self.parseToRunMicroseconds ? prepared : now
    }
    guard command.firstClockMicroseconds != now, !exchange(&command.hasWarnedOfClock, with: true) else { return }
    report(SQLNotice(severity: .warning, fields: literal.warning))
  }

  package func warn(of literal: ClockLiteral, inRoutine id: ObjectID) {
    // The plans of DO end with it.
    guard id.rawValue != 0 || routines.hasCommitted, routines.warnedOfClock.insert(id).inserted else { return }
    report(SQLNotice(severity: .warning, fields: literal.warning))
  }
}
