import SQLTypes

/// The JSON functions before feature level 29, which stored expressions still call. They rewrite numbers and escapes.
enum FormerJSONFunctions {
  static let all = readers + writers

  /// A function of the value at a path, which is the argument at `path` if there is one.
  private static func reading(
    _ names: String, _ signature: String, path: Int = 1,
    _ body: @escaping @Sendable (JSONValue, MySQLArguments) -> StoredValue
  ) -> MySQLFunction {
    MySQLFunction(names, signature) { a in
      guard let document = a.json(0),
        let value = path < a.count ? FormerDocumentPath(a.text(path))?.values(in: document).first : document
      else { return .null }
      return body(value, a)
    }
  }

  private static let readers: [MySQLFunction] = [
    reading("json_extract", "tt*t>j", path: .max) { document, a in
      let paths = a.values.indices.dropFirst().compactMap { FormerDocumentPath(a.text($0)) }
      let found = paths.flatMap { $0.values(in: document) }
      return found.isEmpty
        ? .null : .text(paths.count > 1 || paths[0].hasWildcard ? JSONValue.array(found).text : found[0].text)
    },
    reading("json_value", "tt>t") { value, _ in
      if case .boolean(let truth) = value { return .text(truth ? "1" : "0") }
      return StoredValue(value.isScalar ? value.unquotedText : nil)
    },
    reading("json_query", "tt>j") { value, _ in value.isScalar ? .null : .text(value.text) },
    reading("json_length", "t|t>i") { value, _ in StoredValue(value.isScalar ? 1 : value.children.count) },
    reading("json_depth", "t>i") { value, _ in StoredValue(value.depth) },
    reading("json_keys", "t|t>j") { value, _ in
      guard case .object(let members) = value else { return .null }
      return .text(JSONValue.array(members.map { .string($0.key) }).text)
    },
    reading("json_type", "t>t") { value, _ in
      guard case .number(let number) = value else { return .text(value.typeName.uppercased()) }
      return .text(number.scale == 0 ? "INTEGER" : "DOUBLE")
    },
    reading("json_contains", "tt|t>i", path: 2) { value, a in a.json(1).map { .boolean(value.includes($0)) } ?? .null },
    reading("json_overlaps", "tt>i", path: .max) { value, a in
      a.json(1).map { .boolean(!Set(value.asArray).isDisjoint(with: $0.asArray)) } ?? .null
    },
    reading("json_exists", "tt>i", path: .max) { document, a in
      FormerDocumentPath(a.text(1)).map { .boolean(!$0.values(in: document).isEmpty) } ?? .null
    },
    reading("json_contains_path", "ttt*t>i", path: .max) { document, a in
      let found = a.values.indices.dropFirst(2).map {
        FormerDocumentPath(a.text($0))?.values(in: document).isEmpty == false
      }
      return .boolean(a.text(1).lowercased() == "all" ? !found.contains(false) : found.contains(true))
    },
    reading("json_pretty,json_detailed", "t>j") { value, _ in .text(value.prettyText) },
    MySQLFunction("json_valid", "t>i") { a in .boolean(a.json(0) != nil) },
    MySQLFunction("json_quote", "t>t") { a in .text(JSONValue.string(a.text(0)).text) },
    MySQLFunction("json_unquote", "t>t") { a in
      guard case .string(let text)? = a.json(0) else { return a[0] }
      return .text(text)
    },
  ]

  /// A function of a document and pairs of a path and a value.
  private static func changing(
    _ name: String, _ change: @escaping @Sendable (_ old: JSONValue?, _ new: JSONValue) -> JSONValue?
  ) -> MySQLFunction {
    MySQLFunction(name, "ttj*tj>j", acceptsNull: true) { a in
      var document = a.json(0)
      for place in stride(from: 1, to: a.count, by: 2) where document != nil {
        document = FormerDocumentPath(a.text(place))?.changing(document) { change($0, a.json(place + 1) ?? .null) }
      }
      return StoredValue(document?.text)
    }
  }

  private static func merging(_ names: String, isPatch: Bool) -> MySQLFunction {
    MySQLFunction(names, "tt*t>j") { a in
      let documents = a.values.indices.compactMap(a.json)
      guard documents.count == a.count, let first = documents.first else { return .null }
      return .text(documents.dropFirst().reduce(first) { $0.merged($1, isPatch: isPatch) }.text)
    }
  }

  private static let writers: [MySQLFunction] = [
    changing("json_set") { $1 }, changing("json_insert") { $0 ?? $1 },
    changing("json_replace") { $0 == nil ? nil : $1 },
    changing("json_array_append") { old, new in old.map { .array($0.asArray + [new]) } },
    merging("json_merge_patch", isPatch: true), merging("json_merge_preserve,json_merge", isPatch: false),
    MySQLFunction("json_remove", "tt*t>j") { a in
      StoredValue(
        a.values.indices.dropFirst().reduce(a.json(0)) { FormerDocumentPath(a.text($1))?.changing($0) { _ in nil } }?
          .text)
    },
    MySQLFunction("json_array", "*j>j", acceptsNull: true) { a in
      .text("[" + a.values.map { $0.textValue ?? "null" }.joined(separator: ", ") + "]")
    },
    MySQLFunction("json_object", "*tj>j", acceptsNull: true) { a in
      let members = stride(from: 0, to: a.count, by: 2).map {
        "\(JSONValue.string(a.text($0)).text): \(a[$0 + 1].textValue ?? "null")"
      }
      return .text("{" + members.joined(separator: ", ") + "}")
    },
    MySQLFunction("json_text", "j>t", acceptsNull: true) { a in .text(a[0].textValue ?? "null") },
  ]
}

extension MySQLArguments {
  fileprivate func json(_ place: Int) -> JSONValue? {
    try? readsEscapedZero ? JSONParser.parseAcceptingZero(text(place)) : JSONParser.parseKeepingOrder(text(place))
  }
}

extension JSONValue {
  fileprivate var isScalar: Bool { typeName != "array" && typeName != "object" }
  fileprivate var asArray: [JSONValue] { typeName == "array" ? children : [self] }
  fileprivate var depth: Int { 1 + (children.map(\.depth).max() ?? 0) }

  fileprivate func includes(_ other: JSONValue) -> Bool {
    switch (self, other) {
    case (.array(let elements), _): other.asArray.allSatisfy { wanted in elements.contains { $0.includes(wanted) } }
    case (.object(let members), .object(let others)):
      others.allSatisfy { wanted in members.contains { $0.key == wanted.key && $0.value.includes(wanted.value) } }
    default: self == other
    }
  }

  /// A patch (RFC 7396) replaces and removes members; otherwise all values are kept.
  fileprivate func merged(_ other: JSONValue, isPatch: Bool) -> JSONValue {
    guard case .object(var members) = self, case .object(let others) = other else {
      return isPatch ? other : .array(asArray + other.asArray)
    }
    for new in others {
      let old = members.drop { $0.key != new.key }.prefix(1)
      let value = old.first?.value.merged(new.value, isPatch: isPatch) ?? new.value
      members.replaceSubrange(old.indices, with: isPatch && value == .null ? [] : [Member(key: new.key, value: value)])
    }
    return .object(members)
  }
}
