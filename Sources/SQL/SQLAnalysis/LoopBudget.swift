import SQLTree
import SQLTypes

/// Bounds the work of planning a statement on a loop. A short text can have a thousand grouping sets, also through a view.
///
/// Unchecked: only one call of `analyzeOnLoop` uses it.
package final class LoopBudget: @unchecked Sendable {
  private var remainingSets = 32

  package init() {}

  package var isSpent: Bool { remainingSets < 0 }

  func charge(groupingSets count: Int) throws(SQLError) {
    remainingSets -= count
    if isSpent { throw SQLError(.programLimitExceeded, "the statement takes too long to plan on a loop") }
  }
}

extension Planner {
  /// For the columns, dependencies and errors of a definition's query. Its plans must not run: they have only two grouping sets.
  package var checking: Planner {
    var planner = self
    planner.onlyChecks = true
    return planner
  }
}
