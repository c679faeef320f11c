/// A part of a query or of a statement that writes rows, for walks over whole trees.
package enum SyntaxNode {
  case statement(Statement)
  case query(SelectStatement)
  case from(FromItem)
  case expression(Expression)

  /// Itself and all its parts, also those in WITH.
  package var descendants: [SyntaxNode] {
    var (pending, all) = ([self], [SyntaxNode]())
    while let node = pending.popLast() {
      all.append(node)
      pending += node.children + (node.with?.tables ?? []).map { .statement($0.statement) }
    }
    return all
  }

  package var with: WithClause? {
    switch self {
    case .query(let query): query.with
    case .statement(.insert(let insert)): insert.with
    case .statement(.update(let update)): update.with
    case .statement(.delete(let delete)): delete.with
    case .statement(.merge(let merge)): merge.with
    default: nil
    }
  }

  /// Its direct parts, except for `with`.
  var children: [SyntaxNode] {
    switch self {
    case .statement(let statement): Self.children(of: statement)
    case .query(let query): Self.children(of: query)
    case .from(.table): []
    case .from(.subquery(let query, _, _, _)): [.query(query)]
    case .from(.function(let calls, _, _, _, _, _)): Self.nodes(calls.map { .function($0) })
    case .from(.join(let join)): [.from(join.left), .from(join.right)] + Self.nodes([join.condition])
    case .expression(.function(let call)):
      Self.nodes(call.arguments + call.orderBy.map(\.expression) + (call.over?.operands ?? []))
        + Self.nodes([call.filter])
    case .expression(.subquery(let subquery)): [.query(subquery.query)] + Self.nodes([subquery.comparison?.test])
    case .expression(let expression): Self.nodes(expression.operands)
    }
  }

  private static func nodes(_ expressions: [Expression?]) -> [SyntaxNode] {
    expressions.compactMap { $0.map(Self.expression) }
  }

  private static func children(of query: SelectStatement) -> [SyntaxNode] {
    let last = nodes(query.orderBy.map(\.expression)) + nodes([query.limit, query.offset])
    switch query.body {
    case .values(let rows): return rows.flatMap { nodes($0) } + last
    case .setOperation(_, _, let left, let right): return [.query(left), .query(right)] + last
    case .select(let core):
      var values = core.targets.map(\.expression) + core.groupBy + core.windows.flatMap(\.operands)
      if case .on(let keys) = core.distinct { values += keys }
      return core.from.map(Self.from) + nodes(values) + nodes([core.condition, core.having]) + last
    }
  }

  private static func children(of statement: Statement) -> [SyntaxNode] {
    func nodes(_ condition: Expression?, _ returning: [SelectTarget], _ mysql: MySQLModification?) -> [SyntaxNode] {
      Self.nodes([condition, mysql?.limit])
        + Self.nodes(returning.map(\.expression) + (mysql?.orderBy ?? []).map(\.expression))
    }
    switch statement {
    case .select(let query): return [.query(query)]
    case .call(let call): return [.expression(.function(call))]
    case .explain(let inner, _): return [.statement(inner)]
    case .insert(let insert):
      var found = Self.nodes(insert.columns.flatMap(\.operands)) + nodes(nil, insert.returning, nil)
      if case .query(let query) = insert.source { found.append(.query(query)) }
      guard case .update(let assignments, let condition)? = insert.onConflict?.action else { return found }
      return found + Self.nodes(assignments.flatMap(\.operands)) + Self.nodes([condition])
    case .update(let update):
      return update.from.map(Self.from) + Self.nodes(update.assignments.flatMap(\.operands))
        + nodes(update.condition, update.returning, update.mysql)
    case .delete(let delete):
      return delete.using.map(Self.from) + nodes(delete.condition, delete.returning, delete.mysql)
    case .merge(let merge):
      return [.from(merge.source), .expression(merge.condition)]
        + merge.clauses.flatMap { Self.nodes([$0.condition]) + Self.nodes($0.action.operands) }
        + nodes(nil, merge.returning, nil)
    default: return []
    }
  }
}

extension Subquery {
  /// For ANY and ALL.
  var comparison: (test: Expression, operatorName: QualifiedName)? {
    switch kind {
    case .any(let test, let name), .all(let test, let name): (test, name)
    case .exists, .scalar, .array: nil
    }
  }
}

extension WindowDefinition {
  fileprivate var operands: [Expression] {
    var found = partitionBy + orderBy.map(\.expression)
    for bound in [frame?.start, frame?.end] {
      switch bound {
      case .preceding(let offset)?, .following(let offset)?: found.append(offset)
      default: break
      }
    }
    return found
  }
}

extension AssignmentTarget {
  fileprivate var operands: [Expression] { indirection.flatMap(\.operands) }
}

extension Assignment {
  fileprivate var operands: [Expression] { targets.flatMap(\.operands) + [value] }
}

extension MergeStatement.Action {
  fileprivate var operands: [Expression] {
    switch self {
    case .insert(let targets, let values, _): targets.flatMap(\.operands) + values
    case .update(let assignments): assignments.flatMap(\.operands)
    case .delete, .nothing: []
    }
  }
}

extension Expression {
  /// Its direct parts, without subqueries and the clauses of aggregates.
  package var operands: [Expression] {
    switch self {
    case .column, .constant, .parameter, .sqlValue, .defaultValue, .subquery: []
    case .cast(let value, _, _), .not(let value, _), .isNull(let value, _, _), .booleanTest(let value, _, _),
      .collate(let value, _, _):
      [value]
    case .binary(_, let left, let right, _): [left, right].compactMap(\.self)
    case .quantified(_, _, let left, let right, _), .distinct(let left, let right, _, _),
      .nullIf(let left, let right, _), .like(_, let left, let right, _, _):
      [left, right]
    case .inList(let value, let items, _, _): [value] + items
    case .between(let value, let low, let high, _, _, _): [value, low, high]
    case .and(let items, _), .or(let items, _), .coalesce(let items, _), .greatest(let items, _), .least(let items, _),
      .array(let items, _), .row(let items, _), .groupingSet(_, let items, _):
      items
    case .function(let call): call.arguments
    case .caseWhen(let operand, let branches, let otherwise, _):
      [operand, otherwise].compactMap(\.self) + branches.flatMap { [$0.condition, $0.result] }
    case .indirection(let value, let steps, _): [value] + steps.flatMap(\.operands)
    }
  }
}

extension Indirection {
  fileprivate var operands: [Expression] {
    switch self {
    case .subscripted(let index): [index]
    case .slice(let lower, let upper): [lower, upper].compactMap(\.self)
    case .field, .star: []
    }
  }
}
