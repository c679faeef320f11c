/// Tier 3: inputs are loaded into tables of the compute node's in-memory SQLite, and the statement runs there.
package struct LocalPlan: Sendable {
  package var inputs: [LocalInput]
  package var sql: String
  package var parameters: [PlanParameter]
  var steps = LocalSteps()
  var lookups: LookupPlan?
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
  var narrowing = Narrowing()
  /// Without keys of other inputs.
  var estimate = RowEstimate()
  var orderSQL: String?
  var searchesRanges = false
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
  var narrowing: Narrowing
  var estimate: RowEstimate
  /// What the fragments were made from.
  var origin: (placement: Placement, template: SQLTemplate, values: [StoredValue])?
  /// Those of the relations that prune its fragments.
  var searches: [EntrySearch] = []
  /// A query for the numbers of its rows, in the order that they must have. nil: any order will do.
  package var orderSQL: String?
  /// See `InputRows`.
  package var searchesRanges = false

  /// Those that fetch all rows that meet the table's own conditions; nil for a relation of the catalog.
  package var fragments: [Fragment]? { if case .fragments(let all) = source { all } else { nil } }
}
