import Coordination
import EventLoop
import Metadata
import ProtocolStorage
import RPC
import SQLTypes
import StorageWire

/// One request to a shard and its answers.
@LoopActor
final class StorageCall: ShardCall {
  private enum State {
    case created
    case open(StorageLink.Answers, NodeID)
    case ended
  }

  /// Most bytes of rows that `whenAnswered` takes without waiting for the client to read them.
  private static let maximumGatheredBytes = 1 << 20

  private let client: StorageClient
  private let contact: ShardContact
  private let request: ShardRequest
  /// Kept, because each answer needs it, and a request can have thousands of fragments.
  private lazy var onlyReads = request.fragments.allSatisfy { !$0.isWrite && $0.rowLocks.isEmpty }
  private lazy var search = LeaderSearch(
    deadlineMilliseconds: StorageClient.electionPatienceMilliseconds, client.reach, start: startedAt)
  private var state = State.created
  /// Received answers that have not been taken.
  private var pending: [ShardAnswer] = []
  private var first = 0
  private var onAnswers: (@LoopActor (Result<[ShardAnswer], ShardFailure>?) -> Void)?
  private var gatheredBytes = 0
  /// A message that `whenAnswered` has left for `next`.
  private var unread: (response: ShardResponse, node: NodeID)?
  /// The result of the call, reported after `pending` is empty.
  private var outcome: Result<Void, ShardFailure>?
  private var isCancelled = false
  private var passed = PassedAnswers()
  /// Set while a second try gives again the answers that were passed on.
  private var repeated: PassedAnswers?
  private let startedAt: UInt64
  private var isCounted = false
  /// For a read that any replica may answer: those not asked yet, and why the last one has refused.
  private var replicas: ArraySlice<NodeID> = []
  private var lastRefusal: ShardFailure?
  private(set) var appliedIndex: UInt64 = 0
  private(set) var sentCommit: SentCommit?
  /// Whether an earlier try may have reached a leader.
  private var mayHaveRun = false

  private var transaction: TransactionName { TransactionName(request.transactionID) }

  init(client: StorageClient, request: ShardRequest) {
    startedAt = request.commits ? Loop.now : Loop.roughlyNow
    if request.commits { request.clock = client.clockForCommit }
    (self.client, self.request, contact) = (client, request, client.contact(with: request.shardID))
    if let sender = request.sender, sender.number > 0 {
      sentCommit = SentCommit(request.transactionID, on: request.shardID, by: sender, at: startedAt, client)
    }
  }

  func next() async throws(ShardFailure) -> ShardAnswer? {
    do throws(ShardFailure) {
      let answer = try await nextAnswer()
      switch answer {
      case nil, .committed?, .prepared?: ended(isGood: true)
      case .rows?, .changes?, .done?: break
      }
      return answer
    } catch {
      ended(isGood: false)
      // A commit without a ticket is repeated blindly, so an earlier try may have taken effect.
      if case .unavailable(let reason) = error, mayHaveRun, request.commits, sentCommit == nil {
        throw .interrupted(reason)
      }
      throw error
    }
  }

  func whenAnswered(_ then: @escaping @LoopActor (Result<[ShardAnswer], ShardFailure>?) -> Void) -> Bool {
    guard case .open(let answers, _) = state, request.replicaPoint == nil else { return false }
    onAnswers = then
    answers.reader.onMessage = { [self] in gather($0) }
    answers.reader.onEnd = { [self] error in
      if error == nil { finish(.success(())) }
      // A call can end while it is being made.
      LoopActor.post { [self] in tellAnswers(at: Loop.now) }
    }
    return true
  }

  private func gather(_ response: ShardResponse) {
    guard case .open(let answers, let node) = state else { return }
    for rows in response.rows { gatheredBytes += rows.values.count }
    if !response.isLast {
      if !response.isRefused, gatheredBytes <= Self.maximumGatheredBytes { return accept(response, from: node) }
      (answers.reader.onEnd, answers.reader.onMessage) = (nil, nil)
    }
    let now = answers.reader.receivedAt
    endSeries(at: response, answers)
    if response.isRefused, response.hasNotLeader || StorageMessages.refusal(response) == .transactionLost {
      unread = (response, node)
    } else {
      accept(response, from: node)
    }
    tellAnswers(at: now)
  }

  private func tellAnswers(at now: UInt64) {
    var answers: Result<[ShardAnswer], ShardFailure>?
    switch outcome {
    case .success?:
      ended(isGood: true, at: now)
      answers = .success(pending)
    case .failure(let failure)?:
      ended(isGood: false, at: now)
      answers = .failure(failure)
    case nil: break
    }
    let tell = onAnswers
    onAnswers = nil
    tell?(isCancelled ? nil : answers)
  }

  /// Counts the call once.
  private func ended(isGood: Bool, at now: UInt64 = Loop.now) {
    guard !isCounted else { return }
    isCounted = true
    contact.callEnded(isGood: isGood, nanoseconds: max(startedAt, now) - startedAt)
  }

  private func nextAnswer() async throws(ShardFailure) -> ShardAnswer? {
    while true {
      // Once the commit is confirmed, a cancellation would only lose its result.
      if isCancelled, pending.last != .committed { throw .cancelled }
      if first < pending.count {
        let answer = pending[first]
        first += 1
        guard repeated != nil else {
          passed.add(answer, isCompared: readsSnapshot)
          return answer
        }
        repeated!.add(answer, isCompared: true)
        guard repeated!.count == passed.count else { continue }
        guard repeated.take()!.digest.finalize() == passed.digest.finalize() else { throw differs() }
        continue
      }
      pending.removeAll(keepingCapacity: true)
      first = 0
      if let outcome {
        try outcome.get()
        guard repeated == nil else { throw differs() }
        return nil
      }
      try await advance()
    }
  }

  private func differs() -> ShardFailure {
    cancel()
    return .statement(
      SQLError(
        .serializationFailure, "shard \(request.shardID) changed its leader amid the answer",
        detail: "The new leader returns other rows first.", hint: "Retry the transaction."), nil)
  }

  func cancel() {
    guard !isCancelled else { return }
    isCancelled = true
    // The transaction stays open on the shard until the session ends it.
    if case .open(let answers, _) = state { answers.reader.cancel() }
    sentCommit?.answerLost()
  }

  /// Sends the request at once, so that the requests of a statement run in parallel. If no leader can be found, `next`
  /// reports it.
  func start() {
    if case .created = state { _ = send() }
  }

  /// Instead of `start`.
  func refuse(_ failure: ShardFailure) { finish(.failure(failure)) }

  private func send() -> Bool {
    // A transaction goes on at the node where it began: any other would say that it is lost.
    let keeper = request.isContinuation ? contact.transactions[transaction]?.node : nil
    guard
      let node = keeper ?? nextReplica() ?? client.usableLeader(contact)
        ?? client.leader(of: request.shardID, search),
      let link = client.watchedLink(to: node, contact)
    else {
      return false
    }
    if let sentCommit {
      guard let ticket = sentCommit.send() else {
        finish(.failure(.statement(.fenced, nil)))
        return true
      }
      (request.slot, request.sequence) = (ticket.slot, ticket.sequence)
    } else if !request.transactionID.isEmpty, request.fragments.isEmpty || request.fragments[0].advisoryLock == nil {
      client.lastSequence += 1
      request.sequence = client.lastSequence
    }
    state = .open(link.send(request), node)
    if !request.commits, keeper == nil, !request.transactionID.isEmpty {
      contact.transactions[transaction] = (node, nil)
    }
    return true
  }

  private func nextReplica() -> NodeID? {
    guard request.replicaPoint != nil else { return nil }
    if replicas.isEmpty {
      let shard = request.shardID
      replicas =
        client.replicaChoice.order(of: shard, leader: contact.leader, client.image(), now: Loop.now)[...]
    }
    return replicas.popFirst()
  }

  /// Goes on at the next replica. After the last one, a refusal stands; if there was none, all are asked again.
  private func tryNextReplica(after refusal: ShardFailure?) async throws(ShardFailure) {
    lastRefusal = refusal ?? lastRefusal
    if replicas.isEmpty {
      if let lastRefusal { throw lastRefusal }
      guard await search.pause() else { throw .unavailable(search.reason) }
    }
    if isCancelled { throw .cancelled }
    _ = prepareSecondTry()
    state = .created
  }

  /// Reads the next message. Sends the request first if necessary.
  private func advance() async throws(ShardFailure) {
    if let (response, node) = unread.take() { return await take(response, from: node) }
    switch state {
    case .created: guard send() else { throw client.failure(toReach: request.shardID, search) }
    case .open(let answers, let node):
      do throws(RPCError) {
        guard let response = try await answers.reader.next() else { return finish(.success(())) }
        endSeries(at: response, answers)
        await take(response, from: node)
      } catch {
        answers.reader.cancel()
        try await failed(error, node)
      }
    case .ended:
      throw .interrupted("the shard ended its answer early")
    }
  }

  private func endSeries(at response: ShardResponse, _ answers: StorageLink.Answers) {
    guard response.isLast else { return }
    state = .ended
    answers.finish()
  }

  private func take(_ response: ShardResponse, from node: NodeID) async {
    guard response.isRefused else { return accept(response, from: node) }
    let refusal = StorageMessages.refusal(response)
    let isForOthers = request.replicaPoint != nil && (response.hasNotLeader || refusal?.concernsReplica == true)
    if response.hasNotLeader || isForOthers {
      do throws(ShardFailure) {
        if isForOthers {
          if refusal == nil { client.replicaChoice.avoid(node, now: Loop.now) }
          return try await tryNextReplica(after: refusal)
        }
        if case .notLeader(let redirect) = response.refusal { try await redirected(redirect, node) }
      } catch {
        finish(.failure(error))
      }
      return
    }
    accept(response, from: node)
  }

  /// Takes a message of the node that answers for the shard.
  private func accept(_ response: ShardResponse, from node: NodeID) {
    if request.replicaPoint == nil { (contact.leader, client.reach.hasAnswer) = (node, true) }
    client.observe(response.clock ?? .zero)
    appliedIndex = response.appliedIndex
    if response.clock == nil, request.clockQuestion != nil {
      return finish(.failure(.statement(.olderStorageNode(node), nil)))
    }
    if response.term > 0 {
      client.askedTerms[request.shardID] = response.term
      if request.clockQuestion?.tablets == [] { client.askedClocks[request.shardID] = response.clock }
    }
    if let locks = response.unloggedLocks { contact.transactions[transaction]?.unloggedLocks = locks }
    for warning in response.warnings { request.session.noteError?(StorageMessages.error(warning)) }
    for work in response.work {
      request.session.settings.scanWatch.collector?.add(.init(wire: work, of: request.shardID))
    }
    if response.isRefused { return acceptRefusal(response) }
    StorageMessages.add(response, to: &pending)
    if response.committedIndex != nil, request.commits {
      sentCommit?.answered(refusal: nil)
      pending.append(.committed)
      if request.isContinuation { contact.transactions[transaction] = nil }
    }
    if response.isPrepared {
      pending.append(.prepared)
      contact.transactions[transaction] = nil
    }
    if response.isLast { finish(.success(())) }
  }

  @inline(never) private func acceptRefusal(_ response: ShardResponse) {
    guard let refusal = StorageMessages.refusal(response) else { preconditionFailure("`take` handles redirects") }
    if case .failure(let failure) = response.refusal { client.noteFence(in: failure) }
    sentCommit?.answered(refusal: refusal)
    // The node may lead again, after a time in which it did not.
    if refusal == .transactionLost, request.isContinuation, prepareSecondTry() { return state = .created }
    StorageMessages.add(response, to: &pending)
    if voidsAnswers(refusal) { pending.removeSubrange(first...) }
    finish(.failure(refusal))
  }

  /// Whether a query can start again after the refusal, provided that it has used no answer of earlier fragments.
  private func voidsAnswers(_ refusal: ShardFailure) -> Bool {
    switch refusal {
    case .staleRoute: !request.fragments.contains { $0.isWrite }
    case .statement(let error, _):
      error.losesSnapshot && request.fragments.allSatisfy { !$0.isWrite && $0.rowLocks.isEmpty }
    default: false
    }
  }

  private func finish(_ result: Result<Void, ShardFailure>) {
    // A first request that was refused has left nothing on the shard.
    if case .failure(.staleRoute) = result, !request.isContinuation {
      contact.transactions[transaction] = nil
    }
    state = .ended
    outcome = result
    sentCommit?.answerLost()
  }

  /// Handles a node that does not lead. A transaction that was open there is lost; other requests go to another node.
  private func redirected(
    _ redirect: Kunlog_Storage_V1_NotLeader, _ node: NodeID
  ) async throws(ShardFailure) {
    client.lost(node, request.shardID)
    if try await findsCommitted(isUntouched: redirect.isUnproposed) { return }
    guard prepareSecondTry() else {
      throw request.isContinuation ? .transactionLost : .interrupted("the shard changed its leader amid the answer")
    }
    try await client.follow(redirect, from: node, request.shardID, search)
    if isCancelled { throw .cancelled }
    state = .created
  }

  /// Handles a broken connection or a refused call.
  private func failed(_ error: RPCError, _ node: NodeID) async throws(ShardFailure) {
    if isCancelled { throw .cancelled }
    client.lost(node, request.shardID)
    search.reason = "node \(node): \(error)"
    if request.replicaPoint != nil {
      client.replicaChoice.avoid(node, now: Loop.now)
      return try await tryNextReplica(after: nil)
    }
    if try await findsCommitted(isUntouched: error.isUnsent) { return }
    switch error.code {
    case .unavailable, .cancelled, .deadlineExceeded, .aborted, .unknown, .unimplemented:
      // If the first try arrived after the second had committed, it would prepare again and find that decision.
      guard request.preparation == nil, prepareSecondTry() else {
        if request.isContinuation { throw .transactionLost }
        throw .interrupted(search.reason)
      }
      guard await search.pause() else { throw .unavailable(search.reason) }
      if isCancelled { throw .cancelled }
      state = .created
    case .resourceExhausted where error.isForMessageSize:
      let refusal = SQLError(
        .programLimitExceeded, "the statement's values are too large for a shard", detail: error.message)
      throw .statement(refusal, nil)
    case .resourceExhausted:
      throw .unavailable(search.reason)
    default:
      throw .interrupted(search.reason)
    }
  }

  /// After a try without an outcome: ends the call if that try has committed. Otherwise it never will.
  ///
  /// - Parameter isUntouched: no leader has begun it.
  private func findsCommitted(isUntouched: Bool) async throws(ShardFailure) -> Bool {
    if isUntouched { sentCommit?.answered(refusal: .transactionLost) } else { mayHaveRun = true }
    guard let affected = try await sentCommit?.outcome(unless: { isCancelled }) else { return false }
    guard request.fragments.allSatisfy({ $0.resultColumns == 0 }), affected.count == request.fragments.count else {
      throw .interrupted("the rows of the answer were lost")
    }
    pending =
      affected.enumerated().map { .done(fragment: $0.offset, affected: Int(clamping: $0.element)) } + [.committed]
    finish(.success(()))
    return true
  }

  /// Whether any leader gives the same rows for it.
  private var readsSnapshot: Bool {
    request.readAt != nil && !request.readsNewest && (request.transactionID.isEmpty || request.isResumable)
      && onlyReads
  }

  /// False if the request cannot be repeated safely. The first request of a transaction can (the shard drops transactions
  /// that it hears nothing of), and so can single reads and requests that commit, after `findsCommitted`. A read of a
  /// snapshot can even after some of its rows.
  private func prepareSecondTry() -> Bool {
    guard !request.isContinuation || request.isResumable, passed.count == 0 || readsSnapshot else { return false }
    request.isContinuation = false
    guard passed.count > 0, repeated?.count != 0 else { return true }
    repeated = PassedAnswers()
    search = LeaderSearch(deadlineMilliseconds: StorageClient.electionPatienceMilliseconds, client.reach)
    return true
  }
}

/// The answers of a call so far.
private struct PassedAnswers {
  private(set) var count = 0
  private(set) var digest = Hasher()

  mutating func add(_ answer: ShardAnswer, isCompared: Bool) {
    count += 1
    guard isCompared else { return }
    switch answer {
    case .rows(let fragment, _, let values):
      digest.combine(fragment)
      values.withUnsafeBytes { digest.combine(bytes: $0) }
    case .done(let fragment, _): digest.combine(-1 - fragment)
    case .committed, .prepared, .changes: break
    }
  }
}

extension ShardFailure {
  /// Whether another replica may do better, because it has come further or remembers more.
  fileprivate var concernsReplica: Bool {
    switch self {
    case .staleRoute: true
    case .statement(let error, _): error.losesSnapshot || error.sqlState == .dataCorrupted
    case .unavailable, .interrupted, .transactionLost, .cancelled: false
    }
  }
}

extension SQLError {
  fileprivate static func olderStorageNode(_ node: NodeID) -> SQLError {
    SQLError(
      .featureNotSupported, "storage node \(node) runs a version without snapshots over shards",
      hint: "Restart the storage nodes with the new version, before the compute nodes.")
  }
}

extension SQLError {
  /// 08007, with this error as the cause.
  package var asUnknownCommit: SQLError { sqlState == .transactionResolutionUnknown ? self : .unknownCommit(message) }
}
