import SQLTypes

// SQL for one expression often names an operand several times, but a volatile routine must run once. `pg_keep` stores its
// arguments, and `pg_kept` returns one of them.
extension SQLWriter {
  /// - Parameter body: makes SQL from that of the operands, and calls no routine itself before it has used them.
  mutating func once(_ operands: [TypedExpression], _ body: ([SQLText]) -> SQLText) throws(SQLError) -> SQLText {
    let texts = try list(operands)
    guard place == .compute, operands.contains(where: { $0.isVolatile && $0.callsRoutine }) else { return body(texts) }
    let kept = body(texts.indices.map { "pg_kept(\($0))" })
    guard texts.indices.contains(where: { kept.plain.ranges(of: "pg_kept(\($0))").count > 1 }) else {
      return body(texts)
    }
    return "(CASE WHEN pg_keep(\(texts.joined(separator: ", "))) THEN \(kept) END)"
  }

  /// For the operand of CASE and the value of a domain, which the analysis has copied into several expressions.
  mutating func once(copiedInto parts: [TypedExpression], _ text: SQLText) throws(SQLError) -> SQLText {
    guard place == .compute, parts.count > 1, text.plain.contains("pg_routine(") else { return text }
    func calls(_ value: TypedExpression) -> [TypedExpression.Call] {
      if case .call(let call) = value, call.isRoutine { [call] } else { value.children.flatMap(calls) }
    }
    let copies = parts.flatMap(calls)
    guard copies.count > 1, copies.allSatisfy({ $0.signature === copies[0].signature }) else { return text }
    let value = try call(copies[0])
    guard text.plain.ranges(of: value.plain).count == copies.count,
      !text.replacing(value, with: "").plain.contains("pg_keep(")
    else {
      return text
    }
    return "(CASE WHEN pg_keep(\(value)) THEN \(text.replacing(value, with: "pg_kept(0)")) END)"
  }
}
