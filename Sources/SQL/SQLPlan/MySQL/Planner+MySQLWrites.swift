import Metadata
import MySQLValues
import SQLTree
import SQLTypes

extension InsertStatement {
  /// REPLACE and ON DUPLICATE KEY UPDATE as ON CONFLICT, as far as that can say it.
  ///
  /// - Returns: whether `id = LAST_INSERT_ID(id)` asks for the key of a row that is there.
  mutating func resolveDuplicates(in table: TableDefinition, _ image: Image, isRowwise: Bool) -> Bool {
    let unique = image.indexes(of: table.id).filter(\.isAlwaysUnique)
    if replaces,
      unique.count <= 1 || isRowwise
        || image.indexes(of: table.id).contains(where: { !$0.options.isOrdered })
    {
      let items = table.columns.filter { !$0.isGenerated }.map {
        Assignment(
          targets: [AssignmentTarget(column: $0.name)],
          value: .column(["excluded", $0.name], isStar: false, location: -1))
      }
      onConflict = OnConflict(target: .none, action: .update(items, condition: nil))
    }
    guard case .update(var items, _)? = onConflict?.action else { return false }
    if unique.count == 1, let columns = unique[0].keyColumns {
      onConflict?.target = .columns(
        table.names(of: columns).map { .column([$0], isStar: false, location: -1) }, condition: nil)
    }
    for place in items.indices {
      guard case .function(let call) = items[place].value, call.name == ["last_insert_id"],
        case .column(let name, _, _)? = call.arguments.first,
        let own = MySQLTable(table, image).autoIncrement,
        name.last?.lowercased() == table.columns[own.column].name.lowercased()
      else { continue }
      items[place].value = call.arguments[0]
      onConflict?.action = .update(items, condition: nil)
      return true
    }
    return false
  }
}

extension WriteAnalyzer {
  /// Whether INSERT IGNORE may have to skip more than the duplicates that tablets skip: see `RowwisePlan.skipping`.
  func maySkipViolations(_ insert: InsertStatement) throws(SQLError) -> Bool {
    guard insert.mysql?.contains(.ignores) == true, !insert.replaces,
      case .relation(.table(let table))? = try analyzer.findRelation(insert.table)
    else { return false }
    let image = planner.image
    return insert.onConflict?.action != .nothing || !table.checks.isEmpty || !table.foreignKeys.isEmpty
      || table.partition != nil || table.partitioning?.strategy ?? .hash != .hash
      || !PostponedForeignKey.all(of: table.id, image).isEmpty
  }

  /// Whether RETURNING would keep tablets from telling which values of AUTO_INCREMENT their rows have used.
  func hidesUsedValues(_ insert: InsertStatement) throws(SQLError) -> Bool {
    guard insert.mysql != nil, insert.onConflict != nil, !insert.returning.isEmpty,
      case .relation(.table(let table))? = try analyzer.findRelation(insert.table),
      let (column, _) = MySQLTable(table, planner.image).autoIncrement
    else { return false }
    return planner.image.hasUniqueKey(without: column, on: table.id)
  }

  /// FROM for an INSERT into a view with a join, which cannot read or change rows; nil for other statements.
  func joinedView(of insert: InsertStatement) throws(SQLError) -> [FromItem]? {
    guard !insert.columns.isEmpty, !insert.replaces, insert.returning.isEmpty,
      insert.onConflict?.action ?? .nothing == .nothing,
      try isJoinedView(insert.table)
    else { return nil }
    return [.table(insert.table, alias: nil)]
  }

  /// Whether REPLACE may delete a row that others refer to.
  func replacesReferenced(_ insert: InsertStatement) throws(SQLError) -> Bool {
    guard insert.replaces, case .relation(.table(let table))? = try analyzer.findRelation(insert.table) else {
      return false
    }
    return !planner.image.references(to: table.id).isEmpty
  }
}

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

extension Image {
  /// The table's foreign keys whose actions may change its rows after a DELETE from it. Empty with SET DEFAULT, which InnoDB lacks.
  func keysLeadingBack(to table: ObjectID) -> [ForeignKeyDefinition] {
    var keys: [ForeignKeyDefinition] = []
    var (pending, reached) = ([table], Set([table]))
    while let parent = pending.popLast() {
      for (child, key) in references(to: parent) {
        let action = key.options.onDelete
        if child.id == table, action == .setDefault { return [] }
        if child.id == table, action == .cascade || action == .setNull { keys.append(key) }
        if action == .cascade, reached.insert(child.id).inserted { pending.append(child.id) }
      }
    }
    return keys
  }
}

extension FromItem {
  var tables: [(name: RelationName, alias: String)] {
    switch self {
    case .table(let name, let alias): [(name, alias?.name ?? name.name)]
    case .join(let join): join.left.tables + join.right.tables
    case .subquery, .function: []
    }
  }
}

extension Statement {
  /// nil in PostgreSQL's dialect.
  package var mysqlMode: MySQLMode? {
    switch self {
    case .select(let select): select.mysql
    case .insert(let insert): insert.mysql
    case .update(let update): update.mysql?.mode
    case .delete(let delete): delete.mysql?.mode
    default: nil
    }
  }
}
