import Metadata
import MySQLParser
import SQLPlanner
import SQLTypes

/// Definitions as PostgreSQL prints them, with names as the session's search path requires.
struct DefinitionText: CatalogPart {
  let objects: CatalogView
  init(_ objects: CatalogView) { self.objects = objects }

  private var keepsInLists = false

  /// For a script, whose definitions must read back unchanged.
  init(reloadable objects: CatalogView) { (self.objects, keepsInLists) = (objects, true) }

  var reader: DefinitionReader {
    DefinitionReader(names: names, keepsInLists: keepsInLists, parse: objects.parse)
  }

  /// `pg_get_viewdef`.
  func definition(of view: ViewDefinition, isPretty: Bool = false) -> String {
    if let query = reader.query(view, isPretty: isPretty) { return query + ";" }
    guard MySQLParser.isView(view.query), objects.session.isDumping else {
      return " \(RegisteredNames.text(view.query, names));"
    }
    // A restore would read the text in PostgreSQL's dialect. pg_dump writes no list of columns.
    let arguments = ([view.query] + view.columns.map(\.name)).map { Quoting.literal($0) }
    return " SELECT mysql.query(\(arguments.joined(separator: ", ")));"
  }

  /// The same for a materialized view, whose columns are those of its table.
  func definition(of view: MaterializedViewDefinition, _ table: TableDefinition, isPretty: Bool = false) -> String {
    definition(
      of: ViewDefinition(
        id: table.id, schemaID: table.schemaID, name: table.name, ownerID: table.ownerID, query: view.query,
        columns: table.columns.map { ViewDefinition.Column(name: $0.name, type: $0.type) },
        dependencies: view.dependencies), isPretty: isPretty)
  }

  /// A check or the condition of an index. Unless it is pretty, operators are in parentheses.
  func condition(_ text: String, of table: TableDefinition, isPretty: Bool = false) -> String {
    if let known = reader.condition(text, of: table, isPretty: isPretty) { return known.text }
    let plain = Quoting.withoutParentheses(withVisibleCalls(RegisteredNames.text(text, names)))
    return isPretty ? plain : "(\(plain))"
  }

  /// `pg_get_expr`: an expression over a table's columns, such as a default. Others are returned as they are.
  func expression(_ text: String, of table: UInt32?) -> String {
    let text = RegisteredNames.text(text, names)
    // Most defaults are short words, calls without arguments, or literals with their types. These are printed as they are
    // stored, so they need not be parsed.
    let isWord = !text.contains { "'(-".contains($0) } && text.utf8.count < 10
    // Times are stored in UTC and printed as the session wants them.
    let isTime = ["'::time", "'::date", "'::interval", "'::ts"].contains { text.contains($0) }
    let isLiteral = text.hasPrefix("'") && text.contains("'::") && !text.contains("(") && !isTime
    guard !isWord, !isLiteral, !text.hasSuffix("()"), !text.hasPrefix("nextval('"), !text.hasPrefix("FOR VALUES"),
      let table = table.flatMap({ image.tables[ObjectID(rawValue: $0)] })
    else { return withVisibleCalls(text) }
    return reader.condition(text, of: table, isPretty: false)?.text ?? withVisibleCalls(text)
  }

  /// The numbers of the columns that an expression reads (`pg_constraint.conkey`).
  func columns(in expression: String, _ table: TableDefinition) -> [Int] {
    reader.columns(of: expression, table).map { table.attributeNumber(ofColumn: $0) }
  }

  /// `pg_get_indexdef`: the whole CREATE INDEX, or one column's name or expression.
  func indexDefinition(_ oid: UInt32, column: Int = 0, isPretty: Bool = false) -> String? {
    guard let index = image.indexes[ObjectID(rawValue: oid)], let table = image.tables[index.tableID] else {
      return nil
    }
    let included = index.options.includedColumns.map { Quoting.name(table.columns[$0 - 1].name) }
    if column > 0 {
      let names = index.parts.map { keyText($0, table, isPretty: isPretty) } + included
      return column <= names.count ? names[column - 1] : nil
    }
    let name = Quoting.name(names.schemaName(table.schemaID)) + "." + Quoting.name(table.name)
    let only = table.partitioning != nil ? "ONLY " : ""
    return "CREATE \(index.isUnique ? "UNIQUE " : "")INDEX \(Quoting.name(index.name)) ON \(only)\(name) "
      + clauses(of: index, table, isPretty: isPretty)
  }

  /// PostgreSQL knows a collation with options only by a user's name for it.
  private func shownName(of collation: TextCollation) -> String {
    guard collation.hasOptions, let own = objects.functions.first(where: { $0.collation == collation }) else {
      return Quoting.name(collation.name)
    }
    return names.qualified(own.shownName, in: own.schemaID)
  }

  private func shownName(ofClass name: String) -> String {
    let owner = SystemOperatorClass.all.first { $0.name == name }?.extensionName
    return image.extensions.values.first { $0.name == owner }.map { names.qualified(name, in: $0.schemaID) }
      ?? Quoting.name(name)
  }

  /// The definition from USING on.
  ///
  /// - Parameter asConstraint: with the operators of an exclusion constraint.
  func clauses(of index: IndexDefinition, _ table: TableDefinition, isPretty: Bool, asConstraint: Bool = false)
    -> String
  {
    let options = index.options
    let parts = index.parts.enumerated().map { place, part in
      var text = keyText(part, table, isPretty: isPretty)
      if let collation = part.shownCollation(for: table.type(of: part)) {
        text += " COLLATE " + shownName(of: collation)
      }
      if let name = part.shownOperatorClass { text += " " + shownName(ofClass: name) }
      if part.isDescending { text += " DESC" }
      if part.nullsFirst != part.isDescending { text += part.nullsFirst ? " NULLS FIRST" : " NULLS LAST" }
      return asConstraint ? "\(text) WITH \(options.exclusion[place])" : text
    }
    var text = "USING \(options.method) (\(parts.joined(separator: ", ")))"
    if !options.includedColumns.isEmpty { text += " INCLUDE " + Quoting.columnList(options.includedColumns, of: table) }
    if options.nullsAreEqual { text += " NULLS NOT DISTINCT" }
    let parameters = options.parameters.map { parameter in
      let name = parameter.prefix { $0 != "=" }
      return Quoting.name(String(name)) + "=" + Quoting.literal(String(parameter.dropFirst(name.count + 1)))
    }
    if !parameters.isEmpty { text += " WITH (\(parameters.joined(separator: ", ")))" }
    guard let condition = options.condition.map({ self.condition($0.expression, of: table, isPretty: isPretty) }) else {
      return text
    }
    return text + " WHERE " + (asConstraint ? "(\(condition))" : condition)
  }

  private func keyText(_ part: IndexDefinition.Part, _ table: TableDefinition, isPretty: Bool) -> String {
    guard let expression = part.expression else { return Quoting.name(table.columns[part.column - 1].name) }
    if let text = reader.condition(expression.expression, of: table, isPretty: isPretty) {
      // A cast to the column's own type leaves only the column.
      let isColumn = table.columns.contains { Quoting.name($0.name) == text.text }
      return text.isCall || isColumn ? text.text : "(\(text.text))"
    }
    let shown = withVisibleCalls(expression.shown)
    return shown.hasPrefix("(") && !isPretty ? "(\(shown))" : shown
  }

  /// Stored definitions name a user's function with its schema. This removes the schema if the search path finds
  /// functions of that name only there.
  func withVisibleCalls(_ sql: String) -> String {
    guard !image.functions.isEmpty, sql.contains(".") else { return sql }
    var bytes = Array(sql.utf8)
    let tokens = bytes.withUnsafeBufferPointer { buffer in Array(sequence(state: SQLScanner(buffer)) { $0.next() }) }
    let words = tokens.map { String(decoding: bytes[$0.start..<$0.end], as: UTF8.self) }
    for place in words.indices.dropLast(3).reversed() where words[place + 1] == "." && words[place + 3] == "(" {
      guard place == 0 || ![".", ":"].contains(words[place - 1]),
        let parts = try? RelationNames.parts(words[place...place + 2].joined()), parts.count == 2,
        words[place + 2] == Quoting.name(parts[1]), SystemFunctions.functions(named: parts[1]).isEmpty
      else { continue }
      let visible = image.functions(named: parts[1]).filter { names.isVisible($0) }
      guard !visible.isEmpty, visible.allSatisfy({ names.schemaName($0.schemaID) == parts[0] }) else { continue }
      bytes.removeSubrange(tokens[place].start..<tokens[place + 2].start)
    }
    return String(decoding: bytes, as: UTF8.self)
  }

  /// A constant of a user's type, `'new'::public.state`, with the type named as the search path needs it.
  func labelled(_ constant: String) -> String {
    guard constant.hasPrefix("'"), let end = constant.lastIndex(of: "'"), constant[end...].hasPrefix("'::"),
      let name = names.userType(named: String(constant[end...].dropFirst(3))).flatMap({ names.userTypeName($0.oid) })
    else { return constant }
    return constant[...end] + "::" + name
  }

  /// Stored definitions name types of `public` without their schema, and those of earlier versions any type. This adds
  /// the schema where the search path lacks it.
  func withQualifiedTypes(_ sql: String) -> String {
    guard !image.types.isEmpty || !image.extensions.isEmpty, sql.contains("::") else { return sql }
    var (result, rest, quote) = ("", sql.unicodeScalars[...], Unicode.Scalar?.none)
    while let character = rest.popFirst() {
      result.unicodeScalars.append(character)
      if character == quote {
        quote = nil
      } else if quote == nil, "'\"".unicodeScalars.contains(character) {
        quote = character
      }
      guard quote == nil, result.hasSuffix("::") else { continue }
      let name =
        rest.first == "\""
        ? "\"\(String(rest.dropFirst().prefix { $0 != "\"" }))\""
        : String(rest.prefix { !$0.isASCII || $0.properties.isIDContinue })
      guard rest.dropFirst(name.unicodeScalars.count).first != ".", SQLType.named(name)?.isOfExtension != false,
        names.userType(named: name) == nil
      else { continue }
      result +=
        (["public"] + names.schemas.map(\.name)).lazy.map { Quoting.name($0) + "." }.first {
          names.userType(named: $0 + name) != nil
        }
        ?? ""
    }
    return result
  }
}
