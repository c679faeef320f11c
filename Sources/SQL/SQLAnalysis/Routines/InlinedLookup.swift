import Metadata
import SQLTree
import SQLTypes

/// Reads the call of a STABLE function that looks up one value in a table as a subquery. A call would cost a round trip for each
/// row. A function that does not qualify is called, and reports its own errors.
struct InlinedLookup: AnalyzerPart {
  let analyzer: Analyzer
  let call: RoutineCall

  private var function: FunctionDefinition { call.function }
  private var body: InlinedBody { InlinedBody(analyzer: analyzer, call: call) }

  /// nil if the function must be called.
  func value() -> TypedExpression? {
    guard qualifies, let subquery else { return nil }
    let before = (analyzer.dependencies, analyzer.subqueryLocks)
    guard body.mayExecute(), let written = try? analyze(subquery), analyzer.subqueryLocks.count == before.1.count,
      case .subquery(let typed) = written, isLookup(typed.query), !written.type.isPadded,
      let value = try? fitted(written)
    else {
      (analyzer.dependencies, analyzer.subqueryLocks) = before
      return nil
    }
    analyzer.hasInlinedLookup = true
    return value
  }

  /// A call that depends on no row is better off as a parameter of the plan.
  private var qualifies: Bool {
    planner.inlinesLookups && body.isInlinable && analyzer.context.depth == 0 && fitsClause
      && call.result.composite == nil && call.result.category != .pseudo && !call.result.hasDomain
      && call.arguments.contains { !$0.relations.isEmpty }
      && !call.arguments.contains { $0.isVolatile || $0.hasSubquery || $0.callsRoutine }
      && !call.arguments.contains { $0.hasAggregate || $0.hasWindow }
  }

  private var fitsClause: Bool {
    switch analyzer.clause {
    case .select: !analyzer.level.matchesTargets
    case .whereClause, .updateSource, .aggregateArgument: true
    default: false
    }
  }

  /// A SQL function's query, or the subquery that a function returns.
  private var subquery: Expression? {
    guard let select = body.select else { return nil }
    guard let only = Statement.select(select).onlyExpression else {
      return function.isProcedural ? nil : .subquery(Subquery(kind: .scalar, query: select))
    }
    return if case .subquery(let subquery) = only, subquery.kind == .scalar { only } else { nil }
  }

  private func analyze(_ subquery: Expression) throws(SQLError) -> TypedExpression {
    try body.analyzing { () throws(SQLError) in
      if function.isProcedural { analyzer.routine.variables?.conflict = .error }
      return try expressions.analyze(subquery, Scope(parent: nil))
    }
  }

  /// Whether it reads one table and has at most one row. A SQL function would ignore further rows, but a subquery fails.
  private func isLookup(_ query: Query) -> Bool {
    guard case .select(let select) = query.body, query.commonTables.isEmpty, select.from.count == 1,
      case .relation(let id) = select.from[0], case .table(let table) = analyzer.rangeTable[id].source, mayRead(table),
      !query.isVolatile(analyzer.rangeTable), !body.aggregatesOuterColumns(query)
    else { return false }
    guard select.groupBy.isEmpty, select.having == nil, query.orderBy.isEmpty, query.offset == nil,
      (select.targets + [select.condition, query.limit].compactMap { $0 }).allSatisfy(cannotFail)
    else { return false }
    let fixed = (select.condition?.conjuncts ?? []).flatMap { conjunct -> [TypedExpression] in
      guard case .call(let test) = conjunct, test.signature.name == "=", test.arguments.count == 2 else { return [] }
      return (0...1).filter { !test.arguments[1 - $0].relations.contains(id) }.map { test.arguments[$0] }
    }
    return select.hasAggregates || TableEstimates(table, id, planner.image).hasUniqueKey(among: fixed)
  }

  /// A shard may compute a subquery for rows that no call would read.
  private func cannotFail(_ value: TypedExpression) -> Bool {
    switch value {
    case .coalesce(let values, _): return values.allSatisfy(cannotFail)
    case .aggregate(let call):
      // Sums of floats, intervals and money can overflow.
      let isExact = [SQLType.int8.oid, SQLType.numeric.oid].contains(value.type.oid)
      return (["count", "min", "max"] + (isExact ? ["sum", "avg"] : [])).contains(call.signature.name)
        && call.orderBy.isEmpty
        && value.children.allSatisfy(cannotFail)
    default:
      let arguments = call.arguments.map { ($0, TypedExpression.constant(.null, $0.type)) }
      return !value.hasSubquery && !value.callsRoutine
        && value.replacing(Dictionary(arguments) { first, _ in first }).cannotFail
    }
  }

  /// A statement's privileges are checked before it runs, but those of a function only if it is called.
  private func mayRead(_ table: TableDefinition) -> Bool {
    body.isGranted(.select, on: table.id) && body.isGranted(.usage, on: table.schemaID)
  }

  /// The result has no length or scale, which CREATE TABLE AS would give to its column.
  private func fitted(_ written: TypedExpression) throws(SQLError) -> TypedExpression {
    var value = try typing.coerce(written, to: call.result, .assignment)
    if value.type.modifier >= 0 { value = typing.retyped(value, value.type.with(modifier: -1)) }
    return try expressions.result(value, of: call)
  }
}

extension SQLError.Cause {
  /// The statement may be valid with the calls in place of its `InlinedLookup`s.
  package static let inlinedLookup = Self("inlined_lookup")
}
