import SQLTypes

/// A plan of tier 3 that asks for the rows of some tables by values which the query computes. It is tried before the ordinary one.
///
/// The compute node runs the query dry, fetches the lookups that it has missed, and repeats this until it misses none.
package final class LookupPlan: Sendable {
  package let local: LocalPlan
  package let lookups: [TableLookup]
  /// The cost of fetching those tables without lookups.
  let budgetRows: Int
  /// Whether a changed setting or a later time could lead to lookups that the dry runs have not made.
  let readsSettings: Bool
  /// See `RepeatableQuery`.
  package let replayedSites: [ObjectIdentifier: Int]

  package init(
    local: LocalPlan, lookups: [TableLookup], budgetRows: Int, readsSettings: Bool,
    replayedSites: [ObjectIdentifier: Int]
  ) {
    (self.local, self.lookups, self.budgetRows) = (local, lookups, budgetRows)
    (self.readsSettings, self.replayedSites) = (readsSettings, replayedSites)
  }
}

/// How shards find a table's rows. In `access` and `templates`, $1, $2 … are the lookup's arguments.
package struct TableLookup: Sendable {
  /// So many rows cost about as much as a request.
  package static let fewRows = 100.0

  /// See `Paging`.
  package struct Page {
    package var order: [MergeKey]
    package var keepsTies: Bool
    package var isInnerLoop: Bool
    /// Names its `PageBoundary`, if it has one.
    package var boundary: Int?
    /// If so, even an unsorted page must be the beginning of each larger one. EXISTS takes any rows.
    package var isUnderLimit = false

    package init(order: [MergeKey], keepsTies: Bool, isInnerLoop: Bool, boundary: Int? = nil) {
      (self.order, self.keepsTies, self.isInnerLoop) = (order, keepsTies, isInnerLoop)
      self.boundary = boundary
    }
  }

  /// For EXPLAIN.
  package var name: String
  /// Index into `QueryPlan.relations`.
  package var relation: Int
  package var access: RelationAccess
  /// Each runs on each tablet, with a LIMIT appended.
  package var templates: [SQLTemplate]
  /// If there are any, their sum is the number of rows that matter.
  package var firstRows: [PlanParameter]
  /// If set, further rows are fetched when the query needs them.
  package var page: Page?
  /// Runs instead if the first argument is NULL: `NULL IN (…)` depends on whether the table has any row.
  package var forNull: SQLTemplate?
  /// See `SkippedTables`.
  package var isSkipped: Bool

  package init(
    name: String, relation: Int, access: RelationAccess, templates: [SQLTemplate], firstRows: [PlanParameter],
    page: Page? = nil, forNull: SQLTemplate? = nil, isSkipped: Bool
  ) {
    (self.name, self.relation, self.access) = (name, relation, access)
    (self.templates, self.firstRows, self.page) = (templates, firstRows, page)
    (self.forNull, self.isSkipped) = (forNull, isSkipped)
  }
}

/// A `LookupPlan` with parameter values.
package struct BoundLookups: Sendable {
  package var inputs: [BoundInput]
  package var parameters: [PlanParameter]
  package let plan: LookupPlan
  /// For each lookup, with their routes for this execution.
  private let tablets: [[TabletTarget]]
  private let values: [StoredValue]

  init?(_ plan: LookupPlan, _ bound: BoundTablets) {
    (self.plan, values) = (plan, bound.parameters)
    inputs = plan.local.inputs.compactMap { $0.bind(bound) }
    parameters = plan.local.parameters.map { $0.bound(bound.parameters) }
    tablets = plan.lookups.map { bound.remaining[$0.relation] }
    guard inputs.count == plan.local.inputs.count else { return nil }
  }

  package var sql: String { plan.local.sql }
  package var readsSettings: Bool { plan.readsSettings }

  /// One for each tablet that may be read.
  package var fragments: [Fragment] { inputs.flatMap { $0.fragments ?? [] } + tablets.indices.flatMap(examples) }

  package func name(of lookup: Int) -> String { plan.lookups[lookup].name }

  package func examples(_ lookup: Int) -> [Fragment] {
    tablets[lookup].map { plan.lookups[lookup].templates[0].fragment([$0], []) }
  }

  func fragments(_ lookup: Int, _ arguments: [StoredValue]) -> [Fragment] {
    if let anyRow = plan.lookups[lookup].forNull, arguments[0] == .null {
      return tablets[lookup].map { anyRow.fragment([$0], []) }
    }
    let kept = Set(plan.lookups[lookup].access.remaining(arguments).map(\.tabletID))
    return tablets[lookup].filter { kept.contains($0.tabletID) }.flatMap { tablet in
      plan.lookups[lookup].templates.map { $0.fragment([tablet], arguments) }
    }
  }

  /// How many rows of each fragment matter; nil for all.
  package func firstRows(_ lookup: Int) -> Int? {
    var sum: Int?
    for count in plan.lookups[lookup].firstRows {
      guard case .constant(.integer(let rows)) = count.bound(values), (0...1 << 40).contains(rows) else { return nil }
      sum = (sum ?? 0) + Int(rows)
    }
    return sum
  }
}
