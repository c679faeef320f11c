import Metadata
import SQLTypes

extension SortKey {
  /// SQLite's own order.
  package init(ascending value: TypedExpression) { self.init(expression: value, isDescending: false, nullsFirst: true) }

  /// The language that orders its stored texts as a whole.
  package var mergedLanguage: TextCollation? {
    type.collation.flatMap { type.sqliteOrderCollation == $0.sqliteLanguageName ? $0 : nil }
  }

  /// Whether the rows of tablets can be merged by it.
  ///
  /// - Parameter sorted: the keys that may follow a language. SQLite forms groups and partitions in the order of the bytes.
  package func isMerged(under sorted: [SortKey]) -> Bool {
    type.isMergedAsStored || mergedLanguage != nil && sorted.contains(self)
  }

  /// The same, and whether it is a column of one of these relations.
  package func isMergedColumn(of relations: some Sequence<Int>, under sorted: [SortKey] = []) -> Bool {
    if case .column(let id, _, _) = expression { relations.contains(id) && isMerged(under: sorted) } else { false }
  }
}

extension TypedExpression.AggregateCall {
  /// For `min` and `max`: the order in which the first row has the result.
  package var extremeOrder: SortKey? {
    guard ["min", "max"].contains(signature.name), signature.parts != nil, filter == nil,
      !signature.hasLanguage || signature.language != nil, orderBy.isEmpty, let value = arguments.first
    else { return nil }
    return SortKey(
      expression: value, isDescending: signature.name == "max", nullsFirst: false, language: signature.language)
  }

  /// Aggregates whose result does not depend on the order of rows.
  private static let orderInsensitive: Set<String> = [
    "count", "sum", "avg", "min", "max", "bool_and", "bool_or", "every", "bit_and", "bit_or", "bit_xor", "stddev",
    "stddev_samp", "stddev_pop", "variance", "var_samp", "var_pop",
  ]

  /// Whether its ORDER BY matters.
  package var dependsOnOrder: Bool {
    !orderBy.isEmpty && !isDistinct && !Self.orderInsensitive.contains(signature.name)
  }
}

extension TypedExpression.WindowCall {
  /// The order into which SQLite brings its rows.
  package var sortKeys: [SortKey] { partitionBy.map(SortKey.init(ascending:)) + orderBy }
}

extension Select {
  /// The different orders that its aggregates need.
  package func aggregateOrders(_ query: Query) -> [[SortKey]] {
    guard hasAggregates else { return [] }
    var orders: [[SortKey]] = []
    for expression in outputs(query) {
      expression.visit(intoQueries: false) {
        if case .aggregate(let call) = $0, call.dependsOnOrder, !orders.contains(call.orderBy) {
          orders.append(call.orderBy)
        }
      }
    }
    return orders
  }

  /// The order of each scan that its aggregates need; empty if none needs an order.
  package func scanOrders(_ query: Query, _ rangeTable: RangeTable) -> [[SortKey]] {
    let orders = aggregateOrders(query)
    return !orders.isEmpty && scansAgainForUnorderedList(query, rangeTable) ? [[]] + orders : orders
  }

  /// Whether a `string_agg` without ORDER BY gets its own scan, so that it does not take the order of another aggregate.
  package func scansAgainForUnorderedList(_ query: Query, _ rangeTable: RangeTable) -> Bool {
    let calls = outputs(query).flatMap(\.aggregates)
    guard calls.contains(where: { $0.signature.name == "string_agg" && $0.orderBy.isEmpty && !$0.isDistinct })
    else { return false }
    // Each aggregate is computed once, so it may call `random`. The order of calls with effects must stay.
    return !Query(Select(targets: groupBy, from: from, condition: condition)).isVolatile(rangeTable)
      && !calls.map(TypedExpression.aggregate).contains { $0.isVolatile && ($0.mustStayLocal || $0.hasSubquery) }
  }
}
