import MySQLValues
import SQLTypes

/// The digits of user variables, and of the assignments to them within a statement.
struct VariableDigits: AnalyzerPart {
  let analyzer: Analyzer

  /// `@n := value` has the scale of the value, although the variable gets all digits.
  func scaled(_ assignment: TypedExpression, like value: TypedExpression) -> TypedExpression {
    if value.kind == .double { return typing.declaring(assignment, as: .double(scales: [typing.scale(of: value)])) }
    guard value.kind == .decimal, value.type != assignment.type, value.type.numericPrecision != nil else {
      return assignment
    }
    return typing.shown(assignment, as: value.type)
  }

  /// The present value of a variable that began the statement as an integer, as in `@sum := @sum + price`. Only what needs an integer
  /// rounds it. nil for other values.
  func reread(_ value: TypedExpression, as type: SQLType) -> TypedExpression? {
    guard case .call(var call) = value, call.type == .int8, call.signature.name == "_variable", !call.isRoutine else {
      return nil
    }
    call.arguments[2...3] = type.literals[...]
    call.type = type
    return .call(call)
  }

  /// Such a variable as an operand of decimal arithmetic; other values stay as they are.
  func withPresentDigits(_ value: TypedExpression) -> TypedExpression {
    reread(value, as: .numeric).map { typing.shown($0, as: .decimal([0])) } ?? value
  }

  /// A statement's own SELECT, whose results `@n := value` show all digits unless its rows pass through a table.
  ///
  /// - Parameter hasGroupTable: see `GroupTable`. Only what is computed from aggregates comes after that table.
  private func showingAssignedDigits(_ query: Query, hasGroupTable: Bool) -> Query {
    let keys = query.orderBy.map(\.expression)
    guard case .select(var select) = query.body, select.distinct == .no, !select.hasWindows,
      !keys.contains(where: \.usesVariable), hasGroupTable || Set(keys.flatMap(\.relations)).count <= 1
    else { return query }
    var query = query
    for (index, target) in select.targets.enumerated() where !select.groupBy.contains(target) {
      guard let full = target.withAssignedDigits, !hasGroupTable || full.hasAggregate else { continue }
      (select.targets[index], query.columns[index].type) = (full, full.type)
    }
    return query.with(select)
  }

  /// Which digits the results of a SELECT have depends on whether they pass through a table.
  func adjust(_ query: inout Query, _ select: inout Select, _ scope: Scope, sortsGroups: Bool) {
    guard mysql != nil, analyzer.variableUses.assigns || !analyzer.notes.shownArguments.isEmpty else { return }
    let table = sortsGroups ? nil : GroupTable(of: query, analyzer)
    query = table?.rounded ?? query
    if scope.parent?.parent?.parent == nil { query = showingAssignedDigits(query, hasGroupTable: table != nil) }
    if case .select(let adjusted) = query.body { select = adjusted }
  }
}

extension TypedExpression {
  /// `@n := value` with all digits of a decimal, which results and strings get; nil for other expressions.
  var withAssignedDigits: TypedExpression? {
    guard case .subquery(var subquery) = self else {
      return operands(of: "_shown").flatMap { $0[1].operands(of: "_assign") == nil ? nil : $0[1] }
    }
    // MariaDB replaces `(SELECT value)` by the value.
    guard subquery.kind == .scalar, case .select(var select) = subquery.query.body, select.from.isEmpty,
      let full = select.targets[0].withAssignedDigits
    else { return nil }
    (select.targets[0], subquery.query.columns[0].type) = (full, full.type)
    subquery.query.body = .select(select)
    return .subquery(subquery)
  }
}
