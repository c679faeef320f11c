import MySQLValues
import SQLTree
import SQLTypes

// INSERT, REPLACE, UPDATE, DELETE and LOAD DATA, behind their first word.
extension MySQLParser {
  /// Whether IGNORE is among the modifiers. It ends strict mode for the statement.
  private mutating func modifiers() -> Bool {
    while take(any: "low_priority", "high_priority", "delayed", "quick") != nil {}
    guard take("ignore") else { return false }
    mode = mode.subtracting(.strict).union(.ignores)
    return true
  }

  private mutating func assignments() throws(SQLError) -> [(table: RelationName?, assignment: Assignment)] {
    try list { parser in
      let (table, target) = try parser.assignmentTarget()
      if !parser.take(":=") { try parser.expect("=") }
      return (table, Assignment(targets: [target], value: try parser.expression()))
    }
  }

  private mutating func assignmentTarget() throws(SQLError) -> (table: RelationName?, target: AssignmentTarget) {
    var table: RelationName?
    var column = try name()
    while take(".") { (table, column) = (RelationName(schema: table?.name, name: column), try name()) }
    return (table, AssignmentTarget(column: column))
  }

  private mutating func returning() throws(SQLError) -> [SelectTarget] {
    take("returning") ? try list { try $0.target() } : []
  }

  mutating func insert(replaces: Bool) throws(SQLError) -> Statement {
    let ignores = modifiers()
    if mode.contains(.strict) { mode.insert(.strictComparisons) }
    take("into")
    var insert = InsertStatement(table: try relation(), source: .defaultValues)
    insert.alias = try selectPartition(of: &insert.table)
    (insert.mysql, insert.replaces, insert.overriding) = (mode, replaces, .systemValue)
    if key == "(", !isAtSubquery {
      insert.columns = try enclosed(mayBeEmpty: true) { try $0.assignmentTarget().target }
    }
    if take("set") {
      let items = try assignments().map(\.assignment)
      insert.columns = items.flatMap(\.targets)
      insert.source = .query(SelectStatement(body: .values([items.map(\.value)])))
    } else {
      insert.source = .query(take(any: "values", "value") != nil ? try values() : try query())
    }
    if !ignores, case .query(let query) = insert.source, case .values(let rows) = query.body, rows.count == 1 {
      insert.mysql?.insert(.refusesNull)
    }
    if take("as") { rowAlias = try name() }
    if !replaces, take("on", "duplicate", "key", "update") {
      isInUpsert = true
      defer { isInUpsert = false }
      insert.onConflict = OnConflict(
        target: .none, action: .update(try assignments().map(\.assignment), condition: nil))
    } else if ignores {
      insert.onConflict = OnConflict(target: .none, action: .nothing)
    }
    insert.returning = try returning()
    return .insert(insert)
  }

  private mutating func orderAndLimit() throws(SQLError) -> MySQLModification {
    var modification = MySQLModification(mode: mode)
    modification.orderBy = try order()
    if take("limit") { modification.limit = try rowCount() }
    return modification
  }

  mutating func update() throws(SQLError) -> Statement {
    _ = modifiers()
    if mode.contains(.strict) { mode.insert(.strictComparisons) }
    let tables = try list { try $0.joins() }
    try expect("set")
    let items = try assignments()
    var update = UpdateStatement(table: RelationName(name: ""), assignments: items.map(\.assignment))
    if take("where") { update.condition = try expression() }
    update.mysql = try orderAndLimit()
    if tables.count == 1, case .table(let table, let alias) = tables[0] {
      (update.table, update.alias) = (table, alias?.name)
    } else {
      update.from = tables
      update.mysql?.targets = items.map(\.table)
    }
    return .update(update)
  }

  mutating func delete() throws(SQLError) -> Statement {
    _ = modifiers()
    let hasFrom = take("from")
    let targets = try list { parser in
      defer { parser.take(".", "*") }
      return try parser.relation()
    }
    var delete = DeleteStatement(table: targets[0])
    if !hasFrom || targets.count > 1 || key == "using" {
      try expect(hasFrom ? "using" : "from")
      delete.using = try list { try $0.joins() }
    } else {
      delete.alias = try selectPartition(of: &delete.table)
      if take("as") || isAtName { delete.alias = try name() }
    }
    if take("where") { delete.condition = try expression() }
    delete.mysql = try orderAndLimit()
    if !delete.using.isEmpty { delete.mysql?.targets = targets }
    delete.returning = try returning()
    return .delete(delete)
  }

  mutating func load() throws(SQLError) -> MySQLStatement {
    try expect("data")
    take(any: "low_priority", "concurrent")
    guard take("local") else { throw unsupported("reading a file on the server, without LOCAL,") }
    try expect("infile")
    let (file, replaces) = (try string(), take(any: "replace", "ignore") == "replace")
    try expect("into", "table")
    var load = MySQLStatement.Load(file: file, table: try relation(), replaces: replaces)
    load.characterSet = try collation()?.lastNamed?.characterSet
    while let part = take(any: "fields", "columns", "lines") {
      while let word = take(any: "terminated", "optionally", "enclosed", "escaped", "starting") {
        if word == "optionally" { continue }
        try expect("by")
        let bytes = Array(try string().utf8)
        switch word {
        case "terminated" where bytes.isEmpty: throw unsupported("a file with fields of fixed width")
        case "terminated" where part == "lines": load.format.lineEnd = bytes
        case "terminated": load.format.fieldEnd = bytes
        case "enclosed": load.format.quote = bytes.first
        case "escaped": load.format.escape = bytes.first
        default: load.format.lineStart = bytes
        }
      }
    }
    if take("ignore") {
      load.format.skippedLines = try integer()
      take(any: "lines", "rows")
    }
    if key == "(" {
      load.fields = try enclosed(mayBeEmpty: true) { try $0.token.kind == .variable ? $0.variableName() : $0.name() }
    }
    fieldVariables = Set(texts: load.fields)
    if take("set") { load.assignments = try assignments().map(\.assignment) }
    return .load(load)
  }
}
