import SQLTypes

/// The values of one execution that choose tablets and need a session, such as `now()` or `current_setting('app.tenant')`.
///
/// A plan that is bound without them reads more tablets, and gives the same rows.
package typealias SessionValues = [LocalExpression: StoredValue]

extension KeyRanges {
  fileprivate var sessionExpressions: [LocalExpression] {
    alternatives.joined().flatMap(\.test.operands).compactMap {
      if case .expression(let expression) = $0, expression.needsSession { expression } else { nil }
    }
  }
}

extension RelationAccess {
  package var sessionExpressions: [LocalExpression] {
    (pruning?.ranges.sessionExpressions ?? []) + searches.flatMap(\.ranges.sessionExpressions)
  }

  fileprivate func knowing(_ values: SessionValues) -> RelationAccess {
    var access = self
    access.pruning?.ranges.sessionValues = values
    for place in searches.indices { access.searches[place].ranges.sessionValues = values }
    return access
  }
}

extension QueryPlan {
  package func knowing(_ values: SessionValues) -> QueryPlan {
    guard !sessionExpressions.isEmpty else { return self }
    var plan = self
    plan.relations = relations.map { $0.knowing(values) }
    plan.covered = covered.map { CoveredQuery($0.plan.knowing(values), by: $0.source) }
    return plan
  }
}

extension ModifyPlan {
  package func knowing(_ values: SessionValues) -> ModifyPlan {
    guard !sessionExpressions.isEmpty else { return self }
    var plan = self
    plan.relation = relation.knowing(values)
    return plan
  }
}

extension Plan {
  /// Those of the queries and searches that EXPLAIN shows.
  package var sessionExpressions: [LocalExpression] {
    switch self {
    case .query(let plan): return plan.sessionExpressions
    case .write(.modify(let plan)): return plan.sessionExpressions
    case .write(.insert(let plan)): return plan.source.sessionExpressions
    case .write(.rowwise(let plan)):
      if case .rows(let source, _) = plan.source { return source.sessionExpressions }
      return plan.search?.query.sessionExpressions ?? []
    }
  }
}

extension InsertPlan.Source {
  fileprivate var sessionExpressions: [LocalExpression] {
    if case .query(let plan, _) = self { plan.sessionExpressions } else { [] }
  }
}
