import MySQLValues
import SQLTree
import SQLTypes

/// The errors and warnings of expressions outside of INSERT and UPDATE.
struct ExpressionConditions: AnalyzerPart {
  /// The parts of a select list that strict mode checks.
  enum Reach { case nothing, functionArguments, everything }

  struct State {
    var reach = Reach.nothing
    /// For the next query. Only the statement itself and the scalar subqueries of select lists get checks: elsewhere a shard
    /// may compute rows that MySQL's plan never reads.
    var nextReach = Reach.functionArguments
    var hasChecks = false
    /// The number of values that `SkippedOperands` keeps.
    var keptCount = 0
  }

  /// The name of a check that must wait for ORDER BY and LIMIT: see `LateTargets`.
  static let lateCheck = "late check"
  fileprivate static let check = "value check"
  fileprivate static let onlyWarning = "_only_warning"

  let analyzer: Analyzer

  /// Whether a division by zero or a non-numeric string is an error here. SELECT … INTO spares the arguments of aggregates.
  var isStrict: Bool {
    analyzer.checks.reach == .everything
      && (analyzer.clause == .select
        || analyzer.clause == .aggregateArgument && analyzer.mysql?.contains(.assigns) == false)
  }

  /// Comes before the analysis of each query.
  func begin(_ statement: SelectStatement) {
    let reach = exchange(&analyzer.checks.nextReach, with: .nothing)
    analyzer.checks.reach = .nothing
    guard let mode = analyzer.mysql else { return }
    let isAssigned = mode.isSuperset(of: [.assigns, .strictComparisons])
    if isAssigned { analyzer.mysql?.remove(.strictComparisons) }
    guard mode.contains(.strict), case .select(let core) = statement.body, core.groupBy.isEmpty, core.having == nil,
      core.distinct == .no, statement.offset == nil
    else { return }
    if core.from.isEmpty, core.condition == nil { analyzer.mysql = mode }
    analyzer.checks.reach = isAssigned ? .everything : reach
  }

  /// Limits the checks of a select list to the operands and rows that MySQL computes.
  func finish(_ query: inout Query, isLimited: Bool) {
    guard analyzer.checks.hasChecks || analyzer.mysql?.contains(.assigns) == true, case .select(var select) = query.body
    else { return }
    for (place, target) in select.targets.enumerated() where target.hasCheck || select.from.isEmpty {
      guard !query.orderBy.contains(where: { $0.expression.hasCheck }) else {
        select.targets[place] = target.withoutChecks
        continue
      }
      let guarded = SkippedOperands(analyzer: analyzer).guarded(target)
      select.targets[place] =
        isLimited ? guarded.mapSubqueryTargets(\.withoutChecks).withLateChecks(inAggregates: false) : guarded
    }
    query.orderBy = query.orderBy.map { $0.by($0.expression.withoutChecks) }
    query.body = .select(select)
  }

  func subquery(_ subquery: Subquery, _ scope: Scope) throws(SQLError) -> TypedExpression {
    analyzer.checks.nextReach =
      subquery.kind == .scalar && analyzer.clause == .select ? analyzer.checks.reach : .nothing
    return try analyzer.subquery(subquery, scope)
  }

  /// The arguments of a stored function are assigned to its parameters.
  func arguments(_ given: [Expression], _ scope: Scope) throws(SQLError) -> [TypedExpression] {
    let outer = analyzer.checks.reach
    defer { analyzer.checks.reach = outer }
    if outer == .functionArguments { analyzer.checks.reach = .everything }
    return try expressions.all(given, scope)
  }

  func lax<Result>(_ body: () throws(SQLError) -> Result) throws(SQLError) -> Result {
    let outer = exchange(&analyzer.checks.reach, with: .nothing)
    defer { analyzer.checks.reach = outer }
    return try analyzer.inDialect(analyzer.mysql?.subtracting(.strictComparisons), body)
  }

  /// A division by zero fails a strict assignment, and warns elsewhere in a stored program.
  func divisor(_ value: TypedExpression) -> TypedExpression {
    guard analyzer.mysql?.contains(.errorForDivisionByZero) == true, typing.hasExactFunctions,
      isStrict || analyzer.isProgramExpression, value.literal.map({ MySQLValue($0, value.type).double() == 0 }) != false
    else { return value }
    return call("_divisor", [value], value.type)
  }

  func div(_ operands: [TypedExpression]) throws(SQLError) -> TypedExpression {
    guard isStrict || analyzer.isProgramExpression else { return try typing.mysqlFunction("_div", operands) }
    return try typing.mysqlFunction(
      "_div", [operands[0], divisor(typing.converted(typing.unrounded(operands[1]), to: .numeric))])
  }

  /// In a program, a number can end in any white space, and an empty TEXT variable is the double 0.
  func tolerated(_ value: TypedExpression, as target: SQLType) -> TypedExpression {
    guard isStrict || analyzer.mysql?.contains(.assigns) == true, value.literal == nil else { return value }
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

  private func call(_ check: String, _ arguments: [TypedExpression], _ type: SQLType) -> TypedExpression {
    analyzer.checks.hasChecks = true
    let names = isStrict ? [check] : [Self.onlyWarning, check]
    return typing.call(Self.check, names.map { .text($0) } + arguments, type, .mysqlCall)
  }
}

extension TypedExpression {
  private var check: Call? {
    guard case .call(let call) = self else { return nil }
    return [ExpressionConditions.check, ExpressionConditions.lateCheck].contains(call.signature.name) ? call : nil
  }

  /// Whether it has a check of `ExpressionConditions`.
  var hasCheck: Bool { contains { $0.check != nil } }

  var withoutChecks: TypedExpression {
    guard let arguments = check?.arguments else { return mapChildren(\.withoutChecks) }
    return arguments[arguments[0] == .text(ExpressionConditions.onlyWarning) ? 2 : 1].withoutChecks
  }

  /// For an operand that may be skipped. Shards would run its subqueries in advance.
  var withLateSubqueryChecks: TypedExpression { mapSubqueryTargets { $0.withLateChecks(inAggregates: true) } }

  fileprivate func mapSubqueryTargets(_ map: (TypedExpression) -> TypedExpression) -> TypedExpression {
    guard case .subquery(var subquery) = self, case .select(var select) = subquery.query.body else {
      return mapChildren { $0.mapSubqueryTargets(map) }
    }
    select.targets = select.targets.map { map($0).mapSubqueryTargets(map) }
    subquery.query.body = .select(select)
    return .subquery(subquery)
  }

  /// Moves the checks to the compute node, which alone knows the rows that pass LIMIT.
  fileprivate func withLateChecks(inAggregates: Bool) -> TypedExpression {
    if case .aggregate = self, !inAggregates { return self }
    let value = mapChildren { $0.withLateChecks(inAggregates: inAggregates) }
    guard var call = value.check else { return value }
    call.signature = FunctionSignature(
      kind: .function, name: ExpressionConditions.lateCheck, argumentTypes: call.argumentTypes, resultType: call.type,
      isStrict: false, volatility: .volatile, implementation: .sqlite("mysql_local"))
    return .call(call)
  }
}
