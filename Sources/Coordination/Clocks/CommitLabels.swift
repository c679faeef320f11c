import Metadata

/// Compares the times with which commits are labelled to the times at which a replica applies them. Where the two differ, the replica
/// cannot tell which commits a past moment contains. All times are those of a `SteadyClock`.
package struct CommitLabels: Sendable {
  private static let maximumPeriods = 16

  /// Disjoint and ascending.
  private var ambiguous: [(period: ClosedRange<Int64>, error: Int64)] = []

  package init() {}

  /// Returns the time from which on past moments contain the commit.
  ///
  /// - Parameter isOwn: this replica has given the label, so an early one only means a slow commit.
  package mutating func add(_ label: Int64, appliedAt now: Int64, isOwn: Bool) -> Int64 {
    let error = label - now
    guard (isOwn ? error : abs(error)) > SteadyClock.toleratedMicroseconds else { return label }
    let time = min(label, now + SteadyClock.settlingMicroseconds)
    // A label from the future does not tell how long ago the commit was.
    var period = error > 0 ? Int64.min...time : label...now
    while let last = ambiguous.last?.period, last.upperBound >= period.lowerBound {
      period = min(last.lowerBound, period.lowerBound)...max(last.upperBound, period.upperBound)
      ambiguous.removeLast()
    }
    ambiguous.append((period, error))
    if ambiguous.count > Self.maximumPeriods, case let oldest = ambiguous.removeFirst().period {
      ambiguous[0].period = oldest.lowerBound...ambiguous[0].period.upperBound
    }
    return time
  }

  /// By how much a label was ahead (or behind, if negative) that makes this moment ambiguous; nil if there is none.
  package func error(at time: Int64) -> Int64? { ambiguous.first { $0.period.contains(time) }?.error }
}
