import Metadata
import SQLTree
import SQLTypes

extension RowwisePlanner {
  /// The WHERE of UPDATE or DELETE.
  func rowCondition(_ condition: Expression) throws(SQLError) -> TypedExpression {
    func analyzed() throws(SQLError) -> TypedExpression {
      try ExpressionConditions(analyzer: analyzer).condition { () throws(SQLError) in
        try VariableOrder(analyzer: analyzer).condition(test(condition, scope))
      }
    }
    let fixed = try analyzed()
    guard analyzer.changing != ChangingValues() else { return fixed }
    analyzer.context.isInRowCondition = true
    defer { analyzer.context.isInRowCondition = false }
    return try ScanCondition(analyzer: analyzer, table: table, relation: target.relation)
      .combining(fixed, with: analyzed)
  }

  /// In MySQL, a subquery in VALUES sees the earlier rows of its INSERT. So each row becomes a write of its own.
  func separatingRows(of insert: InsertStatement, _ whole: RowwisePlan) throws(SQLError) -> RowwisePlan {
    guard case .rows(.query(let query, _), var automatic) = whole.source, insert.readsEarlierRows(query, of: table.id),
      case .query(let select) = insert.source, case .values(let rows) = select.body, target.named.id == table.id
    else { return whole }
    // The later rows must not replace the first generated value.
    automatic?.isReturned = false
    var plans = try rows.map { (row) throws(SQLError) in
      var (statement, values, plan) = (insert, select, whole)
      values.body = .values([row])
      statement.source = .query(values)
      plan.source = .rows(try InsertPlanner(statement, analyzer, into: table).source(outer, commonTables), automatic)
      return plan
    }
    plans[0].companions = Array(plans.dropFirst())
    return plans[0]
  }
}
