import SQLTypes

/// Volatile values that several clauses or columns of one SELECT use: keys of GROUP BY and DISTINCT ON, and copies such as
/// an assigned value in a generated column. They become columns of a last entry of FROM, which is computed for each row.
package struct SharedValues {
  private(set) var values: [TypedExpression] = []
  /// The first values are keys, which stand for all expressions that equal them.
  private var keyCount = 0

  /// nil if the query has none.
  package init?(_ select: Select, _ query: Query) {
    guard !select.from.isEmpty else { return nil }
    var keys = select.groupBy
    var roots = select.targets + [select.condition].compactMap { $0 }
    let order = query.orderBy.map(\.expression)
    if case .on(let distinct) = select.distinct, !select.isGrouped {
      keys = distinct + order
    } else {
      // ORDER BY names a column by its position.
      roots += order.filter { !select.targets.contains($0) || $0.type.groupingFunction != nil }
    }
    for key in keys where key.isVolatile && key.isOfOneRow && !values.contains(key) { values.append(key) }
    keyCount = values.count
    let shared = select.isGrouped ? [] : TypedExpression.sharedSites(roots)
    if !shared.isEmpty { for root in roots { collect(root, shared, roots) } }
    if values.isEmpty { return nil }
  }

  /// Takes the largest copied parts, so that a call in a branch of CASE stays in its branch.
  private mutating func collect(_ part: TypedExpression, _ shared: Set<ObjectIdentifier>, _ roots: [TypedExpression]) {
    guard !shared.isDisjoint(with: part.volatileSites), place(of: part) == nil else { return }
    func copies(in whole: TypedExpression) -> (all: Int, ofFirstSite: Int) {
      var found = 0
      whole.visit(intoQueries: false) { if $0 == part, $0.volatileSites == part.volatileSites { found += 1 } }
      let first = part.volatileSites[0]
      return (found * part.volatileSites.count { $0 == first }, whole.volatileSites.count { $0 == first })
    }
    if part.isOfOneRow, part.volatileSites.allSatisfy(shared.contains),
      roots.map(copies).allSatisfy({ $0.all == $0.ofFirstSite })
    {
      return values.append(part)
    }
    for operand in part.ownOperands { collect(operand, shared, roots) }
  }

  private func place(of part: TypedExpression) -> Int? {
    values.indices.first { values[$0] == part && ($0 < keyCount || values[$0].volatileSites == part.volatileSites) }
  }

  /// The query over the values as columns of this relation.
  func rewrite(_ given: Select, _ original: Query, relation: Int) -> (Select, Query) {
    func replaced(_ part: TypedExpression) -> TypedExpression {
      if let index = place(of: part) { return .column(relation: relation, index: index, part.type) }
      if case .aggregate = part { return part }
      return part.mapChildren(replaced)
    }
    var (select, query) = (given, original)
    select.targets = select.targets.map(replaced)
    select.groupBy = select.groupBy.map(replaced)
    select.having = select.having.map(replaced)
    if keyCount == 0 { select.condition = select.condition.map(replaced) }
    if case .on(let keys) = select.distinct { select.distinct = .on(keys.map(replaced)) }
    for index in query.orderBy.indices { query.orderBy[index].expression = replaced(query.orderBy[index].expression) }
    select.from.append(select.from.removeLast().followed(by: relation))
    query.body = .select(select)
    return (select, query)
  }
}

extension TypedExpression {
  /// Whether it needs neither groups nor windows.
  fileprivate var isOfOneRow: Bool {
    !contains(intoQueries: false) {
      switch $0 {
      case .aggregate, .window: true
      default: false
      }
    }
  }
}
