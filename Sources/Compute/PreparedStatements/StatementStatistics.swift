import EventLoop
import Metrics
import SQLTypes

/// Number and duration of clients' statements, by kind and result.
@LoopActor
package final class StatementStatistics {
  private struct Key: Hashable {
    var kind: StatementKind
    /// The first two characters of SQLSTATE; `00` for success.
    var stateClass: String
  }

  /// Successful statements, the most frequent case, are counted without a dictionary.
  private var succeeded = [UInt64](repeating: 0, count: StatementKind.allCases.count)
  private var failed: [Key: UInt64] = [:]
  private var latency = [Histogram](repeating: Histogram(), count: StatementKind.allCases.count)

  package nonisolated init() {}

  /// Of all kinds, since the node has started.
  package var count: UInt64 { succeeded.reduce(0, &+) &+ failed.values.reduce(0, &+) }
  package private(set) var status = StatusCounters()

  /// Counts a statement once all of its rows have been passed to the connection.
  package func ended(_ kind: StatementKind, _ error: SQLError?, startedAt: UInt64, now: UInt64 = Loop.now) {
    let place = kind.rawValue
    if let error {
      failed[Key(kind: kind, stateClass: String(error.sqlState.rawValue.prefix(2))), default: 0] &+= 1
    } else {
      succeeded[place] &+= 1
    }
    let nanoseconds = max(startedAt, now) - startedAt
    latency[place].record(nanoseconds)
    status.count(kind, nanoseconds: nanoseconds)
  }

  package func add(to set: inout MetricSet) {
    let statements = "Statements of clients, by kind and by class of SQLSTATE (00: success)."
    for (place, kind) in StatementKind.allCases.enumerated() {
      set.counter(
        "kunlog_sql_statements_total", statements, succeeded[place], ("kind", "\(kind)"), ("sqlstate_class", "00"))
    }
    for (key, count) in failed.sorted(by: {
      ($0.key.kind.rawValue, $0.key.stateClass) < ($1.key.kind.rawValue, $1.key.stateClass)
    }) {
      set.counter(
        "kunlog_sql_statements_total", statements, count, ("kind", "\(key.kind)"),
        ("sqlstate_class", key.stateClass))
    }
    let seconds = "Time from a statement's start until its rows were passed to the connection, or it failed."
    for (place, kind) in StatementKind.allCases.enumerated() where latency[place].count > 0 {
      set.histogram("kunlog_sql_statement_seconds", seconds, latency[place], ("kind", "\(kind)"))
    }
  }
}
