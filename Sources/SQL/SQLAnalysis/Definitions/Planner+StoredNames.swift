import Metadata
import MySQLValues
import SQLTree
import SQLTypes

extension Planner {
  package func qualifiedName(_ place: Analyzer.Reference) -> String? {
    guard
      let (id, name) = image.relation(place.id).map({ ($0.schemaID, $0.name) })
        ?? image.functions[place.id].map({ ($0.schemaID, $0.name) }),
      let schema = image.schemas[id], schema.session == nil
    else { return nil }
    return quoteIdentifier(schema.name) + "." + quoteIdentifier(name)
  }

  /// The query with other texts for the relations that FROM names; where `replacement` returns nil, the name stays.
  package func replacingNames(
    in query: String, _ replacement: (Analyzer.Reference) -> String?
  ) throws(SQLError) -> String {
    let analyzer = Analyzer(planner: self, text: nil, notesNames: true)
    guard case .select(let select)? = try parse(query).first?.statement else { return query }
    _ = try analyzer.analyzeQuery(select, parent: Scope(parent: nil))
    return try replacingNames(in: query, analyzer, replacement)
  }

  /// The same for a text that is analysed.
  package func replacingNames(in query: String, _ analyzer: Analyzer, _ replacement: (Analyzer.Reference) -> String?)
    throws(SQLError) -> String
  {
    var edit = TextEdit(query)
    for place in analyzer.names.references {
      guard let text = replacement(place) else { continue }
      if let function = image.functions[place.id], function.kind == "operator" {
        let schema = quoteIdentifier(image.schemas[function.schemaID]?.name ?? "")
        let qualified = "OPERATOR(\(schema).\(function.name))"
        guard !function.hasOwnPrecedence else {
          throw SQLError(
            .featureNotSupported,
            "the operator \(function.name) of users is not supported in a definition without its schema",
            hint: "Write \(qualified), and parentheses around its operands.")
        }
        // No other blanks, so that the text is the same after a dump and reload. A number may end in a point.
        let blank = edit.bytes.prefix(place.location).last == UInt8(ascii: ".") ? " " : ""
        edit.replace(place.location..<place.location + function.name.utf8.count, with: blank + qualified)
        continue
      }
      edit.replace(edit.name(at: place.location), with: text)
    }
    return edit.result()
  }

  /// Checks the condition of a policy, or of a trigger's WHEN, and returns it as the catalog keeps it, with what it needs.
  ///
  /// - Parameters:
  ///   - rows: the names by which it may know rows of the table.
  ///   - isValue: it may have any type, but no subquery, as in a statistics object.
  package func condition(_ text: String, on table: TableDefinition, rows: [String], isValue: Bool = false)
    throws(SQLError) -> (
      text: String, columns: [String], dependencies: [ObjectID]
    )
  {
    guard !text.isEmpty else { return ("", [], []) }
    let text = try resolvingLiterals(inExpression: text, on: table, rows: rows)
    let (analyzer, scope) = (Analyzer(planner: self, text: nil, notesNames: true), Scope(parent: nil))
    analyzer.clause = .whereClause
    let own = rows.map { analyzer.writes.addWritten(table, alias: $0, scope) }
    let value = try analyzer.expressions.analyze(analyzer.parseExpression(text), scope)
    if !isValue {
      _ = try analyzer.typing.coerceToBoolean(value, clause: "the condition", at: -1)
    } else if value.contains({ if case .subquery = $0 { true } else { false } }) {
      throw SQLError(.featureNotSupported, "cannot use subquery in statistics expression")
    }
    guard analyzer.parameterTypes.isEmpty else { throw SQLError(.undefinedParameter, "there is no parameter $1") }
    let read = StoredReferences(analyzer: analyzer, statement: StoredExpression.prefix + text, ownRows: own)
      .ownAttributes
    let columns = table.columns.indices.filter { read.contains(table.attributeNumber(ofColumn: $0 + 1)) }.map {
      table.columns[$0].name
    }
    return (
      String(try replacingNames(in: "SELECT " + text, analyzer, qualifiedName).dropFirst("SELECT ".count)),
      columns,
      analyzer.dependencies.called.union(analyzer.names.relations.map(\.id)).sorted()
    )
  }
}
