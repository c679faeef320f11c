import Metadata
import SQLTypes

/// The WHERE of a scan of one table, if routines change what it reads. Both MySQL and PostgreSQL search an index with the first
/// values, and test other conditions with the present ones.
package final class ScanCondition {
  package let analyzer: Analyzer
  package let table: TableDefinition
  package let relation: Int
  package private(set) lazy var indexed: any IndexFacts = analyzer.planner.indexFacts.init(
    table, relation, analyzer.rangeTable, analyzer.planner)
  package var estimates: TableEstimates { TableEstimates(table, relation, analyzer.planner.image) }

  package init(analyzer: Analyzer, table: TableDefinition, relation: Int) {
    (self.analyzer, self.table, self.relation) = (analyzer, table, relation)
  }

  /// For MySQL's dialect: chooses each conjunct from the condition with the first values, or from the one with the present values.
  package func combining(_ fixed: TypedExpression, with present: () throws(SQLError) -> TypedExpression)
    throws(SQLError)
    -> TypedExpression
  {
    let routines = analyzer.dependencies.volatileRoutines
    let changing = try present()
    guard changing.conjuncts.count == fixed.conjuncts.count else { return fixed }
    var hasLateTest = false
    let conjuncts = zip(fixed.conjuncts, changing.conjuncts).flatMap { first, later -> [TypedExpression] in
      if isComputedOnce(first, later) || !later.usesVariable && !later.isVolatile { return [first] }
      hasLateTest = true
      return indexed.isSearchable(by: first, analyzer.rangeTable) && !first.isVolatile ? [first, later] : [later]
    }
    if !hasLateTest { analyzer.dependencies.volatileRoutines = routines }
    return analyzer.typing.conjunction(conjuncts)
  }

  private func isComputedOnce(_ condition: TypedExpression, _ later: TypedExpression) -> Bool {
    if condition.relations.isEmpty || condition.hasSubquery { return true }
    switch condition {
    case .inList(let value, let items, _):
      guard case .column = value.unwrapped else { return false }
      return items.allSatisfy(\.relations.isEmpty)
    case .call(let call):
      guard call.signature.name == "=", indexed.isSearchable(by: condition, analyzer.rangeTable) else { return false }
      // A function is called again for each further row that the index finds.
      return later.usesVariable || estimates.hasUniqueKey(among: call.arguments)
    default: return false
    }
  }
}

extension ScanCondition {
  /// nil unless FROM is a single table.
  package convenience init?(of from: [FromNode], _ analyzer: Analyzer) {
    guard from.count == 1, case .relation(let id) = from[0], case .table(let table) = analyzer.rangeTable[id].source
    else { return nil }
    self.init(analyzer: analyzer, table: table, relation: id)
  }
}
