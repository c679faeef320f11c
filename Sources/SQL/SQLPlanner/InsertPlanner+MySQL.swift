import SQLTree
import Metadata
import MySQLValues
import SQLTypes

// The parts of a tablet's INSERT that only MySQL's dialect has.
extension InsertPlanner {
  /// The sets of columns by which a tablet can look for a generated value with an index.
  private func lookups(of column: Int) -> [[Int]] {
    let indexes = analyzer.planner.image.indexes(of: table.id)
    if indexes.contains(where: { $0.parts.first?.column == column + 1 && $0.options.condition == nil }) {
      return [[column]]
    }
    return indexes.compactMap { $0.keyColumns?.map { $0 - 1 } }.filter { $0.contains(column) }
  }

  var autoIncrement: InsertPlan.AutoIncrement? {
    let (image, mode) = (analyzer.planner.image, statement.mysql)
    guard let (column, sequence) = analyzer.writes.autoIncrement(of: table, mode), mode != nil || given.contains(column)
    else { return nil }
    analyzer.dependencies.sequences.insert(sequence.id)
    let check = autoIncrementCheck(of: column)
    var plan = InsertPlan.AutoIncrement(
      column: column, sequence: sequence.id, replacesZero: mode?.contains(.noAutoValueOnZero) == false,
      isReturned: false,
      remembersExisting: remembersExisting, replacesNull: mode != nil)
    plan.announcesExplicitValues =
      check?.missesOtherPartitions == true && image.missesDuplicates(in: column, of: table.id)
    guard mode != nil else { return plan }
    (plan.check, plan.leavesGaps) = (check, table.partitioning == nil && table.partition == nil)
    if case .query(let select) = statement.source {
      plan.rowCount = if case .values(let rows) = select.body { rows.count } else { 0 }
      plan.reportsExplicitValue = plan.rowCount > 0 || image.triggers(of: table.id).isEmpty
    }
    guard statement.onConflict != nil else { return plan }
    plan.isReturned = statement.returning.isEmpty && !(plan.rowCount == 0 && statement.replaces)
    if !statement.replaces, sequence.increment == 1, check != nil { plan.reuse = reuse(of: column) }
    return plan
  }

  /// nil if something depends on a row's value before the tablet stores it, or if no row with a new value can be skipped.
  private func reuse(of column: Int) -> InsertPlan.AutoIncrement.Reuse? {
    let (image, name) = (analyzer.planner.image, table.columns[column].name)
    let computed =
      table.columns.filter(\.isGenerated).compactMap(\.defaultExpression) + table.checks.map(\.expression)
    guard table.valueAttributes.isEmpty, analyzer.policies(of: table) == nil,
      ([table] + image.leaves(of: table.id)).allSatisfy({
        image.triggers(of: $0.id).allSatisfy { image.mysqlOrder(of: $0) != nil }
      }),
      !computed.contains(where: { StoredExpression($0, parse: analyzer.planner.parse).reads(name) })
    else { return nil }
    if table.partition == nil, !image.isDivided(table), lookups(of: column) == [[column]] { return .byTablet }
    return isRowwise || image.hasUniqueKey(without: column, on: table.id) ? .byComputeNode : nil
  }

  /// How the statement makes sure that generated values are new.
  private func autoIncrementCheck(of column: Int) -> InsertPlan.AutoIncrement.Check? {
    let lookups = lookups(of: column)
    guard !lookups.isEmpty else { return nil }
    let image = analyzer.planner.image
    let isLoose = image.leaves(of: table.id).contains { image.isSplit($0.id) && image.pieceKey(of: $0.id) == nil }
    let isElsewhere =
      isLoose || lookups == [[column]] && !analyzer.writes.partitionColumns(table).isSubset(of: [column])
    return .init(
      tableID: analyzer.writes.root(of: table).id, missesOtherPartitions: isElsewhere)
  }

  /// The value of the AUTO_INCREMENT column, which fails if it was generated and a row has it. Otherwise an upsert or
  /// REPLACE would take that row for its own. The parameter behind the row is its rank: see `InsertPlan.AutoIncrement.check`.
  func checkedPlace(of automatic: InsertPlan.AutoIncrement, _ places: [SQLText]) -> SQLText {
    let (column, rank) = (automatic.column, SQLText(parameter: table.columns.count + 1))
    let searches = lookups(of: column).map { columns -> SQLText in
      let tests = columns.map { index -> SQLText in "\(name: table.columns[index].name) = \(places[index])" }
      return "EXISTS (SELECT 1 FROM \(slot: .table(0)) WHERE \(tests.joined(separator: " AND ")))"
    }
    let state = SQLText(value: .text(SQLState.generatedValueTaken.rawValue))
    let refusal: SQLText =
      "pg_raise(\(state), 'Rows keep taking the next values of AUTO_INCREMENT; repeat the statement')"
    let isTaken: SQLText = "\(rank) AND (\(searches.joined(separator: " OR ")))"
    let (name, own) = (SQLText(name: table.columns[column].name), places[column])
    guard automatic.reuse == .byTablet else { return "(CASE WHEN \(isTaken) THEN \(refusal) ELSE \(own) END)" }
    let highest: SQLText =
      "SELECT \(name) FROM \(slot: .table(0)) WHERE \(name) > \(own) - \(rank) AND \(name) < \(own) ORDER BY 1 DESC LIMIT 1"
    let next: SQLText = "coalesce((\(highest)), \(own) - \(rank)) + 1"
    return "(CASE WHEN \(isTaken) THEN \(refusal) WHEN \(rank) > 1 THEN \(next) ELSE \(own) END)"
  }

  /// The values for REPLACE. In place of a forbidden NULL, SQLite would store what older rows have in an added column.
  func refusingNull(_ places: [SQLText]) -> [SQLText] {
    zip(table.columns, places).map { column, place in
      guard column.isNotNull else { return place }
      let state = SQLText(value: .text(SQLState.notNullViolation.rawValue))
      let message = SQLText(value: .text("Column '\(column.name)' cannot be null"))
      return "coalesce(\(place), pg_raise(\(state), \(message)))"
    }
  }

  /// ON DUPLICATE KEY UPDATE for a table with several unique keys. SQLite tries the clauses in their order, so the row
  /// that is updated is the one that MySQL finds first. The last clause takes the remaining keys.
  func clauses(forEachKey action: SQLText) -> SQLText {
    var targets: [String] = []
    var keys: Set<Set<ExactText>> = []
    for index in MySQLTable(table, analyzer.planner.image).uniqueKeys.dropLast() {
      let parts = index.parts.map { $0.conflictText(in: table) }
      // Keys of the same columns, in any order, mean one index to SQLite, which is damaged by two clauses for it.
      guard keys.insert(Set(texts: parts)).inserted else { continue }
      let condition = index.options.condition.map { " WHERE \($0.storageExpression)" } ?? ""
      targets.append("(\(parts.joined(separator: ", ")))\(condition)")
    }
    let clauses = targets.map { target -> SQLText in " ON CONFLICT \(trusted: target)\(action)" }
    return "\(clauses.joined(separator: "")) ON CONFLICT\(action)"
  }
}
