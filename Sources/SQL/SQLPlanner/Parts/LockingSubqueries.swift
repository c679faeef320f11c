import SQLTree

/// Moves subqueries with FOR UPDATE or a similar clause into WITH, where they run first (`PartsPlanner`). This is how job
/// queues take work: `UPDATE jobs … WHERE id = (SELECT id FROM jobs … LIMIT 1 FOR UPDATE SKIP LOCKED)`.
struct LockingSubqueries {
  private let mysql: MySQLMode?
  private var tables: [CommonTable] = []

  private init(_ statement: Statement) { mysql = statement.mysqlMode }

  /// Finds them in FROM, WHERE, SET, VALUES and the select list; nil if there are none. Others lock whole tablets.
  static func movedToWith(_ statement: Statement) -> Statement? {
    var finder = LockingSubqueries(statement)
    let moved = finder.moved(statement)
    return finder.tables.count > statement.with?.tables.count ?? 0 ? moved : nil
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
      for place in update.assignments.indices {
        update.assignments[place].value = replaced(update.assignments[place].value)
      }
      return .update(update)
    case .delete(var delete):
      replace(&delete.using, &delete.condition)
      return .delete(delete)
    case .insert(var insert):
      guard case .query(let query) = insert.source, query.with == nil else { return statement }
      insert.source = .query(replaced(within: query))
      return .insert(insert)
    case .merge(var merge):
      merge.source = replaced(merge.source)
      return .merge(merge)
    case .select(let query): return .select(replaced(within: query))
    default: return statement
    }
  }

  private mutating func replaced(within query: SelectStatement) -> SelectStatement {
    var query = query
    switch query.body {
    case .select(var core):
      replace(&core.from, &core.condition)
      for (place, target) in core.targets.enumerated() { core.targets[place].expression = replaced(target.expression) }
      query.body = .select(core)
    case .values(let rows) where rows.count == 1: query.body = .values([rows[0].map { replaced($0) }])
    case .setOperation(let operation, let isAll, let left, let right):
      query.body = .setOperation(operation, isAll: isAll, left: replaced(left), right: replaced(right))
    case .values: break
    }
    return query
  }

  private mutating func replace(_ from: inout [FromItem], _ condition: inout Expression?) {
    from = from.map { replaced($0) }
    condition = condition.map { replaced($0) }
  }

  private mutating func replaced(_ item: FromItem) -> FromItem {
    switch item {
    case .subquery(let query, let isLateral, let alias, let location):
      return .subquery(replaced(query), isLateral: isLateral, alias: alias, location: location)
    case .join(var join):
      (join.left, join.right) = (replaced(join.left), replaced(join.right))
      return .join(join)
    case .table, .function: return item
    }
  }

  private mutating func replaced(_ expression: Expression) -> Expression {
    switch expression {
    case .and(let items, let location): return .and(items.map { replaced($0) }, location: location)
    case .or(let items, let location): return .or(items.map { replaced($0) }, location: location)
    case .not(let inner, let location): return .not(replaced(inner), location: location)
    case .cast(let inner, let type, let location): return .cast(replaced(inner), type, location: location)
    case .coalesce(let items, let location): return .coalesce(items.map { replaced($0) }, location: location)
    case .function(var call):
      call.arguments = call.arguments.map { replaced($0) }
      return .function(call)
    case .binary(let name, let left, let right, let location):
      return .binary(name, left: left.map { replaced($0) }, right: replaced(right), location: location)
    case .quantified(let name, let isAll, let left, let right, let location):
      return .quantified(name, isAll: isAll, left: left, right: replaced(right), location: location)
    case .subquery(var subquery):
      if subquery.kind == .exists, !subquery.query.locking.isEmpty, subquery.query.limit == nil {
        subquery.query.limit = .constant(.integer(1), location: -1)
      }
      subquery.query = replaced(subquery.query)
      return .subquery(subquery)
    default: return expression
    }
  }

  private mutating func replaced(_ query: SelectStatement) -> SelectStatement {
    guard !query.locking.isEmpty else { return query.with == nil ? replaced(within: query) : query }
    var query = query
    query.mysql = mysql
    let name = "locked rows \(tables.count + 1)"
    tables.append(
      CommonTable(name: name, columnNames: [], materialization: .always, statement: .select(query), location: -1))
    return .all(from: name, in: nil)
  }
}
