import Cancellation
import Coordination
import EventLoop
import Metadata
import ProtocolStorage
import SQLTypes
import StorageWire

/// Runs the `CommitAttempt` of one transaction. If an answer is lost, it asks for the outcome until it has it, even when the
/// statement has given up.
@LoopActor
package final class SentCommit {
  private let client: StorageClient
  private let transactionID: [UInt8]
  private let shardID: ShardID
  private let sender: SessionEpoch
  private let epoch: UInt64
  private let start: UInt64
  private var attempt = CommitAttempt()
  /// The rows that each fragment has changed, once the shard has been asked for the outcome.
  package private(set) var affected: [UInt64] = []
  /// Why the outcome is unknown.
  private var doubt: SQLError?
  private var resolved: WakeUp?

  init(
    _ transactionID: [UInt8], on shardID: ShardID, by sender: SessionEpoch, at start: UInt64, _ client: StorageClient
  ) {
    (self.transactionID, self.shardID, self.start) = (transactionID, shardID, start)
    (self.sender, self.client, epoch) = (sender, client, sender.number)
  }

  /// The ticket for the next try; nil if the epoch has ended.
  func send() -> CommitTicket? {
    guard !sender.hasEnded, let ticket = attempt.send(epoch: epoch, &client.slots) else { return nil }
    sender.commitSent()
    return ticket
  }

  /// The shard has answered the try, or it was never sent.
  ///
  /// - Parameter refusal: nil: it is committed.
  func answered(refusal: ShardFailure?) { if case .sent = attempt.state { end(refusal) } }

  private func end(_ refusal: ShardFailure?) {
    if case .statement(let error, _)? = refusal, error.sqlState == .transactionResolutionUnknown { doubt = error }
    attempt.ended(isCommitted: doubt == nil ? refusal == nil : nil, &client.slots)
    sender.commitEnded()
    resolved?.wake()
  }

  /// Nobody reads the try's answer any more. Does nothing if it has come.
  func answerLost() {
    resolved?.wake()
    guard let ticket = attempt.answerLost() else { return }
    resolved = WakeUp()
    LoopActor.start { [self] in
      while !client.isClosed, client.image().epochs.state(of: epoch) != .retired, client.image().shards[shardID] != nil
      {
        if let response = try? await client.resolve(ticket, of: transactionID, on: shardID) {
          affected = response.affected
          return end(client.refusal(in: response))
        }
        resolved?.wake()
        try? await loopSleep(milliseconds: 100)
      }
      end(.statement(.unknownCommit("Shard \(shardID) no longer keeps its outcome."), nil))
    }
  }

  /// Waits for the outcome: the rows that each fragment has changed, or nil if it is not committed and never will be.
  ///
  /// - Throws: 08007, or `.cancelled` if `answerLost` is called while the condition holds.
  package func outcome(unless isCancelled: () -> Bool = { false }) async throws(ShardFailure) -> [UInt64]? {
    answerLost()
    // Nothing else wakes it when the shards are found to be out of reach.
    let timer = resolved.map { resolved in LoopTimer(everyMilliseconds: 250) { resolved.wake() } }
    defer { timer?.cancel() }
    _ = await resolved?.wait(until: loopTime(inMilliseconds: StorageClient.electionPatienceMilliseconds)) {
      if case .inDoubt = attempt.state { isCancelled() || client.reach.givesUp(since: start) } else { true }
    }
    switch attempt.state {
    case .committed: return affected
    case .notCommitted: return nil
    case .inDoubt where isCancelled(): throw .cancelled
    case .sent, .inDoubt, .unknown:
      throw .statement(doubt ?? .unknownCommit("Shard \(shardID) cannot be reached."), nil)
    }
  }

  /// The same for a commit that cannot be sent again. Throws `.transactionLost` if it is not committed.
  package func confirm() async throws(ShardFailure) {
    defer { client.forget(transactionID, on: shardID) }
    guard try await outcome() == nil else { return }
    client.rollback(transactionID, on: shardID)
    throw .transactionLost
  }
}
