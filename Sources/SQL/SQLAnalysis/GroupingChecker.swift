import SQLTree
import SQLTypes

/// Finds columns that a grouped query uses outside its groups.
struct GroupingChecker {
  let analyzer: Analyzer
  let select: Select
  private let own: Set<Int>
  /// Relations whose whole primary key is in GROUP BY: all their columns are determined.
  private let determined: Set<Int>

  /// - Parameter common: the keys that are in every grouping set.
  init(analyzer: Analyzer, select: Select, scope: Scope, common: [TypedExpression]) {
    self.analyzer = analyzer
    self.select = select
    own = Set(select.from.flatMap(\.relations))
    var determined: Set<Int> = []
    for id in own {
      var (source, columns) = (id, analyzer.rangeTable[id].columns.indices.map { analyzer.writes.column($0, of: id) })
      // ALTER TABLE puts a subquery with the former columns around a view's table.
      while case .subquery(let query) = analyzer.rangeTable[source].source, case .select(let inner) = query.body,
        !inner.isGrouped,
        inner.from.count == 1, case .relation(let table) = inner.from[0], inner.condition == nil,
        analyzer.origins[source].oid == nil,
        inner.targets.allSatisfy({ if case .column(table, _, _) = $0 { true } else { false } })
      {
        columns = columns.map { if case .column(_, let index, _) = $0 { inner.targets[index] } else { $0 } }
        source = table
      }
      guard case .table(let table) = analyzer.rangeTable[source].source else { continue }
      guard let key = analyzer.planner.image.rowKey(of: table.id) else {
        if analyzer.planner.isBindingBody, !common.isEmpty { determined.insert(id) }
        continue
      }
      let grouped = common.compactMap {
        if case .column(id, let index, _) = $0, index < columns.count { columns[index] } else { nil }
      }
      let isGrouped = key.parts.allSatisfy { part in
        grouped.contains { if case .column(_, part.column - 1, _) = $0 { true } else { false } }
      }
      if isGrouped { determined.insert(id) }
    }
    self.determined = determined
  }

  /// Throws 42803 for an ungrouped column.
  func check(
    _ expression: TypedExpression, _ locations: [TypedExpression: SourceLocation], inSubquery: Bool = false
  ) throws(SQLError) {
    if select.groupBy.contains(expression) { return }
    if analyzer.mysql != nil, analyzer.typing.withHiddenDigits(select.groupBy)?.contains(expression) == true { return }
    if case .aggregate = expression, !inSubquery { return }
    if case .column(let relation, let index, _) = expression, own.contains(relation), !determined.contains(relation) {
      let entry = analyzer.rangeTable[relation]
      let name = "\(aliasName(relation)).\(entry.columns[index].name)"
      let message =
        inSubquery
        ? "subquery uses ungrouped column \"\(name)\" from outer query"
        : "column \"\(name)\" must appear in the GROUP BY clause or be used in an aggregate function"
      throw analyzer.failure(.groupingError, message, at: locations[expression] ?? -1).caused(
        by: inSubquery ? nil : .ungroupedColumn)
    }
    for child in expression.children { try check(child, locations, inSubquery: inSubquery) }
    if case .subquery(let subquery) = expression {
      var inner: [TypedExpression] = []
      let written = analyzer.notes.writtenQueries[subquery.query] ?? subquery.query
      written.visit { if case .column = $0 { inner.append($0) } }
      // A column inside a grouped expression is allowed there.
      let grouped = Set(select.groupBy.flatMap { key in key.children.isEmpty ? [] : Array(key.relations) })
      for column in inner {
        guard case .column(let relation, _, _) = column, own.contains(relation), !grouped.contains(relation) else {
          continue
        }
        try check(column, locations, inSubquery: true)
      }
    }
  }

  private func aliasName(_ relation: Int) -> String {
    analyzer.origins[relation].alias ?? analyzer.rangeTable[relation].name
  }
}
