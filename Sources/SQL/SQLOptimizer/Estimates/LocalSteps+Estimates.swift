import SQLTree

extension LocalSteps {
  init(_ query: Query, _ estimates: QueryEstimates) {
    self.init()
    var rest = query
    func add(_ type: String, title: String? = nil) { steps.append((type, title ?? type, estimates.estimate(rest))) }
    if rest.limit != nil || rest.offset != nil { add("Limit") }
    (rest.limit, rest.offset) = (nil, nil)
    if !rest.orderBy.isEmpty { add("Sort") }
    switch rest.body {
    case .values: add("Values Scan")
    case .setOperation(let operation, let isAll, _, _):
      if operation != .union { add("SetOp") } else if !isAll { add("Unique") }
      add("Append")
    case .select(var select):
      if select.distinct != .no { add("Unique") }
      if select.hasWindows { add("WindowAgg") }
      select.distinct = .no
      rest = rest.with(select)
      if select.isGrouped { add("Aggregate", title: select.groupBy.isEmpty ? nil : "GroupAggregate") }
      rest = rest.with(Select(targets: select.targets, from: select.from, condition: select.condition))
      guard rest.ownRelations.count > 1 else { return }
      let conjuncts = select.conditions.flatMap(\.conjuncts)
      let isHashed = conjuncts.contains {
        if case .call(let call) = $0 { call.signature.isNativeEquality && $0.relations.count > 1 } else { false }
      }
      let kind =
        select.from.contains(where: \.hasRightOrFullJoin)
        ? "Full " : select.from.allSatisfy(\.nullableRelations.isEmpty) ? "" : "Left "
      add(
        isHashed ? "Hash Join" : "Nested Loop",
        title: isHashed ? "Hash \(kind)Join" : kind.isEmpty ? nil : "Nested Loop \(kind)Join")
    }
  }
}
