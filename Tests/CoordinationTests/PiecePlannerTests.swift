import Coordination
import Metadata
import SQLTypes
import Testing

/// One table on a cluster, on which the planner's steps take effect at once.
private struct World {
  var image = Image()
  var planner = PiecePlanner()
  var sizeBytes: UInt64 = 0
  var load = 0.0
  var processorUse = 0.0
  /// The column by which all statements search.
  var searched = 1
  var reasons: [String] = []
  var indexReasons: [String] = []
  var isPinned = false
  var now: UInt64 = 0
  var shards = 1
  let table = ObjectID(rawValue: 20_000)

  init() {
    let columns = ["id", "other"].map { ColumnDefinition(name: $0, type: .int8) }
    let key = IndexDefinition(
      id: ObjectID(rawValue: 20_001), schemaID: table, name: "k", tableID: table, parts: [.init(column: 1)],
      isUnique: true,
      constraint: .primaryKey)
    let events: [Event] = [
      .tableCreated(TableDefinition(id: table, schemaID: table, name: "t", ownerID: table, columns: columns)),
      .indexCreated(key),
      .tabletCreated(TabletDefinition(id: TabletID(rawValue: 1), tableID: table, shardID: ShardID(rawValue: 1))),
    ]
    for event in events { image.apply(event, at: 1) }
  }

  private func share(_ tablet: TabletDefinition) -> Double { 1 / Double(tablet.piece?.hash?.modulus ?? 1) }

  /// The part of the table on each shard that has some, the largest first.
  var shares: [Double] {
    Dictionary(image.tablets(of: table).map { ($0.shardID, share($0)) }, uniquingKeysWith: +).values.sorted(by: >)
  }

  /// Returns the number of steps.
  @discardableResult
  mutating func run(seconds: UInt64) -> Int {
    var count = 0
    for _ in 0..<seconds / 2 {
      now += 2000
      let tablets = image.tablets(of: table).map { tablet in
        var measured = RebalanceCluster.Tablet(
          id: tablet.id, shard: tablet.shardID, sizeBytes: UInt64(Double(sizeBytes) * share(tablet)))
        measured.recentLoad = load * share(tablet)
        measured.load = load * share(tablet)
        measured.isPinned = isPinned
        return measured
      }
      var cluster = RebalanceCluster(
        shards: (1...shards).map { .init(id: ShardID(rawValue: UInt32($0))) }, tablets: tablets)
      cluster.shards[0].processorUse = processorUse
      var use = TableUse(table)
      use.given = [searched]
      let statements = [MeasuredStatement([use], calls: load)]
      indexReasons += planner.indexRequests(cluster, statements, image, nowMilliseconds: now).map(\.reason)
      for step in planner.steps(cluster, statements, image, nowMilliseconds: now) {
        reasons.append(step.reason)
        count += 1
        carryOut(step)
      }
    }
    return count
  }

  private mutating func carryOut(_ step: PiecePlanner.Step) {
    guard var tablet = image.tablets[step.tablet] else { return }
    tablet.shardID = step.target
    guard let reshaping = step.reshaping else { return image.apply(.tabletCreated(tablet), at: 1) }
    for source in reshaping.sources { image.apply(.tabletDropped(source), at: 1) }
    for product in reshaping.products {
      tablet.id = image.nextTabletID
      tablet.piece = product.piece.map { Piece(keyID: image.rowKey(of: table)?.id, bound: $0.bound, isAutomatic: true) }
      image.apply(.tabletCreated(tablet), at: 1)
    }
  }
}

@Suite struct PiecePlannerTests {
  @Test("A large table follows the shards that are added, and comes to rest") func growth() {
    var world = World()
    world.sizeBytes = 2 << 30
    #expect(world.run(seconds: 100) == 0)
    for shards in 2...12 {
      world.shards = shards
      world.run(seconds: 200)
      #expect(world.shares[0] <= 1.3 / Double(shards), "\(shards): \(world.shares)")
      #expect(world.run(seconds: 100) == 0)
    }
    world.sizeBytes = 1 << 20
    #expect(world.run(seconds: 40) == 0)
    world.run(seconds: 300)
    #expect(world.image.tablets(of: world.table).map(\.piece) == [nil])
  }

  @Test("Load splits a table only if its shard stays short of capacity, and the split pays") func load() {
    var world = World()
    (world.shards, world.sizeBytes, world.load, world.processorUse) = (4, 27 << 20, 2000, 0.2)
    #expect(world.run(seconds: 100) == 0)
    for _ in 0..<5 {
      world.processorUse = 0.75
      #expect(world.run(seconds: 30) == 0)
      world.processorUse = 0
      #expect(world.run(seconds: 6) == 0)
    }
    (world.processorUse, world.searched) = (0.75, 2)
    #expect(world.run(seconds: 100) == 0)
    world.searched = 1
    #expect(world.run(seconds: 200) == 4 && world.shares == [0.25, 0.25, 0.25, 0.25])
    #expect(
      world.reasons.first?.hasPrefix("the leader of shard 1 is 75 % busy; estimated from 2000 calls: 400 %") == true)
  }

  @Test func aSplitTableGetsAGlobalIndexOnceThatPays() {
    var world = World()
    (world.shards, world.sizeBytes, world.load) = (4, 1 << 30, 2000)
    world.run(seconds: 200)
    let index = IndexDefinition(
      id: ObjectID(rawValue: 20_002), schemaID: world.table, name: "u", tableID: world.table, parts: [.init(column: 2)],
      isUnique: true)
    world.image.apply(.featureLevelRaised(FeatureLevel.scaling), at: 1)
    world.image.apply(.indexCreated(index), at: 1)
    world.run(seconds: 100)
    world.searched = 2
    world.run(seconds: 30)
    #expect(world.indexReasons == [])
    world.run(seconds: 30)
    #expect(world.indexReasons.first?.hasPrefix("global indexes for table t, estimated from 2000 calls") == true)
  }

  @Test func aPinnedTableStaysAndAHugeOneIsSplitOnOneShard() {
    var world = World()
    (world.sizeBytes, world.isPinned) = (10 << 30, true)
    #expect(world.run(seconds: 100) == 0)
    world.isPinned = false
    world.run(seconds: 100)
    #expect(world.image.tablets(of: world.table).count == 4)
  }

  @Test func tablesThatAreUsedTogetherMoveTogether() {
    let shards = [1, 2].map { RebalanceCluster.Shard(id: ShardID(rawValue: $0)) }
    let tablets = (UInt64(1)...8).map { number in
      var tablet = RebalanceCluster.Tablet(
        id: TabletID(rawValue: number), shard: shards[0].id, sizeBytes: 100 << 20, load: 50)
      if number > 4 { (tablet.partner, tablet.partnerLoad) = (TabletID(rawValue: number - 4), 20) }
      return tablet
    }
    var cluster = RebalanceCluster(shards: shards, tablets: tablets)
    cluster.tiePartners()
    let moved = Set(RebalancePlanner.plan(cluster).moves.map(\.tablet.rawValue))
    #expect(moved.count == 4 && moved.allSatisfy { moved.contains($0 > 4 ? $0 - 4 : $0 + 4) }, "\(moved)")
  }
}
