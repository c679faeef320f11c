import Metadata
import SQLTypes

/// Chooses how shards read the tables of one statement. The writer asks it for each SELECT, once that has its final form.
package final class PathPlanner {
  /// For tests: the number of the plan, from 1, that each SELECT takes in place of the best one.
  package static let forcedPathSetting = "kunlog.access_path"

  let forcedPath: Int
  package let planner: Planner
  let choosesPaths: Bool
  private var tables: [Int: (id: ObjectID, table: IndexedTable)] = [:]
  private var filteredTables: [Int: (id: ObjectID, table: FilteredTable)] = [:]

  package init(_ planner: Planner, rules: Set<Rule>) {
    (self.planner, choosesPaths) = (planner, rules.contains(.choosePaths))
    forcedPath = planner.session.settings[Self.forcedPathSetting].flatMap { Int($0) } ?? 0
  }

  package convenience init(_ planner: Planner) { self.init(planner, rules: planner.session.rules) }

  package var image: Image { planner.image }
  package var functions: FunctionCatalog { planner.functions }

  /// Analyses the expressions that a table's indexes store as text.
  package func expressions(of table: TableDefinition) -> TableExpressions { TableExpressions(table, planner) }

  /// nil unless the relation is a table.
  package func table(_ id: Int, _ rangeTable: RangeTable) -> IndexedTable? {
    guard case .table(let definition) = rangeTable[id].source else { return nil }
    if let known = tables[id], known.id == definition.id { return known.table }
    let table = IndexedTable(definition, id, rangeTable, planner)
    tables[id] = (definition.id, table)
    return table
  }

  /// nil unless the relation is a table. It keeps the last answer for each table, because most callers ask the same.
  package func filtered(_ id: Int, by conjuncts: [TypedExpression], _ rangeTable: RangeTable) -> FilteredTable? {
    guard case .table(let definition) = rangeTable[id].source else { return nil }
    let known = filteredTables[id].flatMap { $0.id == definition.id ? $0.table : nil }
    if let known, known.conjuncts == conjuncts { return known }
    let table = FilteredTable(
      known?.estimates ?? TableEstimates(definition, id, image), where: conjuncts,
      ConditionAnalysis(relation: id, rangeTable: rangeTable), self)
    // Rules may change a subquery's entries of the range table.
    if !conjuncts.contains(where: \.hasSubquery) { filteredTables[id] = (definition.id, table) }
    return table
  }

  /// nil unless the relation is a table.
  ///
  /// - Parameter used: the columns that the query reads; nil: whole rows.
  package func paths(
    of id: Int, where conditions: [TypedExpression], reading used: Set<Int>? = nil, _ rangeTable: RangeTable
  )
    -> TablePaths?
  {
    table(id, rangeTable).map { TablePaths($0, where: conditions, reading: used, rangeTable) }
  }

  /// The paths under these further conjuncts, which come before the table's own.
  package func paths(of own: FilteredTable, after conjuncts: [TypedExpression], _ rangeTable: RangeTable) -> TablePaths?
  {
    let id = own.analysis.relation
    var known = ConditionAnalysis(relation: id, rangeTable: rangeTable).conditions(of: conjuncts) + own.conditions
    for place in known.indices.suffix(own.conditions.count) { known[place].source += conjuncts.count }
    return table(id, rangeTable).map {
      TablePaths($0, where: conjuncts + own.conjuncts, reading: nil, rangeTable, known: known)
    }
  }

  /// nil unless it is a table whose index the writer can name.
  func paths(of id: Int, where conjuncts: [TypedExpression], _ writer: SQLWriter) -> TablePaths? {
    guard writer.tables[id]?.slot != nil, writer.lookups[id] == nil, let table = table(id, writer.rangeTable),
      table.isPlannable
    else { return nil }
    let known = filteredTables[id].flatMap { $0.table.conjuncts == conjuncts ? $0.table.conditions : nil }
    return TablePaths(table, where: conjuncts, reading: writer.usedColumns[id], writer.rangeTable, known: known)
  }

  /// nil if there is nothing to choose, or if the SELECT has a form for which SQLite chooses.
  func search(_ select: Select, _ goal: SearchGoal, _ writer: SQLWriter) -> Search? {
    guard choosesPaths, let join = FlatJoin(select), (1...JoinPlanner.maximumTables).contains(join.inner.count)
    else { return nil }
    if !select.isGrouped, goal.order.isEmpty, let scan = wholeScan(join, writer) { return scan }
    guard
      join.inner.contains(where: { hasSecondaryIndex($0, writer) }) || join.conjuncts.contains(where: \.hasSubquery)
        || join.inner.count > 1 && goal.wantedRows != nil && !goal.order.isEmpty || forcedPath > 0,
      !findsOneRow(join, writer)
    else { return nil }
    let tables = join.inner.compactMap { paths(of: $0, where: join.conjuncts, writer) }
    guard tables.count == join.inner.count else { return nil }
    func planner(_ goal: SearchGoal) -> JoinPlanner {
      JoinPlanner(self, writer, join, tables, isOrdered: select.isOrdered, goal: goal)
    }
    let showsOrder = writer.rangeTable.keepsScanOrder && !goal.ignoresOrder
    let sorted = goal.order.isEmpty ? goal.wantedOrder : goal.order
    if showsOrder, tables.count == 1,
      let scan = ScanOrder(tables[0], before: Set(select.from.flatMap(\.relations)), sortedBy: sorted)
    {
      return search(in: scan, join, tables[0], goal, planner)
    }
    let joins = planner(goal)
    return hinted(joins, tables) ?? (showsOrder || select.isOrdered ? joins.joinFromScan() : nil)
  }

  /// In MySQL's dialect, a plan must give the order that the table would have if it were split. It reads the index of the scan, or
  /// sorts by that. If it can do neither without the risk of a slow plan, the order may differ.
  private func search(
    in scan: ScanOrder, _ join: FlatJoin, _ table: TablePaths, _ goal: SearchGoal,
    _ planner: (SearchGoal) -> JoinPlanner
  ) -> Search? {
    let canSort = goal.takesSortKeys && !join.conjuncts.contains(where: \.isVolatile)
    var whole = goal
    if canSort { whole.order += scan.keys }
    let rivals = planner(whole)
    // Where no sort can restore the order, only a search that may be far better is worth another one.
    let hasRival = rivals.starts.contains { path in
      let isOther = path.index != scan.path.index || path.sources != scan.path.sources || !path.tests.isEmpty
      return (isOther || path.isBlocking && goal.wantedRows != nil) && (canSort || !path.testsOnlyFlags)
    }
    if hasRival || canSort && forcedPath > 0, var search = hinted(rivals, [table]) {
      search.tieBreakers = canSort ? scan.keys : []
      return search
    }
    // SQLite may find a better path by conditions that hold only for some parameters.
    guard !table.hasUnknownComparison, table.indexedConditions.allSatisfy(\.tests.isEmpty) else { return nil }
    return Search(join: join, plans: [Search.Plan(paths: [scan.path], cost: 0)])
  }

  /// Reads all rows of a table by its key. Replicas may store large rows in different orders, and a client's scan can only go on after a
  /// failover if the order is the same.
  private func wholeScan(_ join: FlatJoin, _ writer: SQLWriter) -> Search? {
    guard join.inner.count == 1, join.conjuncts.isEmpty, join.padded.isEmpty, forcedPath == 0, !writer.isInSource,
      !writer.rangeTable.keepsScanOrder, case let id = join.inner[0],
      case .table(let table) = writer.rangeTable[id].source, writer.usedColumns[id]?.count == table.columns.count,
      let found = paths(of: id, where: [], writer)
    else { return nil }
    return Search(join: join, plans: [Search.Plan(paths: [AccessPath(found.table)], cost: 0)])
  }

  /// SQLite knows nothing of hints, so it gets no choice if there are any.
  private func hinted(_ planner: JoinPlanner, _ tables: [TablePaths]) -> Search? {
    planner.search() ?? (tables.contains { $0.table.hints != nil } ? planner.scan() : nil)
  }

  private func hasSecondaryIndex(_ id: Int, _ writer: SQLWriter) -> Bool {
    guard case .table(let table) = writer.rangeTable[id].source else { return false }
    return image.indexes(of: table.id).contains { !$0.isRowKey }
  }

  /// Whether a unique key gives the only row of the only table. SQLite then has no other choice.
  private func findsOneRow(_ join: FlatJoin, _ writer: SQLWriter) -> Bool {
    join.inner.count == 1 && !join.conjuncts.contains(where: \.hasSubquery)
      && writer.rangeTable[join.inner[0]].hints == nil
      && filtered(join.inner[0], by: join.conjuncts, writer.rangeTable)?.findsOneRow == true
  }

  /// The index for the right side of a left join; nil if SQLite has no other one to prefer.
  func lookup(of id: Int, on condition: TypedExpression, _ writer: SQLWriter) -> IndexName? {
    guard choosesPaths, condition.conjuncts.count > 1, hasSecondaryIndex(id, writer),
      let table = paths(of: id, where: condition.conjuncts, writer), !table.hasUnknownComparison,
      case let all = table.paths(before: []), all.count > 1 || table.table.hints != nil,
      let best = JoinPlanner.lookup(among: all), best.implied.isEmpty
    else { return nil }
    return best.index
  }

  /// Where SQLite chooses the index: what the conditions imply, in the forms that it can search by.
  func implied(by conjuncts: [TypedExpression], _ writer: SQLWriter) -> [(
    sql: [TypedExpression], tests: [TypedExpression]
  )] {
    var ids: Set<Int> = []
    for conjunct in conjuncts {
      // SQLite can search by these as they are.
      let isPlain =
        switch conjunct {
        case .call, .inList, .quantified:
          conjunct.cannotFail && !conjunct.children.contains { $0.type.oid == SQLType.timestamptz.oid }
        default: false
        }
      for id in conjunct.relations where writer.tables[id]?.slot != nil {
        if !isPlain || !writer.rangeTable[id].indexes.conditions.isEmpty { ids.insert(id) }
      }
    }
    return ids.sorted().compactMap { table($0, writer.rangeTable) }.flatMap { table in
      let paths = TablePaths(table, where: conjuncts, reading: nil, writer.rangeTable)
      // SQLite would prefer the index of a flag to a better one.
      let keys = paths.indexedConditions.filter {
        $0.isImplied && $0.semiJoin == nil && $0.key.type != .bool && $0.kind != .notNull
      }
      var seen = Set(conjuncts)
      let all =
        keys.map { (sql: [$0.sql], tests: $0.tests) }
        + paths.partialIndexes.map { (sql: $0.conjuncts, tests: $0.tests) }
      return all.compactMap { found -> (sql: [TypedExpression], tests: [TypedExpression])? in
        let new = found.sql.filter { found.tests.isEmpty ? seen.insert($0).inserted : !seen.contains($0) }
        if found.sql.count == 1 { seen.insert(found.sql[0]) }
        return new.isEmpty ? nil : (new, found.tests)
      }
    }
  }
}
