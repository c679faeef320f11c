/// Without ORDER BY, MariaDB returns groups in the order of GROUP BY. This writes that order out where a plan could give another.
struct SortGroups {
  let rewriter: Rewriter

  func apply(to root: Query) -> Query? {
    rewriter.rewrite(root) { query, isRoot in
      guard isRoot || query.limit != nil else { return nil }
      return rewriter.rewriteReturned(by: query) { sorted($0, isSubquery: $0 != query) }
    }
  }

  private func sorted(_ query: Query, isSubquery: Bool) -> Query? {
    guard case .select(let select) = query.body, !select.groupBy.isEmpty, select.distinct == .no, !select.hasWindows,
      !select.groupBy.contains(where: \.hasSubquery), !query.isVolatile(rewriter.rangeTable),
      query.ownRelations.contains(where: { mayReorder(select.groupBy, table: $0, isSubquery: isSubquery) })
    else { return nil }
    var result = query
    result.orderBy = select.groupBy.filter { !$0.isRowIndependent }.map(SortKey.init(ascending:))
    return result
  }

  /// SQLite groups by an index that has the keys in any order. And a subquery may run tablet by tablet (`PushSubqueries`).
  private func mayReorder(_ keys: [TypedExpression], table id: Int, isSubquery: Bool) -> Bool {
    guard case .table(let definition) = rewriter.rangeTable[id].source else { return false }
    if isSubquery, rewriter.image.isDivided(definition) { return true }
    let table = TableEstimates(definition, id, rewriter.image)
    let columns = keys.map(table.column)
    return table.indexes.contains { index in
      let parts = index.parts.filter { columns.contains($0.column - 1) }
      return parts.contains(where: \.isDescending) || !columns.starts(with: parts.map { $0.column - 1 })
    }
  }
}

extension SortGroups: RewriteRule {
  static let scope = RuleScope.root

  init?(_ context: RuleContext) {
    guard context.facts.isMySQL else { return nil }
    self.init(rewriter: context.rewriter)
  }
}

extension Rewriter {
  /// Applies a rule to the unsorted queries whose rows this one returns in their order, including itself.
  fileprivate func rewriteReturned(by query: Query, _ rule: (Query) -> Query?) -> Query {
    guard query.orderBy.isEmpty else { return query }
    func returned(_ part: Query) -> Query { rewriteReturned(by: part, rule) }
    var result = query
    switch query.body {
    case .setOperation(.union, isAll: true, let left, let right):
      result.body = .setOperation(.union, isAll: true, left: returned(left), right: returned(right))
    case .select(let select):
      guard !select.isGrouped, select.from.count == 1,
        case .relation(let id) = select.from[0], case .subquery(let source) = rangeTable[id].source
      else { return rule(query) ?? query }
      rangeTable.replace(id, .subquery(returned(source)))
    default: break
    }
    return result
  }
}
