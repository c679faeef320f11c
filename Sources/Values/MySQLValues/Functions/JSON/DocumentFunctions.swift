import SQLTypes

/// The JSON functions, from feature level 29 on. A document or path that is not valid gives NULL.
enum DocumentFunctions {
  static let all: [MySQLFunction] = Array(
    [readers, searches, comparisons, writers, makers, [DocumentTable.function], withDuplicateKeys].joined())

  /// From `StoredGeneration` 25 on, a path finds all members with the same key, and their order does not count.
  private static let withDuplicateKeys = (readers + searches + comparisons).filter {
    MySQLFunction.readersOfDuplicateKeys.contains($0.name)
  }.map { function in
    MySQLFunction("_all_" + function.name, function.signature, acceptsNull: function.acceptsNull) {
      a throws(SQLError) in
      var arguments = a
      arguments.readsDuplicateKeys = true
      return try function.body?(arguments) ?? .null
    }
  }

  /// A function of the value at a path without wildcards, which is the argument at `path` if there is one.
  private static func reading(
    _ names: String, _ signature: String, path: Int = .max,
    _ body: @escaping @Sendable (Document, MySQLArguments) -> StoredValue
  ) -> MySQLFunction {
    MySQLFunction(names, signature) { a in a.part(of: a.document(0), at: path).map { body($0, a) } ?? .null }
  }

  private static let readers: [MySQLFunction] = [
    MySQLFunction("json_length", "t|t>i") { a in
      let document = a.document(0) ?? a.document(0, .firstValue).flatMap { $0.isScalar ? $0 : nil }
      return StoredValue(a.part(of: document, at: 1).map { $0.isScalar ? 1 : $0.children.count })
    },
    reading("json_depth", "t>i") { value, _ in StoredValue(value.depth) },
    reading("json_keys", "t|t>j", path: 1) { value, _ in
      var seen: Set<ArraySlice<UInt8>> = []
      let keys = value.keys.filter { seen.insert($0).inserted }
      return value.kind == .object ? .text(Document.array(keys.map(Document.string)).text()) : .null
    },
    reading("json_type", "t>t") { value, _ in
      .text(
        value.kind != .number ? value.kind.rawValue.uppercased() : value.source.contains(0x2e) ? "DOUBLE" : "INTEGER")
    },
    reading("json_pretty,json_detailed", "t|i>j") { value, a in
      .text(value.detailedText(indent: String(repeating: " ", count: min(8, max(0, a.count > 1 ? a.wrapped(1) : 4)))))
    },
    reading("json_compact", "t>j") { value, _ in .text(value.text(blank: "")) },
    reading("json_loose", "t>j") { value, _ in .text(value.text()) },
    reading("json_normalize", "t>j") { value, a in .text(a.normalized(value)) },
    MySQLFunction("json_valid", "t>i") { a in .boolean(a.document(0) != nil) },
    MySQLFunction("json_unquote", "t>t") { a in
      guard let value = a.document(0, .firstValue), value.kind == .string else { return a[0] }
      return .text(value.unquoted)
    },
  ]

  private static let searches: [MySQLFunction] = [
    reading("json_extract", "tt*t>j") { document, a in
      guard let paths = a.paths(from: 1) else { return .null }
      let found = paths.flatMap { $0.positions(in: document) }.sorted { $0.lexicographicallyPrecedes($1) }
      guard let first = found.first else { return .null }
      let isList = paths.count > 1 || paths[0].hasWildcard
      return .text((isList ? .array(found.map { document[$0] }) : document[first]).text())
    },
    MySQLFunction("json_value", "tt>t") { a in
      guard let value = a.part(of: a.document(0, .untilError), at: 1, where: \.isScalar), value.kind != .null else {
        return .null
      }
      return .text(value.kind != .boolean ? value.unquoted : value.unquoted == "true" ? "1" : "0")
    },
    MySQLFunction("json_query", "tt>j") { a in StoredValue(a.matches(.firstValue)?.first { !$0.isScalar }?.sourceText)
    },
    MySQLFunction("json_exists", "tt>i") { a in
      a.matches(.untilError)?.isEmpty == false ? .boolean(true) : a.matches(.whole) == nil ? .null : .boolean(false)
    },
    reading("json_contains_path", "ttt*t>i") { document, a in
      guard let wantsAll = a.wantsAll(1), let paths = a.paths(from: 2) else { return .null }
      let found = paths.count { !$0.positions(in: document).isEmpty }
      return .boolean(wantsAll ? found == paths.count : found > 0)
    },
    // The document, `one` or `all`, a pattern of LIKE, its escape, and paths.
    MySQLFunction("json_search", "cttt*t>j", acceptsNull: true) { a throws(SQLError) in
      guard a.scalars(4).count <= 1 else { throw SQLError(mysql: 1210, "Incorrect arguments to ESCAPE") }
      guard let document = a.document(1), let wantsAll = a.wantsAll(2), !a[3].isNull, let paths = a.paths(from: 5)
      else { return .null }
      let starts = paths.isEmpty ? [[]] : paths.flatMap { $0.positions(in: document) }
      let candidates = document.positions(within: starts).filter { document[$0].isScalar }
      var found: [Document] = []
      for position in candidates where wantsAll || found.isEmpty {
        let like = [a[0], .text(document[position].unquoted), a[3]] + (a.text(4).isEmpty ? [] : [a[4]])
        guard try MySQLFunction.call("like", like, a.context) == .boolean(true) else { continue }
        found.append(DocumentPath.written(position, in: document))
      }
      return StoredValue((found.count > 1 ? .array(found) : found.first)?.text())
    },
  ]

  private static let comparisons: [MySQLFunction] = [
    reading("json_contains", "tt|t>i", path: 2) { value, a in
      a.document(1, .firstValue).map { .boolean(value.contains($0)) } ?? .null
    },
    MySQLFunction("json_overlaps", "tt>i") { a in
      guard let one = a.document(0, .firstValue), let other = a.document(1, .firstValue) else { return .boolean(false) }
      return .boolean(one.overlaps(other))
    },
    reading("json_equals", "tt>i") { value, a in
      a.document(1).map { .boolean(a.normalized($0) == a.normalized(value)) } ?? .null
    },
  ]

  /// A function of a document and paths, each with a value unless `hasValues` is false. It is NULL if a change returns false.
  private static func changing(
    _ name: String, hasValues: Bool = true,
    _ change: @escaping @Sendable (inout Document, DocumentPath, Document) -> Bool
  ) -> MySQLFunction {
    MySQLFunction(name, hasValues ? "ttj*tj>j" : "tt*t>j", acceptsNull: true) { a in
      guard var document = a.document(0) else { return .null }
      for place in stride(from: 1, to: a.count, by: hasValues ? 2 : 1) {
        guard let path = DocumentPath(a.text(place)), !path.hasWildcard,
          change(&document, path, a.document(place + 1) ?? .null)
        else { return .null }
      }
      return .text(document.text())
    }
  }

  private static func setting(_ name: String, replaces: Bool, inserts: Bool) -> MySQLFunction {
    changing(name) { document, path, value in
      var path = path
      if let position = path.positions(in: document).first {
        if replaces { document[position] = value }
      } else if inserts, let last = path.steps.popLast(), let parent = path.positions(in: document).first {
        if case .element = last { document[parent] = .array(document[parent].asArray + [value]) }
        if case .member(let key) = last, document[parent].kind == .object { document[parent].append(value, key: key) }
      }
      return true
    }
  }

  private static let writers: [MySQLFunction] = [
    setting("json_set", replaces: true, inserts: true), setting("json_insert", replaces: false, inserts: true),
    setting("json_replace", replaces: true, inserts: false),
    changing("json_array_append") { document, path, value in
      guard let position = path.positions(in: document).first else { return false }
      document[position] = .array(document[position].asArray + [value])
      return true
    },
    changing("json_array_insert") { document, path, value in
      var path = path
      guard case .element(let index)? = path.steps.popLast() else { return false }
      guard let parent = path.positions(in: document).first, document[parent].kind == .array else { return true }
      let count = document[parent].children.count
      let place = index < 0 ? count + 1 + index : index
      document[parent].children.insert(value, at: (0...count).contains(place) ? place : count)
      return true
    },
    changing("json_remove", hasValues: false) { document, path, _ in
      var path = path
      guard let last = path.steps.popLast() else { return false }
      if let parent = path.positions(in: document).first,
        let index = path.follow(last, in: document[parent]).first?.first
      {
        document[parent].remove(at: index)
      }
      return true
    },
    reading("json_merge_preserve,json_merge", "tt*t>j") { first, a in
      let others = (1..<a.count).compactMap { a.document($0, .firstValue) }
      return others.count == a.count - 1 ? .text(others.reduce(first) { $0.merged(with: $1) }.text()) : .null
    },
    // A patch that is not an object also replaces NULL.
    MySQLFunction("json_merge_patch", "tt*t>j", acceptsNull: true) { a in
      var result: Document?
      for place in a.values.indices {
        let patch = a.document(place, .firstValue)
        guard patch != nil || a[place].isNull else { return .null }
        result = patch.flatMap { place == 0 || $0.kind != .object ? $0 : result?.patched(with: $0) }
      }
      return StoredValue(result?.text())
    },
  ]

  private static let makers: [MySQLFunction] = [
    MySQLFunction("json_quote", "t>t") { a in .text(Document.quoted(a.text(0))) },
    MySQLFunction("json_text", "j>t", acceptsNull: true) { a in .text(a[0].textValue ?? "null") },
    MySQLFunction("json_array", "*j>j", acceptsNull: true) { a in
      .text("[" + a.values.map { $0.textValue ?? "null" }.joined(separator: ", ") + "]")
    },
    MySQLFunction("json_object", "*tj>j", acceptsNull: true) { a in
      let members = stride(from: 0, to: a.count, by: 2).map {
        "\(Document.quoted(a.text($0))): \(a[$0 + 1].textValue ?? "null")"
      }
      return .text("{" + members.joined(separator: ", ") + "}")
    },
  ]
}

extension MySQLFunction {
  /// These have a second form, whose name begins with `_all_`.
  package static let readersOfDuplicateKeys = [
    "json_value", "json_query", "json_length", "json_exists", "json_extract", "json_contains", "json_contains_path",
    "json_search", "json_normalize", "json_equals",
  ]
}

extension MySQLArguments {
  fileprivate func normalized(_ value: Document) -> String {
    (readsDuplicateKeys ? value.normalized.withSortedDuplicates : value.normalized).text(blank: "")
  }

  private func path(_ place: Int) -> DocumentPath? {
    var path = DocumentPath(text(place))
    path?.findsDuplicateKeys = readsDuplicateKeys
    return path
  }

  func document(_ place: Int, _ extent: DocumentParser.Extent = .whole) -> Document? {
    DocumentParser.parse(text(place), extent)
  }

  /// The remaining arguments; nil if one is not a path.
  fileprivate func paths(from first: Int) -> [DocumentPath]? {
    let places = values.indices.dropFirst(first)
    let paths = places.compactMap(path)
    return paths.count == places.count ? paths : nil
  }

  fileprivate func part(of document: Document?, at place: Int, where test: (Document) -> Bool = { _ in true })
    -> Document?
  {
    guard place < count, let document else { return document }
    guard let path = path(place), !path.hasWildcard else { return nil }
    return path.positions(in: document).map { document[$0] }.first(where: test)
  }

  /// The values that the second argument finds in the first.
  fileprivate func matches(_ extent: DocumentParser.Extent) -> [Document]? {
    guard let document = document(0, extent) else { return nil }
    return path(1)?.positions(in: document).map { document[$0] }
  }

  fileprivate func wantsAll(_ place: Int) -> Bool? { ["one": false, "all": true][text(place).lowercased()] }
}
