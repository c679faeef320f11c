import SQLTypes

/// Members of JSON documents as records and arrays, for `jsonb_each`, `json_populate_record` and their kin. The text of a
/// jsonb value is a json value with the same members.
enum JSONMemberFunctions {
  static let all: [ScalarFunction] = [
    ScalarFunction("pg_jsonb_keys", 1) { a, _ throws(SQLError) in array(try keys(a.json(0), "jsonb_object_keys")) },
    ScalarFunction("pg_json_keys", 1) { a, _ throws(SQLError) in
      array(try keys(JSONDocument(a.text(0)).value, "json_object_keys"))
    },
    // (document, the function's name): records of key and value.
    ScalarFunction("pg_json_members", 2) { a, _ throws(SQLError) in
      let (document, name) = (try JSONDocument(a.text(0)), a.text(1))
      let members = try zip(keys(document.value, name), document.children())
      return array(members.map { RecordText.text([$0, name.hasSuffix("text") ? $1.unquotedText : $1.text]) })
    },
    // (type, base, object): a record.
    ScalarFunction("pg_json_record", 3, isStrict: false) { a, context throws(SQLError) in
      guard !a.isNull(2), let form = a.type(0).composite else { return a[1] }
      return try JSONPopulation.record(JSONDocument(a.text(2)), form, base: a[1], context.conversion)
    },
    // (type, base, array of objects): an array of records.
    ScalarFunction("pg_json_records", 3, isStrict: false) { a, context throws(SQLError) in
      guard !a.isNull(2), let form = a.type(0).composite else { return .null }
      let document = try JSONDocument(a.text(2))
      guard case .array = document.value else {
        throw SQLError(.invalidParameterValue, "cannot make records of a JSON value that is not an array")
      }
      return array(
        try document.children().map { (object) throws(SQLError) in
          try JSONPopulation.record(object, form, base: a[1], context.conversion).textValue
        })
    },
  ]

  private static func array(_ texts: [String?]) -> StoredValue { .text(ArrayText.text(texts)) }

  private static func keys(_ value: JSONValue, _ function: String) throws(SQLError) -> [String] {
    guard case .object(let members) = value else {
      let kind = if case .array = value { "an array" } else { "a scalar" }
      throw SQLError(.invalidParameterValue, "cannot call \(function) on \(kind)")
    }
    return members.map(\.key)
  }
}
