import Metadata
import MySQLParser
import MySQLValues
import SQLTree
import SQLTypes

// Finds relations by name, and adds them to the range table.
extension Analyzer {
  package enum FoundRelation {
    case relation(Relation)
    case virtual(VirtualRelation)

    package var oid: UInt32 {
      switch self {
      case .relation(.table(let table)): table.id.rawValue
      case .relation(.view(let view)): view.id.rawValue
      case .relation(.index(let index)): index.id.rawValue
      case .relation(.sequence(let sequence)): sequence.id.rawValue
      case .virtual(let relation): relation.oid
      }
    }
  }

  /// The schemas searched for an unqualified name, in order.
  var effectiveSearchPath: [String] {
    var path: [String] = []
    for name in planner.session.searchPath {
      let schema = name == "$user" ? planner.session.user : name
      if planner.image.schema(named: schema) != nil || ["pg_catalog", "information_schema", "kunlog"].contains(schema) {
        path.append(schema)
      }
    }
    return path.contains("pg_catalog") ? path : ["pg_catalog"] + path
  }

  /// The relation with a name; nil if there is none.
  package func findRelation(_ name: RelationName) throws(SQLError) -> FoundRelation? {
    if let catalog = name.catalog, catalog != planner.session.database {
      let parts = [name.catalog, name.schema, name.name].compactMap { $0 }.joined(separator: ".")
      throw failure(
        .featureNotSupported, "cross-database references are not implemented: \"\(parts)\"", at: name.location)
    }
    if let table = transitionTable(name) { return .virtual(table) }
    try lookUp(schema: name.schema, at: name.location)
    for schema in schema(of: name).map({ [$0] }) ?? effectiveSearchPath {
      if mysql != nil, let virtual = MySQLSchema.relation(schema: schema, name: name.name) {
        dependencies.readsMySQLSystemViews = true
        guard virtual.schema == "mysql" else { return .virtual(virtual) }
        // A dump of all databases creates tables with these names.
        if virtual.name != "user", let stored = storedRelation(name.name, in: schema) { return .relation(stored) }
        dependencies.readsMySQLUsers = true
        dependencies.lacksMySQLSchema = planner.image.schema(named: "mysql") == nil
        return .virtual(virtual)
      }
      if let virtual = planner.session.systemRelations.relation(schema: schema, name: name.name) {
        return .virtual(virtual)
      }
      guard let stored = storedRelation(name.name, in: schema) else { continue }
      requireUsage(of: stored.schemaID)
      if name.isSelectedPartition, let new = MySQLTable.warning(forNamed: stored), !warnings.contains(new) {
        warnings.append(new)
      }
      return .relation(stored)
    }
    return nil
  }

  /// Only the statements that run see MySQL's temporary tables under their databases' names; views never do.
  private func schema(of name: RelationName) -> String? {
    guard mysql != nil, context.depth == 0, appliesPolicies, storedRelation(name.name, in: "pg_temp") != nil else {
      return name.schema
    }
    let database = planner.session.searchPath.last
    // The plan also depends on whether the database has such a table.
    if let database { _ = storedRelation(name.name, in: database) }
    return planner.image.catalogName(name, in: database).schema
  }

  private func storedRelation(_ name: String, in schema: String) -> Relation? {
    guard let definition = planner.image.schema(named: schema) else { return nil }
    let key = RelationKey(schemaID: definition.id, name: name)
    let id = planner.image.relationNames[key]
    dependencies.names[key] = .some(id)
    return id.flatMap { planner.image.relation($0) }
  }

  func noRelation(_ name: RelationName) -> SQLError {
    failure(.undefinedTable, "relation \"\(nameText(name))\" does not exist", at: name.location).about(nameText(name))
  }

  private func nameText(_ name: RelationName) -> String {
    (name.schema.map { $0 + "." } ?? "") + name.name
  }

  /// The table written by a statement: 42809 if it is not a table.
  package func writtenTable(_ name: RelationName) throws(SQLError) -> TableDefinition {
    switch try findRelation(name) {
    case .relation(.table(let table)):
      use(table)
      return table
    case .relation(.view):
      throw failure(
        .featureNotSupported, "this statement on view \"\(name.name)\" is not supported", at: name.location,
        hint: "Name the table that the view reads.")
    case .relation(.sequence):
      throw failure(.wrongObjectType, "cannot change sequence \"\(name.name)\"", at: name.location)
    case .relation(.index): throw failure(.wrongObjectType, "\"\(name.name)\" is an index", at: name.location)
    case .virtual:
      throw failure(
        .insufficientPrivilege, "permission denied: \"\(name.name)\" is a system catalog", at: name.location)
    case nil: throw noRelation(name)
    }
  }

  /// Records that the plan depends on a table, with its partitions and routes.
  package func use(_ table: TableDefinition) {
    dependencies.tables[table.id] = table.version
    for column in table.columns { typing.use(column.type) }
    guard table.partitioning != nil else {
      for tablet in planner.image.tablets(of: table.id) { dependencies.tablets[tablet.id] = tablet }
      for entries in GlobalIndexes(planner.image).states(of: table.id).compactMap(\.entryTableID) {
        for tablet in planner.image.tablets(of: entries) { dependencies.tablets[tablet.id] = tablet }
      }
      return
    }
    let partitions = planner.image.partitions(of: table.id)
    dependencies.partitions[table.id] = partitions.map(\.id)
    for partition in partitions { use(partition) }
  }

  /// A table as an entry of the range table.
  package func addTable(_ table: TableDefinition, name: String) -> Int {
    rangeTable.add(
      RangeTable.Entry(
        name: name,
        // Expressions treat a domain's values like those of its base type.
        columns: table.columns.map {
          RangeTable.Column(name: $0.name, type: $0.type.withoutDomain, isNotNull: $0.isNotNull)
        },
        source: .table(table), indexes: TableIndexes(table, planner.image)))
  }

  /// The columns of an entry, for name resolution.
  package func scopeColumns(_ id: Int) -> [Scope.Column] {
    let entry = rangeTable[id]
    let invisible = mysql == nil ? [] : invisibleColumns(of: id)
    return entry.columns.dropLast(origins[id].isUnion ? 1 : 0).enumerated().map { index, column in
      var found = Scope.Column(
        name: column.name, expression: .column(relation: id, index: index, column.type), isNotNull: column.isNotNull)
      found.isInvisible = invisible.contains(index) || column.name == PlaceholderColumn.name
      switch entry.source {
      case .table(let table):
        found.tableOID = table.id.rawValue
        found.columnNumber = table.attributeNumber(ofColumn: index + 1)
      case .virtual(let relation):
        found.tableOID = relation.oid
        found.columnNumber = index + 1
      case .subquery(let query):
        found.tableOID = query.columns[index].tableOID
        found.columnNumber = query.columns[index].columnNumber
      default: break
      }
      return found
    }
  }

  private func invisibleColumns(of id: Int) -> [Int] {
    // With row security, a subquery stands for the table.
    let named = if case .table(let own) = rangeTable[id].source { Optional(own) } else { table(of: id) }
    return named.map { MySQLTable($0, planner.image).invisibleColumns } ?? []
  }

  /// A view as a subquery of the range table.
  func addView(_ view: ViewDefinition, name: String, at location: SourceLocation) throws(SQLError) -> Int {
    dependencies.views[view.id] = view
    guard context.depth < 32 else {
      throw failure(.invalidObjectDefinition, "infinite recursion detected in view \"\(view.name)\"", at: location)
    }
    let outer = enterCatalogText(as: clause)
    defer { leave(outer) }
    context.depth += 1
    context.enterView(ownedBy: user(of: view))
    let statements = try planner.parse(view.query)
    guard statements.count == 1, case .select(let select) = statements[0].statement else {
      throw failure(.internalError, "view \"\(view.name)\" cannot be read", at: location)
    }
    var query = try analyzeQuery(select, parent: Scope(parent: nil))
    for (index, column) in zip(query.columns.indices, view.columns) { query.columns[index].name = column.name }
    query.isTemptable = view.isTemptable
    let isBarrier = appliesPolicies && planner.image.properties(of: view.id).option("security_barrier") == "true"
    return isBarrier ? addBarrier(query, name: name) : rangeTable.add(query, name: name)
  }

  /// Parses an expression from the catalog.
  package func parseExpression(_ text: String) throws(SQLError) -> Expression {
    let statements = try planner.parse("SELECT \(text)")
    guard statements.count == 1, case .select(let select) = statements[0].statement,
      case .select(let core) = select.body, core.targets.count == 1
    else { throw failure(.internalError, "expression \"\(text)\" of the catalog cannot be read") }
    let expression = core.targets[0].expression
    return mysql == nil
      ? expression : .function(FunctionCall(name: ExpressionAnalyzer.postgresExpression, arguments: [expression]))
  }

  /// Whose privileges and policies count for what a view reads; nil: those of the session's role.
  func user(of view: ViewDefinition) -> ObjectID? {
    planner.image.properties(of: view.id).option("security_invoker") == "true" ? nil : view.ownerID
  }

  func transitionTable(_ name: RelationName) -> VirtualRelation? {
    if name.schema == VirtualRelation.given, let columns = planner.givenRelations[name.name] {
      return VirtualRelation(
        given: name.name, columns.enumerated().map { .init(name: "c\($0 + 1)", type: $1.type.withoutDomain) })
    }
    guard name.schema == nil, context.depth == 0,
      let table = routine.variables?.tables[name.name].flatMap({ planner.image.tables[$0] })
    else { return nil }
    use(table)
    return VirtualRelation(given: name.name, table.columns.map { .init(name: $0.name, type: $0.type.withoutDomain) })
  }

  /// Runs the body in a dialect; nil is PostgreSQL's.
  func inDialect<Result>(_ mode: MySQLMode?, _ body: () throws(SQLError) -> Result) throws(SQLError) -> Result {
    let outer = mysql
    mysql = mode
    defer { mysql = outer }
    return try body()
  }
}

extension ViewDefinition {
  package var isTemptable: Bool { MySQLParser.isTemptable(view: query) }
}
