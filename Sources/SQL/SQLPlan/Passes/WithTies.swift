import SQLTree
import SQLTypes

/// `FETCH FIRST n ROWS WITH TIES`: the rows are ranked in their order, then filtered by rank.
struct WithTies: Pass {
  var rangeTable: RangeTable

  mutating func ranked(_ query: Query, _ catalog: FunctionCatalog) throws(SQLError) -> Query {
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
    var targets = inner.columns.enumerated().map { TypedExpression.column(relation: source, index: $0, $1.type) }
    targets += [try ranking("rank", keys, catalog), try ranking("row_number", keys, catalog)]
    let columns = inner.columns + [Query.Column(name: "rank", type: .int8), Query.Column(name: "number", type: .int8)]
    let ranked = rangeTable.add(
      Query(
        body: .select(Select(targets: targets, from: [.relation(source)], hasWindows: true)), columns: columns,
        outputRelation: -1), name: "*TIES*")

    let rank = TypedExpression.column(relation: ranked, index: columns.count - 2, .int8)
    let number = TypedExpression.column(relation: ranked, index: columns.count - 1, .int8)
    func apply(_ sql: String, _ left: TypedExpression, _ right: TypedExpression, _ type: SQLType) -> TypedExpression {
      let signature = FunctionSignature(
        kind: .function, name: "ties", argumentTypes: [.int8, .int8], resultType: type, implementation: .inline(sql))
      return .call(TypedExpression.Call(signature: signature, arguments: [left, right], type: type))
    }
    var last = limit
    var condition: [TypedExpression] = []
    if let offset = query.offset {
      last = apply("pg_int8_add($1, $2)", limit, offset, .int8)
      if late == nil { condition.append(apply("($1 > $2)", number, offset, .bool)) }
    }
    condition.append(apply("($1 <= $2)", rank, last, .bool))
    func outside(_ index: Int, _ type: SQLType) -> TypedExpression { .column(relation: ranked, index: index, type) }
    var outputs = query.columns.enumerated().map { outside($0, $1.type) }
    if let late, case .select(let select) = query.body {
      outputs = zip(select.targets, late.places).map { target, place in
        place.map { outside($0, target.type) }
          ?? rangeTable.replace(in: target) { part in late.inputs[part].map { outside($0, part.type) } }
      }
    }
    var result = Query(
      body: .select(
        Select(
          targets: outputs, from: [.relation(ranked)],
          condition: .and(condition))), columns: query.columns, outputRelation: -1)
    // Late targets are also computed for the rows that OFFSET skips.
    if late != nil { result.offset = query.offset }
    result.commonTables = query.commonTables
    result.orderBy = zip(query.orderBy, places).map { key, place in
      key.by(outside(place, key.expression.type))
    }
    return result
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

  private func ranking(_ name: String, _ keys: [SortKey], _ catalog: FunctionCatalog) throws(SQLError)
    -> TypedExpression
  {
    guard let signature = catalog.functions(named: name).first(where: { $0.kind == .window }) else {
      throw SQLError(.internalError, "window function \(name) is missing")
    }
    return .window(
      TypedExpression.WindowCall(
        signature: signature, arguments: [], isStar: false, filter: nil, partitionBy: [], orderBy: keys, frame: nil,
        type: .int8))
  }
}
