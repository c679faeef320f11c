import Metadata
import SQLTypes

extension EarlierRows {
  func rewrite(_ given: Query, _ rangeTable: inout RangeTable, rules: Set<Rule>) -> Query {
    var query = given.withoutUnusedTables(rangeTable)
    let parts = QueryParts(of: query, rangeTable)
    let read = parts.tables.filter { isChanged($0, rangeTable) }
    let targets = read.filter { parts.identifiesRows(of: $0, rangeTable) }
    let isConflictSearch = parameterCount != .max && parts.identifiesRows(rangeTable)
    if read.count > targets.count { readsChangedTables = true }
    if read.count > targets.count, !shardsHideWrites || !targets.isEmpty || isConflictSearch {
      let partRows = query.commonTables.filter { QueryParts(of: $0.query, rangeTable).tables.isEmpty }
      query = replacingSubqueries(query, partRows, &rangeTable)
      replaceTables(of: query, &rangeTable, rules: rules)
    }
    givenNames.formUnion(Self.givenNames(query, rangeTable))
    return query
  }

  /// - Parameter partRows: the entries of the statement's WITH that read no table. A subquery can take them along.
  private func replacingSubqueries(_ query: Query, _ partRows: [CommonTableQuery], _ rangeTable: inout RangeTable)
    -> Query
  {
    let parts = QueryParts(of: query, rangeTable)
    guard parts.tables.contains(where: { isChanged($0, rangeTable) }) else { return query }
    var alone = query.withColumn
    alone.commonTables = partRows.filter { !query.commonTables.contains($0) } + query.commonTables
    alone = alone.withoutUnusedTables(rangeTable)
    if !parts.identifiesRows(rangeTable), canRunAlone(alone, rangeTable) {
      let columns = alone.columns.enumerated().map { RangeTable.Column(name: "c\($0 + 1)", type: $1.type) }
      let relation = add(alone, columns, rangeTable)
      let id = rangeTable.add(RangeTable.Entry(name: relation.name, columns: columns, source: .virtual(relation)))
      let targets = query.columns.enumerated().map { TypedExpression.column(relation: id, index: $0, $1.type) }
      var rows = Query(Select(targets: targets, from: [.relation(id)]))
      rows.columns = query.columns
      return rows
    }
    for id in query.ownRelations {
      guard case .subquery(let inner) = rangeTable[id].source else { continue }
      let replaced = replacingSubqueries(inner, partRows, &rangeTable)
      rangeTable.replace(id, .subquery(replaced))
    }
    return query.mapParts { replacingSubqueries($0, partRows, &rangeTable) }
      .mapExpressions { $0.mapQueries { replacingSubqueries($0, partRows, &rangeTable) } }
  }

  /// The table that an UPDATE or DELETE searches stays: see `RowwisePlan.tracksRows`.
  private func replaceTables(of query: Query, _ rangeTable: inout RangeTable, rules: Set<Rule>) {
    let parts = QueryParts(of: query, rangeTable)
    let predicates = PredicateCollector(rangeTable: rangeTable, query: query, rules: rules).predicates
    for id in parts.tables where isChanged(id, rangeTable) && !parts.identifiesRows(of: id, rangeTable) {
      let (columns, used) = (rangeTable[id].columns, parts.usedColumns[id] ?? [])
      let targets = columns.enumerated().map { index, column -> TypedExpression in
        used.contains(index) ? .column(relation: id, index: index, column.type) : .constant(.null, column.type)
      }
      let conditions = (predicates[id] ?? []).filter { !needsProposedRow($0) }
      let rows = Query(Select(targets: targets, from: [.relation(id)], condition: .all(conditions)))
      rangeTable.replace(id, .virtual(add(rows, columns, rangeTable)))
    }
  }

  private func add(_ query: Query, _ columns: [RangeTable.Column], _ rangeTable: RangeTable) -> VirtualRelation {
    // Entries of the range table have other ids in another analysis.
    if let same = reads.dropFirst(kept.count).first(where: { $0.query == query }) {
      return VirtualRelation(given: same.name, columns)
    }
    let name = "\(prefix)\(reads.count + 1)"
    reads.append(Read(name: name, query: query, rangeTable: rangeTable, givenNames: Self.givenNames(query, rangeTable)))
    return VirtualRelation(given: name, columns)
  }

  private func isChanged(_ id: Int, _ rangeTable: RangeTable) -> Bool {
    if case .table(let table) = rangeTable[id].source { changed.contains(table.id) } else { false }
  }

  /// Whether it needs nothing of the query around it.
  private func canRunAlone(_ query: Query, _ rangeTable: RangeTable) -> Bool {
    var (named, defined, needsRow) = (Set<Int>(), Set<Int>(), false)
    let walker = QueryWalker(rangeTable: rangeTable)
    walker.onQuery = { defined.formUnion($0.commonTables.map(\.id)) }
    walker.onRelation = { if case .commonTable(let id) = rangeTable[$0].source { named.insert(id) } }
    walker.onExpression = { if self.needsProposedRow($0) { needsRow = true } }
    walker.walk(query)
    return !needsRow && named.isSubset(of: defined) && QueryWalker.outerRelations(of: query, rangeTable).isEmpty
      && (shardsHideWrites || Self.givenNames(query, rangeTable).isSubset(of: early))
  }

  private func needsProposedRow(_ expression: TypedExpression) -> Bool {
    expression.contains { if case .parameter(let number, _) = $0 { number > parameterCount } else { false } }
  }

  private static func givenNames(_ query: Query, _ rangeTable: RangeTable) -> Set<String> {
    Set(QueryParts(of: query, rangeTable).virtuals.compactMap { rangeTable[$0].givenName })
  }
}
