/// A set of indexes of the log, as ascending ranges.
package struct IndexRanges: Sendable, Equatable {
  /// Reading so many more records costs less than a further read.
  private static let gap: UInt64 = 16

  package private(set) var ranges: [ClosedRange<UInt64>] = []

  /// Holds at least these indexes; close ranges become one.
  package init(_ all: [ClosedRange<UInt64>] = []) {
    for range in all.sorted(by: { $0.lowerBound < $1.lowerBound }) { append(range) }
  }

  /// - Parameter range: must not begin before the last one.
  mutating func append(_ range: ClosedRange<UInt64>) {
    guard let last = ranges.last, range.lowerBound - min(range.lowerBound, Self.gap) <= last.upperBound else {
      return ranges.append(range)
    }
    ranges[ranges.count - 1] = last.lowerBound...max(last.upperBound, range.upperBound)
  }

  package func intersection(_ other: IndexRanges) -> IndexRanges {
    var (result, left, right) = (IndexRanges(), ranges[...], other.ranges[...])
    while let one = left.first, let two = right.first {
      if one.overlaps(two) { result.ranges.append(one.clamped(to: two)) }
      if one.upperBound < two.upperBound { left.removeFirst() } else { right.removeFirst() }
    }
    return result
  }

  package func contains(_ index: UInt64) -> Bool {
    var (low, high) = (0, ranges.count)
    while low < high {
      let middle = (low + high) / 2
      if ranges[middle].upperBound < index { low = middle + 1 } else { high = middle }
    }
    return low < ranges.count && ranges[low].contains(index)
  }
}
