import Metadata
import SQLTypes

/// Sort keys that tell all rows of a relation apart. For a table they follow the index that a shard reads, so it need not sort.
struct TieKeys {
  /// Orders the values of any type.
  private static let stored = FunctionSignature(
    kind: .function, name: "stored", argumentTypes: [], isVariadic: true, resultType: .int8,
    implementation: .inline("($1 COLLATE BINARY)"))

  let rewriter: Rewriter
  let select: Select
  /// The columns that the query reads, if an index that has them all is to give the order.
  var usedColumns: [Int: Set<Int>]?
  /// See `ScanOrder`.
  var isWhole = false
  /// The conditions on a relation.
  let conditions: (Int) -> [TypedExpression]

  /// For the outermost loop. nil if it is no table, or the rows of its tablets cannot be merged by its key.
  func leading(_ id: Int, after sorted: [SortKey]) -> [SortKey]? {
    guard let (key, tablet) = identity(id) else { return nil }
    let own = keys(id, unread: select.from.flatMap(\.relations), after: sorted)
    // `ScanOrder` omits columns that have one value, but `NarrowingPlanner` needs a whole key.
    let known = (sorted + own).map(\.expression)
    let fixed = tablet == nil ? key.parts.map { column($0.column - 1, of: id) }.filter { !known.contains($0) } : []
    let all = own + fixed.map(SortKey.init(ascending:))
    // Only the B-tree that serves a language's order has its later keys in such an order too.
    let hasLanguage = sorted.contains { $0.mergedLanguage != nil }
    return all.allSatisfy { $0.isMerged(under: hasLanguage ? all : []) } ? all : nil
  }

  /// For the rows that join one row of the earlier relations. Empty if there is at most one, or fetching cannot change their order.
  ///
  /// - Parameter unread: this relation and the later ones.
  func keys(_ id: Int, unread: some Sequence<Int>, after sorted: [SortKey]) -> [SortKey] {
    if let (_, tablet) = identity(id) {
      let keys = scan(id, unread: unread, after: sorted)?.keys ?? []
      return keys.isEmpty ? [] : keys + [tablet].compactMap(\.self).map(SortKey.init(ascending:))
    }
    guard isUnsortedSubquery(id) else { return [] }
    return rewriter.rangeTable.columns(in: select.targets, of: [id]).map(Self.storedOrder)
  }

  /// nil unless it is a table.
  func scan(_ id: Int, unread: some Sequence<Int>, after sorted: [SortKey]) -> ScanOrder? {
    let table = rewriter.paths(of: id, where: conditions(id), reading: usedColumns.map { $0[id] ?? [] })
    return ScanOrder(table, before: Set(unread), sortedBy: sorted, isWhole: isWhole, standIn: identity(id)?.key)
  }

  /// For the table behind a joined subquery. SQLite's automatic index sorts a row's partners by the columns that it does not compare.
  func keysOfPartners(in id: Int) -> [SortKey] {
    guard case .subquery(let query) = rewriter.rangeTable[id].source, case .select(let inner) = query.body else {
      return []
    }
    let compared =
      select.from.flatMap(\.conditions).first { $0.relations.contains(id) }?.conjuncts
      .filter(\.isJoin).flatMap(\.children).map(\.unwrapped) ?? []
    return inner.targets.enumerated().filter { !$1.isRowIndependent && !compared.contains(column($0, of: id)) }
      .map { Self.storedOrder($1) }
  }

  private static func storedOrder(_ value: TypedExpression) -> SortKey {
    SortKey(ascending: .call(.init(signature: stored, arguments: [value], type: .int8)))
  }

  /// Whether it passes on the rows of tables in the order in which they were fetched.
  private func isUnsortedSubquery(_ id: Int) -> Bool {
    guard case .subquery(let query) = rewriter.rangeTable[id].source, query.orderBy.isEmpty, !query.hasOneRowAtMost
    else { return false }
    return !QueryParts(of: query, rewriter.rangeTable).tables.isEmpty
  }

  /// The key by which a table's tablets store their rows, and the tablet's id if that key is unique only within a tablet.
  private func identity(_ id: Int) -> (key: IndexDefinition, tablet: TypedExpression?)? {
    guard case .table(let table) = rewriter.rangeTable[id].source else { return nil }
    if let key = rewriter.image.rowKey(of: table.id) { return (key, nil) }
    let keys = rewriter.image.leaves(of: table.id).map { rewriter.image.rowKey(of: $0.id)?.parts }
    guard Set(keys).count == 1 else { return nil }
    let parts = keys[0] ?? [.init(column: hidden(RangeTable.rowColumn, of: id) + 1)]
    let key = IndexDefinition(
      id: table.id, schemaID: table.schemaID, name: "", tableID: table.id, parts: parts, isUnique: true)
    return (key, column(hidden(RangeTable.tabletColumn, of: id), of: id))
  }

  private func hidden(_ name: String, of id: Int) -> Int {
    if let known = rewriter.rangeTable[id].columns.firstIndex(where: { $0.name == name }) { return known }
    rewriter.rangeTable.extend(id, with: [RangeTable.Column(name: name, type: .int8, isNotNull: true)])
    return rewriter.rangeTable[id].columns.count - 1
  }

  private func column(_ index: Int, of id: Int) -> TypedExpression {
    .column(relation: id, index: index, rewriter.rangeTable[id].columns[index].type)
  }
}
