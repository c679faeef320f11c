/// The clause that contains an expression.
package enum ClauseKind {
  case select, from, joinOn, whereClause, groupBy, having, filter, windowDefinition, orderBy, limit, offset, values
  case insertTarget, updateSource, returning, check, defaultValue, aggregateArgument, windowArgument, distinctOn
  case indexExpression, indexPredicate, generation

  /// The name in PostgreSQL's messages.
  var name: String {
    switch self {
    case .select: "SELECT"
    case .from: "functions in FROM"
    case .joinOn: "JOIN conditions"
    case .whereClause: "WHERE"
    case .groupBy: "GROUP BY"
    case .having: "HAVING"
    case .filter: "FILTER"
    case .windowDefinition: "window definitions"
    case .orderBy: "ORDER BY"
    case .limit: "LIMIT"
    case .offset: "OFFSET"
    case .values: "VALUES"
    case .insertTarget: "INSERT"
    case .updateSource: "UPDATE"
    case .returning: "RETURNING"
    case .check: "check constraints"
    case .defaultValue: "DEFAULT expressions"
    case .aggregateArgument: "aggregate function calls"
    case .windowArgument: "window function calls"
    case .distinctOn: "DISTINCT ON"
    case .indexExpression: "index expressions"
    case .indexPredicate: "index predicates"
    case .generation: "column generation expressions"
    }
  }

  var allowsAggregates: Bool {
    switch self {
    case .select, .having, .orderBy, .windowDefinition, .distinctOn, .windowArgument: true
    default: false
    }
  }

  var allowsWindows: Bool { self == .select || self == .orderBy || self == .distinctOn }
}
