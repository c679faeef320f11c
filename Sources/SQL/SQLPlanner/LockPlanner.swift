import Metadata
import SQLTree
import SQLTypes
import TabletSQL

/// Plans a query that may lock rows. It then also returns their tablets and keys.
struct LockPlanner {
  let analyzer: Analyzer

  private var planner: Planner { analyzer.planner }
  private var rangeTable: RangeTable { analyzer.rangeTable }

  /// Plans a query that was analysed without its locking clauses.
  func plan(_ query: Query, locking clauses: [LockingClause]) throws(SQLError) -> QueryPlan {
    let locks = try LockingClauses(analyzer: analyzer).tabletLocks(clauses, query)
    var locking = query
    let rows = locks == nil ? nil : try rowLocks(clauses, &locking)
    let queryPlanner = QueryPlanner(
      rangeTable: rangeTable, planner: planner, query: locking, isMySQL: analyzer.mysql != nil)
    var plan = try queryPlanner.plan()
    (plan.locks, plan.rowLocks) = (locks, rows?.placed(by: queryPlanner))
    plan.hidesWrites = locks != nil && planner.earlierRows?.areHidden(from: plan) == true
    // Without a condition, all rows are examined.
    guard locks != nil, query.plainSelect == nil, case .select(let select) = query.body,
      let condition = select.condition,
      !condition.isVolatile, !clauses.contains(where: { $0.wait == .skipLocked })
    else { return plan }
    var examined = Query(Select(targets: [.constant(.null, .int4)], from: select.from, condition: condition))
    examined.commonTables = query.commonTables
    plan.examinedRows = [try self.plan(examined, locking: clauses)]
    return plan
  }

  /// Like `plan`, with `QueryPlan.readLocks`.
  func planWithReadLocks(_ query: Query, locking clauses: [LockingClause], insertingInto table: ObjectID? = nil)
    throws(SQLError) -> QueryPlan
  {
    let readLocks = try ReadLockPlanner.plan(
      query, analyzer, locked: clauses.isEmpty ? [] : query.ownRelations, insertingInto: table)
    var plan = try plan(query, locking: clauses)
    plan.readLocks = readLocks
    return plan
  }

  /// Adds what identifies the locked rows to a query's columns. nil if some rows cannot be locked one by one.
  private func rowLocks(_ clauses: [LockingClause], _ query: inout Query) throws(SQLError) -> RowLocks? {
    // MySQL's dialect also locks for queries whose rows are not those of tables.
    guard let select = query.plainSelect else { return nil }
    // If a table is named twice, the stronger lock counts, and NOWAIT before SKIP LOCKED.
    var strengths: [Int: RowLockStrength] = [:]
    for clause in clauses {
      for id in try LockingClauses(analyzer: analyzer).relations(clause, select) {
        strengths[id] = max(clause.strength, strengths[id] ?? .keyShare)
      }
    }
    let waits = clauses.map(\.wait)
    let wait: LockWait = waits.contains(.noWait) ? .noWait : waits.contains(.skipLocked) ? .skipLocked : .block
    var (locks, locking) = (RowLocks(targets: [], wait: wait, visibleColumns: query.columns.count), query)
    locks.isLimited = query.limit != nil || query.offset != nil
    locks.isSorted = isSorted(query)
    for (id, strength) in strengths.sorted(by: { $0.key < $1.key }) {
      guard let targets = expose(id, strength, wait, in: &locking) else {
        guard wait != .skipLocked else {
          throw analyzer.unsupported("SKIP LOCKED on a view with LIMIT or groups")
        }
        return nil
      }
      locks.targets += targets
    }
    guard !locks.targets.isEmpty else { return nil }
    query = locking
    return locks
  }

  private func isSorted(_ query: Query) -> Bool {
    !query.orderBy.isEmpty
      || query.ownRelations.contains {
        if case .subquery(let inner) = rangeTable[$0].source { isSorted(inner) } else { false }
      }
  }

  /// Adds the tablets and keys of an entry of FROM to the query's columns. nil if its rows are not those of tables.
  private func expose(_ id: Int, _ strength: RowLockStrength, _ wait: LockWait, in query: inout Query) -> [RowLocks
    .Target]?
  {
    guard var select = query.plainSelect else { return nil }
    let first = select.targets.count
    var targets: [RowLocks.Target] = []
    switch rangeTable[id].source {
    case .table(let table):
      guard planner.image.featureLevel >= FeatureLevel.rowLocks else { return nil }
      let (tablet, keys) = identify(id, table)
      select.targets += [tablet] + keys
      targets = [
        rowLock(id, table, strength, tabletColumn: first, keyColumns: Array((first + 1)...(first + keys.count)))
      ]
      guard wait == .skipLocked else { break }
      let isFree = TypedExpression.call(
        TypedExpression.Call(signature: Self.isFree, arguments: [tablet] + keys, type: .bool))
      select.condition = select.condition.map { TypedExpression.and([$0, isFree]) } ?? isFree
    case .subquery(var inner) where rangeTable[id].functionResult == nil:
      guard let from = inner.plainSelect?.from,
        inner.limit == nil && inner.offset == nil || analyzer.rangeTable.barriers.contains(id),
        !rangeTable[id].isLateral
      else { return nil }
      let width = inner.columns.count
      for entry in from.flatMap(\.relations) {
        guard let found = expose(entry, strength, wait, in: &inner) else { return nil }
        targets += found
      }
      analyzer.rangeTable.replace(id, .subquery(inner))
      analyzer.rangeTable.extend(
        id, with: inner.columns[width...].map { RangeTable.Column(name: $0.name, type: $0.type) })
      select.targets += (width..<inner.columns.count).map { analyzer.writes.column($0, of: id) }
      for place in targets.indices {
        targets[place].tabletColumn += first - width
        targets[place].keyColumns = targets[place].keyColumns.map { $0 + first - width }
      }
    default: break
    }
    query.columns += select.targets.indices[first...].map {
      Query.Column(name: "c\($0 + 1)", type: select.targets[$0].type)
    }
    query.body = .select(select)
    return targets
  }

  /// The tablet's id and the key of a relation's row, as columns that names do not find.
  func identify(_ id: Int, _ table: TableDefinition) -> (tablet: TypedExpression, keys: [TypedExpression]) {
    let width = rangeTable[id].columns.count
    var hidden = [RangeTable.Column(name: RangeTable.tabletColumn, type: .int8, isNotNull: true)]
    let primaryKey = commonKey(of: table)
    if primaryKey == nil {
      hidden.append(RangeTable.Column(name: RangeTable.rowColumn, type: .int8, isNotNull: true))
    }
    analyzer.rangeTable.extend(id, with: hidden)
    let keys = primaryKey?.parts.map { $0.column - 1 } ?? [width + 1]
    return (analyzer.writes.column(width, of: id), keys.map { analyzer.writes.column($0, of: id) })
  }

  /// The table's key, or the one that each of its partitions has by itself.
  private func commonKey(of table: TableDefinition) -> IndexDefinition? {
    if let key = planner.image.rowKey(of: table.id) { return key }
    let keys = planner.image.leaves(of: table.id).map { planner.image.rowKey(of: $0.id) }
    return Set(keys.map { $0?.parts.map(\.column) }).count == 1 ? keys[0] : nil
  }

  /// `relation` is the id in the range table until the query is planned.
  func rowLock(
    _ id: Int, _ table: TableDefinition, _ strength: RowLockStrength, tabletColumn: Int, keyColumns: [Int]
  ) -> RowLocks.Target {
    let key = commonKey(of: table)?.parts.map { table.columns[$0.column - 1].name } ?? [RangeTable.rowColumn]
    return RowLocks.Target(
      relation: id, strength: strength, tabletColumn: tabletColumn, keyColumns: keyColumns,
      lookup: KeyLookup.template(table, key, image: planner.image),
      read: KeyLookup.template(table, key, image: planner.image, .read),
      keyTypes: commonKey(of: table)?.parts.map { table.columns[$0.column - 1].type } ?? [])
  }

  /// Given a tablet and a key: whether no other transaction has locked the row.
  private static let isFree = FunctionSignature(
    kind: .function, name: "pg_row_is_free", argumentTypes: [], isVariadic: true, resultType: .bool, isStrict: false,
    implementation: .sqlite("pg_row_is_free"))
}

extension Query {
  /// nil unless each of its rows comes from one row of each entry of its FROM.
  fileprivate var plainSelect: Select? {
    guard case .select(let select) = body, !select.isGrouped, !select.hasWindows, select.distinct == .no else {
      return nil
    }
    return select
  }
}

extension RowLocks {
  /// The same for the planned query; nil if a relation is not in its plan.
  func placed(by planner: QueryPlanner) -> RowLocks? {
    var placed = self
    if planner.keepsScanOrder { placed.isSorted = true }
    for (index, target) in targets.enumerated() {
      guard let place = planner.place(of: target.relation) else { return nil }
      placed.targets[index].relation = place
    }
    return placed
  }
}
