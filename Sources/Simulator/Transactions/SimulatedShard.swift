import Coordination
import HashTreeCollections
import Metadata

/// A shard with three replicas. The simulation of the metadata group covers the same consensus, so here the log is just
/// a list, whose end may be lost with the leader.
final class SimulatedShard {
  /// The state after applying the log.
  struct State {
    var index: UInt64 = 0
    /// The tablets on the shard, with their written cells.
    var tablets = [Int: TreeDictionary<Int, Cell>]()
    var fences: [Int: Fence] = [:]
    var arrivals: [Int: Arrival] = [:]
    /// The metadata index by which tablets were created or dropped; older metadata would undo that.
    var metadataIndex: UInt64 = 0
    /// The last entry that changed each tablet.
    var versions = [Int: UInt64]()
    var prepared: [GlobalTransactionID: Prepared] = [:]
    /// Transactions committed by a single entry.
    var recent: TreeDictionary<TransactionName, UInt64> = [:]
    var decisionIndex: UInt64 = 0

    func cell(_ number: Int) -> Cell { tablets[Cells.tablet(number)]?[number] ?? Cells.initial(number) }

    mutating func write(_ writes: [(cell: Int, value: Cell)]) {
      for (cell, value) in writes {
        tablets[Cells.tablet(cell)]?[cell] = value
        versions[Cells.tablet(cell)] = index
      }
    }
  }

  struct Prepared {
    var id: GlobalTransactionID
    var name: TransactionName
    var participants: [ShardID]
    var writes: [(cell: Int, value: Cell)]
    var at: UInt64
    /// Its log entry.
    var index: UInt64 = 0
    var tablets: Set<Int> { Set(writes.map { Cells.tablet($0.cell) }) }
  }

  enum Entry {
    case commit(TransactionName, [(cell: Int, value: Cell)])
    case prepare(Prepared)
    case finish(GlobalTransactionID, TransactionOutcome, index: UInt64)
    /// Tablets to create and to drop according to the metadata.
    case schema(created: [Int], dropped: [Int], metadataIndex: UInt64)
    case fence(Int, MigrationID, attempt: UInt32, FenceAction, metadataIndex: UInt64)
    case arrival(Int, MigrationID, ArrivalStep)
  }

  static let replicaCount = 3

  let number: Int
  let id: ShardID
  let replicas: [SimulatedProcess]
  var state = State()
  /// Former leaders that may not know it yet.
  var deposed: [ShardLeader] = []
  /// The leader according to consensus.
  var leader: ShardLeader?
  /// There is no quorum until then, so nothing is committed.
  var stalledUntil: UInt64 = 0
  /// The log refuses entries.
  var isBusy = false
  /// The log's entries after `logStart`.
  var log: [Entry] = []
  var logStart: UInt64 = 0
  /// Past states, as applied by lagging followers.
  var past: [State] = []
  /// Snapshots of rows, by replica.
  var snapshots: [[MigrationID: Snapshot]] = [[:], [:], [:]]
  var end: Int { replicas[0].end }
  /// Counts the elections.
  var term: UInt64 = 0
  /// What followers have learned from the entries. One stands for all.
  var followerClock: CommitClock
  /// For each cell, the commits to it, with the value before each.
  var commits: [Int: [(timestamp: Timestamp, index: UInt64, before: Cell)]] = [:]
  /// The latest commit to each tablet.
  var lastCommits: [Int: Timestamp] = [:]
  /// Each transaction's newest request at any replica. A real compute node stays with one replica, which keeps this number.
  var sequences: [TransactionName: UInt32] = [:]
  /// Transactions that can no longer commit. This stands for tickets, which the profile `fencing` tests.
  var cancelled: Set<TransactionName> = []

  init(number: Int, end: Int, _ mutants: CoordinationMutants) {
    followerClock = CommitClock(mutants: mutants)
    self.number = number
    id = ShardID(rawValue: UInt32(number + 1))
    replicas = (0..<Self.replicaCount).map { _ in SimulatedProcess(end: end) }
  }
}

/// A replica that leads, or believes so: the state in its process's memory.
final class ShardLeader {
  enum ProposalResult { case applied, refused, lostLeadership }

  let shard: SimulatedShard
  let replica: Int
  let life: UInt32
  let term: UInt64
  /// Whether it is still the leader according to consensus.
  var isPresent = true
  /// Its last applied state, if it is no longer the leader.
  var lastState: SimulatedShard.State?
  var state: SimulatedShard.State { lastState ?? shard.state }
  /// Decided commits that statements see before the log has them, and how many there have been.
  var shown: [(prepared: SimulatedShard.Prepared, timestamp: Timestamp)] = []
  var shownCount: UInt64 = 0
  /// The state with those.
  var visibleState: SimulatedShard.State {
    var visible = state
    visible.index += 1
    for commit in shown { visible.write(commit.prepared.writes) }
    visible.index -= 1
    return visible
  }
  /// Whether it answers as leader.
  var isServing = false
  var proposals: [(entry: SimulatedShard.Entry, timestamp: Timestamp?, done: (ProposalResult) -> Void)] = []
  var open: [TransactionName: OpenTransaction] = [:]
  /// The transactions whose commit or first phase this leader has proposed, until they end.
  var sealed: [TransactionName: OpenTransaction] = [:]
  var locks = SimulatedLocks()
  var participant: CommitParticipant
  var clock: CommitClock
  /// It has got the entries up to this one as a copy of the state, without their commits' history.
  var copiedIndex: UInt64 = 0
  /// How far its wall clock is ahead.
  var skewMicroseconds: UInt64 = 0
  /// The state at the cut of each tablet that has begun to move away, by tablet and epoch.
  var departures: [Int: [UInt64: SimulatedShard.State]] = [:]
  var waiters: [CommitParticipant.Waiter: (CommitParticipant.Effect) -> Void] = [:]
  var lastWaiter: CommitParticipant.Waiter = 0
  var isTicking = false
  /// The tablets match the metadata at this index.
  var consumedIndex: UInt64 = 0
  var isReconciling = false
  var isTidying = false
  /// Tablets that transactions can no longer lock, because a fence is being logged.
  var fencing: Set<Int> = []
  /// Cuts of this shard's tablets under way, and when this leader first saw them.
  var cuts: [MigrationID: (attempt: UInt32, since: UInt64)] = [:]
  var isExpiring = false
  /// For a mutant: ignores fences of earlier leaders.
  var forgetsFences = false
  /// The replica of another shard that last answered as its leader.
  var sourceReplica = 0
  /// Steps of moves under way, with the callbacks for their results.
  var jobs: [MoveJob: [(ShardAnswer.Body) -> Void]] = [:]
  var process: SimulatedProcess { shard.replicas[replica] }

  init(_ shard: SimulatedShard, replica: Int, patience: UInt64, _ mutants: CoordinationMutants) {
    self.shard = shard
    self.replica = replica
    life = shard.replicas[replica].life
    (clock, term) = (shard.followerClock, shard.term)
    participant = CommitParticipant(
      patienceMilliseconds: patience, decisionIndex: shard.state.decisionIndex, mutants: mutants)
  }

  /// The open transaction, unless it has gone on at another replica.
  func current(_ name: TransactionName) -> OpenTransaction? {
    open[name].flatMap { $0.sequence == shard.sequences[name] ? $0 : nil }
  }

  func close() {
    proposals = []
    (open, sealed) = ([:], [:])
    locks = SimulatedLocks()
    waiters = [:]
    fencing = []
    jobs = [:]
  }
}
