import SQLTypes

// Traverses typed expressions and queries.
extension TypedExpression {
  /// Direct operands, including the tests of subqueries, but not the queries themselves.
  package var children: [TypedExpression] {
    switch self {
    case .constant, .parameter, .column, .nextValue: return []
    case .call(let call): return call.arguments
    case .aggregate(let call):
      if call.orderBy.isEmpty, call.filter == nil { return call.arguments }
      return call.arguments + call.orderBy.map(\.expression) + (call.filter.map { [$0] } ?? [])
    case .window(let call):
      return call.arguments + (call.filter.map { [$0] } ?? []) + call.partitionBy + call.orderBy.map(\.expression)
        + (call.frame?.offsets ?? [])
    case .and(let items), .or(let items), .coalesce(let items, _), .extreme(_, let items, _), .array(let items, _),
      .row(let items):
      return items
    case .not(let value), .isNull(let value, _), .booleanTest(let value, _), .collate(let value, _): return [value]
    case .distinct(let left, let right, _, _), .nullIf(let left, let right, _): return [left, right]
    case .caseWhen(let branches, let otherwise, _):
      return branches.flatMap { [$0.condition, $0.result] } + (otherwise.map { [$0] } ?? [])
    case .inList(let value, let items, _): return [value] + items
    case .quantified(_, _, let value, let array): return [value, array]
    case .element(let array, let index, _): return [array, index]
    case .subquery(let subquery):
      if case .compare(let tests, _, _) = subquery.kind { return tests }
      return []
    }
  }

  /// The same with each direct operand replaced; queries in subqueries are unchanged.
  package func mapChildren(_ body: (TypedExpression) -> TypedExpression) -> TypedExpression {
    func sorted(_ keys: [SortKey]) -> [SortKey] {
      keys.map { $0.by(body($0.expression)) }
    }
    switch self {
    case .constant, .parameter, .column, .nextValue: return self
    case .call(var call):
      call.arguments = call.arguments.map(body)
      return .call(call)
    case .aggregate(var call):
      call.arguments = call.arguments.map(body)
      call.orderBy = sorted(call.orderBy)
      call.filter = call.filter.map(body)
      return .aggregate(call)
    case .window(var call):
      call.arguments = call.arguments.map(body)
      call.filter = call.filter.map(body)
      call.partitionBy = call.partitionBy.map(body)
      call.orderBy = sorted(call.orderBy)
      return .window(call)
    case .and(let items): return .and(items.map(body))
    case .or(let items): return .or(items.map(body))
    case .coalesce(let items, let type): return .coalesce(items.map(body), type)
    case .extreme(let isGreatest, let items, let type): return .extreme(isGreatest: isGreatest, items.map(body), type)
    case .array(let items, let type): return .array(items.map(body), type)
    case .row(let items): return .row(items.map(body))
    case .not(let value): return .not(body(value))
    case .isNull(let value, let isNegated): return .isNull(body(value), isNegated: isNegated)
    case .booleanTest(let value, let test): return .booleanTest(body(value), test)
    case .collate(let value, let collation): return .collate(body(value), collation)
    case .distinct(let left, let right, let isNegated, let equality):
      return .distinct(body(left), body(right), isNegated: isNegated, equality: equality)
    case .nullIf(let left, let right, let equality): return .nullIf(body(left), body(right), equality: equality)
    case .caseWhen(let branches, let otherwise, let type):
      return .caseWhen(
        branches.map { TypedBranch(condition: body($0.condition), result: body($0.result)) },
        otherwise: otherwise.map(body), type)
    case .inList(let value, let items, let isNegated):
      return .inList(body(value), items.map(body), isNegated: isNegated)
    case .quantified(let signature, let isAll, let value, let array):
      return .quantified(signature, isAll: isAll, body(value), array: body(array))
    case .element(let array, let index, let type): return .element(body(array), index: body(index), type)
    case .subquery(var subquery):
      if case .compare(let tests, let operators, let isAll) = subquery.kind {
        subquery.kind = .compare(tests.map(body), operators, isAll: isAll)
      }
      return .subquery(subquery)
    }
  }

  /// Visits the expression and everything in it; with `intoQueries`, also the queries in subqueries.
  package func visit(intoQueries: Bool = true, _ body: (TypedExpression) -> Void) {
    body(self)
    // Most are leaves.
    switch self {
    case .constant, .parameter, .column: return
    default: for child in children { child.visit(intoQueries: intoQueries, body) }
    }
    if intoQueries, case .subquery(let subquery) = self { subquery.query.visit(body) }
  }

  /// Whether any part satisfies the test.
  package func contains(intoQueries: Bool = true, _ test: (TypedExpression) -> Bool) -> Bool {
    var found = false
    visit(intoQueries: intoQueries) { if !found, test($0) { found = true } }
    return found
  }

  /// Relations of the range table that it refers to, including in subqueries.
  package var relations: Set<Int> {
    var all: Set<Int> = []
    visit { if case .column(let relation, _, _) = $0 { all.insert(relation) } }
    return all
  }

  /// Whether it contains a subquery.
  package var hasSubquery: Bool {
    contains(intoQueries: false) { if case .subquery = $0 { true } else { false } }
  }

  /// The operands of AND. Those that share a volatile value, as those of MySQL's BETWEEN do, stay together.
  package var conjuncts: [TypedExpression] {
    if case .and(let items) = self, Self.sharedSites(items).isEmpty { return items.flatMap(\.conjuncts) }
    return [self]
  }
}

extension TypedFrame {
  package var offsets: [TypedExpression] {
    [start, end].compactMap { bound in
      switch bound {
      case .preceding(let value), .following(let value): value
      default: nil
      }
    }
  }
}

extension Query {
  /// Visits all its expressions, including those of nested queries.
  package func visit(_ body: (TypedExpression) -> Void) {
    for table in commonTables { table.query.visit(body) }
    forEachOwnExpression { $0.visit(body) }
    if case .setOperation(_, _, let left, let right) = self.body {
      left.visit(body)
      right.visit(body)
    }
  }

  /// Its expressions except those of nested queries.
  package var ownExpressions: [TypedExpression] {
    var all: [TypedExpression] = []
    forEachOwnExpression { all.append($0) }
    return all
  }

  /// The same without an array.
  package func forEachOwnExpression(_ action: (TypedExpression) -> Void) {
    switch body {
    case .select(let select):
      for target in select.targets { action(target) }
      if case .on(let keys) = select.distinct { for key in keys { action(key) } }
      for node in select.from { node.forEachCondition(action) }
      if let condition = select.condition { action(condition) }
      if let having = select.having { action(having) }
      for key in select.groupBy { action(key) }
      for key in select.rowOrder { action(key.expression) }
    case .values(let rows): for row in rows { for value in row { action(value) } }
    case .setOperation: break
    }
    for key in orderBy { action(key.expression) }
    if let limit { action(limit) }
    if let offset { action(offset) }
  }
}

extension Select {
  /// Those of its joins, and WHERE.
  package var conditions: [TypedExpression] { from.flatMap(\.conditions) + [condition].compactMap(\.self) }
}

extension FromNode {
  /// The conditions of its joins.
  package var conditions: [TypedExpression] {
    var all: [TypedExpression] = []
    forEachCondition { all.append($0) }
    return all
  }

  fileprivate func forEachCondition(_ action: (TypedExpression) -> Void) {
    guard case .join(_, let left, let right, let condition) = self else { return }
    left.forEachCondition(action)
    right.forEachCondition(action)
    if let condition { action(condition) }
  }

  /// Its relations, from left to right.
  package var relations: [Int] {
    var all: [Int] = []
    all.reserveCapacity(4)
    forEachRelation { all.append($0) }
    return all
  }

  /// The same without an array.
  func forEachRelation(_ action: (Int) -> Void) {
    switch self {
    case .relation(let id): action(id)
    case .join(_, let left, let right, _):
      left.forEachRelation(action)
      right.forEachRelation(action)
    }
  }

  /// The same with a relation of one row that is read last: SQLite never moves the right side of LEFT JOIN outwards.
  package func followed(by relation: Int) -> FromNode { .join(.left, self, .relation(relation), condition: nil) }

  /// Whether it contains a RIGHT or FULL JOIN.
  package var hasRightOrFullJoin: Bool {
    guard case .join(let kind, let left, let right, _) = self else { return false }
    return kind == .right || kind == .full || left.hasRightOrFullJoin || right.hasRightOrFullJoin
  }
}

extension Select {
  /// The conditions that all rows meet, and those of each left join by its table. nil if a join has another join on its right.
  package var joinConditions: (inner: [TypedExpression], left: [Int: [TypedExpression]])? {
    var (inner, left) = (condition?.conjuncts ?? [], [Int: [TypedExpression]]())
    var nodes = from
    while let node = nodes.popLast() {
      guard case .join(let kind, let before, let right, let condition) = node else { continue }
      guard case .relation(let id) = right else { return nil }
      if kind == .inner { inner += condition?.conjuncts ?? [] } else { left[id] = condition?.conjuncts ?? [] }
      nodes.append(before)
    }
    return (inner, left)
  }
}

extension TypedExpression {
  /// Whether it is an equality between relations.
  package var isJoin: Bool {
    if case .call(let call) = self { call.signature.isNativeEquality && relations.count > 1 } else { false }
  }

  package var isJoinOfColumns: Bool { isJoin && children.allSatisfy(\.unwrapped.isColumn) }
}

extension TypedExpression.AggregateCall {
  /// Whether it shows the order of its rows, as GROUP_CONCAT does.
  package var isList: Bool { ["string_agg", "array_agg"].contains(signature.name) }
}

extension SQLType {
  /// Whether different strings can be equal.
  package var isFoldedText: Bool { category == .string && !isEqualOnlyToItself }
}
