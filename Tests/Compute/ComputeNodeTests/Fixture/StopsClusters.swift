import EventLoop
import Testing

/// Stops each `SQLCluster` that a test has started when the test ends, however it ends.
///
/// The tests take turns. All nodes of all clusters share one loop, and too many at once would miss their deadlines.
struct StopsClusters: SuiteTrait, TestTrait, TestScoping {
  @LoopActor private static var started: [SQLCluster]?
  @LoopActor private static var waiting: [CheckedContinuation<Void, Never>] = []

  var isRecursive: Bool { true }

  @LoopActor
  static func add(_ cluster: SQLCluster) {
    precondition(started != nil, "a suite that starts clusters needs the trait .stopsClusters")
    started?.append(cluster)
  }

  func provideScope(for test: Test, testCase: Test.Case?, performing function: @Sendable () async throws -> Void)
    async throws
  {
    await Self.beginTurn()
    do {
      try await function()
    } catch {
      await Self.endTurn()
      throw error
    }
    await Self.endTurn()
  }

  @LoopActor
  private static func beginTurn() async {
    if started != nil { await withCheckedContinuation { waiting.append($0) } }
    started = []
  }

  @LoopActor
  private static func endTurn() async {
    for cluster in started ?? [] { await cluster.stop() }
    if waiting.isEmpty { started = nil } else { waiting.removeFirst().resume() }
  }
}

extension Trait where Self == StopsClusters {
  static var stopsClusters: Self { Self() }
}
