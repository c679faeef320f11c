import Metadata
import MySQLValues
import SQLTree
import SQLTypes

/// A table's column that a query passes on unchanged.
package struct SelectedColumn {
  package let table: TableDefinition
  package let index: Int
  /// False if an outer join or an aggregate over no rows can put NULL in its place.
  package var isNotNull: Bool
  /// Whether it comes through a subquery that MariaDB merges into the outer query, like a view.
  fileprivate var isMerged = false

  package init?(_ value: TypedExpression, _ analyzer: Analyzer) {
    guard case .column(let relation, let index, _) = value else { return nil }
    var table = analyzer.origins[relation].oid.flatMap { analyzer.planner.image.tables[ObjectID(rawValue: $0)] }
    if case .table(let own) = analyzer.rangeTable[relation].source { table = own }
    if let table, index < table.columns.count {
      self.init(index, of: table)
    } else {
      guard let query = analyzer.query(ofRelation: relation) else {
        return nil
      }
      self.init(index, of: query, analyzer)
      if query.mergedSelect != nil { isMerged = true }
    }
  }

  private init(_ index: Int, of table: TableDefinition) {
    (self.table, self.index, isNotNull) = (table, index, table.columns[index].isNotNull)
  }

  fileprivate init?(_ index: Int, of query: Query, _ analyzer: Analyzer) {
    guard case .select(let select) = query.body, index < select.targets.count else { return nil }
    self.init(select.targets[index], analyzer)
    let isOuterJoined = !select.targets[index].relations.isDisjoint(with: select.from.flatMap(\.nullableRelations))
    if isOuterJoined || select.isGrouped && select.groupBy.isEmpty { isNotNull = false }
  }
}

/// What a column of CREATE TABLE … SELECT takes over from the query.
package struct SelectedResult {
  /// The column whose default and comment it gets.
  package let source: SelectedColumn?
  package let isNotNull: Bool
  /// Without a source: whether its default is zero or the empty text.
  package let hasImplicitDefault: Bool
  /// The `char`, `binary`, ENUM or SET that it keeps through UNION, MIN or MAX. Other string types would store later values differently.
  package let keptType: MySQLType?
}

extension Query {
  fileprivate func keptType(_ index: Int, _ analyzer: Analyzer) -> MySQLType? {
    guard columns.indices.contains(index) else { return nil }
    let values = values(ofColumn: index)
    let types = values.filter { !$0.isNullLiteral }.map { written -> MySQLType? in
      var value = written.unwrapped
      if case .aggregate(let call) = value, ["min", "max"].contains(call.signature.name),
        let first = call.arguments.first
      {
        value = first.unwrapped
      } else if values.count == 1 {
        value = written
      }
      guard case .column(let relation, let place, _) = value, value.kind == written.kind else { return nil }
      guard let inner = analyzer.query(ofRelation: relation) else { return analyzer.typing.declaredType(of: value) }
      return inner.keptType(place, analyzer)
    }
    guard let widest = types.compactMap(\.self).max(by: { $0.length ?? 1 < $1.length ?? 1 }),
      types.allSatisfy({ $0?.name == widest.name })
    else { return nil }
    return [.char, .binary].contains(widest.name) || values.count == 1 && !widest.labels.isEmpty ? widest : nil
  }
}

extension Planner {
  /// One for each column of the query.
  package func selectedResults(of select: SelectStatement) throws(SQLError) -> [SelectedResult] {
    let analyzer = Analyzer(planner: self, text: nil)
    (analyzer.appliesPolicies, analyzer.rangeTable.notNullMode) = (true, select.mysql)
    let query = try analyzer.analyzeQuery(select, parent: Scope(parent: nil))
    return query.columns.indices.map { index in
      let source = SelectedColumn(index, of: query, analyzer)
      return SelectedResult(
        source: source?.isMerged == true ? nil : source, isNotNull: query.columns[index].isNotNull,
        hasImplicitDefault: query.hasImplicitDefault(index, isInner: false, analyzer),
        keptType: query.keptType(index, analyzer))
    }
  }
}
