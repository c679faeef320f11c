import Metadata
import SQLTree
import SQLTypes

extension Planner {
  /// Checks a statement of a rule, and returns it as the catalog keeps it, with the objects and the table's columns that it needs.
  ///
  /// - Parameter rows: `new`, `old` or both.
  package func ruleStatement(_ written: String, on table: TableDefinition, rows: [String]) throws(SQLError) -> (
    text: String, columns: [String], dependencies: [ObjectID]
  ) {
    let variables = Self.variables(rows, of: table)
    let resolver = resolver(with: variables)
    let text = try resolver.resolvingLiterals(in: written, resolver.analyzeAction)
    guard let statement = try parse(text).first?.statement else { return (text, [], []) }
    if case .notify = statement { return (text, [], []) }
    var planner = self
    planner.session.variables = variables
    let analyzer = Analyzer(planner: planner, text: nil, notesNames: true)
    let analyzed = try planner.analyze(statement, analyzer, byRow: true)
    if let name = statement.writtenRelation, let found = try analyzer.findRelation(name) {
      guard analyzed.columns.isEmpty else { throw analyzer.unsupported("RETURNING in a rule", hint: "Use a trigger.") }
      analyzer.resolvedNames?.relations.append(
        .init(id: ObjectID(rawValue: found.oid), location: name.location, hasAlias: true))
    }
    let fields = Set(analyzer.dependencies.variables.compactMap { variables.places[$0].field })
    return (
      try replacingNames(in: text, analyzer, qualifiedName), fields.sorted().map { table.declaredColumns[$0].name },
      analyzer.dependencies.called.union(analyzer.names.relations.map(\.id)).sorted()
    )
  }

  /// The objects that the constants in a rule's statement name, as in `'orders'::regclass`.
  package func constants(inRuleStatement text: String, on table: TableDefinition, rows: [String]) -> Set<ObjectID> {
    let resolver = resolver(with: Self.variables(rows, of: table))
    let analyzer = Analyzer(planner: resolver, text: nil, notesNames: true)
    try? resolver.analyzeAction(text, analyzer)
    return StoredReferences(analyzer: analyzer, statement: text, ownRows: []).constants
  }

  /// Whether each use of the column's default may give another value, as with a serial key.
  package func hasVolatileDefault(_ column: ColumnDefinition) -> Bool {
    (try? Analyzer(planner: self, text: nil).writes.defaultValue(column))?.isVolatile == true
  }

  private static func variables(_ rows: [String], of table: TableDefinition) -> RoutineVariables {
    let row = SQLType.record(of: table.declaredColumns.map { .init(name: $0.name, type: $0.type) })
    return RoutineVariables(rows.enumerated().map { .init($1, slot: $0) }, rows.map { _ in row })
  }

  /// A planner that skips policies, because their names are not part of the rule.
  private func resolver(with variables: RoutineVariables) -> Planner {
    var planner = self
    (planner.session.variables, planner.session.ignoresPolicies) = (variables, true)
    return planner
  }

  private func analyzeAction(_ text: String, _ analyzer: Analyzer) throws(SQLError) {
    guard let statement = try parse(text).first?.statement else { return }
    if case .notify = statement { return }
    _ = try analyze(statement, analyzer, byRow: true)
  }
}
