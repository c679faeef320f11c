import Metadata
import MySQLValues
import RowStreams
import SQLRoutines
import SQLTypes
import SessionModel

/// What a session knows of the routines that it runs.
package struct RoutineState {
  /// The running statement, if a routine has asked for it.
  package var statement: NestedStatement?
  package var depth = 0
  package var triggerDepth = 0
  /// Whether the running write is the action of a foreign key, for which MySQL's triggers do not fire.
  package var isKeyAction = false
  /// Whether the running query computes the values for SET or DO of a MySQL client.
  package var computesClientValues = false
  /// The user variables that MySQL's triggers and functions have set in a session of PostgreSQL's dialect.
  package var variables: [ExactText: MySQLValue] = [:]
  /// Whether a procedure may end the transaction, and whether one has during the client's statement.
  package var mayCommit = false
  package var hasCommitted = false
  /// Counts what must not happen a second time when a statement is planned again.
  package var effects = 0
  package var lastCursor = 0
  /// The number of notices that routines have raised.
  package var notices = 0
  /// The routines and tables that have caused a warning which a session gets only once.
  package var warnedObjects: Set<ObjectID> = []
  /// For the program whose statement is running.
  package var outputs: [FunctionOutput] = []
  /// The rows that statements of routines have changed so far.
  package var changedRows = 0
  /// The rows that a query of a `RowwisePlan` is about.
  package var writtenRows: [[StoredValue]] = []
  /// The `RuleRows` of the running command of a rule.
  package var ruleRows: RowStore?
  /// The rules whose commands are running, outermost first.
  package var runningRules: [ObjectID] = []
  /// Set while a command runs that fires further rules.
  package var ruleSource: (any RuleSource)?
  /// What the SELECT commands of rules have returned; nil if the client does not get that.
  package var ruleResults: [RuleResult]?
}

/// Computes `RoutineState.ruleRows` on demand. Only the writes know its type.
package protocol RuleSource: AnyObject {}

package typealias RuleResult = (columns: [ResultColumn], rows: any BatchSource)

extension SessionState {
  /// Runs the body on a thread of the local engine.
  package func interpreting<Result: Sendable>(_ body: @escaping @Sendable (Interpreter) throws -> Result)
    async throws(SQLError)
    -> Result
  {
    try await inScope { (scope) throws(SQLError) in
      try await services.local.interpret(body, context: localContext, scope: scope.cancellation)
    }
  }
}
