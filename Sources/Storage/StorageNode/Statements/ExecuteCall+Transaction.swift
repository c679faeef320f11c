import Coordination
import EventLoop
import Metadata
import ProtocolStorage
import SQLTypes
import StorageEngine
import StorageModel

// Finds a request's transaction, and brings its savepoints and definitions up to date.
extension ExecuteCall {
  func applySavepoints() throws(Stop) {
    do throws(EngineFailure) {
      if request.rollbackToSavepoint > 0 {
        try service.engine.rollback(id, toSavepoint: request.rollbackToSavepoint)
      }
      do throws(SQLError) {
        // Requests that only read do not name the savepoints, unless they alter a tablet.
        let namesSavepoints =
          !shape.onlyReads || shape.locksGaps || shape.namesOwnDefinition || request.rollbackToSavepoint > 0
        if namesSavepoints { try service.engine.setSavepoint(savepoints.last, in: id) }
        try service.engine.beginRequest(in: id)
      } catch {
        throw EngineFailure(error: error)
      }
    } catch {
      throw .failure(Failures.message(error, fragment: 0))
    }
  }

  /// Gives tablets the definitions that the transaction has made of their tables.
  func define() async throws(Stop) {
    var turnBegan = Loop.now
    for (place, fragment) in fragments.enumerated() {
      for tablet in fragment.tablets where TableDefinition.isProvisional(tablet.definitionIndex) {
        guard service.engine.definitionIndexes(in: id)[tablet.id] != tablet.definitionIndex else { continue }
        // Each tablet may cost a replay of the transaction's definitions, and the engine need not suspend. A leader that
        // sends no heartbeats meanwhile is replaced.
        if Loop.now - turnBegan > 20_000_000 {
          try? await loopSleep(milliseconds: 1)
          turnBegan = Loop.now
        }
        guard let definition = service.feed.redefinition(of: tablet.id, at: tablet.definitionIndex) else {
          throw .staleRoute(tablet.id, requiredIndex: service.feed.image.index)
        }
        do throws(EngineFailure) {
          try await service.engine.define(
            tablet.id, as: TabletRedefinition(table: definition.table, indexes: definition.indexes), in: id)
        } catch {
          if context.isCancelled { throw .gone }
          if !service.machine.isLeader { throw .notLeader }
          throw .failure(Failures.message(error.forClients, fragment: place))
        }
      }
    }
  }

  /// Finds or begins the transaction, and marks it busy.
  func openTransaction() throws(Stop) -> Wait? {
    try checkEpoch()
    if shape.hasClockQuestion { return answerClockQuestion() }
    step = .confirmLeadership
    guard !id.bytes.isEmpty else {
      if !shape.isSingleQuery || request.readsNewest { try beginReads() }
      return nil
    }
    session.logsWholeRows = service.logsWholeRows
    let open = service.transactions[id]
    let mayBeRepeated = !request.continues && (open != nil || epoch == 0 && request.commit || isGuestOfGroup)
    guard mayBeRepeated || open?.isBusy == true || shape.isAdvisory else {
      // A guest has its group's transaction.
      if transaction == nil { (entry, transaction) = (try enter(open), id) }
      return nil
    }
    return { [self] () async throws(Stop) in
      try await awaitFirstTry()
      if answerFromMemory() { return step = .confirmCommit }
      (entry, transaction) = (try await enterAfterOthers(), id)
    }
  }

  private var isGuestOfGroup: Bool { service.groupCommit.guestNames.contains(id) }

  /// Several fragments need a transaction in order to see the same commits.
  private func beginReads() throws(Stop) {
    let name = service.readID()
    let options = TransactionOptions(isReadOnly: true, isRepeatableRead: request.repeatableRead || shape.hasSnapshot)
    do throws(SQLError) { try service.engine.begin(name, options: options) } catch {
      throw .failure(Failures.message(error))
    }
    transaction = name
  }

  /// The outcome of a commit's first try is also the answer to a repeated one.
  private func awaitFirstTry() async throws(Stop) {
    guard request.commit, !request.continues else { return }
    while isGuestOfGroup {
      try? await loopSleep(milliseconds: 5)
      if context.isCancelled { throw .gone }
    }
    if let first = service.transactions[id] { await service.transactions.rested(first) }
  }

  private func enterAfterOthers() async throws(Stop) -> OpenTransactions.Entry {
    if epoch > 0, shape.isAdvisory {
      let entry = try await service.advisoryLocks.entry(for: id, epoch: epoch, sequence: sequence)
      service.engine.setLockTimeout(Int(request.lockTimeoutMilliseconds), givesWay: request.givesWay, of: id)
      return occupy(entry)
    }
    // A cancelled request takes a moment to end.
    if let stopped = service.transactions[id], stopped.isStopped { await service.transactions.rested(stopped) }
    if let entry = service.transactions[id] {
      guard !entry.isBusy else {
        throw .failure(
          Failures.message(SQLError(.objectInUse, "another request of this transaction has not ended")))
      }
      if request.continues { return try enter(entry) }
      // A delayed first try must not undo what the transaction has done since.
      guard sequence >= entry.sequence else { throw .gone }
      // The client repeats its first request because the answer was lost. It must not take effect twice.
      await service.transactions.rollback(entry)
    }
    return try enter(nil)
  }

  /// No other request may be in the way.
  ///
  /// - Parameter open: the transaction that the request continues.
  private func enter(_ open: OpenTransactions.Entry?) throws(Stop) -> OpenTransactions.Entry {
    guard let open else { return occupy(try beginTransaction()) }
    // A request that was given up must not arrive after a later one, such as ROLLBACK TO. A commit has a ticket instead.
    if epoch > 0, !request.commit {
      guard sequence >= open.sequence else { throw .gone }
      open.sequence = sequence
    }
    open.heard(on: context.connectionProbe)
    service.engine.setLockTimeout(Int(request.lockTimeoutMilliseconds), givesWay: request.givesWay, of: id)
    return occupy(open)
  }

  private func occupy(_ entry: OpenTransactions.Entry) -> OpenTransactions.Entry {
    (entry.isBusy, entry.epoch, entry.isBrief) = (true, epoch, request.commit && !request.continues)
    entry.outlivesLeader = shape.isAdvisory || onlyReadsSnapshot && (entry.outlivesLeader || !request.continues)
    return entry
  }

  private func beginTransaction() throws(Stop) -> OpenTransactions.Entry {
    guard !request.continues else {
      throw .failure(
        Failures.message(
          SQLError(
            .serializationFailure,
            "the transaction is not known to shard \(service.configuration.shardID) any more",
            detail: "Its leader has changed, or nothing was heard of the transaction for too long.",
            hint: "Retry the transaction."), isTransactionLost: true))
    }

    // If it is a new transaction after all, the compute node sends it again with a higher sequence.
    if !request.commit, service.transactions.mayBeOfDropped(epoch: epoch, sequence: sequence) { throw .gone }

    var options = TransactionOptions(
      isReadOnly: request.readOnly, isRepeatableRead: request.repeatableRead,
      lockTimeoutMilliseconds: Int(request.lockTimeoutMilliseconds))
    (options.isSerializable, options.givesWay) = (request.serializable, request.givesWay)
    do throws(SQLError) {
      let entry = try service.transactions.open(id, options: options, isConnected: context.connectionProbe)
      entry.sequence = sequence
      return entry
    } catch {
      throw .failure(Failures.message(error))
    }
  }
}
