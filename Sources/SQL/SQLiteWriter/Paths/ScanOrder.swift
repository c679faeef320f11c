import Metadata
import SQLTypes

/// The order in which a table's rows count as scanned: that of the index which the planner's estimates favour, then that of the
/// primary key. In MySQL's dialect, a shard reads that index or sorts by it (`PathPlanner`), and pieces are merged by it.
package struct ScanOrder {
  package let path: AccessPath
  /// The keys that order the rows which are equal in the sorted ones. Empty if there is at most one such row.
  package let keys: [SortKey]

  /// nil unless the table has a primary key.
  ///
  /// - Parameters:
  ///   - unread: the relations whose values are unknown when the scan begins.
  ///   - sorted: the order into which the query brings the rows, and which an index may have.
  ///   - isWhole: `keys` is the order of all rows before they are sorted.
  ///   - standIn: replaces a missing primary key.
  package init?(
    _ paths: TablePaths?, before unread: Set<Int>, sortedBy sorted: [SortKey] = [], isWhole: Bool = false,
    standIn: IndexDefinition? = nil
  ) {
    guard let paths, let rowKey = standIn ?? paths.table.estimates.rowKey else { return nil }
    let (table, estimates) = (paths.table, paths.table.estimates)
    let columns = paths.rangeTable[table.relation].columns
    let path = paths.favourite(before: unread, order: sorted)
    self.path = path
    let known = isWhole ? [] : sorted.compactMap { estimates.column($0.expression) }
    let fixed = paths.fixedColumns(before: unread)
    guard !estimates.hasUniqueKey(within: fixed.union(known.filter { columns[$0].isNotNull })) else {
      keys = []
      return
    }
    let indexed = (table.indexes.first { $0.name == path.index }?.keys ?? []).compactMap { key in
      estimates.column(key.value).map { (column: $0, isDescending: key.isDescending) }
    }
    var seen = fixed.union(known).union(
      path.conditions.filter { $0.kind == .null }.compactMap { estimates.column($0.key) })
    keys = (indexed + rowKey.parts.map { (column: $0.column - 1, isDescending: false) })
      .filter { seen.insert($0.column).inserted }
      .map { column, isStoredDescending in
        let isDescending = isStoredDescending != (path.hasWholeOrder && path.order?.isReversed == true)
        return SortKey(
          expression: .column(relation: table.relation, index: column, columns[column].type),
          isDescending: isDescending, nullsFirst: !isDescending)
      }
  }

  /// MariaDB merges partitions when it reads an index, and otherwise scans one after another. That is the key's order too if they are
  /// ranges of the key. Hash partitions hold other rows than MariaDB's, so they have no order to keep.
  package func mergesPartitions(of table: TableDefinition, reading used: Set<Int>) -> Bool {
    guard let partitioning = table.partitioning else { return false }
    let key = path.table.estimates.rowKey?.parts ?? []
    return partitioning.strategy == .hash || !path.isScan || path.order != nil || path.index != .rowKey
      || partitioning.strategy == .range && partitioning.expressions.isEmpty
        && partitioning.columns.first == key.first?.column
      || used.isSubset(of: key.map { $0.column - 1 })
  }
}

extension TablePaths {
  /// The path with the fewest rows by the estimates, whatever the parameters are. Else the narrowest index that has the order, or
  /// all columns.
  func favourite(before unread: Set<Int>, order: [SortKey]) -> AccessPath {
    let ranges = paths(before: unread, order: order, withScans: true).filter { path in
      path.tests.isEmpty && (path.semiJoin == nil || path.semiJoin?.asExistence != nil)
        && (path.isScan
          ? path.hasWholeOrder || path.rowCost == 1
          : path.conditions.last?.kind != .notNull || path.conditions.count > 1)
    }
    let collected = collectingPaths(before: unread).filter(\.tests.isEmpty)
    func rank(_ path: AccessPath) -> (Double, Int, Double, Int) {
      let index = table.indexes.first { $0.name == path.index && $0.name != table.rowKey }
      // An order is worth as much as one bound, and an equality more.
      let bounded = table.estimates.rows * Self.boundShare
      let isEquality = path.conditions.contains { $0.kind.isPoint && !$0.isFlag }
      let rows = min(path.rows, isEquality ? bounded / 2 : path.hasWholeOrder ? bounded : .infinity)
      return (
        path.isUnique ? 0 : rows, path.hasWholeOrder ? 0 : 1, path.rowCost, index?.keys.count ?? table.columnCount
      )
    }
    let byKey = ranges.filter { $0.index == table.rowKey }
    let scans = table.isIndexForced && !ranges.isEmpty ? [] : [AccessPath(table)]
    return (byKey + scans + ranges.reversed() + collected).min { rank($0) < rank($1) } ?? AccessPath(table)
  }
}

extension Select {
  /// The order in which SQLite forms the groups. It takes the directions from an ORDER BY of the same length.
  package func groupOrder(in query: Query) -> [SortKey] {
    groupBy.enumerated().map {
      let isDescending = query.orderBy.count == groupBy.count && query.orderBy[$0].isDescending
      return SortKey(expression: $1, isDescending: isDescending, nullsFirst: !isDescending)
    }
  }

  /// The order for which it is worth reading an index: that of the groups, the windows, MIN or MAX, or ORDER BY.
  package func wantedOrder(in query: Query) -> [SortKey] {
    if !groupBy.isEmpty { return groupOrder(in: query) }
    let outputs = outputs(query)
    if isGrouped {
      let calls = outputs.flatMap(\.aggregates).withoutRepeats
      return calls.count == 1 ? [calls[0].extremeOrder].compactMap(\.self) : []
    }
    guard hasWindows else { return query.orderBy }
    let orders = outputs.flatMap(\.windows).map(\.sortKeys)
    let isShared =
      query.ownRelations.count == 1 && Set(orders).count == 1
      && orders[0].allSatisfy { $0.isMergedColumn(of: query.ownRelations) }
    return isShared ? orders[0] : []
  }
}

extension Image {
  /// Whether the table or one of its partitions is split.
  package func hasPieces(_ table: TableDefinition) -> Bool {
    table.partitioning == nil ? isSplit(table.id) : leaves(of: table.id).contains { isSplit($0.id) }
  }
}
