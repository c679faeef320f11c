import Metadata
import MySQLParser
import MySQLValues
import SQLTree
import SQLTypes

extension ExpressionAnalyzer {
  /// One of MySQL's aggregates, made of PostgreSQL's; nil for another function.
  func mysqlAggregate(_ call: FunctionCall, _ scope: Scope) throws(SQLError) -> TypedExpression? {
    let (name, a) = (call.name[0], call.arguments)
    func aggregate(_ name: String, _ arguments: Expression...) throws(SQLError) -> TypedExpression {
      var other = call
      (other.name, other.arguments) = ([name], arguments)
      return try typing.collated(function(other, scope))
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
    default:
      return name == "grouping" || catalog.functions(named: name).contains { $0.kind != .function }
        ? try function(call, scope) : nil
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

  /// An operand of BETWEEN or CASE. Unlike `=` and `<`, these compare all digits in MySQL's dialect.
  func unrounded(_ operand: Expression, _ scope: Scope) throws(SQLError) -> TypedExpression {
    let value = try analyze(operand, scope)
    return mysql == nil ? value : typing.unrounded(value)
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

  private func joined(_ item: Expression, by separator: Expression, _ call: FunctionCall, _ scope: Scope)
    throws(SQLError) -> TypedExpression
  {
    var other = call
    (other.name, other.arguments, other.isDistinct) =
      call.isDistinct ? (["array_agg"], [item], false) : (["string_agg"], [item, separator], false)
    if call.isDistinct, call.orderBy.isEmpty { other.orderBy = [SortItem(expression: call.arguments[0])] }
    let value = try function(other, scope)
    guard call.isDistinct else { return value }
    let type = value.children.first?.type ?? .text
    return try typing.apply(
      "_join_distinct", [.integer(type.folding?.argument ?? 0), value, analyze(separator, scope)], type)
  }

  private static func call(_ name: String, _ arguments: [Expression]) -> Expression {
    .function(FunctionCall(name: [name], arguments: arguments))
  }
  private static func string(_ text: String) -> Expression { .constant(.string(text), location: -1) }
  private static func cast(_ value: Expression, _ name: MySQLType.Name) -> Expression {
    call("_cast", [value, string(MySQLType(name).encoded)])
  }

  /// The expressions that mean something else in MySQL's dialect; nil for the others.
  func mysqlExpression(_ expression: Expression, _ scope: Scope) throws(SQLError) -> TypedExpression? {
    switch expression {
    case .constant(.bitString(let digits), _):
      let bytes = try MySQLValue(bitString: digits)
      return .constant(bytes.value, bytes.type)
    case .constant(.decimal(let text), _) where text.lowercased().contains("e"):
      return .constant(.float(try FloatText.parseDouble(text)), .float8)
    case .constant(.decimal(let text), _) where Int64(text) == nil:
      return UInt64(text).map { .constant(.text(String($0)), .unsignedInteger) }
    case .inList(let value, let items, let isNegated, _):
      if case .row = value { return nil }
      let operands = try all([value] + items, scope)
      if let test = try MixedComparisons(analyzer: analyzer).inList(operands, isNegated: isNegated) { return test }
      // A list of one value means `=`.
      let compared =
        try items.count == 1 ? typing.roundedAlike(operands) : typing.withHiddenDigits(operands) ?? operands
      func comparable() throws(SQLError) -> [TypedExpression] { try typing.comparable(compared) }
      // MariaDB converts a list of constants before strict mode applies.
      let isLax = operands[0].kind.isNumber && operands.dropFirst().allSatisfy { $0.literal != nil }
      let values = try isLax ? typing.withoutStrictComparisons(comparable) : comparable()
      return .inList(values[0], Array(values.dropFirst()), isNegated: isNegated)
    case .subquery(let subquery): return typing.drawingForEachRow(try analyzer.subquery(subquery, scope), of: scope)
    case .function(let call) where call.name == Self.postgresExpression:
      return try analyzer.inDialect(nil) { () throws(SQLError) in try all(call.arguments, scope).first }
    case .function(let call) where call.name.count == 1: return try mysqlCall(call, scope)
    case .function(let call) where call.name[0] != "mysql": return try storedFunction(call, scope)
    default: return nil
    }
  }

  /// Encloses an expression of the catalog within a statement of MySQL's dialect.
  static let postgresExpression = ["pg_catalog", "expression"]

  /// The catalog keeps expressions in PostgreSQL's syntax. Those with MySQL's meaning are enclosed:
  ///
  ///     mysql.expression(value, 'its text')  and with a third argument, converted to that one's type; a fourth is a feature level
  ///     mysql.fitted(value, 'MySQLType', 'column', mode)
  func enclosedMySQL(_ call: FunctionCall, _ scope: Scope) throws(SQLError) -> TypedExpression {
    let others = try all(Array(call.arguments.dropFirst()), scope)
    return try analyzer.inDialect([]) { () throws(SQLError) in
      if call.name[1] == "expression", !others.isEmpty {
        let level = UInt32(clamping: others.dropFirst(2).first?.literal?.integerValue ?? 0)
        let outerLevel = exchange(&analyzer.expressionLevel, with: level)
        defer { analyzer.expressionLevel = outerLevel }
        let value = try analyze(call.arguments[0], scope)
        return others.count == 1
          ? value
          : try typing.converted(
            typing.isBit(value) ? typing.retyped(value, value.type) : typing.unrounded(value),
            to: MySQLValue.Kind(others[1].type).isTemporal ? others[1].type : others[1].type.wide)
      }
      guard ["fitted", "warning"].contains(call.name[1]), others.count == 3,
        let type = others[0].literal?.textValue.flatMap(MySQLType.init(encoded:))
      else { throw typing.noFunction(call, others.map(\.type)) }
      let mode = MySQLMode(rawValue: UInt32(clamping: others[2].literal?.integerValue ?? 0))
      var value = try analyze(call.arguments[0], scope)
      if typing.isBit(value) { value = try typing.copied(value, to: type) }
      // MODIFY keeps leading and trailing zeros, unlike an assignment.
      if type.isText || type.stored == .bytea, type.labels.isEmpty { value = try typing.formatted(value) ?? value }
      value = try typing.fitted(
        value, type, analyzer.available(type.stored), column: others[1].literal?.textValue ?? "", mode)
      return call.name[1] == "warning" ? value.warningOfFits : value
    }
  }

  func mysqlCall(_ call: FunctionCall, _ scope: Scope) throws(SQLError) -> TypedExpression? {
    if let value = try mysqlAggregate(call, scope) { return RevisedCalls(analyzer)?.window(value) ?? value }
    guard call.over == nil else { return nil }
    let name = call.name[0]
    if let other = try typing.rewritten(call) {
      let value = try analyze(other, scope)
      return name == "_value" && call.arguments.count > 1 ? typing.userVariable(value) : value
    }
    let arguments = try all(call.arguments, scope)
    if let value = try RevisedCalls(analyzer)?.call(name, arguments) { return value }
    if let value = try typing.numberCall(name, arguments) { return value }
    if let value = try dates.call(name, arguments) { return value }
    if let value = try typing.otherCall(name, arguments) { return value }
    guard MySQLFunction.named(name, isRevised: analyzer.hasRevisedCalls).isEmpty else {
      return try typing.mysqlFunction(name, arguments)
    }
    if let value = try storedFunction(call, scope) { return value }
    // MySQL's SOUNDEX gives other codes than PostgreSQL's.
    return try plainCall(name, name == "soundex" ? [] : catalog.functions(named: name), arguments, call)
  }

  /// A call of a function that users have defined, in either dialect; nil if there is none.
  private func storedFunction(_ call: FunctionCall, _ scope: Scope) throws(SQLError) -> TypedExpression? {
    guard var function = routines(named: call.name, asOverloads: false).first(where: { $0.isMySQL && !$0.isProcedure })
    else {
      return try routine(call, scope).map { routine throws(SQLError) in try value(of: routine, at: call.location) }
    }
    guard call.arguments.count == function.arguments.count else {
      throw SQLError(
        mysql: 1318,
        "Incorrect number of arguments for FUNCTION \(function.name); expected \(function.arguments.count), got \(call.arguments.count)"
      )
    }
    guard ![.check, .defaultValue, .generation].contains(analyzer.clause) else {
      throw SQLError(
        mysql: 1901,
        "Function or expression '\(function.name)()' cannot be used in a default, check or generated column")
    }
    noteCall(of: function, at: call.location)
    let head = try MySQLParser.parseHead(stored: function.body)
    // The function makes its arguments fit.
    var arguments = try all(call.arguments, scope).map(typing.resolveUnknown)
    for (place, parameter) in zip(arguments.indices, head.parameters) {
      arguments[place] = try typing.unrounded(typing.copied(arguments[place], to: parameter.type))
    }
    if analyzer.changing.functions.contains(function.id), analyzer.seesChangingValues {
      function.volatility = .volatile
    }
    let result = resolved(function.result ?? .void)
    let collation = planner.image.available(head.result?.collation?.order ?? .general)
    let typed = RoutineCall(
      function: function, arguments: arguments, places: [],
      result: result.category == .string ? result.with(collation: collation) : result)
    if result == .uuid, analyzer.hasMySQLOrders {
      return try uuids.converted(value(of: typed, at: call.location), to: .mysqlUUID)
    }
    return typing.declaring(
      try value(of: typed, at: call.location), as: head.result?.stored.oid == result.oid ? head.result : nil)
  }
}

extension FunctionSignature {
  /// The aggregate `min` or `max`.
  static func extreme(_ name: String, of type: SQLType) -> FunctionSignature {
    FunctionSignature(
      kind: .aggregate, name: name, argumentTypes: [type], resultType: type, isStrict: false,
      implementation: .sqlite(name), parts: AggregateParts(partial: .sqlite(name), combine: .sqlite(name))
    ).ordered(as: type)
  }
}
