import SQLTypes

/// Orders an inner join on a shard if equalities lead through all its tables by their indexes, and to few rows.
///
/// SQLite expects about ten rows for the first columns of any index. So with keys such as (tenant, id) it may begin with all rows
/// of a tenant, and in a subquery it does so for each outer row. Joins without such an index are left to it.
struct OrderLookups {
  /// Whatever SQLite would have chosen, reading so many rows cannot be much slower.
  fileprivate static let fewRows = 1000.0

  let rewriter: Rewriter

  func apply(to query: Query) -> Query? {
    guard let join = InnerJoin(query, rewriter.rangeTable, rewriter.image) else { return nil }
    let lookups = IndexLookups(join)
    guard lookups.hasCoarsePrefix,
      let best = query.ownRelations.compactMap(lookups.order).min(by: { $0.rowsRead < $1.rowsRead }),
      best.rowsRead <= Self.fewRows
    else { return nil }
    return query.with(join.ordered(best.order))
  }
}

extension OrderLookups: RewriteRule {
  static let settings: [Rule] = [.orderJoins]

  init?(_ context: RuleContext) {
    guard context.facts.parts.tables.count > 1 else { return nil }
    self.init(rewriter: context.rewriter)
  }
}

/// The searches by which a join's equalities lead from table to table.
private struct IndexLookups {
  /// A column that equals a value made of constants, outer rows and these tables of the join.
  private struct Key {
    var (table, column): (Int, Int)
    var needs: Set<Int>
  }

  private let join: InnerJoin
  private let keys: [Key]

  init(_ join: InnerJoin) {
    var keys: [Key] = []
    for case .call(let call) in join.conjuncts where call.signature.isNativeEquality {
      for (side, other) in zip(call.arguments, call.arguments.reversed()) where !other.hasSubquery && !other.isVolatile
      {
        guard case .column(let id, let column, let type) = side.unwrapped, join.tables[id] != nil,
          type.comparesLike(side.type), type.comparesLike(other.type)
        else { continue }
        keys.append(Key(table: id, column: column, needs: Set(other.relations).intersection(join.tables.keys)))
      }
    }
    (self.join, self.keys) = (join, keys)
  }

  /// Whether a key is the first of several columns of an index, and has many rows for each value.
  var hasCoarsePrefix: Bool {
    keys.contains { key in
      guard let table = join.tables[key.table], table.rows / table.distinctValues(key.column) > OrderLookups.fewRows else {
        return false
      }
      return table.indexes.contains { $0.parts.count > 1 && $0.parts[0].column - 1 == key.column }
    }
  }

  /// Adds the table with the fewest rows to read until all are joined. nil if no index leads to one.
  func order(from first: Int) -> (order: [Int], rowsRead: Double)? {
    var (order, rows, rowsRead) = ([Int](), 1.0, 0.0)
    while order.count < join.tables.count {
      let open = order.isEmpty ? [first] : join.tables.keys.filter { !order.contains($0) }.sorted()
      guard let next = open.compactMap({ lookup(of: $0, after: order) }).min(by: { $0.rowsRead < $1.rowsRead })
      else { return nil }
      (rowsRead, rows) = (rowsRead + rows * next.rowsRead, rows * next.rowsFound)
      order.append(next.id)
    }
    return (order, rowsRead)
  }

  /// One search in the table's best index.
  private func lookup(of id: Int, after earlier: [Int]) -> (id: Int, rowsRead: Double, rowsFound: Double)? {
    guard let table = join.tables[id] else { return nil }
    func rows(_ columns: [Int]) -> Double {
      table.hasUniqueKey(within: Set(columns)) ? 1 : max(1, columns.map(table.distinctValues).reduce(table.rows, /))
    }
    let known = Set(keys.filter { $0.table == id && $0.needs.isSubset(of: earlier) }.map(\.column))
    let prefixes = table.indexes.map { Array($0.parts.map { $0.column - 1 }.prefix(while: known.contains)) }
    return prefixes.filter { !$0.isEmpty }.map(rows).min().map { (id, $0, rows(known.sorted())) }
  }
}
