import Coordination
import Metadata
import Testing

/// The rebalancer and MySQL shards. Shards 1 and 2 are SQLite shards, and 3 and 4 are MySQL shards.
struct MySQLShardBalanceTests {
  /// Four large tables on one shard.
  private func moves(from home: UInt32, isDraining: Bool = false, options: [String: String] = [:]) -> [UInt32] {
    var image = Image()
    for number in UInt32(1)...4 {
      var shard = ShardDefinition(id: ShardID(rawValue: number), name: "\(number)", replicas: [NodeID(rawValue: 1)])
      if number > 2 { (shard.mysql, shard.shardClass) = (MySQLReplication(servers: [:]), ShardClass.mysql) }
      shard.isDraining = isDraining && number == home
      image.shards[shard.id] = shard
    }
    var usages: [TabletID: TabletUsage] = [:]
    for number in UInt32(1)...4 {
      let (id, tablet) = (ObjectID(rawValue: 20_000 + number), TabletID(rawValue: UInt64(number)))
      var table = TableDefinition(
        id: id, schemaID: WellKnown.publicSchema, name: "t\(number)", ownerID: id, columns: [])
      table.options = options
      image.apply(.tableCreated(table), at: 1)
      image.apply(.tabletCreated(TabletDefinition(id: tablet, tableID: id, shardID: ShardID(rawValue: home))), at: 1)
      usages[tablet] = TabletUsage(sizeBytes: 1 << 30, operations: 0)
    }
    var meter = UsageMeter()
    meter.add(ShardUsage(tablets: usages), of: ShardID(rawValue: home), nowMilliseconds: 1)
    return RebalancePlanner.plan(meter.cluster(image, timeMicroseconds: 0)).moves.map(\.target.rawValue).sorted()
  }

  @Test("Tables are evened out between SQLite shards only")
  func evening() {
    #expect(moves(from: 1) == [2, 2])
    #expect(moves(from: 3) == [])
  }

  @Test("A drain stays within its kind of shard")
  func drain() {
    #expect(moves(from: 1, isDraining: true) == [2, 2, 2, 2])
    #expect(moves(from: 3, isDraining: true) == [4, 4, 4, 4])
  }

  @Test("A table that names a class goes there")
  func namedClass() {
    #expect(moves(from: 1, options: ["shard_class": "mysql"]) == [3, 3, 4, 4])
    #expect(moves(from: 3, options: ["shard_class": "hot"]) == [1, 1, 2, 2])
  }
}
