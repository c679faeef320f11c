import EventLoop
import Metadata
import OperationsWire
import SQLTypes
import SessionModel

// A session's side of `PeersBeforeEpochs`.
extension SessionTableLocks {
  package struct BeforeEpochs {
    /// The nodes that have not confirmed the last strong request.
    package var missed: [NodeID: PeersBeforeEpochs.Answer] = [:]
    var toldAt: UInt64 = 0
    /// This node was silent for so long that others have dropped the locks.
    var isLost = false
  }

  /// Whether nothing is in the way at the node, or it is left out.
  func askBeforeEpochs(_ message: SessionLocks, at id: NodeID) async -> Bool {
    let answer = await withUnsafeContinuation { continuation in
      services.olderPeers.send(message, to: id) { continuation.resume(returning: $0) }
    }
    if answer == .down || answer == .unconfirmed { beforeEpochs.missed[id] = answer }
    return answer != .waiting
  }

  /// Sends the present state to the nodes side by side.
  func tellBeforeEpochs(_ ids: [NodeID]) async {
    guard !ids.isEmpty else { return }
    await withUnsafeContinuation { continuation in
      var left = ids.count
      for id in ids {
        services.olderPeers.send(nextMessage(for: LoopEpoch(loop: id, number: 0)), to: id) { _ in
          left -= 1
          if left == 0 { continuation.resume() }
        }
      }
    }
  }

  /// Shows other nodes that the session is alive, if that is due.
  func renewBeforeEpochs() {
    guard epoch.number == 0, concernsOthers,
      Loop.now - beforeEpochs.toldAt >= PeersBeforeEpochs.renewalMilliseconds * 1_000_000
    else { return }
    (beforeEpochs.isLost, beforeEpochs.toldAt) = (mayHaveExpired, Loop.now)
    LoopActor.start { [self] in await tellBeforeEpochs(services.olderPeers.ids) }
  }

  private var mayHaveExpired: Bool {
    beforeEpochs.isLost
      || epoch.number == 0 && Loop.now - beforeEpochs.toldAt > PeersBeforeEpochs.silenceMilliseconds * 900_000
  }

  /// Throws 40001 if the transaction must not commit.
  package func checkNotExpired() throws(SQLError) {
    guard concernsOthers, mayHaveExpired else { return }
    beforeEpochs.isLost = false
    throw SQLError(
      .serializationFailure, "the transaction was rolled back because it may have lost its table locks",
      detail: "Its compute node did not run for a long time.", hint: "Repeat the transaction.")
  }

  package var warningsOfUnconfirmedNodes: [SQLNotice] {
    beforeEpochs.missed.filter { $0.value == .unconfirmed }.keys.sorted().map {
      .warning(
        .warning, "compute node \($0) has not confirmed the table lock",
        detail: "It does not answer, or runs an older version. Its sessions may not wait for this one.")
    }
  }
}
