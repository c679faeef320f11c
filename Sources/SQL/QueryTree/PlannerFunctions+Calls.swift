import SQLTypes

extension PlannerFunctions {
  /// Whether only the compute node can evaluate this call.
  package static func isComputeNodeOnly(_ call: TypedExpression.Call) -> Bool {
    if call.isRoutine { return true }
    if let name = implementationName(call.signature), implementations.contains(name) { return true }
    return looksUpNames(call.signature, call.arguments, call.type)
  }

  /// Whether the call needs the catalog for the names of `regclass` or a similar type.
  package static func looksUpNames(_ signature: FunctionSignature, _ arguments: [TypedExpression], _ result: SQLType)
    -> Bool
  {
    guard result.isRegistered || arguments.contains(where: { $0.type.namesObjects }) else { return false }
    return switch signature.implementation {
    case .sqlite: false
    case .inline(let text): text.contains("pg_in(") || text.contains("pg_out(")
    case .sqliteTyped: true
    }
  }
}
