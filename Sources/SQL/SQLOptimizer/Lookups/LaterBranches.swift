import SQLTypes

/// A query that stops early may never reach the later branches of a UNION ALL. Their inputs are fetched when a dry run does.
///
/// A marker precedes each such branch, and fails until the inputs are there. The branch's first table names it.
struct LaterBranches {
  private static let markerName = "pg_branch_began"

  let rewriter: Rewriter
  /// By table, the innermost branch that it is in.
  private(set) var branches: [Int: Int] = [:]

  init(_ rewriter: Rewriter) { self.rewriter = rewriter }

  /// - Parameter paged: the tables that are read in pages. Only the branches behind one of them wait.
  mutating func marking(_ root: Query, after paged: Set<Int>) -> Query {
    guard !paged.isEmpty else { return root }
    let rewriter = rewriter
    let all = relations(in: root)
    return rewriter.rewrite(root) { query, _ in
      guard case .setOperation(.union, isAll: true, let left, let right) = query.body, query.orderBy.isEmpty,
        case let tables = QueryParts(of: right, rewriter.rangeTable).tables, let name = tables.first,
        !right.columns.isEmpty, !paged.isDisjoint(with: relations(in: left)),
        tables.allSatisfy({ id in all.count { $0 == id } == 1 }), !relations(in: right).contains(where: isCommonTable)
      else { return nil }
      for table in tables { branches[table] = name }
      let marker = RoundMarkers.call(Self.markerName, [.constant(.integer(Int64(name)), .int8)])
      var result = query
      result.body = .setOperation(
        .union, isAll: true, left: left,
        right: RoundMarkers.enclosing(right, before: [marker], after: [], &rewriter.rangeTable))
      return result
    }
  }

  /// Only the compute node can evaluate such a condition.
  static func isMarker(_ condition: TypedExpression) -> Bool {
    if case .call(let call) = condition { call.signature.name == markerName } else { false }
  }

  /// A recursion cannot name itself in a subquery.
  private func isCommonTable(_ id: Int) -> Bool {
    if case .commonTable = rewriter.rangeTable[id].source { true } else { false }
  }

  private func relations(in query: Query) -> [Int] {
    let walker = QueryWalker(rangeTable: rewriter.rangeTable)
    var found: [Int] = []
    walker.onRelation = { found.append($0) }
    walker.walk(query)
    return found
  }
}
