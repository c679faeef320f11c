import SQLTree
import SQLTypes

// SQLite allows no aggregate or window within a subquery, unless it belongs to that subquery. Where one is needed there, the
// query that computes it becomes a subquery in FROM, and the expressions around it use its columns.
extension Analyzer {
  /// An aggregate whose arguments name only outer queries belongs to the innermost of those. nil if it is the scope's own.
  func owner(ofAggregateOver relations: Set<Int>, _ scope: Scope, at location: SourceLocation) throws(SQLError)
    -> Scope?
  {
    let found = sequence(first: scope, next: \.parent).first { candidate in
      candidate.items.contains { $0.columns.contains { !$0.expression.relations.isDisjoint(with: relations) } }
    }
    guard found != nil || relations.isEmpty else {
      throw unsupported("an aggregate over these columns of an outer query", at: location)
    }
    return found === scope ? nil : found
  }

  /// The column that stands for an aggregate of an outer query.
  func column(for aggregate: TypedExpression, of owner: Scope, at location: SourceLocation) throws(SQLError)
    -> TypedExpression
  {
    let clause = owner.subqueryClause ?? .from
    guard owner.takesAggregates, clause.allowsAggregates else {
      throw failure(.groupingError, "aggregate functions are not allowed in \(clause.name)", at: location)
    }
    let relation = owner.aggregatesRelation ?? rangeTable.add(Query(Select(targets: [])), name: "*GROUPS*")
    owner.aggregatesRelation = relation
    owner.aggregates.append(aggregate)
    return .column(relation: relation, index: owner.aggregates.count - 1, aggregate.type)
  }

  /// The query over its groups and windows, as far as its subqueries or the depth of its expressions need that.
  func lifted(_ query: Query, _ scope: Scope) -> Query {
    var query = query
    let isDeep = { (has: (TypedExpression) -> Bool) in query.ownExpressions.contains { has($0) && $0.needsPieces } }
    if scope.aggregatesRelation != nil || isDeep(\.hasAggregate) {
      query = lifted(query, windows: false, first: scope.aggregates, as: scope.aggregatesRelation)
    }
    return isDeep(\.hasWindow) ? lifted(query, windows: true, first: [], as: nil) : query
  }

  private func lifted(_ query: Query, windows: Bool, first: [TypedExpression], as reserved: Int?) -> Query {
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
