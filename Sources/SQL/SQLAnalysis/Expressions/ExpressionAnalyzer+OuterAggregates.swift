import SQLTree
import SQLTypes

// Aggregates that belong to an outer query. `LiftedGroups` gives their columns a relation.
extension ExpressionAnalyzer {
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
    let relation = owner.aggregatesRelation ?? analyzer.rangeTable.add(Query(Select(targets: [])), name: "*GROUPS*")
    owner.aggregatesRelation = relation
    owner.aggregates.append(aggregate)
    return .column(relation: relation, index: owner.aggregates.count - 1, aggregate.type)
  }
}
