import Metadata
import MySQLValues
import SQLTypes

/// VIRTUAL columns are stored. But one such as `DATE(ts)` depends on the time zone of its reader, so that computes it again.
struct VirtualColumns: AnalyzerPart {
  let analyzer: Analyzer

  /// An indexed column keeps its stored value, which MariaDB's index has too.
  func inSessionZone(_ column: Scope.Column) -> Scope.Column {
    guard case .column(let relation, let index, let type) = column.expression, analyzer.expressionLevel == nil,
      case .table(let table) = analyzer.rangeTable[relation].source, index < table.columns.count,
      table.columns[index].isGenerated, let declared = typing.declaredType(of: column.expression), declared.isVirtual,
      !planner.image.indexes(of: table.id).contains(where: { $0.parts.contains { $0.column == index + 1 } }),
      let all = try? analyzer.inDialect(
        [], { () throws(SQLError) in try analyzer.writes.generatedValues(table, of: relation) }),
      let value = all.first(where: { $0.column == index })?.value
    else { return column }
    let moments = analyzer.rangeTable.columns(in: [value], of: [relation]).filter { $0.type.base == .timestamptz }
    guard !moments.isEmpty else { return column }
    // The stored value also stands for the missing row of an outer join.
    let hasMoment = typing.disjunction(moments.map { .isNull($0, isNegated: true) })
    var computed = column
    computed.expression = typing.declaring(
      .caseWhen([.init(condition: hasMoment, result: value)], otherwise: column.expression, type), as: declared)
    return computed
  }
}
