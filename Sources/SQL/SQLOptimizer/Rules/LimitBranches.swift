import SQLTypes

/// The first rows of a UNION ALL are among the first rows of its branches. `SplitLimit` then passes their LIMIT to the partitions.
struct LimitBranches {
  /// NULL, which is no limit, if a count is negative or the sum could overflow.
  private static let sum = FunctionSignature(
    kind: .function, name: "row_count", argumentTypes: [.int8, .int8], resultType: .int8,
    implementation: .inline("(CASE WHEN min($1, $2) >= 0 AND max($1, $2) < (1 << 62) THEN $1 + $2 END)"))

  let rewriter: Rewriter
  /// See `MergeSubqueries`.
  let shared: Set<Int>

  func apply(to query: Query) -> Query? {
    guard let count = query.limitPlusOffset ?? computedCount(query), query.orderBy.allSatisfy(\.expression.isPushable)
    else {
      return nil
    }
    guard case .select(let select) = query.body else {
      return limiting(query, as: query.outputRelation, where: [], by: query.orderBy, to: count)
    }
    let conjuncts = select.condition?.conjuncts ?? []
    guard select.distinct == .no, !select.isGrouped, !select.hasWindows, query.ownRelations.count == 1,
      case let id = query.ownRelations[0], !shared.contains(id), conjuncts.allSatisfy(\.isPushable),
      case .subquery(let union) = rewriter.rangeTable[id].source, union.plainBranches != nil, union.orderBy.isEmpty
    else { return nil }
    rewriter.rangeTable.replace(id, .subquery(limiting(union, as: id, where: conjuncts, by: query.orderBy, to: count)))
    return nil
  }

  /// Whether the branches of a sorted union get a count that is only known when the query runs. An unsorted union stops by itself.
  func passesComputedCount(_ query: Query) -> Bool {
    guard query.limit != nil, !query.orderBy.isEmpty, query.limitPlusOffset == nil else { return false }
    var union = query
    if query.ownRelations.count == 1, case .subquery(let source) = rewriter.rangeTable[query.ownRelations[0]].source {
      union = source
    }
    guard case .setOperation(.union, isAll: true, _, _) = union.body else { return false }
    let counts = Query(Select(targets: [query.limit, query.offset].compactMap(\.self)))
    return !QueryParts(of: counts, rewriter.rangeTable).mustStayLocal && rewriter.readsPieces(union)
      && shared.isDisjoint(with: query.ownRelations)
      && QueryWalker.outerRelations(of: query, rewriter.rangeTable).isEmpty
  }

  private func computedCount(_ query: Query) -> TypedExpression? {
    guard let limit = query.limit, passesComputedCount(query),
      [limit, query.offset].allSatisfy({ $0?.isVolatile(rewriter.rangeTable) != true })
    else { return nil }
    guard let offset = query.offset else { return limit }
    let skipped = TypedExpression.coalesce([offset, .constant(.integer(0), .int8)], .int8)
    return .call(.init(signature: Self.sum, arguments: [limit, skipped], type: .int8))
  }

  private func hasEffects(_ query: Query) -> Bool {
    let parts = QueryParts(of: query, rewriter.rangeTable)
    return parts.isVolatile && parts.mustStayLocal
  }

  /// - Parameter id: the relation by which the conditions and keys name the union's columns.
  private func limiting(
    _ union: Query, as id: Int, where conjuncts: [TypedExpression], by keys: [SortKey], to count: TypedExpression
  ) -> Query {
    guard case .setOperation(.union, isAll: true, let left, let right) = union.body else { return union }
    let columns = rewriter.rangeTable.columns(in: conjuncts + keys.map(\.expression), of: [id])
    func limited(_ branch: Query) -> Query {
      guard branch.plainBranches != nil, branch.orderBy.isEmpty, !hasEffects(branch) else {
        return branch
      }
      guard case .select(var select) = branch.body else {
        return limiting(branch, as: id, where: conjuncts, by: keys, to: count)
      }
      for case .column(_, let index, let type) in columns {
        guard index < select.targets.count, select.targets[index].isPushable, select.targets[index].type == type else {
          return branch
        }
      }
      select.condition = .all(
        (select.condition?.conjuncts ?? []) + conjuncts.map { $0.substituting(id, select.targets) })
      var first = branch.with(select)
      (first.orderBy, first.limit) = (keys.map { $0.by($0.expression.substituting(id, select.targets)) }, count)
      // `Paging` shortens a sorted join across shards, and a branch with a computed count or a subquery.
      let isPaged =
        !keys.isEmpty && (branch.ownRelations.count > 1 || count.planParameter == nil || rewriter.readsPieces(branch))
        && shared.isDisjoint(with: branch.ownRelations)
      return isPaged || rewriter.colocation(of: first) != nil ? first : branch
    }
    var result = union
    result.body = .setOperation(.union, isAll: true, left: limited(left), right: limited(right))
    return result
  }
}

extension LimitBranches: RewriteRule {
  static let settings: [Rule] = [.splitLimit]

  init?(_ context: RuleContext) {
    guard context.facts.parts.tables.count > 1, !context.facts.identifiesRows else { return nil }
    self.init(rewriter: context.rewriter, shared: context.facts.collector.shared)
  }
}
