import Metadata
import SQLTree
import SQLTypes

// A text has the collation of its operands (PostgreSQL 15 manual, 24.2.1). Its type carries it to whatever orders it.
extension TypeResolver {
  /// The expression with the collation of its operands, if it is a text.
  func collated(_ expression: TypedExpression) throws(SQLError) -> TypedExpression {
    let collation = try collations(of: expression.collatedOperands).first
    guard let order = collation ?? (expression.isExtreme ? language(of: expression.collatedOperands) : nil),
      expression.type.category == .string
        || ordersParts && !order.isFolded && (collation == nil || expression.type.elementType?.category == .string)
    else { return expression }
    let type = expression.type.with(collation: order)
    switch expression {
    case .call(var call):
      call.type = type
      return .call(call)
    case .aggregate(var call):
      (call.type, call.signature) = (collation == nil ? call.type : type, call.signature.ordered(as: type))
      return .aggregate(call)
    case .window(var call):
      (call.type, call.signature) = (collation == nil ? call.type : type, call.signature.ordered(as: type))
      return .window(call)
    case .caseWhen(let branches, let otherwise, _): return .caseWhen(branches, otherwise: otherwise, type)
    case .coalesce(let items, _): return .coalesce(items, type)
    case .extreme(let isGreatest, let items, _): return .extreme(isGreatest: isGreatest, items, type)
    case .array(let items, _): return .array(items, type)
    case .element(let array, let index, _): return .element(array, index: index, type)
    default: return expression
    }
  }

  /// `<` or a similar operator in the order of a language, or any comparison of folded texts; nil for other calls.
  func collated(_ signature: FunctionSignature, _ operands: [TypedExpression], at location: SourceLocation)
    throws(SQLError) -> FunctionSignature?
  {
    let found = try collations(of: operands)
    if let folding = found.first(where: \.isFolded), signature.isNativeComparison {
      let name = SQLType.text.with(collation: folding).sqliteCollation ?? ""
      return FunctionSignature(
        kind: .infixOperator, name: signature.name, argumentTypes: signature.argumentTypes, resultType: .bool,
        implementation: .inline("($1 COLLATE \(name) \(signature.name) $2)"))
    }
    guard ["<", "<=", ">", ">="].contains(signature.name) else { return nil }
    let type = operands[0].type.isOrderedByParts ? operands[0].type : .text
    if let language = language(of: operands) { return signature.ordered(as: type.with(collation: language)) }
    guard found.contains(where: { $0.locale != nil }) else { return nil }
    guard found.count == 1 else {
      throw failure(
        .indeterminateCollation, "could not determine which collation to use for string comparison", at: location,
        hint: "Use the COLLATE clause to set the collation explicitly.")
    }
    return signature.ordered(as: type.with(collation: found[0]))
  }

  /// The left operand of IN, IS DISTINCT FROM or NULLIF, in the folding collation that the others bring. SQLite asks only this one.
  func folded(_ value: TypedExpression, like others: [TypedExpression]) throws(SQLError) -> TypedExpression {
    guard mysql == nil, !value.type.isFolded, value.type.category == .string, others.contains(where: \.type.isFolded),
      let folding = try collations(of: [value] + others).first(where: \.isFolded)
    else { return value }
    return .collate(value, folding)
  }

  /// Whether arrays, composite values and `citext` sort by the languages of their texts.
  var ordersParts: Bool { mysql == nil && hasFunctions(after: .formerRoutines) }

  /// The database's collation, if the operands have no other, and a language then orders them or their parts.
  func language(of operands: [TypedExpression]) -> TextCollation? {
    if let type = operands.first?.type, type.isOrderedByParts {
      guard ordersParts, !type.holdsNames, operands.allSatisfy({ $0.type.collation ?? .standard == .standard }) else {
        return nil
      }
      let language = planner.session.language(in: planner.image) ?? .standard
      let parts = hasNewestFunctions ? type.orderCollations(default: language) : type.textCollations(default: language)
      return parts.contains { $0.locale != nil } ? language : nil
    }
    let texts = [SQLType.text, .varchar, .bpchar, .unknown].map(\.oid)
    let types = operands.map { $0.type.isArray ? $0.type.elementType ?? $0.type : $0.type }
    guard mysql == nil, types.allSatisfy({ texts.contains($0.stored.oid) }), !operands.isEmpty,
      types.allSatisfy({ $0.collation ?? $0.withoutDomain.collation ?? .standard == .standard })
    else { return nil }
    return planner.session.language(in: planner.image)
  }

  /// The collations that compete. One that COLLATE names wins over those of columns.
  func collations(of operands: [TypedExpression]) throws(SQLError) -> [TextCollation] {
    let collated = operands.filter { $0.type.collation != nil }
    guard !collated.isEmpty else { return [] }
    let explicit = collated.filter(\.hasExplicitCollation)
    var found: [TextCollation] = []
    for collation in (explicit.isEmpty ? analyzer.literals.deciding(collated) : explicit).compactMap(\.type.collation)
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
    case .call(let call): call.signature.name == InlinedCollations.boundary || call.givesJSONText ? [] : call.arguments
    case .aggregate(let call): call.arguments
    case .window(let call): call.arguments
    case .caseWhen, .coalesce, .extreme, .array, .element: children
    default: []
    }
  }

  /// Whether it picks the least or the greatest of its operands.
  fileprivate var isExtreme: Bool {
    switch self {
    case .aggregate(let call): ["min", "max"].contains(call.signature.name)
    case .window(let call): ["min", "max"].contains(call.signature.name)
    case .extreme: true
    default: false
    }
  }

  var hasExplicitCollation: Bool {
    if case .collate = self { return true }
    return type.collation != nil && collatedOperands.contains(where: \.hasExplicitCollation)
  }
}
