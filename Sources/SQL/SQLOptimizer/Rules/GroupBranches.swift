import SQLTypes

/// Each branch of a UNION ALL aggregates its own rows, and the query combines the results. Shards can then group, and
/// `ProbeExtremes` applies.
struct GroupBranches: RewriteRule {
  static let settings: [Rule] = [.splitAggregates]
  /// The aggregates whose results can be combined.
  private static let names: Set = ["count", "sum", "min", "max", "bool_and", "bool_or"]

  private let context: RuleContext
  private var rewriter: Rewriter { context.rewriter }

  init?(_ context: RuleContext) {
    guard context.facts.parts.tables.count > 1, !context.facts.parts.subqueries.isEmpty else { return nil }
    self.context = context
  }

  func apply(to query: Query) -> Query? {
    guard case .select(var select) = query.body, select.isGrouped, select.rowOrder.isEmpty, select.from.count == 1,
      case .relation(let id) = select.from[0], case .subquery(let union) = rewriter.rangeTable[id].source,
      let branches = union.plainBranches, branches.count > 1, !union.hasWith,
      case let calls = select.outputs(query).flatMap(\.aggregates).withoutRepeats, calls.allSatisfy(Self.isCombinable),
      // One shard would only group twice.
      context.stage != .oneShard || select.groupBy.isEmpty && calls.allSatisfy({ $0.extremeOrder != nil }),
      select.groupBy.allSatisfy(\.type.isEqualOnlyToItself), !query.isVolatile(rewriter.rangeTable),
      QueryWalker.outerRelations(of: query, rewriter.rangeTable).isEmpty,
      context.facts.collector.shared.isDisjoint(with: [id] + branches.flatMap(\.ownRelations)),
      case let values = select.groupBy + calls.map({ .aggregate($0) }), !values.isEmpty,
      case let groups = branches.compactMap({ grouped($0, as: id, by: select, returning: values) }),
      groups.count == branches.count
    else { return nil }
    let source = rewriter.rangeTable.add(rewriter.union(of: groups), name: "")
    var combined: [TypedExpression: TypedExpression] = [:]
    for (index, value) in values.enumerated() {
      let column = TypedExpression.column(relation: source, index: index, value.type)
      combined[value] = if case .aggregate(let call) = value { .aggregate(call.combining(column)) } else { column }
    }
    (select.from, select.condition) = ([.relation(source)], nil)
    let result = query.with(select).mapExpressions { $0.replacing(combined) }
    // A subquery may name the union's columns, and MySQL's dialect allows them outside of aggregates.
    return rewriter.rangeTable.columns(in: result.ownExpressions, of: [id]).isEmpty ? result : nil
  }

  private static func isCombinable(_ call: TypedExpression.AggregateCall) -> Bool {
    names.contains(call.signature.name) && call.signature.parts != nil && !call.isDistinct && !call.type.isFoldedText
  }

  /// The branch with the outer query's condition and groups; nil if shards could not compute them.
  private func grouped(_ branch: Query, as id: Int, by outer: Select, returning values: [TypedExpression]) -> Query? {
    guard case .select(var select) = branch.body, !select.from.isEmpty,
      branch.columns.map(\.type) == rewriter.rangeTable[id].columns.map(\.type)
    else { return nil }
    let own = { [targets = select.targets] (value: TypedExpression) in value.substituting(id, targets) }
    let (conjuncts, keys) = ((outer.condition?.conjuncts ?? []).map(own), outer.groupBy.map(own))
    select.targets = values.map(own)
    guard (conjuncts + keys + select.targets.dropFirst(keys.count).flatMap(\.children)).allSatisfy(\.isPushable) else {
      return nil
    }
    select.condition = .all((select.condition?.conjuncts ?? []) + conjuncts)
    (select.groupBy, select.hasAggregates) = (keys.filter { !$0.isRowIndependent }, values.count > keys.count)
    if select.groupBy.isEmpty, !keys.isEmpty {
      // With only constants for keys, as the tags of branches are, no rows give no group.
      (select.having, select.hasAggregates) = (.inline("($1 > 0)", [.aggregate(.countOfRows)]), true)
    }
    return Query(select)
  }
}
