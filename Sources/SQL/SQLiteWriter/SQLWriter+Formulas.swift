import SQLTypes

// Arithmetic on numerics as a `NumericFormula`.
extension SQLWriter {
  private static let operations: [String: NumericFormula.Step] = [
    "pg_numeric_add": .add, "pg_numeric_sub": .subtract, "pg_numeric_mul": .multiply,
  ]
  private static let aggregates: Set = ["pg_sum_numeric", "pg_avg_numeric", "pg_moments_numeric"]

  /// nil if a single call does it as well.
  mutating func formula(_ expression: TypedExpression) throws(SQLError) -> SQLText? {
    try formulaArguments(expression, replacingCalls: 2).map { .call(NumericFormula.functionName, $0, isStored: false) }
  }

  /// The arguments of a sum or average that computes its input itself; nil for other aggregates.
  mutating func formulaArguments(of call: TypedExpression.AggregateCall, _ implementation: FunctionImplementation)
    throws(SQLError) -> [SQLText]?
  {
    guard case .sqlite(let name) = implementation, Self.aggregates.contains(name), !call.isDistinct else { return nil }
    return try formulaArguments(call.arguments[0], replacingCalls: 1)
  }

  private mutating func formulaArguments(_ whole: TypedExpression, replacingCalls minimum: Int) throws(SQLError)
    -> [SQLText]?
  {
    // Indexes are found by the text of their expressions.
    guard fusesArithmetic, !inlinesConstants, !hasIndexedExpressions else { return nil }
    var (steps, operands, calls, room) = (
      [NumericFormula.Step](), [TypedExpression](), 0, NumericFormula.maximumOperands - 1
    )
    func add(_ part: TypedExpression) {
      var operand = part
      if case .call(let call) = part, case .sqlite(let name) = call.signature.implementation, replacements[part] == nil
      {
        if let step = Self.operations[name], room > 0 {
          (calls, room) = (calls + 1, room - 1)
          call.arguments.forEach(add)
          return steps.append(step)
        }
        if name == "pg_int_to_numeric", calls > 0 { (operand, calls) = (call.arguments[0], calls + 1) }
      }
      steps.append(.operand)
      operands.append(operand)
    }
    add(whole)
    return calls >= minimum ? [SQLText(value: .integer(NumericFormula(steps).packed))] + (try list(operands)) : nil
  }
}
