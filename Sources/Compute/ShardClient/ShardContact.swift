import Coordination
import EventLoop
import Metadata
import Metrics
import StorageModel

/// What a `StorageClient` knows about one shard. A request looks it up once.
@LoopActor
final class ShardContact {
  /// The last known leader.
  var leader: NodeID?
  /// The link that the last request has used.
  var link: StorageLink?
  /// Open transactions, with the nodes where they run.
  var transactions: [TransactionName: (node: NodeID, unloggedLocks: UnloggedLocks?)] = [:]
  private var latency = Histogram()
  private var failures: UInt64 = 0
  private var hasCalls = false

  func callEnded(isGood: Bool, nanoseconds: UInt64) {
    hasCalls = true
    if isGood { latency.record(nanoseconds) } else { failures &+= 1 }
  }

  func addMetrics(of shard: ShardID, to set: inout MetricSet) {
    guard hasCalls else { return }
    set.histogram(
      "kunlog_storage_call_seconds", "Time from a request to a shard until its answer was read.", latency,
      ("shard", "\(shard)"))
    set.counter(
      "kunlog_storage_call_failures_total", "Failed requests to a shard, including errors of statements.", failures,
      ("shard", "\(shard)"))
  }
}
