import ClientConnections
import EventLoop
import Execution
import PostgresWire
import PreparedStatements
import Running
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
    guard let backend else { return .end }
    while !isGone {
      let step: SessionMachine.Step
      if case .some = nextStep {
        step = nextStep.take()!
      } else {
        if isBetweenTransactions, listener.isDraining { endIfDrained() }
        if isGone { break }
        do {
          guard let message = try decoder.nextCommand() else { return .waiting }
          isBetweenTransactions = false
          switch message {
          case .bind, .run: backend.update(&machine.conversionContext, &conversionVersion)
          case .describe(.portal(let name)): machine.cursorColumns = backend.cursorColumns(name)
          default: break
          }
          step = machine.receive(message)
        } catch {
          for reply in machine.fatal(error).replies { output.append(reply) }
          return .end
        }
      }
      if !step.dropped.isEmpty { drop(step.dropped) }
      if !step.replies.isEmpty { output.append(all: step.replies) }
      switch step.effect {
      case .awaitMessage: break
      case .flush:
        if case .readyForQuery(let status)? = step.replies.last {
          if status == .idle { isBetweenTransactions = true }
          backend.commitProgress = .notSent
        }
        flush()
        if hasUnreadOutput { return .unread }
      case .close: return .end
      case .commit:
        guard backend.commitsAtOnce() else { return .effect(.commit) }
        nextStep = machine.transactionEnded(status: backend.transactionStatus)
      case .split(let sql) where replication == nil:
        guard let statement = backend.knownStatement(sql) else { return .effect(step.effect) }
        (simpleStatements, knownStatement) = ([StatementText(text: sql, characterOffset: 0)], statement)
        nextStep = machine.querySplit(count: 1)
      case .runSimple:
        if let halt = runShort(knownStatement, [], formats: [], endsTransaction: true, step.effect, backend) {
          return halt
        }
      case .execute(let request) where request.rowLimit == 0:
        let (statement, isLast) = (statements[request.statement], decoder.nextIsSync)
        if let statement {
          if !pipeline.answers.isEmpty, let answer = pipeline.answers.popFirst() {
            _ = take(answer, of: statement, request.resultFormats, since: Loop.now, backend)
            continue
          }
          if findsRuns(of: statement, from: request, isLast: isLast, backend) { return .effect(step.effect) }
        }
        let halt = runShort(
          statement, request.parameters, formats: request.resultFormats,
          endsTransaction: isLast, step.effect, backend)
        if let halt { return halt }
      default: return .effect(step.effect)
      }
    }
    return .end
  }

  private func drop(_ ids: [Int]) {
    for id in ids {
      statements[id] = nil
      cursors.removeValue(forKey: id)?.close()
    }
  }

  // MARK: Statements

  /// A statement that waits for its answer. The session keeps it, because a closure that captures only the session needs no allocation.
  struct ShortRun {
    let statement: any ParsedStatement
    let formats: [FormatCode]
    let effect: SessionMachine.Effect
    let startedAt: UInt64
  }

  /// Whether further runs of the statement have come, which the task will execute together with this one.
  private func findsRuns(
    of statement: any ParsedStatement, from request: SessionMachine.ExecuteRequest, isLast: Bool,
    _ backend: any SessionBackend
  ) -> Bool {
    guard pipeline.singles == 0 else {
      pipeline.singles -= 1
      return false
    }
    guard !isLast, decoder.bufferedBytes > 0, backend.runsTogether(statement) else { return false }
    pipeline.find(from: request, decoder, machine)
    return !pipeline.runs.isEmpty
  }

  /// Runs a statement without the task, if the backend can. nil: it has ended; otherwise the task or `resume` goes on.
  private func runShort(
    _ statement: (any ParsedStatement)?, _ parameters: [StoredValue], formats: [FormatCode], endsTransaction: Bool,
    _ effect: SessionMachine.Effect, _ backend: any SessionBackend
  ) -> Halt? {
    guard let statement, !isOutputFull, !machine.hasWaitingPortals() else { return .effect(effect) }
    let startedAt = Loop.shareTime()
    let answer = backend.runShort(statement, parameters: parameters, endsTransaction: endsTransaction) {
      [self] in endShortRun(with: $0)
    }
    Loop.stopSharingTime()
    guard let answer else {
      shortRun = ShortRun(statement: statement, formats: formats, effect: effect, startedAt: startedAt)
      return .waiting
    }
    return take(answer, of: statement, formats, since: startedAt, backend) ? nil : .effect(effect)
  }

  private func endShortRun(with answer: ShortAnswer) {
    guard let run = shortRun.take(), !isGone, let backend else { return }
    let hasEnded = take(answer, of: run.statement, run.formats, since: run.startedAt, backend)
    resume(at: hasEnded ? proceed() : .effect(run.effect))
  }

  /// false: the statement is unfinished.
  func take(
    _ answer: ShortAnswer, of statement: any ParsedStatement, _ formats: [FormatCode], since startedAt: UInt64,
    _ backend: any SessionBackend
  ) -> Bool {
    do throws(SQLError) {
      switch answer {
      case .unfinished: return false
      case .failed(let error): throw error
      case .done(let outcome, nil): nextStep = machine.completed(outcome, status: backend.transactionStatus)
      case .done(let outcome, let (columns, rows)?):
        backend.update(&machine.conversionContext, &conversionVersion)
        try machine.write(rows, columns, formats, to: &output)
        nextStep = machine.rowsEnded(outcome, status: backend.transactionStatus)
      }
      listener.statistics.ended(statement.kind, nil, startedAt: startedAt, now: Loop.roughlyNow)
    } catch let cause {
      let error = backend.commitProgress.resultError(cause)
      listener.statistics.ended(statement.kind, error, startedAt: startedAt)
      nextStep = error.endsSession ? machine.fatal(error) : machine.failed(error)
    }
    knownStatement = nil
    return true
  }
}
