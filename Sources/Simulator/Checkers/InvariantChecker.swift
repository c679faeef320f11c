import Metadata
import MetadataLog
import Raft
import ReplicaCore

/// The invariants of docs/testing/simulator.md, checked whenever an event could break them. Each check takes constant time,
/// except at rare events.
struct InvariantChecker {
  let world: World

  /// Checks a node's visible state after each of its events.
  func watch(_ node: Node) {
    let role = node.core.raft.role
    let term = node.core.raft.hardState.term
    if node.core.raft.commitIndex != node.seen.commitIndex { watchCommit(node) }
    if term != node.seen.term || role != node.seen.role { watchRole(node, role, term) }
    if node.core.raft.configurationIndex != node.seen.configurationIndex { watchMembers(node, role) }
    let applied = node.core.appliedIndex
    if applied != node.seen.appliedIndex {
      if applied > node.core.raft.commitIndex {
        world.violated("4 applied", "node \(node.id) applied \(applied), committed is \(node.core.raft.commitIndex)")
      }
      if applied < node.seen.appliedIndex {
        world.violated("4 applied", "node \(node.id) went back from \(node.seen.appliedIndex) to \(applied)")
      }
      node.seen.appliedIndex = applied
    }
    if node.damagedUntil != 0 { watchRepair(node) }
    world.hash.mix(term << 40 ^ node.seen.commitIndex << 4 ^ UInt64(node.slot))
  }

  /// Whether it is a voter by its log, or by its last committed configuration, which a later entry may change.
  private func mayCampaign(_ node: Node) -> Bool {
    node.core.raft.configuration.isVoter(node.id) || node.core.raft.committedConfiguration?.isVoter(node.id) == true
  }

  private func watchRole(_ node: Node, _ role: Role, _ term: UInt64) {
    if term < node.seen.term { world.violated("1 term", "node \(node.id) went back to term \(term)") }
    if role == .leader, node.seen.role != .leader || node.seen.term != term {
      if let other = world.elections.leads(node.id, term: term) {
        world.violated("1 one leader", "nodes \(other) and \(node.id) both lead term \(term)")
      }
      checkVotes(node, term)
      checkLeases(node, term)
      let last = world.log.lastIndex
      // A node that learns late of its election may lack what later leaders committed.
      if world.elections.highestTerm == term, last > node.core.raft.terms.baseIndex,
        node.core.raft.terms.term(at: last) != UInt64(world.log.terms[Int(last)])
      {
        world.violated("2 leader completeness", "node \(node.id) leads term \(term) without entry \(last)")
      }
    }
    if role == .candidate || role == .preCandidate || role == .leader, node.seen.role == .follower, !mayCampaign(node) {
      world.violated("5 campaign", "node \(node.id) campaigns, but is not a voter")
    }
    if node.isBlank, role == .leader { world.violated("6 blank disk", "node \(node.id) leads with an emptied disk") }
    node.seen.role = role
    node.seen.term = term
  }

  /// Nobody is elected while an earlier leader may still read alone.
  private func checkLeases(_ node: Node, _ term: UInt64) {
    for other in world.nodes where other.slot != node.slot && other.isAlive && other.core.raft.hardState.term < term {
      guard other.core.raft.holdsLease(atMilliseconds: world.milliseconds(other)) else { continue }
      world.violated(
        "9 lease", "node \(node.id) leads term \(term) while node \(other.id) has the lease of an earlier term")
    }
  }

  /// A leader must have the durable votes of a quorum. Emptied disks do not count.
  private func checkVotes(_ node: Node, _ term: UInt64) {
    let isElected = node.core.raft.configuration.hasQuorum { id in
      guard let slot = world.slot(of: id), !world.nodes[slot].isBlank else { return false }
      let known = world.nodes[slot].durable.hardState
      return known.term > term || (known.term == term && known.vote == node.id)
    }
    if !isElected {
      world.violated("6 votes", "node \(node.id) leads term \(term) without the durable votes of a quorum")
    }
  }

  func watchCommit(_ node: Node) {
    let commit = node.core.raft.commitIndex
    guard commit != node.seen.commitIndex else { return }
    if commit < node.seen.commitIndex {
      world.violated("2 commit", "node \(node.id) went back from \(node.seen.commitIndex) to \(commit)")
    }
    // A leader that commits its own removal stops leading.
    let leads = node.core.raft.role == .leader || node.seen.role == .leader
    if commit > world.log.lastIndex, leads { watchQuorum(node, commit) }
    var index = max(node.seen.commitIndex, node.core.raft.terms.baseIndex) + 1
    while index <= commit {
      if let term = node.core.raft.terms.term(at: index) {
        if index > world.log.lastIndex, !leads {
          world.violated("2 commit", "node \(node.id) follows, and committed \(index), which no leader had committed")
        }
        if !world.log.commit(index, term: term) {
          world.violated(
            "2 log matching", "node \(node.id) committed entry \(index) of term \(term), others another one")
        }
      }
      index += 1
    }
    node.seen.commitIndex = commit
  }

  /// What a leader commits must be on the disks of a quorum at that moment. A lost disk counts with its old contents,
  /// whose acknowledgement the leader may have used.
  private func watchQuorum(_ node: Node, _ index: UInt64) {
    guard let term = node.core.raft.terms.term(at: index) else { return }
    if term != node.core.raft.hardState.term {
      world.violated("2 commit", "node \(node.id) committed entry \(index) of term \(term) by counting in a later term")
    }
    let members = node.core.raft.configuration
    // An entry that changes the members is counted by the new ones; once committed, the next change may be in force.
    guard index >= node.core.raft.configurationIndex else { return }
    let isDurable = members.hasQuorum { id in
      guard let slot = world.slot(of: id) else { return false }
      let node = world.nodes[slot]
      let copy = node.isBlank ? node.wiped : node.durable
      return copy.holds(index, term: term) || (node.damagedUntil != 0 && node.lost.holds(index, term: term))
    }
    if !isDurable {
      world.violated("3 durable", "node \(node.id) committed entry \(index), which is not on the disks of a quorum")
    }
  }

  private func watchMembers(_ node: Node, _ role: Role) {
    let members = node.core.raft.configuration
    if role == .leader, node.seen.role == .leader, let old = world.steward.seenMembers[node.slot] {
      if !Self.areAdjacent(old, members) {
        world.violated("5 quorums", "node \(node.id) went from voters \(old.voters) to \(members.voters) at once")
      }
      let isOtherQuorum = old.voters != members.voters || old.outgoingVoters != members.outgoingVoters
      if isOtherQuorum {
        if node.seen.quorumIndex > node.core.raft.commitIndex {
          world.violated("5 quorums", "node \(node.id) changes the voters before its last change of them is committed")
        }
        node.seen.quorumIndex = node.core.raft.configurationIndex
      }
    }
    world.steward.seenMembers[node.slot] = members
    node.seen.configurationIndex = node.core.raft.configurationIndex
  }

  /// Whether each majority of one shares a voter with each majority of the other.
  private static func areAdjacent(_ old: Configuration, _ new: Configuration) -> Bool {
    if new.isJoint { return new.outgoingVoters == old.voters || new.outgoingVoters == old.outgoingVoters }
    if old.isJoint { return new.voters == old.voters }
    let changed =
      new.voters.filter { !old.voters.contains($0) }.count + old.voters.filter { !new.voters.contains($0) }.count
    return changed <= 1
  }

  private func watchRepair(_ node: Node) {
    if node.restoredInTerm != 0, node.core.raft.promised != nil { node.restoredInTerm = 0 }
    // While its promise lasts, the node votes for nobody with a shorter log, so it does not count as repaired.
    guard !node.isDamageHidden, node.core.raft.promised == nil, node.durable.terms.lastIndex >= node.damagedUntil,
      !node.isBlank
    else { return }
    world.tell("node \(node.id) has recovered all lost entries")
    if node.restoredInTerm == node.core.raft.hardState.term {
      world.violated(
        "6 backup",
        "node \(node.id) got an old backup of its disk, and the leader of term \(node.restoredInTerm), which had its "
          + "acknowledgement of later entries, did not notice")
    }
    node.restoredInTerm = 0
    node.damagedUntil = 0
  }

  // MARK: - Node behavior

  /// Checks that a message reveals only durable state.
  func checkSending(_ node: Node, _ message: Message) {
    let durable = node.durable.hardState
    switch message.body {
    case .preVoteRequest: return
    case .preVoteResponse: return
    case .voteResponse(let isGranted) where isGranted:
      if durable.term == message.term ? durable.vote != message.to : durable.term < message.term {
        world.violated(
          "1 durable vote", "node \(node.id) votes for \(message.to) in term \(message.term) before that is durable")
      }
    case .appendAccepted(let matchIndex, _):
      if matchIndex > node.durable.terms.lastIndex {
        world.violated(
          "3 durable",
          "node \(node.id) acknowledges \(matchIndex), its disk holds entries up to \(node.durable.terms.lastIndex)")
      }
    default: break
    }
    if message.term > durable.term {
      world.violated("1 durable term", "node \(node.id) shows term \(message.term), on its disk is \(durable.term)")
    }
  }

  /// Checks that no committed entry is replaced by another one.
  func checkWriting(_ node: Node, _ entries: [Entry]) {
    guard let first = entries.first, first.index <= node.seen.commitIndex else { return }
    for entry in entries where entry.index <= node.seen.commitIndex {
      if entry.index < UInt64(world.log.terms.count), UInt64(world.log.terms[Int(entry.index)]) != entry.term {
        world.violated("2 rewritten", "node \(node.id) replaces entry \(entry.index), which it knows to be committed")
      }
    }
  }

  /// Checks that the members are those of the snapshot that replaced the log.
  func checkReset(_ node: Node, _ metadata: SnapshotMetadata) {
    if node.core.raft.configuration != metadata.configuration, node.core.raft.configurationIndex <= metadata.index {
      world.violated(
        "5 snapshot members",
        "node \(node.id) installed a snapshot with voters \(metadata.configuration.voters), but goes on with "
          + "\(node.core.raft.configuration.voters)")
    }
  }

  /// Checks an entry that a node applied.
  func checkApplied(_ node: Node, _ entry: Entry) {
    watchCommit(node)
    if !world.log.apply(entry) {
      world.violated(
        "4 apply", "node \(node.id) applied entry \(entry.index) of term \(entry.term), which is not the committed one")
      return
    }
    guard entry.kind == .command else { return }
    guard node.state.image.index == entry.index else {
      return world.violated(
        "4 apply", "node \(node.id) applied \(entry.index), its state is at \(node.state.image.index)")
    }
    if node.state.image.featureLevel > node.program {
      world.violated(
        "feature levels",
        "node \(node.id) goes on at feature level \(node.state.image.featureLevel), its program understands \(node.program)"
      )
    }
    guard let known = world.log.hash(at: entry.index) else {
      guard let record = node.state.recent.element(at: entry.index)?.record else { return }
      world.log.add(record)
      world.transactions?.recorded(record)
      if let problem = world.versions.committed(record) { world.violated("10 once", problem) }
      return
    }
    if known != CommittedLog.short(node.state.image.hash) {
      world.violated("8 chain", "node \(node.id) has another hash at record \(entry.index) than others")
    }
  }

  /// Checks a state restored from a snapshot.
  func checkImage(_ node: Node) {
    let image = node.state.image
    if image.index > 0, world.log.hash(at: image.index) != CommittedLog.short(image.hash) {
      world.violated("7 snapshot", "the snapshot that node \(node.id) restored is not the state at \(image.index)")
    }
  }

  func checkSnapshot(_ node: Node, index: UInt64, _ bytes: [UInt8]) {
    if !world.log.agrees(snapshot: bytes, at: index) {
      world.violated("7 snapshot", "the snapshot of node \(node.id) at \(index) differs from another node's")
    }
  }

  /// Checks that an acknowledged record is committed.
  func checkAcknowledged(_ node: Node, _ index: UInt64) {
    if index > node.core.appliedIndex || index > world.log.lastIndex {
      world.violated("3 acknowledged", "node \(node.id) acknowledges \(index), which is not committed")
    }
  }

  /// Checks what a disk returns after a crash.
  func checkRecovery(_ node: Node, _ recovered: Raft.Recovered) {
    defer {
      node.durable.hardState = recovered.hardState
      node.durable.terms = recovered.terms
      node.durable.replacedFrom = .max
      node.isDamageHidden = false
    }
    let known = node.durable
    guard node.damagedUntil == 0, !node.isBlank else {
      // Entries written after the damage began may be lost too.
      if !node.isBlank, recovered.terms.lastIndex < known.terms.lastIndex {
        node.lost = known
        node.damagedUntil = max(node.damagedUntil, known.terms.lastIndex)
      }
      // A backup that lacks almost nothing may go unnoticed.
      if recovered.terms.lastIndex + 5 >= node.damagedUntil { node.restoredInTerm = 0 }
      return
    }
    if recovered.hardState.term < known.hardState.term
      || (recovered.hardState.term == known.hardState.term && known.hardState.vote != nil
        && recovered.hardState.vote != known.hardState.vote)
    {
      world.violated("1 durable vote", "node \(node.id) has forgotten term \(known.hardState.term) or its vote")
    }
    let needed = min(known.terms.lastIndex, known.replacedFrom == 0 ? 0 : known.replacedFrom - 1)
    if recovered.terms.lastIndex < needed {
      world.violated(
        "3 durable", "node \(node.id) had entries up to \(needed) on its disk, and finds \(recovered.terms.lastIndex)")
    } else if needed > recovered.terms.baseIndex, needed > known.terms.baseIndex,
      recovered.terms.term(at: needed) != known.terms.term(at: needed)
    {
      world.violated("3 durable", "node \(node.id) finds another entry \(needed) than was on its disk")
    }
  }

  /// Records the initial state of a started node and checks it.
  func started(_ node: Node, _ recovered: Raft.Recovered) {
    node.seen = SeenState()
    node.seen.commitIndex = node.core.raft.commitIndex
    node.seen.appliedIndex = node.core.appliedIndex
    node.seen.configurationIndex = node.core.raft.configurationIndex
    node.seen.term = node.core.raft.hardState.term
    world.steward.seenMembers[node.slot] = node.core.raft.configuration
    checkImage(node)
    checkMembers(node)
  }

  /// Checks that a started node uses the members in its log.
  private func checkMembers(_ node: Node) {
    guard let known = world.log.members(at: min(node.core.raft.lastIndex, world.log.lastIndex)),
      node.core.raft.lastIndex > 0
    else {
      return
    }
    let holds =
      known.index <= node.core.raft.terms.baseIndex
      || node.core.raft.terms.term(at: known.index) == UInt64(world.log.terms[Int(known.index)])
    // The log may hold a later, uncommitted change.
    guard holds,
      node.core.raft.configurationIndex <= known.index
        || node.core.raft.configurationIndex == node.core.raft.terms.baseIndex,
      known.index > 0 || node.id <= world.settings.memberCount
    else { return }
    if node.core.raft.configuration != known.configuration {
      world.violated(
        "5 members",
        "node \(node.id) goes by voters \(node.core.raft.configuration.voters), its log says \(known.configuration.voters) at \(known.index)"
      )
    }
  }

  /// Checks that a snapshot's metadata has the right members.
  func checkDescription(_ node: Node, _ metadata: SnapshotMetadata) {
    guard let known = world.log.members(at: metadata.index), known.configuration != metadata.configuration else {
      return
    }
    world.violated(
      "5 members",
      "node \(node.id) describes its snapshot at \(metadata.index) with voters \(metadata.configuration.voters), "
        + "they are \(known.configuration.voters)")
  }

  func peerFault(_ node: Node, _ peer: MemberID, _ what: String) {
    world.tell("node \(node.id): fault of \(peer): \(what)")
    let isExcused =
      node.damagedUntil != 0 || node.isBlank
      || world.slot(of: peer).map { world.nodes[$0].damagedUntil != 0 || world.nodes[$0].isBlank } ?? true
    if !isExcused { world.violated("peer fault", "node \(node.id) about \(peer): \(what)") }
  }

  // MARK: - Client answers

  func checkAnswered(client: Int, sequence: UInt64, index: UInt64) {
    let known = world.versions.index(client: client, sequence)
    if known != index {
      world.violated(
        "10 once", "client \(client) was told \(index) for its request \(sequence), whose record is at \(known)")
    }
  }

  func checkConflict(client: Int, sequence: UInt64, _ expected: Client.Expected?) {
    world.versions.refused(client: client, sequence)
    guard let expected, world.versions.current[expected.sequence] == expected.version else { return }
    world.violated(
      "10 one winner",
      "client \(client) was refused, but sequence \(expected.sequence) is still at version \(expected.version)")
  }

  /// At the end of the run, nodes at the same index must have the same state, byte for byte.
  func checkEnd() {
    var images: [(index: UInt64, hash: UInt64, node: MemberID)] = []
    for node in world.nodes where node.isRunning && node.state.image.index > 0 {
      guard let bytes = try? ImageSnapshot.bytes(of: node.state.image) else { continue }
      let image = (index: node.state.image.index, hash: TraceHash.of(bytes), node: node.id)
      if let other = images.first(where: { $0.index == image.index && $0.hash != image.hash }) {
        world.violated("7 replay", "nodes \(other.node) and \(node.id) differ at record \(image.index)")
      }
      images.append(image)
      if !world.log.agrees(snapshot: bytes, at: image.index) {
        world.violated("7 replay", "node \(node.id) differs from a snapshot at record \(image.index)")
      }
    }
    for image in images { world.hash.mix(image.hash) }
    world.transactions?.checkEnd()
  }

  /// A periodic check that nothing grows without bound (docs/testing/simulator.md, 16).
  func checkBounds() {
    for node in world.nodes where node.isAlive {
      if node.waiters.count > 5_000 {
        world.violated("16 bounded", "\(node.waiters.count) requests wait at node \(node.id)")
      }
      if let log = node.log, log.pending.count > 20_000 {
        world.violated("16 bounded", "\(log.pending.count) writes wait at node \(node.id)")
      }
    }
  }
}
