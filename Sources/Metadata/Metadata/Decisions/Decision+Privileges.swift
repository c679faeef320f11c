import SQLTypes

/// GRANT and REVOKE.
extension Decision {
  mutating func decide(_ command: PrivilegeCommand) throws(Rejection) {
    switch command {
    case .grant(let privileges, let objects, let grantees, let withGrantOption, let scope):
      for object in objects {
        let wanted = try checked(privileges, on: object, scope)
        if scope.creator == nil { close(object) }
        for grantee in grantees {
          try checkGrantee(grantee, withGrantOption)
          add(
            PrivilegeGrant(
              objectID: object, grantee: grantee, privileges: wanted, grantOptions: withGrantOption ? wanted : [],
              scope: scope))
        }
      }
    case .revoke(let privileges, let objects, let grantees, let grantOptionOnly, let scope):
      for grantee in grantees { try checkGrantee(grantee, false) }
      for object in objects {
        let unwanted = try checked(privileges, on: object, scope)
        if scope.creator == nil { close(object) }
        let includesColumns = scope == .object && image.privilegeTarget(object) == .table
        for old in image.grants[object] ?? []
        where grantees.contains(old.grantee) && (old.scope == scope || includesColumns) {
          var grant = old
          grant.grantOptions.subtract(unwanted)
          if !grantOptionOnly { grant.privileges.subtract(unwanted) }
          if grant != old { emit(.privilege(.changed(grant))) }
        }
      }
    case .grantRoles(let roles, let members, let isAdmin):
      for role in roles {
        for member in members { try grantRole(role, to: member, isAdmin) }
      }
    case .revokeRoles(let roles, let members, let adminOptionOnly):
      for role in roles {
        for member in members { try revokeRole(role, from: member, adminOptionOnly) }
      }
    }
  }

  mutating func add(_ more: PrivilegeGrant) {
    let old = image.grants[more.objectID]?.first { $0.grantee == more.grantee && $0.scope == more.scope }
    var grant = more
    grant.privileges.formUnion(old?.privileges ?? [])
    grant.grantOptions.formUnion(old?.grantOptions ?? [])
    if grant != old { emit(.privilege(.changed(grant))) }
  }

  /// Closes an open schema or database. PUBLIC keeps only PostgreSQL's default privileges.
  private mutating func close(_ id: ObjectID) {
    guard image.featureLevel >= FeatureLevel.privileges, image.isOpen(id), let target = image.privilegeTarget(id),
      target == .schema || target == .database
    else { return }
    add(PrivilegeGrant(objectID: id, grantee: nil, privileges: target.all, scope: .closed))
    if target == .database || image.schemas[id]?.name == "public" {
      add(PrivilegeGrant(objectID: id, grantee: nil, privileges: target.all.subtracting(.create)))
    }
  }

  /// Gives new relations their default privileges.
  mutating func grantDefaults(to events: ArraySlice<Event>) {
    guard !image.grants.isEmpty else { return }
    for (place, event) in zip(events.indices, events) {
      let (id, schema, scope): (ObjectID, ObjectID, PrivilegeScope)
      switch event {
      case .tableCreated(let table): (id, schema, scope) = (table.id, table.schemaID, .newTables(of: table.ownerID))
      case .viewCreated(let view): (id, schema, scope) = (view.id, view.schemaID, .newTables(of: view.ownerID))
      case .sequenceCreated(let sequence):
        // It takes the place of another one: see `restart`.
        if case .sequenceDropped? = events[..<place].last { continue }
        (id, schema, scope) = (sequence.id, sequence.schemaID, .newSequences(of: sequence.ownerID))
      default: continue
      }
      for var grant in image.containers(of: schema).flatMap({ image.grants[$0] ?? [] }) where grant.scope == scope {
        (grant.objectID, grant.scope) = (id, .object)
        add(grant)
      }
    }
  }

  /// The requested privileges, which must be valid for the object's kind.
  private func checked(_ privileges: Privileges?, on id: ObjectID, _ scope: PrivilegeScope) throws(Rejection)
    -> Privileges
  {
    if scope != .object { try require(FeatureLevel.privileges, "such privileges") }
    if let creator = scope.creator { try checkRole(creator) }
    guard let target = image.privilegeTarget(id) else {
      if let relation = image.relation(id) {
        throw Rejection(.wrongObjectType, "\"\(relation.name)\" is an \(relation.kindName)")
      }
      throw Rejection(.undefinedObject, "object with OID \(id) does not exist")
    }
    let all = scope.all(on: target)
    let privileges = privileges ?? all
    let strange = privileges.subtracting(all)
    guard strange.isEmpty, !privileges.isEmpty else {
      throw Rejection(
        Decision.invalidGrantOperation,
        "invalid privilege type \(strange.words.first ?? "(none)") for \(target.rawValue)",
        hint: "A \(target.rawValue)\(scope.suffix) knows \(all.words.joined(separator: ", ")).")
    }
    return privileges
  }

  static var invalidGrantOperation: SQLState { SQLState(rawValue: "0LP01") }

  private func checkGrantee(_ grantee: ObjectID?, _ withGrantOption: Bool) throws(Rejection) {
    guard let grantee else {
      if withGrantOption {
        throw Rejection(Decision.invalidGrantOperation, "grant options can only be granted to roles")
      }
      return
    }
    try checkRole(grantee)
  }

  private mutating func grantRole(_ role: ObjectID, to member: ObjectID, _ isAdmin: Bool) throws(Rejection) {
    try checkRole(role)
    try checkRole(member)
    let names = (image.roles[role]?.name ?? "", image.roles[member]?.name ?? "")
    guard !image.roles(of: role).contains(member) else {
      throw Rejection(
        Decision.invalidGrantOperation, "role \"\(names.0)\" is a member of role \"\(names.1)\"",
        hint: "Memberships cannot be circular: revoke the other one first.")
    }
    let known = image.memberships[member]?.first { $0.roleID == role }
    let wanted = RoleMembership(roleID: role, memberID: member, isAdmin: isAdmin || known?.isAdmin ?? false)
    if known != wanted { emit(.privilege(.roleGranted(wanted))) }
  }

  private mutating func revokeRole(_ role: ObjectID, from member: ObjectID, _ adminOnly: Bool) throws(Rejection) {
    try checkRole(role)
    try checkRole(member)
    guard var known = image.memberships[member]?.first(where: { $0.roleID == role }) else { return }
    guard adminOnly else {
      emit(.privilege(.roleRevoked(role: role, member: member)))
      return
    }
    guard known.isAdmin else { return }
    known.isAdmin = false
    emit(.privilege(.roleGranted(known)))
  }

  /// The privileges granted to a role, in PostgreSQL's words: they prevent that it is dropped.
  func grantedObjects(_ role: ObjectID) -> [String] {
    image.grants.filter { $0.value.contains { $0.grantee == role || $0.scope.creator == role } }.map(\.key).sorted().map
    { id in
      if let relation = image.relation(id) { return "privileges for \(description(relation))" }
      if let schema = image.schemas[id] { return "privileges for schema \(quotedIdentifier(schema.name))" }
      if let database = image.databases[id] { return "privileges for database \(quotedIdentifier(database.name))" }
      if let function = image.functions[id] { return "privileges for \(description(function))" }
      return "privileges for object \(id)"
    }
  }

  /// Ends all memberships of a role that is being dropped.
  mutating func revokeMemberships(of id: ObjectID) {
    for membership in (image.memberships[id] ?? []).sorted(by: { $0.roleID < $1.roleID }) {
      emit(.privilege(.roleRevoked(role: membership.roleID, member: id)))
    }
    for member in image.memberships.keys.sorted()
    where image.memberships[member]?.contains(where: { $0.roleID == id }) == true {
      emit(.privilege(.roleRevoked(role: id, member: member)))
    }
  }
}
