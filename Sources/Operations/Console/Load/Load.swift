import Metrics
import OperationsWire
import ProtocolOperations

/// What one or more processes did during some time. It holds sums, so that rates and quantiles of longer periods are exact.
package struct Load {
  /// The time that was measured, without gaps.
  private(set) var seconds: Double
  /// The growth of the counters, and the extremes of the gauges.
  private var sums: NodeLoad

  /// nil if the process has started again between the readings: what it did before its end is unknown.
  package init?(from before: NodeLoad, to after: NodeLoad) {
    guard before.startSeconds == after.startSeconds, before.clockSeconds < after.clockSeconds else { return nil }
    (seconds, sums) = (after.clockSeconds - before.clockSeconds, after)
    addCounters(before, times: -1)
    if before.latencies == after.latencies {
      sums.latencies = []
    } else if !before.latencies.isEmpty {
      sums.latencies = zip(after.latencies, before.latencies).map { $0 - min($0, $1) }
    }
  }

  /// With the load of another process during the same time.
  package func beside(_ other: Load) -> Load {
    var sum = adding(other)
    sum.seconds = max(seconds, other.seconds)
    sum.sums.memoryBytes += other.sums.memoryBytes
    sum.sums.diskBytes += other.sums.diskBytes
    return sum
  }

  /// With a later load of the same processes.
  package func followed(by other: Load) -> Load {
    var sum = adding(other)
    sum.seconds += other.seconds
    sum.sums.memoryBytes = max(sums.memoryBytes, other.sums.memoryBytes)
    sum.sums.diskBytes = max(sums.diskBytes, other.sums.diskBytes)
    return sum
  }

  private func adding(_ other: Load) -> Load {
    var sum = self
    sum.addCounters(other.sums, times: 1)
    if !other.sums.latencies.isEmpty {
      sum.sums.latencies =
        sums.latencies.isEmpty ? other.sums.latencies : zip(sums.latencies, other.sums.latencies).map(&+)
    }
    if other.sums.hasFreeBytes, !sums.hasFreeBytes || other.sums.freeBytes < sums.freeBytes {
      sum.sums.freeBytes = other.sums.freeBytes
    }
    return sum
  }

  private mutating func addCounters(_ other: NodeLoad, times factor: Double) {
    sums.requests += factor * other.requests
    sums.failures += factor * other.failures
    sums.requestSeconds += factor * other.requestSeconds
    sums.processorSeconds += factor * other.processorSeconds
    sums.flushes += factor * other.flushes
    sums.flushSeconds += factor * other.flushSeconds
  }

  /// As pages show it.
  package struct Figures: Encodable {
    /// Requests per second.
    package var rate: Double
    package var failed: Double
    /// The time of the requests that ended, in seconds per second.
    package var busy: Double
    /// Milliseconds: upper bounds, and twice the last bound for anything above it. nil without requests.
    package var median: Double?
    package var p99: Double?
    /// The mean milliseconds of an fdatasync.
    package var flush: Double?
    package var cores: Double
    /// Bytes: the most that were used, and the fewest that were free.
    package var memory: Double
    package var disk: Double?
    package var free: Double?
  }

  package var figures: Figures {
    Figures(
      rate: sums.requests / seconds, failed: sums.failures / seconds, busy: sums.requestSeconds / seconds,
      median: quantile(0.5), p99: quantile(0.99),
      flush: sums.flushes > 0 ? 1000 * sums.flushSeconds / sums.flushes : nil,
      cores: sums.processorSeconds / seconds, memory: sums.memoryBytes, disk: sums.diskBytes > 0 ? sums.diskBytes : nil,
      free: sums.hasFreeBytes ? sums.freeBytes : nil)
  }

  private func quantile(_ part: Double) -> Double? {
    guard !sums.latencies.isEmpty else { return nil }
    let bounds = HistogramBounds.seconds.bounds
    var missing = Double(sums.latencies.reduce(0, &+)) * part
    for (count, nanoseconds) in zip(sums.latencies, bounds) {
      missing -= Double(count)
      if missing <= 0 { return Double(nanoseconds) / 1e6 }
    }
    return bounds.last.map { 2 * Double($0) / 1e6 }
  }
}
