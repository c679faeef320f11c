import Metadata
import MySQLParser
import MySQLValues
import SQLTree
import SQLTypes

extension ExpressionAnalyzer {
  /// An operand of BETWEEN or CASE. Unlike `=` and `<`, these compare all digits in MySQL's dialect.
  func unrounded(_ operand: Expression, _ scope: Scope) throws(SQLError) -> TypedExpression {
    let value = try analyze(operand, scope)
    return mysql == nil ? value : typing.unrounded(value)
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
    case .collate(.function(let cast), let name, _):
      try QueryForms(analyzer: analyzer, scope: scope).checkCollation(name, of: cast)
      return nil
    case .subquery(let subquery):
      let value = try ExpressionConditions(analyzer: analyzer).subquery(subquery, scope)
      return RepeatedSubqueries(analyzer: analyzer).drawingForEachRow(value.withoutIgnoredLimit, of: scope)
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
  ///     mysql.expression(value, 'its text')  and with a third argument, converted to that one's type; a fourth is its `StoredGeneration`
  ///     mysql.fitted(value, 'MySQLType', 'column', mode)
  func enclosedMySQL(_ call: FunctionCall, _ scope: Scope) throws(SQLError) -> TypedExpression {
    let others = try all(Array(call.arguments.dropFirst()), scope)
    return try analyzer.inDialect([]) { () throws(SQLError) in
      if call.name[1] == "expression", !others.isEmpty {
        let level = UInt32(clamping: others.dropFirst(2).first?.literal?.integerValue ?? 0)
        let outerLevel = exchange(&analyzer.context.expressionLevel, with: level)
        defer { analyzer.context.expressionLevel = outerLevel }
        let value = try analyze(call.arguments[0], scope)
        // DEFAULT NOW(6) reads the clock at its column's precision, and never rounds.
        let rules = DateCalls.isNow(call.arguments[0]) ? [] : dateConversions.implicitRules
        return others.count == 1
          ? value
          : try typing.converted(
            typing.isBit(value) ? typing.retyped(value, value.type) : typing.unrounded(value),
            to: MySQLValue.Kind(others[1].type).isTemporal ? others[1].type : others[1].type.wide,
            rules.contains(.rounding) ? rules.union(.cast) : nil)
      }
      guard ["fitted", "warning"].contains(call.name[1]), others.count == 3,
        let type = others[0].literal?.textValue.flatMap(MySQLType.init(encoded:))
      else { throw typing.noFunction(call, others.map(\.type)) }
      let mode = MySQLMode(rawValue: UInt32(clamping: others[2].literal?.integerValue ?? 0))
      var value = try analyze(call.arguments[0], scope)
      if typing.isBit(value) { value = try typing.copied(value, to: type) }
      // MODIFY keeps leading and trailing zeros and all digits of a double, unlike an assignment.
      if type.isText || type.stored == .bytea, type.labels.isEmpty {
        value = try value.kind == .double ? typing.converted(value, to: .text) : typing.formatted(value) ?? value
      }
      value = try typing.fitted(
        value, type, analyzer.available(type.stored), column: others[1].literal?.textValue ?? "", mode)
      return call.name[1] == "warning" ? value.warningOfFits : value
    }
  }

  func mysqlCall(_ call: FunctionCall, _ scope: Scope) throws(SQLError) -> TypedExpression? {
    if let value = try QueryForms(analyzer: analyzer, scope: scope).call(call) { return value }
    if let value = try MySQLAggregates(analyzer: analyzer).value(of: call, scope) {
      return RevisedCalls(analyzer)?.window(value) ?? value
    }
    guard call.over == nil else { return nil }
    let name = call.name[0]
    if let other = try typing.rewritten(call) {
      let value = try analyze(other, scope)
      guard name == "_value" else { return value }
      let isVariable = call.arguments.count > 1
      return mixed.sessionValue(isVariable ? typing.userVariable(value) : value, isVariable: isVariable)
    }
    if name == StoredFunctions.groupRow { return try StoredFunctions(analyzer: analyzer).groupRow(call, scope) }
    let arguments = try analyzer.literals.arguments(all(call.arguments, scope), of: name)
    if name == "_declared", let type = arguments.last?.literal?.textValue.flatMap(MySQLType.init(encoded:)) {
      return typing.declaring(
        try typing.fitted(arguments[0], type, analyzer.available(type.stored), column: "", []), as: type)
    }
    if let value = try mixed.call(name, arguments) { return value }
    if let value = try RareCalls(analyzer: analyzer).call(call, arguments) { return value }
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
    if let value = try StoredFunctions(analyzer: analyzer).value(of: call, scope) { return value }
    return try routine(call, scope).map { routine throws(SQLError) in try value(of: routine, at: call.location) }
  }
}

extension FunctionSignature {
  /// The aggregate `min` or `max`.
  package static func extreme(_ name: String, of type: SQLType) -> FunctionSignature {
    FunctionSignature(
      kind: .aggregate, name: name, argumentTypes: [type], resultType: type, isStrict: false,
      implementation: .sqlite(name), parts: AggregateParts(partial: .sqlite(name), combine: .sqlite(name))
    ).ordered(as: type)
  }
}
