import Metadata
import MySQLParser
import MySQLValues
import SQLParser
import SQLPlanner
import SQLTree
import SQLTypes

/// A parsed routine, with the plans that its expressions have had.
final class Routine {
  let function: FunctionDefinition
  private(set) var program: Program
  let effects: RoutineEffects
  private let hasBackslash: Bool
  /// Whether `plpgsql.variable_conflict` applies, because the body does not choose for itself.
  private let inheritsConflict: Bool
  let changesSession: Bool
  let isProcedural: Bool
  /// What `plpgsql.extra_errors` asks for.
  private(set) var (refusesFurtherRows, refusesOtherFieldCounts) = (false, false)
  /// Whether it never asks how many rows a statement has met.
  let ignoresRowCounts: Bool
  /// By the number of the expression. There are several if its variables have had several types.
  var plans: [[ExpressionPlan]]
  /// Declared types by slot; valid in one generation of the interpreter.
  var types: [Int: SQLType] = [:]
  var generation = -1
  /// By the number of the expression.
  private var timeLiterals: [Bool?]
  /// The plans of DO end with it.
  var readingsOfBlock = FirstReadings()
  /// Of a stored program of MySQL's dialect: how values are made to fit each variable, and the result.
  let fits: [ColumnFit?]
  let declaredTypes: [MySQLType?]
  private(set) var resultFit: ColumnFit?
  let definition: MySQLProgram?
  /// The columns behind TYPE OF, by slot; valid like `types`.
  var anchors: [Int: [DeclaredColumn]] = [:]

  /// - Parameter given: replaces the function's body.
  init(_ function: FunctionDefinition, _ given: Program? = nil) throws(SQLError) {
    self.function = function
    let stored =
      function.isMySQL && (given == nil || !function.body.isEmpty) ? try MySQLParser.parse(stored: function.body) : nil
    let program = if let known = given ?? stored?.program { known } else { try function.program() }
    (self.program, definition) = (program, stored?.definition)
    isProcedural = function.isProcedural
    changesSession = function.isSecurityDefiner || !function.settings.isEmpty
    effects = program.effects
    ignoresRowCounts = !effects.readsDiagnostics && !effects.columns.contains("found")
    fits = program.variables.map { variable in
      guard case .type(let type)? = variable.declaration else { return nil }
      return MySQLType(encoded: type).map { program.fit($0.declared(in: stored?.definition), variable.name) }
    }
    declaredTypes = program.mysql == nil ? [] : fits.map { $0?.type }
    resultFit = stored?.definition.result.map { program.fit($0.declared(in: stored?.definition), function.name + "()") }
    plans = Array(repeating: [], count: program.sqlCount)
    timeLiterals = plans.map { _ in nil }
    hasBackslash = !function.isMySQL && function.traits["body"] == nil && function.body.contains("\\")
    inheritsConflict = !function.isMySQL && function.isProcedural && !program.choosesConflict
  }

  func mayHaveTimeLiterals(_ sql: Program.SQL) -> Bool {
    guard program.mysql == nil else { return false }
    if let known = timeLiterals[sql.number] { return known }
    let found = function.isProcedural && FirstReadings.mayApply(to: sql.text)
    timeLiterals[sql.number] = found
    return found
  }

  /// Takes the settings that affect how the body is read.
  func apply(_ settings: [ExactText: String]) throws(SQLError) {
    func setting(_ name: String) -> String? {
      (changesSession ? function.settings.first { $0.name == name }?.value : nil) ?? settings[name]
    }
    if hasBackslash { try SQLParser.checkStrings(in: function.body, setting: setting) }
    let checks = ExtraErrors(program.mysql == nil ? setting(ExtraErrors.setting) : nil)
    (refusesFurtherRows, refusesOtherFieldCounts) = (checks.has("too_many_rows"), checks.has("strict_multi_assignment"))
    guard inheritsConflict else { return }
    program.conflict = setting("plpgsql.variable_conflict").flatMap { Program.Conflict(rawValue: $0) } ?? .error
  }
}

/// The optional checks of PL/pgSQL (PostgreSQL 15 manual, 43.12.2).
package struct ExtraErrors {
  package static let setting = "plpgsql.extra_errors"
  private let list: String?

  package init(_ value: String?) { list = value?.lowercased() }

  package func has(_ check: String) -> Bool { list.map { $0 == "all" || $0.contains(check) } == true }
}

final class ExpressionPlan {
  /// nil: it is a query.
  let expression: RoutineExpression?
  let direct: RoutineExpression.Direct?
  let places: [(slot: Int, field: Int?)]
  let target: SQLType?
  let clockLiteral: ClockLiteral?
  let literalSettings: LiteralSettings?
  let collation: TextCollation?
  private let used: [(slot: Int, type: SQLType)]
  private let environment: [String]
  private let declared: ([MySQLType?], [Int: [MySQLType?]])
  private var generation: Int

  init(_ tree: Statement, _ variables: RoutineVariables, as target: SQLType?, _ interpreter: Interpreter)
    throws(SQLError)
  {
    let (planner, places) = (interpreter.planner(variables), variables.places)
    // What is no expression may still be a query; if not, that fails with the same error.
    var planned =
      tree.onlyExpression == nil ? try planner.expression(tree, as: target) : try? planner.expression(tree, as: target)
    for schema in planned?.dependencies.namedSchemas.sorted() ?? [] {
      try planner.names.checkUsage(of: planner.image.schemas[schema])
    }
    if let refusal = planned?.dependencies.refusal { throw refusal }
    // Only a query can hide the writes of its VOLATILE functions from its STABLE ones.
    if case .select = tree, tree.mysqlMode == nil, let needs = planned?.dependencies, needs.runsStableRoutines,
      (try? interpreter.mayWrite(needs.volatileRoutines) && interpreter.stableRoutinesMayRead(needs)) == true
    {
      planned = nil
    }
    (expression, direct, self.places, self.target) = (planned, planned?.direct, places, target)
    clockLiteral = planned?.dependencies.clockLiteral
    used = Set(planned?.dependencies.variables.map { places[$0].slot } ?? []).map { ($0, variables.types[$0]) }
    declared = (variables.declaredTypes, variables.fieldTypes)
    (environment, generation) = (interpreter.environment, interpreter.generation)
    (literalSettings, collation) = (variables.literalSettings, variables.callCollation)
  }

  /// The parameters of the expression; null except for these places.
  func values(of needed: Set<Int>, _ variables: [Value]) -> [StoredValue] {
    var values = [StoredValue](repeating: .null, count: places.count)
    for place in needed { values[place] = variables[places[place].slot][places[place].field] }
    return values
  }

  /// ALTER TABLE can change the type behind TYPE OF.
  func hasDeclaredTypes(of variables: RoutineVariables) -> Bool {
    declared == (variables.declaredTypes, variables.fieldTypes)
  }

  func holds(for values: [Value], as target: SQLType?, _ interpreter: Interpreter) -> Bool {
    guard target?.isSame(as: self.target ?? .void) ?? (self.target == nil),
      used.allSatisfy({
        values[$0.slot].type.isSame(as: $0.type) && values[$0.slot].type.collation == $0.type.collation
          && values[$0.slot].type.collation?.width == $0.type.collation?.width
      })
    else { return false }
    guard generation != interpreter.generation else { return true }
    if let settings = expression?.dependencies.mysqlSettings, settings != interpreter.planner.session.mysql {
      return false
    }
    guard environment == interpreter.environment, expression?.dependencies.hold(in: interpreter.planner.image) != false
    else { return false }
    generation = interpreter.generation
    return true
  }
}

extension FunctionDefinition {
  static let triggerVariables = [
    "new", "old", "tg_name", "tg_when", "tg_level", "tg_op", "tg_relid", "tg_relname", "tg_table_name",
    "tg_table_schema", "tg_nargs", "tg_argv",
  ]

  /// The routine that DO runs.
  package static func block(_ body: String) -> FunctionDefinition {
    let none = ObjectID(rawValue: 0)
    var function = FunctionDefinition(
      id: none, schemaID: none, name: "inline_code_block", ownerID: none, arguments: [], result: .void, body: body)
    function.traits = ["language": "plpgsql", "kind": "procedure"]
    return function
  }

  package func program() throws(SQLError) -> Program {
    if isMySQL { return try MySQLParser.parse(stored: body).program }
    let named = (isProcedural ? arguments : inputs).enumerated().map { ["$\($0 + 1)", $1.name] }
    var head = ProgramParser.Head(
      name: name, variables: result == .trigger ? Self.triggerVariables.map { [$0] } : named + [["$0"]])
    (head.returnsSet, head.returnsValue) = (returnsSet, outputs.isEmpty && result ?? .void != .void)
    return try ProgramParser.parse(body, isProcedural: isProcedural, head)
  }
}

extension Program {
  package var effects: RoutineEffects { RoutineEffects(self) { try? SQLParser.parse($0).map(\.statement) } }

  func fit(_ type: MySQLType, _ name: String, isVariable: Bool = true) -> ColumnFit {
    var fit = ColumnFit(
      type, column: name, isStrict: mysql?.contains(.strict) == true,
      refusesZeroDates: mysql?.contains(.noZeroDate) == true)
    fit.setDateRules(mysql ?? [], level: FeatureLevel.newest)
    if isVariable { fit.dateRules.insert(.firstInstant) }
    return fit
  }
}

extension MySQLType {
  /// As the type of a variable or a result, it accepts only its character set. In programs from before level 29, it accepts all of Unicode.
  ///
  /// - Parameter program: nil for a block that is not stored.
  func declared(in program: MySQLProgram?) -> MySQLType {
    var type = self
    if program == nil || program?.databaseCollation != nil { type.enforceCharacterSet() }
    return type
  }
}
