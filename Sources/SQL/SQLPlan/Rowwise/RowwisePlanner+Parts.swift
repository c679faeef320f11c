import Metadata
import SQLTree
import SQLTypes

// The queries and the tablets' SQL that a `RowwisePlan` consists of.
extension RowwisePlanner {
  private var image: Image { analyzer.planner.image }

  func search(
    _ actions: [Action], from: [FromNode], where condition: TypedExpression?, order: [SortKey] = [],
    limit: TypedExpression? = nil
  ) throws(SQLError) -> RowwisePlan.Search {
    func chosen(_ value: (Int) -> TypedExpression) -> TypedExpression {
      guard actions[0].condition != nil else { return value(0) }
      return .caseWhen(
        actions.indices.map { .init(condition: actions[$0].condition!, result: value($0)) }, otherwise: nil,
        value(0).type)
    }
    let row = row
    let new =
      actions.allSatisfy(\.values.isEmpty)
      ? []
      : row.indices.map { column in
        actions.contains { $0.values[column] != nil }
          ? chosen { actions[$0].values[column] ?? row[column] } : row[column]
      }
    let number = chosen { .constant(.integer(Int64($0)), .int4) }
    var query = Query(
      Select(targets: [identity, [number], row, new, others].flatMap { $0 }, from: from, condition: condition))
    (query.commonTables, query.orderBy, query.limit) = (commonTables, order, limit)
    let planner = QueryPlanner(rangeTable: analyzer.rangeTable, planner: analyzer.planner, query: query)
    var plan = try planner.plan()
    var rowLocks: RowLocks?
    if !target.isView {
      let lock = analyzer.rowLock(
        target.relation, table, new.isEmpty ? .update : .noKeyUpdate, tabletColumn: 0,
        keyColumns: Array(1..<identity.count))
      rowLocks = RowLocks(targets: [lock], wait: .block, visibleColumns: query.columns.count).placed(by: planner)
      if from[0] == .relation(target.relation) { plan.rowLocks = rowLocks }
    }
    return RowwisePlan.Search(
      query: plan,
      relation: target.isView
        ? nil
        : RelationAccess(table: table, image: image, relation: target.relation, conditions: condition?.conjuncts ?? []),
      keyCount: identity.count - 1, hasNewRows: !new.isEmpty,
      actions: actions.map { ($0.event, Set(texts: $0.values.keys.map { table.columns[$0].name })) }, rowLocks: rowLocks
    )
  }

  /// Inserts whole rows, except those in conflict.
  private func insertion() throws(SQLError) -> InsertPlan {
    var statement = InsertStatement(table: RelationName(name: table.name), columns: [], source: .defaultValues)
    (statement.onConflict, statement.mysql) = (conflictClause, analyzer.mysql)
    statement.onConflict?.action = .nothing
    statement.returning = [SelectTarget(expression: .column([], isStar: true, location: -1))]
    analyzer.use(analyzer.root(of: table))
    // Another analyzer: the statement needs no privilege to read what this returns.
    return try InsertPlanner(statement, Analyzer(planner: analyzer.planner, text: analyzer.text), into: table).finish(
      .rows(slots: [])
    ).0
  }

  /// - Parameter checksOldRows: whether a row that policies protect is an error, as the search does not skip it.
  func complete(_ source: RowwisePlan.Source, conflict: (RowwisePlan.Search, Int)? = nil, checksOldRows: Bool = false)
    throws(SQLError) -> RowwisePlan
  {
    let width = analyzer.rangeTable[target.relation].columns.count
    var plan = RowwisePlan(
      table: table, isView: target.isView, source: source, hiddenCount: width - table.columns.count, conflict: conflict)
    let events =
      plan.events
      + ((table.partitioning != nil || table.partition != nil) && plan.events.contains(.update)
        ? [.insert, .delete] : [])
    if events.contains(.insert), !target.isView { plan.insertion = try insertion() }
    for event in Set(events) where event != .insert && !target.isView {
      plan.changes[event] = try change(event, plan.search!)
    }
    for event in plan.events { plan.checks += try checks(event, ofOldRows: checksOldRows) }
    guard !returning.values.isEmpty else { return plan }
    func given(_ value: TypedExpression) -> TypedExpression {
      others.firstIndex(of: value).map { .column(relation: target.relation, index: width + $0, value.type) }
        ?? value.mapChildren(given)
    }
    let values = returning.values.map(given)
    let places = values.compactMap { if case .column(target.relation, let index, _) = $0 { index } else { nil } }
    plan.returning = places.count == values.count ? .columns(places) : .query(try overGivenRows(values))
    return plan
  }

  private func checks(_ event: Trigger.Kind, ofOldRows: Bool) throws(SQLError) -> [RowwisePlan.Check] {
    var tests: [(RowwisePlan.Check.Moment, TypedExpression, SQLError)] = []
    let command = event.events[0].lowercased()
    if let policies = target.policies {
      if ofOldRows, event != .insert {
        tests.append((.old, try allowed(policies, for: [command]), policyViolation(.old)))
      }
      // Generated columns have their values only in the tablet.
      let moment: RowwisePlan.Check.Moment = table.columns.contains(where: \.isGenerated) ? .written : .new
      if event != .delete {
        tests.append(
          (
            moment, try allowed(policies, for: [command] + (reads ? ["select"] : []), isCheck: true),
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

  private func overGivenRows(_ values: [TypedExpression], where condition: TypedExpression? = nil) throws(SQLError)
    -> QueryPlan
  {
    var rangeTable = analyzer.rangeTable
    rangeTable.extend(
      target.relation, with: others.enumerated().map { .init(name: "_kunlog_other_\($0)", type: $1.type) })
    rangeTable.replace(
      target.relation, .virtual(VirtualRelation(given: RowwisePlan.givenName, rangeTable[target.relation].columns)))
    var query = Query(Select(targets: values, from: [.relation(target.relation)], condition: condition))
    query.commonTables = commonTables
    return try QueryPlanner(rangeTable: rangeTable, planner: analyzer.planner, query: query).plan()
  }

  /// UPDATE or DELETE of one row, if it is as it was found.
  private func change(_ event: Trigger.Kind, _ search: RowwisePlan.Search) throws(SQLError) -> KeyedModifyPlan {
    let (row, found) = (row, identity.dropFirst() + row)
    let number = found.count + row.count + 1
    let generated = Dictionary(uniqueKeysWithValues: try analyzer.generatedValues(table, of: target.relation))
    var writer = SQLWriter(
      rangeTable: analyzer.rangeTable, place: .storage, tables: [target.relation: .written(0)],
      firstParameter: number + 1)
    var text: SQLText = "DELETE FROM \(slot: .table(0))"
    var checks = ReferenceChecks(deletingFrom: table, image: image)
    if event == .update {
      // A trigger may change any column.
      let isOpen = ([table] + image.leaves(of: table.id)).flatMap { image.triggers(of: $0.id) }.contains {
        $0.trigger?.kind.contains([.before, .row, .update]) == true
      }
      let named = row.indices.filter { index in
        isOpen || search.actions.contains { $0.event == .update && $0.columns.contains(table.columns[index].name) }
      }
      let assigned = row.indices.filter {
        named.contains($0) || generated[$0]?.reads(named, of: target.relation) == true
      }
      var overNew = writer
      overNew.inlinesConstants = true
      for (index, column) in row.enumerated() { overNew.replacements[column] = "\(parameter: found.count + index + 1)" }
      let sets: [SQLText] = try assigned.map { (index) throws(SQLError) in
        "\(name: table.columns[index].name) = \(try overNew.expression(generated[index] ?? row[index]))"
      }
      (text, checks) = (
        "UPDATE \(slot: .table(0)) SET " + sets.joined(separator: ", "),
        ReferenceChecks(writing: table, assigned: Set(assigned), image: image)
      )
    }
    // Not AND for each column: SQLite limits the depth of expressions. The plus keeps other indexes out of it.
    let keys: [SQLText] = try identity.dropFirst().enumerated().map { (place, key) throws(SQLError) in
      "\(try writer.expression(key)) = \(parameter: place + 1)"
    }
    let (names, places) = (
      try writer.list(row).map { "+" + $0 }, row.indices.map { SQLText(parameter: keys.count + $0 + 1) }
    )
    text += " WHERE \(keys.joined(separator: " AND "))"
    text += " AND (\(names.joined(separator: ", "))) IS (\(places.joined(separator: ", ")))"
    let mark = TypedExpression.constant(.text(RowwisePlan.givenName), .int8)
    writer.replacements[mark] = "\(parameter: number)"
    text += try writer.returning(row + [mark] + (checks?.written ?? []).map { row[$0] })
    for column in checks?.former ?? [] { text += ", \(places[column])" }
    var plan = KeyedModifyPlan(
      query: search.query, relation: search.relation!,
      template: writer.template(text, columnCount: row.count + 1 + (checks?.columnCount ?? 0)), move: nil)
    plan.checks = checks
    return plan
  }
}
