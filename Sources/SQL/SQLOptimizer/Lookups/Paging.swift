import SQLTypes

/// How the first rows of one table, a page, give the first rows of a SELECT.
///
/// The SELECT runs over the page, and an end marker follows its result. A dry run that reaches the marker asks for a larger page.
/// So the planner need not know how many rows are read, or by what.
struct Paging {
  /// See `PageBoundary`.
  struct Boundary {
    /// The first relation of the SELECT.
    var owner: Int
    /// Lists of first sort keys, as that SELECT names them. It compares each list with the boundary.
    var tests: [[TypedExpression]]
  }

  /// Columns or indexed expressions of the table; empty if any rows will do.
  let order: [SortKey]
  /// Whether a page must have either all or none of the rows that are equal in `order`.
  let keepsTies: Bool
  /// Whether an index has the first key of `order`.
  let isIndexed: Bool
  /// Whether the result has the order of the SELECT's nested loops.
  let followsLoops: Bool
  /// Whether each row of the earlier loops reads its page to the end before the next one begins.
  var isInnerLoop = false
  /// Set if the SELECT has several pages. `order` may then have columns of earlier loops too.
  private(set) var boundary: Boundary?

  init(order: [SortKey], boundary: Boundary) {
    (self.order, self.boundary) = (order, boundary)
    (keepsTies, isIndexed, followsLoops) = (false, true, false)
  }

  /// nil if later rows of the table could change or precede the first rows of the result.
  init?(_ query: Query, _ select: Select, _ table: IndexedTable, _ rangeTable: RangeTable) {
    guard Self.admits(query, select, rangeTable) else { return nil }
    let (id, estimates) = (table.relation, table.estimates)
    let windows = select.outputs(query).flatMap(\.windows)
    func isMerged(_ key: SortKey) -> Bool {
      guard key.expression.relations == [id], key.isMerged(under: query.orderBy) else { return false }
      return if case .column = key.expression { true } else {
        key.expression.isPushable && (select.distinct == .all || table.isIndexed(key.expression))
      }
    }
    var wanted = Self.resultOrder(query, select)
    if wanted.isEmpty, !select.isOrdered { wanted = rangeTable[id].scanOrder }
    let hasOneRowPerGroup = estimates.identifiesRow(select.groupBy, rangeTable)
    var keys = Array(
      wanted.prefix { key in
        isMerged(key) && (!select.isGrouped || hasOneRowPerGroup || select.groupBy.contains(key.expression))
          && (select.distinct == .no || select.targets.contains(key.expression))
      })
    if let next = wanted.dropFirst(keys.count).first, let key = Self.firstRowOrder(next, query, select, rangeTable),
      isMerged(key)
    {
      keys.append(key)
    }
    while !windows.allSatisfy({ $0.ignoresLaterRows(by: keys) || OpenFrames.admits($0, by: keys, query, select) }) {
      guard keys.popLast() != nil else { return nil }
    }
    guard !keys.isEmpty || wanted.isEmpty else { return nil }
    if select.isGrouped {
      // Shards should aggregate large groups themselves.
      let groups = keys.compactMap { estimates.column($0.expression) }.map(estimates.distinctValues).reduce(1, *)
      let areSmall = hasOneRowPerGroup || estimates.rows <= groups * (estimates.isAnalyzed ? TableLookup.fewRows : 1)
      guard let first = keys.first, case let isIndexed = table.isIndexed(first.expression),
        areSmall
          ? select.having == nil || isIndexed
          : isIndexed && table.knowsSize && Self.takesFew(of: groups, query)
      else { return nil }
    }
    // Most windows need all peers of a row. Otherwise a page may end wherever the order of the rows allows.
    followsLoops = select.isOrdered && wanted.isEmpty
    let rowOrder = followsLoops ? rangeTable[id].scanOrder : select.isGrouped ? [] : select.rowOrder
    let finer = Array(rowOrder.prefix(while: isMerged))
    guard !followsLoops || finer == rowOrder else { return nil }
    let isRefined =
      !finer.isEmpty && finer.starts(with: wanted)
      && (wanted.isEmpty || windows.allSatisfy { $0.followsRows(by: finer, query, select) })
    order = isRefined ? finer : keys
    isIndexed = order.first.map { table.isIndexed($0.expression) } ?? false
    keepsTies =
      keys.count < wanted.count || order.count < rowOrder.count || select.isGrouped || !windows.isEmpty
      || !rangeTable[id].scanOrder.isEmpty
  }

  /// Whether it is a join, which shards may be unable to aggregate, and its LIMIT takes at most a quarter of its groups.
  private static func takesFew(of groups: Double, _ query: Query) -> Bool {
    guard query.ownRelations.count > 1 else { return false }
    guard case .constant(.integer(let count))? = query.limitPlusOffset?.planParameter else { return groups >= 4 }
    return groups >= 4 * Double(count)
  }

  /// Whether the SELECT may run over a part of its rows, and without its LIMIT.
  static func admits(_ query: Query, _ select: Select, _ rangeTable: RangeTable) -> Bool {
    if case .on = select.distinct { return false }
    let outputs = select.outputs(query)
    // Result columns are computed for the whole page, so they must have no effects.
    guard !outputs.contains(where: { RepeatableQuery.isGuarded($0) || $0.mustStayLocal }) else { return false }
    let isPlain = select.distinct == .no && !select.isGrouped && outputs.flatMap(\.windows).isEmpty
    return !(isPlain ? query.orderBy.map(\.expression) : outputs).contains { $0.isVolatile(rangeTable) }
  }

  /// The order that ORDER BY, the groups or a window give the result.
  static func resultOrder(_ query: Query, _ select: Select) -> [SortKey] {
    let sorted = query.orderBy.filter { !$0.expression.isRowIndependent }
    let windows = select.outputs(query).flatMap(\.windows).map(\.sortKeys)
    // The rows that tie in ORDER BY keep the order of their window.
    if !select.isGrouped, select.distinct == .no, Set(windows).count == 1, windows[0].starts(with: sorted) {
      return windows[0]
    }
    return ([sorted, select.groupBy.map(SortKey.init(ascending:))] + windows).first { !$0.isEmpty } ?? []
  }

  /// For `ORDER BY min(column)` without other aggregates: the order in which each group needs only its first row.
  private static func firstRowOrder(_ key: SortKey, _ query: Query, _ select: Select, _ rangeTable: RangeTable)
    -> SortKey?
  {
    guard case .aggregate(let call) = key.expression, let order = call.extremeOrder,
      order.isDescending == key.isDescending,
      case .column(let id, let index, _) = order.expression,
      !select.groupBy.isEmpty, select.distinct == .no, !select.hasWindows,
      query.ownExpressions.flatMap(\.aggregates).allSatisfy({ $0 == call })
    else { return nil }
    // The aggregate skips NULL, which an equality excludes.
    let isCompared = (select.joinConditions?.inner ?? []).contains {
      guard case .call(let call) = $0, call.signature.isNativeEquality else { return false }
      return call.arguments.contains { $0.unwrapped == order.expression }
    }
    return rangeTable[id].columns[index].isNotNull || isCompared ? order : nil
  }

  /// `(query) UNION ALL SELECT NULL WHERE pg_page_ended(lookup) LIMIT …`.
  static func marking(
    _ query: Query, pages: [(lookup: Int, boundary: Boundary?)], _ rangeTable: inout RangeTable
  ) -> Query {
    guard case .select(var select) = query.body else { preconditionFailure("only a SELECT has pages") }
    func number(_ value: Int) -> [TypedExpression] { [.constant(.integer(Int64(value)), .int8)] }
    let boundaries = pages.compactMap(\.boundary)
    let single = pages.filter { $0.boundary == nil }.map { number($0.lookup) }
    let tests = boundaries.flatMap { boundary in
      boundary.tests.map { RoundMarkers.call("pg_before_boundary", number(boundary.owner) + $0) }
    }
    select.condition = .all(tests.withoutRepeats + (select.condition?.conjuncts ?? []))
    // Each outer row has its own pages. SQLite may compute an uncorrelated join only once, so its pages stay open.
    let join = Query(Select(targets: [], from: select.from, condition: select.condition))
    let isCorrelated = !QueryWalker.outerRelations(of: join, rangeTable).isEmpty
    // The boundary lies within the page of the first table, so it moves first.
    let ends =
      boundaries.prefix(1).map { RoundMarkers.call("pg_boundary_reached", number($0.owner)) }
      + single.map { RoundMarkers.call("pg_page_ended", $0) }
    let rows = OpenFrames.marking(query.with(select), ends: ends, &rangeTable)
    return RoundMarkers.enclosing(
      rows, before: isCorrelated ? single.map { RoundMarkers.call("pg_page_began", $0) } : [], after: ends, &rangeTable
    )
  }
}

extension TypedExpression.WindowCall {
  /// Whether it keeps this order of its rows, and a page may end between two peers.
  fileprivate func followsRows(by order: [SortKey], _ query: Query, _ select: Select) -> Bool {
    let countsRows =
      frame?.unit == .rows || ["row_number", "rank", "dense_rank", "lag", "lead"].contains(signature.name)
    guard countsRows, !select.isGrouped, order.starts(with: sortKeys) else { return false }
    var finer = self
    finer.orderBy = Array(order.dropFirst(partitionBy.count))
    return finer.ignoresLaterRows(by: order) || OpenFrames.admits(finer, by: order, query, select)
  }

  /// Whether a row's value is the same without the rows that follow it and its ties in this order. No keys: the order of the scan.
  func ignoresLaterRows(by keys: [SortKey]) -> Bool {
    let withinPartition = keys.filter { !partitionBy.contains($0.expression) }
    if keys.isEmpty {
      guard partitionBy.isEmpty, orderBy.isEmpty else { return false }
    } else if withinPartition.isEmpty {
      return true
    }
    guard orderBy.starts(with: withinPartition) else { return false }
    switch signature.name {
    case "row_number", "rank", "dense_rank": return true
    case "lag": return arguments.count == 1 || arguments[1].isPositive
    case "lead", "ntile", "percent_rank", "cume_dist": return false
    default:
      switch frame?.end {
      case .following?, .unboundedFollowing?: return false
      default: return !keys.isEmpty || frame?.unit == .rows
      }
    }
  }
}
