import Metadata
import SQLTypes

/// Unless an index gives the order of GROUP BY, MariaDB keeps the groups in a temporary table. That has only the shown digits of each
/// SUM, MIN and MAX, so three rows of `1 / 3` add up to 0.9999.
struct GroupTable {
  private let analyzer: Analyzer
  private let query: Query
  /// Those of FROM that may have several rows, with the relations of a merged view or subquery in its place.
  private var relations: Set<Int> = []
  /// The columns that equal a constant.
  private var constants: Set<TypedExpression> = []
  /// The operands of each equality in WHERE and ON.
  private var equalities: [[TypedExpression]] = []

  /// nil unless MariaDB needs the table whichever plan it chooses. The query must not have ROLLUP or SQL_BIG_RESULT.
  init?(of query: Query, _ analyzer: Analyzer) {
    // For these aggregates, MariaDB sorts the rows.
    guard case .select(let select) = query.body, !select.groupBy.isEmpty,
      !query.ownExpressions.flatMap(\.aggregates).contains(where: { $0.isDistinct || $0.isList })
    else { return nil }
    (self.analyzer, self.query) = (analyzer, query)
    collect(select)
    findConstants()
    let keys = select.groupBy.map(resolved).filter { !isConstant($0) }
    guard !keys.isEmpty, !mayFollowIndex(keys) else { return nil }
  }

  /// The query whose aggregates get the shown digits of their arguments.
  var rounded: Query {
    var replacements: [TypedExpression: TypedExpression] = [:]
    for call in query.ownExpressions.flatMap(\.aggregates) where ["sum", "min", "max"].contains(call.signature.name) {
      guard let shown = call.arguments.first.flatMap({ analyzer.notes.shownArguments[$0] }) else { continue }
      var rounding = call
      rounding.arguments = [shown]
      replacements[.aggregate(call)] = .aggregate(rounding)
    }
    return query.mapExpressions { $0.replacing(replacements) }
  }

  private mutating func collect(_ select: Select) {
    for condition in select.conditions {
      for conjunct in condition.conjuncts {
        switch conjunct.unwrapped {
        case .call(let call) where call.signature.name == "=": equalities.append(call.arguments.map(resolved))
        case .distinct(let left, let right, isNegated: true, _): equalities.append([left, right].map(resolved))
        case .isNull(let value, isNegated: false): equalities.append([resolved(value), .constant(.null, value.type)])
        case .inList(let value, let items, isNegated: false) where Set(items).count == 1:
          equalities.append([value, items[0]].map(resolved))
        default: break
        }
      }
    }
    for id in select.from.flatMap(\.relations) {
      let source = analyzer.query(ofRelation: id)
      if let merged = source?.mergedSelect {
        collect(merged)
      } else if source?.hasOneRowAtMost != true {
        relations.insert(id)
      }
    }
  }

  /// With the expressions that columns of merged views and subqueries stand for.
  private func resolved(_ value: TypedExpression) -> TypedExpression {
    guard case .column(let id, let index, _) = value.unwrapped,
      let merged = analyzer.query(ofRelation: id)?.mergedSelect, index < merged.targets.count
    else { return value.unwrapped.mapChildren(resolved) }
    return resolved(merged.targets[index])
  }

  private func isConstant(_ value: TypedExpression) -> Bool {
    constants.contains(value) || value.relations.isDisjoint(with: relations) && !value.isVolatile
  }

  /// MariaDB reads a table in advance if constants give a unique key, so that its columns are constants too.
  private mutating func findConstants() {
    var former = (-1, -1)
    while former != (constants.count, relations.count) {
      former = (constants.count, relations.count)
      for pair in equalities where pair.contains(where: isConstant) { constants.formUnion(pair.filter(\.isColumn)) }
      relations = relations.filter {
        TableEstimates($0, analyzer.rangeTable, analyzer.planner.image)?.hasUniqueKey(among: constants) != true
      }
    }
  }

  private func mayFollowIndex(_ keys: [TypedExpression]) -> Bool {
    guard case .column(let id, _, _) = keys[0] else { return false }
    let isJoin = relations.count > 1
    // The first key of a join may determine the others, or stand for a column of another table.
    if isJoin, equalities.contains(where: { $0.contains(keys[0]) }) { return true }
    return analyzer.indexFacts(of: id)?.givesOrder(of: isJoin ? [keys[0]] : keys, beside: constants) == true
  }
}
