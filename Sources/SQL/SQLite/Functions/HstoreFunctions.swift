import SQLTypes

/// Functions of `hstore`.
enum HstoreFunctions {

  private static func pairs(_ a: SQLiteArguments, _ index: Int = 0) throws(SQLError) -> HstoreValue {
    try HstoreValue(parsing: a.text(index))
  }

  static let all: [ScalarFunction] = [
    ScalarFunction("pg_hstore_get", 2) { a, _ throws(SQLError) in .optional(try pairs(a)[a.text(1)]?.value) },
    ScalarFunction("pg_hstore_exists", 2) { a, _ throws(SQLError) in .boolean(try pairs(a)[a.text(1)] != nil) },
    ScalarFunction("pg_hstore_exists_all", 2) { a, _ throws(SQLError) in
      let pairs = try pairs(a)
      return .boolean(try a.array(1).texts.allSatisfy { $0.map { pairs[$0] != nil } ?? true })
    },
    ScalarFunction("pg_hstore_exists_any", 2) { a, _ throws(SQLError) in
      let pairs = try pairs(a)
      return .boolean(try a.array(1).texts.contains { $0.map { pairs[$0] != nil } ?? false })
    },
    ScalarFunction("pg_hstore_contains", 2) { a, _ throws(SQLError) in
      let outer = try pairs(a)
      return .boolean(try pairs(a, 1).pairs.allSatisfy { outer[$0.key] == $0 })
    },
    ScalarFunction("pg_hstore_concat", 2) { a, _ throws(SQLError) in
      .text(HstoreValue(try pairs(a, 1).pairs + pairs(a).pairs).text)
    },
    ScalarFunction("pg_hstore_delete", 2) { a, _ throws(SQLError) in
      let key = a.text(1)
      return .text(HstoreValue(try pairs(a).pairs.filter { $0.key != key }).text)
    },
    ScalarFunction("pg_hstore_keys", 1) { a, _ throws(SQLError) in .text(ArrayText.text(try pairs(a).pairs.map(\.key)))
    },
    ScalarFunction("pg_hstore_values", 1) { a, _ throws(SQLError) in
      .text(ArrayText.text(try pairs(a).pairs.map(\.value)))
    },
    ScalarFunction("pg_hstore_make", 2, isStrict: false) { a, _ throws(SQLError) in
      if a.isNull(0) { return .null }
      return .text(HstoreValue([.init(key: a.text(0), value: a.isNull(1) ? nil : a.text(1))]).text)
    },
    ScalarFunction("pg_hstore_from_array", 1) { a, _ throws(SQLError) in
      let texts = try a.array(0).texts
      guard texts.count % 2 == 0 else {
        throw SQLError(.arraySubscriptError, "array must have even number of elements")
      }
      return try make(stride(from: 0, to: texts.count, by: 2).map { (texts[$0], texts[$0 + 1]) })
    },
    ScalarFunction("pg_hstore_from_arrays", 2) { a, _ throws(SQLError) in
      let (keys, values) = (try a.array(0).texts, try a.array(1).texts)
      guard keys.count == values.count else {
        throw SQLError(.arraySubscriptError, "arrays must have same bounds")
      }
      return try make(Array(zip(keys, values)))
    },
    ScalarFunction("pg_hstore_to_json", 1) { a, _ throws(SQLError) in .text(try pairs(a).json.text) },
  ]

  private static func make(_ pairs: [(String?, String?)]) throws(SQLError) -> StoredValue {
    var made: [HstoreValue.Pair] = []
    for (key, value) in pairs {
      guard let key else { throw SQLError(.nullValueNotAllowed, "null value not allowed for hstore key") }
      made.append(HstoreValue.Pair(key: key, value: value))
    }
    return .text(HstoreValue(made).text)
  }
}
