import SQLTypes

/// A subquery over one table that is tied to the outer row by equalities becomes a left join with that table's groups (Kim, On
/// Optimizing an SQL-like Nested Query, 1982). Each group is then computed once instead of once for each outer row.
struct JoinSubqueries: RewriteRule {
  private enum Purpose {
    /// On a shard: aggregates, if outer rows ask for the same groups again and again.
    case aggregates
    /// On the compute node: EXISTS, if that spares it many rows. `SplitAggregates` does the same for aggregates.
    case existence
  }

  static let settings: [Rule] = [.joinSubqueries]
  /// These cannot fail for a group that no outer row asks for.
  private static let safeAggregates: Set = ["count", "sum", "avg", "min", "max"]

  private let context: RuleContext
  private var rewriter: Rewriter { context.rewriter }
  private var purpose: Purpose { context.stage == .oneShard ? .aggregates : .existence }
  private var shared: Set<Int> { context.facts.collector.shared }

  init?(_ context: RuleContext) {
    // A query that locks should read no more than it must.
    guard context.facts.hasSubqueries, context.facts.parts.tables.count > 1, !context.facts.identifiesRows else {
      return nil
    }
    self.context = context
  }

  func apply(to given: Query) -> Query? {
    guard case .select(let select) = given.body, !select.from.isEmpty, shared.isDisjoint(with: given.ownRelations),
      select.from.allSatisfy({ $0.isMovable(rewriter.rangeTable) })
    else { return nil }
    var subqueries: [TypedSubquery] = []
    for expression in (select.isGrouped ? [] : select.targets) + [select.condition].compactMap(\.self) {
      expression.visit(intoQueries: false) { if case .subquery(let subquery) = $0 { subqueries.append(subquery) } }
    }
    guard !subqueries.isEmpty, purpose == .aggregates || rewriter.colocation(of: given) == nil else { return nil }
    let joined = subqueries.withoutRepeats.reduce(given) { join($1, into: $0) ?? $0 }
    return joined == given ? nil : rewriter.reducingOuterJoins(of: joined)
  }

  private func join(_ subquery: TypedSubquery, into query: Query) -> Query? {
    let inner = subquery.query
    guard case .select(var outer) = query.body, case .select(let select) = inner.body, select.from.count == 1,
      case .relation(let id) = select.from[0], let table = TableEstimates(id, rewriter.rangeTable, rewriter.image),
      table.isAnalyzed, !shared.contains(id), select.groupBy.isEmpty, select.having == nil, !select.hasWindows,
      inner.commonTables.isEmpty, inner.limit == nil, inner.offset == nil,
      !inner.ownExpressions.contains(where: { $0.hasSubquery || $0.isVolatile }),
      let aggregates = aggregates(of: subquery, select, id)
    else { return nil }
    let conjuncts = select.condition?.conjuncts ?? []
    let (own, tied) = (
      conjuncts.filter { $0.relations.isSubset(of: [id]) }, conjuncts.filter { !$0.relations.isSubset(of: [id]) }
    )
    let keys = tied.compactMap { key(of: $0, id) }
    let named = Set(tied.flatMap(\.relations)).subtracting([id])
    guard !keys.isEmpty, keys.count == tied.count, table.hasFewGroups(keys),
      let place = outer.from.firstIndex(where: { named.isSubset(of: $0.relations) }),
      purpose == .existence
        // `FetchSchedule` can try whether an index finds few rows, but not whether they make few groups.
        ? query.limit == nil || rewriter.pathPlanner.filtered(id, by: own, rewriter.rangeTable)?.access != .indexed
        : repeatsGroups(query, outer, groups: keys.compactMap(table.column).map(table.distinctValues))
    else { return nil }
    var groups = Select(targets: keys.withoutRepeats, from: select.from, condition: .all(own))
    (groups.groupBy, groups.hasAggregates) = (groups.targets, !aggregates.isEmpty)
    groups.targets += aggregates.map { .aggregate($0) }
    let joined = rewriter.rangeTable.add(Query(groups), name: "")
    var columns: [TypedExpression: TypedExpression] = [:]
    for (index, target) in groups.targets.enumerated() {
      columns[target] = .column(relation: joined, index: index, target.type)
    }
    outer.from[place] = .join(
      .left, outer.from[place], .relation(joined), condition: .all(tied.map { $0.replacing(columns) }))
    for call in aggregates where call.signature.name == "count" {
      columns[.aggregate(call)] = columns[.aggregate(call)].map {
        .coalesce([$0, .constant(.integer(0), call.type)], call.type)
      }
    }
    let value: TypedExpression =
      aggregates.isEmpty ? .isNull(keys[0].replacing(columns), isNegated: true) : select.targets[0].replacing(columns)
    if !outer.isGrouped { outer.targets = outer.targets.map { $0.replacing([.subquery(subquery): value]) } }
    outer.condition = outer.condition?.replacing([.subquery(subquery): value])
    var result = query.with(outer)
    for place in result.orderBy.indices where !outer.isGrouped {
      result.orderBy[place].expression = result.orderBy[place].expression.replacing([.subquery(subquery): value])
    }
    // The table must not be named twice.
    let remains = result.ownExpressions.contains { $0.contains { $0 == .subquery(subquery) } }
    return remains ? nil : result
  }

  /// Those that the groups must have; nil if the subquery is of another kind.
  private func aggregates(of subquery: TypedSubquery, _ select: Select, _ id: Int) -> [TypedExpression.AggregateCall]? {
    guard purpose == .aggregates else { return subquery.kind == .exists && !select.isGrouped ? [] : nil }
    guard subquery.kind == .scalar, case let calls = select.targets[0].aggregates.withoutRepeats, !calls.isEmpty
    else { return nil }
    let isSafe = calls.allSatisfy { call in
      Self.safeAggregates.contains(call.signature.name) && call.filter == nil && call.orderBy.isEmpty
        && call.arguments.allSatisfy { if case .column(id, _, _) = $0.unwrapped { true } else { false } }
    }
    // MySQL's dialect allows columns outside of aggregates.
    let rest = select.targets[0].replacing(
      Dictionary(uniqueKeysWithValues: calls.map { (.aggregate($0), .constant(.null, $0.type)) }))
    return isSafe && !rest.relations.contains(id) ? calls : nil
  }

  /// The table's column that a condition compares with a value of the outer row, if groups have the same equality.
  private func key(of condition: TypedExpression, _ id: Int) -> TypedExpression? {
    guard case .call(let call) = condition, call.signature.isNativeEquality else { return nil }
    for (side, other) in zip(call.arguments, call.arguments.reversed()) where !other.relations.contains(id) {
      if case .column(id, _, let type) = side.unwrapped, type.comparesLike(side.type), type.comparesLike(other.type) {
        return side.unwrapped
      }
    }
    return nil
  }

  /// - Parameter groups: the different values of each key.
  private func repeatsGroups(_ query: Query, _ outer: Select, groups: [Double]) -> Bool {
    let isKnown = query.ownRelations.allSatisfy {
      TableEstimates($0, rewriter.rangeTable, rewriter.image)?.isAnalyzed == true
    }
    let rows = Select(
      targets: [], from: outer.from, condition: .all((outer.condition?.conjuncts ?? []).filter { !$0.hasSubquery }))
    return isKnown && (query.limit == nil || outer.isGrouped)
      && QueryEstimates(shards: context.shards).estimate(Query(rows)).rows >= 2 * groups.reduce(1, *)
  }
}
