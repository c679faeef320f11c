extension ValueOrder {
  /// Compares two values whose texts are ordered as in languages.
  ///
  /// - Parameter orders: a comparison for each of the type's `orderCollations`; nil: by code point.
  package static func compare(
    _ left: StoredValue, _ right: StoredValue, as type: SQLType,
    textsBy orders: ArraySlice<(@Sendable (String, String) -> Int)?>
  ) -> Int {
    guard case .text(let a) = left, case .text(let b) = right, let order = orders.lazy.compactMap({ $0 }).first else {
      return compareByValue(left, right, as: type)
    }
    if let element = type.elementType, let a = try? ArrayText.parse(a), let b = try? ArrayText.parse(b) {
      return compare(a, b, element) { compare($0, $1, as: $2, textsBy: orders) }
    }
    if type.stored.oid == SQLType.jsonb.oid, let a = try? JSONParser.parse(a), let b = try? JSONParser.parse(b) {
      return a.compare(b, language: order)
    }
    guard let form = type.composite else {
      return order(KeyOrder.normalized(left, type).textValue ?? a, KeyOrder.normalized(right, type).textValue ?? b)
    }
    var rest = orders
    let ofDocuments = orders.dropFirst(type.textCollations(default: .standard).count)
    for (attribute, (left, right)) in zip(form.attributes, zip(form.fields(left), form.fields(right))) {
      let count = attribute.type.textCollations(default: .standard).count
      let own = rest.prefix(count) + (attribute.type.holdsDocuments ? ofDocuments : [])
      let order = compare(left, right, as: attribute.type, textsBy: own)
      if order != 0 { return order }
      rest = rest.dropFirst(count)
    }
    return 0
  }
}
