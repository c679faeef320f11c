import ClientConnections
import EventLoop
import Execution
import PostgresWire
import PreparedStatements
import SQLParser
import SQLTree
import SQLTypes
import SessionModel
import StreamFormats

/// The open session: carries out the effects of `SessionMachine`.
extension PostgresSession {
  /// Serves the client until either side ends the session.
  func serve() async {
    isServing = true
    defer { isServing = false }
    while true {
      switch takeHalt() ?? proceed() {
      case .waiting: guard await waitForInput() else { return }
      case .unread: guard await drain() else { return }
      case .effect(let effect):
        guard let backend, let next = await perform(effect, backend), !isGone else { return }
        nextStep = next
      case .end: return
      }
    }
  }

  /// Carries out an effect and reports the result to the machine; nil if the client is gone.
  private func perform(
    _ effect: SessionMachine.Effect, _ backend: any SessionBackend
  ) async -> SessionMachine.Step? {
    do throws(SQLError) {
      switch effect {
      case .split(let sql):
        let isCommand = replication == nil ? false : try ReplicationCommand(sql) != nil
        simpleStatements =
          isCommand ? [StatementText(text: sql, characterOffset: 0)] : try await backend.splitStatements(sql)
        return machine.querySplit(count: simpleStatements.count)
      case .runSimple(let index, let endsTransaction):
        return try await runSimple(simpleStatements[index], endsTransaction, backend)
      case .parse(let id, let sql, let parameterTypes):
        let statement = try await backend.parse(sql, parameterTypes: parameterTypes)
        statements[id] = statement
        return machine.parsed(parameterTypes: statement.parameterTypes, columns: statement.columns)
      case .execute(let request): return try await execute(request, backend)
      case .resume(let portal, let rowLimit):
        guard let cursor = cursors.removeValue(forKey: portal) else {
          throw SQLError(.invalidCursorName, "portal has no rows left to fetch")
        }
        return try await sendRows(cursor, rowLimit: rowLimit, portal: portal)
      case .copyData(let bytes): return try await takeCopyData(bytes)
      case .copyDone: return try await finishCopy(backend)
      case .copyAbort(let error): throw error
      case .commit:
        try await backend.commitImplicitTransaction()
        return machine.transactionEnded(status: backend.transactionStatus)
      case .abort:
        pipeline = Pipeline()
        await backend.transactionFailed()
        return machine.transactionEnded(status: backend.transactionStatus)
      case .awaitMessage, .flush, .close: preconditionFailure("`proceed` does \(effect)")
      }
    } catch {
      copy?.sink.fail()
      copy = nil
      if error.sqlState == .insufficientPrivilege { backend.audit(refusal: error, in: unparsedText(of: effect)) }
      if isGone { return nil }
      if error.endsSession { return machine.fatal(error) }
      return machine.failed(backend.hasCommittedEarly ? error.afterEarlyCommit : error)
    }
  }

  private func unparsedText(of effect: SessionMachine.Effect) -> String? {
    switch effect {
    case .runSimple(let index, _): simpleStatements[index].text
    case .parse(_, let sql, _): sql
    default: nil
    }
  }

  private func runSimple(
    _ text: StatementText, _ endsTransaction: Bool, _ backend: any SessionBackend
  ) async throws(SQLError) -> SessionMachine.Step? {
    var kind = StatementKind.unknown
    let startedAt = Loop.now
    do throws(SQLError) {
      if replication != nil, let result = try await runReplication(text.text) {
        return try await deliver(result, formats: [], rowLimit: 0, portal: nil, backend)
      }
      let statement =
        if let known = knownStatement.take() { known } else { try await backend.parse(text.text, parameterTypes: []) }
      if isGone { return nil }
      kind = statement.kind
      // A simple query cannot bind parameters.
      guard statement.parameterTypes.isEmpty else { throw Self.noParameter(in: text.text) }
      try await openPortals(before: statement, backend)
      backend.ruleResults = []
      defer { backend.ruleResults = nil }
      let result =
        if let moved = try await movePortal(statement, backend) { moved } else {
          try await backend.execute(statement, parameters: [], endsTransaction: endsTransaction)
        }
      if case .done = result, backend.ruleResults?.isEmpty == false, try await !sendRuleResults(backend) { return nil }
      let step = try await deliver(result, formats: [], rowLimit: 0, portal: nil, backend)
      listener.statistics.ended(kind, nil, startedAt: startedAt)
      return step
    } catch {
      listener.statistics.ended(kind, error, startedAt: startedAt)
      // The position must count from the start of the whole query.
      var error = error
      if let position = error.position { error.position = position + text.characterOffset }
      throw error
    }
  }

  /// As in PostgreSQL, a simple query without RETURNING gets the rows of its rules' SELECT commands. false if the client has gone.
  private func sendRuleResults(_ backend: any SessionBackend) async throws(SQLError) -> Bool {
    do {
      for (columns, rows) in backend.ruleResults ?? [] {
        for message in try machine.rowsBegin(columns) { output.append(message) }
        let encoder = DataRowEncoder(columns: columns, formats: [], context: backend.conversionContext)
        while let batch = try await rows.next() {
          for row in 0..<batch.rowCount { try encoder.append(batch[row], to: &output) }
          if isOutputFull, await !flushAndDrain() { return false }
        }
      }
    } catch { throw backend.commitProgress.resultError(error) }
    return true
  }

  /// Runs MOVE FORWARD on a portal, as drivers with cursors send it; nil for other statements.
  private func movePortal(_ statement: any ParsedStatement, _ backend: any SessionBackend) async throws(SQLError)
    -> StatementResult?
  {
    guard let move = statement.forwardMove else { return nil }
    let portal: Int
    switch machine.suspendPortal(move.cursor) {
    case .resume(let id, _)?: portal = id
    case .execute(let request)?:
      guard let query = statements[request.statement],
        case .rows(let source) = try await backend.execute(
          query, parameters: request.parameters, endsTransaction: false)
      else { return nil }
      portal = request.portal
      cursors[portal] = RowCursor(source, formats: request.resultFormats, context: backend.conversionContext)
    default: return nil
    }
    guard let cursor = cursors.removeValue(forKey: portal) else { return nil }
    var moved = 0
    do {
      while moved < move.rows,
        let batch = try await cursor.nextBatch(maximumRows: min(ClientLimits.batchRows, move.rows - moved))
      {
        moved += batch.rowCount
      }
      if moved == move.rows { try cursor.source.pause() }
    } catch {
      cursor.close()
      throw error
    }
    if moved == move.rows { cursors[portal] = cursor } else { machine.portalEnded(move.cursor) }
    return .done(.command("MOVE \(moved)"))
  }

  private static func noParameter(in text: String) -> SQLError {
    let first = SQLParser.firstParameter(in: text)
    return SQLError(
      .undefinedParameter, "there is no parameter $\(first?.number ?? 1)",
      position: first.flatMap { text.characterPosition(of: $0.location) })
  }

  private func execute(
    _ request: SessionMachine.ExecuteRequest, _ backend: any SessionBackend
  ) async throws(SQLError) -> SessionMachine.Step? {
    guard let statement = statements[request.statement] else {
      preconditionFailure("the machine drops a statement after its last portal")
    }
    // Drivers send Sync in the same packet, so the backend can commit together with the statement.
    let endsTransaction = request.rowLimit == 0 && decoder.nextIsSync
    let startedAt = Loop.now
    do throws(SQLError) {
      try await openPortals(before: statement, backend)
      if case let runs = exchange(&pipeline.runs, with: []), !runs.isEmpty {
        if let answers = try await backend.executeTogether(statement, runs: runs) {
          pipeline.answers = answers.dropFirst()
          _ = take(answers[0], of: statement, request.resultFormats, since: startedAt, backend)
          return nextStep
        }
        pipeline.singles = runs.count
      }
      let result = try await backend.execute(
        statement, parameters: request.parameters, endsTransaction: endsTransaction)
      let step = try await deliver(
        result, formats: request.resultFormats, rowLimit: request.rowLimit, portal: request.portal, backend)
      listener.statistics.ended(statement.kind, nil, startedAt: startedAt)
      return step
    } catch {
      listener.statistics.ended(statement.kind, error, startedAt: startedAt)
      throw error
    }
  }

  private func deliver(
    _ result: StatementResult, formats: [FormatCode], rowLimit: Int, portal: Int?, _ backend: any SessionBackend
  ) async throws(SQLError) -> SessionMachine.Step? {
    switch result {
    case .empty: return machine.completedEmpty(status: backend.transactionStatus)
    case .done(let outcome): return machine.completed(outcome, status: backend.transactionStatus)
    case .rows(let source):
      let cursor = RowCursor(source, formats: formats, context: backend.conversionContext)
      do {
        for message in try machine.rowsBegin(source.columns) { output.append(message) }
      } catch {
        cursor.close()
        throw backend.commitProgress.resultError(error)
      }
      return try await sendRows(cursor, rowLimit: rowLimit, portal: portal)
    case .copyOut(let source, let options): return try await sendCopy(source, options, backend)
    case .copyIn(let sink):
      copy = CopyInProgress(sink, context: backend.conversionContext, clientEncoding: output.encoding)
      return machine.copyInBegins(format: sink.options.formatCode, columnCount: sink.columns.count)
    }
  }

  /// Sends rows up to the limit (0 for all); nil if the client is gone.
  private func sendRows(
    _ cursor: RowCursor, rowLimit: Int, portal: Int?
  ) async throws(SQLError) -> SessionMachine.Step? {
    var sent = 0
    do {
      while rowLimit == 0 || sent < rowLimit {
        let wanted = rowLimit == 0 ? ClientLimits.batchRows : min(ClientLimits.batchRows, rowLimit - sent)
        guard let batch = try await cursor.nextBatch(maximumRows: wanted) else {
          return machine.rowsEnded(cursor.source.outcome(rowCount: sent), status: status)
        }
        for row in 0..<batch.rowCount {
          let isLarge = LargeRows.isLarge(batch[row])
          if isLarge {
            var encoder = cursor.encoder
            try await sendLargeRow(by: &encoder) { [row = batch[row]] (encoder, output) throws(SQLError) in
              try encoder.append(row, to: &output)
            }
          } else {
            try cursor.encoder.append(batch[row], to: &output)
          }
          if isLarge || isOutputFull, await !flushAndDrain() {
            cursor.close()
            return nil
          }
        }
        sent += batch.rowCount
      }
      try cursor.source.pause()
    } catch {
      cursor.close()
      throw backend?.commitProgress.resultError(error) ?? error
    }
    if let portal { cursors[portal] = cursor }
    return machine.rowsSuspended(status: status)
  }

  /// The backend's current transaction status.
  private var status: TransactionStatus { backend?.transactionStatus ?? .idle }
}

/// The rows of one execution.
@LoopActor
final class RowCursor {
  let source: any RowSource
  let encoder: DataRowEncoder
  private var isClosed = false
  private var firstRow: RowBatch?

  init(_ source: any RowSource, formats: [FormatCode], context: ConversionContext) {
    self.source = source
    encoder = DataRowEncoder(columns: source.columns, formats: formats, context: context)
  }

  /// Waits for the first row, so that the query has begun on the shards, and pauses.
  func begin() async throws(SQLError) {
    firstRow = try await source.nextBatch(maximumRows: 1)
    try source.pause()
  }

  func nextBatch(maximumRows: Int) async throws(SQLError) -> RowBatch? {
    if let row = firstRow.take() { return row }
    return try await source.nextBatch(maximumRows: maximumRows)
  }

  /// Closes the source before its end.
  func close() {
    guard !isClosed else { return }
    isClosed = true
    source.close()
  }
}
