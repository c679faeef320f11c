import SQLTypes

/// The access paths of one table under a query's conditions.
package struct TablePaths {
  /// Shares of the rows where statistics say nothing: for a value of another table, for a given value, and between two bounds.
  static let (joinedShare, givenShare, narrowShare) = (0.005, 0.02, 0.01)
  /// The share of the rows on one side of a bound.
  static let boundShare = 1.0 / 3
  /// For a list whose length the plan does not know.
  private static let listLength = 10.0

  package let table: IndexedTable
  package let conjuncts: [TypedExpression]
  package let conditions: [KeyCondition]
  /// The other relations that those name.
  package let partners: Set<Int>
  /// The paths by GIN and GiST indexes, whichever other relations they need.
  let keyTablePaths: [AccessPath]
  let analysis: ConditionAnalysis
  /// The columns that the query reads; nil: whole rows.
  private let usedColumns: Set<Int>?
  /// For each index that may have the rows: the tests under which it has, and the conditions on each of its keys.
  private let candidates: [(index: IndexedTable.Index, tests: [TypedExpression], conditions: [[KeyCondition]])]

  /// - Parameter known: the conditions of these conjuncts, if they are analysed already.
  package init(
    _ table: IndexedTable, where conjuncts: [TypedExpression], reading usedColumns: Set<Int>?, _ rangeTable: RangeTable,
    known: [KeyCondition]? = nil
  ) {
    let analysis = ConditionAnalysis(relation: table.relation, rangeTable: rangeTable)
    let conditions = known ?? analysis.conditions(of: conjuncts)
    (self.table, self.conjuncts, self.usedColumns) = (table, conjuncts, usedColumns)
    (self.analysis, self.conditions) = (analysis, conditions)
    keyTablePaths = Self.keyTablePaths(table, conjuncts, conditions, analysis)
    partners = Set(conditions.flatMap(\.needs) + keyTablePaths.flatMap(\.neededRelations))
    candidates = table.indexes.filter { $0.isSearched || $0.givesOrder }.compactMap { index in
      index.tests(toCover: conjuncts, conditions, analysis).map { tests in
        (
          index, tests,
          index.isSearched ? index.keys.map { key in conditions.compactMap { $0.rewritten(for: key) } } : []
        )
      }
    }
  }

  var rangeTable: RangeTable { analysis.rangeTable }

  /// The columns that have one value.
  ///
  /// - Parameter unknown: the relations that are read later.
  package func fixedColumns(before unknown: Set<Int>) -> Set<Int> {
    Set(conditions.lazy.filter { $0.needs.isDisjoint(with: unknown) }.compactMap(\.fixedColumn))
  }

  package func findsOneRow(before unknown: Set<Int>) -> Bool {
    table.estimates.hasUniqueKey(within: fixedColumns(before: unknown))
  }

  /// The search for values that reads the fewest rows, whatever the parameters are; nil if there is none.
  package func search(before unknown: Set<Int>) -> AccessPath? {
    guard !conjuncts.isEmpty else { return nil }
    let ranges = paths(before: unknown).filter { $0.semiJoin == nil && !$0.conditions.allSatisfy(\.isFlag) }
    return (ranges + collectingPaths(before: unknown)).filter(\.tests.isEmpty).min { $0.rows < $1.rows }
  }

  /// The same by conditions that name no other relation.
  var ownSearch: AccessPath? { search(before: Set(rangeTable.entries.indices)) }

  /// The share of a path's rows that meet the other conditions on the table alone.
  func keptShare(of path: AccessPath) -> Double {
    let rest = conjuncts.indices.filter { !path.sources.contains($0) && conjuncts[$0].relations == [table.relation] }
    return table.estimates.share(of: conjuncts, at: rest, conditions, analysis)
  }

  /// The partial indexes that may have the rows.
  var partialIndexes: [(conjuncts: [TypedExpression], tests: [TypedExpression])] {
    candidates.filter { !$0.index.conjuncts.isEmpty }.map { ($0.index.conjuncts, $0.tests) }
  }

  /// The conditions on keys of indexes.
  package var indexedConditions: [KeyCondition] { candidates.flatMap { $0.conditions.joined() } }

  /// The paths that search a range of a B-tree, or give the order.
  ///
  /// - Parameter withScans: also those that read a whole index and give no order.
  package func paths(before unknown: Set<Int>, order: [SortKey] = [], withScans: Bool = false) -> [AccessPath] {
    let fixed = conditions.filter { $0.kind == .equal && $0.needs.isDisjoint(with: unknown) && !$0.isImplied }
    let order = order.filter { key in
      !key.expression.isRowIndependent && !fixed.contains { $0.key.tests(toEqual: key.expression)?.isEmpty == true }
    }
    var all: [AccessPath] = []
    for (index, tests, byKey) in candidates {
      var (used, keyCount) = ([KeyCondition](), 0)
      for conditions in byKey {
        let usable = conditions.filter { $0.needs.isDisjoint(with: unknown) }
        let (certain, optional) = (usable.filter { !$0.isOptional }, usable.filter(\.isOptional))
        var next = Self.tightest(certain)
        if next.first?.kind.isPoint != true, !optional.isEmpty, !used.contains(where: { $0.semiJoin != nil }) {
          all.append(path(index, used + next, keyCount: keyCount + min(1, next.count), tests, order))
          next = Self.tightest(usable)
        }
        // Any of several subqueries may have the fewest values.
        for other in optional
        where next.first?.semiJoin != nil && other.semiJoin != nil && other.source != next[0].source {
          all.append(path(index, used + [other], keyCount: keyCount + 1, tests, order))
        }
        guard !next.isEmpty else { break }
        (used, keyCount) = (used + next, keyCount + 1)
        guard next[0].kind.isPoint, keyCount != index.uniqueCount else { break }
      }
      let whole = path(index, used, keyCount: keyCount, tests, order)
      if index.isSearched || whole.order != nil { all.append(whole) }
    }
    return all.filter { path in
      if path.order != nil { return true }
      if case .sorted = path.index { return path.conditions.contains { $0.language != nil } }
      return withScans || !path.isScan
    }
  }

  /// One condition with single values if there is any, else all bounds.
  private static func tightest(_ conditions: [KeyCondition]) -> [KeyCondition] {
    let points = conditions.filter(\.kind.isPoint)
    // A value of another table makes the index serve the join.
    let best =
      points.first { $0.kind == .equal && !$0.needs.isEmpty } ?? points.first { $0.kind == .equal }
      ?? points.first { $0.semiJoin == nil } ?? points.first
    let bounds = conditions.filter { $0.kind != .notNull }
    return best.map { [$0] } ?? (bounds.isEmpty ? conditions : bounds)
  }

  private func path(
    _ index: IndexedTable.Index, _ used: [KeyCondition], keyCount: Int, _ tests: [TypedExpression], _ order: [SortKey]
  ) -> AccessPath {
    var path = AccessPath(table)
    (path.index, path.conditions, path.indexConjuncts) = (index.name, used, index.conjuncts)
    (path.tests, path.sources) = ((tests + used.flatMap(\.tests)).withoutRepeats, Set(used.map(\.source)))
    let hasAllKeys = keyCount == index.uniqueCount && used.allSatisfy { $0.kind == .equal || $0.kind == .list }
    // A subquery may return any number of values.
    path.isUnique = hasAllKeys && used.allSatisfy { if case .subquery = $0.sql { false } else { true } }
    let share = used.map(share).reduce(table.estimates.share(index.conjuncts, analysis), *)
    let bounds = used.count { !$0.kind.isPoint }
    path.rows =
      hasAllKeys
      ? used.map(valueCount).reduce(1, *) : max(2, path.rows * share * (bounds > 1 ? 9 * Self.narrowShare : 1))
    let columns = index.keys.compactMap { table.estimates.column($0.value) }
    if index.name != .rowKey, usedColumns?.isSubset(of: columns) != true { path.rowCost = AccessPath.lookupCost }
    let fixedCount = used.prefix { $0.kind == .equal || $0.kind == .null }.count
    if index.givesOrder { path.order = self.order(index.keys.dropFirst(fixedCount), order, index.isSorted) }
    return path
  }

  private func order(_ keys: ArraySlice<IndexedTable.Index.Key>, _ wanted: [SortKey], _ needsLanguage: Bool)
    -> AccessPath.Order?
  {
    guard let first = keys.first, let isReversed = wanted.first.map({ $0.isDescending != first.isDescending }) else {
      return nil
    }
    let matched = zip(keys, wanted).prefix { key, sorted in
      key.value.tests(toEqual: sorted.expression)?.isEmpty == true && key.collation == sorted.type.sqliteOrderCollation
        && (key.isDescending != isReversed) == sorted.isDescending
    }.map(\.0)
    guard matched.contains(where: { $0.language != nil || !needsLanguage }) else { return nil }
    let rest = keys.dropFirst(matched.count).map { key in
      let isDescending = key.isDescending != isReversed
      return SortKey(
        expression: key.value, isDescending: isDescending, nullsFirst: !isDescending, language: key.language)
    }
    let groups = matched.map { table.estimates.column($0.value).map(table.estimates.distinctValues) ?? .infinity }
    let groupRows = matched.count < wanted.count ? max(1, groups.reduce(table.estimates.rows, /)) : nil
    // Keys that are not sorted as the index has them would cost a sort. An expression may fail outside of a partial index.
    let sortable = rest.prefix {
      table.estimates.column($0.expression) != nil
        && ($0.language != nil || $0.type.sqliteOrderCollation == $0.type.sqliteCollation)
    }
    return AccessPath.Order(first: wanted[0], isReversed: isReversed, rest: Array(sortable), groupRows: groupRows)
  }

  private func valueCount(_ condition: KeyCondition) -> Double {
    condition.kind != .list ? 1 : condition.values.isEmpty ? Self.listLength : Double(condition.values.count)
  }

  private func share(_ condition: KeyCondition) -> Double {
    let estimates = table.estimates
    switch condition.kind {
    case .equal, .list:
      var share = condition.needs.isEmpty ? Self.givenShare : Self.joinedShare
      if estimates.isAnalyzed, let column = estimates.column(condition.key) {
        share = 1 / estimates.spread(column)
      }
      return min(1, condition.key.type == .bool ? 0.5 : share * valueCount(condition))
    case .null, .notNull:
      guard case .isNull = condition.sql else { return condition.kind == .null ? Self.givenShare : 1 }
      return estimates.isAnalyzed ? estimates.share([condition.sql], analysis) : 0.5
    case .lower, .upper: return Self.boundShare
    case .narrow: return Self.narrowShare
    }
  }

  // MARK: Collected keys

  /// The paths by key tables, and by a union of ranges.
  package func collectingPaths(before unknown: Set<Int>) -> [AccessPath] {
    guard table.rowColumns != nil else { return [] }
    return conjuncts.enumerated().flatMap { place, conjunct -> [AccessPath] in
      guard case .or = conjunct, !indexedConditions.contains(where: { $0.source == place }),
        case let (filter, tests) = analysis.requiring(conjunct), case .or = filter,
        let branches = union(filter, before: unknown)
      else { return keyTablePaths.filter { $0.sources == [place] && $0.neededRelations.isDisjoint(with: unknown) } }
      var path = AccessPath(table)
      (path.sources, path.rowCost) = ([place], AccessPath.lookupCost + AccessPath.sortCost)
      (path.rowKeys, path.tests) = (.union(branches), (tests + branches.flatMap(\.tests)).withoutRepeats)
      path.rows = branches.map(\.rows).reduce(0, +)
      return [path]
    }
  }

  private func mayBeUnion(_ condition: TypedExpression) -> Bool {
    condition.disjuncts.count <= ConditionAnalysis.maximumBranches
      && condition.freeRelations(analysis.rangeTable) == [table.relation]
  }

  private func union(_ condition: TypedExpression, before unknown: Set<Int>) -> [AccessPath]? {
    let (branches, rangeTable) = (condition.disjuncts, analysis.rangeTable)
    guard branches.count <= ConditionAnalysis.maximumBranches, !condition.isVolatile(rangeTable),
      condition.freeRelations(rangeTable).subtracting([table.relation]).isDisjoint(with: unknown)
    else { return nil }
    // The other conditions may give the first keys of an index, or admit a partial one.
    let others = conjuncts.filter { if case .or = $0 { false } else { !$0.hasSubquery } }
    var found: [AccessPath] = []
    for branch in branches.map(\.conjuncts) {
      let own = TablePaths(table, where: branch + others, reading: [], rangeTable)
      let all = own.paths(before: unknown) + own.collectingPaths(before: unknown)
      guard let best = all.filter({ $0.sources.contains { $0 < branch.count } }).min(by: { $0.rows < $1.rows })
      else { return nil }
      found.append(best)
    }
    return found
  }

  /// Whether SQLite may search an index by a condition that this analysis does not understand.
  var hasUnknownComparison: Bool {
    conjuncts.enumerated().contains { place, conjunct in
      guard !conditions.contains(where: { $0.source == place }) else { return false }
      switch conjunct {
      case .or: if mayBeUnion(conjunct) { return false }
      case .call(let call) where call.signature.name == "=" && call.arguments.contains(where: \.type.hasSpellings):
        break
      default: return false
      }
      return conjunct.contains(intoQueries: false) { part in table.indexes.contains { $0.keys[0].value == part } }
    }
  }
}
