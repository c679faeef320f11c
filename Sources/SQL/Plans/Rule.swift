import SQLTypes

/// The planner's optional steps. None changes an answer, which tests check by switching each off.
package enum Rule: String, CaseIterable, Sendable {
  case trimColumns = "trim_columns"
  case factorOr = "factor_or"
  case compareDates = "compare_dates"
  case reduceOuterJoins = "reduce_outer_joins"
  case turnRightJoins = "turn_right_joins"
  case splitFullJoins = "split_full_joins"
  case pushConditions = "push_conditions"
  case implyFromOr = "imply_from_or"
  case mergeSubqueries = "merge_subqueries"
  case joinSubqueries = "join_subqueries"
  case pushSubqueries = "push_subqueries"
  case splitAggregates = "split_aggregates"
  case splitLimit = "split_limit"
  case colocateJoins = "colocate_joins"
  case groupJoins = "group_joins"
  case orderJoins = "order_joins"
  case hashLargeJoins = "hash_large_joins"
  case fetchByKeys = "fetch_by_keys"
  case fetchFirstRows = "fetch_first_rows"
  case lookUpRows = "look_up_rows"
  case fuseArithmetic = "fuse_arithmetic"
  case globalIndexes = "global_indexes"
  case choosePaths = "choose_paths"
  case probeExtremes = "probe_extremes"

  package var settingName: String { "kunlog.enable_" + rawValue }

  fileprivate static let bySettingName = allCases.map { (name: $0.settingName, rule: $0) }

  /// The default would hash the name.
  package func hash(into hasher: inout Hasher) { hasher.combine(number) }

  package func _rawHashValue(seed: Int) -> Int { QuickHash.of(UInt64(number), seed: seed) }

  package static func == (left: Rule, right: Rule) -> Bool { left.number == right.number }

  private var number: UInt8 { unsafeBitCast(self, to: UInt8.self) }

  package var summary: String {
    switch self {
    case .trimColumns: "Leaves out the columns of views and subqueries that nothing uses."
    case .factorOr: "Takes conditions that all branches of an OR share out of it."
    case .compareDates: "Compares a date column with a date instead of a timestamp, so that an index serves it."
    case .reduceOuterJoins: "Makes an outer join an inner one if a condition drops its padded rows."
    case .turnRightJoins: "Makes a right join a left join, whose rows an index or a hash table can find."
    case .splitFullJoins: "Makes a full join without an index a left join and the rows that have no partner."
    case .joinSubqueries: "Makes a correlated subquery a join with its groups, if statistics show that they repeat."
    case .groupJoins: "Joins those tables of a query on the shards that lie together partition by partition."
    case .fuseArithmetic: "Computes sums and products of numerics in one step."
    case .globalIndexes: "Reads a global index instead of asking every piece of a split table."
    case .choosePaths:
      "Names the indexes and the order of a join for a shard, which compares plans where estimates cannot decide."
    case .probeExtremes: "Takes min and max from the ends of an index."
    case .pushConditions: "Lets shards filter each table by the conditions that concern only it."
    case .implyFromOr: "Finds conditions for single tables in an OR over several."
    case .mergeSubqueries: "Makes a view or subquery that only joins and filters a part of the query around it."
    case .pushSubqueries: "Runs a subquery with groups, DISTINCT or LIMIT on the shards that have its tables."
    case .splitAggregates: "Lets shards group their rows, also below a join."
    case .splitLimit: "Lets each partition apply the LIMIT of a subquery."
    case .colocateJoins: "Joins tables on the shards, partition by partition."
    case .orderJoins: "Orders the tables of a join on a shard by their statistics."
    case .hashLargeJoins: "Aggregates a large join on the compute node, although one shard has all its tables."
    case .fetchByKeys: "Fetches a table's rows by the keys that another table has."
    case .lookUpRows: "Asks shards for a table's rows by values that the query computes, if an index finds them."
    case .fetchFirstRows: "Fetches only the first rows of the table that decides the order of a query with LIMIT."
    }
  }
}

extension SessionInfo {
  /// The rules that the session has not switched off.
  package var rules: Set<Rule> { Set(Rule.bySettingName.filter { settings[$0.name] != "off" }.map(\.rule)) }
}
