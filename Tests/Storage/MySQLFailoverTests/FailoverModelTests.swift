import TestChance
import Testing

struct FailoverModelTests {
  @Test(arguments: [(1, 0), (2, 0), (3, 0), (3, 2), (4, 0), (5, 0), (5, 3)] as [(Int, UInt32)])
  func `no acknowledged transaction is lost, and the shard recovers`(servers: Int, fullsync: UInt32) {
    var (terms, commits, rebuilds) = (0, 0, 0)
    for seed in 0..<UInt64(8 * Chance.factor) {
      var shard = ModelShard(servers: servers, fullsync: fullsync, seed: seed)
      shard.run(steps: 3000 * servers)
      #expect(shard.violation == nil, "seed \(seed)")
      (terms, commits, rebuilds) = (
        terms + Int(shard.term), commits + shard.acknowledgedCount, rebuilds + shard.rebuilds
      )
    }
    // The runs must get somewhere.
    #expect(terms > 10 && commits > 50 && (rebuilds > 5 || servers == 1))
  }

  @Test(arguments: [3, 5])
  func `a quorum of one vote less loses an acknowledged transaction`(servers: Int) {
    let loses = (0..<UInt64(500)).contains { seed in
      var shard = ModelShard(servers: servers, seed: seed, lacksOneVote: true)
      shard.run(steps: 3000 * servers)
      return shard.violation?.contains("lacks a transaction that was acknowledged") == true
    }
    #expect(loses)
  }
}
