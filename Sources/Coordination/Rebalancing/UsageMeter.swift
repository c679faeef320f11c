import Metadata

/// Usage of a tablet, reported by its shard's leader.
package struct TabletUsage: Sendable, Hashable {
  package var sizeBytes: UInt64
  /// Reads and writes since the leader's process started to serve.
  package var operations: UInt64
  /// Those that changed rows, or locked them as a delete does.
  package var writes: UInt64 = 0
  /// The tablet after which it was most often used in one statement or transaction, and how often.
  package var partner: TabletID?
  package var withPartner: UInt64 = 0
  package init(sizeBytes: UInt64, operations: UInt64) {
    self.sizeBytes = sizeBytes
    self.operations = operations
  }
}

/// Sizes and loads of tablets, from repeated reports of the leaders. Loads are averaged over about 30 s.
package struct UsageMeter: Sendable {
  private static let memoryMilliseconds = 30_000.0

  private struct Entry: Sendable {
    var shard: ShardID
    var usage: TabletUsage
    var atMilliseconds: UInt64
    /// Operations per second; nil: only one report so far.
    var load: Double?
    /// Between the last two reports.
    var recentLoad = 0.0
    var partnerLoad = 0.0
  }

  private struct Disk: Sendable {
    /// Of the fullest replica.
    var space: DiskSpace
    /// Size of the tablets at that time.
    var sizeBytes: UInt64
  }

  private struct Processor: Sendable {
    var leader: NodeID?
    var microseconds: [UInt64]
    var atMilliseconds: UInt64
    /// Between the last two reports.
    var use = 0.0
  }

  private var processors: [ShardID: Processor] = [:]
  private var entries: [TabletID: Entry] = [:]
  private var disks: [ShardID: Disk] = [:]

  package init() {}

  /// Adds a report of a shard's replicas.
  package mutating func add(_ usage: ShardUsage, of shard: ShardID, nowMilliseconds now: UInt64) {
    disks[shard] = usage.fullest.map { Disk(space: $0.space, sizeBytes: usage.sizeBytes) }
    var processor = Processor(leader: usage.leader, microseconds: usage.processorMicroseconds, atMilliseconds: now)
    if let old = processors[shard], old.leader == usage.leader, now > old.atMilliseconds {
      let used = zip(processor.microseconds, old.microseconds).map { $0 - min($0, $1) }.max() ?? 0
      processor.use = min(1, Double(used) / 1000 / Double(now - old.atMilliseconds))
    }
    processors[shard] = processor
    for (tablet, usage) in usage.tablets {
      guard var entry = entries[tablet], entry.shard == shard, usage.operations >= entry.usage.operations,
        now > entry.atMilliseconds
      else {
        // The first report, or a restarted process that counts from 0: the previous load is the best estimate.
        entries[tablet] = Entry(
          shard: shard, usage: usage, atMilliseconds: now, load: entries[tablet]?.load)
        continue
      }
      let milliseconds = Double(now - entry.atMilliseconds)
      let load = Double(usage.operations - entry.usage.operations) * 1000 / milliseconds
      let part = entry.load == nil ? 1 : milliseconds / (milliseconds + Self.memoryMilliseconds)
      entry.load = (entry.load ?? 0) * (1 - part) + load * part
      func rate(_ new: UInt64, _ old: UInt64) -> Double { Double(new - min(new, old)) * 1000 / milliseconds }
      entry.recentLoad = load
      if usage.partner == entry.usage.partner {
        entry.partnerLoad += (rate(usage.withPartner, entry.usage.withPartner) - entry.partnerLoad) * part
      }
      entry.usage = usage
      entry.atMilliseconds = now
      entries[tablet] = entry
    }
  }

  /// The image's shards and tablets with their usage. Moving tablets count at their destination and are fixed.
  /// - Parameter timeMicroseconds: now, since 1970-01-01 UTC: expired data belongs to the class `cold`.
  package mutating func cluster(_ image: Image, timeMicroseconds: Int64) -> RebalanceCluster {
    if entries.contains(where: { image.tablets[$0.key] == nil }) {
      entries = entries.filter { image.tablets[$0.key] != nil }
    }
    let hasGroups = !image.tablesOfGroup.isEmpty
    var groups: [GroupPlace: UInt64] = [:]
    var classifier = ShardClassifier(image, timeMicroseconds: timeMicroseconds)
    let families = Self.familyGroups(image, &classifier)
    // Mirror tables never move.
    let movable = image.tablets.values.filter { !$0.isMirror && image.shards[$0.shardID]?.isLeftOut != true }
    return RebalanceCluster(
      shards: image.shards.values.filter { !$0.isLeftOut }.sorted { $0.id < $1.id }.map {
        let disk = disks[$0.id]
        var shard = RebalanceCluster.Shard(
          id: $0.id, isDraining: $0.isDraining, capacityBytes: disk.map { $0.sizeBytes &+ $0.space.roomBytes },
          space: disk?.space, shardClass: $0.shardClass)
        shard.processorUse = processors[$0.id]?.use ?? 0
        shard.isBalanced = $0.capabilities.isBalanced
        return shard
      },
      tablets: movable.sorted { $0.id < $1.id }.map { tablet in
        let entry = entries[tablet.id]
        var group = families[tablet.id]
        if hasGroups, let place = image.groupPlace(of: tablet.id) {
          let number = groups[place] ?? UInt64(groups.count)
          groups[place] = number
          group = number
        }
        var result = RebalanceCluster.Tablet(
          id: tablet.id, shard: image.destination(of: tablet), sizeBytes: entry?.usage.sizeBytes ?? 0,
          load: entry?.load ?? 0, group: group, isFixed: image.migrations.open(of: tablet.id) != nil,
          shardClass: classifier.answer(for: tablet).shardClass)
        result.recentLoad = entry?.recentLoad ?? 0
        (result.partner, result.partnerLoad) = (entry?.usage.partner, entry?.partnerLoad ?? 0)
        return result
      })
  }

  /// Groups the sibling pieces that share a shard. A piece that an operator has moved away stays away, but one that is left
  /// on a drained shard follows the others.
  private static func familyGroups(_ image: Image, _ classifier: inout ShardClassifier) -> [TabletID: UInt64] {
    guard image.tablets.count > image.tabletsOfTable.count else { return [:] }
    var groups: [TabletID: UInt64] = [:]
    for siblings in LayoutPlanner(image).siblingPieces {
      for alike in Dictionary(grouping: siblings, by: { classifier.answer(for: $0).shardClass }).values {
        let staying = alike.map(image.destination).filter { image.shards[$0]?.isDraining == false }
        let homes = alike.map(image.destination).map { staying.contains($0) ? $0 : staying.first ?? $0 }
        for (tablet, home) in zip(alike, homes) {
          groups[tablet.id] = homes.firstIndex(of: home).map { 1 << 62 | alike[$0].id.rawValue }
        }
      }
    }
    return groups
  }
}
