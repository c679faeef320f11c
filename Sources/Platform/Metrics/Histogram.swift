/// The bounds of a histogram's buckets: log-linear, with the same few steps in each decade. So the relative error is
/// the same everywhere, and the bounds never depend on the data.
package struct HistogramBounds: Sendable {
  /// Inclusive upper bounds in the unit of the recorded values, ascending. One more bucket holds larger values.
  package let bounds: [UInt64]
  /// Factor from the recorded unit to the exposed one: 1e-9 for nanoseconds exposed as seconds.
  package let scale: Double
  /// By the number of significant bits of a value: the first bound that may hold it.
  private let first: [Int]

  /// Makes bounds of 1, 2, 5 times each power of ten, from the smallest to the largest.
  package init(from smallest: UInt64, through largest: UInt64, scale: Double) {
    var bounds: [UInt64] = []
    var decade: UInt64 = 1
    while decade <= largest {
      for step in [1, 2, 5] as [UInt64] where decade * step >= smallest && decade * step <= largest {
        bounds.append(decade * step)
      }
      guard decade <= UInt64.max / 50 else { break }
      decade *= 10
    }
    self.bounds = bounds
    self.scale = scale
    // The smallest value with n significant bits is 2^(n-1).
    first = (0...64).map { bits in
      let least: UInt64 = bits == 0 ? 0 : 1 << UInt64(bits - 1)
      return bounds.firstIndex { $0 >= least } ?? bounds.count
    }
  }

  /// Nanoseconds, exposed as seconds: from 10 µs to 10 s.
  package static let seconds = HistogramBounds(from: 10_000, through: 10_000_000_000, scale: 1e-9)

  /// The bucket of a value. At most three comparisons: there are at most two bounds between two powers of two.
  @inline(__always)
  package func bucket(of value: UInt64) -> Int {
    var index = first[UInt64.bitWidth - value.leadingZeroBitCount]
    while index < bounds.count, bounds[index] < value { index += 1 }
    return index
  }
}

/// A distribution of values. A value type without a lock: it belongs to whoever records, and others get a copy.
package struct Histogram: Sendable {
  package let bounds: HistogramBounds
  /// Values per bucket, not cumulative; the last one is for values above all bounds.
  package private(set) var counts: [UInt64]
  /// Sum of all values, in the recorded unit.
  package private(set) var sum: UInt64 = 0

  /// Makes an empty histogram.
  package init(_ bounds: HistogramBounds = .seconds) {
    self.bounds = bounds
    counts = Array(repeating: 0, count: bounds.bounds.count + 1)
  }

  /// Records a value. Takes a few nanoseconds and does not allocate.
  @inline(__always)
  package mutating func record(_ value: UInt64) {
    counts[bounds.bucket(of: value)] &+= 1
    sum &+= value
  }

  /// How many values were recorded.
  package var count: UInt64 { counts.reduce(0, &+) }

  /// The bound at or below which this fraction of the values lies, in the exposed unit; nil without values, infinity if
  /// it lies above the last bound.
  package func quantile(_ part: Double) -> Double? {
    let total = count
    guard total > 0 else { return nil }
    let wanted = (Double(total) * part).rounded(.up)
    var seen: UInt64 = 0
    for (index, bound) in bounds.bounds.enumerated() {
      seen += counts[index]
      if Double(seen) >= wanted { return Double(bound) * bounds.scale }
    }
    return .infinity
  }
}
