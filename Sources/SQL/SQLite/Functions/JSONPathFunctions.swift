import SQLTypes

/// `jsonb_path_…(document, path, vars, silent)`.
enum JSONPathFunctions {
  static let all: [ScalarFunction] = ["exists", "match", "query", "query_array", "query_first"].flatMap { name in
    ["", "_tz"].map { suffix in
      ScalarFunction("pg_jsonb_path_\(name)\(suffix)", -1) { a, context throws(SQLError) in
        let search = JSONPathSearch(
          try context.jsonPath(a.text(1)), variables: a.count > 2 ? try a.json(2) : .object([]),
          zoned: suffix.isEmpty ? nil : context.conversion)
        return try result(name, search, a.json(0), isSilent: a.count > 3 && a.integer(3) != 0)
      }
    }
  }

  private static func result(_ name: String, _ search: JSONPathSearch, _ document: JSONValue, isSilent: Bool)
    throws(SQLError) -> StoredValue
  {
    let (items, error) = try search.items(in: document)
    if name == "exists", let exists = search.exists(count: items.count, error) { return .boolean(exists) }
    if let error, !isSilent { throw error }
    switch name {
    case "query": return .text(ArrayText.text(items.map(\.text)))
    case "query_array": return .text(JSONValue.array(items).text)
    case "query_first": return .optional(items.first?.text)
    case "match" where items == [.boolean(true)] || items == [.boolean(false)]:
      return .boolean(items == [.boolean(true)])
    case "match" where !isSilent && items != [.null]:
      throw SQLError(SQLState(rawValue: "22038"), "single boolean result is expected")
    default: return .null
    }
  }
}
