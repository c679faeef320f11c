import Metadata
import SQLTree
import SQLTypes
import TabletSQL

/// Plans a resolved query over the tablets, in three tiers.
struct QueryPlanner {
  let rangeTable: RangeTable
  let image: Image
  let query: Query
  /// Tables in order of reference; their positions are the slots.
  private var tableIDs: [Int] = []
  private var virtualIDs: [Int] = []
  private var usedColumns: [Int: Set<Int>] = [:]
  private var mustStayLocal = false
  private let predicates: [Int: [TypedExpression]]
  private let links: [PredicateCollector.Link]
  private let filters: [PredicateCollector.Filter]
  private var isVolatile = false

  init(rangeTable: RangeTable, image: Image, query written: Query) {
    let query = written.withoutUnusedTables(rangeTable)
    self.rangeTable = rangeTable
    self.image = image
    self.query = query
    let collector = PredicateCollector(rangeTable: rangeTable, query: query)
    predicates = collector.predicates
    (links, filters) = (collector.links, collector.filters)
    var tableIDs: [Int] = []
    var virtualIDs: [Int] = []
    var used: [Int: Set<Int>] = [:]
    var (isLocal, isVolatile) = (false, false)
    var walker = QueryWalker(rangeTable: rangeTable)
    walker.onRelation = { id in
      switch rangeTable[id].source {
      case .table: if !tableIDs.contains(id) { tableIDs.append(id) }
      case .virtual: if !virtualIDs.contains(id) { virtualIDs.append(id) }
      default: break
      }
    }
    walker.onExpression = { expression in
      if expression.mustStayLocal { isLocal = true }
      if expression.isVolatile { isVolatile = true }
      expression.visit(intoQueries: false) {
        if case .column(let relation, let index, _) = $0 { used[relation, default: []].insert(index) }
      }
    }
    walker.walk(query)
    self.tableIDs = tableIDs
    self.virtualIDs = virtualIDs
    usedColumns = used
    (mustStayLocal, self.isVolatile) = (isLocal, isVolatile)
  }

  /// The index of a relation in the plan.
  func place(of relation: Int) -> Int? { tableIDs.firstIndex(of: relation) }

  func plan() throws(SQLError) -> QueryPlan {
    let relations = tableIDs.map(access)
    var pushdown: SQLTemplate?
    if !tableIDs.isEmpty, virtualIDs.isEmpty, !mustStayLocal {
      var tables: [Int: SQLWriter.TableName] = [:]
      for (slot, id) in tableIDs.enumerated() { tables[id] = .slot(slot) }
      var writer = SQLWriter(rangeTable: rangeTable, place: .storage, tables: tables)
      writer.use(lookups(isLocal: false))
      let text = try writer.query(query)
      pushdown = writer.template(text, columnCount: query.columns.count)
    }
    return QueryPlan(
      relations: relations, pushdown: pushdown, distributed: try distributed(), columnCount: query.columns.count,
      rowCounts: rowCounts)
  }

  /// Tables that the whole statement, if it runs in one piece, reads through subqueries.
  private func lookups(isLocal: Bool) -> [Int: SQLWriter.Lookup] {
    var lookups: [Int: SQLWriter.Lookup] = [:]
    let found = UnindexedLookups(rangeTable: rangeTable, image: image, query: query, isLocal: isLocal)
    for (id, expressions) in found.tables {
      let columns = (usedColumns[id] ?? []).sorted()
      // Hidden columns are written as slots, which work only on the table itself.
      if !isLocal, case .table(let table) = rangeTable[id].source,
        columns.contains(where: { $0 >= table.columns.count })
      {
        continue
      }
      lookups[id] = SQLWriter.Lookup(
        columns: columns, expressions: expressions, conditions: isLocal ? [] : predicates[id] ?? [])
    }
    return lookups
  }

  /// LIMIT and OFFSET given by parameters.
  private var rowCounts: [RowCountCheck] {
    let clauses: [(RowCountCheck.Clause, TypedExpression?)] = [(.limit, query.limit), (.offset, query.offset)]
    return clauses.compactMap { clause, expression in
      guard case .parameter(let number)? = expression?.planParameter else { return nil }
      return RowCountCheck(clause: clause, value: .parameter(number))
    }
  }

  private func access(_ id: Int) -> RelationAccess {
    guard case .table(let table) = rangeTable[id].source else { preconditionFailure("no table") }
    return RelationAccess(table: table, image: image, relation: id, conditions: predicates[id] ?? [])
  }

  private func distributed() throws(SQLError) -> DistributedPlan {
    if let merge = try merge() { return .merge(merge) }
    if let partial = try partialAggregation() { return .local(partial) }
    return .local(try local())
  }

  /// The only table, if FROM contains nothing else and there are no subqueries.
  private var onlyTable: (Int, Select)? {
    guard tableIDs.count == 1, virtualIDs.isEmpty, query.commonTables.isEmpty, case .select(let select) = query.body,
      select.from == [.relation(tableIDs[0])], !query.ownExpressions.contains(where: \.hasSubquery),
      SharedValues(select, query) == nil
    else { return nil }
    return (tableIDs[0], select)
  }

  // MARK: - Tier 2

  private func merge() throws(SQLError) -> MergePlan? {
    guard let (id, select) = onlyTable, !mustStayLocal, !select.isGrouped, !select.hasWindows, select.distinct == .no,
      query.orderBy.allSatisfy({ $0.expression.type.sqliteOrderCollation == $0.expression.type.sqliteCollation })
    else { return nil }
    let limit = query.limit?.planParameter
    let offset = query.offset?.planParameter
    guard (limit == nil) == (query.limit == nil), (offset == nil) == (query.offset == nil) else { return nil }
    var writer = SQLWriter(rangeTable: rangeTable, place: .storage, tables: [id: .slot(0)])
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
      if column == nil || type.sqliteKeyFunction != nil {
        column = targets.count
        let text = try writer.expression(key.expression)
        targets.append("\(type.sqliteKeyFunction.map { "\(trusted: $0)(\(text))" } ?? text) AS c\(targets.count + 1)")
      }
      let place = column ?? 0
      order.append(MergeKey(key, column: place))
      let isKeyed = type.sqliteKeyFunction != nil
      items.append(isKeyed ? sortText(key, place + 1) : writer.sortItem(key, "\(place + 1)"))
    }
    var text: SQLText = "SELECT \(targets.joined(separator: ", "))" + (try writer.clauses(select))
    if !items.isEmpty { text += " ORDER BY " + items.joined(separator: ", ") }
    if let limit { text += " LIMIT " + rowLimit(limit, offset, &writer) }
    return MergePlan(
      relation: 0, template: writer.template(text, columnCount: targets.count), order: order, limit: limit,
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

  // MARK: - Partial aggregates

  /// Each tablet groups its own rows; the compute node combines the groups.
  private func partialAggregation() throws(SQLError) -> LocalPlan? {
    guard let (id, written) = onlyTable else { return nil }
    var select = written
    if select.distinct == .all, !select.isGrouped, !select.hasWindows {
      guard !select.targets.contains(where: \.isVolatile) else { return nil }
      select.groupBy = select.targets.filter { !$0.isRowIndependent }
      select.distinct = .no
    }
    guard select.isGrouped else { return nil }
    if case .on = select.distinct { return nil }
    let outputs = select.targets + [select.having].compactMap { $0 } + query.orderBy.map(\.expression)
    guard let parts = GroupedParts(outputs, groupBy: select.groupBy) else { return nil }
    let atTablets = select.groupBy + parts.aggregates.map { .aggregate($0) } + [select.condition].compactMap { $0 }
    guard !atTablets.contains(where: \.mustStayLocal) else { return nil }

    var tablet = SQLWriter(rangeTable: rangeTable, place: .storage, tables: [id: .slot(0)])
    var columns: [SQLText] = []
    var replacements: [TypedExpression: SQLText] = [:]
    for item in select.groupBy + parts.bareColumns {
      columns.append("\(try tablet.expression(item)) AS c\(columns.count + 1)")
      replacements[item] = "i.c\(columns.count)"
    }
    for call in parts.aggregates {
      guard let own = call.signature.parts else { return nil }
      columns.append("\(try tablet.aggregate(call, own.partial)) AS c\(columns.count + 1)")
      replacements[.aggregate(call)] = own.combine.sql(arguments: ["i.c\(columns.count)"], types: [call.type])
    }
    if columns.isEmpty { columns = ["1 AS c1"] }
    var inner = Select(targets: [], from: select.from)
    inner.condition = select.condition
    inner.groupBy = select.groupBy
    let text: SQLText = "SELECT \(columns.joined(separator: ", "))" + (try tablet.clauses(inner))
    let input = LocalInput(
      table: "i0", createSQL: "CREATE TEMP TABLE i0 (\((1...columns.count).map { "c\($0)" }.joined(separator: ", ")))",
      columnCount: columns.count, source: .tablets(relation: 0, tablet.template(text, columnCount: columns.count)))
    return try combine(select, input, replacements)
  }

  private func combine(
    _ select: Select, _ input: LocalInput, _ replacements: [TypedExpression: SQLText]
  ) throws(SQLError) -> LocalPlan {
    var writer = SQLWriter(rangeTable: rangeTable, place: .compute, tables: [:])
    writer.replacements = replacements
    var targets: [SQLText] = []
    for (index, target) in select.targets.enumerated() {
      let text = try writer.expression(target)
      targets.append("\(select.distinct == .all ? writer.key(text, target.type) : text) AS c\(index + 1)")
    }
    var outer = Select(targets: [])
    outer.groupBy = select.groupBy
    outer.having = select.having
    var text: SQLText =
      "SELECT \(select.distinct == .all ? "DISTINCT " : "")\(targets.joined(separator: ", ")) FROM i0 AS i"
    text += try writer.clauses(outer)
    if !query.orderBy.isEmpty { text += " ORDER BY " + (try writer.sortList(query.orderBy)) }
    text += try writer.limits(query)
    return LocalPlan(inputs: [input], sql: text.plain, parameters: writer.parameters(of: text))
  }

  // MARK: - Tier 3

  private func local() throws(SQLError) -> LocalPlan {
    var inputs: [LocalInput] = []
    var tables: [Int: SQLWriter.TableName] = [:]
    for (slot, id) in tableIDs.enumerated() {
      let name = "i\(inputs.count)"
      tables[id] = .local(name)
      inputs.append(try tableInput(id, slot, name))
    }
    let narrowings = try NarrowingPlanner(
      rangeTable: rangeTable, image: image, query: query, predicates: predicates,
      links: tableIDs.count > 1 ? JoinLinks(rangeTable: rangeTable, query: query, filters: filters).links : [],
      inputs: tableIDs.map { ($0, fetchedColumns($0)) }
    ).plan(isRepeatable: !isVolatile && !mustStayLocal)
    for place in inputs.indices { inputs[place].narrowing = narrowings[place] }
    let keys = CatalogKeys(rangeTable, virtualIDs, predicates, links)
    var places: [Int: Int] = [:]
    for id in keys.order {
      guard case .virtual(let relation) = rangeTable[id].source else { continue }
      let name = "i\(inputs.count)"
      tables[id] = .local(name)
      places[id] = inputs.count
      let shown = shownColumns(id, relation)
      var key = keys.keys[id]
      if case .input(let source, let column)? = key?.source, case .virtual(let other) = rangeTable[source].source,
        let place = places[source], let index = shownColumns(source, other).firstIndex(of: column)
      {
        key?.source = .input(place, column: index)
      }
      inputs.append(
        LocalInput(
          table: name, createSQL: createTable(name, id, shown), columnCount: shown.count,
          source: .virtual(relation, columns: shown, key: key)))
    }
    var writer = SQLWriter(rangeTable: rangeTable, place: .compute, tables: tables)
    writer.use(lookups(isLocal: true))
    let text = try writer.query(query)
    return LocalPlan(inputs: inputs, sql: text.plain, parameters: writer.parameters(of: text))
  }

  private func shownColumns(_ id: Int, _ relation: VirtualRelation) -> [Int] {
    let columns = (usedColumns[id] ?? []).sorted()
    return columns.isEmpty && !relation.columns.isEmpty ? [0] : columns
  }

  private func createTable(_ name: String, _ id: Int, _ columns: [Int]) -> String {
    let list = columns.map { index in
      let column = rangeTable[id].columns[index]
      let collation = column.type.sqliteCollation.map { " COLLATE \($0)" } ?? ""
      return "\(TabletSchema.quoted(column.name)) \(column.type.sqliteColumnType)\(collation)"
    }
    return "CREATE TEMP TABLE \(name) (\(list.joined(separator: ", ")))"
  }

  /// If no column of a table is used, its rows still count.
  private func fetchedColumns(_ id: Int) -> [Int] { usedColumns[id]?.sorted() ?? [0] }

  private func tableInput(_ id: Int, _ slot: Int, _ name: String) throws(SQLError) -> LocalInput {
    let columns = fetchedColumns(id)
    var writer = SQLWriter(rangeTable: rangeTable, place: .storage, tables: [id: .slot(0)])
    var targets: [SQLText] = []
    for index in columns { targets.append(try writer.column(id, index)) }
    var text: SQLText = "SELECT \(targets.joined(separator: ", ")) FROM \(slot: .table(0)) AS r\(id)"
    let conditions = predicates[id] ?? []
    if !conditions.isEmpty { text += " WHERE " + (try writer.filter(all: conditions)) }
    return LocalInput(
      table: name, createSQL: createTable(name, id, columns), columnCount: columns.count,
      source: .tablets(relation: slot, writer.template(text, columnCount: columns.count)))
  }
}

/// The aggregates of a grouped query and the columns outside them; nil if the aggregates cannot be computed in parts.
private struct GroupedParts {
  var aggregates: [TypedExpression.AggregateCall] = []
  /// Columns determined by a grouped primary key.
  var bareColumns: [TypedExpression] = []

  init?(_ outputs: [TypedExpression], groupBy: [TypedExpression]) {
    for output in outputs { guard collect(output, groupBy) else { return nil } }
  }

  private mutating func collect(_ expression: TypedExpression, _ groupBy: [TypedExpression]) -> Bool {
    if groupBy.contains(expression) { return true }
    switch expression {
    case .aggregate(let call):
      guard call.signature.parts != nil, !call.isDistinct else { return false }
      if !aggregates.contains(call) { aggregates.append(call) }
      return true
    case .column:
      if !bareColumns.contains(expression) { bareColumns.append(expression) }
      return true
    default:
      for child in expression.children { guard collect(child, groupBy) else { return false } }
      return true
    }
  }
}

extension RelationAccess {
  /// The tablets of a table, pruned by the conditions on `relation`.
  init(table: TableDefinition, image: Image, relation: Int, conditions: [TypedExpression]) {
    let tree = PartitionTree(table.id, image: image)
    var pruning: PartitionPruning?
    if table.partitioning != nil,
      let alternatives = PruningBuilder(relation: relation, tree: tree).alternatives(conditions)
    {
      pruning = PartitionPruning(tree: tree, alternatives: alternatives)
    }
    self.init(
      tableID: table.id, name: table.name, tablets: tree.leaves, tabletNames: tree.leafNames, pruning: pruning)
  }
}
