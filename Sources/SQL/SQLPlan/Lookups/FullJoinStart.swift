import SQLTypes

/// An unsorted FULL JOIN begins with the rows of the LEFT JOIN, which can have pages. If a dry run reads beyond those rows, it
/// fails, and the ordinary plan takes over.
struct FullJoinStart {
  /// The query with left joins.
  let query: Query

  /// nil unless the query joins one table after another, and would fetch all of a large first table.
  init?(_ given: Query, _ rewriter: Rewriter, predicates: [Int: [TypedExpression]], shared: Set<Int>) {
    guard given.hasRightOrFullJoin, given.orderBy.isEmpty, case .select(var select) = given.body, !select.isGrouped,
      !select.hasWindows, select.from.count == 1, let join = Self.leftJoins(select.from[0]),
      shared.isDisjoint(with: join.relations), Paging.admits(given, select, rewriter.rangeTable),
      join.relations.allSatisfy({ id in
        guard let table = TableEstimates(id, rewriter.rangeTable, rewriter.image) else { return false }
        let isLarge = table.isAnalyzed ? table.rows > Double(FetchSchedule.fewRows) : join.relations.count == 2
        return join.nullableRelations.contains(id) || isLarge && predicates[id] == nil
      }),
      rewriter.colocation(of: given) == nil
    else { return nil }
    (select.from, select.isOrdered) = ([join], true)
    query = given.with(select)
  }

  private static func leftJoins(_ node: FromNode) -> FromNode? {
    guard case .join(let kind, let left, let right, let condition) = node else { return node }
    guard kind != .right, condition?.relations.count ?? 0 > 1, case .relation = right else { return nil }
    return leftJoins(left).map { .join(kind == .full ? .left : kind, $0, right, condition: condition) }
  }

  func marked(_ rangeTable: inout RangeTable) -> Query {
    Paging.enclosing(query, before: [], after: [Paging.call("pg_lookups_fail", [])], &rangeTable)
  }
}
