import EventLoop
import SQLPlan
import SQLTypes

/// The fragments of a query, UPDATE or DELETE that has run as one request, by the tablet that its parameters have chosen. The next
/// run there only brings other values.
@LoopActor
package final class PreparedRoutes {
  package let analyzed: AnalyzedStatement
  /// Of each fragment, before their values are known.
  package let parameters: [PlanParameter]
  /// That of the only relation whose tablet depends on the parameters.
  private let pruning: PartitionPruning?
  /// Empty if more than `pruning` can change the fragment.
  private var fragments: [Fragment?] = []

  init(_ analyzed: AnalyzedStatement) {
    let (template, relations): (SQLTemplate?, [RelationAccess]) =
      switch analyzed.plan {
      case .query(let plan): (plan.pushdown, plan.relations)
      case .write(.modify(let plan)): (plan.template, [plan.relation])
      case .write: (nil, [])
      }
    let varying = relations.filter { $0.pruning != nil || $0.tablets.count != 1 }
    (self.analyzed, parameters, pruning) = (analyzed, template?.parameters ?? [], varying.first?.pruning)
    guard template?.dependsOnValues == false, varying.count == (pruning == nil ? 0 : 1),
      relations.allSatisfy({ $0.tablets.allSatisfy(\.copies.isEmpty) })
    else { return }
    fragments = Array(repeating: nil, count: varying.first?.tablets.count ?? 1)
  }

  /// The only fragment for these values. It may lack its `parameters`.
  ///
  /// - Parameter bind: makes it; nil if there are several, or none.
  package func fragment(for values: [StoredValue], bind: () -> Fragment?) -> Fragment? {
    guard !fragments.isEmpty else { return bind() }
    var place = 0
    if let pruning {
      guard case let leaves = pruning.leaves(parameters: values), leaves.count == 1 else { return bind() }
      place = leaves[0]
    }
    if let known = fragments[place] { return known }
    var fragment = bind()
    fragment?.parameters = []
    fragments[place] = fragment
    return fragment
  }
}

extension SQLTemplate {
  fileprivate var dependsOnValues: Bool { parts.contains { if case .begin = $0 { true } else { false } } }
}
