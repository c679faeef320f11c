import SQLTypes
import SessionModel

/// Results of the backend, for both simple and extended queries.
extension SessionMachine {
  /// The query was split into this many statements.
  package mutating func querySplit(count: Int) -> Step {
    assert(state == .splitting)
    guard count > 0 else {
      state = .endingSimple
      return Step(replies: [.emptyQueryResponse], effect: .commit)
    }
    state = .runningSimple(index: 0, count: count)
    return Step(effect: .runSimple(index: 0, endsTransaction: count == 1))
  }

  /// The statement has finished and returned no rows, or all COPY data was received.
  package mutating func completed(_ outcome: StatementOutcome, status: TransactionStatus) -> Step {
    self.status = status
    switch state {
    case .runningSimple(let index, let count), .handlingCopy(.simple(let index, let count)):
      return advanceSimple(outcome.replies, index: index, count: count)
    case .executing(let portal), .handlingCopy(.extended(let portal)):
      return finishExecution(portal, .done, outcome.replies)
    default: preconditionFailure("nothing runs that could complete: \(state)")
    }
  }

  /// The statement was empty.
  package mutating func completedEmpty(status: TransactionStatus) -> Step {
    self.status = status
    switch state {
    case .runningSimple(let index, let count):
      return advanceSimple([.emptyQueryResponse], index: index, count: count)
    case .executing(let portal): return finishExecution(portal, .done, [.emptyQueryResponse])
    default: preconditionFailure("nothing runs that could complete: \(state)")
    }
  }

  /// Returns the messages to send before the rows. A simple query describes its columns here; Execute has described
  /// them before.
  ///
  /// - Throws: 0A000 if the columns have changed since they were described.
  package mutating func rowsBegin(_ columns: [ResultColumn]) throws(SQLError) -> [BackendMessage] {
    switch state {
    case .runningSimple: return [.rowDescription(columns, formats: [])]
    case .executing(let name):
      let described = portals.statement(of: name)?.columns
      guard let described, described.count == columns.count,
        columns.indices.allSatisfy({ described[$0].type.oid == columns[$0].type.oid })
      else { throw SQLError.cachedPlanChanged }
      return []
    default: preconditionFailure("nothing runs that could return rows: \(state)")
    }
  }

  /// All rows were sent.
  package mutating func rowsEnded(_ outcome: StatementOutcome, status: TransactionStatus) -> Step {
    self.status = status
    switch state {
    case .runningSimple(let index, let count):
      return advanceSimple(outcome.replies, index: index, count: count)
    case .executing(let portal):
      // Running a finished SELECT portal again returns no rows.
      var again = Portal.Progress.done
      if case .selected = outcome { again = .exhausted }
      return finishExecution(portal, again, outcome.replies)
    default: preconditionFailure("nothing runs that could return rows: \(state)")
    }
  }

  /// The row limit was reached.
  package mutating func rowsSuspended(status: TransactionStatus) -> Step {
    self.status = status
    guard case .executing(let portal) = state else { preconditionFailure("only Execute has a row limit") }
    return finishExecution(portal, .suspended, [.portalSuspended])
  }

  /// The client may now send COPY data with this number of columns.
  package mutating func copyInBegins(format: FormatCode, columnCount: Int) -> Step {
    switch state {
    case .runningSimple(let index, let count): state = .copyIn(.simple(index: index, count: count))
    case .executing(let portal): state = .copyIn(.extended(portal: portal))
    default: preconditionFailure("nothing runs that could copy: \(state)")
    }
    return Step(replies: [.copyInResponse(format: format, columnCount: columnCount)], effect: .flush)
  }

  /// COPY data was written; more may follow.
  package mutating func copyContinues() -> Step {
    guard case .handlingCopy(let origin) = state else { preconditionFailure("no COPY is under way: \(state)") }
    state = .copyIn(origin)
    return Step(effect: .awaitMessage)
  }

  /// All COPY data was sent to the client.
  package mutating func copyOutEnded(_ outcome: StatementOutcome, status: TransactionStatus) -> Step {
    var step = completed(outcome, status: status)
    step.replies.insert(.copyDone, at: 0)
    return step
  }

  /// The running operation has failed.
  package mutating func failed(_ error: SQLError) -> Step {
    let reply = BackendMessage.errorResponse(.error, error)
    switch state {
    case .splitting, .runningSimple, .handlingCopy(.simple), .endingSimple:
      state = .endingSimple
      return Step(replies: [reply], effect: .abort)
    case .parsing: return failPipeline(error)
    case .executing(let name), .handlingCopy(.extended(let name)):
      portals.set(.done, of: name)
      return failPipeline(error)
    case .syncing:
      // The commit of Sync itself failed: this Sync is answered and no messages are skipped.
      return Step(replies: [reply], effect: .abort)
    default: preconditionFailure("nothing is under way that could fail: \(state)")
    }
  }

  /// The implicit transaction has ended, or there was none.
  package mutating func transactionEnded(status: TransactionStatus) -> Step {
    self.status = status
    switch state {
    case .endingSimple, .syncing: return becomeReady()
    case .abortingPipeline:
      state = .skipping
      return Step(effect: .awaitMessage)
    default: preconditionFailure("no transaction is being ended: \(state)")
    }
  }

  private mutating func advanceSimple(_ replies: [BackendMessage], index: Int, count: Int) -> Step {
    let next = index + 1
    guard next < count else {
      state = .endingSimple
      return Step(replies: replies, effect: .commit)
    }
    state = .runningSimple(index: next, count: count)
    return Step(replies: replies, effect: .runSimple(index: next, endsTransaction: next == count - 1))
  }

  private mutating func finishExecution(
    _ portal: String, _ progress: Portal.Progress, _ replies: [BackendMessage]
  ) -> Step {
    portals.set(progress, of: portal)
    state = .ready
    return Step(replies: replies, effect: .awaitMessage)
  }
}

/// COPY FROM STDIN.
extension SessionMachine {
  mutating func receiveCopy(_ message: FrontendMessage, _ origin: CopyOrigin) -> Step {
    switch message {
    case .copyData(let bytes):
      state = .handlingCopy(origin)
      return Step(effect: .copyData(bytes))
    case .copyDone:
      state = .handlingCopy(origin)
      return Step(effect: .copyDone)
    case .copyFail(let reason):
      state = .handlingCopy(origin)
      return Step(effect: .copyAbort(SQLError(.queryCanceled, "COPY from stdin failed: \(reason)")))
    // Drivers send these messages after Execute without waiting for the answer.
    case .flush, .sync: return Step(effect: .awaitMessage)
    case .terminate:
      state = .ended
      return Step(effect: .close)
    case .malformed(_, let error):
      state = .handlingCopy(origin)
      return Step(effect: .copyAbort(error))
    default:
      return fatal(
        SQLError(.protocolViolation, "unexpected message type during COPY from stdin"))
    }
  }
}
