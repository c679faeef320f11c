import SQLTypes

/// An unsorted FULL JOIN begins with the rows of the LEFT JOIN, which can have pages. If a dry run reads beyond those rows, it
/// fails, and the ordinary plan takes over.
struct FullJoinStart {
  /// The query with left joins.
  let query: Query

  /// nil unless the query has only outer joins of tables, and would fetch all of a large first table.
  init?(_ given: Query, _ rewriter: Rewriter, predicates: [Int: [TypedExpression]], shared: Set<Int>) {
    guard given.hasRightOrFullJoin, given.orderBy.isEmpty, case .select(var select) = given.body, !select.isGrouped,
      !select.hasWindows, select.from.count == 1, let join = Self.leftJoins(select.from[0]),
      shared.isDisjoint(with: join.relations), Paging.admits(given, select, rewriter.rangeTable),
      case let tables = join.relations.compactMap({ TableEstimates($0, rewriter.rangeTable, rewriter.image) }),
      tables.count == join.relations.count, predicates[join.relations[0]] == nil,
      tables[0].isAnalyzed ? tables[0].rows > Double(FetchSchedule.fewRows) : tables.count == 2,
      rewriter.colocation(of: given) == nil
    else { return nil }
    (select.from, select.isOrdered) = ([join], true)
    query = given.with(select)
  }

  private static func leftJoins(_ node: FromNode) -> FromNode? {
    guard case .join(let kind, let left, let right, let condition) = node else { return node }
    guard kind == .left || kind == .full, case .relation = right else { return nil }
    return leftJoins(left).map { .join(.left, $0, right, condition: condition) }
  }

  func marked(_ rangeTable: inout RangeTable) -> Query {
    Paging.enclosing(query, before: [], after: [Paging.call("pg_lookups_fail", [])], &rangeTable)
  }
}
