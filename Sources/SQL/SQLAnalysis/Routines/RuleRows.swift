import Metadata
import SQLTree
import SQLTypes

/// The relation with all rows that a rule applies to: the columns of NEW, then those of OLD. A rule's command joins it, so
/// that the command runs once for a statement.
package enum RuleRows {
  package static let name = "rule rows"
  package static let relation = RelationName(schema: VirtualRelation.given, name: name)

  /// The errors of planning a joined command that names NEW or OLD where only a variable can stand, as in WITH, LIMIT or
  /// ON CONFLICT. PostgreSQL refuses to create such a rule.
  package static let misplacedRowStates: [SQLState] = [
    .undefinedTable, .undefinedColumn, .invalidColumnReference, .groupingError, .duplicateAlias, .featureNotSupported,
  ]

  /// The command joined with the relation; nil if it has no such form, as a UNION. `InsertPlanner` joins VALUES by itself.
  package static func joined(with command: Statement, _ planner: Planner) -> Statement? {
    // A write in WITH would join the relation too.
    if command.writesInWith { return nil }
    switch command {
    case .select(var query):
      guard case .select(var core) = query.body else { return nil }
      core.from = joined(with: core.from)
      query.body = .select(core)
      return .select(query)
    case .insert(var insert):
      guard case .query(var source) = insert.source else { return command }
      if let rows = source.plainValues {
        source.body = .values(rows.map { $0.flatMap(Analyzer(planner: planner, text: nil).expressions.spread) })
      } else if case .select(let query)? = joined(with: .select(source), planner) {
        source = query
      } else {
        return nil
      }
      insert.source = .query(source)
      return .insert(insert)
    case .update(var update):
      update.from = joined(with: update.from)
      return .update(update)
    case .delete(var delete):
      delete.using = joined(with: delete.using)
      return .delete(delete)
    default: return nil
    }
  }

  /// As in PostgreSQL, a subquery in FROM may read NEW and OLD.
  private static func joined(with items: [FromItem]) -> [FromItem] {
    [.table(relation, alias: nil)]
      + items.map {
        guard case .subquery(let query, _, let alias, let location) = $0 else { return $0 }
        return .subquery(query, isLateral: true, alias: alias, location: location)
      }
  }

  /// Adds the relation to the range table. As in PostgreSQL, only qualified names find its columns.
  static func add(to analyzer: Analyzer) -> (FromNode, [Scope.Item]) {
    let fields = analyzer.routine.variables?.types.first?.composite?.attributes ?? []
    let columns = (fields + fields).enumerated().map {
      RangeTable.Column(name: "c\($0 + 1)", type: $1.type.withoutDomain)
    }
    for field in fields { analyzer.typing.use(field.type) }
    let id = analyzer.rangeTable.add(
      RangeTable.Entry(name: name, columns: columns, source: .virtual(VirtualRelation(given: name, columns))))
    let items = [("new", 0), ("old", fields.count)].map { row, first in
      let named = zip(fields, first...).map {
        Scope.Column(name: $0.name, expression: analyzer.writes.column($1, of: id))
      }
      return Scope.Item(name: row, columns: named, visibleColumns: [])
    }
    return (.relation(id), items)
  }
}

extension SelectStatement {
  /// The rows of a VALUES list without further clauses.
  package var plainValues: [[Expression]]? {
    guard case .values(let rows) = body, with == nil, orderBy.isEmpty, limit == nil, offset == nil else { return nil }
    return rows
  }
}
