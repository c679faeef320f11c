/// The scheduled times of an event that nodes have claimed, as ranges of consecutive runs in microseconds.
///
/// The last time alone would not do. After a clock has gone back, earlier times come again. After a clock was far ahead, the times
/// that it skipped are still to come.
package struct ClaimedRuns {
  /// Beyond this number, the times between the two earliest ranges count as claimed.
  private static let maximumRanges = 8

  package private(set) var ranges: [ClosedRange<Int64>]

  package init(_ ranges: [ClosedRange<Int64>]) { self.ranges = ranges }

  /// False if the time was claimed before.
  ///
  /// - Parameter next: the scheduled time that follows another one.
  package mutating func claim(_ time: Int64, next: (Int64) -> Int64?) -> Bool {
    guard !ranges.contains(where: { $0.contains(time) }) else { return false }
    let place = ranges.count { $0.upperBound < time }
    if place > 0, next(ranges[place - 1].upperBound) == time {
      ranges[place - 1] = ranges[place - 1].lowerBound...time
    } else {
      ranges.insert(time...time, at: place)
    }
    if ranges.count > Self.maximumRanges { ranges[0...1] = [ranges[0].lowerBound...ranges[1].upperBound] }
    return true
  }
}
