import MySQLValues
import SQLTree
import SQLTypes

extension TypeResolver {
  func mysqlOperator(_ symbol: String, _ left: TypedExpression?, _ right: TypedExpression) throws(SQLError)
    -> TypedExpression
  {
    guard let left else {
      let isWide = right.type == .unsignedInteger || right.type == .unsignedBigint
      guard isWide else {
        return try arithmetic("*", .integer(-1), isUnsigned(right) ? retyped(right, .int8) : right)
      }
      let negated = try arithmetic("*", .integer(-1), retyped(number(right), .wholeNumber))
      return try right.literal == nil ? apply("_within_signed", [negated], .wholeNumber) : negated
    }
    if "+-*/%".contains(symbol) { return try arithmetic(symbol, left, right) }
    let test = try comparison(symbol, left, right)
    if symbol == "=", let indexed = try mixed.indexedEquality(left, right) { return .and([indexed, test]) }
    guard case .column = left, left.kind.isNumber, right.kind == .text, right.literal != nil,
      case let lax = try withoutStrictComparisons({ () throws(SQLError) in try comparison(symbol, left, right) }),
      lax != test
    else { return test }
    // In a strict write, `id = ''` is an error only if it finds a row.
    return .and([lax, .caseWhen([.init(condition: lax, result: test)], otherwise: nil, .bool)])
  }

  private func comparison(_ symbol: String, _ left: TypedExpression, _ right: TypedExpression) throws(SQLError)
    -> TypedExpression
  {
    if let range = try roundedRange(symbol, left, right) { return range }
    let pair = try comparable(roundedAlike([left, right]), by: symbol)
    return try operatorCall(["pg_catalog", symbol], pair[0], pair[1], at: -1)
  }

  func withoutStrictComparisons<Result>(_ body: () throws(SQLError) -> Result) throws(SQLError) -> Result {
    try ExpressionConditions(analyzer: analyzer).lax(body)
  }

  func arithmetic(_ symbol: String, _ left: TypedExpression, _ right: TypedExpression) throws(SQLError)
    -> TypedExpression
  {
    let operands = [try number(left), try number(right)]
    let type: SQLType =
      operands.contains { $0.kind == .double }
      ? .float8 : symbol == "/" || operands.contains { $0.kind == .decimal } ? .numeric : .int8
    let isWhole =
      symbol != "/" && operands.allSatisfy { $0.isInteger || $0.type == .unsignedInteger || $0.type == .wholeNumber }
    let full = withHiddenDigits(
      type == .numeric && !isWhole ? operands.map(variableDigits.withPresentDigits) : operands)
    var pair = try (full ?? operands).map { value throws(SQLError) in try converted(value, to: type) }
    if symbol == "/" || symbol == "%" {
      let checked = ExpressionConditions(analyzer: analyzer).divisor(pair[1], isEager: type != .numeric)
      pair[1] = try divisor(checked, givesNull: symbol == "/" && type == .numeric)
    }
    let extra = symbol == "/" ? analyzer.mysqlSettings.quotientDigits : 0
    let result: TypedExpression
    switch (symbol, type) {
    case ("/", .numeric) where extra != MySQLType.quotientDigits:
      result = try apply("_quotient", pair + [.integer(extra)], type)
    case ("%", .float8): result = try apply("_remainder", pair, type)
    case ("/", .numeric): result = try apply(hasExactFunctions ? "_quotient" : "_divide", pair, type)
    default: result = try operatorCall(["pg_catalog", symbol], pair[0], pair[1], at: -1)
    }
    if type == .float8 { return declaring(result, as: doubleType(from: operands, adding: extra)) }
    if isWhole { return try integerResult(result, of: symbol, operands) }
    let scaled = SQLType.decimal(operands.prefix(symbol == "/" ? 1 : 2).map(\.scale)) {
      symbol == "/" ? $0[0] + extra : symbol == "*" ? $0[0] + $0[1] : max($0[0], $0[1])
    }
    let rounds = symbol == "/" || full != nil || scaled == .finestDecimal
    return rounds ? shown(result, as: scaled) : retyped(result, scaled)
  }

  /// The result is unsigned if an operand is, and it is then an error if it is negative.
  func integerResult(_ result: TypedExpression, of symbol: String, _ operands: [TypedExpression]) throws(SQLError)
    -> TypedExpression
  {
    let unsigned = operands.map(isUnsigned)
    guard unsigned[0] || unsigned[1] && symbol != "%", symbol != "-" || mysql?.contains(.noUnsignedSubtraction) != true
    else {
      if result.contains(intoQueries: false, { if case .parameter = $0 { true } else { false } }) {
        analyzer.dependencies.needsSignedParameters = true
      }
      guard result.kind == .decimal else { return result }
      // Of a large unsigned value, the result may not fit the type that clients are told.
      let mayBeLarge = unsigned.contains(true) && !result.relations.isEmpty
      return try mayBeLarge ? apply("_within_signed", [result], .wholeNumber) : retyped(result, .wholeNumber)
    }
    if result.kind == .decimal { return try apply("_within_unsigned", [result], .unsignedInteger) }
    // Older tables have checks and generated columns such as `amount * -1`, and must go on taking rows.
    if symbol != "-", analyzer.isInOlderExpression, analyzer.clause == .check || analyzer.clause == .generation {
      return result
    }
    let hasSign = zip(operands, unsigned).contains { !$1 && $0.literal?.integerValue ?? -1 < 0 }
    let mayBeNegative = symbol == "-" || symbol != "%" && hasSign
    return declaring(try mayBeNegative ? apply("_within_unsigned", [result], .int8) : result, as: .unsigned)
  }

  /// A division by zero gives NULL, or an error where a strict statement would store that.
  ///
  /// - Parameter givesNull: the division itself returns NULL.
  private func divisor(_ value: TypedExpression, givesNull: Bool) throws(SQLError) -> TypedExpression {
    if let literal = value.literal, MySQLValue(literal, value.type).double() != 0 { return value }
    guard ExpressionConditions(analyzer: analyzer).isStoring
    else { return try givesNull ? value : nullIf(unrounded(value), converted(.integer(0), to: value.type)) }
    if hasExactFunctions { return value }
    return call(
      "divisor", [value], value.type, .inline("(CASE WHEN NOT $1 THEN pg_raise('22012', 'Division by 0') ELSE $1 END)"))
  }

  /// NULLIF. It names its first argument only once if the comparison needs no conversion of that.
  func nullIf(_ value: TypedExpression, _ other: TypedExpression) throws(SQLError) -> TypedExpression {
    let pair = try comparable(roundedAlike([value, other]))
    if pair[0].unwrapped == value.unwrapped, value.kind != .other, withHiddenDigits(value) == nil, hasExactFunctions {
      let order = TypedExpression.integer(pair[0].type.folding?.argument ?? 0)
      let result =
        try value.kind == .text || value.kind == .decimal
        ? apply("_nullif", [order, value, pair[1], .integer(value.kind == .decimal ? 1 : 0)], value.type)
        : call("nullif", [value, pair[1]], value.type, .inline("nullif($1, $2)"))
      return declaring(result, as: commonDeclaredType([value], value.type))
    }
    // Nested calls become one CASE.
    var (branches, tested) = ([TypedExpression.TypedBranch](), value)
    if case .caseWhen(let inner, let otherwise?, _) = value, inner.allSatisfy(\.result.isNullLiteral) {
      (branches, tested) = (inner, otherwise)
    }
    branches.append(.init(condition: try mysqlOperator("=", tested, other), result: .constant(.null, value.type)))
    return .caseWhen(branches, otherwise: tested, value.type)
  }
}

extension SQLType {
  /// The decimal with the largest scale.
  static let finestDecimal = decimal([38])

  /// The type without a limit that an assignment checks.
  var wide: SQLType { self == .int2 || self == .int4 ? .int8 : self == .unsignedBigint ? self : base }
}
