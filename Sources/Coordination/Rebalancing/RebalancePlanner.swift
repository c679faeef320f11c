import Metadata

/// Decides which tablets to move: those separated from most of their group, all tablets of drained shards, those that
/// belong to another shard class, and as few as possible of those on overloaded shards. Values in, values out.
///
/// Except for the first, moves stay within the tablet's class. If no shard of the class accepts tablets, the tablet
/// counts as one of its shard's class.
///
/// A tablet's weight is its share of all bytes and all load. The fullest shard gives to the emptiest one, choosing the
/// tablet that best fits both. Each move reduces the sum of squares of the shards' weights, so this terminates. A plan
/// starts only if two shards differ by more than `trigger` and a tablet fits well, and continues to the stricter
/// `goal`: the remaining difference is then too small for fluctuating load to cause new moves.
package struct RebalancePlanner {
  package struct Options: Sendable {
    /// Minimum difference between two shards, relative to the mean, that starts balancing.
    package var trigger = 0.3
    /// Maximum difference afterwards, if tablets are small enough.
    package var goal = 0.1
    /// Largest part of the difference between two shards that a moved tablet may weigh: for the first move of a plan,
    /// and for later ones.
    package var firstPart = 0.5
    package var furtherPart = 0.8
    /// Whether tablets move to shards of their class.
    package var sortsByClass = true
    /// Whether to balance the shards within each class.
    package var evensOut = true
    /// Whether it continues a plan that `maximumMoves` has cut short. It then needs no `trigger`.
    package var continues = false
    /// Most units that the plan moves.
    package var maximumMoves = Int.max
    package init() {}
  }

  /// Fixed cost of a tablet, whatever its size: log, connections, checks.
  private static let tabletBytes = 4_194_304.0
  /// An idle tablet below `crumbBytes` is a crumb. Crumbs weigh nothing, and stay, while they have less than `crumbsPart` of
  /// all bytes, at `leastBytes` or more each: moving them away from a large table would gain nothing.
  private static let crumbBytes: UInt64 = 1 << 20
  private static let crumbsPart = 0.05
  private static let leastBytes: UInt64 = 64 << 10
  /// Load has its full weight from this many operations per second and shard on.
  private static let fullLoad = 100.0
  /// The sum of all weights.
  private static let totalWeight = Double(1 << 39)
  private static let unitBits: UInt64 = 24
  private static let maximumWeight: UInt64 = 1 << 40 - 1

  /// Tablets that stay together: adjacent in `order`.
  private struct Unit {
    var first: Int
    var count: Int
    var group: UInt64?
    /// Index of the shard.
    var home: Int
    var place: Int
    var weight: UInt64
    var sizeBytes: UInt64
    /// Index in `classes` of the shards to choose from. nil: no shard accepts anything.
    var shardClass: Int?
    /// It was on a shard of another class.
    var isSorted = false
  }

  private let options: Options
  private let cluster: RebalanceCluster
  private var shards: [RebalanceCluster.Shard]
  /// Class names of the shards.
  private let classes: [String]
  /// The class of each shard, and whether any shard of a class accepts tablets.
  private let classOfShard: [Int]
  private let hasTaker: [Bool]
  private var homeless: [String: Int] = [:]
  private var weights: [UInt64] = []
  private var order: [Int] = []
  private var units: [Unit] = []
  private var sizes: [UInt64]
  private var totals: [UInt64]
  private var before: [UInt64] = []
  private var keys: [SortedKeys?]
  private var unitsOfShard: [[Int]]
  private var unplaced: [TabletID] = []
  private var moved = 0
  /// Indexes of shards that lacked the room for something.
  private var full: Set<Int> = []

  /// Plans moves for the cluster's state. Deterministic.
  package static func plan(_ cluster: RebalanceCluster, _ options: Options = Options()) -> RebalancePlan {
    var planner = RebalancePlanner(cluster, options)
    planner.drain()
    if options.sortsByClass { planner.sortByClass() }
    if options.evensOut {
      for shardClass in planner.classes.indices where planner.isBalanced(shardClass) { planner.evenOut(shardClass) }
    }
    return planner.result()
  }

  private init(_ cluster: RebalanceCluster, _ options: Options) {
    self.cluster = cluster
    self.options = options
    shards = cluster.shards.sorted { $0.id < $1.id }
    classes = Set(shards.map(\.shardClass)).sorted()
    classOfShard = shards.map { [classes] in classes.firstIndex(of: $0.shardClass) ?? 0 }
    var hasTaker = [Bool](repeating: false, count: classes.count)
    for (place, shard) in shards.enumerated() where !shard.isDraining { hasTaker[classOfShard[place]] = true }
    self.hasTaker = hasTaker
    totals = [UInt64](repeating: 0, count: shards.count)
    sizes = totals
    keys = [SortedKeys?](repeating: nil, count: shards.count)
    unitsOfShard = [[Int]](repeating: [], count: shards.count)
    weigh()
    makeUnits()
  }

  // MARK: Input

  private mutating func weigh() {
    func isCrumb(_ tablet: RebalanceCluster.Tablet) -> Bool { tablet.sizeBytes < Self.crumbBytes && tablet.load < 0.1 }
    func size(_ tablets: [RebalanceCluster.Tablet]) -> Double {
      tablets.reduce(0) { $0 + Double(max($1.sizeBytes, Self.leastBytes)) }
    }
    let countsCrumbs = size(cluster.tablets.filter(isCrumb)) >= Self.crumbsPart * size(cluster.tablets)
    var bytes = 0.0
    var load = 0.0
    for tablet in cluster.tablets where countsCrumbs || !isCrumb(tablet) {
      bytes += Double(tablet.sizeBytes) + Self.tabletBytes
      load += max(0, tablet.load)
    }
    let takers = Double(max(1, shards.count { !$0.isDraining }))
    let loadPart = load > 0 ? 0.5 * min(1, load / (takers * Self.fullLoad)) : 0
    let perByte = (1 - loadPart) * Self.totalWeight / max(1, bytes)
    let perLoad = load > 0 ? loadPart * Self.totalWeight / load : 0
    weights = []
    weights.reserveCapacity(cluster.tablets.count)
    for tablet in cluster.tablets {
      let weight = (Double(tablet.sizeBytes) + Self.tabletBytes) * perByte + max(0, tablet.load) * perLoad
      weights.append(countsCrumbs || !isCrumb(tablet) ? min(Self.maximumWeight, max(1, UInt64(weight))) : 0)
    }
  }

  private mutating func makeUnits() {
    var placeOfShard: [ShardID: Int] = [:]
    for (place, shard) in shards.enumerated() { placeOfShard[shard.id] = place }
    var grouped: [UInt64: [Int]] = [:]
    order.reserveCapacity(cluster.tablets.count)
    for (index, tablet) in cluster.tablets.enumerated() {
      guard let place = placeOfShard[tablet.shard] else { continue }
      totals[place] += weights[index]
      sizes[place] &+= tablet.sizeBytes
      if let group = tablet.group {
        grouped[group, default: []].append(index)
      } else if !tablet.isFixed {
        addUnit([index], place, in: self.shardClass(of: tablet, at: place))
      }
      if takingClass(tablet.shardClass) == nil { homeless[tablet.shardClass, default: 0] += 1 }
    }
    before = totals
    for group in grouped.keys.sorted() {
      // A group with a fixed tablet stays as a whole.
      guard let members = grouped[group], !members.contains(where: { cluster.tablets[$0].isFixed }) else { continue }
      let places = members.map { placeOfShard[cluster.tablets[$0].shard] ?? 0 }
      let shardClass = self.shardClass(of: cluster.tablets[members[0]], at: places[0])
      guard let place = gather(members, places, in: shardClass) else { continue }
      addUnit(members, place, in: shardClass, group)
    }
  }

  /// The index of a class, if one of its shards accepts tablets.
  private func takingClass(_ name: String) -> Int? {
    classes.firstIndex(of: name).flatMap { hasTaker[$0] ? $0 : nil }
  }

  /// The class in which to place a tablet: its own, else that of its shard, else hot, else any that is balanced.
  private func shardClass(of tablet: RebalanceCluster.Tablet, at place: Int) -> Int? {
    if let own = takingClass(tablet.shardClass) { return own }
    if hasTaker[classOfShard[place]] { return classOfShard[place] }
    return takingClass(ShardClass.hot) ?? classes.indices.first { hasTaker[$0] && isBalanced($0) }
  }

  /// All shards of a class are of one kind.
  private func isBalanced(_ shardClass: Int) -> Bool {
    classOfShard.firstIndex(of: shardClass).map { shards[$0].isBalanced } ?? true
  }

  /// Where to reunite a group: at the shard that already has most of it and room for the rest. nil: nowhere for now.
  private mutating func gather(_ members: [Int], _ places: [Int], in shardClass: Int?) -> Int? {
    var present: [Int: UInt64] = [:]
    var bytes: UInt64 = 0
    var here: [Int: UInt64] = [:]
    for (index, place) in zip(members, places) {
      present[place, default: 0] += weights[index]
      here[place, default: 0] &+= cluster.tablets[index].sizeBytes
      bytes &+= cluster.tablets[index].sizeBytes
    }
    guard present.count > 1 else { return places.first }
    guard moved < options.maximumMoves else { return nil }
    let open = present.keys.filter { !shards[$0].isDraining && classOfShard[$0] == shardClass }
    let takers = open.filter { place in
      guard let capacity = shards[place].capacityBytes else { return true }
      guard sizes[place] &+ bytes &- (here[place] ?? 0) > capacity else { return true }
      full.insert(place)
      return false
    }
    guard !takers.isEmpty || open.isEmpty else { return nil }
    // All of it is on drained shards or on shards of other classes: reunite it anyway; it moves on from there.
    let chosen = (takers.isEmpty ? Array(present.keys) : takers).max {
      (present[$0] ?? 0, $1) < (present[$1] ?? 0, $0)
    }
    guard let chosen else { return nil }
    for (index, place) in zip(members, places) where place != chosen {
      totals[place] -= min(totals[place], weights[index])
      totals[chosen] += weights[index]
      sizes[place] &-= cluster.tablets[index].sizeBytes
      sizes[chosen] &+= cluster.tablets[index].sizeBytes
    }
    moved += 1
    return chosen
  }

  private mutating func addUnit(_ members: [Int], _ place: Int, in shardClass: Int?, _ group: UInt64? = nil) {
    var unit = Unit(
      first: order.count, count: members.count, group: group, home: place, place: place, weight: 0, sizeBytes: 0,
      shardClass: shardClass)
    for index in members {
      unit.weight += weights[index]
      unit.sizeBytes &+= cluster.tablets[index].sizeBytes
      order.append(index)
    }
    unit.weight = min(unit.weight, Self.maximumWeight)
    unitsOfShard[place].append(units.count)
    units.append(unit)
  }

  private func key(_ unit: Int) -> UInt64 { units[unit].weight << Self.unitBits | UInt64(unit) }

  private mutating func hasRoom(_ place: Int, _ unit: Int) -> Bool {
    guard let capacity = shards[place].capacityBytes, sizes[place] &+ units[unit].sizeBytes > capacity else {
      return true
    }
    full.insert(place)
    return false
  }

  private mutating func move(_ unit: Int, to place: Int) {
    let source = units[unit].place
    let key = key(unit)
    keys[source]?.remove(key)
    if keys[place] != nil { keys[place]?.insert(key) } else { unitsOfShard[place].append(unit) }
    totals[source] -= min(totals[source], units[unit].weight)
    totals[place] += units[unit].weight
    sizes[source] &-= units[unit].sizeBytes
    sizes[place] &+= units[unit].sizeBytes
    units[unit].place = place
    moved += 1
  }

  /// The total weight of a class, divided by the number of its shards that accept tablets.
  private func mean(_ totals: [UInt64], _ shardClass: Int) -> UInt64 {
    var total: UInt64 = 0
    var takers: UInt64 = 0
    for (place, weight) in totals.enumerated() where classOfShard[place] == shardClass {
      total += weight
      if !shards[place].isDraining { takers += 1 }
    }
    return total / max(1, takers)
  }

  /// The shards of a class that accept tablets.
  private func tree(_ shardClass: Int) -> ExtremeTree {
    var tree = ExtremeTree(totals)
    for (place, shard) in shards.enumerated() where shard.isDraining || classOfShard[place] != shardClass {
      tree.setTaking(place, false)
      tree.setGiving(place, false)
    }
    return tree
  }

  // MARK: Drained shards and wrong classes

  private mutating func drain() {
    for (place, shard) in shards.enumerated() where shard.isDraining { takeAway(unitsOfShard[place]) }
    for (place, shard) in shards.enumerated() where shard.isDraining { unitsOfShard[place] = [] }
  }

  private mutating func sortByClass() {
    for (place, shard) in shards.enumerated() where !shard.isDraining {
      let misplaced = unitsOfShard[place].filter { units[$0].shardClass != classOfShard[place] }
      for unit in misplaced { units[unit].isSorted = true }
      takeAway(misplaced)
      // Tablets that fit nowhere stay and are excluded from balancing.
      if !misplaced.isEmpty {
        unitsOfShard[place].removeAll { units[$0].place != place || units[$0].shardClass != classOfShard[place] }
      }
    }
  }

  /// Moves the heaviest first, each to the emptiest shard of its class with enough room.
  private mutating func takeAway(_ leaving: [Int]) {
    guard !leaving.isEmpty else { return }
    let ordered = leaving.sorted { key($0) > key($1) }
    for shardClass in classes.indices {
      let own = ordered.filter { units[$0].shardClass == shardClass }
      guard !own.isEmpty else { continue }
      var tree = self.tree(shardClass)
      for unit in own {
        guard moved < options.maximumMoves else { return }
        guard let target = roomiest(&tree, for: unit) else {
          unplaced += members(unit).map { cluster.tablets[$0].id }
          continue
        }
        move(unit, to: target)
        tree.set(target, totals[target])
      }
    }
    for unit in ordered where units[unit].shardClass == nil {
      unplaced += members(unit).map { cluster.tablets[$0].id }
    }
  }

  private mutating func roomiest(_ tree: inout ExtremeTree, for unit: Int) -> Int? {
    var passed: [Int] = []
    defer { for place in passed { tree.setTaking(place, true) } }
    while let place = tree.leastPlace {
      if hasRoom(place, unit) { return place }
      tree.setTaking(place, false)
      passed.append(place)
    }
    return nil
  }

  // MARK: Balancing

  private mutating func evenOut(_ shardClass: Int) {
    var tree = self.tree(shardClass)
    let mean = self.mean(totals, shardClass)
    var part = options.continues ? options.furtherPart : options.firstPart
    var difference = scaled(mean, options.continues ? options.goal : options.trigger)
    var stuck: [Int] = []
    while moved < options.maximumMoves, let source = tree.greatestPlace, let target = tree.leastPlace {
      guard totals[source] > totals[target] + difference else { return }
      guard let unit = choose(from: source, to: target, mean, part) else {
        // None of its units fits.
        tree.setGiving(source, false)
        stuck.append(source)
        continue
      }
      guard hasRoom(target, unit) else {
        tree.setTaking(target, false)
        continue
      }
      move(unit, to: target)
      tree.set(source, totals[source])
      tree.set(target, totals[target])
      guard part == options.firstPart else { continue }
      part = options.furtherPart
      difference = scaled(mean, options.goal)
      for place in stuck { tree.setGiving(place, true) }
      stuck = []
    }
  }

  private func scaled(_ weight: UInt64, _ factor: Double) -> UInt64 { UInt64(Double(weight) * factor) }

  /// The unit to move: the heaviest that fits both shards, or, if that is small, the next heavier one.
  private mutating func choose(from source: Int, to target: Int, _ mean: UInt64, _ part: Double) -> Int? {
    let gap = totals[source] - totals[target]
    let surplus = totals[source] > mean ? totals[source] - mean : 0
    let lack = mean > totals[target] ? mean - totals[target] : 0
    let limit = scaled(gap, part)
    let wanted = min(limit, max(min(surplus, lack), gap / 4))
    if keys[source] == nil {
      keys[source] = SortedKeys(
        unitsOfShard[source].filter { members($0).allSatisfy { cluster.tablets[$0].isBalanced } }.map { key($0) })
      unitsOfShard[source] = []
    }
    let end = wanted << Self.unitBits | (1 << Self.unitBits - 1)
    let below = keys[source]?.last(notAbove: end).flatMap { $0 >> Self.unitBits > 0 ? $0 : nil }
    let above = keys[source]?.first(above: end).flatMap { $0 >> Self.unitBits <= limit ? $0 : nil }
    let chosen = if let below, below >> Self.unitBits >= wanted / 4 { below } else { above ?? below }
    return chosen.map { Int($0 & (1 << Self.unitBits - 1)) }
  }

  // MARK: Result

  private func members(_ unit: Int) -> ArraySlice<Int> {
    order[units[unit].first..<units[unit].first + units[unit].count]
  }

  private func result() -> RebalancePlan {
    var plan = RebalancePlan()
    plan.unplaced = unplaced.sorted()
    plan.full = full.sorted().map { shards[$0].id }
    plan.homeless = homeless.sorted { $0.key < $1.key }.map {
      RebalancePlan.Homeless(shardClass: $0.key, tablets: $0.value)
    }
    plan.before = fills(before)
    plan.after = plan.before
    for (place, share) in shares(totals).enumerated() { plan.after[place].share = share }
    for unit in units where unit.group != nil || unit.home != unit.place {
      let reason: RebalancePlan.Reason =
        shards[unit.home].isDraining
        ? .drain : unit.home == unit.place ? .gather : unit.isSorted ? .shardClass : .even
      for index in order[unit.first..<unit.first + unit.count] {
        let tablet = cluster.tablets[index]
        guard tablet.shard != shards[unit.place].id else { continue }
        plan.moves.append(
          RebalancePlan.Move(
            tablet: tablet.id, source: tablet.shard, target: shards[unit.place].id, sizeBytes: tablet.sizeBytes,
            load: tablet.load, reason: reason, group: unit.group))
        let home = unit.group == nil ? unit.home : shards.firstIndex { $0.id == tablet.shard } ?? unit.home
        for (place, sign) in [(home, -1), (unit.place, 1)] {
          plan.after[place].tablets += sign
          plan.after[place].load += Double(sign) * tablet.load
        }
        plan.after[home].sizeBytes &-= tablet.sizeBytes
        plan.after[unit.place].sizeBytes &+= tablet.sizeBytes
      }
    }
    // Drained shards first, then tablets of the wrong class.
    let drains = plan.moves.filter { $0.reason == .drain }
    let sorts = plan.moves.filter { $0.reason == .shardClass }
    plan.moves = drains + sorts + plan.moves.filter { $0.reason != .drain && $0.reason != .shardClass }
    return plan
  }

  private func shares(_ totals: [UInt64]) -> [Double] {
    let means = classes.indices.map { mean(totals, $0) }
    return totals.enumerated().map { place, total in
      let mean = means[classOfShard[place]]
      return mean == 0 ? 0 : Double(total) / Double(mean)
    }
  }

  private func fills(_ totals: [UInt64]) -> [RebalancePlan.Fill] {
    let shares = self.shares(totals)
    var fills = shards.enumerated().map { place, shard in
      RebalancePlan.Fill(
        shard: shard.id, isDraining: shard.isDraining, shardClass: shard.shardClass, tablets: 0, sizeBytes: 0, load: 0,
        share: shares[place])
    }
    var placeOfShard: [ShardID: Int] = [:]
    for (place, shard) in shards.enumerated() { placeOfShard[shard.id] = place }
    for tablet in cluster.tablets {
      guard let place = placeOfShard[tablet.shard] else { continue }
      fills[place].tablets += 1
      fills[place].sizeBytes &+= tablet.sizeBytes
      fills[place].load += tablet.load
    }
    return fills
  }
}
