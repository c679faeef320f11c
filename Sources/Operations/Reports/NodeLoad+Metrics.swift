import EventLoop
import Metrics
import OperationsWire
import ProtocolOperations

extension NodeLoad {
  private typealias Field = WritableKeyPath<NodeLoad, Double>

  /// The metrics whose series are added up.
  @LoopActor private static let sums: [String: Field] = [
    "process_start_time_seconds": \.startSeconds, "process_cpu_seconds_total": \.processorSeconds,
    "process_resident_memory_bytes": \.memoryBytes, "kunlog_storage_disk_free_bytes": \.freeBytes,
    "kunlog_storage_tablets_size_bytes": \.diskBytes, "kunlog_log_size_bytes": \.diskBytes,
    "kunlog_log_archive_size_bytes": \.diskBytes, "kunlog_sql_statements_total": \.requests,
    "kunlog_storage_executes_total": \.requests, "kunlog_meta_appends_total": \.requests,
    "kunlog_storage_backup_archive_age_seconds": \.archiveAgeSeconds,
  ]
  private static let latencyNames: Set = [
    "kunlog_sql_statement_seconds", "kunlog_storage_execute_seconds", "kunlog_meta_append_seconds",
  ]

  /// From the metrics of this process, of any role.
  @LoopActor
  package init(_ metrics: [MetricSet]) {
    self.init()
    clockSeconds = Double(Loop.now) / 1e9
    for family in metrics.flatMap(\.families) {
      if let field = Self.sums[family.name] {
        for series in family.series {
          guard case .number(let number) = series.value, number.isFinite else { continue }
          self[keyPath: field] += number
          if number > 0, series.labels.contains(where: Self.isFailure) { failures += number }
        }
      } else if Self.latencyNames.contains(family.name) {
        for case .histogram(let one) in family.series.map(\.value) where one.sum > 0 {
          latencies = latencies.isEmpty ? one.counts : zip(latencies, one.counts).map(+)
          requestSeconds += Double(one.sum) * one.bounds.scale
        }
      } else if family.name == "kunlog_log_sync_seconds", case .histogram(let one) = family.series.first?.value {
        (flushes, flushSeconds) = (Double(one.count), Double(one.sum) * one.bounds.scale)
      } else if family.name == "kunlog_raft_is_leader", case .number(1) = family.series.first?.value {
        isLeader = true
      }
    }
  }

  private static func isFailure(_ label: MetricLabel) -> Bool {
    label.name == "sqlstate_class" ? label.value != "00" : label == MetricLabel("result", "failed")
  }
}
