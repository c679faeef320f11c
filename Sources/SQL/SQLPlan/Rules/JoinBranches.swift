import Metadata
import SQLTypes

/// `(a UNION ALL b) JOIN c ORDER BY … LIMIT …` becomes `(a JOIN c) UNION ALL (b JOIN c)`, so that `LimitBranches` applies.
/// A condition that shards cannot apply, such as EXISTS, moves into the branches in the same way.
///
/// In MySQL's dialect it also applies to large unsplit tables, so that a split does not change the order of the rows.
struct JoinBranches: RewriteRule {
  static let settings: [Rule] = [.splitLimit, .lookUpRows]
  static let scope = RuleScope.root
  /// Each branch reads the joined tables again.
  private static let maximumBranches = 16

  private let rewriter: Rewriter
  private var root: Query
  private let keepsOrder: Bool

  init?(_ context: RuleContext) {
    guard context.facts.rangeTable.entries.count > 3 else { return nil }
    (rewriter, root, keepsOrder) = (context.rewriter, context.root, context.facts.isMySQL)
  }

  func apply(to root: Query) -> Query? {
    let original = rewriter.rangeTable
    let inlines = root.limit != nil && !root.commonTables.isEmpty && rewriter.rules.contains(.mergeSubqueries)
    var isChanged = false
    var query = inlines ? CommonTableMoves(rewriter: rewriter).inlining(in: root) : root
    if rewriter.rangeTable.entries.contains(where: { Self.union(in: $0, rewriter, orLarge: keepsOrder) != nil }) {
      if rewriter.rules.contains(.mergeSubqueries) {
        let shared = PredicateCollector(rangeTable: rewriter.rangeTable, query: query, rules: []).shared
        query = rewriter.rewrite(query) { query, _ in
          MergeSubqueries(rewriter: rewriter, shared: shared).merging(into: query)
        }
      }
      var rule = self
      rule.root = query
      query = rewriter.rewrite(query) { query, _ in
        let result = rule.joiningBranches(of: query) ?? rule.breakingTies(of: query)
        if result != nil { isChanged = true }
        return result
      }
    }
    if isChanged { return query }
    // The query stays as it was written.
    rewriter.rangeTable = original
    return nil
  }

  /// The entry's query, if that is a UNION ALL over a split table, or optionally over large ones.
  private static func union(in entry: RangeTable.Entry, _ rewriter: Rewriter, orLarge: Bool) -> Query? {
    guard case .subquery(let union) = entry.source, !entry.isLateral, let branches = union.plainBranches,
      (2...maximumBranches).contains(branches.count),
      rewriter.readsPieces(union) || orLarge && readsOnlyLargeTables(union, rewriter),
      branches.allSatisfy({ $0.columns.map(\.type) == union.columns.map(\.type) })
    else { return nil }
    return union
  }

  /// On one shard, it is cheaper to store a small union and begin the join with it.
  private static func readsOnlyLargeTables(_ union: Query, _ rewriter: Rewriter) -> Bool {
    let tables = QueryParts(of: union, rewriter.rangeTable).tables
    return tables.compactMap { TableEstimates($0, rewriter.rangeTable, rewriter.image)?.rows }.min() ?? 0
      > Double(FetchSchedule.fewRows)
  }

  private func joiningBranches(of query: Query) -> Query? {
    guard query.limit != nil || showsBranches(query), case .select(let select) = query.body,
      query.ownRelations.count > 1 || select.condition?.isPushable == false,
      let id = leadingRelation(query, select), select.from.filterable.contains(id),
      let union = Self.union(in: rewriter.rangeTable[id], rewriter, orLarge: keepsOrder),
      let branches = union.plainBranches,
      !hasWith(union), !union.isVolatile(rewriter.rangeTable), isPlainJoin(query, select)
    else { return nil }
    let columns = rewriter.rangeTable.columns(in: select.outputs(query), of: Set(query.ownRelations))
    // A subquery in a union needs a column.
    let targets = columns.isEmpty ? [TypedExpression.constant(.null, .int4)] : columns
    let join = Query(Select(targets: targets, from: select.from, condition: select.condition))
    guard let joins = copies(of: join, reading: branches, for: id) else { return nil }
    let output = rewriter.rangeTable.addOutput(joins[0].columns)
    let all = joins.dropFirst().reduce(joins[0]) {
      Query(body: .setOperation(.union, isAll: true, left: $0, right: $1), columns: $0.columns, outputRelation: output)
    }
    let result = rewriter.reading(columns, from: all, in: query.with(Select(targets: select.targets)))
    if keepsOrder, query.limit != nil { _ = LimitBranches(rewriter: rewriter, shared: []).apply(to: result) }
    return result
  }

  /// Whether a MySQL client sees the order of an inner join over pieces. One shard would join one branch after another.
  private func showsBranches(_ query: Query) -> Bool {
    guard keepsOrder, query.orderBy.isEmpty, case .select(let select) = query.body else { return false }
    return select.from.filterable.count > 1 && query == root && rewriter.readsPieces(query)
  }

  /// A join that is sorted by a table needs no copies. On one shard too, it gets the order that `BreakTies` gives it over pieces.
  private func breakingTies(of query: Query) -> Query? {
    guard keepsOrder, query.limit != nil, case .select(let select) = query.body,
      let key = query.orderBy.first?.expression,
      case .column(let first, _, _) = key, EarlyStops(rewriter: rewriter, predicates: [:]).isIndexed(key),
      case let unions = query.ownRelations.filter({
        Self.union(in: rewriter.rangeTable[$0], rewriter, orLarge: true) != nil
      }),
      !unions.isEmpty, isPlainJoin(query, select),
      query.ownRelations.allSatisfy({
        unions.contains($0) || TableEstimates($0, rewriter.rangeTable, rewriter.image)?.rowKey != nil
      })
    else { return nil }
    let ties = TieKeys(rewriter: rewriter, select: select) { _ in select.joinConditions?.inner ?? [] }
    guard let leading = ties.leading(first, after: query.orderBy) else { return nil }
    var result = query
    let others = query.ownRelations.filter { $0 != first }
    result.orderBy +=
      leading + others.indices.flatMap { ties.keys(others[$0], unread: others[$0...], after: query.orderBy) }
    return result
  }

  /// The relation whose branches get the copies. If an unsorted join without WHERE begins with it, `Paging` needs none.
  private func leadingRelation(_ query: Query, _ select: Select) -> Int? {
    let key = query.orderBy.first?.expression
    guard key.map(EarlyStops(rewriter: rewriter, predicates: [:]).isIndexed) != false,
      let first = key?.relations.first ?? query.ownRelations.first
    else { return nil }
    if keepsOrder, key == nil, case .table = rewriter.rangeTable[first].source {
      return query.ownRelations.first { Self.union(in: rewriter.rangeTable[$0], rewriter, orLarge: true) != nil }
    }
    return key == nil && select.condition == nil && query.limit != nil ? nil : first
  }

  private func hasWith(_ query: Query) -> Bool {
    if case .setOperation(_, _, let left, let right) = query.body, hasWith(left) || hasWith(right) { return true }
    return !query.commonTables.isEmpty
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
      return keepsOrder ? MergeSubqueries(rewriter: rewriter, shared: []).merging(into: copy) ?? copy : copy
    }
  }
}
