import Raft
import Testing

@Suite("Stalled processes")
struct StallTests {
  @Test("A leader does not count its own stall as its followers' silence", arguments: 0..<5 as Range<UInt64>)
  func ownStall(phase: UInt64) throws {
    var run = try NetworkRun()
    try run.pass(25 + 50 * phase)
    try run.pass(1000, stalled: [1, 2, 3])
    try run.pass(200, stalled: [2, 3])
    try run.pass(1000)
    #expect(run.leader == 1 && run.terms == 1)
  }

  @Test("A leader that is always late still notices that it is cut off")
  func alwaysLate() throws {
    var run = try NetworkRun()
    run.cut(1, from: [2, 3])
    for _ in 0..<8 {
      try run.pass(120, stalled: [1])
      try run.pass(5)
    }
    #expect(run.loss?.hasPrefix("a majority has not answered for ") == true)
  }

  @Test(
    "No stall below the failover timeout changes the leader",
    arguments: [[1], [2], [1, 2], [2, 3], [1, 2, 3]] as [Set<NodeID>], [false, true])
  func tolerated(stalled: Set<NodeID>, rests: Bool) throws {
    var run = try NetworkRun(failoverTimeout: 3000, rests: rests)
    try run.pass(2000)
    try run.pass(100, stalled: stalled)
    for id in run.ids where !stalled.contains(id) { _ = try run.cluster.step(id, .wake) }
    try run.pass(2700, stalled: stalled)
    try run.pass(4000)
    #expect(run.leader == 1 && run.terms == 1)
  }

  @Test("A longer stall does, and the old leader says why")
  func tooLong() throws {
    var run = try NetworkRun(failoverTimeout: 3000)
    try run.pass(4000, stalled: [1])
    try run.pass(100)
    #expect(run.terms == 2)
    #expect(run.loss == "another member began an election after this process had stalled for 3955 ms")
  }

  @Test("Broken connections do not wait for the failover timeout")
  func broken() throws {
    var run = try NetworkRun(failoverTimeout: 3000)
    run.cut(1, from: [2, 3])
    for id: NodeID in [2, 3] {
      _ = try run.cluster.step(id, .disconnected(1))
      _ = try run.cluster.step(1, .disconnected(id))
    }
    try run.pass(500)
    #expect(run.leader == 2)
  }

  @Test("A leader that hands over says why")
  func reasons() throws {
    for (input, reason): (Input, String) in [
      (.transferLeadership(to: 2), "it was asked to hand over"), (.diskFull(true), "its disk is full"),
      (.changeMembership([.remove(1)]), "it was removed from the voters"),
    ] {
      var run = try NetworkRun()
      _ = try run.cluster.step(1, input)
      try run.pass(200)
      #expect(run.loss == reason)
    }
  }
}

extension NetworkRun {
  fileprivate var loss: String? { cluster.nodes[1]?.raft.leadershipLoss?.description }
}
