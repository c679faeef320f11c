import SQLTypes

/// Of strings that are equal by their collation, GROUP BY, DISTINCT, MIN and MAX return the one that the scan meets first.
/// The same order gives a group its columns outside of GROUP BY (`FirstRows`).
///
/// Shards still group their rows. With each group they return its `position`, outside of any aggregate. SQLite takes such columns from
/// the row that gives the spelling: that of MIN or MAX, or else the first one. The compute node combines the groups in that order.
struct KeepSpelling {
  let position: [SortKey]
  /// What shards must also group by, because several extremes come from several rows.
  let extraKeys: [TypedExpression]
  /// Shards sort their groups by these keys, so that they too read the index backwards.
  let backwardOrder: [SortKey]
  private let order: KeepScanOrder

  /// nil if the query shows no such string or column.
  init?(_ query: Query, _ order: KeepScanOrder) {
    guard case .select(var select) = query.body, select.isGrouped || select.distinct == .all,
      select.aggregateOrder(query) == nil
    else { return nil }
    let (rangeTable, isDistinct) = (order.rewriter.rangeTable, !select.isGrouped)
    for id in query.ownRelations { guard case .table = rangeTable[id].source else { return nil } }
    if isDistinct { select.groupBy = select.targets }
    let calls = query.ownExpressions.flatMap(\.aggregates).withoutRepeats
    let extremes = calls.filter { ["min", "max"].contains($0.signature.name) }
    let lists = calls.filter { $0.signature.name == "string_agg" }
    let fixed = order.firstRows.fixedInGroups(select).map { Self.key($0, isDescending: false) }
    func varies(_ value: TypedExpression) -> Bool {
      value.type.isFoldedText
        && value.relations.intersection(query.ownRelations).contains { id in
          ScanOrder(order.rewriter.paths(of: id), before: [], sortedBy: fixed)?.keys != []
        }
    }
    let shown = (extremes + lists).flatMap(\.arguments).filter(varies)
    guard
      !shown.isEmpty || select.groupBy.contains(where: varies) || !isDistinct && order.firstRows.areShown(query, select)
    else { return nil }
    let wanted = isDistinct ? query.orderBy : select.wantedOrder(in: query)
    (self.order, position) = (order, order.keys(select, after: wanted))
    backwardOrder = position.contains(where: \.isDescending) ? wanted : []
    extraKeys = !shown.isEmpty && extremes.count + lists.count > 1 ? extremes.flatMap(\.arguments) : []
    if position.isEmpty { return nil }
  }

  /// - Parameter columns: those of an island, by the parts of `position` that they hold.
  func sortingRows(of query: Query, columns: [TypedExpression: TypedExpression] = [:]) -> Query? {
    guard case .select(let select) = query.body, order.canSortRows(query, select) else { return nil }
    return order.rewriter.overSortedRows(
      query, select, by: position.map { $0.by(columns[$0.expression] ?? $0.expression) })
  }

  private static func key(_ value: TypedExpression, isDescending: Bool) -> SortKey {
    SortKey(expression: value, isDescending: isDescending, nullsFirst: !isDescending)
  }
}

extension SQLType {
  /// Whether different strings can be equal.
  var isFoldedText: Bool { category == .string && !isEqualOnlyToItself }
}
