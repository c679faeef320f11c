import Coordination
import MetadataLog
import Raft
import ReplicaCore
import SegmentedLog
import TransactionModel

/// A deliberate bug in the code under test, to prove that the simulator finds it: known bugs of other systems, and the
/// classic ones. Each is a switch where the bug would be; all are off in production.
package enum Mutant: String, CaseIterable, Sendable {
  case acknowledgesBeforeDurable = "acknowledges-before-durable"
  case skipsSynchronization = "skips-synchronization"
  case snapshotIndexReadLate = "applied-index-beside-state"
  case leadsWithHungDisk = "leads-with-hung-disk"
  case keepsMembersAtSnapshot = "keeps-members-at-snapshot"
  case forgetsMembersAtRestart = "forgets-members-at-restart"
  case describesOldMembers = "removed-member-returns"
  case trustsAnyDisk = "blank-disk-votes"
  case electsSlowVoter = "elects-slow-voter"
  case starvesBehind = "starves-subscriber"
  case buffersForSlow = "buffers-for-slow-subscriber"
  case skipsCompactedRecords = "loses-events-at-compaction"
  case bookmarksAhead = "bookmark-beyond-last-event"
  case repeatsBatchEnds = "repeats-events"
  case servesBeforeReplay = "serves-before-replay"
  case ignoresRejections = "wedged-after-conflict"
  case forgetsRequests = "retry-applied-twice"
  case snapshotInOnePiece = "snapshot-blocks-loop"
  case neverForgivesFullDisk = "full-disk-kills"
  case keepsFillForRetry = "full-disk-leaves-gap"
  case trustsUnsynchronized = "trusts-unsynchronized"
  case votesBeforeDurable = "votes-before-durable"
  case countsOldTerms = "counts-old-terms"
  case readsWithoutRound = "reads-of-deposed-leader"
  case readsBeforeApplied = "reads-before-applied"
  case skipsLogCheck = "skips-log-check"
  case changesMembersAtOnce = "changes-members-at-once"
  case forgetsPromise = "forgets-promise"
  case keepsUnknownPromise = "keeps-unknown-promise"
  case takesDamageForTorn = "takes-damage-for-torn"
  case keepsSpeculation = "keeps-speculation"
  case refusesBeforeFinal = "refuses-before-final"
  case skipsUnknownEvents = "skips-unknown-events"
  case toleratesRollback = "tolerates-old-backup"
  case takesForeignDisk = "takes-foreign-disk"
  case keepsOldAddress = "keeps-old-address"
  case forcesStaleSurvivor = "forces-stale-survivor"
  case abortsAlone = "aborts-without-log"
  case believesItself = "late-coordinator-decides"
  case finishesBeforeDecision = "finishes-before-decision"
  case answersBeforeDecision = "answers-before-decision"
  case reusesNames = "reuses-transaction-names"
  case neverResolves = "decisions-grow"
  case resolvesUnheard = "forgets-decision-early"
  case forgetsFailedFinish = "forgets-failed-finish"
  case readsPastPrepared = "reads-past-prepared"
  case holdsNothing = "snapshot-holds-nothing"
  case reachesNothing = "snapshot-reaches-nothing"
  case stampsWithinSnapshot = "stamps-within-snapshot"
  case readsPastStamped = "reads-past-stamped"
  case servesOlderSnapshots = "serves-older-snapshots"
  case followsClockBack = "follows-clock-back"
  case joinsRunningRound = "joins-running-round"
  case asksNoClocks = "asks-no-clocks"
  case losesPreparedAtFailover = "loses-prepared-at-failover"
  case forgetsLocksAtFailover = "forgets-locks-at-failover"
  case readsUnconfirmed = "deposed-shard-leader-reads"
  case ignoresDeadlocks = "ignores-deadlocks"
  case forgetsCommitted = "forgets-committed"
  case overlooksUnchanged = "overlooks-unchanged-rows"
  case commitsHalfUndone = "commits-half-undone"
  case restartsDespiteWrites = "restarts-despite-writes"
  case forgetsUndoneReads = "forgets-undone-reads"
  case ignoresRivals = "serializable-ignores-rivals"
  case fencesUnderWriters = "cuts-under-writers"
  case routesBeforeDrained = "routes-before-drained"
  case appliesChangesTwice = "applies-changes-twice"
  case leavesOrphan = "leaves-orphan"
  case leavesFence = "leaves-fence"
  case readsAfterRoute = "reads-after-route"
  case liftsByOldMetadata = "lifts-fence-early"
  case servesByOldMetadata = "serves-by-old-metadata"
  case snapshotForgetsPrepared = "snapshot-forgets-prepared"
  case forgetsFencesAtFailover = "forgets-fences-at-failover"
  case rereadsAfterMove = "rereads-after-move"
  case snapshotsLaggingReplica = "snapshots-lagging-replica"
  case snapshotIgnoresMoves = "snapshot-ignores-moves"
  case followsLate = "follows-late"
  case liftsUnasked = "lifts-fence-alone"
  case followsAgain = "follows-again"
  case fencesOneSource = "merge-fences-one-piece"
  case followsOneSource = "merge-follows-one-piece"
  case sortsNoChanges = "split-sorts-no-changes"
  case votesDespiteLease = "votes-despite-lease"
  case campaignsDespiteLease = "campaigns-despite-lease"
  case forgetsLeaseAtRestart = "forgets-lease-at-restart"
  case countsLeaseFromAnswer = "counts-lease-from-answer"
  case trustsClocks = "trusts-clocks"
  case keepsLeaseInTransfer = "keeps-lease-in-transfer"
  case checksLeaseLate = "checks-lease-late"
  case resendsBlindly = "resends-blindly"
  case takesForgottenForAborted = "takes-forgotten-for-aborted"
  case commitsAfterCancellation = "commits-after-cancellation"
  case commitsWhenFenced = "commits-when-fenced"
  case retiresWithoutAllShards = "retires-without-all-shards"
  case retiresWithinLease = "retires-within-lease"
  case freesAdvisoryLocksWhenFenced = "frees-advisory-locks-early"
  case freesTableLocksWhenFenced = "frees-table-locks-early"
  case joinsWithoutFencedLocks = "joins-without-fenced-locks"
  case grantsUnrestored = "grants-unrestored"
  case believesLateGrant = "believes-late-grant"
  case obeysOvertakenRelease = "obeys-overtaken-release"
  /// A loop takes the silence of another one for consent.
  case goesOnWithoutFence = "goes-on-without-fence"
  /// A session releases its locks while its commit may still take effect.
  case unlocksInDoubt = "unlocks-in-doubt"
  /// A definition whose append has timed out releases its table locks, and is recorded later.
  case definesAfterUnlock = "defines-after-unlock"
  /// A loop that has just dropped its table locks at its fence grants them to a waiting guest.
  case grantsWhenFenced = "grants-when-fenced"
  /// A session does not release a refused advisory lock, which a delayed try may still get.
  case forgetsRefusedLock = "forgets-refused-lock"
  /// Listeners are ended before a commit in doubt takes effect, so their successors miss it.
  case endsListenersInDoubt = "ends-listeners-in-doubt"
  /// A new loop does not learn which notifications were announced before.
  case joinsWithoutAnnouncements = "joins-without-announcements"
  /// LISTEN does not wait for fenced epochs, which may still commit.
  case listensBeforeRetirement = "listens-before-retirement"
  case readableBeforeFilled = "readable-before-filled"
  case fillsWithoutLocks = "fills-without-locks"
  /// A batch of entries commits although its rows' locks were lost with a leader.
  case fillsAfterLostLocks = "fills-after-lost-locks"
  /// A shard runs a write that was planned before the global index was write-only.
  case acceptsOldPlans = "accepts-old-plans"
  /// A snapshot reads a global index that became readable after it.
  case readsYoungerIndex = "reads-younger-index"

  /// The system that had the bug, or the paper that describes it.
  package var origin: String {
    switch self {
    case .acknowledgesBeforeDurable, .skipsSynchronization: "etcd #14370"
    case .snapshotIndexReadLate: "etcd #13766"
    case .leadsWithHungDisk: "etcd #13527, hashicorp/raft #503"
    case .keepsMembersAtSnapshot: "openraft #1808"
    case .forgetsMembersAtRestart: "etcd #19557"
    case .describesOldMembers: "etcd #13196"
    case .trustsAnyDisk: "KAFKA-14077"
    case .electsSlowVoter: "tikv #18058"
    case .starvesBehind: "etcd #17529"
    case .buffersForSlow: "etcd #16839"
    case .skipsCompactedRecords: "etcd #18089, #19179, #17780"
    case .bookmarksAhead: "EventStore #4970"
    case .servesBeforeReplay: "Redpanda #13614"
    case .ignoresRejections: "hashicorp/raft #612"
    case .forgetsRequests: "jetcd 0.8.2"
    case .snapshotInOnePiece: "canonical/raft #222"
    case .neverForgivesFullDisk: "dqlite #283"
    case .countsOldTerms: "Raft paper, figure 8"
    case .readsWithoutRound: "Raft paper, section 8"
    case .votesBeforeDurable, .skipsLogCheck: "Raft paper, figure 2"
    case .changesMembersAtOnce: "raft-dev, 2015"
    case .abortsAlone: "citus #1030, #2095"
    case .believesItself: "Klustron"
    case .neverResolves: "citus #1614"
    case .losesPreparedAtFailover: "vitess #2850"
    case .finishesBeforeDecision, .answersBeforeDecision, .reusesNames, .resolvesUnheard, .forgetsFailedFinish,
      .readsPastPrepared, .holdsNothing, .reachesNothing, .forgetsLocksAtFailover, .readsUnconfirmed,
      .ignoresDeadlocks, .forgetsCommitted, .overlooksUnchanged, .stampsWithinSnapshot, .readsPastStamped,
      .servesOlderSnapshots, .followsClockBack, .asksNoClocks, .commitsHalfUndone, .restartsDespiteWrites,
      .forgetsUndoneReads, .ignoresRivals, .joinsRunningRound:
      "own"
    case .fencesUnderWriters, .routesBeforeDrained, .appliesChangesTwice, .leavesOrphan, .leavesFence, .readsAfterRoute,
      .liftsByOldMetadata, .servesByOldMetadata, .snapshotForgetsPrepared, .forgetsFencesAtFailover, .rereadsAfterMove,
      .snapshotsLaggingReplica,
      .snapshotIgnoresMoves, .followsLate, .liftsUnasked, .followsAgain, .fencesOneSource, .followsOneSource,
      .sortsNoChanges:
      "own"
    case .votesDespiteLease, .campaignsDespiteLease, .forgetsLeaseAtRestart, .countsLeaseFromAnswer, .trustsClocks,
      .keepsLeaseInTransfer, .checksLeaseLate:
      "Raft thesis, section 6.4.1"
    case .resendsBlindly, .takesForgottenForAborted, .commitsAfterCancellation, .commitsWhenFenced,
      .retiresWithoutAllShards, .retiresWithinLease, .freesAdvisoryLocksWhenFenced, .freesTableLocksWhenFenced,
      .joinsWithoutFencedLocks,
      .grantsUnrestored, .believesLateGrant, .obeysOvertakenRelease, .goesOnWithoutFence, .unlocksInDoubt,
      .definesAfterUnlock,
      .grantsWhenFenced, .forgetsRefusedLock, .endsListenersInDoubt, .joinsWithoutAnnouncements,
      .listensBeforeRetirement:
      "own"
    case .readableBeforeFilled, .fillsWithoutLocks, .fillsAfterLostLocks, .acceptsOldPlans, .readsYoungerIndex:
      "own"
    case .repeatsBatchEnds, .readsBeforeApplied, .forgetsPromise, .takesDamageForTorn, .keepsSpeculation,
      .refusesBeforeFinal, .skipsUnknownEvents, .toleratesRollback, .takesForeignDisk, .keepsOldAddress,
      .forcesStaleSurvivor, .keepsUnknownPromise, .keepsFillForRetry, .trustsUnsynchronized:
      "own"
    }
  }

  /// The profiles in which it is likely to show.
  package var profiles: [Profile] {
    switch self {
    case .acknowledgesBeforeDurable, .skipsSynchronization, .votesBeforeDurable, .snapshotIndexReadLate,
      .forgetsRequests, .servesBeforeReplay, .snapshotInOnePiece, .skipsUnknownEvents:
      [.process, .swarm]
    case .neverForgivesFullDisk, .leadsWithHungDisk, .trustsAnyDisk, .forgetsPromise, .takesDamageForTorn,
      .toleratesRollback, .takesForeignDisk, .keepsUnknownPromise, .keepsFillForRetry, .trustsUnsynchronized:
      [.disk, .storm]
    case .keepsMembersAtSnapshot, .forgetsMembersAtRestart, .describesOldMembers, .changesMembersAtOnce,
      .keepsOldAddress, .forcesStaleSurvivor:
      [.membership, .storm]
    case .starvesBehind, .buffersForSlow, .skipsCompactedRecords, .bookmarksAhead, .repeatsBatchEnds:
      [.subscribers, .swarm]
    case .readsWithoutRound: [.time, .network]
    case .votesDespiteLease, .campaignsDespiteLease, .countsLeaseFromAnswer: [.network, .swarm]
    case .forgetsLeaseAtRestart: [.swarm, .storm]
    case .trustsClocks, .checksLeaseLate: [.time, .storm]
    case .keepsLeaseInTransfer: [.membership, .storm]
    case .electsSlowVoter, .ignoresRejections, .countsOldTerms, .readsBeforeApplied,
      .skipsLogCheck, .keepsSpeculation, .refusesBeforeFinal:
      [.network, .swarm, .process]
    case .abortsAlone, .believesItself, .finishesBeforeDecision, .answersBeforeDecision, .reusesNames, .neverResolves,
      .resolvesUnheard, .forgetsFailedFinish, .readsPastPrepared, .holdsNothing, .reachesNothing,
      .losesPreparedAtFailover, .forgetsLocksAtFailover, .readsUnconfirmed, .ignoresDeadlocks, .forgetsCommitted,
      .overlooksUnchanged, .stampsWithinSnapshot, .readsPastStamped, .servesOlderSnapshots, .followsClockBack,
      .asksNoClocks, .commitsHalfUndone, .restartsDespiteWrites, .forgetsUndoneReads, .ignoresRivals,
      .joinsRunningRound:
      [.commits, .transactions]
    case .fencesUnderWriters, .routesBeforeDrained, .appliesChangesTwice, .leavesOrphan, .leavesFence, .readsAfterRoute,
      .liftsByOldMetadata, .servesByOldMetadata, .snapshotForgetsPrepared, .forgetsFencesAtFailover, .rereadsAfterMove,
      .snapshotsLaggingReplica,
      .snapshotIgnoresMoves, .followsLate, .liftsUnasked, .followsAgain, .fencesOneSource, .followsOneSource,
      .sortsNoChanges:
      [.shuffles, .moves]
    case .resendsBlindly, .takesForgottenForAborted, .commitsAfterCancellation, .commitsWhenFenced,
      .retiresWithoutAllShards, .retiresWithinLease, .freesAdvisoryLocksWhenFenced, .freesTableLocksWhenFenced,
      .joinsWithoutFencedLocks,
      .grantsUnrestored, .believesLateGrant, .obeysOvertakenRelease, .goesOnWithoutFence, .unlocksInDoubt,
      .definesAfterUnlock,
      .grantsWhenFenced, .forgetsRefusedLock, .endsListenersInDoubt, .joinsWithoutAnnouncements,
      .listensBeforeRetirement:
      [.fencing]
    case .readableBeforeFilled, .fillsWithoutLocks, .fillsAfterLostLocks, .acceptsOldPlans, .readsYoungerIndex:
      [.indexes]
    }
  }

  /// Turns the bug on in the code under test.
  // Long function: one case for each mutant.
  func turnOn(_ settings: inout WorldSettings) {
    if let lease = leaseMutant {
      settings.raftMutants = lease
      settings.replica.raft.leaseMilliseconds = settings.replica.raft.heartbeatMilliseconds * 4
      settings.replica.raft.askedLeaseMilliseconds = .max
      settings.replica.raft.keepsIdleLeases = true
    }
    switch self {
    case .acknowledgesBeforeDurable: settings.raftMutants = .acknowledgesBeforeDurable
    case .skipsSynchronization: settings.logMutants = .skipsSynchronization
    case .snapshotIndexReadLate: settings.shellMutants = .snapshotIndexReadLate
    case .leadsWithHungDisk: settings.raftMutants = .leadsWithHungDisk
    case .keepsMembersAtSnapshot: settings.raftMutants = .keepsMembersAtSnapshot
    case .forgetsMembersAtRestart: settings.raftMutants = .forgetsMembersAtRestart
    case .describesOldMembers: settings.raftMutants = .describesOldMembers
    case .trustsAnyDisk: settings.raftMutants = .trustsAnyDisk
    case .electsSlowVoter: settings.raftMutants = .electsSlowVoter
    case .starvesBehind: settings.metadataMutants = .starvesBehind
    case .buffersForSlow: settings.metadataMutants = .buffersForSlow
    case .skipsCompactedRecords: settings.metadataMutants = .skipsCompactedRecords
    case .bookmarksAhead: settings.metadataMutants = .bookmarksAhead
    case .repeatsBatchEnds: settings.metadataMutants = .repeatsBatchEnds
    case .servesBeforeReplay: settings.replicaMutants = .servesBeforeReplay
    case .ignoresRejections: settings.raftMutants = .ignoresRejections
    case .forgetsRequests: settings.metadataMutants = .forgetsRequests
    case .snapshotInOnePiece: settings.shellMutants = .snapshotInOnePiece
    case .neverForgivesFullDisk: settings.logMutants = .neverForgivesFullDisk
    case .keepsFillForRetry: settings.logMutants = .keepsFillForRetry
    case .trustsUnsynchronized: settings.logMutants = .trustsUnsynchronized
    case .votesBeforeDurable: settings.raftMutants = .votesBeforeDurable
    case .countsOldTerms: settings.raftMutants = .countsOldTerms
    case .readsWithoutRound: settings.raftMutants = .readsWithoutRound
    case .readsBeforeApplied: settings.replicaMutants = .readsBeforeApplied
    case .skipsLogCheck: settings.raftMutants = .skipsLogCheck
    case .changesMembersAtOnce: settings.raftMutants = .changesMembersAtOnce
    case .forgetsPromise: settings.raftMutants = .forgetsPromise
    case .keepsUnknownPromise: settings.raftMutants = .keepsUnknownPromise
    case .takesDamageForTorn: settings.logMutants = .takesDamageForTorn
    case .keepsSpeculation: settings.metadataMutants = .keepsSpeculation
    case .refusesBeforeFinal: settings.metadataMutants = .refusesBeforeFinal
    case .skipsUnknownEvents: settings.metadataMutants = .skipsUnknownEvents
    case .toleratesRollback: settings.raftMutants = .toleratesRollback
    case .takesForeignDisk: settings.logMutants = .takesForeignDisk
    case .keepsOldAddress: settings.shellMutants = .keepsOldAddress
    case .forcesStaleSurvivor: settings.shellMutants = .forcesStaleSurvivor
    case .abortsAlone: settings.coordinationMutants = .abortsAlone
    case .believesItself: settings.coordinationMutants = .believesItself
    case .finishesBeforeDecision: settings.coordinationMutants = .finishesBeforeDecision
    case .answersBeforeDecision: settings.coordinationMutants = .answersBeforeDecision
    case .reusesNames: settings.coordinationMutants = .reusesNames
    case .neverResolves: settings.coordinationMutants = .neverResolves
    case .resolvesUnheard: settings.coordinationMutants = .resolvesUnheard
    case .forgetsFailedFinish: settings.coordinationMutants = .forgetsFailedFinish
    case .readsPastPrepared: settings.coordinationMutants = .readsPastPrepared
    case .holdsNothing: settings.coordinationMutants = .holdsNothing
    case .reachesNothing: settings.coordinationMutants = .reachesNothing
    case .stampsWithinSnapshot: settings.coordinationMutants = .stampsWithinSnapshot
    case .readsPastStamped: settings.coordinationMutants = .readsPastStamped
    case .servesOlderSnapshots: settings.coordinationMutants = .servesOlderSnapshots
    case .followsClockBack: settings.coordinationMutants = .followsClockBack
    case .joinsRunningRound: settings.coordinationMutants = .joinsRunningRound
    case .asksNoClocks: settings.shellMutants = .asksNoClocks
    case .losesPreparedAtFailover: settings.shellMutants = .losesPreparedAtFailover
    case .forgetsLocksAtFailover: settings.shellMutants = .forgetsLocksAtFailover
    case .readsUnconfirmed: settings.shellMutants = .readsUnconfirmed
    case .ignoresDeadlocks: settings.shellMutants = .ignoresDeadlocks
    case .forgetsCommitted: settings.shellMutants = .forgetsCommitted
    case .overlooksUnchanged: settings.shellMutants = .overlooksUnchanged
    case .commitsHalfUndone: settings.transactionMutants = .commitsHalfUndone
    case .restartsDespiteWrites: settings.transactionMutants = .restartsDespiteWrites
    case .forgetsUndoneReads: settings.transactionMutants = .forgetsUndoneReads
    case .ignoresRivals: settings.shellMutants = .ignoresRivals
    case .fencesUnderWriters: settings.shellMutants = .fencesUnderWriters
    case .routesBeforeDrained: settings.shellMutants = .routesBeforeDrained
    case .appliesChangesTwice: settings.shellMutants = .appliesChangesTwice
    case .leavesOrphan: settings.shellMutants = .leavesOrphan
    case .leavesFence: settings.shellMutants = .leavesFence
    case .readsAfterRoute: settings.shellMutants = .readsAfterRoute
    case .liftsByOldMetadata: settings.shellMutants = .liftsByOldMetadata
    case .servesByOldMetadata: settings.shellMutants = .servesByOldMetadata
    case .snapshotForgetsPrepared: settings.shellMutants = .snapshotForgetsPrepared
    case .forgetsFencesAtFailover: settings.shellMutants = .forgetsFencesAtFailover
    case .rereadsAfterMove: settings.shellMutants = .rereadsAfterMove
    case .snapshotsLaggingReplica: settings.shellMutants = .snapshotsLaggingReplica
    case .snapshotIgnoresMoves: settings.shellMutants = .snapshotIgnoresMoves
    case .followsLate: settings.shellMutants = .followsLate
    case .liftsUnasked: settings.shellMutants = .liftsUnasked
    case .followsAgain: settings.shellMutants = .followsAgain
    case .fencesOneSource: settings.shellMutants = .fencesOneSource
    case .followsOneSource: settings.shellMutants = .followsOneSource
    case .sortsNoChanges: settings.shellMutants = .sortsNoChanges
    case .votesDespiteLease, .campaignsDespiteLease, .forgetsLeaseAtRestart, .countsLeaseFromAnswer, .trustsClocks,
      .keepsLeaseInTransfer, .checksLeaseLate:
      break
    case .resendsBlindly, .takesForgottenForAborted, .commitsAfterCancellation, .commitsWhenFenced,
      .retiresWithoutAllShards, .retiresWithinLease, .freesAdvisoryLocksWhenFenced, .freesTableLocksWhenFenced,
      .joinsWithoutFencedLocks,
      .grantsUnrestored, .believesLateGrant, .obeysOvertakenRelease, .goesOnWithoutFence, .unlocksInDoubt,
      .definesAfterUnlock,
      .grantsWhenFenced, .forgetsRefusedLock, .endsListenersInDoubt, .joinsWithoutAnnouncements,
      .listensBeforeRetirement:
      // `FencingWorld` reads these from the options.
      break
    case .readableBeforeFilled, .fillsWithoutLocks, .fillsAfterLostLocks, .acceptsOldPlans, .readsYoungerIndex:
      // So does `IndexWorld`.
      break
    }
  }

  /// The switch in the real types that `FencingWorld` runs.
  var fencingMutants: FencingMutants {
    switch self {
    case .resendsBlindly: .resendsBlindly
    case .takesForgottenForAborted: .takesForgottenForAborted
    case .commitsAfterCancellation: .commitsAfterCancellation
    case .commitsWhenFenced: .commitsWhenFenced
    case .retiresWithoutAllShards: .retiresWithoutAllShards
    case .retiresWithinLease: .retiresWithinLease
    case .freesAdvisoryLocksWhenFenced: .freesAdvisoryLocksWhenFenced
    case .freesTableLocksWhenFenced: .freesTableLocksWhenFenced
    case .grantsUnrestored: .grantsUnrestored
    case .believesLateGrant: .believesLateGrant
    case .joinsWithoutFencedLocks: .joinsWithoutFencedLocks
    case .obeysOvertakenRelease: .obeysOvertakenRelease
    default: []
    }
  }

  /// The bugs of leases, which need runs with leases.
  private var leaseMutant: RaftMutants? {
    switch self {
    case .votesDespiteLease: .votesDespiteLease
    case .campaignsDespiteLease: .campaignsDespiteLease
    case .forgetsLeaseAtRestart: .forgetsLeaseAtRestart
    case .countsLeaseFromAnswer: .countsLeaseFromAnswer
    case .trustsClocks: .trustsClocks
    case .keepsLeaseInTransfer: .keepsLeaseInTransfer
    case .checksLeaseLate: .checksLeaseLate
    default: nil
    }
  }
}

/// Deliberate bugs in the simulated shell; in the real program they would be in `Replica`.
struct ShellMutants: OptionSet, Sendable {
  let rawValue: UInt32

  /// Writes a snapshot in one piece, which blocks the loop (canonical/raft #222).
  static let snapshotInOnePiece = ShellMutants(rawValue: 1 << 0)
  /// Gives a snapshot the index at the end of writing, with the contents of its start (etcd #13766).
  static let snapshotIndexReadLate = ShellMutants(rawValue: 1 << 1)
  /// The transport keeps a member's first address.
  static let keepsOldAddress = ShellMutants(rawValue: 1 << 2)
  /// Makes a survivor that lacks committed entries the only voter.
  static let forcesStaleSurvivor = ShellMutants(rawValue: 1 << 3)
  /// A shard's prepared transactions are lost with its leader (vitess #2850).
  static let losesPreparedAtFailover = ShellMutants(rawValue: 1 << 4)
  /// A new shard leader serves without the locks of prepared transactions.
  static let forgetsLocksAtFailover = ShellMutants(rawValue: 1 << 5)
  /// A shard's leader reads without confirming that it still leads.
  static let readsUnconfirmed = ShellMutants(rawValue: 1 << 6)
  /// Nobody looks for deadlocks across shards.
  static let ignoresDeadlocks = ShellMutants(rawValue: 1 << 7)
  /// A shard forgets what it has committed, and reports it as lost when asked again.
  static let forgetsCommitted = ShellMutants(rawValue: 1 << 8)
  /// Fences a tablet while transactions still hold rows of it.
  static let fencesUnderWriters = ShellMutants(rawValue: 1 << 9)
  /// Moves the route before the target has everything up to the fence.
  static let routesBeforeDrained = ShellMutants(rawValue: 1 << 10)
  /// The target applies changes twice.
  static let appliesChangesTwice = ShellMutants(rawValue: 1 << 11)
  /// The target keeps its copy when the move fails.
  static let leavesOrphan = ShellMutants(rawValue: 1 << 12)
  /// The source continues to refuse writes after the cut was abandoned.
  static let leavesFence = ShellMutants(rawValue: 1 << 13)
  /// The source answers reads until it hears of the new route.
  static let readsAfterRoute = ShellMutants(rawValue: 1 << 14)
  /// The source lifts a fence according to metadata older than the fence.
  static let liftsByOldMetadata = ShellMutants(rawValue: 1 << 15)
  /// A leader creates and drops tablets according to outdated metadata.
  static let servesByOldMetadata = ShellMutants(rawValue: 1 << 16)
  /// Reads the log from the snapshot on, and misses transactions prepared before and committed after it.
  static let snapshotForgetsPrepared = ShellMutants(rawValue: 1 << 17)
  /// A new leader of the source accepts writes despite the fence.
  static let forgetsFencesAtFailover = ShellMutants(rawValue: 1 << 18)
  /// REPEATABLE READ rereads a moved tablet, at a later moment.
  static let rereadsAfterMove = ShellMutants(rawValue: 1 << 19)
  /// Takes the snapshot on a replica that may lag behind the plan.
  static let snapshotsLaggingReplica = ShellMutants(rawValue: 1 << 20)
  /// A read of one moment checks only each shard's own tablets: it sees a tablet before its move, and what was written
  /// together with it after.
  static let snapshotIgnoresMoves = ShellMutants(rawValue: 1 << 21)
  /// The copy that stayed follows the target's log from its current end, not from where both copies were equal.
  static let followsLate = ShellMutants(rawValue: 1 << 22)
  /// Lifts a fence that no manager lifts in time without asking the log, although the target may still get the tablet.
  static let liftsUnasked = ShellMutants(rawValue: 1 << 23)
  /// A copy that owns the tablet again resumes following, if a leader or a running step does not know of the change.
  static let followsAgain = ShellMutants(rawValue: 1 << 24)
  /// A write that does not change the value takes no lock and conflicts with nothing.
  static let overlooksUnchanged = ShellMutants(rawValue: 1 << 25)
  /// A snapshot is taken at the compute node's own clock.
  static let asksNoClocks = ShellMutants(rawValue: 1 << 26)
  /// A merge cuts the writes of its first piece only.
  static let fencesOneSource = ShellMutants(rawValue: 1 << 27)
  /// A merge reads the logged changes of its first piece only.
  static let followsOneSource = ShellMutants(rawValue: 1 << 28)
  /// A split sorts the rows of its snapshot, and gives all later changes to the first piece.
  static let sortsNoChanges = ShellMutants(rawValue: 1 << 29)
  /// The check of a SERIALIZABLE transaction overlooks those that are prepared or being logged.
  static let ignoresRivals = ShellMutants(rawValue: 1 << 30)
}
