import Metadata
import SQLTypes

/// Applies a rule to a query and to all queries in it. Subqueries in FROM are changed in its copy of the range table.
final class Rewriter {
  var rangeTable: RangeTable
  let image: Image
  let rules: Set<Rule>
  let pathPlanner: PathPlanner
  /// Whether `PushSubqueries` or `SplitLimit` has made an island. The planner then adds a plan without them.
  var hasPushedQuery = false
  /// Whether `SplitAggregates` has moved an expression that can fail before a join or a condition, which may be its guard.
  var hasUnguardedIsland = false

  init(rangeTable: RangeTable, image: Image, rules: Set<Rule>, paths: PathPlanner) {
    (self.rangeTable, self.image, self.rules, pathPlanner) = (rangeTable, image, rules, paths)
  }

  /// nil unless the relation is a table.
  ///
  /// - Parameter used: the columns that the query reads; nil: whole rows.
  func paths(of id: Int, where conditions: [TypedExpression] = [], reading used: Set<Int>? = nil) -> TablePaths? {
    pathPlanner.paths(of: id, where: conditions.flatMap(\.conjuncts), reading: used, rangeTable)
  }

  /// Outer queries come first. Islands stay as they are. Equal queries stay equal, so that GROUP BY still finds its columns.
  ///
  /// - Parameter rule: returns nil if it does not apply.
  func rewrite(_ root: Query, by rule: (Query, _ isRoot: Bool) -> Query?) -> Query {
    var (known, visited) = ([Query: Query](), Set<Int>())
    func nested(_ query: Query) -> Query {
      if let result = known[query] { return result }
      let result = below(rule(query, false) ?? query)
      known[query] = result
      return result
    }
    // Looking up each level of a long union would hash its branches again and again.
    func part(_ query: Query) -> Query {
      if case .setOperation = query.body { below(rule(query, false) ?? query) } else { nested(query) }
    }
    func below(_ query: Query) -> Query {
      for id in query.ownRelations where !rangeTable[id].isIsland && visited.insert(id).inserted {
        if case .subquery(let inner) = rangeTable[id].source { rangeTable.replace(id, .subquery(nested(inner))) }
        if case .lookup(let number, let columns, let values) = rangeTable[id].source {
          let arguments = values.map { $0.mapQueries(nested) }
          rangeTable.replace(id, .lookup(number, columns: columns, arguments: arguments))
        }
      }
      var hasSubquery = false
      query.forEachOwnExpression { hasSubquery = hasSubquery || $0.hasSubquery }
      guard hasSubquery else { return query.mapParts(part) }
      return query.mapParts(part).mapExpressions { $0.hasSubquery ? $0.mapQueries(nested) : $0 }
    }
    return below(rule(root, true) ?? root)
  }

  /// Whether the query has the columns by which rows are locked or changed. An island would hide them.
  func identifiesRows(_ query: Query) -> Bool { QueryParts(of: query, rangeTable).identifiesRows(rangeTable) }

  /// Whether the query reads a split table.
  func readsPieces(_ query: Query) -> Bool {
    QueryParts(of: query, rangeTable).tables.contains {
      if case .table(let table) = rangeTable[$0].source { image.hasPieces(table) } else { false }
    }
  }

  /// The table itself, or the only one of a subquery that just filters it and selects columns.
  func table(behind id: Int) -> Int? {
    switch rangeTable[id].source {
    case .table: id
    case .subquery(let query): onlyTable(of: query)
    default: nil
    }
  }

  /// The table of a query that just filters it and selects columns.
  func onlyTable(of query: Query) -> Int? {
    guard case .select(let select) = query.body, query.ownRelations.count == 1, case let id = query.ownRelations[0],
      case .table = rangeTable[id].source, query.plainBranches != nil, query.orderBy.isEmpty,
      select.targets.allSatisfy({
        if case .column(id, _, _) = $0 { true } else { $0.planParameter == .constant(.null) }
      })
    else { return nil }
    return id
  }

  func columns(of node: FromNode, among used: [Int: Set<Int>]) -> [TypedExpression] {
    node.relations.flatMap { id in
      (used[id] ?? []).sorted().map { TypedExpression.column(relation: id, index: $0, rangeTable[id].columns[$0].type) }
    }
  }

  /// Makes a SELECT read a part of its FROM through a subquery, which returns these columns of that part.
  func replace(_ node: FromNode, in query: Query, bySubquery id: Int, returning columns: [TypedExpression]) -> Query {
    guard case .select(var select) = query.body else { return query }
    select.from = select.from.map { $0.replacing(node, by: .relation(id)) }
    // The subquery itself must go on naming the tables.
    let source = rangeTable[id].source
    rangeTable.replace(id, .single([]))
    defer { rangeTable.replace(id, source) }
    return rangeTable.replace(in: query.with(select)) { part in
      guard case .column(let relation, let index, let type) = part else { return nil }
      return columns.firstIndex { if case .column(relation, index, _) = $0 { true } else { false } }
        .map { .column(relation: id, index: $0, type) }
    }
  }

  /// Groups, windows, variables and functions get their rows from a sorted subquery.
  func overSortedRows(_ query: Query, _ select: Select, by keys: [SortKey], limit: TypedExpression? = nil) -> Query {
    let conjuncts = select.condition?.conjuncts ?? []
    var outer = select
    (outer.from, outer.rowOrder, outer.condition) = ([], [], .all(conjuncts.filter(\.isVolatile)))
    let columns = rangeTable.columns(in: query.with(outer).ownExpressions, of: Set(query.ownRelations))
    guard !columns.isEmpty else { return query }
    var rows = Query(Select(targets: columns, from: select.from, condition: .all(conjuncts.filter { !$0.isVolatile })))
    (rows.orderBy, rows.limit) = (keys, limit)
    return reading(columns, from: limit == nil ? rows.fenced : rows, in: query.with(outer))
  }

  /// Gives a SELECT without FROM a subquery that returns the columns which it names.
  func reading(_ columns: [TypedExpression], from rows: Query, in query: Query) -> Query {
    let id = rangeTable.add(rows, name: "")
    let result = rangeTable.replace(in: query) { part in
      columns.firstIndex(of: part).map { .column(relation: id, index: $0, part.type) }
    }
    guard case .select(var replaced) = result.body else { return query }
    replaced.from = [.relation(id)]
    return result.with(replaced)
  }

  /// The UNION ALL of queries with the same columns.
  func union(of branches: [Query]) -> Query {
    let output = rangeTable.addOutput(branches[0].columns)
    return branches.dropFirst().reduce(branches[0]) {
      Query(body: .setOperation(.union, isAll: true, left: $0, right: $1), columns: $0.columns, outputRelation: output)
    }
  }

  /// Adds a query that shards run, and returns its columns.
  func addIsland(_ query: Query) -> (node: FromNode, columns: [TypedExpression]) {
    let id = rangeTable.add(query, name: "", isIsland: true)
    return (.relation(id), query.columns.enumerated().map { .column(relation: id, index: $0, $1.type) })
  }
}
