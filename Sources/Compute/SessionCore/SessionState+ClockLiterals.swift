import Metadata
import PreparedStatements
import SQLPlanner
import SQLRoutines
import SessionModel

extension SessionState {
  /// Warns once if the running statement was prepared in an earlier transaction, or belongs to a PL/pgSQL routine.
  package func warn(of literal: ClockLiteral, in command: PreparedCommand) {
    if let routine = routines.statement?.plannedFor { return warn(of: literal, inRoutine: routine) }
    guard let prepared = command.preparedInTransaction, prepared != endedTransactions else { return }
    command.preparedInTransaction = nil
    report(SQLNotice(severity: .warning, fields: literal.warning))
  }

  package func warn(of literal: ClockLiteral, inRoutine id: ObjectID) {
    // The plans of DO end with it.
    guard id.rawValue != 0 || routines.hasCommitted, routines.warnedObjects.insert(id).inserted else { return }
    report(SQLNotice(severity: .warning, fields: literal.warning))
  }
}
