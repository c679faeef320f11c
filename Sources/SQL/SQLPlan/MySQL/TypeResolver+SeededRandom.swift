import SQLTypes

extension TypeResolver {
  /// `RAND(seed)`. The compute node's SQLite keeps its series, or the session if each row has its own SQLite statement.
  func random(seed: TypedExpression) throws(SQLError) -> TypedExpression {
    let isInUpsert =
      analyzer.clause == .updateSource && analyzer.dependencies.access.contains { $0.privileges.contains(.insert) }
    let runsForEachRow =
      analyzer.clause == .defaultValue || analyzer.clause == .returning || analyzer.isStepwise || isInUpsert
    let isConstant =
      !seed.isVolatile && !seed.hasAggregate && QueryWalker.outerRelations(of: seed, analyzer.rangeTable).isEmpty
    if runsForEachRow, isConstant {
      analyzer.randomSeries.count += 1
      let series = "\(analyzer.randomSeries.count) \(analyzer.randomSeries.column)"
      return sessionCall("rand", [.text(series), try converted(seed, to: .int8)], .float8)
    }
    // SQLite does not take a subquery for a constant.
    let key: [TypedExpression] = isConstant && seed.hasSubquery ? [.constant(.integer(0), .int8)] : []
    return .call(.init(signature: .seededRandom, arguments: key + [try converted(seed, to: .int8)], type: .float8))
  }

  /// MariaDB runs a subquery with RAND, UUID or a changing variable for each outer row. A condition on that row has the same effect here.
  func drawingForEachRow(_ value: TypedExpression, of scope: Scope) -> TypedExpression {
    guard case .subquery(var subquery) = value, subquery.kind == .scalar || subquery.kind == .exists,
      let column = scope.items.last(where: { !$0.columns.isEmpty })?.columns[0].expression, draws(subquery.query)
    else { return value }
    // SQLite would remove IS NOT NULL for a NOT NULL column.
    let isPresent = call("present", [column], .bool, .inline("(pg_num_nulls($1) = 0)"))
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
    analyzer.writtenQueries[subquery.query] = written
    return .subquery(subquery)
  }

  /// Subqueries in FROM do not count, because they are computed once.
  private func draws(_ query: Query) -> Bool {
    if case .setOperation(_, _, let left, let right) = query.body, draws(left) || draws(right) { return true }
    return query.ownExpressions.contains {
      $0.contains(intoQueries: false) { part in
        switch part {
        case .call(let call): call.signature.repeatsItsSubquery(analyzer)
        case .subquery(let inner): draws(inner.query)
        default: false
        }
      }
    }
  }
}

extension FunctionSignature {
  fileprivate static let seededRandom = FunctionSignature(
    kind: .function, name: "rand", argumentTypes: [], resultType: .float8, isStrict: false, volatility: .volatile,
    implementation: .sqlite("mysql_rand"))

  /// With a variable, it depends on MySQL's plan how often the subquery of a condition runs.
  fileprivate func repeatsItsSubquery(_ analyzer: Analyzer) -> Bool {
    guard name == "_variable" || name == "_assign" else { return ["rand", "random", "gen_random_uuid"].contains(name) }
    return [.select, .updateSource, .aggregateArgument].contains(analyzer.clause)
      && !analyzer.changing.appliesEverywhere
  }
}

extension TypedExpression {
  /// Whether its value depends on the row's place in the scan, through `RAND(seed)`.
  var drawsFromSeries: Bool {
    contains(intoQueries: false) {
      if case .call(let call) = $0 {
        call.signature.implementation == FunctionSignature.seededRandom.implementation
      } else {
        false
      }
    }
  }
}
