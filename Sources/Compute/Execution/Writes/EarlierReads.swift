import EventLoop
import Metadata
import SQLPlan
import SQLTree

/// Moves queries that read a table which WITH changes into parts that run before the writes. It finds other parts, the main
/// query, the sides of UNION and the like, and subqueries in FROM, unless they need the rows of a write.
@LoopActor
final class EarlierReads {
  private let parts: WritesInWith
  private let text: String
  private let types: [UInt32]
  private let changed: Set<ObjectID>
  private var first: [CommonTable] = []

  init(parts: WritesInWith, text: String, types: [UInt32], changed: Set<ObjectID>) {
    (self.parts, self.text, self.types, self.changed) = (parts, text, types, changed)
  }

  func moved(in statement: Statement) async -> Statement {
    guard !changed.isEmpty, var with = statement.with, !with.isRecursive else { return statement }
    // In another order, a part's name could come to mean a table, or the other way round.
    for table in with.tables where await readsChanged(.all(from: table.name)) != nil { return statement }
    var later: [CommonTable] = []
    for var table in with.tables {
      guard case .select(let query) = table.statement, let reads = await readsChanged(query) else {
        later.append(table)
        continue
      }
      if reads { table.materialization = .always }
      first.append(table)
    }
    var statement = statement
    statement.with = nil
    if case .select(let query) = statement { statement = .select(await moved(query)) }
    with.tables = first + later
    statement.with = with
    return statement
  }

  /// nil if the query cannot run before the writes.
  private func readsChanged(_ query: SelectStatement) async -> Bool? {
    guard query.locking.isEmpty, query.with?.isRecursive != true else { return nil }
    var (query, types) = (query, types)
    let tables = first + (query.with?.tables ?? [])
    query.with = tables.isEmpty ? nil : WithClause(isRecursive: false, tables: tables, location: -1)
    guard let analyzed = try? await parts.plan(.select(query), text: text, &types) else { return nil }
    return analyzed.readTables.contains { read in changed.contains { parts.shareRows(read, $0) } }
  }

  private func moved(_ query: SelectStatement) async -> SelectStatement {
    if await readsChanged(query) == true {
      let name = "earlier rows \(first.count + 1)"
      first.append(CommonTable(name: name, materialization: .always, statement: .select(query)))
      return .all(from: name)
    }
    guard query.with == nil else { return query }
    var query = query
    switch query.body {
    case .setOperation(let operation, let isAll, let left, let right):
      query.body = await .setOperation(operation, isAll: isAll, left: moved(left), right: moved(right))
    case .select(var core):
      for place in core.from.indices { core.from[place] = await moved(core.from[place]) }
      query.body = .select(core)
    case .values: break
    }
    return query
  }

  private func moved(_ item: FromItem) async -> FromItem {
    switch item {
    case .subquery(let query, false, let alias, let location):
      return .subquery(await moved(query), isLateral: false, alias: alias, location: location)
    case .join(var join):
      (join.left, join.right) = await (moved(join.left), moved(join.right))
      return .join(join)
    default: return item
    }
  }
}
