/// Compares stored values like PostgreSQL compares the values of their type.
package enum ValueOrder {
  /// -1, 0, 1; NULL comes last.
  package static func compare(_ left: StoredValue, _ right: StoredValue, as type: SQLType) -> Int {
    switch (left, right) {
    case (.null, .null): return 0
    case (.null, _): return 1
    case (_, .null): return -1
    case (.integer(let a), .integer(let b)): return a < b ? -1 : a > b ? 1 : 0
    case (.real(let a), .real(let b)): return a < b ? -1 : a > b ? 1 : 0
    case (.integer(let a), .real(let b)): return Double(a) < b ? -1 : Double(a) > b ? 1 : 0
    case (.real(let a), .integer(let b)): return a < Double(b) ? -1 : a > Double(b) ? 1 : 0
    case (.text(let a), .text(let b)): return compare(a, b, type)
    case (.blob(let a), .blob(let b)):
      if type.stored.oid == SQLType.interval.oid, let first = try? IntervalValue(stored: a),
        let second = try? IntervalValue(stored: b)
      {
        return first.compare(second)
      }
      return a.lexicographicallyPrecedes(b) ? -1 : a == b ? 0 : 1
    default:
      // NaN, which is text, is greater than all reals.
      return rank(left) < rank(right) ? -1 : 1
    }
  }

  /// The same, but it ignores the scales of numeric ranges, also in arrays. `compare` must not: stored rows were placed in
  /// partitions and pieces by its order.
  package static func compareByValue(_ left: StoredValue, _ right: StoredValue, as type: SQLType) -> Int {
    if case .text(let a) = left, case .text(let b) = right, let element = type.elementType,
      element.stored.oid == SQLType.bytea.oid, let first = try? ArrayText.parse(a), let second = try? ArrayText.parse(b)
    {
      return compare(first, second, element, by: compareByValue)
    }
    guard case .blob(let a) = left, case .blob(let b) = right else { return compare(left, right, as: type) }
    func key(_ bytes: [UInt8]) -> [UInt8] {
      switch type.withoutDomain.oid {
      case SQLType.numrange.oid: RangeValue(stored: bytes)?.numericKey ?? bytes
      case SQLType.nummultirange.oid: Multirange(stored: bytes).numericKey
      default: bytes
      }
    }
    return compare(.blob(key(a)), .blob(key(b)), as: type)
  }

  private static func compare(_ left: String, _ right: String, _ type: SQLType) -> Int {
    if let form = type.composite { return form.compare(.text(left), .text(right)) }
    if let folding = type.folding { return JSONValue.compareBytes(folding.key(left), folding.key(right)) }
    let oid = type.stored.oid
    if oid == SQLType.bpchar.oid {
      return JSONValue.compareBytes(
        CharacterLength.trimmingTrailingBlanks(left), CharacterLength.trimmingTrailingBlanks(right))
    }
    if oid == SQLType.asciiCitext.oid { return JSONValue.compareBytes(lowercaseASCII(left), lowercaseASCII(right)) }
    if oid == SQLType.citext.oid {
      return JSONValue.compareBytes(TextFunctions.lower(left), TextFunctions.lower(right))
    }
    if oid == SQLType.numeric.oid, let a = try? NumericValue(stored: left),
      let b = try? NumericValue(stored: right)
    {
      return a.compare(b)
    }
    if oid == SQLType.timetz.oid, let a = try? TimeWithZone(stored: left),
      let b = try? TimeWithZone(stored: right)
    {
      return a.comparisonKey < b.comparisonKey ? -1 : a.comparisonKey > b.comparisonKey ? 1 : 0
    }
    if oid == SQLType.jsonb.oid, let a = try? JSONParser.parse(left), let b = try? JSONParser.parse(right) {
      return a.compare(b)
    }
    if let element = type.elementType, let a = try? ArrayText.parse(left), let b = try? ArrayText.parse(right) {
      return compare(a, b, element, by: compare(_:_:as:))
    }
    return JSONValue.compareBytes(left, right)
  }

  static func compare(
    _ left: ArrayText.Elements, _ right: ArrayText.Elements, _ element: SQLType,
    by ordering: (StoredValue, StoredValue, SQLType) -> Int
  ) -> Int {
    func value(_ text: String?) -> StoredValue {
      text.flatMap { try? TypeInput.parse($0, as: element, context: storing) } ?? .null
    }
    for (first, second) in zip(left.texts, right.texts) {
      let order = ordering(value(first), value(second), element)
      if order != 0 { return order }
    }
    // Arrays with the same elements can still differ in shape.
    let shapes = (
      [left.texts.count, left.dimensions.count] + left.dimensions + left.lowerBounds,
      [right.texts.count, right.dimensions.count] + right.dimensions + right.lowerBounds
    )
    return shapes.0 == shapes.1 ? 0 : shapes.0.lexicographicallyPrecedes(shapes.1) ? -1 : 1
  }

  private static let storing = ConversionContext.stored

  private static func rank(_ value: StoredValue) -> Int {
    switch value {
    case .integer, .real: return 0
    case .text: return 1
    case .blob: return 2
    case .null: return 3
    }
  }
}
