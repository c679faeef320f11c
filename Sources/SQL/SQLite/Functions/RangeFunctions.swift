import SQLTypes

/// Functions of ranges.
enum RangeFunctions {
  static let all: [ScalarFunction] = [make] + parts + relations + results

  private static func range(_ a: SQLiteArguments, _ index: Int = 0) throws(SQLError) -> RangeValue {
    guard let range = RangeValue(stored: a.blob(index)) else {
      throw SQLError(.dataCorrupted, "a stored range cannot be read")
    }
    return range
  }

  /// (name of the range type or of a user's subtype, lower bound, upper bound, flags such as `[)`); a bound that is NULL is none.
  private static let make = ScalarFunction("pg_range_make", 4, isStrict: false) { a, _ throws(SQLError) in
    if a.isNull(3) { throw SQLError(.dataException, "range constructor flags argument must not be null") }
    let flags = a.text(3)
    guard ["[)", "[]", "(]", "()"].contains(flags), let named = SQLType.named(a.text(0)) else {
      throw SQLError(
        .syntaxError, "invalid range bound flags",
        hint: "Valid values are \"[]\", \"[)\", \"(]\", and \"()\".")
    }
    let form = named.entry?.form as? RangeForm ?? RangeForm(ofUser: "", subtype: named)
    let range = try form.range(
      RangeValue.Bound(a.isNull(1) ? nil : a[1], isInclusive: flags.hasPrefix("[")),
      RangeValue.Bound(a.isNull(2) ? nil : a[2], isInclusive: flags.hasSuffix("]")))
    return .blob(range.stored)
  }

  private static func part(_ name: String, _ body: @escaping @Sendable (RangeValue) -> StoredValue) -> ScalarFunction {
    ScalarFunction("pg_range_\(name)", 1) { a, _ throws(SQLError) in body(try range(a)) }
  }

  private static let parts: [ScalarFunction] = [
    part("lower") { $0.lower.value ?? .null }, part("upper") { $0.upper.value ?? .null },
    part("is_empty") { .boolean($0.isEmpty) }, part("lower_inc") { .boolean($0.lower.isInclusive) },
    part("upper_inc") { .boolean($0.upper.isInclusive) },
    part("lower_inf") { .boolean(!$0.isEmpty && $0.lower.value == nil) },
    part("upper_inf") { .boolean(!$0.isEmpty && $0.upper.value == nil) },
  ]

  private static func relation(
    _ name: String, _ body: @escaping @Sendable (RangeValue, RangeValue) -> Bool
  ) -> ScalarFunction {
    ScalarFunction("pg_range_\(name)", 2) { a, _ throws(SQLError) in .boolean(body(try range(a), try range(a, 1))) }
  }

  private static let relations: [ScalarFunction] = [
    relation("contains") { $0.contains($1) }, relation("overlaps") { $0.overlaps($1) },
    relation("before") { $0.isBefore($1) }, relation("adjacent") { $0.isAdjacent(to: $1) },
    relation("not_right") {
      !$0.isEmpty && !$1.isEmpty && RangeValue.compare($0.upper, isLower: false, $1.upper, isLower: false) <= 0
    },
    relation("not_left") {
      !$0.isEmpty && !$1.isEmpty && RangeValue.compare($0.lower, isLower: true, $1.lower, isLower: true) >= 0
    },
    ScalarFunction("pg_numrange_key", 1) { a, _ throws(SQLError) in .blob(try range(a).numericKey) },
    ScalarFunction("pg_nummultirange_key", 1) { a, _ in
      .blob(Multirange(stored: a.blob(0)).numericKey)
    },
    ScalarFunction("pg_range_contains_value", 2) { a, _ throws(SQLError) in .boolean(try range(a).contains(a[1])) },
  ]

  private static func result(
    _ name: String, _ body: @escaping @Sendable (RangeValue, RangeValue) throws(SQLError) -> RangeValue
  ) -> ScalarFunction {
    ScalarFunction("pg_range_\(name)", 2) { a, _ throws(SQLError) in
      .blob(try body(try range(a), try range(a, 1)).stored)
    }
  }

  private static let results: [ScalarFunction] = [
    result("merge") { (a, b) throws(SQLError) in a.merged(b) },
    result("intersection") { (a, b) throws(SQLError) in a.intersection(b) },
    result("minus") { (a, b) throws(SQLError) in try a.minus(b) },
    result("union") { (a, b) throws(SQLError) in
      guard a.isEmpty || b.isEmpty || a.overlaps(b) || a.isAdjacent(to: b) else {
        throw SQLError(.dataException, "result of range union would not be contiguous")
      }
      return a.merged(b)
    },
  ]
}
