import SQLTypes

extension Search.Probe {
  /// See `PathChoice.Path.probe`.
  func sql(_ writer: inout SQLWriter) throws(SQLError) -> SQLText {
    switch self {
    case .fixed(let cost): return "SELECT \(Self.whole(cost))"
    case .scan(let table, let rowCost):
      let rows = table.estimates.rows / Double(table.tabletCount)
      let further: SQLText =
        "SELECT 1 FROM \(writer.tablet(table.relation, nil)) LIMIT -1 OFFSET \(Self.whole(2 * rows))"
      // Beside a short range, the probe ends with its first row and reads nothing.
      return "SELECT \(Self.whole(rows * rowCost)) UNION ALL SELECT \(Self.whole(rowCost)) FROM (\(further))"
    case .keys(let path, let rowCost): return "SELECT \(Self.whole(rowCost)) FROM (\(try path.keys(&writer)))"
    case .loops(let loops, let order, let wantedRows): return try Self.sql(loops, order, wantedRows, &writer)
    }
  }

  private static func whole(_ cost: Double) -> Int { Int(min(max(1, cost), 1e14).rounded()) }

  /// Left joins give a row also where a loop ends early. A row that fails its filter looks up NULL in the next table.
  private static func sql(
    _ loops: [Search.Loop], _ order: SortKey?, _ wantedRows: TypedExpression?, _ writer: inout SQLWriter
  ) throws(SQLError) -> SQLText {
    var (tables, passes) = (loops[0].path.source(writer), loops[0].filter)
    var columns: SQLText = "\(whole(loops[0].rowCost))"
    for loop in loops.dropFirst() {
      var path = loop.path
      guard let join = path.joinCondition(), let place = path.conditions.firstIndex(where: { $0.sql == join.sql })
      else { break }
      if let test = TypedExpression.all(passes) {
        let value = TypedExpression.caseWhen(
          [.init(condition: test, result: join.values[0])], otherwise: nil, join.values[0].type)
        // A collation within the filter would become that of the comparison, and rule out the index.
        let collated = TypedExpression.inline("($1 COLLATE \(join.collation ?? "BINARY"))", [value], value.type)
        path.conditions[place].sql = join.sql.replacing([join.values[0]: collated])
      }
      tables += " LEFT JOIN \(path.source(writer)) ON \(try path.range(&writer))"
      let isFound = TypedExpression.isNull(join.key, isNegated: true)
      columns += " + \(whole(loop.rowCost)) * \(try writer.expression(isFound))"
      passes = [isFound] + loop.filter
    }
    if let wantedRows {
      let isResult: SQLText = if let test = TypedExpression.all(passes) { try writer.expression(test) } else { "1" }
      columns += ", CASE WHEN \(isResult) THEN 1 END, \(try writer.expression(wantedRows))"
    }
    let text: SQLText = "SELECT \(columns) FROM \(tables) WHERE \(try loops[0].path.range(&writer))"
    guard let order else { return text }
    return text + " ORDER BY " + (try writer.sortList([order]))
  }
}
