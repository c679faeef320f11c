import SQLTree

/// Moves subqueries with FOR UPDATE or a similar clause into WITH, where they run first (`WritesInWith`). This is how job
/// queues take work: `UPDATE jobs … WHERE id = (SELECT id FROM jobs … LIMIT 1 FOR UPDATE SKIP LOCKED)`.
struct LockingSubqueries {
  private var tables: [CommonTable] = []

  /// Finds them in FROM and in the conditions of WHERE; the planner refuses others.
  static func movedToWith(_ statement: Statement) -> Statement {
    var finder = LockingSubqueries()
    return finder.moved(statement)
  }

  private mutating func moved(_ statement: Statement) -> Statement {
    var statement = statement
    var with = statement.with ?? WithClause(isRecursive: false, tables: [], location: -1)
    for var table in with.tables {
      // In a recursive part, or one with a WITH of its own, a subquery may name what is not visible outside.
      if !with.isRecursive, table.statement.with == nil { table.statement = replaced(table.statement) }
      tables.append(table)
    }
    statement = replaced(statement)
    with.tables = tables
    if !tables.isEmpty { statement.with = with }
    return statement
  }

  private mutating func replaced(_ statement: Statement) -> Statement {
    switch statement {
    case .update(var update):
      replace(&update.from, &update.condition)
      return .update(update)
    case .delete(var delete):
      replace(&delete.using, &delete.condition)
      return .delete(delete)
    case .select(var query):
      guard case .select(var core) = query.body else { return statement }
      replace(&core.from, &core.condition)
      query.body = .select(core)
      return .select(query)
    default: return statement
    }
  }

  private mutating func replace(_ from: inout [FromItem], _ condition: inout Expression?) {
    for place in from.indices {
      guard case .subquery(let query, false, let alias, let location) = from[place] else { continue }
      from[place] = .subquery(replaced(query), isLateral: false, alias: alias, location: location)
    }
    condition = condition.map { replaced($0) }
  }

  private mutating func replaced(_ expression: Expression) -> Expression {
    switch expression {
    case .and(let items, let location): return .and(items.map { replaced($0) }, location: location)
    case .binary(let name, let left, let right, let location):
      return .binary(name, left: left, right: replaced(right), location: location)
    case .quantified(let name, let isAll, let left, let right, let location):
      return .quantified(name, isAll: isAll, left: left, right: replaced(right), location: location)
    case .subquery(var subquery) where subquery.kind != .exists:
      subquery.query = replaced(subquery.query)
      return .subquery(subquery)
    default: return expression
    }
  }

  private mutating func replaced(_ query: SelectStatement) -> SelectStatement {
    guard !query.locking.isEmpty else { return query }
    let name = "locked rows \(tables.count + 1)"
    tables.append(
      CommonTable(name: name, columnNames: [], materialization: .always, statement: .select(query), location: -1))
    var core = SelectCore(targets: [SelectTarget(expression: .column([], isStar: true, location: -1))])
    core.from = [.table(RelationName(schema: nil, name: name, location: -1), alias: nil)]
    return SelectStatement(body: .select(core))
  }
}
