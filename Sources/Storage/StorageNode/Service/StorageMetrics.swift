import EventLoop
import Metadata
import Metrics
import StorageEngine
import StorageModel

/// Counts the requests of compute nodes by result.
@LoopActor
final class ExecuteStatistics {
  /// How a request ended.
  enum Result: Int, CaseIterable {
    case ok
    /// With an SQL error.
    case failed
    /// This replica does not lead.
    case notLeader
    /// It was planned before a tablet moved or was altered.
    case staleRoute
    /// The client had gone.
    case gone

    var label: String {
      switch self {
      case .notLeader: "not_leader"
      case .staleRoute: "stale_route"
      default: "\(self)"
      }
    }
  }

  private(set) var reads = [UInt64](repeating: 0, count: Result.allCases.count)
  private(set) var writes = [UInt64](repeating: 0, count: Result.allCases.count)
  private(set) var readLatency = Histogram()
  private(set) var writeLatency = Histogram()

  var replicaReads: UInt64 = 0
  var uses = TabletUses()

  nonisolated init() {}

  func ended(isWrite: Bool, _ result: Result, startedAt: UInt64) {
    let nanoseconds = max(startedAt, Loop.now) - startedAt
    if isWrite {
      writes[result.rawValue] &+= 1
      if result == .ok { writeLatency.record(nanoseconds) }
    } else {
      reads[result.rawValue] &+= 1
      if result == .ok { readLatency.record(nanoseconds) }
    }
  }
}

extension StorageService {
  /// Metrics about requests, transactions and tablets.
  func metrics() async -> MetricSet {
    var set = MetricSet()
    let executes = "Read and write requests of compute nodes, by result."
    for result in ExecuteStatistics.Result.allCases {
      let label = ("result", result.label)
      set.counter(
        "kunlog_storage_executes_total", executes, statistics.reads[result.rawValue], ("kind", "read"), label)
      set.counter(
        "kunlog_storage_executes_total", executes, statistics.writes[result.rawValue], ("kind", "write"), label)
    }
    let seconds = "Time from a read or write request to the end of its answer, for successful requests."
    set.histogram("kunlog_storage_execute_seconds", seconds, statistics.readLatency, ("kind", "read"))
    set.histogram("kunlog_storage_execute_seconds", seconds, statistics.writeLatency, ("kind", "write"))
    set.counter(
      "kunlog_storage_replica_reads_total",
      "Reads with kunlog.max_staleness or kunlog.as_of that this replica has answered.",
      statistics.replicaReads)
    set.gauge("kunlog_storage_requests_in_progress", "Read and write requests in progress.", requestsAtWork)
    set.gauge("kunlog_storage_open_transactions", "Transactions that are open at this leader.", transactions.count)
    set.counter(
      "kunlog_storage_committed_transactions_total", "Transactions that this replica has applied.",
      machine.committedTransactions)
    set.gauge(
      "kunlog_storage_prepared_transactions",
      "Transactions over several shards that wait for their decision at this leader.",
      prepared.all.count)
    set.counter(
      "kunlog_storage_in_doubt_transactions_total",
      "Transactions over several shards that this leader asked the metadata log to abort.", prepared.inDoubtCount)
    set.gauge("kunlog_storage_is_leader", "Whether this replica leads its shard and serves.", machine.isLeader)
    set.gauge(
      "kunlog_storage_schema_index", "The metadata log's record up to which the tablets' schema is current.",
      machine.isLeader ? reconciler.consumedIndex : machine.state.metadataIndex)
    set.gauge(
      "kunlog_storage_fullsync_waiting_commits", "Commits that wait for followers beyond a majority.",
      fullsync?.waitingCount ?? 0)
    set.counter(
      "kunlog_storage_fullsync_timeouts_total", "Commits that did not reach the fullsync level in time.",
      fullsync?.timeouts ?? 0)
    moves.addMetrics(to: &set)
    streams.addMetrics(to: &set)
    let tablets = await engine.statistics()
    set.gauge("kunlog_storage_tablets", "Tablets of this replica.", tablets.tablets)
    set.gauge(
      "kunlog_storage_set_aside_tablets",
      "Tablets that serve no statements, because logged changes conflict with them.",
      engine.tablets.values.count { $0.conflicts > 0 })
    set.gauge(
      "kunlog_storage_unchecked_tablets", "Tablets from before feature level 30, whose pages have no checksums.",
      tablets.uncheckedTablets)
    set.gauge("kunlog_storage_tablets_size_bytes", "Size of the tablets' files.", tablets.sizeBytes)
    if let space = try? FileSystem.space(configuration.dataDirectory) {
      set.gauge(
        "kunlog_storage_disk_free_bytes", "Free space for this node on the file system of its data.", space.freeBytes)
      set.gauge("kunlog_storage_disk_total_bytes", "Size of the file system of this node's data.", space.totalBytes)
    }
    backupTimes.collect(into: &set, now: Loop.wallClockMicroseconds())
    return set
  }
}

extension StorageNode {
  /// Adds this node's metrics.
  package func metrics() async -> MetricSet {
    var set = await service?.metrics() ?? MetricSet()
    set.gauge(
      "kunlog_storage_shard_info", "The shard that this node serves; always 1.", 1,
      ("shard", "\(configuration.shardID)"))
    space?.addMetrics(to: &set)
    repair?.addMetrics(to: &set)
    if let replica { set.add(replica.metrics) }
    set.add(server.metrics)
    return set
  }

  /// Why this node is not ready; nil: it is ready.
  package var unreadiness: String? {
    if isWaitingForSpace { return "the disk of \(configuration.engineDirectory) is full" }
    guard port != 0, let status = service?.replica.standing else { return "log and tablets are being opened" }
    if status.isDiskFull { return "the disk of \(configuration.dataDirectory) is full" }
    return status.leaderID == nil ? "no leader of shard \(configuration.shardID) is known" : nil
  }
}
