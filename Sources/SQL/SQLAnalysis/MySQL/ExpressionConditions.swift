import Metadata
import MySQLValues
import SQLTree
import SQLTypes

/// The errors and warnings of a division by zero or a non-numeric string. The analysis wraps such operands in checks, and
/// `CheckedRows` and `SkippedOperands` then limit the checks to the rows and operands that MySQL computes.
///
/// Where MySQL's plan decides that, a strict statement gets notes instead. A note warns the client, and runs on any node.
package struct ExpressionConditions: AnalyzerPart {
  /// The parts of a query that strict mode checks.
  package enum Reach {
    case outsideQueries, nothing, functionArguments
    /// MySQL may leave rows unread, so a check could fail a statement that it accepts.
    case onlyNotes
    /// Also the values that SELECT … INTO assigns.
    case returned
    case everything
  }

  package struct State {
    var reach = Reach.outsideQueries
    /// For the next query, which otherwise inherits `reach`.
    package var nextReach: Reach?
    /// The statement's mode, which also applies in its views.
    var mode: MySQLMode = []
    /// The mode of a strict write or assignment; nil if the statement gets no notes.
    var notedMode: MySQLMode?
    /// Set for an expression that the interpreter computes without a query.
    package var isProgramExpression = false
    var hasChecks = false
    /// Whether one of them can fail, or warns the handlers of a program.
    var hasExactChecks = false
    /// The number of values that `SkippedOperands` keeps.
    var keptCount = 0
    /// For each query of WITH, by its id.
    var uses: [Int: [SkippedRows.Use]] = [:]
  }

  /// The name of a check that must wait for ORDER BY and LIMIT: see `LateTargets`.
  static let lateCheck = "late check"
  fileprivate static let check = "value check"
  fileprivate static let eagerCheck = "eager check"
  fileprivate static let names = [check, eagerCheck, lateCheck]
  fileprivate static let onlyWarning = "_only_warning"

  package let analyzer: Analyzer

  package init(analyzer: Analyzer) { self.analyzer = analyzer }

  /// Whether a division by zero or a non-numeric string is an error here.
  private var isStrict: Bool {
    guard analyzer.checks.mode.contains(.strict), isInQuery else { return false }
    // The keys of groups must equal their copies in the other clauses.
    return analyzer.checks.reach == .everything
      || analyzer.checks.reach == .returned && [.select, .groupBy, .having, .orderBy].contains(analyzer.clause)
  }

  /// Whether it is an error or a warning.
  var isChecked: Bool {
    isStrict || analyzer.checks.isProgramExpression || analyzer.checks.mode.contains(.warns) && isInQuery
  }

  /// Whether it gets at least a note.
  var isNoted: Bool {
    guard analyzer.checks.notedMode != nil, analyzer.context.expressionLevel == nil else { return false }
    return analyzer.checks.reach == .onlyNotes || analyzer.checks.reach == .functionArguments && isInQuery
  }

  private var isInQuery: Bool {
    switch analyzer.clause {
    case .select, .joinOn, .whereClause, .groupBy, .having, .orderBy, .aggregateArgument, .windowArgument,
      .windowDefinition:
      ![.nothing, .onlyNotes, .outsideQueries].contains(analyzer.checks.reach)
        && analyzer.context.expressionLevel == nil
    default: false
    }
  }

  /// Whether this is VALUES or SET of a write that a division by zero fails.
  var isStoring: Bool {
    analyzer.mysql?.isSuperset(of: [.strict, .errorForDivisionByZero]) == true
      && (analyzer.clause == .values || analyzer.clause == .updateSource)
  }

  package func beginStatement() {
    guard analyzer.mysql?.contains(.strictComparisons) == true,
      planner.image.featureLevel >= FeatureLevel.mysqlFunctions
    else { return }
    analyzer.checks.notedMode = analyzer.mysql
  }

  /// Comes before the analysis of each query.
  package func begin(_ statement: SelectStatement) {
    let (outer, given) = (exchange(&analyzer.checks.reach, with: .nothing), analyzer.checks.nextReach.take())
    guard let mode = analyzer.mysql else { return }
    var reach = given ?? (outer == .outsideQueries ? .functionArguments : outer)
    if outer == .outsideQueries { analyzer.checks.mode = mode.contains(.assigns) ? mode : mode.subtracting(.warns) }
    if mode.isSuperset(of: [.assigns, .strictComparisons]) {
      analyzer.mysql?.remove(.strictComparisons)
      reach = .returned
    }
    switch statement.body {
    case .select(let core): if core.from.isEmpty, core.condition == nil { analyzer.mysql = mode }
    case _ where statement.limit != nil && statement.orderBy.isEmpty: if reach != .nothing { reach = .onlyNotes }
    // MariaDB fills the temporary table of a statement's own UNION before strict mode applies.
    default: if reach == .returned || outer == .outsideQueries && !isStoring { reach = .functionArguments }
    }
    if case .constant(.integer(0), _)? = statement.limit { reach = .nothing }
    analyzer.checks.reach = reach
  }

  /// IN, ANY, ALL and EXISTS get only notes: MySQL can stop at the first match, or turn them into joins.
  func subquery(_ subquery: Subquery, _ scope: Scope) throws(SQLError) -> TypedExpression {
    // It can be the left operand of IN, whose own query comes next.
    let pending = analyzer.checks.nextReach
    defer { analyzer.checks.nextReach = pending }
    analyzer.checks.nextReach =
      switch analyzer.checks.reach {
      case .nothing: .nothing
      case _ where subquery.kind != .scalar: .onlyNotes
      case .outsideQueries: isStoring ? .everything : .onlyNotes
      case .returned: analyzer.clause == .select ? .everything : .functionArguments
      case let reach: reach
      }
    let value = try analyzer.subquery(subquery, scope)
    guard analyzer.checks.hasChecks, !scope.items.isEmpty else { return value }
    return SkippedRows(analyzer: analyzer).deferred(value)
  }

  /// Analyzes a WHERE or ON. Outside of queries, only a strict UPDATE checks them.
  package func condition(_ analyze: () throws(SQLError) -> TypedExpression) throws(SQLError) -> TypedExpression {
    guard let mode = analyzer.mysql, mode.contains(.strictComparisons), analyzer.checks.reach == .outsideQueries
    else { return try analyze() }
    (analyzer.checks.reach, analyzer.checks.mode) = (.everything, mode.subtracting(.warns))
    defer { analyzer.checks.reach = .outsideQueries }
    return try analyze()
  }

  func joinCondition(_ written: Expression, _ scope: Scope) throws(SQLError) -> TypedExpression {
    try condition { () throws(SQLError) in try expressions.analyze(written, scope) }
  }

  /// The WHERE of a view that is written.
  func viewCondition(_ written: Expression, _ scope: Scope) throws(SQLError) -> TypedExpression {
    guard analyzer.checks.notedMode != nil else { return try expressions.analyze(written, scope) }
    let outer = exchange(&analyzer.checks.reach, with: .onlyNotes)
    defer { analyzer.checks.reach = outer }
    return SkippedRows(analyzer: analyzer).unchecked(condition: try expressions.analyze(written, scope))
  }

  /// A value of VALUES or SET.
  func stored(_ value: TypedExpression) -> TypedExpression {
    analyzer.checks.hasChecks && isStoring && value.hasCheck
      ? SkippedOperands(analyzer: analyzer).guarded(value) : value
  }

  /// The arguments of a stored function are assigned to its parameters.
  func arguments(_ given: [Expression], _ scope: Scope) throws(SQLError) -> [TypedExpression] {
    let outer = analyzer.checks.reach
    defer { analyzer.checks.reach = outer }
    if outer == .functionArguments || outer == .returned { analyzer.checks.reach = .everything }
    return try expressions.all(given, scope)
  }

  func lax<Result>(_ body: () throws(SQLError) -> Result) throws(SQLError) -> Result {
    let outer = exchange(&analyzer.checks.reach, with: .nothing)
    defer { analyzer.checks.reach = outer }
    return try analyzer.inDialect(analyzer.mysql?.subtracting(.strictComparisons), body)
  }

  /// A division by zero fails a strict write or assignment, and warns elsewhere in a stored program.
  ///
  /// - Parameter isEager: MySQL computes the divisor even if the dividend is NULL, as it does for all but decimals.
  func divisor(_ value: TypedExpression, isEager: Bool) -> TypedExpression {
    let mode = isChecked ? analyzer.checks.mode : isNoted ? analyzer.checks.notedMode : nil
    guard isStoring || mode?.contains(.errorForDivisionByZero) == true, typing.hasExactFunctions,
      value.literal.map({ MySQLValue($0, value.type).double() == 0 }) != false
    else { return value }
    return call("_divisor", [value], value.type, named: isEager && value.hasCheck ? Self.eagerCheck : Self.check)
  }

  func div(_ operands: [TypedExpression]) throws(SQLError) -> TypedExpression {
    guard isChecked || isStoring || isNoted else { return try typing.mysqlFunction("_div", operands) }
    let right = try typing.converted(typing.unrounded(operands[1]), to: .numeric)
    return try typing.mysqlFunction("_div", [operands[0], divisor(right, isEager: operands.allSatisfy(\.isInteger))])
  }

  /// In a program, a number can end in any white space, and an empty TEXT variable is the double 0.
  func tolerated(_ value: TypedExpression, as target: SQLType) -> TypedExpression {
    let isInWrite =
      analyzer.mysql?.contains(.strictComparisons) == true && [.whereClause, .joinOn].contains(analyzer.clause)
    guard isChecked && isInQuery && !isInWrite || analyzer.mysql?.contains(.assigns) == true, value.literal == nil
    else { return value }
    var sql = "rtrim($1, char(9, 10, 11, 12, 13, 32))"
    if case .parameter = value, value.type.oid == SQLType.text.oid, target == .float8 || target == .bool {
      sql = "(CASE length($1) WHEN 0 THEN '0' ELSE \(sql) END)"
    }
    return typing.call("tolerated", [value], .text, .inline(sql))
  }

  /// Fails or warns unless the whole text is a number of this kind.
  func numericText(_ value: TypedExpression, kind: String) throws(SQLError) -> TypedExpression {
    if let text = value.literal, (try? MySQLFunction.call("_numeric_text", [text, .text(kind)], .standard)) != nil {
      return value
    }
    return call("_numeric_text", [try typing.resolveUnknown(value), .text(kind)], .text)
  }

  /// Warns of a decimal constant that no integer can hold.
  func noteCast(of value: TypedExpression, to type: MySQLType) {
    guard type.name == .bigint, value.kind == .decimal, let text = value.literal?.textValue,
      case let whole = text.prefix(while: { $0 != "." }), Int64(whole) == nil, UInt64(whole) == nil
    else { return }
    let target = type.isUnsigned ? "UNSIGNED INT" : "INT"
    analyzer.warnings.append(
      SQLError(mysql: 1916, "Got overflow when converting '\(text)' to \(target). Value truncated"))
  }

  private func call(_ check: String, _ arguments: [TypedExpression], _ type: SQLType, named name: String = Self.check)
    -> TypedExpression
  {
    analyzer.checks.hasChecks = true
    guard isChecked || isStoring && check == "_divisor" else {
      return typing.call(name, [.text(check)] + arguments, type, .mysqlNote)
    }
    analyzer.checks.hasExactChecks = true
    let names = isStrict || isStoring ? [check] : [Self.onlyWarning, check]
    return typing.call(name, names.map { .text($0) } + arguments, type, isStoring ? .mysqlBrief : .mysqlCall)
  }
}

extension TypedExpression {
  private var check: Call? {
    guard case .call(let call) = self else { return nil }
    return ExpressionConditions.names.contains(call.signature.name) ? call : nil
  }

  /// Whether it has a check of `ExpressionConditions`.
  package var hasCheck: Bool { contains { $0.check != nil } }

  private var isWarning: Bool { check?.arguments[0] == .text(ExpressionConditions.onlyWarning) }

  private var isNote: Bool { check?.signature.implementation == .mysqlNote }

  /// Turns its checks into notes. Those are ordinary calls, which the planner may move.
  var withNotes: TypedExpression { withOwnNotes.mapQueries { $0.mapAllExpressions(\.withNotes) } }

  private var withOwnNotes: TypedExpression {
    let value = mapChildren(\.withOwnNotes)
    return value.check.map { .note(Array($0.arguments.dropFirst(isWarning ? 1 : 0)), $0.type) } ?? value
  }

  /// - Parameter call: the name and arguments of a `MySQLFunction` that may fail. The result is its first argument.
  static func note(_ call: [TypedExpression], _ type: SQLType) -> TypedExpression {
    let signature = FunctionSignature(
      kind: .function, name: "note", argumentTypes: call.map(\.type), resultType: type, isStrict: false,
      implementation: .mysqlNote)
    return .call(.init(signature: signature, arguments: call, type: type))
  }

  var withOnlyWarnings: TypedExpression {
    withOwnWarnings.mapQueries { $0.mapAllExpressions(\.withOnlyWarnings.withLocalWarnings) }
  }

  private var withOwnWarnings: TypedExpression {
    let value = mapChildren(\.withOwnWarnings)
    guard let call = value.check, !isWarning, !isNote else { return value }
    let arguments = [.text(ExpressionConditions.onlyWarning)] + call.arguments
    let signature = FunctionSignature(
      kind: .function, name: call.signature.name, argumentTypes: arguments.map(\.type), resultType: call.type,
      isStrict: false, volatility: call.signature.volatility, implementation: call.signature.implementation)
    return .call(.init(signature: signature, arguments: arguments, type: call.type))
  }

  /// For a divisor that MySQL computes even if the dividend is NULL: changes the value that is checked for zero.
  func mapEagerDivisor(_ change: (TypedExpression) -> TypedExpression) -> TypedExpression {
    guard var call = check else { return mapChildren { $0.mapEagerDivisor(change) } }
    guard call.signature.name == ExpressionConditions.eagerCheck else { return self }
    call.arguments.append(change(call.arguments.removeLast()))
    return .call(call)
  }

  var withoutChecks: TypedExpression { withoutOwnChecks.mapQueries { $0.mapAllExpressions(\.withoutChecks) } }

  private var withoutOwnChecks: TypedExpression {
    check?.arguments[isWarning ? 2 : 1].withoutOwnChecks ?? mapChildren(\.withoutOwnChecks)
  }

  /// For an operand that may be skipped. Shards would run its subqueries in advance.
  var withLateSubqueryChecks: TypedExpression {
    mapQueries { $0.mapAllExpressions { $0.withLateChecks(inAggregates: true).withLateSubqueryChecks } }
  }

  /// Moves the checks to the compute node, which alone knows the rows that pass LIMIT.
  func withLateChecks(inAggregates: Bool) -> TypedExpression {
    if case .aggregate = self, !inAggregates { return self }
    return mapChildren { $0.withLateChecks(inAggregates: inAggregates) }.late
  }

  /// Only the compute node can warn the handlers of a program.
  var withLocalWarnings: TypedExpression { (isWarning ? late : self).mapChildren(\.withLocalWarnings) }

  private var late: TypedExpression {
    guard var call = check, !isNote else { return self }
    call.signature = FunctionSignature(
      kind: .function, name: ExpressionConditions.lateCheck, argumentTypes: call.argumentTypes, resultType: call.type,
      isStrict: false, volatility: .volatile, implementation: .sqlite("mysql_local"))
    return .call(call)
  }
}

extension Query {
  /// Like `mapExpressions`, and also in its WITH and in the operands of a set operation.
  func mapAllExpressions(_ change: (TypedExpression) -> TypedExpression) -> Query {
    var query = mapExpressions(change)
    for (place, table) in commonTables.enumerated() {
      query.commonTables[place].query = table.query.mapAllExpressions(change)
    }
    if case .setOperation(let operation, let isAll, let left, let right) = body {
      query.body = .setOperation(
        operation, isAll: isAll, left: left.mapAllExpressions(change), right: right.mapAllExpressions(change))
    }
    return query
  }
}
