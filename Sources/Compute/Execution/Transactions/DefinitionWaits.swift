import EventLoop
import Metadata
import MetadataDecisions
import SQLTypes

/// Which transaction blocks wait for the definitions of others. What concerns tables with rows waits for their locks
/// instead.
@LoopActor
final class DefinitionWaits {
  /// Without another sign of a deadlock, a block that holds something itself does not wait longer.
  fileprivate static let patienceMilliseconds: UInt64 = 10_000
  fileprivate static let intervalMilliseconds = 10

  private var waits: [GlobalTransactionID: GlobalTransactionID] = [:]

  nonisolated init() {}

  /// Notes a wait. False if it would close a circle.
  fileprivate func begin(_ waiter: GlobalTransactionID, for other: GlobalTransactionID) -> Bool {
    var next: GlobalTransactionID? = other
    while let present = next {
      if present == waiter { return false }
      next = waits[present]
    }
    waits[waiter] = other
    return true
  }

  fileprivate func end(_ waiter: GlobalTransactionID) { waits[waiter] = nil }
}

extension ComputeSession {
  /// Appends commands. If definitions of another open transaction are in the way, notes which.
  func appendUnlessHeld(_ commands: [Command], preconditions: [Precondition] = []) async throws(SQLError) -> [Event] {
    do {
      return try await appendAtOnce(commands, preconditions: preconditions)
    } catch {
      guard error.cause == .openDefinitions else { throw error }
      let request = AppendRequest(principal: user, commands: commands)
      let image = services.metadata.image
      holder = image.transactions.definitions.keys.sorted().first { other in
        var without = image
        without.transactions.definitions[other] = nil
        if case .success = decide(request, without) { return true }
        return false
      }
      throw error
    }
  }

  /// Runs a statement that defines objects. While definitions of another open transaction are in the way, waits for its
  /// end and begins again.
  package func withoutHolders<Result>(
    _ scope: StatementScope, _ statement: () async throws(SQLError) -> Result
  ) async throws(SQLError) -> Result {
    let startedAt = Loop.now
    while true {
      let count = transaction?.definitionCount ?? 0
      do {
        return try await statement()
      } catch {
        guard error.cause == .openDefinitions, transaction?.definitionCount ?? 0 == count else { throw error }
        try await waitForHolder(scope, since: startedAt)
        transactions.beginImplicitly()
      }
    }
  }

  private func waitForHolder(_ scope: StatementScope, since startedAt: UInt64) async throws(SQLError) {
    let own = transaction?.definitions.flatMap { $0.isRecorded ? $0.id : nil }
    if let own, let holder, !services.definitionWaits.begin(own, for: holder) { throw deadlock() }
    defer { if let own { services.definitionWaits.end(own) } }
    let timeout = UInt64(statementSettings.lockTimeoutMilliseconds)
    repeat {
      try scope.check()
      let waited = (Loop.now - startedAt) / 1_000_000
      guard timeout == 0 || waited < timeout else {
        throw SQLError(.lockNotAvailable, "canceling statement due to lock timeout")
      }
      let holdsNothing = own == nil && transaction?.shards.written.isEmpty != false
      guard holdsNothing || waited < DefinitionWaits.patienceMilliseconds else { throw deadlock() }
      try? await loopSleep(milliseconds: DefinitionWaits.intervalMilliseconds)
    } while holder.map({ services.metadata.image.transactions.definitions[$0] != nil }) ?? false
  }

  private func deadlock() -> SQLError {
    SQLError(
      .deadlockDetected, "deadlock detected",
      detail: "The transaction waited for the definitions of another one, which waited for it.",
      hint: "Retry the transaction.")
  }
}
