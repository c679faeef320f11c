import Metadata
import SQLTree
import SQLTypes

/// Places the checks of `ExpressionConditions` in a query, so that they see the rows that MySQL computes under any plan.
package struct CheckedRows: AnalyzerPart {
  package let analyzer: Analyzer

  package init(analyzer: Analyzer) { self.analyzer = analyzer }

  private func guarded(_ value: TypedExpression) -> TypedExpression {
    value.hasCheck ? SkippedOperands(analyzer: analyzer).guarded(value) : value
  }

  private var skipped: SkippedRows { SkippedRows(analyzer: analyzer) }
  private var onlyReturned: Bool { analyzer.checks.reach == .returned }

  /// For a value that is not returned. SELECT … INTO only warns about it.
  private func intermediate(_ value: TypedExpression) -> TypedExpression {
    guard onlyReturned else { return value }
    return analyzer.checks.mode.contains(.warns) ? value.withOnlyWarnings : value.withoutChecks
  }

  /// Comes after the analysis of each SELECT, and before the passes.
  func place(in query: inout Query, _ select: inout Select, sets: inout [[TypedExpression]], isLimited: Bool) {
    guard analyzer.checks.hasChecks || analyzer.mysql?.contains(.assigns) == true else { return }
    let (keys, isGrouped, sorted) = (select.groupBy, select.isGrouped, query.orderBy.map(\.expression))
    let isOneGroup = isGrouped && keys.isEmpty
    // MySQL does not sort a single row.
    let isSorted = !sorted.isEmpty && !isOneGroup && (select.distinct != .no || !skipped.hasOneRow(select))
    let stopsEarly = isLimited && skipped.mayStopEarly(select, order: sorted)
    // MySQL can move a part of HAVING into WHERE.
    let skipsRows =
      stopsEarly || skipped.takesOnlyNotes
      || !keys.isEmpty && select.having?.conjuncts.allSatisfy(\.hasAggregate) == false
    let lifted = liftedColumns(of: select, skipsRows: skipsRows)
    let inRows = skipsRows && !skipped.takesNotes ? [:] : lifted.mapValues(intermediate).filter(\.value.hasCheck)
    // WHERE checks the keys that it can repeat. All copies of a key must stay equal.
    let checkedKeys = skipsRows && !skipped.takesNotes ? [] : keys.map { intermediate($0).replacing(inRows) }
    var placedKeys = keys.map(\.withoutChecks)
    for (place, key) in checkedKeys.enumerated() where key.hasCheck && !key.canBeRepeated {
      placedKeys[place] = skipsRows || isLimited ? skipped.unchecked(key) : guarded(key).withLocalWarnings
    }
    let relations = Set(select.from.flatMap(\.relations))
    func output(_ value: TypedExpression) -> TypedExpression {
      guard isGrouped else { return value.replacing(lifted) }
      if case .aggregate = value {
        return skipsRows ? skipped.unchecked(value.replacing(inRows)) : value.replacing(inRows)
      }
      if keys.contains(value) { return value.withoutChecks }
      // `LateTargets` could not tell these aggregates from the query's own.
      if case .subquery = value, value.contains({ $0.hasAggregate && $0.relations.isSubset(of: relations) }) {
        return skipped.unchecked(value.mapChildren(output))
      }
      return value.mapChildren(output)
    }
    let keyForms = Dictionary(zip(keys.map(\.withoutChecks), placedKeys).filter { $0 != $1 }) { first, _ in first }
    func unchecked(_ value: TypedExpression) -> TypedExpression { skipped.unchecked(value).replacing(keyForms) }
    func finished(_ value: TypedExpression) -> TypedExpression {
      skipped.takesOnlyNotes ? unchecked(value) : guarded(value).replacing(keyForms)
    }
    placeInConditions(of: &select, skipsRows: skipsRows, lifted: inRows, keys: checkedKeys)
    (select.groupBy, sets) = (placedKeys, sets.map { $0.map { finished($0.withoutChecks) } })
    select.having = select.having.map {
      isLimited && !isOneGroup ? unchecked(output($0)) : finished(intermediate(output($0)))
    }
    let order = sorted.map { finished(isSorted ? intermediate(output($0)) : $0.withoutChecks) }
    select.targets = select.targets.map { [select] target in
      let isComputedAgain = onlyReturned && !isGrouped && select.distinct == .no && target.canBeRepeated
      if isSorted, !isComputedAgain, let place = sorted.firstIndex(of: target), target.hasCheck || order[place].hasCheck
      {
        return order[place]
      }
      if stopsEarly, select.distinct != .no { return unchecked(output(target)) }
      // MySQL computes these for a temporary table, and only copies them into the variables.
      if onlyReturned, select.distinct != .no || !keys.isEmpty && !target.hasAggregate {
        return finished(intermediate(output(target)))
      }
      guard !select.from.isEmpty else {
        let value = target.contains(intoQueries: false, \.isConditional) ? skipped.deferred(target) : target
        let guarded = SkippedOperands(analyzer: analyzer).guarded(output(value))
        return skipped.takesOnlyNotes ? guarded.withNotes : guarded
      }
      let value = finished(output(target))
      guard isLimited, !isOneGroup, select.distinct == .no else { return value }
      return value.withLateSubqueryChecks.withLateChecks(inAggregates: false)
    }
    if case .on = select.distinct, analyzer.mysql != nil { select.distinct = .on(select.targets) }
    query.orderBy = zip(query.orderBy, order).map { $0.by($1) }
    query = query.with(select).mapExpressions(\.withLocalWarnings)
    if case .select(let placed) = query.body { select = placed }
  }

  /// The same for the ON and WHERE of an UPDATE. `values` are what it reads apart from them.
  package func placed(
    _ from: [FromNode], _ condition: TypedExpression?, target: Int, values: [TypedExpression],
    limitedBy order: [SortKey]?
  ) -> (from: [FromNode], condition: TypedExpression?) {
    guard analyzer.checks.hasChecks else { return (from, condition) }
    var select = Select(
      targets: values + [analyzer.writes.column(0, of: target)], from: from.isEmpty ? [.relation(target)] : from,
      condition: condition, groupBy: [], having: nil, hasAggregates: false, hasWindows: false)
    let stopsEarly = order.map { skipped.mayStopEarly(select, order: $0.map(\.expression)) } == true
    placeInConditions(of: &select, skipsRows: stopsEarly, lifted: [:], keys: [])
    return (from.isEmpty ? [] : select.from, select.condition)
  }

  /// The same for the queries of WITH. A later one can use an earlier one.
  func placed(_ tables: [CommonTableQuery]) -> [CommonTableQuery] {
    guard analyzer.checks.hasChecks else { return tables }
    return tables.reversed().map { table in
      var table = table
      table.query = analyzer.checks.uses[table.id, default: [.someRows]].reduce(table.query, placed)
      return table
    }.reversed()
  }

  private func placed(_ subquery: Query, for use: SkippedRows.Use) -> Query {
    skipped.limited(subquery, to: use).mapAllExpressions { intermediate($0).withLocalWarnings }
  }

  // MARK: Views and subqueries in FROM

  /// MySQL computes a column of a merged subquery only where the outer query uses it. This takes the checks out of those
  /// subqueries, and returns the checked form of each such column.
  private func liftedColumns(of select: Select, skipsRows: Bool) -> [TypedExpression: TypedExpression] {
    var lifted: [TypedExpression: TypedExpression] = [:]
    for id in select.from.flatMap(\.relations) where analyzer.checks.hasChecks {
      let use = skipsRows ? .someRows : skipped.use(of: id, by: select)
      if case .commonTable(let table) = analyzer.rangeTable[id].source {
        analyzer.checks.uses[table, default: []].append(use)
      }
      guard case .subquery(var query) = analyzer.rangeTable[id].source else { continue }
      guard var inner = query.mergedSelect, inner.targets.allSatisfy({ !$0.hasCheck || $0.canBeRepeated }) else {
        query = placed(query, for: use)
        analyzer.rangeTable.replace(id, .subquery(query))
        continue
      }
      func outer(_ part: TypedExpression) -> TypedExpression {
        guard case .column = part else { return part.mapChildren(outer) }
        if !inner.targets.contains(part) {
          inner.targets.append(part)
          query.columns.append(Query.Column(name: "", type: part.type))
        }
        return .column(relation: id, index: inner.targets.firstIndex(of: part) ?? 0, part.type)
      }
      for (index, target) in inner.targets.enumerated() where target.hasCheck {
        // The value still comes from the column, which an outer join can make NULL.
        let column = TypedExpression.column(relation: id, index: index, analyzer.rangeTable[id].columns[index].type)
        lifted[column] = .caseWhen(
          [.init(condition: computing(outer(target)), result: column)], otherwise: column, column.type)
        inner.targets[index] = target.withoutChecks
      }
      query = placed(query.with(inner), for: use)
      analyzer.rangeTable.replace(id, .subquery(query))
      analyzer.addHiddenColumns(to: id)
    }
    return lifted
  }

  /// A condition that computes the value, and is always true.
  private func computing(_ value: TypedExpression) -> TypedExpression {
    typing.call("computing", [.isNull(value, isNegated: false)], .bool, .inline("(($1) < 2)"))
  }

  // MARK: Conditions

  private func placeInConditions(
    of select: inout Select, skipsRows: Bool, lifted: [TypedExpression: TypedExpression], keys: [TypedExpression]
  ) {
    func prepared(_ test: TypedExpression) -> TypedExpression {
      skipsRows ? skipped.unchecked(condition: test.replacing(lifted)) : test.replacing(lifted)
    }
    let computedKeys = keys.filter { $0.hasCheck && $0.canBeRepeated }.map(computing)
    select.condition = select.condition.map(prepared)
    if skipsRows, !computedKeys.isEmpty {
      select.condition = .all((select.condition?.conjuncts ?? []) + computedKeys.map(skipped.unchecked(condition:)))
    }
    select.from = select.from.map { $0.mapConditions { condition, _ in prepared(condition) } }
    // HAVING without groups has become a part of WHERE.
    var own = (select.condition?.conjuncts ?? []).map { $0.callsRoutine ? $0 : intermediate($0) }
    let joined = select.from.flatMap(\.innerConjuncts)
    let all = own + joined
    let used = Set((all + select.targets + select.groupBy).flatMap(\.relations))
    own += joined.filter(\.hasCheck)
    func placed(_ node: FromNode, isInner: Bool) -> FromNode {
      guard case .join(let kind, let left, let right, var condition) = node else { return node }
      if let written = condition, written.hasCheck {
        let optional = Set((kind == .left ? right : left).relations)
        if isInner, kind == .inner {
          condition = .all(written.conjuncts.filter { !$0.hasCheck }) ?? .constant(.boolean(true), .bool)
        } else if isInner, !used.isDisjoint(with: optional) {
          condition = outerCondition(written, of: node, optional: optional, given: all)
        } else {
          // MySQL can drop an outer join whose columns nothing reads.
          condition = skipped.unchecked(condition: written)
        }
      }
      return .join(
        kind, placed(left, isInner: isInner && [.inner, .left].contains(kind)),
        placed(right, isInner: isInner && [.inner, .right].contains(kind)), condition: condition)
    }
    select.from = select.from.map { placed($0, isInner: true) }
    if !skipsRows { own += computedKeys }
    guard select.condition?.hasCheck == true || own.contains(where: \.hasCheck) else { return }
    select.condition = filter(own, given: joined.filter { !$0.hasCheck })
  }

  /// The ON of an outer join checks the pairs of rows that the query's other conditions accept.
  private func outerCondition(
    _ written: TypedExpression, of join: FromNode, optional: Set<Int>, given all: [TypedExpression]
  ) -> TypedExpression? {
    // IS NULL can only end the search after the first match.
    let isUnique = skipped.givesKeys(written.conjuncts, of: optional)
    let given = all.filter { test in
      guard isUnique, case .isNull(_, isNegated: false) = test else { return true }
      return !test.relations.isSubset(of: optional)
    }
    guard given.allSatisfy({ $0.canBeRepeated && $0.relations.isSubset(of: join.relations) }),
      let checked = filter(written.conjuncts, given: given)
    else { return skipped.unchecked(condition: written) }
    if given.allSatisfy({ $0.relations.isDisjoint(with: optional) }) { return checked }
    guard written.canBeRepeated else { return skipped.unchecked(condition: written) }
    return .all(written.withoutChecks.conjuncts + [computing(checked)])
  }

  /// A condition whose checks run last, for the rows that pass its other conjuncts and the given ones. SQLite and the planner
  /// reorder conjuncts, so a CASE repeats them.
  private func filter(_ conjuncts: [TypedExpression], given: [TypedExpression]) -> TypedExpression? {
    guard conjuncts.contains(where: \.hasCheck) else { return .all(conjuncts) }
    var plain: [TypedExpression] = []
    var (first, last) = (given.filter { !$0.isVolatile }.map(\.withoutChecks), [TypedExpression]())
    for conjunct in conjuncts {
      let unchecked = conjunct.withoutChecks
      guard !unchecked.isVolatile, !conjunct.hasCheck || conjunct.contains(intoQueries: false, { key(of: $0) != nil })
      else {
        last.append(conjunct)
        continue
      }
      plain.append(unchecked)
      if conjunct.hasCheck, let key = key(of: conjunct), key.canBeRepeated, !key.relations.isEmpty {
        last.append(computing(key))
        continue
      }
      first.append(unchecked)
      if conjunct.hasCheck { last.append(conjunct) }
    }
    let branch = TypedExpression.TypedBranch(condition: .and(first + last), result: .constant(.boolean(true), .bool))
    return .all(plain + [guarded(.caseWhen([branch], otherwise: nil, .bool))])
  }

  /// The value that an index or a join can search for; nil if this is no such comparison.
  private func key(of test: TypedExpression) -> TypedExpression? {
    var isEquality = false
    switch test {
    case .call(let call) where ["=", "<", "<=", ">", ">="].contains(call.signature.name):
      isEquality = call.signature.name == "="
    case .inList(_, _, isNegated: false), .distinct(_, _, isNegated: true, _): break
    default: return nil
    }
    guard let key = test.children.first(where: \.hasCheck) else { return nil }
    let isSearch = test.children.contains { side in
      !side.hasCheck && !side.relations.isEmpty && side.relations.isDisjoint(with: key.relations)
        && (isEquality && !key.relations.isEmpty && !key.hasSubquery || side.contains(skipped.mayBeIndexed))
    }
    return isSearch ? key : nil
  }
}

extension FromNode {
  /// The conjuncts of ON that could also stand in WHERE.
  var innerConjuncts: [TypedExpression] {
    switch self {
    case .join(.inner, let left, let right, let condition):
      left.innerConjuncts + right.innerConjuncts + (condition?.conjuncts ?? [])
    case .join(.left, let kept, _, _), .join(.right, _, let kept, _): kept.innerConjuncts
    default: []
    }
  }
}
