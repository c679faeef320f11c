import Metadata
import SQLTree
import SQLTypes

/// MySQL's defaults that read other columns of their row, such as `DEFAULT (a + 1)`.
package struct RowDefaults: AnalyzerPart {
  package let analyzer: Analyzer
  package let table: TableDefinition
  /// The indexes of the columns that have one.
  package let columns: [Int]

  package init(_ table: TableDefinition, _ analyzer: Analyzer) {
    (self.analyzer, self.table) = (analyzer, table)
    columns =
      analyzer.written.rowDefaults[table.id]
      ?? table.columns.indices.filter { analyzer.planner.hasRowDefault(table.columns[$0]) }
    analyzer.written.rowDefaults[table.id] = columns
  }

  /// The default of one of `columns`.
  ///
  /// - Parameter given: a column's value in the row; nil if it gets its own default.
  package func value(of index: Int, given: (Int) throws(SQLError) -> TypedExpression?) throws(SQLError)
    -> TypedExpression
  {
    let (column, seen) = (table.columns[index], MySQLTable(table, planner.image))
    let stored = StoredExpression(column.defaultExpression ?? "", parse: planner.parse)
    var sources: [Scope.Column] = []
    for (place, source) in table.columns.enumerated() where stored.reads(source.name) {
      guard !source.isGenerated, source.sequenceID == nil, place < index || !columns.contains(place) else {
        throw SQLError(mysql: 4029, "The default of '\(column.name)' reads '\(source.name)', which has no value yet")
      }
      let known =
        if let own = try given(place) { own } else if columns.contains(place) {
          try value(of: place, given: given)
        } else {
          try analyzer.writes.defaultValue(place, of: table)
        }
      // It would be computed twice.
      guard !known.isVolatile(analyzer.rangeTable) else {
        throw unsupported(
          "a volatile value for \"\(source.name)\", which the default of \"\(column.name)\" reads,",
          hint: "Give both columns values.")
      }
      sources.append(Scope.Column(name: source.name, expression: typing.declaring(known, as: seen.declared(place))))
    }
    let scope = Scope(parent: nil)
    scope.items = [Scope.Item(name: table.name, columns: sources, visibleColumns: sources)]
    let outer = analyzer.enterCatalogText(as: .defaultValue)
    defer { analyzer.leave(outer) }
    return try analyzer.writes.fitted(expressions.analyze(stored.tree(), scope), to: index, of: seen, mysql ?? .strict)
  }

  /// The same over the rows of a relation; nil if the column has another kind of default.
  func value(of index: Int, beside column: TypedExpression?) throws(SQLError) -> TypedExpression? {
    guard columns.contains(index), case .column(let relation, _, _)? = column,
      case .table(let own) = analyzer.rangeTable[relation].source, own.id == table.id
    else { return nil }
    return try value(of: index) { analyzer.requireReading([analyzer.scopeColumns(relation)[$0]])[0].expression }
  }

  /// Completes a row of VALUES. DEFAULT in its list sees only the values before it.
  ///
  /// - Parameter row: with placeholders for the omitted `columns`, and for those that have DEFAULT.
  package func complete(_ row: inout [TypedExpression], written: [Expression], given: [Int]) throws(SQLError) {
    for index in columns {
      let place = given.prefix(written.count).firstIndex(of: index)
      guard place.map({ written[$0].isDefault }) != false else { continue }
      let known = row
      row[index] = try value(of: index) { source in
        mysql != nil && given.dropFirst(place ?? given.count).contains(source) ? nil : known[source]
      }
    }
  }
}

extension Expression {
  package var isDefault: Bool { if case .defaultValue = self { true } else { false } }

  /// Whether it is one of `RowDefaults`.
  package var isRowDefault: Bool {
    guard case .function(let call) = self, call.name == ["mysql", "expression"] else { return false }
    return nodes.contains { if case .column = $0 { true } else { false } }
  }
}

extension Planner {
  package func hasRowDefault(_ column: ColumnDefinition) -> Bool {
    guard !column.isGenerated, let text = column.defaultExpression, text.hasPrefix("mysql.expression(") else {
      return false
    }
    return (try? StoredExpression(text, parse: parse).tree())?.isRowDefault == true
  }
}
