import Metadata
import SQLTypes

/// Whether an unsorted DISTINCT follows an index. MariaDB does so only for one table, and an index that begins with all result
/// columns. SQLite also does so for a join, and for an index that has only some of the columns.
struct DistinctScan {
  private static let unindexed = FunctionSignature(
    kind: .function, name: "unindexed", argumentTypes: [], isVariadic: true, resultType: .int8,
    implementation: .inline("(+$1)"))

  private let query: Query
  private let select: Select
  /// The tables with which the scan may begin.
  private let tables: [TableEstimates]

  /// nil also if a condition chooses the index.
  init?(_ query: Query, _ rewriter: Rewriter) {
    guard case .select(let select) = query.body, select.distinct == .all, query.orderBy.isEmpty, !select.isGrouped,
      !select.hasWindows
    else { return nil }
    let conditions = select.from.flatMap(\.conditions) + [select.condition].compactMap(\.self)
    let starts = select.from.filterable.sorted()
    for id in starts {
      let scan = ScanOrder(id, conditions, unread: Set(query.ownRelations), rewriter.rangeTable, rewriter.image)
      guard scan?.selectivity == 0 else { return nil }
    }
    (self.query, self.select) = (query, select)
    tables = starts.compactMap { TableEstimates($0, rewriter.rangeTable, rewriter.image) }
  }

  /// The order of the index that it follows; nil if it follows none.
  var indexOrder: [SortKey]? {
    guard tables.count == 1, let table = tables.first else { return nil }
    let values = select.targets.filter { !$0.isRowIndependent }.withoutRepeats
    let orders = table.indexes.sorted { $0.id > $1.id }.map { index in
      index.parts.prefix(values.count).compactMap { part in
        values.first { table.column($0) == part.column - 1 }
          .map { SortKey(expression: $0, isDescending: part.isDescending, nullsFirst: !part.isDescending) }
      }
    }
    return orders.first { !$0.isEmpty && $0.count == values.count }
  }

  /// The query as one shard must run it. SQLite follows no index for `+column`.
  var onShard: Query {
    guard indexOrder == nil else { return query }
    var result = select
    result.targets = select.targets.map {
      beginsSecondaryIndex($0) ? .call(.init(signature: Self.unindexed, arguments: [$0], type: $0.type)) : $0
    }
    return query.with(result)
  }

  private func beginsSecondaryIndex(_ value: TypedExpression) -> Bool {
    tables.contains { table in
      table.indexes.contains { $0.id != table.rowKey?.id && $0.parts[0].column - 1 == table.column(value) }
    }
  }
}
