import SQLTypes

/// How an input of the compute node can do with a part of its rows. `FetchSchedule` decides what is used.
package struct Narrowing: Sendable {
  /// How well a condition finds rows; the best is first.
  package enum Access: Sendable, Comparable {
    case unique
    /// By the first column of the key in whose order the rows are stored.
    case clustered
    case indexed
    /// By a later column of an index, if other links give the earlier ones.
    case following
    case scanned

    /// The work for a row, in rows of a scan.
    package var cost: Double { self == .clustered ? 1 : 4 }
  }

  /// Only rows whose value in a column is among those of another input matter.
  package struct Link: Sendable {
    /// The other input and its column.
    package var source: Int
    package var sourceColumn: Int
    /// The column as SQLite compares it, and its name for EXPLAIN.
    package var sql: String
    package var name: String
    package var type: SQLType
    package var access: Access
    /// The table's rows divided by those with one key.
    package var spread: Double
    /// Whether the column has integers and the source their texts, or the other way round.
    package var convertsKeys = false
    /// Set if the column is a partition key.
    package var partitioning: (tree: PartitionTree, column: Int)?
    /// The global indexes that begin with the column.
    package var searches: [EntrySearch] = []

    package init(
      source: Int, sourceColumn: Int, sql: String, name: String, type: SQLType, access: Access, spread: Double
    ) {
      (self.source, self.sourceColumn, self.sql) = (source, sourceColumn, sql)
      (self.name, self.type, self.access) = (name, type, access)
      self.spread = spread
    }
  }

  /// The query's first rows come from the first rows of this input.
  package struct Prefix: Sendable {
    /// ` ORDER BY …`, if there is an order.
    package var sql: String
    package var order: [MergeKey]
    package var limit: PlanParameter
    package var offset: PlanParameter?
    /// Whether each of its rows gives at least one row of the result.
    package var keepsRows = false
    /// Whether shards must sort all its rows, because no index has the order.
    package var isSorted = false

    package init(sql: String, order: [MergeKey], limit: PlanParameter, offset: PlanParameter? = nil) {
      (self.sql, self.order, self.limit) = (sql, order, limit)
      self.offset = offset
    }
  }

  /// From statistics, for the input's own conditions.
  package struct Estimate: Sendable {
    package var tableRows: Double
    /// The rows that meet them, and the work to find those.
    package var rows: Double
    package var cost: Double

    package init(tableRows: Double, rows: Double, cost: Double) {
      (self.tableRows, self.rows, self.cost) = (tableRows, rows, cost)
    }
  }

  /// For the input's own conditions; nil if it has none.
  package var filter: Access?
  /// Whether an index serves them, at least for some parameters.
  package var mayBeSearched = false
  package var estimate: Estimate?
  /// An island does all its work before its first row, so a trial would not be cheap.
  package var isIsland = false
  /// Set if it waits for one of the `LaterBranches`.
  package var branch: Int?
  package var links: [Link] = []
  package var prefix: Prefix?

  package init(filter: Access? = nil) { self.filter = filter }

  func bound(_ values: [StoredValue]) -> Narrowing {
    guard var prefix else { return self }
    (prefix.limit, prefix.offset) = (prefix.limit.bound(values), prefix.offset?.bound(values))
    var bound = self
    bound.prefix = prefix
    return bound
  }
}
