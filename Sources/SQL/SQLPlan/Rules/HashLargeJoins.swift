/// Keeps an aggregate over a large join from running whole on the shard that has all its tables.
///
/// SQLite would look up the partners of each row in an index, in an order that it guesses. The compute node has hash tables,
/// lets shards group first, and corrects its order while it fetches.
enum HashLargeJoins {
  private static let largeRows = 50_000.0

  /// Not if a condition can use an index: then few rows may matter, and one request is fastest.
  static func applies(to query: Query, _ shards: ShardQueries) -> Bool {
    guard case .select(let select) = query.body, select.isGrouped, shards.planned.count > 1 else { return false }
    var isLarge = false
    for id in shards.planned {
      guard let estimates = TableEstimates(id, shards.rangeTable, shards.image) else { return false }
      let leading = Set(estimates.indexes.map { $0.parts[0].column - 1 })
      let isNarrowed = shards.predicates[id]?.contains { condition in
        condition.contains(intoQueries: false) { estimates.column($0).map(leading.contains) == true }
      }
      if isNarrowed == true { return false }
      isLarge = isLarge || estimates.rows >= largeRows
    }
    return isLarge
  }
}
