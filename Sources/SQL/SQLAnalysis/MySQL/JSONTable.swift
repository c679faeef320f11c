import Metadata
import MySQLValues
import SQLTree
import SQLTypes

/// JSON_TABLE in FROM: the elements of the array that `DocumentTable` makes. Its columns are expressions over these elements.
struct JSONTable: AnalyzerPart {
  let analyzer: Analyzer

  func item(_ call: FunctionCall, _ alias: TableAlias, _ scope: Scope) throws(SQLError) -> (FromNode, [Scope.Item]) {
    try requireLevel(FeatureLevel.mysqlFunctions, for: "JSON_TABLE", at: -1)
    let outer = exchange(&analyzer.clause, with: .from)
    defer { analyzer.clause = outer }
    let arguments = try expressions.all(call.arguments, scope)
    let rows = try typing.mysqlFunction(call.name[0], Array(arguments.prefix(2)), as: .textArray)
    let function = analyzer.setFunction(.elements(rows), of: .text).computedOnce
    let id = analyzer.rangeTable.add(
      RangeTable.Entry(name: alias.name, columns: [.init(name: "row", type: .text)], source: .setFunction(function)))
    let types = arguments.dropFirst(2).compactMap { $0.literal?.textValue.flatMap(MySQLType.init(encoded:)) }
    var columns: [Scope.Column] = []
    for (name, type) in zip(alias.columnNames, types) {
      let sql = "pg_array_element(\(SQLType.text.oid), $1, \(columns.count + 1))"
      let text = typing.call("json_table", [analyzer.writes.column(0, of: id)], .text, .inline(sql))
      let value = try typing.fitted(text, type, analyzer.available(type.stored), column: name, [])
      columns.append(Scope.Column(name: name, expression: typing.declaring(value, as: type)))
    }
    return (.relation(id), [Scope.Item(name: alias.name, columns: columns, visibleColumns: columns)])
  }
}
