import EventLoop
import Execution
import Metadata
import PreparedStatements
import SQLPlanner
import SQLRoutines
import SQLTree
import SQLTypes
import SessionCore
import SessionModel

/// Statements that define objects, as commands for the metadata log. In a transaction block they take effect with its
/// commit (`BlockDefinitions`), except those of roles and databases, which a rollback does not undo.
@LoopActor
struct DefinitionCommands {
  let session: ComputeSession

  /// Longest text of a definition; definitions are planned on the loop.
  private static let maximumTextBytes = 1 << 20

  /// Runs the statement and returns the command's name.
  func run(
    _ tree: Statement, _ command: PreparedCommand, _ scope: StatementScope
  ) async throws(SQLError) -> String {
    let name = Self.commandName(tree)
    try session.transactions.checkWritable(name)
    guard command.text.utf8.count <= Self.maximumTextBytes else {
      throw SQLError(
        .programLimitExceeded, "\(name) is longer than \(Self.maximumTextBytes) bytes")
    }
    let isFirst = session.transaction?.isUnused != false
    session.transaction?.machine.beginStatement(isLast: true)
    if !session.state.isInBlock, !command.isInner, joinsPipeline(tree, isFirst: isFirst) {
      session.transaction?.definesInPipeline = true
    }
    session.state.definitionName = name
    var text = command.text
    // The query of a table is not a part of its definition, and its constants may be users' data.
    if case .createTableAs(let statement) = tree, statement.viewQuery == nil {
      text = session.state.dialect.shape(of: text)
    }
    session.state.definitionStatement = SchemaStatement(
      text: text, principal: session.user, startedMicroseconds: session.services.clock())
    defer { session.state.definitionStatement = nil }
    let (kept, watch) = (session.state.tableLocks.kept, session.state.scanWatch)
    defer { (session.state.tableLocks.kept, session.state.scanWatch) = (kept, watch) }
    switch tree {
    // Their checks of the rows would make an unused index look used.
    case .createIndex, .alterTable: session.state.scanWatch = .hidden
    default: break
    }
    return try await session.catalogWriter.withoutHolders(scope) { () throws(SQLError) in
      try await lockNamedTables(of: tree)
      session.catalogWriter.beginPlanning()
      var tag = name
      let steps = { () async throws(SQLError) in
        tag = try await define(tree, command, name, scope)
        session.catalogWriter.confirmsCatalogAtCommit()
      }
      // A transaction of its own would also commit the earlier statements of a pipeline.
      if isFirst, takesSeveralSteps(tree) { try await session.atomically(steps) } else { try await steps() }
      return tag
    }
  }

  /// Whether a statement outside a block takes effect only with the commit at Sync. Drivers also send single statements in ways
  /// that look like the start of a pipeline, so a first statement that could run online stays on its own.
  private func joinsPipeline(_ tree: Statement, isFirst: Bool) -> Bool {
    switch tree {
    case .createDatabase, .reorganize, .createRole, .alterRole, .dropRole, .storeSetting: false
    case .drop(let statement) where statement.kind == .database: false
    case .createIndex(let statement) where statement.isConcurrent: false
    case .truncate: !isFirst || session.transaction?.machine.state == .compound
    default: !isFirst || takesSeveralSteps(tree) && session.transaction?.machine.state == .compound
    }
  }

  /// Whether a timeout could end the statement between two of its records, or between a record and its rows.
  private func takesSeveralSteps(_ tree: Statement) -> Bool {
    switch tree {
    case .createTableAs(let statement): statement.isFilled && statement.onCommit == .preserveRows
    case .createTable(let statement): !statement.likes.isEmpty && statement.onCommit == .preserveRows
    case .refresh: true
    default: false
    }
  }

  func define(
    _ tree: Statement, _ command: PreparedCommand, _ name: String, _ scope: StatementScope
  ) async throws(SQLError) -> String {
    switch tree {
    case .createTable(let statement): try await createTable(statement, text: command.text)
    case .alterTable(let statement): try await alterTable(statement, text: command.text, scope)
    case .alterObject(let statement): try await alterObject(statement, text: command.text, scope)
    case .createIndex(let statement): try await createIndex(statement, text: command.text, scope)
    case .createSequence(let statement): try await createSequence(statement, text: command.text)
    case .alterSequence(let name, let ifExists, let options):
      try await alterSequence(name, ifExists: ifExists, options, text: command.text)
    case .createView(let statement): try await createView(statement, text: command.text)
    case .createSchema(let statement): try await createSchema(statement, text: command.text, scope)
    case .reorganize(let statement): try await reorganize(statement)
    case .refresh(let name, let isFilled): try await refresh(name, isFilled: isFilled, text: command.text, scope)
    case .createTableAs(let statement): return try await createTableAs(statement, text: command.text, scope)
    case .type(let statement): try await TypeCommands(session: session).run(statement, text: command.text)
    case .createExtension(let statement):
      try await TypeCommands(session: session).createExtension(statement, text: command.text)
    case .routine(let statement): try await RoutineCommands(session: session).run(statement, text: command.text)
    case .attachment(let statement): try await AttachmentCommands(session: session).run(statement, text: command.text)
    case .publication(let statement): try await PublicationCommands(session: session, text: command.text).run(statement)
    case .statistics(let statement): try await StatisticsCommands(session: session, statement: statement).run()
    case .storeSetting(let role, let database, let change):
      try await StoredSettingCommands(session: session).run(change, role: role, database: database)
    case .comment(let statement): try await comment(statement, text: command.text)
    case .createDatabase(let name, let options):
      try await DatabaseCommands(session: session).create(name, options, text: command.text, scope)
    case .drop(let statement): try await drop(statement)
    case .truncate(let names, let restartIdentity, let isCascade):
      try await truncate(names, restartIdentity: restartIdentity, isCascade: isCascade, text: command.text)
    case .createRole(let name, let isUser, let options):
      try await RoleCommands(session: session).create(name, isUser: isUser, options)
    case .grant(let statement): try await GrantCommands(session: session).run(statement)
    case .dropOwned(let names, let isCascade): try await OwnedObjects(of: names, session).drop(isCascade: isCascade)
    case .reassignOwned(let names, let heir): try await OwnedObjects(of: names, session).reassign(to: heir)
    case .alterRole(let name, let options): try await RoleCommands(session: session).alter(name, options)
    case .dropRole(let names, let ifExists): try await RoleCommands(session: session).drop(names, ifExists: ifExists)
    case .select, .insert, .update, .delete, .merge, .call, .block, .listen, .unlisten, .notify, .copy, .explain,
      .transaction, .set, .reset, .setTransaction, .resetAll, .show, .prepare, .execute, .deallocate, .cursor, .discard,
      .lockTables, .analyze, .vacuum, .maintenance, .unsupported:
      throw SQLError(.featureNotSupported, "this statement is not supported")
    }
    return name
  }

  private static func commandName(_ tree: Statement) -> String {
    switch tree {
    case .createTable: "CREATE TABLE"
    case .alterTable(let statement) where statement.setsIndexOptions: "ALTER INDEX"
    case .alterTable(let statement):
      if case .attachIndex? = statement.actions.first { "ALTER INDEX" } else { "ALTER TABLE" }
    case .alterObject(let statement): "ALTER \(statement.kind.rawValue.uppercased())"
    case .createIndex: "CREATE INDEX"
    case .createSequence: "CREATE SEQUENCE"
    case .alterSequence: "ALTER SEQUENCE"
    case .createView: "CREATE VIEW"
    case .createSchema: "CREATE SCHEMA"
    case .reorganize(let statement): statement.command
    case .createTableAs(let statement): statement.viewQuery == nil ? "CREATE TABLE AS" : "CREATE MATERIALIZED VIEW"
    case .refresh: "REFRESH MATERIALIZED VIEW"
    case .type(let statement): statement.commandName
    case .createExtension: "CREATE EXTENSION"
    case .comment: "COMMENT"
    case .routine(let statement): statement.commandName
    case .attachment(let statement): statement.commandName
    case .publication(let statement): statement.commandName
    case .statistics(let statement): statement.commandName
    case .storeSetting(let role, let database, _):
      role != nil ? "ALTER ROLE" : database != nil ? "ALTER DATABASE" : "ALTER SYSTEM"
    case .createDatabase: "CREATE DATABASE"
    case .truncate: "TRUNCATE TABLE"
    case .createRole: "CREATE ROLE"
    case .alterRole: "ALTER ROLE"
    case .dropRole: "DROP ROLE"
    case .grant(let statement): statement.commandName
    case .dropOwned: "DROP OWNED"
    case .reassignOwned: "REASSIGN OWNED"
    case .drop(let statement): "DROP \(statement.kind.words.uppercased())"
    case .select, .insert, .update, .delete, .merge, .call, .block, .listen, .unlisten, .notify, .copy, .explain,
      .transaction, .set, .reset, .setTransaction, .resetAll, .show, .prepare, .execute, .deallocate, .cursor, .discard,
      .lockTables, .analyze, .vacuum, .maintenance, .unsupported:
      "this statement"
    }
  }

  // MARK: TRUNCATE

  private func truncate(
    _ names: [RelationName], restartIdentity: Bool, isCascade: Bool, text: String
  ) async throws(SQLError) {
    var ids: [ObjectID] = []
    for name in names {
      let table = try session.catalog.table(name, text: text)
      try session.catalog.check(.truncate, on: table.id)
      if !name.includesDescendants, table.partitioning != nil {
        throw SQLError(.wrongObjectType, "cannot truncate only a partitioned table")
      }
      for id in [table.id]
        + (name.includesDescendants ? session.image.inheritance.descendants(of: table.id).map(\.id) : [])
      where !ids.contains(id) {
        ids.append(id)
      }
    }
    if isCascade { ids = try referencingTables(ids) }
    session.state.audit?.truncates(ids, text)
    for id in ids { try session.transactionCommands.checkNotInUse(id, for: "TRUNCATE") }
    for table in ids.compactMap({ session.image.tables[$0] })
    where restartIdentity && table.columns.contains(where: { $0.sequenceID != nil }) {
      try session.catalog.checkOwner(of: .table(table))
    }
    let (before, after) = (
      ids.flatMap { session.writes.triggers.armed(.before, .truncate, on: $0) },
      ids.flatMap { session.writes.triggers.armed([], .truncate, on: $0) }
    )
    // As within a routine, it then takes effect with the commit: a trigger may fail.
    let levels = before.isEmpty && after.isEmpty ? 0 : 1
    session.state.routines.depth += levels
    defer { session.state.routines.depth -= levels }
    // Change streams parse the recorded statement for CASCADE, so the log must not cut it, and a trigger's DDL must not replace it.
    var stated = session.state.definitionStatement
    if isCascade, text.utf8.count > SchemaStatement.maximumLength {
      stated?.text =
        "TRUNCATE \(TextFunctions.quoteIdentifier(names[0].name)) /* and \(names.count - 1) more */ "
        + (restartIdentity ? "RESTART IDENTITY CASCADE" : "CASCADE")
    }
    try await session.writes.triggers.fire([Firing(before)])
    session.state.definitionStatement = stated
    let statistics = Set(ids.flatMap(session.image.family).map(\.id)).sorted().flatMap { id -> [Command] in
      guard var emptied = session.image.statistics(of: id), emptied.rowCount > 0 else { return [] }
      (emptied.rowCount, emptied.columns) = (0, [])
      return session.image.properties(of: id).setting(.statistics(emptied))
    }
    try await session.append([.truncateTables(ids, restartsSequences: restartIdentity)] + statistics)
    try await session.writes.triggers.fire([Firing(after)])
  }
}

extension ComputeSession {
  var definitions: DefinitionCommands { DefinitionCommands(session: self) }
}

extension DropStatement.Kind {
  /// The kind of object as messages name it: `materialized view`.
  var words: String {
    switch self {
    case .table: "table"
    case .index: "index"
    case .sequence: "sequence"
    case .view: "view"
    case .schema: "schema"
    case .database: "database"
    case .materializedView: "materialized view"
    case .type: "type"
    case .domain: "domain"
    case .installedExtension: "extension"
    case .other(let name): name.lowercased()
    }
  }
}

extension SQLNotice {
  /// The notice of IF EXISTS and IF NOT EXISTS, in place of the error.
  static func skipped(_ state: SQLState, _ message: String) -> SQLNotice {
    SQLNotice(severity: .notice, fields: SQLError(state, message))
  }

  /// The same for the error that the statement would have had, with its cause and subject.
  static func skipped(_ error: SQLError) -> SQLNotice {
    var fields = error
    fields.message += ", skipping"
    return SQLNotice(severity: .notice, fields: fields)
  }
}
