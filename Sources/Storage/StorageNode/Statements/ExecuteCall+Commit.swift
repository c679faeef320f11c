import Coordination
import EventLoop
import Metadata
import ProtocolStorage
import Replica
import SQLTypes
import StorageEngine
import StorageModel
import StorageWire

// What follows a request's fragments: its transaction rests, is prepared, or commits, perhaps with a group.
extension ExecuteCall {
  /// A write of more rows would delay its group.
  private static let mostGroupedRows: UInt64 = 256

  func endStatement() throws(Stop) -> Wait? {
    step = .answer
    leaveStatement()
    guard let entry else { return nil }
    guard entry.outlivesSilence else { return leave(entry) }
    return { [self] () async throws(Stop) in
      // A deposed leader may grant a lock that its former holder has already reported to the next one.
      try await confirmLeadership()
      // The locks have gone to another shard, which may have freed this one.
      guard service.advisoryLocks.isRestored else { throw .failure(AdvisoryLockKeeper.unrestored) }
      try await leave(entry)?()
    }
  }

  private func leave(_ entry: OpenTransactions.Entry) -> Wait? {
    if request.commit {
      commit(entry)
    } else if prepares, let preparation {
      return { [self] () async throws(Stop) in
        service.transactions.rest(entry)
        try await prepare(preparation)
      }
    } else {
      service.transactions.rest(entry)
      (self.entry, transaction) = (nil, nil)
    }
    return nil
  }

  private func prepare(_ message: PrepareMessage) async throws(Stop) {
    var preparation = message
    preparation.transactionID = id.bytes
    switch await service.prepare(preparation).kind {
    case .preparedIndex: pending.isPrepared = true
    case .notLeader: throw .notLeader
    case .failure(let failure): throw .failure(failure)
    // The coordinator asks again, and finds the transaction gone.
    case .nothingWritten, .unknownTransaction, nil: break
    }
  }

  private var member: ShardEntry.Member { ShardEntry.Member(id: id, affected: affectedRows, ticket: ticket) }

  private func commit(_ entry: OpenTransactions.Entry) {
    entry.isCommitting = true
    awaitLog()
    let group = groupTablet.flatMap { takesGuests ? service.groupCommit.gather(for: $0, in: id) : nil }
    guard let group, !group.isComplete else { return log(entry, group) }
    LoopActor.start { [self] in log(entry, await service.groupCommit.complete(group, service.engine)) }
  }

  private func log(_ entry: OpenTransactions.Entry, _ group: GroupCommit.Group?) {
    var members = [member]
    for guest in group?.guests ?? [] { members.append(guest.member) }
    guard let changes = service.engine.changesAtOnce(of: id) else {
      LoopActor.start { [self, members] in end(group, await service.commit(entry, members).outcome) }
      return
    }
    service.propose(id, ShardEntry.Body(members: members, changesets: changes)) { [self] result in
      service.transactions.close(entry)
      end(group, result.flatMapError { service.replicaFailure($0).outcome })
    }
  }

  /// From now on only the commit ends the transaction.
  func awaitLog() { (step, mayHaveCommitted, entry, transaction) = (.parked, true, nil, nil) }

  private func end(_ group: GroupCommit.Group?, _ outcome: Result<UInt64, Stop>) {
    if let group { service.groupCommit.end(group) }
    take(outcome)
    for guest in group?.guests ?? [] { guest.take(outcome) }
  }

  private func take(_ outcome: Result<UInt64, Stop>) {
    switch outcome {
    case .success(let index):
      pending.committedIndex = index
      proceed(at: .confirmCommit)
    case .failure(let stop):
      // The client must not take these rows for committed ones.
      if groupTablet != nil { pending = ShardResponse() }
      proceed { () async throws(Stop) in throw stop }
    }
  }

  /// Below feature level 29: answers a retry of a request that is already committed; false if it is none.
  func answerFromMemory() -> Bool {
    guard epoch == 0, request.commit, !request.continues, let done = service.machine.state.recent[id] else {
      return false
    }
    guard fragments.allSatisfy({ $0.resultColumns == 0 }) else {
      let error = SQLError(
        .statementCompletionUnknown, "the statement is committed, but its rows were lost with the shard's leader")
      pending.refusal = .failure(Failures.message(error))
      return true
    }
    for (place, affected) in done.affected.enumerated() {
      pending.done.append(.init(fragment: place, affected: affected))
    }
    pending.committedIndex = done.index
    return true
  }

  // MARK: Groups

  /// The tablet of a write that may share its commit. Without a ticket, the client would look for its transaction by name.
  var groupTablet: TabletID? {
    shape.isSingleWrite && readAt == nil && ticket != nil ? shape.uses[0].tablet.id : nil
  }

  /// Guests would read its snapshot. After a wait, that may lack commits which their clients know of.
  private var takesGuests: Bool {
    affectedRows.first ?? 0 <= Self.mostGroupedRows && !(request.repeatableRead && hasWaited)
  }

  func queue() -> Wait? {
    step = .admit
    guard let tablet = groupTablet else { return nil }
    // Streams order a commit's changes by their labels, and those of different sessions have no common order.
    if fragments[0].label != nil { fragments[0].label = nil }
    step = .parked
    service.groupCommit.enqueue(self, for: tablet)
    return nil
  }

  /// Takes its steps up to the commit in another single write's transaction. If the wait fails or is dropped, the write has had no effect.
  func run(asGuestOf host: TransactionName) -> Wait? {
    (step, transaction) = (.admit, host)
    return advance(upTo: .endStatement)
  }

  /// A guest waits only for workers, because its whole group waits with it. It sends nothing before the commit.
  var isGuest: Bool { shape.isSingleWrite && entry == nil }

  func restartAlone() {
    (transaction, pending, pendingBytes) = (nil, ShardResponse(), 0)
    LoopActor.post { [self] in proceed(at: .admit) }
  }

  var writesOneRow: Bool { fragments[0].locking == .keyedRows && fragments[0].parameterRows <= 1 }
}

extension Kunlog_Storage_V1_CommitResponse {
  fileprivate var outcome: Result<UInt64, ExecuteCall.Stop> {
    switch kind {
    case .notLeader: .failure(.notLeader)
    case .failure(let failure): .failure(.failure(failure))
    default: .success(committedIndex)
    }
  }
}
