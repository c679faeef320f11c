import Metadata
import SQLTree
import SQLTypes

// The catalog keeps definitions as text, which every session reads again. So the literals whose meaning depends on the
// session are rewritten before they are stored: times in ISO form with their offsets, relations and types with their
// schemas. Labels of enums get a cast, by which a rename finds them.
extension Planner {
  /// An expression over a table's columns with such literals rewritten.
  ///
  /// - Parameter rows: the names by which it may know rows of the table.
  func resolvingLiterals(
    inExpression text: String, on table: TableDefinition? = nil, rows: [String] = []
  ) throws(SQLError) -> String {
    let head = "SELECT "
    let resolved = try resolvingLiterals(in: head + text) { (query, analyzer) throws(SQLError) in
      let scope = Scope(parent: nil)
      analyzer.clause = .whereClause
      if let table { for name in rows { _ = analyzer.writes.addWritten(table, alias: name, scope) } }
      _ = try analyzer.expressions.analyze(
        analyzer.parseExpression(String(query.unicodeScalars.dropFirst(head.count))), scope)
    }
    return String(resolved.unicodeScalars.dropFirst(head.count))
  }

  /// The same for a query.
  func resolvingLiterals(inQuery text: String) throws(SQLError) -> String {
    try resolvingLiterals(in: text) { (query, analyzer) throws(SQLError) in
      guard case .select(let select)? = try parse(query).first?.statement else { return }
      _ = try analyzer.analyzeQuery(select, parent: Scope(parent: nil))
    }
  }

  private func resolvingLiterals(
    in original: String, _ analyze: (String, Analyzer) throws(SQLError) -> Void
  ) throws(SQLError) -> String {
    var bytes = Array(try qualifyingCasts(in: original, analyze).utf8)
    // The analyzer knows only the last location of equal literals, so each pass may uncover an earlier one.
    for _ in 0..<bytes.count(where: { $0 == UInt8(ascii: "'") }) {
      let analyzer = Analyzer(planner: self, text: nil)
      analyzer.readLiterals = []
      try analyze(String(decoding: bytes, as: UTF8.self), analyzer)
      let former = bytes
      let byLocation = Dictionary(grouping: analyzer.readLiterals ?? [], by: \.location)
      for (location, uses) in byLocation.sorted(by: { $0.key > $1.key }) where (0..<bytes.count).contains(location) {
        let texts = uses.map { storedText(of: $0, analyzer) }
        let token = Array(ExpressionText.literal(uses[0].text).utf8)
        // A literal that is read as two different values stays as it is.
        guard let text = texts[0], texts.allSatisfy({ $0 == text }), bytes[location...].starts(with: token) else {
          continue
        }
        var replacement = ExpressionText.literal(text)
        var end = location + token.count
        if let cast = markingCast(uses[0].type, analyzer), !bytes[end...].starts(with: cast.utf8) {
          replacement += cast
          let qualified = ("::public." + cast.dropFirst(2)).utf8
          if bytes[end...].starts(with: qualified) { end += qualified.count }
        }
        bytes.replaceSubrange(location..<end, with: replacement.utf8)
      }
      if bytes == former { break }
    }
    return String(decoding: bytes, as: UTF8.self)
  }

  /// The text with the schemas of users' types in its casts. A name alone after `::` means a type of the schema `public`.
  private func qualifyingCasts(
    in text: String, _ analyze: (String, Analyzer) throws(SQLError) -> Void
  ) throws(SQLError) -> String {
    guard !image.types.isEmpty || !image.extensions.isEmpty else { return text }
    let analyzer = Analyzer(planner: self, text: nil)
    analyzer.readTypes = [:]
    try analyze(text, analyzer)
    var bytes = Array(text.utf8)
    for (location, type) in (analyzer.readTypes ?? [:]).sorted(by: { $0.key > $1.key }) {
      guard image.schema(named: type.schema)?.session == nil, (2..<bytes.count).contains(location),
        bytes[location...].starts(with: quoteIdentifier(type.name).utf8),
        type.schema != "public" || !bytes[(location - 2)...].starts(with: "::".utf8)
      else { continue }
      bytes.insert(contentsOf: (quoteIdentifier(type.schema) + ".").utf8, at: location)
    }
    return String(decoding: bytes, as: UTF8.self)
  }

  /// The cast that marks a literal which holds names; nil for other types.
  private func markingCast(_ type: SQLType, _ analyzer: Analyzer) -> String? {
    guard type.holdsLabels, let element = (type.elementType ?? type).entry else {
      return type.oid == SQLType.regclass.oid ? "::regclass" : nil
    }
    // The search path may hide a type of the schema `public`.
    let isPublic = element.displayName == quoteIdentifier(element.name)
    let isHidden = isPublic && (try? analyzer.typing.type(TypeName(name: [element.name])))?.oid != element.oid
    return (isHidden ? "::public." : "::") + type.displayName
  }

  /// The text that means the literal's value in every session; nil if the literal needs no change.
  private func storedText(of literal: Analyzer.Literal, _ analyzer: Analyzer) -> String? {
    if literal.type.oid == SQLType.regclass.oid {
      guard
        case .constant(.integer(let oid), _)? = try? analyzer.typing.registeredConstant(literal.text, .regclass, at: -1),
        let id = UInt32(exactly: oid).map(ObjectID.init(rawValue:)), let relation = image.relation(id)
      else { return nil }
      return qualifiedName(Analyzer.Reference(id: id, location: -1, hasAlias: true)) ?? quoteIdentifier(relation.name)
    }
    if literal.type.holdsLabels { return literal.text }
    guard literal.type.isTemporal, let context = analyzer.conversion,
      let value = try? TypeInput.parse(literal.text, as: literal.type, context: context)
    else { return nil }
    return TypeOutput.text(value, as: literal.type, context: .standard)
  }
}

extension Analyzer {
  /// A quoted literal, and the type as which it was read.
  struct Literal {
    var text: String
    var type: SQLType
    var location: SourceLocation
  }
}

extension SQLType {
  /// Whether it is an enum, or an array of one.
  fileprivate var holdsLabels: Bool { definition?.enumeration != nil }
}
