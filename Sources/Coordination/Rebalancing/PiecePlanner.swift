import Metadata

/// Decides which tables to split, to spread over the shards and to merge again (docs/design/pieces.md). Values in, values out.
package struct PiecePlanner: Sendable {
  package struct Step: Sendable, Equatable {
    package var tablet: TabletID
    package var target: ShardID
    /// nil: a piece moves.
    package var reshaping: Reshaping?
    /// The pieces of its family that move with it.
    package var siblings: [TabletID] = []
    /// The requests for global indexes and mirrors that are recorded with it.
    package var requests: [Command] = []
    /// For the history.
    package var reason: String
    package init(tablet: TabletID, target: ShardID, reshaping: Reshaping? = nil, reason: String) {
      (self.tablet, self.target, self.reshaping, self.reason) = (tablet, target, reshaping, reason)
    }
  }

  /// Reads and writes per second from which a shard is busy, if that lasts.
  package static let busyLoad = 300.0
  /// A shard may have this much of a table's even share.
  private static let tolerance = 1.3

  /// What is known of one table or partition.
  private struct Table {
    var definition: TableDefinition
    var tablets: [RebalanceCluster.Tablet]
    var sizeBytes: UInt64 { tablets.reduce(0) { $0 &+ $1.sizeBytes } }
    var recentLoad: Double { tablets.reduce(0) { $0 + $1.recentLoad } }
    var pool: Pool
  }

  /// The shards of a class that take tablets, and what all tablets of the class amount to.
  private struct Pool {
    var takers: [RebalanceCluster.Shard] = []
    var sizes: [ShardID: UInt64] = [:]
    var sizeBytes: UInt64 = 0
    /// Shards cannot be made even around a table of this size.
    var largeBytes: UInt64 { sizeBytes / UInt64(max(1, takers.count)) / 4 * 3 }
  }

  /// A split that takes several steps. A new manager forgets it, and decides again.
  private struct Project {
    var split: PlannedSplit
    var reason: String
    var tableIDs: [ObjectID] { split.layout.members.map(\.table.id) }
  }

  private var projects: [Project] = []
  private var shortages: [ShardID: Persistence] = [:]
  private var lackedIndexes: [ObjectID: Persistence] = [:]
  private var nextEstimate: UInt64 = 0
  private var shrunk: [ObjectID: Persistence] = [:]
  /// The tables whose pieces were gathered for a new cut, and are not spread again yet.
  private var gathered: Set<ObjectID> = []

  package init() {}

  /// Call it after each measurement. At most one step for each table.
  /// - Parameter statements: the recent ones of all compute nodes.
  package mutating func steps(
    _ cluster: RebalanceCluster, _ statements: [MeasuredStatement], _ image: Image, nowMilliseconds now: UInt64
  ) -> [Step] {
    let splitBytes = RebalanceSettings(image).splitBytes
    let tables = Self.tables(cluster, image)
    shrunk = shrunk.filter { tables[$0.key] != nil }
    let groups = Dictionary(grouping: cluster.tablets, by: \.group)
    lazy var chooser = SplitChooser(statements, cluster, image)
    var steps: [Step] = []
    var free: [Table] = []
    for (id, table) in tables.sorted(by: { $0.key < $1.key }) {
      let (tablets, pool) = (table.tablets, table.pool)
      guard tablets.count > 1 || table.sizeBytes >= splitBytes / 128 else { continue }
      // A small table stays split while others of its family need their pieces.
      var family = table
      family.tablets = tablets.flatMap { $0.group.flatMap { groups[$0] } ?? [$0] }
      let isTaken = projects.contains { $0.tableIDs.contains(id) }
      let isSmall = family.sizeBytes < splitBytes / 16 && family.recentLoad < Self.busyLoad / 10 && !isTaken
      let hasShrunk = shrunk[id, default: Persistence()].note(tablets.count > 1 && isSmall, now, times: 3)
      guard !isTaken, !tablets.contains(where: \.isFixed) else { continue }
      if hasShrunk {
        steps += Self.merge(table, pool, image)
      } else if let step = Self.recut(table, pool, image) {
        gathered.insert(id)
        steps.append(step)
      } else if gathered.remove(id) != nil, let step = Self.spread(table, pool, image, "they were cut again").first {
        gathered.insert(id)
        steps.append(step)
      } else if let (count, reason) = Self.needForSize(table, image),
        let split = chooser.split(of: table.definition, into: count, over: pool.takers.map(\.id)),
        case let project = Project(split: split, reason: reason + "; " + chooser.estimator.estimate([split]).text),
        Self.steps(of: project, tables, image) != nil
      {
        projects.append(project)
      } else {
        let isLarge = table.sizeBytes >= max(splitBytes, pool.largeBytes)
        let own =
          (isLarge ? Self.spread(table, pool, image, Self.sizeText(table)) : []) + Self.halve(table, pool, image)
        if let step = own.first { steps.append(step) } else { free.append(table) }
      }
    }
    planRelief(by: free, cluster, image, now) { chooser }
    let taken = Set(projects.flatMap(\.tableIDs))
    steps.removeAll { image.tablets[$0.tablet].map { taken.contains($0.tableID) } == true }
    // A project also ends if a sibling holds its piece back.
    let next = projects.map {
      Self.steps(of: $0, tables, image).flatMap { Self.withSiblings($0, cluster).count == $0.count ? $0 : nil }
    }
    projects = zip(projects, next).filter { $1 != nil }.map(\.0)
    return Self.withSiblings(steps + next.flatMap { $0 ?? [] }, cluster)
  }

  /// Requests for global indexes that would have paid for some time, each with its reason. Call it when statements were measured.
  package mutating func indexRequests(
    _ cluster: RebalanceCluster, _ statements: [MeasuredStatement], _ image: Image, nowMilliseconds now: UInt64
  ) -> [(commands: [Command], reason: String)] {
    let tables = Self.tables(cluster, image).filter {
      image.pieceKey(of: $0.key) != nil && $0.value.tablets.contains { $0.load >= 1 }
    }
    lackedIndexes = lackedIndexes.filter { tables[$0.key] != nil }
    guard !tables.isEmpty, !statements.isEmpty else { return [] }
    let chooser = SplitChooser(statements, cluster, image)
    return tables.sorted { $0.key < $1.key }.compactMap { id, table in
      let found = chooser.indexes(for: table.definition)
      guard lackedIndexes[id, default: Persistence()].note(found != nil, now), let found else { return nil }
      return (found.commands, "global indexes for table \(table.definition.name), " + found.estimate.text)
    }
  }

  /// Splits the tables of shards that have long been short of capacity, if that pays.
  private mutating func planRelief(
    by tables: [Table], _ cluster: RebalanceCluster, _ image: Image, _ now: UInt64, chooser: () -> SplitChooser
  ) {
    // Migrations take processor time themselves, and change what the others need.
    let isCalm = projects.isEmpty && !image.migrations.open.values.contains { !$0.isPaused && $0.phase != .routed }
    let limit = Double(RebalanceSettings(image).splitLoadPercent) / 100
    let short = cluster.shards.filter {
      shortages[$0.id, default: Persistence()].note(isCalm && $0.processorUse >= limit, now)
    }
    guard let worst = short.max(by: { $0.processorUse < $1.processorUse }), now >= nextEstimate else { return }
    nextEstimate = now + WorkloadMeter.intervalMilliseconds
    let ids = Set(short.filter { $0.shardClass == worst.shardClass }.map(\.id))
    let least = cluster.tablets.filter { $0.shard == worst.id }.reduce(0) { $0 + $1.recentLoad } / 50
    let busy = tables.filter {
      $0.recentLoad > least && !$0.definition.isEntryTable && $0.tablets.contains { ids.contains($0.shard) }
    }.sorted {
      $0.recentLoad > $1.recentLoad
    }
    guard let takers = busy.first?.pool.takers, takers.count > 1,
      let (splits, estimate) = chooser().relief(by: busy.map(\.definition), over: takers.map(\.id))
    else { return }
    let reason = "the leader of shard \(worst.id) is \(Int(100 * worst.processorUse)) % busy; " + estimate.text
    projects = splits.map { Project(split: $0, reason: reason) }
  }

  /// The number of pieces that a table needs for its size, if it has fewer.
  private static func needForSize(_ table: Table, _ image: Image) -> (count: Int, reason: String)? {
    let splitBytes = RebalanceSettings(image).splitBytes
    var count = table.sizeBytes >= 32 * splitBytes ? 2 : 1
    if table.sizeBytes >= max(splitBytes, table.pool.largeBytes) {
      count = max(
        count, pieceCount(shards: table.pool.takers.count, most: Int(clamping: table.sizeBytes / (splitBytes / 8))))
    }
    let least =
      table.tablets.count == 1 ? 1 : table.tablets.compactMap { image.tablets[$0.id]?.piece?.hash?.modulus }.min()
    return count / (least ?? count) > 1 ? (count, sizeText(table)) : nil
  }

  private static func sizeText(_ table: Table) -> String {
    "the table has \(ByteText.size(table.sizeBytes)) of \(ByteText.size(table.pool.sizeBytes))"
  }

  /// The next step; none while a migration of the family runs, and nil at the end.
  ///
  /// Relatives are split first, so that a new manager still finds the reason in the table itself. Then their pieces join, and spread.
  private static func steps(of project: Project, _ tables: [ObjectID: Table], _ image: Image) -> [Step]? {
    let (layout, reason) = (project.split.layout, project.reason)
    guard let head = tables[project.tableIDs[0]] else { return nil }
    let family = layout.members.reversed().compactMap { member in
      // ALTER TABLE may have changed the meaning of the key's position.
      tables[member.table.id].flatMap {
        $0.definition.columns == member.table.columns ? (member: member, table: $0) : nil
      }
    }
    guard family.last?.table.definition.id == head.definition.id else { return nil }
    guard family.allSatisfy({ $0.table.tablets.allSatisfy { image.migrations.open(of: $0.id) == nil } }) else {
      return []
    }
    // After a failed migration, the manager pauses and then decides again.
    guard !head.tablets.contains(where: \.isFixed) else { return nil }
    let movable = family.filter { !$0.table.tablets.contains(where: \.isFixed) }
    for (member, table) in movable {
      guard var step = split(table, into: project.split.shards.count, table.pool, image, reason).first else { continue }
      if table.tablets.count == 1 { step.reshaping = member.reshapings(into: project.split.shards.count, image)?.first }
      step.requests = SplitChooser.requests(of: SplitLayout(members: [member], mirrors: layout.mirrors), image)
      return [step]
    }
    let joining = join(movable.map(\.table), image, reason)
    return (joining + spread(head, head.pool, image, reason)).first.map { [$0] }
  }

  /// Moves a piece to the one with the same bound of the family's largest table.
  private static func join(_ family: [Table], _ image: Image, _ reason: String) -> [Step] {
    guard let largest = family.max(by: { $0.sizeBytes < $1.sizeBytes }) else { return [] }
    let homes = image.tablets(of: largest.definition.id)
    for tablet in family.flatMap(\.tablets) where tablet.shardClass == largest.tablets[0].shardClass {
      guard let bound = image.tablets[tablet.id]?.piece?.bound,
        let home = homes.first(where: { $0.piece?.bound == bound })?.shardID,
        home != tablet.shard, hasRoom(home, for: tablet.sizeBytes, largest.pool)
      else { continue }
      return [Step(tablet: tablet.id, target: home, reason: "joins its family: " + reason)]
    }
    return []
  }

  /// The tables and partitions that the manager may split, merge and spread.
  private static func tables(_ cluster: RebalanceCluster, _ image: Image) -> [ObjectID: Table] {
    let pools = pools(cluster)
    let classes = Dictionary(uniqueKeysWithValues: cluster.shards.map { ($0.id, $0.shardClass) })
    var tables: [ObjectID: Table] = [:]
    for (id, tablets) in Dictionary(grouping: cluster.tablets, by: { image.tablets[$0.id]?.tableID }) {
      guard let id, let definition = image.tables[id], let pool = pools[classes[tablets[0].shard] ?? ""],
        !pool.takers.isEmpty,
        !tablets.contains(where: \.isPinned), image.obstacleToSplit(definition) == nil
      else { continue }
      tables[id] = Table(definition: definition, tablets: tablets, pool: pool)
    }
    return tables
  }

  /// Lets the pieces of a family move together, one group at a time. A step that is left out comes again.
  private static func withSiblings(_ steps: [Step], _ cluster: RebalanceCluster) -> [Step] {
    var hasMovedGroup = false
    return steps.compactMap { step in
      guard step.reshaping == nil, let group = cluster.tablets.first(where: { $0.id == step.tablet })?.group else {
        return step
      }
      let siblings = cluster.tablets.filter { $0.group == group && $0.id != step.tablet && $0.shard != step.target }
      guard !siblings.contains(where: { $0.isFixed || $0.isPinned }), !exchange(&hasMovedGroup, with: true) else {
        return nil
      }
      var step = step
      step.siblings = siblings.map(\.id)
      return step
    }
  }

  private static func pools(_ cluster: RebalanceCluster) -> [String: Pool] {
    var pools: [String: Pool] = [:]
    let tablets = Dictionary(grouping: cluster.tablets, by: \.shard)
    for shard in cluster.shards {
      var pool = pools[shard.shardClass] ?? Pool()
      if !shard.isDraining { pool.takers.append(shard) }
      for tablet in tablets[shard.id] ?? [] {
        pool.sizes[shard.id, default: 0] &+= tablet.sizeBytes
        pool.sizeBytes &+= tablet.sizeBytes
      }
      pools[shard.shardClass] = pool
    }
    return pools
  }

  /// The smallest power of two that the shards can share evenly enough.
  package static func pieceCount(shards: Int, most: Int) -> Int {
    var count = 1
    while count * 2 <= min(most, Piece.maximumCount),
      Double((count + shards - 1) / shards * shards) > tolerance * Double(count)
    {
      count *= 2
    }
    return count
  }

  private static func hasRoom(_ shard: ShardID, for bytes: UInt64, _ pool: Pool) -> Bool {
    guard let taker = pool.takers.first(where: { $0.id == shard }) else { return false }
    return taker.capacityBytes.map { (pool.sizes[shard] ?? 0) &+ bytes <= $0 } ?? true
  }

  // MARK: Steps

  /// Splits a piece that has more than one of `count` shares.
  private static func split(_ table: Table, into count: Int, _ pool: Pool, _ image: Image, _ reason: String) -> [Step] {
    table.tablets.flatMap { tablet -> [Step] in
      let modulus = image.tablets[tablet.id]?.piece?.hash?.modulus ?? 1
      return split(tablet, of: table, into: count / modulus, pool, image, reason)
    }
  }

  /// Splits a piece that would take too long to move.
  private static func halve(_ table: Table, _ pool: Pool, _ image: Image) -> [Step] {
    guard table.tablets.count > 1 else { return [] }
    let large = table.tablets.filter { $0.sizeBytes >= 32 * RebalanceSettings(image).splitBytes }
    // A piece that is far larger than another has few values in the first column of its key: a split would not help.
    let least = table.tablets.map(\.sizeBytes).min() ?? 0
    return large.filter { $0.sizeBytes / 8 <= least }.prefix(1).flatMap {
      split($0, of: table, into: 2, pool, image, "one tablet has \(ByteText.size($0.sizeBytes))")
    }
  }

  private static func split(
    _ tablet: RebalanceCluster.Tablet, of table: Table, into count: Int, _ pool: Pool, _ image: Image, _ reason: String
  ) -> [Step] {
    let id = table.definition.id
    guard count > 1, table.tablets.count + count - 1 <= Piece.maximumCount,
      table.tablets.count == 1 || image.pieceKey(of: id) != nil,
      let reshaping = image.tablets[tablet.id].flatMap({ Reshaping(splitting: $0, into: count) }),
      let target = ([tablet.shard] + pool.takers.map(\.id)).first(where: { hasRoom($0, for: tablet.sizeBytes, pool) })
    else { return [] }
    return [Step(tablet: tablet.id, target: target, reshaping: reshaping, reason: reason)]
  }

  /// Moves a piece from the shard that has most of the table to one that has least.
  private static func spread(_ table: Table, _ pool: Pool, _ image: Image, _ reason: String) -> [Step] {
    func share(_ tablet: RebalanceCluster.Tablet) -> Double {
      let modulus = image.tablets[tablet.id]?.piece?.hash?.modulus
      return modulus.map { 1 / Double($0) } ?? Double(tablet.sizeBytes) / Double(max(1, table.sizeBytes))
    }
    let shares = Dictionary(table.tablets.map { ($0.shard, share($0)) }, uniquingKeysWith: +)
    let fullest = table.tablets.sorted { (shares[$0.shard] ?? 0, $1.id) > (shares[$1.shard] ?? 0, $0.id) }
    let emptiest = pool.takers.map(\.id).sorted {
      (shares[$0] ?? 0, pool.sizes[$0] ?? 0, $0) < (shares[$1] ?? 0, pool.sizes[$1] ?? 0, $1)
    }
    for tablet in fullest {
      guard let target = emptiest.first(where: { hasRoom($0, for: tablet.sizeBytes, pool) }),
        (shares[tablet.shard] ?? 0) - (shares[target] ?? 0) > 1.2 * share(tablet)
      else { continue }
      return [Step(tablet: tablet.id, target: target, reason: "spreads the pieces: " + reason)]
    }
    return []
  }

  /// Brings pieces that have lost their key to one shard, and cuts them again there.
  private static func recut(_ table: Table, _ pool: Pool, _ image: Image) -> Step? {
    let (id, count) = (table.definition.id, table.tablets.count)
    guard count > 1, image.pieceKey(of: id) == nil, image.rowKey(of: id) != nil,
      let member = LayoutPlanner(image).layout(of: table.definition, pieces: count).members.first,
      member.needsRecut(image), let reshaping = member.reshapings(into: count, image)?.first,
      case let home = table.tablets[0].shard, case let away = table.tablets.filter({ $0.shard != home }),
      hasRoom(home, for: away.reduce(table.sizeBytes) { $0 &+ $1.sizeBytes }, pool)
    else { return nil }
    let reason = "the pieces have lost their split key"
    if let piece = away.first { return Step(tablet: piece.id, target: home, reason: "gathers the pieces: " + reason) }
    var step = Step(tablet: reshaping.sources[0], target: home, reshaping: reshaping, reason: reason)
    step.requests = SplitChooser.requests(of: SplitLayout(members: [member]), image)
    return step
  }

  /// Brings the pieces that the manager has made to one shard, and merges them there.
  private static func merge(_ table: Table, _ pool: Pool, _ image: Image) -> [Step] {
    let pieces = image.tablets(of: table.definition.id)
    let counts = Dictionary(pieces.map { ($0.shardID, 1) }, uniquingKeysWith: +)
    guard pieces.allSatisfy({ $0.piece?.isAutomatic == true }),
      let home = pool.takers.map(\.id).max(by: { (counts[$0] ?? 0, $1) < (counts[$1] ?? 0, $0) }),
      let reshaping = Reshaping(merging: pieces, image)
    else { return [] }
    let reason = "the table has shrunk to \(ByteText.size(table.sizeBytes))"
    guard let away = pieces.first(where: { $0.shardID != home }) else {
      return [Step(tablet: reshaping.sources[0], target: home, reshaping: reshaping, reason: reason)]
    }
    return [Step(tablet: away.id, target: home, reason: "gathers the pieces: " + reason)]
  }
}

/// Whether a condition has held long enough to act on it. One measurement may miss it, as that of a new tablet does.
package struct Persistence: Sendable {
  package static let milliseconds: UInt64 = 45_000

  private var since: UInt64?
  private var hasMissed = false

  package init() {}

  /// - Parameter times: it must have held that many times as long as usual.
  package mutating func note(_ holds: Bool, _ now: UInt64, times: UInt64 = 1) -> Bool {
    since = holds ? since ?? now : hasMissed ? nil : since
    hasMissed = !holds
    return holds && now - (since ?? now) >= times * Self.milliseconds
  }
}
