import SQLTree
import SQLTypes

// GROUP BY with ROLLUP, CUBE and GROUPING SETS as a list of sets, which `GroupingSets` combines.
extension Analyzer {
  /// The sets of GROUP BY, each with its items as written. Several entries of the clause multiply.
  func groupingSets(_ items: [Expression]) throws(SQLError) -> [[Expression]] {
    var sets: [[Expression]] = [[]]
    for item in items {
      let own = try self.sets(item)
      guard sets.count * own.count <= 4096 else {
        throw failure(.programLimitExceeded, "too many grouping sets present (maximum 4096)", at: location(item))
      }
      sets = sets.flatMap { head in own.map { head + $0 } }
    }
    return sets
  }

  private func sets(_ item: Expression) throws(SQLError) -> [[Expression]] {
    func members(_ item: Expression) -> [Expression] { if case .row(let items, _) = item { items } else { [item] } }
    guard case .groupingSet(let keyword, let items, let location) = item else { return [members(item)] }
    switch keyword {
    case "empty": return [[]]
    case "rollup": return (0...items.count).reversed().map { items.prefix($0).flatMap(members) }
    case "cube":
      guard items.count <= 12 else {
        throw failure(.tooManyColumns, "CUBE is limited to 12 elements", at: location)
      }
      return (0..<1 << items.count).reversed().map { mask in
        items.indices.filter { mask >> (items.count - 1 - $0) & 1 == 1 }.flatMap { members(items[$0]) }
      }
    default:
      var all: [[Expression]] = []
      for item in items { all += try sets(item) }
      return all
    }
  }

  /// `GROUPING(a, b)`. With a single set, its value is 0.
  func grouping(_ call: FunctionCall, _ scope: Scope) throws(SQLError) -> TypedExpression {
    guard call.arguments.count < 32 else {
      throw failure(.tooManyArguments, "GROUPING must have fewer than 32 arguments", at: call.location)
    }
    return .call(
      TypedExpression.Call(
        signature: GroupingSets.signature, arguments: try expressions.all(call.arguments, scope), type: .int4))
  }
}
