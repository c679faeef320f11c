import Metadata
import SQLTypes

/// `xmin` is a hash. This finds the uses that need PostgreSQL's transaction IDs: see `PlanDependencies.refusal`.
///
/// The type `xid` has no order and no arithmetic, so queries get these by way of its text.
struct TransactionIDs: AnalyzerPart {
  let analyzer: Analyzer

  private static let ordering: Set<String> = ["<", "<=", ">", ">=", "min", "max"]
  private static let current: Set<String> = ["txid_current", "txid_current_if_assigned", "pg_current_xact_id"]

  /// The type, or the one that stands for it below its feature level.
  func available(_ type: SQLType) -> SQLType {
    guard planner.image.featureLevel < FeatureLevel.transactionIDs else { return type }
    return type == .xid8 ? .int8 : type.elementType == .xid8 ? .int8Array : type
  }

  /// Notes whether the operation orders `xmin`, or compares it with the current transaction.
  func note(_ value: TypedExpression) {
    if analyzer.dependencies.readsXmin, needsID(value) { analyzer.dependencies.needsTransactionIDs = true }
  }

  /// Notes whether `xmin` decides an order or forms groups. After its row's key, it does neither.
  func note(order: [SortKey], groups: [TypedExpression] = []) {
    guard analyzer.dependencies.readsXmin else { return }
    if order.indices.contains(where: { dependsOnXmin(order[...$0].map(\.expression)) }) || dependsOnXmin(groups) {
      analyzer.dependencies.needsTransactionIDs = true
    }
  }

  private func dependsOnXmin(_ keys: [TypedExpression]) -> Bool {
    let known = keys.flatMap(sources)
    return keys.flatMap(relations).contains { id in
      guard case .table(let table) = analyzer.rangeTable[id].source else { return false }
      let key = planner.image.rowKey(of: table.id)?.parts.map { $0.column - 1 } ?? Array(table.columns.indices)
      return !key.allSatisfy { column in known.contains { if case .column(id, column, _) = $0 { true } else { false } }
      }
    }
  }

  private func needsID(_ value: TypedExpression) -> Bool {
    switch value {
    case .and(let tests), .or(let tests): tests.contains(where: needsID)
    case .extreme(_, let items, _): items.contains(where: isXmin)
    case .call(let call) where call.signature.kind == .infixOperator && call.arguments.contains(where: isXmin):
      Self.ordering.contains(call.signature.name) || call.signature.name != "||" && calls(Self.current, in: value)
    case .aggregate(let call):
      (call.isDistinct || Self.ordering.contains(call.signature.name)) && call.arguments.contains(where: isXmin)
    case .window(let call): Self.ordering.contains(call.signature.name) && call.arguments.contains(where: isXmin)
    default: false
    }
  }

  private func isXmin(_ value: TypedExpression) -> Bool { !relations(withXminIn: value).isEmpty }

  /// The relations whose `xmin` the value is, perhaps after casts, arithmetic and subqueries.
  private func relations(withXminIn value: TypedExpression) -> [Int] {
    sources(of: value).flatMap { source -> [Int] in
      switch source {
      case .call(let call) where call.signature.name == "xmin": Array(source.relations)
      case .call(let call) where call.arguments.count == 1 || call.type.category == .numeric:
        call.arguments.flatMap(relations)
      case .caseWhen, .coalesce, .collate: source.children.flatMap(relations)
      default: []
      }
    }
  }

  /// What a subquery computes for the value, or else the value itself.
  private func sources(of value: TypedExpression) -> [TypedExpression] {
    switch value {
    case .subquery(let subquery) where subquery.kind == .scalar:
      domains.values(at: 0, of: subquery.query).flatMap(sources)
    case .column(let relation, let index, _) where analyzer.rangeTable.entries.indices.contains(relation):
      analyzer.query(ofRelation: relation).map { domains.values(at: index, of: $0).flatMap(sources) } ?? [value]
    default: [value]
    }
  }

  private func calls(_ names: Set<String>, in value: TypedExpression) -> Bool {
    value.contains { if case .call(let call) = $0 { names.contains(call.signature.name) } else { false } }
  }
}

extension AnalyzerPart {
  var transactionIDs: TransactionIDs { TransactionIDs(analyzer: analyzer) }
}
