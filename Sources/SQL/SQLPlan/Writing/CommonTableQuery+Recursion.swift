import SQLTypes
import TabletSQL

extension CommonTableQuery {
  /// Returns its argument, and counts a row. A storage node of an older version runs the SQL without it.
  private static let counting = FunctionSignature(
    kind: .function, name: "recursion_row", argumentTypes: [.text], resultType: .text, isStrict: false,
    implementation: .inline(
      "(\(OptionalSQL.start)CASE WHEN pg_recursion_row() THEN \(OptionalSQL.end)$1"
        + "\(OptionalSQL.start) END\(OptionalSQL.end))"))

  /// The query, in which each row of the recursive term counts against the statement's memory.
  var countingRecursion: Query {
    guard isRecursive, case .setOperation(.union, let isAll, let left, var right) = query.body,
      case .select(var select) = right.body, let first = select.targets.first
    else { return query }
    select.targets[0] = .call(TypedExpression.Call(signature: Self.counting, arguments: [first], type: first.type))
    right.body = .select(select)
    var counted = query
    counted.body = .setOperation(.union, isAll: isAll, left: left, right: right)
    return counted
  }
}
