import SQLTypes

/// The keys of ranges in a GiST index: a relational interval tree (Kriegel, Pötke and Seidl, VLDB 2000).
///
/// Bounds become positions of 64 bits. These form a binary tree, in which a position with more trailing zero bits is nearer to
/// the root. A range belongs to the highest position within it, its *node*, and has two keys: the node with each bound. So a
/// search reads one interval of keys for each node on a path from the root, and finds few ranges that do not match.
///
/// Tablets store these keys, so their form must not change.
enum RangeIndexKeys {
  private enum Side: String { case lower = "l", upper = "u" }
  private typealias Interval = (first: String, last: String)
  private static let emptyKey = "e"

  /// As a JSON array.
  static func keys(of range: RangeValue) -> String {
    guard !range.isEmpty else { return #"["\#(emptyKey)"]"# }
    let span = positions(range)
    return #"["\#(key(.lower, node(span), span.lowerBound))","\#(key(.upper, node(span), span.upperBound))"]"#
  }

  /// The keys of all ranges for which `range @> value`, `<@` or `&&` may hold, as a JSON object from first keys to last ones.
  ///
  /// - Parameter value: a stored range, multirange or element.
  static func intervals(_ operatorName: String, _ value: StoredValue) -> String {
    let spans =
      value.blobValue.map { Multirange(stored: $0).ranges.map(positions) } ?? [position(value)...position(value)]
    let whole = spans.first.map { $0.lowerBound...spans[spans.count - 1].upperBound }
    let empty: [Interval] = [(emptyKey, emptyKey)]
    let found: [Interval] =
      switch operatorName {
      case "@>": whole.map(containing) ?? empty + [nodes(0...UInt64.max)]
      case "<@": empty + (whole.map { [nodes($0)] } ?? [])
      default: spans.flatMap(overlapping)
      }
    return "{" + found.map { #""\#($0.first)":"\#($0.last)""# }.joined(separator: ",") + "}"
  }

  private static func containing(_ span: ClosedRange<UInt64>) -> [Interval] {
    path(to: node(span)).map {
      $0 < span.lowerBound ? ending(at: $0, from: span.upperBound) : beginning(at: $0, until: span.lowerBound)
    }
  }

  private static func overlapping(_ span: ClosedRange<UInt64>) -> [Interval] {
    let (lower, upper) = (span.lowerBound, span.upperBound)
    let before = path(to: lower).filter { $0 < lower }.map { ending(at: $0, from: lower) }
    let behind = path(to: upper).filter { $0 > upper }.map { beginning(at: $0, until: upper) }
    return before + [nodes(span)] + behind
  }

  /// All ranges of these nodes.
  private static func nodes(_ span: ClosedRange<UInt64>) -> Interval {
    (key(.lower, span.lowerBound, 0), key(.lower, span.upperBound, .max))
  }

  private static func beginning(at node: UInt64, until position: UInt64) -> Interval {
    (key(.lower, node, 0), key(.lower, node, position))
  }

  private static func ending(at node: UInt64, from position: UInt64) -> Interval {
    (key(.upper, node, position), key(.upper, node, .max))
  }

  private static func key(_ side: Side, _ node: UInt64, _ bound: UInt64) -> String {
    func padded(_ number: UInt64) -> String {
      let digits = String(number, radix: 32)
      return String(repeating: "0", count: 13 - digits.utf8.count) + digits
    }
    return side.rawValue + padded(node) + padded(bound)
  }

  // MARK: The tree

  private static func node(_ span: ClosedRange<UInt64>) -> UInt64 {
    guard span.lowerBound > 0 else { return 0 }
    let zeros = 63 - ((span.lowerBound - 1) ^ span.upperBound).leadingZeroBitCount
    return (span.upperBound >> zeros) << zeros
  }

  /// The position and the nodes above it.
  private static func path(to position: UInt64) -> [UInt64] {
    [0] + (position.trailingZeroBitCount..<64).map { (position >> $0 | 1) << $0 }
  }

  /// For a range that is not empty.
  private static func positions(_ range: RangeValue) -> ClosedRange<UInt64> {
    var upper = range.upper.value.map(position) ?? .max
    // A range that ends where another begins would be a false match.
    if case .integer? = range.upper.value, !range.upper.isInclusive, upper > 0 { upper -= 1 }
    return min(range.lower.value.map(position) ?? 0, upper)...upper
  }

  /// A greater value never has a smaller position. Numerics that round to the same double share one, as do
  /// bytes whose first eight are equal.
  private static func position(_ value: StoredValue) -> UInt64 {
    if case .integer(let integer) = value { return UInt64(bitPattern: integer) ^ 1 << 63 }
    if case .blob(let bytes) = value {
      return (bytes + Array(repeating: 0, count: 8)).prefix(8).reduce(0) { $0 << 8 | UInt64($1) }
    }
    let real: Double? = if case .real(let real) = value { real + 0 } else { value.textValue.flatMap { Double($0) } }
    guard let number = real, !number.isNaN else { return .max }
    return number < 0 ? ~number.bitPattern : number.bitPattern | 1 << 63
  }
}
