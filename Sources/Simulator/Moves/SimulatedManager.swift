import Coordination
import Metadata

/// A cluster manager. One of them acts, as determined by an epoch in the log.
final class SimulatedManager {
  let number: Int
  let process: SimulatedProcess
  /// The epoch for which it was elected; nil: it is not acting.
  var epoch: UInt64?
  /// Since when the acting manager has not answered.
  var silentSince: UInt64?
  var isElecting = false
  /// When it first saw each open decision.
  var seen: [GlobalTransactionID: UInt64] = [:]
  var drivers: [MigrationID: MigrationDriver] = [:]
  /// The last step requested by each driver.
  var numbers: [MigrationID: Int] = [:]
  /// The replica of each shard that last answered as leader.
  var leaders = [Int](repeating: 0, count: Cells.shardCount)
  var isTicking = false
  var nodeID: NodeID { NodeID(rawValue: UInt64(200 + number)) }

  init(number: Int, process: SimulatedProcess) {
    self.number = number
    self.process = process
  }

  /// Resets the memory of a starting process.
  func begin() {
    epoch = nil
    silentSince = nil
    isElecting = false
    seen = [:]
    drivers = [:]
    numbers = [:]
    leaders = [Int](repeating: 0, count: Cells.shardCount)
    isTicking = false
  }
}

/// The history of moves according to the log.
struct MoveHistory {
  var result = MoveResult()
  var plans: [MigrationID: MigrationPlan] = [:]
  var plannedAt: [TabletID: UInt64] = [:]
  /// Migrations whose tablets are on their way back.
  var reversed: Set<MigrationID> = []
  /// How long a shard waits for a manager to end a cut.
  var longestCut: UInt64 = 5_000_000
  /// Tables for whose cut reads are waiting.
  var awaited: Set<Int> = []
  /// The last event of each tablet.
  var changedAt: [TabletID: UInt64] = [:]
}

/// Statistics of the moves of one or more runs.
package struct MoveResult: Sendable {
  /// Planned moves.
  package var planned: UInt64 = 0
  /// Changed routes.
  package var routed: UInt64 = 0
  /// Of these, splits and merges.
  package var splits: UInt64 = 0
  package var merges: UInt64 = 0
  package var completed: UInt64 = 0
  package var rolledBack: UInt64 = 0
  /// Routes that were moved back.
  package var reversed: UInt64 = 0
  /// Cuts ended by shards because no manager did.
  package var expired: UInt64 = 0
  /// Repeated attempts.
  package var retries: UInt64 = 0
  /// Replanned statements.
  package var replanned: UInt64 = 0

  /// All zero.
  package init() {}

  /// Adds the statistics of another run.
  package mutating func add(_ other: MoveResult) {
    planned += other.planned
    routed += other.routed
    splits += other.splits
    merges += other.merges
    completed += other.completed
    rolledBack += other.rolledBack
    reversed += other.reversed
    expired += other.expired
    retries += other.retries
    replanned += other.replanned
  }
}
