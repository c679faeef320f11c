import EventLoop
import LogStore
import Logging
import Raft
import ReplicaCore
import SegmentedLog

/// Runs a `ReplicaCore` on the loop and connects it to the durable log, the transport, snapshot files, a state machine,
/// a timer, and pending completions. The core decides what happens when.
///
/// The log writes on its own thread, so the leader's disk works in parallel with the followers'. Proposals of one turn
/// of the loop share a write and a message.
@LoopActor
package final class Replica<Machine: StateMachine>: TurnParticipant {
  /// The configuration.
  package let configuration: ReplicaConfiguration
  /// The replicated state machine.
  package let machine: Machine
  /// Called when role, term or leader changed, after the state machine was told.
  package var onChange: (@LoopActor (ReplicaStatus) -> Void)?
  /// Called once if the replica ends because its disk or its state machine failed.
  package var onFailure: (@LoopActor (ReplicaError) -> Void)?

  /// Called after each message of another member, which may have acknowledged entries.
  package var onMessage: (@LoopActor () -> Void)?

  let transport: any RaftTransport
  let logger: Logger
  let snapshots: SnapshotStore
  /// Counters since start.
  package internal(set) var statistics = ReplicaStatistics()
  private(set) var logDisk: FileDisk?

  enum State {
    case created
    case running(LogStore)
    case ended(ReplicaError)
  }
  var state = State.created
  // Replaced at start by one made from the log.
  var core: ReplicaCore

  // The actions being carried out: a callback may cause the next event.
  var actions: [ReplicaCore.Action] = []
  var isPerforming = false
  var isRegistered = false
  var timer: LoopTimer?
  private var promiseTimer: LoopTimer?
  var timerDeadline: UInt64 = .max

  /// Whether the state machine waits for disk space.
  private var isMachineFull = false
  /// Whether the log grew so long that it was compacted although an operation under way still needs it.
  package internal(set) var isHoldOverruled = false

  /// The snapshot whose size the core knows.
  var measuredSnapshot: UInt64?
  /// Snapshots on their way to followers.
  var snapshotsBeingSent = 0

  // Applying.
  var applied = AppliedBatch()
  var isApplying = false
  /// The next batch, read while the current one is applied.
  var ahead: EntryRead?
  var whenApplierRests: [@LoopActor () -> Void] = []

  // Completions of proposals, which get an output; and of reads and changes, which get nil or an error.
  var proposals = Completions<Proposer>()
  var waiters = Completions<@LoopActor (ReplicaError?) -> Void>()

  /// Makes a replica that uses the given transport.
  package init(configuration: ReplicaConfiguration, machine: Machine, transport: any RaftTransport) {
    self.configuration = configuration
    self.machine = machine
    self.transport = transport
    var logger = Logger(label: "replica")
    logger[metadataKey: "group"] = "\(configuration.groupID)"
    logger[metadataKey: "member"] = "\(configuration.nodeID)"
    self.logger = logger
    snapshots = SnapshotStore(directory: configuration.dataDirectory + "/snapshots")
    core = ReplicaCore(
      id: configuration.nodeID, options: configuration.core, recovered: .fresh(.empty), appliedIndex: 0, seed: 0,
      atMilliseconds: 0)
  }

  /// Opens the log, restores the snapshot if the state is behind it, and joins the group.
  package func start() async throws(ReplicaStartError) {
    guard case .created = state else { throw .other("a replica can be started only once") }
    let log: LogStore
    var recovered: Raft.Recovered
    do throws(LogStoreError) {
      _ = try FileDisk(path: configuration.dataDirectory)
      let disk = try FileDisk(path: configuration.dataDirectory + "/log", archive: configuration.archiveFolder)
      logDisk = disk
      (log, recovered) = try await LogStore.open(configuration.log, on: disk) { [logger, configuration] error in
        logger.critical(
          """
          the disk of \(configuration.dataDirectory) is full (\(error)): this member starts when there is space. Free space there
          """)
      }
    } catch { throw .log(error) }
    do throws(ReplicaStartError) {
      let appliedIndex = try await restore(&recovered, log)
      core = ReplicaCore(
        id: configuration.nodeID, options: configuration.core, recovered: recovered,
        appliedIndex: appliedIndex, seed: configuration.seed ?? UInt64.random(in: 0...UInt64.max),
        atMilliseconds: now)
    } catch {
      await log.close()
      throw error
    }
    state = .running(log)
    // `end` breaks these cycles. A weak reference would slow down every retain and release.
    log.onWritten = { [self] sequence in handle(.written(through: sequence)) }
    log.onFailure = { [self] in fail($0.description) }
    log.onFull = { [self] _ in diskFull() }
    for damage in log.damages { logger.error("\(damage)") }
    if let loss = log.loss { logger.critical("\(loss)") }
    if recovered.promised != nil { watchPromise() }
    transport.setMembers(core.raft.configuration.members)
    do { try transport.start(self) } catch {
      await stop()
      throw .other("\(error)")
    }
    if log.isFull { diskFull() }
    handle(.started)
  }

  /// Leaves the group and closes the log. Pending calls fail with `stopped`.
  package func stop() async {
    guard case .running(let log) = state else { return }
    end(.stopped)
    await transport.stop()
    if isApplying {
      await withCheckedContinuation { continuation in whenApplierRests.append { continuation.resume() } }
    }
    await log.close()
    snapshots.close()
  }

  /// The replica's current status.
  package var status: ReplicaStatus {
    let nowMilliseconds = now
    let members = core.raft.configuration.members.map { member in
      let progress = core.raft.progress.first { $0.id == member.id }
      let isSelf = member.id == configuration.nodeID
      let isLeader = core.raft.role == .leader
      return ReplicaStatus.MemberStatus(
        id: member.id, address: member.address, isVoter: core.raft.configuration.isVoter(member.id),
        isLeaving: core.raft.configuration.isVoter(member.id) && !core.raft.configuration.voters.contains(member.id),
        matchIndex: !isLeader ? nil : isSelf ? core.raft.durableIndex : progress?.matchIndex,
        isAlive: !isLeader
          ? nil : isSelf || progress.map { core.raft.isAlive($0, atMilliseconds: nowMilliseconds) } ?? false)
    }
    return ReplicaStatus(
      role: core.raft.role, isReady: core.isReady, term: core.raft.hardState.term, leaderID: core.raft.leaderID,
      leaderAddress: leaderAddress, commitIndex: core.raft.commitIndex, appliedIndex: core.appliedIndex,
      lastIndex: core.raft.lastIndex, promisedIndex: core.raft.promised?.index,
      firstIndex: core.raft.terms.baseIndex + 1,
      snapshotIndex: core.raft.snapshot.index,
      configurationIndex: core.raft.configurationIndex, contactMilliseconds: contactMilliseconds,
      isDiskFull: core.raft.isDiskFull, isJoint: core.raft.configuration.isJoint,
      members: members)
  }

  /// How long this replica has been out of contact; see `ReplicaStatus`.
  package var contactMilliseconds: UInt64? {
    core.raft.contactMilliseconds.map { now > $0 ? now - $0 : 0 }
  }

  /// Ends the group's rest, because somebody waits for its leader or depends on fresh news of it.
  package func wake() { handle(.wake) }

  /// Whether the stream to a member is open. It closes some seconds after the member falls silent.
  package func isConnected(to member: UInt64) -> Bool { transport.isConnected(to: member) }

  /// See `Raft.extendsLeases`.
  package func extendLeases() { core.extendLeases() }

  /// The leader, if known.
  package var leaderID: UInt64? { core.raft.leaderID }

  /// The last entry known to be committed.
  package var commitIndex: UInt64 { core.raft.commitIndex }

  /// On the leader: how many voting followers have the entry on disk.
  package func followerCount(having index: UInt64) -> Int { core.raft.followerCount(having: index) }

  /// Says how many followers clients wait for, so that these get new entries at once.
  package func setAwaitedFollowers(_ count: Int) { core.setAwaitedFollowers(count) }

  /// Brings an entry that was just proposed, and the news of its commit, to all followers without delay.
  package func hurry(through index: UInt64) { core.hurry(through: index) }

  /// The last entry that the state machine contains.
  package var appliedIndex: UInt64 { core.appliedIndex }

  /// Whether this replica leads and has applied all entries before its term.
  package var isLeader: Bool { core.isReady }

  var leaderAddress: String? { core.raft.leaderID.flatMap { core.raft.configuration.member($0)?.address } }

  var notLeader: ReplicaError {
    // A leader that is still applying earlier entries cannot decide anything yet, and knows no other leader.
    core.raft.role == .leader
      ? .notLeader(leaderID: nil, leaderAddress: nil)
      : .notLeader(leaderID: core.raft.leaderID, leaderAddress: leaderAddress)
  }

  var now: UInt64 { Loop.now / 1_000_000 }

  var log: LogStore? {
    guard case .running(let log) = state else { return nil }
    return log
  }

  /// While nobody leads, repeatedly logs which entries are missing: if no member has them, that needs an operator.
  func watchPromise() {
    guard promiseTimer?.isActive != true else { return }
    promiseTimer = LoopTimer(afterMilliseconds: 10_000, repeatMilliseconds: 30_000) {
      guard let promised = self.core.raft.promised else {
        self.logger.notice("the log has recovered all lost entries")
        self.promiseTimer?.cancel()
        return
      }
      guard self.core.raft.leaderID == nil else { return }
      self.logger.critical(
        """
        entries \(self.core.raft.lastIndex + 1) to \(promised.index) (of term \(promised.term)) were lost here, and no \
        member that has them leads: start the members that are down, or restore the group from a backup
        """)
    }
  }

  /// Called by the state machine's owner when it lacks the space to apply committed entries, or has it again.
  package func setMachineFull(_ isFull: Bool) {
    isMachineFull = isFull
    diskFull()
  }

  private func diskFull() {
    guard let log else { return }
    let isFull = log.isFull || isMachineFull
    guard isFull != core.raft.isDiskFull else { return }
    if isFull {
      logger.critical(
        """
        the disk of \(configuration.dataDirectory) is full: this member does not lead and takes no entries until there \
        is space again
        """)
    } else {
      logger.notice("the disk of \(configuration.dataDirectory) has space again")
    }
    handle(.diskFull(isFull))
  }

  func fail(_ reason: String) {
    guard case .running(let log) = state else { return }
    logger.critical("the replica stops: \(reason)")
    end(.failed(reason))
    Task { @LoopActor in
      await transport.stop()
      await log.close()
    }
    onFailure?(.failed(reason))
  }

  private func end(_ error: ReplicaError) {
    state = .ended(error)
    timer?.cancel()
    timer = nil
    promiseTimer?.cancel()
    core.handle(.stopped, atMilliseconds: now)
    perform()
  }
}
