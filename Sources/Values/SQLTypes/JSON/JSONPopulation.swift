/// Converts JSON to SQL values, as `json_populate_record` and its kin do (PostgreSQL 15 manual, 9.16.1).
package enum JSONPopulation {
  /// A record with an object's members. Fields without a member are those of `base`.
  package static func record(
    _ document: JSONDocument, _ form: CompositeForm, base: StoredValue, _ context: ConversionContext
  ) throws(SQLError) -> StoredValue {
    guard case .object = document.value else {
      throw SQLError(.invalidParameterValue, "cannot make a record of a JSON value that is not an object")
    }
    var texts: [String?] = []
    for (attribute, old) in zip(form.attributes, form.fields(base, context)) {
      var field = old
      if let member = try document.member(attribute.name) {
        field = try value(member, attribute.type, base: old, key: attribute.name, context)
      }
      texts.append(CompositeForm.text(ofField: field, attribute.type, storing: context.forElements))
    }
    return .text(RecordText.text(texts))
  }

  /// - Parameter key: the member that has the document, for errors.
  package static func value(
    _ document: JSONDocument, _ type: SQLType, base: StoredValue, key: String, _ context: ConversionContext
  ) throws(SQLError) -> StoredValue {
    guard let text = document.unquotedText else { return .null }
    if type.oid == SQLType.json.oid || type.oid == SQLType.jsonb.oid {
      return try TypeInput.parse(document.text, as: type, context: context)
    }
    if case .string = document.value { return try TypeInput.parse(text, as: type, context: context) }
    if let form = type.composite { return try record(document, form, base: base, context) }
    guard let element = type.elementType else { return try TypeInput.parse(text, as: type, context: context) }
    return try array(document, of: element, key: key, context)
  }

  /// The first element says how many dimensions there are.
  private static func array(
    _ document: JSONDocument, of element: SQLType, key: String, _ context: ConversionContext
  ) throws(SQLError) -> StoredValue {
    let hint = "See the value of key \"\(key)\"."
    var level = [document]
    var dimensions: [Int] = []
    repeat {
      guard level.allSatisfy(isArray) else {
        throw SQLError(.invalidTextRepresentation, "expected JSON array", hint: hint)
      }
      let rows = try level.map { (row) throws(SQLError) in try row.children() }
      guard rows.allSatisfy({ $0.count == rows[0].count }) else {
        throw SQLError(
          .invalidTextRepresentation, "malformed JSON array",
          detail: "Multidimensional arrays must have sub-arrays with matching dimensions.", hint: hint)
      }
      guard dimensions.count < 6 else {
        throw SQLError(.programLimitExceeded, "number of array dimensions exceeds the maximum allowed (6)", hint: hint)
      }
      dimensions.append(rows[0].count)
      level = rows.flatMap { $0 }
    } while level.first.map(isArray) == true
    let texts = try level.map { (leaf) throws(SQLError) in
      TypeOutput.text(
        try value(leaf, element, base: .null, key: key, context), as: element, context: context.forElements)
    }
    return .text(ArrayText.text(ArrayText.Elements(dimensions: dimensions, texts: texts)))
  }

  private static func isArray(_ document: JSONDocument) -> Bool {
    if case .array = document.value { true } else { false }
  }
}
