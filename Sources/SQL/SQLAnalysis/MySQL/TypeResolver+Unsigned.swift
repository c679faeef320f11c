import SQLTree
import SQLTypes

// PostgreSQL's functions and casts know nothing of the large values of `SQLType.unsignedBigint`.
extension TypeResolver {
  /// The value as a plain `bigint`; a large one is an error.
  func signed(_ value: TypedExpression) -> TypedExpression {
    guard value.type == .unsignedBigint else { return value }
    return call(
      "int8", [value], .int8,
      .inline("(CASE typeof($1) WHEN 'blob' THEN pg_raise('22003', 'bigint out of range') ELSE $1 END)"))
  }

  /// What a cast to another type begins with.
  func unsigned(_ value: TypedExpression, for target: SQLType, _ context: CastContext) -> TypedExpression {
    guard target.category == .string || [.numeric, .float4, .float8].contains(target.base) else {
      let isKept = target == .unsignedBigint || target.category == .pseudo || target == .int8 && context == .implicit
      return isKept ? value : signed(value)
    }
    return call(
      "numeric", [value], .numeric,
      .inline("(CASE typeof($1) WHEN 'blob' THEN ltrim($1, '0') ELSE CAST($1 AS TEXT) END)"))
  }
}

extension FunctionSignature {
  /// Whether it only compares, counts or picks its arguments.
  var takesLargeValues: Bool {
    kind == .infixOperator
      ? ["=", "<>", "<", "<=", ">", ">="].contains(name)
      : kind == .function
        ? ["num_nulls", "num_nonnulls", "pg_typeof"].contains(name)
        : ["count", "min", "max", "lag", "lead", "first_value", "last_value", "nth_value"].contains(name)
  }
}
