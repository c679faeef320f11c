import Metadata
import SQLTypes

extension ScanCondition {
  /// The conjuncts that must be tested between the writes to a table, because its triggers or the statement's functions change a
  /// setting that they read. Other conditions on settings stay in the search, which would otherwise lock all tenants' rows.
  func conjunctsOnChangedSettings(of condition: TypedExpression, writing written: ObjectID) -> [TypedExpression] {
    guard analyzer.steps.isStepwise, analyzer.dependencies.readsSettings, !analyzer.steps.searchChangesSettings else {
      return []
    }
    let changed = settingsChangedBetweenRows(of: written)
    return condition.conjuncts.filter { conjunct in
      guard conjunct.relations.contains(relation), !indexed.isSearchable(by: conjunct, analyzer.rangeTable) else {
        return false
      }
      return conjunct.contains(intoQueries: false) { part in
        guard case .call(let call) = part, call.signature.name == "current_setting",
          let name = call.arguments.first?.unwrapped.literal?.textValue?.lowercased()
        else { return false }
        return changed.contains(name)
      }
    }
  }

  private func settingsChangedBetweenRows(of written: ObjectID) -> Set<String> {
    let (image, graph) = (analyzer.planner.image, analyzer.planner.callGraph)
    let triggers = image.family(of: written).flatMap { image.triggers(of: $0.id) }.compactMap(\.trigger)
    var seen = analyzer.dependencies.volatileRoutines.union(
      triggers.filter { $0.kind.contains([.before, .row]) }.map(\.functionID))
    var (pending, changed) = (Array(seen), Set<String>())
    while let id = pending.popLast() {
      guard let function = image.functions[id] else { continue }
      analyzer.dependencies.functions[function.name] = image.functions(named: function.name)
      let effects = graph.effects(of: function)
      changed.formUnion(effects.changedSettings)
      let next =
        graph.functions(calledBy: effects).map(\.id)
        + image.triggerFunctions(of: graph.relations(effects.writtenRelations))
      pending += next.filter { seen.insert($0).inserted }
    }
    return changed
  }
}
