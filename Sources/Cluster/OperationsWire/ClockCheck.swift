import EventLoop

/// Clocks order nothing in a cluster, but `now()`, certificates and restores to a time rely on them.
package enum ClockCheck {
  private static let toleratedMicroseconds: Int64 = 2_000_000

  /// What is wrong with a clock that was read between `asked` and now; nil if nothing.
  @LoopActor
  package static func problem(of name: String, _ time: Int64, asked: Int64) -> String? {
    let (ahead, behind) = (time &- Loop.wallClockMicroseconds(), asked &- time)
    guard max(ahead, behind) > toleratedMicroseconds else { return nil }
    return
      "The clock of \(name) is \(max(ahead, behind) / 1_000_000) s \(ahead > 0 ? "ahead of" : "behind") this machine's. Set both by NTP."
  }
}
