import SQLTypes

/// The constructors, the predicate and the query functions of SQL/JSON. `JSONSyntax` and `JSONQueries` write their calls.
enum SQLJSONFunctions {
  static let all = constructors + queries

  static func duplicateKey(_ key: String) -> SQLError {
    SQLError(SQLState(rawValue: "22030"), "duplicate JSON object key value: \(JSONValue.quoted(key))")
  }

  /// The first two arguments of a constructor say whether it leaves out NULLs, and whether keys are unique. The others are JSON.
  private static let constructors: [ScalarFunction] = [
    ScalarFunction("pg_sql_json_array", -1, isStrict: false) { a, _ throws(SQLError) in
      let kept = (2..<a.count).filter { a.integer(0) == 0 || !a.isNull($0) }
      return .text("[" + kept.map { a.isNull($0) ? "null" : a.text($0) }.joined(separator: ", ") + "]")
    },
    ScalarFunction("pg_sql_json_object", -1, isStrict: false) { a, _ throws(SQLError) in
      var (members, keys) = ([String](), Set<[UInt8]>())
      for place in stride(from: 2, to: a.count, by: 2) {
        guard !a.isNull(place) else { throw SQLError(.nullValueNotAllowed, "null value not allowed for object key") }
        guard case let written = try a.json(place), !["object", "array"].contains(written.typeName),
          let key = written.unquotedText
        else { throw SQLError(.invalidParameterValue, "key value must be scalar, not array, composite, or json") }
        guard a.integer(1) == 0 || keys.insert(Array(key.utf8)).inserted else { throw duplicateKey(key) }
        if a.isNull(place + 1), a.integer(0) != 0 { continue }
        members.append("\(JSONValue.quoted(key)) : \(a.isNull(place + 1) ? "null" : a.text(place + 1))")
      }
      return .text("{" + members.joined(separator: ", ") + "}")
    },
    ScalarFunction("pg_json_unique", 1) { a, _ throws(SQLError) in
      if let key = repeatedKey(in: try JSONParser.parseKeepingOrder(a.text(0))) { throw duplicateKey(key) }
      return a[0]
    },
    ScalarFunction("pg_is_json", 3) { a, _ throws(SQLError) in
      do throws(SQLError) {
        _ = try TypeInput.parse(a.text(0), as: .json, context: .standard)
        if a.integer(2) != 0, repeatedKey(in: try JSONParser.parseKeepingOrder(a.text(0))) != nil {
          return .boolean(false)
        }
      } catch {
        guard error.errorClass == .data else { throw error }
        return .boolean(false)
      }
      let first = a.text(0).first { !$0.isWhitespace }
      return .boolean(["any", first == "{" ? "object" : first == "[" ? "array" : "scalar"].contains(a.text(1)))
    },
  ]

  private static func repeatedKey(in value: JSONValue) -> String? {
    var (open, keys) = ([value], Set<[UInt8]>())
    while let next = open.popLast() {
      if case .array(let elements) = next { open += elements }
      guard case .object(let members) = next else { continue }
      keys.removeAll()
      if let repeated = members.first(where: { !keys.insert(Array($0.key.utf8)).inserted }) { return repeated.key }
      open += members.map(\.value)
    }
    return nil
  }

  private static let queries: [ScalarFunction] = [
    query("exists") { _, items, _, _, _ throws(SQLError) in .boolean(!items.isEmpty) },
    query("value") { search, items, type, _, context throws(SQLError) in
      guard let item = items.first else { return nil }
      guard items.count == 1, item.typeName != "object", item.typeName != "array" else {
        throw SQLError(
          SQLState(rawValue: items.count == 1 ? "2203F" : "22034"),
          "JSON path expression in JSON_VALUE must return single scalar item")
      }
      guard var text = item.unquotedText else { return .null }
      if type == .json || type == .jsonb {
        text = item.text
      } else if case .boolean(let value) = item {
        text = value ? "t" : "f"
      } else if let moment = search.momentType.flatMap(SQLType.named) {
        text =
          TypeOutput.text(try TypeInput.parse(text, as: moment, context: context), as: moment, context: context) ?? text
      }
      return try TypeInput.parse(text, as: type, context: context)
    },
    query("query") { _, items, type, option, context throws(SQLError) in
      guard var item = items.first else { return nil }
      if option == "unconditional" || option == "conditional" && items.count > 1 {
        item = .array(items)
      } else if items.count > 1 {
        throw SQLError(
          SQLState(rawValue: "22034"),
          "JSON path expression in JSON_QUERY must return single item when no wrapper is requested",
          hint: "Use the WITH WRAPPER clause to wrap SQL/JSON items into an array.")
      }
      if case .string(let text) = item, option == "unquoted" {
        return try TypeInput.parse(text, as: type, context: context)
      }
      guard type.isArray || type.composite != nil, item.typeName != "string" else {
        return try TypeInput.parse(item.text, as: type, context: context)
      }
      return try JSONPopulation.value(JSONDocument(item.text), type, base: .null, key: "$", context)
    },
    // The document, whether errors count, the variables and their moments, and then the depth and the text of each path.
    ScalarFunction("pg_sql_json_table", -1) { a, context throws(SQLError) in
      var paths: [(depth: Int64, path: JSONPath)] = []
      for place in stride(from: 4, to: a.count, by: 2) {
        paths.append((a.integer(place), try context.jsonPath(a.text(place + 1))))
      }
      let (variables, moments) = (try a.json(2), try a.array(3).texts)
      var (rows, row) = ([String?](), [String?](repeating: nil, count: 2 * paths.count))
      func addRows(of place: Int, in document: JSONValue) throws(SQLError) {
        let search = JSONPathSearch(
          paths[place].path, variables: variables, moments: moments, zoned: context.conversion)
        let (items, error) = try search.items(in: document)
        if let error, a.integer(1) != 0 { throw error }
        let below = paths.indices.dropFirst(place + 1).prefix { paths[$0].depth > paths[place].depth }
        for (number, item) in items.enumerated() where error == nil {
          (row[2 * place], row[2 * place + 1]) = (item.text, String(number + 1))
          let count = rows.count
          for child in below where paths[child].depth == paths[place].depth + 1 { try addRows(of: child, in: item) }
          if rows.count == count { rows.append(ArrayText.text(row)) }
        }
        (row[2 * place], row[2 * place + 1]) = (nil, nil)
      }
      try addRows(of: 0, in: a.json(0))
      return .text(ArrayText.text(rows))
    },
  ]

  /// The arguments: the document, the path, the variables and their moments; for ON EMPTY and for ON ERROR whether to fail, and the
  /// value otherwise; the type and its modifier; the wrapper or `unquoted`.
  ///
  /// - Parameter result: nil if there is no item.
  private static func query(
    _ name: String,
    _ result:
      @escaping @Sendable (JSONPathSearch, [JSONValue], SQLType, String, ConversionContext) throws(SQLError) ->
      StoredValue?
  ) -> ScalarFunction {
    ScalarFunction("pg_sql_json_" + name, 11, isStrict: false) { a, context throws(SQLError) in
      guard !a.isNull(0), !a.isNull(1) else { return .null }
      let search = JSONPathSearch(
        try context.jsonPath(a.text(1)), variables: try a.json(2), moments: try a.array(3).texts,
        zoned: context.conversion)
      let (items, failure) = try search.items(in: a.json(0))
      do throws(SQLError) {
        if let failure, name != "exists" || search.exists(count: items.count, failure) == nil { throw failure }
        let type = a.type(8).with(modifier: Int32(truncatingIfNeeded: a.integer(9)))
        if let value = try result(search, items, type, a.text(10), context.conversion) { return value }
      } catch {
        guard a.integer(6) == 0, error.errorClass == .data else { throw error }
        return a[7]
      }
      guard a.integer(4) == 0 else {
        throw SQLError(SQLState(rawValue: "22035"), "no SQL/JSON item found for specified path")
      }
      return a[5]
    }
  }
}
