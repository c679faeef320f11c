import Metadata
import SQLTypes

extension Planner {
  /// A check, an index or a generated column sees only the base types of domains, because it must keep one translation.
  ///
  /// - Returns: a warning if that may matter to this stored text.
  /// - Throws: 0A000 if it would change the value.
  package func checkDomains(in text: String, table: String, columns: [ColumnDefinition]) throws(SQLError) -> SQLError? {
    let none = ObjectID(rawValue: 0)
    let stored = TableExpressions(
      TableDefinition(id: none, schemaID: none, name: table, ownerID: none, columns: columns),
      markingDomains.forStoredText)
    // In this clause, values keep their domains.
    stored.analyzer.clause = .whereClause
    guard (try? stored.analyze(text)) != nil else { return nil }
    let found = stored.analyzer.dependencies
    if let refusal = found.refusal { throw refusal }
    let hint = "Cast the argument to the base type."
    guard !found.showsDomain, !found.passesDomain || !callsRoutineThatAsksForType(text) else {
      throw stored.analyzer.unsupported("pg_typeof of a domain's value in a table's definition", hint: hint)
    }
    guard found.passesDomain else { return nil }
    return SQLError(.warning, "functions see a domain's base type in a table's definition", hint: hint)
  }

  private func callsRoutineThatAsksForType(_ text: String) -> Bool {
    callGraph.functions(reachedFromExpression: text).contains {
      $0.inputs.contains(where: \.type.isPolymorphic) && callGraph.effects(of: $0).calls("pg_typeof")
    }
  }
}
