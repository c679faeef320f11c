import SQLTypes

// Paths by the key tables of GIN and GiST indexes. SQLite cannot choose these by itself.
extension TablePaths {
  /// A smaller table is read faster than a key table is searched.
  private static let fewRows = 50.0

  static func keyTablePaths(
    _ table: IndexedTable, _ conjuncts: [TypedExpression], _ conditions: [KeyCondition], _ analysis: ConditionAnalysis
  ) -> [AccessPath] {
    guard !table.keyTables.isEmpty else { return [] }
    let covering = table.keyTables.compactMap { part, index in
      index.tests(toCover: conjuncts, conditions, analysis).map { (part: part, tests: $0) }
    }
    // A partial index has fewer rows.
    let certain = covering.filter(\.tests.isEmpty).map(\.part).sorted { $0.condition != nil && $1.condition == nil }
    func path(_ place: Int, _ parts: [TableIndexes.Keys], _ tests: [TypedExpression]) -> AccessPath? {
      let keys = KeyTableAnalysis(relation: table.relation, rangeTable: analysis.rangeTable, parts: parts)
      let (filter, own) = analysis.requiring(conjuncts[place])
      guard let searches = keys.searches(for: filter) else { return nil }
      var path = AccessPath(table)
      let needs = Set(searches.flatMap { $0.wanted.freeRelations(analysis.rangeTable) })
      (path.rowKeys, path.tests, path.sources) = (.keyTable(filter, searches, needs: needs), tests + own, [place])
      (path.rows, path.rowCost) = (max(2, path.rows * joinedShare), AccessPath.lookupCost + AccessPath.sortCost)
      return needs.isEmpty || table.estimates.rows >= fewRows ? path : nil
    }
    return conjuncts.indices.flatMap { place in
      path(place, certain, []).map { [$0] }
        ?? covering.filter { !$0.tests.isEmpty }.compactMap { path(place, [$0.part] + certain, $0.tests) }
    }
  }

  /// The path by which values of earlier relations search a key table; nil if a B-tree seems to find fewer rows.
  ///
  /// - Parameter mayTest: whether a path with tests may be taken where the table would otherwise be scanned.
  func joinedKeyPath(before unknown: Set<Int>, mayTest: Bool) -> AccessPath? {
    let joined = keyTablePaths.filter { !$0.neededRelations.isEmpty && $0.neededRelations.isDisjoint(with: unknown) }
    guard let path = joined.first(where: \.tests.isEmpty) ?? joined.first else { return nil }
    let ranges = paths(before: unknown).filter { $0.tests.isEmpty && $0.semiJoin == nil }
    let isBest = path.tests.isEmpty ? ranges.allSatisfy { $0.rows > path.rows } : mayTest && ranges.isEmpty
    return isBest ? path : nil
  }
}

extension PathPlanner {
  /// For a SELECT that is otherwise left to SQLite: the best plan, if that searches a key table by values of another relation.
  func joinByKeyTable(_ select: Select, _ writer: SQLWriter) -> Search? {
    let rangeTable = writer.rangeTable
    guard choosesPaths, !rangeTable.keepsScanOrder,
      select.from.flatMap(\.relations).contains(where: { !rangeTable[$0].indexes.keys.isEmpty }),
      var join = FlatJoin(select), join.inner.count <= JoinPlanner.maximumTables
    else { return nil }
    var tables = join.inner.compactMap { paths(of: $0, where: join.conjuncts, writer) }
    let planned = Set(tables.map(\.table.relation))
    let needed = Set(tables.flatMap(\.keyTablePaths).flatMap(\.neededRelations))
    func named(by id: Int) -> Set<Int> {
      QueryWalker.outerRelations(of: Query(Select(targets: [], from: [.relation(id)])), rangeTable)
    }
    // Left joins move to the end, where no other entry could name them.
    guard !needed.isEmpty, !join.inner.contains(where: { !named(by: $0).isDisjoint(with: join.padded.map(\.relation)) })
    else { return nil }
    // Functions and subqueries that give the values are read first, after the entries that they name.
    var leading = needed.intersection(join.inner).subtracting(planned)
    for id in join.inner.reversed() where leading.contains(id) { leading.formUnion(named(by: id)) }
    if select.isOrdered { leading.formUnion(join.inner.reversed().drop { !leading.contains($0) }) }
    join.readFirst(leading)
    tables.removeAll { leading.contains($0.table.relation) }
    guard !tables.isEmpty, !select.isOrdered || tables.count == join.inner.count else { return nil }
    return JoinPlanner(self, writer, join, tables, isOrdered: select.isOrdered, goal: SearchGoal()).joinByKeyTable()
  }

  /// For the right side of a left join.
  func joinedKeyPath(of id: Int, on condition: TypedExpression, _ writer: SQLWriter) -> AccessPath? {
    guard choosesPaths, !writer.rangeTable[id].indexes.keys.isEmpty else { return nil }
    return paths(of: id, where: condition.conjuncts, writer)?.joinedKeyPath(before: [], mayTest: writer.offersChoices)
  }

  /// Where SQLite chooses the indexes: the paths whose lookups it gets. It may test a lookup for each row, so none has values
  /// of other relations.
  func keyTablePaths(for conjuncts: [TypedExpression], _ writer: SQLWriter) -> [AccessPath] {
    guard writer.tables.keys.contains(where: { !writer.rangeTable[$0].indexes.keys.isEmpty }) else { return [] }
    let named = Set(conjuncts.flatMap { $0.freeRelations(writer.rangeTable) })
    return named.sorted().flatMap { id -> [AccessPath] in
      guard writer.tables[id]?.slot != nil, writer.lookupRelation == id || writer.lookups[id] == nil,
        let table = table(id, writer.rangeTable), !table.keyTables.isEmpty
      else { return [] }
      let own = TablePaths(table, where: conjuncts, reading: nil, writer.rangeTable)
      guard !own.findsOneRow(before: named) else { return [] }
      let all = own.keyTablePaths.filter { $0.neededRelations.isEmpty && ($0.tests.isEmpty || writer.offersChoices) }
      return all.first(where: \.tests.isEmpty).map { [$0] } ?? all.filter { $0.sources == all[0].sources }
    }
  }
}
