/// Becoming a leader, proposals, commitment, and giving up leadership (Raft paper, sections 5.3 and 5.4).
extension Raft {
  mutating func becomeLeader() {
    role = .leader
    leaderID = id
    votes = [:]
    progress = []
    transfer = nil
    uncommitted = UncommittedBytes()
    reads = PendingReads()
    lease = LeadersLease()
    stopwatch.round = nil
    rest = Rest(workedAt: now)
    isLateTickExcused = false
    heartbeatDeadline = now + options.heartbeatMilliseconds
    quorumCheckDeadline = now + electionTimeoutMilliseconds
    flushedIndex = terms.lastIndex
    alignProgress()
    firstIndexOfTerm = append(.noOp, [])
    recordDisks()
  }

  mutating func stepDown(_ reason: LeadershipLoss) {
    becomeFollower(term: hardState.term, leader: nil)
    leadershipLoss = reason
  }

  /// Steps down: appended entries stay and must be written, requests that need leadership are refused.
  mutating func abandonLeadership() {
    writeUnflushed()
    refuseReads()
    progress = []
    transfer = nil
    uncommitted = UncommittedBytes()
    isReplicationDue = false
  }

  mutating func tickLeader() {
    if now >= heartbeatDeadline { endRest() }
    if now >= spareDeadline { (spareDeadline, isReplicationDue) = (.max, true) }
    let isReckless = options.mutants.contains(.leadsWithHungDisk)
    let stalled =
      max(writes.stalledMilliseconds(at: now), options.diskGraceMilliseconds) - options.diskGraceMilliseconds
    if stalled >= stalledWriteMilliseconds, !isReckless {
      return handOver(.stalledDisk(milliseconds: writes.stalledMilliseconds(at: now)))
    }
    noteLateHeartbeat()
    if now >= quorumCheckDeadline + options.heartbeatMilliseconds, !isLateTickExcused {
      // This node itself was delayed: process messages that arrived meanwhile first.
      isLateTickExcused = true
      quorumCheckDeadline = now + options.heartbeatMilliseconds
    } else if now >= quorumCheckDeadline {
      isLateTickExcused = false
      quorumCheckDeadline = now + electionTimeoutMilliseconds
      if !isFollowed(at: now) { return stepDown(.noQuorum(silentMilliseconds: now - (contactMilliseconds ?? now))) }
    }
    if let transfer, now >= transfer.deadline {
      abandonTransfer()
      guard role == .leader else { return }
    }
    if now >= heartbeatDeadline {
      heartbeatDeadline = now + options.heartbeatMilliseconds
      // A leader whose disk hangs must not prevent an election (etcd #13527).
      if stalled < electionTimeoutMilliseconds || isReckless { startRound() }
    }
  }

  /// Whether a quorum had answered recently enough at that time.
  func isFollowed(at time: UInt64) -> Bool {
    configuration.hasQuorum { member in
      guard let slot = slot(of: member) else { return member == id }
      let contact = progress[slot].lastContactMilliseconds
      return contact + electionTimeoutMilliseconds >= time
        || (progress[slot].isConnected && max(contact, rest.endedAt) + options.failoverTimeoutMilliseconds > time)
    }
  }

  mutating func propose(_ payloads: [[UInt8]]) {
    do { try checkProposal(sizeBytes: payloads.reduce(0) { $0 + $1.count + 32 }) } catch {
      return effects.append(.refused(error))
    }
    let first = terms.lastIndex + 1
    for payload in payloads { append(.command, payload) }
    effects.append(.accepted(firstIndex: first, count: payloads.count, term: hardState.term))
  }

  func checkProposal(sizeBytes: Int) throws(Refusal) {
    guard role == .leader else { throw notLeading }
    guard transfer == nil else { throw .transferring }
    // A single proposal above the limit must not be refused forever: it passes when nothing else is pending.
    guard uncommitted.sizeBytes == 0 || uncommitted.sizeBytes + sizeBytes <= options.maximumUncommittedBytes else {
      throw .overloaded
    }
  }

  /// Appends an entry to this node's log; the next flush writes and sends it.
  @discardableResult
  mutating func append(_ kind: Entry.Kind, _ payload: [UInt8]) -> UInt64 {
    wake()
    if commitIndex == terms.lastIndex { commitAwaitedSince = now }
    let entry = Entry(index: terms.lastIndex + 1, term: hardState.term, kind: kind, payload: payload)
    terms.append(index: entry.index, term: entry.term)
    recent.append(entry)
    uncommitted.add(lastIndex: entry.index, sizeBytes: entry.sizeBytes)
    isReplicationDue = true
    return entry.index
  }

  mutating func flush() {
    guard role == .leader else { return }
    writeUnflushed()
    isReplicationDue = false
    spareDeadline = .max
    for slot in progress.indices {
      if let time = spareTime(of: slot) { spareDeadline = min(spareDeadline, time) } else { replicate(to: slot) }
    }
    recent.trim(notAfter: flushedIndex)
    if reads.wantsRound || lease.isRoundDue { startRound() }
  }

  /// Writes accumulated entries, in parallel with the followers' disks (thesis, section 10.2.1).
  mutating func writeUnflushed() {
    guard flushedIndex < terms.lastIndex,
      let entries = recent.slice(from: flushedIndex + 1, through: terms.lastIndex, limitBytes: .max)
    else { return }
    flushedIndex = terms.lastIndex
    entriesSequence = writes.issue(lastIndex: flushedIndex, at: now)
    effects.append(.writeEntries(entries, sequence: entriesSequence))
  }

  /// Commits what is durable on a quorum, which may include the leader's own disk. Only entries of the current term are
  /// counted; earlier ones are committed with them (section 5.4.2).
  mutating func advanceCommit() {
    let index = configuration.quorumValue { member in
      if member == id { return writes.durableIndex }
      return slot(of: member).map { progress[$0].matchIndex } ?? 0
    }
    guard index > commitIndex, terms.term(at: index) == hardState.term || options.mutants.contains(.countsOldTerms)
    else { return }
    commit(through: index)
    commitAwaitedSince = now
    uncommitted.release(through: index)
    isReplicationDue = true
    if !reads.untilTermCommitted.isEmpty { admitWaitingReads() }
    continueMembershipChange()
  }
}

/// Sizes of a leader's uncommitted entries, oldest first.
struct UncommittedBytes: Sendable {
  private var items: [(lastIndex: UInt64, sizeBytes: Int)] = []
  private var released = 0
  /// Their total, in bytes.
  private(set) var sizeBytes = 0

  mutating func add(lastIndex: UInt64, sizeBytes: Int) {
    items.append((lastIndex, sizeBytes))
    self.sizeBytes += sizeBytes
  }

  mutating func release(through index: UInt64) {
    while released < items.count, items[released].lastIndex <= index {
      sizeBytes -= items[released].sizeBytes
      released += 1
    }
    if released > 256, released > items.count / 2 {
      items.removeFirst(released)
      released = 0
    }
  }
}
