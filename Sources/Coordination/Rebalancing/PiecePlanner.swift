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
    /// For the history.
    package var reason: String
    package init(tablet: TabletID, target: ShardID, reshaping: Reshaping? = nil, reason: String) {
      (self.tablet, self.target, self.reshaping, self.reason) = (tablet, target, reshaping, reason)
    }
  }

  /// Reads and writes per second from which a table or a shard is busy, if that lasts.
  package static let busyLoad = 300.0
  /// A shard may have this much of a table's even share.
  private static let tolerance = 1.3

  /// What is known of one table or partition.
  private struct Table {
    var definition: TableDefinition
    var tablets: [RebalanceCluster.Tablet]
    var sizeBytes: UInt64 { tablets.reduce(0) { $0 &+ $1.sizeBytes } }
    var recentLoad: Double { tablets.reduce(0) { $0 + $1.recentLoad } }
    var tiedLoad: Double { tablets.reduce(0) { $0 + $1.recentTiedLoad } }
  }

  /// The shards of a class that take tablets, and what all tablets of the class amount to.
  private struct Pool {
    var takers: [RebalanceCluster.Shard] = []
    var sizes: [ShardID: UInt64] = [:]
    var sizeBytes: UInt64 = 0
    var load = 0.0
    /// Shards cannot be made even around a table of this size.
    var largeBytes: UInt64 { sizeBytes / UInt64(max(1, takers.count)) / 4 * 3 }
  }

  private var busy: [ObjectID: Persistence] = [:]
  private var shrunk: [ObjectID: Persistence] = [:]
  /// The tables whose pieces were gathered for a new cut, and are not spread again yet.
  private var gathered: Set<ObjectID> = []

  package init() {}

  /// Call it after each measurement. At most one step for each table.
  package mutating func steps(_ cluster: RebalanceCluster, _ image: Image, nowMilliseconds now: UInt64) -> [Step] {
    let splitBytes = RebalanceSettings(image).splitBytes
    let pools = Self.pools(cluster)
    let tables = Dictionary(grouping: cluster.tablets) { image.tablets[$0.id]?.tableID ?? ObjectID(rawValue: 0) }
    (busy, shrunk) = (busy.filter { tables[$0.key] != nil }, shrunk.filter { tables[$0.key] != nil })
    let groups = Dictionary(grouping: cluster.tablets, by: \.group)
    var steps: [Step] = []
    for (id, tablets) in tables.sorted(by: { $0.key < $1.key }) {
      guard tablets.count > 1 || tablets[0].sizeBytes >= splitBytes / 128, let definition = image.tables[id],
        let pool = pools[cluster.shards.first { $0.id == tablets[0].shard }?.shardClass ?? ""], !pool.takers.isEmpty
      else { continue }
      let table = Table(definition: definition, tablets: tablets)
      let isBusy = busy[id, default: Persistence()].note(Self.isBusy(table, pool, image, splitBytes: splitBytes), now)
      // A small table stays split while others of its family need their pieces.
      let family = Table(definition: definition, tablets: tablets.flatMap { $0.group.flatMap { groups[$0] } ?? [$0] })
      let isSmall = family.sizeBytes < splitBytes / 16 && family.recentLoad < Self.busyLoad / 10
      let hasShrunk = shrunk[id, default: Persistence()].note(tablets.count > 1 && isSmall, now, times: 3)
      guard !tablets.contains(where: { $0.isFixed || $0.isPinned }), image.obstacleToSplit(definition) == nil else {
        continue
      }
      let isLarge = table.sizeBytes >= max(splitBytes, pool.largeBytes)
      if hasShrunk {
        steps += Self.merge(table, pool, image)
      } else if let step = Self.recut(table, pool, image) {
        gathered.insert(id)
        steps.append(step)
      } else if gathered.remove(id) != nil, let step = Self.spread(table, pool, image, "they were cut again").first {
        gathered.insert(id)
        steps.append(step)
      } else if isBusy || isLarge {
        let reason =
          isLarge
          ? "the table has \(ByteText.size(table.sizeBytes)) of \(ByteText.size(pool.sizeBytes))"
          : "the table has \(Int(table.recentLoad)) of \(Int(pool.load)) reads and writes per second"
        let most = isBusy ? Piece.maximumCount : Int(clamping: table.sizeBytes / (splitBytes / 8))
        let split = Self.split(table, into: Self.pieceCount(shards: pool.takers.count, most: most), pool, image, reason)
        steps += (split + Self.spread(table, pool, image, reason) + Self.halve(table, pool, image)).prefix(1)
      } else {
        steps += Self.halve(table, pool, image)
      }
    }
    return Self.withSiblings(steps, cluster)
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
        pool.load += tablet.recentLoad
      }
      pools[shard.shardClass] = pool
    }
    return pools
  }

  /// Whether it is in use and most of what its shards have, or has more load than one should have and pieces would not make
  /// that load dearer.
  private static func isBusy(_ table: Table, _ pool: Pool, _ image: Image, splitBytes: UInt64) -> Bool {
    guard image.indexes(of: table.definition.id).count(where: \.isUnique) <= 1 else { return false }
    // Two shards would gain little, as half of the transactions would then commit in two phases.
    if pool.takers.count > 2, table.sizeBytes >= max(splitBytes / 8, pool.largeBytes), table.recentLoad >= busyLoad / 3
    {
      return true
    }
    return table.recentLoad >= max(busyLoad, 1.2 * pool.load / Double(pool.takers.count))
      && table.tiedLoad < table.recentLoad / 5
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
      (table.tablets.count == 1 ? image.splitKey(of: id) : image.pieceKey(of: id)) != nil,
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
    return away.first.map { Step(tablet: $0.id, target: home, reason: "gathers the pieces: " + reason) }
      ?? Step(tablet: reshaping.sources[0], target: home, reshaping: reshaping, reason: reason)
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
