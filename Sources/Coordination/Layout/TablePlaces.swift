import Metadata

/// Where the rows of tables are, or would be after some splits.
struct TablePlaces {
  /// A global index. Its entries are on the shards of its table.
  struct Index {
    var id: ObjectID
    var first: Int
    var columns: Set<Int>
    var hashesRuns: Bool
    /// Whether entries have the values of `columns`, and not just a key that is computed from them.
    var canCover: Bool
  }

  /// Columns are attribute numbers of the table that statements name.
  struct Place {
    /// The part of the rows on each shard.
    var shares: [ShardID: Double] = [:]
    var key: (column: Int, origin: KeyOrigins.Origin)?
    var indexes: [Index] = []
    var uniqueKeys: [Set<Int>] = []
    var isMirrored = false
  }

  let image: Image
  private let origins: KeyOrigins
  private var planned: [ObjectID: (member: SplitLayout.Member, shards: [ShardID])] = [:]
  private var mirrors: Set<ObjectID> = []
  private var known: [ObjectID: Place] = [:]

  init(_ image: Image, _ origins: KeyOrigins, after splits: [PlannedSplit]) {
    (self.image, self.origins) = (image, origins)
    for split in splits {
      for member in split.layout.members { planned[member.table.id] = (member, split.shards) }
      mirrors.formUnion(split.layout.mirrors.filter { !image.references(to: $0).isEmpty })
    }
  }

  /// - Parameter partitions: one of these, or else the newest partition, stands for a partitioned table.
  mutating func place(of id: ObjectID, preferring partitions: Set<ObjectID>) -> Place {
    if let place = known[id] { return place }
    let leaves = image.leaves(of: id)
    guard let named = image.tables[id], let table = leaves.first(where: { partitions.contains($0.id) }) ?? leaves.last
    else { return Place() }
    func attributes(_ columns: [Int]) -> Set<Int> { Set(columns.map(named.attributeNumber(ofColumn:))) }
    let (plan, tablets) = (planned[table.id], image.tablets(of: table.id))
    let shards = plan?.shards ?? tablets.map(\.shardID)
    var place = Place(shares: Dictionary(shards.map { ($0, 1 / Double(shards.count)) }, uniquingKeysWith: +))
    place.uniqueKeys = image.indexes(of: table.id).compactMap(\.keyColumns).map(attributes)
    for index in image.indexes(of: table.id) where index.isAlwaysUnique && index.parts.map(\.column) == [0] {
      place.uniqueKeys.append([firstAttribute(of: index, in: named)])
    }
    place.isMirrored =
      shards.count == 1
      && (mirrors.contains(id) || tablets.contains { $0.isMirror || $0.automaticMirror?.phase == .serving })
    let member = plan?.member ?? .init(table, image)
    if let key = member.key {
      place.key = (
        named.attributeNumber(ofColumn: key.column), origins.origin(of: origins.column(key.column, of: table))
      )
      let rowKey = image.rowKey(of: table.id)?.keyColumns ?? []
      for index in image.indexes(of: table.id) {
        guard let options = member.options(of: index, image) else { continue }
        let included = options.includedAttributes.compactMap(table.column(ofAttribute:)) + [key.column]
        let columns =
          options.includesAllColumns ? Array(1...table.columns.count) : index.columns + rowKey + included
        let isComputed = GlobalIndexes(image).needsComputedKey(index, splitBy: key.column)
        let inputs = table.inputs(of: index.parts.map(\.expression) + [index.options.condition])
        place.indexes.append(
          Index(
            id: index.id, first: firstAttribute(of: index, in: named),
            columns: attributes(isComputed ? columns + inputs : columns), hashesRuns: options.hashesRuns,
            canCover: !isComputed))
      }
    }
    known[id] = place
    return place
  }

  /// Statements name an expression by the least id of the indexes that begin with it. Ids lie above all attribute numbers.
  func firstAttribute(of index: IndexDefinition, in named: TableDefinition) -> Int {
    guard let text = index.parts[0].expression?.storageExpression else {
      return named.attributeNumber(ofColumn: index.parts[0].column)
    }
    let alike = image.indexes(of: named.id).filter { $0.parts[0].expression?.storageExpression == text }
    return Int((alike.map(\.id).min() ?? index.id).rawValue)
  }
}

extension TableDefinition {
  /// The columns, from 1, that the expressions seem to read.
  func inputs(of expressions: [IndexExpression?]) -> [Int] {
    (1...columns.count).filter { column in
      expressions.contains { $0?.storageExpression.contains("\"\(columns[column - 1].name)\"") == true }
    }
  }
}
