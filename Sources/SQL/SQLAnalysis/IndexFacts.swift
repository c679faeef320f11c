import Metadata
import SQLTypes

/// What the analysis must know about a table's indexes. A later stage answers, because it chooses the access paths.
package protocol IndexFacts: SendableMetatype {
  init(_ table: TableDefinition, _ id: Int, _ rangeTable: RangeTable, _ planner: Planner)

  /// Whether the value is a key of an index that has all rows, which may then give its order.
  func isIndexed(_ value: TypedExpression) -> Bool

  /// Whether the condition bounds a key of an index by values that are the same for all rows, even if they are volatile.
  func isSearchable(by condition: TypedExpression, _ rangeTable: RangeTable) -> Bool

  /// Whether an index gives the rows that meet the conditions in the order of the key.
  func givesOrder(of key: SortKey, where conjuncts: [TypedExpression], _ rangeTable: RangeTable) -> Bool

  /// Whether an index has its columns in the order of these keys, if columns with one value are left out.
  func givesOrder(of keys: [TypedExpression], beside constants: Set<TypedExpression>) -> Bool

  /// The tablets that may have rows which meet the conditions.
  static func tablets(
    of table: TableDefinition, _ id: Int, where conjuncts: [TypedExpression], _ rangeTable: RangeTable,
    _ planner: Planner
  ) -> RelationAccess
}

extension Analyzer {
  /// nil unless the relation is a table.
  func indexFacts(of id: Int) -> (any IndexFacts)? {
    guard case .table(let table) = rangeTable[id].source else { return nil }
    return planner.indexFacts.init(table, id, rangeTable, planner)
  }
}
