import Metadata
import SQLTypes

// Definitions as PostgreSQL prints them, with names as the session's search path requires.
extension CatalogView {
  /// `pg_get_viewdef`.
  func definition(of view: ViewDefinition, isPretty: Bool = false) -> String {
    (DefinitionReader(catalog: self).query(view, isPretty: isPretty) ?? " " + RegisteredNames.text(view.query, self))
      + ";"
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
    if let known = DefinitionReader(catalog: self).condition(text, of: table, isPretty: isPretty) { return known.text }
    let plain = Self.withoutParentheses(RegisteredNames.text(text, self))
    return isPretty ? plain : "(\(plain))"
  }

  /// A constant of a definition. Times are printed with the session's zone and styles.
  func text(of value: StoredValue, _ type: SQLType) -> String {
    ValueText.text(value, type, type.isTemporal ? session.conversion ?? .standard : .standard)
  }

  /// `pg_get_expr`: an expression over a table's columns, such as a default. Others are returned as they are.
  func expression(_ text: String, of table: UInt32?) -> String {
    let text = RegisteredNames.text(text, self)
    // Most defaults are short words, calls without arguments, or literals with their types. These are printed as they are
    // stored, so they need not be parsed.
    let isWord = !text.contains { "'(-".contains($0) } && text.utf8.count < 10
    // Times are stored in UTC and printed as the session wants them.
    let isTime = ["'::time", "'::date", "'::interval", "'::ts"].contains { text.contains($0) }
    let isLiteral = text.hasPrefix("'") && text.contains("'::") && !text.contains("(") && !isTime
    guard !isWord, !isLiteral, !text.hasSuffix("()"), !text.hasPrefix("nextval("), !text.hasPrefix("FOR VALUES"),
      let table = table.flatMap({ image.tables[ObjectID(rawValue: $0)] })
    else { return text }
    return DefinitionReader(catalog: self).condition(text, of: table, isPretty: false)?.text ?? text
  }

  /// The numbers of the columns that a check reads (`pg_constraint.conkey`).
  func columns(of check: CheckDefinition, _ table: TableDefinition) -> [Int] {
    DefinitionReader(catalog: self).columns(of: check.expression, table).map { table.attributeNumber(ofColumn: $0) }
  }
}
