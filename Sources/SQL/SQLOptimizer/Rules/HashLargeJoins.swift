/// Keeps an aggregate over a large join from running whole on the shard that has all its tables.
///
/// SQLite would look up the partners of each row in an index, in an order that it guesses. The compute node has hash tables,
/// lets shards group first, and corrects its order while it fetches.
enum HashLargeJoins {
  private static let largeRows = 50_000.0

  /// Not if a condition can use an index, or LIMIT may end a scan: then few rows may matter, and one request is fastest.
  static func applies(to root: Query, _ shards: ShardQueries, hasLimit: Bool) -> Bool {
    guard shards.planned.count > 1 else { return false }
    let large = shards.planned.filter { TableEstimates($0, shards.rangeTable, shards.image)?.rows ?? 0 >= largeRows }
    guard !large.isEmpty, case let grouped = groupedTables(in: root, shards.rangeTable),
      !grouped.isDisjoint(with: large),
      !hasLimit || grouped.isSuperset(of: large)
    else { return false }
    return shards.planned.allSatisfy { id in
      guard let table = shards.paths.paths(of: id, where: shards.predicates[id] ?? [], shards.rangeTable) else {
        return false
      }
      return (table.paths(before: []) + table.collectingPaths(before: [])).allSatisfy(\.testsOnlyFlags)
    }
  }

  /// The tables of the joins that are grouped once for the whole query.
  private static func groupedTables(in root: Query, _ rangeTable: RangeTable) -> Set<Int> {
    let commonTables = root.allCommonTables(rangeTable)
    func tables(of query: Query) -> Set<Int> {
      let walker = QueryWalker(rangeTable: rangeTable)
      var found: Set<Int> = []
      var (pending, entered) = ([query], Set<Int>())
      walker.onRelation = { id in
        if case .table = rangeTable[id].source { found.insert(id) }
        if case .commonTable(let common) = rangeTable[id].source, let table = commonTables[common],
          entered.insert(common).inserted
        {
          pending.append(table.query)
        }
      }
      while let next = pending.popLast() { walker.walk(next) }
      return found
    }
    let walker = QueryWalker(rangeTable: rangeTable)
    var queries: [Query] = []
    walker.onQuery = { if case .select(let select) = $0.body, select.isGrouped { queries.append($0) } }
    walker.walk(root)
    let once = queries.filter { QueryWalker.outerRelations(of: $0, rangeTable).isEmpty }
    return Set(once.map(tables).filter { $0.count > 1 }.joined())
  }
}
