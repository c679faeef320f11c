// What roles may do with objects.

extension Image {
  /// The object's kind for GRANT; nil: it has no privileges, or does not exist.
  package func privilegeTarget(_ id: ObjectID) -> PrivilegeTarget? {
    if tables[id] != nil || views[id] != nil { return .table }
    if sequences[id] != nil { return .sequence }
    if schemas[id] != nil { return .schema }
    if databases[id] != nil { return .database }
    if functions[id] != nil { return .function }
    return types[id] != nil ? .type : nil
  }

  /// The role that owns an object.
  package func owner(of id: ObjectID) -> ObjectID? {
    if let owner = tables[id]?.ownerID ?? views[id]?.ownerID ?? sequences[id]?.ownerID { return owner }
    if let owner = schemas[id]?.ownerID ?? databases[id]?.ownerID { return owner }
    return functions[id]?.ownerID ?? types[id]?.ownerID
  }

  /// The role itself and all roles of which it is a member, directly or not, in ascending order.
  package func roles(of id: ObjectID) -> [ObjectID] { roles(of: id) { _ in true } }

  /// Those whose privileges it has without SET ROLE: a NOINHERIT role gets none from its memberships, nor passes them on.
  package func inheritedRoles(of id: ObjectID) -> [ObjectID] { roles(of: id, through: inherits) }

  package func inherits(_ role: ObjectID) -> Bool { !properties(of: role).contains(.role(.noInherit)) }

  private func roles(of id: ObjectID, through isFollowed: (ObjectID) -> Bool) -> [ObjectID] {
    func held(_ role: ObjectID) -> [RoleMembership] {
      (memberships[role] ?? []) + (PredefinedRole(role) == .monitor ? PredefinedRole.memberships : [])
    }
    guard !held(id).isEmpty else { return [id] }
    var seen: Set<ObjectID> = [id]
    var pending = [id]
    while let role = pending.popLast() {
      guard isFollowed(role) else { continue }
      for membership in held(role) where seen.insert(membership.roleID).inserted {
        pending.append(membership.roleID)
      }
    }
    return seen.sorted()
  }

  /// Whether the role may do what the other one may.
  package func acts(_ role: ObjectID, as other: ObjectID) -> Bool {
    role == other || roles[role]?.isSuperuser == true || inheritedRoles(of: role).contains(other)
  }

  /// Whether the role may become the other one, by SET ROLE.
  package func isMember(_ role: ObjectID, of other: ObjectID) -> Bool {
    roles[role]?.isSuperuser == true || roles(of: role).contains(other)
  }

  /// Whether the role may make others members of the other one, by the admin option.
  package func administers(_ role: ObjectID, _ other: ObjectID) -> Bool {
    roles[role]?.isSuperuser == true
      || roles(of: role).contains { memberships[$0]?.contains { $0.roleID == other && $0.isAdmin } == true }
  }

  /// Everybody may use a database, a type and some schemas until something is granted or revoked on them. Applications of
  /// versions without GRANT rely on it.
  package func isOpen(_ id: ObjectID) -> Bool { !wasClosed(id) && schemas[id].map(startsOpen) != false }

  /// Whether something was granted or revoked on a schema, database or type.
  package func wasClosed(_ id: ObjectID) -> Bool { grants[id]?.contains { $0.scope == .closed } == true }

  /// True for `public`, temporary and system schemas, and those from before `FeatureLevel.closedSchemas`.
  package func startsOpen(_ schema: SchemaDefinition) -> Bool {
    schema.name == "public" || schema.session != nil || schema.id.isSystemSchema
      || featureLevel < FeatureLevel.closedSchemas || isListed(schema.id, in: "sql.former_schemas")
  }

  /// Whether the role may look up names in the schema.
  package func mayUse(schema id: ObjectID, as role: ObjectID) -> Bool {
    isOpen(id) || id.isSystemSchema || privileges(of: role, on: id).contains(.usage)
  }

  /// The schema and the database that an object is in. A schema or database is in itself.
  package func containers(of id: ObjectID) -> [ObjectID] {
    let ofRelation = tables[id]?.schemaID ?? views[id]?.schemaID ?? sequences[id]?.schemaID
    guard let schema = schemas[ofRelation ?? functions[id]?.schemaID ?? types[id]?.schemaID ?? id] else {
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
    let all = scope.all(on: target, withMaintain: featureLevel >= FeatureLevel.postgreSQL18)
    // The owner of a schema has no say over the tables of others in it.
    if scope == .contents ? roles[role]?.isSuperuser == true : owner(of: object).map({ acts(role, as: $0) }) == true {
      return all
    }
    let containers = containers(of: object)
    var bearers = inheritedRoles(of: role)
    if containers.last.flatMap({ databases[$0] }).map({ bearers.contains($0.ownerID) }) == true {
      bearers.append(PredefinedRole.databaseOwner.id)
    }
    func granted(_ id: ObjectID, _ scope: PrivilegeScope) -> Privileges {
      (grants[id] ?? []).reduce([]) {
        $1.scope == scope && $1.grantee.map(bearers.contains) != false
          ? $0.union(toGrant ? $1.grantOptions : $1.privileges) : $0
      }
    }
    var found = containers.reduce(Privileges()) { $0.union(granted($1, .contents)) }
    if scope == .contents { return found }
    if target == .schema, !found.isEmpty { found.insert(.usage) }
    if !toGrant {
      if target != .table, target != .function, isOpen(target == .type ? object : containers[0]) {
        found.formUnion(all.subtracting(.update))
      }
      for predefined in bearers.compactMap(PredefinedRole.init(_:)) {
        found.formUnion(predefined.privileges(on: target))
      }
    }
    return found.union(granted(object, .object)).union(granted(object, scope)).intersection(all)
  }

  /// In whose name a role grants or revokes: of the roles that it acts as, the one that holds the most of the wanted grant
  /// options itself. nil if none holds any.
  package func grantor(
    for role: ObjectID, of wanted: Privileges, on object: ObjectID, scope: PrivilegeScope
  ) -> (role: ObjectID, options: Privileges)? {
    ([role] + inheritedRoles(of: role))
      .map { (role: $0, options: (grants[object] ?? []).options(of: $0, scope).intersection(wanted)) }
      .filter { !$0.options.isEmpty }
      .max { $0.options.rawValue.nonzeroBitCount < $1.options.rawValue.nonzeroBitCount }
  }

  /// An object's grants, reduced to what an unbroken chain of grant options leads to from its owner. Each stands after
  /// those that it rests on, which is the order in which a dump must repeat them.
  package func supportedGrants(on object: ObjectID) -> [PrivilegeGrant] {
    let (all, owner) = (grants[object] ?? [], owner(of: object))
    var supported = all.filter { $0.grantor == nil || $0.grantor == owner }
    var isGrowing = supported.count < all.count
    while isGrowing {
      isGrowing = false
      for var grant in all {
        guard let grantor = grant.grantor, grantor != owner else { continue }
        let options = supported.options(of: grantor, grant.scope)
        grant.privileges.formIntersection(options)
        grant.grantOptions.formIntersection(options)
        guard !grant.privileges.isEmpty, !supported.contains(grant) else { continue }
        if let place = supported.firstIndex(where: grant.isSameEntry) {
          supported[place] = grant
        } else {
          supported.append(grant)
        }
        isGrowing = true
      }
    }
    return supported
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

extension ObjectID {
  /// Whether it is a schema that all databases share.
  package var isSystemSchema: Bool { self == WellKnown.catalogSchema || self == WellKnown.informationSchema }
}

extension [PrivilegeGrant] {
  /// The grant options that these give to the role itself. Those on an object hold for its columns too.
  fileprivate func options(of role: ObjectID, _ scope: PrivilegeScope) -> Privileges {
    reduce([]) { $1.grantee == role && ($1.scope == scope || $1.scope == .object) ? $0.union($1.grantOptions) : $0 }
  }
}
