import Cancellation
import Coordination
import EventLoop
import SQLTypes
import StorageModel

// Below feature level 29 a new leader waits two seconds, in which sessions take their locks again.
extension AdvisoryLocks {
  package struct BeforeEpochs {
    /// Another session has a lock that this one had.
    var loss: SQLError?
  }

  /// Asks whether the shard still has the locks: its leader may have changed.
  func confirmBeforeEpochs(_ scope: CancellationScope) async throws(SQLError) {
    try await beginAsking(scope)
    defer { isAsking = false }
    if !holds.isEmpty { _ = try await ask([reclaims[0]], .noWait, sequence: holds.beginRequest(for: nil), scope) }
  }

  /// Takes the held locks again, under another leader or on another shard.
  func reclaimBeforeEpochs(_ scope: CancellationScope) async throws(SQLError) {
    endOwner()
    guard !holds.isEmpty, try await ask(reclaims, .noWait, sequence: holds.beginRequest(for: nil), scope) == false
    else { return }
    holds = AdvisoryHolds()
    endOwner()
    beforeEpochs.loss = SQLError(
      .objectNotInPrerequisiteState, "the session has lost its advisory locks",
      detail: "Shard \(home.map { "\($0)" } ?? "") was without a leader, and another session has taken them.",
      hint: "Begin again with the first lock.")
  }

  private var reclaims: [AdvisoryLock] {
    holds.locks.map { AdvisoryLock(name: $0.name, isShared: $0.isShared, reclaims: true) }
  }
}
