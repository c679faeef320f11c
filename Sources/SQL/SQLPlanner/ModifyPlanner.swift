import Metadata
import SQLTree
import SQLTypes

/// Plans UPDATE and DELETE of one table: on its tablets if they can do all of it, else as a `RowwisePlan`.
struct ModifyPlanner {
  private let rows: RowwisePlanner
  private let from: [FromNode]
  private let action: RowwisePlanner.Action
  /// The action's new values, and those of generated columns that follow from them.
  private var assigned: [Int: TypedExpression] = [:]
  private let condition: TypedExpression?
  /// MySQL's ORDER BY and LIMIT.
  private let orderBy: [SortKey]
  private let limit: TypedExpression?
  /// Whether triggers, policies, a view or `ComputedValues` need whole rows.
  private var isWatched: Bool
  /// See `RowwisePlan.Search`.
  private var regenerated: [ComputedValues.Generated] = []

  private var analyzer: Analyzer { rows.analyzer }
  private var table: TableDefinition { rows.table }
  private var target: Int { rows.target.relation }
  var columns: [Query.Column] { rows.returning.columns }

  /// - Parameter heir: a table that inherits from the named one, and is changed in its place.
  init(_ statement: UpdateStatement, _ analyzer: Analyzer, heir: TableDefinition? = nil) throws(SQLError) {
    try self.init(
      analyzer, statement.table, statement.alias, statement.with, statement.from, statement.condition,
      (statement.returning, statement.rowAliases), assignments: statement.assignments, statement.mysql, heir)
  }

  init(_ statement: DeleteStatement, _ analyzer: Analyzer, heir: TableDefinition? = nil) throws(SQLError) {
    try self.init(
      analyzer, statement.table, statement.alias, statement.with, statement.using, statement.condition,
      (statement.returning, statement.rowAliases), assignments: nil, statement.mysql, heir)
  }

  private init(
    _ analyzer: Analyzer, _ name: RelationName, _ alias: String?, _ with: WithClause?, _ items: [FromItem],
    _ written: Expression?, _ returning: ([SelectTarget], RowAliases), assignments: [Assignment]?,
    _ mysql: MySQLModification?,
    _ heir: TableDefinition?
  ) throws(SQLError) {
    let (event, isAmongItems) = (assignments == nil ? Trigger.Kind.delete : .update, mysql?.targets.isEmpty == false)
    isWatched =
      try analyzer.writes.isRowwise(name, event)
      || heir.map { !analyzer.planner.image.triggers(of: $0.id).isEmpty } == true
    if isAmongItems || mysql?.limit != nil { try analyzer.writes.refuseHeirs(of: name, event, in: "this change") }
    let rows = try RowwisePlanner(
      name, alias: alias, with, event, analyzer, among: isAmongItems ? items : nil,
      assigning: assignments?.first?.targets.first?.column, heir: heir)
    if !isAmongItems { try analyzer.applyHints(of: name, to: rows.target.relation) }
    let joined = isAmongItems ? rows.joined : try analyzer.analyzeFrom(items, rows.scope, outer: rows.outer)
    analyzer.clause = .whereClause
    orderBy = try analyzer.expressions.sortKeys(mysql?.orderBy ?? [], rows.scope)
    limit = try analyzer.rowCount(mysql?.limit, .limit, rows.scope)
    if !joined.isEmpty, limit != nil { throw analyzer.unsupported("LIMIT in a change over several tables") }
    // SET sees only the old row and FROM; RETURNING sees the new row and FROM.
    action = if let assignments { try rows.update(assignments, rows.scope) } else { rows.delete() }
    (from, condition) = CheckedRows(analyzer: analyzer).placed(
      joined, try written.map(rows.rowCondition), target: rows.target.relation, values: Array(action.values.values),
      limitedBy: limit == nil ? nil : orderBy)
    try rows.analyzeReturning(returning.0, returning.1)
    if !rows.returnedColumns.isEmpty { isWatched = true }
    self.rows = rows
    assigned = action.values
    if !rows.target.isView { try analyzer.writes.addGenerated(to: &assigned, table, relation: target) }
    if !isWatched { isWatched = try !rows.computedValues(assigning: Array(action.values.keys)).isEmpty }
    regenerated = try ComputedValues.generated(from: nullingKeys.flatMap(\.columns).map { $0 - 1 }, of: table, analyzer)
  }

  func plan(byRow: Bool) throws(SQLError) -> WritePlan {
    guard !byRow, !isWatched, !cascadesToItself, skipping == nil, analyzer.mysql?.contains(.warns) != true,
      var plan = try direct()
    else {
      var plan = try rowwise()
      (plan.replay, plan.replayMaySucceed) = (replay(), mayFailBeyondLimit)
      return .rowwise(plan)
    }
    if shiftsKeys || watchesXmin {
      plan.fallback = ([.unchangedRow] + (shiftsKeys ? [.uniqueViolation] : []), .rowwise(try rowwise()))
    }
    if plan.relation.tablets.count > 1, !givesKey { plan.lockOrder = try lockOrder() }
    return .modify(try keepingReferences(orElse: plan))
  }

  /// An ORM assigns all columns, but a reference that stays must neither be checked nor lock its parent. Tablets return no former
  /// values, so a first try checks nothing and fails if a reference changes.
  private func keepingReferences(orElse checking: ModifyPlan) throws(SQLError) -> ModifyPlan {
    let keys = checking.checks?.referencing.map(\.reference.key) ?? []
    let kept = Set(keys.flatMap(\.columns).map { $0 - 1 })
    // SQLite takes 0 and -0 for the same.
    guard !keys.isEmpty, !analyzer.dependencies.runsRoutines,
      !kept.contains(where: {
        [SQLType.float4.oid, SQLType.float8.oid].contains(table.columns[$0].type.withoutDomain.oid)
      }),
      !(Array(assigned.values) + [condition].compactMap(\.self) + rows.returning.values).contains(where: \.isVolatile),
      var plan = try direct(keeping: kept)
    else { return checking }
    plan.fallback = checking.fallback ?? ([], .modify(checking))
    plan.fallback?.states.append(.changedReference)
    // Only a rowwise write can tell which of a row's references have changed.
    if givesKey, keys.count > 1 { plan.fallback?.plan = .rowwise(try rowwise()) }
    plan.lockOrder = checking.lockOrder
    return plan
  }

  var cascadesToItself: Bool {
    keysLeadingBack.contains { $0.options.onDelete == .cascade } || !retestedColumns.isEmpty
      || !nulledColumns(in: rows.returning.values).isEmpty
  }

  /// Whether its table has a foreign key to the other planner's table, which is a different one.
  func refers(to other: ModifyPlanner) -> Bool {
    table.id != other.table.id
      && analyzer.planner.image.references(to: other.table.id).contains { $0.table.id == table.id }
  }

  private var keysLeadingBack: [ForeignKeyDefinition] {
    guard analyzer.mysql != nil, action.event == .delete, !givesKey else { return [] }
    return analyzer.planner.image.keysLeadingBack(to: table.id)
  }

  private var nullingKeys: [ForeignKeyDefinition] { keysLeadingBack.filter { $0.options.onDelete == .setNull } }

  private func nulledColumns(in values: [TypedExpression]) -> [Int] {
    guard case let nulled = nullingKeys.flatMap(\.columns), !nulled.isEmpty else { return [] }
    return analyzer.rangeTable.columns(in: values, of: [target]).flatMap { column -> [Int] in
      guard case .column(_, let index, _) = column else { return [] }
      return nulled.contains(index + 1) ? [index] : regenerated.first { $0.column == index }?.sources ?? []
    }
  }

  /// MariaDB finds all rows before it deletes one if it has to sort them, or if a subquery reads the table.
  private var retestedColumns: [Int] {
    guard let condition, case let columns = nulledColumns(in: [condition]), !columns.isEmpty,
      from.isEmpty || from == [.relation(target)], orderBy.isEmpty || followsKey
    else { return [] }
    let uses = analyzer.rangeTable.entries.count {
      if case .table(let other) = $0.source { other.id == table.id } else { false }
    }
    return uses > 1 || condition.isVolatile ? [] : columns
  }

  /// Whether ORDER BY is the order of the primary key.
  private var followsKey: Bool {
    let parts = analyzer.planner.image.primaryKey(of: table.id)?.parts ?? []
    let key = parts.map { analyzer.writes.column($0.column - 1, of: target) }
    return key.starts(with: orderBy.map(\.expression.unwrapped)) && Set(orderBy.map(\.isDescending)).count == 1
  }

  /// See `RowwisePlan.Search.counter`.
  private var counter: (column: Int, sequence: ObjectID)? {
    guard !rows.target.isView, let (column, sequence) = analyzer.writes.autoIncrement(of: table, analyzer.mysql),
      let value = action.values[column], value.unwrapped != analyzer.writes.column(column, of: target)
    else { return nil }
    return (column, sequence.id)
  }

  /// See `RowwisePlan.replayMaySucceed`. A replay fires no rules or statement triggers.
  private var mayFailBeyondLimit: Bool {
    limit != nil && action.values.values.contains { !$0.relations.isEmpty || $0.hasSubquery }
      && analyzer.planner.image.attachments[table.id]?.contains {
        $0.rule != nil || $0.trigger?.kind.contains(.row) == false
      } != true
  }

  /// See `RowwisePlan.replay`.
  private func replay() -> [RowwisePlan] {
    // In a join, MariaDB computes all values before it writes a row.
    guard analyzer.mysql != nil, counter != nil || mayFailBeyondLimit, !givesKey,
      from.isEmpty || from == [.relation(target)]
    else {
      return []
    }
    let frozenReads = analyzer.frozenReads
    (rows.postponesAllValues, rows.neededColumns) = (true, nil)
    defer { (rows.postponesAllValues, analyzer.frozenReads) = (false, frozenReads) }
    // Only a stepwise analysis continues the series of RAND(seed) from one row's query to the next.
    if action.values.values.contains(where: \.drawsFromSeries) { analyzer.steps.areNeeded = true }
    guard var plan = try? rowwise() else { return [] }
    (plan.isStepwise, plan.reinsertsRows) = (true, false)
    return [plan]
  }

  /// nil without IGNORE, and if the action of a foreign key could change the rows that are still to come.
  private var skipping: RowwisePlan.Skipping? {
    guard analyzer.mysql?.contains(.ignores) == true, !rows.target.isView, keysLeadingBack.isEmpty else { return nil }
    let own = table.foreignKeys.filter { key in
      key.referencedTableID == table.id
        && (action.event == .delete || key.referencedColumns.contains { assigned[$0 - 1] != nil })
    }
    guard action.event == .delete || own.allSatisfy({ [.noAction, .restrict].contains($0.options.onUpdate) }) else {
      return nil
    }
    return shiftsKeys || movesRows || !own.isEmpty ? .byRow : .inBatches
  }

  private var watchesXmin: Bool { rows.watchesXmin && !assigned.isEmpty }

  private var movesRows: Bool { !analyzer.writes.partitionColumns(table).isDisjoint(with: action.values.keys) }

  /// Whether new values of unique columns depend on the row, as in `id = id + 1`. Then a row may get a key that another
  /// row is about to lose, which SQLite refuses.
  private var shiftsKeys: Bool {
    let shifted = assigned.filter { !$1.relations.isEmpty && $1.unwrapped != analyzer.writes.column($0, of: target) }
      .keys
    guard !shifted.isEmpty, !givesKey else { return false }
    return analyzer.planner.image.indexes(of: table.id).filter(\.isAlwaysUnique).flatMap(\.parts).contains { part in
      guard let expression = part.expression else { return shifted.contains(part.column - 1) }
      if expression.isComputed { return shifted.contains { expression.expression.contains(table.columns[$0].name) } }
      return !table.columns(readBy: expression.storageExpression).isDisjoint(with: shifted)
    }
  }

  /// Whether the condition fixes every column of the primary key.
  private var givesKey: Bool {
    guard let key = analyzer.planner.image.rowKey(of: table.id) else { return false }
    var given: Set<Int> = []
    func isFixed(_ value: TypedExpression) -> Bool {
      guard value.relations.isEmpty else { return false }
      return !value.isVolatile
        || !UnrepeatableCalls.occur(in: value, routines: UnrepeatableCalls(analyzer.planner.callGraph))
    }
    for case .call(let call) in condition?.conjuncts ?? [] where call.signature.name == "=" && call.arguments.count == 2
    {
      let (left, right) = (call.arguments[0], call.arguments[1])
      if case .column(target, let index, _) = left, isFixed(right) { given.insert(index) }
      if case .column(target, let index, _) = right, isFixed(left) { given.insert(index) }
    }
    return key.parts.allSatisfy { given.contains($0.column - 1) }
  }

  /// Whether MySQL's LIMIT takes the first rows of a scan of the whole table. SQLite must not scan a narrower index instead.
  private var limitsTableScan: Bool {
    guard limit != nil, orderBy.isEmpty, !rows.target.isView else { return false }
    return scan(sortedBy: [])?.path.isScan == true
  }

  private func scanOrder(after keys: [SortKey]) -> [SortKey] { scan(sortedBy: keys)?.keys ?? [] }

  private func scan(sortedBy keys: [SortKey]) -> ScanOrder? {
    let paths = PathPlanner(analyzer.planner).paths(of: target, where: condition?.conjuncts ?? [], analyzer.rangeTable)
    return ScanOrder(paths, before: [], sortedBy: keys)
  }

  // MARK: - On the tablets

  /// nil if the tablets cannot do it. For a mirror table, the changes must be computed once for all copies.
  ///
  /// - Parameter kept: the columns of references. The plan fails if it would change one.
  private func direct(keeping kept: Set<Int> = []) throws(SQLError) -> ModifyPlan? {
    guard !table.isMirror, limit == nil, from.isEmpty, rows.commonTables.isEmpty, !movesRows else { return nil }
    let (image, values) = (analyzer.planner.image, assigned.sorted { $0.key < $1.key })
    // MySQL returns the rows in the order of its scan.
    if analyzer.mysql != nil, !rows.returning.values.isEmpty, image.hasPieces(table), !givesKey { return nil }
    var checks = try rows.referenceChecks(action.event, values.map(\.key))
    if !kept.isEmpty { checks = checks?.withoutReferencing }
    let computed = values.map(\.value) + [condition].compactMap(\.self)
    // Each tablet would compute a value of its own for `(SELECT random())`.
    if image.isDivided(table), (computed + rows.returning.values).contains(where: { $0.hasSubquery && $0.isVolatile }) {
      return nil
    }
    if let condition, condition.hasSubquery, condition.isVolatile, !image.shards(of: table.id, have: \.searchesOnce) {
      return nil
    }
    // Tablets return changed rows only, and a changed key must be known as it was. Only a single tablet undoes a failed shift.
    guard checks?.former.isEmpty != false, !image.isDivided(table) || !shiftsKeys && !watchesXmin,
      analyzer.writes.staysAtTablet(computed + rows.returning.values), TypedExpression.sharedSites(computed).isEmpty
    else { return nil }
    var writer = SQLWriter(rangeTable: analyzer.rangeTable, place: .storage, tables: [target: .written(0)])
    var sets: [(column: Int, value: SQLText)] = []
    // Only a client's statement is repeated to get its warnings, not that of a trigger or function.
    let mayProbe = image.featureLevel >= FeatureLevel.applications && analyzer.routine.variables == nil
    for (column, value) in values {
      let probes = mayProbe && action.values[column] != nil
      let new = try writer.expression(probes ? value.probingFits : value)
      sets.append((column, kept.contains(column) ? refusing(new, unlessSameAs: column) : new))
    }
    if watchesXmin {
      guard !computed.contains(where: \.isVolatile) else { return nil }
      let tests = sets.map { set -> SQLText in
        "\(name: table.columns[set.column].name) COLLATE BINARY IS (\(set.value))"
      }
      let refusal: SQLText = "pg_raise('\(trusted: SQLState.unchangedRow.rawValue)', 'the row keeps its xmin')"
      sets[0].value = "(CASE WHEN \(tests.joined(separator: " AND ")) THEN \(refusal) ELSE \(sets[0].value) END)"
    }
    let assignments: SQLText =
      action.event == .delete
      ? "" : " SET " + UnvalidatedChecks.sets(sets, of: table, analyzer.planner).joined(separator: ", ")
    var text: SQLText = action.event == .delete ? "DELETE FROM " : "UPDATE "
    let paths = PathPlanner(analyzer.planner)
    let filtered = paths.filtered(target, by: condition?.conjuncts ?? [], analyzer.rangeTable)
    writer.paths = paths
    let goal = SearchGoal(
      ignoresOrder: rows.returning.values.isEmpty && !shiftsKeys && !computed.contains(where: \.isVolatile))
    if !givesKey,
      let search = writer.plannedSearch(Select(targets: [], from: [.relation(target)], condition: condition), goal)
    {
      text += try writer.rows(search, between: assignments)
    } else {
      text += SQLText(slot: .table(0)) + assignments
      if let condition { text += " WHERE \(try writer.filter(condition))" }
    }
    let returned = rows.returning.values + writer.writtenColumns(checks?.written ?? [], of: table, target)
    text += try writer.returning(returned)
    var plan = ModifyPlan(
      event: action.event,
      relation: RelationAccess(table, filtered, image),
      template: writer.template(text, columnCount: returned.count), isKeyed: givesKey, checks: checks)
    let counting = analyzer.writes.updateCounting
    // Without a counting, shards would also write unchanged rows.
    if analyzer.mysql != nil { plan.template.counting = counting ?? RowCounting(changed: 1, unchanged: 1) }
    plan.relation.noteSearch(by: condition?.conjuncts ?? [], where: condition, analyzer.rangeTable, paths)
    let fixed = plan.template.columns(of: target, fixedBy: condition)
    plan.template.findWrittenKey(of: table, on: plan.relation.tablets, image) { fixed[$0] }
    // MySQL does not count a row that keeps its values, so a second run may compute them again.
    let isRepeatable =
      counting == nil ? condition?.isVolatile != true : !computed.contains(where: \.isVolatile)
    let entries = filtered.flatMap { EntryPlanner($0, image, paths, analyzer.planner.session.rules) }
    plan.relation.searches = entries?.searches(isRepeatable: isRepeatable) ?? []
    if case let wanted = plan.relation.sessionExpressions, !wanted.isEmpty,
      !(computed + rows.returning.values).contains(where: \.mayChangeSession)
    {
      plan.sessionExpressions = wanted
    }
    if action.event == .update, EntryLayout.columns(below: table, image).isDisjoint(with: assigned.keys) {
      plan.template.entryEffect = .unchanged
    }
    if let counter, let value = assigned[counter.column] {
      guard givesKey, value.relations.isEmpty, !value.isVolatile,
        !image.missesDuplicates(in: counter.column, of: table.id),
        let parameter = try analyzer.writes.rowParameter(value.probingFits)
      else { return nil }
      plan.counter = (counter.sequence, parameter)
    }
    return plan
  }

  private func refusing(_ new: SQLText, unlessSameAs column: Int) -> SQLText {
    let old = SQLText(name: table.columns[column].name)
    let refusal: SQLText = "pg_raise('\(trusted: SQLState.changedReference.rawValue)', 'a reference changes')"
    return "(CASE WHEN \(old) COLLATE BINARY IS (\(new)) THEN \(old) ELSE \(refusal) END)"
  }

  /// See `ModifyPlan.lockOrder`.
  private func lockOrder() throws(SQLError) -> [QueryPlan] {
    var planner = analyzer.planner
    guard condition?.isVolatile != true, planner.image.featureLevel >= FeatureLevel.rowLocks else { return [] }
    planner.earlierRows = nil
    var query = Query(Select(targets: rows.identity, from: [.relation(target)], condition: condition))
    if analyzer.writes.staysAtTablet(orderBy.map(\.expression)) { query.orderBy = orderBy }
    if analyzer.mysql != nil { query.orderBy += scanOrder(after: query.orderBy) }
    let lock = LockPlanner(analyzer: analyzer).rowLock(
      target, table, action.event == .delete ? .update : .noKeyUpdate, tabletColumn: 0,
      keyColumns: Array(1..<rows.identity.count))
    let search = QueryPlanner(rangeTable: analyzer.rangeTable, planner: planner, query: query)
    var plan = try search.plan()
    plan.rowLocks = RowLocks(targets: [lock], wait: .block, visibleColumns: 0, isSorted: !query.orderBy.isEmpty).placed(
      by: search)
    return [plan]
  }

  // MARK: - Row by row

  /// Whether a function or variable in WHERE sees the earlier writes, so that the search cannot apply LIMIT. MySQL tests rows between its writes
  /// unless it has to sort them.
  private var countsRowsLate: Bool {
    guard analyzer.steps.isStepwise, let condition, !cascadesToItself, !rows.target.isView,
      rows.target.named.id == table.id
    else { return false }
    if case .constant(.integer(...1), _)? = limit?.unwrapped { return false }
    if orderBy.isEmpty, !analyzer.changing.variables.isEmpty, condition.usesVariable { return true }
    return (orderBy.isEmpty || action.event == .delete && followsKey)
      && ProgramReach(of: rows.volatileRoutines(in: condition), in: analyzer.planner.callGraph).tables.contains(
        table.id)
  }

  /// See `SkippedRowChecks`. A rule may replace the update.
  private var maySkipRows: Bool {
    action.event == .update && analyzer.planner.earlierRows?.overwritten.contains(table.id) == true
      && !rows.target.isView && analyzer.planner.image.attachments[table.id]?.contains { $0.rule != nil } != true
  }

  /// Whether a second run of the search or of the policies could have effects, or other results.
  private func isVolatile(where test: TypedExpression) -> Bool {
    var query = Query(Select(targets: Array(action.values.values), from: [.relation(target)] + from, condition: test))
    query.commonTables = rows.commonTables
    return query.isVolatile(analyzer.rangeTable) || !analyzer.dependencies.volatileRoutines.isEmpty
  }

  /// In a DELETE from several tables, SET NULL waits for the last table, so a trigger's query would read the former values.
  private func refuseReadsOfPendingNulls() throws(SQLError) {
    let image = analyzer.planner.image
    let triggers = image.triggers(of: table.id).filter { image.mysqlOrder(of: $0) != nil }.compactMap(\.trigger).filter
    {
      $0.firing != "D" && $0.kind.contains(.delete) && !(givesKey && $0.kind.contains(.before))
    }
    let reach = ProgramReach(of: triggers.map(\.functionID), in: analyzer.planner.callGraph)
    guard reach.tables.contains(table.id) else { return }
    for key in image.keysLeadingBack(to: table.id) where key.options.onDelete == .setNull {
      let nulled = key.columns.map { $0 - 1 }
      let generated = try ComputedValues.generated(from: nulled, of: table, analyzer).map(\.column)
      guard (nulled + generated).contains(where: { reach.mayRead(column: table.columns[$0].name) }) else { continue }
      throw SQLError(
        .featureNotSupported,
        "DELETE from several tables is not supported if a trigger reads a column that foreign key \"\(key.name)\" sets to NULL",
        hint: "Delete from one table at a time.")
    }
  }

  private var joined: Set<Int> { Set(from.flatMap(\.relations)).subtracting([target]) }

  private func search(
    _ action: RowwisePlanner.Action, where condition: TypedExpression, order: [SortKey], limit: TypedExpression?
  )
    throws(SQLError) -> RowwisePlan.Search
  {
    var (items, test) = ([.relation(target)] + from, condition)
    if !rows.joined.isEmpty {
      // An outer join may find no row of the table.
      (items, test) = (from, .and(test.conjuncts + [.isNull(rows.identity[1], isNegated: true)]))
    }
    // Two statements that each share a row which they are about to change would deadlock.
    let strength: RowLockStrength = rows.isOneOfSeveral ? .noKeyUpdate : .share
    let locked = analyzer.mysql == nil ? [] : joined.sorted().map { (relation: $0, strength: strength) }
    return try rows.search([action], from: items, where: test, order: order, limit: limit, locking: locked)
  }

  /// - Parameter isOneOfSeveral: MySQL's statement changes other tables too.
  func rowwise(isOneOfSeveral: Bool = false) throws(SQLError) -> RowwisePlan {
    rows.others = analyzer.rangeTable.columns(in: rows.returning.values, of: joined)
    let (cascadesToItself, retested) = (cascadesToItself, retestedColumns)
    if let limit, !retested.isEmpty { rows.others = [limit] }
    rows.skipping = isOneOfSeveral ? nil : skipping
    rows.reinsertsRows = !rows.target.isView && shiftsKeys && rows.skipping == nil
    rows.counting = analyzer.writes.updateCounting
    rows.isOneOfSeveral = isOneOfSeveral
    if isOneOfSeveral, analyzer.mysql != nil, action.event == .delete, !cascadesToItself {
      try refuseReadsOfPendingNulls()
    }
    if !isWatched, counter == nil, !rows.postponesAllValues, action.orderedColumns.isEmpty, !movesRows,
      !rows.reinsertsRows,
      !analyzer.dependencies.runsRoutines,
      !rows.tracksRows, !watchesXmin, !maySkipRows, !limitsTableScan, rows.skipping == nil,
      !cascadesToItself || rows.returning.values.isEmpty && retested.isEmpty
    {
      try rows.narrow(to: action)
    }
    let commands = [action.event == .delete ? "delete" : "update"] + (rows.reads ? ["select"] : [])
    var (action, own) = (action, condition ?? .constant(.boolean(true), .bool))
    var lateLimit: Int?
    let ruled = rows.postponesAllValues ? nil : RulePlanner(rows, action.event)
    // LIMIT must take the same rows in each search.
    let ruledOrder = ruled == nil || limit == nil || rows.target.isView ? nil : orderBy + scanOrder(after: orderBy)
    let rules = try ruled?.plan(&action, from: from, where: condition) { (action) throws(SQLError) in
      try self.search(action, where: rows.visible(own, for: commands), order: ruledOrder ?? orderBy, limit: limit)
    }
    if let limit, countsRowsLate {
      lateLimit = rows.others.count
      rows.others.append(limit)
    }
    // MySQL's ORDER BY and LIMIT take the rows that meet the whole condition.
    if limit == nil && orderBy.isEmpty || lateLimit != nil {
      let scan = ScanCondition(of: [.relation(target)] + from, analyzer)
      own = rows.postpone(own, and: scan?.conjunctsOnChangedSettings(of: own, writing: table.id) ?? [], to: &action)
    }
    var test = try rows.visible(own, for: commands)
    if limit == nil, orderBy.isEmpty { test = rows.postponeVisibility(test, to: &action) }
    action.values = action.values.mapValues(\.warningOfFits)
    // With triggers, keys are checked row by row. MySQL shifts them, and cascades, in the order of the primary key.
    let isInKeyOrder =
      analyzer.mysql != nil
      && (isWatched && rows.reinsertsRows || rows.postponesAllValues && counter != nil || cascadesToItself
        || lateLimit != nil)
      && orderBy.isEmpty || limitsTableScan && condition == nil && table.partitioning == nil
    var order =
      isInKeyOrder
      ? rows.identity.dropFirst().map { SortKey(expression: $0, isDescending: false, nullsFirst: true) } : orderBy
    // The order decides which of two conflicting rows is skipped.
    if rows.skipping != nil, !isInKeyOrder { order += scanOrder(after: order) }
    var search = try search(action, where: test, order: ruledOrder ?? order, limit: lateLimit == nil ? limit : nil)
    (search.lateLimit, search.counter) = (lateLimit, counter)
    (search.cascadesToItself, search.isLimited) = (cascadesToItself, limit != nil)
    (search.nullingKeys, search.retestedColumns, search.regenerated) = (nullingKeys, retested, regenerated)
    var plan = try rows.complete(.search(search))
    if let rules { plan.rules = rules }
    if maySkipRows, search.actions[0].late == nil, !isVolatile(where: test) {
      // Only a tablet can compute a generated column that reads a system column.
      search.skippedRowChecks = try? SkippedRowChecks(table, assigned: search.newColumns, analyzer)
      plan.source = .search(search)
    }
    if search.cascadesToItself { plan.isRepeatable = false }
    return plan
  }
}
