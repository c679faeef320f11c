import EventLoop
import Metadata
import SQLPlanner
import SQLTypes

/// What the checks of keys need from the running statement and its transaction.
@LoopActor
package protocol KeyAccess {
  /// The catalog as the transaction sees it. It may change during any wait.
  var image: Image { get }
  /// The most keys in one statement.
  var batchSize: Int { get }
  var isRepeatableRead: Bool { get }
  /// Whether NO ACTION accepts that another row has taken over a referenced key.
  var letsKeysChangeRows: Bool { get }
  /// For an INSERT of MySQL's dialect, which may overwrite its own rows: what it and its routines write. Otherwise nil.
  var writesOfMySQLInsert: [PlannedWrite]? { get }
  /// nil outside a transaction.
  var deferred: DeferredReferences? { get }

  /// Changes `deferred` in place, as it can be large.
  func changeDeferred(_ change: (inout DeferredReferences) -> Void)
  /// Whether neither the session nor the table has turned off the checks of foreign keys.
  func checksReferences(of table: ObjectID) -> Bool
  /// nil if errors must not show the table's values.
  func detail(for table: TableDefinition) -> ViolationDetail?
  /// Comes before the error about these rows.
  func note(_ refused: RefusedRows)
  /// Computes the expressions of an index for rows.
  func evaluate(_ rows: [[PlanParameter]]) async throws(SQLError) -> [[StoredValue]]

  /// Runs a query as the transaction's isolation level demands.
  func rows(of query: BoundKeyStatement) async throws(SQLError) -> [[StoredValue]]
  /// Runs a query on the newest rows.
  func newestRows(of query: BoundKeyStatement) async throws(SQLError) -> [[StoredValue]]
  /// The rows of the present moment, even under REPEATABLE READ. `newestRows` asks each shard at another moment.
  func rowsOfOneMoment(of query: BoundKeyStatement) async throws(SQLError) -> [[StoredValue]]
  /// For each value, the split keys of the newest rows that have it; nil if no global index can tell.
  func splitKeys(of values: [[StoredValue]], in index: IndexDefinition) async throws(SQLError) -> [[StoredValue]]?
  /// Runs a write with its triggers and checks. Returns the number of changed rows.
  func write(_ statement: BoundKeyStatement) async throws(SQLError) -> Int

  /// Locks the referenced rows that have these keys. Returns the keys that exist.
  func lockReferenced(_ keys: [[StoredValue]], by key: ForeignKeyDefinition) async throws(SQLError) -> Set<
    [StoredValue]
  >
  /// Locks the hashes of values, each at the tablet that is its home.
  func lockValues(_ hashes: [UInt64], in table: TableDefinition) async throws(SQLError)
}
