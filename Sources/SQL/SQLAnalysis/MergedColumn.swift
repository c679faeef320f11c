import SQLTree
import SQLTypes

/// The one column that JOIN … USING makes of two in PostgreSQL's dialect.
struct MergedColumn: AnalyzerPart {
  let analyzer: Analyzer

  func of(_ left: Scope.Column, _ right: Scope.Column, in join: JoinedTable) throws(SQLError) -> Scope.Column {
    let sides = [left.expression, right.expression]
    let type = try typing.commonType(sides, context: "JOIN/USING", at: join.location)
    let declared = domains.common(sides) ?? type
    let values = try sides.map { side throws(SQLError) in
      try typing.coerceToCommon(side, type, context: "JOIN/USING", at: join.location)
    }
    let isRight = join.kind == .right || join.kind == .inner && takesRight(sides, as: declared)
    var (column, value) = isRight ? (right, values[1]) : (left, values[0])
    if join.kind == .full { (value, column.tableOID, column.columnNumber) = (.coalesce(values, type), 0, 0) }
    // Different precisions leave none. A text stays the plain column, whose length implies its blanks.
    if type.modifier < 0, value.type.modifier >= 0, (type.elementType ?? type).category != .string {
      value = typing.retyped(value, type)
    }
    column.expression = domains.declaring(value.beforeBlanks ?? value, as: declared)
    column.isNotNull = join.kind == .inner && column.isNotNull
    return column
  }

  /// An inner join takes the side that needs no conversion. That matters where equal values differ, as 1.0 and 1.00 do.
  private func takesRight(_ sides: [TypedExpression], as type: SQLType) -> Bool {
    let areAlike = sides.allSatisfy {
      [.int2, .int4, .int8, .text, .varchar].contains($0.type.base) && $0.type.collation == nil
    }
    guard !areAlike else { return false }
    let types = sides.map(domains.type(of:))
    let fits = types.map { $0.oid == type.oid && ($0.modifier < 0 || types[0].modifier == types[1].modifier) }
    return !fits[0] && fits[1]
  }
}
