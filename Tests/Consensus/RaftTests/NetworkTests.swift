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
