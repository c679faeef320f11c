import Cancellation
import ClusterTransactions
import EventLoop
import Metadata
import MySQLValues
import PreparedStatements
import RowStreams
import SQLPlanner
import SQLRoutines
import SQLTypes
import ShardClient

/// What the steps of one running statement share.
@LoopActor
package final class StatementScope {
  package let cancellation: CancellationScope
  /// The statement whose routine has asked for this one.
  private var caller: StatementScope?
  /// Set for a client's statement.
  package var run: StatementRun?
  /// Whether the statement writes rows that its role may not read, so that errors must not show them.
  package var hidesRows = false
  /// Whether its own plan changes rows.
  package var isWrite = false
  /// Its plan, until its AFTER triggers have run.
  package var running: AnalyzedStatement?
  /// Set for the query of a cursor, which needs the keys of the rows that it locks.
  package var isOfCursor = false
  /// Set if its rows come from requests of the transaction, which can send no others until they have been read.
  package var occupiesTransaction = false
  /// Set for the query of a cursor whose routines run during FETCH.
  package var isComputedByFetch = false
  /// The query of the cursor that this statement is reading.
  package var fetchedQuery: CancellationScope?
  /// Set if the statement has begun without a task: its first attempt goes on with this.
  package var rest: (@LoopActor () async throws(AttemptFailure) -> StatementResult)?

  /// The savepoint at its start, if its queries must not see its own writes. Its STABLE functions share it.
  package var startSavepoint: UInt32?
  /// The rows of its parts that have run, by their names.
  package var parts: [String: RowStore] = [:]
  package var hasParts = false
  /// Set if the searches of its parts start from it: see `AnalyzedStatement.searchesInParts`.
  package var searchSnapshot: SharedSnapshot?
  /// What its triggers and functions have written.
  package var changedByRoutines: Set<PlannedWrite> = []
  /// The tables that they have used; nil unless `RowwiseWrite.refuseEarlyReads` needs them.
  package var usedByRoutines: Set<ObjectID>?
  /// Set while a plan with `FrozenReads` runs.
  package var frozenValues: FrozenValues?
  /// With `shardWork`: what each fragment of an input has done, by `Fragment.name`.
  package var fragmentWork: [String: Explanation.Work] = [:]
  /// Those names, by the SQL that was sent.
  package var fragmentNames: [String: String] = [:]
  package var abandonedLookups: Set<String> = []
  /// Those of MySQL's `RAND(seed)`, by the planner's names.
  package var randomSeries: [StoredValue: RandomSeries] = [:]
  private var snapshot: SharedSnapshot?
  /// That of the last STABLE function which a VOLATILE one has called by itself.
  private var snapshotOfCall: (number: Int, snapshot: SharedSnapshot)?

  package init(timeoutMilliseconds: Int = 0, counter: HoldingCounter) {
    cancellation = CancellationScope(timeoutMilliseconds: timeoutMilliseconds, counter: counter)
  }

  package init(within scope: StatementScope, sees sight: NestedStatement.Sight) {
    caller = scope
    switch sight {
    case .own: break
    case .statement: (snapshot, startSavepoint) = (scope.sharedSnapshot(isNeeded: true), scope.startSavepoint)
    case .call(let number):
      if scope.snapshotOfCall?.number != number { scope.snapshotOfCall = (number, SharedSnapshot()) }
      snapshot = scope.snapshotOfCall?.snapshot
    }
    cancellation = CancellationScope(counter: scope.cancellation.counter, within: scope.cancellation)
  }

  /// Whether a routine runs the statement.
  package var isNested: Bool { caller != nil }

  /// Whether a trigger or function of a write runs the statement.
  package var isWithinWrite: Bool { caller.map { $0.isWrite || $0.isWithinWrite } ?? false }

  /// The tables that the statements which run this one are reading or writing.
  package var tablesOfCallers: [ObjectID] {
    guard let caller else { return [] }
    var tables = caller.tablesOfCallers
    if let running = caller.running { tables += running.writes.map(\.table) + running.searchedTables }
    if case .query(let plan)? = caller.running?.plan { tables += plan.relations.map(\.tableID) }
    return tables
  }

  /// Tells the statements that run this one what it reads and writes.
  package func tellCallers(of analyzed: AnalyzedStatement) {
    guard let caller else { return }
    caller.changedByRoutines.formUnion(analyzed.writes)
    caller.usedByRoutines?.formUnion(analyzed.dependencies.tables.keys)
    caller.tellCallers(of: analyzed)
  }

  /// What its queries see; nil: each takes what it needs.
  package func sharedSnapshot(isNeeded: Bool) -> SharedSnapshot? {
    if isNeeded, snapshot == nil { snapshot = SharedSnapshot() }
    return snapshot
  }

  /// Before its query runs again. The parts of a statement keep theirs.
  package func forgetSnapshot() { if caller == nil, !hasParts { snapshot = nil } }

  /// Throws if the statement was stopped.
  package func check() throws(SQLError) { try cancellation.check() }

  /// The error to report to the client.
  package func reason(for error: SQLError) -> SQLError {
    var reason = cancellation.reason(for: error)
    guard hidesRows, reason.errorClass == .constraint else { return reason }
    reason.detail = nil
    return reason.about(nil)
  }

  /// Ends the statement and releases everything that it holds.
  package func finish() {
    (snapshot, snapshotOfCall, searchSnapshot) = (nil, nil, nil)
    if !parts.isEmpty { parts = [:] }
    cancellation.finish()
  }
}
