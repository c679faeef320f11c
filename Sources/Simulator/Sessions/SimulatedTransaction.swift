import Coordination
import Metadata
import TransactionModel

/// A session's transaction: its steps and progress.
final class SimulatedTransaction {
  enum Step {
    /// Cells on any shards, read one shard after another or as one snapshot.
    case read([Int])
    case write(Int, CellChange)
    /// One statement with several writes.
    case insert([CellWrite])
    case savepoint
    case release
    case rollBackTo
    /// The client does nothing for so long, perhaps while a shard changes its leader.
    case pause(microseconds: UInt64)
  }

  private(set) var name: TransactionName
  let compute: SimulatedCompute
  var machine: TransactionMachine
  /// nil: its client runs nothing else.
  var session: Int?
  /// It reads all shards as of one moment.
  var isCluster = false
  /// Its snapshots are timestamps. Else it does what older compute nodes do, which shards still serve.
  var usesTimestamps = false
  var snapshot: SimulatedSessions.TimedSnapshot?
  var rollsBack = false
  /// Its client cancels some statements while their requests are on the way.
  var cancels = false
  var steps: ArraySlice<Step>
  /// The client's own list of open savepoints: the number of writes before each.
  var savepoints: [Int] = []
  var paths: Set<TransactionPath> = []
  /// What the session does immediately after the commit.
  var followUp: [[Step]] = []
  /// Reads this table's shard first, and the others once it has moved, or at the deadline.
  var awaitsMove: (table: Int, until: UInt64)?
  /// REPEATABLE READ: the epoch at which each slot was read or written.
  var usedEpochs: [Int: UInt64] = [:]
  /// How often a statement was replanned.
  var replans = 0
  /// Since when it has been waiting for a write.
  var waitingSince: UInt64?
  /// Counts the stopped statements, whose late answers are ignored.
  private(set) var stops = 0

  init(_ compute: SimulatedCompute, _ machine: TransactionMachine, _ steps: [Step]) {
    (name, self.compute, self.machine, self.steps) = (compute.nextName(), compute, machine, steps[...])
  }

  var isOver: Bool { machine.state == .ended }
  var isRepeatableRead: Bool { machine.modes.isolation.hasOneSnapshot }
  var isSerializable: Bool { machine.modes.isolation == .serializable }
  /// Reads that the commit will check must go to the tablet's present shard.
  var readsFormerRoutes: Bool { machine.hasSnapshot && (!isSerializable || machine.cannotWrite) }

  func stopStatement() {
    stops += 1
    waitingSince = nil
  }

  /// Returns the former name.
  @discardableResult
  func rename() -> TransactionName {
    let former = exchange(&name, with: compute.nextName())
    (compute.running[former], compute.running[name]) = (nil, self)
    return former
  }
}
