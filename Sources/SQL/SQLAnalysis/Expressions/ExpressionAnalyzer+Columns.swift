import SQLTree
import SQLTypes

// Column names, and `*`.
extension ExpressionAnalyzer {
  /// The column with a name, from the innermost scope that has it.
  func tableColumn(
    _ name: QualifiedName, _ scope: Scope, at location: SourceLocation
  ) throws(SQLError) -> Scope.Column {
    let column: Scope.Column
    switch name.count {
    case 1: column = try unqualified(name[0], scope, at: location)
    case 2...4:
      let (last, schema) = (name.count - 1, name.dropLast(2).last)
      column = try qualified(name[last], relation: name[last - 1], schema: schema, scope, at: location)
    default:
      throw failure(
        .syntaxError, "improper qualified name (too many dotted names): \(name.joined(separator: "."))", at: location)
    }
    analyzer.noteName { $0.columns[location] = column }
    return analyzer.requireReading([column])[0]
  }

  private func unqualified(
    _ name: String, _ scope: Scope, at location: SourceLocation
  ) throws(SQLError) -> Scope.Column {
    var level: Scope? = scope
    while let current = level {
      let found = current.items.flatMap(\.visibleColumns).filter { isSameName($0.name, name) }
      if found.count != 1 || analyzer.clause == .having,
        let output = current.outputs.first(where: { isSameName($0.name, name) })
      {
        return output
      }
      if found.count > 1 {
        throw failure(.ambiguousColumn, "column reference \"\(name)\" is ambiguous", at: location)
      }
      if let column = found.first { return column }
      let earlier = current.earlierOutputs.first { isSameName($0.name, name) }
      if current === scope, analyzer.clause == .windowDefinition, let earlier, !earlier.expression.hasWindow,
        !earlier.expression.isVolatile
      {
        return earlier
      }
      if current !== scope, let output = earlier {
        // The aggregate would be taken for one of the outer query.
        guard analyzer.clause != .aggregateArgument else { throw unsupported("an aggregate of an outer query's alias") }
        guard output.expression.hasAggregate || output.expression.hasWindow || output.expression.isVolatile else {
          return output
        }
        throw SQLError(mysql: 1247, "Reference '\(name)' not supported (an aggregate, a window or a volatile function)")
      }
      if Self.systemColumns.contains(name), let item = current.items.first(where: \.hasName) {
        guard current.items.count(where: { $0.hasName && $0.presence == nil }) == 1 else {
          throw failure(.ambiguousColumn, "column reference \"\(name)\" is ambiguous", at: location)
        }
        return try systemColumn(name, item, at: location)
      }
      level = current.parent
    }
    if let column = try computed.indexValueColumn(name, scope, at: location) { return column }
    if mysql == nil, let item = item(name, schema: nil, scope) {
      analyzer.noteRow(item, at: location)
      return Scope.Column(name: name, expression: try wholeRow(item))
    }
    throw noColumn(name, relation: nil, scope, at: location)
  }

  private func item(_ relation: String, schema: String?, _ scope: Scope) -> Scope.Item? {
    var level: Scope? = scope
    while let current = level {
      let found = current.items.first { item in
        item.hasName && item.isRelationVisible && item.name == relation
          && (schema == nil || item.schema == schema || item.schema == nil)
      }
      if let found { return found }
      level = current.parent
    }
    return nil
  }

  private func qualified(
    _ name: String, relation: String, schema: String?, _ scope: Scope, at location: SourceLocation
  ) throws(SQLError) -> Scope.Column {
    guard let item = item(relation, schema: schema, scope) else {
      let written = (schema.map { $0 + "." } ?? "") + relation
      throw missingRelation(written, relation, scope, at: location)
    }
    if schema == nil, item.schema != nil,
      scope.items.contains(where: { $0.name == relation && ![nil, item.schema].contains($0.schema) })
    {
      throw failure(SQLState(rawValue: "42P09"), "table reference \"\(relation)\" is ambiguous", at: location)
    }
    analyzer.noteRow(item, at: location)
    let found = item.columns.filter { isSameName($0.name, name) }
    if found.count > 1 {
      throw failure(.ambiguousColumn, "column reference \"\(name)\" is ambiguous", at: location)
    }
    if let column = found.first { return column }
    if Self.systemColumns.contains(name) {
      guard item.presence == nil else { throw unsupported("a system column of OLD or NEW", at: location) }
      return try systemColumn(name, item, at: location)
    }
    // MySQL goes on to an outer query's table of the same name.
    if mysql != nil, let outer = scope.parent, self.item(relation, schema: schema, outer) != nil {
      return try qualified(name, relation: relation, schema: schema, outer, at: location)
    }
    throw noColumn(name, relation: relation, scope, at: location)
  }

  /// 42P01 for a table that is not in FROM; if it is there under an alias, the hint says so.
  private func missingRelation(
    _ written: String, _ relation: String, _ scope: Scope, at location: SourceLocation
  ) -> SQLError {
    var level: Scope? = scope
    while let current = level {
      for item in current.items where item.hasName && item.isRelationVisible {
        guard case .column(let id, _, _)? = item.columns.first?.expression else { continue }
        if case .table(let table) = analyzer.rangeTable[id].source, table.name == relation, item.name != relation {
          return failure(
            .undefinedTable, "invalid reference to FROM-clause entry for table \"\(written)\"", at: location,
            hint: "Perhaps you meant to reference the table alias \"\(item.name)\"."
          ).caused(by: .notInFromClause).about(written)
        }
      }
      level = current.parent
    }
    return failure(.undefinedTable, "missing FROM-clause entry for table \"\(written)\"", at: location).caused(
      by: .notInFromClause
    ).about(written)
  }

  /// 42703, with the most similar names as a hint.
  private func noColumn(
    _ name: String, relation: String?, _ scope: Scope, at location: SourceLocation
  ) -> SQLError {
    let message =
      relation.map { "column \($0).\(name) does not exist" } ?? "column \"\(name)\" does not exist"
    var best = 4
    var nearest: [(String, String)] = []
    var level: Scope? = scope
    while let current = level {
      for item in current.items where item.hasName {
        let penalty = relation.map { NameDistance.levenshtein(item.name, $0) } ?? 0
        guard penalty <= best else { continue }
        for column in item.columns {
          let distance = NameDistance.levenshtein(column.name, name)
          guard distance <= name.unicodeScalars.count / 2 else { continue }
          let total = distance + penalty
          if total < best {
            best = total
            nearest = [(item.name, column.name)]
          } else if total == best, best < 4 {
            nearest.append((item.name, column.name))
          }
        }
      }
      level = current.parent
    }
    let hint: String?
    switch nearest.count {
    case 1: hint = "Perhaps you meant to reference the column \"\(nearest[0].0).\(nearest[0].1)\"."
    case 2:
      hint =
        "Perhaps you meant to reference the column \"\(nearest[0].0).\(nearest[0].1)\" or the column "
        + "\"\(nearest[1].0).\(nearest[1].1)\"."
    default: hint = nil
    }
    return failure(.undefinedColumn, message, at: location, hint: hint).about(relation.map { "\($0).\(name)" } ?? name)
  }

  /// The columns of `*` and `t.*`, in order.
  func starColumns(
    _ name: QualifiedName, _ scope: Scope, at location: SourceLocation
  ) throws(SQLError) -> [Scope.Column] {
    guard name.isEmpty else { return try starItem(name, scope, at: location).columns }
    guard !scope.items.isEmpty else {
      throw failure(.syntaxError, "SELECT * with no tables specified is not valid", at: location)
    }
    return scope.items.flatMap(\.visibleColumns)
  }

  /// The entry of FROM that `t.*` names.
  func starItem(_ name: QualifiedName, _ scope: Scope, at location: SourceLocation) throws(SQLError) -> Scope.Item {
    guard let relation = name.last else { throw failure(.syntaxError, "* is not allowed here", at: location) }
    guard let item = item(relation, schema: name.count > 1 ? name[name.count - 2] : nil, scope) else {
      if let fields = try columns(ofVariable: name) {
        return Scope.Item(name: relation, columns: fields, visibleColumns: fields)
      }
      throw missingRelation(name.joined(separator: "."), relation, scope, at: location)
    }
    analyzer.noteRow(item, at: location)
    return item
  }
}
