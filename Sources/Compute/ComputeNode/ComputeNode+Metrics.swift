import Cancellation
import ClientConnections
import Execution
import Metrics
import OperationsWire
import ProtocolOperations
import RPC

extension ComputeNode {
  /// The node's metrics, as `/metrics` shows them.
  package var metrics: MetricSet {
    var set = MetricSet()
    set.gauge("kunlog_sql_sessions", "Sessions of clients.", sessionCount)
    set.gauge(
      "kunlog_sql_connections", "Client connections, including those that have not logged in.",
      listener?.connectionCount ?? 0)
    set.gauge("kunlog_sql_maximum_sessions", "Maximum number of sessions.", configuration.maximumSessions)
    let holdings = counter.holdings
    for kind in Holdings.Kind.allCases {
      set.gauge(
        "kunlog_compute_held", "Resources that statements hold, by kind; 0 while nothing runs.", holdings[kind],
        ("kind", kind.name))
    }
    listener?.statistics.add(to: &set)
    set.counter("kunlog_sql_failed_logins_total", "Clients that were not let in.", listener?.gate.failures ?? 0)
    let audit = services.auditTrail
    set.counter("kunlog_audit_lines_total", "Lines written to the access audit.", audit?.writtenLines ?? 0)
    set.counter("kunlog_audit_lost_lines_total", "Lines that the audit's files refused.", audit?.lostLines ?? 0)
    let lookups = "Lookups in the plan cache."
    set.counter("kunlog_sql_plan_cache_lookups_total", lookups, plans.hits, ("result", "hit"))
    set.counter("kunlog_sql_plan_cache_lookups_total", lookups, plans.misses, ("result", "miss"))
    set.gauge("kunlog_sql_plan_cache_plans", "Plans in the cache.", plans.count)
    storage.addMetrics(to: &set)
    coordinator.statistics.add(to: &set)
    set.counter(
      "kunlog_compute_deadlocks_total", "Transactions that were ended because of a deadlock over several shards.",
      deadlocks.victims)
    set.add(metadata.metrics)
    set.add(server.metrics)
    return set
  }

  /// What the further loops add to them. One that does not answer counts with its last answer, so that counters do not fall.
  package func metricsOfFurtherLoops() async -> [[UInt8]] {
    let others = metadata.image.nodes[configuration.nodeID]?.loops.dropFirst() ?? []
    let answers = await loopChannels.ask(
      others, OperationMethods.describe, .with { $0.withMetrics = true }, timeoutMilliseconds: RoundTrip.extend(500))
    for (loop, answer) in answers { loopMetrics[loop.id] = Array(answer.metrics) }
    return others.compactMap { loopMetrics[$0.id] }
  }

  /// Whether the node's figure is the sum over its loops.
  package nonisolated static func isAdditive(_ metric: MetricFamily) -> Bool {
    metric.kind != .gauge
      || [
        "kunlog_sql_sessions", "kunlog_sql_connections", "kunlog_compute_held", "kunlog_sql_plan_cache_plans",
        "kunlog_network_connections", "process_resident_memory_bytes",
      ].contains(metric.name)
  }

  /// `unreadiness` for a health check. It also makes an idle node find out whether it reaches a shard.
  package func checkReadiness() -> String? {
    storage.reach.check()
    return unreadiness
  }

  /// Why the node cannot serve clients; nil if it can.
  package var unreadiness: String? {
    if isStopped { return "the node is stopping" }
    if leavesSince != nil { return "the node takes no new clients, because it is leaving" }
    if listener == nil { return "the catalog has not been read yet" }
    if let reason = services.loop.membership.unreadiness { return reason }
    if storage.reach.isLost { return "it reaches the leader of no shard" }
    let silence = local.silenceMilliseconds
    guard silence >= Self.silenceMilliseconds else { return nil }
    return
      "no statement could begin for \(silence / 1000) s: \(local.running) of \(local.maximumStatements) that the node "
      + "evaluates itself are under way"
  }

  /// After so long without a free slot for a new statement, the node counts as unable to answer.
  private static let silenceMilliseconds = 5000

  /// The name under which gRPC's health service reports that the node has started, even while it cannot answer.
  package static let startedService = "kunlog.started"
}
