import Metadata
import SQLTypes

/// Splits and merges of tables, and what other changes mean for them.
struct PieceDecider {
  private static let maximumModulus = 1 << 20

  let decision: Decision
  private var image: Image { decision.image }

  init(_ decision: Decision) { self.decision = decision }

  // MARK: The plan

  /// The reshaping with its tablets' ids and its key.
  func checked(_ asked: Reshaping, _ first: TabletDefinition, _ options: MigrationOptions) throws(Rejection)
    -> Reshaping
  {
    let table = try decision.table(first.tableID)
    try checkMayBeSplit(table)
    guard !options.keepsSource, !options.addsCopy, !options.dropsCopy else {
      throw Rejection(.invalidParameterValue, "a split or merge cannot keep its source")
    }
    let (kept, sources) = try divide(table, asked, first)
    let isWhole = kept.isEmpty && asked.products.count == 1
    guard !asked.products.isEmpty, sources.count + asked.products.count > 2,
      asked.products.allSatisfy({ ($0.piece == nil) == isWhole })
    else { throw Rejection(.invalidParameterValue, "that is neither a split nor a merge of table \"\(table.name)\"") }
    guard kept.count + asked.products.count <= Piece.maximumCount else {
      throw Rejection(.programLimitExceeded, "table \"\(table.name)\" can have at most \(Piece.maximumCount) pieces")
    }
    let model =
      kept.isEmpty
      ? try asked.products[0].piece.map { (piece) throws(Rejection) in try keyed(piece, table) } : first.piece
    let key = model.flatMap { SplitKey(of: $0, in: table.id, image) }
    var reshaping = asked
    for place in reshaping.products.indices {
      reshaping.products[place].tabletID = TabletID(rawValue: image.nextTabletID.rawValue + UInt64(place))
      guard let bound = asked.products[place].piece?.bound else { continue }
      reshaping.products[place].piece = model
      reshaping.products[place].piece?.bound = bound
      reshaping.products[place].piece?.isAutomatic = options.isAutomatic && first.piece?.isAutomatic != false
    }
    let pieces = kept.compactMap(\.piece) + reshaping.products.compactMap(\.piece)
    guard isWhole || areHashes(pieces) || key.map({ areRanges(pieces, $0.type) }) == true else {
      throw Rejection(
        .invalidParameterValue, "the pieces of table \"\(table.name)\" would not hold each key exactly once",
        hint: "A split key must lie within its piece. Only neighbours can be merged.")
    }
    return reshaping
  }

  /// A piece with the key that the request names, or else with the first column of the row key.
  private func keyed(_ asked: Piece, _ table: TableDefinition) throws(Rejection) -> Piece {
    let hint = "It must be an integer, a numeric, a text, an enum, a uuid, a date or a time, and not be generated."
    if let attribute = asked.attribute {
      try decision.require(FeatureLevel.scaling, "splits by a chosen column")
      guard let column = table.column(ofAttribute: attribute), SplitKey(column: column, of: table) != nil else {
        throw Rejection(.featureNotSupported, "table \"\(table.name)\" cannot be split by that column", hint: hint)
      }
      return Piece(column: column, of: table, hashing: asked.hashing, bound: asked.bound)
    }
    guard let index = image.rowKey(of: table.id) else { return Piece(bound: asked.bound) }
    guard let key = image.splitKey(of: table.id) else {
      throw Rejection(
        .featureNotSupported, "table \"\(table.name)\" cannot be split by the first column of key \"\(index.name)\"",
        hint: hint)
    }
    return image.featureLevel < FeatureLevel.scaling
      ? Piece(keyID: index.id, bound: asked.bound) : Piece(column: key.column, of: table, bound: asked.bound)
  }

  private func checkMayBeSplit(_ table: TableDefinition) throws(Rejection) {
    if let obstacle = image.obstacleToSplit(table) {
      throw Rejection(.featureNotSupported, "table \"\(table.name)\" cannot be split: \(obstacle)")
    }
    for above in image.ancestry(of: table) {
      guard let change = image.schemaChanges.ofObject[above.id].flatMap({ image.schemaChanges.open[$0] }) else {
        continue
      }
      throw Rejection(
        .objectInUse, "table \"\(table.name)\" is being altered", detail: "It is \(change.text).",
        hint: "Wait until that has ended.")
    }
  }

  /// The table's tablets that stay, and those that are replaced.
  private func divide(_ table: TableDefinition, _ asked: Reshaping, _ first: TabletDefinition) throws(Rejection)
    -> (kept: [TabletDefinition], sources: [TabletDefinition])
  {
    let all = image.tablets(of: table.id)
    let sources = all.filter { asked.sources.contains($0.id) }
    guard asked.tableID == table.id, asked.sources.first == first.id, sources.count == asked.sources.count else {
      throw Rejection(.undefinedObject, "not all of these tablets are pieces of table \"\(table.name)\"")
    }
    if let other = sources.first(where: { $0.shardID != first.shardID }) {
      throw Rejection(
        .objectNotInPrerequisiteState, "tablets \(first.id) and \(other.id) are on different shards",
        hint: "Move them to one shard first.")
    }
    // Bounds are checked against the other pieces, so those must not change meanwhile.
    for tablet in all {
      guard let known = image.migrations.open(of: tablet.id),
        asked.sources.contains(tablet.id) || known.plan.options.reshaping != nil
      else { continue }
      throw Rejection(
        .objectInUse, "table \"\(table.name)\" is being moved, split or merged", detail: "It is \(known.text).",
        hint: "Wait until that has ended, or let it fail.")
    }
    return (all.filter { !asked.sources.contains($0.id) }, sources)
  }

  /// Whether each hash value belongs to exactly one of them.
  private func areHashes(_ pieces: [Piece]) -> Bool {
    func divisor(_ left: Int, _ right: Int) -> Int { right == 0 ? left : divisor(right, left % right) }
    let hashes = pieces.compactMap(\.hash)
    var period = 1
    for (place, (modulus, remainder)) in hashes.enumerated() {
      guard (1...Self.maximumModulus).contains(modulus), (0..<modulus).contains(remainder), period < 1 << 40,
        hashes[..<place].allSatisfy({ (remainder - $0.remainder) % divisor(modulus, $0.modulus) != 0 })
      else { return false }
      period *= modulus / divisor(period, modulus)
    }
    return hashes.count == pieces.count && hashes.reduce(0) { $0 + period / $1.modulus } == period
  }

  /// Whether each key belongs to exactly one of them.
  private func areRanges(_ pieces: [Piece], _ type: SQLType) -> Bool {
    var next = PartitionBound.Datum.minimum
    for piece in pieces.sorted(by: { $0.precedes($1, as: type) }) {
      guard let (from, to) = piece.range, from == next, to != .value(.null), from.isBelow(to, as: type) else {
        return false
      }
      next = to
    }
    return next == .maximum
  }

  /// Puts the new tablets in the place of the old ones.
  func replace(_ reshaping: Reshaping, on shard: ShardID) {
    let sources = reshaping.sources.compactMap { image.tablets[$0] }
    let epoch = (sources.map(\.epoch).max() ?? 0) + 1
    for source in sources { decision.emit(.tabletDropped(source.id)) }
    for product in reshaping.products {
      var tablet = TabletDefinition(
        id: product.tabletID, tableID: reshaping.tableID, shardID: shard, epoch: epoch,
        generation: sources.first?.generation ?? 1)
      (tablet.piece, tablet.isPinned) = (product.piece, sources.contains(where: \.isPinned))
      tablet.automaticMirror = sources.compactMap(\.automaticMirror).first { $0.phase > .undone }
      tablet.automaticMirror?.isWanted = false
      decision.emit(.tabletCreated(tablet))
    }
  }

  // MARK: Definitions

  /// Ends the migrations that give way to the decision's changes of their tables.
  func giveWay(since before: Image) {
    guard !before.migrations.open.isEmpty else { return }
    let changed = Set(decision.events.flatMap(\.parts).compactMap { $0.redefinedTable(before) })
    guard !changed.isEmpty else { return }
    for migration in image.migrations.open.values.sorted(by: { $0.plan.id < $1.plan.id })
    where migration.phase.isForward {
      guard let table = before.table(of: migration.plan), migration.plan.options.givesWay || table.isEntryTable,
        before.ancestry(of: table).contains(where: { changed.contains($0.id) })
      else { continue }
      decision.emit(.migration(.failed(migration.plan.id, reason: "a statement has changed the table")))
    }
  }

  /// Writes that were planned without a new index would not check it across pieces. Tablets refuse them from now on.
  func redefineForNewIndexes() throws(Rejection) {
    for case .indexCreated(let index) in decision.events where image.spansPieces(index) {
      try decision.alter(index.tableID, changesTablets: true) { _ in }
    }
  }

  /// If rows would belong to other pieces with the new type, they stay, and the pieces lose their key.
  func prepareForType(_ type: SQLType, isConverted: Bool, ofColumn position: Int, in table: TableDefinition)
    throws(Rejection)
  {
    guard let key = image.pieceKey(of: table.id), key.column == position else { return }
    guard isConverted || !key.type.isPlaced(like: type) else { return }
    guard image.featureLevel < FeatureLevel.scaling else {
      return try decision.alter(table.id, changesTablets: true) { $0.splitKeyVersion += 1 }
    }
    throw Rejection(
      .featureNotSupported,
      "cannot convert column \"\(table.columns[position - 1].name)\", by which table \"\(table.name)\" is split",
      hint: "Merge the pieces first: kunlog table merge \(image.commandArgument(for: table)).")
  }
}

extension TableDefinition {
  /// That is so when one of its global indexes has changed its phase.
  fileprivate func differsOnlyInVersion(from other: TableDefinition?) -> Bool {
    var other = other
    other?.version = version
    return other == self
  }
}

extension Event {
  /// The table whose tablets it changes, drops or is about to copy, or whose place it changes.
  func redefinedTable(_ image: Image) -> ObjectID? {
    switch self {
    case .tableAltered(let table, false) where table.differsOnlyInVersion(from: image.tables[table.id]): nil
    case .tableAltered(let table, _): table.id
    case .indexCreated(let index): index.tableID
    case .indexDropped(let id): image.indexes[id]?.tableID
    case .tableOptionsChanged(let id, _), .tableDropped(let id): id
    case .tabletCleared(let id, _): image.tablets[id]?.tableID
    // TRUNCATE in a transaction. The tablets of a split have a later epoch.
    case .tabletCreated(let tablet): tablet.epoch == 1 ? tablet.tableID : nil
    case .schemaChange(.planned(let plan)): plan.objectID
    default: nil
    }
  }
}
