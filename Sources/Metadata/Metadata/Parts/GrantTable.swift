/// Privileges on objects.
struct GrantTable: ImagePart {
  var grants: PersistentMap<ObjectID, [PrivilegeGrant]> = [:]

  mutating func put(_ grant: PrivilegeGrant) {
    grants.remove(at: grant.objectID, where: grant.isSameEntry)
    guard !grant.privileges.isEmpty else { return }
    grants[grant.objectID] = ((grants[grant.objectID] ?? []) + [grant]).sorted {
      ($0.scope, $0.grantee?.rawValue ?? 0, $0.grantor?.rawValue ?? 0) < (
        $1.scope, $1.grantee?.rawValue ?? 0, $1.grantor?.rawValue ?? 0
      )
    }
  }

  func removals(since older: Self, in image: Image) -> [Event] {
    older.grants.keys(differingFrom: grants).filter { image.privilegeTarget($0) != nil }.flatMap { id in
      (older.grants[id] ?? []).filter { old in grants[id]?.contains { old.isSameEntry(as: $0) } != true }
    }.map { old in
      var grant = old
      (grant.privileges, grant.grantOptions) = ([], [])
      return .privilege(.changed(grant))
    }
  }

  func changes(since older: Self) -> [EventSection] {
    [
      grants.changes(since: older.grants) { old, new in
        new.filter { old?.contains($0) != true }.map { .privilege(.changed($0)) }
      }
    ]
  }

  func facts(about object: ObjectIdentity, in image: Image) -> [ObjectFact] {
    guard case .object(let id) = object else { return [] }
    return [.privileges(grants[id] ?? [])]
  }

  func objects(differingIn other: Self) -> [ObjectIdentity] {
    grants.keys(changedIn: other.grants).map(ObjectIdentity.object)
  }
}

/// Events about privileges (privilege.proto). Since feature level 3.
package enum PrivilegeEvent: Sendable, Hashable {
  /// All privileges of the grantee on the object from now on; empty: the entry is removed.
  case changed(PrivilegeGrant)
  case roleGranted(RoleMembership)
  case roleRevoked(role: ObjectID, member: ObjectID)

  func apply(to parts: inout CatalogParts) {
    switch self {
    case .changed(let grant): parts.grants.put(grant)
    case .roleGranted(let membership): parts.roles.grant(membership)
    case .roleRevoked(let role, let member): parts.roles.revoke(role, from: member)
    }
  }

  var header: EventHeader {
    switch self {
    case .changed(let grant):
      EventHeader(.privilegesChanged, since: grant.grantor == nil ? grant.scope.featureLevel : FeatureLevel.privileges)
    case .roleGranted: EventHeader(.roleGranted, since: FeatureLevel.coordination)
    case .roleRevoked: EventHeader(.roleRevoked, since: FeatureLevel.coordination)
    }
  }

  var effect: EventEffect {
    switch self {
    case .changed(let grant): .concerns([.object(grant.objectID)] + (grant.grantee.map { [.object($0)] } ?? []))
    case .roleGranted(let membership): .concerns([.object(membership.roleID), .object(membership.memberID)])
    case .roleRevoked(let role, let member): .concerns([.object(role), .object(member)])
    }
  }
}

/// Commands about privileges (privilege.proto).
package enum PrivilegeCommand: Sendable, Hashable {
  /// `privileges` nil: all that the object's kind has. Grantees: nil is PUBLIC.
  case grant(
    Privileges?, on: [ObjectID], to: [ObjectID?], withGrantOption: Bool, scope: PrivilegeScope = .object,
    grantor: ObjectID? = nil)
  /// Revokes what this grantor has granted. `grantOptionOnly`: the privileges remain, but can no longer be granted to
  /// others. `isCascade`: what the grantees have passed on goes too; without it, that is a reason to refuse.
  case revoke(
    Privileges?, on: [ObjectID], from: [ObjectID?], grantOptionOnly: Bool, scope: PrivilegeScope = .object,
    grantor: ObjectID? = nil, isCascade: Bool = false)
  case grantRoles([ObjectID], to: [ObjectID], withAdminOption: Bool)
  case revokeRoles([ObjectID], from: [ObjectID], adminOptionOnly: Bool)

  var header: CommandHeader {
    switch self {
    case .grant: CommandHeader(.grantPrivileges, always: [.compute, .admin])
    case .revoke: CommandHeader(.revokePrivileges, always: [.compute, .admin])
    case .grantRoles: CommandHeader(.grantRoles, always: [.compute, .admin])
    case .revokeRoles: CommandHeader(.revokeRoles, always: [.compute, .admin])
    }
  }
}
