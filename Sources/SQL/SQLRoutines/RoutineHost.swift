import Metadata
import MySQLParser
import MySQLValues
import SQLPlanner
import SQLTree
import SQLTypes

/// What the interpreter needs of the world.
package protocol RoutineHost: AnyObject {
  /// The value of an expression in SQLite's SQL.
  func evaluate(_ sql: String, _ values: [StoredValue]) throws(SQLError) -> StoredValue
  /// If the catalog or the settings have changed afterwards, the host calls `Interpreter.enter` before it returns.
  @discardableResult
  func ask(_ request: RoutineRequest) throws(SQLError) -> RoutineAnswer
  /// Throws if the statement is being stopped.
  func check() throws(SQLError)
  /// Does nothing without a session.
  func withFirstReadings(_ body: (inout FirstReadings) -> Void)
}

/// What only the session can do.
package enum RoutineRequest: Sendable {
  case run(NestedStatement)
  /// Runs a write with each of the values. Unless the answer says `runsTogether`, nothing is written. A query goes in the same
  /// request, after the writes, and the answer has its rows.
  case runTogether(NestedStatement, [[StoredValue]], query: NestedStatement? = nil)
  case notice(level: String, SQLError)
  case warnOfClock(ClockLiteral, routine: ObjectID)
  /// The answer's count is the savepoint's number.
  case setSavepoint
  case endSavepoint(Int, keeps: Bool)
  /// The answer's count is 1 if a write succeeds, or a query finds one row. Its effects are undone.
  case probe(NestedStatement)
  /// Adds a row of a failing statement to `RoutineAnswer.changedRows`.
  case countChangedRow
  /// Takes on the owner and settings of a function, until `leave`.
  case enter(FunctionDefinition)
  case leave
  case endTransaction(commits: Bool, isChained: Bool)
  /// The answer's count is new in the session.
  case cursorNumber
  /// The answer has the next rows, and `rest` unless they are the last.
  case nextRows(any PendingRows)
  /// The answer has the values of `@name`, `@@name` or `name()`.
  case variables([String])
  /// The answer has the warnings about values since they were last cleared.
  case valueWarnings(clears: Bool)
  /// The answer has the conditions that SHOW WARNINGS lists.
  case conditions
  /// Removes those that a handler has dealt with.
  case dropConditions
  /// For the program whose statement has called the function.
  case passOutput(FunctionOutput)
  case setVariable(String, MySQLValue)
  /// An OUT parameter for the client of a prepared CALL.
  case returnParameter(String, MySQLValue, MySQLType?)
  /// A function has returned to a statement with `FrozenReads`.
  case checkFrozenValues
  case topLevel(TopLevelStatement)
}

/// Rows of an answer that wait at the session, as long as somebody holds this.
package protocol PendingRows: AnyObject, Sendable {}

package struct NestedStatement: Sendable {
  package var text: String
  package var tree: Statement
  package var variables: RoutineVariables?
  package var values: [StoredValue] = []
  /// The rows of transition tables.
  package var tables: [String: [[StoredValue]]] = [:]
  /// 0, 1 or all. Further rows are only counted.
  package var keptRows = Int.max
  package var purpose = Purpose.statement
  /// Whether only procedures have led to it.
  package var mayCommit = false
  package var sight = Sight.own
  /// Set for the query of a FOR loop.
  package var loopBody: LoopBody?
  /// The PL/pgSQL routine for which PostgreSQL would keep its plan.
  package var plannedFor: ObjectID?

  /// Why the routine runs it.
  package enum Purpose: Sendable, Equatable {
    case statement
    /// PostgreSQL stops such a query after its first row, or after the second one if that is an error.
    case firstRows(Int)
    /// It computes an expression, such as the condition of IF.
    case expression
    /// The query of a FOR loop. The answer may have a cursor in place of rows.
    case loop(mayPrefetch: Bool)
    /// FETCH or CLOSE of that cursor.
    case loopStep
    /// The command of a rule, joined with `RuleRows`.
    case joinedCommand
    /// Runs of an INSERT with ON CONFLICT DO NOTHING, which stand for blocks that ignore `unique_violation`.
    case skippingDuplicates
  }

  /// Which commits a query sees under READ COMMITTED.
  package enum Sight: Sendable {
    /// Those before its own start: it is in a VOLATILE routine.
    case own
    /// What the statement sees that has called the function.
    case statement
    /// The same as other queries within the call of this number, which a VOLATILE routine has made.
    case call(Int)
  }
}

package struct RoutineAnswer: Sendable {
  /// nil if the statement returns no rows.
  package var columns: [CompositeForm.Attribute]?
  /// For each column: MySQL's type, if its `SQLType` does not say everything.
  package var declaredTypes: [MySQLType?] = []
  package var rows: [[StoredValue]] = []
  /// nil if `rows` are all that were asked for.
  package var rest: (any PendingRows)?
  /// Set if a FOR loop must fetch its rows: so many at first, and so many each later time.
  package var cursor: (name: String, firstRows: Int, laterRows: Int)?
  package var count: Int
  /// For the requests about savepoints: the rows that the session's routines have changed so far.
  package var changedRows = 0
  /// The first key that an INSERT has generated.
  package var insertID: Int64?
  package var values: [MySQLValue] = []
  package var conditions: [SQLError] = []
  package var outputs: [FunctionOutput] = []
  /// Set if the statement has changed `sql_mode`.
  package var changedMode: ProgramMode?
  /// Whether several runs of this write can travel together.
  package var runsTogether = false
  /// Set if a joined command has not run: see `RuleRows.misplacedRowStates`.
  package var cannotJoin = false

  package init(count: Int = 0) { self.count = count }
}

/// A statement of a procedure that MySQL's client has called. It runs like one of the client's: it may commit, define
/// objects, and send rows.
package struct TopLevelStatement: Sendable {
  package enum Content: Sendable {
    /// The client gets its rows if `keptRows` is 0.
    case planned(NestedStatement)
    /// With the values of the variables that it sees.
    case text(String, MySQLParser.Locals)
    /// The statements between these two compute the arguments of a CALL. They take effect together or not at all.
    case beginArguments
    case endArguments(keeps: Bool)
    /// The row of the last SELECT … INTO did not fit its variables.
    case assignmentFailed
  }

  package var content: Content
  /// Whose privileges count, and in which database; nil: the session's.
  package var role: ObjectID?
  package var schema: ObjectID?
  package var mode: MySQLMode
  /// `@@sql_mode`; nil: the session's.
  package var modeText: String?
}

package typealias ProgramMode = (mode: MySQLMode, text: String)

/// The value of a stored function's OUT parameter.
package struct FunctionOutput: Sendable {
  /// The receiving variable, as an index into the caller's `RoutineVariables.places`.
  let place: Int
  let value: Value
  let declared: MySQLType?
}
