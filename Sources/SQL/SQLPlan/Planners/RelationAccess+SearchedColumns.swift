import Metadata
import TabletSQL

// Tells shards which updates can change the rows that a statement finds, so that predicate locks need not examine the others.
extension RelationAccess {
  /// - Parameter expressions: those that select the rows; nil: any column may.
  mutating func noteSearch(by expressions: [TypedExpression]?, _ rangeTable: RangeTable, _ image: Image) {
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
    }
  }
}

extension Query {
  /// The expressions that select the rows of a relation; nil if it is not in the query's own FROM.
  func search(of relation: Int) -> [TypedExpression]? {
    guard case .select(let select) = body, select.from.contains(where: { $0.relations.contains(relation) }) else {
      return nil
    }
    let order = limit == nil && offset == nil ? [] : orderBy.map(\.expression)
    return select.from.flatMap(\.conditions) + [select.condition, select.having].compactMap { $0 } + order
  }
}
