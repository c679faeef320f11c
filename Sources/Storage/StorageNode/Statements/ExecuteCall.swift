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
///
/// Every request takes the same steps, as a plain call. A step that has to wait returns its wait; only then is a task started.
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

  /// In their order.
  enum Step {
    case queue, admit, catchUp, checkRoutes, openTransaction, confirmLeadership, settle, beginStatement, runFragments
    case endStatement, confirmCommit, answer
    /// `GroupCommit` or the log calls back.
    case parked
    case ended
  }

  /// What must end before the next step. It begins later than it is returned, so it checks its condition again.
  typealias Wait = @LoopActor () async throws(Stop) -> Void

  /// Rows are sent in messages of about this size.
  static let messageBytes = 32 << 10

  let service: StorageService
  let request: Kunlog_Storage_V1_ExecuteRequest
  let writer: RPCWriter<Kunlog_Storage_V1_ExecuteResponse>
  let context: RPCContext
  let id: TransactionName
  var session: ShardSession
  var fragments: [ShardFragment]
  let shape: RequestShape
  let readAt: Timestamp?
  let savepoints: [UInt32]
  /// Set if the transaction is to be prepared after the fragments.
  private(set) var preparation: PrepareMessage?
  /// Asking `preparation` would copy it.
  private(set) var prepares = false
  var pending = ShardResponse()
  var pendingBytes = 0
  let noted: NotedErrors
  /// Rows were sent, so the request cannot be repeated unnoticed.
  var hasSentRows = false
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
  /// The next one.
  var step = Step.queue
  var onEnd: (@LoopActor () -> Void)?
  /// Whether the shard may have changed since the request was admitted.
  private(set) var hasWaited = false
  private var watchesCancellation = false
  /// Its own open transaction, which it has marked busy.
  var entry: OpenTransactions.Entry?
  /// Where the engine runs its fragments: in `entry`, in the transaction of its group, or in one for its reads alone. A single
  /// query needs none.
  var transaction: TransactionName?
  /// nil: each fragment sees the commits at its time.
  var snapshot: EngineSnapshot?
  var nextFragment = 0
  /// For a commit: how many rows each fragment has changed.
  var affectedRows: [UInt64] = []

  /// - Parameter use: nil outside of a series.
  init(
    service: StorageService, _ decoded: DecodedRequest, _ use: __shared SeriesUse?,
    writer: RPCWriter<Kunlog_Storage_V1_ExecuteResponse>, context: RPCContext
  ) {
    self.service = service
    self.writer = writer
    self.context = context
    (request, session, fragments, noted) = (decoded.options, decoded.session, decoded.fragments, decoded.noted)
    (shape, leadership) = (decoded.shape, service.machine.leadership)
    epoch = decoded.session.settings.epoch
    var (slot, clock) = (decoded.slot, decoded.clock)
    switch use {
    case .some(let use):
      (isInSeries, id, metadataIndex) = (true, TransactionName(use.transactionID), use.metadataIndex)
      (slot, sequence, clock) = (use.slot, use.sequence, use.clock ?? clock)
      (readAt, savepoints) = (
        use.readAt ?? decoded.readAt, use.savepoints.isEmpty ? decoded.savepoints : use.savepoints
      )
      session.transactionTimeMicroseconds = use.transactionTimeMicroseconds
      session.statementTimeMicroseconds = use.statementTimeMicroseconds
      if !use.labels.isEmpty { Self.set(use.labels, in: &fragments) }
    case .none:
      (isInSeries, id, metadataIndex, sequence) = (false, decoded.transaction, decoded.metadataIndex, decoded.sequence)
      (readAt, savepoints) = (decoded.readAt, decoded.savepoints)
    }
    ticket = epoch > 0 && decoded.options.commit ? CommitTicket(epoch: epoch, slot: slot, sequence: sequence) : nil
    if let given = use?.preparation {
      (preparation, prepares) = (given, true)
    } else if decoded.prepares {
      (preparation, prepares) = (decoded.preparation, true)
    }
    service.clock.observe(clock)
  }

  /// Inlined, it would copy the fragments even if there are no labels.
  @inline(never) private static func set(_ labels: [ChangeLabel], in fragments: inout [ShardFragment]) {
    for (place, label) in zip(fragments.indices, labels) where label.sequence > 0 { fragments[place].label = label }
  }

  // MARK: Steps

  /// Goes on until the request has ended or is parked.
  func proceed(at next: Step = .queue) {
    step = next
    if let wait = advance() { proceed(after: wait) }
  }

  func proceed(after first: @escaping Wait) {
    hasWaited = true
    let task = LoopActor.start { [self] in
      if isReadAlone, service.holds == .everything { await service.admit(opensTransaction: false) }
      var next: Wait? = first
      while let wait = next {
        noteWait()
        do throws(Stop) { try await wait() } catch { await fail(error) }
        next = advance()
      }
    }
    context.onCancel { task.cancel() }
  }

  /// Takes steps until one has to wait, or the limit is the next.
  func advance(upTo limit: Step = .ended) -> Wait? {
    do throws(Stop) {
      while step != limit, step != .parked { if let wait = try takeStep() { return wait } }
      return nil
    } catch {
      return { () async throws(Stop) in throw error }
    }
  }

  /// Each step sets the next one.
  private func takeStep() throws(Stop) -> Wait? {
    switch step {
    case .queue: queue()
    case .admit: admit()
    case .catchUp: try catchUp()
    case .checkRoutes: try passRoutes()
    case .openTransaction: try openTransaction()
    case .confirmLeadership: confirmBeforeReading()
    case .settle: try settle()
    case .beginStatement: try beginStatement()
    case .runFragments: runFragments()
    case .endStatement: try endStatement()
    case .confirmCommit: confirmCommit()
    case .answer: answer()
    case .parked, .ended: preconditionFailure("the request has no step to take")
    }
  }

  /// Only a request that waits can be cancelled, or be held up by others.
  private func noteWait() {
    guard let transaction, !exchange(&watchesCancellation, with: true) else { return }
    if shape.mayNeedTablets { entry?.mayNeedTablets = true }
    context.onCancel { [service, entry, commits = request.commit] in
      guard let entry else { return _ = Task { await service.engine.rollback(transaction) } }
      // A cancelled statement is undone alone, and its transaction stays open for the session. If the compute node is
      // gone, the whole transaction is rolled back.
      if commits || !entry.isConnected() && !entry.outlivesSilence {
        service.transactions.drop(entry)
      } else {
        service.transactions.stop(entry)
      }
    }
  }

  // MARK: The end

  /// Leaves the transaction, and makes the error the answer.
  private func fail(_ error: Stop) async {
    leaveStatement()
    if let entry = entry.take() {
      var isUnbegun = false
      if case .staleRoute = error { isUnbegun = !request.continues }
      if request.commit || isUnbegun {
        // The client replans in a new transaction.
        await service.transactions.rollback(entry)
        service.transactions.close(entry)
      } else {
        service.transactions.rest(entry)
      }
    }
    step = .confirmCommit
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
    }
  }

  private func confirmCommit() -> Wait? {
    step = .answer
    guard let index = pending.committedIndex, !service.isConfirmed(index) else { return nil }
    return { [self] in
      guard let error = await service.confirm(index) else { return }
      pending.committedIndex = nil
      (result, pending.refusal) = (.failed, .failure(Failures.message(error)))
    }
  }

  private func answer() -> Wait? {
    step = .ended
    if result != .gone {
      addNotes()
      (pending.isLast, pending.clock) = (isInSeries, service.clock.last)
      if shape.hasClockQuestion, request.clockQuestion.tabletIds.isEmpty { service.clock.noteSnapshot() }
      guard writer.isReady else {
        return { [self] in
          do throws(RPCError) { try await writer.send(pending) } catch { result = .gone }
          end()
        }
      }
      if !writer.trySend(pending) { result = .gone }
    }
    end()
    return nil
  }

  private func end() {
    if shape.hasSnapshot, !request.snapshot.hold.isEmpty { service.prepared.release(Array(request.snapshot.hold)) }
    if hasWaited, let tablet = groupTablet { service.groupCommit.endHeadStart(of: id, on: tablet) }
    service.ended(self)
    onEnd.take()?()
  }

  /// What ends the call if the request was dropped. A stream that just ends would count as a success.
  var missingAnswer: RPCError? { result == .gone ? RPCError(.aborted, "the request ended without an answer") : nil }

  // MARK: Admission

  /// Whether it leaves nothing behind, and any leader gives the same answer.
  var onlyReadsSnapshot: Bool {
    shape.onlyReads && request.askedTerm > 0 && !request.readsNewest && (request.readOnly || !request.serializable)
  }

  private var isReadAlone: Bool { id.bytes.isEmpty && !shape.hasClockQuestion }

  /// A leader that hands over holds new requests back. A read outside of transactions is held only once it has to wait.
  private func admit() -> Wait? {
    step = .catchUp
    guard service.holds != .nothing, !request.continues, !isReadAlone else { return nil }
    return { [self] () async throws(Stop) in
      await service.admit(opensTransaction: !id.bytes.isEmpty && !shape.isAdvisory)
      if context.isCancelled { throw .gone }
    }
  }

  /// Questions for the clock come from no session.
  func checkEpoch() throws(Stop) {
    if service.epochs.hasEnded(epoch), !shape.hasClockQuestion { throw .failure(ShardEpochs.refusal(of: epoch)) }
  }

  private func validate() throws(Stop) {
    guard id.bytes.count <= 64 else { throw protocolViolation("the transaction's name is longer than 64 bytes") }
    guard !shape.writes || !id.bytes.isEmpty else { throw protocolViolation("a write needs a transaction's name") }
    guard !shape.namesFormerTablet || readAt != nil && !request.readsNewest else {
      throw protocolViolation("a tablet that has moved can only be read as of a snapshot")
    }
    guard ticket.map({ $0.sequence > 0 && $0.slot < CommitSlots.maximum }) ?? true else {
      throw protocolViolation("a commit needs a valid ticket")
    }
    guard
      request.beforeSavepoint == 0
        || request.beforeSavepoint <= savepoints.count && shape.onlyReads
    else { throw protocolViolation("before_savepoint needs that savepoint, and fragments that only read") }
    if let violation = shape.violation { throw protocolViolation(violation) }
    guard !shape.reportsChanges || !request.commit && !prepares else {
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
  var isAtFollower: Bool { shape.hasReplicaPoint && !service.machine.isLeader }

  private func protocolViolation(_ text: String) -> Stop {
    .failure(Failures.message(SQLError(.protocolViolation, text)))
  }

  /// Waits until the shard has reached the metadata index that the request was planned at.
  private func catchUp() throws(Stop) -> Wait? {
    try validate()
    step = isAtFollower ? .openTransaction : .checkRoutes
    // Nor may this node use metadata older than its tablets.
    let index = max(
      metadataIndex, shape.hasSnapshot ? request.snapshot.decisionIndex : 0, service.machine.state.metadataIndex)
    guard !isAtFollower, !service.reconciler.hasReached(index) else { return nil }
    return { [self] () async throws(Stop) in
      guard !service.reconciler.hasReached(index) else { return }
      let patience = min(context.remainingMilliseconds ?? .max, StorageService.patienceMilliseconds)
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
  }

  private func passRoutes() throws(Stop) -> Wait? {
    step = .openTransaction
    try checkRoutes()
    guard isFenced || isAhead else { return nil }
    return { [self] () async throws(Stop) in try await passFences() }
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

  // MARK: Leadership

  private func confirmBeforeReading() -> Wait? {
    step = .settle
    guard id.bytes.isEmpty ? !shape.hasReplicaPoint : shape.returnsUnloggedRows, !service.replica.mayRead() else {
      return nil
    }
    return { [self] () async throws(Stop) in try await confirmLeadership() }
  }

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
}
