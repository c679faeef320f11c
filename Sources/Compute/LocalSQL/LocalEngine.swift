import Cancellation
import EventLoop
import Metadata
import SQLPlanner
import SQLRoutines
import SQLTypes
import SQLite
import SystemCatalog

/// The compute node's own SQLite. It evaluates scalar expressions, and queries that no shard can answer alone.
@LoopActor
package protocol LocalEngine: AnyObject {
  /// Evaluates scalar expressions (`SELECT sql`), in order.
  func evaluate(
    _ scalars: [LocalScalar], context: LocalContext, scope: CancellationScope
  ) async throws(SQLError) -> [StoredValue]

  /// Runs statements in an empty database, only prepares the last one, and rolls back.
  ///
  /// - Throws: the error of the first statement that SQLite refuses.
  func attempt(_ statements: [String], context: LocalContext, scope: CancellationScope) async throws(SQLError)

  func interpret<Result: Sendable>(
    _ body: @escaping @Sendable (Interpreter) throws -> Result, context: LocalContext, scope: CancellationScope
  ) async throws(SQLError) -> Result

  /// A function of the statement waits for another session. Frees the statement's slot, which that one may need.
  func pause(_ scope: CancellationScope) throws(SQLError)
  /// Waits for a slot again.
  func resume(_ scope: CancellationScope) async throws(SQLError)

  /// An empty database for one statement, which holds it until `close` or until the statement ends.
  func open(context: LocalContext, scope: CancellationScope) -> any LocalRun
}

/// A scalar expression with the values of ?1, ?2 …
package struct LocalScalar: Sendable, Hashable {
  package var sql: String
  package var values: [StoredValue]
  package init(sql: String, values: [StoredValue]) {
    self.sql = sql
    self.values = values
  }
}

/// The session's state for functions that read it.
package struct LocalContext: Sendable {
  /// For functions that read the catalog.
  package var catalog: CatalogView
  package var image: Image { catalog.image }
  package var session: SessionInfo { catalog.session }
  /// nil makes functions fail that change the session.
  package var functions: (any LocalSessionFunctions)?
  package var sessionUser: String
  /// The existing schemas of the search path.
  package var currentSchemas: [String]
  /// Microseconds since 2000-01-01 UTC.
  package var transactionTimeMicroseconds: Int64
  /// Microseconds since 2000-01-01 UTC.
  package var statementTimeMicroseconds: Int64
  package var warnings: ValueWarnings?
  /// The session's `work_mem`.
  package var workMemoryBytes = MemoryBudget.minimumBytes
  /// The result of txid_current().
  package var transactionNumber: Int64
  package var stamp: UInt64 = 0
  /// What the running statement's `FrozenReads` consist of.
  package var (hasFrozenVariables, hasFrozenSettings) = (false, false)
  package init(
    catalog: CatalogView, functions: (any LocalSessionFunctions)? = nil, sessionUser: String,
    currentSchemas: [String], transactionTimeMicroseconds: Int64,
    statementTimeMicroseconds: Int64, transactionNumber: Int64 = 0
  ) {
    self.catalog = catalog
    self.functions = functions
    self.sessionUser = sessionUser
    self.currentSchemas = currentSchemas
    self.transactionTimeMicroseconds = transactionTimeMicroseconds
    self.statementTimeMicroseconds = statementTimeMicroseconds
    self.transactionNumber = transactionNumber
  }
}

/// One query in the compute node's SQLite: load its inputs, start the query, fetch its rows. Calls do not overlap,
/// except that `close` may come at any time. Changes of tables and the start of the query may wait for the next call, and fail there.
/// A running call fails with 57014 soon after the statement's scope is stopped.
@LoopActor
package protocol LocalRun: AnyObject {
  /// Creates the table of an input.
  func create(_ input: BoundInput)
  /// Deletes a table's rows.
  func clear(_ table: String)
  /// Sorts a table: see `BoundInput.orderSQL`.
  func reorder(_ table: String, by sql: String)
  /// Appends rows (as `RowCodec` encodes them) to a table.
  func load(_ table: String, rowCount: Int, values: [UInt8]) async throws(SQLError)
  /// Runs other work on the statement's own thread instead of the loop.
  func compute<Result: Sendable>(_ body: @escaping @Sendable () -> Result) async throws(SQLError) -> Result
  /// Replaces the session's state for the rows that follow.
  func enter(_ context: LocalContext)
  /// Gives the queries that follow their lookups.
  func attach(_ lookups: SharedLookups)
  /// Starts the query.
  func query(_ sql: String, values: [StoredValue], columnCount: Int)
  /// The next rows; fewer if they are large.
  ///
  /// - Parameter closesAtEnd: no other query follows, so the last rows close the run.
  func next(maximumRows: Int, closesAtEnd: Bool) async throws(SQLError) -> LocalRows
  /// The client will fetch the other rows later. Frees the slot for other statements; the next call waits for a slot
  /// again.
  ///
  /// - Throws: 53400 if too many statements are paused.
  func pause() throws(SQLError)
  /// Frees the database.
  func close()
}

/// SQL functions that use the session. SQLite calls them on its worker threads, where they block until the session has
/// answered on the loop.
package protocol LocalSessionFunctions: Sendable {
  func nextValue(_ sequence: UInt32) throws(SQLError) -> Int64
  func currentValue(_ sequence: UInt32) throws(SQLError) -> Int64
  func lastValue() throws(SQLError) -> Int64
  /// `txid_current()` has returned it.
  func noteShown(transactionNumber: Int64)
  func withFirstReadings(_ body: (inout FirstReadings) -> Void)
  /// What `setseed` has set; nil: it was not called.
  func withRandomState(_ body: (inout UInt64?) -> Void)
  func setValue(_ sequence: UInt32, to value: Int64, isCalled: Bool) throws(SQLError) -> Int64
  /// One of the functions for advisory locks, by its name. Whether the lock was taken, or released.
  func advisoryLock(_ function: String, _ key: [StoredValue]) throws(SQLError) -> Bool
  func setSetting(_ name: String, to value: String?, isLocal: Bool) throws(SQLError) -> String
  /// A function of MySQL's dialect; the first argument is its name.
  func mysqlCall(_ arguments: [StoredValue]) throws(SQLError) -> StoredValue
  /// The tables of any database. The session's catalog lacks the schemas of other databases.
  func tables(in database: ObjectID) throws(SQLError) -> [ObjectID]
  /// The sizes of tablets in bytes, for each shard that answers.
  func tabletSizes() throws(SQLError) -> [ShardID: [TabletID: UInt64]]
  /// Also returns the context if its stamp is another now.
  func answer(_ request: RoutineRequest, stamp: UInt64) throws(SQLError) -> (RoutineAnswer, LocalContext?)
  /// One of `SessionFunctions.names`.
  func call(_ name: String, _ arguments: [StoredValue]) throws(SQLError) -> StoredValue
}

/// A batch of a local query's rows.
package struct LocalRows: Sendable {
  package var count = 0
  /// Row after row.
  package var values: [StoredValue] = []
  /// Whether the query has ended. Only the last batch may be empty.
  package var areLast = false

  package init(count: Int = 0, values: [StoredValue] = [], areLast: Bool = false) {
    (self.count, self.values, self.areLast) = (count, values, areLast)
  }
}
