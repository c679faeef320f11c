import MySQLValues
import SQLTree
import SQLTypes

extension Analyzer {
  /// Runs the body in a dialect; nil is PostgreSQL's.
  func inDialect<Result>(_ mode: MySQLMode?, _ body: () throws(SQLError) -> Result) throws(SQLError) -> Result {
    let outer = mysql
    mysql = mode
    defer { mysql = outer }
    return try body()
  }

  /// In MySQL's dialect, names of columns may be in any letter case.
  func isSameName(_ one: String, _ other: String) -> Bool {
    one == other || mysql != nil && one.utf8.count == other.utf8.count && one.lowercased() == other.lowercased()
  }

  /// The expressions that mean something else in MySQL's dialect; nil for the others.
  func mysqlExpression(_ expression: Expression, _ scope: Scope) throws(SQLError) -> TypedExpression? {
    switch expression {
    case .constant(.bitString(let digits), _):
      return .constant(.blob(try ByteaText.parseHexadecimal(Array(digits.utf8).dropFirst())), .hexadecimalLiteral)
    case .constant(.decimal(let text), _) where text.lowercased().contains("e"):
      return .constant(.float(try FloatText.parseDouble(text)), .float8)
    case .constant(.decimal(let text), _) where Int64(text) == nil:
      return UInt64(text).map { .constant(.text(String($0)), .unsignedInteger) }
    case .inList(let value, let items, let isNegated, _):
      if case .row = value { return nil }
      let values = try comparable(all([value] + items, scope))
      return .inList(values[0], Array(values.dropFirst()), isNegated: isNegated)
    case .function(let call) where call.name == Self.postgresExpression:
      return try inDialect(nil) { () throws(SQLError) in try all(call.arguments, scope).first }
    case .function(let call) where call.name.count == 1: return try mysqlCall(call, scope)
    default: return nil
    }
  }

  /// Encloses an expression of the catalog within a statement of MySQL's dialect.
  static let postgresExpression = ["pg_catalog", "expression"]

  /// The catalog keeps expressions in PostgreSQL's syntax. Those with MySQL's meaning are enclosed:
  ///
  ///     mysql.expression(value, 'its text')  and with a third argument, converted to that one's type
  ///     mysql.fitted(value, 'MySQLType', 'column', mode)
  func enclosedMySQL(_ call: FunctionCall, _ scope: Scope) throws(SQLError) -> TypedExpression {
    let others = try all(Array(call.arguments.dropFirst()), scope)
    return try inDialect([]) { () throws(SQLError) in
      if call.name[1] == "expression", !others.isEmpty {
        let value = try analyze(call.arguments[0], scope)
        return others.count == 1
          ? value
          : try converted(value, to: MySQLValue.Kind(others[1].type).isTemporal ? others[1].type : others[1].type.wide)
      }
      guard call.name[1] == "fitted", others.count == 3,
        let type = others[0].literal?.textValue.flatMap(MySQLType.init(encoded:))
      else { throw noFunction(call, others.map(\.type)) }
      let mode = MySQLMode(rawValue: UInt16(clamping: others[2].literal?.integerValue ?? 0))
      var value = try analyze(call.arguments[0], scope)
      // MODIFY keeps leading zeros, unlike an assignment.
      if type.isText || type.stored == .bytea, type.labels.isEmpty { value = try zeroFilled(value) ?? value }
      return try fitted(value, type, type.stored, column: others[1].literal?.textValue ?? "", mode)
    }
  }

  func mysqlOperator(_ symbol: String, _ left: TypedExpression?, _ right: TypedExpression) throws(SQLError)
    -> TypedExpression
  {
    guard let left else {
      return try arithmetic("*", .integer(-1), right.type == .unsignedInteger ? retyped(right, .wholeNumber) : right)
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
      guard shown.contains(where: { $0.type == .unsignedInteger }) else { return retyped(result, .wholeNumber) }
      return try apply("_within_unsigned", [result], .unsignedInteger)
    }
    // A quotient shows four digits more than its dividend.
    let scales = shown.prefix(symbol == "/" ? 1 : 2).map(\.scale)
    let scaled = SQLType.decimal(scales) {
      symbol == "/" ? $0[0] + 4 : symbol == "*" ? $0[0] + $0[1] : max($0[0], $0[1])
    }
    guard let scale = scaled.numericPrecision?.scale, symbol == "/" || shown.contains(where: { $0.unrounded != $0 })
    else { return retyped(result, scaled) }
    return call("_shown", [.text("_shown"), result, .integer(scale)], scaled, .mysqlCall)
  }

  /// A division by zero gives NULL, or an error where a strict statement would store that.
  private func divisor(_ value: TypedExpression) -> TypedExpression {
    if let literal = value.literal, MySQLValue(literal, value.type).double() != 0 { return value }
    let fails =
      mysql?.isSuperset(of: [.strict, .errorForDivisionByZero]) == true
      && (clause == .values || clause == .updateSource)
    return call(
      "divisor", [value], value.type,
      .inline("(CASE WHEN NOT $1 THEN \(fails ? "pg_raise('22012', 'Division by 0')" : "NULL") ELSE $1 END)"))
  }
}

extension SQLType {
  /// The type without a limit that an assignment checks.
  var wide: SQLType { self == .int2 || self == .int4 ? .int8 : base }
}

extension TypedExpression {
  /// A quotient with all its digits.
  var unrounded: TypedExpression {
    if case .call(let call) = self, call.signature.name == "_shown" { call.arguments[1] } else { self }
  }
}
