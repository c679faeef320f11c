import EventLoop
import Metadata
import MetadataWire
import Metrics
import RPC

/// Counters of a meta node since its process started.
@LoopActor
final class MetadataStatistics {
  /// The result of an append request.
  enum AppendResult: Int, CaseIterable {
    /// A record was committed, now or earlier for the same request.
    case appended
    /// The request was refused.
    case rejected
    /// This node is not the leader.
    case notLeader
    /// The outcome is unknown, or the request was invalid.
    case failed

    var label: String { self == .notLeader ? "not_leader" : "\(self)" }
  }

  private var appends = [UInt64](repeating: 0, count: AppendResult.allCases.count)
  /// For decided requests.
  private(set) var appendLatency = Histogram()
  /// Append streams currently open, and opened in total.
  var openAppendStreams = 0
  var appendStreams: UInt64 = 0
  var sentRecords: UInt64 = 0
  var sentImages: UInt64 = 0
  var sentBookmarks: UInt64 = 0

  nonisolated init() {}

  /// Counts an answered request. On the path of each append.
  func answered(_ result: Result<AppendResponse, RPCError>, startedAt: UInt64) {
    guard case .success(let response) = result else { return count(.failed) }
    switch response {
    case .appended: count(.appended)
    case .rejected: count(.rejected)
    case .notLeader: return count(.notLeader)
    }
    let now = Loop.now
    appendLatency.record(now > startedAt ? now - startedAt : 0)
  }

  private func count(_ result: AppendResult) { appends[result.rawValue] &+= 1 }

  /// The number of requests with that result.
  func appends(_ result: AppendResult) -> UInt64 { appends[result.rawValue] }
}

extension MetadataService {
  /// The metrics of the metadata log on this node.
  var metrics: MetricSet {
    var set = MetricSet()
    for result in MetadataStatistics.AppendResult.allCases {
      set.counter(
        "kunlog_meta_appends_total", "Append requests, by result.", statistics.appends(result),
        ("result", result.label))
    }
    set.histogram(
      "kunlog_meta_append_seconds",
      "Time from an append request to its answer, for requests that were decided.",
      statistics.appendLatency)
    set.gauge(
      "kunlog_meta_append_streams", "Open append streams.", statistics.openAppendStreams)
    set.counter(
      "kunlog_meta_append_streams_opened_total", "Append streams that were opened.", statistics.appendStreams)
    let image = machine.image
    set.gauge("kunlog_meta_record_index", "The last record that this node has applied.", image.index)
    set.gauge("kunlog_meta_feature_level", "The feature level that the cluster is at.", image.featureLevel)
    set.gauge(
      "kunlog_meta_supported_feature_level", "The highest feature level that this program knows.", FeatureLevel.current)
    set.gauge(
      "kunlog_meta_cluster_info", "The cluster that this node belongs to; always 1.", 1,
      ("cluster_id", clusterID.text), ("name", image.clusterName))
    for node in image.nodes.values.sorted(by: { $0.id < $1.id }) {
      set.gauge("kunlog_meta_member_info", "A node that belongs to the cluster; always 1.", 1, ("member", node.name))
    }
    addObjects(image, to: &set)
    set.gauge("kunlog_meta_subscribers", "Subscriptions that are open.", hub.count)
    set.gauge(
      "kunlog_meta_subscriber_lag_records", "How many records the slowest subscriber is behind.",
      hub.highestLag(at: image.index))
    set.gauge(
      "kunlog_meta_lagging_subscribers", "Subscribers that are more than 1000 records behind.",
      hub.lagging(by: 1000, at: image.index))
    set.gauge(
      "kunlog_meta_subscriber_held_bytes", "Bytes queued for subscribers.", hub.heldBytes)
    set.counter("kunlog_meta_sent_records_total", "Records sent to subscribers.", statistics.sentRecords)
    set.counter("kunlog_meta_sent_images_total", "Images sent to subscribers.", statistics.sentImages)
    set.counter("kunlog_meta_sent_bookmarks_total", "Bookmarks sent to subscribers.", statistics.sentBookmarks)
    return set
  }

  private func addObjects(_ image: Image, to set: inout MetricSet) {
    let help = "Objects that the log's image holds."
    for (kind, count) in [
      ("node", image.nodes.count), ("shard", image.shards.count), ("tablet", image.tablets.count),
    ] { set.gauge("kunlog_meta_objects", help, count, ("kind", kind)) }
  }
}

extension ClusterID {
  /// 32 hexadecimal digits.
  var text: String {
    rawValue.map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined()
  }
}
