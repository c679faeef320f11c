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
  package func resolvingLiterals(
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
  package func resolvingLiterals(inQuery text: String) throws(SQLError) -> String {
    try resolvingLiterals(in: text) { (query, analyzer) throws(SQLError) in
      guard case .select(let select)? = try parse(query).first?.statement else { return }
      _ = try analyzer.analyzeQuery(select, parent: Scope(parent: nil))
    }
  }

  /// The same for any text, which `analyze` gives to an analyzer.
  package func resolvingLiterals(
    in original: String, _ analyze: (String, Analyzer) throws(SQLError) -> Void
  ) throws(SQLError) -> String {
    var bytes = Array(qualifyingTypes(in: original, analyze).utf8)
    // The analyzer knows only the last location of equal literals, so each pass may uncover an earlier one.
    for _ in 0..<bytes.count(where: Self.isQuote) {
      let analyzer = Analyzer(planner: self, text: nil, notesNames: true)
      try analyze(String(decoding: bytes, as: UTF8.self), analyzer)
      let former = bytes
      let byLocation = Dictionary(grouping: analyzer.names.literals, by: \.location)
      for (location, uses) in byLocation.sorted(by: { $0.key > $1.key }) where (0..<bytes.count).contains(location) {
        let texts = uses.map { storedText(of: $0, analyzer) }
        // A literal that is read as two different values stays as it is.
        guard let text = texts[0], texts.allSatisfy({ $0 == text }),
          var end = end(ofLiteral: uses[0].text, in: bytes[location...])
        else {
          continue
        }
        var replacement = ExpressionText.literal(text)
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

  private static func isQuote(_ byte: UInt8) -> Bool { "'$".utf8.contains(byte) }

  /// The end of the literal with which SQL starts, in any kind of quotes; nil if it has another value.
  private func end(ofLiteral value: String, in sql: ArraySlice<UInt8>) -> Int? {
    let usual = ExpressionText.literal(value).utf8
    if sql.starts(with: usual) { return sql.startIndex + usual.count }
    guard sql.prefix(3).contains(where: Self.isQuote) else { return nil }
    return sql.indices.first { last in
      guard Self.isQuote(sql[last]),
        case .constant(.string(let found), _)? = try? StoredExpression(
          String(decoding: sql[...last], as: UTF8.self), parse: parse
        ).tree()
      else { return false }
      return found == value
    }.map { $0 + 1 }
  }

  /// The text with users' types and collations in one spelling, and with the schemas that `StoredExpression` requires.
  private func qualifyingTypes(
    in text: String, _ analyze: (String, Analyzer) throws(SQLError) -> Void
  ) -> String {
    let analyzer = Analyzer(planner: self, text: nil, notesNames: true)
    // The caller reports errors, with positions in the client's text.
    guard (try? analyze(text, analyzer)) != nil else { return text }
    var edit = TextEdit(text)
    for (location, id) in analyzer.names.rowTypes {
      guard let relation = image.relation(id), edit.spells(relation.name, at: location),
        let name = qualifiedName(Analyzer.Reference(id: id, location: location, hasAlias: true))
      else { continue }
      edit.replace(edit.name(at: location), with: name)
    }
    for (location, type) in analyzer.names.types where edit.spells(type.name, at: location) {
      let isTemporary = image.schema(named: type.schema)?.session != nil
      let isImplied =
        isTemporary
        ? image.schema(named: "public").flatMap { image.type(named: type.name, in: $0.id) } == nil
        : type.schema == "public" && edit.bytes[..<location].suffix(2).elementsEqual("::".utf8)
      let isShort = isImplied && edit.words(at: location).count == 1
      edit.replace(
        edit.name(at: location), with: (isShort ? "" : quoteIdentifier(type.schema) + ".") + quoteIdentifier(type.name))
    }
    for (keyword, collation) in analyzer.names.collations where keyword >= 0 {
      let location = edit.skippingBlanks(from: keyword + "COLLATE".utf8.count)
      guard edit.spells(collation.shownName, at: location), let schema = image.schemas[collation.schemaID],
        edit.words(at: location).count > 1 || oldestCollation(named: collation.name)?.id != collation.id
      else { continue }
      let name = quoteIdentifier(schema.name) + "." + quoteIdentifier(collation.shownName)
      edit.replace(keyword..<edit.name(at: location).upperBound, with: "COLLATE " + name)
    }
    return edit.result()
  }

  /// The cast that marks a literal which holds names; nil for other types.
  private func markingCast(_ type: SQLType, _ analyzer: Analyzer) -> String? {
    guard type.holdsLabels, let element = (type.elementType ?? type).entry else {
      return (type.elementType ?? type).namesObjects ? "::" + type.displayName : nil
    }
    // The search path may hide a type of the schema `public`.
    let isPublic = element.displayName == quoteIdentifier(element.name)
    let isHidden = isPublic && (try? analyzer.typing.type(TypeName(name: [element.name])))?.oid != element.oid
    return (isHidden ? "::public." : "::") + type.displayName
  }

  /// The text that means the literal's value in every session; nil if the literal needs no change.
  private func storedText(of literal: Analyzer.Literal, _ analyzer: Analyzer) -> String? {
    if literal.type.namesObjects { return storedName(literal.text, as: literal.type, analyzer) }
    if let element = literal.type.elementType, element.namesObjects {
      return try? ArrayText.text(ArrayText.parse(literal.text).mapped { storedName($0, as: element, analyzer) ?? $0 })
    }
    if literal.type.holdsLabels { return literal.text }
    guard literal.type.isTemporal, let context = analyzer.conversion,
      let value = try? TypeInput.parse(literal.text, as: literal.type, context: context)
    else { return nil }
    return TypeOutput.text(value, as: literal.type, context: .standard)
  }

  /// The same for a value of `regclass` or a similar type. Roles and built-in objects cannot be renamed.
  private func storedName(_ text: String, as type: SQLType, _ analyzer: Analyzer) -> String? {
    guard case .constant(.integer(let number), _)? = try? analyzer.typing.registeredConstant(text, type, at: -1),
      let id = UInt32(exactly: number).map(ObjectID.init(rawValue:)), type.oid != SQLType.regrole.oid
    else { return nil }
    if type.oid == SQLType.regclass.oid {
      guard let relation = image.relation(id) else { return nil }
      return qualifiedName(Analyzer.Reference(id: id, location: -1, hasAlias: true)) ?? quoteIdentifier(relation.name)
    }
    var pathless = self
    pathless.session.searchPath = []
    return pathless.names.registeredName(id.rawValue, as: type)
  }
}

extension Analyzer {
  /// A quoted literal, and the type as which it was read.
  package struct Literal {
    var text: String
    var type: SQLType
    var location: SourceLocation
  }
}

extension SQLType {
  /// Whether it is an enum, or an array of one.
  fileprivate var holdsLabels: Bool { definition?.enumeration != nil }
}
