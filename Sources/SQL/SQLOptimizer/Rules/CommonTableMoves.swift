import SQLTypes

/// Moves queries out of WITH and into it, where that lets shards return fewer rows.
struct CommonTableMoves {
  let rewriter: Rewriter

  /// An entry that is named once becomes a subquery, for `MergeSubqueries` and `LateralKeys`.
  func inlining(in root: Query) -> Query {
    let (tables, uses) = entries(of: root)
    guard !tables.isEmpty else { return root }
    let recursive = Set(tables.filter(\.isRecursive).map(\.id))
    return rewriter.rewrite(root) { query, _ in
      var result = query
      for table in query.commonTables where !table.isRecursive && table.query.plainBranches != nil {
        guard let ids = uses[table.id], ids.count == 1,
          case let parts = QueryParts(of: table.query, rewriter.rangeTable), !parts.isVolatile, !parts.mustStayLocal,
          !parts.tables.isEmpty,
          isUncorrelated(table.query), commonTables(readBy: table.query).isDisjoint(with: recursive)
        else { continue }
        rewriter.rangeTable.replace(ids[0], .subquery(table.isMaterialized ? table.query.fenced : table.query))
        result.commonTables.removeAll { $0.id == table.id }
      }
      return result
    }
  }

  /// `id = (SELECT … random() …)` has one value for the statement. The lookup and the condition both read that value from WITH.
  func storingVolatileSubqueries(in root: Query) -> Query {
    guard root.isVolatile(rewriter.rangeTable) else { return root }
    var (tables, readers) = ([CommonTableQuery](), [ObjectIdentifier: Query]())
    let firstID = (entries(of: root).tables.map(\.id).max() ?? 0) + 1
    let outermost = Set(root.commonTables.filter { !$0.isRecursive }.map(\.id))
    func stored(_ value: TypedExpression) -> TypedExpression {
      let mapped = value.mapChildren(stored)
      guard case .subquery(let subquery) = mapped, subquery.kind != .exists, case let rows = subquery.query,
        rows.isVolatile(rewriter.rangeTable), isUncorrelated(rows), commonTables(readBy: rows).isSubset(of: outermost)
      else { return mapped }
      let site = ObjectIdentifier(subquery.site)
      if readers[site] == nil {
        let table = CommonTableQuery(id: firstID + tables.count, name: "", query: rows, isRecursive: false)
        tables.append(table)
        readers[site] = reader(of: table)
      }
      return .subquery(TypedSubquery(kind: subquery.kind, query: readers[site] ?? rows))
    }
    var result = rewriter.rewrite(root) { query, _ in
      guard case .select(var select) = query.body, !select.from.isEmpty, SharedValues(select, query) == nil else {
        return nil
      }
      select.from = select.from.map { $0.mapConditions { condition, _ in stored(condition) } }
      select.condition = select.condition.map(stored)
      return query.with(select)
    }
    result.commonTables += tables
    return result
  }

  /// Moves a LIMIT or OFFSET with a subquery or a volatile call into WITH.
  func storingCounts(in root: Query, where isCopied: (Query) -> Bool) -> Query {
    var lastID: Int?
    return rewriter.rewrite(root) { query, _ in
      guard isCopied(query) else { return nil }
      var result = query
      for clause in [\Query.limit, \Query.offset] {
        guard let count = query[keyPath: clause], count.hasSubquery || count.isVolatile else { continue }
        let id = (lastID ?? entries(of: root).tables.map(\.id).max() ?? 0) + 1
        lastID = id
        var table = CommonTableQuery(id: id, name: "", query: Query(Select(targets: [count])), isRecursive: false)
        table.isMaterialized = true
        result.commonTables.append(table)
        result[keyPath: clause] = .subquery(TypedSubquery(kind: .scalar, query: reader(of: table)))
      }
      return result
    }
  }

  /// `SELECT * FROM table`.
  private func reader(of table: CommonTableQuery) -> Query {
    let id = rewriter.rangeTable.add(table.query, name: "")
    rewriter.rangeTable.replace(id, .commonTable(table.id))
    let columns = table.query.columns.enumerated().map { TypedExpression.column(relation: id, index: $0, $1.type) }
    return Query(Select(targets: columns, from: [.relation(id)]))
  }

  /// All entries of WITH, and the relations that name each.
  private func entries(of root: Query) -> (tables: [CommonTableQuery], uses: [Int: [Int]]) {
    let walker = QueryWalker(rangeTable: rewriter.rangeTable)
    var (tables, uses) = ([CommonTableQuery](), [Int: [Int]]())
    walker.onQuery = { tables += $0.commonTables }
    walker.onRelation = {
      if case .commonTable(let id) = rewriter.rangeTable[$0].source { uses[id, default: []].append($0) }
    }
    walker.walk(root)
    return (tables, uses)
  }

  private func isUncorrelated(_ query: Query) -> Bool {
    QueryWalker.outerRelations(of: query, rewriter.rangeTable).isEmpty
  }

  /// Except for those that the query defines itself.
  private func commonTables(readBy query: Query) -> Set<Int> {
    let walker = QueryWalker(rangeTable: rewriter.rangeTable)
    var (read, own) = (Set<Int>(), Set<Int>())
    walker.onQuery = { own.formUnion($0.commonTables.map(\.id)) }
    walker.onRelation = { if case .commonTable(let id) = rewriter.rangeTable[$0].source { read.insert(id) } }
    walker.walk(query)
    return read.subtracting(own)
  }
}
