import Metadata
import SQLTree
import SQLTypes

/// Builds a `RulePlan`.
struct RulePlanner {
  private let rows: RowwisePlanner
  private let rules: [Attachment]
  private var analyzer: Analyzer { rows.analyzer }
  private var table: TableDefinition { rows.table }

  /// nil if the event has no rules. A child table follows those of the table that the statement names.
  init?(_ rows: RowwisePlanner, _ event: Trigger.Kind) {
    let id = rows.isHeir ? rows.target.named.id : rows.table.id
    let all = rows.analyzer.planner.image.attachments[id] ?? []
    self.rows = rows
    rules = all.filter { $0.rule.map { $0.kind.contains(event) && $0.firing != "D" } == true }.sorted {
      $0.name < $1.name
    }
    if rules.isEmpty { return nil }
  }

  func plan(_ source: InsertPlan.Source, of inserter: InsertPlanner) throws(SQLError) -> RulePlan {
    var volatile: [Int] = []
    switch source {
    case _ where analyzer.mysql != nil: break
    case .values(let values): volatile = inserter.columnsOutsideOfList.filter { values[0][$0].isVolatile }
    case .query(_, let slots), .rows(let slots):
      for case (let column, .value(let value)) in slots.enumerated() where value.isVolatile { volatile.append(column) }
    }
    var plan = try plan(volatileColumns: Set(volatile)) { _, _, _ in }
    plan.keepsRows = analyzer.mysql != nil
    return plan
  }

  /// For an UPDATE or DELETE. Takes `RulePlan.ownValues` out of the action.
  ///
  /// - Parameters:
  ///   - others: its FROM or USING.
  ///   - search: plans its search for an action.
  func plan(
    _ action: inout RowwisePlanner.Action, from others: [FromNode], where condition: TypedExpression?,
    search: (RowwisePlanner.Action) throws(SQLError) -> RowwisePlan.Search
  ) throws(SQLError) -> RulePlan {
    // A command gets all its rows at once.
    let wasStepwise = exchange(&analyzer.steps.isStepwise, with: false)
    defer { analyzer.steps.isStepwise = wasStepwise }
    let tests = rows.target.conditions.map(\.test) + [condition ?? .constant(.boolean(true), .bool)]
    let readsTable =
      analyzer.mysql != nil || !analyzer.rangeTable.columns(in: tests, of: [rows.target.relation]).isEmpty
    let volatile = Set(action.values.filter(\.value.isVolatile).keys)
    let given = action
    let hasFormerRule = rules.contains { attachment in
      attachment.rule.map { analyzer.planner.image.isFormerRule(attachment.id, $0) } == true
    }
    let volatileValues = volatile.compactMap { given.values[$0] }
    let areEarly = volatileValues.contains(where: hasPartThatRunsOnce)
    let testedFirst = hasFormerRule || areEarly ? [] : rules.filter { $0.rule?.condition.isEmpty == false }
    func values(of columns: some Sequence<Int>) throws(SQLError) -> RowwisePlan.LateValues? {
      let late = given.values.filter { volatile.contains($0.key) && columns.contains($0.key) }
      let foundHiddenRows = exchange(&rows.findsHiddenRows, with: true)
      defer { rows.findsHiddenRows = foundHiddenRows }
      return late.isEmpty ? nil : try rows.lateValues(late.sorted { $0.key < $1.key })
    }
    // This also adds the operands of all volatile values to the searches.
    let allValues = testedFirst.isEmpty || analyzer.mysql != nil ? nil : try values(of: volatile)
    var plan = try plan(volatileColumns: volatile, needsRowNames: !readsTable) {
      (command, read, namesRow) throws(SQLError) in
      guard readsTable || namesRow else {
        let one = TypedExpression.constant(.integer(1), .int4)
        var query = Query(Select(targets: [one], from: others, condition: analyzer.typing.conjunction(tests)))
        query.commonTables = rows.commonTables
        return command.rows = .withoutTable(
          try QueryPlanner(rangeTable: analyzer.rangeTable, planner: analyzer.planner, query: query).plan())
      }
      var own = given
      let isLate = allValues != nil && testedFirst.map(\.id).contains(command.ruleID)
      if isLate { command.values = try values(of: command.reads.keys) }
      for column in isLate ? volatile : volatile.subtracting(read) { own.values[column] = rows.row[column] }
      command.rows = .found(try search(own))
    }
    for attachment in testedFirst where allValues != nil {
      plan.conditionValues[attachment.id] = try values(of: plan.conditionReads[attachment.id, default: [:]].keys)
      if attachment.rule?.kind.contains(.instead) == true { plan.ownValues = allValues }
    }
    for column in plan.ownValues?.columns ?? [] { action.values[column] = rows.row[column] }
    plan.hasLateSubquery = allValues != nil && volatileValues.contains(where: \.hasSubquery)
    if areEarly { plan.earlyEffects = effects(of: volatileValues) }
    // The statement does not search a view that has rules.
    plan.repeatsSearch = plan.commands.count > (rows.target.isView ? 1 : 0) && !hasFormerRule || plan.hasLateSubquery
    return plan
  }

  /// Whether it is a volatile subquery that names no outer column.
  private func runsOnce(_ part: TypedExpression) -> Bool {
    guard case .subquery(let subquery) = part else { return false }
    return subquery.query.isVolatile(analyzer.rangeTable)
      && QueryWalker.outerRelations(of: subquery.query, analyzer.rangeTable).isEmpty
  }

  /// A query for each row would repeat such a subquery, or a volatile query of WITH.
  private func hasPartThatRunsOnce(_ value: TypedExpression) -> Bool {
    guard value.hasSubquery else { return false }
    var with = Query(Select(targets: []))
    with.commonTables = rows.commonTables
    var found = with.isVolatile(analyzer.rangeTable)
    let walker = QueryWalker(rangeTable: analyzer.rangeTable)
    walker.onExpression = { if $0.contains(intoQueries: false, runsOnce) { found = true } }
    walker.walk(Query(Select(targets: [value])))
    return found
  }

  private func effects(of values: [TypedExpression]) -> RulePlan.Effects? {
    let needs = analyzer.dependencies
    guard analyzer.mysql == nil, !needs.advancedSequences.isEmpty || !needs.volatileRoutines.isEmpty else { return nil }
    var rangeTable = analyzer.rangeTable
    let rest = values.map { rangeTable.replace(in: $0) { runsOnce($0) ? .constant(.null, $0.type) : nil } }
    return rest.contains(where: \.isVolatile) ? .forEachRow : .once
  }

  private func plan(
    volatileColumns: Set<Int>, needsRowNames: Bool = false,
    planRows: (inout RulePlan.Command, _ read: Set<Int>, _ namesRow: Bool) throws(SQLError) -> Void
  ) throws(SQLError) -> RulePlan {
    var plan = RulePlan(volatileColumns: volatileColumns)
    // Most writes need not know what their rules read.
    let isNeeded =
      needsRowNames || analyzer.routine.variables?.joinsRuleRows == true || !volatileColumns.isEmpty
      || table.columns.contains(where: \.isGenerated)
    func mentions(in text: String) throws(SQLError) -> RowMentions {
      RowMentions(isNeeded ? try analyzer.planner.parse(text).map { .statement($0.statement) } : [])
    }
    var (conditions, commands) = ([ObjectID: RowMentions](), [(rule: ObjectID, text: String, mentions: RowMentions)]())
    for attachment in rules {
      guard let rule = attachment.rule else { continue }
      conditions[attachment.id] = try mentions(in: "SELECT " + rule.condition)
      for text in rule.arguments { commands.append((attachment.id, text, try mentions(in: text))) }
    }
    let all = Array(conditions.values) + commands.map(\.mentions)
    func isRead(_ column: ColumnDefinition) -> Bool { all.contains { $0.count(ofNew: column.name) > 0 } }
    if table.columns.contains(where: { $0.isGenerated && isRead($0) }) {
      plan.generated = try ComputedValues.generated(from: Array(table.columns.indices), of: table, analyzer).filter {
        isRead(table.columns[$0.column])
      }
    }
    func reads(_ mentions: RowMentions) -> [Int: Int] {
      var counts: [Int: Int] = [:]
      for column in table.columns.indices {
        let readers = [column] + plan.generated.filter { $0.sources.contains(column) }.map(\.column)
        counts[column] = readers.reduce(0) { $0 + mentions.count(ofNew: table.columns[$1].name) }
      }
      return counts.filter { $0.value > 0 }
    }
    plan.conditionReads = conditions.mapValues(reads)
    for (rule, text, own) in commands {
      let both = [own, conditions[rule]].compactMap(\.self)
      var command = RulePlan.Command(ruleID: rule, text: text, reads: reads(own))
      try planRows(&command, Set(both.flatMap { reads($0).keys }), both.contains(where: \.namesRow))
      plan.commands.append(command)
    }
    return plan
  }
}

extension RulePlan.Command {
  /// Its `reads` within a command of a further rule, into which PostgreSQL copies each of its values as often as that one reads it.
  ///
  /// - Parameters:
  ///   - statement: the command's tree, which writes to `target`.
  ///   - table: the table of its own rule.
  package func reads(
    within further: [Int: Int], _ statement: Statement, target: TableDefinition, table: TableDefinition
  ) -> [Int: Int] {
    var values: [(column: String, value: Expression)] = []
    if case .update(let update) = statement {
      values = update.assignments.filter { $0.targets.count == 1 }.map { ($0.targets[0].column, $0.value) }
    } else if case .insert(let insert) = statement, case .query(let source) = insert.source {
      // A SELECT or a list of several rows is computed as a whole.
      let row = (source.plainValues?.count == 1 ? source.plainValues?[0] ?? [] : []).flatMap { value -> [Expression] in
        guard case .column(let name, true, _) = value, name == ["new"] || name == ["old"] else { return [value] }
        return table.declaredColumns.map { .column(name + [$0.name], isStar: false, location: -1) }
      }
      values = Array(
        zip(insert.columns.isEmpty ? target.declaredColumns.map(\.name) : insert.columns.map(\.column), row))
    }
    var counts = reads
    for (name, value) in values {
      guard let number = target.columnNumber(name) else { continue }
      let mentions = RowMentions([.expression(value)])
      for column in reads.keys {
        counts[column]? +=
          mentions.count(ofNew: table.columns[column].name) * (further[number - 1, default: 0] - 1)
      }
    }
    return counts.filter { $0.value > 0 }
  }
}

extension PlanParameter {
  fileprivate var isVolatile: Bool {
    switch self {
    case .nextValue: true
    case .expression(let expression): !expression.isStable
    default: false
    }
  }
}
