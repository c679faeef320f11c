/// A union that is joined with few rows of a table needs only the rows with their keys. SQLite would compute the whole union.
struct UnionKeys {
  private static let fewRows = 1000.0

  let shards: ShardQueries

  /// For the tables in the branches of unions: conditions that all their useful rows meet.
  func conditions(in root: Query) -> [Int: [TypedExpression]] {
    let rangeTable = shards.rangeTable
    let walker = QueryWalker(rangeTable: rangeTable)
    var inUnions: Set<Int> = []
    walker.onRelation = {
      guard case .subquery(let union) = rangeTable[$0].source, case .setOperation = union.body else { return }
      inUnions.formUnion(QueryParts(of: union, rangeTable).tables)
    }
    walker.walk(root)
    guard !inUnions.isEmpty, !root.isVolatile(rangeTable) else { return [:] }
    let filters = PredicateCollector(rangeTable: rangeTable, query: root, rules: []).filters
    var all: [Int: [TypedExpression]] = [:]
    for link in JoinLinks(rangeTable: rangeTable, query: root, filters: filters).links {
      let (id, source) = (link.column.relation, link.source.relation)
      guard inUnions.contains(id), !inUnions.contains(source), all[id] == nil, let own = shards.predicates[source],
        let rows = shards.paths.filtered(source, by: own, rangeTable)?.searchedRows, rows <= Self.fewRows
      else { continue }
      let keys = Query(Select(targets: [column(link.source)], from: [.relation(source)], condition: .all(own)))
      all[id] = [.among([column(link.column)], keys)]
    }
    return all
  }

  private func column(_ column: JoinLinks.Column) -> TypedExpression {
    .column(
      relation: column.relation, index: column.index, shards.rangeTable[column.relation].columns[column.index].type)
  }
}
