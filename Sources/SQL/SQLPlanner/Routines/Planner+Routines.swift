import Metadata
import MySQLValues
import SQLTree
import SQLTypes

/// An expression of a routine that reads no table.
package struct RoutineExpression: Sendable {
  /// What needs no SQLite: variables, constants, and sums, products and comparisons of integers.
  package indirect enum Direct: Sendable {
    case constant(StoredValue)
    case variable(Int, field: Int?)
    /// The operation gives nil if the result does not fit.
    case integers(Direct, Direct, @Sendable (Int64, Int64) -> Int64?)
  }

  package var type: SQLType
  package var direct: Direct?
  package var local: LocalExpression
  package var elementAccess: ElementAccess?
  package var dependencies: PlanDependencies
  package var isVolatile: Bool
  /// In MySQL's dialect: see `TypeResolver.assignedType`.
  package var declaredType: MySQLType?
}

extension Planner {
  /// Plans the SELECT of an expression, or the UPDATE that stands for an assignment to a part; nil if it needs a query.
  ///
  /// - Parameter target: the type that it is converted to, by way of its text if there is no cast.
  package func expression(_ tree: Statement, as target: SQLType?) throws(SQLError) -> RoutineExpression? {
    let (analyzer, scope) = (Analyzer(planner: markingDomains, text: nil), Scope(parent: nil))
    (analyzer.mysql, analyzer.purpose) = (tree.mysqlMode, purpose)
    analyzer.checks.isProgramExpression = true
    if case .select(let select) = tree { ExpressionConditions(analyzer: analyzer).begin(select) }
    var value: TypedExpression
    if case .update(let update) = tree, let whole = try analyzer.expressions.variable([Program.assignedName]),
      let item = update.assignments.first
    {
      value = try analyzer.expressions.assignment(
        of: analyzer.expressions.analyze(item.value, scope), to: item.targets[0].indirection[...], of: whole,
        whole.type,
        column: "", scope, at: -1)
      guard !value.hasSubquery else {
        throw analyzer.unsupported(
          "a subquery in the subscript of an assignment", hint: "Assign it to a variable first.")
      }
    } else {
      guard let expression = tree.onlyExpression else { return nil }
      value = try analyzer.expressions.analyze(expression, scope)
      // In `f() + @n`, the function may assign the variable.
      let changed = analyzer.variableUses.changed(by: analyzer.dependencies.called, in: callGraph)
      if !changed.isEmpty {
        (analyzer.changing.variables, analyzer.variableUses.types) = (changed, [:])
        value = try analyzer.expressions.analyze(expression, scope)
      }
    }
    guard !value.hasSubquery, analyzer.level == Analyzer.QueryLevel() else { return nil }
    let declaredType = analyzer.mysql == nil ? nil : analyzer.typing.assignedType(of: value)
    if analyzer.mysql != nil { value = SkippedOperands(analyzer: analyzer).guarded(analyzer.typing.unrounded(value)) }
    if let target, value.type.composite == nil || target.composite == nil, target.category != .pseudo,
      !analyzer.domains.has(value, target)
    {
      let hasCast = analyzer.typing.canCoerce(value.type, target, .assignment)
      value = try analyzer.typing.coerce(
        hasCast ? value : analyzer.typing.cast(analyzer.typing.cast(value, to: .text, at: -1), to: target.base, at: -1),
        to: target,
        .assignment)
    }
    value = try analyzer.typing.resolveUnknown(value)
    let writer = SQLWriter(rangeTable: analyzer.rangeTable, place: .compute, tables: [:])
    let places = session.variables?.places ?? []
    return RoutineExpression(
      type: value.type, direct: direct(value, places), local: try writer.localExpression(value, isStable: false),
      elementAccess: analyzer.mysql == nil ? ElementAccess(value, places, self, writer) : nil,
      dependencies: analyzer.dependencies, isVolatile: value.isVolatile, declaredType: declaredType)
  }

  private static let operations: [String: @Sendable (Int64, Int64) -> (partialValue: Int64, overflow: Bool)] = [
    "+": { $0.addingReportingOverflow($1) }, "-": { $0.subtractingReportingOverflow($1) },
    "*": { $0.multipliedReportingOverflow(by: $1) },
    "=": { ($0 == $1 ? 1 : 0, false) }, "<>": { ($0 != $1 ? 1 : 0, false) }, "<": { ($0 < $1 ? 1 : 0, false) },
    "<=": { ($0 <= $1 ? 1 : 0, false) },
    ">": { ($0 > $1 ? 1 : 0, false) }, ">=": { ($0 >= $1 ? 1 : 0, false) },
  ]

  func direct(_ value: TypedExpression, _ places: [(slot: Int, field: Int?)]) -> RoutineExpression.Direct? {
    switch value.unwrapped {
    case .constant(let constant, _): return .constant(constant)
    case .parameter(let number, _): return .variable(places[number - 1].slot, field: places[number - 1].field)
    case .call(let call)
    where call.signature.kind == .infixOperator && call.argumentTypes.allSatisfy({ $0 == .int4 || $0 == .int8 }):
      guard let operation = Self.operations[call.signature.name], let left = direct(call.arguments[0], places),
        let right = direct(call.arguments[1], places)
      else { return nil }
      return .integers(left, right) { [isNarrow = call.type == .int4] in
        let (result, overflow) = operation($0, $1)
        return overflow || isNarrow && Int32(exactly: result) == nil ? nil : result
      }
    // SQLite handles NULL, and words the error of a value that fails a test.
    case .call(let call) where call.checksDomain && (call.type == .int4 || call.type == .int8):
      let tests = stride(from: 3, to: call.arguments.count, by: 2).flatMap { call.arguments[$0].conjuncts }
      return ([.constant(.boolean(true), .bool)] + tests).reduce(direct(call.arguments[0], places)) { checked, test in
        guard let checked, let test = direct(test, places) else { return nil }
        return .integers(checked, test) { $1 == 1 ? $0 : nil }
      }
    default: return nil
    }
  }

  /// The arguments of CALL that take the procedure's results.
  package func outputs(of call: FunctionCall) throws(SQLError) -> [Expression?] {
    guard
      let routine = try Analyzer(planner: self, text: nil).expressions.routine(
        call, Scope(parent: nil), isProcedure: true)
    else { return [] }
    return zip(routine.function.arguments, routine.places).filter(\.0.isOutput).map { $1.map { call.arguments[$0] } }
  }

  /// Throws 42P13 unless a function in SQL can return these columns.
  package func checkResult(_ columns: [SQLType], of function: FunctionDefinition) throws(SQLError) {
    let analyzer = Analyzer(planner: self, text: nil)
    let result = try analyzer.expressions.result(of: function) { $0 }
    func fits(_ types: [SQLType]?) -> Bool {
      types?.elementsEqual(columns) { $1 == .text || analyzer.typing.canCoerce($1, $0, .assignment) } ?? false
    }
    guard result.category != .pseudo, !fits([result]), !fits(result.composite?.attributes.map(\.type)) else { return }
    throw SQLError(
      .invalidFunctionDefinition, "return type mismatch in function declared to return \(result.displayName)",
      detail: "Its last statement returns (\(columns.map(\.displayName).joined(separator: ", "))).")
  }
}

extension Analyzer {
  /// CALL as a query. Its columns are the procedure's results, or one of type void.
  func query(of call: FunctionCall) throws(SQLError) -> Query {
    let scope = Scope(parent: nil)
    clause = .values
    guard let routine = try expressions.routine(call, scope, isProcedure: true) else {
      throw failure(
        .undefinedFunction,
        "procedure \(typing.signatureText(call, try expressions.all(call.arguments, scope).map(\.type))) does not exist",
        at: call.location
      )
    }
    let id = rangeTable.add(
      .init(
        name: "call", columns: [.init(name: "call", type: routine.result)],
        source: .setFunction(expressions.rows(of: routine))))
    let fields = typing.columns(of: writes.column(0, of: id)) ?? scopeColumns(id)
    return Query(Select(targets: fields.map(\.expression), from: [.relation(id)]), names: fields.map(\.name))
  }
}
