import EventLoop
import Metadata
import Plans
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
    /// Replaces `PreparedRoutes.parameters` if the fragment is the only one of a merge.
    package fileprivate(set) var mergeParameters: [PlanParameter]?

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
  /// Those of the relations whose tablets depend on the parameters.
  private let prunings: [PartitionPruning]
  /// The routes serve only a query that may read the copies of automatic mirrors up to this record; 0: they serve any.
  package let newestCopyIndex: UInt64
  /// Empty if more than `prunings` can change the fragment.
  private var fragments: [Route?] = []

  /// The routes of `QueryPlan.covered`, unless some values lead to one piece of the table itself.
  package private(set) var covered: (query: CoveredQuery, routes: PreparedRoutes)?

  convenience init(_ analyzed: AnalyzedStatement) {
    self.init(analyzed, analyzed.plan)
    guard case .query(let plan) = analyzed.plan, plan.locks == nil, prunings.isEmpty, let query = plan.covered else {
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
    let varying = relations.filter { $0.pruning != nil }
    (self.analyzed, parameters, prunings) = (analyzed, template?.parameters ?? [], varying.compactMap(\.pruning))
    let mirrored = relations.count == 1 ? [] : relations.compactMap(\.tablets.first).filter(\.hasAutomaticCopies)
    newestCopyIndex = mirrored.compactMap(\.automaticMirror?.sinceIndex).max() ?? 0
    if case .write(.modify(let plan)) = routed, plan.counter == nil { plainlyChangedTable = plan.relation.tableID }
    if case .write(.insert(let plan)) = routed, plan.template.parameters.isEmpty,
      plan.checks == nil || plan.withoutChecks != nil
    {
      insertions = Array(repeating: nil, count: plan.router.tree.leaves.count)
    }
    guard template != nil, relations.allSatisfy({ $0.tablets.allSatisfy(\.copies.isEmpty) })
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

  /// nil if the query needs more than the rows of one fragment.
  package func route(of bound: BoundQuery, for values: [StoredValue], keeps: Bool) -> Route? {
    switch bound {
    case .pushdown(let only): return keeps ? keep(only, for: values) : Route(only)
    case .merge(let all, let merge):
      // A join within a family, in which one table's condition chooses the pieces of all.
      guard all.count == 1, query?.locks == false, all[0].rowLocks.isEmpty, merge.limit == nil, merge.offset == nil,
        merge.probes.isEmpty,
        keeps
      else { return nil }
      let route = keep(all[0], for: values)
      route.mergeParameters = merge.template.parameters
      return route
    case .local: return nil
    }
  }

  /// The matching pieces of a family have the same place in their tables.
  private func place(for values: [StoredValue]) -> Int? {
    guard !fragments.isEmpty else { return nil }
    var place: Int?
    for pruning in prunings {
      let leaves = pruning.leaves(parameters: values)
      guard leaves.count == 1, leaves[0] == place ?? leaves[0] else { return nil }
      place = leaves[0]
    }
    return place ?? 0
  }
}
