import SQLTypes

/// `percentile_cont`, `percentile_disc` and `mode`. The arguments are typed: the fraction, whether the order is
/// descending, the value, and perhaps the name of a collation. Nulls are ignored.
final class OrderedSetState: AggregateState {
  enum Kind: Sendable { case continuous, discrete, mode }

  let keepsRows = true
  static let aggregates: [AggregateFunction] = [
    AggregateFunction("pg_percentile_cont", -1) { OrderedSetState(.continuous, $0) },
    AggregateFunction("pg_percentile_disc", -1) { OrderedSetState(.discrete, $0) },
    AggregateFunction("pg_mode", -1) { OrderedSetState(.mode, $0) },
  ]

  private let kind: Kind
  private let context: SessionContext
  private var fraction = StoredValue.null
  private var isArray = false
  private var isDescending = false
  private var type = SQLType.text
  private var values: [StoredValue] = []
  private var collation: Collation?
  private var head = 0

  init(_ kind: Kind, _ context: SessionContext) {
    self.kind = kind
    self.context = context
  }

  func step(_ arguments: SQLiteArguments) {
    if values.isEmpty {
      isArray = arguments.type(0).isArray
      fraction = arguments[1]
      isDescending = arguments.integer(3) != 0
      type = arguments.type(4)
      if collation == nil, arguments.count > 7 {
        collation = NeededCollations.collation(named: arguments.text(7), context: context)
      }
    }
    if !arguments.isNull(5) { values.append(arguments[5]) }
  }

  func inverse(_ arguments: SQLiteArguments) { if !arguments.isNull(5) { head += 1 } }

  func value() throws(SQLError) -> StoredValue {
    let (type, sign) = (type, isDescending ? -1 : 1)
    let sorted = values[head...].sorted { ValueOrder.compare($0, $1, as: type, by: collation) * sign < 0 }
    guard !sorted.isEmpty else { return .null }
    if kind == .mode { return mode(sorted) }
    guard case .text(let text) = fraction, isArray else {
      return fraction.isNull ? .null : try percentile(Self.double(fraction), sorted)
    }
    var results: [String?] = []
    for item in try ArrayText.parse(text).texts {
      guard let item else {
        results.append(nil)
        continue
      }
      let found = try percentile(FloatText.parseDouble(item), sorted)
      results.append(TypeOutput.text(found, as: type, context: context.elements))
    }
    return .text(ArrayText.text(results))
  }

  /// The most frequent value; of several, the first in order.
  private func mode(_ sorted: [StoredValue]) -> StoredValue {
    var best = (value: sorted[0], count: 0)
    var first = 0
    for index in 1...sorted.count
    where index == sorted.count || ValueOrder.compare(sorted[index], sorted[first], as: type, by: collation) != 0 {
      if index - first > best.count { best = (sorted[first], index - first) }
      first = index
    }
    return best.value
  }

  private func percentile(_ fraction: Double, _ sorted: [StoredValue]) throws(SQLError) -> StoredValue {
    guard fraction >= 0, fraction <= 1 else {
      throw SQLError(
        .numericValueOutOfRange, "percentile value \(FloatText.text(fraction)) is not between 0 and 1")
    }
    if kind == .discrete { return sorted[max(0, Int((fraction * Double(sorted.count)).rounded(.up)) - 1)] }
    let place = fraction * Double(sorted.count - 1)
    let (low, high) = (sorted[Int(place.rounded(.down))], sorted[Int(place.rounded(.up))])
    let (start, end) = (Self.double(low), Self.double(high))
    let share = place - place.rounded(.down)
    return .float(share == 0 ? start : start + share * (end - start))
  }

  private static func double(_ value: StoredValue) -> Double {
    switch value {
    case .real(let number): number
    case .integer(let number): Double(number)
    case .text(let text): (try? FloatText.parseDouble(text)) ?? .nan
    default: 0
    }
  }
}
