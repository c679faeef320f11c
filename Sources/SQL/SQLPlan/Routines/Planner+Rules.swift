import Metadata
import SQLTree
import SQLTypes

extension Planner {
  /// Checks a statement of a rule, and returns it as the catalog keeps it, with the objects and the table's columns that it needs.
  ///
  /// - Parameter rows: `new`, `old` or both.
  package func ruleStatement(_ text: String, on table: TableDefinition, rows: [String]) throws(SQLError) -> (
    text: String, columns: [String], dependencies: [ObjectID]
  ) {
    guard let statement = try parse(text).first?.statement else { return (text, [], []) }
    if case .notify = statement { return (text, [], []) }
    var planner = self
    let row = SQLType.record(of: table.columns.map { .init(name: $0.name, type: $0.type) })
    let variables = RoutineVariables(rows.enumerated().map { .init($1, slot: $0) }, rows.map { _ in row })
    planner.session.variables = variables
    let analyzer = Analyzer(planner: planner, text: nil)
    let analyzed = try planner.analyze(statement, analyzer, byRow: true)
    if let name = statement.writtenRelation, let found = try analyzer.findRelation(name) {
      guard analyzed.columns.isEmpty else { throw analyzer.unsupported("RETURNING in a rule", hint: "Use a trigger.") }
      analyzer.references.append(.init(id: ObjectID(rawValue: found.oid), location: name.location, hasAlias: true))
    }
    let fields = Set(analyzer.dependencies.variables.compactMap { variables.places[$0].field })
    return (
      try replacingNames(in: text, analyzer, qualifiedName), fields.sorted().map { table.columns[$0].name },
      analyzer.dependencies.called.union(analyzer.references.map(\.id)).sorted()
    )
  }
}
