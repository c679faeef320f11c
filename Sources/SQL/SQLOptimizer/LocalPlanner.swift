import Metadata
import SQLTypes
import TabletSQL

/// Plans a query that the compute node finishes. Its inputs are its islands, its other tables, and relations of the catalog.
struct LocalPlanner {
  private let query: Query
  private let rewriter: Rewriter
  private let shards: ShardQueries
  private let catalogLinks: [PredicateCollector.Link]
  private let links: [JoinLinks.Link]
  private let parts: QueryParts
  private var rangeTable: RangeTable { rewriter.rangeTable }

  init(_ cut: Query, _ rewriter: Rewriter, shards: ShardQueries, catalogLinks: [PredicateCollector.Link]) {
    (self.rewriter, self.catalogLinks) = (rewriter, catalogLinks)
    var hasGiven: Bool {
      QueryParts(of: cut, rewriter.rangeTable).virtuals.contains { rewriter.rangeTable[$0].givenName != nil }
    }
    if shards.planned.count > 1 || !shards.planned.isEmpty && hasGiven, rewriter.rules.contains(.fetchByKeys) {
      let filters = PredicateCollector(rangeTable: rewriter.rangeTable, query: cut, rules: []).filters
      let found = JoinLinks(rangeTable: rewriter.rangeTable, query: cut, filters: filters)
      links = found.links + found.printedLinks
    } else {
      links = []
    }
    query = rewriter.rewrite(cut) { query, _ in Self.withoutPushedConditions(query, shards) }
    parts = QueryParts(of: query, rewriter.rangeTable)
    self.shards = shards.with(rewriter.rangeTable)
  }

  /// The columns of such conditions then need not be fetched.
  private static func withoutPushedConditions(_ query: Query, _ shards: ShardQueries) -> Query? {
    guard case .select(var select) = query.body else { return nil }
    func rest(_ condition: TypedExpression, _ filtered: [FromNode]) -> TypedExpression? {
      let pushed = filtered.filterable.filter(shards.planned.contains).flatMap { shards.predicates[$0] ?? [] }
      return pushed.isEmpty ? condition : .all(condition.conjuncts.filter { !pushed.contains($0) })
    }
    select.condition = select.condition.flatMap { rest($0, select.from) }
    select.from = select.from.map { $0.mapConditions(rest) }
    return query.with(select)
  }

  /// - Parameter isRepeatable: the query may run again, with more rows.
  /// - Parameter replayedSites: see `RepeatableQuery`.
  /// - Parameter hasSteps: whether EXPLAIN can show its `LocalSteps`.
  func plan(isRepeatable: Bool, replayedSites: [ObjectIdentifier: Int], hasSteps: Bool) throws(SQLError) -> LocalPlan {
    let fetched = parts.tables + parts.islands
    var inputs: [LocalInput] = []
    var narrowing = NarrowingPlanner(shards: shards, query: query, links: links)
    let fetchesPrefix = isRepeatable && rewriter.rules.contains(.fetchFirstRows)
    let prefix = fetchesPrefix ? narrowing.prefixTable() : nil
    for id in fetched {
      let name = "i\(inputs.count)"
      let (input, narrowed) =
        try rangeTable[id].isIsland
        ? island(id, name) : table(id, name, prefixOrder: prefix?.id == id ? prefix?.order : nil)
      inputs.append(input)
      inputs[inputs.count - 1].estimate = QueryEstimates(shards: shards).estimate(
        relation: id, columns: narrowed.columns)
      inputs[inputs.count - 1].searchesRanges = !parts.isVolatile && !parts.mustStayLocal
      narrowing.inputs.append(narrowed)
    }
    let keys = CatalogKeys(rangeTable, parts.virtuals, shards.predicates, catalogLinks)
    narrowing.virtuals = keys.order.map { NarrowingPlanner.Input(relation: $0, columns: usedColumns($0), tables: []) }
    let narrowings = try narrowing.plan(fetchesPrefix: fetchesPrefix)
    for place in inputs.indices { inputs[place].narrowing = narrowings[place] }
    let order = fetched + keys.order
    for id in keys.order {
      guard case .virtual(let relation) = rangeTable[id].source else { continue }
      let (name, shown) = ("i\(inputs.count)", usedColumns(id))
      var key = keys.keys[id]
      if case .input(let source, let column)? = key?.source, let place = order.firstIndex(of: source),
        let index = usedColumns(source).firstIndex(of: column)
      {
        key?.source = .input(place, column: index)
      }
      inputs.append(
        LocalInput(
          table: name, createSQL: createTable(name, id, shown), columnCount: shown.count,
          source: .virtual(relation, columns: shown, key: key)))
    }
    let tables = Dictionary(uniqueKeysWithValues: zip(order, inputs.map { SQLWriter.TableName.local($0.table) }))
    var written = sortingRows()
    var writer = shards.with(rangeTable).writer(
      for: &written, at: .compute, tables: tables, usedColumns: parts.usedColumns)
    writer.replayedSites = replayedSites
    if parts.isVolatile { writer.unrepeatableCalls = UnrepeatableCalls(shards.paths.planner.callGraph) }
    let text = try writer.query(written)
    var plan = LocalPlan(inputs: inputs, sql: text.plain, parameters: writer.parameters(of: text))
    if hasSteps { plan.steps = LocalSteps(query, QueryEstimates(shards: shards)) }
    return plan
  }

  /// Writes out each `rowOrder`. This comes last, because the subquery hides the join from `Paging` and `NarrowingPlanner`.
  private func sortingRows() -> Query {
    guard parts.hasRowOrder else { return query }
    return rewriter.rewrite(query) { query, _ in
      guard case .select(let select) = query.body, !select.rowOrder.isEmpty else { return nil }
      return rewriter.overSortedRows(query, select, by: select.rowOrder)
    }
  }

  /// If no column of a relation is used, its rows still count.
  private func usedColumns(_ id: Int) -> [Int] {
    parts.usedColumns[id]?.sorted() ?? Array(rangeTable[id].columns.indices.prefix(1))
  }

  private func createTable(_ name: String, _ id: Int, _ columns: [Int]) -> String {
    let list = columns.map { index in
      let column = rangeTable[id].columns[index]
      let collation = column.type.sqliteCollation.map { " COLLATE \($0)" } ?? ""
      let name = rangeTable[id].isIsland ? "c\(index + 1)" : TabletSchema.quoted(column.name)
      let type = column.type.sqliteColumnType
      return "\(name) \(type == "REAL" ? TabletSchema.exactFloatType : type)\(collation)"
    }
    return "CREATE TABLE \(name) (\(list.joined(separator: ", ")))"
  }

  /// - Parameter prefixOrder: set if its first rows in this order may be enough.
  private func table(_ id: Int, _ name: String, prefixOrder: [SortKey]?) throws(SQLError) -> (
    LocalInput, NarrowingPlanner.Input
  ) {
    let (columns, conditions) = (usedColumns(id), shards.predicates[id] ?? [])
    var empty = Query(Select(targets: []))
    var writer = shards.writer(for: &empty, tables: [id])
    var targets: [SQLText] = []
    for index in columns { targets.append(try writer.column(id, index)) }
    let head: SQLText = "SELECT \(targets.joined(separator: ", ")) FROM "
    var text = head + writer.tablet(id, nil)
    if !conditions.isEmpty { text += " WHERE " + (try writer.filter(all: conditions)) }
    text += SQLText(slot: .keys(hasCondition: !conditions.isEmpty))
    // Without keys, its access paths are known.
    let select = Select(targets: [], from: [.relation(id)], condition: .all(conditions))
    writer.usedColumns[id] = Set(columns)
    func planned(_ goal: SearchGoal) throws(SQLError) -> SQLText? {
      guard rewriter.rules.contains(.choosePaths), !conditions.isEmpty, let search = writer.plannedSearch(select, goal)
      else { return nil }
      let order = goal.order + search.tieBreakers
      return try head + writer.rows(search) + (order.isEmpty ? "" : " ORDER BY " + writer.sortList(order))
    }
    let whole = try planned(SearchGoal())
    let first = try prefixOrder.flatMap { order throws(SQLError) in
      try planned(SearchGoal(order: order, wantedRows: query.limitPlusOffset ?? query.limit, takesSortKeys: true))
    }
    var template = writer.template(text + (whole ?? "") + (first ?? ""), columnCount: columns.count)
    (template.parts, template.partsWithKeys, template.partsOfPrefix) = ((whole ?? text).parts, text.parts, first?.parts)
    let placement = shards.placement(Colocation(tables: [id], drivers: [id]))
    var input = LocalInput(
      table: name, createSQL: createTable(name, id, columns), columnCount: columns.count,
      source: .tablets(placement, template))
    if case let entry = rangeTable[id], !entry.scanOrder.isEmpty,
      let number = ["rowid", "_rowid_", "oid"].first(where: { !entry.columns.map { $0.name.lowercased() }.contains($0) }
      )
    {
      input.orderSQL = try orderSQL(entry.scanOrder, id, name, number)
    }
    return (input, NarrowingPlanner.Input(relation: id, columns: columns, tables: [id]))
  }

  /// - Parameter number: the name of the row's number.
  private func orderSQL(_ keys: [SortKey], _ id: Int, _ name: String, _ number: String) throws(SQLError) -> String {
    var local = SQLWriter(rangeTable: rangeTable, place: .compute, tables: [id: .local(name)])
    return "SELECT \(number) FROM \(name) AS r\(id) ORDER BY " + (try local.sortList(keys).plain)
  }

  private func island(_ id: Int, _ name: String) throws(SQLError) -> (LocalInput, NarrowingPlanner.Input) {
    guard case .subquery(let island) = rangeTable[id].source, case .select(var select) = island.body,
      let colocation = rewriter.colocation(of: island)
    else { throw SQLError(.internalError, "an island cannot run on shards") }
    let tables = colocation.tables.filter(select.from.filterable.contains)
    let conjuncts = select.condition?.conjuncts ?? []
    let pushed = tables.flatMap { shards.predicates[$0] ?? [] }.filter { !conjuncts.contains($0) }
    select.condition = .all(conjuncts + pushed)
    // Keys may make another table the best start.
    let getsKeys = links.contains {
      tables.contains($0.column.relation) && !(colocation.tables + [id]).contains($0.source.relation)
    }
    var written = getsKeys ? island.with(select) : shards.ordered(island.with(select))
    var writer = shards.writer(for: &written, tables: colocation.tables, getsKeys: getsKeys)
    if getsKeys { writer.narrowedRelation = tables.first }
    let text = try writer.query(written)
    let columns = Array(island.columns.indices)
    var input = LocalInput(
      table: name, createSQL: createTable(name, id, columns), columnCount: columns.count,
      source: .tablets(shards.placement(colocation), writer.template(text, columnCount: columns.count)))
    let order = island.orderBy.compactMap { key in
      select.targets.firstIndex(of: key.expression).map { key.by(.column(relation: id, index: $0, key.type)) }
    }
    if getsKeys, colocation.drivers.isEmpty, !order.isEmpty { input.orderSQL = try orderSQL(order, id, name, "rowid") }
    return (input, NarrowingPlanner.Input(relation: id, columns: columns, tables: tables))
  }
}
