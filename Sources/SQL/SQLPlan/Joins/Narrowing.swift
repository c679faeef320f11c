import SQLTypes

/// How an input of the compute node can do with a part of its rows. `FetchSchedule` decides what is used.
package struct Narrowing: Sendable {
  /// How well a condition finds rows; the best is first.
  enum Access: Sendable, Comparable {
    case unique
    /// By the first column of the key in whose order the rows are stored.
    case clustered
    case indexed
    /// By a later column of an index, if other links give the earlier ones.
    case following
    case scanned

    /// The work for a row, in rows of a scan.
    var cost: Double { self == .clustered ? 1 : 4 }
  }

  /// Only rows whose value in a column is among those of another input matter.
  struct Link: Sendable {
    /// The other input and its column.
    var source: Int
    var sourceColumn: Int
    /// The column as SQLite compares it, and its name for EXPLAIN.
    var sql: String
    var name: String
    var type: SQLType
    var access: Access
    /// The different values in the column.
    var distinctValues: Double
    /// Set if the column is a partition key.
    var partitioning: (tree: PartitionTree, column: Int)?
    /// The global indexes that begin with the column.
    var searches: [EntrySearch] = []
  }

  /// The query's first rows come from the first rows of this input.
  struct Prefix: Sendable {
    /// ` ORDER BY …`, if there is an order.
    var sql: String
    var order: [MergeKey]
    var limit: PlanParameter
    var offset: PlanParameter?
  }

  /// From statistics, for the input's own conditions.
  struct Estimate: Sendable {
    var tableRows: Double
    /// The rows that meet them, and the work to find those.
    var rows: Double
    var cost: Double
  }

  /// For the input's own conditions; nil if it has none.
  var filter: Access?
  var estimate: Estimate?
  /// An island does all its work before its first row, so a trial would not be cheap.
  var isIsland = false
  /// Set if it waits for one of the `LaterBranches`.
  var branch: Int?
  var links: [Link] = []
  var prefix: Prefix?

  func bound(_ values: [StoredValue]) -> Narrowing {
    guard var prefix else { return self }
    (prefix.limit, prefix.offset) = (prefix.limit.bound(values), prefix.offset?.bound(values))
    var bound = self
    bound.prefix = prefix
    return bound
  }
}
