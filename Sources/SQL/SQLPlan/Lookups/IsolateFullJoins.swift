/// SQLite reads the sides of a FULL JOIN a second time, without the rows that give a lookup its arguments. So the join and its sides
/// become subqueries that SQLite computes by themselves. The tables around the join and within its sides can then be lookups.
/// The same holds for a RIGHT JOIN that `TurnRightJoins` has left.
final class IsolateFullJoins {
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
      let rows = Query(Select(targets: columns, from: [node])).fenced
      let id = subqueries[node] ?? rewriter.rangeTable.add(rows, name: "")
      subqueries[node] = id
      query = rewriter.replace(node, in: query, bySubquery: id, returning: columns)
    }
    return query
  }

  private func next(in query: Query) -> FromNode? {
    guard case .select(let select) = query.body else { return nil }
    guard let sides = query.sidesOfIsolatedJoin else {
      return select.from.lazy.compactMap { self.fullJoin(in: $0, of: query) }.first
    }
    return sides.first { side in
      guard case .relation(let id) = side else { return true }
      return if case .commonTable = rewriter.rangeTable[id].source { true } else { false }
    }
  }

  /// The outermost one that names no other entry of FROM.
  private func fullJoin(in node: FromNode, of query: Query) -> FromNode? {
    guard case .join(let kind, let left, let right, _) = node else { return nil }
    guard kind == .full || kind == .right else {
      return fullJoin(in: left, of: query) ?? fullJoin(in: right, of: query)
    }
    let named = QueryWalker.outerRelations(of: Query(Select(targets: [], from: [node])), rewriter.rangeTable)
    return named.isDisjoint(with: query.ownRelations) ? node : nil
  }
}

extension Query {
  /// nil unless its FROM is one FULL or RIGHT JOIN, and SQLite cannot merge it with another query.
  var sidesOfIsolatedJoin: [FromNode]? {
    guard offset != nil, case .select(let select) = body, select.from.count == 1,
      case .join(let kind, let left, let right, _) = select.from[0], kind == .full || kind == .right
    else { return nil }
    return [left, right]
  }
}
