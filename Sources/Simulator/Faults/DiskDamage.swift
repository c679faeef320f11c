import Raft

/// Damage to disks, within a budget: a majority keeps a good copy of everything committed.
struct DiskDamage {
  let world: World

  func beginDamage(_ kind: FaultKind) -> Bool {
    switch kind {
    case .bitRot:
      guard let node = world.anyNode(where: { mayDamage($0) && $0.disk.rotsSomewhere(&world.faultChance) }) else {
        return false
      }
      damaged(node)
      // Restart soon, because damage is found only when it is read.
      if node.isAlive, world.faultChance.below(3) > 0 {
        world.crash(
          node, losesPower: world.faultChance.below(2) == 0, restartsAfter: 100_000 + world.faultChance.below(2_000_000)
        )
      }
      return true
    case .lostWrite, .misdirectedWrite:
      guard let node = world.anyNode(where: { $0.isRunning && mayDamage($0) }) else { return false }
      if kind == .lostWrite {
        node.disk.trouble.losesNextWrite = true
      } else {
        node.disk.trouble.misdirectsNextWrite = true
      }
      damaged(node)
      return true
    case .blankDisk:
      guard let node = world.anyNode(where: { mayDamage($0) && ($0.isAlive || $0.status == .down) }) else {
        return false
      }
      if node.isAlive {
        world.crash(node, losesPower: true, restartsAfter: 500_000 + world.faultChance.below(2_000_000))
      }
      world.tell("node \(node.id) has a new, empty disk")
      node.disk.wipe()
      node.snapshots = []
      node.isBlank = true
      node.wiped = node.durable
      node.hasForeignDisk = false
      node.diskID = world.faultChance.next() | 1
      node.backup = nil
      damaged(node)
      return true
    case .swappedFile, .missingFile, .foreignDisk: return exchange(kind)
    default: return false
    }
  }

  /// Swaps, removes or replaces files while the process is stopped.
  private func exchange(_ kind: FaultKind) -> Bool {
    guard let node = world.anyNode(where: { mayDamage($0) && ($0.isAlive || $0.status == .down) }) else { return false }
    let segments = node.disk.segmentNames
    // The donor must not have a foreign disk itself: it might be this node's own, which would rightly be accepted.
    let donor = world.nodes.first {
      $0.slot != node.slot && ($0.isAlive || $0.status == .down) && !$0.isBlank && !$0.hasForeignDisk
    }
    switch kind {
    case .swappedFile: guard segments.count > 1 else { return false }
    case .missingFile: guard !segments.isEmpty else { return false }
    default: guard donor != nil else { return false }
    }
    if node.isAlive {
      world.crash(node, losesPower: false, restartsAfter: 500_000 + world.faultChance.below(2_000_000))
    }
    // The crash may have undone changes that were not durable.
    let names = node.disk.segmentNames
    switch kind {
    case .swappedFile where names.count > 1:
      let first = world.faultChance.below(names.count)
      let second = (first + 1 + world.faultChance.below(names.count - 1)) % names.count
      world.tell("files \(names[first]) and \(names[second]) of node \(node.id) are exchanged")
      node.disk.exchange(names[first], names[second])
    case .missingFile where !names.isEmpty:
      let name = names[world.faultChance.below(names.count)]
      world.tell("file \(name) of node \(node.id) is missing")
      node.disk.lose(name)
    case .foreignDisk:
      guard let donor else { return false }
      world.tell("node \(node.id) has a copy of the disk of node \(donor.id)")
      node.disk.restore(donor.disk.copied())
      node.snapshots = donor.snapshots
      node.hasForeignDisk = true
    default: break
    }
    damaged(node)
    return true
  }

  func damaged(_ node: Node) {
    world.tell("node \(node.id) has damage on its disk")
    node.isDamageHidden = true
    node.damagedUntil = max(1, world.log.lastIndex, node.durable.terms.lastIndex)
  }

  /// Whether the group could bear the damage: less than a majority of the voters is damaged or lost, with this one.
  func mayDamage(_ node: Node) -> Bool {
    if world.options.profile == .ruin { return true }
    guard node.damagedUntil == 0, !node.isBlank, !node.isMoved, let leader = world.leader,
      leader.slot != node.slot || world.faultChance.below(2) == 0
    else {
      return false
    }
    let members = leader.core.raft.configuration
    guard world.hasSettledMembers(leader), members.learners.isEmpty,
      members.member(node.id) != nil, world.steward.wish == nil
    else { return false }
    var bad = 1
    for voter in members.voters where voter != node.id {
      guard let slot = world.slot(of: voter) else { return false }
      let other = world.nodes[slot]
      // A voter that is far behind does not count as a copy.
      if other.damagedUntil != 0 || world.isLost(other) || other.isMoved
        || other.durable.terms.lastIndex + 20 < world.log.lastIndex
      {
        bad += 1
      }
    }
    return bad * 2 < members.voters.count
  }
}
