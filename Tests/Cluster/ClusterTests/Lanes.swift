import Foundation
import TestChance
import Testing

/// The tests of a lane run one after another, beside those of the other lane. Add a suite to the lane that ends first.
@Suite(.serialized, Lane(), .compactMapIssues(Lane.addWarnings))
enum FirstLane {}

@Suite(.serialized, Lane(), .compactMapIssues(Lane.addWarnings))
enum SecondLane {}

/// Gives tests a thread of their own, and a shared cluster that is stopped after the last of them.
struct Lane: SuiteTrait, TestTrait, TestScoping {
  /// Only the lane's thread uses it.
  fileprivate final class State: @unchecked Sendable {
    var cluster: Cluster?
    var warnings: (test: Test.ID?, read: () -> String)?
  }

  /// The tests block their thread, and Swift's pool has only one for each core.
  private final class Executor: TaskExecutor {
    private let queue = DispatchQueue(label: "lane")

    func enqueue(_ job: UnownedJob) { queue.async { job.runSynchronously(on: self.asUnownedTaskExecutor()) } }
  }

  @TaskLocal fileprivate static var state: State?

  /// Says how to get the nodes' warnings if the current test fails.
  static func onFailure(show read: @escaping () -> String) { state?.warnings = (Test.current?.id, read) }

  /// Adds the warnings to a test's first issue, because CI keeps the tests' output and no logs.
  static func addWarnings(to issue: Issue) -> Issue? {
    guard let warnings = state?.warnings, warnings.test == Test.current?.id else { return issue }
    state?.warnings = nil
    var issue = issue
    issue.comments.append(Comment(rawValue: warnings.read()))
    return issue
  }

  func provideScope(
    for test: Test, testCase: Test.Case?, performing function: @Sendable () async throws -> Void
  ) async throws {
    let state = State()
    try await withTaskExecutorPreference(Executor()) {
      defer { state.cluster = nil }
      try await Self.$state.withValue(state) { try await function() }
    }
  }
}

extension Cluster {
  /// The lane's cluster for tests that kill, stop and reconfigure nothing. Each test needs table names of its own.
  static func shared() throws -> Cluster {
    let state = try #require(Lane.state, "only the tests of a lane share a cluster")
    let cluster = try state.cluster ?? Cluster()
    state.cluster = cluster
    cluster.showWarningsOnFailure()
    return cluster
  }
}

extension Trait where Self == ConditionTrait {
  /// For a test for which the usual run has no time.
  static var long: Self {
    .enabled(if: ProcessInfo.processInfo.environment["KUNLOG_LONG_TESTS"] != nil, "only with tools/test --long")
  }

  /// For slow tests of one area, which take turns: a share runs those with one of the numbers 1 to 3.
  static func turn(_ number: Int) -> Self {
    .enabled(if: Share.cases(of: [1, 2, 3]).contains(number), "in another share")
  }
}
