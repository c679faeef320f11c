/// Slices of arrays, and assignments to parts of them (PostgreSQL 15 manual, 8.15.3 and 8.15.4).
extension ArrayText.Elements {
  /// A range of subscripts; nil: from the array's first, or to its last.
  package typealias Bounds = (lower: Int?, upper: Int?)

  /// The elements within the bounds, one for each dimension; dimensions without any are taken whole. Subscripts start
  /// at 1 again.
  package func slice(_ bounds: [Bounds]) -> ArrayText.Elements {
    guard !texts.isEmpty, bounds.count <= dimensions.count else { return ArrayText.Elements([]) }
    var ranges: [Range<Int>] = []
    for place in dimensions.indices {
      let given: Bounds = place < bounds.count ? bounds[place] : (nil, nil)
      let lower = max(given.lower ?? lowerBounds[place], lowerBounds[place])
      let upper = min(given.upper ?? upperBound(place), upperBound(place))
      guard lower <= upper else { return ArrayText.Elements([]) }
      ranges.append(lower - lowerBounds[place]..<upper - lowerBounds[place] + 1)
    }
    return ArrayText.Elements(dimensions: ranges.map(\.count), texts: places(ranges).map { texts[$0] })
  }

  /// The places of the elements in these ranges of offsets, in row-major order.
  private func places(_ ranges: [Range<Int>]) -> [Int] {
    var places = [0]
    for (range, length) in zip(ranges, dimensions) {
      places = places.flatMap { place in range.map { place * length + $0 } }
    }
    return places
  }

  private static var outOfRange: SQLError { SQLError(.arraySubscriptError, "array subscript out of range") }

  /// The array with another element. An array of one dimension grows as needed.
  /// - Throws: 2202E for subscripts that do not fit.
  package func assigning(_ text: String?, at subscripts: [Int]) throws(SQLError) -> ArrayText.Elements {
    try assigning(
      ArrayText.Elements(dimensions: subscripts.map { _ in 1 }, texts: [text]), to: subscripts.map { ($0, $0) })
  }

  /// The array with other elements within the bounds.
  package func assigning(_ source: ArrayText.Elements, to bounds: [Bounds]) throws(SQLError) -> ArrayText.Elements {
    if texts.isEmpty { return try ArrayText.Elements.new(source, bounds) }
    guard bounds.count == dimensions.count else {
      throw SQLError(.arraySubscriptError, "wrong number of array subscripts")
    }
    let wanted = bounds.enumerated().map { place, bound in
      (bound.lower ?? lowerBounds[place], bound.upper ?? upperBound(place))
    }
    var target = self
    if dimensions.count == 1 {
      target = try grown(to: wanted[0])
    } else if wanted.enumerated().contains(where: { $1.0 < lowerBounds[$0] || $1.1 > upperBound($0) }) {
      throw Self.outOfRange
    }
    var ranges: [Range<Int>] = []
    for (place, bound) in wanted.enumerated() {
      guard bound.0 <= bound.1 else {
        throw SQLError(.arraySubscriptError, "upper bound cannot be less than lower bound")
      }
      ranges.append(bound.0 - target.lowerBounds[place]..<bound.1 - target.lowerBounds[place] + 1)
    }
    let places = target.places(ranges)
    guard source.texts.count >= places.count else {
      throw SQLError(.arraySubscriptError, "source array too small")
    }
    var changed = target.texts
    for (place, text) in zip(places, source.texts) { changed[place] = text }
    return ArrayText.Elements(dimensions: target.dimensions, lowerBounds: target.lowerBounds, texts: changed)
  }

  /// One dimension that reaches the bounds, filled with NULL.
  private func grown(to bound: (Int, Int)) throws(SQLError) -> ArrayText.Elements {
    let lower = min(lowerBounds[0], bound.0)
    let upper = max(upperBound(0), bound.1)
    guard upper - lower < ArrayText.maximumElements else {
      throw SQLError(
        .programLimitExceeded, "array size exceeds the maximum allowed (\(ArrayText.maximumElements))")
    }
    let before = [String?](repeating: nil, count: lowerBounds[0] - lower)
    let after = [String?](repeating: nil, count: upper - upperBound(0))
    return ArrayText.Elements(before + texts + after, lowerBound: lower)
  }

  private static func new(_ source: ArrayText.Elements, _ bounds: [Bounds]) throws(SQLError) -> ArrayText.Elements {
    var dimensions: [Int] = []
    var lowerBounds: [Int] = []
    for bound in bounds {
      guard let lower = bound.lower, let upper = bound.upper else {
        throw SQLError(
          .arraySubscriptError, "array slice subscript must provide both boundaries",
          detail: "When assigning to a slice of an empty array value, slice boundaries must be fully specified.")
      }
      guard lower <= upper else {
        throw SQLError(.arraySubscriptError, "upper bound cannot be less than lower bound")
      }
      dimensions.append(upper - lower + 1)
      lowerBounds.append(lower)
    }
    var count = 1
    for length in dimensions {
      let (product, overflow) = count.multipliedReportingOverflow(by: length)
      guard !overflow, product <= source.texts.count else {
        throw SQLError(.arraySubscriptError, "source array too small")
      }
      count = product
    }
    return ArrayText.Elements(
      dimensions: dimensions, lowerBounds: lowerBounds, texts: Array(source.texts.prefix(count)))
  }
}
