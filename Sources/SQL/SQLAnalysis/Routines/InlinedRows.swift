import Metadata
import SQLTree
import SQLTypes

/// Reads the body of a set-returning SQL function in FROM like a view, so that the statement's conditions reach its tables.
/// A function that does not qualify is called, and reports its own errors.
struct InlinedRows: AnalyzerPart {
  let analyzer: Analyzer
  let call: RoutineCall

  /// Of views and functions together. Each level may multiply the size of the plan.
  private static let maximumDepth = 6

  private var function: FunctionDefinition { call.function }
  private var body: InlinedBody { InlinedBody(analyzer: analyzer, call: call) }
  private var collations: InlinedCollations { InlinedCollations(analyzer: analyzer, call: call) }

  /// Adds the body to the range table; nil if the function must be called.
  ///
  /// - Parameter neighbours: the earlier entries of the same FROM.
  func add(as alias: String?, beside neighbours: Set<Int>) -> Int? {
    guard qualifies, body.mayExecute(), let select = body.select else { return nil }
    let before = (analyzer.dependencies.access, analyzer.subqueryLocks)
    guard let written = try? analyze(select), analyzer.subqueryLocks.count == before.1.count,
      !written.isVolatile(analyzer.rangeTable), !body.aggregatesOuterColumns(written),
      let query = try? fitted(written, name: alias ?? function.name)
    else {
      (analyzer.dependencies.access, analyzer.subqueryLocks) = before
      return nil
    }
    return analyzer.rangeTable.add(
      RangeTable.Entry(
        name: function.name, columns: query.columns.map { .init(name: $0.name, type: $0.type) },
        source: .subquery(query),
        isLateral: !neighbours.isDisjoint(with: QueryWalker.outerRelations(of: query, analyzer.rangeTable)),
        functionResult: call.result))
  }

  /// PostgreSQL's conditions.
  private var qualifies: Bool {
    guard planner.inlinesRows, body.isInlinable, analyzer.context.depth < Self.maximumDepth, function.returnsSet,
      !function.isProcedural, !function.isStrict,
      call.result.composite == nil ? call.result.category != .pseudo : !call.result.hasDomain
    else { return false }
    // A call that depends on rows would be repeated for each row of the body.
    return !call.arguments.contains { $0.isVolatile || $0.hasSubquery || $0.callsRoutine && !$0.relations.isEmpty }
      && !isRecursive
  }

  /// A wrong guess costs only time, because `maximumDepth` ends any recursion.
  private var isRecursive: Bool {
    let graph = planner.callGraph
    return graph.functions(reachedFrom: function).contains {
      !$0.isProcedural && graph.effects(of: $0).calls(function.name)
    }
  }

  private func analyze(_ select: SelectStatement) throws(SQLError) -> Query {
    try body.analyzing { () throws(SQLError) in try analyzer.analyzeQuery(select, parent: Scope(parent: nil)) }
  }

  /// The query with the names, types and collations of the function's result; nil if its columns are not those.
  private func fitted(_ body: Query, name: String) throws(SQLError) -> Query? {
    let wanted = call.result.composite?.attributes ?? [.init(name: call.columnName ?? name, type: call.result)]
    guard body.columns.count == wanted.count, !wanted.isEmpty,
      zip(body.columns, wanted).allSatisfy({ typing.canCoerce($0.type, $1.type, .assignment) })
    else { return nil }
    let columns = wanted.map { Query.Column(name: $0.name, type: $0.type.withoutDomain) }
    var query = body
    if case .select(var select) = body.body, select.distinct == .no {
      select.targets = try zip(select.targets, wanted).map { pair throws(SQLError) in
        try fitted(pair.0, to: pair.1.type)
      }
      query = body.with(select)
    } else {
      let id = analyzer.rangeTable.add(body, name: function.name)
      let own = wanted.indices.map { analyzer.writes.column($0, of: id) }
      let targets = try zip(own, wanted).map { pair throws(SQLError) in try fitted(pair.0, to: pair.1.type) }
      if targets != own { query = Query(Select(targets: targets, from: [.relation(id)])) }
    }
    query.columns = columns
    return query
  }

  private func fitted(_ value: TypedExpression, to type: SQLType) throws(SQLError) -> TypedExpression {
    let isKnown = type.hasDomain && domains.type(of: value).oid == type.oid
    let converted = isKnown ? value : try typing.coerce(value, to: type, .assignment)
    let collated =
      call.result.composite == nil
      ? try collations.result(converted) : try collations.implicit(type.withoutDomain.collation, on: converted)
    return domains.declaring(collated, as: type)
  }
}
