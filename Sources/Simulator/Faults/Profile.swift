/// Which kinds of fault a run may have.
package enum Profile: String, CaseIterable, Sendable {
  /// A random subset of all kinds (Groce and others, 2012: omitting some faults finds bugs that all faults hide).
  case swarm
  /// All kinds at once.
  case storm
  case network, disk, process, time, membership, subscribers
  /// No faults: measures the cost of a commit.
  case calm
  /// More damage than the copies can repair: the group must halt rather than lose or invent entries.
  case ruin
  /// Transactions over several shards in addition to the group, with a random subset of the faults of all of them.
  case transactions
  /// The same with all kinds at once.
  case transactionStorm = "transaction-storm"
  /// Transactions, with a group in which only the leader changes.
  case commits
  /// Tablets move between shards while transactions use them, with a random subset of all faults.
  case moves
  /// The same with all kinds at once.
  case moveStorm = "move-storm"
  /// Tablets move, with a group in which only the leader changes.
  case shuffles
  /// Compute nodes commit, lock, define and notify while they are paused, cut off and fenced (`FencingWorld`).
  case fencing
  /// Global indexes are built, read and dropped beside writers (`IndexWorld`).
  case indexes

  /// The kinds that the profile allows.
  var kinds: FaultKinds {
    switch self {
    case .swarm, .storm: return FaultKinds.all.subtracting(FaultKinds(FaultKind.ofTransactions))
    case .moves, .moveStorm: return FaultKinds.all.subtracting(FaultKinds(.version))
    // Late metadata and reads during a cut matter only if tablets move.
    case .transactions, .transactionStorm:
      return Profile.moves.kinds.subtracting(FaultKinds([.stalledFeed, .lateRead]))
    case .shuffles:
      return FaultKinds([.drop, .delay, .duplicate, .replay, .oneWay, .split, .transfer] + FaultKind.ofTransactions)
    case .commits: return Profile.shuffles.kinds.subtracting(FaultKinds([.stalledFeed, .lateRead]))
    case .fencing:
      return FaultKinds([
        .drop, .duplicate, .delay, .split, .oneWay, .bridge, .pause, .clockDrift, .computeCrash, .computePause,
        .shardCrash, .shardDeposed, .shardPause, .shardStall, .stalledFeed,
      ])
    case .indexes: return FaultKinds([.computeCrash, .computePause, .shardCrash, .stalledFeed])
    case .calm: return []
    case .network:
      return FaultKinds([.drop, .duplicate, .replay, .delay, .split, .oneWay, .bridge, .slowLink, .halfOpen, .reset])
    case .disk:
      return FaultKinds([
        .drop, .delay, .crash, .powerCut, .slowDisk, .stalledDisk, .hungDisk, .fullDisk, .writeError, .syncError,
        .fullAtSync,
        .bitRot, .lostWrite, .misdirectedWrite, .oldBackup, .blankDisk, .readError, .swappedFile, .missingFile,
        .foreignDisk, .snapshot,
      ])
    case .process:
      return FaultKinds([
        .drop, .duplicate, .delay, .reset, .crash, .crashLoop, .pause, .powerCut, .slowApply, .snapshot, .version,
      ])
    case .time:
      return FaultKinds([.drop, .delay, .oneWay, .split, .bridge, .pause, .clockJump, .clockDrift, .clockFreeze])
    case .membership:
      return FaultKinds([
        .drop, .duplicate, .delay, .split, .oneWay, .crash, .membership, .transfer, .changedAddress, .snapshot,
        .forcedQuorum,
      ])
    case .subscribers:
      return FaultKinds([
        .drop, .delay, .crash, .split, .snapshot, .stalledSubscriber, .reconnectStorm, .wrongIndex, .slowApply,
      ])
    case .ruin:
      return FaultKinds([
        .drop, .delay, .crash, .powerCut, .bitRot, .lostWrite, .misdirectedWrite, .swappedFile, .missingFile, .slowDisk,
      ])
    }
  }

  /// Whether compute nodes run transactions over several shards.
  package var hasTransactions: Bool {
    self == .transactions || self == .transactionStorm || self == .commits || hasMoves
  }

  /// Whether tablets move.
  package var hasMoves: Bool { self == .moves || self == .moveStorm || self == .shuffles }

  /// Whether a run uses only about half of the kinds.
  var isSwarm: Bool { self == .swarm || self == .transactions || self == .moves }

  /// The profiles used in turn for consecutive seeds.
  package static let rotation: [Profile] = [
    .swarm, .storm, .network, .swarm, .disk, .process, .swarm, .time, .membership, .subscribers,
  ]

  /// The profile of a seed, if none was given.
  package static func rotating(_ seed: UInt64) -> Profile { rotation[Int(seed % UInt64(rotation.count))] }
}
