import EventLoop
import Metadata
import MetadataDecisions
import PlanAdmission
import SQLTypes
import SessionCore

extension CatalogWriter {
  /// Appends commands. If definitions of another open transaction are in the way, notes which.
  func appendUnlessHeld(_ commands: [Command], preconditions: [Precondition] = []) async throws(SQLError) -> [Event] {
    do {
      return try await session.appendAtOnce(commands, preconditions: preconditions, basis: attempt?.basis)
    } catch {
      if error == Rejection.outdatedPlan.sqlError {
        attempt?.isOutdated = true
        attempt?.refusals += 1
      }
      guard error.cause == .openDefinitions else { throw error }
      let request = AppendRequest(principal: session.user, commands: commands)
      let image = session.services.metadata.image
      holder = image.transactions.definitions.keys.sorted().first { other in
        var without = image
        without.transactions.definitions[other] = nil
        if case .success = decide(request, without) { return true }
        return false
      }
      throw error
    }
  }

  /// Notes that the statement's next commands follow from the present catalog, and from no earlier one.
  package func beginPlanning() {
    attempt?.plannedIndex = session.services.metadata.imageIndex
    attempt?.isOutdated = false
  }

  /// Runs a statement that defines objects. While definitions of another open transaction are in the way, waits for its
  /// end and begins again. Also begins again if concurrent DDL has outdated the statement's plan.
  package func withoutHolders<Result>(
    _ scope: StatementScope, _ statement: () async throws(SQLError) -> Result
  ) async throws(SQLError) -> Result {
    let (startedAt, outer) = (Loop.now, attempt)
    let (mark, kept) = (session.tableLocks.mark, session.tableLocks.kept)
    attempt = DefinitionAttempt(startedMicroseconds: Loop.wallClockMicroseconds())
    defer { attempt = outer }
    while true {
      let count = session.transaction?.definitionCount ?? 0
      do {
        beginPlanning()
        return try await statement()
      } catch {
        guard session.transaction?.definitionCount ?? 0 == count else { throw error }
        if error.cause == .openDefinitions {
          try await waitForHolder(scope, since: startedAt)
        } else {
          guard error.sqlState == .serializationFailure, attempt?.isOutdated == true else { throw error }
          // A statement that is ahead in the leader's queue may need these locks.
          session.tableLocks.kept = kept
          if !session.isInBlock { await session.tableLocks.release(to: mark) }
          try? await loopSleep(milliseconds: DefinitionWaits.intervalMilliseconds)
          try scope.check()
        }
        transactions.beginImplicitly()
      }
    }
  }

  private func waitForHolder(_ scope: StatementScope, since startedAt: UInt64) async throws(SQLError) {
    let own = session.transaction?.definitions.flatMap { $0.isRecorded ? $0.id : nil }
    if let own, let holder, !session.services.definitionWaits.begin(own, for: holder) { throw deadlock() }
    defer { if let own { session.services.definitionWaits.end(own) } }
    session.activity.awaitsDefinitions = true
    defer { session.activity.awaitsDefinitions = false }
    let timeout = lockCommands.timeoutMilliseconds
    repeat {
      try scope.check()
      let waited = (Loop.now - startedAt) / 1_000_000
      guard timeout == 0 || waited < timeout else {
        throw SQLError(.lockNotAvailable, "canceling statement due to lock timeout")
      }
      let holdsNothing = own == nil && session.transaction?.shards.written.isEmpty != false
      guard holdsNothing || waited < DefinitionWaits.patienceMilliseconds else { throw deadlock() }
      try? await loopSleep(milliseconds: DefinitionWaits.intervalMilliseconds)
    } while holder.map({ session.services.metadata.image.transactions.definitions[$0] != nil }) ?? false
  }

  private func deadlock() -> SQLError {
    SQLError(
      .deadlockDetected, "deadlock detected",
      detail: "The transaction waited for the definitions of another one, which waited for it.",
      hint: "Retry the transaction.")
  }
}
