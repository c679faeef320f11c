import Metadata

/// The statements of about the last minute, from repeated reports of the compute nodes' totals.
package struct WorkloadMeter: Sendable {
  package static let intervalMilliseconds: UInt64 = 15_000
  /// The weight that a report leaves to the earlier ones.
  private static let keptShare = 0.75

  private var totals: [NodeID: [[TableUse]: MeasuredStatement]] = [:]
  package private(set) var statements: [MeasuredStatement] = []

  package init() {}

  /// A loop's first report only tells where its counting starts.
  package mutating func add(_ reports: [NodeID: [MeasuredStatement]]) {
    var all = statements.map { $0.adding($0, times: Self.keptShare - 1) }
    for (loop, report) in reports.sorted(by: { $0.key < $1.key }) {
      guard let earlier = totals[loop] else { continue }
      all += report.map { new in
        // A lower total follows a restart or a reset.
        let calls = earlier[new.uses].map { $0.calls <= new.calls ? $0.calls : 0 } ?? 0
        return calls > 0 ? new.adding(new, times: -calls / new.calls) : new
      }
    }
    totals = reports.mapValues { Dictionary($0.map { ($0.uses, $0) }) { first, _ in first } }
    statements = MeasuredStatement.merged(all).filter { $0.calls > 0.01 }
  }
}
