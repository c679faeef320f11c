import Metadata
import SQLTypes

/// Chooses split keys, families and global indexes from the schema and its statistics (docs/design/pieces.md). Values in, values out.
///
/// A table's key does not depend on which other tables are split, so the order of splits does not matter.
package struct LayoutPlanner {
  /// A table with more rows for each value of a column only classifies its rows by it, and does not own them.
  private static let mostRowsPerValue = 100
  private static let mostMirroredRows = 200_000
  /// Statistics of fewer rows say nothing about the values to come.
  private static let leastSampleRows = 100
  private static let narrow = (columnCount: 8, widthBytes: 128)

  private let image: Image
  private let origins: KeyOrigins

  /// Reads all tables, so keep it for several questions.
  package init(_ image: Image) { (self.image, origins) = (image, KeyOrigins(image)) }

  /// A table that is split by a column keeps it, unless `column` names another one, from 1.
  package func layout(of table: TableDefinition, pieces count: Int, by column: Int? = nil) -> SplitLayout {
    var first = SplitLayout.Member(table, image)
    guard image.featureLevel >= FeatureLevel.scaling else {
      first.key =
        column.flatMap { SplitKey(column: $0, of: table) }
        ?? (image.isSplit(table.id) ? first.key : image.splitKey(of: table.id))
      return SplitLayout(members: [first])
    }
    guard let key = key(of: table, count, column) else { return SplitLayout(members: [first]) }
    let origin = origin(key.column, table)
    let relatives = origins.tables.compactMap { other -> (table: TableDefinition, key: SplitKey)? in
      guard other.id != table.id, other.partitioning == nil, image.obstacleToSplit(other) == nil,
        image.tablet(of: other.id)?.isPinned != true, image.tablets(of: other.id).first?.piece?.range == nil,
        let own = self.key(of: other, count, nil), self.origin(own.column, other) == origin,
        own.type.isPlaced(like: key.type)
      else { return nil }
      return (other, own)
    }
    let family = [(table: table, key: key)] + relatives
    let usual: PieceHashing = origins.isTenant(origin) && key.type.isPlaced(like: .int8) ? .inTurn : .scattered
    let hashing = family.first { image.pieceKey(of: $0.table.id) == $0.key }?.key.hashing ?? usual
    let members = family.prefix(table.partition == nil ? .max : 1).compactMap { table, key -> SplitLayout.Member? in
      var member = SplitLayout.Member(table, image)
      guard member.key != key || key.hashing == hashing else { return nil }
      member.key = SplitKey(column: key.column, of: table, hashing: hashing)
      member.globalIndexes = globalIndexes(of: table, splitBy: key.column)
      return member
    }
    return SplitLayout(members: members, mirrors: mirrors(for: members.map(\.table)))
  }

  /// The pieces that belong on one shard: those of a family with equal remainders. Ordered by their ids.
  package var siblingPieces: [[TabletDefinition]] {
    struct Place: Hashable {
      var origin: KeyOrigins.Origin
      var hashing: PieceHashing
      var bound: PartitionBound
    }
    var places: [Place: [TabletDefinition]] = [:]
    for table in origins.tables {
      guard let key = image.pieceKey(of: table.id), case let origin = origin(key.column, table) else { continue }
      for tablet in image.tablets(of: table.id) {
        guard let piece = tablet.piece else { continue }
        places[Place(origin: origin, hashing: key.hashing, bound: piece.bound), default: []].append(tablet)
      }
    }
    return places.values.filter { $0.count > 1 }.sorted { $0[0].id < $1[0].id }
  }

  // MARK: Keys

  private func origin(_ column: Int, _ table: TableDefinition) -> KeyOrigins.Origin {
    origins.origin(of: origins.column(column, of: table))
  }

  /// The number of tables in which a longer key begins with the column's values.
  private func leads(_ column: Int, _ table: TableDefinition) -> Int {
    origins.leaders[origin(column, table)]?.count ?? 0
  }

  private func key(of table: TableDefinition, _ count: Int, _ wanted: Int?) -> SplitKey? {
    if let present = image.pieceKey(of: table.id), present.column == wanted ?? present.column { return present }
    return (wanted ?? column(of: table, count)).flatMap { SplitKey(column: $0, of: table) }
  }

  private func column(of table: TableDefinition, _ count: Int) -> Int? {
    let rowKey = image.rowKey(of: table.id)?.keyColumns ?? []
    let splittable = table.columns.indices.map { $0 + 1 }.filter { SplitKey(column: $0, of: table) != nil }
    let usable = splittable.filter { !hasFewValues($0, table, count) }
    let own = rowKey.filter(usable.contains)
    if let first = own.first, rowKey.count > 1 {
      // A tenant need not come first: TPC-C's stock often has the key (item, warehouse).
      return own.reduce(first) { leads($1, table) > max(3, leads($0, table)) ? $1 : $0 }
    }
    if let first = own.first, origins.parent(of: origins.column(first, of: table)) != nil { return first }
    return tenant(of: table, among: usable) ?? owner(of: table, among: usable) ?? own.first
      ?? rowKey.filter(splittable.contains).max { distinctCount($0, table) ?? 0 < distinctCount($1, table) ?? 0 }
  }

  /// A tenant column outside of the primary key.
  private func tenant(of table: TableDefinition, among columns: [Int]) -> Int? {
    let tenants = columns.filter { column in
      origins.isTenant(origin(column, table))
        && (image.rowKey(of: table.id) == nil || beginsLongReference(column, table)
          || origins.hasTenantName(column, in: table) && beginsIndex(column, table))
    }
    // Of `h_w_id` and `h_c_w_id`, the shorter name is the row's own tenant.
    func rank(_ column: Int) -> (Int, Int) { (leads(column, table), -table.columns[column - 1].name.count) }
    return tenants.max { rank($0) < rank($1) }
  }

  /// The column that refers to the parent with which a row is used. A table with children of its own has none.
  private func owner(of table: TableDefinition, among columns: [Int]) -> Int? {
    guard !origins.parents.contains(origins.column(1, of: table).tableID) else { return nil }
    let ranked = columns.compactMap { column -> (column: Int, rank: [Int])? in
      guard let parent = origins.parent(of: origins.column(column, of: table)).flatMap({ image.tables[$0.tableID] }),
        table.columns[column - 1].isNotNull || distinctCount(column, table) != nil || cascades(column, table),
        !references(column, table).contains(where: { $0.options.onDelete == .setNull })
      else { return nil }
      let isNamesake = parent.nouns.contains(where: table.name.plain.hasPrefix)
      let isSearched = beginsIndex(column, table) || image.rowKey(of: table.id) == nil
      // Without statistics, a parent that refers to nothing may be a short list of kinds or states.
      let isSelective = rowsPerValue(column, table).map { $0 <= Self.mostRowsPerValue } ?? !parent.foreignKeys.isEmpty
      guard cascades(column, table) || isSearched && (isNamesake || isSelective) else { return nil }
      let signs = [cascades(column, table), isSearched, isNamesake, !parent.foreignKeys.isEmpty].map { $0 ? 1 : 0 }
      return (column, signs + [distinctCount(column, table) ?? 0])
    }
    return ranked.max { $0.rank.lexicographicallyPrecedes($1.rank) }?.column
  }

  private func references(_ column: Int, _ table: TableDefinition) -> [ForeignKeyDefinition] {
    image.foreignKeys(of: table.id).map(\.key).filter { $0.columns.first == column }
  }

  private func cascades(_ column: Int, _ table: TableDefinition) -> Bool {
    references(column, table).contains { $0.options.onDelete == .cascade }
  }

  private func beginsLongReference(_ column: Int, _ table: TableDefinition) -> Bool {
    let lists = references(column, table).map(\.columns) + image.references(to: table.id).map(\.key.referencedColumns)
    return lists.contains { $0.count > 1 && $0[0] == column }
  }

  private func beginsIndex(_ column: Int, _ table: TableDefinition) -> Bool {
    image.indexes(of: table.id).contains { $0.parts.first?.column == column }
  }

  // MARK: Statistics

  private func sample(_ column: Int, _ table: TableDefinition) -> (rowCount: Int, column: TableStatistics.Column)? {
    guard let statistics = image.ancestry(of: table).compactMap({ image.statistics(of: $0.id) }).first,
      statistics.rowCount >= Self.leastSampleRows
    else { return nil }
    return statistics.columns.first { $0.name == table.columns[column - 1].name }.map { (statistics.rowCount, $0) }
  }

  private func distinctCount(_ column: Int, _ table: TableDefinition) -> Int? {
    sample(column, table)?.column.distinctCount
  }

  private func rowsPerValue(_ column: Int, _ table: TableDefinition) -> Int? {
    sample(column, table).map { ($0.rowCount - $0.column.nullCount) / max(1, $0.column.distinctCount) }
  }

  /// Whether pieces that are cut by the column would be uneven.
  private func hasFewValues(_ column: Int, _ table: TableDefinition, _ count: Int) -> Bool {
    let type = table.columns[column - 1].type.withoutDomain
    let isListed = image.ancestry(of: table).contains {
      $0.partitioning?.strategy == .list && $0.partitioning?.columns == [column]
    }
    if type.category == .boolean || type.category == .enumeration || isListed { return true }
    if let sample = sample(column, table), sample.column.nullCount > sample.rowCount / 10 { return true }
    let origin = origin(column, table)
    guard origins.isTenant(origin) else { return distinctCount(column, table).map { $0 < max(32, 4 * count) } ?? false }
    // All tables of a tenant are judged together. The more of them there are, the more it pays to keep them together.
    let leaders = origins.leaders[origin] ?? []
    let counts = leaders.map { key in image.tables[key.tableID].flatMap { distinctCount(key.position, $0) } }
    let least = !type.isPlaced(like: .int8) ? 4 * count : leaders.count > 2 ? count : max(8, count)
    return (counts + [distinctCount(column, table)]).compactMap(\.self).max().map { $0 < least } ?? false
  }

  // MARK: Global indexes and mirrors

  private func globalIndexes(of table: TableDefinition, splitBy key: Int) -> [SplitLayout.Index] {
    let (catalog, rowKey) = (GlobalIndexes(image), image.rowKey(of: table.id)?.keyColumns ?? [])
    // The queries of such a table name their tenant.
    let isScoped =
      origins.hasTenantName(key, in: table)
      || origins.isTenant(origin(key, table)) && (rowKey.count > 2 || beginsLongReference(key, table))
    var served: Set<Int> = []
    let indexes = image.indexes(of: table.id).sorted { ($0.isUnique ? 0 : 1, $0.id) < ($1.isUnique ? 0 : 1, $1.id) }
    return indexes.compactMap { index in
      guard catalog.obstacle(to: index, splitBy: key) == nil, catalog.option(of: index) != false,
        let first = index.parts.first?.column
      else { return nil }
      let spansPieces = index.isUnique && !index.parts.contains { $0.column == key }
      guard
        spansPieces
          || first > 0 && !isScoped && !served.contains(first) && index.options.condition == nil
            && isLookedUp(first, table)
      else { return nil }
      guard !catalog.needsComputedKey(index, splitBy: key) else {
        return SplitLayout.Index(id: index.id, options: GlobalIndex.Options())
      }
      served.insert(first)
      let refers = origins.parent(of: origins.column(first, of: table)) != nil
      let options = GlobalIndex.Options(
        includesAllColumns: !index.isUnique && refers && rowKey.count == 1 && isNarrow(table),
        hashesRuns: table.columns[first - 1].sequenceID != nil)
      return SplitLayout.Index(id: index.id, options: options)
    }
  }

  /// Whether queries probably ask for single values of the column, whose rows are in few pieces.
  private func isLookedUp(_ column: Int, _ table: TableDefinition) -> Bool {
    let (name, type) = (table.columns[column - 1].name.plain, table.columns[column - 1].type.withoutDomain)
    let isIdentifier =
      name.namesAKey || type.isUUID || type.oid == SQLType.bytea.oid || !references(column, table).isEmpty
    guard let distinct = distinctCount(column, table), let rows = rowsPerValue(column, table) else {
      return isIdentifier
    }
    return (isIdentifier || type.category == .string) && distinct >= 32
      && (rows <= Self.mostRowsPerValue || cascades(column, table))
  }

  private func isNarrow(_ table: TableDefinition) -> Bool {
    let widths = table.columns.indices.map { place -> Int in
      let length = Int(table.columns[place].type.lengthBytes)
      return length > 0 ? length : sample(place + 1, table)?.column.widthBytes ?? Self.narrow.widthBytes / 2
    }
    return widths.count <= Self.narrow.columnCount && widths.reduce(0, +) <= Self.narrow.widthBytes
  }

  private func mirrors(for family: [TableDefinition]) -> [ObjectID] {
    let referenced = family.flatMap { table in
      table.columns.indices.compactMap { origins.parent(of: origins.column($0 + 1, of: table))?.tableID }
    }
    let largest = family.compactMap { image.statistics(of: $0.id)?.rowCount }.max() ?? 0
    return Set(referenced).subtracting(family.map(\.id)).sorted().filter { id in
      guard let table = image.tables[id], image.tablet(of: id)?.isPinned == false, image.obstacleToSplit(table) == nil,
        image.primaryKey(of: id) != nil
      else { return false }
      return image.statistics(of: id).map { $0.rowCount <= min(Self.mostMirroredRows, largest / 4) } == true
        && !image.references(to: id).contains { $0.key.options.onDelete == .cascade }
    }
  }
}
