import SQLTypes

/// How an input of the compute node can do with a part of its table's rows. `FetchSchedule` decides what is used.
package struct Narrowing: Sendable {
  /// How well a condition finds rows; the best is first.
  enum Access: Sendable, Comparable { case unique, indexed, scanned }

  /// Only rows whose value in a column is among those of another input matter.
  struct Link: Sendable {
    /// The other input and its column.
    var source: Int
    var sourceColumn: Int
    /// The column as SQLite compares it, and its name for EXPLAIN.
    var sql: String
    var name: String
    var isBlob: Bool
    var access: Access
    /// Set if the column is a partition key.
    var partitioning: (tree: PartitionTree, column: Int)?
  }

  /// The query's first rows come from the first rows of this input.
  struct Prefix: Sendable {
    /// ` ORDER BY …`, if there is an order.
    var sql: String
    var order: [MergeKey]
    var limit: PlanParameter
    var offset: PlanParameter?
  }

  /// For the table's own conditions; nil if it has none.
  var filter: Access?
  var links: [Link] = []
  var prefix: Prefix?

  func bound(_ values: [StoredValue]) -> Narrowing {
    guard var prefix else { return self }
    (prefix.limit, prefix.offset) = (prefix.limit.bound(values), prefix.offset?.bound(values))
    return Narrowing(filter: filter, links: links, prefix: prefix)
  }
}
