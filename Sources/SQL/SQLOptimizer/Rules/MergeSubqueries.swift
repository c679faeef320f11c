/// A view or subquery that only joins, filters and computes columns becomes part of the query around it. The other rules then see
/// its tables, and can send that query's groups, order and LIMIT to them.
struct MergeSubqueries {
  let rewriter: Rewriter
  /// Entries that several SELECTs read, as those of grouping sets. Changing one for each would change it twice.
  let shared: Set<Int>

  func apply(to root: Query) -> Query? {
    rewriter.rewrite(CommonTableMoves(rewriter: rewriter).inlining(in: root)) { query, _ in
      merging(into: query).map(rewriter.reducingOuterJoins)
    }
  }

  func merging(into given: Query) -> Query? {
    guard shared.isDisjoint(with: given.ownRelations) else { return nil }
    var query = given
    while let merged = query.ownRelations.lazy.compactMap({ merge($0, into: query) ?? mergeLeftJoined($0, into: query) }
    ).first { query = merged }
    return query
  }

  private func merge(_ id: Int, into query: Query) -> Query? {
    let entry = rewriter.rangeTable[id]
    if case .single(let values) = entry.source { return merge(values, of: id, into: query) }
    // The padded rows of an outer join would get computed values instead of NULL.
    guard case .select(var outer) = query.body, outer.from.filterable.contains(id),
      case .subquery(let inner) = entry.source,
      !entry.isLateral, !entry.isIsland, case .select(let select) = inner.body, isPlain(inner, select),
      inner.orderBy.isEmpty || query.ownRelations.count == 1,
      inner.orderBy.isEmpty && !select.targets.contains(where: \.hasSubquery) || takesFirstRows(query, outer),
      let first = select.from.first, keepsAggregates(of: query, replacing: id, by: select.targets, inner.ownRelations)
    else { return nil }
    let joined = select.from.dropFirst().reduce(first) { .join(.inner, $0, $1, condition: nil) }
    outer.from = outer.from.flatMap { $0 == .relation(id) ? select.from : [$0.replacing(.relation(id), by: joined)] }
    outer.condition = .all([select.condition, outer.condition].flatMap { $0?.conjuncts ?? [] })
    var merged = query.with(outer)
    if merged.orderBy.isEmpty { merged.orderBy = inner.orderBy }
    return rewriter.rangeTable.replace(in: merged) { part in
      if case .column(id, let index, _) = part { select.targets[index] } else { nil }
    }
  }

  /// The right side of a LEFT JOIN, if it only filters one split table. Its condition moves into ON.
  private func mergeLeftJoined(_ id: Int, into query: Query) -> Query? {
    let entry = rewriter.rangeTable[id]
    guard case .subquery(let inner) = entry.source, !entry.isLateral, !entry.isIsland,
      case .select(var outer) = query.body,
      case .select(let select) = inner.body, let table = rewriter.table(behind: id), isPlain(inner, select),
      select.condition?.isPushable != false, rewriter.readsPieces(inner)
    else { return nil }
    func merged(_ node: FromNode) -> FromNode {
      guard case .join(let kind, let left, let right, let condition) = node else { return node }
      guard kind == .left, right == .relation(id) else {
        return .join(kind, merged(left), merged(right), condition: condition)
      }
      return .join(
        kind, left, .relation(table), condition: .all([select.condition, condition].flatMap { $0?.conjuncts ?? [] }))
    }
    outer.from = outer.from.map(merged)
    guard !outer.from.flatMap(\.relations).contains(id) else { return nil }
    return rewriter.rangeTable.replace(in: query.with(outer)) { part in
      if case .column(id, let index, _) = part { select.targets[index] } else { nil }
    }
  }

  /// `FROM documents, to_tsquery('cat') AS query`: the call takes the place of its column, so that shards can filter by it.
  private func merge(_ values: [TypedExpression], of id: Int, into query: Query) -> Query? {
    guard case .select(var outer) = query.body, query.ownRelations.count > 1, !values.isEmpty,
      !outer.from.contains(where: \.hasRightOrFullJoin),
      values.allSatisfy({ SQLWriter.isFixed($0) && !$0.mustStayLocal }),
      keepsAggregates(of: query, replacing: id, by: values, [])
    else { return nil }
    var (conditions, isFound) = ([outer.condition], false)
    func without(_ node: FromNode) -> FromNode? {
      isFound = isFound || node == .relation(id)
      guard case .join(.inner, let left, let right, let condition) = node else {
        return node == .relation(id) ? nil : node
      }
      let sides = [left, right].compactMap(without)
      guard sides.count == 1 else { return .join(.inner, sides[0], sides[1], condition: condition) }
      conditions.append(condition)
      return sides[0]
    }
    outer.from = outer.from.compactMap(without)
    guard isFound else { return nil }
    outer.condition = .all(conditions.flatMap { $0?.conjuncts ?? [] })
    return rewriter.rangeTable.replace(in: query.with(outer)) { part in
      if case .column(id, let index, _) = part { values[index] } else { nil }
    }
  }

  /// false if an aggregate would be left with columns of outer queries only. SQLite would take it for one of theirs.
  private func keepsAggregates(of query: Query, replacing id: Int, by values: [TypedExpression], _ added: [Int]) -> Bool
  {
    query.ownExpressions.flatMap(\.aggregates).allSatisfy { aggregate in
      let named = TypedExpression.aggregate(aggregate).substituting(id, values).relations
      return named.isEmpty || !named.isDisjoint(with: query.ownRelations + added)
    }
  }

  /// Whether it only filters, joins and sorts under a LIMIT. Then it also takes over an ORDER BY, and columns with subqueries.
  private func takesFirstRows(_ query: Query, _ select: Select) -> Bool {
    query.limit != nil && !select.isGrouped && select.distinct == .no && !query.hasRightOrFullJoin
      && query.ownExpressions.allSatisfy(\.isPushable)
      && query.ownRelations.allSatisfy(isTableOrSubquery)
  }

  private func isPlain(_ query: Query, _ select: Select) -> Bool {
    !select.isGrouped && !select.hasWindows && select.distinct == .no && query.commonTables.isEmpty
      && query.orderBy.allSatisfy(\.expression.isPushable)
      && query.limit == nil && query.offset == nil && !select.from.contains(where: \.hasRightOrFullJoin)
      && !select.targets.contains(where: \.mustStayLocal) && !query.isVolatile(rewriter.rangeTable)
      && query.ownRelations.allSatisfy(isTableOrSubquery)
  }

  private func isTableOrSubquery(_ id: Int) -> Bool {
    switch rewriter.rangeTable[id].source {
    case .table, .subquery: !rewriter.rangeTable[id].isLateral
    default: false
    }
  }
}

extension MergeSubqueries: RewriteRule {
  static let settings: [Rule] = [.mergeSubqueries]
  static let scope = RuleScope.root

  init?(_ context: RuleContext) {
    let facts = context.facts
    guard !facts.parts.subqueries.isEmpty || facts.parts.hasSingleRows || !facts.query.commonTables.isEmpty,
      // One shard's SQLite would merge them too, but only after their access paths are chosen.
      context.stage != .oneShard || !facts.isMySQL && !facts.identifiesRows
    else { return nil }
    self.init(rewriter: context.rewriter, shared: facts.collector.shared)
  }
}
