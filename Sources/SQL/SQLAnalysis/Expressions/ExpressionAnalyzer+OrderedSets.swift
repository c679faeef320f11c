import SQLTree
import SQLTypes

// `percentile_cont(0.5) WITHIN GROUP (ORDER BY x)` and its kin. SQLite gets the aggregate with the fraction, whether the
// order is descending, and the value.
extension ExpressionAnalyzer {
  /// `rank(3) WITHIN GROUP (ORDER BY x)` and its kin count the rows that come before the given one.
  private func hypotheticalRank(_ name: String, _ call: FunctionCall, _ scope: Scope) throws(SQLError)
    -> TypedExpression
  {
    guard call.arguments.count == call.orderBy.count else {
      throw typing.noFunction(call, try all(call.arguments, scope).map(\.type))
    }
    let (at, one) = (call.location, Expression.constant(.integer(1), location: -1))
    let isBefore = zip(call.arguments, call.orderBy).reversed().reduce(
      Expression.constant(.boolean(name == "cume_dist"), location: at)
    ) { later, pair in
      let (value, key) = pair
      let nullsFirst = key.nulls == .first || key.nulls == .byDirection && key.isDescending
      let order = Expression.coalesce(
        [
          .binary([key.isDescending ? ">" : "<"], left: key.expression, right: value, location: at),
          .isNull(key.expression, isNegated: !nullsFirst, location: at),
        ], location: at)
      return .caseWhen(
        operand: nil,
        branches: [.init(condition: .distinct(key.expression, value, isNegated: false, location: at), result: order)],
        otherwise: later, location: at)
    }
    var all = FunctionCall(
      name: ["pg_catalog", "count"],
      arguments: [name == "dense_rank" ? .row(call.orderBy.map(\.expression), location: at) : one], location: at)
    (all.filter, all.isDistinct) = (call.filter, name == "dense_rank")
    var before = all
    before.filter = call.filter.map { .and([$0, isBefore], location: at) } ?? isBefore
    func next(_ count: FunctionCall) -> Expression { .binary(["+"], left: .function(count), right: one, location: at) }
    if name == "rank" || name == "dense_rank" { return try analyze(next(before), scope) }
    let (part, whole) =
      name == "cume_dist"
      ? (next(before), next(all)) : (.function(before), .greatest([.function(all), one], location: at))
    return try analyze(
      .binary(["/"], left: .cast(part, TypeName(name: ["float8"]), location: at), right: whole, location: at), scope)
  }

  func orderedSetAggregate(_ name: String, _ call: FunctionCall, _ scope: Scope) throws(SQLError) -> TypedExpression {
    if ["rank", "dense_rank", "percent_rank", "cume_dist"].contains(name), call.over == nil {
      return try hypotheticalRank(name, call, scope)
    }
    let directCount = ["percentile_cont": 1, "percentile_disc": 1, "mode": 0][name]
    guard let directCount else {
      throw catalog.functions(named: name).isEmpty
        ? typing.noFunction(call, try all(call.arguments, scope).map(\.type))
        : failure(
          .wrongObjectType, "\(name) is not an ordered-set aggregate, so it cannot have WITHIN GROUP",
          at: call.location)
    }
    if call.over != nil { throw unsupported("OVER for ordered-set aggregate \(name)", at: call.location) }
    guard analyzer.clause != .aggregateArgument else {
      throw failure(.groupingError, "aggregate function calls cannot be nested", at: call.location)
    }
    guard analyzer.clause.allowsAggregates else {
      throw failure(.groupingError, "aggregate functions are not allowed in \(analyzer.clause.name)", at: call.location)
    }
    let outerClause = analyzer.clause
    analyzer.clause = .aggregateArgument
    defer { analyzer.clause = outerClause }
    let direct = try all(call.arguments, scope)
    let keys = try sortKeys(call.orderBy, scope)
    guard direct.count == directCount, keys.count == 1 else {
      throw typing.noFunction(call, (direct + keys.map(\.expression)).map(\.type))
    }
    var fraction = TypedExpression.constant(.null, .float8)
    if let written = direct.first {
      let place = location(call.arguments[0], call.location)
      fraction = try typing.coerce(written, to: written.type.isArray ? .float8Array : .float8, .implicit, at: place)
    }
    var value = keys[0].expression
    if name == "percentile_cont" {
      value = try typing.coerce(value, to: .float8, .implicit, at: location(call.orderBy[0].expression, call.location))
    }
    var filter: TypedExpression?
    if let written = call.filter {
      analyzer.clause = .filter
      filter = try typing.coerceToBoolean(analyze(written, scope), clause: "FILTER", at: location(written))
    }
    analyzer.level.hasAggregates = true
    let element = value.type.paddedBase
    let type = fraction.type.isArray ? element.arrayType ?? .textArray : element
    let collation: [TypedExpression] = aggregateCollation(of: value).map { [.constant(.text($0), .text)] } ?? []
    let signature = FunctionSignature(
      kind: .aggregate, name: name, argumentTypes: [fraction.type, .bool, element] + collation.map(\.type),
      resultType: type, isStrict: false,
      implementation: .sqliteTyped("pg_\(name)"))
    return .aggregate(
      TypedExpression.AggregateCall(
        signature: signature,
        arguments: [fraction, .constant(.boolean(keys[0].isDescending), .bool), value] + collation,
        isStar: false, isDistinct: false, orderBy: [], filter: filter, type: type))
  }
}
