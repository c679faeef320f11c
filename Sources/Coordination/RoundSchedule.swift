/// Decides when a loop asks shards for their clocks, and which sessions share the answers.
///
/// A session only gets the answers of a round that starts after it has arrived: an earlier answer may lack a commit that was
/// acknowledged in between. Times only set the pace, and are microseconds of a monotonic clock.
package struct RoundSchedule<Waiter> {
  package enum Step: Equatable {
    case idle
    /// Call `next` again after this time.
    case wait(microseconds: UInt64)
    /// Ask the shards, then call `end`.
    case start(round: Int)
  }

  private var waiting: [Waiter] = []
  private var running: [Int: [Waiter]] = [:]
  private var last = (round: 0, startedAt: UInt64(0))
  private var dueAt: UInt64 = 0
  /// Until then, a pause is likely to gather several sessions.
  private var crowdedUntil: UInt64 = 0
  private let mutants: CoordinationMutants

  package init(mutants: CoordinationMutants = []) { self.mutants = mutants }

  package var isIdle: Bool { waiting.isEmpty && running.isEmpty }

  package mutating func arrive(_ waiter: Waiter, now: UInt64) {
    if !isIdle { crowdedUntil = now + Pace.crowdedMicroseconds }
    if mutants.contains(.joinsRunningRound), running[last.round]?.append(waiter) != nil { return }
    waiting.append(waiter)
  }

  /// Call it after `arrive` and `end`.
  ///
  /// - Parameter shardCount: how many shards a session waits for.
  package mutating func next(shardCount: Int, now: UInt64) -> Step {
    guard !waiting.isEmpty else { return .idle }
    let start = max(dueAt, running[last.round] == nil ? 0 : last.startedAt + Pace.overlapMicroseconds)
    guard now >= start else { return .wait(microseconds: start - now) }
    let interval = min(UInt64(max(1, shardCount - 1)) * Pace.shardMicroseconds, Pace.maximumMicroseconds)
    dueAt = max(dueAt, now - min(now, Pace.creditMicroseconds))
    dueAt += now < crowdedUntil ? interval : interval / Pace.loneDivisor
    last = (last.round + 1, now)
    running[last.round] = exchange(&waiting, with: [])
    return .start(round: last.round)
  }

  /// Returns the sessions that get the round's answers.
  package mutating func end(_ round: Int) -> [Waiter] { running.removeValue(forKey: round) ?? [] }
}

private enum Pace {
  /// Each further shard adds this to the interval between rounds, so a loop's questions per second do not grow with the cluster.
  static let shardMicroseconds: UInt64 = 500
  static let maximumMicroseconds: UInt64 = 10_000
  /// A lone session has nobody to share with, so its interval is this many times shorter.
  static let loneDivisor: UInt64 = 10
  static let crowdedMicroseconds: UInt64 = 100_000
  /// Unused time that later rounds may use. It also makes up for late timers.
  static let creditMicroseconds: UInt64 = 2_000
  /// A slow or distant shard delays the next round by at most this.
  static let overlapMicroseconds: UInt64 = 5_000
}
