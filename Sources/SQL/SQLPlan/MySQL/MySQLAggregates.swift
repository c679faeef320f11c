import Metadata
import MySQLValues
import SQLTree
import SQLTypes

/// MySQL's aggregates and window functions, made of PostgreSQL's.
struct MySQLAggregates: AnalyzerPart {
  let analyzer: Analyzer

  /// nil for another function.
  func value(of call: FunctionCall, _ scope: Scope) throws(SQLError) -> TypedExpression? {
    let (name, a) = (call.name[0], call.arguments)
    func aggregate(_ name: String, _ arguments: Expression...) throws(SQLError) -> TypedExpression {
      var other = call
      (other.name, other.arguments) = ([name], arguments)
      if ["min", "max"].contains(call.name[0]) { other.isDistinct = false }
      return try typing.collated(expressions.function(other, scope))
    }
    switch (name, a.count) {
    case ("count", 2...):
      return try aggregate(
        name,
        .caseWhen(
          operand: nil,
          branches: [
            CaseBranch(
              condition: .and(a.map { .isNull($0, isNegated: true, location: -1) }, location: -1),
              result: Self.call("concat", a.map { Self.call("quote", [$0]) }))
          ], otherwise: nil, location: -1))
    case ("sum", 1), ("avg", 1):
      let sum = try total(aggregate("sum", Self.call("_number", a)))
      guard name == "avg" else { return sum }
      let average = try typing.arithmetic("/", sum, aggregate("count", a[0]))
      // The results of windows pass through a table, which rounds them.
      return call.over == nil || average.kind == .double ? average : typing.retyped(average, average.type)
    case ("min", 1), ("max", 1), ("any_value", 1):
      return try extreme(name == "max" ? name : "min", like: aggregate("count", a[0]))
    case ("std", 1), ("stddev", 1), ("stddev_pop", 1), ("stddev_samp", 1), ("variance", 1), ("var_pop", 1),
      ("var_samp", 1):
      return try aggregate(
        (name.first == "s" ? "stddev" : "var") + (name.hasSuffix("samp") ? "_samp" : "_pop"), Self.call("_double", a))
    case ("bit_and", 1), ("bit_or", 1), ("bit_xor", 1):
      return try typing.mysqlFunction(
        "_unsigned",
        [.coalesce([aggregate(name, Self.cast(a[0], .bigint)), .integer(name == "bit_and" ? -1 : 0)], .int8)])
    case ("group_concat", 2...):
      let isSorted = call.isDistinct || !call.orderBy.isEmpty
      let parts = a.dropLast().map { isSorted ? Self.call("_bit_number", [$0]) : $0 }
      let text = try joined(Self.cast(Self.call("concat", parts), .longtext), by: a[a.count - 1], call, scope)
      return try RevisedCalls(analyzer)?.limited(text) ?? text
    case ("json_arrayagg", 1), ("json_objectagg", 2):
      let isArray = a.count == 1
      let item = Self.call(
        "concat",
        (isArray ? [] : [Self.call("json_quote", [Self.cast(a[0], .longtext)]), Self.string(":")]) + [
          Self.call("json_text", a.suffix(1))
        ])
      return try typing.apply(
        "concat",
        [
          .text(isArray ? "[" : "{"), joined(item, by: Self.string(isArray ? "," : ", "), call, scope),
          .text(isArray ? "]" : "}"),
        ], .json)
    case ("lag", 2...), ("lead", 2...), ("nth_value", 2), ("ntile", 1):
      var other = call
      let place = name == "ntile" ? 0 : 1
      other.arguments[place] = .cast(a[place], TypeName(name: ["pg_catalog", "int4"]), location: -1)
      return try expressions.function(other, scope)
    default:
      return name == "grouping" || catalog.functions(named: name).contains { $0.kind != .function }
        ? try expressions.function(call, scope) : nil
    }
  }

  /// A SUM with MySQL's type.
  private func total(_ sum: TypedExpression) throws(SQLError) -> TypedExpression {
    guard sum.kind != .double else { return sum }
    let type = SQLType.decimal([sum.children.first?.scale])
    guard case .aggregate(var call) = sum, !call.isDistinct, let full = typing.withHiddenDigits(call.arguments) else {
      return typing.retyped(try typing.converted(sum, to: .numeric), type)
    }
    call.arguments = full
    return typing.shown(.aggregate(call), as: type)
  }

  /// MIN or MAX of any type, over the argument of this COUNT.
  private func extreme(_ name: String, like count: TypedExpression) -> TypedExpression {
    let type = count.children.first?.type ?? .text
    let signature = FunctionSignature.extreme(name, of: type)
    switch count {
    case .aggregate(var call):
      (call.signature, call.type, call.isDistinct) = (signature, type, false)
      return .aggregate(call)
    case .window(var call):
      (call.signature, call.type) = (signature, type)
      return .window(call)
    default: return count
    }
  }

  /// - Parameter separator: with LIMIT, a row of the separator, the offset and the count.
  private func joined(_ item: Expression, by separator: Expression, _ call: FunctionCall, _ scope: Scope)
    throws(SQLError) -> TypedExpression
  {
    let parts = call.name == ["group_concat"] ? Array(call.arguments.dropLast()) : [call.arguments[0]]
    let order = try order(of: call, parts)
    func aggregate(_ name: String, _ arguments: Expression...) throws(SQLError) -> TypedExpression {
      var other = call
      (other.name, other.arguments, other.isDistinct, other.orderBy) = ([name], arguments, false, order)
      return try expressions.function(other, scope)
    }
    let options = if case .row(let items, _) = separator { items } else { [separator] }
    guard call.isDistinct || options.count > 1 else { return try aggregate("string_agg", item, separator) }
    let values = try aggregate("array_agg", item)
    let type = values.children.first?.type ?? .text
    let head = [.integer(type.folding?.argument ?? 0), values, try expressions.analyze(options[0], scope)]
    guard options.count > 1 || parts.count > 1 && analyzer.hasRevisedCalls else {
      return try typing.apply("_join_distinct", head, type)
    }
    try requireLevel(FeatureLevel.mysqlFunctions, for: "LIMIT in GROUP_CONCAT", at: call.location)
    // Without the quotes, 1 and 23 would equal 12 and 3.
    let key =
      parts.count == 1 ? item : Self.cast(Self.call("concat", parts.map { Self.call("quote", [$0]) }), .longtext)
    let bounds = try expressions.all(Array(options.dropFirst()), scope).map { bound throws(SQLError) in
      try typing.converted(bound, to: .int8)
    }
    return try typing.apply(
      "_join_part", head + [call.isDistinct ? aggregate("array_agg", key) : .text("{}")] + bounds, type)
  }

  /// A number in ORDER BY is the position of an argument. DISTINCT sorts by all arguments.
  private func order(of call: FunctionCall, _ parts: [Expression]) throws(SQLError) -> [SortItem] {
    if call.isDistinct, call.orderBy.isEmpty { return parts.map { SortItem(expression: $0) } }
    return try call.orderBy.map { written throws(SQLError) in
      guard case .constant(.integer(let position), _) = written.expression else { return written }
      guard position >= 1, position <= parts.count else {
        throw SQLError(mysql: 1054, "Unknown column '\(position)' in 'ORDER BY'")
      }
      var key = written
      key.expression = parts[Int(position) - 1]
      return key
    }
  }

  private static func call(_ name: String, _ arguments: [Expression]) -> Expression {
    .function(FunctionCall(name: [name], arguments: arguments))
  }
  private static func string(_ text: String) -> Expression { .constant(.string(text), location: -1) }
  private static func cast(_ value: Expression, _ name: MySQLType.Name) -> Expression {
    call("_cast", [value, string(MySQLType(name).encoded)])
  }
}
