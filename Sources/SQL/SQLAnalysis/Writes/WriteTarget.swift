import Metadata
import MySQLParser
import MySQLValues
import SQLTree
import SQLTypes

/// What a statement writes, after views are looked through: a table, or a view with an INSTEAD OF trigger.
package struct WriteTarget {
  package var table: TableDefinition
  package var isView = false
  package var relation: Int
  /// The named relation as a table, its columns over `relation`, and for each the table's column that it is.
  package var named: TableDefinition
  package var columns: [Scope.Column]
  package var places: [Int?]
  /// The conditions of the views, innermost first, and whether new rows must meet them.
  package var conditions: [(view: String, test: TypedExpression, isChecked: Bool)] = []
  package var isBarrier = false
  package var policies: [Policy]?
  /// The role whose privileges count for the table.
  package var owner: ObjectID?
  /// For each level: its place in `PlanDependencies.access`, and its attribute for each column of the table.
  package var access: [(place: Int, attributes: [Int: Int])]

  /// The columns as `*` lists them in a view of this dialect.
  fileprivate func columns(in mode: MySQLMode?, _ image: Image) -> [Scope.Column] {
    let seen = MySQLTable(named, image)
    let (order, invisible) = mode == nil ? (named.declaredOrder, []) : (seen.order, seen.invisibleColumns)
    return order.map { index in
      var column = columns[index]
      column.isInvisible = invisible.contains(index)
      return column
    }
  }

  package func item(_ alias: String?) -> Scope.Item {
    let declared = named.inDeclaredOrder(columns)
    return Scope.Item(
      name: alias ?? named.name, columns: declared, visibleColumns: declared, relationOID: named.id.rawValue)
  }
}

extension WriteAnalyzer {
  /// For statements that cannot change several tables.
  package func refuseHeirs(of name: RelationName, _ event: Trigger.Kind, in statement: String) throws(SQLError) {
    guard event != .insert, try !heirs(of: name).isEmpty else { return }
    throw unsupported(
      "\(statement) of table \"\(name.name)\", from which others inherit,", hint: "Write ONLY before its name.")
  }

  package func writeTarget(_ name: RelationName, _ event: Trigger.Kind) throws(SQLError) -> WriteTarget {
    guard case .relation(.view(let view))? = try analyzer.findRelation(name) else {
      let table = try analyzer.writtenTable(name)
      if !name.includesDescendants, table.partitioning != nil {
        throw unsupported("ONLY on a partitioned table", at: name.location)
      }
      var target = target(table, analyzer.addTable(table, name: table.name))
      (target.policies, target.owner) = (analyzer.policies(of: table), analyzer.context.viewOwner)
      return target
    }
    analyzer.dependencies.views[view.id] = view
    var named = planner.image.asTable(view)
    if planner.image.triggers(of: view.id).contains(where: { $0.trigger?.kind.contains([.instead, event]) == true })
      || planner.isBindingBody && needsTrigger(view, event)
    {
      var target = target(named, try analyzer.addView(view, name: view.name, at: name.location))
      target.isView = true
      return target
    }
    var target: WriteTarget
    do { target = try expressions.inStoredText { () throws(SQLError) in try lookThrough(view, event) } } catch {
      throw mysql != nil && error.sqlState == .objectNotInPrerequisiteState
        ? SQLError(notUpdatable: view.name, by: event) : error
    }
    for (place, base) in target.places.enumerated() {
      guard let base else { continue }
      if let own = named.columns[place].defaultExpression { target.table.columns[base].defaultExpression = own }
      named.columns[place] = target.table.columns[base]
      named.columns[place].name = view.columns[place].name
    }
    target.named = named
    analyzer.written.baseTables[view.id] = target.table.id
    return guarded(target)
  }

  /// Whether MySQL's statement names a view that only a `JoinedViewTarget` may be able to change.
  package func isJoinedView(_ name: RelationName) throws(SQLError) -> Bool {
    guard mysql != nil, case .relation(.view(let view))? = try analyzer.findRelation(name) else { return false }
    return planner.image.triggers(of: view.id).isEmpty && needsTrigger(view, .update)
      && planner.isUpdatable(view, withOuterJoins: true)
  }

  private func needsTrigger(_ view: ViewDefinition, _ event: Trigger.Kind) -> Bool {
    var strict = planner
    strict.bodyAnalyzers = nil
    let other = Analyzer(planner: strict, text: nil)
    let target = try? other.expressions.inStoredText { () throws(SQLError) in try other.writes.lookThrough(view, event)
    }
    return target == nil
  }

  /// One of the tables or views that MySQL's UPDATE or DELETE joins. It becomes the first of the scope.
  ///
  /// - Parameter column: one that an UPDATE assigns.
  package func writeTarget(
    _ name: RelationName, alias: String?, column: String?, in scope: Scope, _ from: inout [FromNode]
  )
    throws(SQLError) -> WriteTarget
  {
    let found = try analyzer.findRelation(name)
    let refusal = unsupported("a change over several tables of a subquery or a table with policies")
    guard
      let place = scope.items.firstIndex(where: {
        $0.hasName && $0.name == alias ?? name.name && $0.relationOID == found?.oid
      }),
      case .column(let id, _, _)? = scope.items[place].columns.first?.expression
    else { throw refusal }
    scope.items.swapAt(0, place)
    if case .relation(.view(let view))? = found {
      let index = column.flatMap { name in view.columns.firstIndex { isSameName($0.name, name) } }
      return try JoinedViewTarget(analyzer: analyzer, scope: scope).target(id, column: index, in: &from)
    }
    guard case .table = analyzer.rangeTable[id].source else { throw refusal }
    return target(try analyzer.writtenTable(name), id)
  }

  func target(_ table: TableDefinition, _ id: Int) -> WriteTarget {
    guarded(
      WriteTarget(
        table: table, relation: id, named: table, columns: Array(analyzer.scopeColumns(id).prefix(table.columns.count)),
        places: Array(table.columns.indices),
        access: []))
  }

  /// The target with the privileges of its outermost level.
  func guarded(_ given: WriteTarget) -> WriteTarget {
    var (target, attributes, place) = (given, [Int: Int](), analyzer.dependencies.access.count)
    analyzer.dependencies.access.append(
      RequiredAccess(relation: target.named.id, viewOwner: analyzer.context.viewOwner, privileges: []))
    for (index, base) in target.places.enumerated() {
      let attribute = target.named.attributeNumber(ofColumn: index + 1)
      target.columns[index].access = (place, attribute)
      if let base { attributes[base] = attribute }
    }
    target.access.append((place, attributes))
    return target
  }

  package func lookThrough(_ view: ViewDefinition, _ event: Trigger.Kind) throws(SQLError) -> WriteTarget {
    let refusal = failure(
      .objectNotInPrerequisiteState,
      "cannot \(event == .insert ? "insert into" : event == .update ? "update" : "delete from") view \"\(view.name)\"",
      detail:
        "Only views that select rows of one table, without DISTINCT, groups, windows, WITH, LIMIT and OFFSET, are updatable by themselves.",
      hint: "Give it an INSTEAD OF \(event.events[0]) trigger.")
    guard case .select(let select)? = try planner.parse(view.query).first?.statement, let core = select.coreOverOneItem
    else { throw refusal }
    // ALTER TABLE puts subqueries with the former columns around the table.
    var (item, alias, layers) = (core.from[0], TableAlias?.none, [[SelectTarget]]())
    while case .subquery(let query, _, let named, _) = item, let inner = query.coreOverOneItem, inner.condition == nil {
      (item, alias, layers) = (inner.from[0], alias ?? named, [inner.targets] + layers)
    }
    guard case .table(let name, let own) = item, case .relation(let base)? = try analyzer.findRelation(name),
      planner.image.rowType(of: base.id) != nil
    else { throw refusal }
    let outer = analyzer.context
    defer { analyzer.context = outer }
    analyzer.context.enterView(ownedBy: analyzer.user(of: view))
    try refuseHeirs(of: name, event, in: "a write through a view")
    var target = try writeTarget(name, event)
    (target.columns, target.named.declaredPositions) = (target.columns(in: select.mysql, planner.image), [])
    for targets in layers {
      target.columns = try targets.map { (item) throws(SQLError) in
        guard case .column(let name, false, _) = item.expression, own?.columnNames.isEmpty != false,
          var column = target.columns.first(where: { [$0.name] == name })
        else { throw refusal }
        (column.name, column.isInvisible) = (item.alias ?? column.name, false)
        return column
      }
    }
    alias = alias ?? own
    for (place, name) in (alias?.columnNames ?? []).enumerated() { target.columns[place].name = name }
    let scope = Scope(parent: nil)
    scope.items = [target.item(alias?.name)]
    analyzer.mysql = select.mysql
    analyzer.context.viewCollation = select.viewCollation
    if let condition = core.condition {
      let test = try ExpressionConditions(analyzer: analyzer).viewCondition(condition, scope)
      target.conditions.append((view.name, try typing.coerceToBoolean(test, clause: "WHERE", at: -1), false))
    }
    guard let values = try? returningTargets(core.targets, scope).0 else { throw refusal }
    let option = planner.image.properties(of: view.id).option("check_option")
    for place in target.conditions.indices
    where option == "cascaded" || option == "local" && core.condition != nil && place == target.conditions.count - 1 {
      target.conditions[place].isChecked = true
    }
    target.isBarrier = target.isBarrier || planner.image.properties(of: view.id).option("security_barrier") == "true"
    target.columns = zip(view.columns, values).map { Scope.Column(name: $0.name, expression: $1) }
    target.places = target.columns.map {
      if case .column(target.relation, let index, _) = $0.expression, index < target.table.columns.count {
        index
      } else {
        nil
      }
    }
    guard event == .delete || target.places.contains(where: { $0 != nil }) else { throw refusal }
    return target
  }
}

extension SelectStatement {
  /// nil unless each row comes from one row of the only item in FROM.
  fileprivate var coreOverOneItem: SelectCore? {
    guard case .select(let core) = body, core.from.count == 1, with == nil, limit == nil, offset == nil,
      core.distinct == .no, core.groupBy.isEmpty, core.having == nil
    else { return nil }
    return core
  }
}

extension Planner {
  /// nil if a table of the view is missing.
  package func expanded(_ view: ViewDefinition) -> (Analyzer, entry: Int)? {
    let analyzer = Analyzer(planner: checking, text: nil)
    analyzer.rangeTable.notNullMode = .strict
    guard let id = try? analyzer.addView(view, name: view.name, at: -1) else { return nil }
    analyzer.origins[id].oid = view.id.rawValue
    return (analyzer, id)
  }

  /// Whether the view has a plain column, and each row comes from one row of a table, or of each table of an inner join.
  package func isUpdatable(_ view: ViewDefinition, withOuterJoins: Bool = false) -> Bool {
    guard let (analyzer, id) = expanded(view) else { return false }
    func isUpdatable(_ id: Int) -> Bool {
      guard let relation = analyzer.origins[id].oid.map(ObjectID.init(rawValue:)) else { return false }
      guard image.views[relation] != nil else { return image.tables[relation] != nil }
      guard let from = analyzer.query(ofRelation: id)?.mergeableSelect?.from else { return false }
      return (withOuterJoins || from.allSatisfy(\.nullableRelations.isEmpty))
        && from.flatMap(\.relations).contains(where: isUpdatable)
    }
    let values = analyzer.query(ofRelation: id)?.mergeableSelect?.targets ?? []
    return values.contains { if case .column = $0 { true } else { false } } && isUpdatable(id)
  }
}
