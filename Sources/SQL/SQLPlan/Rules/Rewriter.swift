import Metadata
import SQLTypes

/// Applies a rule to a query and to all queries in it. Subqueries in FROM are changed in its copy of the range table.
final class Rewriter {
  var rangeTable: RangeTable
  let image: Image
  let rules: Set<Rule>

  init(rangeTable: RangeTable, image: Image, rules: Set<Rule>) {
    (self.rangeTable, self.image, self.rules) = (rangeTable, image, rules)
  }

  /// Outer queries come first. Islands stay as they are. Equal queries stay equal, so that GROUP BY still finds its columns.
  ///
  /// - Parameter rule: returns nil if it does not apply.
  func rewrite(_ root: Query, by rule: (Query, _ isRoot: Bool) -> Query?) -> Query {
    var (known, visited) = ([Query: Query](), Set<Int>())
    func nested(_ query: Query) -> Query {
      if let result = known[query] { return result }
      let result = below(rule(query, false) ?? query)
      known[query] = result
      return result
    }
    func below(_ query: Query) -> Query {
      for id in query.ownRelations where !rangeTable[id].isIsland && visited.insert(id).inserted {
        if case .subquery(let inner) = rangeTable[id].source { rangeTable.replace(id, .subquery(nested(inner))) }
        if case .lookup(let number, let columns, let values) = rangeTable[id].source {
          let arguments = values.map { $0.mapQueries(nested) }
          rangeTable.replace(id, .lookup(number, columns: columns, arguments: arguments))
        }
      }
      var hasSubquery = false
      query.forEachOwnExpression { hasSubquery = hasSubquery || $0.hasSubquery }
      guard hasSubquery else { return query.mapParts(nested) }
      return query.mapParts(nested).mapExpressions { $0.hasSubquery ? $0.mapQueries(nested) : $0 }
    }
    return below(rule(root, true) ?? root)
  }

  /// Adds a query that shards run, and returns its columns.
  func addIsland(_ query: Query) -> (node: FromNode, columns: [TypedExpression]) {
    let id = rangeTable.add(query, name: "", isIsland: true)
    return (.relation(id), query.columns.enumerated().map { .column(relation: id, index: $0, $1.type) })
  }
}
