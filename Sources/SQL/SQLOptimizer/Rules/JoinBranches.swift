import Metadata
import SQLTypes

/// `(a UNION ALL b) JOIN c ORDER BY … LIMIT …` becomes `(a JOIN c) UNION ALL (b JOIN c)`, so that `LimitBranches` applies.
/// A condition that shards cannot apply, such as EXISTS, moves into the branches in the same way.
struct JoinBranches: RewriteRule {
  static let settings: [Rule] = [.splitLimit, .lookUpRows]
  static let scope = RuleScope.root
  /// Each branch reads the joined tables again.
  private static let maximumBranches = 16

  private let rewriter: Rewriter
  private var root: Query

  init?(_ context: RuleContext) {
    guard context.facts.rangeTable.entries.count > 3 else { return nil }
    (rewriter, root) = (context.rewriter, context.root)
  }

  func apply(to root: Query) -> Query? {
    let original = rewriter.rangeTable
    let inlines = root.limit != nil && !root.commonTables.isEmpty && rewriter.rules.contains(.mergeSubqueries)
    var isChanged = false
    var query = inlines ? CommonTableMoves(rewriter: rewriter).inlining(in: root) : root
    if rewriter.rangeTable.entries.contains(where: { union(in: $0) != nil }) {
      if rewriter.rules.contains(.mergeSubqueries) {
        let shared = PredicateCollector(rangeTable: rewriter.rangeTable, query: query, rules: []).shared
        query = rewriter.rewrite(query) { query, _ in
          MergeSubqueries(rewriter: rewriter, shared: shared).merging(into: query)
        }
      }
      var rule = self
      rule.root = query
      query = rewriter.rewrite(query) { query, _ in
        let result = rule.joiningBranches(of: query)
        if result != nil { isChanged = true }
        return result
      }
    }
    if isChanged { return query }
    // The query stays as it was written.
    rewriter.rangeTable = original
    return nil
  }

  /// The entry's query, if that is a UNION ALL over a split table.
  private func union(in entry: RangeTable.Entry) -> Query? {
    guard case .subquery(let union) = entry.source, !entry.isLateral, let branches = union.plainBranches,
      (2...Self.maximumBranches).contains(branches.count), rewriter.readsPieces(union),
      branches.allSatisfy({ $0.columns.map(\.type) == union.columns.map(\.type) })
    else { return nil }
    return union
  }

  private func joiningBranches(of query: Query) -> Query? {
    guard query.limit != nil, case .select(let select) = query.body,
      query.ownRelations.count > 1 || select.condition?.isPushable == false,
      let id = leadingRelation(query, select), select.from.filterable.contains(id),
      let union = union(in: rewriter.rangeTable[id]), let branches = union.plainBranches,
      !union.hasWith, !union.isVolatile(rewriter.rangeTable), isPlainJoin(query, select)
    else { return nil }
    let columns = rewriter.rangeTable.columns(in: select.outputs(query), of: Set(query.ownRelations))
    // A subquery in a union needs a column.
    let targets = columns.isEmpty ? [TypedExpression.constant(.null, .int4)] : columns
    let join = Query(Select(targets: targets, from: select.from, condition: select.condition))
    guard let joins = copies(of: join, reading: branches, for: id) else { return nil }
    return rewriter.reading(columns, from: rewriter.union(of: joins), in: query.with(Select(targets: select.targets)))
  }

  /// The relation whose branches get the copies. If an unsorted join without WHERE begins with it, `Paging` needs none.
  private func leadingRelation(_ query: Query, _ select: Select) -> Int? {
    let key = query.orderBy.first?.expression
    guard key.map(EarlyStops(rewriter: rewriter, predicates: [:]).isIndexed) != false,
      let first = key?.relations.first ?? query.ownRelations.first
    else { return nil }
    return key == nil && select.condition == nil ? nil : first
  }

  /// Whether it only joins and filters, and nothing else names its tables.
  private func isPlainJoin(_ query: Query, _ select: Select) -> Bool {
    let rangeTable = rewriter.rangeTable
    return select.distinct == .no && !select.isGrouped && !select.hasWindows && !query.hasRightOrFullJoin
      && query.ownRelations.allSatisfy {
        if case .subquery(let inner) = rangeTable[$0].source {
          inner.plainBranches != nil
        } else {
          rewriter.table(behind: $0) != nil
        }
      }
      && query.orderBy.allSatisfy(\.expression.isPushable)
      && (select.targets.allSatisfy(\.isPushable) || RepeatableQuery(root, rangeTable, pushed: []) != nil)
      && QueryWalker.outerRelations(of: query, rangeTable).isEmpty
      && !QueryParts(of: root, rangeTable).identifiesRows(rangeTable)
      && PredicateCollector(rangeTable: rangeTable, query: root, rules: []).shared.isDisjoint(with: query.ownRelations)
  }

  /// One copy of the join for each branch, which takes the place of the union.
  private func copies(of join: Query, reading branches: [Query], for union: Int) -> [Query]? {
    // The branches move, so they need no copies.
    let source = rewriter.rangeTable[union].source
    rewriter.rangeTable.replace(union, .subquery(Query(Select(targets: []))))
    defer { rewriter.rangeTable.replace(union, source) }
    guard rewriter.rangeTable.canCopy(join), let place = join.ownRelations.firstIndex(of: union) else { return nil }
    return branches.map { branch in
      let copy = rewriter.rangeTable.copy(join)
      rewriter.rangeTable.replace(copy.ownRelations[place], .subquery(branch))
      return copy
    }
  }
}
