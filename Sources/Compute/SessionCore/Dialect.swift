import EventLoop
import Metadata
import MySQLValues
import PreparedStatements
import SQLRoutines
import SQLTypes

/// How a statement's behaviour depends on the client's SQL dialect. All dialects share the trees of statements.
@LoopActor
package protocol Dialect {
  /// The schema that the session has chosen with a statement, for the list of sessions; nil if there is none.
  var chosenSchema: String? { get }
  /// Where the session notes the keys that it generates; nil if it does not repeat statements whose keys are taken.
  var generatedKeys: GeneratedKeys? { get }
  /// Whether an upsert may change the same row twice.
  var upsertsRowTwice: Bool { get }
  /// Whether the updates that follow from a delete fail if they return to a table, as InnoDB's do.
  var restrictsReturningActions: Bool { get }
  /// Whether NO ACTION lets a referenced key go if another row of the statement takes it.
  var letsKeysChangeRows: Bool { get }
  /// Whether the check of a foreign key waits for an open transaction that has written the referenced row.
  var waitsForUncommittedParents: Bool { get }
  /// Whether REPEATABLE READ is InnoDB's: see `SessionTransaction.writesNewest`.
  var writesNewestRows: Bool { get }
  /// Whether the functions and triggers of a statement always see its writes.
  var readsOwnWrites: Bool { get }
  /// Whether DDL, DO and the like fix the snapshot of their transaction.
  var utilitiesTakeSnapshots: Bool { get }
  /// Whether a result is sent to its end before the next statement begins.
  var sendsWholeResults: Bool { get }
  /// Limits waits for table locks and for other transactions' DDL; nil if `lock_timeout` limits them too.
  var tableLockTimeoutMilliseconds: Int? { get }

  /// Whether looking up a name needs USAGE on its schema. If not, only running a plan does.
  var checksUsageAtLookup: Bool { get }
  /// Whether CREATE TABLE makes one key of several equal ones.
  var mergesEqualKeys: Bool { get }
  /// Whether the empty name in ALTER ROLE means the current user.
  var emptyRoleNameIsCurrentUser: Bool { get }
  /// Whether DROP ROLE revokes the role's privileges, instead of failing because of them.
  var dropsPrivilegesWithRole: Bool { get }
  /// Whether a privilege depends on its grantor. If not, it counts as granted by the owner, and REVOKE always cascades.
  var tracksGrantors: Bool { get }
  /// Whether a foreign key depends on one unique index. If not, any index over the same columns can take its place.
  var bindsForeignKeysToIndexes: Bool { get }
  /// Whether GRANT and REVOKE only warn about privileges that the role may not pass on.
  var allowsPartialGrants: Bool { get }

  /// The statement's `StatementShape`.
  func shape(of query: String) -> String
  /// Returns what gives the dialect's variables their present values again, for a statement that must run once more.
  func saveVariables() -> @LoopActor () -> Void
  /// Calls a function that needs the dialect's state of the session. The first argument is its name.
  func callSessionFunction(_ arguments: [StoredValue]) async throws(SQLError) -> StoredValue
  /// nil if the session has no variables of MySQL's dialect.
  var programHost: (any ProgramHost)? { get }
}

/// What MySQL's stored programs need of a session of that dialect.
@LoopActor
package protocol ProgramHost: AnyObject {
  /// `@name`, `@@name` or `name()`; nil if there is no such thing.
  func variable(_ name: String) -> MySQLValue?
  func setVariable(_ name: String, to value: MySQLValue)
  /// The rows of one of `information_schema`'s views of variables, by the names of its columns.
  func variableRows(of view: String) -> [[String: StoredValue]]
  /// The session's own counters, by the names of SHOW STATUS.
  var sessionStatus: [String: UInt64] { get }
  /// What SHOW WARNINGS lists.
  var conditions: [SQLError] { get }
  func dropConditions()
  /// The `sql_mode` that the last statement of a program has set, if any.
  var changedMode: ProgramMode? { get }
  /// An OUT parameter for the client of a prepared CALL.
  func returnParameter(_ name: String, _ value: MySQLValue, as type: MySQLType?)
  /// - Parameter collect: takes the result of a query whose rows are not for the client, and returns their number.
  func run(_ statement: TopLevelStatement, collect: (StatementResult) async throws(SQLError) -> Int)
    async throws(SQLError) -> Int
}

/// The keys that AUTO_INCREMENT has generated in the running statement.
@LoopActor
package final class GeneratedKeys {
  /// Those of rows that are not sent yet.
  package var unsent: Set<Int64> = []
  /// The sequence of the last rows that were sent.
  package var sequence: ObjectID?
  /// Those of split tables, by table. No check before the write sees an uncommitted row with such a value in another piece.
  package var acrossPieces: [ObjectID: RangeSet<Int64>] = [:]

  package init() {}

  /// The sequence of the value of `acrossPieces` that the error calls a duplicate.
  package func sequence(takenIn error: SQLError, _ image: Image) -> ObjectID? {
    guard error.sqlState == .uniqueViolation, let value = error.subject.flatMap({ Int64($0) }) else { return nil }
    for (id, values) in acrossPieces where values.contains(value) {
      guard let table = image.tables[id], table.name == error.table,
        let columns = image.indexes(of: id).first(where: { $0.name == error.constraint })?.keyColumns
      else { continue }
      return table.columns[columns[0] - 1].sequenceID
    }
    return nil
  }
}
