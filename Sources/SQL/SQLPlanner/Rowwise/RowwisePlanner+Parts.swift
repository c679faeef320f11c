import Metadata
import SQLTree
import SQLTypes

// The queries and the tablets' SQL that a `RowwisePlan` consists of.
extension RowwisePlanner {
  private var image: Image { analyzer.planner.image }

  /// Without triggers and the like, only RETURNING, foreign keys and MySQL's count of changed rows look at a row.
  func narrow(to action: Action) throws(SQLError) {
    let assigned = try assigned(by: Array(action.values.keys))
    let checks = try referenceChecks(action.event, assigned)
    var needed = Set((checks?.written ?? []) + (counting == nil ? [] : assigned))
    for case .column(_, let index, _) in analyzer.rangeTable.columns(in: returning.values, of: [target.relation]) {
      needed.insert(index)
    }
    neededColumns = table.columns.indices.filter(needed.contains)
  }

  /// - Parameter others: joined tables whose rows are locked too.
  func search(
    _ given: [Action], from: [FromNode], where condition: TypedExpression?, order: [SortKey] = [],
    limit: TypedExpression? = nil, locking others: [(relation: Int, strength: RowLockStrength)] = []
  ) throws(SQLError) -> RowwisePlan.Search {
    noteFrozenReads(given, from: from, where: condition, isSorted: !order.isEmpty, limit: limit)
    let readLocks = try readLocks(given, from: from, where: condition, order: order)
    var (actions, late) = (given, [RowwisePlan.LateValues?]())
    for place in actions.indices { late.append(try postponeValues(of: &actions[place])) }
    func chosen(_ value: (Int) -> TypedExpression) -> TypedExpression {
      guard actions[0].condition != nil else { return value(0) }
      return .caseWhen(
        actions.indices.map { .init(condition: actions[$0].condition!, result: value($0)) }, otherwise: nil,
        value(0).type)
    }
    let (row, oldColumns) = (row, neededColumns ?? Array(table.columns.indices))
    let newColumns = row.indices.filter { column in actions.contains { $0.values[column] != nil } }
    let new = newColumns.map { column in chosen { actions[$0].values[column] ?? row[column] } }
    let number = chosen { .constant(.integer(Int64($0)), .int4) }
    var targets = [identity, [number], oldColumns.map { row[$0] }, new, self.others].flatMap { $0 }
    var locks: [RowLocks.Target] = []
    if !target.isView {
      let strength: RowLockStrength = new.isEmpty ? .update : .noKeyUpdate
      locks = [
        LockPlanner(analyzer: analyzer).rowLock(
          target.relation, table, strength, tabletColumn: 0, keyColumns: Array(1..<identity.count))
      ]
    }
    for (id, strength) in others {
      guard case .table(let other) = analyzer.rangeTable[id].source else { continue }
      let (first, (tablet, keys)) = (targets.count, LockPlanner(analyzer: analyzer).identify(id, other))
      targets += [tablet] + keys
      locks.append(
        LockPlanner(analyzer: analyzer).rowLock(
          id, other, strength, tabletColumn: first, keyColumns: keys.indices.map { first + 1 + $0 }))
    }
    var select = Select(targets: targets, from: from, condition: condition)
    VariableOrder(analyzer: analyzer).startWithInitialValues(&select)
    var query = Query(select)
    (query.commonTables, query.orderBy, query.limit) = (commonTables, order, limit)
    if from != [.relation(target.relation)], !target.isView, !keepsSourceOrder {
      let (tablet, key) = (identity.prefix(image.isDivided(table) ? 1 : 0), identity.dropFirst())
      query.orderBy = (image.isSplit(table.id) ? key + tablet : tablet + key).map {
        SortKey(expression: $0, isDescending: false, nullsFirst: true)
      }
    }
    let planner = QueryPlanner(
      rangeTable: analyzer.rangeTable, planner: analyzer.planner, query: query, isMySQL: analyzer.mysql != nil)
    var plan = try planner.plan()
    plan.readLocks = readLocks
    plan.hidesWrites =
      conflictClause == nil && analyzer.planner.earlierRows?.areHidden(from: plan, target: table.id) == true
    if given[0].event == .update, joined.isEmpty { plan = plan.lockingOnlyRepeatableReads }
    let rowLocks =
      locks.isEmpty || image.featureLevel < FeatureLevel.rowLocks
      ? nil
      : RowLocks(
        targets: locks, wait: .block, visibleColumns: query.columns.count, isSorted: !order.isEmpty || keepsSourceOrder
      ).placed(by: planner)
    // Shards cannot lock for MERGE, whose outer join may find no row.
    if actions[0].condition == nil || from[0] == .relation(target.relation) { plan.rowLocks = rowLocks }
    return RowwisePlan.Search(
      query: plan,
      relation: target.isView
        ? nil
        : RelationAccess(
          table, target.relation, where: condition?.conjuncts ?? [], analyzer.rangeTable, analyzer.planner),
      keyCount: identity.count - 1, oldColumns: oldColumns, newColumns: newColumns, otherCount: self.others.count,
      actions: zip(actions, late).map { ($0.event, Set(texts: $0.values.keys.map { table.columns[$0].name }), $1) },
      rowLocks: rowLocks
    )
  }

  /// For all that a search and its late values read, except the tables of FROM, which the search locks itself.
  private func readLocks(_ actions: [Action], from: [FromNode], where condition: TypedExpression?, order: [SortKey])
    throws(SQLError) -> [ReadLock]
  {
    guard analyzer.mysql != nil else { return [] }
    let values = actions.flatMap { $0.values.sorted { $0.key < $1.key }.map(\.value) }
    var query = Query(Select(targets: actions.compactMap(\.lateCondition) + values, from: from, condition: condition))
    (query.commonTables, query.orderBy) = (commonTables, order)
    let tables = query.ownRelations.filter { if case .table = analyzer.rangeTable[$0].source { true } else { false } }
    return try ReadLockPlanner.plan(query, analyzer, locked: tables, target: target.relation)
  }

  /// Inserts whole rows, except those in conflict.
  private func insertion(from source: RowwisePlan.Source) throws(SQLError) -> InsertPlan {
    var statement = InsertStatement(table: RelationName(name: table.name), columns: [], source: .defaultValues)
    (statement.onConflict, statement.mysql) = (conflictClause, analyzer.mysql)
    statement.onConflict?.action = .nothing
    statement.returning = table.columns.map {
      SelectTarget(expression: .column([$0.name], isStar: false, location: -1))
    }
    analyzer.use(analyzer.writes.root(of: table))
    // The plan depends on their routines.
    _ = try ComputedValues(.all, of: table, analyzer)
    // Another analyzer: the statement needs no privilege to read what this returns.
    let own = Analyzer(planner: analyzer.planner, text: analyzer.context.text)
    own.written.hasFittedRows = if case .rows(.rows, _) = source { false } else { true }
    let plan = try InsertPlanner(statement, own, into: table).finish(.rows(slots: [])).0
    analyzer.dependencies.useFunctions(of: plan.checks)
    return plan
  }

  /// - Parameter checksOldRows: whether a row that policies protect is an error, as the search does not skip it.
  func complete(_ source: RowwisePlan.Source, conflict: (RowwisePlan.Search, Int)? = nil, checksOldRows: Bool = false)
    throws(SQLError) -> RowwisePlan
  {
    let width = analyzer.rangeTable[target.relation].columns.count
    let hidden = analyzer.rangeTable[target.relation].columns.enumerated().dropFirst(table.columns.count).map {
      index, column -> RowwisePlan.HiddenColumn in
      returnedColumns[index]
        ?? (column.name == RangeTable.rowColumn
          ? .rowNumber : column.name == RangeTable.tabletColumn ? .tablet : .partition)
    }
    var plan = RowwisePlan(table: table, isView: target.isView, source: source, hidden: hidden, conflict: conflict)
    (plan.reinsertsRows, plan.isOneOfSeveral, plan.counting) = (reinsertsRows, isOneOfSeveral, counting)
    (plan.isHeir, plan.isStepwise, plan.tracksRows) = (isHeir, analyzer.steps.isStepwise, tracksRows)
    (plan.skipping, plan.watchesXmin) = (skipping, watchesXmin)
    plan.hasReadingCondition = ([table] + image.leaves(of: table.id)).contains {
      image.triggers(of: $0.id).contains { $0.conditionMayRead(in: image) }
    }
    for (column, time) in analyzer.written.updateTimes[table.id] ?? [] {
      if let value = try analyzer.writes.rowParameter(time) { plan.updateTimes.append((column, value)) }
    }
    let mayMove = reinsertsRows || neededColumns == nil && (image.isDivided(table) || table.partition != nil)
    let events = plan.events + (mayMove && plan.events.contains(.update) ? [.insert, .delete] : [])
    if events.contains(.insert), !target.isView { plan.insertion = try insertion(from: source) }
    for event in Set(events) where event != .insert && !target.isView {
      plan.changes[event] = try change(event, plan.search!)
    }
    for event in plan.events {
      plan.nullReplacements += try analyzer.writes.nullReplacements(after: event, table)
      plan.checks += try checks(event, ofOldRows: checksOldRows, isMerge: plan.search?.isMerge == true)
    }
    plan.isRepeatable = neededColumns != nil && !isOneOfSeveral && plan.search?.rowLocks?.targets.count == 1
    guard !returning.values.isEmpty else { return plan }
    try refuseRules(Trigger.Kind(plan.events), only: .instead, in: "RETURNING")
    plan.returnsRowNumbers = analyzer.rangeTable.readsRowNumber(of: target.relation, in: returning.values)
    if plan.returnsRowNumbers, plan.events.contains(.insert) { throw .unknownRowNumber }
    let values = returning.values.map { value in
      analyzer.rangeTable.replace(in: value) { part in
        others.firstIndex(of: part).map { .column(relation: target.relation, index: width + $0, part.type) }
      }
    }
    let slots = values.compactMap { value -> InsertSlot? in
      if case .column(target.relation, let index, _) = value {
        .source(index)
      } else {
        value.planParameter.map { .value($0) }
      }
    }
    plan.returning = slots.count == values.count ? .values(slots) : .query(try overGivenRows(values))
    if slots.count < values.count { plan.isRepeatable = false }
    return plan
  }

  private func checks(_ event: Trigger.Kind, ofOldRows: Bool, isMerge: Bool) throws(SQLError) -> [RowwisePlan.Check] {
    var tests: [(RowwisePlan.Check.Moment, TypedExpression, SQLError)] = []
    let command = event.events[0].lowercased()
    if let policies = target.policies {
      if ofOldRows, event != .insert {
        tests.append((.old, try allowed(policies, for: [command]), policyViolation(.old)))
      }
      // Generated columns have their values only in the tablet.
      let moment: RowwisePlan.Check.Moment = table.columns.contains(where: \.isGenerated) ? .written : .new
      if event != .delete {
        // MERGE reads the rows that it inserts only to return them.
        let readsNewRows = reads && !(isMerge && event == .insert && returning.values.isEmpty)
        tests.append(
          (
            moment, try allowed(policies, for: [command] + (readsNewRows ? ["select"] : []), isCheck: true),
            policyViolation(.new)
          ))
      }
    }
    for (view, test, isChecked) in target.conditions where isChecked && event != .delete {
      tests.append(
        (.written, test, SQLError(SQLState(rawValue: "44000"), "new row violates check option for view \"\(view)\"")))
    }
    return try tests.map { (moment, test, error) throws(SQLError) in
      .init(
        event: event, moment: moment, query: try overGivenRows([row[0]], where: .booleanTest(test, .isNotTrue)),
        error: error)
    }
  }

  func policyViolation(_ moment: RowwisePlan.Check.Moment) -> SQLError {
    SQLError(
      .insufficientPrivilege,
      "new row violates row-level security policy \(moment == .old ? "(USING expression) " : "")for table \"\(table.name)\""
    )
  }

  func overGivenRows(_ values: [TypedExpression], where condition: TypedExpression? = nil, _ entries: RangeTable? = nil)
    throws(SQLError)
    -> QueryPlan
  {
    var rangeTable = entries ?? analyzer.rangeTable
    rangeTable.extend(
      target.relation, with: others.enumerated().map { .init(name: "_kunlog_other_\($0)", type: $1.type) })
    rangeTable.replace(
      target.relation, .virtual(VirtualRelation(given: RowwisePlan.givenName, rangeTable[target.relation].columns)))
    var query = Query(Select(targets: values, from: [.relation(target.relation)], condition: condition))
    query.commonTables = commonTables
    return try QueryPlanner(rangeTable: rangeTable, planner: analyzer.planner, query: query).plan()
  }

  // MARK: Changes by key

  /// These columns, and the generated ones that follow them.
  private func assigned(by named: [Int]) throws(SQLError) -> [Int] {
    let generated = try analyzer.writes.generatedValues(table, of: target.relation)
    return Set(named + generated.filter { $0.1.reads(named, of: target.relation) }.map(\.0)).sorted()
  }

  /// What the compute node must compute for an UPDATE of these columns.
  func computedValues(assigning named: [Int]) throws(SQLError) -> ComputedValues {
    guard refill != nil || !named.isEmpty else { return ComputedValues() }
    return try ComputedValues(refill.map { .refill($0) } ?? .following(named), of: table, analyzer)
  }

  func referenceChecks(_ event: Trigger.Kind, _ assigned: [Int]) throws(SQLError) -> ReferenceChecks? {
    guard event != .delete else { return ReferenceChecks(deletingFrom: table, analyzer.planner) }
    let checks = try ReferenceChecks(writing: table, assigned: Set(assigned), analyzer.planner)
    analyzer.dependencies.useFunctions(of: checks)
    return checks
  }

  private func change(_ event: Trigger.Kind, _ search: RowwisePlan.Search) throws(SQLError) -> RowwisePlan.KeyedChange {
    // A trigger may change any column, also of a row that arrives in another partition.
    let isOpen = ([table] + image.leaves(of: table.id)).flatMap { image.triggers(of: $0.id) }.compactMap(\.trigger)
      .contains {
        $0.kind.contains([.before, .row, .update])
          || table.partitioning != nil && $0.kind.contains([.before, .row, .insert])
      }
    let (row, keys) = (row, Array(identity.dropFirst()))
    let given = row.indices.filter { index in
      event == .update && refill == nil
        && (isOpen && neededColumns == nil
          || search.actions.contains { $0.event == .update && $0.columns.contains(table.columns[index].name) })
    }
    let computed = try event == .update ? computedValues(assigning: given) : ComputedValues()
    let named = Set(given + computed.columns.map(\.column)).sorted()
    // If the row is locked, only the statement's own triggers and routines can have changed it since it was read.
    // A DELETE that cascades or sets NULL between its rows expects such changes.
    let comparesRows = neededColumns == nil && !search.cascadesToItself && search.nullingKeys.isEmpty
    let (compared, assigned) = (comparesRows ? Array(row.indices) : [], try assigned(by: named))
    let firstIndexValue = keys.count + compared.count + named.count + 1
    let number = firstIndexValue + computed.indexColumns.count
    var writer = SQLWriter(
      rangeTable: analyzer.rangeTable, place: .storage, tables: [target.relation: .written(0)],
      firstParameter: number + 1)
    var text: SQLText = "DELETE FROM \(slot: .table(0))"
    if event == .update {
      let generated = Dictionary(uniqueKeysWithValues: try analyzer.writes.generatedValues(table, of: target.relation))
      var overNew = writer
      overNew.inlinesConstants = true
      for (place, index) in named.enumerated() {
        overNew.replacements[row[index]] = "\(parameter: keys.count + compared.count + place + 1)"
      }
      let values = try assigned.map { (index) throws(SQLError) in
        (column: index, value: try overNew.expression(generated[index] ?? row[index]))
      }
      var sets = UnvalidatedChecks.sets(values, of: table, analyzer.planner)
      for (place, name) in computed.indexColumns.map({ SQLText(name: $0) }).enumerated() {
        sets.append("\(name) = \(parameter: firstIndexValue + place)")
      }
      text = "UPDATE \(slot: .table(0)) SET " + sets.joined(separator: ", ")
    }
    let tests: [SQLText] = try writer.list(keys).enumerated().map { "\($1) = \(parameter: $0 + 1)" }
    text += " WHERE \(tests.joined(separator: " AND "))"
    if !compared.isEmpty {
      // Not AND for each column: SQLite limits the depth of expressions. The plus keeps other indexes out of it.
      let (names, places) = (
        try writer.list(row).map { "+" + $0 }, row.indices.map { SQLText(parameter: keys.count + $0 + 1) }
      )
      text += " AND (\(names.joined(separator: ", "))) IS (\(places.joined(separator: ", ")))"
    }
    // A reinserted row gets all its index values anew. A refill is checked afterwards, for all rows at once.
    let renewed = reinsertsRows ? table.valueNumbers.map(table.position(ofValue:)) : computed.indexPositions
    let checks = try referenceChecks(event, refill == nil ? assigned + renewed : assigned)
    let hidden = (checks?.written ?? []).filter { $0 >= table.columns.count }
    let returned = assigned.filter { neededColumns?.contains($0) ?? true } + hidden
    let returns = !returned.isEmpty || isOneOfSeveral
    if returns {
      let mark = TypedExpression.constant(.text(RowwisePlan.givenName), .int8)
      writer.replacements[mark] = "\(parameter: number)"
      let columns = writer.writtenColumns(returned, of: table, target.relation)
      text += try writer.returning(columns + [mark])
    }
    return RowwisePlan.KeyedChange(
      oldColumns: compared, newColumns: named, returnedColumns: returns ? returned : nil,
      checks: checks, computed: computed,
      template: writer.template(text, columnCount: returns ? returned.count + 1 : 0))
  }
}

extension RangeTable {
  /// Whether the values contain the `ctid` of this entry, and its table has no primary key.
  func readsRowNumber(of id: Int, in values: [TypedExpression]) -> Bool {
    columns(in: values, of: [id]).contains {
      if case .column(_, let index, _) = $0 { self[id].columns[index].name == Self.rowColumn } else { false }
    }
  }
}
