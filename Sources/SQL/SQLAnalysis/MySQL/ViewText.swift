import Metadata
import MySQLValues
import SQLTree
import SQLTypes

/// Writes a query in MariaDB's normal form: keywords in lower case, qualified names, no stars and no needless parentheses.
package struct ViewText {
  /// The query has a part that this type cannot write.
  struct NoNormalForm: Error {}

  package let references: StoredReferences

  package init(references: StoredReferences) { self.references = references }

  /// - Parameter names: replace the first names of its columns; nil in an expression, where columns need no names.
  package func text(_ query: SelectStatement, names: [String]?) throws -> String {
    guard query.locking.isEmpty, !query.isWithTies, query.limit != nil || query.offset == nil else {
      throw NoNormalForm()
    }
    var sql = try query.with.map(text) ?? ""
    // Later clauses can use the written names.
    let names = query.orderBy.isEmpty ? names : []
    switch query.body {
    case .select(let core): sql += try text(core, names: core.groupBy.isEmpty && core.having == nil ? names : [])
    case .values(let rows): sql += try "values " + rows.map { "(\(try list($0)))" }.joined(separator: ",")
    case .setOperation(let operation, let isAll, let left, let right):
      sql += try branch(left, continuedBy: operation, names: names)
      sql += " \(operation.name.lowercased())\(isAll ? " all" : "") "
      sql += try branch(right, continuedBy: nil, names: names.map { _ in [] })
    }
    sql += try order(query.orderBy)
    if let count = query.limit { sql += try " limit " + list([query.offset, count].compactMap { $0 }) }
    return sql
  }

  func order(_ items: [SortItem]) throws -> String {
    let keys = try items.map { try text($0.expression) + ($0.isDescending ? " desc" : "") }
    return keys.isEmpty ? "" : " order by " + keys.joined(separator: ",")
  }

  private func branch(_ query: SelectStatement, continuedBy next: SelectStatement.SetOperation?, names: [String]?)
    throws
    -> String
  {
    var isPlain = query.with == nil && query.orderBy.isEmpty && query.limit == nil
    if case .setOperation(let own, _, _, _) = query.body, own != next { isPlain = false }
    let sql = try text(query, names: names)
    return isPlain ? sql : "(\(sql))"
  }

  private func text(_ with: WithClause) throws -> String {
    let tables = try with.tables.map { table in
      guard case .select(let query) = table.statement, table.cycleColumns.isEmpty else { throw NoNormalForm() }
      return "\(quoted([table.name]))\(columnList(table.columnNames)) as (\(try text(query, names: [])))"
    }
    return (with.isRecursive ? "with recursive " : "with ") + tables.joined(separator: ", ")
  }

  private func text(_ core: SelectCore, names: [String]?) throws -> String {
    guard core.windows.isEmpty else { throw NoNormalForm() }
    let targets = try core.targets.flatMap(columns).enumerated().map { place, column in
      names.map { column.sql + " AS " + quoted([place < $0.count ? $0[place] : column.name]) } ?? column.sql
    }
    var sql = (core.distinct == .no ? "select " : "select distinct ") + targets.joined(separator: ",")
    if !core.from.isEmpty { sql += try " from " + core.from.map(text).joined(separator: " join ") }
    if let condition = core.condition { sql += try " where " + text(condition) }
    if !core.groupBy.isEmpty { sql += try " group by " + list(core.groupBy) }
    if let condition = core.having { sql += try " having " + text(condition) }
    return sql
  }

  private func columns(_ target: SelectTarget) throws -> [(sql: String, name: String)] {
    guard case .column(_, true, let location) = target.expression else {
      return [(try text(target.expression), target.alias ?? "")]
    }
    guard location >= 0, let columns = references.names.stars[location] else { throw NoNormalForm() }
    return try columns.map { column in
      guard let name = qualifiedName(of: column) else { throw NoNormalForm() }
      return (quoted(name), column.name)
    }
  }

  private func text(_ item: FromItem) throws -> String {
    switch item {
    case .table(let table, let alias):
      return quoted([table.schema, table.name].compactMap { $0 }) + (alias.map { " " + quoted([$0.name]) } ?? "")
    case .subquery(let query, false, let alias?, _):
      return "(\(try text(query, names: []))) \(quoted([alias.name]))\(columnList(alias.columnNames))"
    case .join(let join):
      let (first, second) = join.kind == .right ? (join.right, join.left) : (join.left, join.right)
      let words = (join.isNatural ? "natural " : "") + (join.kind == .inner ? "join" : "left join")
      let using = join.using.isEmpty ? "" : " using" + columnList(join.using)
      let condition = try join.condition.map { " on(\(try text($0)))" } ?? using
      return "(\(try text(first)) \(words) \(try text(second))\(condition))"
    default: throw NoNormalForm()
    }
  }

  /// nil for an alias of the select list.
  func qualifiedName(of column: Scope.Column) -> QualifiedName? {
    let (analyzer, image) = (references.analyzer, references.analyzer.planner.image)
    guard case .column(let id, let index, _) = column.expression,
      analyzer.rangeTable[id].columns.dropFirst(index).first?.name == column.name
    else { return nil }
    if let alias = analyzer.origins[id].alias { return [alias, column.name] }
    let relation = analyzer.origins[id].oid.flatMap { image.relation(ObjectID(rawValue: $0)) }
    guard let relation, let schema = image.schemas[relation.schemaID] else {
      return analyzer.isOfSubquery(column) ? [analyzer.rangeTable[id].name, column.name] : nil
    }
    return [schema.name, relation.name, column.name]
  }

  func quoted(_ name: QualifiedName) -> String { name.map { MySQLQuoting.name($0) }.joined(separator: ".") }

  private func columnList(_ names: [String]) -> String {
    names.isEmpty ? "" : "(" + names.map { quoted([$0]) }.joined(separator: ",") + ")"
  }
}
