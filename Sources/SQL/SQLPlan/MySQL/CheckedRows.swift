import Metadata
import SQLTree
import SQLTypes

/// Places the checks of `ExpressionConditions` in a query, so that they see the rows that MySQL computes under any plan.
struct CheckedRows: AnalyzerPart {
  let analyzer: Analyzer

  private func guarded(_ value: TypedExpression) -> TypedExpression {
    value.hasCheck ? SkippedOperands(analyzer: analyzer).guarded(value) : value
  }

  /// Comes after the analysis of each SELECT, and before the passes.
  func place(in query: inout Query, _ select: inout Select, sets: inout [[TypedExpression]], isLimited: Bool) {
    guard analyzer.checks.hasChecks || analyzer.mysql?.contains(.assigns) == true else { return }
    let onlyReturned = analyzer.checks.reach == .returned
    let lifted = liftedColumns(of: select, onlyReturned: onlyReturned)
    let (keys, isGrouped) = (select.groupBy, select.isGrouped)
    // WHERE checks the keys of groups. Elsewhere they must stay equal to each other.
    func output(_ value: TypedExpression) -> TypedExpression {
      guard isGrouped else { return value.replacing(lifted) }
      if case .aggregate = value { return onlyReturned ? value : value.replacing(lifted) }
      return keys.contains(value) ? value.withoutChecks : value.mapChildren(output)
    }
    placeInConditions(of: &select, lifted: onlyReturned ? [:] : lifted, keys: onlyReturned ? [] : keys)
    (select.groupBy, sets) = (keys.map(\.withoutChecks), sets.map { $0.map(\.withoutChecks) })
    select.having = select.having.map { onlyReturned ? $0.withoutChecks : guarded(output($0)) }
    let (sorted, isOneGroup) = (query.orderBy.map(\.expression), isGrouped && keys.isEmpty)
    let order = sorted.map { onlyReturned || isOneGroup ? $0.withoutChecks : guarded(output($0)) }
    select.targets = select.targets.map { [select] target in
      if !isOneGroup, let place = sorted.firstIndex(of: target), target.hasCheck || order[place].hasCheck {
        return order[place]
      }
      // MySQL computes these for a temporary table, and only copies them into the variables.
      if onlyReturned, select.distinct != .no || !keys.isEmpty && !target.hasAggregate { return target.withoutChecks }
      guard !select.from.isEmpty else { return SkippedOperands(analyzer: analyzer).guarded(output(target)) }
      let value = guarded(output(target))
      guard isLimited, !isOneGroup, select.distinct == .no else { return value }
      return value.withLateSubqueryChecks.withLateChecks(inAggregates: false)
    }
    if case .on = select.distinct, analyzer.mysql != nil { select.distinct = .on(select.targets) }
    query.orderBy = zip(query.orderBy, order).map { $0.by($1) }
    query = query.with(select).mapExpressions(\.withLocalWarnings)
    if case .select(let placed) = query.body { select = placed }
  }

  /// SELECT … INTO spares the queries of its WITH.
  func placed(_ tables: [CommonTableQuery]) -> [CommonTableQuery] {
    guard analyzer.checks.reach == .returned else { return tables }
    return tables.map { table in
      var table = table
      table.query = table.query.mapAllExpressions(\.withoutChecks)
      return table
    }
  }

  // MARK: Views and subqueries in FROM

  /// MySQL computes a column of a merged subquery only where the outer query uses it. This takes the checks out of those
  /// subqueries, and returns the checked form of each such column.
  private func liftedColumns(of select: Select, onlyReturned: Bool) -> [TypedExpression: TypedExpression] {
    var lifted: [TypedExpression: TypedExpression] = [:]
    for id in select.from.flatMap(\.relations) where analyzer.checks.hasChecks {
      guard case .subquery(var query) = analyzer.rangeTable[id].source else { continue }
      guard var inner = query.mergedSelect, inner.targets.allSatisfy({ !$0.hasCheck || $0.canBeRepeated }) else {
        if onlyReturned { analyzer.rangeTable.replace(id, .subquery(query.mapAllExpressions(\.withoutChecks))) }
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
      analyzer.rangeTable.replace(id, .subquery(query.with(inner)))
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
    of select: inout Select, lifted: [TypedExpression: TypedExpression], keys: [TypedExpression]
  ) {
    var own = select.condition?.replacing(lifted).conjuncts ?? []
    // HAVING without groups has become a part of WHERE.
    if analyzer.checks.reach == .returned {
      own = own.map { $0.callsRoutine || $0.hasWarning ? $0 : $0.withoutChecks }
    }
    select.from = select.from.map { $0.mapConditions { condition, _ in condition.replacing(lifted) } }
    let joined = select.from.flatMap(\.innerConjuncts)
    let all = own + joined
    own += joined.filter(\.hasCheck)
    func placed(_ node: FromNode, isInner: Bool) -> FromNode {
      guard case .join(let kind, let left, let right, var condition) = node else { return node }
      if let written = condition, written.hasCheck {
        let relations = Set((kind == .left ? left : right).relations)
        if isInner, kind == .inner {
          condition = .all(written.conjuncts.filter { !$0.hasCheck }) ?? .constant(.boolean(true), .bool)
        } else if isInner, all.allSatisfy({ $0.canBeRepeated && $0.relations.isSubset(of: relations) }) {
          condition = filter(written.conjuncts, given: all)
        } else {
          condition = written.withoutChecks
        }
      }
      return .join(
        kind, placed(left, isInner: isInner && [.inner, .left].contains(kind)),
        placed(right, isInner: isInner && [.inner, .right].contains(kind)), condition: condition)
    }
    select.from = select.from.map { placed($0, isInner: true) }
    own += keys.map { $0.replacing(lifted) }.filter { $0.hasCheck && $0.canBeRepeated }.map(computing)
    guard select.condition?.hasCheck == true || own.contains(where: \.hasCheck) else { return }
    select.condition = filter(own, given: joined.filter { !$0.hasCheck })
  }

  /// A condition whose checks run last, for the rows that pass its other conjuncts and the given ones. SQLite and the planner
  /// reorder conjuncts, so a CASE repeats them.
  func filter(_ conjuncts: [TypedExpression], given: [TypedExpression]) -> TypedExpression? {
    guard conjuncts.contains(where: \.hasCheck) else { return .all(conjuncts) }
    var plain: [TypedExpression] = []
    var (first, last) = (given.filter { !$0.isVolatile }.map(\.withoutChecks), [TypedExpression]())
    for conjunct in conjuncts {
      let unchecked = conjunct.withoutChecks
      // Within CASE, it could use no index. A condition without columns may be there to protect it.
      if !unchecked.isVolatile, isIndependentList(conjunct), !conjuncts.contains(where: \.relations.isEmpty) {
        plain.append(conjunct)
        first.append(unchecked)
        continue
      }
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
    guard !last.isEmpty else { return .all(plain) }
    let branch = TypedExpression.TypedBranch(condition: .and(first + last), result: .constant(.boolean(true), .bool))
    return .all(plain + [guarded(.caseWhen([branch], otherwise: nil, .bool))])
  }

  /// Whether it is IN, ANY or ALL over an uncorrelated subquery, and has no checks outside of that subquery.
  private func isIndependentList(_ test: TypedExpression) -> Bool {
    guard case .subquery(let subquery) = test, case .compare(let tested, _, _) = subquery.kind else { return false }
    return !tested.contains(where: \.hasCheck)
      && QueryWalker.outerRelations(of: subquery.query, analyzer.rangeTable).isEmpty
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
        && (isEquality && !key.relations.isEmpty && !key.hasSubquery || side.contains(mayBeIndexed))
    }
    return isSearch ? key : nil
  }

  private func mayBeIndexed(_ value: TypedExpression) -> Bool {
    guard case .column(let relation, let index, _) = value else { return false }
    guard case .table(let table) = analyzer.rangeTable[relation].source else { return true }
    return planner.image.indexes(of: table.id).contains { $0.parts.contains { $0.column == index + 1 } }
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
