import Metadata
import SQLParser
import SQLPlanner
import SQLTree
import SQLTypes

/// Runs functions, procedures and triggers in SQL and PL/pgSQL. It does no I/O itself, and serves one statement at a time.
package final class Interpreter {
  /// Of calls and blocks together.
  static let maximumDepth = 2000
  private static let maximumKept = 256
  package static let tooDeep = SQLError(
    .statementTooComplex, "stack depth limit exceeded",
    hint: "Look for a function or trigger that calls itself without end.")

  unowned let host: any RoutineHost
  private(set) var planner: Planner
  private(set) var conversion = ConversionContext.standard
  /// For the rows that a function returns.
  private(set) var limitBytes = 0
  /// What plans depend on besides the catalog.
  private(set) var environment: [String] = []
  private(set) var generation = 0
  /// What LAST_INSERT_ID() gives until the function or trigger ends that has inserted the row.
  var nestedInsertID: Int64?
  var calls: [Call] = []
  /// Whether no routine is running.
  package var isIdle: Bool { calls.isEmpty }
  var callCount = 0
  var depth = 0
  private var routines: [ObjectID: Routine] = [:]
  private var casts: [[SQLType]: ExpressionPlan] = [:]
  private var allowed: Set<ObjectID> = []

  package init(host: any RoutineHost, _ planner: Planner) { (self.host, self.planner) = (host, planner) }

  /// Sets the catalog and the session for what follows.
  package func enter(_ planner: Planner, _ conversion: ConversionContext, limitBytes: Int) {
    let session = planner.session
    (self.planner, self.conversion, self.limitBytes, allowed) = (planner, conversion, limitBytes, [])
    environment =
      [
        session.user, session.database, session.timeZone, session.settings["datestyle"] ?? "",
        String(conversion.modes.rawValue),
      ] + session.searchPath
    generation += 1
    for call in calls { call.forgetPlans() }
  }

  /// SQLite's `pg_routine`.
  ///
  /// - Parameter types: a record of the result and the arguments. A field's name is empty, or the oid of its domain.
  /// - Parameter caller: the definer of a MySQL view, who needs EXECUTE and is the function's invoker; nil: the current role.
  package func call(
    _ id: ObjectID, by caller: ObjectID?, asSet: Bool, types: SQLType, collation: TextCollation?,
    _ arguments: ArraySlice<StoredValue>
  ) throws(SQLError)
    -> StoredValue
  {
    let routine = try routine(id)
    var types: [SQLType] =
      types.composite?.attributes.map { field in
        UInt32(field.name).map { planner.image.described(SQLType(oid: $0)) } ?? field.type
      } ?? [.void]
    // The result, the state and the items come first.
    if types.count > 3, routine.function.collectsRecords { types[2] = types[2].withFieldDomains(types[3...]) }
    let function = routine.function
    guard function.result != .trigger else {
      throw SQLError(.featureNotSupported, "trigger functions can only be called as triggers")
    }
    let caller = caller.flatMap { planner.image.roles[$0]?.name == planner.session.user ? nil : $0 }
    if let caller { try checkExecute(function, as: caller) } else { try checkExecute(function) }
    let enters = caller != nil && !function.isSecurityDefiner && dependsOnRole(routine)
    if enters, let caller {
      var defined = function
      (defined.ownerID, defined.traits["security"]) = (caller, "definer")
      _ = try host.ask(.enter(defined))
    }
    defer { if enters { _ = try? host.ask(.leave) } }
    if function.isStrict, arguments.contains(.null) {
      return asSet ? .text(function.returnsSet ? "{}" : "{NULL}") : .null
    }
    if routine.program.isExtended, let value = try callExtended(routine, types, arguments) { return value }
    var inputs = zip(arguments, types.dropFirst()).map { Value($0, $1) }[...]
    var outputs =
      (function.outputs.count > (function.isProcedure ? 0 : 1)
      ? types[0].composite?.attributes.map(\.type) ?? [] : [types[0]])[...]
    let values = function.arguments.compactMap { argument -> Value? in
      let type = argument.isOutput ? outputs.popFirst() : nil
      // A call passes the base type of a domain, but operators and assignments in the body heed the domain.
      if argument.isInput, argument.type.oid >= SQLType.firstUserOID,
        case let declared = planner.image.resolved(argument.type),
        declared != declared.withoutDomain
      {
        return inputs.popFirst().map { Value($0.stored, declared) }
      }
      return argument.isInput ? inputs.popFirst() : function.isProcedural ? Value(.null, type ?? .text) : nil
    }
    let call = Call(routine, values + (function.isMySQL ? [] : [Value(.null, types[0])]), result: types[0], self)
    // CREATE FUNCTION has fixed the collations in a body with RETURN or BEGIN ATOMIC.
    if function.traits["body"] == nil { call.collation = collation }
    let value = try call.run()
    return asSet ? .text(ArrayText.text(function.returnsSet ? call.set : [value.storedText])) : value.stored
  }

  func checkExecute(_ function: FunctionDefinition) throws(SQLError) {
    guard !allowed.contains(function.id) else { return }
    let role = planner.image.role(named: planner.session.user)?.id ?? ObjectID(rawValue: 0)
    try checkExecute(function, as: role)
    allowed.insert(function.id)
  }

  func checkExecute(_ function: FunctionDefinition, as role: ObjectID) throws(SQLError) {
    guard planner.image.privileges(of: role, on: function.id).contains(.execute) else {
      throw SQLError(
        .insufficientPrivilege,
        "permission denied for \(function.isProcedure ? "procedure" : "function") \(function.name)"
      ).caused(by: .routinePrivilege)
    }
  }

  /// A statement of MySQL's client that is a program, such as CALL. Its own statements run as the client's would.
  package func run(mode: MySQLMode, _ parse: @escaping (MySQLMode) throws(SQLError) -> Program) throws(SQLError) {
    var function = FunctionDefinition.block("")
    function.traits["language"] = "mysql"
    let call = Call(try Routine(function, parse(mode)), [], result: .void, self)
    (call.mysql.isTopLevel, call.mysql.parse) = (true, parse)
    _ = try call.run()
  }

  /// The same for an event.
  package func run(event: FunctionDefinition) throws(SQLError) {
    let call = Call(try Routine(event), [], result: .void, self)
    (call.mysql.isTopLevel, call.mysql.role) = (true, event.ownerID)
    _ = try call.run()
  }

  /// DO.
  package func run(block text: String) throws(SQLError) {
    let routine = try Routine(.block(text))
    try routine.apply(planner.session.settings)
    _ = try Call(routine, [.null], result: .void, self).run()
  }

  func routine(_ id: ObjectID) throws(SQLError) -> Routine {
    try routine(id) { planner.image.functions[id]?.runnable }
  }

  func routine(_ id: ObjectID, _ definition: () -> FunctionDefinition?) throws(SQLError) -> Routine {
    if let known = routines[id], known.generation == generation { return known }
    guard let function = definition() else {
      throw SQLError(.undefinedFunction, "function with OID \(id) does not exist")
    }
    if routines.count > Self.maximumKept { routines = [:] }
    let routine = if let known = routines[id], known.function == function { known } else { try Routine(function) }
    try routine.apply(planner.session.settings)
    (routine.generation, routine.types, routine.anchors, routines[id]) = (generation, [:], [:], routine)
    return routine
  }

  func planner(_ variables: RoutineVariables) -> Planner {
    var planner = planner
    planner.session.variables = variables
    return planner
  }

  // MARK: Values

  func evaluate(_ expression: RoutineExpression, _ plan: ExpressionPlan, _ variables: [Value]) throws(SQLError) -> Value
  {
    let values = plan.values(of: expression.dependencies.variables, variables)
    return Value(try evaluate(expression.local, of: expression, values), expression.type)
  }

  func evaluate(_ local: LocalExpression, of expression: RoutineExpression, _ values: [StoredValue]) throws(SQLError)
    -> StoredValue
  {
    if expression.isVolatile || expression.dependencies.runsRoutines { try calls.last?.prepareForEffects() }
    return try evaluate(PlanParameter.expression(local).bound(values))
  }

  private func evaluate(_ parameter: PlanParameter) throws(SQLError) -> StoredValue {
    switch parameter {
    case .constant(let value): value
    case .expression(let local): try host.evaluate(local.sql, local.parameters.map(evaluate))
    case .nextValue(let id): try host.evaluate("pg_nextval(?1)", [.integer(Int64(id.rawValue))])
    case .parameter, .mysqlCall:
      throw SQLError(.internalError, "an expression of a routine is not bound")
    }
  }

  /// As in an assignment. Rows are converted field by field.
  ///
  /// - Parameter isExact: whether rows must have the same number of fields.
  func convert(_ value: Value, to type: SQLType, isExact: Bool = false) throws(SQLError) -> Value {
    if value.type.isSame(as: type) { return value }
    if value.isNull, type == type.withoutDomain { return Value(.null, type) }
    if value.type.withoutDomain.isSame(as: type) { return Value(value.stored, type) }
    if value.type.isOpenRecord, let text = value.scalar.textValue, type.isRow {
      return Value(try TypeInput.parse(text, as: type, context: Value.storing), type)
    }
    if type.category == .pseudo, type.composite == nil {
      guard value.type.isRow || !type.isRow else {
        throw SQLError(.datatypeMismatch, "cannot assign non-composite value to a record variable")
      }
      return value
    }
    if value.fields != nil, !value.type.isSame(as: type.withoutDomain),
      let wanted = type.withoutDomain.composite?.attributes
    {
      let parts = value.parts
      guard !isExact || parts.count == wanted.count else {
        throw SQLError(
          .datatypeMismatch, "returned record type does not match expected record type",
          detail: "It has \(parts.count) columns instead of \(wanted.count).")
      }
      let row = try wanted.enumerated().map { (place, field) throws(SQLError) in
        try convert(place < parts.count ? parts[place] : .null, to: field.type).stored
      }
      return try convert(Value(row: row, type.withoutDomain), to: type)
    }
    if casts[[value.type, type]]?.holds(for: [value], as: type, self) != true {
      if casts.count > Self.maximumKept { casts = [:] }
      let variables = RoutineVariables([.init("v", slot: 0)], [value.type])
      casts[[value.type, type]] = try ExpressionPlan(
        SQLParser.parse("SELECT v")[0].statement, variables, as: type, self)
    }
    guard let plan = casts[[value.type, type]], let cast = plan.expression else {
      throw SQLError(.datatypeMismatch, "cannot cast type \(value.type.displayName) to \(type.displayName)")
    }
    return Value(try evaluate(cast, plan, [value]).stored, type)
  }
}
