import Metadata
import SQLTree
import SQLTypes

// ON CONFLICT, as a tablet runs it.
extension InsertPlanner {
  func onConflict(
    _ conflict: OnConflict, _ scope: Scope, _ writer: inout SQLWriter, _ id: Int, hasSeveralRows: Bool
  ) throws(SQLError) -> (SQLText, InsertArbiter.Key?) {
    let index = try inference.arbiter(conflict, scope)
    if let index, statement.mysql == nil {
      analyzer.require(.select, on: id, columns: try analyzer.conflictColumns(of: index, table))
    }
    var text: SQLText = " ON CONFLICT"
    if let index {
      // SQLite wants a key's expression and the condition as the index has them.
      let names = index.parts.map { SQLText(trusted: $0.conflictText(in: table)) }
      text += " (\(names.joined(separator: ", ")))"
      if let condition = index.options.condition { text += " WHERE \(trusted: condition.storageExpression)" }
    }
    let keys = index.map { $0.parts.filter { $0.expression == nil }.map { $0.column - 1 } }
    guard case .update(let items, let condition) = conflict.action else { return (text + " DO NOTHING", nil) }
    guard let keys = keys ?? (statement.mysql == nil ? nil : []) else {
      throw analyzer.failure(
        .syntaxError, "ON CONFLICT DO UPDATE requires inference specification or constraint name",
        at: conflict.location, hint: "For example, ON CONFLICT (column_name).")
    }
    let excluded = analyzer.rangeTable.add(
      RangeTable.Entry(
        name: "excluded", columns: Array(analyzer.rangeTable[id].columns.prefix(table.columns.count)),
        source: .excluded))
    analyzer.origins[excluded].upsertedEntry = id
    // The proposed row has the table's defaults.
    if statement.mysql == nil { analyzer.origins[excluded].accessPlace = analyzer.origins[id].accessPlace }
    let columns = analyzer.scopeColumns(excluded)
    let updateScope = Scope(parent: nil)
    updateScope.items = scope.items
    // Unqualified names refer to the existing row.
    updateScope.items.append(Scope.Item(name: "excluded", columns: table.inDeclaredOrder(columns), visibleColumns: []))
    let values = try analyzer.writes.assignments(items, table, updateScope)
    let keyColumns = try fixedColumns(under: values, id, excluded: excluded, hasSeveralRows: hasSeveralRows)
    // The existing and the new row have equal values in the conflict columns.
    func staysAsItWas(_ column: Int, _ value: TypedExpression) -> Bool {
      guard case .column(let relation, column, _) = value.unwrapped else { return false }
      return relation == id || (relation == excluded && keys.contains(column))
    }
    if let moved = values.first(where: { keyColumns.contains($0.column) && !staysAsItWas($0.column, $0.value) }) {
      throw analyzer.unsupported(
        "ON CONFLICT that changes partition key column \"\(table.columns[moved.column].name)\"")
    }
    var filter: TypedExpression?
    if let condition {
      analyzer.clause = .whereClause
      filter = try analyzer.typing.coerceToBoolean(
        analyzer.expressions.analyze(condition, updateScope), clause: "ON CONFLICT WHERE",
        at: analyzer.location(condition))
    }
    let references =
      (analyzer.planner.image.references(to: table.id) + analyzer.planner.image.references(below: table.id)).map(\.key)
    let referenced = Set(references.flatMap(\.referencedColumns).map { $0 - 1 })
    func changeOfKey(_ column: Int) -> SQLError {
      analyzer.unsupported(
        "ON CONFLICT that changes column \"\(table.columns[column].name)\", to which a foreign key refers")
    }
    if let key = values.first(where: { referenced.contains($0.column) && !staysAsItWas($0.column, $0.value) }) {
      throw changeOfKey(key.column)
    }
    try checkRunsOnTablet(values.map(\.value), filter, at: conflict.location)
    var updated = SQLWriter(copying: writer, rangeTable: analyzer.rangeTable)
    updated.tables[excluded] = .excluded
    var sets: [(column: Int, value: SQLText)] = []
    for (column, value) in values {
      var new = try updated.expression(value)
      // An equal key may have another text, as 1.0 and 1.00 have. ON UPDATE would then write the referring rows.
      let keys = references.filter { $0.referencedColumns.contains(column + 1) }
      if keys.contains(where: { ![.noAction, .restrict].contains($0.options.onUpdate) }) {
        let (old, message) = (try updated.column(id, column), SQLText(value: .text(changeOfKey(column).message)))
        new = "(CASE WHEN \(old) COLLATE BINARY IS \(new) THEN \(old) ELSE pg_raise('0A000', \(message)) END)"
      }
      sets.append((column, new))
    }
    let action: SQLText =
      " DO UPDATE SET " + UnvalidatedChecks.sets(sets, of: table, analyzer.planner).joined(separator: ", ")
    text = index == nil ? clauses(forEachKey: action) : text + action
    if let filter { text += " WHERE \(try updated.expression(filter))" }
    writer = updated
    guard let index, hasSeveralRows, statement.mysql == nil else { return (text, nil) }
    let key = try analyzer.writes.arbiterKey(
      index, table, id: id, excluded: excluded, values: values, isConditional: filter != nil)
    return (text, key)
  }

  private func checkRunsOnTablet(_ values: [TypedExpression], _ filter: TypedExpression?, at location: SourceLocation)
    throws(SQLError)
  {
    let all = values + [filter].compactMap(\.self)
    guard analyzer.writes.staysAtTablet(all) else {
      throw analyzer.unsupported("a subquery or a function of the catalog in ON CONFLICT DO UPDATE")
    }
    if table.isMirror, all.contains(where: \.isVolatile) {
      throw analyzer.unsupported("a volatile function in ON CONFLICT DO UPDATE of a mirror table", at: location)
    }
    guard TypedExpression.sharedSites(values).isEmpty else {
      throw analyzer.unsupported("a volatile value for several columns in ON CONFLICT DO UPDATE")
    }
  }
}
