import SQLTree
import SQLTypes

// A text has the collation of its operands (PostgreSQL 15 manual, 24.2.1). Its type carries it to whatever orders it.
extension TypeResolver {
  /// The expression with the collation of its operands, if it is a text.
  func collated(_ expression: TypedExpression) throws(SQLError) -> TypedExpression {
    guard let collation = try collations(of: expression.collatedOperands).first, expression.type.category == .string
    else { return expression }
    let type = expression.type.with(collation: collation)
    switch expression {
    case .call(var call):
      call.type = type
      return .call(call)
    case .aggregate(var call):
      (call.type, call.signature) = (type, call.signature.ordered(as: type))
      return .aggregate(call)
    case .window(var call):
      (call.type, call.signature) = (type, call.signature.ordered(as: type))
      return .window(call)
    case .caseWhen(let branches, let otherwise, _): return .caseWhen(branches, otherwise: otherwise, type)
    case .coalesce(let items, _): return .coalesce(items, type)
    case .extreme(let isGreatest, let items, _): return .extreme(isGreatest: isGreatest, items, type)
    default: return expression
    }
  }

  /// `<` or a similar operator in the order of a language, or any comparison of folded texts; nil for other calls.
  func collated(_ signature: FunctionSignature, _ operands: [TypedExpression], at location: SourceLocation)
    throws(SQLError) -> FunctionSignature?
  {
    let found = try collations(of: operands)
    if found.contains(.folded), signature.isNativeComparison {
      return FunctionSignature(
        kind: .infixOperator, name: signature.name, argumentTypes: signature.argumentTypes, resultType: .bool,
        implementation: .inline("($1 COLLATE \(SQLType.foldedCollation) \(signature.name) $2)"))
    }
    guard found.contains(where: { $0.locale != nil }), ["<", "<=", ">", ">="].contains(signature.name) else {
      return nil
    }
    guard found.count == 1 else {
      throw failure(
        .indeterminateCollation, "could not determine which collation to use for string comparison", at: location,
        hint: "Use the COLLATE clause to set the collation explicitly.")
    }
    return signature.ordered(as: SQLType.text.with(collation: found[0]))
  }

  /// The collations that compete. One that COLLATE names wins over those of columns.
  func collations(of operands: [TypedExpression]) throws(SQLError) -> [TextCollation] {
    let collated = operands.filter { $0.type.collation != nil }
    guard !collated.isEmpty else { return [] }
    let explicit = collated.filter(\.hasExplicitCollation)
    var found: [TextCollation] = []
    for collation in (explicit.isEmpty ? collated : explicit).compactMap(\.type.collation)
    where !found.contains(collation) {
      found.append(collation)
    }
    guard !explicit.isEmpty else { return found.filter { $0 != .standard } }
    guard found.count == 1 else {
      throw failure(
        .collationMismatch,
        "collation mismatch between explicit collations \"\(found[0].name)\" and \"\(found[1].name)\"")
    }
    return found
  }
}

extension TypedExpression {
  /// The operands from which it takes its collation.
  fileprivate var collatedOperands: [TypedExpression] {
    switch self {
    case .call(let call): call.arguments
    case .aggregate(let call): call.arguments
    case .window(let call): call.arguments
    case .caseWhen, .coalesce, .extreme: children
    default: []
    }
  }

  var hasExplicitCollation: Bool {
    if case .collate = self { return true }
    return type.collation != nil && collatedOperands.contains(where: \.hasExplicitCollation)
  }
}

extension FunctionSignature {
  /// A comparison, `min` or `max` in the order of the type; other functions stay as they are.
  func ordered(as type: SQLType) -> FunctionSignature {
    guard let collation = type.sqliteOrderCollation, kind == .infixOperator || name == "min" || name == "max" else {
      return self
    }
    // The inner parentheses tell `isNativeComparison` that no index has this order.
    let sql = FunctionImplementation.inline(
      kind == .infixOperator ? "(($1 COLLATE \(collation)) \(name) $2)" : "\(name)($1 COLLATE \(collation))")
    return FunctionSignature(
      kind: kind, name: name, argumentTypes: argumentTypes, resultType: resultType, isStrict: isStrict,
      implementation: sql, parts: parts.map { _ in AggregateParts(partial: sql, combine: sql) })
  }
}
