import Metadata
import SQLTypes

/// Finds where a plan of MySQL may leave rows unread. A check there could fail a statement that MySQL accepts.
struct SkippedRows: AnalyzerPart {
  /// How a query reads a subquery of its FROM, or a query of WITH.
  enum Use {
    case someRows
    case allRows(columns: Set<Int>)
  }

  let analyzer: Analyzer

  /// Whether a LIMIT can end the scan, because no sort needs all rows first.
  func mayStopEarly(_ select: Select, order: [TypedExpression]) -> Bool {
    if hasOneRow(select) { return false }
    if select.isGrouped { return !select.groupBy.isEmpty && !order.contains(where: \.hasAggregate) }
    guard select.from.count == 1, case .relation(let id) = select.from[0] else { return true }
    let fixed = (select.condition?.conjuncts ?? []).filter { !$0.hasCheck }
    return !analyzer.rangeTable.columns(in: order, of: [id]).contains { column in
      !mayBeIndexed(column) && !fixed.contains { $0.contains { $0 == column } }
    }
  }

  func hasOneRow(_ select: Select) -> Bool {
    givesKeys(
      (select.condition?.conjuncts ?? []) + select.from.flatMap(\.innerConjuncts),
      of: Set(select.from.flatMap(\.relations)))
  }

  /// Whether the conjuncts find each of these tables by a unique key.
  func givesKeys(_ conjuncts: [TypedExpression], of relations: Set<Int>) -> Bool {
    let given = conjuncts.compactMap { $0.operands(of: "=") }
      .filter { $0.contains { $0.relations.isDisjoint(with: relations) } }.joined().map(\.unwrapped)
    let found = relations.filter { table($0)?.hasUniqueKey(among: given) == true }
    return found.isEmpty ? relations.isEmpty : givesKeys(conjuncts, of: relations.subtracting(found))
  }

  func mayBeIndexed(_ value: TypedExpression) -> Bool {
    guard case .column(let relation, let index, _) = value else { return false }
    return table(relation)?.indexedColumns.contains(index) ?? true
  }

  private func table(_ id: Int) -> TableEstimates? { TableEstimates(id, analyzer.rangeTable, planner.image) }

  /// MySQL can push conditions and the keys of joins into a subquery.
  func use(of id: Int, by select: Select) -> Use {
    guard select.from == [.relation(id)], select.condition == nil else { return .someRows }
    func computed(_ value: TypedExpression) -> [Int] {
      if case .column(id, let index, _) = value { return [index] }
      return value.isConditional ? [] : value.children.flatMap(computed)
    }
    return .allRows(columns: Set(select.targets.flatMap(computed)))
  }

  /// The subquery keeps its checks only if MySQL computes all of them.
  func limited(_ query: Query, to use: Use) -> Query {
    guard case .allRows(let columns) = use else { return unchecked(query) }
    guard let targets = query.mergedSelect?.targets else { return query }
    let skipsValues =
      targets.indices.contains { targets[$0].hasCheck && !columns.contains($0) }
      || query.orderBy.contains(where: \.expression.hasCheck)
    return skipsValues ? unchecked(query) : query
  }

  /// Turns the checks into notes, or removes them. It also reaches the subqueries in FROM, which the range table holds.
  func unchecked(_ value: TypedExpression) -> TypedExpression {
    let plain = noted(value.mapQueries(unchecked))
    guard takesNotes, value.hasCheck else { return plain }
    // A kept operand is volatile, and would change the plan.
    let guarded = noted(SkippedOperands(analyzer: analyzer).guarded(value))
    return guarded.isVolatile ? plain : guarded
  }

  /// The same for WHERE or ON. There SQLite stops at the operand that decides, and a comparison must stay usable as a key.
  func unchecked(condition: TypedExpression) -> TypedExpression {
    switch condition {
    case .and, .or: condition.mapChildren(unchecked(condition:))
    default: noted(condition.mapChildren(unchecked(_:)).mapQueries(unchecked))
    }
  }

  var takesNotes: Bool { analyzer.checks.notedMode != nil }

  /// Whether the present query gets no checks but notes.
  var takesOnlyNotes: Bool {
    let checks = analyzer.checks
    return takesNotes && (checks.reach == .onlyNotes || checks.reach == .functionArguments && !checks.hasExactChecks)
  }

  private func noted(_ value: TypedExpression) -> TypedExpression { takesNotes ? value.withNotes : value.withoutChecks }

  private func unchecked(_ query: Query) -> Query { withUncheckedSources(query).mapAllExpressions(noted) }

  /// For subqueries that perhaps no row needs. Shards would run an uncorrelated one in advance.
  func deferred(_ value: TypedExpression) -> TypedExpression {
    let value = value.mapQueries(withUncheckedSources)
    guard case .subquery(let subquery) = value, value.hasCheck,
      QueryWalker.outerRelations(of: subquery.query, analyzer.rangeTable).isEmpty
    else { return value }
    return value.withLateSubqueryChecks
  }

  private func withUncheckedSources(_ query: Query) -> Query {
    var relations: [Int] = []
    let walker = QueryWalker(rangeTable: analyzer.rangeTable)
    walker.onQuery = { if case .select(let select) = $0.body { relations += select.from.flatMap(\.relations) } }
    walker.walk(query)
    for id in relations {
      switch analyzer.rangeTable[id].source {
      case .subquery(let inner): analyzer.rangeTable.replace(id, .subquery(inner.mapAllExpressions(noted)))
      case .commonTable(let table): analyzer.checks.uses[table, default: []].append(.someRows)
      default: break
      }
    }
    return query
  }
}

extension TypedExpression {
  /// Whether one of its operands decides if another is computed.
  var isConditional: Bool {
    switch self {
    case .caseWhen, .coalesce, .and, .or: true
    default: false
    }
  }
}
