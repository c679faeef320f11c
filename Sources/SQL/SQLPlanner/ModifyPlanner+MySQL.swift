import Metadata
import MySQLValues
import SQLTree
import SQLTypes

extension ModifyPlanner {
  /// A planner for each table that the statement changes.
  static func each(_ written: UpdateStatement, _ analyzer: Analyzer) throws(SQLError) -> [ModifyPlanner] {
    var statement = written
    if written.mysql?.targets.isEmpty == true, try analyzer.writes.isJoinedView(written.table) {
      statement.from = [.table(written.table, alias: written.alias.map { TableAlias(name: $0) })]
      statement.mysql?.targets = written.assignments.map { _ in nil }
    }
    guard let targets = statement.mysql?.targets, !targets.isEmpty else {
      return try ([nil] + analyzer.writes.heirs(of: statement.table)).map { (heir) throws(SQLError) in
        try ModifyPlanner(statement, analyzer, heir: heir)
      }
    }
    let tables = statement.from.flatMap(\.tables)
    var byTable: [Int: [Assignment]] = [:]
    for (target, item) in zip(targets, statement.assignments) {
      let column = item.targets[0].column
      let owners = tables.indices.filter { place in
        target.map { names($0, tables[place], checksDatabase: $0.schema != nil, analyzer) } != false
          && columns(of: tables[place].name, analyzer).contains { analyzer.isSameName($0, column) }
      }
      guard owners.count == 1 else {
        throw SQLError(
          owners.isEmpty ? .undefinedColumn : .ambiguousColumn,
          "column \"\(column)\" is not in exactly one of the tables"
        ).about(column)
      }
      byTable[owners[0], default: []].append(item)
    }
    return try byTable.keys.sorted().map { place throws(SQLError) in
      var one = statement
      (one.table, one.alias, one.assignments) = (tables[place].name, tables[place].alias, byTable[place] ?? [])
      return try ModifyPlanner(one, analyzer)
    }
  }

  static func each(_ statement: DeleteStatement, _ analyzer: Analyzer) throws(SQLError) -> [ModifyPlanner] {
    guard let targets = statement.mysql?.targets, !targets.isEmpty else {
      return try ([nil] + analyzer.writes.heirs(of: statement.table)).map { (heir) throws(SQLError) in
        try ModifyPlanner(statement, analyzer, heir: heir)
      }
    }
    let tables = statement.using.flatMap(\.tables)
    let planners = try targets.compactMap(\.self).map { target throws(SQLError) in
      let checksDatabase = target.schema != nil || tables.count { $0.alias == target.name } > 1
      guard let table = tables.first(where: { names(target, $0, checksDatabase: checksDatabase, analyzer) }) else {
        throw SQLError(mysql: 1109, "Unknown table '\(target.name)' in MULTI DELETE")
      }
      var one = statement
      (one.table, one.alias) = table
      return try ModifyPlanner(one, analyzer)
    }
    // A table that cascades to itself checks its keys row by row, so the referring rows of the other tables must be gone by then.
    var (sorted, rest) = (planners.filter { !$0.cascadesToItself }, planners.filter(\.cascadesToItself))
    while !rest.isEmpty {
      let unreferenced = rest.firstIndex { parent in !rest.contains { $0.refers(to: parent) } }
      sorted.append(rest.remove(at: unreferenced ?? 0))
    }
    return sorted
  }

  private static func columns(of name: RelationName, _ analyzer: Analyzer) -> [String] {
    switch try? analyzer.findRelation(name) {
    case .relation(.table(let table)): table.columns.map(\.name)
    case .relation(.view(let view)): view.columns.map(\.name)
    default: []
    }
  }

  /// Whether the target means this table of the join. Tables of different databases can have the same name.
  private static func names(
    _ target: RelationName, _ table: (name: RelationName, alias: String), checksDatabase: Bool, _ analyzer: Analyzer
  ) -> Bool {
    guard checksDatabase, target.name == table.alias else { return target.name == table.alias }
    let meant = RelationName(schema: target.schema, name: table.name.name)
    return (try? analyzer.findRelation(meant))?.oid == (try? analyzer.findRelation(table.name))?.oid
  }

  static func plan(_ planners: [ModifyPlanner], byRow: Bool) throws(SQLError) -> WritePlan {
    guard planners.count > 1 else { return try planners[0].plan(byRow: byRow) }
    var plan = try planners[0].rowwise(isOneOfSeveral: true)
    for other in planners.dropFirst() { plan.companions.append(try other.rowwise(isOneOfSeveral: true)) }
    return .rowwise(plan)
  }
}
