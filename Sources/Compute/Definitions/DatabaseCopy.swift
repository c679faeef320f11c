import EventLoop
import Execution
import LocalSQL
import Metadata
import PreparedStatements
import SQLPlanner
import SQLTypes
import SessionCore
import SessionModel
import SystemCatalog
import TableLocking

/// CREATE DATABASE … TEMPLATE. One session reads a snapshot of the template, and another fills the new database. Both have the
/// caller's role. The database itself is a definition of the second session's transaction, so a failure leaves nothing.
@LoopActor
struct DatabaseCopy {
  private static let batchRows = 1000

  private let caller: ComputeSession
  private let template: DatabaseDefinition
  private let script: TemplateScript

  /// nil if the template is empty.
  init?(of template: DatabaseDefinition, for caller: ComputeSession) {
    (self.template, self.caller) = (template, caller)
    script = TemplateScript(caller.services.metadata.image, template: template, parse: CatalogText.parse)
    if script.isEmpty { return nil }
  }

  /// - Parameter creation: the commands that create the empty database.
  func run(_ creation: [Command], _ scope: StatementScope) async throws(SQLError) {
    guard let role = caller.image.roles[caller.roleID], caller.image.acts(role.id, as: template.ownerID) else {
      throw SQLError(.insufficientPrivilege, "permission denied to copy database \"\(template.name)\"")
    }
    try caller.requireLevel(FeatureLevel.moreDefinitions, for: "copying a database")
    if let obstacle = script.obstacle { throw SQLError(.featureNotSupported, "cannot copy \(obstacle)") }
    let database = try await define(creation)
    let source = try CopySession(in: template, as: role, for: caller, scope)
    defer { source.close() }
    let target = try CopySession(in: database, as: role, for: caller, scope)
    defer { target.close() }
    try await source.run("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY")
    // The deadlock detector does not see these sessions, so they must not wait for a lock.
    try await source.session.lockCommands.take(script.tables.map { TableLock($0, .accessShare) }, .noWait)
    try await target.run("BEGIN")
    target.session.transaction?.definitions = caller.transaction?.definitions.take()
    target.session.state.fillsDatabaseCopy = true
    do throws(SQLError) {
      try await fill(target, from: source)
      guard script == DatabaseCopy(of: template, for: caller)?.script else {
        throw SQLError(
          .objectInUse, "source database \"\(template.name)\" is being accessed by other users",
          detail: "Its definitions have changed during the copy.")
      }
    } catch {
      await target.session.transactionFailed()
      // The end of the caller's transaction then waits until the database's name is free again.
      caller.transaction?.abandoning = target.session.transaction?.abandoning
      throw error
    }
    caller.commitProgress = .sent
    try await target.run("COMMIT")
  }

  /// Creates the database in the caller's transaction, because a session can be opened only once its database has an id.
  private func define(_ creation: [Command]) async throws(SQLError) -> DatabaseDefinition {
    let definitions =
      caller.transaction?.definitions ?? BlockDefinitions(id: caller.services.coordinator.beginDefinitions())
    caller.transaction?.definitions = definitions
    let events = try await caller.state.appendAtOnce([.transaction(.addDefinitions(definitions.id, creation))])
    definitions.isRecorded = true
    for case .databaseCreated(let database) in events.flatMap(\.parts) { return database }
    throw SQLError(.internalError, "the metadata log has created no database")
  }

  private func fill(_ target: CopySession, from source: CopySession) async throws(SQLError) {
    for statement in script.beforeRows { try await target.run(statement) }
    // A deferred check would forbid ALTER TABLE after the rows.
    try await target.run("SET CONSTRAINTS ALL IMMEDIATE")
    // The bodies of functions in checks and indexes may name objects without a schema.
    try await target.run("SET search_path = public")
    let image = source.session.image
    for table in script.tables.compactMap({ image.tables[$0] }) where table.partitioning == nil {
      if let view = image.materializedViews[table.id] {
        guard view.isPopulated else { continue }
        // As in an import, this only marks the view as populated.
        try await target.run("REFRESH MATERIALIZED VIEW \(image.sqlName(of: table))")
      }
      do { try await copyRows(of: table, from: source, to: target) } catch var error {
        error.context = "copying the rows of \(image.sqlName(of: table))"
        throw error
      }
    }
    try await target.run("RESET search_path")
    for statement in script.sequences.compactMap(setval) + script.afterRows { try await target.run(statement) }
  }

  private func copyRows(of table: TableDefinition, from source: CopySession, to target: CopySession)
    async throws(SQLError)
  {
    let name = source.session.image.sqlName(of: table)
    let list = table.columns.map { Quoting.name($0.name) }.joined(separator: ", ")
    guard case .copyOut(let rows, _) = try await source.start("COPY (SELECT \(list) FROM ONLY \(name)) TO STDOUT"),
      case .copyIn(let sink) = try await target.start(
        "COPY \(name) (\(list)) FROM STDIN (VERBATIM)")
    else { throw SQLError(.internalError, "COPY has not begun") }
    // The copy has other oids, and other numbers for the labels of enums. So such values pass as text.
    let types = table.columns.map { source.session.image.resolved($0.type) }
    let converted = types.indices.filter { types[$0].hasPart { $0.isRegistered || $0.category == .enumeration } }
    var numbered = types.indices.filter { types[$0].hasPart { $0 == .oid } }
    let contexts = (source: source.session.conversionContext, target: target.session.conversionContext)
    do throws(SQLError) {
      while let batch = try await rows.nextBatch(maximumRows: Self.batchRows) {
        var values = (0..<batch.rowCount).map { Array(batch[$0]) }
        for place in numbered {
          guard
            let id = values.flatMap({ Self.oids(in: $0[place], types[place]) }).first(
              where: source.session.image.hasObject)
          else { continue }
          numbered.removeAll { $0 == place }
          // The number may be an object's by chance, so it is neither changed nor refused.
          caller.report(
            .warning(
              .warning,
              "column \"\(table.columns[place].name)\" of \(name) holds \(id), the OID of an object of the template",
              detail: "The object's copy has another OID. Only regclass and similar types follow their objects."))
        }
        for place in converted {
          for row in values.indices {
            guard let text = TypeOutput.text(values[row][place], as: types[place], context: contexts.source)
            else { continue }
            values[row][place] = try TypeInput.parse(text, as: sink.columns[place].type, context: contexts.target)
          }
        }
        try await sink.write(values)
      }
      _ = try await sink.finish()
    } catch {
      rows.close()
      sink.fail()
      throw error
    }
  }

  /// The parts of a value that have the type `oid`.
  private static func oids(in value: StoredValue, _ type: SQLType) -> [ObjectID] {
    let type = type.withoutDomain
    if let form = type.composite { return zip(form.fields(value), form.attributes).flatMap { oids(in: $0, $1.type) } }
    if let element = type.elementType, let array = try? ArrayText.parse(value.textValue ?? "{}") {
      return array.texts.compactMap { try? TypeInput.parse($0 ?? "", as: element, context: .stored) }.flatMap {
        oids(in: $0, element)
      }
    }
    guard type == .oid, let number = value.integerValue else { return [] }
    return [ObjectID(rawValue: UInt32(truncatingIfNeeded: number))]
  }

  /// nil if the sequence is still at its start.
  private func setval(_ id: ObjectID) -> String? {
    let image = caller.services.metadata.image
    guard let sequence = image.sequences[id], let schema = image.schemas[sequence.schemaID],
      sequence.lastReserved != nil || sequence.resumesAt != sequence.start
    else { return nil }
    let unused = caller.services.sequences.firstUnusedOfAll(sequence)
    let name = Quoting.literal(Quoting.name(schema.name) + "." + Quoting.name(sequence.name))
    var (value, isCalled) = (sequence.lastReserved ?? sequence.resumesAt, sequence.lastReserved != nil)
    if let unused {
      let (last, overflows) = unused.subtractingReportingOverflow(sequence.increment)
      (value, isCalled) =
        !overflows && (sequence.minimum...sequence.maximum).contains(last) ? (last, true) : (unused, false)
    }
    return "SELECT setval(\(name), '\(value)', \(isCalled))"
  }
}

/// A session without a client. Its statements stop with the caller's statement.
@LoopActor
private struct CopySession {
  private final class NoClient: SessionClient {
    var processID: Int32 { 0 }
    var peerAddress: String { "" }
    func report(_ notice: SQLNotice) {}
    func reportSetting(name: String, value: String) {}
    func deallocatePreparedStatement(named name: String?) -> Bool { false }
  }

  let session: ComputeSession
  private let scope: StatementScope
  private let stopHandler: Int

  init(in database: DatabaseDefinition, as role: RoleDefinition, for caller: ComputeSession, _ scope: StatementScope)
    throws(SQLError)
  {
    let session = ComputeSession(
      host: caller.host, dialect: caller.state.dialect, role: role, database: database, client: NoClient())
    // Without row security, a policy that would hide rows is an error.
    for (name, value) in [
      ("session_authorization", role.name), ("search_path", ""), ("check_function_bodies", "off"),
      ("row_security", "off"), ("TimeZone", "UTC"),
    ] {
      try session.state.settings.setDefault(name, to: value, isTrusted: true)
    }
    (self.session, self.scope, stopHandler) = (session, scope, scope.cancellation.onStop { session.cancel() })
  }

  func close() {
    scope.cancellation.forget(stopHandler)
    session.close()
  }

  func start(_ sql: String) async throws(SQLError) -> StatementResult {
    do {
      let statement = try await session.parse(sql, parameterTypes: [])
      try scope.check()
      return try await session.execute(statement, parameters: [], endsTransaction: false)
    } catch var error {
      (error.position, error.context) = (nil, "SQL statement \"\(sql)\"")
      throw error
    }
  }

  func run(_ sql: String) async throws(SQLError) {
    guard case .rows(let rows) = try await start(sql) else { return }
    while try await rows.nextBatch(maximumRows: 1) != nil {}
  }
}

extension Image {
  /// Whether the id is that of an object in the session's database.
  fileprivate func hasObject(_ id: ObjectID) -> Bool {
    let schema = relation(tableOfForeignKey[id] ?? id)?.schemaID ?? types[id]?.schemaID ?? functions[id]?.schemaID ?? id
    return schemas[schema] != nil && id.rawValue >= SQLType.firstUserOID
  }
}
