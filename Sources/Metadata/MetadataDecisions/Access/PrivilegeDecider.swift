import Metadata
import SQLTypes

/// GRANT and REVOKE.
struct PrivilegeDecider {
  let decision: Decision

  init(_ decision: Decision) { self.decision = decision }

  func decide(_ command: PrivilegeCommand) throws(Rejection) {
    switch command {
    case .grant(let privileges, let objects, let grantees, let withGrantOption, let scope, let grantor):
      for object in objects {
        let wanted = try checked(privileges, on: object, scope)
        if let grantor { try checkGrantor(grantor, of: wanted, on: object, scope) }
        if scope.creator == nil { close(object) }
        for grantee in grantees {
          try checkGrantee(grantee, withGrantOption)
          add(
            PrivilegeGrant(
              objectID: object, grantee: grantee, privileges: wanted, grantOptions: withGrantOption ? wanted : [],
              scope: scope, grantor: grantor))
        }
      }
    case .revoke(let privileges, let objects, let grantees, let grantOptionOnly, let scope, let grantor, let isCascade):
      for grantee in grantees { try checkGrantee(grantee, false) }
      for object in objects {
        let unwanted = try checked(privileges, on: object, scope)
        if scope.creator == nil { close(object) }
        let includesColumns = scope == .object && decision.image.privilegeTarget(object) == .table
        let owner = decision.image.owner(of: object)
        for old in decision.image.grants[object] ?? []
        where grantees.contains(old.grantee) && (old.scope == scope || includesColumns)
          && old.grantor ?? owner == grantor ?? owner
        {
          var grant = old
          grant.grantOptions.subtract(unwanted)
          if !grantOptionOnly { grant.privileges.subtract(unwanted) }
          if grant != old { decision.emit(.privilege(.changed(grant))) }
        }
        try revokeDependents(on: object, isCascade)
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

  private func add(_ more: PrivilegeGrant) {
    let old = decision.image.grants[more.objectID]?.first(where: more.isSameEntry)
    var grant = more
    grant.privileges.formUnion(old?.privileges ?? [])
    grant.grantOptions.formUnion(old?.grantOptions ?? [])
    if grant != old { decision.emit(.privilege(.changed(grant))) }
  }

  /// The compute node has checked this too, but perhaps before a REVOKE.
  private func checkGrantor(_ grantor: ObjectID, of wanted: Privileges, on object: ObjectID, _ scope: PrivilegeScope)
    throws(Rejection)
  {
    try decision.require(FeatureLevel.privileges, "grantors")
    let best = decision.image.grantor(for: grantor, of: wanted, on: object, scope: scope)
    guard best?.role == grantor, best?.options == wanted, scope != .contents, scope.creator == nil else {
      throw Rejection(
        .insufficientPrivilege,
        "role \"\(decision.image.role(grantor)?.name ?? "\(grantor)")\" does not have the grant option")
    }
  }

  /// Revokes what was passed on by a grant option that is gone.
  private func revokeDependents(on object: ObjectID, _ isCascade: Bool) throws(Rejection) {
    let supported = decision.image.supportedGrants(on: object)
    for var grant in decision.image.grants[object] ?? [] where grant.grantor != nil && !supported.contains(grant) {
      guard isCascade else {
        throw Rejection(
          .dependentObjectsStillExist, "dependent privileges exist", hint: "Use CASCADE to revoke them too.")
      }
      let rest = supported.first(where: grant.isSameEntry)
      (grant.privileges, grant.grantOptions) = (rest?.privileges ?? [], rest?.grantOptions ?? [])
      decision.emit(.privilege(.changed(grant)))
    }
  }

  /// Closes an open schema, database or type. PUBLIC keeps PostgreSQL's default privileges, unless they are withheld.
  func close(_ id: ObjectID, isWithheld: Bool = false) {
    guard decision.image.featureLevel >= FeatureLevel.privileges, !decision.image.wasClosed(id),
      let target = decision.image.privilegeTarget(id),
      [.schema, .database, .type].contains(target)
    else { return }
    add(PrivilegeGrant(objectID: id, grantee: nil, privileges: target.all, scope: .closed))
    if !isWithheld, target != .schema || decision.image.schemas[id]?.name == "public" {
      add(PrivilegeGrant(objectID: id, grantee: nil, privileges: target.all.subtracting(.create)))
    }
  }

  /// Gives new objects their default privileges.
  func grantDefaults(to events: ArraySlice<Event>) {
    for (place, event) in zip(events.indices, events) {
      switch event {
      case .tableCreated(let table): grantDefaults(to: table.id)
      case .viewCreated(let view): grantDefaults(to: view.id)
      case .schemaCreated(let schema): grantDefaults(to: schema.id)
      case .type(.created(let type)): grantDefaults(to: type.id)
      case .function(.created(let function)) where !function.traits.isEmpty: grantDefaults(to: function.id)
      case .sequenceCreated(let sequence):
        // It takes the place of another one: see `restart`.
        if case .sequenceDropped? = events[..<place].last { continue }
        grantDefaults(to: sequence.id)
      default: continue
      }
    }
  }

  private func grantDefaults(to id: ObjectID) {
    guard let target = decision.image.privilegeTarget(id), let owner = decision.image.owner(of: id) else { return }
    let rules = decision.image.containers(of: id).flatMap { decision.image.grants[$0] ?? [] }
    let defaults = rules.filter { $0.scope == .new(target, of: owner) }
    let isWithheld = rules.contains { $0.scope == .withheld(target, by: owner) }
    if target == .function, !isWithheld { add(PrivilegeGrant(objectID: id, grantee: nil, privileges: .execute)) }
    if isWithheld || !defaults.isEmpty { close(id, isWithheld: isWithheld) }
    for var grant in defaults {
      (grant.objectID, grant.scope) = (id, .object)
      add(grant)
    }
  }

  /// The requested privileges, which must be valid for the object's kind.
  private func checked(_ privileges: Privileges?, on id: ObjectID, _ scope: PrivilegeScope) throws(Rejection)
    -> Privileges
  {
    try decision.require(
      decision.image.types[id] == nil ? scope.featureLevel : FeatureLevel.privileges, "such privileges")
    if let creator = scope.creator { try decision.checkRole(creator) }
    guard let target = decision.image.privilegeTarget(id) else {
      if let relation = decision.image.relation(id) {
        throw Rejection(.wrongObjectType, "\"\(relation.name)\" is an \(relation.kindName)")
      }
      throw Rejection(.undefinedObject, "object with OID \(id) does not exist")
    }
    let all = scope.all(on: target, withMaintain: decision.image.featureLevel >= FeatureLevel.postgreSQL18)
    let privileges = privileges ?? all
    let strange = privileges.subtracting(all)
    guard strange.isEmpty, !privileges.isEmpty else {
      throw Rejection(
        Self.invalidGrantOperation,
        "invalid privilege type \(strange.words.first ?? "(none)") for \(target.name)",
        hint: "A \(target.name)\(scope.suffix()) knows \(all.words.joined(separator: ", ")).")
    }
    return privileges
  }

  static var invalidGrantOperation: SQLState { SQLState(rawValue: "0LP01") }

  private func checkGrantee(_ grantee: ObjectID?, _ withGrantOption: Bool) throws(Rejection) {
    guard let grantee else {
      if withGrantOption {
        throw Rejection(Self.invalidGrantOperation, "grant options can only be granted to roles")
      }
      return
    }
    try checkRoleOrPredefined(grantee)
  }

  private func checkRoleOrPredefined(_ id: ObjectID) throws(Rejection) {
    guard PredefinedRole(id) != nil else { return try decision.checkRole(id) }
    try decision.require(FeatureLevel.privileges, "predefined roles")
  }

  private func grantRole(_ role: ObjectID, to member: ObjectID, _ isAdmin: Bool) throws(Rejection) {
    try checkRoleOrPredefined(role)
    try decision.checkRole(member)
    let names = (decision.image.role(role)?.name ?? "", decision.image.role(member)?.name ?? "")
    guard PredefinedRole(role) != .databaseOwner else {
      throw Rejection(Self.invalidGrantOperation, "role \"\(names.0)\" cannot have explicit members")
    }
    guard !decision.image.roles(of: role).contains(member) else {
      throw Rejection(
        Self.invalidGrantOperation, "role \"\(names.0)\" is a member of role \"\(names.1)\"",
        hint: "Memberships cannot be circular: revoke the other one first.")
    }
    let known = decision.image.memberships[member]?.first { $0.roleID == role }
    let wanted = RoleMembership(roleID: role, memberID: member, isAdmin: isAdmin || known?.isAdmin ?? false)
    if known != wanted { decision.emit(.privilege(.roleGranted(wanted))) }
  }

  private func revokeRole(_ role: ObjectID, from member: ObjectID, _ adminOnly: Bool) throws(Rejection) {
    try checkRoleOrPredefined(role)
    try decision.checkRole(member)
    guard var known = decision.image.memberships[member]?.first(where: { $0.roleID == role }) else { return }
    guard adminOnly else {
      decision.emit(.privilege(.roleRevoked(role: role, member: member)))
      return
    }
    guard known.isAdmin else { return }
    known.isAdmin = false
    decision.emit(.privilege(.roleGranted(known)))
  }

  /// The privileges granted to a role, in PostgreSQL's words: they prevent that it is dropped.
  func grantedObjects(_ role: ObjectID) -> [String] {
    decision.image.grants.filter { $0.value.contains { $0.names(role) } }.map(\.key).sorted().map { id in
      if let relation = decision.image.relation(id) { return "privileges for \(decision.description(relation))" }
      if let schema = decision.image.schemas[id] { return "privileges for schema \(quotedIdentifier(schema.name))" }
      if let database = decision.image.databases[id] {
        return "privileges for database \(quotedIdentifier(database.name))"
      }
      if let function = decision.image.functions[id] { return "privileges for \(decision.description(function))" }
      if let type = decision.image.types[id] { return "privileges for \(decision.description(type))" }
      return "privileges for object \(id)"
    }
  }

  /// Ends all memberships of a role that is being dropped.
  func revokeMemberships(of id: ObjectID) {
    for membership in (decision.image.memberships[id] ?? []).sorted(by: { $0.roleID < $1.roleID }) {
      decision.emit(.privilege(.roleRevoked(role: membership.roleID, member: id)))
    }
    for member in decision.image.memberships.keys.sorted()
    where decision.image.memberships[member]?.contains(where: { $0.roleID == id }) == true {
      decision.emit(.privilege(.roleRevoked(role: id, member: member)))
    }
  }
}
