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
  private var collations: InlinedCollations { InlinedCollations(analyzer: analyzer, call: call) }

  /// Adds the body to the range table; nil if the function must be called.
  ///
  /// - Parameter neighbours: the earlier entries of the same FROM.
  func add(as alias: String?, beside neighbours: Set<Int>) -> Int? {
    guard qualifies, mayExecute(), let select = body else { return nil }
    let before = (analyzer.dependencies.access, analyzer.subqueryLocks)
    guard let written = try? analyze(select), analyzer.subqueryLocks.count == before.1.count,
      !written.isVolatile(analyzer.rangeTable), !aggregatesOuterColumns(written),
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

  /// PostgreSQL's conditions. A definition keeps the call, because it must not depend on the body.
  private var qualifies: Bool {
    guard planner.inlinesRows, analyzer.purpose == .transient, analyzer.appliesPolicies, !planner.onlyChecks,
      mysql == nil,
      analyzer.context.depth < Self.maximumDepth, function.returnsSet, !function.isProcedural, !function.isMySQL,
      function.volatility != .volatile, !function.isStrict, !function.isSecurityDefiner, function.settings.isEmpty,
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

  /// Unless everybody may, the plan holds only for this role.
  private func mayExecute() -> Bool {
    let (image, grants) = (planner.image, planner.image.grants[function.id] ?? [])
    analyzer.dependencies.grants[function.id] = grants
    if grants.contains(where: { $0.grantee == nil }) { return true }
    guard let role = image.role(named: planner.session.user)?.id else { return false }
    (analyzer.dependencies.user, analyzer.dependencies.roles[role]) = (planner.session.user, RoleStanding(role, image))
    return image.privileges(of: role, on: function.id).contains(.execute)
  }

  /// nil unless it is one SELECT.
  private var body: SelectStatement? {
    var text = function.bodyAsSQL ?? ""
    if function.traits["body"] != nil, text.lowercased().hasPrefix("begin"),
      let head = text.lowercased().firstRange(of: "atomic")
    {
      text = String(text.dropFirst(text.lowercased()[..<head.upperBound].count).dropLast("end".count))
    }
    guard let parsed = try? planner.parse(text), parsed.count == 1, case .select(let select) = parsed[0].statement
    else { return nil }
    return select
  }

  /// The body has the privileges and policies of the session's role, also within a view.
  private func analyze(_ select: SelectStatement) throws(SQLError) -> Query {
    let outer = analyzer.context
    defer { analyzer.context = outer }
    (analyzer.context.viewOwner, analyzer.context.outerViewOwner) = (nil, nil)
    analyzer.context.formerGeneration = planner.image.formerGeneration(of: function)
    return try expressions.inBody(of: call) { () throws(SQLError) in
      try analyzer.analyzeQuery(select, parent: Scope(parent: nil))
    }
  }

  /// SQLite takes `sum($1)` for an aggregate of the query that supplies the argument. The writer has no column that could prevent it.
  private func aggregatesOuterColumns(_ body: Query) -> Bool {
    let (outer, rangeTable) = (Set(call.arguments.flatMap(\.relations)), analyzer.rangeTable)
    let walker = QueryWalker(rangeTable: rangeTable)
    var isFound = false
    walker.onExpression = { value in
      for aggregate in value.aggregates {
        if !QueryWalker.outerRelations(of: .aggregate(aggregate), rangeTable).isDisjoint(with: outer) { isFound = true }
      }
    }
    if !outer.isEmpty { walker.walk(body) }
    return isFound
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
