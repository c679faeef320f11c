import Metadata
import SQLTree
import SQLTypes

// OLD, NEW and `merge_action()` in RETURNING. They are computed from hidden columns, which only the written rows have.
extension RowwisePlanner {
  func analyzeReturning(_ targets: [SelectTarget], _ aliases: RowAliases, isMerge: Bool = false) throws(SQLError) {
    let (visible, names) = (scope.items, Self.rowNames(in: targets, aliases, analyzer))
    defer { (scope.items, scope.mergeAction) = (visible, nil) }
    for case let alias? in [aliases.old, aliases.new]
    where aliases.old == aliases.new || visible.contains(where: { $0.name == alias }) {
      throw analyzer.failure(.duplicateAlias, "table name \"\(alias)\" specified more than once")
    }
    let own = names.filter { name in !visible.contains { $0.name == name.alias } }
    if !own.isEmpty || isMerge && !targets.isEmpty {
      let subject = isMerge ? "RETURNING in MERGE" : "OLD or NEW in RETURNING"
      try analyzer.requireLevel(FeatureLevel.postgreSQL18, for: subject, at: targets[0].location)
      try refuseRules([.insert, .update, .delete], in: subject)
      let event = hiddenColumn(.event, .text)
      if isMerge { scope.mergeAction = event }
      for (alias, isOld) in own { scope.items.append(try item(alias, isOld: isOld, event)) }
    }
    if isMerge { scope.items.insert(scope.items.remove(at: 0), at: visible.count - 1) }
    returning = try analyzer.writes.returningTargets(targets, scope)
  }

  /// The names for the old and the new row that RETURNING uses. A variable of a trigger or rule keeps its name.
  static func rowNames(in targets: [SelectTarget], _ aliases: RowAliases, _ analyzer: Analyzer)
    -> [(alias: String, isOld: Bool)]
  {
    guard analyzer.mysql == nil,
      analyzer.planner.image.featureLevel >= FeatureLevel.postgreSQL18 || aliases != RowAliases()
    else { return [] }
    var used: Set<String> = []
    for case .expression(.column(let name, let isStar, _)) in targets.flatMap({
      SyntaxNode.expression($0.expression).descendants
    })
    where name.count <= (isStar ? 1 : 2) {
      used.formUnion(name.prefix(1))
    }
    let (given, variables) = ([aliases.old, aliases.new], analyzer.routine.variables)
    guard variables?.ruleOwner == nil else { return [] }
    return [(aliases.old ?? "old", true), (aliases.new ?? "new", false)].filter { alias, isOld in
      used.contains(alias)
        && (given[isOld ? 0 : 1] != nil
          || !given.contains(alias) && variables?.names.contains { $0.name == alias } != true)
    }
  }

  private func item(_ alias: String, isOld: Bool, _ event: TypedExpression) throws(SQLError) -> Scope.Item {
    let former = isOld ? row.enumerated().map { ($0, hiddenColumn(.old($0), $1.type)) } : []
    let lacking = TypedExpression.constant(.text(isOld ? "INSERT" : "DELETE"), .text)
    let exists = try analyzer.typing.operatorCall(["<>"], event, lacking, at: -1)
    var item = target.item(alias)
    for place in item.columns.indices {
      let value = item.columns[place].expression.replacingColumns(
        of: target.relation, Dictionary(uniqueKeysWithValues: former))
      item.columns[place].expression = .caseWhen([.init(condition: exists, result: value)], otherwise: nil, value.type)
      item.columns[place].isNotNull = false
    }
    (item.visibleColumns, item.presence) = ([], exists)
    return item
  }

  private func hiddenColumn(_ column: RowwisePlan.HiddenColumn, _ type: SQLType) -> TypedExpression {
    let index = analyzer.rangeTable[target.relation].columns.count
    analyzer.rangeTable.extend(target.relation, with: [.init(name: "_kunlog_returned_\(index)", type: type)])
    returnedColumns[index] = column
    return .column(relation: target.relation, index: index, type)
  }
}
