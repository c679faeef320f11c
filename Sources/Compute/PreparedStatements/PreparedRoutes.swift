import EventLoop
import Metadata
import SQLPlan
import SQLTypes
import ShardClient
import StorageModel

/// The fragments of a query or write that has run as one request, by the tablet that its parameters have chosen. The next
/// run there only brings other values.
@LoopActor
package final class PreparedRoutes {
  /// The only fragment for some values. It may lack its `parameters`.
  @LoopActor
  package final class Route {
    package nonisolated let fragment: Fragment
    /// What the last run of a query has sent, without parameters.
    package var sentQuery: [ShardFragment] = []
    /// The same for a write.
    package var sentWrite: [ShardFragment] = []
    /// What follows an INSERT in `sentWrite`: one for each foreign key.
    package nonisolated let lookups: [Lookup]
    /// The catalog for which they were made. The plan does not depend on the referenced tables.
    package var catalogIndex: UInt64?

    package init(_ fragment: Fragment, lookups: [Lookup] = []) { (self.fragment, self.lookups) = (fragment, lookups) }
  }

  /// Locks the row to which these columns of a new row refer. They count from 1.
  package typealias Lookup = (fragment: Fragment, columns: [Int])

  /// What each run asks of a query's plan, which is too large to be copied for that.
  package typealias Query = (readsTables: Bool, locks: Bool, columnCount: Int)

  package let fitsOneRequest: Bool
  /// nil for a write.
  package let query: Query?
  /// The table of an UPDATE or DELETE that assigns no AUTO_INCREMENT column.
  package private(set) var plainlyChangedTable: ObjectID?
  /// For an INSERT, by the leaf that its row goes to; nil if more than the leaf can change the fragment.
  package var insertions: [Route?]?
  let analyzed: AnalyzedStatement
  var workload: WorkloadTallies.Tally?
  /// Of each fragment, before their values are known.
  package let parameters: [PlanParameter]
  /// That of the only relation whose tablet depends on the parameters.
  private let pruning: PartitionPruning?
  /// Empty if more than `pruning` can change the fragment.
  private var fragments: [Route?] = []

  /// The routes of `QueryPlan.covered`, unless some values lead to one piece of the table itself.
  package private(set) var covered: (query: CoveredQuery, routes: PreparedRoutes)?

  convenience init(_ analyzed: AnalyzedStatement) {
    self.init(analyzed, analyzed.plan)
    guard case .query(let plan) = analyzed.plan, plan.locks == nil, pruning == nil, let query = plan.covered else {
      return
    }
    covered = (query, PreparedRoutes(analyzed, .query(query.plan)))
  }

  private init(_ analyzed: AnalyzedStatement, _ routed: Plan) {
    let (template, relations): (SQLTemplate?, [RelationAccess]) =
      switch routed {
      case .query(let plan): (plan.pushdown, plan.relations)
      case .write(.modify(let plan)): (plan.template, [plan.relation])
      case .write: (nil, [])
      }
    fitsOneRequest = analyzed.fitsOneRequest
    query =
      if case .query(let plan) = analyzed.plan { (!plan.relations.isEmpty, plan.locks != nil, plan.columnCount) } else {
        nil
      }
    let varying = relations.filter { $0.pruning != nil || $0.tablets.count != 1 }
    (self.analyzed, parameters, pruning) = (analyzed, template?.parameters ?? [], varying.first?.pruning)
    if case .write(.modify(let plan)) = routed, plan.counter == nil { plainlyChangedTable = plan.relation.tableID }
    if case .write(.insert(let plan)) = routed, plan.template.parameters.isEmpty, !plan.template.dependsOnValues,
      plan.checks == nil || plan.withoutChecks != nil
    {
      insertions = Array(repeating: nil, count: plan.router.tree.leaves.count)
    }
    guard template?.dependsOnValues == false, varying.count == (pruning == nil ? 0 : 1),
      relations.allSatisfy({ $0.tablets.allSatisfy(\.copies.isEmpty) }),
      relations.count == 1 || !relations.contains(where: { $0.tablets.first?.hasAutomaticCopies == true })
    else { return }
    fragments = Array(repeating: nil, count: varying.first?.tablets.count ?? 1)
  }

  /// nil: the caller must bind the plan, and `keep` its fragment.
  package func route(for values: [StoredValue]) -> Route? { place(for: values).flatMap { fragments[$0] } }

  package func keep(_ bound: Fragment, for values: [StoredValue]) -> Route {
    var fragment = bound
    fragment.parameters = []
    let route = Route(fragment)
    if let place = place(for: values) { fragments[place] = route }
    return route
  }

  private func place(for values: [StoredValue]) -> Int? {
    guard !fragments.isEmpty else { return nil }
    guard let leaves = pruning?.leaves(parameters: values) else { return 0 }
    return leaves.count == 1 ? leaves[0] : nil
  }
}

extension SQLTemplate {
  fileprivate var dependsOnValues: Bool { parts.contains { if case .begin = $0 { true } else { false } } }
}
