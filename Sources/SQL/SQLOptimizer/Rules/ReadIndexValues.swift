import Metadata
import SQLTypes

/// Lets conditions and ORDER BY read an `IndexValue` from its hidden column. Shards can then run them, and use the index.
struct ReadIndexValues: RewriteRule {
  private let rewriter: Rewriter

  init?(_ context: RuleContext) {
    let hasValues = context.facts.rangeTable.entries.contains {
      if case .table(let table) = $0.source { !table.valueAttributes.isEmpty } else { false }
    }
    guard hasValues else { return nil }
    rewriter = context.rewriter
  }

  func apply(to query: Query) -> Query? {
    guard case .select(var select) = query.body, query.ownExpressions.contains(where: \.callsRoutine) else {
      return nil
    }
    let own = replacements(in: select.from, where: select.condition)
    select.condition = select.condition.map(own.apply)
    select.from = select.from.map { node in
      node.mapConditions { condition, filtered in replacements(in: filtered, where: condition).apply(to: condition) }
    }
    var result = query.with(select)
    if !select.isGrouped, !select.hasWindows, select.distinct == .no {
      result.orderBy = query.orderBy.map { $0.by($0.expression.replacing(own.keys)) }
    }
    return result
  }

  private struct Replacements {
    var keys: [TypedExpression: TypedExpression] = [:]
    /// Conditions of partial indexes whose terms the query has.
    var conditions: [(terms: [TypedExpression], column: TypedExpression)] = []

    func apply(to condition: TypedExpression) -> TypedExpression {
      let rest = condition.conjuncts.filter { term in
        !term.callsRoutine || !conditions.contains { $0.terms.contains(term) }
      }
      return .all(conditions.map(\.column) + rest.map { $0.replacing(keys) }) ?? condition
    }
  }

  private func replacements(in from: [FromNode], where condition: TypedExpression?) -> Replacements {
    var found = Replacements()
    let terms = Set(condition?.conjuncts ?? [])
    for id in from.flatMap(\.unpaddedRelations) {
      guard case .table(let table) = rewriter.rangeTable[id].source, !table.valueAttributes.isEmpty else { continue }
      let stored = rewriter.pathPlanner.expressions(of: table)
      let row = table.columns.indices.map {
        ($0, TypedExpression.column(relation: id, index: $0, rewriter.rangeTable[id].columns[$0].type))
      }
      func analyzed(_ text: String) -> TypedExpression? {
        try? stored.key(text).replacingColumns(of: stored.relation, Dictionary(uniqueKeysWithValues: row))
      }
      for value in rewriter.image.indexes(of: table.id).computedValues {
        // A function may have been replaced by one that is inlined. The stored values are not those of its new body.
        guard let key = analyzed(value.expression), key.callsRoutine, !key.relations.isEmpty else { continue }
        if let text = value.condition?.expression {
          guard let needed = analyzed(text), terms.isSuperset(of: needed.conjuncts) else { continue }
        }
        let column = rewriter.rangeTable.indexValue(value.number, key.type, of: id)
        found.keys[key] = column
        if terms.isSuperset(of: key.conjuncts) { found.conditions.append((key.conjuncts, column)) }
      }
    }
    return found
  }
}

extension FromNode {
  /// The entries that no outer join pads with nulls. A function of NULL need not be NULL.
  fileprivate var unpaddedRelations: [Int] {
    guard case .join(let kind, let left, let right, _) = self else { return relations }
    return (kind == .right || kind == .full ? [] : left.unpaddedRelations)
      + (kind == .left || kind == .full ? [] : right.unpaddedRelations)
  }
}
