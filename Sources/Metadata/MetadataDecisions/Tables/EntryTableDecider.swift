import Metadata
import SQLTypes

/// Creates, divides and drops the entry tables of global indexes.
struct EntryTableDecider {
  private static let reason = "a global index follows its table"

  let decision: Decision
  private var image: Image { decision.image }

  init(_ decision: Decision) { self.decision = decision }

  /// Returns the id of a new entry table with as many pieces as the table has.
  func create(for index: IndexDefinition, of table: TableDefinition, _ options: GlobalIndex.Options) -> ObjectID {
    let split = image.pieceKey(of: table.id)?.column
    let isComputed = GlobalIndexes(image).needsComputedKey(index, splitBy: split)
    var (columns, keyCount) =
      isComputed ? computedColumns(for: index, of: table) : copiedColumns(for: index, of: table, options)
    for place in 0..<keyCount { columns[place].isNotNull = true }
    var marks = isComputed ? ComputedKey(for: index, of: table).options : [:]
    marks[TableDefinition.entriesOption] = "\(index.id)"
    let entries = TableDefinition(
      id: decision.nextID, schemaID: GlobalIndexes.schemaID,
      name: decision.chosenRelationName(index.name, nil, "\(decision.nextID)", in: GlobalIndexes.schemaID),
      ownerID: ObjectID(rawValue: 0),
      columns: columns, options: marks)
    decision.emit(.tableCreated(entries))
    decision.emit(
      .indexCreated(
        IndexDefinition(
          id: decision.nextID, schemaID: entries.schemaID, name: "entries_\(entries.id)_pkey", tableID: entries.id,
          parts: (1...keyCount).map { IndexDefinition.Part(column: $0) }, isUnique: true, constraint: .primaryKey)))
    let own = image.tablets(of: table.id)
    let pieces = own.indices.map {
      Piece(
        column: 1, of: entries, hashing: options.hashesRuns ? .inRuns : .scattered,
        bound: .hash(modulus: own.count, remainder: $0))
    }
    var shards = shards(for: table)
    if let homes = GlobalIndexes(image).referencedPieces(of: index, for: pieces)?.map(\.shardID),
      homes.allSatisfy(shards.contains),
      Set(homes).count == min(shards.count, pieces.count)
    {
      shards = homes
    }
    for (place, piece) in pieces.enumerated() {
      let shard = shards.isEmpty ? own[place].shardID : shards[place % shards.count]
      var tablet = TabletDefinition(id: image.nextTabletID, tableID: entries.id, shardID: shard)
      tablet.piece = piece
      decision.emit(.tabletCreated(tablet))
    }
    return entries.id
  }

  /// See `GlobalIndex.columns` and `keyCount`.
  private func copiedColumns(for index: IndexDefinition, of table: TableDefinition, _ options: GlobalIndex.Options)
    -> ([ColumnDefinition], Int)
  {
    let leading = table.leadingColumns(of: index)
    let rowKey = image.rowKey(of: table.id)?.parts.map(\.column) ?? []
    var key = leading
    if !table.hasUniqueEntries(index) {
      key = [leading[0]] + leading.dropFirst().prefix { table.columns[$0 - 1].isNotNull } + rowKey
    }
    var all = key + index.columns + rowKey
    if let split = image.pieceKey(of: table.id) { all.append(split.column) }
    if options.includesAllColumns { all += 1...table.columns.count }
    all += options.includedAttributes.sorted().compactMap(table.column(ofAttribute:))
    return (copies(all, of: table), Set(key).count)
  }

  /// The same for a `ComputedKey`.
  private func computedColumns(for index: IndexDefinition, of table: TableDefinition) -> ([ColumnDefinition], Int) {
    let rowKey = image.rowKey(of: table.id)?.parts.map(\.column) ?? []
    let key = ComputedKey.keyNames.map { ColumnDefinition(name: $0, type: .bytea) }
    let copied = copies(rowKey + [image.pieceKey(of: table.id)?.column].compactMap(\.self), of: table)
    // If a piece refuses duplicates itself, the split key tells rows with equal values apart.
    let needsAddress = rowKey.isEmpty && (!index.isAlwaysUnique || index.options.nullsAreEqual)
    let address = needsAddress ? ComputedKey.addressNames.map { ColumnDefinition(name: $0, type: .int8) } : []
    return (
      key + address + copied + [ColumnDefinition(name: ComputedKey.spellingName, type: .bytea)],
      key.count + (index.isAlwaysUnique ? 0 : address.count + rowKey.count)
    )
  }

  private func copies(_ columns: [Int], of table: TableDefinition) -> [ColumnDefinition] {
    var seen: Set<Int> = []
    return columns.filter { seen.insert($0).inserted }.map {
      var copy = ColumnDefinition(name: table.entryName(ofColumn: $0), type: table.columns[$0 - 1].type.withoutDomain)
      copy.keepsNegativeZero = table.columns[$0 - 1].keepsNegativeZero
      return copy
    }
  }

  /// The shards that may take a table's entries: first those with its pieces, then the emptiest others.
  private func shards(for table: TableDefinition) -> [ShardID] {
    let pieces = image.tablets(of: table.id)
    let (own, crowded) = (Set(pieces.map(\.shardID)), RebalanceSettings(image).crowded)
    let (isPinned, wanted) = (pieces.contains(where: \.isPinned), image.statedClass(of: table))
    func rank(_ id: ShardID) -> (Int, ShardID) { (own.contains(id) ? -1 : image.tabletCounts[id] ?? 0, id) }
    return image.shards.values.filter { !$0.isDraining && !$0.replicas.isEmpty && $0.shardClass == wanted }.map(\.id)
      .filter { own.contains($0) || !isPinned && !crowded.contains($0) }.sorted { rank($0) < rank($1) }
  }

  func drop(_ id: ObjectID) {
    for tablet in image.tablets(of: id) {
      // In a transaction, the migration gives way instead.
      if decision.committed == nil { MigrationDecider(decision).abandonMigration(of: tablet.id) }
      decision.emit(.tabletDropped(tablet.id))
    }
    for index in image.indexes(of: id) { decision.emit(.indexDropped(index.id)) }
    if image.tables[id] != nil { decision.emit(.tableDropped(id)) }
  }

  // MARK: Following the table

  /// When the manager has split or moved a table, plans a migration that divides its entries alike. That one's end plans the next. A failure
  /// ends the chain, and no other move of entries starts one, so this neither loops nor works against the rebalancer.
  /// `kunlog table split` divides the entries itself, with the operator's options.
  func followTables(since before: Image) {
    for case .migration(.sourceDropped(let id)) in decision.events {
      guard let plan = before.migrations.open[id]?.plan, plan.options.isAutomatic, let table = image.table(of: plan)
      else { continue }
      var affected = GlobalIndexes(image).of(table: table.id)
      if plan.reason == Self.reason, let own = GlobalIndexes(image).of(entryTable: table) { affected = [own] }
      for global in affected where global.phase != .retiring {
        guard let command = nextMigration(of: global) else { continue }
        try? decision.attempt { () throws(Rejection) in try MigrationDecider(decision).decide(command) }
      }
    }
  }

  private func nextMigration(of global: GlobalIndex) -> MigrationCommand? {
    let (entries, pieces) = (image.tablets(of: global.entryTable.id), image.tablets(of: global.index.tableID))
    guard let table = image.tables[global.index.tableID],
      entries.allSatisfy({ image.migrations.open(of: $0.id) == nil }),
      image.transactions.definitions.keys.allSatisfy({ image.including($0).tables[global.entryTable.id] != nil })
    else { return nil }
    var options = MigrationOptions()
    options.isAutomatic = true
    let largest = entries.min { $0.piece?.hash?.modulus ?? 1 < $1.piece?.hash?.modulus ?? 1 }
    if entries.count < pieces.count, let largest {
      options.reshaping = Reshaping(splitting: largest, into: 2)
      return .plan(
        largest.id, target: largest.shardID, epoch: nil, maximumRetries: nil, reason: Self.reason, options: options)
    }
    let counts = Dictionary(grouping: entries, by: \.shardID).mapValues(\.count)
    let targets = shards(for: table).filter(Set(pieces.map(\.shardID)).contains)
    if targets.count > 1, let pairs = GlobalIndexes(image).referencedPieces(of: global) {
      return pairs.first { $0.entries.shardID != $0.referenced.shardID && targets.contains($0.referenced.shardID) }.map
      {
        .plan(
          $0.entries.id, target: $0.referenced.shardID, epoch: nil, maximumRetries: nil, reason: Self.reason,
          options: options)
      }
    }
    guard let target = targets.min(by: { counts[$0] ?? 0 < counts[$1] ?? 0 }),
      let moved = entries.max(by: { counts[$0.shardID] ?? 0 < counts[$1.shardID] ?? 0 }),
      counts[moved.shardID, default: 0] > counts[target, default: 0] + 1
    else { return nil }
    return .plan(moved.id, target: target, epoch: nil, maximumRetries: nil, reason: Self.reason, options: options)
  }
}
