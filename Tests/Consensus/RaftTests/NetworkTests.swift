import Raft
import Testing

@Suite("Slow networks and partial partitions")
struct NetworkTests {
  @Test(
    "A group elects a leader, keeps it and replaces it at any round trip", arguments: [10, 170, 400, 800] as [UInt64])
  func distance(roundTrip: UInt64) throws {
    var run = try NetworkRun(roundTrip: roundTrip)
    try run.pass(15_000)
    let (first, terms) = (try #require(run.leader), run.terms)
    try run.pass(5000)
    #expect(run.terms == terms)
    run.cut(first, from: run.ids)
    try run.pass(500 + 15 * roundTrip)
    #expect(run.leader != nil && run.leader != first)
  }

  @Test("All members' timeouts follow the round trip, up and down")
  func timeouts() throws {
    var run = try NetworkRun()
    #expect(run.timeouts == [250, 250, 250])
    run.roundTrip = 170
    try run.pass(2000)
    #expect(run.timeouts == [510, 510, 510])
    run.roundTrip = 10
    try run.pass(25_000)
    #expect(run.timeouts == [250, 250, 250])
    #expect(run.terms == 1)
  }

  @Test("A silent follower changes neither the timeouts nor the leader")
  func silentFollower() throws {
    var run = try NetworkRun()
    run.cut(3, from: [1, 2])
    try run.pass(4000)
    // After a partition, the links do not recover at the same moment.
    run.lost = [[1, 3], [3, 1]]
    try run.pass(1500)
    run.lost = []
    try run.pass(3000)
    #expect(run.timeouts == [250, 250, 250])
    #expect(run.terms == 1)
  }

  @Test("A lease outlasts a long round trip only where longer leases are allowed", arguments: [false, true])
  func leases(areExtended: Bool) throws {
    var run = try NetworkRun(roundTrip: 170)
    run.cluster.nodes[1]?.raft.extendsLeases = areExtended
    try run.pass(4000)
    for _ in 0..<50 {
      try run.pass(5)
      #expect(run.holdsLease(1) == areExtended)
    }
  }

  @Test("Restarted followers elect nobody during a long lease")
  func restarts() throws {
    var run = try NetworkRun(roundTrip: 170)
    run.cluster.nodes[1]?.raft.extendsLeases = true
    try run.pass(4000)
    run.cut(1, from: [2, 3])
    run.roundTrip = 10
    for id: NodeID in [2, 3] {
      run.cluster.crash(id)
      run.cluster.restart(id)
    }
    #expect(run.holdsLease(1))
    while run.holdsLease(1) {
      #expect(run.terms == 1)
      _ = try run.cluster.step(2, .campaign)
      try run.pass(25)
    }
  }

  @Test(
    "With one link down, the third member takes over and stays",
    arguments: [[[1, 3], [3, 1]], [[1, 3]], [[3, 1]]] as [Set<[NodeID]>])
  func oneLinkDown(lost: Set<[NodeID]>) throws {
    var run = try NetworkRun()
    run.lost = lost
    try run.pass(3000)
    #expect(run.leader == 2)
    try run.pass(6000)
    #expect(run.terms == 2)
  }

  @Test("A member that sends but receives nothing moves no leader")
  func deafMember() throws {
    var run = try NetworkRun()
    run.lost = [[1, 3], [2, 3]]
    try run.pass(6000)
    #expect(run.terms == 1)
  }

  @Test("The leader stays if every other voter misses a member too")
  func nobodyIsBetter() throws {
    var run = try NetworkRun(members: 5)
    run.cut(1, from: [2])
    run.cut(3, from: [4, 5])
    try run.pass(6000)
    #expect(run.terms == 1)
  }
}

/// A group on a network with a given round trip, in steps of 5 ms. Member 1 campaigns first.
private struct NetworkRun {
  var cluster = TraceCluster()
  let ids: [NodeID]
  var roundTrip: UInt64
  /// The directions that lose all messages, as sender and receiver.
  var lost: Set<[NodeID]> = []
  private var flying: [(due: UInt64, message: Message)] = []

  init(members: NodeID = 3, roundTrip: UInt64 = 10) throws {
    (ids, self.roundTrip) = (Array(1...members), roundTrip)
    cluster.options.maximumElectionTimeoutMilliseconds = 3000
    cluster.options.partialPartitionMilliseconds = 2000
    cluster.options.leaseMilliseconds = 400
    cluster.options.askedLeaseMilliseconds = 60
    cluster.options.keepsIdleLeases = true
    cluster.hasPromptDisks = true
    for id in ids { cluster.add(id, voters: ids) }
    cluster.now = 400
    _ = try cluster.step(1, .campaign)
    // Longer round trips are for elections that start without any measurement.
    if roundTrip < 250 { try cluster.settle(except: []) }
    try pass(500)
  }

  var terms: Int { cluster.leaders.count }
  var leader: NodeID? { ids.first { cluster.nodes[$0]?.raft.role == .leader } }
  var timeouts: [UInt64] { ids.compactMap { cluster.nodes[$0]?.raft.electionTimeoutMilliseconds } }

  func holdsLease(_ id: NodeID) -> Bool { cluster.nodes[id]?.raft.holdsLease(atMilliseconds: cluster.now) == true }

  mutating func cut(_ id: NodeID, from others: [NodeID]) {
    for other in others { lost.formUnion([[id, other], [other, id]]) }
  }

  mutating func pass(_ milliseconds: UInt64) throws {
    for _ in 0..<milliseconds / 5 {
      let (now, due) = (cluster.now + 5, cluster.now + roundTrip / 2)
      flying += cluster.network.map { (due, $0) }
      cluster.network = []
      cluster.now = now
      let arrived = flying.filter { $0.due <= now }
      flying.removeAll { $0.due <= now }
      for (_, message) in arrived where !lost.contains([message.from, message.to]) {
        _ = try cluster.step(message.to, .receive(message))
      }
      for id in ids where (cluster.nodes[id]?.raft.nextDeadline ?? .max) <= now { _ = try cluster.step(id, .tick) }
    }
  }
}
