import Metadata
import SQLTree
import SQLTypes

/// Finds the tables that FOR UPDATE and similar clauses name (PostgreSQL 15 manual, SELECT, "The Locking Clause").
package struct LockingClauses {
  package let analyzer: Analyzer

  package init(analyzer: Analyzer) { self.analyzer = analyzer }

  private var rangeTable: RangeTable { analyzer.rangeTable }

  /// The relations locked by the clauses; nil without any.
  package func tabletLocks(_ clauses: [LockingClause], _ query: Query) throws(SQLError) -> TabletLocks? {
    guard let first = clauses.first else { return nil }
    let name = first.strength.clause
    let select = try lockable(query, name)
    var locked: [Int] = []
    for clause in clauses { locked += try relations(clause, select) }
    var accesses: [RelationAccess] = []
    for id in Set(locked).sorted() { collectAccesses(id, select.condition?.conjuncts ?? [], &accesses) }
    return TabletLocks(clause: name, relations: accesses, isNoWait: clauses.contains { $0.wait == .noWait })
  }

  private func lockable(_ query: Query, _ clause: String) throws(SQLError) -> Select {
    let select: Select
    switch query.body {
    case .values: throw analyzer.failure(.featureNotSupported, "\(clause) cannot be applied to VALUES")
    case .setOperation:
      throw analyzer.failure(.featureNotSupported, "\(clause) is not allowed with UNION/INTERSECT/EXCEPT")
    case .select(let body): select = body
    }
    let obstacle: String? =
      if select.distinct != .no {
        "DISTINCT clause"
      } else if !select.groupBy.isEmpty {
        "GROUP BY clause"
      } else if select.having != nil {
        "HAVING clause"
      } else if select.hasAggregates {
        "aggregate functions"
      } else if select.hasWindows {
        "window functions"
      } else {
        nil
      }
    if let obstacle, analyzer.mysql == nil {
      throw analyzer.failure(.featureNotSupported, "\(clause) is not allowed with \(obstacle)")
    }
    return select
  }

  /// The entries of FROM named by a clause, or all with rows to lock.
  package func relations(_ clause: LockingClause, _ select: Select) throws(SQLError) -> [Int] {
    let name = clause.strength.clause
    let nullable = select.from.flatMap(\.nullableRelations)
    let entries = select.from.flatMap(\.relations).map { (id: $0, isNullable: nullable.contains($0)) }
    var chosen: [(id: Int, isNullable: Bool)] = []
    // `VariableOrder` has moved the tables into a subquery without a name.
    if analyzer.variableUses.assigns, entries.map({ rangeTable[$0.id].name }) == [""] { return entries.map(\.id) }
    if clause.relations.isEmpty {
      chosen = entries.filter { isLockable($0.id) }
    }
    for relation in clause.relations {
      guard relation.schema == nil else {
        throw analyzer.failure(
          .syntaxError, "\(name) must specify unqualified relation names", at: relation.location)
      }
      guard
        let entry = entries.first(where: { (analyzer.origins[$0.id].alias ?? rangeTable[$0.id].name) == relation.name })
      else {
        throw analyzer.failure(
          .undefinedTable, "relation \"\(relation.name)\" in \(name) clause not found in FROM clause",
          at: relation.location
        ).about(relation.name)
      }
      guard isLockable(entry.id) else {
        let kind = if case .commonTable = rangeTable[entry.id].source { "a WITH query" } else { "a function" }
        throw analyzer.failure(.featureNotSupported, "\(name) cannot be applied to \(kind)", at: relation.location)
      }
      chosen.append(entry)
    }
    guard analyzer.mysql != nil || !chosen.contains(where: \.isNullable) else {
      throw analyzer.failure(.featureNotSupported, "\(name) cannot be applied to the nullable side of an outer join")
    }
    return chosen.map(\.id)
  }

  private func isLockable(_ id: Int) -> Bool {
    switch rangeTable[id].source {
    case .table, .subquery, .virtual: rangeTable[id].functionResult == nil
    default: false
    }
  }

  /// The tables behind an entry: itself, or those of its subquery or view.
  private func collectAccesses(_ id: Int, _ conditions: [TypedExpression], _ accesses: inout [RelationAccess]) {
    analyzer.require(.update, on: id)
    switch rangeTable[id].source {
    case .table(let table):
      accesses.append(
        analyzer.planner.indexFacts.tablets(of: table, id, where: conditions, rangeTable, analyzer.planner))
    case .subquery(let query) where isLockable(id): collectAccesses(query, &accesses)
    default: break
    }
  }

  private func collectAccesses(_ query: Query, _ accesses: inout [RelationAccess]) {
    switch query.body {
    case .values: break
    case .select(let select):
      for id in query.ownRelations { collectAccesses(id, select.condition?.conjuncts ?? [], &accesses) }
    case .setOperation(_, _, let left, let right):
      collectAccesses(left, &accesses)
      collectAccesses(right, &accesses)
    }
  }
}
