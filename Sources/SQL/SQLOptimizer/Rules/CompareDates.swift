import SQLTypes

/// In `day >= current_date - interval '7 days'`, the timestamp becomes a date once, instead of each date a timestamp. An index on
/// the column then serves the condition.
struct CompareDates: RewriteRule {
  static let settings: [Rule] = [.compareDates]
  private static let mirrored = ["<": ">", "<=": ">=", ">": "<", ">=": "<="]
  private static let dayOf = conversion("pg_timestamp_to_date($1)")
  private static let firstDayFrom = conversion(
    "(pg_timestamp_to_date($1) + (pg_date_compared(pg_timestamp_to_date($1)) < $1))")

  private let paths: PathPlanner

  init(_ context: RuleContext) { paths = context.facts.paths }

  func apply(to query: Query) -> Query? {
    guard case .select(var select) = query.body else { return nil }
    func changed(_ condition: TypedExpression) -> TypedExpression {
      switch condition {
      case .and, .or, .not: condition.mapChildren(changed)
      case .call(let call): compared(call) ?? condition
      default: condition
      }
    }
    select.condition = select.condition.map(changed)
    select.from = select.from.map { $0.mapConditions { condition, _ in changed(condition) } }
    return query.with(select)
  }

  private func compared(_ call: TypedExpression.Call) -> TypedExpression? {
    let isMirrored = call.signature.argumentTypes == [.timestamp, .date]
    guard isMirrored || call.signature.argumentTypes == [.date, .timestamp], call.signature.kind == .infixOperator,
      let other = Self.mirrored[call.signature.name]
    else { return nil }
    let (column, moment) = (call.arguments[isMirrored ? 1 : 0], call.arguments[isMirrored ? 0 : 1])
    let name = isMirrored ? other : call.signature.name
    guard case .column = column, moment.relations.isEmpty, moment.isPushable,
      let signature = paths.functions.infixOperators(named: name).first(where: { $0.argumentTypes == [.date, .date] })
    else { return nil }
    let day = TypedExpression.Call(
      signature: name == "<=" || name == ">" ? Self.dayOf : Self.firstDayFrom, arguments: [moment], type: .date)
    return .call(TypedExpression.Call(signature: signature, arguments: [column, .call(day)], type: .bool))
  }

  private static func conversion(_ sql: String) -> FunctionSignature {
    FunctionSignature(
      kind: .function, name: "day", argumentTypes: [.timestamp], resultType: .date, implementation: .inline(sql))
  }
}
