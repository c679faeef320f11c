import SQLTypes

// In GROUP BY and ORDER BY, SQLite finds no column of an outer query. It does find the names of the select list, so such columns
// are added there.
extension SQLWriter {
  /// The names that stand for outer columns.
  package typealias OuterNames = [TypedExpression: SQLText]

  /// Adds the outer columns of the keys to the select list.
  mutating func nameOuterColumns(in keys: [TypedExpression], of select: Select, _ targets: inout [SQLText])
    throws(SQLError) -> OuterNames
  {
    let outer = Set(keys.flatMap { QueryWalker.outerRelations(of: $0, rangeTable) }).subtracting(
      select.from.flatMap(\.relations))
    guard !outer.isEmpty else { return [:] }
    var names = OuterNames()
    for column in rangeTable.columns(in: keys, of: outer) {
      let name: SQLText = "_kunlog_outer_\(orderedSources)"
      orderedSources += 1
      targets.append("\(try expression(column)) AS \(name)")
      names[column] = name
    }
    return names
  }

  /// Writes keys with these names.
  mutating func withOuterNames(_ names: OuterNames, _ write: (inout SQLWriter) throws(SQLError) -> SQLText)
    throws(SQLError) -> SQLText
  {
    let former = replacements
    defer { replacements = former }
    replacements.merge(names) { _, name in name }
    return try write(&self)
  }
}
