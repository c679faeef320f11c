import Metadata
import SQLTypes

/// Guesses how many rows of a table meet conditions, from its statistics and indexes. Values play no part, so one plan serves
/// all parameters.
package final class TableEstimates {
  /// For a table that was never analysed.
  private static let usualRows = 1000.0

  private let id: Int
  private let columns: [ColumnDefinition]
  private let statistics: TableStatistics?
  private let allIndexes: [IndexDefinition]
  package let indexes: [IndexDefinition]
  /// The key in whose order the rows are stored.
  package var rowKey: IndexDefinition? { allIndexes.first { $0.isRowKey } }

  package convenience init?(_ id: Int, _ rangeTable: RangeTable, _ image: Image) {
    guard case .table(let table) = rangeTable[id].source else { return nil }
    self.init(table, id, image)
  }

  package init(_ table: TableDefinition, _ id: Int, _ image: Image) {
    (self.id, columns, statistics) = (id, table.columns, image.statistics(of: table.id))
    allIndexes = image.indexes(of: table.id)
    indexes = allIndexes.allSatisfy { $0.servesAllRows } ? allIndexes : allIndexes.filter { $0.servesAllRows }
  }

  /// A table that was empty has probably been filled since.
  package var isAnalyzed: Bool { statistics?.rowCount ?? 0 > 0 }
  package var rows: Double { isAnalyzed ? Double(statistics?.rowCount ?? 0) : Self.usualRows }

  package func measured(_ column: Int) -> TableStatistics.Column? {
    isAnalyzed && column < columns.count ? statistics?.columns.first { $0.name == columns[column].name } : nil
  }

  /// The columns, from 0, that are a part of any index.
  package var indexedColumns: Set<Int> { Set(allIndexes.flatMap(\.parts).map { $0.column - 1 }) }

  package func uniqueKey(within columns: Set<Int>) -> IndexDefinition? {
    indexes.first { $0.isAlwaysUnique && $0.parts.allSatisfy { columns.contains($0.column - 1) } }
  }

  package func hasUniqueKey(within columns: Set<Int>) -> Bool { uniqueKey(within: columns) != nil }

  /// Whether the values include all columns of a unique key.
  package func hasUniqueKey(among values: some Sequence<TypedExpression>) -> Bool {
    hasUniqueKey(within: Set(values.compactMap(column)))
  }

  /// Whether the values include all columns of a unique key that is never NULL.
  package func identifiesRow(_ values: [TypedExpression], _ rangeTable: RangeTable) -> Bool {
    var known: Set<Int> = []
    for case .column(id, let index, _) in values where rangeTable[id].columns[index].isNotNull { known.insert(index) }
    // The tablet's id only ever comes together with the row's key.
    return hasUniqueKey(within: known) || known.contains { rangeTable[id].columns[$0].name == RangeTable.tabletColumn }
  }

  package func distinctValues(_ column: Int) -> Double {
    hasUniqueKey(within: [column]) ? rows : measured(column).map { max(1, Double($0.distinctCount)) } ?? min(rows, 200)
  }

  /// The table's rows divided by those with one value. It exceeds `distinctValues` if many are NULL.
  package func spread(_ column: Int) -> Double {
    let present = max(1, rows - Double(measured(column)?.nullCount ?? 0))
    return min(rows, distinctValues(column) * rows / present)
  }

  package func widthBytes(_ column: Int) -> Int? { measured(column)?.widthBytes }

  /// The index of the table's column that the expression is.
  package func column(_ expression: TypedExpression) -> Int? {
    if case .column(id, let index, _) = expression.unwrapped { index } else { nil }
  }

  /// Whether grouping by these keys at least halves the rows. Without statistics, one column that is not unique does.
  package func hasFewGroups(_ keys: [TypedExpression]) -> Bool {
    let used = keys.compactMap(column)
    guard used.count == keys.count, !hasUniqueKey(within: Set(used)) else { return false }
    return isAnalyzed ? used.map(distinctValues).reduce(1, *) <= rows / 2 : used.count == 1
  }
}
