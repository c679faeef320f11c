import MySQLValues
import SQLTree
import SQLTypes

extension TypeResolver {
  func mysqlOperator(_ symbol: String, _ left: TypedExpression?, _ right: TypedExpression) throws(SQLError)
    -> TypedExpression
  {
    guard let left else {
      let isUnsigned = right.type == .unsignedInteger || right.type == .unsignedBigint
      guard isUnsigned else { return try arithmetic("*", .integer(-1), right) }
      let negated = try arithmetic("*", .integer(-1), retyped(number(right), .wholeNumber))
      return try right.literal == nil ? apply("_within_signed", [negated], .wholeNumber) : negated
    }
    guard "+-*/%".contains(symbol) else {
      let pair = try comparable([left, right], by: symbol)
      return try operatorCall(["pg_catalog", symbol], pair[0], pair[1], at: -1)
    }
    return try arithmetic(symbol, left, right)
  }

  func arithmetic(_ symbol: String, _ left: TypedExpression, _ right: TypedExpression) throws(SQLError)
    -> TypedExpression
  {
    let shown = [try number(left), try number(right)]
    let type: SQLType =
      shown.contains { $0.kind == .double }
      ? .float8 : symbol == "/" || shown.contains { $0.kind == .decimal } ? .numeric : .int8
    var pair = try shown.map { value throws(SQLError) in try converted(value.unrounded, to: type) }
    if symbol == "/" || symbol == "%" { pair[1] = divisor(pair[1]) }
    let result: TypedExpression
    switch (symbol, type) {
    case ("%", .float8): result = try apply("_remainder", pair, type)
    case ("/", .numeric): result = try apply("_divide", pair, type)
    default: result = try operatorCall(["pg_catalog", symbol], pair[0], pair[1], at: -1)
    }
    if type == .int8, symbol == "-", mysql?.contains(.noUnsignedSubtraction) == false,
      [left, right].contains(where: { declaredType(of: $0)?.isUnsigned == true })
    {
      return try apply("_within_unsigned", [result], type)
    }
    guard type == .numeric else { return result }
    if symbol != "/", shown.allSatisfy({ $0.isInteger || $0.type == .unsignedInteger || $0.type == .wholeNumber }) {
      guard shown.prefix(symbol == "%" ? 1 : 2).contains(where: { $0.type == .unsignedInteger }),
        symbol != "-" || mysql?.contains(.noUnsignedSubtraction) != true
      else {
        // Of a large unsigned value, the result may not fit the type that clients are told.
        let mayBeLarge = shown.contains { $0.type == .unsignedInteger } && !result.relations.isEmpty
        return try mayBeLarge ? apply("_within_signed", [result], .wholeNumber) : retyped(result, .wholeNumber)
      }
      return try apply("_within_unsigned", [result], .unsignedInteger)
    }
    // A quotient shows four digits more than its dividend.
    let scales = shown.prefix(symbol == "/" ? 1 : 2).map(\.scale)
    let scaled = SQLType.decimal(scales) {
      symbol == "/" ? $0[0] + 4 : symbol == "*" ? $0[0] + $0[1] : max($0[0], $0[1])
    }
    let rounds = symbol == "/" || shown.contains { $0.unrounded != $0 }
    if rounds, scales.contains(nil) { analyzer.dependencies.needsUnknownScale = true }
    guard let scale = scaled.numericPrecision?.scale, rounds else { return retyped(result, scaled) }
    let full = try storesHiddenDigits ? withExactDigits(result, symbol, pair, shown.map(\.unrounded.scale)) : result
    return call("_shown", [.text("_shown"), full, .integer(scale)], scaled, .mysqlCall)
  }

  /// A generated column or a default gets the digits that a query does not show.
  var storesHiddenDigits: Bool { analyzer.clause == .generation || analyzer.clause == .defaultValue }

  /// MySQL divides in groups of nine digits, and cuts off the rest. The result's type has its true scale.
  private func withExactDigits(_ result: TypedExpression, _ symbol: String, _ pair: [TypedExpression], _ scales: [Int?])
    throws(SQLError) -> TypedExpression
  {
    guard let left = scales[0], let right = scales[1] else { return result }
    guard symbol == "/" else { return retyped(result, .decimal([symbol == "*" ? left + right : max(left, right)])) }
    func groups(_ digits: Int) -> Int { (digits + 8) / 9 }
    let scale = min(36, 9 * max(groups(left) + groups(right), groups(left + right + 4)))
    let digits = TypedExpression.constant(.integer(Int64(scale)), .int4)
    let quotient = try apply("_divide", [builtIn("round", pair[0], digits), pair[1]], .numeric)
    return retyped(try builtIn("trunc", quotient, digits), .decimal([scale]))
  }

  /// A division by zero gives NULL, or an error where a strict statement would store that.
  private func divisor(_ value: TypedExpression) -> TypedExpression {
    if let literal = value.literal, MySQLValue(literal, value.type).double() != 0 { return value }
    let fails =
      mysql?.isSuperset(of: [.strict, .errorForDivisionByZero]) == true
      && (analyzer.clause == .values || analyzer.clause == .updateSource)
    return call(
      "divisor", [value], value.type,
      .inline("(CASE WHEN NOT $1 THEN \(fails ? "pg_raise('22012', 'Division by 0')" : "NULL") ELSE $1 END)"))
  }
}

extension SQLType {
  /// The type without a limit that an assignment checks.
  var wide: SQLType { self == .int2 || self == .int4 ? .int8 : self == .unsignedBigint ? self : base }
}

extension TypedExpression {
  /// A quotient with all its digits.
  var unrounded: TypedExpression {
    if case .call(let call) = self, call.signature.name == "_shown" { call.arguments[1] } else { self }
  }
}
