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
  func answerClockQuestion() -> Wait? {
    step = .answer
    let question = request.clockQuestion
    if question.hasCloses {
      return { [self] () async throws(Stop) in
        try await close(at: Timestamp(wire: question.closes))
        pending.appliedIndex = service.machine.appliedIndex
      }
    }
    // `init` has raised the clock.
    if onlyTellsSnapshot { return nil }
    if question.hasOldestSnapshot {
      service.engine.keepHistory(
        from: Timestamp(wire: question.oldestSnapshot), forMilliseconds: Self.leaseMilliseconds)
      service.engine.keepVersions(
        for: question.longSnapshots.map { Timestamp(wire: $0) }, forMilliseconds: Self.leaseMilliseconds)
      // A renewal grants no snapshot, so the leader need not ask its followers, which would end the group's rest.
      if service.machine.isLeader { return nil }
    }
    let isUnsettled = askedTablets.map { service.prepared.hasUnsettled($0) } ?? service.prepared.hasAnyUnsettled
    guard isUnsettled || !service.machine.isLeader || !service.replica.mayRead() else {
      grantSnapshot()
      return nil
    }
    return { [self] () async throws(Stop) in
      try await confirmLeadership()
      try await awaitDecisions(on: askedTablets)
      guard service.machine.isLeader else { throw .notLeader }
      grantSnapshot()
    }
  }

  private func grantSnapshot() {
    let earliest = request.clockQuestion.proposes ? service.clock.last : service.clock.advance()
    service.engine.keepHistory(from: earliest, forMilliseconds: Self.leaseMilliseconds)
    (pending.term, pending.appliedIndex) = (service.clock.term, service.machine.appliedIndex)
  }

  /// Older compute nodes say so by sending a clock.
  private var onlyTellsSnapshot: Bool {
    request.clockQuestion.onlyTells || request.hasClock && !request.clockQuestion.proposes
  }

  /// nil: all.
  private var askedTablets: [TabletID]? {
    request.clockQuestion.tabletIds.isEmpty ? nil : request.clockQuestion.tabletIds.map { TabletID(rawValue: $0) }
  }

  /// Returns when the shard's log has all commits up to the timestamp.
  private func close(at snapshot: Timestamp) async throws(Stop) {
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

  /// Chooses the snapshot, and waits for the commits that the request must see.
  func settle() throws(Stop) -> Wait? {
    step = .beginStatement
    if entry != nil { try applySavepoints() }
    if let readAt {
      guard shape.hasReplicaPoint else { return try settle(at: readAt) }
      return { [self] () async throws(Stop) in snapshot = .replica(readAt, try await reachReplicaPoint()) }
    }
    if shape.hasSnapshot || fragments.count > 1 && shape.onlyReads { snapshot = .present }
    if shape.hasSnapshot, let transaction {
      return { [self] () async throws(Stop) in try await takeHeldSnapshot(transaction) }
    }
    if request.repeatableRead, !request.continues {
      // The snapshot holds for all tablets, also for those that later requests read.
      guard service.clock.hasUnsettled(nil) || service.prepared.hasAnyUnsettled else { return nil }
      return { [self] () async throws(Stop) in try await awaitCommits(on: nil) }
    }
    guard service.hasUnsettled(readTablets), !isSettledByKeys else { return nil }
    return { [self] () async throws(Stop) in try await awaitCommits(on: readTablets) }
  }

  private var isSettledByKeys: Bool { fragments.allSatisfy { service.isSettledByKey($0) } }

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

  /// The tablets that the transaction's earlier requests have not settled for this snapshot.
  private func tabletsToSettle(at snapshot: Timestamp) -> [TabletID] {
    let all = fragments.count == 1 ? fragments[0].tabletIDs : fragments.flatMap(\.tabletIDs)
    guard let entry else { return all }
    if entry.settled.snapshot != snapshot { entry.settled = (snapshot, []) }
    return request.readsNewest ? all : all.filter { !entry.settled.tablets.contains($0) }
  }

  private func settle(at snapshot: Timestamp) throws(Stop) -> Wait? {
    guard serves(snapshot) else {
      let error = SQLError(
        .serializationFailure,
        "could not serialize access: shard \(service.configuration.shardID) has changed its leader since the snapshot",
        detail: "The new leader has started since then, or its clock is behind.",
        hint: "Retry the transaction.")
      throw .failure(Failures.message(error))
    }
    self.snapshot = request.isUnasked ? .unchangedSince(snapshot) : .at(snapshot)
    let tablets = tabletsToSettle(at: snapshot)
    if service.clock.settleAtOnce(tablets, at: snapshot), !isGuessed || !service.clock.hasUnsettled(tablets),
      !service.prepared.hasUnsettled(tablets) || id.bytes.isEmpty && isSettledByKeys
    {
      entry?.settled.tablets.formUnion(tablets)
      return nil
    }
    return { [self] () async throws(Stop) in
      await service.clock.settle(tablets, at: snapshot)
      if isGuessed { _ = await service.clock.settle(tablets) }
      // Whatever is prepared later is decided after the snapshot.
      try await awaitDecisions(on: tablets)
      entry?.settled.tablets.formUnion(tablets)
    }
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
