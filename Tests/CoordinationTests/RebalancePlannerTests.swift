import Coordination
import Foundation
import Metadata
import TestChance
import Testing

private let megabyte: UInt64 = 1 << 20

/// Tablets by shard: how many of one size each has.
private func cluster(_ counts: [Int], sizeBytes: UInt64 = 10 * megabyte, load: Double = 0) -> RebalanceCluster {
  var tablets: [RebalanceCluster.Tablet] = []
  for (place, count) in counts.enumerated() {
    for _ in 0..<count {
      tablets.append(
        RebalanceCluster.Tablet(
          id: TabletID(rawValue: UInt64(tablets.count + 1)), shard: ShardID(rawValue: UInt32(place + 1)),
          sizeBytes: sizeBytes, load: load))
    }
  }
  return RebalanceCluster(
    shards: counts.indices.map { RebalanceCluster.Shard(id: ShardID(rawValue: UInt32($0 + 1))) }, tablets: tablets)
}

private func applying(_ plan: RebalancePlan, to cluster: RebalanceCluster) -> RebalanceCluster {
  var result = cluster
  var targets: [TabletID: ShardID] = [:]
  for move in plan.moves {
    #expect(targets[move.tablet] == nil, "tablet \(move.tablet) is moved twice")
    targets[move.tablet] = move.target
  }
  for place in result.tablets.indices {
    if let target = targets[result.tablets[place].id] { result.tablets[place].shard = target }
  }
  return result
}

/// Balances also a cluster that is just below the trigger, which any noise could push over it.
private func planToGoal(_ cluster: RebalanceCluster) -> RebalancePlan {
  var options = RebalancePlanner.Options()
  options.continues = true
  return RebalancePlanner.plan(cluster, options)
}

private func withNoise(_ cluster: RebalanceCluster, _ chance: inout Chance) -> RebalanceCluster {
  var result = cluster
  for place in result.tablets.indices {
    result.tablets[place].load *= Double.random(in: 0.9...1.1, using: &chance)
  }
  return result
}

/// Shards and tablets of all sizes and loads, a few of them large and busy.
private func randomCluster(
  shards: Int, tablets: Int, grouped: Bool = false, _ chance: inout Chance
) -> RebalanceCluster {
  let skew = Int.random(in: 1...shards, using: &chance)
  return RebalanceCluster(
    shards: (1...shards).map { RebalanceCluster.Shard(id: ShardID(rawValue: UInt32($0))) },
    tablets: (0..<tablets).map { number in
      let isLarge = Int.random(in: 0..<50, using: &chance) == 0
      return RebalanceCluster.Tablet(
        id: TabletID(rawValue: UInt64(number + 1)),
        shard: ShardID(rawValue: UInt32.random(in: 1...UInt32(skew), using: &chance)),
        sizeBytes: UInt64.random(in: 0...(isLarge ? 2000 : 50), using: &chance) * megabyte,
        load: Double(Int.random(in: 0...(isLarge ? 2000 : 20), using: &chance)),
        group: grouped && number % 5 == 0 ? UInt64.random(in: 0...20, using: &chance) : nil)
    })
}

@Suite struct RebalancePlannerTests {
  @Test func newShardsGetTheirShareAndNoMore() {
    let before = cluster([12, 0, 0])
    let plan = RebalancePlanner.plan(before)
    #expect(plan.before.map(\.tablets) == [12, 0, 0])
    #expect(plan.after.map(\.tablets) == [4, 4, 4])
    #expect(plan.after.map(\.sizeBytes) == [40 * megabyte, 40 * megabyte, 40 * megabyte])
    #expect(plan.moves.count == 8)
    #expect(plan.moves.allSatisfy { $0.source == ShardID(rawValue: 1) && $0.reason == .even })
    #expect(RebalancePlanner.plan(applying(plan, to: before)).moves.isEmpty)
  }

  @Test func whatIsEvenOrCannotBeEvenerStays() {
    for counts in [[4, 4, 4], [5, 4, 4], [2, 1, 1], [1, 0, 0], [0, 0, 0], [7]] {
      #expect(RebalancePlanner.plan(cluster(counts)).moves.isEmpty, "\(counts)")
    }
    #expect(RebalancePlanner.plan(RebalanceCluster(shards: [], tablets: [])) == RebalancePlan())
  }

  @Test func aDrainedShardGivesAllEvenly() {
    var before = cluster([4, 4, 4, 4])
    before.shards[1].isDraining = true
    let plan = RebalancePlanner.plan(before)
    #expect(plan.moves.count == 4)
    #expect(plan.moves.allSatisfy { $0.source == ShardID(rawValue: 2) && $0.reason == .drain })
    #expect(plan.after.map(\.tablets).sorted() == [0, 5, 5, 6])
    #expect(plan.unplaced.isEmpty)
    #expect(RebalancePlanner.plan(applying(plan, to: before)).moves.isEmpty)
  }

  @Test func drainingAloneTouchesNothingElse() {
    var before = cluster([9, 1, 2])
    before.shards[1].isDraining = true
    var options = RebalancePlanner.Options()
    options.evensOut = false
    let plan = RebalancePlanner.plan(before, options)
    #expect(plan.moves.map(\.tablet) == [TabletID(rawValue: 10)])
    #expect(plan.moves.map(\.target) == [ShardID(rawValue: 3)])
  }

  @Test func whatNoShardHasRoomForIsSaid() {
    var before = cluster([1, 3])
    before.shards[1].isDraining = true
    before.shards[0].capacityBytes = 25 * megabyte
    let plan = RebalancePlanner.plan(before)
    #expect(plan.moves.count == 1)
    #expect(plan.unplaced.count == 2)
  }

  @Test func aFullShardIsNotGivenMore() {
    var before = cluster([12, 0, 0])
    before.shards[1].capacityBytes = 10 * megabyte
    let plan = RebalancePlanner.plan(before)
    #expect(plan.after[1].tablets == 1)
    #expect(plan.after[2].tablets >= 5)
  }

  @Test func busyTabletsArePartedThoughSizesAreEven() {
    var before = cluster([4, 4])
    for place in 0..<4 { before.tablets[place].load = 1000 }
    let plan = RebalancePlanner.plan(before)
    #expect(!plan.moves.isEmpty)
    #expect(plan.after.map(\.load) == [2000, 2000] || abs(plan.after[0].share - plan.after[1].share) < 0.3)
    #expect(RebalancePlanner.plan(applying(plan, to: before)).moves.isEmpty)
  }

  @Test func whatBelongsTogetherStaysTogether() {
    var before = cluster([12, 0])
    for place in 0..<6 { before.tablets[place].group = UInt64(place / 3) }
    let after = applying(RebalancePlanner.plan(before), to: before)
    for group in [0, 1] as [UInt64] {
      #expect(Set(after.tablets.filter { $0.group == group }.map(\.shard)).count == 1)
    }
    #expect(Set(after.tablets.map(\.shard)).count == 2)
  }

  @Test func aScatteredGroupComesTogetherWhereMostOfItIs() {
    var before = cluster([3, 4, 2])
    for place in [0, 3, 4, 5, 7] { before.tablets[place].group = 9 }
    var options = RebalancePlanner.Options()
    options.evensOut = false
    let plan = RebalancePlanner.plan(before, options)
    #expect(plan.moves.map(\.tablet.rawValue) == [1, 8])
    #expect(plan.moves.map(\.source.rawValue) == [1, 3])
    #expect(plan.moves.allSatisfy { $0.target == ShardID(rawValue: 2) && $0.reason == .gather })
    #expect(plan.batches.count == 1)
    #expect(plan.before.map(\.tablets) == [3, 4, 2])
    #expect(plan.after.map(\.tablets) == [2, 6, 1])
    #expect(plan.after.map(\.sizeBytes) == [20 * megabyte, 60 * megabyte, 10 * megabyte])
    #expect(RebalancePlanner.plan(applying(plan, to: before), options).moves.isEmpty)
  }

  @Test func aGroupLeavesADrainedShardTogetherAndOnlyWhole() {
    var before = cluster([2, 2, 0])
    before.shards[0].isDraining = true
    for place in [0, 1] { before.tablets[place].group = 4 }
    let plan = RebalancePlanner.plan(before)
    #expect(plan.moves.map(\.target.rawValue) == [3, 3])
    #expect(plan.batches.map(\.count) == [2])
    before.tablets[1].isFixed = true
    var options = RebalancePlanner.Options()
    options.evensOut = false
    #expect(RebalancePlanner.plan(before, options).moves.isEmpty)
  }

  @Test func aTabletThatMovesAlreadyCountsWhereItWillBe() {
    var before = cluster([2, 2])
    before.tablets[0].isFixed = true
    before.tablets[1].isFixed = true
    before.tablets[0].shard = ShardID(rawValue: 2)
    before.tablets[1].shard = ShardID(rawValue: 2)
    let plan = RebalancePlanner.plan(before)
    #expect(plan.moves.map(\.tablet).sorted() == [TabletID(rawValue: 3), TabletID(rawValue: 4)])
  }

  @Test func aPlanIsNoLargerThanAskedForAndGoesOnFromThere() {
    var state = cluster([12, 0, 0])
    var options = RebalancePlanner.Options()
    options.maximumMoves = 2
    var rounds = 0
    while rounds < 20 {
      let plan = RebalancePlanner.plan(state, options)
      #expect(plan.moves.count <= 2)
      guard !plan.moves.isEmpty else { break }
      state = applying(plan, to: state)
      rounds += 1
    }
    #expect(rounds == 4)
    #expect(RebalancePlanner.plan(state).before.map(\.tablets) == [4, 4, 4])
  }

  @Test func `A plan that was cut short reaches its goal, though the moved tablets have grown`() {
    var state = cluster([5, 3])
    state.tablets[7].sizeBytes += 4096
    #expect(RebalancePlanner.plan(state).moves.isEmpty)
    #expect(planToGoal(state).after.map(\.tablets) == [4, 4])
  }

  @Test func aSecondPlanIsEmptyAndNoiseMovesNothing() {
    var chance = Chance(seed: 1)
    for seed in 0..<400 {
      let before = randomCluster(
        shards: Int.random(in: 1...12, using: &chance), tablets: Int.random(in: 0...300, using: &chance),
        grouped: seed % 3 == 0, &chance)
      #expect(
        RebalancePlanner.plan(applying(RebalancePlanner.plan(before), to: before)).moves.isEmpty, "cluster \(seed)")
      let after = applying(planToGoal(before), to: before)
      for _ in 0..<3 {
        let noisy = RebalancePlanner.plan(withNoise(after, &chance))
        #expect(noisy.moves.isEmpty, "cluster \(seed): \(noisy.before.map(\.share))")
      }
    }
  }

  @Test func whatBelongsOnColdShardsGoesThereEvenlyAndFirst() {
    var before = cluster([12, 2, 0, 0])
    for place in [2, 3] { before.shards[place].shardClass = "cold" }
    for place in 0..<6 { before.tablets[place].shardClass = "cold" }
    let plan = RebalancePlanner.plan(before)
    #expect(plan.moves.prefix(6).allSatisfy { $0.reason == .shardClass && $0.source == ShardID(rawValue: 1) })
    #expect(plan.moves.dropFirst(6).allSatisfy { $0.reason == .even && $0.target == ShardID(rawValue: 2) })
    #expect(plan.before.map(\.shardClass) == ["hot", "hot", "cold", "cold"])
    #expect(plan.after.map(\.tablets) == [4, 4, 3, 3])
    #expect(plan.after.map(\.share) == [1, 1, 1, 1])
    #expect(plan.homeless == [])
    #expect(RebalancePlanner.plan(applying(plan, to: before)).moves.isEmpty)
    // What belongs on hot shards again comes back.
    var after = applying(plan, to: before)
    for place in after.tablets.indices { after.tablets[place].shardClass = "hot" }
    let back = RebalancePlanner.plan(after)
    #expect(back.after.map(\.tablets) == [7, 7, 0, 0])
    #expect(back.moves.allSatisfy { $0.reason == .shardClass })
  }

  @Test func shardsOfDifferentClassesAreNotEvenedOut() {
    var before = cluster([9, 1, 40])
    before.shards[2].shardClass = "cold"
    for place in 10..<50 { before.tablets[place].shardClass = "cold" }
    let plan = RebalancePlanner.plan(before)
    #expect(plan.after.map(\.tablets) == [5, 5, 40])
    #expect(plan.after[2].share == 1)
  }

  @Test func aClassWithoutAShardMovesNothingAndIsSaid() {
    var before = cluster([4, 4])
    for place in 0..<3 { before.tablets[place].shardClass = "archive" }
    let plan = RebalancePlanner.plan(before)
    #expect(plan.moves.isEmpty)
    #expect(plan.homeless == [RebalancePlan.Homeless(shardClass: "archive", tablets: 3)])
    // They count where they are: evened out, and taken from a drained shard, with the rest.
    before.shards[0].isDraining = true
    #expect(RebalancePlanner.plan(before).after.map(\.tablets) == [0, 8])
    // A shard that is drained takes none either.
    before.shards[0].shardClass = "archive"
    let drained = RebalancePlanner.plan(before)
    #expect(drained.after.map(\.tablets) == [0, 8])
    #expect(drained.homeless.map(\.shardClass) == ["archive"])
  }

  @Test func aDrainedShardGivesToShardsOfTheClassesOfItsTablets() {
    var before = cluster([0, 6, 0])
    before.shards[1].isDraining = true
    before.shards[2].shardClass = "cold"
    for place in 0..<2 { before.tablets[place].shardClass = "cold" }
    let plan = RebalancePlanner.plan(before)
    #expect(plan.after.map(\.tablets) == [4, 0, 2])
    #expect(plan.moves.allSatisfy { $0.reason == .drain })
  }

  @Test func aGroupGoesToShardsOfItsClassTogether() {
    var before = cluster([5, 3, 0])
    before.shards[2].shardClass = "cold"
    for place in [0, 1, 6] {
      before.tablets[place].group = 3
      before.tablets[place].shardClass = "cold"
    }
    let plan = RebalancePlanner.plan(before)
    #expect(plan.moves.map(\.tablet.rawValue) == [1, 2, 7])
    #expect(plan.moves.allSatisfy { $0.target == ShardID(rawValue: 3) && $0.reason == .shardClass })
    #expect(plan.batches.map(\.count) == [3])
    #expect(RebalancePlanner.plan(applying(plan, to: before)).moves.isEmpty)
  }

  @Test func sortingByClassIsLeftOutAndBoundedWhereAskedFor() {
    var before = cluster([6, 0])
    before.shards[1].shardClass = "cold"
    for place in before.tablets.indices { before.tablets[place].shardClass = "cold" }
    var options = RebalancePlanner.Options()
    options.sortsByClass = false
    #expect(RebalancePlanner.plan(before, options).moves.isEmpty)
    options.sortsByClass = true
    options.maximumMoves = 2
    var rounds = 0
    while rounds < 9 {
      let plan = RebalancePlanner.plan(before, options)
      guard !plan.moves.isEmpty else { break }
      #expect(plan.moves.count == 2)
      before = applying(plan, to: before)
      rounds += 1
    }
    #expect(rounds == 3)
    before.shards[1].capacityBytes = 10 * megabyte
    for place in before.tablets.indices { before.tablets[place].shard = ShardID(rawValue: 1) }
    let full = RebalancePlanner.plan(before)
    #expect(full.moves.count == 1)
    #expect(full.unplaced.count == 5)
  }

  @Test func plansWithClassesEndAndDoNotOscillate() {
    var chance = Chance(seed: 3)
    let names = ["hot", "cold", "archive", "none"]
    for seed in 0..<300 {
      var before = randomCluster(
        shards: Int.random(in: 1...12, using: &chance), tablets: Int.random(in: 0...300, using: &chance),
        grouped: seed % 3 == 0, &chance)
      for place in before.shards.indices {
        before.shards[place].shardClass = names[Int.random(in: 0...2, using: &chance)]
        before.shards[place].isDraining = Int.random(in: 0...5, using: &chance) == 0
      }
      var ofGroup: [UInt64: String] = [:]
      for place in before.tablets.indices {
        let drawn = names[Int.random(in: 0...3, using: &chance)]
        let name = before.tablets[place].group.map { ofGroup[$0] ?? drawn } ?? drawn
        if let group = before.tablets[place].group { ofGroup[group] = name }
        before.tablets[place].shardClass = name
      }
      #expect(
        RebalancePlanner.plan(applying(RebalancePlanner.plan(before), to: before)).moves.isEmpty, "cluster \(seed)")
      let after = applying(planToGoal(before), to: before)
      for _ in 0..<3 {
        let noisy = RebalancePlanner.plan(withNoise(after, &chance))
        #expect(noisy.moves.isEmpty, "cluster \(seed)")
      }
      let classes = Set(before.shards.filter { !$0.isDraining }.map(\.shardClass))
      let classOf = Dictionary(uniqueKeysWithValues: before.shards.map { ($0.id, $0.shardClass) })
      for tablet in after.tablets where classes.contains(tablet.shardClass) {
        #expect(classOf[tablet.shard] == tablet.shardClass, "cluster \(seed)")
      }
    }
  }

  /// `tools/test --long` has a million tablets.
  @Test func manyShardsWithAThousandTabletsEachComeToRest() {
    var chance = Chance(seed: 7)
    let shards = ProcessInfo.processInfo.environment["KUNLOG_LONG_TESTS"] == nil ? 100 : 1000
    var before = randomCluster(shards: shards, tablets: shards * 1000, &chance)
    for place in 0..<shards / 50 { before.shards[place * 7].isDraining = true }
    for place in shards * 4 / 5..<shards { before.shards[place].shardClass = "cold" }
    for place in before.tablets.indices where place % 4 == 0 { before.tablets[place].shardClass = "cold" }
    let plan = planToGoal(before)
    let takers = plan.after.filter { !$0.isDraining }
    #expect(takers.allSatisfy { $0.share > 0.9 && $0.share < 1.1 })
    #expect(plan.after.filter(\.isDraining).allSatisfy { $0.tablets == 0 })
    let after = applying(plan, to: before)
    #expect(RebalancePlanner.plan(after).moves.isEmpty)
    #expect(RebalancePlanner.plan(withNoise(after, &chance)).moves.isEmpty)
  }
}

@Test func smallTablesDoNotFleeFromALargeOne() {
  var tables = cluster([10, 0], sizeBytes: 20_000)
  #expect(RebalancePlanner.plan(tables).moves.count >= 4)
  tables.tablets[0].sizeBytes = 200 * megabyte
  #expect(RebalancePlanner.plan(tables).moves.isEmpty)
  for place in 1...9 { tables.tablets[place].load = 500 }
  tables.tablets[0].load = 500
  #expect(RebalancePlanner.plan(tables).moves.contains { $0.load > 0 })
}
