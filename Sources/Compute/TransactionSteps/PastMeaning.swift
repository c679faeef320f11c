import Metadata
import Plans
import SQLTree

/// Tells whether stored SQL still means what it meant at the moment of `kunlog.as_of`. It runs with the present functions, views and
/// memberships. Names are resolved only when the SQL runs, so this errs on the side of a change.
struct PastMeaning {
  private let graph: CallGraph
  private var past: Image { graph.image }
  /// The past functions and views that are different now.
  private var changed: Set<ObjectID> = []
  /// The built-in functions and catalogs that may answer differently now.
  private var changedBuiltins: Set<String> = []

  /// - Parameter roles: those as which the session acts.
  init(_ graph: CallGraph, _ present: Image, roles: [ObjectID]) {
    self.graph = graph
    let past = graph.image
    let hasSameRoles = roles.allSatisfy {
      past.roles(of: $0) == present.roles(of: $0) && past.inheritedRoles(of: $0) == present.inheritedRoles(of: $0)
        && past.roles[$0]?.isSuperuser == present.roles[$0]?.isSuperuser
    }
    if !hasSameRoles { changedBuiltins = ["pg_has_role", "pg_auth_members", "applicable_roles", "enabled_roles"] }
    if !hasSameRoles || past.grants != present.grants {
      changedBuiltins.formUnion(PrivilegeQuestion.allCases.map { "has_\($0.rawValue)_privilege" })
    }
    guard past.functions != present.functions || past.views != present.views else { return }
    changed.formUnion(past.functions.values.filter { present.functions[$0.id] != $0 }.map(\.id))
    changed.formUnion(past.views.values.filter { present.views[$0.id] != $0 }.map(\.id))
  }

  private var hasChanges: Bool { !changed.isEmpty || !changedBuiltins.isEmpty }

  /// For the SQL of a view or a function.
  func isUnchanged(_ id: ObjectID) -> Bool { !hasChanges || isUnchanged(effects(of: id)) }

  func isUnchanged(condition: String) -> Bool { !hasChanges || isUnchanged(graph.effects(ofExpression: condition)) }

  private func isUnchanged(_ first: RoutineEffects) -> Bool {
    var (pending, seen) = ([first], Set<ObjectID>())
    while let next = pending.popLast() {
      let names = next.functions.union(next.relations)
      guard !next.hidesCalls, changedBuiltins.isDisjoint(with: names.map { $0.name.lowercased() }) else {
        return false
      }
      let views = graph.relations(next.relations).compactMap { past.views[$0] }.map { ($0.id, $0.name, $0.schemaID) }
      let functions = graph.functions(calledBy: next).map { ($0.id, $0.name, $0.schemaID) }
      for (id, name, schemaID) in views + functions {
        let schemas = names.filter { $0.name == name || $0 == .computed }.map(\.schema)
        guard schemas.isEmpty || schemas.contains(where: { mayName($0, schemaID) }) else { continue }
        if changed.contains(id) { return false }
        if seen.insert(id).inserted { pending.append(effects(of: id)) }
      }
    }
    return true
  }

  private func mayName(_ schema: String?, _ id: ObjectID) -> Bool {
    schema == nil || schema == "pg_temp" || schema == past.schemas[id]?.name
  }

  private func effects(of id: ObjectID) -> RoutineEffects {
    past.views[id].map { graph.effects(ofQuery: $0.query) } ?? past.functions[id].map(graph.effects(of:))
      ?? RoutineEffects()
  }
}
