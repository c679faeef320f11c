/// Consensus without I/O: `step` takes an input and returns what to do (Ongaro and Ousterhout, 2014; Ongaro's thesis
/// for pre-vote, check-quorum, leadership transfer, ReadIndex and membership changes).
///
/// A value: no clock, no thread, no file. Each input carries the time, and the random generator is seeded, so the same
/// inputs give the same effects, byte for byte. Not copyable, because reading a property from another module could
/// otherwise copy the whole value. Its bytes are still copied for a call that is not `mutating`, so frequent queries are
/// `mutating` although they change nothing.
///
/// Invariants:
/// - `commitIndex` ≤ `log.lastIndex`, never falls, and nothing at or below it is ever replaced.
/// - `appliedIndex` (what the shell was told to apply) ≤ `commitIndex`, and is durable here.
/// - No message leaves before the hard state that it reveals is durable (`send`).
/// - A leader only appends to its log.
/// - The members in force are those of the log's last configuration, committed or not: campaigns use them, and an
///   installed snapshot replaces them.
package struct Raft: Sendable, ~Copyable {
  /// This node's id.
  package let id: NodeID
  /// The disk that holds this node's log; 0 if it has no identity.
  package let disk: UInt64
  /// The settings.
  package let options: Options
  /// How many followers the leader's clients wait for. If that is more than a quorum needs, no follower is spared.
  package var awaitedFollowers = 0
  /// Entries up to this one go to all followers at once, and so does the news of their commit, whatever the options say.
  package var urgentIndex: UInt64 = 0
  /// Whether leases grow with the round trip. Set it only if no member can restart with a lower `leaseMilliseconds`.
  package var extendsLeases = false

  /// The node's role in its group.
  package internal(set) var role = Role.follower
  /// Term and vote.
  package internal(set) var hardState: HardState
  /// The term's leader, if known.
  package internal(set) var leaderID: NodeID?
  /// Why this node last stopped leading.
  package internal(set) var leadershipLoss: LeadershipLoss?
  /// The last entry known to be committed.
  package internal(set) var commitIndex: UInt64
  /// The last entry that the shell was told to apply.
  package internal(set) var appliedIndex: UInt64
  /// The position that this log had promised to hold, while it lacks acknowledged entries because of damage.
  package internal(set) var promised: LogPosition?
  // The promise question's id, drawn once per run (0 before), and when it may be asked again.
  var promiseQuestionID: UInt64 = 0
  var promiseQuestionDue: (term: UInt64, time: UInt64) = (0, 0)
  /// Whether the disk is full: the node votes and follows, but accepts no entries and does not lead.
  package internal(set) var isDiskFull = false
  /// The latest snapshot of this node's state.
  package internal(set) var snapshot: SnapshotMetadata
  /// The term of every entry of the log.
  package internal(set) var terms: TermIndex
  /// As leader: the replication state of the other members, sorted by id.
  package internal(set) var progress: [Progress] = []

  var recent: RecentEntries
  var configurations: ConfigurationHistory
  var writes: WriteQueue
  var random: SplitMix64
  var effects: [Effect] = []
  var now: UInt64

  // What the shell was last told.
  private struct Standing: Sendable, Equatable {
    var role: Role
    var term: UInt64
    var leaderID: NodeID?
  }
  private var announced: Standing

  // The writes after which the hard state, the last entries and the promise are durable.
  var hardStateSequence: UInt64 = 0
  var entriesSequence: UInt64 = 0
  var promiseSequence: UInt64 = 0

  // Following.
  var electionDeadline: UInt64 = 0
  var lastLeaderContact: UInt64?
  // The leader whose connection broke: what still arrives from it was sent before, or over another connection.
  var brokenLeaderID: NodeID?
  // The leader last given up, and the attempts since then to elect another one.
  var lostLeaderID: NodeID?
  var promptCampaigns = 0
  var deferredCampaigns = 0
  var isLateTickExcused = false

  // The end of the leases that this node has granted.
  var grantedUntil: UInt64 = 0

  var rest = Rest()
  var latency = Latency()
  var stopwatch = Stopwatch()
  var reach = Reach()

  // Campaigning. This node's own vote counts once it is durable.
  var votes: [NodeID: Bool] = [:]
  var isOwnVoteDurable = false

  // Leading.
  var heartbeatDeadline: UInt64 = 0
  var quorumCheckDeadline: UInt64 = 0
  var firstIndexOfTerm: UInt64 = 0
  var flushedIndex: UInt64 = 0
  var isReplicationDue = false
  /// When entries are due that a spare follower has not been sent.
  var spareDeadline = UInt64.max
  /// When the last round began, and since when entries wait without a commit.
  var roundMilliseconds: UInt64 = 0
  var commitAwaitedSince: UInt64 = 0
  var uncommitted = UncommittedBytes()
  var transfer: Transfer?
  var reads = PendingReads()
  var lease = LeadersLease()

  // Disks not yet recorded in the configuration, and those already reported as wrong.
  var observedDisks: [NodeID: UInt64] = [:]
  var reportedDisks: [NodeID: UInt64] = [:]

  /// What a node recovers from its log at start.
  package struct Recovered: Sendable {
    /// Term and vote.
    package var hardState: HardState
    /// The latest snapshot; for a new group index 0, with the initial configuration.
    package var snapshot: SnapshotMetadata
    /// The terms of the entries; its base is at or before the snapshot.
    package var terms: TermIndex
    /// The configuration entries after the base, in order.
    package var configurations: [(index: UInt64, configuration: Configuration)]
    /// The configuration in force at the base.
    package var baseConfiguration: Configuration
    /// An entry known to be committed, for instance because the durable state contains it.
    package var commitIndex: UInt64
    /// The position that the log had promised to hold, if damage has shortened it; nil if it is complete.
    package var promised: LogPosition?
    /// The random id of the log's directory; 0 if it has none.
    package var disk: UInt64 = 0

    /// Makes the description of a log.
    package init(
      hardState: HardState, snapshot: SnapshotMetadata, terms: TermIndex, baseConfiguration: Configuration,
      configurations: [(index: UInt64, configuration: Configuration)], commitIndex: UInt64,
      promised: LogPosition? = nil
    ) {
      self.hardState = hardState
      self.snapshot = snapshot
      self.terms = terms
      self.baseConfiguration = baseConfiguration
      self.configurations = configurations
      self.commitIndex = commitIndex
      self.promised = promised
    }

    /// A new group: an empty log and the given members.
    package static func fresh(_ configuration: Configuration) -> Recovered {
      Recovered(
        hardState: HardState(), snapshot: SnapshotMetadata(index: 0, term: 0, configuration: configuration),
        terms: TermIndex(baseIndex: 0, baseTerm: 0), baseConfiguration: configuration, configurations: [],
        commitIndex: 0)
    }
  }

  /// Makes a follower from the recovered log, all of which counts as durable.
  package init(id: NodeID, options: Options, recovered: Recovered, seed: UInt64, atMilliseconds now: UInt64) {
    precondition(id != 0, "0 is not a member's number")
    self.id = id
    self.options = options
    disk = recovered.disk
    self.now = now
    hardState = recovered.hardState
    promised = options.mutants.contains(.forgetsPromise) ? nil : recovered.promised
    snapshot = recovered.snapshot
    terms = recovered.terms
    recent = RecentEntries(limitBytes: options.recentBytes)
    configurations = ConfigurationHistory(base: recovered.baseConfiguration, at: recovered.terms.baseIndex)
    for item in recovered.configurations where !options.mutants.contains(.forgetsMembersAtRestart) {
      configurations.append(item.configuration, at: item.index)
    }
    writes = WriteQueue(durableIndex: recovered.terms.lastIndex)
    random = SplitMix64(seed: seed)
    commitIndex = min(max(recovered.commitIndex, recovered.snapshot.index), recovered.terms.lastIndex)
    appliedIndex = commitIndex
    flushedIndex = recovered.terms.lastIndex
    announced = Standing(role: .follower, term: recovered.hardState.term, leaderID: nil)
    electionDeadline = now + electionWait()
    // A leader that this node's vote alone can replace has no lease.
    if configuration.voters != [id] || configuration.isJoint, !options.mutants.contains(.forgetsLeaseAtRestart) {
      grantedUntil = now + options.leaseMilliseconds
    }
    settlePromise()
  }

  /// Processes an input at a time (milliseconds of a monotonic clock) and returns what to do.
  package mutating func step(_ input: Input, atMilliseconds now: UInt64) -> [Effect] {
    var result: [Effect] = []
    step(input, atMilliseconds: now, into: &result)
    return result
  }

  /// The same, into an empty buffer whose storage is reused for the next step's effects.
  package mutating func step(_ input: Input, atMilliseconds now: UInt64, into buffer: inout [Effect]) {
    precondition(buffer.isEmpty, "effects would be carried out in the wrong order")
    self.now = max(self.now, now)
    if input.isWork { wake() }
    switch input {
    case .tick: tick()
    case .receive(let message): receive(message)
    case .propose(let payloads): propose(payloads)
    case .flush: flush()
    case .written(let sequence): written(through: sequence)
    case .entriesRead(let follower, let term, let entries): entriesRead(for: follower, term: term, entries)
    case .snapshotSent(let follower, let term, let index): snapshotSent(to: follower, term: term, index: index)
    case .snapshotReceived(let metadata, let from, let term): snapshotReceived(metadata, from: from, term: term)
    case .snapshotTaken(let metadata, let through): snapshotTaken(metadata, compactThrough: through)
    case .readIndex(let id): readIndex(id: id, from: self.id)
    case .transferLeadership(let target): transferLeadership(to: target)
    case .changeMembership(let changes): changeMembership(changes)
    case .connected(let peer): connected(peer)
    case .disconnected(let peer): disconnected(peer)
    case .diskFull(let isFull): setDiskFull(isFull)
    case .campaign: if role != .leader { preCampaign() }
    case .wake: break
    }
    announceRole()
    swap(&buffer, &effects)
  }

  /// Appends one command as leader and returns its index. The next flush writes and sends it. Produces no effects.
  package mutating func propose(_ payload: [UInt8], atMilliseconds now: UInt64) throws(Refusal) -> UInt64 {
    self.now = max(self.now, now)
    try checkProposal(sizeBytes: payload.count + 32)
    return append(.command, payload)
  }

  /// When the next tick is due, in milliseconds; `.max` if none is.
  package var nextDeadline: UInt64 {
    mutating get {
      guard role == .leader else { return leaderID != nil || mayCampaign ? electionDeadline : .max }
      // With more than three arguments, `min` allocates.
      return min(min(heartbeatDeadline, quorumCheckDeadline), min(spareDeadline, transfer?.deadline ?? .max))
    }
  }

  /// Whether a flush would send or write something.
  package var needsFlush: Bool {
    mutating get {
      role == .leader && (flushedIndex < terms.lastIndex || isReplicationDue || reads.wantsRound || lease.isRoundDue)
    }
  }

  /// The configuration in force.
  package var configuration: Configuration { configurations.current }
  /// Index of the entry that holds it.
  package var configurationIndex: UInt64 { configurations.currentIndex }
  /// The configuration in force at the commit index.
  package var committedConfiguration: Configuration? { configurations.configuration(at: commitIndex) }
  /// The last entry that is durable here.
  package var durableIndex: UInt64 { writes.durableIndex }
  /// The last write that is known to be durable.
  package var writtenSequence: UInt64 { writes.writtenSequence }
  /// The last entry of the log.
  package var lastIndex: UInt64 { terms.lastIndex }
  /// As leader: its first entry; once this one is committed and applied, so are all before it.
  package var leaderStartIndex: UInt64? { role == .leader ? firstIndexOfTerm : nil }

  /// The metadata for a snapshot that contains all entries up to an index; nil if that is unknown.
  package func snapshotMetadata(at index: UInt64) -> SnapshotMetadata? {
    let place = options.mutants.contains(.describesOldMembers) ? terms.baseIndex : index
    guard let term = terms.term(at: index), let members = configurations.configuration(at: place) else { return nil }
    return SnapshotMetadata(index: index, term: term, configuration: members)
  }

  // MARK: - Shared by all roles

  private mutating func announceRole() {
    let standing = Standing(role: role, term: hardState.term, leaderID: leaderID)
    guard standing != announced else { return }
    announced = standing
    effects.append(.roleChanged(role, term: standing.term, leader: leaderID))
  }

  /// Sends once the given write, and the hard state that the message reveals, are durable.
  mutating func send(
    _ body: Message.Body, to peer: NodeID, term: UInt64? = nil, after sequence: UInt64 = 0,
    network: Message.NetworkReport = .init()
  ) {
    var message = Message(from: id, to: peer, term: term ?? hardState.term, body: body, fromDisk: disk)
    message.network = network
    let needed = options.mutants.contains(.votesBeforeDurable) ? sequence : max(hardStateSequence, sequence)
    effects.append(.send(message, after: needed <= writes.writtenSequence ? 0 : needed))
  }

  mutating func setHardState(_ state: HardState) {
    guard state != hardState else { return }
    assert(state.term > hardState.term || (state.term == hardState.term && hardState.vote == nil))
    hardState = state
    hardStateSequence = writes.issue(lastIndex: flushedIndex, at: now)
    effects.append(.writeHardState(state, sequence: hardStateSequence))
  }

  mutating func commit(through index: UInt64) {
    guard index > commitIndex else { return }
    precondition(index <= terms.lastIndex, "only entries of the log are committed")
    commitIndex = index
    applyCommitted()
  }

  /// Applies what is committed and durable here: the state is never ahead of the node's own log.
  mutating func applyCommitted() {
    let bound = min(commitIndex, writes.durableIndex)
    guard bound > appliedIndex else { return }
    appliedIndex = bound
    effects.append(.apply(through: bound))
  }

  mutating func written(through sequence: UInt64) {
    writes.written(through: sequence, at: now)
    if role == .candidate, !isOwnVoteDurable, writes.writtenSequence >= hardStateSequence {
      isOwnVoteDurable = true
      recordVote(from: id, isGranted: true)
    }
    if role == .leader { advanceCommit() }
    applyCommitted()
  }

  mutating func electionWait() -> UInt64 {
    let timeout = electionTimeoutMilliseconds
    return timeout + timeout / 10 + random.next(below: timeout * 2 / 5)
  }
}
