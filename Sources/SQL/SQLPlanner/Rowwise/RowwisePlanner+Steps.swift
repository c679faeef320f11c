import Metadata
import SQLTree
import SQLTypes

// A volatile routine must see the rows that its statement has changed so far. So in a stepwise plan the search does not call it:
// it only returns the operands. Conditions and new values that call it are computed right before their row is changed.
extension RowwisePlanner {
  /// Moves the conjuncts that call such a routine to the action, and returns the others.
  ///
  /// - Parameter more: conjuncts that move too.
  func postpone(_ condition: TypedExpression, and more: [TypedExpression] = [], to action: inout Action)
    -> TypedExpression
  {
    guard analyzer.steps.isStepwise, callsVolatileRoutine(condition) || !more.isEmpty else { return condition }
    func isLate(_ conjunct: TypedExpression) -> Bool { callsVolatileRoutine(conjunct) || more.contains(conjunct) }
    if !more.isEmpty { findsHiddenRows = true }
    action.lateCondition = .all(condition.conjuncts.filter(isLate))
    return .all(condition.conjuncts.filter { !isLate($0) }) ?? .constant(.boolean(true), .bool)
  }

  /// The same for what `visible` has added. Views and policies are asked before the rest of the statement's condition.
  func postponeVisibility(_ condition: TypedExpression, to action: inout Action) -> TypedExpression {
    guard analyzer.steps.isStepwise, callsVolatileRoutine(condition) else { return condition }
    let own = action.lateCondition
    let rest = postpone(condition, to: &action)
    if let own, let isVisible = action.lateCondition {
      action.lateCondition = .caseWhen([.init(condition: isVisible, result: own)], otherwise: nil, .bool)
    }
    findsHiddenRows = true
    return rest
  }

  /// Replaces the values that call such a routine by NULL, and returns the query that computes them from the row as it was found.
  func postponeValues(of action: inout Action) throws(SQLError) -> RowwisePlan.LateValues? {
    var ordered = action.orderedColumns.compactMap { column in action.values[column].map { (key: column, value: $0) } }
    // `SharedValues` are computed before the others. Naming each value twice makes them all shared.
    if !TypedExpression.sharedSites(ordered.map(\.value)).isEmpty { ordered += ordered }
    let late =
      ordered + action.values.filter { isLate($1) && !action.orderedColumns.contains($0) }.sorted { $0.key < $1.key }
    guard !late.isEmpty || action.lateCondition != nil else { return nil }
    for (column, value) in late { action.values[column] = .constant(.null, value.type) }
    return try lateValues(late, where: action.lateCondition)
  }

  /// The search must be planned afterwards, because it returns their operands.
  func lateValues(_ late: [(key: Int, value: TypedExpression)], where test: TypedExpression? = nil) throws(SQLError)
    -> RowwisePlan.LateValues
  {
    // The search may still use the entries of their subqueries.
    var rangeTable = analyzer.rangeTable
    let values = late.map { overOperands($1, &rangeTable) }
    let condition = test.map { overOperands($0, &rangeTable) }
    let query = try overGivenRows(values + [.constant(.null, .int4)], where: condition, rangeTable)
    return RowwisePlan.LateValues(columns: late.map(\.key), query: query, isFilter: condition != nil)
  }

  /// The search of ON CONFLICT runs for each row, and sees the earlier ones. Its subqueries must not.
  private func isLate(_ value: TypedExpression) -> Bool {
    if findsHiddenRows || postponesAllValues { return true }
    guard conflictClause != nil else {
      return analyzer.steps.isStepwise && (callsVolatileRoutine(value) || readsSettings(value))
    }
    var found = false
    let walker = QueryWalker(rangeTable: analyzer.rangeTable)
    walker.onRelation = { if case .table = self.analyzer.rangeTable[$0].source { found = true } }
    walker.walk(value)
    return found && analyzer.mysql == nil
  }

  /// The value with columns of the given row in place of what only the search has: the columns of other tables, hidden columns,
  /// and subqueries that must run only once.
  private func overOperands(_ value: TypedExpression, _ rangeTable: inout RangeTable) -> TypedExpression {
    let (written, width) = (analyzer.rangeTable, analyzer.rangeTable[target.relation].columns.count)
    let searched = QueryWalker.outerRelations(of: value, written)
    return rangeTable.replace(in: value) { part in
      switch part {
      case .column(target.relation, let index, _) where index < table.columns.count: return nil
      case .column(let relation, _, _) where searched.contains(relation): break
      case .subquery where conflictClause == nil && part.isVolatile && !callsVolatileRoutine(part):
        guard QueryWalker.outerRelations(of: part, written).isSubset(of: findsHiddenRows ? [] : searched) else {
          return nil
        }
      default: return nil
      }
      if !others.contains(part) || part.isVolatile { others.append(part) }
      return others.lastIndex(of: part).map { .column(relation: target.relation, index: width + $0, part.type) }
    }
  }

  /// For conditions, see `ScanCondition.conjunctsOnChangedSettings`.
  private func readsSettings(_ value: TypedExpression) -> Bool {
    guard analyzer.dependencies.readsSettings, !analyzer.steps.searchChangesSettings else { return false }
    return calls(in: value).contains {
      $0.signature.name == "current_setting"
        || routines(reachedFrom: $0).contains(where: analyzer.planner.callGraph.readsSettings)
    }
  }

  /// A user variable that the statement shares with its routines counts as such a call.
  private func callsVolatileRoutine(_ value: TypedExpression) -> Bool {
    !volatileRoutines(in: value).isEmpty || analyzer.changing != ChangingValues() && value.usesVariable
  }

  /// Those that it may call for each row, also through STABLE ones.
  func volatileRoutines(in value: TypedExpression) -> Set<ObjectID> {
    // A function of `ChangingValues` is volatile only in some of its calls.
    let reached = calls(in: value).flatMap { call in
      routines(reachedFrom: call).map(\.id).filter {
        call.signature.volatility == .volatile || !analyzer.changing.functions.contains($0)
      }
    }
    return analyzer.dependencies.volatileRoutines.intersection(reached)
  }

  private func routines(reachedFrom call: TypedExpression.Call) -> [FunctionDefinition] {
    guard call.isRoutine else { return [] }
    let graph = analyzer.planner.callGraph
    return graph.image.functions(named: call.signature.name).flatMap(graph.functions(reachedFrom:))
  }

  /// The calls that run for each row. A subquery that names no outer column runs once.
  private func calls(in value: TypedExpression) -> [TypedExpression.Call] {
    var found: [TypedExpression.Call] = []
    func note(_ part: TypedExpression) { if case .call(let call) = part { found.append(call) } }
    let walker = QueryWalker(rangeTable: analyzer.rangeTable)
    walker.onExpression = { $0.visit(intoQueries: false, note) }
    value.visit(intoQueries: false) { part in
      guard case .subquery(let subquery) = part else { return note(part) }
      if !QueryWalker.outerRelations(of: subquery.query, analyzer.rangeTable).isEmpty { walker.walk(subquery.query) }
    }
    return found
  }
}

extension TypedExpression {
  /// The same with `current_setting` as a volatile call, which is not computed in advance for a shard.
  var rereadingSettings: TypedExpression {
    let mapped = mapChildren(\.rereadingSettings)
    guard case .call(var call) = mapped, !call.isRoutine, call.signature.name == "current_setting" else {
      return mapped
    }
    call.signature = FunctionSignature(
      kind: .function, name: call.signature.name, argumentTypes: call.signature.argumentTypes, resultType: .text,
      volatility: .volatile, implementation: call.signature.implementation)
    return .call(call)
  }
}

extension WriteAnalyzer {
  /// Whether a write must go row by row, because of what it names.
  func isRowwise(_ name: RelationName, _ events: Trigger.Kind) throws(SQLError) -> Bool {
    guard case .relation(let relation)? = try analyzer.findRelation(name) else { return false }
    guard case .table(let table) = relation else { return planner.image.views[relation.id] != nil }
    let image = planner.image
    for above in sequence(first: table, next: { $0.partition.flatMap { image.tables[$0.parentID] } }) {
      analyzer.dependencies.attachments[above.id] = image.attachments[above.id] ?? []
    }
    if events.contains(.insert), try !ComputedValues(.all, of: table, analyzer).isEmpty { return true }
    guard !image.attachments.isEmpty else { return false }
    // An upsert may keep a reference to a missing table, which only the old row can tell.
    if events.contains([.insert, .update]), !PostponedForeignKey.all(of: table.id, image).isEmpty { return true }
    // A row that moves to another partition is deleted and inserted.
    let events = table.partitioning != nil && events.contains(.update) ? events.union([.insert, .delete]) : events
    return analyzer.policies(of: table) != nil
      || ([table] + image.leaves(of: table.id)).flatMap { image.triggers(of: $0.id) }.compactMap(\.trigger).contains {
        $0.firing != "D" && !$0.kind.isDisjoint(with: events)
      }
  }
}
