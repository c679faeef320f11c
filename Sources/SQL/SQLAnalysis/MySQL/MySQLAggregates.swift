import Metadata
import MySQLValues
import SQLTree
import SQLTypes

/// MySQL's aggregates and window functions, made of PostgreSQL's.
struct MySQLAggregates: AnalyzerPart {
  let analyzer: Analyzer

  /// nil for another function.
  func value(of call: FunctionCall, _ scope: Scope) throws(SQLError) -> TypedExpression? {
    guard let value = try composed(call, scope) else { return nil }
    guard scope.hasOuterItems else { return value }
    var columns: [TypedExpression: TypedExpression] = [:]
    for part in value.aggregates.map(TypedExpression.aggregate) {
      let relations = QueryWalker.outerRelations(of: part, analyzer.rangeTable)
      guard let owner = try expressions.owner(ofAggregateOver: relations, scope, at: call.location) else { continue }
      let column = try expressions.column(for: part, of: owner, at: call.location)
      columns[part] = typing.declaring(column, as: typing.declaredType(of: part))
    }
    return columns.isEmpty ? value : value.replacing(columns)
  }

  /// One of PostgreSQL's aggregates. If it belongs to an outer query, it goes there only when `value` has completed it.
  private func function(_ call: FunctionCall, _ scope: Scope) throws(SQLError) -> TypedExpression {
    let value = try expressions.function(call, scope)
    guard case .column(let relation, _, _) = value,
      let owner = sequence(first: scope, next: \.parent).first(where: { $0.aggregatesRelation == relation })
    else { return try typing.collated(value) }
    return try typing.collated(owner.aggregates.removeLast())
  }

  private func composed(_ call: FunctionCall, _ scope: Scope) throws(SQLError) -> TypedExpression? {
    let (name, a) = (call.name[0], call.arguments)
    func aggregate(_ name: String, _ arguments: Expression...) throws(SQLError) -> TypedExpression {
      var other = call
      (other.name, other.arguments) = ([name], arguments)
      if ["min", "max"].contains(call.name[0]) { other.isDistinct = false }
      return try function(other, scope)
    }
    switch (name, a.count) {
    case ("_distinct_key", _): return try distinctKey(expressions.all(a, scope))
    case ("_joinable", 1): return try joinable(expressions.analyze(a[0], scope))
    case ("count", 2...):
      return try aggregate(
        name,
        .caseWhen(
          operand: nil,
          branches: [
            CaseBranch(
              condition: .and(a.map { .isNull($0, isNegated: true, location: -1) }, location: -1),
              result: Self.call("_distinct_key", a))
          ], otherwise: nil, location: -1))
    case ("sum", 1), ("avg", 1):
      let sum = try total(aggregate("sum", Self.call("_number", a)))
      guard name == "avg" else { return sum }
      let count = try aggregate("count", a[0])
      let average = try typing.withoutStrictComparisons { () throws(SQLError) in try typing.arithmetic("/", sum, count)
      }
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
      let text = try joined(Self.call("_joinable", [Self.call("concat", parts)]), by: a[a.count - 1], call, scope)
      return try RevisedCalls(analyzer)?.limited(text) ?? text
    case ("json_arrayagg", 1...2), ("json_objectagg", 2):
      let isArray = name == "json_arrayagg"
      var separator = Self.string(isArray ? "," : ", ")
      if isArray, a.count == 2 {
        guard case .row(let options, _) = a[1], options.count == 3 else { return nil }
        separator = a[1]
      }
      let item = Self.call(
        "concat",
        (isArray ? [] : [Self.call("json_quote", [Self.cast(a[0], .longtext)]), Self.string(":")]) + [
          Self.call("json_text", [a[isArray ? 0 : 1]])
        ])
      var items = try joined(item, by: separator, call, scope)
      if isArray { items = try RevisedCalls(analyzer)?.limited(items) ?? items }
      return try typing.apply("concat", [.text(isArray ? "[" : "{"), items, .text(isArray ? "]" : "}")], .json)
    case ("lag", _), ("lead", _), ("nth_value", 2), ("first_value", 1), ("last_value", 1), ("ntile", 1):
      var other = call
      let place = name == "ntile" ? 0 : 1
      if place < a.count {
        other.arguments[place] = .cast(a[place], TypeName(name: ["pg_catalog", "int4"]), location: -1)
      }
      let value = try function(other, scope)
      // The result has the scale and the fraction of a second of its argument.
      guard case .window(var window) = value, a.count < 3, window.arguments[0].type.oid == window.type.oid else {
        return value
      }
      window.type = window.arguments[0].type
      return .window(window)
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
    analyzer.notes.shownArguments[full[0]] = call.arguments[0]
    call.arguments = full
    return typing.shown(.aggregate(call), as: type)
  }

  /// MIN or MAX of any type, over the argument of this COUNT.
  private func extreme(_ name: String, like count: TypedExpression) -> TypedExpression {
    analyzer.rangeTable.hasMySQLExtremes = true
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
      return try function(other, scope)
    }
    let options = if case .row(let items, _) = separator { items } else { [separator] }
    let isPlain = !call.isDistinct && options.count == 1
    var values = try isPlain ? aggregate("string_agg", item, separator) : aggregate("array_agg", item)
    let (type, isBinary) = (values.children.first?.type ?? .text, values.children.first.map(Self.isHexadecimal) == true)
    func result(_ text: TypedExpression) throws(SQLError) -> TypedExpression {
      try isBinary ? typing.mysqlFunction("unhex", [text]) : text
    }
    var between = try expressions.analyze(options[0], scope)
    if isBinary { between = try typing.mysqlFunction("hex", [between]) }
    if isPlain {
      if isBinary { values = values.replacing([values.children[1]: between]) }
      return try result(typing.collated(values))
    }
    guard options.count > 1 || parts.count > 1 && analyzer.hasRevisedCalls else {
      return try result(typing.apply("_join_distinct", [.integer(type.folding?.argument ?? 0), values, between], type))
    }
    try requireLevel(FeatureLevel.mysqlFunctions, for: "LIMIT in GROUP_CONCAT", at: call.location)
    let keys =
      try call.isDistinct
      ? aggregate("array_agg", parts.count == 1 ? item : Self.call("_distinct_key", parts)) : .text("{}")
    let bounds = try expressions.all(Array(options.dropFirst()), scope).map { bound throws(SQLError) in
      try typing.converted(bound, to: .int8)
    }
    let collation = TypedExpression.integer(keys.children.first?.type.folding?.argument ?? 0)
    return try result(typing.apply("_join_part", [collation, values, between, keys] + bounds, type))
  }

  /// A text that is the same for equal lists of values. Without the quotes, 1 and 23 would equal 12 and 3.
  private func distinctKey(_ values: [TypedExpression]) throws(SQLError) -> TypedExpression {
    let hasKeys = planner.image.featureLevel >= FeatureLevel.mysqlFunctions
    let parts = try values.map { value throws(SQLError) in
      var key = try value.kind == .bytes || typing.isBit(value) ? typing.mysqlFunction("hex", [value]) : value
      if hasKeys, value.kind == .text, let collation = value.type.equalityCollation {
        key = typing.call("collation key", [value, .text(collation)], .text, .sqlite("pg_collation_key"))
      }
      return try typing.mysqlFunction("quote", [key])
    }
    return try typing.mysqlFunction("concat", parts, as: hasKeys ? .text : nil)
  }

  /// An item of GROUP_CONCAT. Bytes are joined as their hexadecimal digits.
  private func joinable(_ value: TypedExpression) throws(SQLError) -> TypedExpression {
    guard value.kind == .bytes else { return value }
    return typing.call("_joinable", [try typing.mysqlFunction("hex", [value])], .text, .inline("($1)"))
  }

  private static func isHexadecimal(_ item: TypedExpression) -> Bool {
    if case .call(let call) = item.unwrapped { call.signature.name == "_joinable" } else { false }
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
