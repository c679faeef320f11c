import Raft

/// A group on a network with a given round trip, in steps of 5 ms. Member 1 campaigns first.
struct NetworkRun {
  var cluster = TraceCluster()
  let ids: [NodeID]
  var roundTrip: UInt64
  /// The directions that lose all messages, as sender and receiver.
  var lost: Set<[NodeID]> = []
  private var flying: [(due: UInt64, message: Message)] = []

  init(members: NodeID = 3, roundTrip: UInt64 = 10, failoverTimeout: UInt64 = 0, rests: Bool = false) throws {
    (ids, self.roundTrip) = (Array(1...members), roundTrip)
    cluster.options.maximumElectionTimeoutMilliseconds = 3000
    cluster.options.partialPartitionMilliseconds = 2000
    cluster.options.leaseMilliseconds = 400
    cluster.options.askedLeaseMilliseconds = 60
    cluster.options.keepsIdleLeases = !rests
    cluster.options.restMilliseconds = rests ? 1000 : 0
    cluster.options.failoverTimeoutMilliseconds = failoverTimeout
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

  /// - Parameter stalled: these members do not run, and their messages wait for them.
  mutating func pass(_ milliseconds: UInt64, stalled: Set<NodeID> = []) throws {
    for _ in 0..<milliseconds / 5 {
      let (now, due) = (cluster.now + 5, cluster.now + roundTrip / 2)
      flying += cluster.network.map { (due, $0) }
      cluster.network = []
      cluster.now = now
      let arrived = flying.filter { $0.due <= now && !stalled.contains($0.message.to) }
      flying.removeAll { $0.due <= now && !stalled.contains($0.message.to) }
      for (_, message) in arrived where !lost.contains([message.from, message.to]) {
        _ = try cluster.step(message.to, .receive(message))
      }
      for id in ids where !stalled.contains(id) && (cluster.nodes[id]?.raft.nextDeadline ?? .max) <= now {
        _ = try cluster.step(id, .tick)
      }
    }
  }
}
