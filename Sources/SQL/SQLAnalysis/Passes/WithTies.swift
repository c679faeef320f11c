import Metadata
import SQLTree
import SQLTypes

/// `FETCH FIRST n ROWS WITH TIES`: the rows are ranked in their order, then filtered by rank.
struct WithTies: Pass {
  var rangeTable: RangeTable

  /// - Parameter looksAhead: volatile calls also run for the first row after the ties, as in PostgreSQL.
  /// - Parameter bound: see `TieBound`.
  mutating func ranked(_ query: Query, _ catalog: FunctionCatalog, looksAhead: Bool, bound: TypedExpression?)
    throws(SQLError) -> Query
  {
    guard !query.orderBy.isEmpty else {
      throw SQLError(.syntaxError, "WITH TIES cannot be specified without ORDER BY clause")
    }
    guard let last = query.lastCountedRow else { return query }
    var inner = query
    (inner.limit, inner.offset, inner.commonTables) = (bound, nil, [])
    let late = try removeLateTargets(from: &inner)
    var places: [Int] = []
    for key in query.orderBy { places.append(place(key.expression, in: &inner)) }
    // DISTINCT ON selects rows by its order.
    let isDistinct = if case .select(let select) = inner.body { select.distinct != .no } else { false }
    if !isDistinct, bound == nil { inner.orderBy = [] }
    let source = rangeTable.add(inner, name: "*TIES*")
    let keys = zip(query.orderBy, places).map { key, place in
      key.by(.column(relation: source, index: place, key.expression.type))
    }
    let (width, hasExtraRow) = (inner.columns.count, looksAhead && late != nil)
    var ranked = try adding([window("rank", keys, catalog), window("row_number", keys, catalog)], to: source)
    func outside(_ index: Int, _ type: SQLType) -> TypedExpression { .column(relation: ranked, index: index, type) }
    var rank: TypedExpression { outside(width, .int8) }
    var number: SortKey { SortKey(expression: outside(width + 1, .int8), isDescending: false, nullsFirst: false) }
    if hasExtraRow { ranked = adding([try window("lag", of: [rank], [number], catalog)], to: ranked) }

    var condition: [TypedExpression] = []
    if let offset = query.offset, late == nil {
      condition.append(apply("($1 > coalesce($2, 0))", number.expression, offset, .bool))
    }
    condition.append(
      hasExtraRow
        ? apply("(coalesce($1, 1) <= $2)", outside(width + 2, .int8), last, .bool)
        : apply("($1 <= $2)", rank, last, .bool))
    var outputs = query.columns.enumerated().map { outside($0, $1.type) }
    if let late, case .select(let select) = query.body {
      outputs = zip(select.targets, late.places).map { target, place in
        place.map { outside($0, target.type) }
          ?? rangeTable.replace(in: target) { part in late.inputs[part].map { outside($0, part.type) } }
      }
    }
    var result = Query(
      Select(targets: outputs + (hasExtraRow ? [rank] : []), from: [.relation(ranked)], condition: .and(condition)))
    // Late targets are also computed for the rows that OFFSET skips.
    if late != nil { result.offset = query.offset }
    if hasExtraRow {
      result.orderBy = [number]
      result = rows(of: result, upToRank: last)
    } else {
      result.orderBy = zip(query.orderBy, places).map { key, place in key.by(outside(place, key.expression.type)) }
    }
    (result.columns, result.commonTables) = (query.columns, query.commonTables)
    return result
  }

  /// Filters by the last column, and drops it. The rows keep their order; a sort would compute all of them before the first FETCH.
  private mutating func rows(of query: Query, upToRank last: TypedExpression) -> Query {
    let source = rangeTable.add(query.fenced, name: "*TIES*")
    var targets = columns(of: source)
    let condition = apply("($1 <= $2)", targets.removeLast(), last, .bool)
    return Query(Select(targets: targets, from: [.relation(source)], condition: condition))
  }

  /// A new relation with the source's columns, followed by these.
  private mutating func adding(_ windows: [TypedExpression], to source: Int) -> Int {
    let select = Select(targets: columns(of: source) + windows, from: [.relation(source)], hasWindows: true)
    return rangeTable.add(Query(select), name: "*TIES*")
  }

  private func columns(of relation: Int) -> [TypedExpression] {
    rangeTable[relation].columns.enumerated().map { .column(relation: relation, index: $0, $1.type) }
  }

  private func removeLateTargets(from query: inout Query) throws(SQLError) -> LateTargets? {
    guard case .select(var select) = query.body, let late = try LateTargets(select, query, rangeTable) else {
      return nil
    }
    select.targets = late.early
    query.body = .select(select)
    query.columns = late.early.enumerated().map { Query.Column(name: "c\($0 + 1)", type: $1.type) }
    return late
  }

  /// The output column with a sort key's value; added if there is none.
  private func place(_ key: TypedExpression, in query: inout Query) -> Int {
    guard case .select(var select) = query.body else {
      if case .column(_, let index, _) = key { return index }
      return 0
    }
    if let index = select.targets.firstIndex(of: key) { return index }
    select.targets.append(key)
    query.body = .select(select)
    query.columns.append(Query.Column(name: "k\(select.targets.count)", type: key.type))
    return select.targets.count - 1
  }

  private func window(
    _ name: String, of arguments: [TypedExpression] = [], _ keys: [SortKey], _ catalog: FunctionCatalog
  ) throws(SQLError)
    -> TypedExpression
  {
    guard let signature = catalog.functions(named: name).first(where: { $0.kind == .window }) else {
      throw SQLError(.internalError, "window function \(name) is missing")
    }
    return .window(
      TypedExpression.WindowCall(
        signature: signature, arguments: arguments, isStar: false, filter: nil, partitionBy: [], orderBy: keys,
        frame: nil,
        type: .int8))
  }
}

/// Finds a LIMIT for the rows that `WithTies` ranks: the counted rows, plus all that tie with the last one. If an index gives the
/// order, it also finds these ties, and the query reads no other rows.
struct TieBound: AnalyzerPart {
  let analyzer: Analyzer

  /// nil if the two additional searches would not pay, or could find other rows.
  func limit(of query: Query) -> TypedExpression? {
    guard analyzer.appliesPolicies, let last = query.lastCountedRow, case .select(let select) = query.body,
      select.isPlain,
      case let keys = query.orderBy.filter({ !$0.expression.isRowIndependent }), let first = keys.first,
      hasIndex(for: first, where: select.condition?.conjuncts ?? [])
    else { return nil }
    let rows = Query(Select(targets: keys.map(\.expression), from: select.from, condition: select.condition))
    var whole = rows
    whole.limit = last
    guard analyzer.rangeTable.canCopy(rows), !whole.isVolatile(analyzer.rangeTable),
      QueryWalker.outerRelations(of: whole, analyzer.rangeTable).isEmpty
    else { return nil }
    var boundary = analyzer.rangeTable.copy(rows)
    guard case .select(let sorted) = boundary.body, case .select(var ties) = analyzer.rangeTable.copy(rows).body else {
      return nil
    }
    (boundary.orderBy, boundary.limit) = (zip(keys, sorted.targets).map { $0.by($1) }, .constant(.integer(1), .int8))
    boundary.offset =
      last.literal?.integerValue.map { .constant(.integer(max(0, $0 - 1)), .int8) }
      ?? apply("max(0, $1 - $2)", last, .constant(.integer(1), .int8), .int8)
    let id = analyzer.rangeTable.add(boundary, name: "*TIES*")
    let tests = ties.targets.enumerated().compactMap { typing.keyEquality($1, analyzer.writes.column($0, of: id)) }
      .map { TypedExpression.distinct($0.arguments[0], $0.arguments[1], isNegated: true, equality: $0.signature) }
    guard tests.count == keys.count,
      let count = catalog.functions(named: "count").first(where: { $0.argumentTypes.isEmpty })
    else { return nil }
    ties.targets = [
      .aggregate(.init(signature: count, arguments: [], isStar: true, isDistinct: false, orderBy: [], type: .int8))
    ]
    (ties.from, ties.hasAggregates) = ([.relation(id)] + ties.from, true)
    ties.condition = .all((ties.condition?.conjuncts ?? []) + tests)
    return apply("($1 + $2)", last, .subquery(TypedSubquery(kind: .scalar, query: Query(ties))), .int8)
  }

  private func hasIndex(for key: SortKey, where conjuncts: [TypedExpression]) -> Bool {
    guard key.expression.relations.count == 1, let id = key.expression.relations.first else { return false }
    switch analyzer.rangeTable[id].source {
    case .subquery(let query):
      guard case .select(let select) = query.body, query.limit == nil, query.offset == nil, select.isPlain else {
        return false
      }
      let passed = conjuncts.filter { !$0.hasSubquery }.map { $0.substituting(id, select.targets) }
      return hasIndex(
        for: key.by(key.expression.substituting(id, select.targets)),
        where: passed + (select.condition?.conjuncts ?? []))
    case .table(let table):
      return planner.indexFacts.init(table, id, analyzer.rangeTable, planner)
        .givesOrder(of: key, where: conjuncts, analyzer.rangeTable)
    default: return false
    }
  }
}

extension Select {
  fileprivate var isPlain: Bool { !isGrouped && !hasWindows && distinct == .no }
}

extension Query {
  /// The number of the last row that OFFSET and LIMIT count; 0 if LIMIT is 0.
  fileprivate var lastCountedRow: TypedExpression? {
    guard let limit else { return nil }
    let offset = offset ?? .constant(.integer(0), .int8)
    if let count = limit.literal?.integerValue, let skipped = offset.literal?.integerValue, min(count, skipped) >= 0 {
      return .constant(.integer(count == 0 ? 0 : count + min(skipped, .max - count)), .int8)
    }
    let sql = """
      (CASE WHEN $2 < 0 THEN pg_raise('2201X', 'OFFSET must not be negative') \
      WHEN $1 < 0 THEN pg_raise('2201W', 'LIMIT must not be negative') WHEN $1 = 0 THEN 0 \
      ELSE min(coalesce($1 + coalesce($2, 0), \(Int64.max)), \(Int64.max)) END)
      """
    return apply(sql, limit, offset, .int8)
  }
}

private func apply(_ sql: String, _ left: TypedExpression, _ right: TypedExpression, _ type: SQLType) -> TypedExpression
{
  let signature = FunctionSignature(
    kind: .function, name: "ties", argumentTypes: [.int8, .int8], resultType: type, implementation: .inline(sql))
  return .call(TypedExpression.Call(signature: signature, arguments: [left, right], type: type))
}
