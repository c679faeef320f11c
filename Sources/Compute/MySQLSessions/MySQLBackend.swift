import ClientConnections
import EventLoop
import Execution
import LocalSQL
import Metadata
import MySQLParser
import MySQLValues
import MySQLWire
import PreparedStatements
import SQLPlanner
import SQLRoutines
import SQLTree
import SQLTypes
import SessionCore
import SessionModel

/// Runs the statements of MySQL's dialect in a `ComputeSession`. MySQL's databases are the schemas of the first database.
@LoopActor
package final class MySQLBackend {
  nonisolated static let maximumPrepared = 16_382
  /// Each level holds a thread.
  private static let maximumExecuteDepth = 100

  package let session: ComputeSession
  /// nil if it runs an event.
  weak var client: MySQLSession?
  let logins: MySQLLogins
  package let listener: ClientListener
  /// The variables of the stored program whose statement runs.
  var locals: MySQLParser.Locals = [:]
  /// The rows that its statements have affected so far.
  var programRows = 0
  package var changedMode: ProgramMode?
  /// The prepared statements that are running, from the outermost; empty names for EXECUTE IMMEDIATE.
  private var executing: [String] = []
  /// Set while the arguments of a CALL are computed.
  var openArguments: OpenStatement?
  /// What the running CALL returns to its client.
  var outParameters: [(field: Field, value: StoredValue)] = []
  /// That of the login.
  let firstCollation: MySQLCollation
  package var variables = MySQLVariables()
  /// Of the running statement.
  package var completion = Completion()
  var kind = StatementKind.unknown
  /// The running statement if it has no shared plan, for the statistics of the plans that it makes.
  private(set) var unsharedText: String?
  /// How long the running statement has waited for table locks for a shared plan that it then could not use.
  var unsharedWaitMilliseconds = 0.0
  var counters = StatusCounters()
  /// For SHOW WARNINGS.
  package var warnings: [(level: String, error: MySQLError, source: SQLError)] = []
  /// Texts of PREPARE, with the numbers of their parameters.
  private var prepared: [ExactText: PreparedText] = [:]
  /// What SET TRANSACTION has said.
  var nextOptions: [DefinitionOption] = []
  /// Set from `runShort` until the statement has ended, or a task has taken it over.
  var shortStatement: OpenStatement?
  var locks = Locks()
  /// See `WholeNames`.
  var temporaryWholeNames: [ObjectID: [String: String]] = [:]
  let generatedKeys = GeneratedKeys()
  private(set) lazy var definitions = logins.makeDefinitions()

  convenience init(user: String, client: MySQLSession, collation: MySQLCollation) throws(SQLError) {
    try self.init(client.logins, client.listener, user: user, host: client.host, collation: collation) {
      factory, database throws(SQLError) in
      try factory.session(user: user, database: database, parameters: [], client: client)
    }
    self.client = client
    if client.capabilities.contains(.foundRows) { variables.mode.insert(.foundRows) }
  }

  init(
    _ logins: MySQLLogins, _ listener: ClientListener, user: String, host: String, collation: MySQLCollation,
    open: (SessionFactory, _ database: String) throws(SQLError) -> ComputeSession
  ) throws(SQLError) {
    let factory = logins.factory
    guard factory.image.featureLevel >= FeatureLevel.mysql else {
      throw SQLError(
        .featureNotSupported, "MySQL's protocol needs feature level \(FeatureLevel.mysql)",
        hint: "Once all nodes run this version: kunlog cluster upgrade")
    }
    session = try open(factory, factory.image.databases[WellKnown.firstDatabase]?.name ?? "")
    (self.logins, self.listener, firstCollation) = (logins, listener, collation)
    session.state.dialect = MySQLDialect(backend: self)
    session.state.valueWarnings = ValueWarnings()
    let initial: KeyValuePairs<String, MySQLValue> = [
      "connection_id()": .integer(session.state.info.processID), "current_user()": .text(user + "@%"),
      "@@max_connections": .integer(listener.configuration.maximumSessions),
      "@@require_secure_transport": MySQLValue(.boolean(listener.configuration.requiresTLS), .bool),
      "@@port": .integer(logins.port),
    ]
    for (name, value) in initial { variables.values[name] = value }
    for name in ["user()", "session_user()", "system_user()"] {
      variables.values[name] = .text("\(user)@\(host)")
    }
    for name in ["client", "connection", "results"] {
      try variables.set("character_set_\(name)", to: .text(collation.characterSet), .standard)
    }
    // MySQL 8's clients ask for a `0900` collation by default, which MariaDB ignores.
    if !collation.name.contains("_0900_") {
      try variables.set("collation_connection", to: .text(collation.name), .standard)
    }
    try applyVariables()
  }

  var uptimeSeconds: UInt64 { session.host.activity.uptimeSeconds }

  func cancel() { session.cancel() }

  func close() { session.close() }

  var status: ServerStatus {
    var status: ServerStatus = variables.isAutocommit ? .autocommit : []
    if let block = session.transaction, block.isBlock {
      status.insert(block.isReadOnly ? [.inTransaction, .inReadOnlyTransaction] : .inTransaction)
    }
    if variables.mode.contains(.noBackslashEscapes) { status.insert(.noBackslashEscapes) }
    return status
  }

  func takeCompletion() -> Completion {
    completion.status = status
    for error in session.state.valueWarnings?.noted.take() ?? [] { warn(error, level: "Warning") }
    defer { completion = Completion() }
    return completion
  }

  // MARK: Errors and warnings

  package func warn(_ warning: SQLError, level: String = "Note") {
    guard level != "Note" || variables.recordsNotes else { return }
    // The error of GET DIAGNOSTICS joins the conditions that it has asked about.
    if completion.warnings == 0, level != "Error" { warnings = [] }
    completion.warnings += 1
    if warnings.count < ValueWarnings.maximumKept {
      warnings.append((level, MySQLError(warning, database: variables.database), warning))
    }
  }

  /// Warns of the values that a statement has made to fit, and of the rows that INSERT IGNORE has skipped.
  func warnOfChanges(by command: PreparedCommand) {
    func report(_ warning: SQLError) {
      warn(warning, level: warning.cause == .allowedTruncation ? "Note" : "Warning")
      // MySQL has no such warning, so it must start no handler.
      if warning.sqlState != .featureNotSupported { session.state.valueWarnings?.addRecent(warning) }
    }
    let (kept, count) = session.state.valueWarnings?.take() ?? ([], 0)
    if count > 0 { session.state.valueWarnings?.recent(clearing: true) }
    for warning in command.analyzed?.warnings ?? [] { report(warning) }
    var skipped = 0
    if case .insert(let insert)? = command.tree, insert.onConflict?.action == .nothing {
      skipped = max(0, session.writes.skippedRows)
    }
    guard count + skipped > 0 else { return }
    let duplicate = SQLError(mysql: 1062, "Duplicate entry: a row was skipped")
    let shown = kept + repeatElement(duplicate, count: min(skipped, ValueWarnings.maximumKept))
    for warning in shown { report(warning) }
    completion.warnings += count + skipped - shown.count
  }

  /// Ends the statement with an error.
  func failed(_ failure: SQLError) -> MySQLError {
    var error = failure
    _ = session.state.valueWarnings?.noted.take()
    if error.sqlState == .uniqueViolation,
      case .index(var index)? = try? session.catalog.optionalRelation(
        RelationName(schema: error.schema, name: error.constraint ?? ""))
    {
      while let parent = index.parentID.flatMap({ session.image.indexes[$0] }) { index = parent }
      error.constraint =
        session.image.tables[index.tableID].flatMap {
          MySQLTable($0, session.image).indexes.first { $0.definition.id == index.id }
        }?.name
    }
    if error.sqlState == .undefinedTable,
      let path = error.subject?.split(separator: ".", maxSplits: 1).map(String.init),
      let view = postponedView(RelationName(schema: path.dropLast().first, name: path.last ?? ""))
    {
      error = view.failure(session.image)
    }
    let worded = MySQLError(error, database: variables.database)
    audit(worded)
    (completion, warnings, variables.rowCount) = (Completion(), [("Error", worded, error)], -1)
    return worded
  }

  // MARK: Statements

  /// - Parameter bound: the result of `sharedPlan`.
  func run(_ text: MySQLText, _ bound: Bound?) async throws(SQLError) {
    kind = bound?.command.kind ?? .unknown
    // CALL and SHOW read the catalog by themselves.
    if !session.state.isServed, session.transaction == nil { try await session.state.awaitEpoch() }
    defer { session.state.releaseUnusedLocks() }
    if let bound {
      try await run(bound)
    } else if locals.isEmpty, let bound = try await newSharedPlan(text) {
      try await run(bound)
    } else {
      defer { unsharedWaitMilliseconds = 0 }
      let parsed = try await parse(text.text, arguments: text.text == text.template ? text.values : [])
      kind = .other
      let outerText = exchange(&unsharedText, with: text.template)
      defer { unsharedText = outerText }
      if parsed.countsAllRows, case .planned(.select(let query)) = parsed.statement, query.limit != nil {
        try await runCountingAllRows(query, text.text)
      } else {
        try await WholeNames(backend: self, parsed: parsed).recording(text.text) { () throws(SQLError) in
          try await run(parsed.statement, text.text)
        }
        for warning in parsed.warnings { warn(warning, level: "Warning") }
        if parsed.keepsRowCount { return }
      }
    }
    variables.rowCount = client?.format == nil ? completion.affectedRows : -1
  }

  func run(_ statement: MySQLStatement, _ text: String) async throws(SQLError) {
    audit(statement, text)
    switch statement {
    case .planned(.select(var query)):
      query.limit = query.limit ?? variables.selectLimit.map(Expression.integer)
      try await run(plan(.select(query), text: text))
    case .planned(let tree): try await run(plan(tree, text: text))
    case .explain(let tree, let options): try await run(plan(.explain(tree, options: options), text: text))
    case .into(let names, let query): try await select(query, into: names)
    case .transaction(let statement, let takesSnapshot): try await run(statement, takesSnapshot: takesSnapshot)
    case .setTransaction(let options):
      guard session.transaction == nil else {
        throw SQLError(mysql: 1568, "Transaction characteristics can't be changed while a transaction is in progress")
      }
      nextOptions += options
    case .set(let settings): try await set(settings)
    case .with(let settings, let inner):
      let former = settings.map { ($0.name.dropFirst(2), variables.value($0.name)) }
      try await set(settings)
      completion.changes = []
      defer {
        for (name, value) in former { try? variables.set(name, to: value, session.conversionContext) }
        try? applyVariables()
      }
      try await run(inner, text)
    case .use(let name): try use(name)
    case .show(let show): try await definitions.run(show, in: self)
    case .prepare(let name, let source):
      prepared[name] = nil
      try Self.checkPrepared(count: prepared.count)
      prepared[name] = try await preparedText(source)
    case .execute(let name, let arguments): try await execute(statement: preparedText(name), named: name, arguments)
    case .executeImmediate(let source, let arguments):
      try await execute(statement: preparedText(source), named: "", arguments)
    case .deallocate(let name):
      _ = try preparedText(name)
      prepared[name] = nil
    case .lockTables(let read, let write): try await lockTables(read: read, write: write)
    case .kill(let id, let onlyQuery): try await kill(evaluate([id])[0].integer(), onlyQuery: onlyQuery)
    case .load(let load): try await self.load(load)
    case .maintenance(let verb, let names):
      // As in MySQL.
      try await end(.commit)
      var rows: [[String]] = []
      for name in names {
        rows.append([
          "\(name.schema ?? variables.database ?? "").\(try describable(name, .anyOnColumn, command: verb.uppercased()).name)",
          verb, "status", "OK",
        ])
      }
      if verb == "analyze" || verb == "optimize" {
        let tables = names.compactMap { try? session.catalog.table(catalogName($0)).id }
        try await asStatement(usesTables: false) { () throws(SQLError) in
          if verb == "optimize" {
            let leaves = tables.flatMap { session.image.leaves(of: $0) }.map(\.id)
            try await session.host.maintenance.maintain(leaves, .vacuumFull, in: session)
          }
          try await session.host.maintenance.analyze(tables, in: session)
        }
      }
      try await send(["Table", "Op", "Msg_type", "Msg_text"], rows.map { $0.map(StoredValue.text) })
    case .definition(let definition):
      (kind, warnings) = (.definition, [])
      try await session.state.countingAsOne(text) { () throws(SQLError) in
        try await definitions.run(definition, text: text, in: self)
      }
    case .program(let arguments):
      try await runProgram(text, arguments, receivers: arguments.map { _ in MySQLParser.clientReceiver })
    case .nothing: break
    }
  }

  /// Sends a result that needs no query.
  package func send(_ names: [String], _ rows: [[StoredValue]]) async throws(SQLError) {
    let columns = names.enumerated().map {
      ResultColumn(name: $1, type: rows.first?[$0].integerValue == nil ? .text : .int8)
    }
    try await client?.send(RowBatch(columnCount: names.count, rows: rows), columns, self)
  }

  func kill(_ id: Int64, onlyQuery: Bool) async throws(SQLError) {
    guard let isFound = try? await session.host.activity.stop(id, ends: !onlyQuery, by: session) else {
      throw SQLError(mysql: 1095, "You are not owner of thread \(id)")
    }
    guard isFound else { throw SQLError(mysql: 1094, "Unknown thread id: \(id)") }
  }

  // MARK: PREPARE and EXECUTE

  private typealias PreparedText = (text: String, count: Int, isProgram: Bool)

  static func checkPrepared(count: Int) throws(SQLError) {
    guard count < maximumPrepared else {
      throw SQLError(mysql: 1461, "A session has at most \(maximumPrepared) prepared statements")
    }
  }

  private func preparedText(_ name: String) throws(SQLError) -> PreparedText {
    guard let statement = prepared[name] else {
      throw SQLError(mysql: 1243, "Unknown prepared statement handler (\(name))")
    }
    return statement
  }

  private func preparedText(_ source: Expression) async throws(SQLError) -> PreparedText {
    let value = try await evaluate([source])[0]
    let bytes = value.type == .latin1Literal ? Array(value.text().utf8) : value.bytes(.standard)
    let text = try await next(of: MySQLScript(bytes), mayHaveMore: false).text.text
    switch try await parse(text, arguments: nil).statement {
    case .prepare, .execute, .executeImmediate, .with: throw SQLError(mysql: 1295, "This statement cannot be prepared")
    case .program: return (text, try await describe(text).parameterCount, true)
    default: return (text, try await describe(text).parameterCount, false)
    }
  }

  private func execute(statement: PreparedText, named name: String, _ arguments: [MySQLStatement.Argument])
    async throws(SQLError)
  {
    guard arguments.count == statement.count else { throw SQLError(mysql: 1210, "Incorrect arguments to EXECUTE") }
    let text = MySQLText(statement.text, values: try await evaluate(arguments.map(\.value)))
    // A prepared statement does not see the variables of a program.
    locals = [:]
    guard name.isEmpty || !executing.contains(name) else {
      throw SQLError(
        mysql: 1444, "The prepared statement contains a stored routine call that refers to that same statement")
    }
    guard executing.count < Self.maximumExecuteDepth else { throw Interpreter.tooDeep }
    executing.append(name)
    defer { executing.removeLast() }
    if statement.isProgram { return try await runProgram(text.text, text.values, receivers: arguments.map(\.variable)) }
    try await run(text, sharedPlan(text, last: nil))
  }
}
