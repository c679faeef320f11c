/// Converts SQL values to JSON (`to_json`, `to_jsonb` and the functions that build documents).
package enum JSONConversion {
  /// The jsonb value of a stored value.
  package static func value(
    _ value: StoredValue, _ type: SQLType, _ context: ConversionContext
  ) throws(SQLError) -> JSONValue {
    if value.isNull { return .null }
    if type.oid == SQLType.jsonb.oid || type.oid == SQLType.json.oid {
      return try JSONParser.parse(value.textValue ?? "")
    }
    if type.oid == SQLType.bool.oid { return .boolean(value.integerValue != 0) }
    if let number = number(value, type) { return .number(try NumericValue(parsing: number)) }
    if type.oid == SQLType.hstore.oid { return try HstoreValue(parsing: value.textValue ?? "").json }
    if type.composite != nil { return try JSONParser.parse(jsonText(value, type, context)) }
    if let element = type.elementType, case .text(let text) = value {
      let elements = try self.elements(text, type)
      var values: [JSONValue] = []
      for item in elements.texts { values.append(try self.value(stored(item, element, context), element, context)) }
      var rest = values[...]
      return nested(elements.dimensions[...], &rest) { .array($0) }
    }
    return .string(text(value, type, context))
  }

  /// Converts a stored value to text of type json; a json value is not changed.
  /// - Parameter breaksLines: whether the elements of an outermost array with several dimensions are on separate lines.
  package static func jsonText(
    _ value: StoredValue, _ type: SQLType, _ context: ConversionContext, breaksLines: Bool = false
  ) throws(SQLError) -> String {
    if value.isNull { return "null" }
    if case .text(let text) = value, type.oid == SQLType.json.oid || type.oid == SQLType.jsonb.oid { return text }
    if type.oid == SQLType.bool.oid { return value.integerValue != 0 ? "true" : "false" }
    if let number = number(value, type) { return number }
    if type.oid == SQLType.hstore.oid { return try self.value(value, type, context).text }
    if let form = type.composite {
      var members: [String] = []
      for (field, attribute) in zip(form.fields(value, context), form.attributes) {
        members.append(try JSONValue.quoted(attribute.name) + ":" + jsonText(field, attribute.type, context))
      }
      return "{" + members.joined(separator: breaksLines ? ",\n " : ",") + "}"
    }
    if let element = type.elementType, case .text(let text) = value {
      let elements = try self.elements(text, type)
      var texts: [String] = []
      for item in elements.texts { texts.append(try jsonText(stored(item, element, context), element, context)) }
      if breaksLines, !elements.dimensions.isEmpty {
        let size = texts.count / elements.dimensions[0]
        let rows = (0..<elements.dimensions[0]).map { row in
          var rest = texts[row * size..<(row + 1) * size]
          return nested(elements.dimensions.dropFirst(), &rest) { "[" + $0.joined(separator: ",") + "]" }
        }
        return "[" + rows.joined(separator: ",\n ") + "]"
      }
      var rest = texts[...]
      return nested(elements.dimensions[...], &rest) { "[" + $0.joined(separator: ",") + "]" }
    }
    return JSONValue.quoted(text(value, type, context))
  }

  /// The text of a stored value used as an object's key, nil for NULL.
  package static func keyText(_ value: StoredValue, _ type: SQLType, _ context: ConversionContext) -> String? {
    if value.isNull { return nil }
    if type.oid == SQLType.bool.oid { return value.integerValue != 0 ? "true" : "false" }
    return text(value, type, context)
  }

  private static func elements(_ text: String, _ type: SQLType) throws(SQLError) -> ArrayText.Elements {
    let isVector = type.oid == SQLType.int2vector.oid || type.oid == SQLType.oidvector.oid
    return isVector ? ArrayText.parseVector(text) : try ArrayText.parse(text)
  }

  private static func stored(
    _ text: String?, _ type: SQLType, _ context: ConversionContext
  ) throws(SQLError) -> StoredValue {
    guard let text else { return .null }
    return try TypeInput.parse(text, as: type, context: context.forElements)
  }

  /// Nests elements in row-major order into arrays.
  private static func nested<Part>(
    _ dimensions: ArraySlice<Int>, _ rest: inout ArraySlice<Part>, _ join: ([Part]) -> Part
  ) -> Part {
    if dimensions.isEmpty, let only = rest.popFirst() { return only }
    var parts: [Part] = []
    for _ in 0..<(dimensions.first ?? 0) { parts.append(nested(dimensions.dropFirst(), &rest, join)) }
    return join(parts)
  }

  /// The text of a number valid in JSON; nil for NaN, infinite values and other types.
  private static func number(_ value: StoredValue, _ type: SQLType) -> String? {
    switch type.oid {
    case SQLType.int2.oid, SQLType.int4.oid, SQLType.int8.oid, SQLType.float4.oid, SQLType.float8.oid,
      SQLType.numeric.oid:
      guard let text = TypeOutput.text(value, as: type, context: .standard), text.utf8.last.map(isDigit) == true else {
        return nil
      }
      return text
    default: return nil
    }
  }

  /// Dates and timestamps in ISO 8601, whatever the session's style; other types as printed.
  private static func text(_ value: StoredValue, _ type: SQLType, _ context: ConversionContext) -> String {
    var context = context
    if type.category != .range { context.dateStyle = .iso }
    let text = TypeOutput.text(value, as: type, context: context) ?? ""
    guard type.oid == SQLType.timestamp.oid || type.oid == SQLType.timestamptz.oid, let blank = text.firstIndex(of: " ")
    else { return text }
    var result = text
    result.replaceSubrange(blank...blank, with: "T")
    guard type.oid == SQLType.timestamptz.oid else { return result }
    let hasMinutes = result.dropFirst(11).drop { $0 != "+" && $0 != "-" }.contains(":")
    if hasMinutes { return result }
    if let space = result.firstIndex(of: " ") { return result[..<space] + ":00" + result[space...] }
    return result + ":00"
  }
}
