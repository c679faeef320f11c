import MySQLParser
import SQLTree
import SQLTypes

/// Resolves the items of GROUP BY.
struct GroupKeys: AnalyzerPart {
  let analyzer: Analyzer

  /// Refuses aggregates and window functions.
  func check(_ keys: [TypedExpression], at location: SourceLocation) throws(SQLError) {
    if keys.contains(where: { $0.contains(intoQueries: false) { if case .aggregate = $0 { true } else { false } } }) {
      throw failure(.groupingError, "aggregate functions are not allowed in GROUP BY", at: location)
    }
    if keys.contains(where: { !$0.windows.isEmpty }) {
      throw failure(.windowingError, "window functions are not allowed in GROUP BY", at: location)
    }
  }

  /// HAVING for MySQL's WITH ROLLUP, which gives no total if there are no rows.
  func rollupCondition(_ having: TypedExpression?, keys: [TypedExpression], _ scope: Scope) throws(SQLError)
    -> TypedExpression?
  {
    analyzer.clause = .having
    let hasRows = try expressions.analyze(
      .binary([">"], left: .call("count", .integer(1)), right: .integer(0), location: -1), scope)
    return typing.conjunction((having.map { [typing.roundingKeys(keys, in: $0)] } ?? []) + [hasRows])
  }

  /// The keys of each grouping set; those of GROUP BY alone are one.
  func sets(
    _ core: SelectCore, _ targets: [TypedExpression], _ columns: [Query.Column], _ scope: Scope
  ) throws(SQLError) -> [[TypedExpression]] {
    var sets: [[TypedExpression]] = []
    var known: [Expression: TypedExpression] = [:]
    for items in try analyzer.groupingSets(core.groupBy) {
      var set: [TypedExpression] = []
      for item in items {
        let key: TypedExpression
        if let found = known[item] {
          key = found
        } else {
          key = domains.unmarked(try analyzer.targetOrInput(item, .groupBy, core, targets, columns, scope))
          known[item] = key
        }
        if !set.contains(key) { set.append(key) }
      }
      if !core.isGroupByDistinct || !sets.contains(where: { Set($0) == Set(set) }) { sets.append(set) }
    }
    return sets
  }

  /// In MySQL's WITH ROLLUP, a repeated key is a level of its own, whose totals have NULL in the column that it names.
  func rollupOverRepeatedKeys(
    _ core: SelectCore, _ targets: inout [TypedExpression], _ having: inout TypedExpression?, _ columns: [Query.Column],
    _ scope: Scope
  ) throws(SQLError) -> [[TypedExpression]]? {
    var (keys, copies, written) = ([TypedExpression](), [TypedExpression: TypedExpression](), targets)
    var named: [Int: TypedExpression] = [:]
    for item in try analyzer.groupingSets(core.groupBy)[0] {
      let value = try analyzer.targetOrInput(item, .groupBy, core, written, columns, scope)
      guard value.literal == nil else { return nil }
      var key = value
      while keys.contains(key) {
        key = typing.declaring(typing.retyped(key, key.type), as: typing.declaredType(of: value))
      }
      keys.append(key)
      let places = written.indices.filter { written[$0] == value }
      let place: Int? =
        switch item {
        case .constant(.integer(let position), _): Int(position) - 1
        case .column(let name, _, _): places.first { isSameName(columns[$0].name, name[0]) } ?? places.first
        default: places.first
        }
      if let place { named[place] = key }
      if place == places.first { copies[value] = key }
    }
    func replaced(_ part: TypedExpression) -> TypedExpression {
      if case .aggregate = part { part } else { copies[part] ?? part.mapChildren(replaced) }
    }
    (targets, having) = (written.indices.map { named[$0] ?? replaced(written[$0]) }, having.map(replaced))
    return (0...keys.count).reversed().map { Array(keys.prefix($0)) }
  }
}
