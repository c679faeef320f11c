import SQLTypes

/// SQLite allows no aggregate or window within a subquery, unless it belongs to that subquery. Where one is needed there, the
/// query that computes it becomes a subquery in FROM, and the expressions around it use its columns.
struct LiftedGroups: Pass {
  var rangeTable: RangeTable

  /// The query over its groups and windows, as far as its subqueries or the depth of its expressions need that.
  ///
  /// - Parameter aggregates: those that its subqueries name, as the columns of `relation`.
  /// - Parameter isForDisplay: the query is printed as a definition, and never runs.
  mutating func lifted(_ query: Query, aggregates: [TypedExpression], relation: Int?, isForDisplay: Bool = false)
    -> Query
  {
    var query = query
    let isDeep = { (has: (TypedExpression) -> Bool) in
      query.ownExpressions.contains {
        has($0) && ($0.needsPieces || !isForDisplay && $0.quantifiedOperands.contains(where: has))
      }
    }
    if relation != nil || isDeep(\.hasAggregate) || hasSeveralOrdersBesideWindows(query) {
      query = lifted(query, windows: false, first: aggregates, as: relation)
    }
    return isDeep(\.hasWindow) ? lifted(query, windows: true, first: [], as: nil) : query
  }

  /// Aggregates with different orders become a join, whose rows the windows must read (`SQLWriter.aggregationByOrder`).
  private func hasSeveralOrdersBesideWindows(_ query: Query) -> Bool {
    guard case .select(let select) = query.body, select.hasWindows else { return false }
    return select.scanOrders(query, rangeTable).count > 1
  }

  private mutating func lifted(_ query: Query, windows: Bool, first: [TypedExpression], as reserved: Int?) -> Query {
    guard case .select(let select) = query.body else { return query }
    let (id, own) = (reserved ?? rangeTable.add(Query(Select(targets: [])), name: "*GROUPS*"), Set(query.ownRelations))
    var inner = select
    (inner.targets, inner.distinct, inner.hasWindows) = (first, .no, windows)
    var outer = Select(distinct: select.distinct, targets: select.targets, hasWindows: select.hasWindows && !windows)
    if !windows {
      (outer.condition, inner.having) = (select.having, select.having.map { _ in .constant(.boolean(true), .bool) })
    }
    func column(_ part: TypedExpression) -> TypedExpression {
      if !inner.targets.contains(part) { inner.targets.append(part) }
      return .column(relation: id, index: inner.targets.firstIndex(of: part) ?? 0, part.type)
    }
    func shallow(_ part: TypedExpression) -> TypedExpression {
      switch part {
      case .aggregate: column(part)
      case .window where windows: column(part)
      default: part.mapChildren(shallow)
      }
    }
    var result = query.with(outer).mapExpressions { expression in
      rangeTable.replace(in: shallow(expression)) { part in
        if case .column(let relation, _, _) = part, own.contains(relation) { return column(part) }
        return select.groupBy.contains(part) && !part.isRowIndependent ? column(part) : nil
      }
    }
    let rows = Query(inner)
    rangeTable.replace(id, .subquery(rows))
    rangeTable.extend(id, with: rows.columns.map { RangeTable.Column(name: $0.name, type: $0.type) })
    if case .select(var mapped) = result.body {
      mapped.from = [.relation(id)]
      result.body = .select(mapped)
    }
    return result
  }
}

extension TypedExpression {
  /// The left operands of its ANY and ALL. SQLite has only IN, so the other comparisons go into a subquery.
  fileprivate var quantifiedOperands: [TypedExpression] {
    func isIn(_ comparison: FunctionSignature, _ isAll: Bool) -> Bool {
      comparison.isNativeComparison && comparison.name == (isAll ? "<>" : "=")
    }
    if case .quantified(let comparison, let isAll, let value, _) = self, !isIn(comparison, isAll) { return [value] }
    if case .subquery(let subquery) = self, case .compare(let tests, let comparisons, let isAll) = subquery.kind,
      !comparisons.allSatisfy({ isIn($0, isAll) }) || tests.contains(where: { $0.type.sqliteKeyFunction != nil })
    {
      return tests
    }
    return children.flatMap(\.quantifiedOperands)
  }
}
