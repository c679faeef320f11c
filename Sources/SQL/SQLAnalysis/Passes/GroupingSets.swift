import SQLTree
import SQLTypes

/// Each grouping set is a grouped query of its own. A UNION ALL combines them, and everything after grouping (select list,
/// HAVING, windows, DISTINCT, ORDER BY) is computed over its rows.
package struct GroupingSets: Pass {
  /// `GROUPING(a, b)`.
  static let signature = FunctionSignature(
    kind: .function, name: "grouping", argumentTypes: [], resultType: .int4, implementation: .inline("0"))

  /// Of the union in the range table.
  package static let name = "*GROUPS*"

  private static let longestChain = 64
  /// Each set is planned as a query of its own.
  static let maximumSets = 1024

  package var rangeTable: RangeTable

  /// The query with several grouping sets. `select` has the keys of all of them.
  mutating func combined(_ query: Query, _ select: Select, _ sets: [[TypedExpression]]) throws(SQLError) -> Query {
    let own = Set(select.from.flatMap(\.relations))
    var parts: [TypedExpression] = []
    func isPart(_ expression: TypedExpression) -> Bool {
      if select.groupBy.contains(expression) { return true }
      switch expression {
      case .aggregate: return true
      case .call(let call): return call.signature == Self.signature
      case .column(let relation, _, _): return own.contains(relation)
      default: return false
      }
    }
    // A subquery's aggregates and constants are its own.
    func isOuterPart(_ expression: TypedExpression) -> Bool {
      if case .aggregate = expression { return false }
      return isPart(expression) && !expression.relations.isDisjoint(with: own)
    }
    func collect(_ expression: TypedExpression) {
      if isPart(expression) {
        if !parts.contains(expression) { parts.append(expression) }
        return
      }
      if case .subquery(let subquery) = expression {
        _ = rangeTable.replace(in: subquery.query) {
          guard isOuterPart($0) else { return nil }
          if !parts.contains($0) { parts.append($0) }
          return $0
        }
      }
      expression.children.forEach(collect)
    }
    let keys = query.orderBy.map(\.expression)
    var distinct: [TypedExpression] = []
    if case .on(let items) = select.distinct { distinct = items }
    (select.targets + keys + distinct + [select.having].compactMap { $0 }).forEach(collect)

    // A subquery in a union needs a column.
    if parts.isEmpty, sets.count > Self.longestChain { parts = [.constant(.null, .int4)] }
    let columns = parts.enumerated().map { Query.Column(name: "c\($0 + 1)", type: $1.type) }
    let branches = try sets.map { (set) throws(SQLError) in
      Query(body: .select(try grouped(select, by: set, parts)), columns: columns, outputRelation: -1)
    }
    let id = rangeTable.add(Self.union(of: branches[...]), name: Self.name)
    func column(_ part: TypedExpression) -> TypedExpression? {
      parts.firstIndex(of: part).map { .column(relation: id, index: $0, part.type) }
    }
    func outside(_ expression: TypedExpression) -> TypedExpression {
      let mapped = column(expression) ?? expression.mapChildren(outside)
      guard case .subquery(var subquery) = mapped else { return mapped }
      subquery.query = rangeTable.replace(in: subquery.query) { isOuterPart($0) ? column($0) : nil }
      return .subquery(subquery)
    }
    var outer = Select(
      targets: select.targets.map(outside), from: [.relation(id)], condition: select.having.map(outside),
      hasWindows: select.hasWindows)
    outer.distinct = select.distinct
    if case .on = select.distinct { outer.distinct = .on(distinct.map(outside)) }
    var result = query
    result.body = .select(outer)
    result.orderBy = query.orderBy.map { $0.by(outside($0.expression)) }
    return result
  }

  /// The order of MySQL's WITH ROLLUP: a group's own NULL is the lowest value, but a total follows its groups.
  static func totalsLast(_ order: [SortKey], keys: [TypedExpression]) -> [SortKey] {
    zip(order, keys).flatMap { sorted, key in
      var value = sorted
      value.nullsFirst = !sorted.isDescending
      return [SortKey(ascending: .call(.init(signature: signature, arguments: [key], type: .int4))), value]
    }
  }

  /// A long list is halved, because SQLite takes at most 500 operands in a row, and each one adds a level of recursion here.
  private static func union(of branches: ArraySlice<Query>) -> Query {
    guard branches.count > 1 else { return branches[branches.startIndex] }
    let rightCount = branches.count > longestChain ? branches.count / 2 : 1
    let (left, right) = (union(of: branches.dropLast(rightCount)), union(of: branches.suffix(rightCount)))
    return Query(
      body: .setOperation(.union, isAll: true, left: left, right: right), columns: left.columns, outputRelation: -1)
  }

  /// The query of one set: the keys of the others are null.
  private func grouped(
    _ select: Select, by set: [TypedExpression], _ parts: [TypedExpression]
  ) throws(SQLError) -> Select {
    var targets: [TypedExpression] = []
    for part in parts {
      if case .call(let call) = part, call.signature == Self.signature {
        guard call.arguments.allSatisfy(select.groupBy.contains) else {
          throw SQLError(
            .groupingError, "arguments to GROUPING must be grouping expressions of the associated query level")
        }
        let bits = call.arguments.reduce(0) { $0 << 1 | (set.contains($1) ? 0 : 1) }
        targets.append(.constant(.integer(Int64(bits)), .int4))
      } else if select.groupBy.contains(part), !set.contains(part) {
        targets.append(.constant(.null, part.type))
      } else {
        targets.append(part)
      }
    }
    var result = Select(targets: targets, from: select.from, condition: select.condition, groupBy: set)
    result.hasAggregates = select.hasAggregates
    // An empty set gives one row, also without aggregates.
    if set.isEmpty { result.having = .constant(.boolean(true), .bool) }
    return result
  }
}
