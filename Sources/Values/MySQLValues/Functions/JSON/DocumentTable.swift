import SQLTypes

/// One entry of JSON_TABLE's COLUMNS, or the path of its rows with all entries.
package struct DocumentTable {
  package enum Kind: String { case rows, ordinality, exists, text, number, json }
  /// What ON EMPTY or ON ERROR asks for.
  package enum Fallback { case value(String?), error }

  package var kind: Kind
  package var name = ""
  package var path = "$"
  package var onEmpty = Fallback.value(nil)
  package var onError = Fallback.value(nil)
  /// For `rows`.
  package var entries: [DocumentTable] = []

  package init(_ kind: Kind) { self.kind = kind }

  package var hasValidPath: Bool { DocumentPath(path) != nil }

  /// The second argument of `_json_table`.
  package var encoded: String { ArrayText.text(fields) }

  private var fields: [String?] {
    let fallbacks: [String?] = [onEmpty, onError].flatMap {
      if case .value(let text) = $0 { ["value", text] } else { ["error", nil] }
    }
    let head: [String?] = [kind.rawValue, name, path, String(entries.count)]
    return head + fallbacks + entries.flatMap(\.fields)
  }

  private init(taking fields: inout ArraySlice<String?>) {
    let own = (0..<8).map { _ in fields.popFirst() ?? nil }
    func fallback(at place: Int) -> Fallback { own[place] == "error" ? .error : .value(own[place + 1]) }
    self.init(own[0].flatMap(Kind.init) ?? .rows)
    (name, path, onEmpty, onError) = (own[1] ?? "", own[2] ?? "", fallback(at: 4), fallback(at: 6))
    for _ in 0..<(own[3].flatMap { Int($0) } ?? 0) { entries.append(DocumentTable(taking: &fields)) }
  }

  /// Returns an array of rows, each of them an array of texts.
  static let function = MySQLFunction("_json_table", "tt>t") { a throws(SQLError) in
    guard let document = a.document(0) else {
      throw SQLError(mysql: 4038, "Syntax error in JSON text in argument 1 to function 'JSON_TABLE'")
    }
    var fields = try ArrayText.parse(a.text(1)).texts[...]
    return .text(ArrayText.text(try DocumentTable(taking: &fields).rows(in: document).map { ArrayText.text($0) }))
  }

  private var nulls: [String?] { kind == .rows ? entries.flatMap(\.nulls) : [nil] }

  private func matches(in document: Document) -> [Document] {
    DocumentPath(path)?.positions(in: document).map { document[$0] } ?? []
  }

  /// Each NESTED PATH adds rows of its own, in which its siblings are NULL. A row without nested rows stays.
  private func rows(in document: Document) throws(SQLError) -> [[String?]] {
    var rows: [[String?]] = []
    for (place, item) in matches(in: document).enumerated() {
      let cells = try entries.map { entry throws(SQLError) in
        try entry.kind == .rows ? entry.nulls : [entry.value(in: item, ordinality: place + 1)]
      }
      let count = rows.count
      for (index, entry) in entries.enumerated() where entry.kind == .rows {
        let (before, after) = (cells[..<index].flatMap { $0 }, cells[(index + 1)...].flatMap { $0 })
        rows += try entry.rows(in: item).map { before + $0 + after }
      }
      if rows.count == count { rows.append(cells.flatMap { $0 }) }
    }
    return rows
  }

  private func value(in item: Document, ordinality: Int) throws(SQLError) -> String? {
    if kind == .ordinality { return String(ordinality) }
    let found = matches(in: item)
    if kind == .exists { return found.isEmpty ? "0" : "1" }
    guard let value = found.first else {
      if case .value(let text) = onEmpty { return text }
      throw SQLError(mysql: 4176, "Field '\(name)' can't be set for JSON_TABLE")
    }
    guard found.count == 1, value.isScalar || kind == .json else {
      if case .value(let text) = onError { return text }
      let what = found.count > 1 ? "multiple matches of the path" : "an array or an object"
      throw SQLError(mysql: found.count > 1 ? 4179 : 4178, "Can't store \(what) in the column '\(name)' of JSON_TABLE")
    }
    switch (kind, value.kind) {
    case (.json, _): return value.sourceText
    case (_, .null): return nil
    case (.number, .boolean): return value.unquoted == "true" ? "1" : "0"
    default: return value.unquoted
    }
  }
}
