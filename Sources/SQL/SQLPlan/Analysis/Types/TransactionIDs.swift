import SQLTree
import SQLTypes

/// `xmin` is a hash, and `xid8` is bigint. This finds the uses that need PostgreSQL's transaction IDs.
///
/// The type `xid` has no order and no arithmetic, so queries get these by way of its text.
struct TransactionIDs: AnalyzerPart {
  let analyzer: Analyzer

  private static let ordering: Set<String> = ["<", "<=", ">", ">=", "min", "max"]
  private static let current: Set<String> = ["txid_current", "txid_current_if_assigned", "pg_current_xact_id"]

  /// Warns if the operation orders `xmin`, computes with it, or compares it with the current transaction.
  func noting(_ value: TypedExpression) -> TypedExpression {
    guard analyzer.dependencies.readsXmin else { return value }
    if needsID(value) { analyzer.dependencies.note(.xmin) }
    return value
  }

  /// Warns if rows are sorted or grouped by `xmin`.
  func note(keys: [TypedExpression]) {
    if analyzer.dependencies.readsXmin, keys.contains(where: isXmin) { analyzer.dependencies.note(.xmin) }
  }

  private func needsID(_ value: TypedExpression) -> Bool {
    switch value {
    case .and(let tests), .or(let tests): tests.contains(where: needsID)
    case .extreme(_, let items, _): items.contains(where: isXmin)
    case .call(let call) where call.arguments.contains(where: isXmin):
      Self.ordering.contains(call.signature.name) || calls(Self.current, in: value)
        || call.signature.kind == .infixOperator && call.type.category == .numeric
    case .aggregate(let call):
      (call.isDistinct || Self.ordering.contains(call.signature.name)) && call.arguments.contains(where: isXmin)
    case .window(let call): Self.ordering.contains(call.signature.name) && call.arguments.contains(where: isXmin)
    default: false
    }
  }

  /// Whether it is `xmin`, perhaps after casts and subqueries.
  private func isXmin(_ value: TypedExpression) -> Bool {
    switch value {
    case .call(let call): call.signature.name == "xmin" || call.arguments.count == 1 && isXmin(call.arguments[0])
    case .caseWhen, .coalesce, .collate: value.children.contains(where: isXmin)
    case .subquery(let subquery):
      subquery.kind == .scalar && domains.values(at: 0, of: subquery.query).contains(where: isXmin)
    case .column(let relation, let index, _) where analyzer.rangeTable.entries.indices.contains(relation):
      analyzer.query(ofRelation: relation).map { domains.values(at: index, of: $0).contains(where: isXmin) } ?? false
    default: false
    }
  }

  private func calls(_ names: Set<String>, in value: TypedExpression) -> Bool {
    value.contains { if case .call(let call) = $0 { names.contains(call.signature.name) } else { false } }
  }

  // MARK: xid8

  /// The result of a cast. PostgreSQL reads a negative `xid8` as a number that no bigint can hold, so that is refused.
  func cast(_ value: TypedExpression, to name: TypeName) -> TypedExpression {
    guard name.isXid8, (value.type.elementType ?? value.type) == .int8, !analyzer.isForDisplay else { return value }
    analyzer.dependencies.castsToXid8 = true
    if case .constant(.integer(0...), _) = value { return value }
    if case .column = value { return value }
    // Stored expressions keep their translation.
    guard !value.type.isArray, !value.isVolatile, !analyzer.readsStoredText, !domains.isInTableDefinition else {
      analyzer.dependencies.note(.xid8)
      return value
    }
    return typing.call(
      "int8", [value], .int8,
      .inline("(CASE WHEN $1 < 0 THEN pg_raise('0A000', 'a negative xid8 is not supported') ELSE $1 END)"))
  }

  /// Warns if `pg_typeof` may show bigint for an `xid8`.
  func noteType(of value: TypedExpression) {
    guard (value.type.elementType ?? value.type) == .int8,
      analyzer.dependencies.castsToXid8 || calls(["pg_current_xact_id"], in: value)
    else { return }
    analyzer.dependencies.note(.xid8)
  }
}

extension AnalyzerPart {
  var transactionIDs: TransactionIDs { TransactionIDs(analyzer: analyzer) }
}

extension TypeName {
  /// Whether it names `xid8` or an array of it.
  package var isXid8: Bool { name == ["xid8"] || name == ["pg_catalog", "xid8"] }
}
