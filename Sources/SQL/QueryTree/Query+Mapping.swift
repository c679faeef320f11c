import Metadata
import SQLTree
import SQLTypes

// Copies of queries with their parts replaced.
extension Query {
  /// The entries of its FROM.
  package var ownRelations: [Int] {
    if case .select(let select) = body { select.from.flatMap(\.relations) } else { [] }
  }

  package func with(_ select: Select) -> Query {
    var query = self
    query.body = .select(select)
    return query
  }

  /// Replaces each of `ownExpressions`.
  package func mapExpressions(_ change: (TypedExpression) -> TypedExpression) -> Query {
    var query = self
    switch body {
    case .select(var select):
      select.targets = select.targets.map(change)
      if case .on(let keys) = select.distinct { select.distinct = .on(keys.map(change)) }
      select.from = select.from.map { $0.mapConditions { condition, _ in change(condition) } }
      (select.condition, select.having) = (select.condition.map(change), select.having.map(change))
      select.groupBy = select.groupBy.map(change)
      select.rowOrder = select.rowOrder.map { $0.by(change($0.expression)) }
      query.body = .select(select)
    case .values(let rows): query.body = .values(rows.map { $0.map(change) })
    case .setOperation: break
    }
    for place in orderBy.indices { query.orderBy[place].expression = change(orderBy[place].expression) }
    (query.limit, query.offset) = (limit.map(change), offset.map(change))
    return query
  }

  /// Replaces the entries of WITH and the operands of a set operation.
  package func mapParts(_ change: (Query) -> Query) -> Query {
    var query = self
    for place in commonTables.indices { query.commonTables[place].query = change(commonTables[place].query) }
    if case .setOperation(let operation, let isAll, let left, let right) = body {
      query.body = .setOperation(operation, isAll: isAll, left: change(left), right: change(right))
    }
    return query
  }
}

extension FromNode {
  /// Joins the relations in this order.
  ///
  /// - Parameter left: the conditions of left joins, by their right sides.
  package init(joining order: [Int], left: [Int: [TypedExpression]]) {
    self = order.dropFirst().reduce(.relation(order[0])) {
      .join(left[$1] == nil ? .inner : .left, $0, .relation($1), condition: .all(left[$1] ?? []))
    }
  }

  /// - Parameter change: also gets the entries whose rows are of no use if they fail the condition.
  package func mapConditions(_ change: (TypedExpression, _ filtered: [FromNode]) -> TypedExpression?) -> FromNode {
    guard case .join(let kind, let left, let right, let condition) = self else { return self }
    let filtered = kind == .inner ? [left, right] : kind == .left ? [right] : kind == .right ? [left] : []
    return .join(
      kind, left.mapConditions(change), right.mapConditions(change),
      condition: condition.flatMap { change($0, filtered) })
  }

  package func replacing(_ part: FromNode, by node: FromNode) -> FromNode {
    guard self != part else { return node }
    guard case .join(let kind, let left, let right, let condition) = self else { return self }
    return .join(kind, left.replacing(part, by: node), right.replacing(part, by: node), condition: condition)
  }
}

extension TypedExpression {
  /// nil if there is no condition.
  package static func all(_ conditions: [TypedExpression]) -> TypedExpression? {
    conditions.count > 1 ? .and(conditions) : conditions.first
  }

  /// Replaces the queries of its subqueries, but not those within them.
  package func mapQueries(_ change: (Query) -> Query) -> TypedExpression {
    let mapped = mapChildren { $0.mapQueries(change) }
    guard case .subquery(var subquery) = mapped else { return mapped }
    subquery.query = change(subquery.query)
    return .subquery(subquery)
  }

  /// Replaces its largest parts that have a replacement, but not within subqueries.
  package func replacing(_ parts: [TypedExpression: TypedExpression]) -> TypedExpression {
    parts[self] ?? mapChildren { $0.replacing(parts) }
  }

  /// The aggregates of its own query.
  package var aggregates: [AggregateCall] {
    if case .aggregate(let call) = self { [call] } else { children.flatMap(\.aggregates) }
  }
}

extension RangeTable {
  /// Replaces parts of an expression also within its subqueries and their entries of FROM.
  ///
  /// - Parameter change: nil keeps a part, and looks into it.
  package mutating func replace(in expression: TypedExpression, _ change: (TypedExpression) -> TypedExpression?)
    -> TypedExpression
  {
    func part(_ expression: TypedExpression) -> TypedExpression {
      if let changed = change(expression) { return changed }
      let mapped = expression.mapChildren(part)
      guard case .subquery(var subquery) = mapped else { return mapped }
      subquery.query = nested(subquery.query)
      return .subquery(subquery)
    }
    func nested(_ query: Query) -> Query {
      for id in query.ownRelations {
        switch self[id].source {
        case .subquery(let inner): replace(id, .subquery(nested(inner)))
        case .setFunction(let function): replace(id, .setFunction(function.mapArguments(part)))
        case .lockstep(let all): replace(id, .lockstep(all.map { $0.mapArguments(part) }))
        case .lookup(let number, let columns, let values):
          replace(id, .lookup(number, columns: columns, arguments: values.map(part)))
        case .single(let values): replace(id, .single(values.map(part)))
        default: break
        }
      }
      return query.mapParts(nested).mapExpressions(part)
    }
    return part(expression)
  }

  /// The same for all of a query.
  package mutating func replace(in query: Query, _ change: (TypedExpression) -> TypedExpression?) -> Query {
    let whole = replace(in: .subquery(TypedSubquery(kind: .exists, query: query)), change)
    return if case .subquery(let subquery) = whole { subquery.query } else { query }
  }
}

extension RangeTable.SetFunction {
  /// The same with other arguments: any that are not constants refer to another entry of FROM.
  package func mapArguments(_ body: (TypedExpression) -> TypedExpression) -> RangeTable.SetFunction {
    var copy = self
    switch kind {
    case .series(let start, let stop, let step, let next):
      copy.kind = .series(start: body(start), stop: body(stop), step: body(step), next: next)
    case .elements(let array): copy.kind = .elements(body(array))
    case .jsonElements(let document, let element): copy.kind = .jsonElements(body(document), element)
    }
    copy.isLateral = copy.arguments.contains { !$0.relations.isEmpty }
    return copy
  }
}

extension Query {
  /// The same with one column if it has none, because rows are counted by their values.
  package var withColumn: Query {
    guard columns.isEmpty, case .select(var select) = body else { return self }
    select.targets = [.constant(.null, .int4)]
    var query = with(select)
    query.columns = [Column(name: "", type: .int4)]
    return query
  }
}
