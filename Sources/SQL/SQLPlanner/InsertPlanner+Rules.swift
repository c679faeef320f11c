import Metadata
import SQLTree
import SQLTypes

// VALUES in the command of a rule, and in an INSERT that fires rules.
extension InsertPlanner {
  var joinsRuleRows: Bool { analyzer.routine.variables?.joinsRuleRows == true }

  /// PostgreSQL computes a list of several rows as a whole. It computes these columns only where a rule reads them.
  var columnsOutsideOfList: [Int] {
    guard case .query(let select) = statement.source, let rows = select.plainValues, rows.count > 1 else {
      return Array(table.columns.indices)
    }
    return table.columns.indices.filter { !given.prefix(rows[0].count).contains($0) }
  }

  /// The slots for a query of these rows. If rules repeat the query, it leaves its volatile values to the slots.
  func slots(takingValuesOf rows: inout [[TypedExpression]]) throws(SQLError) -> [InsertSlot] {
    var slots = table.columns.indices.map(InsertSlot.source)
    guard analyzer.planner.image.triggers(of: table.id).contains(where: { $0.rule?.kind.contains(.insert) == true })
    else { return slots }
    for column in columnsOutsideOfList {
      let value = rows[0][column]
      guard value.isVolatile, value.relations.isEmpty, !value.hasSubquery,
        let parameter = try analyzer.writes.rowParameter(value)
      else { continue }
      slots[column] = .value(parameter)
      for place in rows.indices { rows[place][column] = .constant(.null, value.type) }
    }
    return slots
  }

  /// Each of the rows for each row of `RuleRows`.
  func select(_ rows: [[TypedExpression]], from joined: [FromNode]) -> Select {
    guard rows.count > 1 else { return Select(targets: rows[0], from: joined) }
    let numbers = rows.indices.map { [TypedExpression.constant(.integer(Int64($0)), .int4)] }
    let list = analyzer.rangeTable.add(
      Query(body: .values(numbers), columns: [.init(name: "number", type: .int4)], outputRelation: -1), name: "*VALUES*"
    )
    let tests = numbers.map {
      analyzer.typing.call("row number", [.column(relation: list, index: 0, .int4)] + $0, .bool, .inline("($1 = $2)"))
    }
    let listed = Set(table.columns.indices).subtracting(columnsOutsideOfList)
    let targets = rows[0].enumerated().map { column, first -> TypedExpression in
      guard listed.contains(column) else { return first }
      return .caseWhen(zip(tests, rows).map { .init(condition: $0, result: $1[column]) }, otherwise: nil, first.type)
    }
    return Select(targets: targets, from: joined + [.relation(list)])
  }
}
