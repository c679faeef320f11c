// Values of types that `holdsNames`: the same object may be stored as its oid, or as its name with or without a schema.
extension ValueOrder {
  /// Compares objects by their oids if the context has a catalog. Names that it does not know are compared as texts.
  package static func compareByValue(
    _ left: StoredValue, _ right: StoredValue, as type: SQLType, in context: ConversionContext
  ) -> Int {
    guard type.holdsNames, context.hasCatalog, case .text(let a) = left, case .text(let b) = right else {
      return compareByValue(left, right, as: type)
    }
    var (unknownLeft, unknownRight) = ("", "")
    let order = compareByValue(
      .text(withOIDs(a, type, context, &unknownLeft)), .text(withOIDs(b, type, context, &unknownRight)), as: type)
    return order != 0 ? order : JSONValue.compareBytes(unknownLeft, unknownRight)
  }

  private static func withOIDs(_ text: String, _ type: SQLType, _ context: ConversionContext, _ unknown: inout String)
    -> String
  {
    let type = type.withoutDomain
    if type.isRegistered {
      if let oid = try? TypeInput.parse(text, as: type, context: context.forElements).integerValue {
        return String(oid)
      }
      unknown += text + ","
      return "0"
    }
    guard type.holdsNames else { return text }
    if let element = type.elementType {
      let array = try? ArrayText.parse(text).mapped { text throws(SQLError) in
        withOIDs(text, element, context, &unknown)
      }
      return array.map(ArrayText.text) ?? text
    }
    guard let form = type.composite, let fields = try? RecordText.parse(text) else { return text }
    return RecordText.text(
      zip(fields, form.attributes).map { field, attribute in
        field.map { withOIDs($0, attribute.type, context, &unknown) }
      })
  }
}
