import EventLoop

/// Keeps a copy below a rate. Time that was lost is not made up in a burst.
@LoopActor
package final class BytePace {
  private let bytesPerSecond: Int
  private var due = Loop.now

  package init(bytesPerSecond: Int) { self.bytesPerSecond = bytesPerSecond }

  package func wait(after count: Int) async throws {
    let now = Loop.now
    due = max(due, now - min(now, 20_000_000)) + UInt64(count * 1_000_000_000 / bytesPerSecond)
    if due > now + 1_000_000 { try await loopSleep(milliseconds: Int((due - now) / 1_000_000)) }
  }
}
