import SQLTypes

/// Copies conditions into a subquery of FROM that `MergeSubqueries` has left, such as a UNION ALL or an outer-joined view.
/// The subquery becomes LATERAL, and its tables can then be lookups.
struct LateralKeys {
  let rewriter: Rewriter
  let root: Query
  /// See `MergeSubqueries`.
  let shared: Set<Int>
  let predicates: [Int: [TypedExpression]]

  func apply(to query: Query) -> Query {
    shared.isDisjoint(with: query.ownRelations) ? query.ownRelations.reduce(query) { joining($1, in: $0) ?? $0 } : query
  }

  private func joining(_ id: Int, in query: Query) -> Query? {
    guard let inner = subquery(id), var loops = loops(query) else { return nil }
    let keys = keys(of: id, in: loops)
    guard !keys.isEmpty, !areSentAtOnce(keys, to: id, in: loops) else { return nil }
    let neighbours = Set(keys.flatMap(named)).intersection(query.ownRelations).subtracting([id])
    guard neighbours.isEmpty || loops.move(id, after: neighbours) else { return nil }
    rewriter.rangeTable.replace(id, .subquery(adding(keys, on: id, to: inner)))
    guard !neighbours.isEmpty else { return nil }
    rewriter.rangeTable.setLateral(true, of: id)
    return loops.ordered
  }

  private func subquery(_ id: Int) -> Query? {
    guard case .subquery(let inner) = rewriter.rangeTable[id].source, inner.plainBranches != nil,
      !inner.isVolatile(rewriter.rangeTable)
    else { return nil }
    return inner
  }

  private func loops(_ query: Query) -> NestedLoops? {
    NestedLoops(query, demand: .allRows, rewriter, predicates: predicates)
  }

  private func named(by value: TypedExpression) -> Set<Int> {
    QueryWalker.outerRelations(of: value, rewriter.rangeTable)
  }

  /// The conditions that an index serves in at least one branch. The other branches are fetched once, and searched by hash.
  private func keys(of id: Int, in loops: NestedLoops) -> [TypedExpression] {
    guard let branches = subquery(id)?.plainBranches else { return [] }
    let candidates = loops.conjuncts(on: id).map(loops.withArrays).filter { key in
      (named(by: key).count > 1 || key.hasSubquery) && loops.isPushable(key, id)
        && branches.allSatisfy { admits(key, on: id, $0) }
    }
    guard !candidates.isEmpty else { return [] }
    var served: Set<TypedExpression> = []
    for branch in branches {
      guard case .select(let select) = branch.body, let inner = self.loops(adding(candidates, on: id, to: branch))
      else { continue }
      let used = inner.searches.flatMap(\.conjuncts) + branch.ownRelations.flatMap { keys(of: $0, in: inner) }
      served.formUnion(candidates.filter { used.contains($0.substituting(id, select.targets)) })
    }
    return candidates.filter(served.contains)
  }

  private func admits(_ key: TypedExpression, on id: Int, _ branch: Query) -> Bool {
    guard case .select(let select) = branch.body else { return false }
    return rewriter.rangeTable.columns(in: [key], of: [id]).allSatisfy {
      guard case .column(_, let index, let type) = $0, index < select.targets.count else { return false }
      return select.targets[index].isPushable && select.targets[index].type.comparesLike(type)
    }
  }

  /// Whether `FetchSchedule` has all values of one key. It lacks those of a table that is itself a lookup.
  private func areSentAtOnce(_ keys: [TypedExpression], to id: Int, in loops: NestedLoops) -> Bool {
    let links = JoinLinks(rangeTable: rewriter.rangeTable, query: root, filters: [])
    var lookedUp: Set<Int> = []
    func isLinked(_ conditions: [TypedExpression], _ id: Int) -> Bool {
      conditions.contains { !links.sources(of: $0, for: id).isSubset(of: lookedUp) }
    }
    for search in loops.searches where !isLinked(search.conjuncts, search.relation) { lookedUp.insert(search.relation) }
    return isLinked(keys, id)
  }

  private func adding(_ keys: [TypedExpression], on id: Int, to query: Query) -> Query {
    var result = query
    switch query.body {
    case .setOperation(let operation, let isAll, let left, let right):
      result.body = .setOperation(
        operation, isAll: isAll, left: adding(keys, on: id, to: left), right: adding(keys, on: id, to: right))
    case .select(var select):
      select.condition = .all((select.condition?.conjuncts ?? []) + keys.map { $0.substituting(id, select.targets) })
      result.body = .select(select)
    case .values: break
    }
    return result
  }
}
