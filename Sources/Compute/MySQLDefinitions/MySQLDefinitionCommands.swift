import Definitions
import EventLoop
import Execution
import Metadata
import MySQLParser
import MySQLSessions
import MySQLValues
import MySQLWire
import PreparedStatements
import SQLPlanner
import SQLTree
import SQLTypes
import TableLocking

/// Carries out a definition of MySQL's dialect by those of PostgreSQL's. Several of them run in one transaction.
@LoopActor
struct MySQLDefinitionCommands {
  private static let maximumAttempts = 10

  let runner: MySQLSessionDefinitions
  let backend: MySQLBackend
  /// For the history in the metadata log.
  let text: String
  var session: ComputeSession { backend.session }

  func run(_ definition: MySQLDefinition) async throws(SQLError) {
    switch definition {
    case .createTable(let table) where table.isTemporary: break
    case .dropTables(_, _, isTemporary: true): break
    default: try await backend.end(.commit)
    }
    let before = session.image
    runner.hasCommittedStep = false
    do {
      try await backend.asStatement(usesTables: false) { () throws(SQLError) in
        try await session.state.awaitEpoch()
        try await defineNotingTemporaryTables(definition)
        guard !runner.hasCommittedStep else { return }
        session.transactions.beginImplicitly()
        session.catalogWriter.confirmsCatalogAtCommit()
      }
    } catch {
      throw runner.hasCommittedStep ? error.afterCommittedSteps : error
    }
    switch definition {
    case .createTable(let table) where table.isTemporary: break
    case .createTable, .createView, .renameTables, .alterTable, .createProgram:
      do { try await restorePostponed(since: before) } catch { throw error.afterCommittedSteps }
    default: break
    }
  }

  func define(_ definition: MySQLDefinition) async throws(SQLError) {
    switch definition {
    case .createDatabase(let name, let ifNotExists, let options):
      let description = try description(ofDatabase: nil, options)
      let isNew = session.image.schema(named: name) == nil
      try await run(.createSchema(CreateSchemaStatement(name: name, ifNotExists: ifNotExists)))
      if isNew {
        try await run(
          .grant(
            GrantStatement(isGrant: false, [], on: .schema, .named([RelationName(name: name)]), grantees: ["public"])))
        if let description { try await run(.comment(CommentStatement(target: .schema(name), text: description))) }
      }
      backend.completion.affectedRows = isNew ? 1 : 0
    case .alterDatabase(let name, let options):
      let schema = try session.catalog.creationSchema(RelationName(schema: name, name: ""))
      guard let description = try description(ofDatabase: schema.id, options) else { return }
      try await run(.comment(CommentStatement(target: .schema(schema.name), text: description)))
    case .dropDatabase(let name, let ifExists): try await dropDatabase(name, ifExists: ifExists)
    case .createTable(let table):
      if table.isTemporary,
        let schema = (table.name.schema ?? backend.variables.database).flatMap({ session.image.schema(named: $0) })
      {
        try check(.temporaryTable, in: schema)
      }
      try await session.atomically { () throws(SQLError) in try await create(table) }
    case .alterTable(let written, let ifExists, let changes):
      let name = backend.catalogName(written)
      if ifExists, try session.catalog.optionalRelation(name) == nil { return }
      let table = try session.catalog.table(name)
      try session.catalog.checkOwner(of: .table(table))
      try await ZonedColumns(alteration: MySQLTableChanges(self, table)).apply(changes)
    case .renameTables(let old, let new):
      try await renaming { () throws(SQLError) in
        try await lockTogether(old.map(backend.catalogName))
        if let renames = independentRenames(old.map(backend.catalogName), to: new) {
          return try await CatalogDefinitions.append(renames: renames, text: text, in: session)
        }
        for (old, new) in zip(old, new) { try await rename(backend.catalogName(old), to: new) }
      }
    case .dropTables(let names, let ifExists, let isTemporary):
      try await dropTables(names.map(backend.catalogName), ifExists: ifExists, isTemporary: isTemporary)
    case .truncate(let name): try await truncate(backend.catalogName(name))
    case .createView(let view, let ifNotExists, let definer, let isInvoker, let isTemptable, let isAlter):
      if ifNotExists, try session.catalog.optionalRelation(view.name) != nil { return }
      try await create(view, definer: definer, isInvoker: isInvoker, isTemptable: isTemptable, isAlter: isAlter)
    case .dropViews(let names, let ifExists):
      try await drop(.view, named: names, ifExists: ifExists) { if case .view = $0 { true } else { false } }
    case .createProgram(let program, let orReplace, let ifNotExists):
      try await MySQLProgramCommands(definitions: self).create(program, orReplace: orReplace, ifNotExists: ifNotExists)
    case .alterProgram(let change): try await MySQLProgramCommands(definitions: self).alter(change)
    case .dropProgram(let kind, let name, let ifExists):
      try await MySQLProgramCommands(definitions: self).drop(kind, name, ifExists: ifExists)
    case .createUser(let name, let password, let ifNotExists):
      if ifNotExists, session.image.role(named: name) != nil { return }
      try await run(
        .createRole(
          name: name, isUser: true,
          options: [DefinitionOption(name: "password", value: password.map { .string($0) } ?? .none)]))
    case .setPassword(let user, let password):
      try await run(
        .alterRole(name: user ?? session.user, options: [DefinitionOption(name: "password", value: .string(password))]))
    case .grant(let statement, let passwords):
      if !passwords.isEmpty { try await check(statement) }
      for (name, password) in passwords.sorted(by: { $0.key < $1.key }) {
        let user = name.text
        try await define(
          session.image.role(named: user) == nil
            ? .createUser(user, password: password, ifNotExists: false) : .setPassword(user: user, password))
      }
      try await atomically { () throws(SQLError) in try await grant(statement) }
    case .common(let statement): try await run(statement)
    }
  }

  /// The schema's comment that records a database's options; nil if they change nothing.
  ///
  /// - Parameter id: nil for a new database.
  private func description(ofDatabase id: ObjectID?, _ options: MySQLDefinition.DatabaseOptions) throws(SQLError)
    -> String?
  {
    let server = try MySQLCollation.named(backend.variables.text("collation_server"))
    let (old, oldComment) = (id.map(session.image.mysqlCollation), id.map(session.image.mysqlComment) ?? "")
    let collation = try options.collation.resolved(in: server, current: old) ?? old ?? server
    let comment = options.comment ?? oldComment
    guard collation != old ?? .standard || comment != oldComment else { return nil }
    if !comment.isEmpty { try session.requireLevel(FeatureLevel.mysqlTables, for: "a database's comment") }
    return Image.collationComment + collation.name + (comment.isEmpty ? "" : "\n" + comment)
  }

  func run(_ statement: Statement) async throws(SQLError) {
    try await retrying { () throws(SQLError) in
      _ = try await session.execute(
        PreparedCommand(text: text, tree: statement, isInner: true), parameters: [], endsTransaction: true)
      try await session.commitImplicitTransaction()
    }
    if session.transaction == nil { runner.hasCommittedStep = true }
  }

  /// The same without its notices, which would tell of PostgreSQL's objects.
  func quietly(_ statement: Statement) async throws(SQLError) {
    try await quietly { () throws(SQLError) in try await run(statement) }
  }

  private func quietly(_ body: () async throws(SQLError) -> Void) async throws(SQLError) {
    let former = (backend.warnings, backend.completion.warnings)
    try await body()
    (backend.warnings, backend.completion.warnings) = former
  }

  /// Runs definitions as one step. The body may run again after a rollback.
  func atomically(_ body: () async throws(SQLError) -> Void) async throws(SQLError) {
    try await retrying { () throws(SQLError) in try await session.atomically(body) }
  }

  /// Repeats a step whose own transaction a move or a failover has rolled back. The client cannot, once earlier steps are committed.
  private func retrying(_ step: () async throws(SQLError) -> Void) async throws(SQLError) {
    let ownsTransaction = session.transaction == nil || runner.hasCommittedStep && !session.state.isInBlock
    let (before, warnings) = (session.image, (backend.warnings, backend.completion.warnings))
    for attempt in 1... {
      do { return try await step() } catch {
        guard ownsTransaction, error.sqlState == .serializationFailure, attempt < Self.maximumAttempts else {
          throw error
        }
        await session.transactionFailed()
        // This node may not have the new route yet.
        try? await loopSleep(milliseconds: attempt * attempt)
        // The step holds positions of columns, keys and grants, which other DDL or a committed part of it may have outdated.
        let now = session.image
        guard !session.state.isClosed, now.tables == before.tables, now.views == before.views,
          now.grants == before.grants
        else { throw error }
      }
      (backend.warnings, backend.completion.warnings) = warnings
    }
  }

  /// Throws if the GRANT would fail whoever gets it. A rollback does not undo new users and passwords.
  private func check(_ statement: GrantStatement) async throws(SQLError) {
    var toNobody = statement
    toNobody.grantees = []
    try await quietly { () throws(SQLError) in try await grant(toNobody) }
  }

  func name(of relation: Relation) -> RelationName {
    RelationName(schema: session.image.schemas[relation.schemaID]?.name, name: relation.name)
  }

  /// Throws, or warns if the statement has IF EXISTS or IF NOT EXISTS.
  func refuse(_ error: SQLError, onlyWarns: Bool) throws(SQLError) {
    guard onlyWarns else { throw error }
    backend.warn(error)
  }

  func rename(_ old: RelationName, to new: RelationName) async throws(SQLError) {
    let relation = try session.catalog.relation(old)
    let schema =
      session.image.schemas[relation.schemaID]?.session == nil ? try session.catalog.creationSchema(new) : nil
    let partitions = namedPartitions(of: relation.id).map {
      (Relation.table($0), MySQLQuoting.table(ofPartition: MySQLTable.name(ofPartition: $0), in: new.name))
    }
    for (part, newName) in [(relation, new.name)] + partitions {
      var changes: [AlterObjectStatement.Change] = part.name == newName ? [] : [.name(newName)]
      if let schema, schema.id != part.schemaID { changes.append(.schema(schema.name)) }
      for change in changes {
        try await run(
          .alterObject(
            AlterObjectStatement(
              kind: .table, name: name(of: session.image.relation(part.id) ?? part), ifExists: false, change: change)))
      }
    }
    if case .table(let table) = relation, table.options[MySQLTable.databaseOption] != nil {
      try await MySQLTableChanges(self, table).setOptions([
        MySQLTable.databaseOption: new.schema ?? backend.variables.database
      ])
    }
  }

  /// The partitions and subpartitions whose names follow that of the table.
  private func namedPartitions(of id: ObjectID) -> [TableDefinition] {
    session.image.partitions(of: id).flatMap {
      [$0] + session.image.partitions(of: $0.id).filter { $0.name.contains("#") }
    }
  }

  /// The commands that give several tables unused names in their own databases, which takes one step however many they are. nil
  /// if the order matters, or if the statement is going to fail.
  private func independentRenames(_ old: [RelationName], to new: [RelationName]) -> [Command]? {
    let (image, catalog) = (session.image, session.catalog)
    var (commands, seen) = ([Command](), Set<ObjectID>())
    for (old, new) in zip(old, new) {
      guard case .table(let table)? = try? catalog.optionalRelation(old), image.isShared(table.id),
        seen.insert(table.id).inserted, (try? catalog.checkOwner(of: .table(table))) != nil,
        (try? catalog.creationSchema(new))?.id == table.schemaID,
        image.relation(named: new.name, in: table.schemaID) == nil
      else { return nil }
      commands.append(.alterObject(table.id, .name(new.name)))
      for partition in namedPartitions(of: table.id) {
        guard partition.schemaID == table.schemaID, partition.ownerID == table.ownerID else { return nil }
        let name = MySQLQuoting.table(ofPartition: MySQLTable.name(ofPartition: partition), in: new.name)
        if name != partition.name { commands.append(.alterObject(partition.id, .name(name))) }
      }
    }
    return old.count > 1 ? commands : nil
  }

  /// One request for all: holding some while it waits for others, a statement would deadlock with their writers.
  /// A name that is missing or not the user's is left to the statement, which may create or refuse it.
  private func lockTogether(_ names: [RelationName]) async throws(SQLError) {
    try await session.lockCommands.take {
      names.compactMap { name in
        guard let relation = try? session.catalog.optionalRelation(name), session.image.isShared(relation.id),
          (try? session.catalog.checkOwner(of: relation)) != nil
        else { return nil }
        return TableLock(relation.id, .accessExclusive)
      }
    }
  }

  private func truncate(_ name: RelationName) async throws(SQLError) {
    let table = try session.catalog.table(name)
    guard let reference = session.image.references(to: table.id).first(where: { $0.table.id != table.id }) else {
      return try await run(.truncate([name], restartIdentity: true, isCascade: false))
    }
    guard !session.writes.checksForeignKeys else {
      throw SQLError(
        mysql: 1701, "Cannot truncate a table referenced in a foreign key constraint (`\(reference.key.name)`)")
    }
    try await run(.delete(DeleteStatement(table: name)))
    try await MySQLTableChanges(self, table).apply([.autoIncrement(1)])
  }

  // MARK: Dropping

  private func dropDatabase(_ name: String, ifExists: Bool) async throws(SQLError) {
    guard let schema = session.image.schema(named: name) else {
      return try refuse(
        SQLError(mysql: 1008, "Can't drop database '\(name)'; database doesn't exist"), onlyWarns: ifExists)
    }
    let tables = session.image.tables.values.filter { $0.schemaID == schema.id }
    let views = session.image.views.values.filter { $0.schemaID == schema.id }
    let postponed = PostponedView.all(in: schema.id, session.image)
    backend.completion.affectedRows = tables.count { $0.partition == nil } + views.count + postponed.count
    try await keepingDependents(
      of: Set(tables.map(\.id) + views.map(\.id)),
      DropStatement(kind: .schema, names: [[name]], ifExists: false, isCascade: true))
    if backend.variables.database == name { backend.variables.database = nil }
    try backend.applyVariables()
  }

  /// As in MariaDB, a missing name is reported after the others have been dropped.
  private func drop(
    _ kind: DropStatement.Kind, named names: [RelationName], ifExists: Bool, where isMeant: (Relation) -> Bool
  )
    async throws(SQLError)
  {
    var (found, missing) = ([Relation](), [String]())
    for name in names {
      if let relation = try session.catalog.optionalRelation(name), isMeant(relation) {
        found.append(relation)
        continue
      }
      guard let schema = name.schema ?? backend.variables.database else {
        throw SQLError(mysql: 1046, "No database selected")
      }
      if kind == .view, let id = session.image.schema(named: schema)?.id,
        let view = PostponedView(named: name.name, in: id, session.image)
      {
        try session.catalog.checkOwner(of: .view(view.definition))
        try await record(view.removal(in: session.image))
      } else {
        missing.append("\(schema).\(name.name)")
      }
    }
    try await drop(kind, found)
    guard !missing.isEmpty else { return }
    let (number, noun) = kind == .view ? (4092, "view") : (1051, "table")
    try refuse(SQLError(mysql: number, "Unknown \(noun) '\(missing.joined(separator: ","))'"), onlyWarns: ifExists)
  }

  func dropTables(_ names: [RelationName], ifExists: Bool, isTemporary: Bool) async throws(SQLError) {
    try await drop(.table, named: names, ifExists: ifExists) {
      session.image.tables[$0.id] != nil && (!isTemporary || session.image.schemas[$0.schemaID]?.session != nil)
    }
  }

  /// Drops relations, and postpones what depends on them.
  func drop(_ kind: DropStatement.Kind, _ relations: [Relation]) async throws(SQLError) {
    guard !relations.isEmpty else { return }
    let (image, ids, names) = (session.image, Set(relations.map(\.id)), relations.map(name))
    if session.writes.checksForeignKeys,
      let (_, key) = relations.flatMap({ image.references(to: $0.id) }).first(where: { !ids.contains($0.table.id) })
    {
      throw SQLError(
        mysql: 1451, "Cannot delete or update a parent row: a foreign key constraint fails (`\(key.name)`)")
    }
    try await keepingDependents(
      of: ids,
      DropStatement(kind: kind, names: names.map { [$0.schema ?? "", $0.name] }, ifExists: false, isCascade: true))
    try await MySQLProgramCommands(definitions: self).dropUnused(relations.flatMap { image.attachments[$0.id] ?? [] })
  }
}
