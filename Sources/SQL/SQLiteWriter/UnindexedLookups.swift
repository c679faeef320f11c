import SQLTree
import SQLTypes

/// Tables in which each row of another table looks up rows by columns without an index.
///
/// SQLite creates automatic indexes only for tables with row ids, which tablets with a primary key lack, and rarely for
/// correlated subqueries. It does create them for a subquery in FROM, so these tables are written as one, with the
/// columns that the statement uses. Otherwise each row of one table would scan the whole other table.
package struct UnindexedLookups {
  /// Tables by id, with the compared expressions over their columns, which also become columns.
  package private(set) var tables: [Int: [TypedExpression]] = [:]
  /// Subqueries and entries of WITH that SQLite must store and index, with their compared columns. It would merge them into the
  /// query and then lack an index as well, and it indexes no computed column whose type it does not know.
  package private(set) var subqueries: [Int: Set<Int>] = [:]

  private let commonTables: [Int: CommonTableQuery]
  private let rangeTable: RangeTable
  private let paths: PathPlanner
  /// Whether the statement runs on the compute node's copies, which find rows by the hash of any columns.
  private let isLocal: Bool
  /// Those of the SELECT that is being visited.
  private var conjuncts: [TypedExpression] = []

  package init(rangeTable: RangeTable, paths: PathPlanner, query: Query, isLocal: Bool) {
    self.rangeTable = rangeTable
    self.paths = paths
    self.isLocal = isLocal
    var selects: [Select] = []
    let walker = QueryWalker(rangeTable: rangeTable, entersIslands: false)
    walker.onQuery = { if case .select(let select) = $0.body { selects.append(select) } }
    walker.walk(query)
    commonTables = query.allCommonTables(rangeTable)
    for select in selects where !select.from.isEmpty { collect(select) }
  }

  /// One side of a condition `a = b`: an expression over a single relation.
  private struct Key {
    var relation: Int
    var expression: TypedExpression
    /// Relations of the other side.
    var others: Set<Int>

    /// The column, if the expression is just that.
    var column: Int? {
      if case .column(_, let index, _) = expression.unwrapped { index } else { nil }
    }
  }

  private static func keys(_ conjuncts: [TypedExpression]) -> [Key] {
    var keys: [Key] = []
    for case .call(let call) in conjuncts
    where call.signature.name == "=" && call.arguments.count == 2 && call.signature.isNativeComparison {
      let sides = call.arguments
      guard !sides.contains(where: \.hasSubquery) else { continue }
      for (own, other) in [(sides[0], sides[1]), (sides[1], sides[0])] {
        let relations = own.relations
        guard relations.count == 1, let relation = relations.first, own.isPushable else { continue }
        let others = other.relations
        if !others.contains(relation) { keys.append(Key(relation: relation, expression: own, others: others)) }
      }
    }
    return keys
  }

  /// Visits FROM in an order in which SQLite may join it, and records tables that no index serves.
  private mutating func collect(_ select: Select) {
    conjuncts = select.conditions.flatMap(\.conjuncts)
    let keys = Self.keys(conjuncts)
    let own = select.from.flatMap(\.relations)
    guard keys.contains(where: { !$0.others.isEmpty }) else { return }
    var earlier: [Int: Set<Int>] = [:]
    for node in select.from { node.collectOrder(&earlier) }
    let isCorrelated = keys.contains { !$0.others.isEmpty && $0.others.isDisjoint(with: own) }
    var seen = Set(keys.flatMap(\.others)).subtracting(own)
    var pending = own
    // Whether the next table is searched for more than one row.
    var isRepeated = isCorrelated
    while !pending.isEmpty {
      let ready = select.isOrdered ? [pending[0]] : pending.filter { earlier[$0, default: []].isSubset(of: seen) }
      let next: Int
      if let single = ready.first(where: { isSingle($0, keys) }) {
        next = single
      } else if let found = ready.first(where: { isIndexed($0, keys, seen, isCorrelated: isCorrelated) }) {
        next = found
        isRepeated = true
      } else if isRepeated, let unindexed = ready.first(where: { !known(keys, of: $0, seen).isEmpty }) {
        next = unindexed
        note(unindexed, known(keys, of: unindexed, seen))
      } else {
        next = start(ready, pending, keys, seen, isCorrelated: isCorrelated) ?? pending[0]
        isRepeated = true
      }
      seen.insert(next)
      pending.removeAll { $0 == next }
    }
  }

  /// Keys of a relation that are compared with values of the relations before it.
  private func known(_ keys: [Key], of relation: Int, _ seen: Set<Int>) -> [Key] {
    keys.filter { $0.relation == relation && !$0.others.isEmpty && $0.others.isSubset(of: seen) }
  }

  private func table(_ relation: Int) -> IndexedTable? { isLocal ? nil : paths.table(relation, rangeTable) }

  private func fixedColumns(_ relation: Int, _ keys: [Key]) -> Set<Int> {
    Set(keys.filter { $0.relation == relation && $0.others.isEmpty }.compactMap(\.column))
  }

  /// Whether constants select a single row by a unique index.
  private func isSingle(_ relation: Int, _ keys: [Key]) -> Bool {
    table(relation)?.estimates.hasUniqueKey(within: fixedColumns(relation, keys)) == true
  }

  /// Whether SQLite finds the rows by an index, including automatic ones.
  private func isIndexed(_ relation: Int, _ keys: [Key], _ seen: Set<Int>, isCorrelated: Bool) -> Bool {
    let known = known(keys, of: relation, seen)
    guard !known.isEmpty else { return false }
    let columns = Set(known.compactMap(\.column))
    var hasRowIDs = true
    switch rangeTable[relation].source {
    case .table(let table): hasRowIDs = paths.image.rowKey(of: table.id) == nil
    case .virtual: break
    case .subquery, .commonTable: return columns.isEmpty || columns.contains { staysIndexed($0, of: relation) }
    default: return true
    }
    if isLocal {
      return known.contains {
        $0.column != nil && $0.expression.type.equalityCollation == $0.expression.type.sqliteCollation
      }
    }
    if hasRowIDs, !isCorrelated, !columns.isEmpty { return true }
    guard let table = table(relation) else { return false }
    if known.contains(where: { table.isSearched(by: $0.expression) }) { return true }
    let conditions = ConditionAnalysis(relation: relation, rangeTable: rangeTable).conditions(of: conjuncts)
    let given = fixedColumns(relation, keys).union(conditions.filter { !$0.isImplied }.compactMap(\.listedColumn))
    let implied = conditions.filter {
      $0.isImplied && $0.isSearchable && $0.fixedColumn != nil && !$0.needs.isEmpty && $0.needs.isSubset(of: seen)
    }
    return (known.map(\.expression) + implied.map(\.key)).contains {
      !table.indexes(searchedBy: $0, beside: given).isEmpty
    }
  }

  /// Whether SQLite finds rows by this column, whether it merges the subqueries on its way or stores them.
  private func staysIndexed(_ column: Int, of relation: Int, isStored: Bool = false) -> Bool {
    let entry = rangeTable[relation]
    var query: Query?
    switch entry.source {
    case .table:
      let key = TypedExpression.column(relation: relation, index: column, entry.columns[column].type)
      return isStored || table(relation)?.isSearched(by: key) != false
    case .subquery(let inner) where !entry.isIsland && !entry.isLateral: query = inner
    case .commonTable(let id) where commonTables[id]?.isRecursive == false: query = commonTables[id]?.query
    default: break
    }
    var isStored = isStored
    while case .setOperation(_, _, let left, _)? = query?.body { (query, isStored) = (left, true) }
    guard let query, case .select(let select) = query.body else { return true }
    guard case .column(let inner, let index, _) = select.targets[column].unwrapped else { return false }
    let isMerged =
      !select.isGrouped && !select.hasWindows && select.distinct == .no && query.limit == nil && query.offset == nil
    return staysIndexed(index, of: inner, isStored: isStored || !isMerged)
  }

  /// The relation from which most others can be reached by indexes.
  private func start(
    _ ready: [Int], _ pending: [Int], _ keys: [Key], _ seen: Set<Int>, isCorrelated: Bool
  ) -> Int? {
    var best: (relation: Int, reach: Int)?
    for candidate in ready {
      var reached = seen.union([candidate])
      var left = pending.filter { $0 != candidate }
      while let next = left.first(where: { isIndexed($0, keys, reached, isCorrelated: isCorrelated) }) {
        reached.insert(next)
        left.removeAll { $0 == next }
      }
      let reach = pending.count - left.count
      if reach > best?.reach ?? 0 { best = (candidate, reach) }
    }
    return best?.relation
  }

  private mutating func note(_ relation: Int, _ keys: [Key]) {
    switch rangeTable[relation].source {
    case .table, .virtual: tables[relation] = keys.filter { $0.column == nil }.map(\.expression)
    case .subquery, .commonTable: subqueries[relation] = Set(keys.compactMap(\.column))
    default: break
    }
  }
}

extension FromNode {
  /// For each relation on the inner side of an outer join, the relations that are read before it.
  fileprivate func collectOrder(_ earlier: inout [Int: Set<Int>]) {
    guard case .join(let kind, let left, let right, _) = self else { return }
    left.collectOrder(&earlier)
    right.collectOrder(&earlier)
    guard kind != .inner else { return }
    for relation in right.relations { earlier[relation, default: []].formUnion(left.relations) }
  }
}
