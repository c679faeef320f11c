/// Finds the SELECTs whose order of rows a client can see: in the result, by a LIMIT, or in values that are computed row after row.
struct ShownOrders {
  private let stops: EarlyStops
  /// The subqueries whose rows such a query passes on one by one.
  private var sources: Set<Query> = []

  init(_ rewriter: Rewriter) { stops = EarlyStops(rewriter: rewriter, predicates: [:]) }

  /// It must get outer queries first, as from `Rewriter.rewrite`.
  mutating func includes(_ query: Query, isRoot: Bool) -> Bool {
    let select: Select? = if case .select(let select) = query.body { select } else { nil }
    guard isRoot || query.limit != nil || select?.hasWindows == true || query.hasOrderedEffects else {
      return select != nil && sources.contains(query)
    }
    sources.formUnion(stops.streamed(into: query).filter { $0 != query })
    return true
  }
}

extension Query {
  /// Whether it assigns variables, draws from a series or calls a volatile function for its rows.
  var hasOrderedEffects: Bool { ownExpressions.contains { $0.isVolatile && $0.mustStayLocal } }
}
