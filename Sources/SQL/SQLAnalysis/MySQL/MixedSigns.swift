import MySQLValues
import SQLTypes

/// MariaDB describes a choice between signed and unsigned integers as a decimal, as in `IFNULL(u, 0)`. It is computed as a `bigint`.
struct MixedSigns: AnalyzerPart {
  let analyzer: Analyzer

  /// The type that clients are told; nil for other columns.
  func type(ofColumn index: Int, in query: Query) -> MySQLType? {
    guard index < query.columns.count, query.columns[index].type == .int8, areMixed(query.values(ofColumn: index))
    else { return nil }
    return MySQLType(.decimal, length: 19, scale: 0)
  }

  private func areMixed(_ all: [TypedExpression]) -> Bool {
    let choices = all.filter { !$0.isNullLiteral }
    return choices.count > 1 && Set(choices.map(typing.isUnsigned)).count > 1 || choices.contains(where: isDecimal)
  }

  private func isDecimal(_ value: TypedExpression) -> Bool {
    switch value {
    case .coalesce(let items, _): areMixed(items)
    case .caseWhen(let branches, let otherwise, _): areMixed(branches.map(\.result) + [otherwise].compactMap(\.self))
    case .call(let call):
      ["+", "-", "*", "%"].contains(call.signature.name) && call.arguments.contains(where: isDecimal)
    case .aggregate(let call):
      ["min", "max"].contains(call.signature.name) && call.arguments.contains(where: isDecimal)
    case .column(let relation, let index, _):
      analyzer.query(ofRelation: relation).flatMap { type(ofColumn: index, in: $0) } != nil
    case .subquery(let subquery): subquery.kind == .scalar && type(ofColumn: 0, in: subquery.query) != nil
    default: false
    }
  }
}
