import MySQLValues
import Metadata
import SQLTree
import SQLTypes

/// Plans INSERT and COPY FROM.
struct InsertPlanner {
  let analyzer: Analyzer
  let statement: InsertStatement
  let table: TableDefinition
  /// The statement's target columns in its order, as indexes from 0.
  let given: [Int]
  /// See `InsertPlan.AutoIncrement`.
  let remembersExisting: Bool
  let isRowwise: Bool
  /// Whether it plans `RowwisePlan.upsert`.
  var isForPieces = false
  var sourceColumns: SourceColumns?
  /// Columns whose values are sent as unchanged parameters: the tablet applies the column's type modifier.
  private let fittedAtTablet = FittedColumns()

  /// Filled while rows are analysed, read when the SQL is written.
  private final class FittedColumns { var indexes: Set<Int> = [] }

  /// - Parameter known: for `RowwisePlanner`, which has found the table and needs rows with their final values.
  init(_ statement: InsertStatement, _ analyzer: Analyzer, isCopy: Bool = false, into known: TableDefinition? = nil)
    throws(SQLError)
  {
    self.analyzer = analyzer
    table = if let known { known } else { try analyzer.writtenTable(statement.table) }
    isRowwise = known != nil
    var statement = statement
    if analyzer.routine.variables != nil, case .query(var select) = statement.source,
      case .values(let rows) = select.body
    {
      select.body = .values(rows.map { $0.flatMap(analyzer.expressions.spread) })
      statement.source = .query(select)
    }
    remembersExisting =
      statement.mysql != nil && statement.resolveDuplicates(in: table, analyzer.planner.image, isRowwise: known != nil)
    self.statement = statement
    var given: [Int] = []
    for target in statement.columns {
      let index = try analyzer.writes.targetColumn(target, table)
      let earlier = zip(given, statement.columns).filter { $0.0 == index }.map(\.1)
      guard earlier.isEmpty || (earlier + [target]).allSatisfy({ !$0.indirection.isEmpty }) else {
        if statement.mysql != nil { throw SQLError(mysql: 1110, "Column '\(target.column)' specified twice") }
        throw analyzer.failure(
          .duplicateColumn, "column \"\(target.column)\" specified more than once", at: target.location
        ).about(target.column)
      }
      given.append(index)
    }
    // Without a list of columns, COPY has no values for generated ones.
    let columns = table.columns
    var all =
      statement.mysql != nil
      ? MySQLTable(table, analyzer.planner.image).visibleColumns
      : table.declaredOrder.filter { !columns[$0].isGenerated || !isCopy }
    // A bound body does not depend on the columns that it leaves out.
    if analyzer.planner.isBindingBody, case .query(let select) = statement.source, case .values(let rows) = select.body
    {
      all = Array(all.prefix(rows.first?.count ?? 0))
    }
    self.given = statement.columns.isEmpty ? all : given
  }

  func plan() throws(SQLError) -> (InsertPlan, [Query.Column]) {
    let scope = Scope(parent: nil)
    var common: [CommonTableQuery] = []
    if let with = statement.with { common = try analyzer.commonTables(with, scope) }
    let source = try self.source(scope, common)
    return try finish(source)
  }

  /// The source for COPY: rows contain stored values of the target columns.
  func copySource() throws(SQLError) -> InsertPlan.Source {
    var slots: [InsertSlot] = []
    for index in table.columns.indices {
      if let source = given.firstIndex(of: index) {
        slots.append(.source(source))
      } else {
        slots.append(try defaultSlot(index, given: given))
      }
    }
    return .rows(slots: slots)
  }

  // MARK: - Rows

  func source(_ scope: Scope, _ common: [CommonTableQuery]) throws(SQLError) -> InsertPlan.Source {
    switch statement.source {
    case .defaultValues:
      if joinsRuleRows || !RowDefaults(table, analyzer).columns.isEmpty {
        return try values([[]], scope, common)
      }
      var row: [PlanParameter] = []
      for column in table.columns { row.append(try parameter(analyzer.writes.defaultValue(column))) }
      return .values([row])
    case .query(let select):
      if let rows = select.plainValues, common.isEmpty || joinsRuleRows { return try values(rows, scope, common) }
      return try query(select, scope, common)
    }
  }

  private func parameter(_ value: TypedExpression) throws(SQLError) -> PlanParameter {
    guard let parameter = try analyzer.writes.rowParameter(value) else {
      throw analyzer.unsupported("a subquery over tables in this place")
    }
    return parameter
  }

  private func defaultSlot(_ index: Int, given: [Int]) throws(SQLError) -> InsertSlot {
    let rowDefaults = RowDefaults(table, analyzer)
    if rowDefaults.columns.contains(index) { return try rowDefaults.slot(of: index, given: given) }
    return .value(try parameter(analyzer.writes.defaultValue(index, of: table)))
  }

  private func values(_ rows: [[Expression]], _ outer: Scope, _ common: [CommonTableQuery]) throws(SQLError)
    -> InsertPlan.Source
  {
    let scope = joinsRuleRows ? Scope(parent: outer) : outer
    let joined =
      joinsRuleRows ? try analyzer.analyzeFrom([.table(RuleRows.relation, alias: nil)], scope, outer: outer) : []
    analyzer.clause = .values
    var typedRows: [[TypedExpression]] = []
    var parameterRows: [[PlanParameter]] = []
    var readsTables = joinsRuleRows
    let width = rows.first?.count ?? 0
    // Defaults are analysed once for all rows.
    var defaults: [Int: TypedExpression] = [:]
    if statement.mysql != nil { try checkCount(width, extra: -1) }
    let rowDefaults = RowDefaults(table, analyzer)
    for index in table.columns.indices
    where !given.prefix(width).contains(index) && !rowDefaults.columns.contains(index) {
      defaults[index] = try analyzer.writes.omittedValue(index, of: table)
    }
    // The keys of an upsert's rows are compared with each other before they reach a tablet. Entries need final values too.
    let isCompared = rows.count > 1 && statement.onConflict != nil && statement.mysql == nil
    let compared = indexedColumns.union(isCompared || statement.replaces && hasGuardedKeys ? uniqueColumns : [])
    let order = statement.mysql == nil ? Array(table.columns.indices) : given
    for row in rows {
      guard row.count == width else {
        if statement.mysql != nil { try checkCount(row.count, extra: -1) }
        throw analyzer.failure(
          .syntaxError, "VALUES lists must all be the same length", at: row.first.map { analyzer.location($0) } ?? -1)
      }
      try checkCount(row.count, extra: row.count > given.count ? analyzer.location(row[given.count]) : -1)
      var typed = table.columns.indices.map { defaults[$0] ?? .constant(.null, .unknown) }
      for index in order {
        guard let place = given.prefix(width).firstIndex(of: index),
          !(rowDefaults.columns.contains(index) && row[place].isDefault)
        else { continue }
        let isInParts = place < statement.columns.count && !statement.columns[place].indirection.isEmpty
        typed[index] = try isInParts ? valueOfParts(row, index, scope) : value(at: place, in: row, scope)
      }
      try rowDefaults.complete(&typed, written: row, given: given)
      var parameters: [PlanParameter] = []
      for (index, item) in typed.enumerated() where !joinsRuleRows {
        if !compared.contains(index), let bare = unfitted(item, index) {
          parameters.append(bare)
        } else if let parameter = try analyzer.writes.rowParameter(item) {
          parameters.append(parameter)
        } else {
          readsTables = true
        }
      }
      typedRows.append(typed)
      parameterRows.append(parameters)
    }
    let variables = VariableOrder(analyzer: analyzer)
    let keepsOrder = typedRows.contains { row in !variables.columns(given) { row[$0] }.isEmpty }
    guard readsTables || keepsOrder else { return .values(parameterRows) }
    var slots = try slots(takingValuesOf: &typedRows)
    var query = Query(
      body: joinsRuleRows ? .select(select(typedRows, from: joined)) : .values(typedRows),
      columns: table.columns.map { Query.Column(name: $0.name, type: $0.type) },
      outputRelation: -1)
    if keepsOrder { variables.apply(given, to: &query, &slots) }
    query.commonTables = common
    analyzer.noteFrozenReads(of: query, insertedInto: table)
    return .query(
      try LockPlanner(analyzer: analyzer).planWithReadLocks(query, locking: [], insertingInto: table.id),
      slots: slots)
  }

  /// A value of VALUES. In MySQL's dialect it may name columns: they have the values before it, or their defaults.
  private func value(at place: Int, in row: [Expression], _ scope: Scope) throws(SQLError) -> TypedExpression {
    do { return try value(row[place], given[place], scope) } catch {
      guard statement.mysql != nil, error.sqlState == .undefinedColumn else { throw error }
      var columns: [Scope.Column] = []
      let written = try ExpressionText.text(row[place]).lowercased()
      for (index, column) in table.columns.enumerated() where written.contains(column.name.lowercased()) {
        let earlier = given.prefix(place).firstIndex(of: index)
        var known =
          if let earlier { try value(at: earlier, in: row, scope) } else { try analyzer.writes.defaultValue(column) }
        if earlier == nil, column.isNotNull, known.isNullLiteral {
          known = analyzer.writes.implicitDefault(index, MySQLTable(table, analyzer.planner.image))
        }
        if !known.isVolatile, column.sequenceID == nil || earlier != nil {
          columns.append(Scope.Column(name: column.name, expression: known))
        }
      }
      let inner = Scope(parent: scope)
      inner.items = [Scope.Item(name: table.name, columns: columns, visibleColumns: columns)]
      return try value(row[place], given[place], inner)
    }
  }

  /// $n for a `varchar(n)` or the like: the tablet checks the length, so rows need no SQLite on the compute node.
  private func unfitted(_ value: TypedExpression, _ index: Int) -> PlanParameter? {
    guard !isRowwise, case .call(let call) = value, call.arguments.count == 3,
      !analyzer.writes.partitionColumns(table).contains(index),
      case .sqlite(let name) = call.signature.implementation,
      name == analyzer.catalog.modifierCoercion(of: table.columns[index].type),
      // An explicit cast cuts what an assignment refuses, and may have another limit.
      call.type.modifier == table.columns[index].type.modifier, call.arguments[2] == .constant(.integer(0), .int4),
      case .parameter(let number, _) = call.arguments[0]
    else { return nil }
    fittedAtTablet.indexes.insert(index)
    return .parameter(number)
  }

  func checkCount(_ count: Int, extra: SourceLocation) throws(SQLError) {
    if statement.mysql != nil, count != given.count, count > 0 || !statement.columns.isEmpty {
      throw SQLError(mysql: 1136, "Column count doesn't match value count")
    }
    if count > given.count {
      throw analyzer.failure(.syntaxError, "INSERT has more expressions than target columns", at: extra)
    }
    if count < given.count, !statement.columns.isEmpty {
      throw analyzer.failure(
        .syntaxError, "INSERT has more target columns than expressions", at: statement.columns[count].location)
    }
  }

  func value(
    _ source: Expression, _ index: Int, _ scope: Scope
  ) throws(SQLError) -> TypedExpression {
    let column = table.columns[index]
    if case .defaultValue = source {
      // Only after a list of columns do MariaDB's triggers see DEFAULT like an omitted value.
      return try statement.columns.isEmpty
        ? analyzer.writes.defaultValue(index, of: table) : analyzer.writes.omittedValue(index, of: table)
    }
    // MariaDB's dumps have values for generated columns.
    if column.isGenerated, statement.mysql?.contains(.strict) == false {
      return try analyzer.writes.defaultValue(column)
    }
    if column.identity != nil, statement.overriding == .userValue { return try analyzer.writes.defaultValue(column) }
    try checkGenerated(column, at: analyzer.location(source))
    try checkIdentity(column, at: analyzer.location(source))
    let typed = try analyzer.expressions.analyze(source, scope)

    return try analyzer.writes.assigned(typed, to: index, of: table, at: analyzer.location(source))
  }

  /// The value of a column of which the statement names parts: `(a[1], a[2])`.
  private func valueOfParts(_ row: [Expression], _ index: Int, _ scope: Scope) throws(SQLError) -> TypedExpression {
    let column = table.columns[index]
    try checkGenerated(column, at: -1)
    var value = TypedExpression.constant(.null, column.type.withoutDomain)
    for place in row.indices where given[place] == index {
      value = try analyzer.expressions.assignment(
        of: analyzer.expressions.analyze(row[place], scope), to: statement.columns[place].indirection[...], of: value,
        column.type,
        column: column.name, scope, at: analyzer.location(row[place]))
    }
    return try analyzer.typing.coerce(value, to: column.type, .assignment)
  }

  private func checkGenerated(_ column: ColumnDefinition, at location: SourceLocation) throws(SQLError) {
    guard column.isGenerated else { return }
    throw analyzer.failure(
      .generatedAlways, "cannot insert a non-DEFAULT value into column \"\(column.name)\"", at: location,
      detail: "Column \"\(column.name)\" is a generated column.")
  }

  private func checkIdentity(_ column: ColumnDefinition, at location: SourceLocation) throws(SQLError) {
    guard column.identity == .always, statement.overriding == .none else { return }
    throw analyzer.failure(
      .generatedAlways, "cannot insert a non-DEFAULT value into column \"\(column.name)\"",
      detail: "Column \"\(column.name)\" is an identity column defined as GENERATED ALWAYS.",
      hint: "Use OVERRIDING SYSTEM VALUE to override.")
  }

  private func query(
    _ select: SelectStatement, _ scope: Scope, _ common: [CommonTableQuery]
  ) throws(SQLError) -> InsertPlan.Source {
    if let part = statement.columns.first(where: { !$0.indirection.isEmpty }) {
      throw analyzer.unsupported("inserting the rows of a query into parts of a column", at: part.location)
    }
    var plain = select
    if case .select(let core) = select.body, core.distinct == .no { plain.locking = [] }
    if select.mysql != nil { analyzer.checks.nextReach = .everything }
    var query =
      if let sourceColumns { try sourceColumns.query(plain, scope, analyzer) } else {
        try analyzer.analyzeQuery(plain, parent: scope, keepsUnknown: true)
      }
    query.commonTables = common + query.commonTables
    var place: SourceLocation = -1
    if case .select(let core) = select.body, core.targets.count > given.count {
      place = analyzer.location(core.targets[given.count].expression)
    }
    let width = query.columns.count - (sourceColumns?.count ?? 0)
    try checkCount(width, extra: place)
    let targets = given.prefix(query.columns.count).map { table.columns[$0] }
    let locations = targetLocations(select)
    if case .select(var body) = query.body, body.distinct == .no {
      for (index, column) in targets.enumerated() {
        body.targets[index] = try selected(body.targets[index], for: given[index], at: locations[index])
        query.columns[index].type = column.type
      }
      if analyzer.steps.isStepwise, !body.isGrouped, !body.hasWindows, query.orderBy.isEmpty {
        body.targets = body.targets.map(\.rereadingSettings)
        if let condition = body.condition, let scan = ScanCondition(of: body.from, analyzer) {
          let late = scan.conjunctsOnChangedSettings(of: condition, writing: table.id)
          body.condition = .all(condition.conjuncts.map { late.contains($0) ? $0.rereadingSettings : $0 })
        }
      }
      query.body = .select(body)
      analyzer.noteFrozenReads(of: query, insertedInto: table)
    } else {
      analyzer.noteFrozenReads(of: query, insertedInto: table)
      query = try wrap(query, targets, locations)
    }
    var slots: [InsertSlot] = []
    for (index, column) in table.columns.enumerated() {
      guard let source = given.prefix(query.columns.count).firstIndex(of: index),
        !(column.identity != nil && statement.overriding == .userValue)
      else {
        slots.append(try defaultSlot(index, given: Array(given.prefix(width))))
        continue
      }
      try checkGenerated(column, at: -1)
      try checkIdentity(column, at: -1)
      slots.append(.source(source))
    }
    slots += query.columns.indices.dropFirst(width).map { .source($0) }
    if slots.contains(where: \.mayUseSequence), query.usesSequence(analyzer.rangeTable) {
      analyzer.steps.areNeeded = true
    }
    return .query(
      try LockPlanner(analyzer: analyzer).planWithReadLocks(
        query, locking: plain.locking.isEmpty ? select.locking : [], insertingInto: table.id
      ).lockingOnlyRepeatableReads,
      slots: slots)
  }

  private func targetLocations(_ select: SelectStatement) -> [SourceLocation] {
    var locations: [SourceLocation] = []
    if case .select(let core) = select.body {
      locations = core.targets.map { analyzer.expressions.location($0.expression, $0.location) }
    }
    return locations + Array(repeating: locations.first ?? -1, count: max(0, table.columns.count - locations.count))
  }

  /// A query's value for a column. If the column has its domain from the query, it takes even the NULL of an outer join.
  private func selected(_ value: TypedExpression, for index: Int, at location: SourceLocation) throws(SQLError)
    -> TypedExpression
  {
    if case let type = table.columns[index].type, type.hasDomain,
      statement.fillsNewTable || analyzer.planner.image.materializedViews[table.id] != nil
        || analyzer.domains.needsNoCheck(value, for: type)
    {
      return try analyzer.typing.coerce(value, to: value.type.hasDomain ? value.type : type.plain, .implicit)
    }
    return try analyzer.writes.assigned(value, to: index, of: table, at: location).warningOfFits
  }

  private func wrap(
    _ query: Query, _ targets: [ColumnDefinition], _ locations: [SourceLocation]
  ) throws(SQLError) -> Query {
    // Only the outermost query loses the entries of WITH that nothing reads.
    var inner = query
    inner.commonTables = []
    let id = analyzer.rangeTable.add(inner, name: "*SELECT*")
    var values: [TypedExpression] = []
    for index in targets.indices {
      let source = TypedExpression.column(relation: id, index: index, query.columns[index].type)
      values.append(try selected(source, for: given[index], at: locations[index]))
    }
    var outer = Query(
      body: .select(Select(targets: values, from: [.relation(id)])),
      columns: targets.map { Query.Column(name: $0.name, type: $0.type) }, outputRelation: -1)
    outer.commonTables = query.commonTables
    return outer
  }

  // MARK: - The tablet's SQL

  func finish(_ source: InsertPlan.Source) throws(SQLError) -> (InsertPlan, [Query.Column]) {
    let scope = Scope(parent: nil)
    let id = analyzer.writes.addWritten(table, alias: statement.alias, scope)
    analyzer.require(.insert, on: id, columns: given)
    if statement.replaces { analyzer.require(.delete, on: id) }
    // RETURNING may add a hidden column to the table, so it is analysed before the writer is created.
    var (returning, columns) = try analyzer.writes.returningTargets(isForPieces ? [] : statement.returning, scope)
    if analyzer.rangeTable.readsRowNumber(of: id, in: returning) { throw .unknownRowNumber }
    let autoIncrement = autoIncrement
    if isForPieces {
      returning = table.columns.indices.map { analyzer.writes.column($0, of: id) }
    } else if let autoIncrement, autoIncrement.isReturned {
      returning = [analyzer.writes.column(autoIncrement.column, of: id)]
    }
    let hasSeveralRows = if case .values(let rows) = source { rows.count > 1 } else { true }
    // Numbers restore the order of rows that partitions return, and tell which rows a conditional upsert has written.
    var numbersRows = (hasSeveralRows || isForPieces) && analyzer.planner.image.isDivided(table) && !returning.isEmpty
    if hasSeveralRows, case .update(_, _?)? = statement.onConflict?.action { numbersRows = true }
    let computed = try isRowwise ? ComputedValues(.all, of: table, analyzer) : ComputedValues()
    let rowWidth = table.columns.count + (autoIncrement?.check == nil ? 0 : 1) + computed.indexColumns.count
    var writer = SQLWriter(
      rangeTable: analyzer.rangeTable, place: .storage, tables: [id: .written(0)],
      firstParameter: rowWidth + (numbersRows ? 2 : 1))
    let names = (table.columns.map(\.name) + computed.indexColumns).map { SQLText(name: $0) }
    var places = try storedValues(from: source, id, writer)
    let storedAsGiven = places.indices.filter { places[$0] == SQLText(parameter: $0 + 1) }
    if let autoIncrement, autoIncrement.check != nil {
      places[autoIncrement.column] = checkedPlace(of: autoIncrement, places)
    }
    let replaces = statement.replaces && statement.onConflict == nil
    if replaces { places = refusingNull(places) }
    places += (rowWidth - computed.indexColumns.count..<rowWidth).map { SQLText(parameter: $0 + 1) }
    let verb: SQLText = replaces ? "REPLACE" : "INSERT"
    var text: SQLText =
      "\(verb) INTO \(slot: .table(0)) (\(names.joined(separator: ", "))) VALUES (\(places.joined(separator: ", ")))"
    var arbiter: InsertArbiter.Key?
    if let conflict = statement.onConflict {
      let (clause, key) = try onConflict(conflict, scope, &writer, id, hasSeveralRows: hasSeveralRows)
      text += clause
      arbiter = key
    }
    guard analyzer.writes.staysAtTablet(returning) else { throw analyzer.unsupported("a subquery in RETURNING") }
    let checks = try ReferenceChecks(writing: table, assigned: nil, analyzer.planner)
    analyzer.dependencies.useFunctions(of: checks)
    let returned = returning + writer.writtenColumns(checks?.written ?? [], of: table, id)
    let withoutReturning = text
    text += try writer.returning(returned)
    if numbersRows { text += "\(trusted: returned.isEmpty ? " RETURNING" : ",") \(rowNumber(parameter: rowWidth + 1))" }
    let root = analyzer.writes.root(of: table)
    if root.id != table.id { analyzer.use(root) }
    let router = PartitionRouter(
      tree: PartitionTree(root.id, image: analyzer.planner.image),
      onlyBelow: root.id == table.id ? nil : table, evaluate: analyzer.planner.evaluate)
    var plan = InsertPlan(
      tableID: table.id, source: source, router: router,
      template: writer.template(
        text, columnCount: returning.count + (checks?.columnCount ?? 0) + (numbersRows ? 1 : 0)),
      columnTypes: table.columns.map(\.type), arbiter: arbiter)
    (plan.checks, plan.numbersRows, plan.computed) = (checks, numbersRows, computed)
    plan.onConflict =
      switch statement.onConflict?.action {
      case nil: replaces ? .replace : .fail
      case .update?: .update
      default: .skip
      }
    (plan.autoIncrement, plan.guardedKeys) = (autoIncrement, try guardedKeys(scope))
    plan.template.counting = statement.counting
    if plan.isPlain { describeKeys(of: &plan, storedAsGiven) }
    if plan.givesReferences, returning.isEmpty { plan.partsWithoutChecks = withoutReturning.parts }
    return (plan, columns)
  }

  /// The SQL for each column's value, over the parameters of one row.
  private func storedValues(from source: InsertPlan.Source, _ id: Int, _ writer: SQLWriter) throws(SQLError)
    -> [SQLText]
  {
    var places: [SQLText] = table.columns.enumerated().map { index, column in
      guard fittedAtTablet.indexes.contains(index), let function = analyzer.catalog.modifierCoercion(of: column.type)
      else { return "\(parameter: index + 1)" }
      return "\(trusted: function)(\(parameter: index + 1), \(column.type.modifier), 0)"
    }
    // COPY gives values as they are read: those of domains are checked here.
    if case .rows = source {
      for (index, column) in table.columns.enumerated() {
        if analyzer.planner.verbatim?.skipsChecks(of: column, table) == true { continue }
        let read = analyzer.writes.column(index, of: id)
        let value =
          try column.type.withoutDomain != column.type || column.type.hasConstraints
          ? analyzer.typing.coerce(read, to: column.type, .assignment)
          : analyzer.writes.copied(read, index, table, statement.mysql)
        if value != read { places[index] = try generatedPlace(value, places, id, writer) }
      }
    }
    for (index, value) in try analyzer.writes.generatedValues(table, of: id) {
      places[index] = try generatedPlace(value, places, id, writer)
    }
    return places
  }

  /// Notes which keys of a plain INSERT can be read from its parameters.
  ///
  /// - Parameter storedAsGiven: the columns whose values the tablet neither computes nor converts.
  private func describeKeys(of plan: inout InsertPlan, _ storedAsGiven: [Int]) {
    let image = analyzer.planner.image
    if indexedColumns.allSatisfy(storedAsGiven.contains) { plan.template.entryEffect = .ofParameters }
    plan.givesReferences = plan.checks?.written.allSatisfy(storedAsGiven.contains) == true
    // The check of a generated value reads other rows, unless that value is the whole key.
    if let automatic = plan.autoIncrement, automatic.replacesNull,
      image.rowKey(of: table.id)?.parts.map(\.column) != [automatic.column + 1]
    {
      return
    }
    plan.template.findWrittenKey(of: table, on: plan.router.tree.leaves, image) {
      storedAsGiven.contains($0) ? $0 + 1 : nil
    }
  }

  /// The value of a generated column, computed in the tablet from those of the new row.
  private func generatedPlace(
    _ value: TypedExpression, _ places: [SQLText], _ id: Int, _ writer: SQLWriter
  ) throws(SQLError) -> SQLText {
    var writer = writer
    writer.inlinesConstants = true
    for index in table.columns.indices { writer.replacements[analyzer.writes.column(index, of: id)] = places[index] }
    return try writer.expression(value)
  }

  // MARK: - ON CONFLICT

  var inference: ArbiterInference { ArbiterInference(analyzer: analyzer, table: table) }
}

extension InsertSlot {
  fileprivate var mayUseSequence: Bool {
    if case .value(.expression(let expression)) = self { expression.mayUseSequence } else { false }
  }
}

extension Query {
  fileprivate func usesSequence(_ rangeTable: RangeTable) -> Bool {
    var found = false
    let walker = QueryWalker(rangeTable: rangeTable)
    walker.onExpression = { if $0.usesSequence { found = true } }
    walker.walk(self)
    return found
  }
}
