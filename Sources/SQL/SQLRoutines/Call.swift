import Metadata
import MySQLValues
import SQLPlanner
import SQLTree
import SQLTypes

/// One run of a routine: its variables, expressions and result.
final class Call {
  /// SET sql_mode replaces it.
  var routine: Routine
  let interpreter: Interpreter
  let result: SQLType
  /// Differs from that of the interpreter's other calls.
  let number: Int
  var variables: [Value]
  /// The variables that take the type of what they are given.
  var isOpen: [Bool]
  var tables: [String: (relation: ObjectID, rows: [[StoredValue]])] = [:]
  /// What a function that returns a set has returned so far.
  private(set) var set: [String?] = []
  private var setBytes = 0
  /// That of the arguments.
  var collation: TextCollation?
  /// By slot: what COLLATE says.
  var declaredCollations: [Int: TextCollation] = [:]
  var returned: Value?
  var step: Program.Step?
  var foundSlot = 0
  var rowCount = 0
  /// The error that the running handler has caught.
  var caught: SQLError?
  /// Whether the error on its way out names this call in its context already.
  var isInContext = false
  var mysql = MySQLState()
  /// The savepoints of the blocks with EXCEPTION whose body is running; nil until a body has an effect to undo.
  var guardedBlocks: [Int?] = []
  /// Whether the runs of a write may be held, by its number. nil: the next run will tell.
  var mayHold: [Int: Bool] = [:]
  /// By the number of a write: how often its runs will still go alone, because a query could not go with them.
  var sentAlone: [Int: Int] = [:]
  var held: HeldWrites?
  /// Those that are known to fit the variables' present types.
  private var plans: [ExpressionPlan?]

  var host: any RoutineHost { interpreter.host }

  init(_ routine: Routine, _ values: [Value], result: SQLType, _ interpreter: Interpreter) {
    (self.routine, self.result, self.interpreter) = (routine, result, interpreter)
    interpreter.callCount += 1
    number = interpreter.callCount
    variables = values + repeatElement(.null, count: max(0, routine.program.variables.count - values.count))
    isOpen = Array(repeating: false, count: variables.count)
    plans = Array(repeating: nil, count: routine.plans.count)
  }

  /// - Parameter leavesHeldWrites: the caller passes them on to the next call, or sends them.
  func run(leavesHeldWrites: Bool = false) throws(SQLError) -> Value {
    interpreter.calls.append(self)
    interpreter.depth += 1
    defer {
      interpreter.calls.removeLast()
      interpreter.depth -= 1
    }
    guard interpreter.depth < Interpreter.maximumDepth else { throw Interpreter.tooDeep }
    do {
      // After an error, the rollback leaves it.
      guard routine.program.mysql == nil else { return try asStoredProgram(body) }
      if routine.changesSession { try ask(.enter(routine.function)) }
      let value = try body()
      if !leavesHeldWrites { try sendHeldWrites() }
      if routine.changesSession { try ask(.leave) }
      return value
    } catch { throw inContext(firstError(error)) }
  }

  private func body() throws(SQLError) -> Value {
    switch routine.program.body {
    case .procedural(let block, let found):
      (foundSlot, variables[found]) = (found, Value(.boolean(false), .bool))
      _ = try run([block])
      if let returned { return returned }
      if routine.program.mysql != nil, !routine.function.isProcedure {
        guard routine.function.result == .trigger else {
          throw SQLError(mysql: 1321, "FUNCTION \(routine.function.name) ended without RETURN")
        }
        return variables[variables[0].isNull ? 1 : 0]
      }
      if result == .void || routine.function.returnsSet { return Value(.text(""), .void) }
      step = nil
      guard routine.function.outputs.isEmpty else { return outputs }
      throw SQLError(SQLState(rawValue: "2F005"), "control reached end of function without RETURN")
    case .statements(let all):
      var last = RoutineAnswer()
      for (place, sql) in all.enumerated() {
        let isScalarResult = place == all.count - 1 && !routine.function.returnsSet && result != .void
        last = try run(
          sql, keeping: routine.function.returnsSet ? .max : 1, needsNames: false,
          purpose: isScalarResult ? .firstRows(1) : .statement)
      }
      if result == .void, !routine.function.returnsSet { return Value(.null, .void) }
      guard routine.function.returnsSet else { return try results(last).first ?? Value(.null, result) }
      try add(last)
      return .null
    }
  }

  // MARK: Results

  /// The OUT parameters as the result.
  var outputs: Value {
    let values = zip(routine.function.arguments, variables).filter(\.0.isOutput).map(\.1)
    return values.count == 1 && !routine.function.isProcedure ? values[0] : Value(row: values.map(\.stored), result)
  }

  func results(_ answer: RoutineAnswer) throws(SQLError) -> [Value] {
    guard let columns = answer.columns, columns.count == 1 || result.isRow else {
      throw SQLError(.datatypeMismatch, "structure of query does not match function result type")
    }
    let isWhole =
      columns.count == 1
      && (!result.isRow || columns[0].type.isRow && result.composite?.attributes.map(\.type.isRow) != [true])
    let type = SQLType.record(of: columns)
    return try answer.rows.map { (row) throws(SQLError) in
      try interpreter.convert(
        isWhole ? Value(row[0], columns[0].type) : Value(row: row, type), to: result, isExact: true)
    }
  }

  /// Hands over the rows of an answer in parts, until the body returns false.
  func forEachPart(of answer: RoutineAnswer, _ body: (RoutineAnswer) throws(SQLError) -> Bool) throws(SQLError) {
    var part = answer
    while try body(part), let rest = part.rest {
      part = try ask(.nextRows(rest))
      part.columns = answer.columns
    }
  }

  func add(_ answer: RoutineAnswer) throws(SQLError) {
    try forEachPart(of: answer) { (part) throws(SQLError) in
      for value in try results(part) { try add(value) }
      return true
    }
  }

  func add(_ value: Value) throws(SQLError) {
    set.append(value.storedText)
    setBytes += 16 + (set[set.count - 1]?.utf8.count ?? 0)
    guard setBytes <= interpreter.limitBytes else {
      throw SQLError(
        .outOfMemory, "the rows of function \(routine.function.name) need more memory than work_mem",
        hint: "Raise work_mem, or return fewer rows.")
    }
  }

  // MARK: Errors

  var context: String {
    let function = routine.function
    if function.isMySQL { return "stored program \"\(function.name)\"" }
    guard function.isProcedural else { return "SQL function \"\(function.name)\"" }
    return
      "PL/pgSQL function \(function.id.rawValue == 0 ? function.name : function.signature.replacing(", ", with: ","))"
      + (step.map { " line \($0.line) at \($0.name)" } ?? "")
  }

  func inContext(_ error: SQLError) -> SQLError { exchange(&isInContext, with: true) ? error : error.within(context) }

  // MARK: Variables

  func forgetPlans() { for place in plans.indices { plans[place] = nil } }

  /// Gives a variable a value and its type.
  func set(_ slot: Int, _ value: Value) {
    if !variables[slot].type.isSame(as: value.type) { forgetPlans() }
    variables[slot] = value
  }

  func setFound(_ isFound: Bool) { variables[foundSlot].scalar = .boolean(isFound) }

  /// The place of the target's field, and its type; no type if it takes any.
  func place(of target: Program.Target) throws(SQLError) -> (field: Int?, type: SQLType?) {
    guard let name = target.field else { return (nil, isOpen[target.slot] ? nil : variables[target.slot].type) }
    let attributes = variables[target.slot].attributes
    if let field = attributes.firstIndex(where: { $0.name == name }) { return (field, attributes[field].type) }
    let record = "record \"\(routine.program.variables[target.slot].name)\""
    throw attributes.isEmpty
      ? SQLError(.objectNotInPrerequisiteState, "\(record) is not assigned yet")
      : SQLError(.undefinedColumn, "\(record) has no field \"\(name)\"").about(name)
  }

  func assign(_ given: Value, to target: Program.Target) throws(SQLError) {
    let (field, type) = try place(of: target)
    let value = type == nil && given.type.isRow ? given : try interpreter.convert(given, to: type ?? .record)
    guard let field else {
      guard !value.isNull || !routine.program.variables[target.slot].isNotNull else {
        throw SQLError(
          .nullValueNotAllowed,
          "null value cannot be assigned to variable \"\(routine.program.variables[target.slot].name)\" declared NOT NULL"
        )
      }
      return set(target.slot, value)
    }
    if variables[target.slot].fields == nil {
      variables[target.slot].fields = variables[target.slot].attributes.map { _ in .null }
    }
    variables[target.slot].fields?[field] = value.stored
  }

  func takesRow(_ targets: [Program.Target]) -> Bool {
    targets.count == 1 && targets[0].field == nil && variables[targets[0].slot].type.isRow
  }

  /// A row goes into one variable with fields, or into several others.
  func assign(row: Value, to targets: [Program.Target]) throws(SQLError) {
    if routine.refusesOtherFieldCounts, let first = targets.first, !isOpen[first.slot],
      row.attributes.count != (takesRow(targets) ? variables[first.slot].attributes.count : targets.count)
    {
      throw SQLError(.datatypeMismatch, "number of source and target fields in assignment does not match")
    }
    if takesRow(targets) { return try assign(row, to: targets[0]) }
    let parts = row.parts
    for (place, target) in targets.enumerated() { try assign(place < parts.count ? parts[place] : .null, to: target) }
  }

  // MARK: Expressions

  func scope(_ names: [Program.Name], _ values: [Value]) -> RoutineVariables {
    var scope = RoutineVariables(
      names, values.map(\.type), conflict: routine.program.conflict, tables: tables.mapValues(\.relation))
    scope.isBound = routine.function.isBound
    (scope.callCollation, scope.declaredCollations) = (collation, declaredCollations)
    scope.formerGeneration = interpreter.planner.image.formerGeneration(of: routine.function)
    if routine.program.mysql != nil {
      (scope.declaredTypes, scope.rowTable) = (routine.declaredTypes, mysql.table)
      scope.hasDatabaseCollation = routine.definition == nil || routine.definition?.databaseCollation != nil
      scope.collation =
        routine.definition == nil
        ? interpreter.planner.session.mysql.collation ?? MySQLCollation.standard.number
        : routine.definition?.collation?.number
    }
    if routine.program.isExtended { addResolvedTypes(to: &scope) }
    return scope
  }

  func plan(_ sql: Program.SQL, as target: SQLType?) throws(SQLError) -> ExpressionPlan {
    if let plan = plans[sql.number] { return plan }
    let settings = literalSettings(of: sql)
    var plan = routine.plans[sql.number].first {
      $0.literalSettings == settings && $0.collation == collation && $0.holds(for: variables, as: target, interpreter)
        && (!routine.program.isExtended || $0.hasDeclaredTypes(of: scope([], variables)))
    }
    if plan == nil {
      var scope = scope(sql.names, variables)
      scope.literalSettings = settings
      plan = try ExpressionPlan(sql.tree, scope, as: target, interpreter)
      routine.plans[sql.number] = [plan!] + routine.plans[sql.number].prefix(15)
    }
    if let literal = plan?.clockLiteral, routine.isProcedural {
      // Without a session, there is nobody to warn.
      _ = try? host.ask(.warnOfClock(literal, routine: routine.function.id))
    }
    plans[sql.number] = plan
    return plan!
  }

  /// The value of arithmetic on integers that has run before; nil if it takes more.
  func quickInteger(_ sql: Program.SQL) -> Int64? { plans[sql.number]?.direct.flatMap(integer) }

  func integer(_ direct: RoutineExpression.Direct) -> Int64? {
    switch direct {
    case .constant(let value): return value.integerValue
    case .variable(let slot, nil): return variables[slot].scalar.integerValue
    case .variable(let slot, let field): return variables[slot][field].integerValue
    case .integers(let left, let right, let operation):
      guard let left = integer(left), let right = integer(right) else { return nil }
      return operation(left, right)
    }
  }

  /// - Parameter declared: gets the value's type in MySQL's dialect.
  func value(
    _ sql: Program.SQL, as target: SQLType? = nil, isExact: Bool = false, declared: (MySQLType?) -> Void = { _ in }
  ) throws(SQLError) -> Value {
    try readSession(for: sql)
    let plan = try plan(sql, as: target)
    var value: Value
    // At the top level, a function needs a statement of its own to run in.
    if let expression = plan.expression, !mysql.isTopLevel || !expression.dependencies.runsRoutines {
      switch plan.direct {
      case .constant(let constant)?: value = Value(constant, expression.type)
      case .variable(let slot, nil)? where variables[slot].fields != nil && expression.type.isRow:
        value = variables[slot]
      case .variable(let slot, let field)?: value = Value(variables[slot][field], expression.type)
      default:
        value =
          if let number = quickInteger(sql) {
            Value(.integer(number), expression.type)
          } else if let access = expression.elementAccess, access.change == nil,
            let found = try evaluate(access, of: expression, plan)
          {
            Value(found, expression.type)
          } else {
            try interpreter.evaluate(expression, plan, variables)
          }
      }
      if let target, !target.isRow, target.category != .pseudo { value.type = target }
      declared(expression.declaredType)
    } else {
      let answer = try run(sql, keeping: 1, needsNames: true, purpose: .expression)
      guard let columns = answer.columns, columns.count == 1 else {
        throw SQLError(.syntaxError, "query returned \(answer.columns?.count ?? 0) columns")
      }
      guard answer.count <= 1 else { throw SQLError(.cardinalityViolation, "query returned more than one row") }
      value = Value(answer.rows.first?[0] ?? .null, columns[0].type)
      declared(answer.declaredTypes.first ?? nil)
    }
    guard let target else { return value }
    return try interpreter.convert(value, to: target, isExact: isExact)
  }

  func isTrue(_ sql: Program.SQL) throws(SQLError) -> Bool {
    if sql.sessionSlots.isEmpty, let number = quickInteger(sql) { return number == 1 }
    if mysql.isGuarded, handlesValueWarnings { return try isTrueWithoutWarning(sql) }
    return try value(sql, as: .bool).scalar == .boolean(true)
  }

  func text(_ sql: Program.SQL) throws(SQLError) -> String? {
    let value = try value(sql)
    return TypeOutput.text(value.stored, as: value.type, context: interpreter.conversion)
  }

  func integer(_ sql: Program.SQL, _ what: String) throws(SQLError) -> Int64 {
    guard let number = try value(sql, as: .int4).scalar.integerValue else {
      throw SQLError(.nullValueNotAllowed, "\(what) cannot be null")
    }
    return number
  }
}

extension SQLError {
  /// With one more line of context. Its position was one in a text that the client does not have.
  func within(_ line: String) -> SQLError {
    var error = self
    if context?.utf8.count ?? 0 < 8192 { error.context = context.map { $0 + "\n" + line } ?? line }
    error.position = nil
    return error
  }
}
