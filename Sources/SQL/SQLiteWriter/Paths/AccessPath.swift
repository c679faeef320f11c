import SQLTypes

/// One way in which a tablet finds a table's rows.
package struct AccessPath {
  /// The cost of a row, where one of a scan costs 1: if an index finds it, and if it is sorted.
  static let lookupCost = 4.0
  static let sortCost = 2.0

  /// The keys of the rows, which are collected first.
  indirect enum RowKeys {
    /// From key tables, for this condition. The searches need values of these other relations.
    case keyTable(TypedExpression, [KeyTableSearch], needs: Set<Int>)
    /// A path for each branch of an OR.
    case union([AccessPath])
  }

  let table: IndexedTable
  var index: IndexName
  /// Those that bound the index's range.
  var conditions: [KeyCondition] = []
  /// Those of a partial index.
  var indexConjuncts: [TypedExpression] = []
  var rowKeys: RowKeys?
  /// The path is right only if these conditions on the parameters are true.
  var tests: [TypedExpression] = []
  /// The places of the query's conditions that it uses.
  package var sources: Set<Int> = []
  /// The estimated number of rows that it reads.
  package var rows: Double
  var rowCost = 1.0
  /// Whether it finds at most one row for each of a few values.
  package var isUnique = false
  /// Set if its rows come in the order of the first keys of ORDER BY.
  package var order: Order?

  package struct Order {
    /// The first key that is not constant.
    var first: SortKey
    /// Whether the index is read backwards.
    var isReversed: Bool
    /// The index's keys behind those of ORDER BY.
    package var rest: [SortKey]
    /// The estimated number of rows that are sorted at a time, if the index lacks keys of ORDER BY.
    var groupRows: Double?
  }

  /// A scan of the whole table.
  init(_ table: IndexedTable) { (self.table, index, rows) = (table, table.rowKey, table.estimates.rows) }

  package var relation: Int { table.relation }
  package var isScan: Bool { conditions.isEmpty && indexConjuncts.isEmpty && rowKeys == nil }
  /// Whether its rows need no sort.
  package var hasWholeOrder: Bool { order != nil && order?.groupRows == nil }
  package var testsOnlyFlags: Bool { !conditions.isEmpty && conditions.allSatisfy(\.isFlag) }
  var semiJoin: SemiJoin? { conditions.lazy.compactMap(\.semiJoin).first }
  var searchesKeyTable: Bool { if case .keyTable? = rowKeys { true } else { false } }
  /// The other relations by whose values it searches key tables.
  var neededRelations: Set<Int> {
    switch rowKeys {
    case .keyTable(_, _, let needs)?: needs
    case .union(let branches)?: Set(branches.flatMap(\.neededRelations))
    case nil: []
    }
  }
  /// Whether it does all its work before it returns a row.
  var isBlocking: Bool { rowKeys != nil || semiJoin != nil }

  /// What the query must also say, so that SQLite can take the path.
  var implied: [TypedExpression] {
    (tightestBounds + conditions.filter(\.isImplied).map(\.sql) + indexConjuncts).withoutRepeats
  }

  /// One bound for each side that has several. SQLite searches by the first bound that it finds, and only filters by the others.
  var tightestBounds: [TypedExpression] {
    let bounds = conditions.filter { !$0.kind.isPoint && !$0.values.isEmpty }
    guard bounds.count > 1, case let key = bounds[0].key, key.type.sqliteKeyFunction == nil,
      bounds.allSatisfy({ $0.language == nil && !$0.spansKeys && $0.needs.isEmpty && !$0.sql.hasSubquery })
    else { return [] }
    var (lower, upper) = ([(value: TypedExpression, isStrict: Bool)](), [(value: TypedExpression, isStrict: Bool)]())
    for bound in bounds {
      switch bound.kind {
      case .lower(let isStrict): lower.append((bound.values[0], isStrict))
      case .upper(let isStrict): upper.append((bound.values[0], isStrict))
      default: (lower, upper) = (lower + [(bound.values[0], false)], upper + [(bound.values[1], true)])
      }
    }
    let collation = bounds[0].collation ?? "BINARY"
    return [(lower, ">", "max"), (upper, "<", "min")].filter { $0.0.count > 1 }.map { side, sign, function in
      let marks = side.indices.map { "$\($0 + 2) COLLATE \(collation)" }.joined(separator: ", ")
      let comparison = side.allSatisfy { $0.isStrict } ? sign : sign + "="
      return .inline("($1 \(comparison) \(function)(\(marks)))", [key] + side.map { $0.value })
    }
  }

  /// Whether it is never worse than another path of its table.
  func dominates(_ other: AccessPath) -> Bool {
    guard tests.isEmpty, semiJoin == nil, rowKeys == nil else { return false }
    if isUnique { return true }
    guard other.rowKeys == nil, other.semiJoin == nil, sources.isSuperset(of: other.sources),
      other.indexConjuncts.allSatisfy(indexConjuncts.contains), rows <= other.rows
    else { return false }
    if let theirs = other.order, order.map({ $0.groupRows ?? 0 > theirs.groupRows ?? 0 }) ?? true { return false }
    return rowCost <= other.rowCost || rows * rowCost <= other.rows * other.rowCost
  }
}
