import EventLoop

/// Slows a copy down in favour of statements, by measuring delay like a background transfer (RFC 6817, LEDBAT). After
/// each piece it measures how late this node's event loop is, which is also how long statements wait. The later the
/// loop, the longer the pause, up to a limit.
package enum CopyPacer {
  /// Normal lateness of an idle loop, in microseconds.
  static let toleratedMicroseconds = 1500
  /// The pause is this many times the delay.
  static let factor = 30
  /// The longest pause, in milliseconds.
  static let longestRest = 150

  /// The pause in milliseconds for a given lateness.
  package static func restMilliseconds(afterDelayOf microseconds: Int) -> Int {
    min(longestRest, max(0, microseconds - toleratedMicroseconds) * factor / 1000)
  }

  /// Pauses after a piece if the loop is late.
  @LoopActor
  static func rest() async throws {
    let begun = Loop.now
    try await loopSleep(milliseconds: 1)
    let rest = restMilliseconds(afterDelayOf: Int((Loop.now - begun) / 1000) - 1000)
    if rest > 0 { try await loopSleep(milliseconds: rest) }
  }
}
