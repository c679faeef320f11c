import Metadata
import SQLTree
import SQLTypes

// What ALTER needs of the analysis.
extension Planner {
  /// Whether a default may give each row another value.
  package func isVolatile(_ expression: Expression, text: String) throws(SQLError) -> Bool {
    let analyzer = Analyzer(planner: self, text: text)
    analyzer.clause = .defaultValue
    let typed = try analyzer.expressions.analyze(expression, Scope(parent: nil))
    return typed.isVolatile
  }

  /// The text of a view's query after relations that it reads have got other names, schemas or columns.
  ///
  /// - Parameters:
  ///   - before: the image in which the query still reads as it was written.
  ///   - columns: of tables whose columns have changed: what the query knows them as, and their names now. The query then reads these
  ///     alone, as it did when it was written.
  package func query(
    of view: ViewDefinition, writtenFor before: Image, columns: [ObjectID: [(old: String, new: String)]]
  ) throws(SQLError) -> String {
    var former = forStoredText
    former.image = before
    return try former.replacingNames(in: view.query) { place in
      if before.functions[place.id] != nil {
        return former.qualifiedName(place) == qualifiedName(place) ? nil : qualifiedName(place)
      }
      guard let old = before.relation(place.id), let new = image.relation(place.id) else { return nil }
      let schemas = (before.schemas[old.schemaID]?.name, image.schemas[new.schemaID]?.name)
      guard old.name != new.name || schemas.0 != schemas.1 || columns[place.id] != nil else { return nil }
      var text = quoteIdentifier(schemas.1 ?? "public") + "." + quoteIdentifier(new.name)
      if let columns = columns[place.id] {
        let list = columns.map { column in
          let new = quoteIdentifier(column.new)
          return column.old == column.new ? new : "\(new) AS \(quoteIdentifier(column.old))"
        }
        text = "(SELECT \(list.isEmpty ? "1" : list.joined(separator: ", ")) FROM \(text))"
      }
      if !place.hasAlias { text += " AS \(quoteIdentifier(old.name))" }
      return text
    }
  }

  /// A view's query with the schemas of the relations that it names: it then reads the same in every session.
  package func qualified(_ query: String) throws(SQLError) -> String {
    try replacingNames(in: resolvingLiterals(inQuery: query), qualifiedName)
  }

  /// What the rows of a partition meet, as SQL text; nil: all do.
  package func partitionCondition(of table: ObjectID) -> String? {
    // Other date styles print zones as abbreviations, which may read back as other zones.
    var standard = self
    standard.session.settings["datestyle"] = nil
    standard.session.searchPath = []
    return PartitioningText(standard.names).partitionConstraint(table.rawValue).map(StoredExpression.enclosed)
  }

  /// The names and types that a view's query gives; nil where it cannot be read any more.
  package func columns(ofQuery query: String) -> [ViewDefinition.Column]? { meaning(ofQuery: query)?.columns }

  /// What a view's query gives and reads; nil if it cannot be analysed. A new column that takes the place of another one
  /// in the query, or joins by its name, changes what it reads.
  package func meaning(ofQuery query: String) -> QueryMeaning? {
    let analyzer = Analyzer(planner: forStoredText.checking.markingDomains, text: query, notesNames: true)
    guard case .select(let select)? = try? parse(query).first?.statement,
      let columns = try? viewColumns(select, names: [], analyzer)
    else { return nil }
    return QueryMeaning(
      columns: columns, access: analyzer.dependencies.access.filter { $0.viewOwner == nil },
      positional: Set(analyzer.names.relations.filter(\.namesColumns).map(\.id)))
  }
}

/// See `Planner.meaning(ofQuery:)`.
package struct QueryMeaning: Equatable {
  package var columns: [ViewDefinition.Column]
  fileprivate var access: [RequiredAccess]
  /// The relations whose columns it names by their positions.
  fileprivate var positional: Set<ObjectID>

  /// Whether the query may depend on a table's column with this attribute number.
  package func needs(_ attribute: Int, of table: ObjectID) -> Bool {
    positional.contains(table) || access.contains { $0.relation == table && $0.columns[attribute] != nil }
  }
}
