import Metadata
import SQLPlanner
import SQLTree
import SQLTypes

/// The body of a FOR loop over a query.
package struct LoopBody: Sendable {
  let program: Program
  let steps: [Program.Step]
  /// The loop's variables. A record that takes the query's columns has no type. Empty if the loop assigns a field.
  let targets: [(slot: Int, type: SQLType?)]
  /// Whether a handler around the loop could see how far it came before an error.
  let isGuarded: Bool

  /// The settings that it may read; nil if they are not known.
  package func readSettings(in graph: CallGraph) -> Set<String>? {
    let loop = LoopEffects(self)
    return loop.isKnown ? SessionUse(of: [RoutineEffects(loop.statements)], in: graph).readSettings : nil
  }
}

/// How SQL and the functions that it calls may use the session's state.
package struct SessionUse {
  /// nil if their names are not known.
  package private(set) var readSettings: Set<String>? = []
  package private(set) var mayChange = false

  /// - Parameter tables: those whose triggers count too.
  package init(of effects: [RoutineEffects] = [], writing tables: [ObjectID] = [], in graph: CallGraph) {
    var seen = Set(graph.image.triggerFunctions(of: tables))
    var pending = effects + seen.compactMap { graph.image.functions[$0] }.map(graph.effects(of:))
    while let next = pending.popLast() {
      readSettings = next.readSettings.flatMap { readSettings?.union($0) }
      if next.onSession.contains(.changes) { mayChange = true }
      pending += graph.functions(calledBy: next).filter { seen.insert($0.id).inserted }.map(graph.effects(of:))
    }
  }
}

/// What the steps of a loop do.
private struct LoopEffects {
  private(set) var statements: [Program.SQL] = []
  private(set) var assigned: Set<Int> = []
  private(set) var mayExit = false
  private(set) var isKnown = true

  init(_ body: LoopBody) {
    mayExit = body.isGuarded
    add(body.steps, body.program)
    if RoutineEffects(statements).runsUnknownSQL { isKnown = false }
  }

  private mutating func add(_ steps: [Program.Step], _ program: Program) {
    for step in steps {
      switch step.action {
      case .block(_, let slots, let body, let handlers, _):
        add(slots.map { program.variables[$0].initial })
        add(body + handlers.flatMap(\.body), program)
      case .choice(let branches, let otherwise):
        add(branches.map(\.condition))
        add(branches.flatMap(\.body) + (otherwise ?? []), program)
      case .loop(_, let loop, let body):
        switch loop {
        case .while(let condition): add([condition])
        case .range(_, let from, let to, let step, _): add([from, to, step])
        case .rows(let targets, .query(let sql)), .elements(let targets, let sql, _): add([sql], into: targets)
        case .rows: isKnown = false
        }
        add(body, program)
      case .assign(let target, let sql): add([sql], into: [target])
      case .run(.query(let sql), let targets, _): add([sql], into: targets ?? [])
      case .diagnostics(let items, _): add([], into: items.map(\.target))
      case .returnNext(let sql): add([sql])
      case .leave(let label, let continues, let condition): add([condition], exits: label != nil || !continues)
      case .return(let sql): add([sql], exits: true)
      case .assert(let condition, let message): add([condition, message], exits: true)
      case .raise(let level, _, _, let values, let options):
        let isMessage = ["debug", "log", "info", "notice", "warning"].contains(level.lowercased())
        add(values + options.map(\.value), exits: !isMessage)
      default: isKnown = false
      }
    }
  }

  private mutating func add(_ parts: [Program.SQL?], into targets: [Program.Target] = [], exits: Bool = false) {
    statements += parts.compactMap(\.self)
    assigned.formUnion(targets.map(\.slot))
    if exits { mayExit = true }
  }
}

/// The table row that a loop's variables stand for. No later iteration has the same one.
private struct LoopRow {
  let table: TableDefinition
  private let name: RelationName
  private let key: [String]
  /// The variables that have the values of columns: one with a field for each, or one for each column by its name.
  private var record: Int?
  private var scalars: [String: Int] = [:]

  /// nil unless the query returns plain columns of one table.
  init?(_ query: Statement, _ dependencies: PlanDependencies, _ body: LoopBody, in image: Image) {
    guard case .select(let select) = query, select.with == nil, case .select(let core) = select.body,
      core.from.count == 1, case .table(let name, let alias) = core.from[0], alias?.columnNames.isEmpty != false,
      core.targets.allSatisfy({ if case .column = $0.expression { $0.alias == nil } else { false } }),
      dependencies.views.isEmpty
    else { return nil }
    let tables = dependencies.tables.keys.compactMap { image.tables[$0] }.filter { $0.name == name.name }
    guard tables.count == 1, let table = tables.first, image.inheritance.descendants(of: table.id).isEmpty,
      let index = image.primaryKey(of: table.id), index.isAlwaysUnique
    else { return nil }
    // A variable in the select list could pass for a column.
    for case .column(let path, let isStar, _) in core.targets.map(\.expression) {
      guard path.dropLast(isStar ? 0 : 1).allSatisfy({ $0 == alias?.name ?? name.name }) else { return nil }
    }
    (self.table, self.name) = (table, name)
    key = index.parts.map { table.columns[$0.column - 1].name }
    var selected: [ColumnDefinition?] = []
    for case .column(let path, let isStar, _) in core.targets.map(\.expression) {
      selected += isStar ? table.columns : [table.columns.first { $0.name == path[path.count - 1] }]
    }
    for (target, column) in zip(body.targets, selected) {
      guard let type = target.type, !Self.hasFields(type, like: selected) else {
        record = target.slot
        return
      }
      if let column, Self.keepsValue(of: column, type) { scalars[column.name] = target.slot }
    }
  }

  private static func hasFields(_ type: SQLType, like columns: [ColumnDefinition?]) -> Bool {
    type.composite?.attributes.elementsEqual(columns) { field, column in
      column.map { $0.name == field.name && keepsValue(of: $0, field.type) } == true
    } == true
  }

  /// A rounded key could be that of another row.
  private static func keepsValue(of column: ColumnDefinition, _ type: SQLType) -> Bool {
    type == column.type || type == column.type.base || Set([type, column.type]).isSubset(of: [.int2, .int4, .int8])
  }

  /// Whether it is an UPDATE or DELETE with `WHERE key = record.key` or `WHERE key = variable`.
  func isOnlyTarget(of sql: Program.SQL) -> Bool {
    let condition: Expression?
    switch sql.tree {
    case .update(let update) where update.with == nil && update.from.isEmpty: condition = update.condition
    case .delete(let delete) where delete.with == nil && delete.using.isEmpty: condition = delete.condition
    default: return false
    }
    guard let condition, let written = sql.tree.writtenRelation, written.name == name.name,
      written.schema == name.schema
    else { return false }
    func slot(_ name: String) -> Int? { sql.names.last { $0.name == name }?.slot }
    let conjuncts = if case .and(let parts, _) = condition { parts } else { [condition] }
    var fixed: Set<String> = []
    for case .binary(["="], .column(let left, false, _)?, .column(let right, false, _), _) in conjuncts {
      for (column, value) in [(left, right), (right, left)] {
        guard let name = column.last, let slot = slot(value[0]),
          !sql.names.contains(where: { $0.name == column[0] || $0.label == column[0] })
        else { continue }
        if value.count == 1 ? scalars[name] == slot : slot == record && value.count == 2 && value[1] == name {
          fixed.insert(name)
        }
      }
    }
    return fixed.isSuperset(of: key)
  }
}

extension Interpreter {
  /// Whether a loop's body could tell that all rows of its query were computed before the first iteration.
  package func mayTellEarlyRows(
    _ body: LoopBody, of query: NestedStatement, _ dependencies: PlanDependencies, locksRows: Bool
  ) throws(SQLError) -> Bool {
    let (effects, image) = (LoopEffects(body), planner.image)
    let named = RoutineEffects(effects.statements)
    guard effects.isKnown, let own = try reach(from: uses(in: named)),
      let called = try reach(of: dependencies.called.union(dependencies.volatileRoutines))
    else { return true }
    let ownState = try fullState(of: own, named)
    var queryState = try fullState(of: called, RoutineEffects(query.tree))
    if !dependencies.advancedSequences.isEmpty || !dependencies.views.isEmpty {
      queryState.formUnion([.reads, .changes])
    }
    if ownState.union(queryState).contains(.changesSetting) || ownState.conflicts(with: queryState) { return true }
    let queryWrites = called.contains(where: \.writes)
    if shareTable(own, called) || locksRows && queryWrites { return true }
    if effects.mayExit, queryState.contains(.changes) || !dependencies.volatileRoutines.isEmpty { return true }
    // The client sees the order of messages.
    for use in called where image.functions[use.id]?.body.isEmpty == false {
      if try routine(use.id).effects.sendsMessages { return true }
    }
    guard locksRows else { return false }
    var row: LoopRow?
    let slots = Set(body.targets.map(\.slot))
    if slots.count == body.targets.count, slots.isDisjoint(with: effects.assigned), body.program.conflict == .error {
      row = LoopRow(query.tree, dependencies, body, in: image)
    }
    return try reach(of: effects, besides: row)?.contains { $0.writes && dependencies.tables[$0.id] != nil } ?? true
  }

  /// Leaves out the writes of the loop's own row, but not their triggers and cascades.
  private func reach(of effects: LoopEffects, besides row: LoopRow?) throws(SQLError) -> Set<Use>? {
    var first: [Use] = []
    for sql in effects.statements {
      guard let row, row.isOnlyTarget(of: sql) else {
        first += uses(in: RoutineEffects([sql]))
        continue
      }
      first += uses(in: RoutineEffects([sql])).map { Use(id: $0.id, writes: false) }
      let family = planner.image.family(of: row.table.id).map(\.id)
      for id in family {
        guard let next = try uses(following: Use(id: id, writes: true)) else { return nil }
        first += next.filter { !family.contains($0.id) }
        first += planner.image.references(to: id).map { Use(id: $0.table.id, writes: true) }
      }
    }
    return try reach(from: first)
  }

  /// Also counts the built-in functions that defaults, views, policies and WHEN may call.
  private func fullState(of uses: Set<Use>, _ own: RoutineEffects) throws(SQLError) -> SessionEffects {
    let image = planner.image
    var (state, texts) = (try state(of: uses).union(own.onSession), [String]())
    for use in uses {
      if image.views[use.id] != nil { state.formUnion([.reads, .changes]) }
      if image.sequences[use.id] != nil || image.attachments[use.id]?.isEmpty == false { state.insert(.reads) }
      guard use.writes, let columns = image.tables[use.id]?.columns else { continue }
      texts += columns.compactMap(defaultExpression)
      if columns.contains(where: { $0.identity != nil }) { state.formUnion([.reads, .changes]) }
    }
    return texts.reduce(state) { $0.union(planner.callGraph.effects(ofExpression: $1).onSession) }
  }
}
