import SQLTypes

/// In MySQL's dialect, a column outside of GROUP BY and aggregates comes from the group's first row.
struct FirstRows {
  /// See `apply`.
  static var marker: TypedExpression.AggregateCall {
    .init(
      signature: .extreme("min", of: .bool), arguments: [.constant(.boolean(true), .bool)], isStar: false,
      isDistinct: false, orderBy: [], type: .bool)
  }

  let rewriter: Rewriter
  private var rangeTable: RangeTable { rewriter.rangeTable }

  /// SQLite takes such columns from the row that decides the query's last MIN or MAX. So this adds a MIN that the first row decides.
  func apply(to query: Query) -> Query? {
    guard case .select(var select) = query.body, select.hasAggregates,
      query.ownExpressions.flatMap(\.aggregates).contains(where: { ["min", "max"].contains($0.signature.name) }),
      areShown(query, select) || showsSpelling(query, select)
    else { return nil }
    let test = TypedExpression.coalesce([.aggregate(Self.marker)] + Self.marker.arguments, .bool)
    select.having = .all((select.having?.conjuncts ?? []) + [test])
    return query.with(select)
  }

  /// Whether it has a column outside of aggregates that can differ within a group.
  func areShown(_ query: Query, _ select: Select) -> Bool {
    let fixed = fixedInGroups(select)
    func varies(_ part: TypedExpression) -> Bool {
      if fixed.contains(part) { return false }
      switch part {
      case .aggregate: return false
      case .column, .subquery: return !fixed.isSuperset(of: rangeTable.columns(in: [part], of: Set(query.ownRelations)))
      default: return part.children.contains(where: varies)
      }
    }
    return select.outputs(query).contains(where: varies)
  }

  /// Whether it shows a text that the rows of a group can spell differently, such as a `_ci` key.
  func showsSpelling(_ query: Query, _ select: Select) -> Bool {
    func hasOneRow(_ id: Int) -> Bool {
      guard case .table(let table) = rangeTable[id].source, let key = rewriter.image.rowKey(of: table.id) else {
        return false
      }
      return fixedInGroups(select).isSuperset(
        of: key.parts.map { .column(relation: id, index: $0.column - 1, rangeTable[id].columns[$0.column - 1].type) })
    }
    func varies(_ part: TypedExpression) -> Bool {
      if case .aggregate = part { return false }
      guard part.type.isFoldedText, !part.hasAggregate else { return part.children.contains(where: varies) }
      return !part.relations.intersection(query.ownRelations).allSatisfy(hasOneRow)
    }
    return select.outputs(query).contains(where: varies)
  }

  /// What GROUP BY determines by equalities and primary keys. Shards can still group by these.
  func fixedInGroups(_ select: Select) -> Set<TypedExpression> {
    let conditions = select.conditions.flatMap(\.conjuncts)
    var (fixed, count) = (Set(select.groupBy), -1)
    while count < fixed.count {
      count = fixed.count
      for case .call(let call) in conditions where call.signature.name == "=" {
        let sides = call.arguments.map(\.unwrapped)
        if sides.contains(where: { fixed.contains($0) || $0.isRowIndependent }) { fixed.formUnion(sides) }
      }
      for id in select.from.flatMap(\.relations) {
        guard case .table(let table) = rangeTable[id].source, let key = rewriter.image.rowKey(of: table.id) else {
          continue
        }
        let columns = rangeTable[id].columns.enumerated().map {
          TypedExpression.column(relation: id, index: $0, $1.type)
        }
        if key.parts.allSatisfy({ fixed.contains(columns[$0.column - 1]) }) { fixed.formUnion(columns) }
      }
    }
    return fixed
  }
}

extension FirstRows: RewriteRule {
  init?(_ context: RuleContext) {
    guard context.facts.rangeTable.hasMySQLExtremes else { return nil }
    self.init(rewriter: context.rewriter)
  }
}
