import Metadata
import SQLTree
import SQLTypes

/// Builds a `RowwisePlan`: for INSERT and MERGE by itself, for UPDATE and DELETE with `ModifyPlanner`.
final class RowwisePlanner {
  /// What happens to the rows that meet a condition. Values are by the table's columns.
  struct Action {
    var event: Trigger.Kind
    var condition: TypedExpression?
    var values: [Int: TypedExpression] = [:]
    /// See `postpone`.
    var lateCondition: TypedExpression?
    /// See `VariableOrder`. Their values are postponed.
    var orderedColumns: [Int] = []
  }

  let analyzer: Analyzer
  let target: WriteTarget
  let outer: Scope
  let scope: Scope
  private(set) var commonTables: [CommonTableQuery] = []
  /// The tablet and the key of a row.
  private(set) var identity = [TypedExpression.constant(.null, .int8)]
  var returning: (values: [TypedExpression], columns: [Query.Column]) = ([], [])
  /// The hidden columns that `analyzeReturning` has added, by their indexes.
  var returnedColumns: [Int: RowwisePlan.HiddenColumn] = [:]
  /// What RETURNING reads of other tables, and the operands of `LateValues`.
  var others: [TypedExpression] = []
  private(set) var conflictClause: OnConflict?
  /// For MySQL's statements over several tables: FROM, which has the table among its entries.
  private(set) var joined: [FromNode] = []
  /// The columns that the compute node needs; nil: whole rows.
  var neededColumns: [Int]?
  /// See `RowwisePlan`.
  var (reinsertsRows, isOneOfSeveral) = (false, false)
  var keepsSourceOrder = false
  var counting: RowCounting?
  var skipping: RowwisePlan.Skipping?
  /// Whether the row that is in the way of REPLACE is deleted. It is updated if nobody can tell.
  private var deletesReplaced = false
  let isHeir: Bool
  /// Whether the search also returns rows that a view or policy hides. It must compute none of the statement's values for them.
  var findsHiddenRows = false
  /// Set for `RowwisePlan.replay`.
  var postponesAllValues = false
  private var sourceColumns: SourceColumns?

  private(set) var refill: IndexRefill?

  var table: TableDefinition { target.table }
  var watchesXmin: Bool { analyzer.dependencies.readsXmin && !target.isView }
  var tracksRows: Bool { analyzer.planner.trackedTables.contains(table.id) }
  var row: [TypedExpression] { table.columns.indices.map { analyzer.writes.column($0, of: target.relation) } }

  init(
    _ name: RelationName, alias: String?, _ with: WithClause?, _ event: Trigger.Kind, _ analyzer: Analyzer,
    among items: [FromItem]? = nil, assigning column: String? = nil, heir: TableDefinition? = nil
  ) throws(SQLError) {
    (self.analyzer, isHeir) = (analyzer, heir != nil)
    outer = Scope(parent: nil)
    scope = Scope(parent: outer)
    if let items {
      if let with { commonTables = try analyzer.commonTables(with, outer) }
      joined = try analyzer.analyzeFrom(items, scope, outer: outer)
      target = try analyzer.writes.writeTarget(name, alias: alias, column: column, in: scope, &joined)
    } else {
      target =
        if let heir { try analyzer.writes.writeTarget(heir, through: name) } else {
          try analyzer.writes.writeTarget(name, event)
        }
      scope.items = [target.item(alias)]
      if let alias { analyzer.origins[target.relation].alias = alias }
      // RETURNING * follows MySQL's FIRST and AFTER.
      if analyzer.mysql != nil, target.named.id == target.table.id, !target.isView {
        scope.items[0].visibleColumns = MySQLTable(table, analyzer.planner.image).order.map { target.columns[$0] }
      }
      if let with { commonTables = try analyzer.commonTables(with, outer) }
    }
    guard !target.isView else { return }
    if analyzer.rangeTable[target.relation].columns.count == table.columns.count {
      analyzer.rangeTable.extend(target.relation, with: [.init(name: ExpressionAnalyzer.tableOIDColumn, type: .oid)])
    }
    let (tablet, keys) = LockPlanner(analyzer: analyzer).identify(target.relation, table)
    identity = [tablet] + keys
  }

  // MARK: Statements

  func plan(_ insert: InsertStatement, isCopy: Bool = false) throws(SQLError) -> RowwisePlan {
    var statement = insert
    let image = analyzer.planner.image
    counting = insert.counting
    if insert.mysql?.contains(.ignores) == true, !insert.replaces, !target.isView { skipping = .inBatches }
    deletesReplaced =
      insert.replaces
      && (!image.triggers(of: table.id).isEmpty || !image.references(to: table.id).isEmpty
        || MySQLTable(table, image).uniqueKeys.count > 1
        || table.columns.contains { !$0.isGenerated && target.named.columnNumber($0.name) == nil })
    if target.named.id != table.id {
      var width = isCopy ? target.columns.count : 0
      if insert.columns.isEmpty, case .query(let select) = insert.source {
        width =
          if case .values(let rows) = select.body { rows[0].count } else {
            try analyzer.analyzeQuery(select, parent: outer, keepsUnknown: true).columns.count
          }
      }
      if insert.columns.isEmpty {
        statement.columns = target.columns.prefix(width).map { AssignmentTarget(column: $0.name) }
      }
      for (place, column) in statement.columns.enumerated() {
        statement.columns[place].column =
          table.columns[try base(analyzer.writes.targetColumn(column, target.named))].name
      }
      if case .columns(let keys, let condition)? = insert.onConflict?.target {
        statement.onConflict?.target = .columns(try keys.map(baseName), condition: condition)
      }
    }
    var inserter = try InsertPlanner(statement, analyzer, isCopy: isCopy, into: table)
    sourceColumns = SourceColumns(insert, scope, analyzer)
    inserter.sourceColumns = sourceColumns
    require(.insert, inserter.given)
    let conflict = inserter.statement.onConflict
    guard !target.isView || conflict == nil else {
      throw analyzer.unsupported("REPLACE or ON CONFLICT with these triggers")
    }
    if conflict != nil { try refuseRules([.insert, .update], in: "ON CONFLICT") }
    let source = try isCopy ? inserter.copySource() : inserter.source(outer, commonTables)
    try analyzeReturning(insert.returning, insert.rowAliases)
    let rows = RowwisePlan.Source.rows(source, inserter.autoIncrement)
    conflictClause = conflict
    let arbiter = if let conflict { try inserter.inference.arbiter(conflict, scope) } else { IndexDefinition?.none }
    if let arbiter, insert.mysql == nil { require(.select, try analyzer.conflictColumns(of: arbiter, table)) }
    guard let conflict, case .update(let assignments, let condition) = conflict.action else {
      var plan = try complete(rows)
      if let rules = try RulePlanner(self, .insert)?.plan(source, of: inserter) { plan.rules = rules }
      return plan
    }
    guard arbiter != nil || insert.mysql != nil else {
      throw analyzer.failure(.syntaxError, "ON CONFLICT DO UPDATE requires inference specification or constraint name")
    }
    let indexes = arbiter.map { [$0] } ?? MySQLTable(table, analyzer.planner.image).uniqueKeys
    // This finds the statement's last parameters.
    _ = try conflictAction(assignments, condition)
    var plan = try complete(rows, conflict: self.conflict(assignments, condition, indexes), checksOldRows: true)
    if !deletesReplaced, skipping == nil, sourceColumns == nil, target.named.id == table.id, returnedColumns.isEmpty {
      plan.upsert = inserter.upsertOnPieces(of: plan, source)
    }
    return plan
  }

  private var parameterCount: Int { analyzer.routine.variables?.places.count ?? analyzer.parameterTypes.count }

  /// Also returns the proposed row, whose values follow the statement's parameters.
  private func conflictAction(_ assignments: [Assignment], _ condition: Expression?) throws(SQLError) -> (
    Action, proposed: [Int: TypedExpression]
  ) {
    let count = parameterCount
    var proposed = Dictionary(
      uniqueKeysWithValues: row.enumerated().map { ($0, TypedExpression.parameter(count + $0 + 1, $1.type)) })
    // The proposed row has no values for generated columns yet.
    for (column, value) in try analyzer.writes.generatedValues(table, of: target.relation) {
      proposed[column] = value.replacingColumns(of: target.relation, proposed)
    }
    let seen = Scope(parent: outer)
    let excluded = target.columns.map {
      let declared = analyzer.mysql == nil ? nil : analyzer.typing.declaredType(of: $0.expression)
      let value = $0.expression.replacingColumns(of: target.relation, proposed)
      return Scope.Column(
        name: $0.name, expression: analyzer.typing.declaring(value, as: declared),
        access: analyzer.mysql == nil ? $0.access : nil)
    }
    seen.items =
      scope.items + [Scope.Item(name: "excluded", columns: target.named.inDeclaredOrder(excluded), visibleColumns: [])]
    seen.items += sourceColumns?.items(firstParameter: count + row.count + 1, analyzer) ?? []
    var action = deletesReplaced ? delete() : try update(assignments, seen)
    action.condition = try test(condition, seen)
    return (action, proposed)
  }

  private func conflict(_ assignments: [Assignment], _ condition: Expression?, _ indexes: [IndexDefinition])
    throws(SQLError) -> (RowwisePlan.Search, Int)
  {
    let (count, own) = (parameterCount, Scope(parent: nil))
    let (given, proposed) = try conflictAction(assignments, condition)
    var action = given
    own.items = [
      Scope.Item(
        name: table.name, columns: table.inDeclaredOrder(analyzer.scopeColumns(target.relation)),
        visibleColumns: analyzer.scopeColumns(target.relation))
    ]
    analyzer.planner.earlierRows?.parameterCount = count
    let matches = try analyzer.expressions.inStoredText { () throws(SQLError) in
      try indexes.map { (index) throws(SQLError) in
        var tests = try index.parts.map { (part) throws(SQLError) -> TypedExpression in
          let key =
            if let text = part.expression?.expression {
              try analyzer.expressions.indexed(text, by: index, on: table, own)
            } else { row[part.column - 1] }
          let other = key.replacingColumns(of: target.relation, proposed)
          let isEqual = try analyzer.typing.operatorCall(["="], key, other, at: -1)
          return index.options.nullsAreEqual
            ? .or([isEqual, .and([key, other].map { .isNull($0, isNegated: false) })]) : isEqual
        }
        if let text = index.options.condition?.expression {
          // A scan must test this first: a key's expression may fail for rows outside the index.
          let condition = try analyzer.expressions.indexed(text, by: index, on: table, own)
          tests.insert(try analyzer.typing.coerce(condition, to: .bool, .assignment), at: 0)
        }
        return analyzer.typing.conjunction(tests)
      }
    }
    // If keys lead to different rows, the earlier key wins.
    let order = matches.dropLast().map {
      SortKey(expression: .booleanTest($0, .isTrue), isDescending: true, nullsFirst: false)
    }
    let (from, match) = ([FromNode.relation(target.relation)], analyzer.typing.disjunction(matches))
    // A hidden row must not meet the statement's expressions. The last of these tests runs first.
    func require(_ test: TypedExpression, _ state: SQLState, _ message: String) {
      let arguments = [state.rawValue, message].map { TypedExpression.constant(.text($0), .text) }
      let refusal = analyzer.typing.call("refusal", arguments, .bool, .inline("pg_raise($1, $2)"))
      action.condition = .caseWhen([.init(condition: test, result: action.condition!)], otherwise: refusal, .bool)
    }
    for (view, test, _) in target.conditions.reversed() where analyzer.mysql == nil {
      require(test, .objectNotInPrerequisiteState, "conflicting row is not visible through view \"\(view)\"")
    }
    if let policies = target.policies {
      require(try allowed(policies, for: ["update", "select"]), .insufficientPrivilege, policyViolation(.old).message)
    }
    return (try search([action], from: from, where: match, order: order), count)
  }

  /// - Parameter only: of these kinds and without a condition; nil: all.
  func refuseRules(_ events: Trigger.Kind, only: Trigger.Kind? = nil, in clause: String) throws(SQLError) {
    let rules = (analyzer.planner.image.attachments[table.id] ?? []).compactMap(\.rule).filter { rule in
      rule.firing != "D" && !rule.kind.isDisjoint(with: events)
        && only.map { rule.kind.contains($0) && rule.condition.isEmpty } != false
    }
    guard !rules.isEmpty, !isHeir else { return }
    throw analyzer.unsupported(
      "\(clause) with the rules of \"\(table.name)\"", hint: "Use a trigger instead of the rule.")
  }

  // MARK: Actions

  func update(_ assignments: [Assignment], _ scope: Scope) throws(SQLError) -> Action {
    var action = Action(event: .update)
    refill = IndexRefill(assignments, of: table, analyzer.planner.session)
    if refill != nil { return action }
    // Through a view, the assignments are those of its table, whose row has to be the first of the scope.
    var (items, assigned) = (assignments, [Int]())
    for (place, item) in assignments.enumerated() {
      for (part, name) in item.targets.enumerated() {
        let column = try base(analyzer.writes.targetColumn(name, target.named))
        items[place].targets[part].column = table.columns[column].name
        assigned.append(column)
      }
    }
    let visible = scope.items
    defer { scope.items = visible }
    if target.named.id != table.id {
      let columns = table.inDeclaredOrder(Array(analyzer.scopeColumns(target.relation).prefix(table.columns.count)))
      scope.items.insert(Scope.Item(name: "", columns: columns, visibleColumns: [], hasName: false), at: 0)
    }
    // A table that inherits takes the defaults of the named one.
    var written = table
    for (column, place) in zip(target.named.columns, target.places) where isHeir {
      if let place { written.columns[place] = column }
    }
    for (column, value) in try analyzer.writes.assignments(items, written, scope, generates: false) {
      action.values[column] = value
    }
    if analyzer.steps.isStepwise {
      action.orderedColumns = VariableOrder(analyzer: analyzer).columns(assigned) { action.values[$0] }
    }
    require(.update, assigned)
    return action
  }

  func delete() -> Action {
    require(.delete, [])
    return Action(event: .delete)
  }

  func insert(
    _ columns: [AssignmentTarget], _ values: [Expression], _ overriding: InsertStatement.Overriding,
    _ name: RelationName, _ scope: Scope
  ) throws(SQLError) -> Action {
    var statement = InsertStatement(table: name, columns: columns, source: .defaultValues)
    statement.overriding = overriding
    let inserter = try InsertPlanner(statement, analyzer, into: table)
    try inserter.checkCount(values.count, extra: -1)
    require(.insert, inserter.given)
    analyzer.clause = .values
    var action = Action(event: .insert)
    for index in table.columns.indices {
      action.values[index] = try inserter.value(
        inserter.given.prefix(values.count).firstIndex(of: index).map { values[$0] } ?? .defaultValue(location: -1),
        index, scope)
    }
    return action
  }

  /// The table's column for one of the named relation.
  private func base(_ column: Int) throws(SQLError) -> Int {
    guard let base = target.places[column] else {
      throw analyzer.failure(
        .featureNotSupported,
        "cannot change column \"\(target.columns[column].name)\" of view \"\(target.named.name)\"",
        detail: "It is no column of the view's table.")
    }
    return base
  }

  private func baseName(_ key: Expression) throws(SQLError) -> Expression {
    guard case .column(let name, false, let location) = key, let number = target.named.columnNumber(name[0]) else {
      return key
    }
    return .column([table.columns[try base(number - 1)].name], isStar: false, location: location)
  }

  private func require(_ privilege: Privileges, _ columns: [Int]) {
    for (place, attributes) in target.access {
      analyzer.require(privilege, at: place, attributes: columns.compactMap { attributes[$0] })
    }
  }

  // MARK: Conditions

  /// Whether the statement reads columns of the table, so that the policies for SELECT hold too.
  var reads: Bool { analyzer.dependencies.access[target.access[0].place].privileges.contains(.select) }

  func test(_ condition: Expression?, _ scope: Scope) throws(SQLError) -> TypedExpression {
    guard let condition else { return .constant(.boolean(true), .bool) }
    analyzer.clause = .whereClause
    let test = try analyzer.typing.coerceToBoolean(
      analyzer.expressions.analyze(condition, scope), clause: "WHERE", at: analyzer.location(condition))
    analyzer.conditions.append(test)
    return test
  }

  func allowed(_ policies: [Policy], for commands: [String], isCheck: Bool = false) throws(SQLError) -> TypedExpression
  {
    let outer = exchange(&analyzer.context.viewOwner, with: target.owner)
    defer { analyzer.context.viewOwner = outer }
    return analyzer.typing.conjunction(
      try commands.map { (command) throws(SQLError) in
        try analyzer.condition(policies, for: command, isCheck: isCheck && command != "select", on: target.relation)
      })
  }

  /// The statement's condition with those of views and policies. Where rows are secret, those come first.
  func visible(_ test: TypedExpression, for commands: [String]) throws(SQLError) -> TypedExpression {
    var tests = target.conditions.map(\.test) + [test]
    if let policies = target.policies { tests.insert(try allowed(policies, for: commands), at: 0) }
    guard target.isBarrier || target.policies != nil else {
      return analyzer.typing.conjunction(tests.flatMap(\.conjuncts))
    }
    let inOrder = tests.dropLast().reversed().reduce(test) {
      .caseWhen([.init(condition: $1, result: $0)], otherwise: nil, .bool)
    }
    return analyzer.typing.conjunction(tests.flatMap(\.conjuncts).filter(\.cannotFail) + [inOrder])
  }
}
