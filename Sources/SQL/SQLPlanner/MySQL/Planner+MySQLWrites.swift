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
  /// The column whose explicit values advance its counter. Internal statements and restores copy rows, and leave counters alone.
  func autoIncrement(of table: TableDefinition, _ mode: MySQLMode?) -> (column: Int, sequence: SequenceDefinition)? {
    let seen = MySQLTable(table, planner.image)
    guard mode == nil else { return seen.autoIncrement }
    return planner.session.ignoresPolicies || planner.verbatim != nil ? nil : seen.declaredAutoIncrement
  }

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

extension Image {
  /// Whether a row can be a duplicate although its value in this column is new.
  func hasUniqueKey(without column: Int, on id: ObjectID) -> Bool {
    indexes(of: id).contains { $0.isUnique && !$0.parts.contains { $0.column == column + 1 } }
  }

  /// Whether the table has several tablets, and no unique key keeps two of them from having the same value in this column.
  package func missesDuplicates(in column: Int, of id: ObjectID) -> Bool {
    guard let root = tables[id].map({ MySQLTable($0, self).table }), isDivided(root) else { return false }
    return !indexes(of: root.id).contains { $0.isAlwaysUnique && $0.keyColumns == [column + 1] }
  }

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

extension Planner {
  /// Throws if one of the table's `RowDefaults` cannot be computed. Call it once the table has all its columns.
  package func checkRowDefaults(of table: TableDefinition) throws(SQLError) {
    let defaults = RowDefaults(table, Analyzer(planner: self, text: nil))
    for index in defaults.columns { _ = try defaults.slot(of: index, given: Array(table.columns.indices)) }
    guard defaults.analyzer.dependencies.called.isEmpty else {
      throw defaults.unsupported("a stored function in a default that reads columns")
    }
  }
}
