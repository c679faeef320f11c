import SQLTypes

/// A query in a form that can run several times with the same lookups, and has its effects only in the last run.
///
/// Dry runs skip the result's volatile columns. Any other volatile call must have no effect, and is replayed (`RecordedCalls`).
struct RepeatableQuery {
  private static let isFinal = FunctionSignature(
    kind: .function, name: "pg_lookups_done", argumentTypes: [], resultType: .bool, isStrict: false,
    implementation: .sqlite("pg_lookups_done"))

  let query: Query
  /// The number under which the values of each call are recorded.
  private(set) var replayedSites: [ObjectIdentifier: Int] = [:]
  /// Whether dry runs read the clock or may read settings.
  private(set) var readsSettings = false

  /// nil if dry runs would have effects, or depend on those of the last run.
  ///
  /// - Parameter pushed: the conditions that shards apply before the compute node begins.
  init?(_ given: Query, _ rangeTable: RangeTable, pushed: Set<TypedExpression>) {
    let (guarded, dry) = Self.guardingColumns(of: given)
    query = guarded
    let walker = QueryWalker(rangeTable: rangeTable)
    var (calls, isRepeatable) = ([TypedExpression.Call](), true)
    walker.onExpression = {
      if $0.mustStayLocal { isRepeatable = false }
      for part in $0.conjuncts where !pushed.contains(part) {
        part.visit(intoQueries: false) { if case .call(let call) = $0 { calls.append(call) } }
      }
    }
    // SQLite computes a correlated entry of WITH for each reference, and a lookup's arguments add references.
    walker.onQuery = {
      for table in $0.commonTables where table.query.isVolatile(rangeTable) {
        if !QueryWalker.outerRelations(of: table.query, rangeTable).isEmpty { isRepeatable = false }
      }
    }
    walker.walk(dry)
    guard isRepeatable else { return nil }
    readsSettings = calls.contains { $0.signature.volatility == .stable && $0.signature.name != "now" }
    let volatile = calls.filter { $0.signature.volatility == .volatile }
    var readsClock = false
    for (place, call) in volatile.enumerated() {
      let name = call.signature.name
      guard name != "setseed", name != SkippedOperands.keptOperand, call.arguments.allSatisfy(\.isPushable) else {
        return nil
      }
      // All calls of a clock share one number, so that its values never go back.
      let isClock = call.signature.readsClock
      replayedSites[ObjectIdentifier(call.site)] = isClock ? volatile.firstIndex { $0.signature.name == name } : place
      readsClock = readsClock || isClock
    }
    if readsSettings && Self.mayCall("set_config", in: given) || readsClock && Self.mayCall("pg_sleep", in: given) {
      return nil
    }
    readsSettings = readsSettings || readsClock
  }

  /// Whether only the last run computes this result column.
  static func isGuarded(_ target: TypedExpression) -> Bool {
    target.contains { if case .call(let call) = $0 { call.signature.name == isFinal.name } else { false } }
  }

  /// - Returns: also the query with only the parts that dry runs compute.
  private static func guardingColumns(of query: Query) -> (guarded: Query, dry: Query) {
    // Shared values are computed in FROM, beyond any guard.
    guard case .select(var select) = query.body, select.distinct == .no, SharedValues(select, query) == nil else {
      return (query, query)
    }
    var dry = select
    let test = TypedExpression.call(.init(signature: isFinal, arguments: [], type: .bool))
    let keys = query.orderBy.map(\.expression) + select.groupBy
    for (place, target) in select.targets.enumerated()
    where (target.isVolatile || target.mustStayLocal) && !target.hasSubquery && !keys.contains(target) {
      select.targets[place] = .caseWhen([.init(condition: test, result: target)], otherwise: nil, target.type)
      dry.targets[place] = .row(aggregatesAndWindows(in: target))
    }
    return (query.with(select), query.with(dry))
  }

  /// CASE does not keep SQLite from computing these.
  private static func aggregatesAndWindows(in value: TypedExpression) -> [TypedExpression] {
    switch value {
    case .aggregate, .window: [value]
    default: value.children.flatMap(aggregatesAndWindows)
    }
  }

  private static func mayCall(_ name: String, in query: Query) -> Bool {
    query.ownExpressions.contains { value in
      value.contains {
        if case .call(let call) = $0 { $0.isVolatileRoutine || call.signature.name.hasPrefix(name) } else { false }
      }
    }
  }
}
