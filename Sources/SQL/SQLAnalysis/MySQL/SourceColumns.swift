import MySQLValues
import SQLTree
import SQLTypes

/// The columns of an INSERT's SELECT that ON DUPLICATE KEY UPDATE reads. Their values follow each proposed row.
package final class SourceColumns {
  private var names: [[String]] = []
  private var types: [(stored: SQLType, declared: MySQLType?)] = []

  package var count: Int { names.count }

  /// nil if the assignments name only what the scope of the written table has.
  package init?(_ insert: InsertStatement, _ scope: Scope, _ analyzer: Analyzer) {
    guard insert.mysql != nil, case .update(let assignments, _)? = insert.onConflict?.action,
      case .query(let select) = insert.source, case .select(let core) = select.body, core.distinct == .no
    else { return nil }
    for name in assignments.flatMap(\.value.columnNames) where name.first != "excluded" && !names.contains(name) {
      if (try? analyzer.expressions.analyze(.column(name, isStar: false, location: -1), scope)) == nil {
        names.append(name)
      }
    }
    if names.isEmpty { return nil }
  }

  /// Analyses the query with these columns after its own.
  package func query(_ written: SelectStatement, _ scope: Scope, _ analyzer: Analyzer) throws(SQLError) -> Query {
    var select = written
    if case .select(var core) = select.body {
      core.targets += names.map {
        SelectTarget(expression: .column($0, isStar: false, location: -1), alias: "*SOURCE*")
      }
      select.body = .select(core)
    }
    let query = try analyzer.analyzeQuery(select, parent: scope, keepsUnknown: true)
    guard case .select(let body) = query.body, !body.isGrouped else {
      throw SQLError(mysql: 1054, "Unknown column '\(names[0].joined(separator: "."))' in 'UPDATE'")
    }
    types = query.columns.indices.suffix(count).map {
      (query.columns[$0].type, analyzer.typing.declaredType(ofColumn: $0, in: query))
    }
    return query
  }

  /// The names for the assignments, in which the values are parameters from this number on.
  package func items(firstParameter: Int, _ analyzer: Analyzer) -> [Scope.Item] {
    var items: [Scope.Item] = []
    for (place, (name, type)) in zip(names, types).enumerated() {
      let value = analyzer.typing.declaring(.parameter(firstParameter + place, type.stored), as: type.declared)
      let (table, column) = (name.dropLast().last ?? "", Scope.Column(name: name[name.count - 1], expression: value))
      let index = items.firstIndex { $0.name == table } ?? items.count
      if index == items.count { items.append(Scope.Item(name: table, columns: [], visibleColumns: [])) }
      if name.count == 3 { items[index].schema = name[0] }
      guard !items[index].columns.contains(where: { analyzer.isSameName($0.name, column.name) }) else { continue }
      items[index].columns.append(column)
      if table.isEmpty { items[index].visibleColumns.append(column) }
    }
    return items
  }
}
