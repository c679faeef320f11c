import Metadata
import SQLTree
import SQLTypes

/// Finds calls that give another value each time, or have effects. No index may be searched by such a value.
///
/// VOLATILE is the default, so routines are judged by their bodies.
package final class UnrepeatableCalls {
  private static let functions = Set(
    ["nextval", "setval", "rand", "clock_timestamp", "timeofday"]
      + SessionEffects.randomFunctions.split(separator: " ").map(String.init))
  /// For MySQL's functions with effects, see `ScanCondition`.
  private static let mysqlFunctions: Set = ["rand", "uuid", "sysdate", "random_bytes"]

  private let graph: CallGraph

  package init(_ graph: CallGraph) { self.graph = graph }

  /// Whether the value has such a call outside of its subqueries.
  ///
  /// - Parameter routines: nil where no routine can run.
  package static func occur(in value: TypedExpression, routines: UnrepeatableCalls?) -> Bool {
    value.contains(intoQueries: false) { part in
      switch part {
      case .nextValue: true
      case .call(let call) where call.signature.volatility == .volatile:
        call.isRoutine
          ? routines?.include(routine: call.signature.name) == true : functions.contains(call.signature.name)
      default: false
      }
    }
  }

  private func include(routine name: String) -> Bool {
    var (pending, seen) = (graph.image.functions(named: name), Set<ObjectID>())
    while let function = pending.popLast() {
      guard seen.insert(function.id).inserted else { continue }
      let effects = graph.effects(of: function)
      let unrepeatable = function.isMySQL ? Self.mysqlFunctions : Self.functions.union(["set_config"])
      if unrepeatable.contains(where: effects.calls) { return true }
      if !function.isMySQL, effects.runsUnknownSQL || !effects.writtenRelations.isEmpty { return true }
      pending += graph.functions(calledBy: effects)
    }
    return false
  }
}
