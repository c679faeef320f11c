import SQLTypes

/// Functions of multiranges. They take ranges too.
enum MultirangeFunctions {
  static let all: [ScalarFunction] = [
    ScalarFunction("pg_multirange", -1) { a, _ in
      .blob(Multirange((0..<a.count).flatMap { Multirange(stored: a.blob($0)).ranges }).stored)
    },
    ScalarFunction("pg_multirange_span", 1) { a, _ in .blob(Multirange(stored: a.blob(0)).span.stored) },
    ScalarFunction("pg_multirange_has", 2) { a, _ in
      .boolean(Multirange(stored: a.blob(0)).ranges.contains { $0.contains(a[1]) })
    },
    ScalarFunction("pg_multirange_ranges", 1) { a, context in
      .text(
        ArrayText.text(
          Multirange(stored: a.blob(0)).ranges.map {
            TypeOutput.text(.blob($0.stored), as: .bytea, context: context.elements)
          }))
    },
    pair("contains") { .boolean($0.contains($1)) }, pair("equals") { .boolean($0.contains($1) && $1.contains($0)) },
    pair("overlaps") { .boolean(!$0.intersection($1).ranges.isEmpty) },
    pair("intersection") { .blob($0.intersection($1).stored) },
    pair("minus") { .blob($0.intersection($1.complement).stored) },
  ]

  static let aggregates = [
    AggregateFunction("pg_range_agg", 1) { _ in CollectedRanges { Multirange($0.flatMap(\.ranges)).stored } },
    AggregateFunction("pg_range_intersect_agg", 1) { _ in CollectedRanges { common($0).span.stored } },
    AggregateFunction("pg_multirange_intersect_agg", 1) { _ in CollectedRanges { common($0).stored } },
  ]

  private static func common(_ all: [Multirange]) -> Multirange {
    all.reduce(Multirange([]).complement) { $0.intersection($1) }
  }

  private static func pair(_ name: String, _ body: @escaping @Sendable (Multirange, Multirange) -> StoredValue)
    -> ScalarFunction
  {
    ScalarFunction("pg_multirange_\(name)", 2) { a, _ in
      body(Multirange(stored: a.blob(0)), Multirange(stored: a.blob(1)))
    }
  }
}

private final class CollectedRanges: AggregateState {
  let keepsRows = true
  private var all: ArraySlice<Multirange> = []
  private let finish: ([Multirange]) -> [UInt8]

  init(_ finish: @escaping ([Multirange]) -> [UInt8]) { self.finish = finish }

  func step(_ arguments: SQLiteArguments) {
    if !arguments.isNull(0) { all.append(Multirange(stored: arguments.blob(0))) }
  }
  func inverse(_ arguments: SQLiteArguments) { if !arguments.isNull(0) { all.removeFirst() } }
  func value() -> StoredValue { all.isEmpty ? .null : .blob(finish(Array(all))) }
}
