/// Tier 3: inputs are loaded into tables of the compute node's in-memory SQLite, and the statement runs there.
package struct LocalPlan: Sendable {
  package var inputs: [LocalInput]
  package var sql: String
  package var parameters: [PlanParameter]
  package var steps = LocalSteps()
  package var lookups: LookupPlan?
  /// Whether an island may fail for a row that the query does not need. The last of `QueryPlan.distributed` then has no islands.
  package var computesUnreadRows = false

  package init(inputs: [LocalInput], sql: String, parameters: [PlanParameter]) {
    (self.inputs, self.sql, self.parameters) = (inputs, sql, parameters)
  }
}

/// A table that is created and filled in the compute node's SQLite before the statement runs.
package struct LocalInput: Sendable {
  package enum Source: Sendable {
    /// The same SQL on each partition that remains after pruning.
    case tablets(Placement, SQLTemplate)
    /// A relation of the system catalog; `columns` are the indexes of the needed columns, in the table's order.
    case virtual(VirtualRelation, columns: [Int], key: VirtualKey?)
  }
  /// Unquoted name of the table, such as `i0`.
  package var table: String
  /// `CREATE TABLE …`.
  package var createSQL: String
  package var columnCount: Int
  package var source: Source
  package var narrowing = Narrowing()
  /// Without keys of other inputs.
  package var estimate = RowEstimate()
  package var orderSQL: String?
  package var searchesRanges = false

  package init(table: String, createSQL: String, columnCount: Int, source: Source) {
    (self.table, self.createSQL, self.columnCount) = (table, createSQL, columnCount)
    self.source = source
  }
}

/// An input of tier 3 with its fragments.
package struct BoundInput: Sendable {
  package enum Source: Sendable {
    case fragments([Fragment])
    case virtual(VirtualRelation, columns: [Int], key: VirtualKey?)
  }
  package var table: String
  package var createSQL: String
  package var columnCount: Int
  package var source: Source
  package var narrowing: Narrowing
  package var estimate: RowEstimate
  /// What the fragments were made from.
  package var origin: (placement: Placement, template: SQLTemplate, values: [StoredValue])?
  /// Those of the relations that prune its fragments.
  var searches: [EntrySearch] = []
  /// A query for the numbers of its rows, in the order that they must have. nil: any order will do.
  package var orderSQL: String?
  /// See `InputRows`.
  package var searchesRanges = false

  /// Those that fetch all rows that meet the table's own conditions; nil for a relation of the catalog.
  package var fragments: [Fragment]? { if case .fragments(let all) = source { all } else { nil } }
}
