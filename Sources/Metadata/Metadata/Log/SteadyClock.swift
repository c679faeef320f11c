/// A wall clock without its jumps, which it finds by comparison with the monotonic clock. All times are in microseconds.
package struct SteadyClock: Sendable {
  /// Wall clocks that work differ by less than this.
  package static let toleratedMicroseconds: Int64 = 2_000_000
  /// After this time, no replica that agrees with a reader's clock takes an applied commit for a future one.
  package static let settlingMicroseconds = 3 * toleratedMicroseconds

  /// A sudden change of the wall clock.
  package struct Jump: Sendable, Equatable {
    /// What the clock would have shown, and what it showed.
    package let from: Int64
    package let to: Int64
    /// The time of the reading before, by the new clock.
    package let earliest: Int64
    /// What it showed after the jump before.
    fileprivate let since: Int64

    /// Rounded; negative for a jump back.
    package var seconds: Int64 { (to - from + (to < from ? -500_000 : 500_000)) / 1_000_000 }
    /// For example "back by 3600 s".
    package var text: String { "\(to < from ? "back" : "ahead") by \(abs(seconds)) s" }
  }

  /// The wall clock minus the steady time: the sum of all jumps.
  package private(set) var offset: Int64 = 0
  package private(set) var lastJump: Jump?
  private var start: (wall: Int64, monotonic: Int64)?
  private var lastMonotonic: Int64 = 0

  package init() {}

  /// The steady time.
  package mutating func read(wall: Int64, monotonic: Int64) -> Int64 {
    let start = start ?? (wall, monotonic)
    self.start = start
    let expected = start.wall + (monotonic - start.monotonic) + offset
    if abs(wall - expected) > Self.toleratedMicroseconds {
      lastJump = Jump(
        from: expected, to: wall, earliest: wall - (monotonic - lastMonotonic), since: lastJump?.to ?? start.wall)
      offset += wall - expected
    }
    lastMonotonic = monotonic
    return wall - offset
  }

  /// The jump that makes a time of the wall clock ambiguous: the time is before it, or the clock has shown it twice.
  ///
  /// - Parameter reach: how far back readers can ask.
  package func jump(affecting time: Int64, reach: Int64) -> Jump? {
    guard let jump = lastJump else { return nil }
    let isRepeated = time >= jump.since && time <= jump.from && jump.from - jump.to <= reach
    return time <= jump.to + Self.settlingMicroseconds || isRepeated ? jump : nil
  }
}
