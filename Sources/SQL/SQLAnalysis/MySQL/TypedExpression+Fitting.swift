import MySQLValues
import SQLTypes

// Outside of strict mode, MySQL makes values fit their columns and warns. Only the compute node can warn.
extension TypedExpression {
  /// The same where the compute node makes the value fit.
  package var warningOfFits: TypedExpression {
    replacingLaxFit { call in
      call.signature = FunctionSignature(
        kind: .function, name: "_fit", argumentTypes: call.signature.argumentTypes, resultType: call.type,
        isStrict: false, volatility: .volatile, implementation: .sqlite("mysql_local"))
    }
  }

  /// The same where a tablet fails if the value does not fit: see `SQLState.valueNeedsWarning`.
  package var probingFits: TypedExpression {
    replacingLaxFit { $0.arguments[$0.arguments.count - 3] = .integer(Int(ColumnFit.probing)) }
  }

  /// Whether this is a call of `_fit` that replaces NULL.
  var isFitReplacingNull: Bool {
    guard case .call(let call) = unwrapped, call.signature.name == "_fit" else { return false }
    return ColumnFit.replacesNull(call.arguments[call.arguments.count - 2].literal?.integerValue ?? 0)
  }

  private func replacingLaxFit(_ change: (inout Call) -> Void) -> TypedExpression {
    if case .coalesce(let items, let type) = self {
      return .coalesce([items[0].replacingLaxFit(change)] + items.dropFirst(), type)
    }
    guard case .call(var call) = self, call.signature.name == "_fit",
      call.arguments[call.arguments.count - 3].literal == .integer(0)
    else { return self }
    change(&call)
    return .call(call)
  }
}
