import Coordination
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
          request.rollbackToSavepoint > 0 || fragments.contains { $0.isWrite || !$0.rowLocks.isEmpty || $0.locksGaps }
          || namesOwnDefinition
        try service.engine.setSavepoints(namesSavepoints ? request.savepoints : nil, in: id)
      } catch {
        throw EngineFailure(error: error)
      }
    } catch {
      throw .failure(Failures.message(error, fragment: 0))
    }
  }

  /// Whether it neither reads nor is likely to lock a whole tablet.
  var onlyWritesRows: Bool {
    !request.serializable
      && fragments.allSatisfy { $0.isWrite && ($0.locking == .keyedRows || $0.locking == .rows && $0.kind != .change) }
  }

  /// Whether a fragment was planned for a definition that its transaction has made.
  var namesOwnDefinition: Bool {
    fragments.contains { $0.tablets.contains { TableDefinition.isProvisional($0.definitionIndex) } }
  }

  /// Gives tablets the definitions that the transaction has made of their tables.
  func define() async throws(Stop) {
    for (place, fragment) in fragments.enumerated() {
      for tablet in fragment.tablets where TableDefinition.isProvisional(tablet.definitionIndex) {
        guard service.engine.definitionIndexes(in: id)[tablet.id] != tablet.definitionIndex else { continue }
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

  func openTransaction() async throws(Stop) -> OpenTransactions.Entry {
    if epoch > 0, isAdvisory {
      let entry = try await service.advisoryLocks.entry(for: id, epoch: epoch, sequence: sequence)
      service.engine.setLockTimeout(Int(request.lockTimeoutMilliseconds), of: id)
      return entry
    }
    // A cancelled request takes a moment to end.
    if let stopped = service.transactions[id], stopped.isStopped { await service.transactions.rested(stopped) }
    if let entry = service.transactions[id] {
      guard !entry.isBusy else {
        throw .failure(
          Failures.message(SQLError(.objectInUse, "another request of this transaction has not ended")))
      }
      if request.continues {
        // A request that was given up must not arrive after a later one, such as ROLLBACK TO. A commit has a ticket instead.
        if epoch > 0, !request.commit {
          guard sequence >= entry.sequence else { throw .gone }
          entry.sequence = sequence
        }
        entry.heard(on: context.connectionProbe)
        service.engine.setLockTimeout(Int(request.lockTimeoutMilliseconds), of: id)
        return entry
      }
      // A delayed first try must not undo what the transaction has done since.
      guard sequence >= entry.sequence else { throw .gone }
      // The client repeats its first request because the answer was lost. It must not take effect twice.
      await service.transactions.rollback(entry)
    }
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
    options.isSerializable = request.serializable
    do throws(SQLError) {
      let entry = try service.transactions.open(id, options: options, isConnected: context.connectionProbe)
      entry.sequence = sequence
      return entry
    } catch {
      throw .failure(Failures.message(error))
    }
  }
}
