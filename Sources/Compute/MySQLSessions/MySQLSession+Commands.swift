import ClientConnections
import EventLoop
import Execution
import MySQLParser
import MySQLValues
import MySQLWire
import Running
import Planning
import PreparedStatements
import SQLTypes
import SessionModel

extension MySQLSession {
  /// A statement of COM_STMT_PREPARE.
  @LoopActor
  final class Prepared {
    let text: String
    var parameters: ParameterReader
    /// The rows that its open cursor has left.
    var cursor: ArraySlice<[UInt8]>?
    var cursorBytes = 0
    let plan = MySQLBackend.LastPlan()

    init(_ text: String, parameterCount: Int) {
      (self.text, parameters) = (text, ParameterReader(count: parameterCount))
    }
  }

  enum Destination { case text, binary, cursor(Prepared) }

  /// Starts a command. `commandEnded` follows in a later turn.
  func begin(_ message: [UInt8]) {
    guard let backend else { return work { [self] in end() } }
    do throws(SQLError) {
      destination = .text
      switch try ClientCommand(message, capabilities) {
      case .query(let bytes) where (1...StatementPlans.largeTextBytes).contains(bytes.count):
        var script = backend.script(bytes)
        let text = try script.next(backend.variables.mode)
        guard script.hasMore else { return begin(text, nil, backend) }
        work(.query(bytes), backend)
      case .execute(let id, let opensCursor, let parameters):
        let statement = try prepared(id)
        statement.cursor = nil
        destination = opensCursor ? .cursor(statement) : .binary
        begin(
          MySQLText(
            statement.text, values: try statement.parameters.values(parameters, backend.variables.clientEncoding)),
          statement.plan, backend)
      case let command: work(command, backend)
      }
    } catch {
      work { [self] in fail(error) }
    }
  }

  private func begin(_ text: MySQLText, _ plan: MySQLBackend.LastPlan?, _ backend: MySQLBackend) {
    let startedAt = Loop.now
    backend.audit(text)
    let bound = backend.sharedPlan(text, last: plan) ?? backend.blockStatement(text)
    let inTask: @LoopActor () -> Void = { [self] in
      work { [self] in
        do throws(SQLError) { try await run(text, bound, hasMore: false, since: startedAt, backend) } catch {
          fail(error)
        }
      }
    }
    format = nil
    guard let bound else { return inTask() }
    if case .cursor = destination { return inTask() }
    let answer = backend.runShort(bound) { [self] answer in
      if take(answer, bound, since: startedAt, backend) { commandEnded() } else { inTask() }
    }
    guard let answer else { return }
    if take(answer, bound, since: startedAt, backend) { LoopActor.post { [self] in commandEnded() } } else { inTask() }
  }

  /// Sends what the short path has found. false: a task has to go on with the statement.
  private func take(
    _ answer: ShortAnswer, _ bound: MySQLBackend.Bound, since startedAt: UInt64, _ backend: MySQLBackend
  )
    -> Bool
  {
    if case .done(_, let (columns, rows)?) = answer {
      let format = beginRows(columns, backend)
      for row in 0..<rows.rowCount { stream.send(format.message(rows[row])) }
      self.format = format
    }
    guard backend.endShort(bound, answer) else { return false }
    succeeded(hasMore: false, since: startedAt, backend)
    return true
  }

  private func work(_ command: ClientCommand, _ backend: MySQLBackend) {
    work { [self] in
      do throws(SQLError) { try await run(command, backend) } catch { fail(error) }
    }
  }

  private func fail(_ error: SQLError) {
    guard let backend, !error.endsSession else { return terminate(error) }
    stream.send(backend.failed(error), backend.variables.resultEncoding)
  }

  private func prepared(_ id: Int) throws(SQLError) -> Prepared {
    guard let statement = statements[id] else {
      throw SQLError(mysql: 1243, "Unknown prepared statement handler (\(id))")
    }
    return statement
  }

  private func run(_ command: ClientCommand, _ backend: MySQLBackend) async throws(SQLError) {
    switch command {
    case .quit: return end()
    case .ping, .execute: break
    case .query(let bytes): return try await run(script: bytes, backend)
    case .useDatabase(let name):
      backend.audit(MySQLText("USE " + MySQLQuoting.name(name)))
      try backend.use(name)
    case .kill(let id):
      backend.audit(MySQLText("KILL \(id)"))
      try await backend.kill(Int64(id), onlyQuery: false)
    case .statistics:
      return stream.send(Array("Uptime: \(backend.uptimeSeconds)  Threads: \(listener.sessionCount)".utf8))
    case .resetConnection:
      let login = backend.session.state.login
      guard logins.factory.image.role(named: login.name)?.id == login.id else {
        return terminate(SQLError(mysql: 1045, "Access denied for user '\(login.name)'@'\(host)': it was dropped"))
      }
      return try open(
        user: login.name, database: backend.variables.database ?? "", backend.firstCollation)
    case .changeUser(let request):
      do { return try await logIn(request) } catch { return terminate(error) }
    case .allowSeveralStatements(let isAllowed):
      capabilities = isAllowed ? capabilities.union(.severalStatements) : capabilities.subtracting(.severalStatements)
      return stream.sendEnd(backend.takeCompletion(), capabilities)
    case .fieldList(let table):
      // Each field is followed by its default, here NULL.
      let query = "SELECT * FROM " + MySQLQuoting.name(table)
      backend.audit(MySQLText(query))
      let columns = try await backend.describe(query).columns
      for field in fields.of(columns, backend) { stream.send(field.message + [0xfb]) }
      return stream.sendEnd(backend.takeCompletion(), capabilities)
    case .prepare(let bytes):
      try MySQLBackend.checkPrepared(count: statements.count)
      let text = try await backend.next(of: backend.script(bytes), mayHaveMore: false).text.text
      backend.audit(MySQLText(text))
      let (count, columns) = try await backend.describe(text)
      lastStatement = lastStatement % Int(Int32.max) + 1
      statements[lastStatement] = Prepared(text, parameterCount: count)
      return stream.sendPrepared(
        lastStatement, parameters: count, fields.of(columns, backend), backend.status, capabilities)
    case .longData(let id, let parameter, let piece):
      statements[id]?.parameters.add(piece, to: parameter)
      return
    case .fetch(let id, let count): return try await fetch(count, of: prepared(id), backend)
    case .reset(let id):
      try prepared(id).parameters.reset()
      statements[id]?.cursor = nil
    case .close(let id):
      statements[id] = nil
      return
    }
    stream.sendOK(backend.takeCompletion(), capabilities)
  }

  private func run(script bytes: [UInt8], _ backend: MySQLBackend) async throws(SQLError) {
    guard !bytes.isEmpty else { throw SQLError(mysql: 1065, "Query was empty") }
    var rest: MySQLScript? = backend.script(bytes)
    while let script = rest {
      let next = try await backend.next(of: script, mayHaveMore: capabilities.contains(.severalStatements))
      rest = next.rest
      format = nil
      backend.audit(next.text)
      try await run(next.text, backend.sharedPlan(next.text, last: nil), hasMore: rest != nil, since: Loop.now, backend)
      try await drain()
    }
  }

  private func run(
    _ text: MySQLText, _ bound: MySQLBackend.Bound?, hasMore: Bool, since startedAt: UInt64, _ backend: MySQLBackend
  ) async throws(SQLError) {
    do { try await backend.run(text, bound) } catch {
      countStatement(error, since: startedAt, backend)
      if case .cursor(let statement) = destination { statement.cursor = nil }
      throw error
    }
    succeeded(hasMore: hasMore, since: startedAt, backend)
  }

  private func countStatement(_ error: SQLError?, since startedAt: UInt64, _ backend: MySQLBackend) {
    let now = max(startedAt, Loop.now)
    listener.statistics.ended(backend.kind, error, startedAt: startedAt, now: now)
    backend.counters.count(backend.kind, nanoseconds: now - startedAt)
  }

  private func succeeded(hasMore: Bool, since startedAt: UInt64, _ backend: MySQLBackend) {
    countStatement(nil, since: startedAt, backend)
    var completion = backend.takeCompletion()
    if hasMore { completion.status.insert(.moreResults) }
    guard let format else { return stream.sendOK(completion, capabilities) }
    guard case .cursor = destination else { return stream.sendEnd(completion, capabilities) }
    stream.sendColumns(format.fields, completion.status.union(.cursorIsOpen), capabilities)
  }

  // MARK: Rows

  private func beginRows(_ columns: [ResultColumn], _ backend: MySQLBackend) -> RowFormat {
    let isBinary = if case .text = destination { false } else { true }
    let format = RowFormat(
      fields.of(columns, backend), isBinary: isBinary, context: backend.session.conversionContext,
      encoding: backend.variables.resultEncoding)
    if case .cursor(let statement) = destination {
      (statement.cursor, statement.cursorBytes) = ([], 0)
    } else {
      stream.sendColumns(format.fields, backend.status, capabilities)
    }
    return format
  }

  /// Ends a result of a procedure, if one is open. More follow, at least the end of the CALL.
  func endResult(_ backend: MySQLBackend) {
    guard format.take() != nil else { return }
    var completion = Completion()
    completion.status = backend.status.union(.moreResults)
    stream.sendEnd(completion, capabilities)
  }

  /// The last result of a prepared CALL, before its end.
  func send(outParameters: [(field: Field, value: StoredValue)], _ backend: MySQLBackend) {
    guard capabilities.contains(.severalPreparedResults) else { return }
    let format = RowFormat(
      outParameters.map(\.field), isBinary: true, context: backend.session.conversionContext,
      encoding: backend.variables.resultEncoding)
    var completion = Completion()
    completion.status = backend.status.union([.outParameters, .moreResults])
    stream.sendColumns(format.fields, completion.status, capabilities)
    stream.send(format.message(outParameters.map(\.value)[...]))
    stream.sendEnd(completion, capabilities)
  }

  /// Sends rows of the running statement. As in MySQL, a cursor gets all its rows at once.
  func send(_ rows: RowBatch, _ columns: [ResultColumn], _ backend: MySQLBackend) async throws(SQLError) {
    let format = format ?? beginRows(columns, backend)
    self.format = format
    for row in 0..<rows.rowCount {
      let message = format.message(rows[row])
      guard case .cursor(let statement) = destination else {
        stream.send(message)
        if stream.outputBytes >= ClientLimits.flushBytes { try await drain() }
        continue
      }
      statement.cursor?.append(message)
      statement.cursorBytes += message.count + 48
      guard statement.cursorBytes <= PacketStream.maximumMessageBytes else {
        throw SQLError(
          .programLimitExceeded, "a cursor holds at most 64 MB",
          hint: "Without a cursor, results of any size are streamed.")
      }
    }
  }

  private func fetch(_ count: Int, of statement: Prepared, _ backend: MySQLBackend) async throws(SQLError) {
    guard let rows = statement.cursor else { throw SQLError(mysql: 1421, "The statement has no open cursor") }
    statement.cursor = rows.count < count ? nil : rows.dropFirst(count)
    for row in rows.prefix(count) {
      stream.send(row)
      try await drain()
    }
    var completion = backend.takeCompletion()
    completion.status.insert(statement.cursor == nil ? .lastRowSent : .cursorIsOpen)
    stream.sendEnd(completion, capabilities)
  }
}
