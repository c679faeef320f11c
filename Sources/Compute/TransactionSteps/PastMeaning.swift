import Metadata
import Plans

/// Tells whether stored SQL still means what it meant at the moment of `kunlog.as_of`. It runs with the present functions, views and
/// memberships. Bodies of functions are only text, so this follows names, and errs on the side of a change.
struct PastMeaning {
  private typealias Definition = (schema: Substring?, text: String, isChanged: Bool)

  /// The past functions and views, by the first word of their names. Empty if nothing has changed.
  private var definitions: [Substring: [Definition]] = [:]
  /// The built-in functions and catalogs that may answer differently now.
  private var changedBuiltins: Set<Substring> = []

  /// - Parameter roles: those as which the session acts.
  init(_ past: Image, _ present: Image, roles: [ObjectID]) {
    let hasSameRoles = roles.allSatisfy {
      past.roles(of: $0) == present.roles(of: $0) && past.inheritedRoles(of: $0) == present.inheritedRoles(of: $0)
        && past.roles[$0]?.isSuperuser == present.roles[$0]?.isSuperuser
    }
    if !hasSameRoles { changedBuiltins = ["pg_has_role", "pg_auth_members", "applicable_roles", "enabled_roles"] }
    if !hasSameRoles || past.grants != present.grants {
      changedBuiltins.formUnion(PrivilegeQuestion.allCases.map { "has_\($0.rawValue)_privilege" })
    }
    guard !changedBuiltins.isEmpty || past.functions != present.functions || past.views != present.views else { return }
    let functions = past.functions.values.map { ($0.name, $0.schemaID, $0.body, present.functions[$0.id] != $0) }
    let views = past.views.values.map { ($0.name, $0.schemaID, $0.query, present.views[$0.id] != $0) }
    for (name, schemaID, text, isChanged) in functions + views {
      let schema = Self.words(past.schemas[schemaID]?.name ?? "").last
      definitions[Self.words(name).first ?? "", default: []].append((schema, text, isChanged))
    }
  }

  func isUnchanged(_ sql: String) -> Bool {
    guard !definitions.isEmpty || !changedBuiltins.isEmpty else { return true }
    var (pending, seen) = ([sql], Set([sql]))
    while let words = pending.popLast().map(Self.words) {
      guard changedBuiltins.isDisjoint(with: words) else { return false }
      for (previous, word) in zip([""] + words, words) {
        guard let named = definitions[word] else { continue }
        let qualified = named.filter { $0.schema == previous }
        for definition in qualified.isEmpty ? named : qualified {
          if definition.isChanged { return false }
          if seen.insert(definition.text).inserted { pending.append(definition.text) }
        }
      }
    }
    return true
  }

  private static func words(_ text: String) -> [Substring] {
    text.lowercased().split { !$0.isLetter && !$0.isNumber && $0 != "_" }
  }
}
