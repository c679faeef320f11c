import SQLTypes

/// Divides a select list into what is computed before the sort and after it.
///
/// Volatile routines, and functions that change or read a sequence or a variable, must run in the order of the returned rows:
/// after ORDER BY and DISTINCT ON, and with LIMIT only as often as needed.
package struct LateTargets {
  /// The columns of the sorted rows.
  package private(set) var early: [TypedExpression] = []
  /// For each target, its place in `early`; nil if it is late.
  package private(set) var places: [Int?] = []
  /// What the late targets take from the sorted rows, with its place in `early`.
  package private(set) var inputs: [TypedExpression: Int] = [:]
  private var lateQueries: [Query] = []

  /// nil if no target has to be late.
  ///
  /// - Parameter isComputed: whether FROM already has the value.
  package init?(
    _ select: Select, _ query: Query, _ rangeTable: RangeTable, isComputed: (TypedExpression) -> Bool = { _ in false }
  )
    throws(SQLError)
  {
    var keys = query.orderBy.map(\.expression)
    switch select.distinct {
    case .no: break
    case .on(let distinct) where !keys.isEmpty: keys += distinct
    default: return nil
    }
    guard select.targets.contains(where: { !keys.contains($0) && $0.needsSortedRows }) else { return nil }
    try self.init(select, rangeTable, isComputed: isComputed, hasEarlySubqueries: \.admitsEarlySubqueries) { target in
      !keys.contains(target)
        && (target.admitsEarlySubqueries && !target.volatileSites.isEmpty || target.needsSortedRows)
    }
  }

  /// For targets that are late only because they cost much; nil if they cannot be.
  package init?(
    costly: [TypedExpression], of select: Select, _ rangeTable: RangeTable, isComputed: (TypedExpression) -> Bool
  ) {
    try? self.init(
      select, rangeTable, isComputed: isComputed, hasEarlySubqueries: { _ in false }, isLate: costly.contains)
  }

  private init(
    _ select: Select, _ rangeTable: RangeTable, isComputed: (TypedExpression) -> Bool,
    hasEarlySubqueries: (TypedExpression) -> Bool, isLate: (TypedExpression) -> Bool
  ) throws(SQLError) {
    let own = Set(select.from.flatMap(\.relations))
    for target in select.targets {
      guard isLate(target) else {
        places.append(add(target))
        continue
      }
      places.append(nil)
      // Nothing else is computed early, because CASE may guard it.
      var pending = [target]
      while let part = pending.popLast() {
        switch part {
        case .constant, .parameter: break
        case _ where isComputed(part) || select.groupBy.contains(part): addInput(part)
        case .subquery(let subquery) where !hasEarlySubqueries(target):
          lateQueries.append(subquery.query)
          pending +=
            part.children + rangeTable.columns(in: [.subquery(.init(kind: .exists, query: subquery.query))], of: own)
        case .column, .aggregate, .window, .subquery: addInput(part)
        default: pending += part.children.reversed()
        }
      }
    }
    if early.isEmpty { early = [.constant(.null, .int4)] }
    try checkLateQueries(own, rangeTable)
  }

  /// Two volatile calls are equal expressions, but must not become one column.
  private mutating func add(_ value: TypedExpression) -> Int {
    if !value.isVolatile, let place = early.firstIndex(of: value) { return place }
    early.append(value)
    return early.count - 1
  }

  private mutating func addInput(_ value: TypedExpression) {
    if inputs[value] == nil { inputs[value] = add(value) }
  }

  /// After the sort the groups are gone. And a subquery's own `count(*)` would be taken for that of the query.
  private func checkLateQueries(_ own: Set<Int>, _ rangeTable: RangeTable) throws(SQLError) {
    var isShared = false
    let walker = QueryWalker(rangeTable: rangeTable)
    walker.onExpression = { expression in
      expression.visit(intoQueries: false) { part in
        switch part {
        case .aggregate where !part.relations.isEmpty && part.relations.isSubset(of: own): isShared = true
        case .aggregate, .window: if inputs[part] != nil { isShared = true }
        default: break
        }
      }
    }
    for query in lateQueries { walker.walk(query) }
    guard isShared else { return }
    throw SQLError(
      .featureNotSupported,
      "a volatile call beside a subquery that shares an aggregate with the sorted query is not supported",
      hint: "Sort in a subquery, and call the function outside it.")
  }
}

extension TypedExpression {
  private static let sequenceFunctions: Set<String> = [
    "nextval", "currval", "lastval", "setval", "_assign", "_variable",
  ]

  /// Whether its value depends on how often a sequence was advanced.
  package var usesSequence: Bool { contains(intoQueries: false, \.isSequenceCall) }

  private var isSequenceCall: Bool {
    switch self {
    case .nextValue: true
    case .call(let call): Self.sequenceFunctions.contains(call.signature.name)
    default: false
    }
  }

  /// Whether its subqueries can run before the sort: none is volatile, or stands where a condition could skip it.
  fileprivate var admitsEarlySubqueries: Bool {
    !computes { part in
      switch part {
      case .subquery: part.isVolatile
      case .caseWhen, .coalesce, .and, .or: part.hasSubquery
      default: false
      }
    }
  }

  fileprivate var needsSortedRows: Bool {
    computes { part in
      if case .subquery = part, part.usesVariable { true } else { part.dependsOnOrder }
    }
  }

  private var dependsOnOrder: Bool { isSequenceCall || isVolatileRoutine || hasSessionEffect }

  private var hasSessionEffect: Bool {
    if case .subquery = self { return contains { $0.operands(of: ExpressionConditions.lateCheck) != nil } }
    guard case .call(let call) = self, case let name = call.signature.name else { return false }
    return name.hasPrefix("pg_advisory_") || name.hasPrefix("pg_try_advisory_")
      || ["pg_notify", "set_config", "pg_cancel_backend", "pg_terminate_backend"].contains(name)
      || name == ExpressionConditions.lateCheck
  }

  /// Whether it has such a part outside of aggregates and windows.
  fileprivate func computes(_ isWanted: (TypedExpression) -> Bool) -> Bool {
    isWanted(self) || ownOperands.contains { $0.computes(isWanted) }
  }
}
