import SQLTypes

/// Makes subqueries that name no outer column run for each outer row.
struct RepeatedSubqueries: AnalyzerPart {
  let analyzer: Analyzer

  /// MariaDB runs a subquery with RAND, UUID or a changing variable for each outer row.
  func drawingForEachRow(_ value: TypedExpression, of scope: Scope) -> TypedExpression {
    guard case .subquery(let subquery) = value, subquery.kind == .scalar || subquery.kind == .exists,
      let column = scope.items.last(where: { !$0.columns.isEmpty })?.columns[0].expression,
      draws(subquery.query) || VariableOrder(analyzer: analyzer).repeats(subquery.query)
    else { return value }
    return repeating(subquery, forEach: column)
  }

  /// Adds a condition on the outer row that is always true.
  func repeating(_ subquery: TypedSubquery, forEach column: TypedExpression) -> TypedExpression {
    var subquery = subquery
    // SQLite would remove IS NOT NULL for a NOT NULL column.
    let isPresent = typing.call("present", [column], .bool, .inline("(pg_num_nulls($1) = 0)"))
    let always = TypedExpression.or([.isNull(column, isNegated: false), isPresent])
    func correlated(_ query: Query) -> Query {
      var query = query
      switch query.body {
      case .select(var select):
        select.condition = .all((select.condition?.conjuncts ?? []) + [always])
        query.body = .select(select)
      case .setOperation(let operation, let isAll, let left, let right):
        query.body = .setOperation(operation, isAll: isAll, left: correlated(left), right: right)
      case .values: break
      }
      return query
    }
    let written = subquery.query
    subquery.query = correlated(written)
    analyzer.notes.writtenQueries[subquery.query] = written
    return .subquery(subquery)
  }

  /// Subqueries in FROM do not count, because they are computed once.
  private func draws(_ query: Query) -> Bool {
    if case .setOperation(_, _, let left, let right) = query.body, draws(left) || draws(right) { return true }
    return query.ownExpressions.contains {
      $0.contains(intoQueries: false) { part in
        switch part {
        case .call(let call): ["rand", "random", "gen_random_uuid"].contains(call.signature.name)
        case .subquery(let inner): draws(inner.query)
        default: false
        }
      }
    }
  }
}
