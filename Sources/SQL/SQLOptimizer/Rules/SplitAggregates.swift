import SQLTypes

/// Shards group their rows and compute a part of each aggregate; the compute node combines the parts.
///
/// If not all tables can run together, one is grouped below the join, by all its columns that the rest of the query uses. A
/// group then joins with the same rows as each of its members would (Yan and Larson, Eager Aggregation and Lazy Aggregation,
/// 1995).
///
/// If the groups have a `Select.rowOrder`, shards return its keys with each group, outside of any aggregate. SQLite takes such columns
/// from the row that decides MIN or MAX, or else from the first one. The compute node combines the parts in that order.
struct SplitAggregates: RewriteRule {
  static let settings: [Rule] = [.splitAggregates]

  private let rewriter: Rewriter
  private var rangeTable: RangeTable { rewriter.rangeTable }

  init(_ context: RuleContext) { rewriter = context.rewriter }

  init(rewriter: Rewriter) { self.rewriter = rewriter }

  func apply(to query: Query) -> Query? {
    guard case .select(var select) = query.body, !select.from.isEmpty, SharedValues(select, query) == nil else {
      return nil
    }
    select = select.distinctAsGroups ?? select
    let grouped = query.with(select)
    let aggregates = grouped.ownExpressions.flatMap(\.aggregates).withoutRepeats
    guard select.isGrouped, aggregates.allSatisfy({ $0.isDistinct || $0.signature.parts != nil && !$0.dependsOnOrder })
    else { return nil }
    if let whole = splitWhole(grouped, select, aggregates) { return whole }
    guard query.ownRelations.count > 1, aggregates.contains(where: { !$0.isDistinct }), !query.isVolatile(rangeTable)
    else { return nil }
    return query.ownRelations.lazy.compactMap { splitTable($0, grouped, select, aggregates) }.first
  }

  /// All of FROM becomes the island.
  private func splitWhole(_ query: Query, _ select: Select, _ aggregates: [TypedExpression.AggregateCall]) -> Query? {
    let (own, conjuncts) = (Set(query.ownRelations), select.condition?.conjuncts ?? [])
    let possible = conjuncts.filter {
      !$0.mustStayLocal && QueryWalker.outerRelations(of: $0, rangeTable).isSubset(of: own)
    }
    for inside in [possible, possible.filter { !$0.hasSubquery }].withoutRepeats {
      var outer = select
      (outer.from, outer.condition) = (
        [.relation(query.ownRelations[0])], .all(conjuncts.filter { !inside.contains($0) })
      )
      let inner = Select(targets: [], from: select.from, condition: .all(inside))
      if let split = split(inner, from: query.with(outer), aggregates, isWorthIt: { _ in true }) { return split }
    }
    return nil
  }

  /// One table of a join becomes the island.
  private func splitTable(
    _ id: Int, _ query: Query, _ select: Select, _ aggregates: [TypedExpression.AggregateCall]
  ) -> Query? {
    guard case .table = rangeTable[id].source else { return nil }
    let isPadded = !select.from.filterable.contains(id)
    // A padded row has NULL for each part, so it must not count for the aggregate either.
    for call in aggregates where isPadded && !call.isDistinct {
      guard call.filter == nil, case .column(id, _, _)? = call.arguments.first?.unwrapped else { return nil }
    }
    var inside: [TypedExpression] = []
    func rest(_ condition: TypedExpression, _ filtered: [FromNode]) -> TypedExpression? {
      let own =
        filtered.filterable.contains(id) ? condition.conjuncts.filter { $0.relations == [id] && $0.isPushable } : []
      inside += own
      return .all(condition.conjuncts.filter { !own.contains($0) })
    }
    var outer = select
    outer.condition = select.condition.flatMap { rest($0, select.from) }
    outer.from = select.from.map { $0.mapConditions(rest) }
    let estimates = TableEstimates(id, rangeTable, rewriter.image)
    let inner = Select(targets: [], from: [.relation(id)], condition: .all(inside))
    return split(inner, from: query.with(outer), aggregates) { !$0.isEmpty && estimates?.hasFewGroups($0) == true }
  }

  /// - Parameters:
  ///   - rows: FROM and WHERE of the island.
  ///   - query: the rest, in which the first relation of `rows` stands for all of them.
  private func split(
    _ rows: Select, from query: Query, _ aggregates: [TypedExpression.AggregateCall],
    isWorthIt: (_ keys: [TypedExpression]) -> Bool
  ) -> Query? {
    let relations = rows.from.flatMap(\.relations)
    guard case .select(var outer) = query.body,
      let (keys, carried) = keys(of: Set(relations), query, outer, aggregates),
      isWorthIt(keys), !keys.isEmpty || outer.groupBy.isEmpty
    else { return nil }
    var parts = aggregates.filter { !$0.isDistinct }
    if !outer.rowOrder.isEmpty, let place = parts.firstIndex(of: FirstRows.marker) {
      parts.append(parts.remove(at: place))
    }
    var inner = rows
    (inner.groupBy, inner.hasAggregates) = (keys, !parts.isEmpty)
    inner.targets = keys + parts.map { .aggregate($0.partial) }
    guard !inner.targets.isEmpty else { return nil }
    let position = outer.rowOrder.map(\.expression).filter { $0.relations.isSubset(of: relations) }
    inner.targets += carried + position
    guard rewriter.colocation(of: Query(inner)) != nil else { return nil }
    var island = Query(inner)
    // Shards too must read the index backwards.
    if outer.rowOrder.contains(where: \.isDescending), outer.groupBy == keys {
      island.orderBy = outer.groupOrder(in: query)
    }
    var query = query
    if let order = orderOfFirstGroups(query, outer, by: keys) {
      (query.orderBy, island.orderBy, island.limit) = (order, order, query.limitPlusOffset)
    }
    let (node, columns) = rewriter.addIsland(island)
    let computed = keys + parts.flatMap { TypedExpression.aggregate($0).children }
    if outer.condition != nil || query.ownRelations.count > 1, !computed.allSatisfy(\.cannotFail) {
      rewriter.hasUnguardedIsland = true
    }
    var replacements = Dictionary(uniqueKeysWithValues: zip(keys, columns))
    replacements.merge(zip(carried, columns.dropFirst(keys.count + parts.count))) { $1 }
    replacements.merge(zip(position, columns.suffix(position.count))) { known, _ in known }
    for (call, column) in zip(parts, columns.dropFirst(keys.count)) {
      replacements[.aggregate(call)] = .aggregate(call.combining(column))
    }
    outer.from = outer.from.map { $0.replacing(.relation(relations[0]), by: node) }
    var result = query.with(outer).mapExpressions { $0.replacing(replacements) }
    (result.limit, result.offset) = (query.limit, query.offset)
    return result
  }

  /// If the keys alone order the groups, each of the first groups is also among the first ones of every partition that has it.
  private func orderOfFirstGroups(_ query: Query, _ outer: Select, by keys: [TypedExpression]) -> [SortKey]? {
    guard rewriter.rules.contains(.splitLimit), query.limitPlusOffset != nil,
      query.ownRelations.count == 1, outer.condition == nil, outer.having == nil, !outer.hasWindows,
      outer.distinct == .no
    else { return nil }
    let order = query.orderBy.isEmpty ? outer.groupOrder(in: query) : query.orderBy
    let sortsAsItGroups = keys.map(\.type).allSatisfy {
      $0.groupingFunction == nil && (!$0.isFoldedText || !outer.rowOrder.isEmpty)
        && $0.sqliteOrderCollation == $0.equalityCollation
    }
    return sortsAsItGroups && !keys.isEmpty && Set(keys) == Set(outer.groupBy)
      && Set(keys) == Set(order.map(\.expression))
      ? order : nil
  }

  /// What the island must group by; nil if the rest of the query could tell its groups from their rows.
  /// `carried` has the columns that come from the same row of a group as the keys of `Select.rowOrder`.
  private func keys(
    of relations: Set<Int>, _ query: Query, _ outer: Select, _ aggregates: [TypedExpression.AggregateCall]
  ) -> (keys: [TypedExpression], carried: [TypedExpression])? {
    let conditions = outer.conditions
    guard !conditions.contains(where: \.isVolatile), !isUsedInSubqueries(relations, query) else { return nil }
    let values = outer.groupBy + aggregates.filter(\.isDistinct).flatMap { TypedExpression.aggregate($0).children }
    func isOwn(_ value: TypedExpression) -> Bool {
      !value.relations.isEmpty && value.relations.isSubset(of: relations) && value.isPushable
    }
    var keys = values.filter(isOwn)
    func columns(in part: TypedExpression, except known: [TypedExpression]) -> [TypedExpression] {
      if known.contains(part) { return [] }
      if case .column(let relation, _, _) = part { return relations.contains(relation) ? [part] : [] }
      if case .aggregate(let call) = part, !call.isDistinct { return [] }
      return part.children.flatMap { columns(in: $0, except: known) }
    }
    let exact = (conditions + values.filter { !keys.contains($0) }).flatMap { columns(in: $0, except: []) }
    guard exact.allSatisfy(\.type.isEqualOnlyToItself), !values.contains(where: \.isVolatile) else { return nil }
    keys += exact
    // Several extremes come from several rows, and each has the spelling of its own.
    let extremes = aggregates.filter { ["min", "max"].contains($0.signature.name) }
    if !outer.rowOrder.isEmpty, aggregates.contains(where: \.type.isFoldedText),
      extremes.count + aggregates.count(where: \.isList) > 1
    {
      keys += extremes.flatMap(\.arguments).filter(isOwn)
    }
    // Any other column is the same for all rows of a group, or comes from its first row.
    var unsorted = outer
    unsorted.rowOrder = []
    let others = query.with(unsorted).ownExpressions.flatMap { columns(in: $0, except: keys) }
    // Without keys, an empty partition would return NULL for them.
    let areCarried = !outer.rowOrder.isEmpty && !keys.isEmpty && relations.count == 1 && query.ownRelations.count == 1
    return areCarried ? (keys.withoutRepeats, others.withoutRepeats) : ((keys + others).withoutRepeats, [])
  }

  private func isUsedInSubqueries(_ relations: Set<Int>, _ query: Query) -> Bool {
    var isUsed = false
    let walker = QueryWalker(rangeTable: rangeTable)
    walker.onExpression = { expression in
      expression.visit(intoQueries: false) {
        if case .column(let relation, _, _) = $0, relations.contains(relation) { isUsed = true }
      }
    }
    for id in query.ownRelations where !relations.contains(id) { walker.walk(relation: id) }
    for expression in query.ownExpressions {
      expression.visit(intoQueries: false) { if case .subquery(let subquery) = $0 { walker.walk(subquery.query) } }
    }
    return isUsed
  }
}

extension Select {
  /// The same with GROUP BY in place of DISTINCT; nil if it has no such form.
  var distinctAsGroups: Select? {
    guard distinct == .all, !isGrouped, !hasWindows, !targets.contains(where: \.isVolatile) else { return nil }
    var select = self
    (select.groupBy, select.distinct, select.rowOrder) = (targets.filter { !$0.isRowIndependent }, .no, [])
    return select.isGrouped ? select : nil
  }
}

extension TypedExpression.AggregateCall {
  fileprivate var partial: Self {
    var call = self
    (call.signature, call.orderBy) = (signature.implemented(by: signature.parts?.partial), [])
    return call
  }

  func combining(_ part: TypedExpression) -> Self {
    Self(
      signature: signature.implemented(by: signature.parts?.combine), arguments: [part], isStar: false,
      isDistinct: false, orderBy: [], type: type)
  }
}

extension FunctionSignature {
  fileprivate func implemented(by other: FunctionImplementation?) -> FunctionSignature {
    FunctionSignature(
      kind: kind, name: name, argumentTypes: argumentTypes, resultType: resultType,
      implementation: other ?? implementation)
  }
}
