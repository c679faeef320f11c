import Foundation
import Testing

/// Tests with real processes: one cluster at a time, so that none waits for another's share of the machine.
@Suite(.serialized)
enum RealProcesses {}

extension Trait where Self == ConditionTrait {
  /// For a test for which the usual run has no time.
  static var long: Self {
    .enabled(if: ProcessInfo.processInfo.environment["KUNLOG_LONG_TESTS"] != nil, "only with tools/test --long")
  }
}
