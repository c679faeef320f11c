import Metadata
import SQLTypes

/// EXISTS or IN over an inner join of tables, which equalities tie to the outer row. Either side can be read first: SQLite runs IN once and
/// searches the outer table by its values, and runs EXISTS for each outer row.
package struct SemiJoin {
  struct Pair {
    /// A column of the outer table, and one of the subquery's.
    var key: TypedExpression
    var column: TypedExpression
    var equality: FunctionSignature

    var condition: TypedExpression { .call(.init(signature: equality, arguments: [key, column], type: .bool)) }
  }

  /// The subquery's table that has the columns of `pairs`.
  package let relation: Int
  let pairs: [Pair]
  /// The subquery's tables with the conditions that name no outer row, and the same with `pairs`.
  let whole: FlatJoin
  var forOneRow: FlatJoin { whole.adding(pairs.map(\.condition)) }
  /// Whether the subquery is true exactly if `forOneRow` has a row.
  private let isExact: Bool
  /// An IN that is true wherever the subquery is.
  let asMembership: TypedExpression
  /// For IN: the EXISTS that is true for the same rows.
  let asExistence: TypedExpression?

  package init?(_ subquery: TypedSubquery, of outer: Int, _ rangeTable: RangeTable) {
    let query = subquery.query
    guard case .select(let select) = query.body, !select.isGrouped, !select.hasWindows, !select.isOrdered,
      select.distinct == .no || select.distinct == .all, query.commonTables.isEmpty, query.offset == nil,
      let (all, tables) = Self.innerJoin(of: select, rangeTable), !tables.contains(outer)
    else { return nil }
    func pair(_ key: TypedExpression, _ column: TypedExpression, _ equality: FunctionSignature) -> Pair? {
      guard equality.isNativeEquality, case .column(outer, _, let keyType) = key.unwrapped,
        case .column(let id, _, let type) = column.unwrapped, tables.contains(id),
        [keyType, key.type, column.type].allSatisfy(type.comparesLike)
      else { return nil }
      return Pair(key: key, column: column, equality: equality)
    }
    let own = all.filter { $0.freeRelations(rangeTable).isSubset(of: tables) }
    let from = tables.map(FromNode.relation)
    switch subquery.kind {
    case .exists:
      var found: [Pair] = []
      for case .call(let call) in all where call.arguments.count == 2 {
        let (left, right) = (call.arguments[0], call.arguments[1])
        if let pair = pair(left, right, call.signature) ?? pair(right, left, call.signature) { found.append(pair) }
      }
      let rows = Query(Select(targets: found.map(\.column), from: from, condition: .all(own)))
      let kind = TypedSubquery.Kind.compare(found.map(\.key), found.map(\.equality), isAll: false)
      (pairs, asMembership, asExistence) = (found, .subquery(TypedSubquery(kind: kind, query: rows)), nil)
      let hasRoom = if case .integer(1...)? = query.limit?.literal { true } else { query.limit == nil }
      isExact = hasRoom && own.count + found.count == all.count
    case .compare(let keys, let operators, isAll: false) where query.limit == nil && own.count == all.count:
      let found = keys.indices.compactMap { pair(keys[$0], select.targets[$0], operators[$0]) }
      guard found.count == keys.count else { return nil }
      let rows = Select(targets: [found[0].column], from: from, condition: .all(all + found.map(\.condition)))
      (pairs, asMembership, isExact) = (found, .subquery(subquery), true)
      asExistence = .subquery(TypedSubquery(kind: .exists, query: Query(rows)))
    default: return nil
    }
    guard let id = pairs.first?.column.relations.first,
      let join = FlatJoin(Select(targets: [], from: from, condition: .all(own)))
    else { return nil }
    (relation, whole) = (id, join)
  }

  /// nil unless FROM is an inner join of tables.
  private static func innerJoin(of select: Select, _ rangeTable: RangeTable)
    -> (conjuncts: [TypedExpression], tables: [Int])?
  {
    let tables = select.from.flatMap(\.relations)
    guard select.from.filterable.count == tables.count,
      tables.allSatisfy({ if case .table = rangeTable[$0].source { true } else { false } })
    else { return nil }
    return (select.conditions.flatMap(\.conjuncts), tables)
  }

  /// What the subquery demands of its row; nil unless the primary key makes that the outer row.
  package func conditionsOfSameRow(as outer: Int, _ rangeTable: RangeTable, _ image: Image) -> [TypedExpression]? {
    guard isExact, whole.inner == [relation], case .table(let table) = rangeTable[relation].source,
      case .table(let other) = rangeTable[outer].source, table.id == other.id,
      rangeTable[relation].columns == rangeTable[outer].columns
    else { return nil }
    let (own, outers) = (TableEstimates(table, relation, image), TableEstimates(table, outer, image))
    let keys = pairs.compactMap { own.column($0.column) }
    let isSameRow = own.rowKey.map { Set($0.parts.map { $0.column - 1 }) == Set(keys) } == true
    return isSameRow && keys == pairs.compactMap({ outers.column($0.key) }) ? whole.conjuncts : nil
  }
}
