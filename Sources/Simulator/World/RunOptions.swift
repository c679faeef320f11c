import MetadataLog
import Raft

/// The options of a run. Equal options give equal runs, byte for byte.
package struct RunOptions: Sendable {
  /// The source of all randomness.
  package var seed: UInt64
  /// The possible faults.
  package var profile: Profile
  /// Virtual time, in seconds.
  package var seconds: UInt64
  /// Duration of turmoil and calm together, in seconds; nil: the profile's, or all of a shorter run.
  package var cycleSeconds: UInt64?
  /// Excluded kinds of fault.
  package var without: FaultKinds = []
  /// No further faults after this many, not counting those of single messages.
  package var maximumFaults = Int.max
  /// The number of clients; nil: determined by the seed.
  package var clients: Int?
  /// The bug in the code under test; nil: none.
  package var mutant: Mutant?
  /// Whether the run ends at the first violation.
  package var stopsAtViolation = true
  /// Receives a trace of the run, line by line; nil: no text is generated.
  package var trace: (@Sendable (String) -> Void)?

  /// Makes the options for a profile.
  package init(seed: UInt64, profile: Profile) {
    self.seed = seed
    self.profile = profile
    seconds = profile == .fencing || profile == .indexes ? 600 : 3600
  }

  var effectiveCycleSeconds: UInt64 { cycleSeconds ?? min(seconds, profile == .fencing ? 150 : 600) }

  /// Runs the profile's world to the end.
  package func run() -> RunResult {
    switch profile {
    case .fencing: FencingWorld(self).run()
    case .indexes: IndexWorld(self).run()
    default: World(self).run()
    }
  }
}

/// A broken invariant.
package struct Violation: Sendable, Equatable, CustomStringConvertible {
  /// Virtual time, in microseconds.
  package var time: UInt64
  /// The invariant, with its number in docs/testing/simulator.md if it has one.
  package var invariant: String
  /// What was observed.
  package var text: String

  package var description: String {
    "\(time / 1_000_000).\(String(1_000_000 + time % 1_000_000).dropFirst()) s: \(invariant): \(text)"
  }
}

/// Statistics of the transactions of one or more runs.
package struct TransactionResult: Sendable {
  /// Started transactions.
  package var begun: UInt64 = 0
  /// Transactions reported as committed.
  package var committed: UInt64 = 0
  /// Of these, those that wrote to several shards.
  package var distributed: UInt64 = 0
  /// Reads of all accounts at one moment.
  package var snapshots: UInt64 = 0
  /// How often a shard asked the log to abort.
  package var doubts: UInt64 = 0
  package var deadlocks: UInt64 = 0
  /// Errors with SQLSTATE 40001.
  package var conflicts: UInt64 = 0
  /// How many committed transactions took each path.
  package var paths: [TransactionPath: UInt64] = [:]

  /// All zero.
  package init() {}

  /// Adds the statistics of another run.
  package mutating func add(_ other: TransactionResult) {
    begun += other.begun
    committed += other.committed
    distributed += other.distributed
    snapshots += other.snapshots
    doubts += other.doubts
    deadlocks += other.deadlocks
    conflicts += other.conflicts
    paths.merge(other.paths, uniquingKeysWith: +)
  }
}

/// The result of a run.
package struct RunResult: Sendable {
  /// A hash of everything that happened: equal hashes mean equal runs.
  package var traceHash: UInt64 = 0
  /// The number of events.
  package var events: UInt64 = 0
  /// Elapsed virtual time, in microseconds.
  package var microseconds: UInt64 = 0
  /// Faults by kind, in the order of `FaultKind.allCases`.
  package var faults = [UInt64](repeating: 0, count: FaultKind.allCases.count)
  /// The highest number of concurrent faults.
  package var overlap = 0
  /// The broken invariants.
  package var violations: [Violation] = []
  /// Acknowledged appends.
  package var appends: UInt64 = 0
  /// Answered linearizable reads.
  package var reads: UInt64 = 0
  /// Records delivered to subscribers.
  package var delivered: UInt64 = 0
  /// Statistics of transactions, if the profile has them.
  package var transactions = TransactionResult()
  /// Statistics of moves, if the profile has them.
  package var moves = MoveResult()
  /// Statistics of the profile `fencing`.
  package var fencing = FencingResult()
  /// The number of leaders.
  package var terms: UInt64 = 0
  /// Committed membership changes.
  package var memberships: UInt64 = 0
  /// The number of node restarts.
  package var restarts: UInt64 = 0
  /// Without faults: median and 99th percentile latency of appends at the client, in microseconds.
  package var calmLatency50: UInt64 = 0
  package var calmLatency99: UInt64 = 0
  /// Without faults: messages between nodes and synchronizations, per thousand commits.
  package var calmMessagesPerThousandCommits: UInt64 = 0
  package var calmSynchronizationsPerThousandCommits: UInt64 = 0

  /// The total number of faults.
  package var faultCount: UInt64 { faults.reduce(0, +) }
}
