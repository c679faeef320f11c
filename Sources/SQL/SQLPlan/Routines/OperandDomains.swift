import Metadata
import SQLTypes

/// Expressions have the base types of domains. But an operator can be defined for a domain, so this finds an operand's domain.
struct OperandDomains: AnalyzerPart {
  let analyzer: Analyzer

  /// The name of a call whose signature has the declared type of its operand. No SQL text spells it.
  private static let mark = "declared as"

  /// The value's domain, or else its type.
  func type(of value: TypedExpression) -> SQLType {
    switch value {
    case .call(let call) where call.signature.name == Self.mark: return call.signature.resultType
    case .collate(let operand, _): return type(of: operand)
    case .element(let array, _, _): return array.type.elementType ?? value.type
    case .coalesce(let items, _), .extreme(_, let items, _): return common(items) ?? value.type
    case .caseWhen(let branches, let otherwise?, _): return common(branches.map(\.result) + [otherwise]) ?? value.type
    case .subquery(let subquery) where subquery.kind == .scalar: return type(at: 0, of: subquery.query)
    case .column(let relation, let index, _) where analyzer.rangeTable.entries.indices.contains(relation):
      switch analyzer.rangeTable[analyzer.proposedRows[relation] ?? relation].source {
      case .table(let table) where index < table.columns.count: return table.columns[index].type
      case .subquery(let query) where index < query.columns.count: return type(at: index, of: query)
      case .commonTable(let id): return analyzer.commonQueries[id].map { type(at: index, of: $0) } ?? value.type
      default: return value.type
      }
    default: return value.type
    }
  }

  func type(at column: Int, of query: Query) -> SQLType {
    func values(_ query: Query) -> [TypedExpression] {
      switch query.body {
      case .select(let select): Array(select.targets.dropFirst(column).prefix(1))
      case .values(let rows): rows.flatMap { $0.dropFirst(column).prefix(1) }
      case .setOperation(_, _, let left, let right): values(left) + values(right)
      }
    }
    return common(values(query)) ?? query.columns.dropFirst(column).first?.type ?? .unknown
  }

  /// The domain that all the values have.
  func common(_ values: [TypedExpression]) -> SQLType? {
    guard let first = values.first.map(type), first != first.withoutDomain else { return nil }
    return values.dropFirst().allSatisfy { type(of: $0).oid == first.oid } ? first : nil
  }

  /// Marks a value that enters or leaves a domain, if that domain has an operator.
  func declaring(_ value: TypedExpression, as declared: SQLType) -> TypedExpression {
    guard mysql == nil, !planner.image.functions.isEmpty, !analyzer.isForDisplay, case let known = type(of: value),
      known.oid != declared.oid, hasOperator(known) || hasOperator(declared)
    else { return value }
    let signature = FunctionSignature(
      kind: .function, name: Self.mark, argumentTypes: [value.type], resultType: declared, implementation: .inline("$1")
    )
    return .call(.init(signature: signature, arguments: [value], type: value.type))
  }

  private func hasOperator(_ type: SQLType) -> Bool {
    type != type.withoutDomain
      && planner.image.functions.values.contains { $0.kind == "operator" && $0.key.argumentTypes.contains(type.oid) }
  }
}

extension AnalyzerPart {
  var domains: OperandDomains { OperandDomains(analyzer: analyzer) }
}
