import SQLTree
import SQLTypes

/// `FETCH FIRST n ROWS WITH TIES`: the rows are ranked in their order, then filtered by rank.
struct WithTies: Pass {
  var rangeTable: RangeTable

  /// - Parameter looksAhead: volatile calls also run for the first row after the ties, as in PostgreSQL.
  mutating func ranked(_ query: Query, _ catalog: FunctionCatalog, looksAhead: Bool) throws(SQLError) -> Query {
    guard !query.orderBy.isEmpty else {
      throw SQLError(.syntaxError, "WITH TIES cannot be specified without ORDER BY clause")
    }
    guard let limit = query.limit else { return query }
    var inner = query
    (inner.limit, inner.offset, inner.commonTables) = (nil, nil, [])
    let late = try removeLateTargets(from: &inner)
    var places: [Int] = []
    for key in query.orderBy { places.append(place(key.expression, in: &inner)) }
    // DISTINCT ON selects rows by its order.
    let isDistinct = if case .select(let select) = inner.body { select.distinct != .no } else { false }
    if !isDistinct { inner.orderBy = [] }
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

    var last = limit
    var condition: [TypedExpression] = []
    if let offset = query.offset {
      last = apply("(CASE WHEN $1 = 0 THEN 0 ELSE pg_int8_add($1, $2) END)", limit, offset, .int8)
      if late == nil { condition.append(apply("($1 > $2)", number.expression, offset, .bool)) }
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

  private func apply(_ sql: String, _ left: TypedExpression, _ right: TypedExpression, _ type: SQLType)
    -> TypedExpression
  {
    let signature = FunctionSignature(
      kind: .function, name: "ties", argumentTypes: [.int8, .int8], resultType: type, implementation: .inline(sql))
    return .call(TypedExpression.Call(signature: signature, arguments: [left, right], type: type))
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
