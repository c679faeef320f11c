import Raft

/// The single interpreter of consensus' effects, without I/O: events go in (`handle`), actions come out
/// (`takeActions`). `Replica` runs it over files and sockets, the simulator over its world.
///
/// It combines the consensus core with the rest of a replica's state: messages waiting for the disk, the state
/// machine's progress, and pending requests, each identified by a token that the shell chooses.
///
/// Invariants:
/// - `appliedIndex` ≤ committed, and durable here; only one `apply` or `restoreSnapshot` is under way at a time.
/// - A message leaves only when what it reveals is durable.
/// - Every token passed in comes out in exactly one action.
/// - `isReady` only while this node leads and has applied all entries before its term.
package struct ReplicaCore: Sendable, ~Copyable {
  /// Identifies a pending request; chosen by the shell and opaque here.
  package typealias Token = UInt64

  /// The settings.
  package let options: ReplicaOptions
  /// The consensus core.
  package private(set) var raft: Raft
  /// The last entry that the state machine contains.
  package private(set) var appliedIndex: UInt64
  /// Whether this replica leads and has applied all entries before its term.
  package private(set) var isReady = false
  /// Whether the replica has ended and ignores further events.
  package private(set) var isEnded = false

  var actions: [Action] = []
  private var effects: [Effect] = []
  private var now: UInt64
  // Messages that reveal what is not durable yet.
  private var delayed: [(message: Message, after: UInt64)] = []

  // Applying.
  private var applyTarget: UInt64
  private var snapshotToRestore: SnapshotMetadata?
  /// The write that resets the log to it. A state that is ahead of its log could not start.
  private var resetSequence: UInt64 = 0
  private var isApplying = false
  /// When a follower applies what it has collected; `.max`: nothing is due.
  private var applyDeadline = UInt64.max
  /// Entries up to here are not collected any longer, even if they take several batches.
  private var dueIndex: UInt64 = 0
  private var bytesSinceSnapshot = 0
  private var isTakingSnapshot = false

  // Pending requests.
  private var proposals = WaitingProposals()
  private var leadershipTerm: UInt64 = 0
  private var reads = WaitingReads()
  private var readSweepDeadline = UInt64.max
  private var changes: [(index: UInt64, token: Token)] = []
  private var transferToken: Token?

  private static let readSweepMilliseconds: UInt64 = 100
  /// A follower collects no more entries, because it would have to apply them before it could lead.
  private static let collectedEntries: UInt64 = 128

  /// Makes a replica from its recovered log and the last entry in its state; `StartDecision` checks that the two match.
  package init(
    id: NodeID, options: ReplicaOptions, recovered: Raft.Recovered, appliedIndex: UInt64, seed: UInt64,
    atMilliseconds now: UInt64
  ) {
    self.options = options
    self.appliedIndex = appliedIndex
    self.now = now
    var recovered = recovered
    // After damage, the state may contain entries that the log lost, so the leader must say what is committed.
    if recovered.promised == nil { recovered.commitIndex = max(recovered.commitIndex, appliedIndex) }
    raft = Raft(id: id, options: options.raft, recovered: recovered, seed: seed, atMilliseconds: now)
    applyTarget = raft.appliedIndex
  }

  /// Processes an event at a time (milliseconds of a monotonic clock).
  package mutating func handle(_ event: Event, atMilliseconds now: UInt64) {
    guard !isEnded else { return }
    self.now = max(self.now, now)
    switch event {
    case .started:
      // Nobody else can lead a group of one, so skip the election timeout.
      step(raft.configuration.voters == [raft.id] ? .campaign : .tick)
      applyNext()
    case .tick: tick()
    case .endOfTurn: endOfTurn()
    case .received(let message): step(.receive(message))
    case .connected(let member): step(.connected(member))
    case .disconnected(let member): step(.disconnected(member))
    case .written(let sequence): written(through: sequence)
    case .entriesRead(let follower, let term, let entries): step(.entriesRead(for: follower, term: term, entries))
    case .read(let token, let deadline): read(token, deadlineMilliseconds: deadline)
    case .applied(let index, let size): applied(through: index, sizeBytes: size)
    case .snapshotRestored(let metadata): restored(metadata)
    case .snapshotTaken(let metadata, let droppable): snapshotTaken(metadata, droppable: droppable)
    case .trimLog(let index): trimLog(through: index)
    case .snapshotSent(let member, let term, let index): step(.snapshotSent(to: member, term: term, index: index))
    case .snapshotReceived(let metadata, let leader, let term):
      step(.snapshotReceived(metadata, from: leader, term: term))
    case .diskFull(let isFull): step(.diskFull(isFull))
    case .wake: step(.wake)
    case .stopped: stopped()
    }
  }

  /// Moves the pending actions into an empty buffer, whose storage is reused for later ones.
  package mutating func takeActions(into buffer: inout [Action]) {
    precondition(buffer.isEmpty, "actions would be done in the wrong order")
    swap(&buffer, &actions)
  }

  /// Returns and clears the pending actions.
  package mutating func takeActions() -> [Action] {
    var taken: [Action] = []
    swap(&taken, &actions)
    return taken
  }

  /// Whether there are pending actions.
  package var hasActions: Bool { !actions.isEmpty }

  /// When the next tick is due, in milliseconds; `.max` if none is.
  package var nextDeadline: UInt64 {
    mutating get { isEnded ? .max : min(raft.nextDeadline, min(readSweepDeadline, applyDeadline)) }
  }

  /// See `Raft.isResting`. `Raft` also explains why such getters are `mutating`.
  package var isResting: Bool { mutating get { raft.isResting } }

  /// Whether the end of the turn would write or send something.
  package var needsEndOfTurn: Bool {
    mutating get { !isEnded && (raft.needsFlush || (reads.hasUnstarted && raft.leaderID != nil)) }
  }

  /// Whether a received snapshot is being restored or waits for it.
  package var hasSnapshotToRestore: Bool { snapshotToRestore != nil }

  // MARK: - Requests

  /// Appends an entry and returns its index. The token comes back when the entry is applied here, or can no longer be
  /// expected to be. A replica that does not lead or is not ready refuses, does nothing and keeps no token.
  package mutating func propose(_ payload: [UInt8], token: Token, atMilliseconds now: UInt64) throws(Refusal) -> UInt64
  {
    guard isReady else {
      if raft.isDiskFull, raft.leaderID == nil { throw .diskFull }
      throw .notLeader(raft.role == .leader ? nil : raft.leaderID)
    }
    let index = try raft.propose(payload, atMilliseconds: now)
    proposals.append(index: index, term: leadershipTerm, token: token)
    return index
  }

  /// Changes the members. The token comes back once the new configuration is committed and not joint.
  package mutating func changeMembers(
    _ wanted: [MembershipChange], token: Token, atMilliseconds now: UInt64
  ) throws(Refusal) {
    guard !isEnded else { throw .notLeader(nil) }
    try stepRefusable(.changeMembership(wanted), now)
    changes.append((raft.configurationIndex, token))
    settleChanges()
  }

  /// Hands leadership to a voter; 0: the most up-to-date one. The token comes back once this replica no longer leads.
  package mutating func transferLeadership(
    to member: NodeID, token: Token, atMilliseconds now: UInt64
  ) throws(Refusal) {
    guard !isEnded else { throw .notLeader(nil) }
    guard transferToken == nil else { throw .transferring }
    try stepRefusable(.transferLeadership(to: member), now)
    transferToken = token
  }

  /// Compaction keeps this entry and all after it. Set it before taking a snapshot.
  package var heldIndex: UInt64 = .max

  /// See `Raft.awaitedFollowers`.
  package mutating func setAwaitedFollowers(_ count: Int) { raft.awaitedFollowers = count }

  /// See `Raft.extendsLeases`.
  package mutating func extendLeases() { raft.extendsLeases = true }

  /// See `Raft.urgentIndex`.
  package mutating func hurry(through index: UInt64) { raft.urgentIndex = index }

  /// Size of the state in the latest snapshot. The next one waits for as many bytes of log, so that a large state is not rewritten
  /// after small changes (Ongaro's thesis, 5.1.3). Set it before reporting applied entries.
  package var latestSnapshotBytes = 0

  /// Claims the right to take a snapshot, which `Event.snapshotTaken` ends; false if one is already being taken.
  package mutating func beginSnapshot() -> Bool {
    guard !isEnded, !isTakingSnapshot else { return false }
    isTakingSnapshot = true
    bytesSinceSnapshot = 0
    return true
  }

  /// Whether this replica needs a snapshot that a leader offers. nil: the offer is outdated; false: it has all of it.
  package func wantsSnapshot(at index: UInt64, term: UInt64) -> Bool? {
    guard !isEnded, term >= raft.hardState.term else { return nil }
    return index > raft.commitIndex
  }

  // MARK: - Effects

  private mutating func step(_ input: Input) {
    raft.step(input, atMilliseconds: now, into: &effects)
    carryOut()
  }

  private mutating func stepRefusable(_ input: Input, _ now: UInt64) throws(Refusal) {
    self.now = max(self.now, now)
    raft.step(input, atMilliseconds: self.now, into: &effects)
    var refusal: Refusal?
    for case .refused(let reason) in effects { refusal = reason }
    carryOut()
    if let refusal { throw refusal }
  }

  private mutating func carryOut() {
    for effect in effects { carryOut(effect) }
    effects.removeAll(keepingCapacity: effects.count <= 1024)
    if !changes.isEmpty { settleChanges() }
  }

  private mutating func carryOut(_ effect: Effect) {
    switch effect {
    case .writeHardState(let state, let sequence): actions.append(.writeHardState(state, sequence: sequence))
    case .writeEntries(let entries, let sequence): actions.append(.writeEntries(entries, sequence: sequence))
    case .installSnapshot(let metadata, let sequence):
      actions.append(.resetLog(metadata, sequence: sequence))
      // After damage to the log, the state may contain a later snapshot than this one.
      if metadata.index > appliedIndex { (snapshotToRestore, resetSequence) = (metadata, sequence) }
      (applyTarget, applyDeadline) = (max(metadata.index, appliedIndex), .max)
      // The outputs of entries covered by the snapshot will never be known here.
      proposals.fail(.lostLeadership, &actions) { _, _ in false }
      applyNext()
    case .compact(let metadata, let through, let sequence):
      guard let base = raft.snapshotMetadata(at: through) else { break }
      actions.append(.compactLog(snapshot: metadata, base: base, sequence: sequence))
    case .writePromise(let position, let sequence): actions.append(.writePromise(position, sequence: sequence))
    case .send(let message, let after):
      if after <= raft.writtenSequence {
        actions.append(.send(message))
      } else if delayed.count < options.maximumDelayedMessages {
        delayed.append((message, after))
      }
    case .apply(let index):
      applyTarget = index
      applyNext()
    case .roleChanged(let role, let term, let leader): roleChanged(role, term: term, leader: leader)
    case .membersChanged(let members, _): actions.append(.membersChanged(members))
    case .readEntries(let follower, let term, let from, let through, let limitBytes):
      actions.append(.readEntries(for: follower, term: term, from: from, through: through, limitBytes: limitBytes))
    case .sendSnapshot(let follower, let term): actions.append(.sendSnapshot(to: follower, term: term))
    case .readReady(let id, let index):
      let applied = options.mutants.contains(.readsBeforeApplied) ? max(appliedIndex, index) : appliedIndex
      reads.confirm(id, index: index, appliedIndex: applied, &actions)
    case .readRefused(let id, _): reads.retryLater(id)
    case .transferAbandoned:
      if let token = transferToken { actions.append(.changeFailed(token, .timedOut)) }
      transferToken = nil
    case .foreignDisk(let recorded): actions.append(.foreignDisk(recorded: recorded))
    case .peerFault(let peer, let what): actions.append(.peerFault(from: peer, what))
    case .accepted, .refused: break
    }
  }

  private mutating func roleChanged(_ role: Role, term: UInt64, leader: NodeID?) {
    actions.append(.roleChanged(role, term: term, leader: leader))
    if role != .follower { applyNext() }
    if role != .leader || term != leadershipTerm { endLeadership(term: term) }
    if role == .leader { leadershipTerm = term }
    if role != .leader, leader != nil || role == .follower, let token = transferToken {
      actions.append(.changeDone(token))
      transferToken = nil
    }
    establishLeadership()
  }

  /// Proposals already committed will be applied and answered; the others fail, as they may or may not be committed.
  private mutating func endLeadership(term: UInt64) {
    // Entries missing from a stalled disk will not be applied soon: let clients ask the next leader.
    let reach = raft.isDiskStalled ? min(raft.commitIndex, raft.durableIndex) : raft.commitIndex
    if raft.isDiskStalled { reads.failAll(.lostLeadership, &actions) }
    proposals.fail(.lostLeadership, &actions) { index, proposedTerm in
      // Compacted entries are this leader's own, if it has not lost its term until now.
      index <= reach && raft.terms.term(at: index).map { $0 == proposedTerm } ?? true
    }
    // A leader that removed itself loses leadership by that very change: complete it first.
    settleChanges()
    for change in changes { actions.append(.changeFailed(change.token, .lostLeadership)) }
    changes = []
    guard isReady else { return }
    isReady = false
    actions.append(.leadershipChanged(isLeader: false, term: term))
  }

  /// The state machine becomes leader once it has applied all entries before its term.
  private mutating func establishLeadership() {
    guard !isReady, let start = raft.leaderStartIndex,
      appliedIndex >= start || options.mutants.contains(.servesBeforeReplay)
    else { return }
    isReady = true
    actions.append(.leadershipChanged(isLeader: true, term: raft.hardState.term))
  }

  private mutating func settleChanges() {
    guard !raft.configuration.isJoint, raft.configurationIndex <= raft.commitIndex else { return }
    for change in changes where change.index <= raft.commitIndex { actions.append(.changeDone(change.token)) }
    changes.removeAll { $0.index <= raft.commitIndex }
  }

  private mutating func written(through sequence: UInt64) {
    if !delayed.isEmpty {
      // Drop messages from an earlier term: an old leader could count an entry that the current one may have replaced.
      let term = raft.hardState.term
      for item in delayed where item.after <= sequence && item.message.term >= term {
        actions.append(.send(item.message))
      }
      delayed.removeAll { $0.after <= sequence }
    }
    step(.written(through: sequence))
    if snapshotToRestore != nil { applyNext() }
  }

  private mutating func tick() {
    if now >= readSweepDeadline {
      reads.sweep(
        atMilliseconds: now, retryAfterMilliseconds: raft.electionTimeoutMilliseconds, &actions)
      readSweepDeadline = reads.isEmpty ? .max : now + Self.readSweepMilliseconds
    }
    if now >= applyDeadline { applyNext() }
    if now >= raft.nextDeadline { step(.tick) }
  }

  private mutating func endOfTurn() {
    if reads.hasUnstarted, raft.leaderID != nil { step(.readIndex(id: reads.start(atMilliseconds: now))) }
    if raft.needsFlush { step(.flush) }
  }

  private mutating func stopped() {
    isEnded = true
    delayed = []
    proposals.fail(.stopped, &actions) { _, _ in false }
    reads.failAll(.stopped, &actions)
    for change in changes { actions.append(.changeFailed(change.token, .stopped)) }
    changes = []
    if let token = transferToken { actions.append(.changeFailed(token, .stopped)) }
    transferToken = nil
    readSweepDeadline = .max
    guard isReady else { return }
    isReady = false
    actions.append(.leadershipChanged(isLeader: false, term: raft.hardState.term))
  }

  // MARK: - Reads

  /// Whether a read may be served at this moment: this replica leads, by a lease, and has applied all that is committed.
  /// May make the end of the turn due, which renews the lease.
  package mutating func mayRead(atMilliseconds time: UInt64) -> Bool {
    guard isReady, raft.usesLease(atMilliseconds: time) else { return false }
    return appliedIndex >= raft.commitIndex || options.mutants.contains(.readsBeforeApplied)
  }

  private mutating func read(_ token: Token, deadlineMilliseconds: UInt64) {
    if mayRead(atMilliseconds: now) { return actions.append(.readReady(token)) }
    defer { applyNext() }
    guard reads.count < options.maximumWaitingReads else { return actions.append(.readFailed(token, .overloaded)) }
    reads.append(token, deadlineMilliseconds: deadlineMilliseconds)
    if readSweepDeadline == .max { readSweepDeadline = now + Self.readSweepMilliseconds }
  }

  // MARK: - The state machine

  private mutating func applyNext() {
    guard !isApplying else { return }
    if let metadata = snapshotToRestore {
      guard raft.writtenSequence >= resetSequence else { return }
      isApplying = true
      return actions.append(.restoreSnapshot(metadata))
    }
    guard appliedIndex < applyTarget else { return }
    if options.applyDelayMilliseconds > 0, raft.role == .follower, reads.isEmpty, appliedIndex >= dueIndex,
      applyTarget - appliedIndex < Self.collectedEntries
    {
      if applyDeadline == .max { applyDeadline = now + options.applyDelayMilliseconds }
      guard now >= applyDeadline else { return }
    }
    (applyDeadline, dueIndex) = (.max, applyTarget)
    isApplying = true
    actions.append(.apply(from: appliedIndex + 1, through: applyTarget))
  }

  private mutating func applied(through index: UInt64, sizeBytes: Int) {
    precondition(isApplying && index <= max(raft.appliedIndex, appliedIndex), "only what was to be applied is applied")
    isApplying = false
    if index > appliedIndex {
      appliedIndex = index
      bytesSinceSnapshot += sizeBytes
      advanced()
    }
    applyNext()
  }

  private mutating func restored(_ metadata: SnapshotMetadata) {
    isApplying = false
    if snapshotToRestore == metadata { snapshotToRestore = nil }
    appliedIndex = metadata.index
    bytesSinceSnapshot = 0
    advanced()
    applyNext()
  }

  private mutating func advanced() {
    if !proposals.isEmpty { proposals.applied(through: appliedIndex, &actions) }
    reads.applied(appliedIndex, &actions)
    establishLeadership()
    if bytesSinceSnapshot >= max(options.snapshotLogBytes, latestSnapshotBytes), beginSnapshot() {
      actions.append(.takeSnapshot)
    }
  }

  /// A leader keeps what a follower lacks, because that costs less than a snapshot.
  private mutating func trimLog(through index: UInt64) {
    let replicated = raft.progress.map(\.matchIndex).min() ?? .max
    step(.snapshotTaken(raft.snapshot, compactThrough: min(index, replicated, heldIndex - 1)))
  }

  private mutating func snapshotTaken(_ metadata: SnapshotMetadata?, droppable: UInt64) {
    isTakingSnapshot = false
    guard let metadata else { return }
    let byEntries = metadata.index - min(metadata.index, options.keptEntries)
    let through = max(byEntries, min(droppable, metadata.index))
    step(.snapshotTaken(metadata, compactThrough: min(through, heldIndex - 1)))
  }
}
