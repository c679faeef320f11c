import Metadata
import SQLTypes

/// Plans how the inputs of a query that the compute node finishes can narrow each other.
struct NarrowingPlanner {
  struct Input {
    /// A table or an island, and the columns that are fetched.
    var relation: Int
    var columns: [Int]
    /// The tables to which its SQL can get further conditions.
    var tables: [Int]
  }

  /// The share of a scan's work that remains if an index serves only some parameters, as for LIKE.
  private static let likelySearchShare = 0.2

  let shards: ShardQueries
  let query: Query
  let links: [JoinLinks.Link]
  var inputs: [Input] = []
  /// The inputs behind those, which are not fetched. Given rows can narrow the others.
  var virtuals: [Input] = []
  private var rangeTable: RangeTable { shards.rangeTable }

  func plan(fetchesPrefix: Bool) throws(SQLError) -> [Narrowing] {
    var all: [Narrowing] = []
    for input in inputs {
      var narrowing = own(input)
      for link in links where input.tables.contains(link.column.relation) && link.source.relation != input.relation {
        if let planned = try plan(link) { narrowing.links.append(planned) }
      }
      all.append(narrowing)
    }
    guard fetchesPrefix, let (place, prefix) = prefix() else { return all }
    all[place].prefix = prefix
    return all
  }

  private func estimates(_ id: Int) -> TableEstimates? { TableEstimates(id, rangeTable, shards.image) }

  /// What the input's own conditions do.
  private func own(_ input: Input) -> Narrowing {
    let tables = input.tables.compactMap(own)
    var narrowing = Narrowing(filter: tables.compactMap(\.filter).min())
    narrowing.mayBeSearched = tables.contains(where: \.mayBeSearched)
    if tables.allSatisfy({ $0.estimate != nil }) {
      narrowing.estimate = tables.compactMap(\.estimate).max { $0.tableRows < $1.tableRows }
    }
    guard case .subquery(let island) = rangeTable[input.relation].source, case .select(let select) = island.body
    else { return narrowing }
    narrowing.isIsland = true
    let isCut = select.having != nil || island.limit != nil || select.isGrouped && select.groupBy.isEmpty
    if isCut || tables.count > 1 && narrowing.filter != nil { narrowing.filter = .scanned }
    return narrowing
  }

  private func own(_ id: Int) -> Narrowing? {
    guard let table = shards.filtered(id) else { return nil }
    var narrowing = Narrowing(filter: table.conjuncts.isEmpty ? nil : table.access)
    narrowing.mayBeSearched =
      table.access == .indexed
      || table.conditions.contains { !$0.tests.isEmpty && shards.table(id)?.isSearched(by: $0.key) == true }
    guard table.estimates.isAnalyzed, case let own = table.estimate else { return narrowing }
    let cost = own.work * (narrowing.mayBeSearched && table.searchedRows == nil ? Self.likelySearchShare : 1)
    narrowing.estimate = Narrowing.Estimate(tableRows: table.estimates.rows, rows: own.rows, cost: max(own.rows, cost))
    return narrowing
  }

  private func access(_ index: Int, of id: Int, _ filtered: FilteredTable) -> Narrowing.Access {
    let column = rangeTable[id].columns[index]
    guard column.name != RangeTable.rowColumn, let table = shards.table(id) else { return .unique }
    let (key, fixed) = (TypedExpression.column(relation: id, index: index, column.type), filtered.listedColumns)
    let indexes = table.indexes(searchedBy: key, beside: fixed)
    guard !indexes.isEmpty else {
      let linked = fixed.union(links.filter { $0.column.relation == id }.map(\.column.index))
      return table.indexes(searchedBy: key, beside: linked).isEmpty ? .scanned : .following
    }
    if table.estimates.hasUniqueKey(within: fixed.union([index])) { return .unique }
    return indexes.contains { $0.name == .rowKey } ? .clustered : .indexed
  }

  private func plan(_ link: JoinLinks.Link) throws(SQLError) -> Narrowing.Link? {
    let (id, index, inputs) = (link.column.relation, link.column.index, inputs + virtuals)
    guard case .table(let table) = rangeTable[id].source, let filtered = shards.filtered(id),
      let source = inputs.firstIndex(where: { $0.relation == link.source.relation }),
      let sourceColumn = inputs[source].columns.firstIndex(of: link.source.index)
    else { return nil }
    let column = rangeTable[id].columns[index]
    let writer = SQLWriter(rangeTable: rangeTable, place: .storage, tables: [id: .slot(0)])
    var planned = Narrowing.Link(
      source: source, sourceColumn: sourceColumn, sql: writer.key(try writer.column(id, index), column.type).plain,
      name: column.name, type: column.type, access: access(index, of: id, filtered),
      spread: filtered.estimates.spread(index))
    let sourceType = rangeTable[link.source.relation].columns[link.source.index].type
    planned.convertsKeys = sourceType.sqliteColumnType != column.type.sqliteColumnType
    guard shards.image.isDivided(table), KeyRangeBuilder.isStored(sourceType, like: column.type) else { return planned }
    let tree = PartitionTree(table.id, image: shards.image)
    if tree.prunedColumns.all.contains(index) { planned.partitioning = (tree, index) }
    planned.searches = EntryPlanner(filtered, shards.image, shards.paths, shards.rules)?.searches(joined: index) ?? []
    return planned
  }

  // MARK: LIMIT

  private func prefix() -> (input: Int, Narrowing.Prefix)? {
    guard let (id, keys) = prefixTable(), let place = inputs.firstIndex(where: { $0.relation == id }),
      let limit = query.limit?.planParameter
    else { return nil }
    let writer = SQLWriter(rangeTable: rangeTable, place: .storage, tables: [id: .slot(0)])
    let places = keys.compactMap { Self.column($0.expression, of: id) }.compactMap(inputs[place].columns.firstIndex)
    let items = zip(keys, places).map { writer.sortItem($0, "\($1 + 1)").plain }
    var prefix = Narrowing.Prefix(
      sql: items.isEmpty ? "" : " ORDER BY " + items.joined(separator: ", "),
      order: zip(keys, places).map { MergeKey($0, column: $1) }, limit: limit, offset: query.offset?.planParameter)
    prefix.keepsRows = keepsRows(of: id)
    prefix.isSorted = keys.first.map { shards.table(id)?.isIndexed($0.expression) == false } ?? false
    return (place, prefix)
  }

  /// Whether the query only adds left joins to the table.
  private func keepsRows(of id: Int) -> Bool {
    guard case .select(let select) = query.body, select.from.count == 1, select.condition == nil,
      select.having == nil, select.distinct == .no
    else { return false }
    var node = select.from[0]
    while case .join(.left, let left, _, _) = node { node = left }
    return node == .relation(id)
  }

  /// The table whose first rows give the query's first rows. Each row of the result must come from one of its rows, whatever
  /// its other rows are.
  func prefixTable() -> (id: Int, order: [SortKey])? {
    guard case .select(let select) = query.body, query.allowsPrefix, query.limit != nil else { return nil }
    if case .on = select.distinct { return nil }
    let sorted = select.rowOrder.isEmpty || select.isGrouped ? query.orderBy : select.rowOrder
    let keys = sorted.filter { !$0.expression.isRowIndependent }
    let preserved = select.from.filterable
    for id in query.ownRelations where preserved.contains(id) {
      guard let table = estimates(id), !select.isOrdered || id == query.ownRelations[0] else { continue }
      let keys = keys.isEmpty ? rangeTable[id].scanOrder : keys
      let own = keys.prefix { Self.column($0.expression, of: id) != nil }
      guard own.count == keys.count || table.identifiesRow(own.map(\.expression), rangeTable),
        !select.isGrouped || table.identifiesRow(select.groupBy, rangeTable),
        own.allSatisfy({ $0.isMerged(under: sorted) })
      else { continue }
      return (id, Array(own))
    }
    return nil
  }

  private static func column(_ expression: TypedExpression, of id: Int) -> Int? {
    if case .column(id, let index, _) = expression { index } else { nil }
  }
}

extension Query {
  /// Whether `FetchSchedule` can tell from the number of result rows that it has fetched enough.
  var allowsPrefix: Bool {
    guard case .select(let select) = body, !select.hasWindows else { return false }
    return [limit, offset].allSatisfy { $0 == nil || $0?.planParameter != nil }
  }
}

extension MergeKey {
  init(_ key: SortKey, column: Int) {
    self.init(column: column, type: key.expression.type, isDescending: key.isDescending, nullsFirst: key.nullsFirst)
    language = key.mergedLanguage
  }
}
