import Metadata
import SQLTypes

/// Plans how the tables of a query that the compute node finishes can narrow each other.
struct NarrowingPlanner {
  let rangeTable: RangeTable
  let image: Image
  let query: Query
  let predicates: [Int: [TypedExpression]]
  let links: [JoinLinks.Link]
  /// The tables in the order of their inputs, with the columns that are fetched.
  let inputs: [(relation: Int, columns: [Int])]

  /// - Parameter isRepeatable: the query may run again, with more rows.
  func plan(isRepeatable: Bool) throws(SQLError) -> [Narrowing] {
    var all: [Narrowing] = []
    for (id, _) in inputs {
      var narrowing = Narrowing(filter: filter(of: id))
      for link in links where link.column.relation == id {
        if let planned = try plan(link) { narrowing.links.append(planned) }
      }
      all.append(narrowing)
    }
    guard isRepeatable, let (place, prefix) = prefix() else { return all }
    all[place].prefix = prefix
    return all
  }

  private func table(_ id: Int) -> TableDefinition? {
    if case .table(let table) = rangeTable[id].source { table } else { nil }
  }

  private func indexes(_ id: Int) -> [IndexDefinition] {
    table(id).map { image.indexes(of: $0.id).filter(\.servesAllRows) } ?? []
  }

  /// The columns that the table's own conditions give one value, or one of a list.
  private func fixedColumns(_ id: Int) -> Set<Int> {
    var fixed: Set<Int> = []
    for condition in predicates[id] ?? [] {
      var pairs: [(TypedExpression, [TypedExpression])] = []
      switch condition {
      case .call(let call) where call.signature.isNativeEquality:
        pairs = zip(call.arguments, call.arguments.reversed()).map { ($0, [$1]) }
      case .inList(let value, let items, false): pairs = [(value, items)]
      default: break
      }
      for (value, others) in pairs where others.allSatisfy(\.relations.isEmpty) {
        if case .column(_, let index, _) = value.unwrapped { fixed.insert(index) }
      }
    }
    return fixed
  }

  private func hasUniqueKey(_ id: Int, within columns: Set<Int>) -> Bool {
    indexes(id).contains { $0.isAlwaysUnique && $0.parts.allSatisfy { columns.contains($0.column - 1) } }
  }

  private func filter(of id: Int) -> Narrowing.Access? {
    guard predicates[id]?.isEmpty == false else { return nil }
    let fixed = fixedColumns(id)
    if hasUniqueKey(id, within: fixed) { return .unique }
    return indexes(id).contains { fixed.contains($0.parts[0].column - 1) } ? .indexed : .scanned
  }

  private func plan(_ link: JoinLinks.Link) throws(SQLError) -> Narrowing.Link? {
    let (id, index) = (link.column.relation, link.column.index)
    guard let table = table(id), let source = inputs.firstIndex(where: { $0.relation == link.source.relation }),
      let sourceColumn = inputs[source].columns.firstIndex(of: link.source.index)
    else { return nil }
    let (column, fixed) = (rangeTable[id].columns[index], fixedColumns(id))
    let known = fixed.union(links.filter { $0.column.relation == id }.map(\.column.index))
    let isIndexed = indexes(id).contains {
      $0.parts.prefix { known.contains($0.column - 1) }.contains { $0.column - 1 == index }
    }
    let writer = SQLWriter(rangeTable: rangeTable, place: .storage, tables: [id: .slot(0)])
    var planned = Narrowing.Link(
      source: source, sourceColumn: sourceColumn, sql: writer.key(try writer.column(id, index), column.type).plain,
      name: column.name, isBlob: column.type.sqliteColumnType == "BLOB",
      access: hasUniqueKey(id, within: fixed.union([index])) ? .unique : isIndexed ? .indexed : .scanned)
    guard table.partitioning != nil else { return planned }
    let tree = PartitionTree(table.id, image: image)
    let value = TypedExpression.parameter(1, rangeTable[link.source.relation].columns[link.source.index].type)
    let condition = TypedExpression.inList(.column(relation: id, index: index, column.type), [value], isNegated: false)
    if PruningBuilder(relation: id, tree: tree).alternatives([condition]) != nil {
      planned.partitioning = (tree, index)
    }
    return planned
  }

  // MARK: LIMIT

  /// The input whose first rows give the query's first rows. Each row of the result must come from one of its rows, whatever
  /// its other rows are.
  private func prefix() -> (input: Int, Narrowing.Prefix)? {
    guard case .select(let select) = query.body, !select.hasWindows, let limit = query.limit?.planParameter,
      query.offset == nil || query.offset?.planParameter != nil
    else { return nil }
    if case .on = select.distinct { return nil }
    let keys = query.orderBy.filter { !$0.expression.isRowIndependent }
    let preserved = select.from.filterable
    for (place, (id, columns)) in inputs.enumerated() where preserved.contains(id) {
      let own = keys.prefix { Self.column($0.expression, of: id) != nil }
      let sorted = own.compactMap { Self.column($0.expression, of: id) }
      let grouped = select.groupBy.compactMap { Self.column($0, of: id) }
      guard own.count == keys.count || identifiesRow(sorted, id), !select.isGrouped || identifiesRow(grouped, id),
        own.allSatisfy({ $0.expression.type.isMergedAsStored })
      else { continue }
      let writer = SQLWriter(rangeTable: rangeTable, place: .storage, tables: [id: .slot(0)])
      let places = sorted.compactMap(columns.firstIndex)
      let items = zip(own, places).map { writer.sortItem($0, "\($1 + 1)").plain }
      let prefix = Narrowing.Prefix(
        sql: items.isEmpty ? "" : " ORDER BY " + items.joined(separator: ", "),
        order: zip(own, places).map { MergeKey($0, column: $1) }, limit: limit, offset: query.offset?.planParameter)
      return (place, prefix)
    }
    return nil
  }

  private static func column(_ expression: TypedExpression, of id: Int) -> Int? {
    if case .column(id, let index, _) = expression { index } else { nil }
  }

  private func identifiesRow(_ columns: [Int], _ id: Int) -> Bool {
    hasUniqueKey(id, within: Set(columns.filter { rangeTable[id].columns[$0].isNotNull }))
  }

}

extension SQLType {
  /// Whether `MergeKey` knows the order of its stored values.
  fileprivate var isMergedAsStored: Bool {
    sqliteKeyFunction == nil && sqliteOrderCollation == sqliteCollation && sqliteCollation != "PG_JSONB"
  }
}

extension MergeKey {
  init(_ key: SortKey, column: Int) {
    let type = key.expression.type
    self.init(
      column: column, isDescending: key.isDescending, nullsFirst: key.nullsFirst,
      comparison: type.sqliteCollation == "PG_NUMERIC"
        ? .numeric : type.sqliteCollation == "PG_CITEXT" ? .lowercase : type.isFolded ? .folded : .stored)
  }
}
