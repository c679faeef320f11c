import SQLTypes

/// Operators and functions of jsonb and json.
enum JSONFunctions {
  static let all: [ScalarFunction] = access + documentAccess + predicates + changes + builders + casts

  private static func stored(_ value: JSONValue?) -> StoredValue { value.map { .text($0.text) } ?? .null }

  private static func unquoted(_ value: JSONValue?) -> StoredValue { .optional(value?.unquotedText) }

  private static func path(_ a: SQLiteArguments, _ index: Int) throws(SQLError) -> [String]? {
    let texts = try a.array(index).texts
    let steps = texts.compactMap { $0 }
    return steps.count == texts.count ? steps : nil
  }

  /// `->`, `->>`, `#>`, `#>>` of jsonb.
  private static let access: [ScalarFunction] = {
    let member: @Sendable (SQLiteArguments) throws(SQLError) -> JSONValue? = { a throws(SQLError) in
      try JSONBText(a.utf8(0)).member(a.text(1))?.parsed()
    }
    let element: @Sendable (SQLiteArguments) throws(SQLError) -> JSONValue? = { a throws(SQLError) in
      let json = try a.json(0)
      let index = Int(clamping: a.integer(1))
      switch json {
      case .array, .object: return json.element(index)
      // jsonb treats a scalar as an array with one element.
      default: return index == 0 || index == -1 ? json : nil
      }
    }
    let atPath: @Sendable (SQLiteArguments) throws(SQLError) -> JSONValue? = { a throws(SQLError) in
      guard let path = try path(a, 1) else { return nil }
      return try JSONBText(a.utf8(0)).value(at: path)
    }
    return [
      ScalarFunction("pg_jsonb_field", 2) { a, _ throws(SQLError) in stored(try member(a)) },
      ScalarFunction("pg_jsonb_field_text", 2) { a, _ throws(SQLError) in unquoted(try member(a)) },
      ScalarFunction("pg_jsonb_element", 2) { a, _ throws(SQLError) in stored(try element(a)) },
      ScalarFunction("pg_jsonb_element_text", 2) { a, _ throws(SQLError) in unquoted(try element(a)) },
      ScalarFunction("pg_jsonb_path", 2) { a, _ throws(SQLError) in stored(try atPath(a)) },
      ScalarFunction("pg_jsonb_path_text", 2) { a, _ throws(SQLError) in unquoted(try atPath(a)) },
    ]
  }()

  /// The same for json, which keeps the original text of its parts.
  private static let documentAccess: [ScalarFunction] = {
    func both(
      _ name: String, _ count: Int, _ find: @escaping @Sendable (SQLiteArguments) throws(SQLError) -> JSONDocument?
    ) -> [ScalarFunction] {
      [
        ScalarFunction("pg_json_\(name)", count) { a, _ throws(SQLError) in .optional(try find(a)?.text) },
        ScalarFunction("pg_json_\(name)_text", count) { a, _ throws(SQLError) in .optional(try find(a)?.unquotedText) },
      ]
    }
    return both("field", 2) { a throws(SQLError) in try JSONDocument(a.text(0)).member(a.text(1)) }
      + both("element", 2) { a throws(SQLError) in
        try JSONDocument(a.text(0)).element(Int(clamping: a.integer(1)))
      }
      + both("path", 2) { a throws(SQLError) in
        guard let path = try path(a, 1) else { return nil }
        return try JSONDocument(a.text(0)).value(at: path)
      }
      + both("extract_path", -1) { a throws(SQLError) in
        try JSONDocument(a.text(0)).value(at: (1..<max(1, a.count)).map { a.text($0) })
      } + [
        ScalarFunction("pg_json_strip_nulls", 1) { a, _ throws(SQLError) in
          .text(try JSONDocument(a.text(0)).strippingNulls())
        }
      ]
  }()

  private static let predicates: [ScalarFunction] = [
    ScalarFunction("pg_jsonb_contains", 2) { a, _ throws(SQLError) in .boolean(try a.json(0).contains(a.json(1))) },
    ScalarFunction("pg_jsonb_exists", 2) { a, _ throws(SQLError) in .boolean(try a.json(0).exists(a.text(1))) },
    ScalarFunction("pg_jsonb_exists_any", 2) { a, _ throws(SQLError) in
      let json = try a.json(0)
      return .boolean(try a.array(1).texts.contains { $0.map(json.exists) ?? false })
    },
    ScalarFunction("pg_jsonb_exists_all", 2) { a, _ throws(SQLError) in
      let json = try a.json(0)
      return .boolean(try a.array(1).texts.allSatisfy { $0.map(json.exists) ?? true })
    },
    ScalarFunction("pg_jsonb_typeof", 1) { a, _ throws(SQLError) in .text(try a.json(0).typeName) },
    ScalarFunction("pg_jsonb_array_length", 1) { a, _ throws(SQLError) in
      switch try a.json(0) {
      case .array(let elements): return .int(elements.count)
      case .object: throw SQLError(.invalidParameterValue, "cannot get array length of a non-array")
      default: throw SQLError(.invalidParameterValue, "cannot get array length of a scalar")
      }
    },
    ScalarFunction("pg_jsonb_extract_path", -1) { a, _ throws(SQLError) in
      stored(try a.json(0).value(at: (1..<max(1, a.count)).map { a.text($0) }))
    },
    ScalarFunction("pg_jsonb_extract_path_text", -1) { a, _ throws(SQLError) in
      unquoted(try a.json(0).value(at: (1..<max(1, a.count)).map { a.text($0) }))
    },
    ScalarFunction("pg_jsonb_pretty", 1) { a, _ throws(SQLError) in .text(try a.json(0).prettyText) },
  ]

  private static func change(
    _ a: SQLiteArguments, _ change: JSONValue.Change
  ) throws(SQLError) -> StoredValue {
    let steps = try list(a, 1)
    return stored(try a.json(0).changing(steps, with: change))
  }

  /// The elements of an array of one dimension.
  private static func list(_ a: SQLiteArguments, _ index: Int) throws(SQLError) -> [String?] {
    let array = try a.array(index)
    if array.dimensions.count > 1 { throw SQLError(.arraySubscriptError, "wrong number of array subscripts") }
    return array.texts
  }

  private static let changes: [ScalarFunction] = [
    ScalarFunction("pg_jsonb_concat", 2) { a, _ throws(SQLError) in stored(try a.json(0).concatenated(a.json(1))) },
    ScalarFunction("pg_jsonb_delete", 2) { a, _ throws(SQLError) in stored(try a.json(0).deleting([a.text(1)])) },
    ScalarFunction("pg_jsonb_delete_element", 2) { a, _ throws(SQLError) in
      stored(try a.json(0).deleting(index: Int(clamping: a.integer(1))))
    },
    ScalarFunction("pg_jsonb_delete_keys", 2) { a, _ throws(SQLError) in
      stored(try a.json(0).deleting(list(a, 1).compactMap { $0 }))
    },
    ScalarFunction("pg_jsonb_delete_path", 2) { a, _ throws(SQLError) in try change(a, .delete) },
    ScalarFunction("pg_jsonb_set", -1) { a, _ throws(SQLError) in
      try change(a, .set(a.json(2), creates: a.count < 4 || a.integer(3) != 0))
    },
    ScalarFunction("pg_jsonb_insert", -1) { a, _ throws(SQLError) in
      try change(a, .insert(a.json(2), after: a.count > 3 && a.integer(3) != 0))
    },
    setLax("pg_jsonb_set_lax", refusesNull: false), setLax("pg_jsonb_set_lax_24", refusesNull: true),
    ScalarFunction("pg_jsonb_strip_nulls", 1) { a, _ throws(SQLError) in stored(try a.json(0).strippingNulls()) },
  ]

  /// - Parameter refusesNull: whether NULL as the treatment is an error even if the value is not NULL.
  private static func setLax(_ name: String, refusesNull: Bool) -> ScalarFunction {
    ScalarFunction(name, -1, isStrict: false) { a, _ throws(SQLError) in
      if a.isNull(0) || a.isNull(1) || (a.count > 3 && a.isNull(3)) { return .null }
      let creates = a.count < 4 || a.integer(3) != 0
      if !a.isNull(2), !(refusesNull && a.count > 4 && a.isNull(4)) {
        return try change(a, .set(a.json(2), creates: creates))
      }
      switch a.count > 4 ? (a.isNull(4) ? "" : a.text(4)) : "use_json_null" {
      case "use_json_null": return try change(a, .set(.null, creates: creates))
      case "delete_key": return try change(a, .delete)
      case "return_target": return a[0]
      case "raise_exception":
        throw SQLError(
          .nullValueNotAllowed, "JSON value must not be null",
          detail: "Exception was raised because null_value_treatment is \"raise_exception\".")
      default:
        throw SQLError(
          .invalidParameterValue,
          "null_value_treatment must be \"delete_key\", \"return_target\", \"use_json_null\", or \"raise_exception\"")
      }
    }
  }

  private static func key(
    _ type: SQLType, _ value: StoredValue, _ position: Int, _ context: SessionContext, isBinary: Bool
  ) throws(SQLError) -> String {
    guard let text = JSONConversion.keyText(value, type, context.conversion) else {
      if isBinary { throw SQLError(.invalidParameterValue, "argument \(position): key must not be null") }
      throw SQLError(
        .invalidParameterValue, "argument \(position) cannot be null", hint: "Object keys should be text.")
    }
    if type.isArray || [SQLType.json.oid, SQLType.jsonb.oid, SQLType.record.oid].contains(type.oid) {
      throw SQLError(.invalidParameterValue, "key value must be scalar, not array, composite, or json")
    }
    return text
  }

  private static func oddArguments(_ name: String) -> SQLError {
    SQLError(
      .invalidParameterValue, "argument list must have even number of elements",
      hint: "The arguments of \(name)() must consist of alternating keys and values.")
  }

  private static let builders: [ScalarFunction] = [
    ScalarFunction("pg_to_jsonb", 2, isStrict: false) { a, context throws(SQLError) in
      a.isNull(1) ? .null : stored(try JSONConversion.value(a[1], a.type(0), context.conversion))
    },
    ScalarFunction("pg_to_json", 2, isStrict: false) { a, context throws(SQLError) in
      a.isNull(1) ? .null : .text(try JSONConversion.jsonText(a[1], a.type(0), context.conversion))
    },
    ScalarFunction("pg_jsonb_build_object", -1, isStrict: false) { a, context throws(SQLError) in
      let pairs = a.typed()
      if pairs.count % 2 != 0 { throw oddArguments("jsonb_build_object") }
      var members: [JSONValue.Member] = []
      for index in stride(from: 0, to: pairs.count, by: 2) {
        let key = try key(pairs[index].type, pairs[index].value, index + 1, context, isBinary: true)
        let value = try JSONConversion.value(pairs[index + 1].value, pairs[index + 1].type, context.conversion)
        members.append(JSONValue.Member(key: key, value: value))
      }
      return stored(.object(normalizing: members))
    },
    ScalarFunction("pg_json_build_object", -1, isStrict: false) { a, context throws(SQLError) in
      let pairs = a.typed()
      if pairs.count % 2 != 0 { throw oddArguments("json_build_object") }
      var parts: [String] = []
      for index in stride(from: 0, to: pairs.count, by: 2) {
        let key = try key(pairs[index].type, pairs[index].value, index + 1, context, isBinary: false)
        let value = try JSONConversion.jsonText(pairs[index + 1].value, pairs[index + 1].type, context.conversion)
        parts.append("\(JSONValue.quoted(key)) : \(value)")
      }
      return .text("{" + parts.joined(separator: ", ") + "}")
    },

    // The names and values of a row's columns. Checks that older versions have stored may call it.
    ScalarFunction("pg_json_row", -1, isStrict: false) { a, context throws(SQLError) in
      let pairs = a.typed()
      var members: [String] = []
      for index in stride(from: 0, to: pairs.count - 1, by: 2) {
        let value = try JSONConversion.jsonText(pairs[index + 1].value, pairs[index + 1].type, context.conversion)
        members.append(JSONValue.quoted(pairs[index].value.textValue ?? "") + ":" + value)
      }
      return .text("{" + members.joined(separator: ",") + "}")
    },
    ScalarFunction("pg_jsonb_build_array", -1, isStrict: false) { a, context throws(SQLError) in
      var elements: [JSONValue] = []
      for (type, value) in a.typed() { elements.append(try JSONConversion.value(value, type, context.conversion)) }
      return stored(.array(elements))
    },
    ScalarFunction("pg_json_build_array", -1, isStrict: false) { a, context throws(SQLError) in
      var parts: [String] = []
      for (type, value) in a.typed() { parts.append(try JSONConversion.jsonText(value, type, context.conversion)) }
      return .text("[" + parts.joined(separator: ", ") + "]")
    },
    ScalarFunction("pg_jsonb_object", -1) { a, _ throws(SQLError) in
      let members = try pairs(a).map { JSONValue.Member(key: $0.key, value: $0.value.map { .string($0) } ?? .null) }
      return stored(.object(normalizing: members))
    },
    ScalarFunction("pg_json_object", -1) { a, _ throws(SQLError) in
      let members = try pairs(a).map { "\(JSONValue.quoted($0.key)) : \($0.value.map(JSONValue.quoted) ?? "null")" }
      return .text("{" + members.joined(separator: ", ") + "}")
    },
    ScalarFunction("pg_array_to_json", -1) { a, context throws(SQLError) in
      .text(
        try JSONConversion.jsonText(
          a[1], a.type(0), context.conversion, breaksLines: a.count > 3 && a.integer(3) != 0))
    },
  ]

  /// Keys and values of `json_object`: from one array in turn, from one of pairs, or from two arrays.
  private static func pairs(_ a: SQLiteArguments) throws(SQLError) -> [(key: String, value: String?)] {
    let first = try a.array(0)
    var keys = first.texts
    var values: [String?] = []
    if a.count > 1 {
      let second = try a.array(1)
      guard first.dimensions.count <= 1, second.dimensions.count <= 1 else {
        throw SQLError(.arraySubscriptError, "wrong number of array subscripts")
      }
      values = second.texts
      if keys.count != values.count { throw SQLError(.arraySubscriptError, "mismatched array dimensions") }
    } else {
      switch first.dimensions.count {
      case 0, 1:
        if keys.count % 2 != 0 {
          throw SQLError(.arraySubscriptError, "array must have even number of elements")
        }
      case 2: if first.dimensions[1] != 2 { throw SQLError(.arraySubscriptError, "array must have two columns") }
      default: throw SQLError(.arraySubscriptError, "wrong number of array subscripts")
      }
      values = stride(from: 1, to: keys.count, by: 2).map { keys[$0] }
      keys = stride(from: 0, to: keys.count, by: 2).map { keys[$0] }
    }
    var pairs: [(key: String, value: String?)] = []
    for (key, value) in zip(keys, values) {
      guard let key else { throw SQLError(.nullValueNotAllowed, "null value not allowed for object key") }
      pairs.append((key, value))
    }
    return pairs
  }

  private static func number(_ a: SQLiteArguments, _ type: String) throws(SQLError) -> NumericValue {
    let json = try a.json(0)
    guard case .number(let value) = json else {
      throw SQLError(.invalidParameterValue, "cannot cast jsonb \(castName(json)) to type \(type)")
    }
    return value
  }

  private static func castName(_ json: JSONValue) -> String {
    if case .number = json { return "numeric" }
    return json.typeName
  }

  private static let casts: [ScalarFunction] = [
    ScalarFunction("pg_jsonb_to_bool", 1) { a, _ throws(SQLError) in
      let json = try a.json(0)
      guard case .boolean(let value) = json else {
        throw SQLError(.invalidParameterValue, "cannot cast jsonb \(castName(json)) to type boolean")
      }
      return .boolean(value)
    },
    ScalarFunction("pg_jsonb_to_numeric", 1) { a, _ throws(SQLError) in .numeric(try number(a, "numeric")) },
    ScalarFunction("pg_jsonb_to_int2", 1) { a, _ throws(SQLError) in
      .integer(try number(a, "smallint").integer(as: .int2))
    },
    ScalarFunction("pg_jsonb_to_int4", 1) { a, _ throws(SQLError) in
      .integer(try number(a, "integer").integer(as: .int4))
    },
    ScalarFunction("pg_jsonb_to_int8", 1) { a, _ throws(SQLError) in
      .integer(try number(a, "bigint").integer(as: .int8))
    },
    ScalarFunction("pg_jsonb_to_float4", 1) { a, _ throws(SQLError) in
      .float(try FloatText.parseFloat(number(a, "real").text))
    },
    ScalarFunction("pg_jsonb_to_float8", 1) { a, _ throws(SQLError) in
      .float(try number(a, "double precision").double())
    },
  ]
}
