/// Decides when a loop renews its lease ahead of a statement: for as long as the recent pauses between statements suggest that another
/// one will come. Each renewal keeps the meta nodes from resting, and a statement without a lease waits one round trip.
package struct LeaseRenewals {
  private static let longestPause = 20

  /// Whether a statement has needed the lease since the last tick.
  package var isUsed = false
  /// In ticks without a statement.
  private var pause = 0
  private var lastPause = 0
  private var left = 0

  package init() {}

  /// Whether to renew now.
  package mutating func tick() -> Bool {
    if isUsed {
      let expected = min(pause, lastPause)
      left = pause == 0 ? 1 : expected < Self.longestPause ? min(2 * expected, Self.longestPause) : 0
      (isUsed, lastPause, pause) = (false, pause, 0)
    } else {
      pause += 1
    }
    defer { left = max(0, left - 1) }
    return left > 0
  }
}
