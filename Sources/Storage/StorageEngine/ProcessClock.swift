import EventLoop
import Metadata

/// The `SteadyClock` of this process.
@LoopActor
package enum ProcessClock {
  /// As of the last call of `now`.
  package private(set) static var state = SteadyClock()

  /// The wall clock without its jumps since the process started, in microseconds since 1970.
  @discardableResult
  package static func now() -> Int64 {
    state.read(wall: Loop.wallClockMicroseconds(), monotonic: Int64(Loop.now / 1000))
  }

  /// Converts a time of the wall clock, as that is set now.
  package static func steady(_ time: UInt64) -> UInt64 {
    now()
    return UInt64(clamping: Int64(clamping: time) &- state.offset)
  }
}
