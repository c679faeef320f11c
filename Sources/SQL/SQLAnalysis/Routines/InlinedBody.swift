import Metadata
import SQLTree
import SQLTypes

/// The query in a function's body, for a statement that would rather have it than the call.
struct InlinedBody: AnalyzerPart {
  let analyzer: Analyzer
  let call: RoutineCall

  private var function: FunctionDefinition { call.function }

  /// A definition keeps the call, because it must not depend on the body.
  var isInlinable: Bool {
    analyzer.purpose == .transient && analyzer.appliesPolicies && !planner.onlyChecks && mysql == nil
      && !function.isMySQL && function.volatility != .volatile && !function.isSecurityDefiner
      && function.settings.isEmpty
  }

  /// nil unless it is one SELECT.
  var select: SelectStatement? {
    var text = function.bodyAsSQL ?? ""
    if function.traits["body"] != nil, text.lowercased().hasPrefix("begin"),
      let head = text.lowercased().firstRange(of: "atomic")
    {
      text = String(text.dropFirst(text.lowercased()[..<head.upperBound].count).dropLast("end".count))
    }
    guard let parsed = try? planner.parse(text), parsed.count == 1, case .select(let select) = parsed[0].statement
    else { return nil }
    return select
  }

  func mayExecute() -> Bool { isGranted(.execute, on: function.id) }

  /// Unless everybody has the privilege, the plan holds only for this role.
  func isGranted(_ privilege: Privileges, on object: ObjectID) -> Bool {
    let (image, grants) = (planner.image, planner.image.grants[object] ?? [])
    analyzer.dependencies.grants[object] = grants
    if grants.contains(where: { $0.grantee == nil && $0.privileges.contains(privilege) }) { return true }
    guard let role = image.role(named: planner.session.user)?.id else { return false }
    (analyzer.dependencies.user, analyzer.dependencies.roles[role]) = (planner.session.user, RoleStanding(role, image))
    return image.privileges(of: role, on: object).contains(privilege)
  }

  /// The body has the privileges and policies of the session's role, also within a view.
  func analyzing<Result>(_ body: () throws(SQLError) -> Result) throws(SQLError) -> Result {
    let outer = analyzer.context
    defer { analyzer.context = outer }
    (analyzer.context.viewOwner, analyzer.context.outerViewOwner) = (nil, nil)
    analyzer.context.formerGeneration = planner.image.formerGeneration(of: function)
    return try expressions.inBody(of: call, body)
  }

  /// SQLite takes `sum($1)` for an aggregate of the query that supplies the argument. The writer has no column that could prevent it.
  func aggregatesOuterColumns(_ body: Query) -> Bool {
    let (outer, rangeTable) = (Set(call.arguments.flatMap(\.relations)), analyzer.rangeTable)
    let walker = QueryWalker(rangeTable: rangeTable)
    var isFound = false
    walker.onExpression = { value in
      for aggregate in value.aggregates {
        if !QueryWalker.outerRelations(of: .aggregate(aggregate), rangeTable).isDisjoint(with: outer) { isFound = true }
      }
    }
    if !outer.isEmpty { walker.walk(body) }
    return isFound
  }
}
