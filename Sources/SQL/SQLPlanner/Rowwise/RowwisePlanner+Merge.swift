import Metadata
import SQLTree
import SQLTypes

// MERGE: one search joins the source with the table, and chooses the action of each row.
extension RowwisePlanner {
  func plan(_ merge: MergeStatement) throws(SQLError) -> RowwisePlan {
    try refuseRules([.insert, .update, .delete], in: "MERGE")
    let sourceScope = Scope(parent: outer)
    let source = try analyzer.analyzeFrom([merge.source], sourceScope, outer: outer)[0]
    guard !sourceScope.items.contains(where: { $0.name == scope.items[0].name }) else {
      throw analyzer.failure(.duplicateAlias, "name \"\(scope.items[0].name)\" specified more than once")
    }
    let targetScope = Scope(parent: outer)
    targetScope.items = scope.items
    scope.items += sourceScope.items
    let match = try visible(test(merge.condition, scope), for: ["select"])
    let kinds = Set(merge.clauses.map(\.match))
    let tests = try rowTests(of: source, seesTargetOnly: kinds.contains(.targetOnly))
    var actions: [Action] = []
    for (place, clause) in merge.clauses.enumerated() {
      guard !merge.clauses[..<place].contains(where: { $0.match == clause.match && $0.condition == nil }) else {
        throw analyzer.failure(.syntaxError, "unreachable WHEN clause specified after unconditional WHEN clause")
      }
      let seen = clause.match == .both ? scope : clause.match == .sourceOnly ? sourceScope : targetScope
      var action =
        switch clause.action {
        case .update(let assignments): try update(assignments, seen)
        case .delete: delete()
        case .nothing: Action(event: [])
        case .insert(let columns, let values, let overriding):
          try insert(columns, values, overriding, merge.table, seen)
        }
      let (isOfKind, own) = (tests[clause.match]!, try test(clause.condition, seen))
      // A row that policies hide must not meet the clause's condition.
      action.condition =
        clause.match == .targetOnly
        ? .caseWhen([.init(condition: isOfKind, result: own)], otherwise: nil, .bool) : .and([isOfKind, own])
      actions.append(action)
    }
    for place in scope.items.indices.dropFirst() where kinds.contains(.targetOnly) {
      scope.items[place].mayBeMissing = true
    }
    try analyzeReturning(merge.returning, merge.rowAliases, isMerge: true)
    others = analyzer.rangeTable.columns(in: returning.values, of: Set(source.relations))
    let needsUnmatched = kinds.contains(.sourceOnly)
    if analyzer.steps.isStepwise || hasRowTriggers { keepsSourceOrder = keepOrder(of: source) || needsUnmatched }
    // An inner join can index either side, so its rows are sorted afterwards.
    let order = keepsSourceOrder && kinds == [.both] && !analyzer.steps.isStepwise ? numberRows(of: source) : []
    // SQLite never changes the sides of an outer join.
    let keepsSource = needsUnmatched || keepsSourceOrder && order.isEmpty
    let kind: JoinedTable.Kind =
      kinds.contains(.targetOnly) ? (keepsSource ? .full : .right) : keepsSource ? .left : .inner
    let join = FromNode.join(kind, source, .relation(target.relation), condition: match)
    let early = analyzer.steps.isStepwise ? volatileRoutines(in: .and([match] + actions.compactMap(\.condition))) : []
    if !early.isEmpty { analyzer.steps.searchChangesSettings = true }
    var search = try search(actions, from: [join], where: nil, order: order)
    (search.isMerge, search.keepsSourceOrder, search.earlyRoutines) = (true, keepsSourceOrder, early)
    return try complete(.search(search), checksOldRows: true)
  }

  /// What tells the kinds of the join's rows.
  private func rowTests(of source: FromNode, seesTargetOnly: Bool) throws(SQLError) -> [MergeStatement.Match:
    TypedExpression]
  {
    let (hasTarget, lacksTarget) = (
      TypedExpression.isNull(identity[1], isNegated: true), TypedExpression.isNull(identity[1], isNegated: false)
    )
    guard seesTargetOnly else { return [.both: hasTarget, .sourceOnly: lacksTarget] }
    try analyzer.requireLevel(FeatureLevel.postgreSQL18, for: "NOT MATCHED BY SOURCE", at: -1)
    let lacksSource = try RowPresence(analyzer: analyzer).isMissing(source.relations)
    return [
      .both: .and([hasTarget, .not(lacksSource)]), .sourceOnly: lacksTarget,
      .targetOnly: .and([hasTarget, lacksSource, try visible(.constant(.boolean(true), .bool), for: ["select"])]),
    ]
  }

  private var hasRowTriggers: Bool {
    let image = analyzer.planner.image
    return image.family(of: table.id).flatMap { image.triggers(of: $0.id) }.contains {
      $0.trigger?.kind.contains(.row) == true
    }
  }

  /// Gives a sorted subquery an OFFSET, without which a join ignores its ORDER BY. false for any other source.
  private func keepOrder(of source: FromNode) -> Bool {
    guard case .relation(let id) = source, case .subquery(var query) = analyzer.rangeTable[id].source,
      !query.orderBy.isEmpty
    else { return false }
    query.offset = query.offset ?? .constant(.integer(0), .int8)
    analyzer.rangeTable.replace(id, .subquery(query))
    return true
  }

  /// Gives a subquery a hidden column with the numbers of its rows, and returns the order by it.
  private func numberRows(of source: FromNode) -> [SortKey] {
    guard case .relation(let id) = source, case .subquery(let query) = analyzer.rangeTable[id].source,
      query.columns.count == analyzer.rangeTable[id].columns.count,
      let signature = FunctionCatalog.planning.functions(named: "row_number").first
    else { return [] }
    let sorted = analyzer.rangeTable.add(query, name: "*SOURCE*")
    let columns = query.columns.enumerated().map { TypedExpression.column(relation: sorted, index: $0, $1.type) }
    let number = TypedExpression.WindowCall(
      signature: signature, arguments: [], isStar: false, filter: nil, partitionBy: [], orderBy: [], frame: nil,
      type: .int8)
    let select = Select(targets: columns + [.window(number)], from: [.relation(sorted)], hasWindows: true)
    analyzer.rangeTable.replace(id, .subquery(Query(select)))
    analyzer.rangeTable.extend(id, with: [.init(name: "*NUMBER*", type: .int8)])
    return [
      SortKey(expression: .column(relation: id, index: columns.count, .int8), isDescending: false, nullsFirst: true)
    ]
  }
}
