import SQLTypes

/// A SELECT that sorts or groups the rows of a subquery, whose tables can give their rows in that order page by page.
/// The subquery is a UNION ALL, or has an order of its own. See `PageBoundary`.
struct PagedSubquery {
  struct Branch {
    var table: Int
    var first: NestedLoops.FirstRows
  }

  /// Those that can have pages.
  private(set) var branches: [Branch] = []

  /// - Parameter shared: see `MergeSubqueries`.
  init?(_ query: Query, _ rewriter: Rewriter, shared: Set<Int>) {
    let rangeTable = rewriter.rangeTable
    guard case .select(let select) = query.body, let id = query.ownRelations.first,
      case .subquery(var source) = rangeTable[id].source, select.from.filterable.contains(id),
      query.ownRelations.count == 1 || select.isOrdered, !shared.contains(id)
    else { return nil }
    if source.offset?.planParameter == .constant(.integer(0)) { source.offset = nil }
    guard let all = source.plainBranches, case let keys = Self.keys(query, select, of: id, source), !keys.isEmpty,
      Paging.admits(query, select, rangeTable), !source.isVolatile(rangeTable),
      QueryWalker.outerRelations(of: query, rangeTable).isEmpty
    else { return nil }
    let boundary = Paging.Boundary(owner: id, tests: [keys.map(\.expression)])
    for branch in all where shared.isDisjoint(with: branch.ownRelations) {
      guard case .select(let inner) = branch.body,
        inner.targets.count == rangeTable[id].columns.count,
        case let own = keys.map({ $0.by($0.expression.substituting(id, inner.targets)) }),
        case .column(let table, _, _) = own[0].expression, inner.from.filterable.contains(table),
        rewriter.pathPlanner.table(table, rangeTable)?.isIndexed(own[0].expression) == true,
        case let order = zip(own, keys).prefix(while: {
          $0.isMergedColumn(of: [table], under: own) && $0.type == $1.type && $0.mergedLanguage == $1.mergedLanguage
        }),
        !order.isEmpty
      else { continue }
      let paging = Paging(order: order.map(\.0), boundary: boundary)
      branches.append(Branch(table: table, first: .init(paging, of: table, for: query)))
    }
    if branches.isEmpty { return nil }
  }

  /// The columns of the subquery in whose order its first rows give the first rows of the SELECT.
  private static func keys(_ query: Query, _ select: Select, of id: Int, _ source: Query) -> [SortKey] {
    var keys = Array(
      Paging.resultOrder(query, select).prefix {
        $0.isMergedColumn(of: [id], under: query.orderBy)
          && (!select.isGrouped || select.groupBy.contains($0.expression))
      })
    if select.distinct != .no, !meetsRows(by: keys, select, of: id, source) {
      keys = Array(keys.prefix { select.targets.contains($0.expression) })
    }
    let windows = select.outputs(query).flatMap(\.windows)
    while !keys.isEmpty,
      !windows.allSatisfy({ $0.ignoresLaterRows(by: keys) || OpenFrames.admits($0, by: keys, query, select) })
    { keys.removeLast() }
    return keys
  }

  /// Whether DISTINCT gets its rows in this order. It keeps the first of equal rows, so later ones do not matter.
  private static func meetsRows(by keys: [SortKey], _ select: Select, of id: Int, _ source: Query) -> Bool {
    guard case .select(let inner) = source.body, select.from == [.relation(id)], !select.isGrouped, !select.hasWindows
    else { return false }
    return keys.count <= source.orderBy.count
      && zip(keys, source.orderBy).allSatisfy { key, own in
        guard case .column(_, let index, _) = key.expression, index < inner.targets.count else { return false }
        return key.by(inner.targets[index]) == own
      }
  }
}
