import Metadata
import SQLTree
import SQLTypes
import TabletSQL

// A query that locks rows also returns their tablets and keys.
extension Analyzer {
  /// Adds what identifies the locked rows to a query's columns. nil if some rows cannot be locked one by one.
  func rowLocks(_ clauses: [LockingClause], _ query: inout Query) throws(SQLError) -> RowLocks? {
    // MySQL's dialect also locks for queries whose rows are not those of tables; they lock tablets.
    guard case .select(let select) = query.body, !select.isGrouped, !select.hasWindows, select.distinct == .no else {
      return nil
    }
    // If a table is named twice, the stronger lock counts, and NOWAIT before SKIP LOCKED.
    var strengths: [Int: RowLockStrength] = [:]
    for clause in clauses {
      for id in try relations(clause, select) { strengths[id] = max(clause.strength, strengths[id] ?? .keyShare) }
    }
    let waits = clauses.map(\.wait)
    let wait: LockWait = waits.contains(.noWait) ? .noWait : waits.contains(.skipLocked) ? .skipLocked : .block
    var tables: [(id: Int, table: TableDefinition)] = []
    for id in strengths.keys.sorted() {
      switch rangeTable[id].source {
      case .virtual: continue
      case .table(let table) where !table.isMirror && planner.image.featureLevel >= FeatureLevel.rowLocks:
        tables.append((id, table))
      default:
        guard wait != .skipLocked else { throw unsupported("SKIP LOCKED on a view or a mirror table") }
        return nil
      }
    }
    guard !tables.isEmpty else { return nil }
    var locks = RowLocks(targets: [], wait: wait, visibleColumns: query.columns.count)
    for (id, table) in tables { add(id, table, strengths[id] ?? .update, to: &query, &locks) }
    return locks
  }

  private func add(
    _ id: Int, _ table: TableDefinition, _ strength: RowLockStrength, to query: inout Query, _ locks: inout RowLocks
  ) {
    guard case .select(var select) = query.body else { return }
    let (tablet, keys) = identify(id, table)
    let first = select.targets.count
    select.targets += [tablet] + keys
    query.columns += ([tablet] + keys).enumerated().map {
      Query.Column(name: "c\(first + $0 + 1)", type: $1.type)
    }
    if locks.wait == .skipLocked {
      let isFree = TypedExpression.call(
        TypedExpression.Call(signature: Self.isFree, arguments: [tablet] + keys, type: .bool))
      select.condition = select.condition.map { TypedExpression.and([$0, isFree]) } ?? isFree
    }
    query.body = .select(select)
    locks.targets.append(
      rowLock(id, table, strength, tabletColumn: first, keyColumns: Array((first + 1)...(first + keys.count))))
  }

  /// The tablet's id and the key of a relation's row, as columns that names do not find.
  func identify(_ id: Int, _ table: TableDefinition) -> (tablet: TypedExpression, keys: [TypedExpression]) {
    let width = rangeTable[id].columns.count
    var hidden = [RangeTable.Column(name: ModifyPlanner.tabletColumn, type: .int8, isNotNull: true)]
    let primaryKey = planner.image.rowKey(of: table.id)
    if primaryKey == nil {
      hidden.append(RangeTable.Column(name: ModifyPlanner.rowColumn, type: .int8, isNotNull: true))
    }
    rangeTable.extend(id, with: hidden)
    let keys = primaryKey?.parts.map { $0.column - 1 } ?? [width + 1]
    return (column(width, of: id), keys.map { column($0, of: id) })
  }

  /// `relation` is the id in the range table until the query is planned.
  func rowLock(
    _ id: Int, _ table: TableDefinition, _ strength: RowLockStrength, tabletColumn: Int, keyColumns: [Int]
  ) -> RowLocks.Target {
    let key = planner.image.rowKey(of: table.id)?.parts.map { table.columns[$0.column - 1].name }
    return RowLocks.Target(
      relation: id, strength: strength, tabletColumn: tabletColumn, keyColumns: keyColumns,
      lookup: KeyLookup.template(
        table, key ?? [ModifyPlanner.rowColumn], image: planner.image))
  }

  /// Given a tablet and a key: whether no other transaction has locked the row.
  private static let isFree = FunctionSignature(
    kind: .function, name: "pg_row_is_free", argumentTypes: [], isVariadic: true, resultType: .bool, isStrict: false,
    implementation: .sqlite("pg_row_is_free"))
}

extension RowLocks {
  /// The same for the planned query; nil if a relation is not in its plan.
  func placed(by planner: QueryPlanner) -> RowLocks? {
    var placed = self
    for (index, target) in targets.enumerated() {
      guard let place = planner.place(of: target.relation) else { return nil }
      placed.targets[index].relation = place
    }
    return placed
  }
}
