import Metadata
import SQLTypes

/// `(a UNION ALL b) JOIN c ORDER BY … LIMIT …` becomes `(a JOIN c) UNION ALL (b JOIN c)`, so that `LimitBranches` applies.
struct JoinBranches {
  /// Each branch reads the joined tables again.
  private static let maximumBranches = 16

  let rewriter: Rewriter
  let root: Query

  static func apply(to root: Query, _ rewriter: Rewriter) -> Query {
    let original = rewriter.rangeTable
    let inlines = root.limit != nil && !root.commonTables.isEmpty && rewriter.rules.contains(.mergeSubqueries)
    let rule = JoinBranches(
      rewriter: rewriter, root: inlines ? CommonTableMoves(rewriter: rewriter).inlining(in: root) : root)
    let joined = rewriter.rewrite(rule.root) { query, _ in rule.apply(to: query) }
    guard rewriter.rangeTable.entries.count == original.entries.count else { return joined }
    // No join was copied, so WITH stays as it was written.
    rewriter.rangeTable = original
    return root
  }

  private func apply(to query: Query) -> Query? {
    guard query.limit != nil, query.ownRelations.count > 1, case .select(let select) = query.body,
      let key = query.orderBy.first?.expression, case .column(let id, _, _) = key, select.from.filterable.contains(id),
      case .subquery(let union) = rewriter.rangeTable[id].source, !rewriter.rangeTable[id].isLateral,
      let branches = union.plainBranches, (2...Self.maximumBranches).contains(branches.count),
      rewriter.readsPieces(union), !hasWith(union), !union.isVolatile(rewriter.rangeTable),
      isPlainJoin(query, select, union: id),
      EarlyStops(rewriter: rewriter, predicates: [:]).isIndexed(key),
      branches.allSatisfy({ $0.columns.map(\.type) == union.columns.map(\.type) })
    else { return nil }
    let columns = rewriter.rangeTable.columns(in: select.outputs(query), of: Set(query.ownRelations))
    let join = Select(targets: columns, from: select.from, condition: select.condition)
    let joins = branches.map { copy(of: join, reading: $0, for: id) }
    let output = rewriter.rangeTable.addOutput(joins[0].columns)
    let all = joins.dropFirst().reduce(joins[0]) {
      Query(body: .setOperation(.union, isAll: true, left: $0, right: $1), columns: $0.columns, outputRelation: output)
    }
    return rewriter.reading(columns, from: all, in: query.with(Select(targets: select.targets)))
  }

  private func hasWith(_ query: Query) -> Bool {
    if case .setOperation(_, _, let left, let right) = query.body, hasWith(left) || hasWith(right) { return true }
    return !query.commonTables.isEmpty
  }

  /// Whether it only joins tables to the union, and nothing else names those tables.
  private func isPlainJoin(_ query: Query, _ select: Select, union: Int) -> Bool {
    let rangeTable = rewriter.rangeTable
    let conditions = select.from.flatMap(\.conditions) + (select.condition?.conjuncts ?? [])
    return select.distinct == .no && !select.isGrouped && !select.hasWindows && !query.hasRightOrFullJoin
      && query.ownRelations.allSatisfy { if case .table = rangeTable[$0].source { true } else { $0 == union } }
      && (conditions + query.orderBy.map(\.expression)).allSatisfy(\.isPushable)
      && (select.targets.allSatisfy(\.isPushable) || RepeatableQuery(root, rangeTable, pushed: []) != nil)
      && QueryWalker.outerRelations(of: query, rangeTable).isEmpty
      && !QueryParts(of: root, rangeTable).identifiesRows(rangeTable)
      && PredicateCollector(rangeTable: rangeTable, query: root, rules: []).shared.isDisjoint(with: query.ownRelations)
  }

  /// The join with relations of its own, and with the branch in place of the union.
  private func copy(of join: Select, reading branch: Query, for union: Int) -> Query {
    var (select, copies) = (join, [Int: Int]())
    for id in join.from.flatMap(\.relations) {
      var entry = rewriter.rangeTable[id]
      if id == union { entry.source = .subquery(branch) }
      let copy = rewriter.rangeTable.add(entry)
      copies[id] = copy
      select.from = select.from.map { $0.replacing(.relation(id), by: .relation(copy)) }
    }
    func renamed(_ value: TypedExpression) -> TypedExpression {
      guard case .column(let id, let index, let type) = value else { return value.mapChildren(renamed) }
      return .column(relation: copies[id] ?? id, index: index, type)
    }
    return Query(select).mapExpressions(renamed)
  }
}
