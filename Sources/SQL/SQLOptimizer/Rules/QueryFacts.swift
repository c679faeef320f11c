import Metadata

/// What is known about a statement's whole query. All its plans share the costly facts, which are computed on demand.
final class QueryFacts {
  let query: Query
  let rangeTable: RangeTable
  let paths: PathPlanner
  /// The rules that the session has not switched off. A single plan may use fewer (`Rewriter.rules`).
  let rules: Set<Rule>
  /// See `Optimizer.skippedRuleSetting`.
  let skippedRule: String?
  let isMySQL: Bool
  /// These two describe the query before any rule has changed it.
  let hasSubqueries: Bool
  let hasRightOrFullJoin: Bool

  lazy var parts = QueryParts(of: query, rangeTable)
  lazy var collector = PredicateCollector(rangeTable: rangeTable, query: query, rules: rules)

  init(
    of query: Query, _ rangeTable: RangeTable, paths: PathPlanner, rules: Set<Rule>, skippedRule: String?, isMySQL: Bool
  ) {
    (self.query, self.rangeTable, self.paths) = (query, rangeTable, paths)
    (self.rules, self.skippedRule, self.isMySQL) = (rules, skippedRule, isMySQL)
    let walker = QueryWalker(rangeTable: rangeTable)
    var (queryCount, hasJoin) = (0, false)
    walker.onQuery = { (queryCount, hasJoin) = (queryCount + 1, hasJoin || $0.hasRightOrFullJoin) }
    walker.walk(query)
    (hasSubqueries, hasRightOrFullJoin) = (queryCount > 1, hasJoin)
  }

  /// For the same query after the stage `everyPlan`.
  init(of query: Query, _ rangeTable: RangeTable, rewrittenFrom written: QueryFacts) {
    (self.query, self.rangeTable, paths) = (query, rangeTable, written.paths)
    (rules, skippedRule, isMySQL) = (written.rules, written.skippedRule, written.isMySQL)
    (hasSubqueries, hasRightOrFullJoin) = (written.hasSubqueries, written.hasRightOrFullJoin)
  }

  /// Whether the query locks or changes rows.
  var identifiesRows: Bool { parts.identifiesRows(rangeTable) }

  /// Whether the query has no effects, and no volatile value decides which rows it returns.
  var isRepeatable: Bool {
    guard !parts.mustStayLocal else { return false }
    return !parts.isVolatile || RepeatableQuery(query, rangeTable, pushed: [])?.replayedSites.isEmpty == true
  }

  /// Whether `CompleteOrder` sorts the rows of pieces in the order of a scan.
  var keepsScanOrder: Bool { isMySQL && readsTable(where: paths.image.hasPieces) }

  func readsTable(where test: (TableDefinition) -> Bool) -> Bool {
    parts.tables.contains { if case .table(let table) = rangeTable[$0].source { test(table) } else { false } }
  }

  func shards(_ rangeTable: RangeTable, _ image: Image) -> ShardQueries {
    ShardQueries(
      rangeTable: rangeTable, image: image, predicates: collector.predicates, planned: parts.tables, facts: self)
  }
}
