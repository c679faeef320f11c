import Raft
import Testing

/// Leaders that read by leases, while connections break, nodes pause and restart, leaders hand over, and clocks run at
/// different rates. Nobody may lead a later term while a leader may read alone.
@Suite("Leases")
struct LeaseTests {
  @Test("Nobody is elected while a leader has a lease", arguments: UInt64(1)...12)
  func safe(seed: UInt64) throws {
    var run = LeaseRun(seed: seed, [])
    for _ in 0..<1_500 { try run.pass() }
    #expect(run.violation == nil)
    #expect(run.leasedReads > 50)
  }

  @Test(
    "Without any one of the rules, somebody is",
    arguments: [
      (RaftMutants.votesDespiteLease, 54), (.campaignsDespiteLease, 126), (.forgetsLeaseAtRestart, 374),
      (.countsLeaseFromAnswer, 83), (.trustsClocks, 25), (.keepsLeaseInTransfer, 44), (.checksLeaseLate, 2),
    ] as [(RaftMutants, UInt64)])
  func rules(mutant: RaftMutants, known: UInt64) throws {
    var found: String?
    // The known seed shows it, unless the core has changed.
    for seed in [known] + Array(1...1000) where found == nil {
      var run = LeaseRun(seed: seed, mutant)
      for _ in 0..<1_500 where run.violation == nil { try run.pass() }
      found = run.violation
    }
    #expect(found != nil)
  }
}

/// A run in steps of a millisecond.
struct LeaseRun {
  private var cluster = TraceCluster()
  private var random: SplitMix64
  private let ids: [NodeID] = [1, 2, 3]
  private var flying: [(due: UInt64, message: Message)] = []
  private var pausedUntil: [NodeID: UInt64] = [:]
  private var cutUntil: [NodeID: UInt64] = [:]
  private var slowUntil: UInt64 = 0
  /// What happens later: connections that are made again, and processes that start.
  private var later: [(due: UInt64, node: NodeID, input: Input?)] = []
  private(set) var violation: String?
  private(set) var leasedReads = 0
  var terms: Int { cluster.leaders.count }

  init(seed: UInt64, _ mutants: RaftMutants) {
    random = SplitMix64(seed: seed &* 0x9E37_79B9)
    cluster.options.leaseMilliseconds = 100
    // A leader without a majority gives up after this time, which would hide mistakes.
    cluster.options.electionTimeoutMilliseconds = 300
    cluster.options.heartbeatMilliseconds = 25
    cluster.options.mutants = mutants
    cluster.hasPromptDisks = true
    let slow = ids[Int(random.next(below: 3))]
    for id in ids {
      cluster.clockRates[id] = id == slow ? 90 : 110
      cluster.add(id, voters: ids)
    }
    // Leaders with a slow clock are the dangerous ones.
    later = [(1, slow, .campaign)]
  }

  private func isPaused(_ id: NodeID) -> Bool { pausedUntil[id, default: 0] > cluster.now }
  private func isCut(_ id: NodeID) -> Bool { cutUntil[id, default: 0] > cluster.now }

  mutating func pass() throws {
    cluster.now += 1
    for id in ids where cluster.nodes[id]?.isUp == true && !isPaused(id) { try read(id) }
    let due = later.filter { $0.due <= cluster.now }
    later.removeAll { $0.due <= cluster.now }
    for event in due {
      if let input = event.input { try step(event.node, input) } else { cluster.restart(event.node) }
    }
    if random.next(below: 80) == 0 { try fault() }
    let arrived = flying.filter { $0.due <= cluster.now }
    flying.removeAll { $0.due <= cluster.now }
    for (_, message) in arrived where !isCut(message.from) && !isCut(message.to) {
      try step(message.to, .receive(message))
    }
    for id in ids where (cluster.nodes[id]?.raft.nextDeadline ?? .max) <= cluster.time(id) { try step(id, .tick) }
  }

  /// A leader reads alone if it may, and asks if not.
  private mutating func read(_ id: NodeID) throws {
    guard let node = cluster.nodes[id], node.raft.role == .leader else { return }
    guard node.raft.usesLease(atMilliseconds: cluster.time(id)) else {
      return try step(id, .readIndex(id: cluster.now))
    }
    leasedReads += 1
    if let last = cluster.leaders.keys.max(), last > node.raft.hardState.term {
      violation = "node \(id) reads alone in term \(node.raft.hardState.term), but term \(last) has a leader"
    }
    if node.raft.needsFlush { try step(id, .flush) }
  }

  /// What a paused node gets waits for it.
  private mutating func step(_ id: NodeID, _ input: Input) throws {
    guard cluster.nodes[id]?.isUp == true else { return }
    if isPaused(id) {
      if case .tick = input { return }
      return later.append((pausedUntil[id]!, id, input))
    }
    _ = try cluster.step(id, input)
    for message in cluster.network {
      let delay = 1 + random.next(below: slowUntil > cluster.now ? 35 : 2)
      if random.next(below: 8) > 0 { flying.append((cluster.now + delay, message)) }
    }
    cluster.network = []
  }

  private mutating func fault() throws {
    // Leaders are hit most.
    let leader = random.next(below: 2) == 0 ? ids.last { cluster.nodes[$0]?.raft.role == .leader } : nil
    let id = leader ?? ids[Int(random.next(below: 3))]
    let duration = 5 + random.next(below: 300)
    switch random.next(below: 6) {
    case 0: pausedUntil[id] = cluster.now + duration
    case 1: slowUntil = cluster.now + duration
    case 2:
      cutUntil[id] = cluster.now + duration
      if random.next(below: 4) > 0 { try disconnect(id, for: duration) }
    case 3: try disconnect(id, for: duration)
    case 4:
      guard cluster.nodes[id]?.isUp == true, !isPaused(id) else { return }
      cluster.crash(id)
      later.removeAll { $0.node == id }
      later.append((cluster.now + 1 + random.next(below: 20), id, nil))
      try disconnect(id, for: 25)
      // The leader may be gone at the same time.
      guard let leader = ids.last(where: { cluster.nodes[$0]?.raft.role == .leader && $0 != id }) else { return }
      cutUntil[leader] = cluster.now + duration
      try disconnect(leader, for: duration)
    default:
      for leader in ids where cluster.nodes[leader]?.raft.role == .leader {
        try step(leader, .transferLeadership(to: id))
      }
    }
  }

  /// The node's connections break, and are made again.
  private mutating func disconnect(_ id: NodeID, for duration: UInt64) throws {
    for other in ids where other != id {
      try step(id, .disconnected(other))
      try step(other, .disconnected(id))
      later.append((cluster.now + duration, id, .connected(other)))
      later.append((cluster.now + duration, other, .connected(id)))
    }
  }
}
