import EventLoop
import Execution
import Metadata
import MySQLParser
import MySQLValues
import MySQLWire
import PreparedStatements
import SQLRoutines
import SQLTree
import SessionCore
import SessionModel

// CALL and events. The interpreter runs the program on a thread, and hands each of its statements back to the session.
extension MySQLBackend: ProgramHost {
  package var sessionStatus: [String: UInt64] { counters.byName }

  package var conditions: [SQLError] { warnings.map(\.source) }

  package func dropConditions() { (warnings, completion.warnings) = ([], 0) }

  package func variableRows(of view: String) -> [[String: StoredValue]] {
    variables.rows(of: view, session.conversionContext)
  }

  /// - Parameter receivers: see `MySQLParser.receivers`.
  func runProgram(_ text: String, _ arguments: [MySQLValue], receivers: [String?]) async throws(SQLError) {
    let mode = variables.mode
    let schema = variables.database.flatMap { session.image.schema(named: $0) }
    let collation = schema.map { session.image.mysqlCollation(ofSchema: $0.id) }
    // As in MySQL, a procedure's rows do not go into a cursor.
    if case .cursor? = client?.destination { client?.destination = .binary }
    let outer = exchange(&outParameters, with: [])
    defer { outParameters = outer }
    try await session.state.countingAsOne(text) { () throws(SQLError) in
      try await interpret {
        try $0.run(mode: mode) { mode throws(SQLError) in
          try MySQLParser.parse(
            block: text, mode: mode, arguments: arguments, receivers: receivers, databaseCollation: collation)
        }
      }
    }
    if !outParameters.isEmpty { client?.send(outParameters: outParameters, self) }
    kind = .other
  }

  func interpret(_ body: @escaping @Sendable (Interpreter) throws -> Void) async throws(SQLError) {
    session.state.statementMicroseconds = session.services.now
    programRows = 0
    do throws(SQLError) { try await session.state.interpreting(body) } catch {
      // A cancelled program sends no more requests.
      try await endArguments(keeps: false)
      throw error
    }
    (completion.affectedRows, completion.insertID) = (programRows, 0)
  }

  package func variable(_ name: String) -> MySQLValue? {
    switch name {
    case "current_user()": .text(session.user + "@%")
    default: Self.value(name, variables, isInBlock: session.transaction?.isBlock == true, levels: warnings.map(\.level))
    }
  }

  package func setVariable(_ name: String, to value: MySQLValue) { variables.values[name] = kept(value) }

  package func returnParameter(_ name: String, _ value: MySQLValue, as type: MySQLType?) {
    let column = ResultColumn(name: name, type: value.type)
    outParameters.append((Field(column, declared: type, collation: variables.resultCollation), value.value))
  }

  package func run(_ statement: TopLevelStatement, collect: (StatementResult) async throws(SQLError) -> Int)
    async throws(SQLError) -> Int
  {
    switch statement.content {
    case .beginArguments: try beginArguments()
    case .endArguments(let keeps): try await endArguments(keeps: keeps)
    case .assignmentFailed: (programRows, variables.rowCount) = (programRows - 1, -1)
    case .text, .planned:
      do { return try await runInContext(statement, collect: collect) } catch {
        variables.rowCount = -1
        throw error
      }
    }
    return 0
  }

  /// Runs it with the program's role, database and mode.
  private func runInContext(_ statement: TopLevelStatement, collect: (StatementResult) async throws(SQLError) -> Int)
    async throws(SQLError) -> Int
  {
    let former = (
      database: variables.database, mode: variables.mode, locals: locals, statement: session.state.routines.statement
    )
    let database = statement.schema.flatMap { session.image.schemas[$0]?.name } ?? former.database
    let mode = statement.mode.union(former.mode.intersection(.foundRows))
    (variables.database, variables.mode, completion.affectedRows, completion.insertID) = (database, mode, 0, 0)
    let (ownText, earlierWarnings) = (variables.values["@@sql_mode"], exchange(&completion.warnings, with: 0))
    if let text = statement.modeText { variables.values["@@sql_mode"] = .text(text) }
    let modeText = variables.text("sql_mode")
    if database != former.database { try applyVariables() }
    if let role = statement.role { try session.state.settings.enter(as: session.image.roles[role]?.name ?? "") }
    defer {
      if statement.role != nil { session.state.settings.leave() }
      // SET sql_mode lasts until the program ends.
      changedMode = variables.text("sql_mode") == modeText ? nil : (variables.mode, variables.text("sql_mode"))
      variables.mode = former.mode.subtracting(.latin1Client).union(
        variables.clientEncoding.isConverted ? .latin1Client : [])
      variables.values["@@sql_mode"] = ownText
      if completion.warnings == 0, !warnings.isEmpty { completion.warnings = earlierWarnings }
      (variables.database, locals, session.state.routines.statement) = (
        former.database, former.locals, former.statement
      )
      if database != former.database { try? applyVariables() }
      client?.endResult(self)
      session.state.releaseUnusedLocks()
    }
    switch statement.content {
    case .beginArguments, .endArguments, .assignmentFailed: break
    case .text(let text, let values):
      locals = values
      try await run(MySQLText(text), nil)
    case .planned(let planned):
      session.state.routines.statement = planned
      var known = session.plans.cachedCommand(planned.text, declaredTypes: [])
      if known?.tree != planned.tree { known = try await command(planned.tree, text: planned.text, types: []) }
      guard let known else { return 0 }
      let (bound, changed) = (Bound(command: known, parameters: planned.values), session.state.routines.changedRows)
      var found = 0
      if planned.keptRows == 0 {
        try await run(bound)
      } else {
        try await execute(bound) { (result: StatementResult) throws(SQLError) in found = try await collect(result) }
      }
      if planned.purpose == .expression { programRows += session.state.routines.changedRows - changed }
      variables.rowCount =
        planned.keptRows > 0
        ? (planned.keptRows == 1 && planned.purpose != .expression ? min(1, found) : 0)
        : client?.format == nil ? completion.affectedRows : -1
    }
    programRows += max(0, variables.rowCount)
    return variables.rowCount
  }
}
