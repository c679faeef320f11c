import Metadata
import SQLTree
import SQLTypes

extension Planner {
  package init(image: Image, session: SessionInfo, functions: FunctionCatalog = .planning, parse: any StoredSQLParser) {
    self.init(image: image, session: session, functions: functions, indexFacts: IndexedTable.self, parse: parse)
  }

  /// Plans SELECT, VALUES, INSERT, UPDATE and DELETE.
  ///
  /// - Parameter text: the text that the tree's locations refer to, for positions in errors.
  /// - Parameter parameterTypes: types of $1, $2 … as given by the client; `unknown` for the others.
  /// - Throws: PostgreSQL's errors of parse analysis; 0A000 for unsupported features.
  package func analyze(
    _ statement: Statement, text: String, parameterTypes: [SQLType] = []
  ) throws(SQLError) -> AnalyzedStatement {
    let analyzed = try analyzeOnce(statement, text: text, parameterTypes: parameterTypes)
    if analyzed.dependencies.needsDomains {
      return try markingDomains.analyze(statement, text: text, parameterTypes: parameterTypes)
    }
    guard session.variables == nil, analyzed.parameterTypes.contains(where: \.keepsBlanks) else { return analyzed }
    // A parameter's first use may have counted on a value without trailing blanks: see `TrailingBlanks.noteUse`.
    let types = analyzed.parameterTypes.enumerated().map {
      $1.keepsBlanks ? $1 : parameterTypes.dropFirst($0).first ?? .unknown
    }
    return try analyzeOnce(statement, text: text, parameterTypes: types)
  }

  func analyze(_ statement: Statement, _ analyzer: Analyzer, byRow: Bool) throws(SQLError) -> AnalyzedStatement {
    analyzer.appliesPolicies = !session.ignoresPolicies
    let command: AnalyzedStatement.Command =
      switch statement {
      case .insert: .insert
      case .update: .update
      case .delete: .delete
      case .merge: .merge
      case .call: .call
      default: .select
      }
    var isVolatile = false
    analyzer.mysql = statement.mysqlMode
    analyzer.rangeTable.keepsScanOrder = statement.mysqlMode != nil
    ExpressionConditions(analyzer: analyzer).beginStatement()
    analyzer.dependencies.isMySQL = analyzer.mysql != nil
    let plan: Plan
    let columns: [Query.Column]
    switch statement {
    case .call(let call):
      let query = try analyzer.query(of: call)
      plan = .query(try QueryPlanner(rangeTable: analyzer.rangeTable, planner: analyzer.planner, query: query).plan())
      columns = query.columns.filter { $0.type != .void }
    case .select(let select):
      var plain = select
      plain.locking = []
      var query = try analyzer.analyzeQuery(plain, parent: Scope(parent: nil))
      if earlierRows?.isPart == true { query = RowPlaces.addingKeys(to: query, &analyzer.rangeTable, self) }
      try analyzer.checkParameters()
      analyzer.noteFrozenReads(of: query)
      let locks = LockPlanner(analyzer: analyzer)
      // SET, DO, IF and RETURN compute their values by a SELECT without FROM.
      if case .select(let body) = query.body, body.from.isEmpty {
        plan = .query(try locks.planWithReadLocks(query.withColumn, locking: select.locking))
      } else {
        plan = .query(try locks.plan(query.withColumn, locking: select.locking))
      }
      isVolatile = query.isVolatile(analyzer.rangeTable)
      columns = analyzer.domains.declaring(analyzer.typing.describedColumns(of: query)) {
        analyzer.domains.type(at: $0, of: query)
      }
    case .insert(let insert):
      let events: Trigger.Kind = insert.onConflict == nil && !insert.replaces ? .insert : [.insert, .update, .delete]
      let isReferenced = try analyzer.writes.replacesReferenced(insert)
      let maySkip = try analyzer.writes.maySkipViolations(insert)
      let hidesValues = try analyzer.writes.hidesUsedValues(insert)
      let namesRows = !RowwisePlanner.rowNames(in: insert.returning, insert.rowAliases, analyzer).isEmpty
      if try analyzer.writes.isRowwise(insert.table, events) || byRow || isReferenced || maySkip || hidesValues
        || namesRows
      {
        let planner = try RowwisePlanner(
          insert.table, alias: insert.alias, insert.with, .insert, analyzer,
          among: analyzer.writes.joinedView(of: insert), assigning: insert.columns.first?.column)
        plan = .write(.rowwise(try planner.separatingRows(of: insert, planner.plan(insert))))
        columns = planner.returning.columns
      } else {
        let (insertion, returning) = try InsertPlanner(insert, analyzer).plan()
        (plan, columns) = (.write(.insert(insertion)), returning)
      }
    case .update(let update):
      let planners = try ModifyPlanner.each(update, analyzer)
      (plan, columns) = (.write(try ModifyPlanner.plan(planners, byRow: byRow)), planners[0].columns)
    case .delete(let delete):
      let planners = try ModifyPlanner.each(delete, analyzer)
      (plan, columns) = (.write(try ModifyPlanner.plan(planners, byRow: byRow)), planners[0].columns)
    case .merge(let merge):
      // The plan depends on the table's triggers and policies, also if there are none.
      _ = try (analyzer.writes.isRowwise(merge.table, []), analyzer.writtenTable(merge.table))
      try analyzer.writes.refuseHeirs(of: merge.table, .update, in: "MERGE")
      let planner = try RowwisePlanner(merge.table, alias: merge.alias, merge.with, .update, analyzer)
      plan = .write(.rowwise(try planner.plan(merge)))
      columns = planner.returning.columns
    default: throw SQLError(.featureNotSupported, "this statement cannot be planned")
    }
    try analyzer.checkParameters()
    try ModeEffects(analyzer: analyzer).checkResults(columns, of: statement)
    analyzer.dependencies.uses = TableUseCollector.uses(analyzer)
    return AnalyzedStatement(
      command: command, parameterTypes: analyzer.parameterTypes,
      columns: columns.map {
        var column = OutputColumn(name: $0.name, type: $0.type, tableOID: $0.tableOID, columnNumber: $0.columnNumber)
        (column.mysqlType, column.declared) = ($0.mysqlType, $0.declared)
        return column
      },
      plan: plan, plannedAtIndex: image.index, dependencies: analyzer.dependencies.withIndexes(in: image),
      subqueryLocks: analyzer.subqueryLocks, isVolatile: isVolatile, warnings: analyzer.warnings,
      frozenReads: analyzer.frozenReads.isEmpty ? nil : analyzer.frozenReads)
  }

  private func analyzeOnce(_ statement: Statement, text: String, parameterTypes: [SQLType]) throws(SQLError)
    -> AnalyzedStatement
  {
    if let moved = LockingSubqueries.movedToWith(statement) {
      do { return try PartsPlanner.plan(moved, by: self, text: text, parameterTypes: parameterTypes) } catch {
        // A subquery that names columns of the outer query must stay where it is.
        guard [.syntaxOrAccess, .notSupported].contains(error.errorClass) else { throw error }
      }
    }
    do {
      return statement.hasParts
        ? try PartsPlanner.plan(statement, by: self, text: text, parameterTypes: parameterTypes)
        : try analyzeInliningLookups(statement, text: text, parameterTypes: parameterTypes)
    } catch {
      // A function's body may be supported by itself, but not as a subquery of this statement.
      guard error.sqlState == .featureNotSupported, inlinesRows, image.functions.values.contains(where: \.returnsSet)
      else { throw error }
      var planner = self
      planner.inlinesRows = false
      return try planner.analyzeOnce(statement, text: text, parameterTypes: parameterTypes)
    }
  }

  private func analyzeInliningLookups(_ statement: Statement, text: String, parameterTypes: [SQLType]) throws(SQLError)
    -> AnalyzedStatement
  {
    var planner = self
    planner.inlinesLookups = true
    do { return try planner.analyzePlan(statement, text: text, parameterTypes: parameterTypes) } catch {
      guard error.cause == .inlinedLookup else { throw error }
      planner.inlinesLookups = false
      return try planner.analyzePlan(statement, text: text, parameterTypes: parameterTypes)
    }
  }

  /// The same for a statement without parts.
  func analyzePlan(_ statement: Statement, text: String, parameterTypes: [SQLType]) throws(SQLError)
    -> AnalyzedStatement
  {
    var (needsSteps, variableUses, changing) = (false, VariableUses(), ChangingValues())
    var frozenVariables = FrozenReads()
    func attempt(byRow: Bool, isStepwise: Bool = false) throws(SQLError) -> AnalyzedStatement {
      earlierRows?.beginAnalysis()
      let analyzer = Analyzer(planner: self, text: text, parameterTypes: parameterTypes)
      (analyzer.steps.isStepwise, analyzer.changing, analyzer.frozenReads) = (isStepwise, changing, frozenVariables)
      defer { (needsSteps, variableUses) = (analyzer.steps.areNeeded, analyzer.variableUses) }
      analyzer.purpose = purpose
      if bodyAnalyzers != nil { analyzer.resolvedNames = ResolvedNames() }
      let analyzed: AnalyzedStatement
      do { analyzed = try analyze(statement, analyzer, byRow: byRow) } catch {
        let isRefusal = [.syntaxOrAccess, .notSupported].contains(error.errorClass)
        throw isRefusal && analyzer.hasInlinedLookup ? error.caused(by: .inlinedLookup) : error
      }
      bodyAnalyzers?.all.append(analyzer)
      if analyzed.command == .insert, !analyzed.plan.insertsOneRow,
        analyzed.dependencies.advancedSequences.contains(where: {
          !analyzer.steps.readSequences.isDisjoint(with: [$0, nil])
        })
      {
        analyzer.steps.areNeeded = true
      }
      return analyzed
    }
    let mayGoByRow = statement.writtenRelation != nil && image.featureLevel >= FeatureLevel.rowLocks
    func usualPlan() throws(SQLError) -> AnalyzedStatement {
      do { return try attempt(byRow: false) } catch {
        // The compute node can do much of what tablets cannot, such as a subquery in RETURNING or ON CONFLICT.
        guard mayGoByRow,
          [.featureNotSupported, .undefinedTable].contains(error.sqlState)
            || error.sqlState == .undefinedColumn && statement.mysqlMode != nil,
          let plan = try? attempt(byRow: true)
        else { throw error }
        return plan
      }
    }
    var analyzed = try usualPlan()
    if statement.mysqlMode != nil {
      let isInTurn = mayGoByRow && analyzed.writesInTurnInMySQL(statement)
      changing = ChangingValues(of: statement, analyzed, variableUses, writesInTurn: isInTurn, in: callGraph)
      let shared = variableUses.changed(
        by: analyzed.dependencies.called.union(image.triggerFunctions(of: analyzed.writes.map(\.table))), in: callGraph)
      if !shared.isEmpty { frozenVariables = frozenReads(of: shared, in: statement, parameterTypes, byRow: mayGoByRow) }
      if changing != ChangingValues() || !shared.isEmpty { analyzed = try usualPlan() }
      if changing.needsSteps || analyzed.readsEarlierRows(statement) { needsSteps = true }
    }
    guard mayGoByRow else { return analyzed }
    if needsSteps { return try attempt(byRow: true, isStepwise: true) }
    if analyzed.writes.contains(where: { trackedTables.contains($0.table) })
      || searchesBeforeWriting && !analyzed.searchedTables.isEmpty
    {
      analyzed = try attempt(byRow: true)
    }
    guard analyzed.mayNeedSteps(in: image), !analyzed.plan.insertsOneRow,
      !analyzed.readsAllFirstInMySQL(statement)
    else { return analyzed }
    earlierRows?.keepAnalysis()
    let inSteps = try attempt(byRow: true, isStepwise: true)
    guard case .write(let stepwise) = inSteps.plan else { return analyzed }
    return analyzed.with(stepwise: stepwise, frozenReads: inSteps.frozenReads)
  }

  /// A frozen user variable is a plain constant in a plan, so it takes a separate analysis to find its reads.
  private func frozenReads(of variables: Set<String>, in statement: Statement, _ parameterTypes: [SQLType], byRow: Bool)
    -> FrozenReads
  {
    earlierRows?.beginAnalysis()
    let analyzer = Analyzer(planner: self, text: nil, parameterTypes: parameterTypes)
    (analyzer.steps.isStepwise, analyzer.changing) = (
      byRow, ChangingValues(variables: variables, appliesEverywhere: true)
    )
    // The reads are noted before the plan is made, which is not needed and may be impossible.
    _ = try? analyze(statement, analyzer, byRow: byRow)
    return analyzer.frozenReads
  }

  /// The plan for COPY table (columns) FROM: each row has the stored values of these columns, whose types are also
  /// returned.
  package func planCopyFrom(
    _ table: RelationName, columns: [String], text: String
  ) throws(SQLError) -> (analyzed: AnalyzedStatement, columns: [OutputColumn]) {
    let (analyzed, outputs) = try planCopyFrom(table, columns: columns, text: text, isStepwise: false)
    guard analyzed.mayNeedSteps(in: image), image.featureLevel >= FeatureLevel.rowLocks,
      case .write(let stepwise) = try planCopyFrom(table, columns: columns, text: text, isStepwise: true).0.plan
    else { return (analyzed, outputs) }
    return (analyzed.with(stepwise: stepwise), outputs)
  }

  private func planCopyFrom(_ table: RelationName, columns: [String], text: String, isStepwise: Bool) throws(SQLError)
    -> (AnalyzedStatement, [OutputColumn])
  {
    let analyzer = Analyzer(planner: self, text: text)
    analyzer.steps.isStepwise = isStepwise
    // COPY may set identity columns.
    var statement = InsertStatement(
      table: table, columns: columns.map { AssignmentTarget(column: $0) }, source: .defaultValues)
    statement.overriding = .systemValue
    analyzer.appliesPolicies = true
    let (plan, named): (WritePlan, TableDefinition)
    if try analyzer.writes.isRowwise(table, .insert) || isStepwise {
      let planner = try RowwisePlanner(table, alias: nil, nil, .insert, analyzer)
      (plan, named) = (.rowwise(try planner.plan(statement, isCopy: true)), planner.target.named)
    } else {
      let planner = try InsertPlanner(statement, analyzer, isCopy: true)
      (plan, named) = (.insert(try planner.finish(planner.copySource()).0), planner.table)
    }
    let definitions = named.columns
    let computed = definitions.filter { $0.isGenerated && verbatim?.supplies($0, of: named) != true }
    if let column = computed.first(where: { columns.contains($0.name) }) {
      throw analyzer.failure(
        .invalidColumnReference, "column \"\(column.name)\" is a generated column",
        detail: "Generated columns cannot be used in COPY.")
    }
    let chosen = columns.isEmpty ? named.declaredColumns.filter { !$0.isGenerated }.map(\.name) : columns
    let outputs = chosen.compactMap { name in
      named.columnNumber(name).map { number in
        OutputColumn(
          name: name, type: definitions[number - 1].type, tableOID: named.id.rawValue, columnNumber: number)
      }
    }
    let analyzed = AnalyzedStatement(
      command: .insert, parameterTypes: [], columns: [], plan: .write(plan), plannedAtIndex: image.index,
      dependencies: analyzer.dependencies)
    return (analyzed, outputs)
  }
}

extension Plan {
  fileprivate var insertedRows: InsertPlan.Source? {
    switch self {
    case .write(.insert(let plan)): plan.source
    case .write(.rowwise(let plan)): if case .rows(let source, _) = plan.source { source } else { nil }
    default: nil
    }
  }

  fileprivate var insertsOneRow: Bool { if case .values(let rows)? = insertedRows { rows.count == 1 } else { false } }
}

extension AnalyzedStatement {
  /// Whether a row's values may depend on what functions or triggers have done for earlier rows.
  fileprivate func mayNeedSteps(in image: Image) -> Bool {
    guard dependencies.volatileRoutines.isEmpty else { return true }
    guard dependencies.readsSettings, case .write(.rowwise) = plan else { return false }
    return writes.flatMap { $0.affectedTables(in: image) }.flatMap { image.triggers(of: $0) }.compactMap(\.trigger)
      .contains { $0.kind.contains(.row) && $0.kind.moment != .row }
  }

  /// MySQL computes all rows before it writes one, if a change joins tables or an INSERT reads its own table.
  fileprivate func readsAllFirstInMySQL(_ statement: Statement) -> Bool {
    switch statement {
    case .update(let update): return update.mysql?.targets.isEmpty == false && update.from.flatMap(\.tables).count > 1
    case .delete(let delete): return delete.mysql?.targets.isEmpty == false && delete.using.flatMap(\.tables).count > 1
    default:
      guard statement.mysqlMode != nil, case .query(let query, _)? = plan.insertedRows else { return false }
      return query.relations.contains { read in writes.contains { $0.table == read.tableID } }
    }
  }

  /// Whether MySQL may write a row or run a trigger before it has computed all values.
  fileprivate func writesInTurnInMySQL(_ statement: Statement) -> Bool {
    if readsEarlierRows(statement) { return true }
    return !readsAllFirstInMySQL(statement) && (!plan.insertsOneRow || writes.contains { $0.events != .insert })
  }

  fileprivate func readsEarlierRows(_ statement: Statement) -> Bool {
    guard case .insert(let insert) = statement, let table = writes.first?.table else { return false }
    // `separatingRows` may have made several writes of it already.
    return writes.count > 1 || plan.source.map { insert.readsEarlierRows($0, of: table) } == true
  }

  fileprivate func with(stepwise: WritePlan, frozenReads: FrozenReads? = nil) -> AnalyzedStatement {
    AnalyzedStatement(
      command: command, parameterTypes: parameterTypes, columns: columns, plan: plan, stepwise: stepwise,
      plannedAtIndex: plannedAtIndex, dependencies: dependencies, subqueryLocks: subqueryLocks, isVolatile: isVolatile,
      warnings: warnings, frozenReads: frozenReads)
  }
}

extension Planner {
  /// Plans the WHERE of COPY FROM, with $1, $2 … for the table's columns.
  package func copyCondition(_ condition: Expression, of table: RelationName, text: String) throws(SQLError)
    -> PlanParameter
  {
    let analyzer = Analyzer(planner: self, text: text)
    analyzer.clause = .whereClause
    let columns = try analyzer.writtenTable(table).columns.enumerated().filter { !$1.isGenerated }.map {
      Scope.Column(name: $1.name, expression: .parameter($0 + 1, $1.type.withoutDomain))
    }
    let scope = Scope(parent: nil)
    scope.items = [Scope.Item(name: table.name, columns: columns, visibleColumns: columns)]
    let place = analyzer.location(condition)
    let typed = try analyzer.typing.coerceToBoolean(
      analyzer.expressions.analyze(condition, scope), clause: "WHERE", at: place)
    guard analyzer.parameterTypes.isEmpty, let test = try analyzer.writes.rowParameter(typed) else {
      throw analyzer.unsupported("a parameter or subquery in the condition of COPY FROM", at: place)
    }
    return test
  }

  /// Like `analyze`, but returns nil if the statement should be planned on a thread.
  package func analyzeOnLoop(_ statement: Statement, text: String, parameterTypes: [SQLType]) throws(SQLError)
    -> AnalyzedStatement?
  {
    let budget = LoopBudget()
    var planner = self
    planner.budget = budget
    let result = Result { () throws(SQLError) in
      try planner.analyze(statement, text: text, parameterTypes: parameterTypes)
    }
    // A trial within the analysis may have swallowed the budget's error.
    return budget.isSpent ? nil : try result.get()
  }
}
