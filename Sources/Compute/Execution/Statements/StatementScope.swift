import Cancellation
import ClusterTransactions
import EventLoop
import Metadata
import RowStreams
import SQLPlan
import SQLRoutines
import SQLTypes
import ShardClient

/// What the steps of one running statement share.
@LoopActor
package final class StatementScope: CancellationScope {
  /// The statement whose routine has asked for this one.
  private var caller: StatementScope?
  /// Set for a client's statement.
  var run: StatementRun?
  /// Set if the statement has begun without a task: its first attempt goes on with this.
  var rest: (@LoopActor () async throws(AttemptFailure) -> StatementResult)?
  
  /// The savepoint at its start, if its queries must not see its own writes. Its STABLE functions share it.
  var startSavepoint: UInt32?
  /// The rows of its parts that have run, by their names.
  var parts: [String: RowStore] = [:]
  var hasParts = false
  /// What its triggers and functions have written.
  var changedByRoutines: Set<PlannedWrite> = []
  /// With `shardWork`: what each fragment of an input has done, by `Fragment.name`.
  var fragmentWork: [String: Explanation.Work] = [:]
  private var snapshot: SharedSnapshot?
  /// That of the last STABLE function which a VOLATILE one has called by itself.
  private var snapshotOfCall: (number: Int, snapshot: SharedSnapshot)?

  init(timeoutMilliseconds: Int = 0, counter: HoldingCounter) {
    super.init(timeoutMilliseconds: timeoutMilliseconds, counter: counter)
  }

  init(within scope: StatementScope, sees sight: NestedStatement.Sight) {
    caller = scope
    switch sight {
    case .own: break
    case .statement: (snapshot, startSavepoint) = (scope.sharedSnapshot(isNeeded: true), scope.startSavepoint)
    case .call(let number):
      if scope.snapshotOfCall?.number != number { scope.snapshotOfCall = (number, SharedSnapshot()) }
      snapshot = scope.snapshotOfCall?.snapshot
    }
    super.init(counter: scope.counter, within: scope)
  }

  /// Whether a routine runs the statement.
  var isNested: Bool { caller != nil }

  /// Tells the statements that run this one what it writes.
  func noteRoutineWrites(_ writes: [PlannedWrite]) {
    guard let caller else { return }
    caller.changedByRoutines.formUnion(writes)
    caller.noteRoutineWrites(writes)
  }

  /// What its queries see; nil: each takes what it needs.
  func sharedSnapshot(isNeeded: Bool) -> SharedSnapshot? {
    if isNeeded, snapshot == nil { snapshot = SharedSnapshot() }
    return snapshot
  }

  /// Before its query runs again. The parts of a statement keep theirs.
  func forgetSnapshot() { if caller == nil, !hasParts { snapshot = nil } }

  

  package override func finish() {
    (snapshot, snapshotOfCall) = (nil, nil)
    if !parts.isEmpty { parts = [:] }
    super.finish()
  }
}
