import Coordination
import EventLoop
import Metadata
import ProtocolStorage
import RPC
import Replica
import StorageEngine
import StorageModel
import StorageWire

// A request begins as a plain call. If it fails, or has to wait for more than its log entry, a task takes over at
// the stage that it has reached.
extension ExecuteCall {
  /// How far the plain call has come.
  enum Stage {
    /// It has had no effect.
    case new
    /// It is a single write that may join a batch.
    case admitted
    /// Its batch has ended.
    case batched(WriteBatcher.Outcome)
    /// Its transaction is marked busy.
    case entered(OpenTransactions.Entry)
    /// The engine also has its savepoints and snapshot, and the fragments in `affectedRows` have run.
    case running(OpenTransactions.Entry)
    /// Its transaction was proposed, and is closed.
    case logged(Result<UInt64, ReplicaError>)
  }

  /// False: `proceed` has to follow in the same turn of the loop.
  func answersAtOnce() -> Bool {
    guard shape.isOrdinary else { return fragments.isEmpty && answersClockAtOnce() }
    guard isAdmittedAtOnce else { return false }
    guard id.bytes.isEmpty ? readsAloneAtOnce() : runsInTransactionAtOnce() else { return false }
    sendAnswer()
    return true
  }

  /// Goes on with a request that has to wait, and calls `end` when it is answered.
  func proceed(then end: @escaping @LoopActor () -> Void) {
    switch stage {
    case .admitted: writeInBatch(then: end)
    case .running(let entry) where request.commit && affectedRows.count == fragments.count: commit(entry, then: end)
    default: startTask(then: end)
    }
  }

  private func commit(_ entry: OpenTransactions.Entry, then end: @escaping @LoopActor () -> Void) {
    guard let changes = service.engine.changesAtOnce(of: id) else { return startTask(then: end) }
    (entry.isCommitting, mayHaveCommitted) = (true, true)
    let member = ShardEntry.Member(id: id, affected: affectedRows, ticket: ticket)
    service.propose(id, ShardEntry.Body(members: [member], changesets: changes)) { [self] result in
      service.transactions.close(entry)
      if entry.isBrief { service.briefTransactions.remove(id) }
      guard case .success(let index) = result, writer.isReady, service.isConfirmed(index) else {
        stage = .logged(result)
        return startTask(then: end)
      }
      pending.committedIndex = index
      sendAnswer()
      end()
    }
  }

  private func writeInBatch(then end: @escaping @LoopActor () -> Void) {
    submitSingleWrite { [self] outcome in
      guard case .committed(let written, let index) = outcome, written.rows.count <= 1, writer.isReady,
        service.isConfirmed(index)
      else {
        stage = .batched(outcome)
        return startTask(then: end)
      }
      service.writesAtWork.remove(id)
      add(written, fragment: 0)
      pending.committedIndex = index
      sendAnswer()
      end()
    }
  }

  private func startTask(then end: @escaping @LoopActor () -> Void) {
    let task = LoopActor.start { [self] in
      await run()
      end()
    }
    context.onCancel { task.cancel() }
  }

  /// Whether `admit` would neither wait nor fail. A read that ends at once does not disturb a leader that hands over.
  private var isAdmittedAtOnce: Bool {
    guard service.holds == .nothing || request.continues || id.bytes.isEmpty, writer.isReady,
      service.reconciler.hasReached(max(metadataIndex, service.machine.state.metadataIndex))
    else { return false }
    do throws(Stop) {
      try validate()
      try checkRoutes()
      try checkEpoch()
    } catch {
      return false
    }
    return !isFenced && !isAhead
  }

  private func readsAloneAtOnce() -> Bool {
    guard snapshotNeedsNoWait(), service.replica.mayRead() else { return false }
    if runsFragmentsAtOnce(in: nil) { return true }
    // All fragments must see the same commits, so they run again.
    (pending, pendingBytes, affectedRows) = (.init(), 0, [])
    return false
  }

  private func runsInTransactionAtOnce() -> Bool {
    let open = service.transactions[id]
    // A repeated request has to wait for its first try, or is answered from memory.
    guard request.continues ? open?.isBusy == false : open == nil && epoch > 0 && !service.writesAtWork.contains(id)
    else { return false }
    session.logsWholeRows = service.logsWholeRows
    if isSingleWrite {
      stage = .admitted
      return false
    }
    guard let entry = try? enter(open) else { return false }
    stage = .entered(entry)
    guard !shape.returnsUnloggedRows || service.replica.mayRead(), (try? applySavepoints()) != nil,
      snapshotNeedsNoWait()
    else { return false }
    service.engine.setSnapshot(leaderSnapshot, readsNewest: request.readsNewest, of: id)
    hideChanges(in: id)
    stage = .running(entry)
    guard runsFragmentsAtOnce(in: id), !endsTransaction else { return false }
    endStatement(in: id)
    service.transactions.rest(entry)
    return true
  }

  private var endsTransaction: Bool { request.commit || preparation != nil }

  /// False if some are left.
  private func runsFragmentsAtOnce(in id: TransactionName?) -> Bool {
    for place in fragments.indices {
      let fragment = fragments[place]
      // See `runFragments` for the rows that a write by key may miss.
      let mayMiss = fragment.locking == .keyedRows && readAt == nil && service.hasUnsettled(Self.written(fragment))
      guard pendingBytes < Self.messageBytes, !mayMiss || Self.isKeyed(fragment),
        let outcome = service.engine.executeAtOnce(fragment, in: id, session: session, at: readAt ?? .never),
        !mayMiss || outcome.affected > 0
      else { return false }
      if isInSeries, fragments.count == 1, !shape.writes, outcome.rows.count <= 1, !endsTransaction {
        add(all: outcome.rows.first ?? EncodedRows(count: 0, bytes: []))
      } else {
        add(outcome, fragment: place)
        affectedRows.append(outcome.affected)
      }
    }
    return true
  }

  private func add(_ outcome: EngineOutcome, fragment: Int) {
    for rows in outcome.rows { add(rows, fragment: fragment) }
    add(done: fragment, affected: outcome.affected)
  }
}
