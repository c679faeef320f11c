import Coordination
import EventLoop
import FoundationEssentials
import Metadata
import ProtocolStorage
import RPC
import Replica
import SQLTypes
import StorageEngine
import StorageModel
import StorageWire

/// Serves one request of `Execute` or `ExecuteSeries`.
@LoopActor
final class ExecuteCall {
  /// Why a call ends without success.
  enum Stop: Error {
    case failure(Kunlog_Storage_V1_SQLFailure)
    case notLeader
    case staleRoute(TabletID, requiredIndex: UInt64)
    /// The client has gone.
    case gone
  }

  /// Rows are sent in messages of about this size.
  static let messageBytes = 32 << 10

  let service: StorageService
  let request: Kunlog_Storage_V1_ExecuteRequest
  let writer: RPCWriter<Kunlog_Storage_V1_ExecuteResponse>
  let context: RPCContext
  let id: TransactionName
  var session: ShardSession
  let fragments: [ShardFragment]
  let shape: RequestShape
  let readAt: Timestamp?
  let savepoints: [UInt32]
  /// Set if the transaction is to be prepared after the fragments.
  let preparation: PrepareMessage?
  var pending = ShardResponse()
  var pendingBytes = 0
  /// Rows were sent, so the request cannot be repeated unnoticed.
  private var hasSentRows = false
  /// The result, for the metrics.
  private(set) var result = ExecuteStatistics.Result.ok

  /// That of the compute node's loop; 0: none.
  let epoch: UInt64
  /// See `ExecuteRequest.sequence`.
  let sequence: UInt64
  let ticket: CommitTicket?
  /// Whether its commit may be in the log.
  var mayHaveCommitted = false
  let metadataIndex: UInt64
  let isInSeries: Bool
  let startedAt = Loop.roughlyNow
  private let leadership: UInt64
  var stage = Stage.new
  /// For each fragment that has run: how many rows it has changed.
  var affectedRows: [UInt64] = []

  init(
    service: StorageService, _ decoded: DecodedRequest,
    writer: RPCWriter<Kunlog_Storage_V1_ExecuteResponse>, context: RPCContext, isInSeries: Bool
  ) {
    self.service = service
    self.writer = writer
    self.context = context
    self.isInSeries = isInSeries
    request = decoded.options
    metadataIndex = decoded.metadataIndex
    id = decoded.transaction
    session = decoded.session
    fragments = decoded.fragments
    (shape, leadership) = (decoded.shape, service.machine.leadership)
    (readAt, savepoints) = (decoded.readAt, decoded.savepoints)
    preparation = decoded.preparation
    (epoch, sequence) = (decoded.session.settings.epoch, decoded.sequence)
    ticket =
      epoch > 0 && decoded.options.commit ? CommitTicket(epoch: epoch, slot: decoded.slot, sequence: sequence) : nil
    service.clock.observe(decoded.clock)
  }

  func answersClockAtOnce() -> Bool {
    guard clockNeedsNoWait(metadataIndex: metadataIndex) else { return false }
    if !onlyTellsSnapshot {
      keepHistoryForSnapshot()
      (pending.term, pending.appliedIndex) = (service.clock.term, service.machine.appliedIndex)
    }
    sendAnswer()
    return true
  }

  /// Sends the last message without waiting.
  func sendAnswer() {
    completeAnswer()
    if !writer.trySend(pending) { result = .gone }
  }

  private func completeAnswer() {
    (pending.isLast, pending.clock) = (isInSeries, service.clock.last)
    if shape.hasClockQuestion, request.clockQuestion.tabletIds.isEmpty { service.clock.noteSnapshot() }
  }

  func run() async {
    let hold = shape.hasSnapshot ? Array(request.snapshot.hold) : []
    defer { if !hold.isEmpty { service.prepared.release(hold) } }
    do throws(Stop) {
      switch stage {
      case .new, .admitted: try await runFromStart()
      case .batched(let outcome): try await answerSingleWrite(outcome)
      case .entered(let entry), .running(let entry): try await run(in: entry)
      case .logged(.success(let index)): pending.committedIndex = index
      case .logged(.failure(let error)): try take(service.replicaFailure(error))
      }
    } catch {
      switch error {
      // Once the leadership is lost, any failure is treated as its consequence: the client asks the next leader.
      case .notLeader,
        .failure
      where !service.isLeading(leadership) && !shape.hasReplicaPoint
        && (!request.continues && !hasSentRows || onlyReadsSnapshot):
        result = .notLeader
        var redirect = service.notLeader
        redirect.isUnproposed = !mayHaveCommitted
        pending.refusal = .notLeader(redirect)
      case .failure(let failure):
        // Errors of data and constraints tell of rows, and writes have not confirmed the leadership.
        if failure.sqlState.hasPrefix("2"), shape.writes, await !service.leadsStill() {
          (result, pending.refusal) = (.notLeader, .notLeader(service.notLeader))
        } else {
          (result, pending.refusal) = (.failed, .failure(failure))
        }
      case .staleRoute where answerFromMemory():
        // A retry of a request that was committed before the tablet moved.
        break
      case .staleRoute(let tablet, let index):
        result = .staleRoute
        pending.refusal = .staleRoute(tablet, requiredIndex: index)
      case .gone:
        result = .gone
        return
      }
    }
    if let index = pending.committedIndex, let error = await service.confirm(index) {
      pending.committedIndex = nil
      (result, pending.refusal) = (.failed, .failure(Failures.message(error)))
    }
    completeAnswer()
    do throws(RPCError) { try await writer.send(pending) } catch { result = .gone }
  }

  private func runFromStart() async throws(Stop) {
    try await admit()
    session.logsWholeRows = service.logsWholeRows
    if shape.hasClockQuestion, request.clockQuestion.hasCloses {
      try await close(at: Timestamp(wire: request.clockQuestion.closes))
      pending.appliedIndex = service.machine.appliedIndex
    } else if shape.hasClockQuestion, onlyTellsSnapshot {
      // It only tells of a snapshot, and `init` has raised the clock.
    } else if shape.hasClockQuestion {
      try await answerClockQuestion()
      (pending.term, pending.appliedIndex) = (service.clock.term, service.machine.appliedIndex)
    } else if id.bytes.isEmpty {
      try await runReadsAlone()
    } else if isSingleWrite {
      try await runSingleWrite()
    } else {
      try await runInTransaction()
    }
  }

  /// What ends the call if the request was dropped. A stream that just ends would count as a success.
  var missingAnswer: RPCError? { result == .gone ? RPCError(.aborted, "the request ended without an answer") : nil }

  // MARK: Before

  /// Whether it leaves nothing behind, and any leader gives the same answer.
  var onlyReadsSnapshot: Bool {
    shape.onlyReads && request.askedTerm > 0 && !request.readsNewest && (request.readOnly || !request.serializable)
  }

  private func admit() async throws(Stop) {
    if service.holds != .nothing, !request.continues {
      await service.admit(opensTransaction: !id.bytes.isEmpty && !shape.isAdvisory)
      if context.isCancelled { throw .gone }
    }
    try validate()
    if !isAtFollower { try await catchUp() }
    try checkEpoch()
  }

  /// Questions for the clock come from no session.
  func checkEpoch() throws(Stop) {
    if service.epochs.hasEnded(epoch), !shape.hasClockQuestion { throw .failure(ShardEpochs.refusal(of: epoch)) }
  }

  func validate() throws(Stop) {
    guard id.bytes.count <= 64 else { throw protocolViolation("the transaction's name is longer than 64 bytes") }
    guard !shape.writes || !id.bytes.isEmpty else { throw protocolViolation("a write needs a transaction's name") }
    guard !shape.namesFormerTablet || readAt != nil && !request.readsNewest else {
      throw protocolViolation("a tablet that has moved can only be read as of a snapshot")
    }
    guard ticket.map({ $0.sequence > 0 && $0.slot < CommitSlots.maximum }) ?? true else {
      throw protocolViolation("a commit needs a valid ticket")
    }
    guard savepoints.count <= 1 << 12 else { throw protocolViolation("too many savepoints are open") }
    guard
      request.beforeSavepoint == 0
        || request.beforeSavepoint <= savepoints.count && shape.onlyReads
    else { throw protocolViolation("before_savepoint needs that savepoint, and fragments that only read") }
    if let violation = shape.violation { throw protocolViolation(violation) }
    guard !shape.reportsChanges || !request.commit && preparation == nil else {
      throw protocolViolation("a write cannot commit before its global indexes have its changes")
    }
    guard
      !shape.hasReplicaPoint
        || readAt != nil && id.bytes.isEmpty && !shape.hasClockQuestion && !request.readsNewest
          && fragments.allSatisfy({ $0.rowLocks.isEmpty && !$0.locksGaps && $0.advisoryLock == nil })
    else { throw protocolViolation("any replica may only read a snapshot, outside of transactions") }
    guard service.machine.isLeader || isAtFollower else { throw .notLeader }
  }

  /// Whether a replica that does not lead may answer. It needs no metadata for that: the request's point says what to read.
  private var isAtFollower: Bool { shape.hasReplicaPoint && !service.machine.isLeader }

  private func protocolViolation(_ text: String) -> Stop {
    .failure(Failures.message(SQLError(.protocolViolation, text)))
  }

  /// Waits until the shard has reached the metadata index that the request was planned at, and checks its routes.
  private func catchUp() async throws(Stop) {
    let patience = min(context.remainingMilliseconds ?? .max, StorageService.patienceMilliseconds)
    // Nor may this node use metadata older than its tablets.
    let index = max(metadataIndex, request.snapshot.decisionIndex, service.machine.state.metadataIndex)
    if !service.reconciler.hasReached(index) {
      switch await service.reconciler.catchUp(to: index, neededTablets, timeoutMilliseconds: patience) {
      case .done: break
      case .notLeader: throw .notLeader
      case .timedOut:
        throw .failure(
          Failures.message(
            SQLError(
              .cannotConnectNow,
              "shard \(service.configuration.shardID) has not caught up with the metadata at \(index)"))
        )
      }
    }
    try checkRoutes()
    try await passFences()
  }

  /// The tablets whose schema must be up to date. For writes this includes indexes, since ON CONFLICT may name one. So
  /// it does for locks: a new index would wait for them, and their transaction's next write for the index.
  private var neededTablets: SchemaReconciler.Needed {
    var needed = SchemaReconciler.Needed()
    for fragment in fragments {
      if fragment.isWrite || !fragment.rowLocks.isEmpty {
        needed.written.formUnion(fragment.tabletIDs)
      } else {
        needed.read.formUnion(fragment.tabletIDs)
      }
    }
    return needed
  }

  func checkRoutes() throws(Stop) {
    for use in shape.uses {
      if let stop = service.obstacle(to: use.tablet, at: readAt, needsOnlyCopy: use.needsOnlyCopy) { throw stop }
    }
    guard shape.hasSnapshot else { return }
    let image = service.feed.image
    for reference in request.snapshot.tablets {
      let tablet = TabletID(rawValue: reference.tabletID)
      guard let route = image.tablets[tablet], route.epoch <= reference.epoch else {
        throw .staleRoute(tablet, requiredIndex: image.index)
      }
    }
  }

  // MARK: A read alone

  private func runReadsAlone() async throws(Stop) {
    if !shape.hasReplicaPoint { try await confirmLeadership() }
    let id = service.readID()
    do throws(SQLError) {
      try service.engine.begin(
        id,
        options: TransactionOptions(isReadOnly: true, isRepeatableRead: request.repeatableRead || shape.hasSnapshot))
    } catch {
      throw .failure(Failures.message(error))
    }
    let engine = service.engine
    context.onCancel { Task { await engine.rollback(id) } }
    do throws(Stop) {
      try await runFragments(id)
    } catch {
      await engine.rollback(id)
      throw error
    }
    await engine.rollback(id)
  }

  // MARK: A write alone

  /// Whether the request can use `WriteBatcher`: one statement on one tablet that commits at once. The batcher locks
  /// the whole tablet. So if other transactions hold rows there, the request locks only its own rows instead.
  var isSingleWrite: Bool {
    guard shape.isBatchable, readAt == nil, service.transactions[id] == nil else { return false }
    // A retry must take the same path as the original request.
    return fragments[0].locking == .tablet || service.writesAtWork.contains(id)
      || !service.engine.hasLockedRows(fragments[0].tablets[0].id, besides: service.briefTransactions)
  }

  private func runSingleWrite() async throws(Stop) {
    while service.writesAtWork.contains(id) {
      // The first try of the same request: its outcome is the answer.
      try? await loopSleep(milliseconds: 5)
      if context.isCancelled { throw .gone }
    }
    if answerFromMemory() { return }
    let outcome = await withUnsafeContinuation { continuation in
      submitSingleWrite { continuation.resume(returning: $0) }
    }
    try await answerSingleWrite(outcome)
  }

  /// The write stays in `writesAtWork` until it is answered.
  func submitSingleWrite(then: @escaping @LoopActor (WriteBatcher.Outcome) -> Void) {
    service.writesAtWork.insert(id)
    mayHaveCommitted = true
    service.batcher.submit(
      EngineStatement(fragment: fragments[0], session: session), on: fragments[0].tablets[0].id, id: id, ticket: ticket,
      lockTimeoutMilliseconds: Int(request.lockTimeoutMilliseconds), isCancelled: { [context] in context.isCancelled },
      then: then)
  }

  private func answerSingleWrite(_ outcome: WriteBatcher.Outcome) async throws(Stop) {
    defer { service.writesAtWork.remove(id) }
    switch outcome {
    case .committed(let outcome, let index):
      for rows in outcome.rows { guard await send(rows, fragment: 0) else { throw .gone } }
      add(done: 0, affected: outcome.affected)
      pending.committedIndex = index
    case .failed(let failure):
      try await replanWhereMoved(failure)
      throw .failure(Failures.message(failure, fragment: 0))
    case .tooLarge: try await runInTransaction()
    case .replica(.failed(let reason)): throw .failure(service.replicaFailure(ReplicaError.failed(reason)).failure)
    case .replica(let error): throw stop(error)
    case .abandoned: throw .gone
    }
  }

  /// Below feature level 18: answers a retry of a request that is already committed; false if it is none.
  private func answerFromMemory() -> Bool {
    guard epoch == 0, request.commit, !request.continues, let done = service.machine.state.recent[id] else {
      return false
    }
    guard fragments.allSatisfy({ $0.resultColumns == 0 }) else {
      let error = SQLError(
        .statementCompletionUnknown, "the statement is committed, but its rows were lost with the shard's leader")
      pending.refusal = .failure(Failures.message(error))
      return true
    }
    for (place, affected) in done.affected.enumerated() { add(done: place, affected: affected) }
    pending.committedIndex = done.index
    return true
  }

  // MARK: In a transaction

  private func runInTransaction() async throws(Stop) {
    if !request.continues, let first = service.transactions[id], first.isBusy, request.commit {
      // The first try of the same request: its outcome is the answer.
      await service.transactions.rested(first)
    }
    if answerFromMemory() { return }
    try await run(in: openTransaction())
  }

  private func run(in entry: OpenTransactions.Entry) async throws(Stop) {
    if shape.mayNeedTablets { entry.mayNeedTablets = true }
    defer { service.briefTransactions.remove(id) }
    let transactions = service.transactions
    let commits = request.commit
    context.onCancel {
      // A cancelled statement is undone alone, and its transaction stays open for the session. If the compute node is
      // gone, the whole transaction is rolled back.
      if commits || !entry.isConnected() && !entry.outlivesSilence {
        transactions.drop(entry)
      } else {
        transactions.stop(entry)
      }
    }
    do throws(Stop) {
      if !hasBegunStatement {
        if shape.returnsUnloggedRows { try await confirmLeadership() }
        try applySavepoints()
      }
      try await runFragments(id)
      // A deposed leader may grant a lock that its former holder has already reported to the next one.
      if entry.outlivesSilence { try await confirmLeadership() }
      // The locks have gone to another shard, which may have freed this one.
      if entry.outlivesSilence, !service.advisoryLocks.isRestored { throw .failure(AdvisoryLockKeeper.unrestored) }
      guard request.commit else {
        transactions.rest(entry)
        return try await prepareIfAsked()
      }
      mayHaveCommitted = true
      try take(await service.commit(entry, ticket, affected: affectedRows))
    } catch {
      var isUnbegun = false
      if case .staleRoute = error { isUnbegun = !request.continues }
      if request.commit || isUnbegun {
        // The client replans in a new transaction.
        await transactions.rollback(entry)
        transactions.close(entry)
      } else {
        transactions.rest(entry)
      }
      throw error
    }
  }

  private func take(_ outcome: Kunlog_Storage_V1_CommitResponse) throws(Stop) {
    if case .notLeader = outcome.kind { throw .notLeader }
    if case .failure(let failure) = outcome.kind { throw .failure(failure) }
    pending.committedIndex = outcome.committedIndex
  }

  private func prepareIfAsked() async throws(Stop) {
    guard var preparation else { return }
    preparation.transactionID = id.bytes
    switch await service.prepare(preparation).kind {
    case .preparedIndex: pending.isPrepared = true
    case .notLeader: throw .notLeader
    case .failure(let failure): throw .failure(failure)
    // The coordinator asks again, and finds the transaction gone.
    case .nothingWritten, .unknownTransaction, nil: break
    }
  }

  // MARK: Fragments

  private var hasBegunStatement: Bool { if case .running = stage { true } else { false } }

  func hideChanges(in id: TransactionName) {
    guard request.beforeSavepoint > 0 else { return }
    service.engine.hideChanges(since: savepoints[Int(request.beforeSavepoint) - 1], in: id)
  }

  /// A statement's snapshot must not keep the history while its transaction is idle.
  func endStatement(in id: TransactionName) {
    if request.beforeSavepoint > 0 { service.engine.hideChanges(since: nil, in: id) }
    service.engine.setSnapshot(nil, readsNewest: false, of: id)
  }

  /// Runs the fragments that are left, in order.
  private func runFragments(_ id: TransactionName) async throws(Stop) {
    if !hasBegunStatement {
      try await setSnapshot(of: id)
      hideChanges(in: id)
    }
    defer { endStatement(in: id) }
    if epoch == 0, fragments.contains(where: { $0.advisoryLock?.reclaims == false }) { await service.awaitReclaims() }
    if context.isCancelled { throw .gone }
    if !shape.hasReplicaPoint {
      guard service.machine.isLeader else { throw .notLeader }
      // A fence may have come in the meantime, or a tablet may have moved.
      try checkEpoch()
      // The client must not plan again once a fragment has had its effect.
      if affectedRows.isEmpty { try checkRoutes() }
    }
    if shape.namesOwnDefinition { try await define() }
    for place in affectedRows.count..<fragments.count {
      let fragment = fragments[place]
      do throws(EngineFailure) {
        // The row may belong to a prepared transaction that is committed but not yet applied here. That can happen
        // while the fragment runs, so look before it.
        let written = Self.isKeyed(fragment) && readAt == nil ? Self.written(fragment) : []
        let mayMiss = service.hasUnsettled(written)
        // With several keys it could miss only some, and rows that were sent cannot be taken back.
        if fragment.locking == .keyedRows, !Self.isKeyed(fragment), readAt == nil {
          try await settle(Self.written(fragment))
        }
        var affected = try await execute(fragment, place, id)
        if affected == 0, !written.isEmpty {
          let hasWaited = try await settle(written)
          if hasWaited || mayMiss { affected = try await execute(fragment, place, id) }
        }
        affectedRows.append(affected)
        add(done: place, affected: affected)
      } catch {
        if context.isCancelled { throw .gone }
        if !service.machine.isLeader, !isAtFollower { throw .notLeader }
        // The transaction has done nothing else here, so the client can replan.
        let isFirst = fragments[..<place].allSatisfy { !$0.isWrite && $0.rowLocks.isEmpty }
        if isFirst || request.commit || !request.continues { try await replanWhereMoved(error) }
        throw .failure(Failures.message(error.forClients, fragment: place))
      }
    }
  }

  @discardableResult
  private func settle(_ tablets: [TabletID]) async throws(EngineFailure) -> Bool {
    do { return try await service.settle(tablets) } catch { throw EngineFailure(error: error) }
  }

  private func execute(
    _ fragment: ShardFragment, _ place: Int, _ id: TransactionName
  ) async throws(EngineFailure) -> UInt64 {
    try await service.engine.execute(fragment, in: id, session: session) { rows in
      await self.send(rows, fragment: place)
    }
  }

  /// The tablets that the request reads. A write that locks its tablet, or a row by its key, waits through that lock
  /// and need not be listed. A write that searches for its rows reads the tablet too.
  var readTablets: [TabletID] {
    fragments.flatMap { fragment in
      let waitsByLock = fragment.isWrite && (fragment.locking == .tablet || Self.isKeyed(fragment))
      return fragment.tabletIDs.dropFirst(waitsByLock ? 1 : 0)
    }
  }

  /// Whether it cannot miss some of its rows: it writes at most one, given by its key, or only adds new ones.
  static func isKeyed(_ fragment: ShardFragment) -> Bool {
    fragment.isWrite && fragment.locking == .keyedRows && (fragment.parameterRows <= 1 || fragment.kind == .insert)
  }

  static func written(_ fragment: ShardFragment) -> [TabletID] { fragment.tablets.first.map { [$0.id] } ?? [] }

  /// Reads must not miss what a newer leader has committed.
  func confirmLeadership() async throws(Stop) {
    do throws(ReplicaError) {
      try await service.replica.readIndex()
    } catch {
      throw stop(error)
    }
    guard service.machine.isLeader else { throw .notLeader }
  }

  private func stop(_ error: ReplicaError) -> Stop {
    switch error {
    case .notLeader, .lostLeadership, .stopped, .timedOut: .notLeader
    case .diskFull: .failure(Failures.message(SQLError(.diskFull, "\(error)")))
    case .overloaded:
      .failure(Failures.message(SQLError(.insufficientResources, "the shard is overloaded; retry later")))
    default: .failure(Failures.message(SQLError(.internalError, "the shard cannot serve: \(error)")))
    }
  }

  // MARK: Answers

  func add(done fragment: Int, affected: UInt64) {
    pending.done.append(.init(fragment: fragment, affected: affected))
  }

  func add(_ rows: EncodedRows, fragment: Int) {
    pending.rows.append(.init(fragment: fragment, count: rows.count, values: rows.bytes, isReport: rows.isReport))
    pendingBytes += rows.bytes.count
  }

  /// The whole result of the only fragment, a query, in the fields that are quicker to encode.
  func add(all rows: EncodedRows) { (pending.allRowCount, pending.allValues) = (UInt32(rows.count), rows.bytes) }

  /// Adds rows to the answer. Waits if the client is slow; false if it is gone.
  private func send(_ rows: EncodedRows, fragment: Int) async -> Bool {
    add(rows, fragment: fragment)
    guard pendingBytes >= Self.messageBytes else { return true }
    let message = pending
    hasSentRows = true
    pending = ShardResponse()
    pendingBytes = 0
    do throws(RPCError) {
      try await writer.send(message)
      return true
    } catch {
      return false
    }
  }
}
