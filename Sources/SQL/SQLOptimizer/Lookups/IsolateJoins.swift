/// SQLite reads the sides of a FULL JOIN a second time, without the rows that give a lookup its arguments. So the join and its sides
/// become subqueries that SQLite computes by themselves. The tables around the join and within its sides can then be lookups.
/// The same holds for a RIGHT JOIN that `TurnRightJoins` has left.
///
/// A join on the right of a LEFT JOIN becomes a subquery too, because `NestedLoops` orders only single relations.
final class IsolateJoins {
  private let rewriter: Rewriter
  private let root: Query
  private lazy var usedColumns = QueryParts(of: root, rewriter.rangeTable).usedColumns
  /// Grouping sets have one join in several SELECTs.
  private var subqueries: [FromNode: Int] = [:]

  init(_ rewriter: Rewriter, root: Query) { (self.rewriter, self.root) = (rewriter, root) }

  func apply(to given: Query) -> Query? {
    var query = given
    while let node = next(in: query) {
      let columns = rewriter.columns(of: node, among: usedColumns)
      var rows = Query(Select(targets: columns, from: [node]))
      if given.hasRightOrFullJoin { rows = rows.fenced }
      let id = subqueries[node] ?? rewriter.rangeTable.add(rows, name: "")
      subqueries[node] = id
      query = rewriter.replace(node, in: query, bySubquery: id, returning: columns)
    }
    return query
  }

  private func next(in query: Query) -> FromNode? {
    guard case .select(let select) = query.body else { return nil }
    guard let sides = query.sidesOfIsolatedJoin else {
      return select.from.lazy.compactMap { self.join(in: $0, of: query) }.first
    }
    return sides.first { side in
      guard case .relation(let id) = side else { return true }
      return if case .commonTable = rewriter.rangeTable[id].source { true } else { false }
    }
  }

  /// The outermost one that names no other entry of FROM.
  private func join(in node: FromNode, of query: Query) -> FromNode? {
    guard case .join(let kind, let left, let right, _) = node else { return nil }
    if kind == .full || kind == .right { return isIndependent(node, in: query) ? node : nil }
    if kind == .left, case .join = right, isIndependent(right, in: query) { return right }
    return join(in: left, of: query) ?? join(in: right, of: query)
  }

  private func isIndependent(_ node: FromNode, in query: Query) -> Bool {
    QueryWalker.outerRelations(of: Query(Select(targets: [], from: [node])), rewriter.rangeTable).isDisjoint(
      with: query.ownRelations)
  }
}

extension Query {
  var hasRightOrFullJoin: Bool {
    if case .select(let select) = body { select.from.contains(where: \.hasRightOrFullJoin) } else { false }
  }

  /// nil unless its FROM is one FULL or RIGHT JOIN, and SQLite cannot merge it with another query.
  var sidesOfIsolatedJoin: [FromNode]? {
    guard offset != nil, case .select(let select) = body, select.from.count == 1,
      case .join(let kind, let left, let right, _) = select.from[0], kind == .full || kind == .right
    else { return nil }
    return [left, right]
  }
}
