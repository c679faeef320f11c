import Metadata

/// An inner join of analysed tables with plain indexes, whose order is still open.
struct InnerJoin {
  let select: Select
  /// Those of WHERE and of each ON.
  let conjuncts: [TypedExpression]
  let tables: [Int: TableEstimates]

  init?(_ query: Query, _ rangeTable: RangeTable, _ image: Image) {
    guard case .select(let select) = query.body, !select.isOrdered, query.ownRelations.count > 1,
      select.from.allSatisfy(\.nullableRelations.isEmpty)
    else { return nil }
    var tables: [Int: TableEstimates] = [:]
    for id in query.ownRelations {
      let indexes = rangeTable[id].indexes
      guard let estimates = TableEstimates(id, rangeTable, image), estimates.isAnalyzed,
        indexes.keys.isEmpty, indexes.expressions.isEmpty, indexes.conditions.isEmpty
      else { return nil }
      tables[id] = estimates
    }
    (self.select, self.tables) = (select, tables)
    conjuncts = select.conditions.flatMap(\.conjuncts)
  }

  /// The SELECT that joins the tables in this order.
  func ordered(_ order: [Int]) -> Select {
    var result = select
    (result.from, result.condition, result.isOrdered) = (order.map { .relation($0) }, .all(conjuncts), true)
    return result
  }
}
