import Cancellation
import EventLoop
import Metadata
import RPC

/// Notices that this loop reaches the leader of no shard. Requests then give up early, so that clients try another compute node.
/// It asks the shards only while requests wait, or somebody checks the node's readiness.
@LoopActor
package final class ShardReach {
  private static let questionMilliseconds = 1000
  /// After so many unanswered rounds of questions, no shard is within reach.
  private static let rounds = 3
  /// A request waits this long in any case: the shards may have come back.
  private static let patienceNanoseconds: UInt64 = 3_000_000_000

  /// Whether a leader has answered since the last tick, and whether a request has looked for one in vain.
  var hasAnswer = false
  var hasMiss = false
  private var unansweredRounds = 0
  private var isAsking = false

  nonisolated init() {}

  package var isLost: Bool { unansweredRounds >= Self.rounds && !hasAnswer }

  /// Asks the shards at the next tick, unless one answers before.
  package func check() { hasMiss = true }

  /// Whether a request that began at this time of `Loop.now` is to stop looking for a leader.
  package func givesUp(since start: UInt64) -> Bool { isLost && Loop.now - start >= Self.patienceNanoseconds }

  package func tick(_ client: StorageClient, epoch: UInt64) {
    guard !isAsking else { return }
    isAsking = !hasAnswer && (hasMiss || client.isAwaitingAnswers)
    (hasAnswer, hasMiss) = (false, false)
    guard isAsking else { return }
    LoopActor.start { [self] in
      while !hasAnswer, !client.isClosed, await !isAnswered(client, epoch: epoch) {
        unansweredRounds += 1
        if isLost { client.closeSilentLinks(forNanoseconds: Self.patienceNanoseconds) }
      }
      (unansweredRounds, isAsking) = (0, false)
    }
  }

  /// The first round asks only one shard, because a long query looks the same.
  private func isAnswered(_ client: StorageClient, epoch: UInt64) async -> Bool {
    let shards = client.image().shards.values.filter { !$0.replicas.isEmpty }.map(\.id)
    let patience = RoundTrip.extend(Self.questionMilliseconds)
    let end = loopTime(inMilliseconds: patience)
    var questions: [@LoopActor @Sendable () async -> Bool?] = []
    for shard in shards.prefix(unansweredRounds == 0 ? 1 : shards.count) {
      questions.append { await client.fence(nil, on: shard, from: epoch, withinMilliseconds: patience) ? true : nil }
    }
    if await firstAnswer(withinMilliseconds: patience, of: questions) != nil || shards.isEmpty { return true }
    try? await loopSleep(milliseconds: millisecondsLeft(until: end))
    return false
  }
}
