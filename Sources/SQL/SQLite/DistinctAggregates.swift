import SQLTypes

/// Aggregates over distinct, sorted values. SQLite allows DISTINCT only for aggregates with one argument, so these have
/// functions of their own: `pg_array_agg_distinct(type oid, value, descending)` and `pg_string_agg_distinct(type oid,
/// value, separator, descending)`. The name of a collation may follow.
enum DistinctAggregates {
  static let aggregates = [
    AggregateFunction("pg_array_agg_distinct", -1) { context in DistinctState(context, separatorIndex: nil) },
    AggregateFunction("pg_string_agg_distinct", -1) { context in DistinctState(context, separatorIndex: 2) },
  ]
}

/// The values of a group. Confined, as its connection, to one thread.
private final class DistinctState: AggregateState {
  let keepsRows = true
  private let context: SessionContext
  private let separatorIndex: Int?
  private var values: [StoredValue] = []
  private var type = SQLType.text
  private var separator = ""
  private var isDescending = false
  private var collation: Collation?
  private var hasRows = false

  init(_ context: SessionContext, separatorIndex: Int?) {
    self.context = context
    self.separatorIndex = separatorIndex
  }

  func step(_ arguments: borrowing SQLiteArguments) throws(SQLError) {
    type = arguments.type(0)
    let direction = (separatorIndex ?? 1) + 1
    isDescending = arguments.integer(direction) != 0
    if collation == nil, arguments.count > direction + 1 {
      collation = NeededCollations.collation(named: arguments.text(direction + 1), context: context)
    }
    if let separatorIndex {
      if arguments.isNull(1) { return }
      separator = arguments.isNull(separatorIndex) ? "" : arguments.text(separatorIndex)
    }
    hasRows = true
    values.append(arguments[1])
  }

  func inverse(_ arguments: borrowing SQLiteArguments) throws(SQLError) {
    throw SQLError(.featureNotSupported, "DISTINCT for a window function is not supported")
  }

  func value() throws(SQLError) -> StoredValue {
    guard hasRows else { return .null }
    let sorted = values.sorted { compare($0, $1) < 0 }
    var different: [StoredValue] = []
    for value in sorted where different.last.map({ compare($0, value) != 0 }) ?? true { different.append(value) }
    if isDescending { different.reverse() }
    if separatorIndex != nil { return .text(different.compactMap(\.textValue).joined(separator: separator)) }
    if type.isArray {
      return .text(ArrayText.text(try ArrayText.Elements(joining: different.map { $0.textValue ?? "{}" })))
    }
    let texts = different.map { TypeOutput.text($0, as: type, context: context.elements) }
    return .text(ArrayText.text(texts))
  }

  /// Nulls come last.
  private func compare(_ left: StoredValue, _ right: StoredValue) -> Int {
    ValueOrder.compare(left, right, as: type, by: collation)
  }
}

extension ValueOrder {
  /// Compares texts by the collation, if there is one.
  static func compare(_ left: StoredValue, _ right: StoredValue, as type: SQLType, by collation: Collation?) -> Int {
    guard let collation, case .text(var first) = left, case .text(var second) = right else {
      return compareByValue(left, right, as: type)
    }
    return first.withUTF8 { first in
      second.withUTF8 { collation.compare(UnsafeRawBufferPointer(first), UnsafeRawBufferPointer($0)) }
    }
  }
}
