import SQLTypes

/// The share of a split table's rows that one of its tablets holds (docs/design/pieces.md).
package struct Piece: Sendable, Hashable {
  /// Most pieces of a table.
  package static let maximumCount = 256

  /// The attribute number of the column by which the rows were divided. Since feature level 29.
  package var attribute: Int?
  package var hashing = PieceHashing.scattered
  /// Older pieces name the row key instead, and mean its first column. Without either, a row may be in any piece.
  package var keyID: ObjectID?
  /// The table's `splitKeyVersion` when the rows were divided.
  package var keyVersion: UInt32 = 0
  /// `hash` or `range`.
  package var bound: PartitionBound
  /// The manager has made it, and may merge it again.
  package var isAutomatic: Bool
  package init(keyID: ObjectID? = nil, bound: PartitionBound, isAutomatic: Bool = false) {
    self.keyID = keyID
    self.bound = bound
    self.isAutomatic = isAutomatic
  }

  /// - Parameter column: the position of the split key in the table, from 1.
  package init(column: Int, of table: TableDefinition, hashing: PieceHashing = .scattered, bound: PartitionBound) {
    self.init(bound: bound)
    (attribute, self.hashing, keyVersion) = (table.attributeNumber(ofColumn: column), hashing, table.splitKeyVersion)
  }

  var featureLevel: UInt32 { attribute == nil ? FeatureLevel.pieces : FeatureLevel.scaling }

  /// nil for a range.
  package var hash: (modulus: Int, remainder: Int)? {
    if case .hash(let modulus, let remainder) = bound { (modulus, remainder) } else { nil }
  }

  /// nil for a hash.
  package var range: (from: PartitionBound.Datum, to: PartitionBound.Datum)? {
    if case .range(let from, let to) = bound, from.count == 1, to.count == 1 { (from[0], to[0]) } else { nil }
  }

  /// Whether rows with this key belong to it. Among ranges, NULL belongs to the first.
  package func holds(_ key: StoredValue, as type: SQLType) -> Bool {
    guard let (from, to) = range, !key.isNull else { return holds(hash: hashing.hash(key, as: type)) }
    return !PartitionBound.Datum.value(key).isBelow(from, as: type)
      && PartitionBound.Datum.value(key).isBelow(to, as: type)
  }

  /// Whether the hash value belongs to it. Among ranges, all belong to the first.
  package func holds(hash value: UInt64) -> Bool {
    guard let (modulus, remainder) = hash else { return range?.from == .minimum }
    return value % UInt64(modulus) == UInt64(remainder)
  }

  /// The order in which pieces are listed.
  package func precedes(_ other: Piece, as type: SQLType) -> Bool {
    if let own = range, let others = other.range { return own.from.isBelow(others.from, as: type) }
    return hash?.remainder ?? 0 < other.hash?.remainder ?? 0
  }
}

extension PartitionBound.Datum {
  package func isBelow(_ other: Self, as type: SQLType) -> Bool {
    switch (self, other) {
    case (.maximum, _), (_, .minimum): false
    case (.minimum, _), (_, .maximum): true
    case (.value(let left), .value(let right)): ValueOrder.compare(left, right, as: type) < 0
    }
  }
}

/// What makes a migration a split or a merge: the rows of some tablets of a table, all on one shard, go to new tablets.
package struct Reshaping: Sendable, Hashable {
  /// A tablet that will be created.
  package struct Product: Sendable, Hashable {
    /// Given by the log.
    package var tabletID: TabletID
    /// nil: it will have all rows of the table.
    package var piece: Piece?
    package init(tabletID: TabletID = TabletID(rawValue: 0), piece: Piece?) {
      self.tabletID = tabletID
      self.piece = piece
    }
  }

  package var tableID: ObjectID
  package var sources: [TabletID]
  package var products: [Product]
  package init(tableID: ObjectID, sources: [TabletID], products: [Product]) {
    self.tableID = tableID
    self.sources = sources
    self.products = products
  }

  /// Splits a tablet by the hash of its key; nil if it is a range.
  package init?(splitting tablet: TabletDefinition, into count: Int) {
    guard let (modulus, remainder) = tablet.piece == nil ? (1, 0) : tablet.piece?.hash else { return nil }
    let bounds = (0..<count).map { PartitionBound.hash(modulus: modulus * count, remainder: remainder + modulus * $0) }
    self.init(tableID: tablet.tableID, sources: [tablet.id], products: bounds.map { .init(piece: Piece(bound: $0)) })
  }

  /// Splits a tablet before each of the keys, which ascend; nil if it is a hash.
  package init?(splitting tablet: TabletDefinition, at keys: [StoredValue]) {
    guard let (from, to) = tablet.piece == nil ? (.minimum, .maximum) : tablet.piece?.range else { return nil }
    let limits = [from] + keys.map { .value($0) } + [to]
    let bounds = zip(limits, limits.dropFirst()).map { PartitionBound.range(from: [$0], to: [$1]) }
    self.init(tableID: tablet.tableID, sources: [tablet.id], products: bounds.map { .init(piece: Piece(bound: $0)) })
  }

  /// Merges pieces of a table; nil if they are not all of them, and no bound holds just their rows.
  package init?(merging pieces: [TabletDefinition], _ image: Image) {
    guard let tableID = pieces.first?.tableID, pieces.count > 1 else { return nil }
    self.init(tableID: tableID, sources: pieces.map(\.id), products: [Product(piece: nil)])
    guard pieces.count < image.tablets(of: tableID).count else { return }
    let (ranges, hashes) = (pieces.compactMap { $0.piece?.range }, pieces.compactMap { $0.piece?.hash })
    if let first = ranges.first, let last = ranges.last {
      guard zip(ranges, ranges.dropFirst()).allSatisfy({ $0.to == $1.from }) else { return nil }
      products[0].piece = Piece(bound: .range(from: [first.from], to: [last.to]))
      return
    }
    guard let (own, remainder) = hashes.first, own.isMultiple(of: hashes.count), case let modulus = own / hashes.count,
      hashes.allSatisfy({ $0.modulus == own && $0.remainder % modulus == remainder % modulus })
    else { return nil }
    products[0].piece = Piece(bound: .hash(modulus: modulus, remainder: remainder % modulus))
  }

  /// Names the key of the new pieces. That counts only if they replace all tablets of the table.
  package func cut(by key: SplitKey, of table: TableDefinition) -> Reshaping {
    var cut = self
    for place in products.indices {
      cut.products[place].piece = products[place].piece.map {
        Piece(column: key.column, of: table, hashing: key.hashing, bound: $0.bound)
      }
    }
    return cut
  }

  /// For people.
  package var text: String {
    products.count > 1 ? "split into \(products.count) pieces" : "merge of \(sources.count) pieces"
  }
}

extension MigrationPlan {
  /// The tablets whose rows are read.
  package var sourceTablets: [TabletID] { options.reshaping?.sources ?? [tabletID] }

  /// The tablets that get them.
  package var targetTablets: [TabletID] { options.reshaping?.products.map(\.tabletID) ?? [tabletID] }

  /// Both kinds.
  package var tablets: [TabletID] { options.reshaping == nil ? [tabletID] : sourceTablets + targetTablets }
}

extension Image {
  /// The tablets with the rows of a table or partition, by id; none for a partitioned table.
  package func tablets(of tableID: ObjectID) -> [TabletDefinition] {
    (tabletsOfTable[tableID] ?? []).compactMap { tablets[$0] }
  }

  /// The same in the order of their bounds.
  package func pieces(of tableID: ObjectID) -> [TabletDefinition] {
    let type = pieceKey(of: tableID)?.type ?? .int8
    return tablets(of: tableID).sorted { left, right in
      left.piece.flatMap { own in right.piece.map { own.precedes($0, as: type) } } ?? false
    }
  }

  package func isSplit(_ tableID: ObjectID) -> Bool { (tabletsOfTable[tableID]?.count ?? 0) > 1 }

  /// Whether the table's rows may be in several tablets, as those of partitions or pieces.
  package func isDivided(_ table: TableDefinition) -> Bool { table.partitioning != nil || isSplit(table.id) }

  /// The key of a split that names none: the first column of the row key, if pieces can be found by it.
  package func splitKey(of tableID: ObjectID) -> SplitKey? {
    guard let table = tables[tableID], let part = rowKey(of: tableID)?.parts.first,
      let key = SplitKey(column: part.column, of: table)
    else { return nil }
    return featureLevel >= FeatureLevel.scaling || key.type.isSplittableByOlderNodes ? key : nil
  }

  /// The column that tells a row's piece; nil if the table is not split, or a row may be in any piece.
  package func pieceKey(of tableID: ObjectID) -> SplitKey? {
    guard isSplit(tableID), let first = tabletsOfTable[tableID]?.first else { return nil }
    return tablets[first]?.piece.flatMap { SplitKey(of: $0, in: tableID, self) }
  }

  /// Whether the index is unique, and rows with equal values could be in different pieces.
  package func spansPieces(_ index: IndexDefinition) -> Bool {
    guard index.isUnique, isSplit(index.tableID) else { return false }
    guard let key = pieceKey(of: index.tableID) else { return true }
    return !index.parts.contains { $0.column == key.column && $0.expression == nil }
  }

  /// Whether compute nodes lock the index's values and look for conflicts, because a tablet would miss some.
  package func isGuarded(_ index: IndexDefinition) -> Bool { index.options.hasOwnConflicts || spansPieces(index) }

  /// Why a table cannot have pieces; nil if it can.
  package func obstacleToSplit(_ table: TableDefinition) -> String? {
    if table.isMirror { return "it is a mirror table" }
    if materializedViews[table.id] != nil { return "it is a materialized view" }
    if schemas[table.schemaID]?.session != nil { return "it is temporary" }
    for shard in tablets(of: table.id).flatMap({ [$0.shardID, destination(of: $0)] }) {
      let capabilities = capabilities(of: shard)
      if !capabilities.holdsPieces { return "it is on \(capabilities.kindName) shard \(shard)" }
    }
    return tableGroup(of: table).map { "it is in table group \"\($0)\"" }
  }

  /// A table, and those of which it is a partition.
  package func ancestry(of table: TableDefinition) -> [TableDefinition] {
    Array(sequence(first: table) { $0.partition.flatMap { tables[$0.parentID] } })
  }

  /// For people: `hash of id % 4 = 1`, `100 <= id < 200`; nil if the tablet has all rows.
  package func boundText(of tablet: TabletDefinition) -> String? {
    guard let piece = tablet.piece else { return nil }
    guard let key = pieceKey(of: tablet.tableID), let name = tables[tablet.tableID]?.columns[key.column - 1].name
    else { return "any rows" }
    if let (modulus, remainder) = piece.hash { return "hash of \(name) % \(modulus) = \(remainder)" }
    func text(_ datum: PartitionBound.Datum?) -> String? {
      if case .value(let value)? = datum { TypeOutput.text(value, as: key.type, context: .standard) } else { nil }
    }
    return (text(piece.range?.from).map { "\($0) <= " } ?? "") + name + (text(piece.range?.to).map { " < \($0)" } ?? "")
  }

  /// The table or partition of a migration; nil: it was dropped, or split after the move.
  package func table(of plan: MigrationPlan) -> TableDefinition? {
    (plan.options.reshaping?.tableID ?? tablets[plan.tabletID]?.tableID).flatMap { tables[$0] }
  }

  /// The same, as a name with its schema.
  package func tableName(of plan: MigrationPlan) -> String? {
    table(of: plan).map { $0.qualifiedName(in: self) }
  }
}
