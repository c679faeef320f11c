import SQLTypes

/// Plans a query whose rows each come from one partition, so that the compute node only merges them.
struct MergePlanner {
  let shards: ShardQueries
  let query: Query
  let colocation: Colocation

  /// nil if more is to be done.
  func plan() throws(SQLError) -> MergePlan? {
    guard case .select(let given) = query.body, !given.isGrouped, !given.hasWindows, given.distinct == .no,
      query.commonTables.isEmpty, SharedValues(given, query) == nil,
      query.orderBy.allSatisfy({ $0.type.sqliteOrderCollation == $0.type.sqliteCollation })
    else { return nil }
    let limit = query.limit?.planParameter
    let offset = query.offset?.planParameter
    guard (limit == nil) == (query.limit == nil), (offset == nil) == (query.offset == nil) else { return nil }
    var query = query
    var writer = shards.writer(for: &query, tables: colocation.tables)
    guard case .select(let select) = query.body else { return nil }
    writer.notePadding(of: select)
    // The merge has its order, to which no plan may add keys.
    var search = query.orderBy.contains(where: PartitionOrder.isKey) ? nil : writer.plannedSearch(select, of: query)
    if writer.rangeTable.keepsScanOrder, search?.tieBreakers.isEmpty == false { search = nil }
    var targets: [SQLText] = []
    for (index, target) in select.targets.enumerated() {
      targets.append("\(try writer.expression(target)) AS c\(index + 1)")
    }
    if targets.isEmpty { targets = ["1 AS c1"] }
    var order: [MergeKey] = []
    var items: [SQLText] = []
    for key in query.orderBy where !key.expression.isRowIndependent {
      let type = key.expression.type
      var column = select.targets.firstIndex(of: key.expression)
      if column == nil || type.groupingFunction != nil {
        column = targets.count
        let text = try writer.expression(key.expression)
        targets.append("\(type.groupingFunction.map { "\(trusted: $0)(\(text))" } ?? text) AS c\(targets.count + 1)")
      }
      let place = column ?? 0
      order.append(MergeKey(key, column: place))
      if PartitionOrder.isKey(key) { continue }
      let isKeyed = type.groupingFunction != nil
      items.append(isKeyed ? sortText(key, place + 1) : writer.sortItem(key, "\(place + 1)"))
    }
    var text: SQLText = "SELECT \(targets.joined(separator: ", "))" + (try writer.clauses(select, search))
    if !items.isEmpty { text += " ORDER BY " + items.joined(separator: ", ") }
    if let limit { text += " LIMIT " + rowLimit(limit, offset, &writer) }
    return MergePlan(
      placement: shards.placement(colocation), template: writer.template(text, columnCount: targets.count),
      order: order, limit: limit,
      offset: offset, visibleColumns: select.targets.count)
  }

  /// A sort key, by position, that is already converted to SQLite's order.
  private func sortText(_ key: SortKey, _ position: Int) -> SQLText {
    "\(position)\(key.isDescending ? " DESC" : "")\(key.nullsFirst ? " NULLS FIRST" : " NULLS LAST")"
  }

  /// The number of rows to read from each tablet: limit + offset.
  private func rowLimit(_ limit: PlanParameter, _ offset: PlanParameter?, _ writer: inout SQLWriter) -> SQLText {
    if case .constant(.integer(let count)) = limit {
      if offset == nil { return writer.parameter(limit) }
      if case .constant(.integer(let skipped))? = offset {
        return writer.parameter(
          .constant(.integer(count.addingReportingOverflow(skipped).overflow ? .max : count + skipped)))
      }
    }
    let half: SQLText = "4611686018427387903"
    let count = writer.parameter(limit)
    let skipped = offset.map { writer.parameter($0) }
    var text: SQLText = "(CASE WHEN \(count) < 0 THEN pg_raise('2201W', 'LIMIT must not be negative')"
    if let skipped { text += " WHEN \(skipped) < 0 THEN pg_raise('2201X', 'OFFSET must not be negative')" }
    let sum: SQLText = skipped.map { "min(\(count), \(half)) + min(coalesce(\($0), 0), \(half))" } ?? count
    return text + " ELSE coalesce(\(sum), -1) END)"
  }
}
