import Metadata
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

  /// - Parameter seesViews: if false, a view hides the sources of its columns.
  init?(_ value: TypedExpression, _ analyzer: Analyzer, seesViews: Bool = false) {
    guard case .column(let relation, let index, _) = value else { return nil }
    var table = analyzer.relations[relation].flatMap { analyzer.planner.image.tables[ObjectID(rawValue: $0)] }
    if case .table(let own) = analyzer.rangeTable[relation].source { table = own }
    if let table, index < table.columns.count {
      self.init(index, of: table)
    } else {
      guard seesViews || analyzer.relations[relation] == nil, let query = analyzer.query(ofRelation: relation) else {
        return nil
      }
      self.init(index, of: query, analyzer, seesViews: seesViews)
      if query.mergedSelect != nil { isMerged = true }
    }
  }

  private init(_ index: Int, of table: TableDefinition) {
    (self.table, self.index, isNotNull) = (table, index, table.columns[index].isNotNull)
  }

  fileprivate init?(_ index: Int, of query: Query, _ analyzer: Analyzer, seesViews: Bool = false) {
    guard case .select(let select) = query.body, index < select.targets.count else { return nil }
    self.init(select.targets[index], analyzer, seesViews: seesViews)
    let isOuterJoined = !select.targets[index].relations.isDisjoint(with: select.from.flatMap(\.nullableRelations))
    if isOuterJoined || select.isGrouped && select.groupBy.isEmpty { isNotNull = false }
  }
}

extension Planner {
  /// For CREATE TABLE … SELECT: the column whose default each result takes over, if any.
  package func selectedColumns(of select: SelectStatement) throws(SQLError) -> [SelectedColumn?] {
    let analyzer = Analyzer(planner: self, text: nil)
    analyzer.appliesPolicies = true
    let query = try analyzer.analyzeQuery(select, parent: Scope(parent: nil))
    return query.columns.indices.map { SelectedColumn($0, of: query, analyzer) }.map { $0?.isMerged == true ? nil : $0 }
  }
}
