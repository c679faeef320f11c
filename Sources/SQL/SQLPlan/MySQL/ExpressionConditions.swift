import MySQLValues
import SQLTree
import SQLTypes

/// The errors and warnings of expressions outside of INSERT and UPDATE.
struct ExpressionConditions: AnalyzerPart {
  /// Each checked division copies its dividend, so only this many are nested.
  private static let maximumNesting = 4
  private static let checkedDivisor = "checked divisor"

  let analyzer: Analyzer

  /// MySQL skips operands, as in `b <> 0 AND a / b > 1`, where SQLite computes all of them. So such an expression gets no checks.
  /// nil for the others.
  func unchecked(_ expression: Expression, _ scope: Scope) throws(SQLError) -> TypedExpression? {
    guard analyzer.isProgramExpression || analyzer.mysql?.isSuperset(of: [.assigns, .strictComparisons]) == true,
      maySkipOperands(expression)
    else { return nil }
    let outer = exchange(&analyzer.isProgramExpression, with: false)
    defer { analyzer.isProgramExpression = outer }
    return try typing.withoutStrictComparisons { () throws(SQLError) in try expressions.analyze(expression, scope) }
  }

  private func maySkipOperands(_ expression: Expression) -> Bool {
    func isConstant(_ operand: Expression) -> Bool { if case .constant = operand { true } else { false } }
    switch expression {
    case .constant, .column, .caseWhen, .coalesce, .not, .isNull: return false
    case .binary(let name, _, .column, _) where ["+", "-", "*", "/", "%"].contains(name[0]): return false
    case .binary(_, let left, let right, _): return !isConstant(right) && left.map(isConstant) == false
    case .function(let call):
      return !["if", "ifnull", "coalesce", "mod", "_div"].contains(call.name[0])
        && !call.arguments.dropFirst().allSatisfy(isConstant)
    default: return true
    }
  }

  /// In a stored program, a division by zero fails a strict assignment, and warns elsewhere. NULL can be divided by zero.
  func divisor(_ value: TypedExpression, of dividend: TypedExpression) -> TypedExpression {
    guard let mode = analyzer.mysql, mode.isSuperset(of: [.assigns, .errorForDivisionByZero]), typing.hasExactFunctions,
      mode.contains(.strictComparisons) || analyzer.isProgramExpression, analyzer.rangeTable.entries.isEmpty,
      value.literal.map({ MySQLValue($0, value.type).double() == 0 }) != false,
      !value.isVolatile, !dividend.isVolatile, !dividend.callsRoutine, nesting(dividend) < Self.maximumNesting
    else { return value }
    let checked = call("_divisor", [value], value.type, onlyWarns: !mode.contains(.strictComparisons))
    return typing.call(
      Self.checkedDivisor, [dividend, checked], value.type, .inline("(CASE WHEN ($1) IS NOT NULL THEN $2 END)"))
  }

  private func nesting(_ value: TypedExpression) -> Int {
    let inner = value.children.map(nesting).max() ?? 0
    return if case .call(let call) = value, call.signature.name == Self.checkedDivisor { inner + 1 } else { inner }
  }

  /// In a program, a number can end in any white space, and an empty TEXT variable is the double 0.
  func tolerated(_ value: TypedExpression, as target: SQLType) -> TypedExpression {
    guard analyzer.mysql?.contains(.assigns) == true, value.literal == nil else { return value }
    var sql = "rtrim($1, char(9, 10, 11, 12, 13, 32))"
    if case .parameter = value, value.type.oid == SQLType.text.oid, target == .float8 || target == .bool {
      sql = "(CASE length($1) WHEN 0 THEN '0' ELSE \(sql) END)"
    }
    return typing.call("tolerated", [value], .text, .inline(sql))
  }

  /// Warns unless the whole text is a number of this kind.
  func numericText(_ value: TypedExpression, kind: String) throws(SQLError) -> TypedExpression {
    if let text = value.literal, (try? MySQLFunction.call("_numeric_text", [text, .text(kind)], .standard)) != nil {
      return value
    }
    return call("_numeric_text", [try typing.resolveUnknown(value), .text(kind)], .text, onlyWarns: true)
  }

  /// Warns of a decimal constant that no integer can hold.
  func noteCast(of value: TypedExpression, to type: MySQLType) {
    guard type.name == .bigint, value.kind == .decimal, let text = value.literal?.textValue,
      case let whole = text.prefix(while: { $0 != "." }), Int64(whole) == nil, UInt64(whole) == nil
    else { return }
    let target = type.isUnsigned ? "UNSIGNED INT" : "INT"
    analyzer.warnings.append(
      SQLError(mysql: 1916, "Got overflow when converting '\(text)' to \(target). Value truncated"))
  }

  private func call(_ check: String, _ arguments: [TypedExpression], _ type: SQLType, onlyWarns: Bool)
    -> TypedExpression
  {
    let names = onlyWarns ? ["_only_warning", check] : [check]
    return typing.call(names[0], names.map { .text($0) } + arguments, type, .mysqlCall)
  }
}
