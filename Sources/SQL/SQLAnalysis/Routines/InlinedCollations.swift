import Metadata
import SQLTypes

/// Gives the parameters and the result of an inlined function the collations that they have in a real call.
struct InlinedCollations: AnalyzerPart {
  let analyzer: Analyzer
  let call: RoutineCall

  /// The name of a call that does not take its operand's collation. No SQL text spells it.
  static let boundary = "own collation"

  /// Older functions keep their results, which indexes and generated columns may store. Nothing stores a set.
  private var applies: Bool {
    (call.function.level >= StoredGeneration.inlinedCollations || call.function.returnsSet) && mysql == nil
  }

  /// CREATE FUNCTION has fixed the collations in a body with RETURN or BEGIN ATOMIC. Other bodies follow the call.
  func arguments() throws(SQLError) -> [TypedExpression] {
    guard applies else { return call.arguments }
    let ofCall = call.function.traits["body"] == nil ? try collation() : nil
    return try zip(call.arguments, call.function.inputs).map { value, input throws(SQLError) in
      try implicit(ofCall ?? planner.image.resolved(input.type).withoutDomain.collation, on: value)
    }
  }

  /// The result takes its collation from the arguments, whatever the body does.
  func result(_ value: TypedExpression) throws(SQLError) -> TypedExpression {
    guard applies, value.isCollatable else { return value }
    let collation = try collation() ?? call.result.withoutDomain.collation
    if let collation, try given().contains(where: \.hasExplicitCollation) { return .collate(value, collation) }
    return try implicit(collation, on: value)
  }

  private func given() throws(SQLError) -> [TypedExpression] { try call.arguments.map(typing.collated) }
  private func collation() throws(SQLError) -> TextCollation? { try typing.collations(of: given()).first }

  func implicit(_ collation: TextCollation?, on operand: TypedExpression) throws(SQLError) -> TypedExpression {
    let value = try typing.collated(operand)
    guard value.isCollatable, value.type.collation != collation || value.hasExplicitCollation else { return operand }
    return typing.call(
      Self.boundary, [.collate(value, collation ?? .standard)], value.type.with(collation: collation), .inline("$1"))
  }
}

extension TypedExpression {
  fileprivate var isCollatable: Bool { (type.elementType ?? type).category == .string }
}

extension FunctionDefinition {
  /// Its `StoredGeneration`, usually the feature level at which it was created or replaced; 0 below level 29.
  package var level: UInt32 {
    get { traits["level"].flatMap { UInt32($0) } ?? 0 }
    set { traits["level"] = newValue >= StoredGeneration.inlinedCollations ? String(newValue) : nil }
  }
}
