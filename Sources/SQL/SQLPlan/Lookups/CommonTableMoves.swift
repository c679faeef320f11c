import SQLTypes

/// Moves queries out of WITH and into it, where that allows further lookups.
struct CommonTableMoves {
  let rewriter: Rewriter

  func apply(to root: Query) -> Query {
    var (walker, tables, uses) = (QueryWalker(rangeTable: rewriter.rangeTable), [CommonTableQuery](), [Int: [Int]]())
    walker.onQuery = { tables += $0.commonTables }
    walker.onRelation = {
      if case .commonTable(let id) = rewriter.rangeTable[$0].source { uses[id, default: []].append($0) }
    }
    walker.walk(root)
    let inlined = tables.isEmpty ? root : inlining(tables, uses, in: root)
    return storingVolatileSubqueries(in: inlined, firstID: (tables.map(\.id).max() ?? 0) + 1)
  }

  /// An entry that is named once becomes a subquery, so that `LateralKeys` can give it conditions.
  private func inlining(_ tables: [CommonTableQuery], _ uses: [Int: [Int]], in root: Query) -> Query {
    let recursive = Set(tables.filter(\.isRecursive).map(\.id))
    return rewriter.rewrite(root) { query, _ in
      var result = query
      for table in query.commonTables where !table.isRecursive && table.query.plainBranches != nil {
        guard let ids = uses[table.id], ids.count == 1, !table.query.isVolatile(rewriter.rangeTable),
          isUncorrelated(table.query), commonTables(readBy: table.query).isDisjoint(with: recursive)
        else { continue }
        rewriter.rangeTable.replace(ids[0], .subquery(table.query))
        result.commonTables.removeAll { $0.id == table.id }
      }
      return result
    }
  }

  /// `id = (SELECT … random() …)` has one value for the statement. The lookup and the condition both read that value from WITH.
  private func storingVolatileSubqueries(in root: Query, firstID: Int) -> Query {
    guard root.isVolatile(rewriter.rangeTable) else { return root }
    var (tables, readers) = ([CommonTableQuery](), [ObjectIdentifier: Query]())
    let outermost = Set(root.commonTables.filter { !$0.isRecursive }.map(\.id))
    func stored(_ value: TypedExpression) -> TypedExpression {
      let mapped = value.mapChildren(stored)
      guard case .subquery(let subquery) = mapped, subquery.kind != .exists, case let rows = subquery.query,
        rows.isVolatile(rewriter.rangeTable), isUncorrelated(rows), commonTables(readBy: rows).isSubset(of: outermost)
      else { return mapped }
      let site = ObjectIdentifier(subquery.site)
      if readers[site] == nil {
        let (common, id) = (firstID + tables.count, rewriter.rangeTable.add(rows, name: ""))
        rewriter.rangeTable.replace(id, .commonTable(common))
        tables.append(CommonTableQuery(id: common, name: "", query: rows, isRecursive: false))
        let columns = rows.columns.enumerated().map { TypedExpression.column(relation: id, index: $0, $1.type) }
        readers[site] = Query(Select(targets: columns, from: [.relation(id)]))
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

  private func isUncorrelated(_ query: Query) -> Bool {
    QueryWalker.outerRelations(of: query, rewriter.rangeTable).isEmpty
  }

  /// Except for those that the query defines itself.
  private func commonTables(readBy query: Query) -> Set<Int> {
    var (walker, read, own) = (QueryWalker(rangeTable: rewriter.rangeTable), Set<Int>(), Set<Int>())
    walker.onQuery = { own.formUnion($0.commonTables.map(\.id)) }
    walker.onRelation = { if case .commonTable(let id) = rewriter.rangeTable[$0].source { read.insert(id) } }
    walker.walk(query)
    return read.subtracting(own)
  }
}
