import SQLTypes

/// Orders an inner join on a shard by the sizes of its tables, which SQLite does not know.
///
/// It does so if no condition can use an index, so that one table must be scanned. Otherwise SQLite begins with the index, and what
/// the condition leaves is hard to estimate. `OrderLookups` orders some of those joins.
struct OrderJoins {
  /// The work for a search in an index, and for a row that is put into a temporary one, in rows of a scan.
  private static let searchCost = 6.0
  private static let indexingCost = 5.0

  let shards: ShardQueries

  private struct Equality {
    var (table, column): (Int, Int)
    var other: Int
  }

  func apply(to query: Query) -> Query? {
    guard let join = InnerJoin(query, shards.rangeTable, shards.image), query.limit == nil || join.select.isGrouped
    else { return nil }
    let (conjuncts, tables) = (join.conjuncts, join.tables)
    let equalities = conjuncts.flatMap(Self.equalities)
    guard !conjuncts.contains(where: { Self.equalities($0).isEmpty && mayUseIndex($0, tables) }),
      let best = query.ownRelations.compactMap({ order(from: $0, tables, equalities) }).min(by: { $0.cost < $1.cost })
    else { return nil }
    return query.with(join.ordered(best.order))
  }

  private static func equalities(_ conjunct: TypedExpression) -> [Equality] {
    guard case .call(let call) = conjunct, call.signature.isNativeEquality,
      case .column(let left, let leftColumn, _) = call.arguments[0].unwrapped,
      case .column(let right, let rightColumn, _) = call.arguments[1].unwrapped, left != right
    else { return [] }
    return [
      Equality(table: left, column: leftColumn, other: right), Equality(table: right, column: rightColumn, other: left),
    ]
  }

  private func mayUseIndex(_ conjunct: TypedExpression, _ tables: [Int: TableEstimates]) -> Bool {
    conjunct.contains(intoQueries: false) { part in
      guard case .column(let id, _, _) = part else { return false }
      return tables[id] == nil || shards.table(id)?.isSearched(by: part) == true
    }
  }

  /// Adds the table that is cheapest to reach until all are joined. nil if one has no equality with the others.
  private func order(from first: Int, _ tables: [Int: TableEstimates], _ equalities: [Equality])
    -> (order: [Int], cost: Double)?
  {
    func share(_ id: Int) -> Double { shards.filtered(id)?.share ?? 1 }
    var (order, cost) = ([first], tables[first]?.rows ?? 0)
    var rows = cost * share(first)
    while order.count < tables.count {
      var steps: [(id: Int, cost: Double, rows: Double)] = []
      for (id, table) in tables.sorted(by: { $0.key < $1.key }) where !order.contains(id) {
        let columns = Set(equalities.filter { $0.table == id && order.contains($0.other) }.map(\.column))
        guard !columns.isEmpty else { continue }
        let matches = rows * max(1, columns.sorted().map(table.spread).reduce(table.rows, /))
        let keys = columns.map {
          TypedExpression.column(relation: id, index: $0, shards.rangeTable[id].columns[$0].type)
        }
        let leading = keys.flatMap { shards.table(id)?.indexes(searchedBy: $0) ?? [] }
        let access: Narrowing.Access = leading.contains { $0.name == .rowKey } ? .clustered : .indexed
        let work = leading.isEmpty ? table.rows * (1 + share(id) * Self.indexingCost) : matches * access.cost
        steps.append((id, rows * Self.searchCost + work, matches * share(id)))
      }
      guard let next = steps.min(by: { $0.cost + $0.rows * Self.searchCost < $1.cost + $1.rows * Self.searchCost })
      else { return nil }
      (cost, rows) = (cost + next.cost, next.rows)
      order.append(next.id)
    }
    return (order, cost)
  }
}

extension OrderJoins: RewriteRule {
  static let settings: [Rule] = [.orderJoins]
  static let scope = RuleScope.root

  init?(_ context: RuleContext) {
    guard context.facts.parts.tables.count > 1 else { return nil }
    self.init(shards: context.shards)
  }
}
