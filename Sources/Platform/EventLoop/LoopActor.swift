import CLibUV
import Glibc

/// Isolates everything that runs on the process's single event loop. The loop's thread starts at first use.
@globalActor
package actor LoopActor {
  /// The only instance.
  package static let shared = LoopActor()

  /// The event loop runs this actor's jobs between the callbacks of its handles.
  nonisolated package var unownedExecutor: UnownedSerialExecutor {
    LoopExecutor.shared.asUnownedSerialExecutor()
  }

  /// Whether the caller runs on the loop's thread.
  nonisolated package static var isCurrent: Bool { LoopExecutor.shared.isCurrentThread }

  /// Runs the closure with the actor's isolation, for C callbacks that arrive on the loop's thread. Traps on any other
  /// thread.
  nonisolated package static func assumeIsolated<Value: Sendable>(_ body: @LoopActor () -> Value) -> Value {
    precondition(isCurrent, "not on the event loop's thread")
    func run(_ entry: some LoopEntry) -> Value { entry.run(body) }
    return run(IsolatedEntry())
  }

  /// Runs the closure on the loop soon, without the cost of a task. Callable from any thread; closures run in order.
  nonisolated package static func post(_ body: @escaping @LoopActor @Sendable () -> Void) {
    LoopExecutor.shared.enqueue(.body(body))
  }

  /// Starts an async operation on the loop, as `Task` does; use this for frequent ones.
  ///
  /// The runtime resumes a task in its pool of threads, from where it switches to the actor: two thread switches per wait. A
  /// task started here stays on the loop's thread.
  @discardableResult
  nonisolated package static func start<Success: Sendable>(
    _ operation: @escaping @LoopActor @Sendable () async -> Success
  ) -> Task<Success, Never> {
    Task(priority: LoopExecutor.priority, operation: operation)
  }
}

/// A conformance that leaves the check of the isolation to its caller. Casting the closure would allocate.
private protocol LoopEntry {
  func run<Value: Sendable>(_ body: @LoopActor () -> Value) -> Value
}

private struct IsolatedEntry: @preconcurrency LoopEntry {
  @LoopActor func run<Value: Sendable>(_ body: @LoopActor () -> Value) -> Value { body() }
}

/// Collects work during a turn of the loop and does it once, at the end of the turn.
package protocol TurnParticipant: AnyObject {
  /// Called once per turn in which it is registered.
  @LoopActor func endOfTurn()
}

/// The loop's clocks, and callbacks at the end of a turn.
package enum Loop {
  /// Monotonic clock, in nanoseconds since an arbitrary point.
  nonisolated package static var now: UInt64 { uv_hrtime() }

  /// `now`, or an earlier reading that a caller shares. It is never earlier than the arrival of the request in hand.
  @LoopActor package static var roughlyNow: UInt64 { sharedTime ?? now }
  @LoopActor private static var sharedTime: UInt64?

  /// Reads the clock, and lets `roughlyNow` use this reading until `stopSharingTime`, which must follow without a wait.
  @LoopActor package static func shareTime() -> UInt64 {
    let time = now
    sharedTime = time
    return time
  }

  /// Makes `roughlyNow` read the clock again.
  @LoopActor package static func stopSharingTime() { sharedTime = nil }

  /// Wall clock, in microseconds since 1970-01-01 UTC. It may jump, so never use it for timeouts.
  nonisolated package static func wallClockMicroseconds() -> Int64 {
    var time = timespec()
    clock_gettime(CLOCK_REALTIME, &time)
    return Int64(time.tv_sec) * 1_000_000 + Int64(time.tv_nsec) / 1000
  }

  /// Number of turns since the loop started.
  @LoopActor package static var turns: UInt64 { LoopExecutor.shared.turns }

  /// Calls the participant at the end of this turn, before connections send their queued bytes.
  @LoopActor package static func callAtEndOfTurn(_ participant: any TurnParticipant) {
    LoopExecutor.shared.producers.append(participant)
  }

  /// Calls the connection at the end of this turn, after everything that may still write to it.
  @LoopActor static func transmitAtEndOfTurn(_ participant: any TurnParticipant) {
    LoopExecutor.shared.transmitters.append(participant)
  }
}
