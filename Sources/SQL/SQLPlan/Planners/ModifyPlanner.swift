import Metadata
import SQLTree
import SQLTypes
import TabletSQL

/// Plans UPDATE and DELETE.
struct ModifyPlanner {
  /// Columns that the query of a by-key plan reads in addition to the table's: the tablet id and the hidden key.
  static let tabletColumn = "_kunlog_tablet"
  static let rowColumn = "_kunlog_row_id"

  private let analyzer: Analyzer
  private let table: TableDefinition
  private let target: Int
  private let from: [FromNode]
  private let condition: TypedExpression?
  /// nil for DELETE.
  private let values: [(column: Int, value: TypedExpression)]?
  private let returning: [TypedExpression]
  let columns: [Query.Column]
  private let commonTables: [CommonTableQuery]
  private let checks: ReferenceChecks?
  /// The partition key is assigned: rows may move to another tablet.
  private var movesRows = false
  /// All rows are removed before any comes back with its new values.
  private var reinsertsRows = false
  /// MySQL's ORDER BY and LIMIT.
  private var orderBy: [SortKey] = []
  private var limit: TypedExpression?
  /// The lock that MySQL's UPDATE and DELETE take on the rows of other tables that they join.
  var joinedLock = RowLockStrength.share

  init(_ statement: UpdateStatement, _ analyzer: Analyzer) throws(SQLError) {
    try self.init(
      analyzer, statement.table, statement.alias, statement.with, statement.from, statement.condition,
      statement.returning, assignments: statement.assignments, statement.mysql)
    let keyColumns = analyzer.partitionColumns(table)
    movesRows = values?.contains { keyColumns.contains($0.column) } == true
  }

  init(_ statement: DeleteStatement, _ analyzer: Analyzer) throws(SQLError) {
    try self.init(
      analyzer, statement.table, statement.alias, statement.with, statement.using, statement.condition,
      statement.returning, assignments: nil, statement.mysql)
  }

  private init(
    _ analyzer: Analyzer, _ name: RelationName, _ alias: String?, _ with: WithClause?, _ items: [FromItem],
    _ written: Expression?, _ targets: [SelectTarget], assignments: [Assignment]?, _ mysql: MySQLModification?
  ) throws(SQLError) {
    self.analyzer = analyzer
    table = try analyzer.writtenTable(name)
    if mysql?.targets.isEmpty == false, try analyzer.isRowwise(name, [.update, .delete]) {
      throw analyzer.unsupported("a change over several tables with triggers or policies")
    }
    if !name.includesDescendants, table.partitioning != nil {
      throw analyzer.unsupported("ONLY on a partitioned table", at: name.location)
    }
    let outer = Scope(parent: nil)
    var common: [CommonTableQuery] = []
    if let with { common = try analyzer.commonTables(with, outer) }
    commonTables = common
    let scope = Scope(parent: outer)
    if mysql?.targets.isEmpty != false { _ = analyzer.addWritten(table, alias: alias, scope) }
    from = try analyzer.analyzeFrom(items, scope, outer: outer)
    // The written table is the first of the scope.
    if let place = scope.items.firstIndex(where: { $0.hasName && $0.name == alias }) { scope.items.swapAt(0, place) }
    target = scope.items[0].columns[0].expression.relations.first ?? 0
    if assignments == nil { analyzer.require(.delete, on: target) }
    analyzer.clause = .whereClause
    orderBy = try analyzer.sortKeys(mysql?.orderBy ?? [], scope)
    limit = try analyzer.rowCount(mysql?.limit, .limit, scope)
    // SET sees only the old row and FROM; RETURNING sees the new row and FROM.
    let table = table
    values = try assignments.map { items throws(SQLError) in try analyzer.assignments(items, table, scope) }
    var condition: TypedExpression?
    if let written {
      analyzer.clause = .whereClause
      condition = try analyzer.coerceToBoolean(
        analyzer.analyze(written, scope), clause: "WHERE", at: analyzer.location(written))
    }
    self.condition = condition
    (returning, columns) = try analyzer.returningTargets(targets, scope)
    let image = analyzer.planner.image
    if let values {
      checks = ReferenceChecks(writing: table, assigned: Set(values.map(\.column)), image: image)
    } else {
      checks = ReferenceChecks(deletingFrom: table, image: image)
    }
  }

  /// The columns of RETURNING, and those of the written row that are checked.
  private var returned: [TypedExpression] {
    returning + (checks?.written ?? []).map { analyzer.column($0, of: target) }
  }

  private var returnedCount: Int { returning.count + (checks?.columnCount ?? 0) }

  func plan() throws(SQLError) -> WritePlan {
    let atTablet = (values ?? []).map(\.value) + [condition].compactMap { $0 }
    // For a mirror table, the changes are computed once and then applied to all copies.
    // Tablets return changed rows only, and a changed key must be known as it was.
    let needsFormer = checks?.former.isEmpty == false
    if !table.isMirror, limit == nil, from.isEmpty, commonTables.isEmpty, !movesRows, !needsFormer,
      analyzer.staysAtTablet(atTablet), TypedExpression.sharedSites(atTablet).isEmpty
    {
      guard analyzer.staysAtTablet(returning) else { throw analyzer.unsupported("a subquery in RETURNING") }
      var plan = try direct()
      if shiftsKeys, table.partitioning == nil { plan.reinsertion = try reinsertion.byKey() }
      return .modify(plan)
    }
    return .modifyByKey(try (shiftsKeys ? reinsertion : self).byKey())
  }

  private var reinsertion: ModifyPlanner {
    var planner = self
    (planner.movesRows, planner.reinsertsRows) = (true, true)
    return planner
  }

  /// Whether new values of unique columns depend on the row, as in `id = id + 1`. Then a row may get a key that another
  /// row is about to lose, which SQLite refuses.
  private var shiftsKeys: Bool {
    let shifted = (values ?? []).filter { column, value in
      !value.relations.isEmpty && value.unwrapped != self.column(column)
    }.map { $0.column }
    guard !shifted.isEmpty, !givesKey else { return false }
    return analyzer.planner.image.indexes(of: table.id).filter(\.isAlwaysUnique).flatMap(\.parts).contains { part in
      guard let expression = part.expression else { return shifted.contains(part.column - 1) }
      return shifted.contains { expression.storageExpression.contains(TabletSchema.quoted(table.columns[$0].name)) }
    }
  }

  private func access(_ conditions: [TypedExpression]) -> RelationAccess {
    RelationAccess(table: table, image: analyzer.planner.image, relation: target, conditions: conditions)
  }

  // MARK: - Pushed down to the tablets

  private func direct() throws(SQLError) -> ModifyPlan {
    var writer = SQLWriter(rangeTable: analyzer.rangeTable, place: .storage, tables: [target: .written(0)])
    var text = try head(&writer) { writer, value throws(SQLError) in try writer.expression(value) }
    if let condition { text += " WHERE \(try writer.filter(condition))" }
    text += try writer.returning(returned)
    var plan = ModifyPlan(
      relation: access(condition?.conjuncts ?? []), template: writer.template(text, columnCount: returnedCount),
      isKeyed: givesKey)
    plan.checks = checks
    plan.template.counting = analyzer.updateCounting
    return plan
  }

  /// Whether the condition fixes every column of the primary key.
  private var givesKey: Bool {
    guard let key = analyzer.planner.image.rowKey(of: table.id) else { return false }
    var given: Set<Int> = []
    for case .call(let call) in condition?.conjuncts ?? [] where call.signature.name == "=" && call.arguments.count == 2
    {
      let (left, right) = (call.arguments[0], call.arguments[1])
      if case .column(target, let index, _) = left, right.relations.isEmpty { given.insert(index) }
      if case .column(target, let index, _) = right, left.relations.isEmpty { given.insert(index) }
    }
    return key.parts.allSatisfy { given.contains($0.column - 1) }
  }

  /// `UPDATE … SET …` or `DELETE FROM …`.
  private func head(
    _ writer: inout SQLWriter, _ write: (inout SQLWriter, TypedExpression) throws(SQLError) -> SQLText
  ) throws(SQLError) -> SQLText {
    guard let values else { return "DELETE FROM \(slot: .table(0))" }
    var sets: [SQLText] = []
    for (column, value) in values {
      sets.append("\(name: table.columns[column].name) = \(try write(&writer, value))")
    }
    return "UPDATE \(slot: .table(0)) SET " + sets.joined(separator: ", ")
  }

  // MARK: - By key

  /// A query finds the rows and reads the columns that it tested; the change checks that these are unchanged.
  private func byKey() throws(SQLError) -> KeyedModifyPlan {
    let (tablet, keys) = analyzer.identify(target, table)
    let keyIndexes = keys.compactMap { key -> Int? in if case .column(_, let index, _) = key { index } else { nil } }
    let assigned = (values ?? []).map(\.value)
    // A moved row is inserted again with all its columns.
    var witnesses = movesRows ? table.columns.indices.filter { !keyIndexes.contains($0) }.map { column($0) } : []
    for expression in assigned + [condition].compactMap({ $0 }) + from.flatMap(\.conditions) {
      expression.visit {
        if case .column(target, let index, _) = $0, !keyIndexes.contains(index), !witnesses.contains($0) {
          witnesses.append($0)
        }
      }
    }
    var others: [TypedExpression] = []
    for expression in returning {
      expression.visit {
        if case .column(let relation, _, _) = $0, relation != target, !others.contains($0) { others.append($0) }
      }
    }
    let former = (checks?.former ?? []).map { column($0) }
    let row = keys + witnesses + assigned + former + others
    let isJoined = from.flatMap(\.relations).contains(target)
    var select = Select(targets: [tablet] + row, from: isJoined ? from : [.relation(target)] + from)
    // An outer join may find no row of the table.
    select.condition =
      isJoined ? analyzer.conjunction((condition?.conjuncts ?? []) + [.isNull(keys[0], isNegated: true)]) : condition
    // A row that matches several rows of FROM is changed once.
    if !from.isEmpty { select.distinct = .on([tablet] + keys) }
    var locks = [
      analyzer.rowLock(
        target, table, values == nil ? .update : .noKeyUpdate, tabletColumn: 0, keyColumns: Array(1...keys.count))
    ]
    if analyzer.mysql != nil { locks += joinedLocks(&select) }
    var query = Query(
      body: .select(select),
      columns: select.targets.enumerated().map { Query.Column(name: "c\($0 + 1)", type: $1.type) }, outputRelation: -1)
    query.commonTables = commonTables
    if !from.isEmpty, limit != nil { throw analyzer.unsupported("LIMIT in a change over several tables") }
    if from.isEmpty { (query.orderBy, query.limit) = (orderBy, limit) }
    let planner = QueryPlanner(rangeTable: analyzer.rangeTable, planner: analyzer.planner, query: query)
    var plan = try planner.plan()
    if analyzer.planner.image.featureLevel >= FeatureLevel.rowLocks {
      plan.rowLocks = RowLocks(targets: locks, wait: .block, visibleColumns: query.columns.count).placed(by: planner)
    }
    var keyed = KeyedModifyPlan(
      query: plan, relation: access(condition?.conjuncts ?? []),
      template: try changeByKey(row: row, keys: keys, witnesses: witnesses, others: others),
      move: movesRows ? try move(row: row, keys: keys, witnesses: witnesses, others: others) : nil)
    (keyed.checks, keyed.columnCount) = (checks, 1 + row.count)
    keyed.template.counting = analyzer.updateCounting
    return keyed
  }

  /// Adds the tablets and keys of the joined rows to the query's columns.
  private func joinedLocks(_ select: inout Select) -> [RowLocks.Target] {
    var locks: [RowLocks.Target] = []
    for id in from.flatMap(\.relations) where id != target {
      guard case .table(let other) = analyzer.rangeTable[id].source else { continue }
      let (first, (tablet, keys)) = (select.targets.count, analyzer.identify(id, other))
      select.targets += [tablet] + keys
      locks.append(
        analyzer.rowLock(id, other, joinedLock, tabletColumn: first, keyColumns: keys.indices.map { first + 1 + $0 }))
    }
    return locks
  }

  /// The delete and the insert that move a changed row to another tablet.
  private func move(
    row: [TypedExpression], keys: [TypedExpression], witnesses: [TypedExpression], others: [TypedExpression]
  ) throws(SQLError) -> RowMove {
    let found = keys + witnesses
    let places = table.columns.indices.map { index in
      if let assigned = (values ?? []).firstIndex(where: { $0.column == index }) { return found.count + assigned }
      return found.firstIndex(of: column(index)) ?? 0
    }
    var deleter = writer(after: row)
    let delete: SQLText = "DELETE FROM \(slot: .table(0)) WHERE " + (try tests(&deleter, keys, witnesses))
    var inserter = writer(after: row)
    let names = table.columns.map { SQLText(name: $0.name) }
    let list = places.map { SQLText(parameter: $0 + 1) }.joined(separator: ", ")
    var insert: SQLText = "INSERT INTO \(slot: .table(0)) (\(names.joined(separator: ", "))) VALUES (\(list))"
    insert += try returningText(&inserter, row, others)
    let root = analyzer.root(of: table)
    if root.id != table.id { analyzer.use(root) }
    return RowMove(
      router: PartitionRouter(
        tree: PartitionTree(root.id, image: analyzer.planner.image), onlyBelow: root.id == table.id ? nil : table),
      newRow: places, delete: deleter.template(delete, columnCount: 0),
      insert: inserter.template(insert, columnCount: returnedCount), takesAllRows: reinsertsRows)
  }

  /// A writer for SQL that runs once per row, with the row's values as its first parameters.
  private func writer(after row: [TypedExpression]) -> SQLWriter {
    SQLWriter(
      rangeTable: analyzer.rangeTable, place: .storage, tables: [target: .written(0)], firstParameter: row.count + 1)
  }

  /// Tests that the row still exists and is unchanged.
  private func tests(
    _ writer: inout SQLWriter, _ keys: [TypedExpression], _ witnesses: [TypedExpression]
  ) throws(SQLError) -> SQLText {
    var tests: [SQLText] = []
    for (index, key) in (keys + witnesses).enumerated() {
      let operation: SQLText = index < keys.count ? "=" : "IS"
      tests.append("\(try writer.expression(key)) \(operation) \(parameter: index + 1)")
    }
    return tests.joined(separator: " AND ")
  }

  private func returningText(
    _ writer: inout SQLWriter, _ row: [TypedExpression], _ others: [TypedExpression]
  ) throws(SQLError) -> SQLText {
    for (index, other) in others.enumerated() {
      writer.replacements[other] = "\(parameter: row.count - others.count + index + 1)"
    }
    guard analyzer.staysAtTablet(returning) else { throw analyzer.unsupported("a subquery in RETURNING") }
    let formerCount = checks?.former.count ?? 0
    let first = row.count - others.count - formerCount
    let former: [SQLText] = (0..<formerCount).map { ", \(parameter: first + $0 + 1)" }
    return try writer.returning(returned) + former.joined(separator: "")
  }

  private func column(_ index: Int) -> TypedExpression { analyzer.column(index, of: target) }

  private func changeByKey(
    row: [TypedExpression], keys: [TypedExpression], witnesses: [TypedExpression], others: [TypedExpression]
  ) throws(SQLError) -> SQLTemplate {
    var writer = writer(after: row)
    var next = keys.count + witnesses.count
    var text = try head(&writer) { _, _ throws(SQLError) in
      next += 1
      return "\(parameter: next)"
    }
    text += " WHERE " + (try tests(&writer, keys, witnesses))
    text += try returningText(&writer, row, others)
    return writer.template(text, columnCount: returnedCount)
  }
}
