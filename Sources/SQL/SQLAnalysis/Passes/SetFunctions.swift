import SQLTypes

/// Moves the set-returning functions of a select list into FROM. With groups, windows or DISTINCT ON they multiply the resulting
/// rows, so the query becomes a subquery next to them.
struct SetFunctions: Pass {
  var rangeTable: RangeTable

  /// The query with its functions applied after groups and windows; `functions` are their relations.
  mutating func expandingLate(_ query: Query, _ select: Select, functions: [Int]) -> Query {
    var inner = select
    inner.targets = []
    let picksFirst = select.picksRows(before: functions, query.orderBy)
    if !picksFirst { inner.distinct = .no }
    func collect(_ expression: TypedExpression) {
      for part in expression.partsOutside(functions) where !inner.targets.contains(part) { inner.targets.append(part) }
    }
    for target in select.targets { collect(target) }
    for key in query.orderBy { collect(key.expression) }
    if case .on(let keys) = select.distinct { keys.forEach(collect) }
    for function in rangeTable.setFunctions(functions) { function.arguments.forEach(collect) }
    let columns = inner.targets.enumerated().map { Query.Column(name: "c\($0 + 1)", type: $1.type) }
    var rows = Query(body: .select(inner), columns: columns, outputRelation: -1)
    if picksFirst { rows.orderBy = query.orderBy }
    var groups = LiftedGroups(rangeTable: rangeTable)
    rows = groups.lifted(rows, aggregates: [], relation: nil)
    rangeTable = groups.rangeTable
    let id = rangeTable.add(rows, name: "*SELECT*")
    func outside(_ expression: TypedExpression) -> TypedExpression {
      if let index = inner.targets.firstIndex(of: expression) {
        return .column(relation: id, index: index, expression.type)
      }
      return expression.mapChildren(outside)
    }
    for relation in functions {
      switch rangeTable[relation].source {
      case .setFunction(let function): rangeTable.replace(relation, .setFunction(function.mapArguments(outside)))
      case .lockstep(let all): rangeTable.replace(relation, .lockstep(all.map { $0.mapArguments(outside) }))
      default: break
      }
    }
    var outer = Select(targets: select.targets.map(outside), from: ([id] + functions).map { .relation($0) })
    outer.distinct = select.distinct
    if case .on(let keys) = select.distinct { outer.distinct = picksFirst ? .no : .on(keys.map(outside)) }
    var result = query
    result.body = .select(outer)
    result.orderBy = query.orderBy.map { $0.by(outside($0.expression)) }
    return result
  }

  /// Adds the functions of a select list to FROM. Volatile arguments are computed once for each of its rows.
  mutating func join(_ functions: [Int], to from: inout [FromNode]) {
    for relation in functions {
      let all = rangeTable.setFunctions([relation])
      if !from.isEmpty, all.allSatisfy(\.isIndexed), all.count > 1 || all.first?.isLateral == false {
        let values = all.flatMap(\.arguments).filter(\.isVolatile)
        if !values.isEmpty {
          let id = rangeTable.add(perRow: values)
          from.append(from.removeLast().followed(by: id))
          var next = 0
          let lateral = all.map { function in
            function.mapArguments { argument in
              guard argument.isVolatile else { return argument }
              next += 1
              return .column(relation: id, index: next - 1, argument.type)
            }
          }
          rangeTable.replace(relation, all.count > 1 ? .lockstep(lateral) : .setFunction(lateral[0]))
        }
      }
      from.append(.relation(relation))
    }
  }

}

extension Select {
  /// Whether DISTINCT ON picks its rows before the functions multiply them. As in PostgreSQL, it does if there is an
  /// ORDER BY and no key depends on the functions.
  func picksRows(before functions: [Int], _ orderBy: [SortKey]) -> Bool {
    guard case .on(let keys) = distinct, !orderBy.isEmpty else { return false }
    return (keys + orderBy.map(\.expression)).allSatisfy { $0.relations.isDisjoint(with: functions) }
  }
}

extension TypedExpression {
  /// The largest parts that do not refer to these relations; constants are omitted.
  fileprivate func partsOutside(_ relations: [Int]) -> [TypedExpression] {
    if isRowIndependent { return [] }
    let isInside = contains { if case .column(let relation, _, _) = $0 { relations.contains(relation) } else { false } }
    return isInside ? children.flatMap { $0.partsOutside(relations) } : [self]
  }
}

extension RangeTable {
  /// The functions of these relations.
  func setFunctions(_ relations: [Int]) -> [RangeTable.SetFunction] {
    relations.flatMap { relation -> [RangeTable.SetFunction] in
      switch self[relation].source {
      case .setFunction(let function): [function]
      case .lockstep(let functions): functions
      default: []
      }
    }
  }
}
