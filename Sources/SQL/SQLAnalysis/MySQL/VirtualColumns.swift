import Metadata
import MySQLValues
import SQLTypes

/// VIRTUAL columns are stored. But one such as `DATE(ts)` or `WEEK(d)` depends on the reader's session, which computes it again.
package struct VirtualColumns: AnalyzerPart {
  package let analyzer: Analyzer

  package init(analyzer: Analyzer) { self.analyzer = analyzer }

  /// An indexed column keeps its stored value, which MariaDB's index has too.
  func inSession(_ column: Scope.Column) -> Scope.Column {
    guard case .column(let relation, let index, let type) = column.expression, analyzer.context.expressionLevel == nil,
      case .table(let table) = analyzer.rangeTable[relation].source, index < table.columns.count,
      table.columns[index].isGenerated, let declared = typing.declaredType(of: column.expression), declared.isVirtual,
      !isIndexed(index, of: table),
      let standard = generated(index, of: table, relation)
    else { return column }
    let value = (try? analyzer.followingSession { generated(index, of: table, relation) }) ?? standard
    let sources = analyzer.rangeTable.columns(in: [value], of: [relation]).filter {
      $0.type.base == .timestamptz || value != standard
    }
    guard !sources.isEmpty else { return column }
    // The stored value also stands for the missing row of an outer join.
    let hasSource = typing.disjunction(sources.map { .isNull($0, isNegated: true) })
    var computed = column
    computed.expression = typing.declaring(
      .caseWhen([.init(condition: hasSource, result: value)], otherwise: column.expression, type), as: declared)
    return computed
  }

  /// The same for a field of a trigger's OLD or NEW; nil if it keeps its stored value.
  func inSession(field index: Int, of id: ObjectID, _ field: (Int) -> TypedExpression) -> TypedExpression? {
    guard let table = planner.image.tables[id], MySQLTable(table, planner.image).declared(index)?.isVirtual == true
    else { return nil }
    let stored = TableExpressions(table, planner)
    let column = stored.analyzer.scopeColumns(stored.relation)[index]
    stored.analyzer.mysql = []
    let value = VirtualColumns(analyzer: stored.analyzer).inSession(column).expression
    analyzer.dependencies.mysqlSettings = planner.session.mysql
    guard value != column.expression else { return nil }
    let read = table.columns.indices.filter { value.reads([$0], of: stored.relation) }
    return value.replacingColumns(of: stored.relation, Dictionary(uniqueKeysWithValues: read.map { ($0, field($0)) }))
  }

  package func isIndexed(_ column: Int, of table: TableDefinition) -> Bool {
    TableEstimates(table, 0, planner.image).indexedColumns.contains(column)
  }

  private func generated(_ index: Int, of table: TableDefinition, _ relation: Int) -> TypedExpression? {
    let all = try? analyzer.inDialect([]) { () throws(SQLError) in
      try analyzer.writes.generatedValues(table, of: relation)
    }
    return all?.first { $0.column == index }?.value
  }
}
