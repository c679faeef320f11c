import Coordination
import EventLoop
import Metadata
import ProtocolStorage
import Replica
import SQLTypes
import StorageEngine
import StorageModel
import StorageWire

// Which commits a request sees.
extension ExecuteCall {
  /// How long a shard keeps its history after a question for its clock.
  private static let leaseMilliseconds = 3000

  /// Moves the clock, which the answer carries, beyond every commit that a client may have been told of.
  func answerClockQuestion() async throws(Stop) {
    let question = request.clockQuestion
    if question.hasOldestSnapshot {
      service.engine.keepHistory(
        from: Timestamp(wire: question.oldestSnapshot), forMilliseconds: Self.leaseMilliseconds)
    }
    try await confirmLeadership()
    try await awaitDecisions(on: askedTablets)
    guard service.machine.isLeader else { throw .notLeader }
    keepHistoryForSnapshot()
  }

  /// Whether the request is a question for the clock, and nothing delays its answer.
  func clockNeedsNoWait(metadataIndex: UInt64) -> Bool {
    guard shape.hasClockQuestion, !request.clockQuestion.hasCloses, !request.clockQuestion.hasOldestSnapshot,
      service.machine.isLeader, service.holds == .nothing,
      service.reconciler.hasReached(max(metadataIndex, service.machine.state.metadataIndex))
    else { return false }
    let isUnsettled = askedTablets.map { service.prepared.hasUnsettled($0) } ?? service.prepared.hasAnyUnsettled
    return onlyTellsSnapshot || !isUnsettled && service.replica.mayRead()
  }

  func keepHistoryForSnapshot() {
    let earliest = request.clockQuestion.proposes ? service.clock.last : service.clock.advance()
    service.engine.keepHistory(from: earliest, forMilliseconds: Self.leaseMilliseconds)
  }

  /// Older compute nodes say so by sending a clock.
  var onlyTellsSnapshot: Bool { request.clockQuestion.onlyTells || request.hasClock && !request.clockQuestion.proposes }

  /// nil: all.
  private var askedTablets: [TabletID]? {
    request.clockQuestion.tabletIds.isEmpty ? nil : request.clockQuestion.tabletIds.map { TabletID(rawValue: $0) }
  }

  /// Returns when the shard's log has all commits up to the timestamp.
  func close(at snapshot: Timestamp) async throws(Stop) {
    await service.clock.settle(nil, at: snapshot)
    try await confirmLeadership()
    try await awaitDecisions(on: nil)
    await service.prepared.awaitShown()
    guard service.machine.isLeader else { throw .notLeader }
  }

  /// - Parameter tablets: nil: all.
  private func awaitDecisions(on tablets: [TabletID]?) async throws(Stop) {
    do { try await service.prepared.settle(tablets) } catch { throw .failure(Failures.message(error)) }
  }

  /// See `StorageService.settle`.
  private func awaitCommits(on tablets: [TabletID]?) async throws(Stop) {
    do { try await service.settle(tablets) } catch { throw .failure(Failures.message(error)) }
  }

  /// Waits for the commits that the request must see, and tells the engine which they are.
  func setSnapshot(of id: TransactionName) async throws(Stop) {
    var snapshot = leaderSnapshot
    if let readAt, shape.hasReplicaPoint {
      snapshot = .replica(readAt, try await reachReplicaPoint())
    } else if let readAt {
      try await settle(at: readAt)
    } else if shape.hasSnapshot {
      return try await takeHeldSnapshot(id)
    } else if request.repeatableRead, !request.continues {
      // The snapshot holds for all tablets, also for those that later requests read.
      try await awaitCommits(on: nil)
    } else if mayMissCommits {
      try await awaitCommits(on: readTablets)
    }
    service.engine.setSnapshot(snapshot, readsNewest: request.readsNewest, of: id)
  }

  /// The commits that an ordinary request sees; nil: those at the time of each fragment.
  var leaderSnapshot: EngineSnapshot? {
    if let readAt { return request.isUnasked ? .unchangedSince(readAt) : .at(readAt) }
    return fragments.count > 1 && shape.onlyReads ? .present : nil
  }

  /// Whether the newest rows may lack a commit that the request must see.
  private var mayMissCommits: Bool { service.hasUnsettled(readTablets) && !isSettledByKeys }

  private var isSettledByKeys: Bool { fragments.allSatisfy { service.isSettledByKey($0) } }

  /// Does for an ordinary request what `setSnapshot` waits for. False if that takes a wait, or fails.
  func snapshotNeedsNoWait() -> Bool {
    guard let readAt else {
      guard request.repeatableRead, !request.continues else { return !mayMissCommits }
      return !service.clock.hasUnsettled(nil) && !service.prepared.hasAnyUnsettled
    }
    guard serves(readAt) else { return false }
    let (entry, tablets) = tabletsToSettle(at: readAt)
    guard service.clock.settleAtOnce(tablets, at: readAt), !isGuessed || !service.clock.hasUnsettled(tablets),
      !service.prepared.hasUnsettled(tablets) || id.bytes.isEmpty && isSettledByKeys
    else { return false }
    entry?.settled.tablets.formUnion(tablets)
    return true
  }

  /// A follower that is behind asks its leader, and so learns at once what is committed.
  private func reachReplicaPoint() async throws(Stop) -> ReplicaPoint {
    let wire = request.replicaPoint
    if wire.sentMicroseconds > 0, case let skew = abs(Loop.wallClockMicroseconds() - wire.sentMicroseconds),
      skew > SteadyClock.toleratedMicroseconds
    {
      let reason =
        "the clocks of node \(service.configuration.nodeID) and the compute node differ by \(skew / 1_000_000) s"
      throw .failure(Failures.message(SQLError.ambiguousMoment(reason)))
    }
    if service.machine.appliedIndex < wire.lastIndex { try? await service.replica.readIndex() }
    guard service.machine.appliedIndex >= wire.lastIndex,
      (try? await service.engine.settle(fragments.flatMap(\.tabletIDs))) != nil
    else { throw .notLeader }
    return ReplicaPoint(
      firstIndex: wire.firstIndex, lastIndex: wire.lastIndex,
      timeMicroseconds: wire.timeMicroseconds > 0 ? UInt64(wire.timeMicroseconds) : nil)
  }

  private func serves(_ snapshot: Timestamp) -> Bool {
    service.clock.serves(snapshot, askedIn: request.askedTerm == 0 ? nil : request.askedTerm)
  }

  /// A guessed snapshot must not see less than a transaction that began before it.
  private var isGuessed: Bool { request.isUnasked && id.bytes.isEmpty }

  /// The request's transaction, and the tablets that its earlier requests have not settled for this snapshot.
  private func tabletsToSettle(at snapshot: Timestamp) -> (OpenTransactions.Entry?, [TabletID]) {
    let all = fragments.count == 1 ? fragments[0].tabletIDs : fragments.flatMap(\.tabletIDs)
    guard let entry = service.transactions[id] else { return (nil, all) }
    if entry.settled.snapshot != snapshot { entry.settled = (snapshot, []) }
    return (entry, request.readsNewest ? all : all.filter { !entry.settled.tablets.contains($0) })
  }

  private func settle(at snapshot: Timestamp) async throws(Stop) {
    guard serves(snapshot) else {
      let error = SQLError(
        .serializationFailure,
        "could not serialize access: shard \(service.configuration.shardID) has changed its leader since the snapshot",
        detail: "The new leader has started since then, or its clock is behind.",
        hint: "Retry the transaction.")
      throw .failure(Failures.message(error))
    }
    let (entry, tablets) = tabletsToSettle(at: snapshot)
    await service.clock.settle(tablets, at: snapshot)
    if isGuessed { _ = await service.clock.settle(tablets) }
    // Whatever is prepared later is decided after the snapshot.
    try await awaitDecisions(on: tablets)
    entry?.settled.tablets.formUnion(tablets)
  }

  // MARK: Older compute nodes

  /// Takes the shard's part of a cluster-wide snapshot, and ends the hold on transactions.
  private func takeHeldSnapshot(_ id: TransactionName) async throws(Stop) {
    let hold = Array(request.snapshot.hold)
    guard await service.prepared.reach(request.snapshot.decisionIndex, under: hold),
      service.machine.state.decisionIndex <= request.snapshot.decisionIndex
    else {
      throw .failure(
        Failures.message(
          SQLError(
            .serializationFailure, "the snapshot over several shards took too long", hint: "Retry the statement."),
          isTransactionLost: true))
    }
    service.engine.setSnapshot(.present, readsNewest: false, of: id)
    service.prepared.release(hold)
  }
}
