import Metadata
import MySQLParser
import MySQLValues
import SQLPlanner
import SQLTree

/// What a run of one of MySQL's stored programs has beyond its variables.
struct MySQLState {
  /// Whether only procedures lie between it and the client.
  var isTopLevel = false
  /// Whose privileges count there; nil: the session's.
  var role: ObjectID?
  /// That of a trigger.
  var table: ObjectID?
  /// The columns of NEW that a trigger has set to NULL.
  var nulledColumns: Set<Int> = []
  /// For each open block, from the outermost.
  var handlers: [[Program.Handler]] = []
  /// Those of the programs that wait for this procedure in CALL.
  var callerHandlers: [Program.Handler] = []
  /// The warnings of the last statement, if no handler has taken them. A procedure passes them to its caller.
  var unhandledWarnings: [SQLError] = []
  /// Those for the rows that the running INSERT IGNORE has skipped in a function or trigger.
  var duplicateWarnings: [SQLError] = []
  /// Whether this call or one that waits for it has a handler.
  var isGuarded = false
  /// Set once an error has found no handler, so that none sees it on its way out.
  var isFailing = false
  /// Set while a warning of IF or of a loop's condition is thrown to its handler.
  var isWarned = false
  /// For GET DIAGNOSTICS: those that the session does not list.
  var conditions: [SQLError] = []
  /// Those that have started the running handler.
  var stackedConditions: [SQLError] = []
  /// By slot: the fields of row variables, and the one column of a variable with TYPE OF.
  var columns: [Int: [DeclaredColumn]] = [:]
  var group: Group?
  /// The text of `sql_mode`, once the program has set it.
  var changedMode: String?
  /// Parses a client's block in another mode.
  var parse: ((MySQLMode) throws(SQLError) -> Program)?
  var cursors: [Int: (answer: RoutineAnswer, next: Int)] = [:]
}

extension Statement {
  /// Such a statement clears the conditions, also within a handler.
  fileprivate var namesTable: Bool {
    guard case .select(let select) = self, case .select(let core) = select.body else { return true }
    return !core.from.isEmpty
  }
}

// The statements of MySQL's stored programs.
extension Call {
  /// Runs the body with the program's definer and database.
  func asStoredProgram(_ body: () throws(SQLError) -> Value) throws(SQLError) -> Value {
    try resolveTypes()
    for slot in routine.fits.indices {
      if let fit = argumentFit(slot) { variables[slot] = try fitted(variables[slot], fit) }
    }
    mysql.isGuarded = interpreter.calls.contains(where: \.mysql.isGuarded)
    // At the top level each statement brings them along, because a commit ends what `enter` has set.
    let enters = routine.changesSession && !mysql.isTopLevel && interpreter.dependsOnRole(routine)
    if enters { try ask(.enter(routine.function)) }
    let insertID = interpreter.nestedInsertID
    defer {
      // A handler may go on after the error.
      if enters { _ = try? ask(.leave) }
      if !routine.function.isProcedure { interpreter.nestedInsertID = insertID }
    }
    return try body()
  }

  /// The caller's mode decides whether the seconds of an argument are rounded.
  private func argumentFit(_ slot: Int) -> ColumnFit? {
    var result = fit(slot)
    guard result?.dateRules.contains(.revised) == true else { return result }
    let mode = interpreter.calls.last { $0 !== self }?.routine.program.mysql
    result?.dateRules.remove(.rounding)
    if mode?.contains(.roundsTimes) ?? interpreter.planner.session.mysql.roundsTimes {
      result?.dateRules.insert(.rounding)
    }
    return result
  }

  func topLevel(_ content: TopLevelStatement.Content) -> RoutineRequest {
    let schema = routine.function.id.rawValue == 0 ? nil : routine.function.schemaID
    return .topLevel(
      TopLevelStatement(
        content: content, role: mysql.role, schema: schema, mode: routine.program.mysql ?? [], modeText: modeText))
  }

  private var modeText: String? { mysql.changedMode ?? routine.definition?.modeText }

  /// The rest of the program runs in the new mode, but keeps its syntax.
  private func adopt(_ changed: ProgramMode) throws(SQLError) {
    let syntax: MySQLMode = [.ansiQuotes, .pipesAsConcat, .noBackslashEscapes, .realAsFloat, .highNotPrecedence]
    let mode = changed.mode.subtracting(syntax).union(syntax.intersection(routine.program.mysql ?? []))
    let program =
      if let parse = mysql.parse { try parse(mode) } else {
        try MySQLParser.parse(stored: routine.function.body, mode: mode).program
      }
    (routine, mysql.changedMode) = (try Routine(routine.function, program), changed.text)
    forgetPlans()
  }

  func run(_ action: Program.MySQLAction) throws(SQLError) -> Jump? {
    switch action {
    case .guarded(let handlers, let cursors, let body):
      let wasGuarded = exchange(&mysql.isGuarded, with: mysql.isGuarded || !handlers.isEmpty)
      mysql.handlers.append(handlers)
      defer {
        mysql.handlers.removeLast()
        mysql.isGuarded = wasGuarded
        for slot in cursors { mysql.cursors[slot] = nil }
      }
      return try run(body)
    case .set(let target, let sql) where isRow(target): try assignRow(sql, to: target)
    case .set(let target, let sql):
      do {
        let (value, source) = try declaredValue(sql)
        try store(value, from: source, in: target)
      } catch { throw clear(target, after: error) }
    case .return(let sql):
      // The result, if a handler catches an error here.
      returned = Value(.null, result)
      let (value, source) = try declaredValue(sql)
      returned = if let fit = routine.resultFit { try fitted(value, from: source, fit) } else { value }
      return .return
    case .run(let sql, let targets): return try run(sql, into: targets)
    case .call(let name, let arguments): return try handle(call(name, arguments))
    case .other(let text, let names):
      guard mysql.isTopLevel else {
        throw SQLError(
          mysql: 1422, "This statement needs a procedure that MySQL's client has called: \(text.prefix(80))")
      }
      // As in MariaDB, an ENUM or SET becomes a string there.
      let values = names.flatMap(namedValues).map {
        (ExactText($0), (value: MySQLValue($1.stored, $1.type), declared: $2?.labels.isEmpty == true ? $2 : nil))
      }
      let answer = try ask(topLevel(.text(text, Dictionary(values) { $1 })))
      rowCount = answer.count
      if let mode = answer.changedMode { try adopt(mode) }
    case .open(let slot, let sql):
      guard mysql.cursors[slot] == nil else { throw SQLError(mysql: 1325, "Cursor is already open") }
      mysql.cursors[slot] = (try run(.query(sql)), 0)
    case .fetch(let slot, let targets): guard try fetch(slot, into: targets) else { throw Self.noData }
    case .advance(let slot, let row):
      // A handler may have gone on after OPEN failed.
      let isAbandoned = mysql.isGuarded && (mysql.cursors[slot] == nil || mysql.columns[row] == nil)
      guard !isAbandoned, try fetch(slot, into: [.init(row)]) else { return .leave(label: nil, continues: false) }
    case .fetchGroupRow: return try fetchGroupRow()
    case .describe(let slot, let sql): try describe(slot, by: sql)
    case .close(let slot): guard mysql.cursors.removeValue(forKey: slot) != nil else { throw Self.closedCursor }
    case .signal(let state, let isAgain, let items): return try signal(state, isAgain: isAgain, items)
    case .diagnostics(let number, let isStacked, let items): try diagnostics(number, items, isStacked: isStacked)
    }
    return nil
  }

  // MARK: Variables

  /// Reads the values of the session that the SQL names.
  func readSession(for sql: Program.SQL) throws(SQLError) {
    guard !sql.sessionSlots.isEmpty else { return }
    let names = sql.sessionSlots.map { routine.program.variables[$0].name }
    for (place, var value) in try ask(.variables(names)).values.enumerated() {
      if !mysql.isTopLevel, names[place] == "row_count()" { value = .integer(rowCount) }
      if let id = interpreter.nestedInsertID, names[place] == "last_insert_id()" { value = .integer(id) }
      if names[place] == "@@sql_mode", let modeText { value = .text(modeText) }
      let isText = MySQLValue.Kind(value.type) == .text
      var type = isText ? SQLType.text.with(collation: value.type.collation ?? .general) : value.type
      // The server's own texts are in `utf8mb3`.
      if isText, !names[place].hasPrefix("@") || names[place].hasPrefix("@@") {
        type.collation = type.collation?.with(width: 3)
      }
      let former = variables[sql.sessionSlots[place]].type.collation
      if former != type.collation || former?.width != type.collation?.width { forgetPlans() }
      set(sql.sessionSlots[place], Value(value.value, type))
    }
  }

  /// The value of an expression, with the type that an assignment takes into account.
  private func declaredValue(_ sql: Program.SQL) throws(SQLError) -> (Value, MySQLType?) {
    var declared: MySQLType?
    let value = try value(sql) { declared = $0 }
    if caught != nil, try plan(sql, as: nil).expression == nil { mysql.conditions = [] }
    return (value, declared)
  }

  func fitted(_ value: Value, from source: MySQLType? = nil, _ fit: ColumnFit) throws(SQLError) -> Value {
    guard !value.type.isRow else { throw Self.wrongColumnCount(1) }
    let given = MySQLValue(value.stored, value.type)
    return Value(try fit.fitted(source?.copy(given, to: fit.type) ?? given, interpreter.conversion), fit.type.stored)
  }

  func store(_ value: Value, from source: MySQLType? = nil, in target: Program.Target) throws(SQLError) {
    let name = routine.program.variables[target.slot].name
    if mysql.columns[target.slot] != nil || isRow(.init(target.slot)) {
      try store(value, from: source, inResolved: target)
    } else if let column = target.field {
      try store(value, from: source, inColumn: column)
    } else if let fit = routine.fits[target.slot] {
      set(target.slot, try fitted(value, from: source, fit))
    } else if name.hasPrefix("@") {
      try ask(.setVariable(name, MySQLValue(value.stored, value.type).forVariable(declaredAs: source)))
    } else {
      set(target.slot, value)
    }
  }

  /// As in MySQL, a handler finds NULL in a local variable whose assignment has failed.
  func clear(_ target: Program.Target, after error: SQLError) -> SQLError {
    if target.field == nil, let fit = fit(target.slot) { set(target.slot, Value(.null, fit.type.stored)) }
    return error
  }

  /// `SET NEW.name = value`.
  private func store(_ value: Value, from source: MySQLType?, inColumn name: String) throws(SQLError) {
    let image = interpreter.planner.image
    guard let seen = mysql.table.flatMap({ image.tables[$0] }).map({ MySQLTable($0, image) }),
      let index = seen.column(named: name),
      variables[0].fields?.indices.contains(index) == true
    else { throw SQLError(mysql: 1054, "Unknown column '\(name)' in 'NEW'") }
    let type = seen.table.columns[index].type
    let fitting =
      seen.declared(index) == nil
      ? value : try fitted(value, from: source, routine.program.fit(seen.type(index), name, isVariable: false))
    variables[0].fields?[index] = try interpreter.convert(fitting, to: type).stored
    if fitting.isNull { mysql.nulledColumns.insert(index) }
  }

  // MARK: Queries

  private static let closedCursor = SQLError(mysql: 1326, "Cursor is not open")
  static let noData = SQLError(mysql: 1329, "No data - zero rows fetched, selected, or processed")

  private func run(_ sql: Program.SQL, into targets: [Program.Target]?) throws(SQLError) -> Jump? {
    if targets == nil, !mysql.isTopLevel, case .select = sql.tree {
      throw SQLError(mysql: 1312, "PROCEDURE \(routine.function.name) can't return a result set in the given context")
    }
    if !mysql.isTopLevel, routine.effects.readsDiagnostics { try ask(.valueWarnings(clears: true)) }
    let isDo = targets?.isEmpty == true
    let answer = try run(.query(sql), keeping: targets == nil ? 0 : 1, purpose: isDo ? .expression : .statement)
    rowCount = isDo ? 0 : answer.count
    if mysql.isGuarded { mysql.duplicateWarnings = answer.conditions }
    if caught == nil || sql.tree.namesTable { mysql.conditions = [] }
    if let id = answer.insertID, !mysql.isTopLevel { interpreter.nestedInsertID = id }
    guard let targets = targets.map(spread), !targets.isEmpty else { return nil }
    guard answer.columns?.count == targets.count else {
      throw SQLError(mysql: 1222, "The used SELECT statements have a different number of columns")
    }
    guard let row = answer.rows.first else { return try warn(Self.noData) }
    do { try store(row, answer, in: targets) } catch {
      if mysql.isTopLevel { try ask(topLevel(.assignmentFailed)) }
      throw error
    }
    guard answer.count == 1 else { throw SQLError(mysql: 1172, "Result consisted of more than one row") }
    return nil
  }

  func store(_ row: [StoredValue], _ answer: RoutineAnswer, in targets: [Program.Target]) throws(SQLError) {
    for (place, column) in (answer.columns ?? []).enumerated() {
      let (target, source) = (targets[place], answer.declaredTypes.dropFirst(place).first ?? nil)
      do { try store(Value(row[place], column.type), from: source, in: target) } catch {
        throw clear(target, after: error)
      }
    }
  }

  /// Returns false after the last row.
  private func fetch(_ slot: Int, into written: [Program.Target]) throws(SQLError) -> Bool {
    let targets = spread(written)
    guard var (answer, next) = mysql.cursors[slot] else { throw Self.closedCursor }
    guard answer.columns?.count == targets.count else {
      throw SQLError(mysql: 1328, "Incorrect number of FETCH variables")
    }
    while next >= answer.rows.count {
      guard let rest = answer.rest else { return false }
      let part = try ask(.nextRows(rest))
      (answer.rows, answer.rest, next) = (part.rows, part.rest, 0)
      mysql.cursors[slot] = (answer, next)
    }
    mysql.cursors[slot]?.next = next + 1
    try store(answer.rows[next], answer, in: targets)
    return true
  }

  // MARK: CALL

  /// With the highest `max_sp_recursion_depth`, only `Interpreter.maximumDepth` applies.
  private static let unlimitedRecursion = 255

  /// Returns the procedure's unhandled warnings.
  private func call(_ name: QualifiedName, _ arguments: [(value: Program.SQL, target: Program.Target?)])
    throws(SQLError) -> [SQLError]
  {
    let function = try procedure(name)
    guard arguments.count == function.arguments.count else {
      throw SQLError(
        mysql: 1318,
        "Incorrect number of arguments for PROCEDURE \(function.name); expected \(function.arguments.count), got \(arguments.count)"
      )
    }
    for (place, parameter) in function.arguments.enumerated() {
      guard !parameter.isOutput || arguments[place].target != nil else {
        throw SQLError(mysql: 1414, "OUT or INOUT argument \(place + 1) for routine \(function.name) is not a variable")
      }
    }
    if let role = mysql.role {
      try interpreter.checkExecute(function, as: role)
    } else {
      try interpreter.checkExecute(function)
    }
    try checkRecursion(of: function)
    let inputs = zip(function.arguments, arguments).map { $0.isInput ? $1.value : nil }
    let callee = Call(try interpreter.routine(function.id), [], result: .void, interpreter)
    try callee.resolveTypes()
    let values = try argumentValues(inputs, for: callee)
    callee.variables.replaceSubrange(values.indices, with: values)
    callee.mysql.isTopLevel = mysql.isTopLevel
    if mysql.isTopLevel { callee.mysql.role = function.isSecurityDefiner ? function.ownerID : mysql.role }
    callee.mysql.callerHandlers = mysql.callerHandlers + mysql.handlers.joined()
    _ = try callee.run()
    rowCount = callee.rowCount
    for (place, parameter) in function.arguments.enumerated() where parameter.isOutput {
      guard let target = arguments[place].target else { continue }
      let (value, declared) = (callee.variables[place], callee.fit(place)?.type)
      if routine.program.variables[target.slot].name == MySQLParser.clientReceiver {
        try ask(.returnParameter(parameter.name, MySQLValue(value.stored, value.type), declared))
      } else {
        try store(value, from: declared, in: target)
      }
    }
    return callee.mysql.unhandledWarnings
  }

  private func checkRecursion(of procedure: FunctionDefinition) throws(SQLError) {
    let depth = interpreter.calls.count { $0.routine.function.id == procedure.id }
    // PostgreSQL's sessions lack the variable.
    guard depth > 0, let limit = try? ask(.variables(["@@max_sp_recursion_depth"])).values[0].integer(), depth > limit,
      limit < Self.unlimitedRecursion
    else { return }
    throw SQLError(
      mysql: 1456,
      "Recursive limit \(limit) (as set by the max_sp_recursion_depth variable) was exceeded for routine \(procedure.name)"
    )
  }

  /// If an argument fails or does not fit its parameter, the writes of all arguments' functions are undone.
  ///
  /// - Parameter inputs: nil for an OUT parameter.
  private func argumentValues(_ inputs: [Program.SQL?], for callee: Call) throws(SQLError) -> [Value] {
    var mayWrite = false
    for case let sql? in inputs where mysql.isTopLevel && !mayWrite {
      try readSession(for: sql)
      mayWrite = try plan(sql, as: nil).expression?.dependencies.runsRoutines != false
    }
    if mayWrite { try ask(topLevel(.beginArguments)) }
    var values: [Value] = []
    do throws(SQLError) {
      for (slot, sql) in inputs.enumerated() {
        var (value, source) = try sql.map(declaredValue) ?? (.null, nil)
        if let fit = callee.argumentFit(slot), source?.intermediateType(for: fit.type) != nil || mayWrite {
          value = try fitted(value, from: source, fit)
        }
        values.append(value)
      }
    } catch {
      if mayWrite { try ask(topLevel(.endArguments(keeps: false))) }
      throw error
    }
    if mayWrite { try ask(topLevel(.endArguments(keeps: true))) }
    return values
  }

  private func procedure(_ name: QualifiedName) throws(SQLError) -> FunctionDefinition {
    let image = interpreter.planner.image
    let own =
      image.schemas[routine.function.schemaID]?.name
      ?? interpreter.planner.session.searchPath.last { !$0.isEmpty && !$0.hasPrefix("pg_temp") }
    guard let database = name.dropLast().last ?? own else { throw SQLError(mysql: 1046, "No database selected") }
    let found = image.functions(named: name[name.count - 1].lowercased()).first {
      $0.isProcedure && $0.schemaID == image.schemaNames[database]
    }
    guard let found else { throw SQLError(mysql: 1305, "PROCEDURE \(database).\(name[name.count - 1]) does not exist") }
    guard found.isMySQL else {
      throw SQLError(.featureNotSupported, "procedure \(found.name) can only be called in PostgreSQL's dialect")
    }
    return found
  }
}
