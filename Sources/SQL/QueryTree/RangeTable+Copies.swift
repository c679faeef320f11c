extension RangeTable {
  /// A copy of the query with entries and call sites of its own, so that rules can change one without the other.
  ///
  /// - Parameter query: must satisfy `canCopy`.
  package mutating func copy(_ query: Query) -> Query {
    let walker = QueryWalker(rangeTable: self)
    var originals: [Int] = []
    walker.onRelation = { originals.append($0) }
    walker.walk(query)
    var (ids, calls) = ([Int: Int](), [ObjectIdentifier: TypedExpression]())
    for id in originals.withoutRepeats { ids[id] = add(self[id]) }
    func part(_ value: TypedExpression) -> TypedExpression {
      if case .column(let id, let index, let type) = value {
        return .column(relation: ids[id] ?? id, index: index, type)
      }
      let mapped = value.mapChildren(part)
      if case .subquery(let subquery) = mapped {
        return .subquery(TypedSubquery(kind: subquery.kind, query: nested(subquery.query)))
      }
      guard case .call(let call) = mapped, let site = value.volatileSite else { return mapped }
      let copy =
        calls[site]
        ?? .call(.init(signature: call.signature, arguments: call.arguments, type: call.type, declared: call.declared))
      calls[site] = copy
      return copy
    }
    func nested(_ query: Query) -> Query {
      let result = query.mapParts(nested).mapExpressions(part)
      guard case .select(var select) = result.body else { return result }
      for id in query.ownRelations {
        let copy = ids[id] ?? id
        if case .subquery(let inner) = self[id].source { replace(copy, .subquery(nested(inner))) }
        select.from = select.from.map { $0.replacing(.relation(id), by: .relation(copy)) }
      }
      return result.with(select)
    }
    return nested(query)
  }

  /// False if the query has WITH, a function in FROM that depends on rows, an effect, or a volatile subquery, which must run only once.
  package func canCopy(_ query: Query) -> Bool {
    let walker = QueryWalker(rangeTable: self)
    var isPossible = true
    walker.onQuery = { if !$0.commonTables.isEmpty || $0 != query && $0.isVolatile(self) { isPossible = false } }
    walker.onExpression = { if $0.mustStayLocal { isPossible = false } }
    walker.onRelation = {
      switch self[$0].source {
      case .table, .subquery: break
      case .setFunction(let function) where function.arguments.allSatisfy({ $0.relations.isEmpty && $0.isPushable }):
        break
      default: isPossible = false
      }
    }
    walker.walk(query)
    return isPossible
  }
}
