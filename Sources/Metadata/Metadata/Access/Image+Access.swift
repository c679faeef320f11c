// What roles may do with objects.

extension Image {
  /// The object's kind for GRANT; nil: it has no privileges, or does not exist.
  package func privilegeTarget(_ id: ObjectID) -> PrivilegeTarget? {
    if tables[id] != nil || views[id] != nil { return .table }
    if sequences[id] != nil { return .sequence }
    if schemas[id] != nil { return .schema }
    if databases[id] != nil { return .database }
    return functions[id] != nil ? .function : nil
  }

  /// The role that owns an object.
  package func owner(of id: ObjectID) -> ObjectID? {
    tables[id]?.ownerID ?? views[id]?.ownerID ?? sequences[id]?.ownerID ?? schemas[id]?.ownerID
      ?? databases[id]?.ownerID ?? functions[id]?.ownerID
  }

  /// The role itself and all roles of which it is a member, directly or not, in ascending order.
  package func roles(of id: ObjectID) -> [ObjectID] {
    guard memberships[id] != nil else { return [id] }
    var seen: Set<ObjectID> = [id]
    var pending = [id]
    while let role = pending.popLast() {
      for membership in memberships[role] ?? [] where seen.insert(membership.roleID).inserted {
        pending.append(membership.roleID)
      }
    }
    return seen.sorted()
  }

  /// Whether the role may do what the other one may.
  package func acts(_ role: ObjectID, as other: ObjectID) -> Bool {
    role == other || roles[role]?.isSuperuser == true || roles(of: role).contains(other)
  }

  /// Whether the role may make others members of the other one, by the admin option.
  package func administers(_ role: ObjectID, _ other: ObjectID) -> Bool {
    roles[role]?.isSuperuser == true
      || roles(of: role).contains { memberships[$0]?.contains { $0.roleID == other && $0.isAdmin } == true }
  }

  /// Everybody may use a schema or database until something is granted or revoked on it. Applications of versions without GRANT rely on it.
  package func isOpen(_ id: ObjectID) -> Bool { grants[id]?.contains { $0.scope == .closed } != true }

  /// The schema and the database that an object is in. A schema or database is in itself.
  package func containers(of id: ObjectID) -> [ObjectID] {
    let ofRelation = tables[id]?.schemaID ?? views[id]?.schemaID ?? sequences[id]?.schemaID
    guard let schema = schemas[ofRelation ?? functions[id]?.schemaID ?? id] else {
      return [id]
    }
    return [schema.id, schema.databaseID ?? WellKnown.firstDatabase]
  }

  /// A role's privileges on an object: all for superusers and owners; else those granted to it, to roles of which it is
  /// a member, and to PUBLIC.
  ///
  /// - Parameter toGrant: only those that it may grant to others.
  package func privileges(
    of role: ObjectID, on object: ObjectID, scope: PrivilegeScope = .object, toGrant: Bool = false
  ) -> Privileges {
    guard let target = privilegeTarget(object) else { return [] }
    let all = scope.all(on: target)
    // The owner of a schema has no say over the tables of others in it.
    if scope == .contents ? roles[role]?.isSuperuser == true : owner(of: object).map({ acts(role, as: $0) }) == true {
      return all
    }
    let (bearers, containers) = (roles(of: role), containers(of: object))
    func granted(_ id: ObjectID, _ scope: PrivilegeScope) -> Privileges {
      (grants[id] ?? []).reduce([]) {
        $1.scope == scope && $1.grantee.map(bearers.contains) != false
          ? $0.union(toGrant ? $1.grantOptions : $1.privileges) : $0
      }
    }
    var found = containers.reduce(Privileges()) { $0.union(granted($1, .contents)) }
    if scope == .contents { return found }
    if target == .schema, !found.isEmpty { found.insert(.usage) }
    if !toGrant, target != .table, target != .function, isOpen(containers[0]) {
      found.formUnion(all.subtracting(.update))
    }
    return found.union(granted(object, .object)).union(granted(object, scope)).intersection(all)
  }

  /// Those on a table or view, or on one of its columns.
  package func privileges(of role: ObjectID, onAnyColumnOf object: ObjectID, toGrant: Bool = false) -> Privileges {
    ([.object] + (grants[object] ?? []).map(\.scope)).reduce([]) {
      $0.union(privileges(of: role, on: object, scope: $1, toGrant: toGrant))
    }
  }

  /// The scope of a column of a table or view.
  package func scope(ofColumn name: String, of id: ObjectID) -> PrivilegeScope? {
    let attribute =
      tables[id].flatMap { $0.columnNumber(name).map($0.attributeNumber) }
      ?? views[id]?.columns.firstIndex { $0.name == name }.map { $0 + 1 }
    return attribute.map(PrivilegeScope.column)
  }
}
