import Execution
import Metadata
import MySQLValues
import PreparedStatements
import SQLPlanner
import SQLTree
import SQLTypes

// Statements that the session's variables forbid.
extension MySQLBackend {
  /// `max_join_size`. Without statistics, the estimates are only guesses.
  func checkSize(of command: PreparedCommand, limit: Double) throws(SQLError) {
    guard case .query(let plan)? = command.analyzed?.plan, !plan.relations.isEmpty,
      plan.relations.allSatisfy({ session.image.statistics(of: $0.tableID) != nil }), plan.estimate.examinedRows > limit
    else { return }
    throw SQLError(
      mysql: 1104,
      "The SELECT would examine more than MAX_JOIN_SIZE rows; check your WHERE and use SET SQL_BIG_SELECTS=1 or SET MAX_JOIN_SIZE=# if the SELECT is okay"
    )
  }

  /// `sql_safe_updates`: UPDATE and DELETE need a LIMIT, or a condition on the first column of an index.
  func checkIsSafe(_ command: PreparedCommand) throws(SQLError) {
    let (condition, modification): (Expression?, MySQLModification?)
    switch command.tree {
    case .update(let update)?: (condition, modification) = (update.condition, update.mysql)
    case .delete(let delete)?: (condition, modification) = (delete.condition, delete.mysql)
    default: return
    }
    var keys: Set<String> = []
    // A join finds rows by ON too, and a view has its own names and conditions.
    var isIndirect = modification?.targets.isEmpty == false
    for access in command.analyzed?.dependencies.access ?? [] where access.isWrite {
      guard let table = session.image.tables[access.relation] else {
        isIndirect = true
        continue
      }
      for part in session.image.indexes(of: table.id).map({ $0.parts[0] })
      where part.expression == nil && access.reads(attribute: table.attributeNumber(ofColumn: part.column)) {
        keys.insert(table.columns[part.column - 1].name.lowercased())
      }
    }
    guard modification?.limit != nil || condition.map({ isIndirect ? !keys.isEmpty : $0.restricts(keys) }) == true
    else {
      throw SQLError(
        mysql: 1175, "sql_safe_updates is on: the statement needs a LIMIT, or a WHERE with a column of a key")
    }
  }
}

extension Expression {
  /// Whether indexes on these columns can find all rows that meet the condition.
  fileprivate func restricts(_ keys: Set<String>, isNegated: Bool = false) -> Bool {
    func test(_ part: Expression) -> Bool { part.restricts(keys, isNegated: isNegated) }
    switch self {
    case .and(let parts, _): return isNegated ? parts.allSatisfy(test) : parts.contains(where: test)
    case .or(let parts, _): return isNegated ? parts.contains(where: test) : parts.allSatisfy(test)
    case .not(let part, _): return part.restricts(keys, isNegated: !isNegated)
    case .binary(let name, _, _, _) where ["+", "-", "*", "/", "%"].contains(name[0]): return false
    case .binary(_, let left?, let right, _), .distinct(let left, let right, _, _):
      return left.isKey(keys) != right.isKey(keys)
    case .between(let value, let low, let high, _, _, _): return [value, low, high].contains { $0.isKey(keys) }
    case .inList(let value, _, _, _), .isNull(let value, _, _): return value.isKey(keys)
    case .subquery(let subquery):
      return if case .any(let value, _) = subquery.kind { value.isKey(keys) && !isNegated } else { false }
    case .function(let call) where call.name == ["like"] || call.name == ["match"]:
      return !isNegated && call.arguments.contains { $0.isKey(keys) }
    default: return isKey(keys)
    }
  }

  private func isKey(_ keys: Set<String>) -> Bool {
    switch self {
    case .column(let name, _, _): keys.contains(name.last?.lowercased() ?? "")
    case .row(let items, _): items.contains { $0.isKey(keys) }
    default: false
    }
  }
}
