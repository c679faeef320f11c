import Metadata
import MySQLParser
import MySQLValues
import SQLTree
import SQLTypes

extension Analyzer {
  /// Records that the statement names an object of this schema. The names of stored definitions are not checked again.
  func requireUsage(of schema: ObjectID) {
    guard context.depth == routine.depth, !planner.readsStoredText, routine.variables?.isBound != true,
      routine.variables?.ruleOwner == nil,
      context.checksUsage || context.text != nil || ![.defaultValue, .generation, .check].contains(clause)
    else { return }
    dependencies.namedSchemas.insert(schema)
  }

  /// The same for the schema of a qualified name. In a client's text it throws 42501 at once, because a definition never runs.
  func lookUp(schema name: String?, at location: SourceLocation) throws(SQLError) {
    guard mysql == nil, let name, let schema = planner.image.schema(named: name) else { return }
    requireUsage(of: schema.id)
    guard context.checksUsage, dependencies.namedSchemas.contains(schema.id) else { return }
    do { try planner.names.checkUsage(of: schema) } catch { throw error.at(position(location)) }
  }

  /// Begins to record what the statement does with an entry of the range table.
  func guardAccess(to entry: Int, _ relation: ObjectID, _ privileges: Privileges) {
    origins[entry].accessPlace = dependencies.access.count
    dependencies.access.append(RequiredAccess(relation: relation, viewOwner: context.viewOwner, privileges: privileges))
  }

  /// - Parameter columns: indexes from 0.
  package func require(_ privilege: Privileges, on entry: Int, columns: [Int] = []) {
    guard let place = origins[entry].accessPlace else { return }
    let table = planner.image.tables[dependencies.access[place].relation]
    require(privilege, at: place, attributes: columns.map { table?.attributeNumber(ofColumn: $0 + 1) ?? $0 + 1 })
  }

  package func require(_ privilege: Privileges, at place: Int, attributes: [Int]) {
    dependencies.access[place].privileges.formUnion(privilege)
    for attribute in attributes { dependencies.access[place].columns[attribute, default: []].formUnion(privilege) }
  }

  /// ON CONFLICT tells whether a key exists, so it reads the columns of the index. Returns them as indexes from 0.
  package func conflictColumns(of index: IndexDefinition, _ table: TableDefinition) throws(SQLError) -> [Int] {
    var columns = index.parts.filter { $0.expression == nil }.map { $0.column - 1 }
    for text in (index.parts.map(\.expression) + [index.options.condition]).compactMap({ $0?.expression }) {
      // Another analyzer, which records nothing for this statement.
      let (other, scope) = (Analyzer(planner: planner, text: nil), Scope(parent: nil))
      _ = other.writes.addWritten(table, alias: nil, scope)
      let expression = try other.expressions.inStoredText { () throws(SQLError) in
        try other.expressions.analyze(other.parseExpression(text), scope)
      }
      expression.visit { if case .column(_, let column, _) = $0 { columns.append(column) } }
    }
    return columns
  }

  @discardableResult
  func requireReading(_ columns: [Scope.Column]) -> [Scope.Column] {
    for column in columns where clause != .generation {
      if let (place, attribute) = column.access { require(.select, at: place, attributes: [attribute]) }
      if case .column(let entry, let index, _) = column.expression { require(.select, on: entry, columns: [index]) }
    }
    return mysql == nil ? columns : columns.map(VirtualColumns(analyzer: self).inSession)
  }
}
