import Metadata
import SQLPlanner
import SQLTree
import SQLTypes

// What routines can see, by the `RoutineEffects` of their bodies. In doubt, everything.
extension Interpreter {
  /// Whether these triggers can run for many rows before the first is written, as none of them looks at a table.
  package func seeOnlyTheirRow(_ triggers: [ArmedTrigger]) throws(SQLError) -> Bool {
    for armed in triggers {
      let routine = try routine(of: armed)
      guard !armed.conditionMayRead, !reachesTables(routine),
        routine.effects.onSession.isDisjoint(with: [.readsSequence, .changesSetting])
      else { return false }
    }
    return true
  }

  /// Whether triggers that see only their row also send no message and change nothing in the session, so that their order is hidden.
  package func leaveNoTrace(_ triggers: [ArmedTrigger]) throws(SQLError) -> Bool {
    for armed in triggers {
      let effects = try routine(of: armed).effects
      if effects.sendsMessages || effects.onSession.contains(.changes) { return false }
    }
    return true
  }

  private func reachesTables(_ routine: Routine) -> Bool {
    !routine.effects.relations.isEmpty || routine.effects.runsUnknownSQL || callsRoutines(routine)
  }

  func dependsOnRole(_ routine: Routine) -> Bool {
    reachesTables(routine) || routine.effects.calls("current_user") || !routine.effects.onSession.isEmpty
  }

  func callsRoutines(_ routine: Routine) -> Bool { !planner.callGraph.functions(calledBy: routine.effects).isEmpty }

  /// Whether one of the functions can tell which rows a statement has written so far. That includes sharing a table with the
  /// triggers that run between the rows.
  package func maySee(_ writes: [PlannedWrite], from functions: Set<ObjectID>) throws(SQLError) -> Bool {
    let written = Set(writes.flatMap { $0.affectedTables(in: planner.image) })
    guard let own = try reach(of: functions), !own.contains(where: { written.contains($0.id) }) else { return true }
    guard let others = try reach(of: TriggersOfWrites(writes, in: planner.image).functionsBetweenRows) else {
      return true
    }
    // MySQL's programs also share user variables.
    if [own, others].allSatisfy({ $0.contains { planner.image.functions[$0.id]?.isMySQL == true } }) { return true }
    if try state(of: own).conflicts(with: state(of: others)) { return true }
    return shareTable(own, others)
  }

  /// Whether one side writes a table that the other uses.
  func shareTable(_ own: Set<Use>, _ others: Set<Use>) -> Bool {
    own.contains { use in
      planner.image.tables[use.id] != nil
        && (others.contains(Use(id: use.id, writes: true))
          || use.writes && others.contains(Use(id: use.id, writes: false)))
    }
  }

  /// Whether one of the functions may change a table.
  package func mayWrite(_ functions: Set<ObjectID>) throws(SQLError) -> Bool {
    try reach(of: functions)?.contains(where: \.writes) ?? true
  }

  /// Whether one of the functions may read or write a table that the writes change.
  package func mayUseTables(of writes: [PlannedWrite], from functions: Set<ObjectID>) throws(SQLError) -> Bool {
    let written = Set(writes.flatMap { $0.affectedTables(in: planner.image) })
    return try reach(of: functions)?.contains { written.contains($0.id) } ?? true
  }

  /// Whether one of the functions may change a setting.
  package func mayChangeSettings(_ functions: Set<ObjectID>) throws(SQLError) -> Bool {
    guard let uses = try reach(of: functions) else { return true }
    return try state(of: uses).contains(.changesSetting)
  }

  /// Whether one of a plan's STABLE functions may read a table.
  package func stableRoutinesMayRead(_ dependencies: PlanDependencies) throws(SQLError) -> Bool {
    let stable = dependencies.functions.values.joined().filter { $0.volatility == .stable }
    return try reach(of: Set(stable.map(\.id)))?.contains { planner.image.tables[$0.id] != nil } ?? true
  }

  /// Whether one of the functions may call a function of sequences.
  package func mayUseSequences(_ functions: Set<ObjectID>) throws(SQLError) -> Bool {
    guard let uses = try reach(of: functions) else { return true }
    return try state(of: uses).contains(.changesSequence)
  }

  func state(of uses: Set<Use>) throws(SQLError) -> SessionEffects {
    var state: SessionEffects = []
    for use in uses where planner.image.functions[use.id]?.body.isEmpty == false {
      state.formUnion(try routine(use.id).effects.onSession)
    }
    return state
  }

  /// All that the functions may use; nil if it cannot be known.
  func reach(of functions: Set<ObjectID>) throws(SQLError) -> Set<Use>? {
    try reach(from: functions.map { Use(id: $0, writes: false) })
  }

  func reach(from first: [Use]) throws(SQLError) -> Set<Use>? {
    var pending = first
    var seen = Set(pending)
    while let use = pending.popLast() {
      guard let next = try uses(following: use) else { return nil }
      pending += next.filter { seen.insert($0).inserted }
    }
    return seen
  }

  /// A function that may be called, or a relation that may be read or written.
  struct Use: Hashable {
    var id: ObjectID
    var writes: Bool
  }

  /// nil if it cannot be known.
  func uses(following use: Use) throws(SQLError) -> [Use]? {
    let image = planner.image
    if let function = image.functions[use.id] { return function.body.isEmpty ? [] : try uses(of: function) }
    let attachments = image.attachments[use.id] ?? []
    let related = image.partitions(of: use.id) + image.inheritance.descendants(of: use.id)
    let read = (image.views[use.id]?.dependencies ?? []) + related.map(\.id)
    var uses =
      read.map { Use(id: $0, writes: use.writes) }
      + attachments.filter { $0.policy != nil }.flatMap(\.dependencies).map { Use(id: $0, writes: false) }
    guard use.writes else { return uses }
    guard !attachments.contains(where: { $0.rule != nil }) else { return nil }
    uses += image.triggers(of: use.id).compactMap(\.trigger).map { Use(id: $0.functionID, writes: false) }
    uses += image.triggers(of: use.id).flatMap(\.dependencies).map { Use(id: $0, writes: false) }
    uses += calls(in: (image.tables[use.id]?.columns ?? []).compactMap(defaultExpression))
    uses += image.references(to: use.id).map { Use(id: $0.table.id, writes: true) }
    return uses + image.foreignKeys(of: use.id).map { Use(id: $0.key.referencedTableID, writes: false) }
  }

  private func calls(in expressions: [String]) -> [Use] {
    expressions.flatMap { uses(in: planner.callGraph.effects(ofExpression: $0)) }
  }

  func uses(in effects: RoutineEffects) -> [Use] {
    let graph = planner.callGraph
    let read = graph.functions(calledBy: effects).map(\.id) + graph.relations(effects.relations)
    return read.map { Use(id: $0, writes: false) }
      + graph.relations(effects.writtenRelations).map { Use(id: $0, writes: true) }
  }

  func defaultExpression(of column: ColumnDefinition) -> String? {
    var (expression, type) = (column.defaultExpression, column.type)
    while expression == nil, case .domain(let domain)? = planner.image.types[ObjectID(rawValue: type.oid)]?.kind {
      (expression, type) = (domain.defaultExpression, domain.base)
    }
    return expression
  }

  private func uses(of function: FunctionDefinition) throws(SQLError) -> [Use]? {
    let effects = try routine(function.id).effects
    guard !effects.runsUnknownSQL, !effects.onSession.contains(.readsSequence) else { return nil }
    // MySQL's statements also change the session's counts of rows, its last id and its warnings.
    guard !function.isMySQL || effects.relations.isEmpty else { return nil }
    return uses(in: effects) + calls(in: function.arguments.compactMap(\.defaultExpression))
  }
}
