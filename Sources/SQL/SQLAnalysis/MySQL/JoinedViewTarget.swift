import Metadata
import MySQLValues
import SQLTree
import SQLTypes

/// Finds the table that MySQL's write changes through a view that has a join, or is part of one. The view's tables take
/// its place in the statement's FROM.
struct JoinedViewTarget: AnalyzerPart {
  let analyzer: Analyzer
  let scope: Scope

  /// - Parameter column: the place of an assigned column in the entry; nil for DELETE.
  func target(_ id: Int, column: Int?, in from: inout [FromNode]) throws(SQLError) -> WriteTarget {
    let (entry, image) = (analyzer.rangeTable[id], planner.image)
    let refusal = SQLError(notUpdatable: entry.name, by: column == nil ? .delete : .update)
    guard let access = analyzer.origins[id].accessPlace.map({ analyzer.dependencies.access[$0] }) else { throw refusal }
    let outer = exchange(&analyzer.context.viewOwner, with: access.viewOwner)
    defer { analyzer.context.viewOwner = outer }
    if case .table(let table) = entry.source { return analyzer.writes.target(table, id) }
    guard let view = image.views[access.relation], let query = analyzer.query(ofRelation: id),
      query.commonTables.isEmpty,
      let select = query.mergeableSelect, !analyzer.rangeTable.barriers.contains(id),
      image.triggers(of: view.id).isEmpty,
      column != nil || query.ownRelations.count == 1
    else { throw refusal }
    guard image.properties(of: view.id).option("check_option") == nil, !from.flatMap(\.nullableRelations).contains(id)
    else {
      throw unsupported("a joined change of a view that has CHECK OPTION, or is on the optional side of an outer join,")
    }
    var source = (relation: query.ownRelations[0], column: Int?.none)
    if let column {
      guard case .column(let relation, let index, _) = select.targets[column] else {
        throw SQLError(mysql: 1348, "Column '\(entry.columns[column].name)' is not updatable")
      }
      source = (relation, index)
    }
    // The condition goes into a join, where the merging of further views finds it.
    var tables = select.from.dropFirst().reduce(select.from[0]) { .join(.inner, $0, $1, condition: nil) }
    if let condition = select.condition {
      let row = analyzer.rangeTable.add(Query(Select(targets: [.integer(1)])), name: "")
      tables = .join(.inner, tables, .relation(row), condition: condition)
    }
    merge(id, values: select.targets, tables: tables, into: &from)
    var target = try self.target(source.relation, column: source.column, in: &from)
    let inner = target.places
    target.named = image.asTable(view)
    target.columns = zip(view.columns, select.targets).map { Scope.Column(name: $0.name, expression: $1) }
    target.places = target.columns.map {
      if case .column(source.relation, let index, _) = $0.expression, index < inner.count { inner[index] } else { nil }
    }
    return analyzer.writes.guarded(target)
  }

  private func merge(_ id: Int, values: [TypedExpression], tables: FromNode, into from: inout [FromNode]) {
    func merged(_ value: TypedExpression) -> TypedExpression {
      analyzer.rangeTable.replace(in: value) { if case .column(id, let index, _) = $0 { values[index] } else { nil } }
    }
    func mergedColumn(_ old: Scope.Column) -> Scope.Column {
      var column = old
      // Reading it still needs the privilege on the view.
      if old.access == nil, case .column(id, let index, _) = old.expression {
        column.access = analyzer.origins[id].accessPlace.map { ($0, index + 1) }
      }
      column.expression = merged(old.expression)
      return column
    }
    from = from.map { $0.mapConditions { test, _ in merged(test) }.replacing(.relation(id), by: tables) }
    for (place, item) in scope.items.enumerated() {
      scope.items[place].columns = item.columns.map(mergedColumn)
      scope.items[place].visibleColumns = item.visibleColumns.map(mergedColumn)
    }
  }
}

extension SQLError {
  init(notUpdatable view: String, by event: Trigger.Kind) {
    let what = event == .insert ? "insertable-into" : "updatable"
    self.init(
      mysql: event == .insert ? 1471 : 1288, "The target table \(view) of the \(event.events[0]) is not \(what)")
  }
}
