import Metadata

/// What a shard has measured for EXPLAIN ANALYZE: the runs of one fragment with one plan.
package struct ShardRuns: Sendable {
  let shard: ShardID
  let sql: String
  let steps: TabletSteps
  /// Its `Fragment.name`, if it has fetched rows of an input.
  package var name: String?
  package var writtenTablet: TabletID?
  /// One run for each row of parameters.
  package var (count, microseconds) = (0, 0)
  /// The rows that were put into temporary indexes.
  package var indexedRows = 0

  package init(on shard: ShardID, sql: String, _ steps: TabletSteps) {
    (self.shard, self.sql, self.steps) = (shard, sql, steps)
  }
}

extension Explanation.Node {
  /// With the totals of the runs.
  func with(_ runs: [ShardRuns], showsTimes: Bool) -> Self {
    func total(_ value: (ShardRuns) -> Int) -> Int { runs.map(value).reduce(0, &+) }
    var node = self
    if case let count = total(\.count), count > 1 { node.figures.append(("Shard Runs", .number(count), "")) }
    if case let rows = total(\.indexedRows), rows > 0 {
      node.figures.append(("Rows in Temporary Indexes", .number(rows), ""))
    }
    if showsTimes, !runs.isEmpty {
      node.figures.append(("Shard Time", .decimal(Self.decimal(total(\.microseconds), places: 3)), " ms"))
    }
    return node
  }
}
