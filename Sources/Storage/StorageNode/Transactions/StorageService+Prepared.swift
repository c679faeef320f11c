import Coordination
import EventLoop
import FoundationEssentials
import Metadata
import ProtocolStorage
import Replica
import SQLTypes
import StorageEngine
import StorageWire

// Transactions over several shards: the requests of their coordinators, of operators and of deadlock detection.
extension StorageService {
  /// First phase. A retry gets the same answer.
  func prepare(_ request: PrepareMessage) async -> Kunlog_Storage_V1_PrepareResponse {
    let id = TransactionName(request.transactionID)
    let preparation = ShardEntry.Preparation(
      id: request.id,
      participants: request.participants.sorted(),
      timeMicroseconds: request.timeMicroseconds > 0 ? request.timeMicroseconds : Loop.wallClockMicroseconds())
    guard preparation.participants.contains(configuration.shardID) else {
      return failure(SQLError(.protocolViolation, "shard \(configuration.shardID) is no participant"))
    }
    if let entry = transactions[id], entry.isBusy { await transactions.rested(entry) }
    guard machine.isLeader else { return .with { $0.notLeader = notLeader } }
    if let known = prepared[preparation.id] {
      // A request without the name only asks whether the transaction is prepared.
      guard known.transaction == id || id.bytes.isEmpty else {
        return failure(
          SQLError(
            .internalError, "the name \(preparation.id) is that of another prepared transaction",
            hint: "Start the compute node anew, so that it takes a new incarnation."))
      }
      if request.keepsLocks {
        guard await leadsStill() else { return .with { $0.notLeader = notLeader } }
        guard engine.keepLocks(of: known.transaction) else {
          return failure(
            SQLError(
              .serializationFailure, "the shard changed its leader while the transaction was committing",
              hint: "Retry the transaction."))
        }
      }
      return .with { $0.preparedIndex = known.index }
    }
    guard let entry = transactions[id] else { return await unknownToPrepare() }
    entry.isBusy = true
    // An older coordinator does not know that it must ask this shard last.
    let mayBeEarly = feed.image.featureLevel < FeatureLevel.unloggedLocks && engine.unloggedLocks(of: id) != nil
    // If the engine has ended the transaction, preparing it says why.
    if request.keepsLocks || mayBeEarly { _ = engine.keepLocks(of: id) }
    return await prepare(entry, preparation)
  }

  private func prepare(
    _ entry: OpenTransactions.Entry, _ preparation: ShardEntry.Preparation
  ) async -> Kunlog_Storage_V1_PrepareResponse {
    defer { transactions.close(entry) }
    entry.isCommitting = true
    do {
      for (tablet, index) in engine.definitionIndexes(in: entry.id).sorted(by: { $0.key < $1.key })
      where feed.isOutdated(index, of: tablet) {
        // With the commit, the tablet would take an earlier definition for the last one.
        throw SQLError(.internalError, "the shard does not know the last definition of tablet \(tablet)")
      }
      let changes = try await engine.changes(of: entry.id, isAlone: false)
      guard !changes.isEmpty || engine.protectsReads(entry.id) else {
        await engine.rollback(entry.id)
        guard await leadsStill() else { return .with { $0.notLeader = notLeader } }
        return .with { $0.nothingWritten = true }
      }
      let body = ShardEntry.Body(
        members: [ShardEntry.Member(id: entry.id, affected: [], epoch: entry.epoch)], changesets: changes,
        preparation: preparation)
      let index = try await propose(entry.id, body)
      return .with { $0.preparedIndex = index }
    } catch let error as SQLError {
      await engine.rollback(entry.id)
      return failure(error)
    } catch {
      let failure = replicaFailure(error)
      return .with { response in
        switch failure.kind {
        case .notLeader(let other): response.notLeader = other
        case .failure(let reason): response.failure = reason
        default: break
        }
      }
    }
  }

  private func failure(_ error: SQLError) -> Kunlog_Storage_V1_PrepareResponse {
    .with { $0.failure = Failures.message(error) }
  }

  /// Only the present leader can know that a transaction does not exist.
  private func unknownToPrepare() async -> Kunlog_Storage_V1_PrepareResponse {
    guard await leadsStill() else { return .with { $0.notLeader = notLeader } }
    return .with { $0.unknownTransaction = true }
  }

  /// The usual second phase, as a plain call: the rows are free before the coordinator's next request is read.
  ///
  /// - Parameter then: false: `finish` has to answer.
  func finishAtOnce(_ request: FinishMessage, then: @escaping @LoopActor (Bool) -> Void) {
    guard machine.isLeader, prepared[request.id] != nil, transactions[TransactionName(request.transactionID)] == nil
    else { return then(false) }
    prepared.finish(request.id, request.outcome, index: request.decisionIndex, then: then)
  }

  /// Second phase. Returns once nothing is left to do for the transaction here.
  func finish(_ request: FinishMessage) async -> Kunlog_Storage_V1_FinishResponse {
    let id = request.id
    // Wait for a first phase that is still running.
    if let entry = transactions[TransactionName(request.transactionID)] {
      if entry.isBusy { await transactions.rested(entry) }
      if request.outcome == .abort { await transactions.rollback(entry) }
    }
    guard machine.isLeader else { return .with { $0.notLeader = notLeader } }
    let isFinished =
      prepared[id] == nil
      ? await leadsStill()
      : await withUnsafeContinuation { waiter in
        prepared.finish(id, request.outcome, index: request.decisionIndex) { waiter.resume(returning: $0) }
      }
    return .with { if isFinished { $0.finished = true } else { $0.notLeader = notLeader } }
  }

  /// Prepares a snapshot over several shards.
  func hold(_ name: [UInt8]) async -> Kunlog_Storage_V1_HoldResponse {
    guard !name.isEmpty, name.count <= 64 else {
      return .with {
        $0.failure = Failures.message(SQLError(.protocolViolation, "a hold needs a name of 1 to 64 bytes"))
      }
    }
    guard machine.isLeader else { return .with { $0.notLeader = notLeader } }
    do throws(ReplicaError) {
      let index = try await prepared.hold(name)
      return .with { $0.decisionIndex = index }
    } catch {
      return .with { $0.notLeader = notLeader }
    }
  }

  // MARK: Who holds what

  func list(onlyBlocking: Bool) async -> Kunlog_Storage_V1_TransactionsResponse {
    guard machine.isLeader else { return .with { $0.notLeader = notLeader } }
    // Deadlock detection checks waits twice and tolerates a stale answer. A complete list must be right, so the
    // leadership is confirmed.
    if !onlyBlocking {
      guard await leadsStill() else { return .with { $0.notLeader = notLeader } }
    }
    let locks = engine.locks
    let blocking = locks.values.reduce(into: Set<TransactionName>()) { $0.formUnion($1.wait?.blockers ?? []) }
    let isNamed: (TransactionName) -> Bool = { id in
      !onlyBlocking || blocking.contains(id) || locks[id]?.wait != nil
    }
    let open = transactions.all.sorted { $0.openedAt < $1.openedAt }.filter { isNamed($0.id) }
    return .with { response in
      response.metadataIndex = reconciler.consumedIndex
      response.transactions = prepared.all.map { transaction in
        .with {
          $0 = message(transaction.transaction, locks[transaction.transaction])
          $0.globalTransaction = transaction.preparation.id.storageWire
          $0.participants = transaction.preparation.participants.map(\.rawValue)
          $0.ageMilliseconds = prepared.age(of: transaction.preparation.id)
        }
      }
      response.transactions += open.map { entry in
        .with {
          $0 = message(entry.id, locks[entry.id])
          $0.ageMilliseconds = (Loop.now - min(Loop.now, entry.openedAt)) / 1_000_000
        }
      }
      // A transaction that is ending holds its locks until the engine has applied or undone it.
      let named = Set(open.map(\.id)).union(prepared.all.map(\.transaction))
      response.transactions += locks.keys.filter { !named.contains($0) && isNamed($0) }
        .sorted { $0.bytes.lexicographicallyPrecedes($1.bytes) }.map { message($0, locks[$0]) }
    }
  }

  private func message(_ id: TransactionName, _ locks: TransactionLocks?) -> Kunlog_Storage_V1_ShardTransaction {
    .with {
      $0.transactionID = Data(id.bytes)
      $0.lockedTablets = (locks?.held ?? []).map(\.rawValue).sorted()
      $0.advisoryLocks = (locks?.advisoryLocks ?? []).map(\.wire)
      if let wait = locks?.wait {
        $0.awaitedTablet = wait.tablet.rawValue
        $0.waitsFor = wait.blockers.map { Data($0.bytes) }
        $0.waitMilliseconds = (Loop.now - min(Loop.now, wait.since)) / 1_000_000
      }
    }
  }
}
