import ClientConnections
import EventLoop
import Execution
import PostgresWire
import SQLTypes
import SessionModel

/// Messages and effects that need no waiting, which are most. They are handled as they arrive, in the connection's
/// callback, while the session's task rests. The task carries out the others.
extension PostgresSession {
  /// Where `proceed` stops.
  enum Halt {
    /// All messages are handled, or a query runs: its rows, or the client, let the session go on.
    case waiting
    /// The client has to read its answers first.
    case unread
    /// This has to wait for something.
    case effect(SessionMachine.Effect)
    /// The session ends.
    case end
  }

  /// Handles messages and effects until one has to wait.
  func proceed() -> Halt {
    while !isGone {
      guard let step = nextStep else {
        endIfDrained()
        if isGone { break }
        do {
          guard let message = try decoder.nextMessage() else { return .waiting }
          isBetweenTransactions = false
          if case .bind = message, let backend { machine.conversionContext = backend.conversionContext }
          if case .describe(.portal(let name)) = message { machine.cursorColumns = backend?.cursorColumns(name) }
          nextStep = machine.receive(message)
        } catch {
          for reply in machine.fatal(error).replies { output.append(reply) }
          return .end
        }
        continue
      }
      nextStep = nil
      for id in step.dropped { drop(id) }
      for reply in step.replies { output.append(reply) }
      if case .readyForQuery(.idle)? = step.replies.last { isBetweenTransactions = true }
      switch step.effect {
      case .awaitMessage: break
      case .flush:
        flush()
        if hasUnreadOutput { return .unread }
      case .close: return .end
      case .commit:
        guard let backend, !backend.isInTransaction || backend.transactionStatus != .idle else {
          return .effect(.commit)
        }
        nextStep = machine.transactionEnded(status: backend.transactionStatus)
      case .execute(let request) where lookUp(request): return .waiting
      default: return .effect(step.effect)
      }
    }
    return .end
  }

  private func drop(_ id: Int) {
    statements[id] = nil
    cursors.removeValue(forKey: id)?.close()
  }

  // MARK: Queries

  /// Starts a query without the task, if the backend can; `resume` goes on when it has its rows.
  private func lookUp(_ request: SessionMachine.ExecuteRequest) -> Bool {
    guard request.rowLimit == 0, decoder.nextIsSync, let backend,
      let statement = statements[request.statement]
    else {
      return false
    }
    let startedAt = Loop.now
    isLookingUp = backend.lookUp(statement, parameters: request.parameters) { [self] answer in
      isLookingUp = false
      guard !isGone else { return }
      let result: Result<(columns: [ResultColumn], rows: RowBatch), SQLError>
      switch answer {
      case .again: return resume(at: .effect(.execute(request)))
      case .failed(let error): result = .failure(error)
      case .rows(let columns, let rows): result = .success((columns, rows))
      }
      do throws(SQLError) {
        let (columns, rows) = try result.get()
        for message in try machine.rowsBegin(columns) { output.append(message) }
        let encoder = DataRowEncoder(
          columns: columns, formats: request.resultFormats, context: backend.conversionContext)
        for row in 0..<rows.rowCount { try encoder.append(rows[row], to: &output) }
        nextStep = machine.rowsEnded(.selected(rows: rows.rowCount), status: backend.transactionStatus)
        listener.statistics.ended(statement.kind, nil, startedAt: startedAt)
      } catch {
        listener.statistics.ended(statement.kind, error, startedAt: startedAt)
        nextStep = error.endsSession ? machine.fatal(error) : machine.failed(error)
      }
      resume(at: proceed())
    }
    return isLookingUp
  }
}
