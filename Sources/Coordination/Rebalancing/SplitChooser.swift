import Metadata

/// Chooses the manager's layouts, and the splits and global indexes that pay. It reads all tables, so it is made only when needed.
struct SplitChooser {
  /// The busiest tables are tried together, up to this many: one alone may lose by the joins with the others.
  private static let mostCandidates = 8

  private let image: Image
  private let layouts: LayoutPlanner
  let estimator: SplitEstimator
  /// The tables that the manager leaves as they are.
  private let spared: Set<ObjectID>

  init(_ statements: [MeasuredStatement], _ cluster: RebalanceCluster, _ image: Image) {
    (self.image, layouts, estimator) = (image, LayoutPlanner(image), SplitEstimator(statements, image))
    spared = Set(cluster.tablets.filter(\.isPinned).compactMap { image.tablets[$0.id]?.tableID })
  }

  /// nil if the table has no split key, or only an operator may split it.
  func split(of table: TableDefinition, into wanted: Int, over shards: [ShardID]) -> PlannedSplit? {
    var layout = layouts.layout(of: table, pieces: wanted)
    layout.members.removeAll { spared.contains($0.table.id) || $0.needsRecut(image) || $0.losesOrder(image) }
    guard let first = layout.members.first, first.table.id == table.id, first.key != nil else { return nil }
    // A table joins its family with as many pieces as that has.
    let count = layout.members.compactMap { image.tablets(of: $0.table.id).compactMap(\.piece?.hash?.modulus).min() }
      .reduce(wanted, max)
    return estimator.improved(PlannedSplit(layout, pieces: count, over: shards))
  }

  /// The splits that relieve the shards most, if they pay.
  /// - Parameter tables: the busiest first.
  func relief(by tables: [TableDefinition], over shards: [ShardID]) -> (
    splits: [PlannedSplit], estimate: SplitEstimate
  )? {
    var splits: [PlannedSplit] = []
    for table in tables.prefix(Self.mostCandidates)
    where !splits.flatMap(\.layout.members).contains(where: { $0.table.id == table.id }) {
      let count = PiecePlanner.pieceCount(shards: shards.count, most: Piece.maximumCount)
      if let split = split(of: table, into: count, over: shards) { splits.append(split) }
    }
    // A split must add something to the others.
    var (kept, best) = (splits, estimator.estimate(splits))
    for place in splits.indices.reversed() {
      var fewer = kept
      fewer.remove(at: place)
      let estimate = estimator.estimate(fewer)
      if estimate.gain * 1.05 >= best.gain { (kept, best) = (fewer, estimate) }
    }
    let members = Set(kept.flatMap(\.layout.members).map(\.table.id))
    for place in kept.indices { kept[place].layout.mirrors.removeAll(where: members.contains) }
    return best.gain >= SplitEstimate.leastGain ? (kept, best) : nil
  }

  /// Asks for the global indexes that a split table lacks, or for other columns in them, if they save enough work.
  func indexes(for table: TableDefinition) -> (commands: [Command], estimate: SplitEstimate)? {
    let shards = image.tablets(of: table.id).map(\.shardID)
    let layout = SplitLayout(members: Array(layouts.layout(of: table, pieces: shards.count).members.prefix(1)))
    let split = estimator.improved(PlannedSplit(layout, pieces: shards.count, over: shards))
    let commands = Self.requests(of: split.layout, image) + split.layout.members.flatMap { $0.rebuildRequests(image) }
    guard !commands.isEmpty else { return nil }
    let estimate = estimator.estimate([split], for: table)
    return estimate.calls >= SplitEstimator.leastCalls && estimate.gain >= SplitEstimate.leastGain
      ? (commands, estimate) : nil
  }

  /// Asks for its mirrors and global indexes. Only an operator repeats a build that has failed.
  static func requests(of layout: SplitLayout, _ image: Image) -> [Command] {
    let mirrors = layout.mirrors.compactMap(image.tablet(of:)).filter {
      $0.piece == nil
    }
    return mirrors.map { Command.migration(.mirror($0.tableID, .setWanted(true))) }
      + layout.members.flatMap { member in
        var new = member
        new.globalIndexes.removeAll { image.indexes[$0.id].flatMap(GlobalIndexes(image).state) != nil }
        return new.indexRequests(image)
      }
  }
}
