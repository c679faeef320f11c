import Coordination
import Metadata

/// A compute node: its sessions, and the commits that it coordinates.
final class SimulatedCompute {
  let number: Int
  let process: SimulatedProcess
  var ledger: CommitLedger
  /// The replica of each shard that last answered as leader.
  var leaders = [Int](repeating: 0, count: Cells.shardCount)
  /// The open transactions of its sessions.
  var running: [TransactionName: SimulatedTransaction] = [:]
  /// The routes of the slots, the metadata index from which it has them, and the image in which it has looked last.
  var routes: [TabletDefinition] = []
  var routesIndex: UInt64 = 0
  var routesImage = Image()
  var lastName: UInt64 = 0
  var startedAt: UInt64 = 0
  var isResolving = false
  /// A session gets nil if a shard did not answer.
  var rounds = RoundSchedule<(SimulatedSessions.TimedSnapshot?) -> Void>()
  /// By shard, from the last answer to a question for its clock.
  var askedTerms: [Int: UInt64] = [:]
  /// The snapshots of older compute nodes are taken one at a time.
  var snapshots: [() -> Void] = []
  var isTakingSnapshot = false
  /// The waits last reported.
  var previousWaits = WaitGraph<TransactionName>([])
  var isLookingForDeadlocks = false
  /// Whether it watches for deadlocks, because some of its transactions wait for writes.
  var isWatching = false

  init(number: Int, process: SimulatedProcess) {
    self.number = number
    self.process = process
    ledger = CommitLedger(node: TransactionWorld.nodeID(compute: number), startMicroseconds: 1)
  }

  func close() {
    running = [:]
    (snapshots, rounds) = ([], RoundSchedule())
  }

  /// A new name from its number, the start of its process, and a counter.
  func nextName() -> TransactionName {
    lastName += 1
    return TransactionName(Self.bytes(UInt64(number)) + Self.bytes(startedAt) + Self.bytes(lastName))
  }

  /// Whether the transaction belongs to one of its live sessions.
  func owns(_ name: TransactionName) -> Bool { running[name] != nil && process.isUp }

  private static func bytes(_ number: UInt64) -> [UInt8] {
    (0..<8).map { UInt8(truncatingIfNeeded: number >> (56 - 8 * $0)) }
  }

  /// Resets the memory of a starting process.
  func begin(at time: UInt64, _ mutants: CoordinationMutants) {
    ledger = CommitLedger(
      node: TransactionWorld.nodeID(compute: number), startMicroseconds: time, mutants: mutants)
    leaders = [Int](repeating: 0, count: Cells.shardCount)
    running = [:]
    routes = []
    (rounds, askedTerms) = (RoundSchedule(mutants: mutants), [:])
    (routesIndex, routesImage) = (0, Image())
    lastName = 0
    startedAt = time
    isResolving = false
    snapshots = []
    isTakingSnapshot = false
    previousWaits = WaitGraph([])
    isLookingForDeadlocks = false
    isWatching = false
  }
}
