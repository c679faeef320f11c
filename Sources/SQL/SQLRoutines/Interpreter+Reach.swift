import Metadata
import SQLPlanner
import SQLTree
import SQLTypes

// What routines can see, judged by the names in their bodies. In doubt, everything.
extension Interpreter {
  private static let writingWords: Set = ["insert", "update", "delete", "replace", "merge"]
  private static let tableWords = writingWords.union([
    "select", "execute", "perform", "call", "table", "open", "do", "for", "from",
  ])

  /// Whether these triggers can run for many rows before the first is written, as none of them looks at a table.
  package func seeOnlyTheirRow(_ triggers: [ArmedTrigger]) throws(SQLError) -> Bool {
    for armed in triggers {
      let routine = try routine(of: armed)
      if armed.conditionMayRead || reachesTables(routine.program) { return false }
      if routine.program.runsUnknownSQL || !mentions(of: routine).functions.isEmpty { return false }
    }
    return true
  }

  func reachesTables(_ program: Program) -> Bool {
    !program.words.isDisjoint(with: Self.tableWords) || callsRoutines(program)
  }

  func dependsOnRole(_ program: Program) -> Bool { reachesTables(program) || program.words.contains("current_user") }

  private func callsRoutines(_ program: Program) -> Bool {
    program.words.contains { !planner.image.functions(named: $0).isEmpty }
  }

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

  func state(of uses: Set<Use>) throws(SQLError) -> Mentions.State {
    var state: Mentions.State = []
    for use in uses where planner.image.functions[use.id]?.body.isEmpty == false {
      state.formUnion(mentions(of: try routine(use.id)).state)
    }
    return state
  }

  private func mentions(of routine: Routine) -> Mentions {
    Mentions(routine.function.body, words: routine.program.words, in: planner.image)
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
    expressions.flatMap { Mentions($0, in: planner.image).functions }.map { Use(id: $0.id, writes: false) }
  }

  func defaultExpression(of column: ColumnDefinition) -> String? {
    var (expression, type) = (column.defaultExpression, column.type)
    while expression == nil, case .domain(let domain)? = planner.image.types[ObjectID(rawValue: type.oid)]?.kind {
      (expression, type) = (domain.defaultExpression, domain.base)
    }
    return expression
  }

  private func uses(of function: FunctionDefinition) throws(SQLError) -> [Use]? {
    let routine = try routine(function.id)
    let (mentions, words) = (mentions(of: routine), routine.program.words)
    guard !routine.program.runsUnknownSQL, !mentions.state.contains(.readsSequence) else { return nil }
    let called =
      mentions.functions.map { Use(id: $0.id, writes: false) }
      + calls(in: function.arguments.compactMap(\.defaultExpression))
    guard !words.isDisjoint(with: Self.tableWords) else { return called }
    // The words of MySQL's dialect have lost their letter case.
    guard !function.isMySQL else { return nil }
    return called + mentions.relations.map { Use(id: $0, writes: !words.isDisjoint(with: Self.writingWords)) }
  }
}

extension Mentions.State {
  func conflicts(with other: Self) -> Bool { !isEmpty && !other.isEmpty && union(other).contains(.changes) }
}

extension Program {
  /// Whether its words do not tell what it uses: it has dynamic SQL, or a statement such as SET, TRUNCATE or other DDL.
  fileprivate var runsUnknownSQL: Bool {
    if words.contains("execute") { return true }
    switch body {
    case .procedural(let step, _): return Self.isUnknown(step)
    case .statements(let all): return all.contains { Self.isUnknown($0.tree) }
    }
  }

  private static func isUnknown(_ step: Step) -> Bool {
    switch step.action {
    case .block(_, _, let body, let handlers, _): (body + handlers.flatMap(\.body)).contains(where: isUnknown)
    case .choice(let branches, let otherwise): (branches.flatMap(\.body) + (otherwise ?? [])).contains(where: isUnknown)
    case .loop(_, _, let body): body.contains(where: isUnknown)
    case .run(.query(let sql), _, _): isUnknown(sql.tree)
    default: false
    }
  }

  static func isUnknown(_ tree: Statement) -> Bool {
    switch tree {
    case .select, .insert, .update, .delete, .merge, .call, .notify: false
    default: true
    }
  }
}
