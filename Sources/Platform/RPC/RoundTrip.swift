import EventLoop

/// The longest recent round trip between this process and its peers. Connections measure it with HTTP/2 pings, so it
/// includes the time that an overloaded process needs to answer.
@LoopActor
package enum RoundTrip {
  /// A sample counts for one to two windows.
  private static let windowNanoseconds: UInt64 = 20_000_000_000
  /// Limits how much one slow peer can delay the detection of failures.
  private static let maximumMilliseconds = 500

  private static var windowEnd: UInt64 = 0
  private static var current = 0
  private static var previous = 0

  /// 0 until a connection has been measured.
  package static var milliseconds: Int { max(current, previous) }

  /// Extends a timeout that suits an idle local network. The default covers TCP's and TLS's handshakes and one call.
  package static func extend(_ timeoutMilliseconds: Int, trips: Int = 3) -> Int {
    timeoutMilliseconds + trips * milliseconds
  }

  static func record(milliseconds sample: Int) {
    if Loop.now >= windowEnd { (previous, current, windowEnd) = (current, 0, Loop.now + windowNanoseconds) }
    current = max(current, min(sample, maximumMilliseconds))
  }
}
