import Metadata
import TabletSQL

// Tells shards which updates can change the rows that a statement finds, so that predicate locks need not examine the others.
extension RelationAccess {
  /// - Parameters:
  ///   - expressions: those that select the rows; nil: any column may.
  ///   - condition: the WHERE of a statement without joins.
  package mutating func noteSearch(
    by expressions: [TypedExpression]?, where condition: TypedExpression?, _ rangeTable: RangeTable,
    _ paths: PathPlanner
  ) {
    let (image, conjuncts) = (paths.image, condition?.conjuncts ?? [])
    let isByUniqueKey =
      condition?.hasSubquery == false && paths.filtered(rangeID, by: conjuncts, rangeTable)?.findsOneRow == true
    var names: [String] = []
    for case .column(_, let index, _) in rangeTable.columns(in: expressions ?? [], of: [rangeID]) {
      names.append(rangeTable[rangeID].columns[index].name)
    }
    for place in tablets.indices {
      tablets[place].searchedColumns = .max
      guard expressions != nil, let table = image.tables[tablets[place].tableID] else { continue }
      let hiddenKey = image.rowKey(of: table.id) == nil ? [TabletSchema.hiddenKeyColumn] : []
      let stored = hiddenKey + TabletSchema.columnNames(table)
      tablets[place].searchedColumns = names.reduce(0) { (bits: UInt64, name) in
        stored.firstIndex(of: name).map { bits | 1 &<< UInt64($0) } ?? .max
      }
      tablets[place].isSearchedByUniqueKey = isByUniqueKey
    }
  }
}

extension Query {
  /// Its WHERE, if its FROM has only one relation.
  var conditionWithoutJoins: TypedExpression? {
    guard case .select(let select) = body, select.from.count == 1, case .relation = select.from[0] else { return nil }
    return select.condition
  }

  /// Whether a condition may select rows because an outer join has found no partner in the relation.
  ///
  /// - Parameter isTested: an enclosing query has a condition on this one's columns.
  func mayAntiJoin(_ relation: Int, _ rangeTable: RangeTable, isTested: Bool = false) -> Bool {
    guard case .select(let select) = body else { return false }
    let (conditions, nullable) = (
      [select.condition, select.having].compactMap { $0 }, select.from.flatMap(\.nullableRelations)
    )
    return ownRelations.contains { id in
      let isTested = isTested || !rangeTable.columns(in: conditions, of: [id]).isEmpty
      let isAntiJoined = isTested && nullable.contains(id)
      guard case .subquery(let inner) = rangeTable[id].source else { return id == relation && isAntiJoined }
      return isAntiJoined
        ? QueryParts(of: inner, rangeTable).tables.contains(relation)
        : inner.mayAntiJoin(relation, rangeTable, isTested: isTested)
    }
  }

  /// The expressions that select the rows of a relation; nil if it is not in the query's own FROM.
  func search(of relation: Int) -> [TypedExpression]? {
    guard case .select(let select) = body, select.from.contains(where: { $0.relations.contains(relation) }) else {
      return nil
    }
    let order = limit == nil && offset == nil ? [] : orderBy.map(\.expression)
    return select.conditions + [select.having].compactMap(\.self) + order
  }
}
