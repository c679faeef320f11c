import SQLTypes

/// Guesses which queries are not read to their end, so that `Paging` may pay. No result depends on the guess.
struct EarlyStops {
  let rewriter: Rewriter
  let predicates: [Int: [TypedExpression]]

  func queries(in root: Query) -> Set<Query> {
    var found: Set<Query> = []
    _ = rewriter.rewrite(root) { query, _ in
      found.formUnion(limited(by: query))
      query.forEachOwnExpression { value in
        value.visit(intoQueries: false) {
          if case .subquery(let test) = $0, test.kind == .exists { found.formUnion(streamed(into: test.query)) }
        }
      }
      return nil
    }
    return found
  }

  /// The queries whose first rows a LIMIT takes.
  func queriesUnderLimit(in root: Query) -> Set<Query> {
    let walker = QueryWalker(rangeTable: rewriter.rangeTable)
    var found: Set<Query> = []
    walker.onQuery = { found.formUnion(limited(by: $0)) }
    walker.walk(root)
    return found
  }

  func limited(by query: Query) -> [Query] {
    if let limit = query.limit, named(by: limit).isEmpty { streamed(into: query) } else { [] }
  }

  /// Makes `min` or `max` over a join or a subquery read only the first row in the order of its column.
  func limitingExtreme(of query: Query) -> Query? {
    guard case .select(var select) = query.body, select.hasAggregates, select.groupBy.isEmpty,
      case let calls = select.outputs(query).flatMap(\.aggregates).withoutRepeats, calls.count == 1,
      let extreme = calls[0].extremeOrder, case let key = extreme.by(extreme.expression.unwrapped),
      key.type.sqliteOrderCollation == extreme.type.sqliteOrderCollation,
      key.type.sqliteKeyFunction == extreme.type.sqliteKeyFunction, case .column(let id, _, let type) = key.expression,
      select.from.filterable.contains(id), isIndexed(key.expression),
      query.ownRelations.count > 1 || subquery(id) != nil,
      !query.isVolatile(rewriter.rangeTable)
    else { return nil }
    let others = select.outputs(query).map { $0.replacing([.aggregate(calls[0]): .constant(.null, type)]) }
    guard others.allSatisfy({ named(by: $0).isDisjoint(with: query.ownRelations) }) else { return nil }
    var first = Query(Select(targets: [key.expression], from: select.from, condition: select.condition))
    (first.orderBy, first.limit) = ([key], .constant(.integer(1), .int8))
    _ = LimitBranches(rewriter: rewriter, shared: []).apply(to: first)
    let source = rewriter.rangeTable.add(first, name: "")
    (select.from, select.condition) = ([.relation(source)], nil)
    return query.with(select).mapExpressions {
      $0.replacing([key.expression: .column(relation: source, index: 0, type)])
    }
  }

  /// Whether an index begins with the column, in its table or in a branch of its subquery.
  func isIndexed(_ value: TypedExpression) -> Bool {
    guard case .column(let id, let index, _) = value else { return false }
    if let branches = subquery(id)?.plainBranches {
      return branches.contains {
        if case .select(let select) = $0.body { isIndexed(select.targets[index]) } else { false }
      }
    }
    return rewriter.pathPlanner.table(id, rewriter.rangeTable)?.isSearched(by: value) == true
  }

  /// The query, and those whose rows it passes on one by one.
  func streamed(into query: Query) -> [Query] {
    guard query.orderBy.isEmpty else { return [query] }
    if case .setOperation(.union, isAll: true, let left, let right) = query.body {
      return streamed(into: left) + streamed(into: right)
    }
    guard case .select(let select) = query.body, !select.isGrouped, let id = query.ownRelations.first,
      let source = subquery(id) ?? onlyCommonTable(of: query),
      select.targets.flatMap(\.windows).allSatisfy({ $0.ignoresLaterRows(by: []) }),
      select.from.filterable.allSatisfy({ predicates[$0] == nil }),
      !(select.condition?.conjuncts ?? []).contains(where: { bringsKeys($0, into: query) })
    else { return [query] }
    return [query] + streamed(into: source)
  }

  /// The entry of its own WITH that is all that the query reads.
  private func onlyCommonTable(of query: Query) -> Query? {
    guard query.ownRelations.count == 1, !query.ownExpressions.contains(where: \.hasSubquery),
      case .commonTable(let id) = rewriter.rangeTable[query.ownRelations[0]].source
    else { return nil }
    return query.commonTables.first { $0.id == id && !$0.isRecursive }?.query
  }

  private func bringsKeys(_ conjunct: TypedExpression, into query: Query) -> Bool {
    guard case .call(let call) = conjunct, call.signature.isNativeEquality else { return conjunct.hasSubquery }
    return conjunct.hasSubquery || !named(by: conjunct).isSubset(of: query.ownRelations)
  }

  private func subquery(_ id: Int) -> Query? {
    if case .subquery(let query) = rewriter.rangeTable[id].source, !rewriter.rangeTable[id].isLateral {
      query
    } else {
      nil
    }
  }

  private func named(by value: TypedExpression) -> Set<Int> {
    QueryWalker.outerRelations(of: value, rewriter.rangeTable)
  }
}
