import Metadata
import ProtocolMetadata

extension PrivilegeEvent {
  var wireKind: Kunlog_Metadata_V1_Event.OneOf_Kind {
    switch self {
    case .changed(let grant):
      .privilegesChanged(
        .with {
          $0.objectID = grant.objectID.rawValue
          $0.granteeID = grant.grantee?.rawValue ?? 0
          $0.privileges = grant.privileges.rawValue
          $0.grantOptions = grant.grantOptions.rawValue
          $0.grantorID = grant.grantor?.rawValue ?? 0
          if let kind = grant.scope.wire { $0.scope.kind = kind }
        })
    case .roleGranted(let membership):
      .roleGranted(
        .with {
          $0.roleID = membership.roleID.rawValue
          $0.memberID = membership.memberID.rawValue
          $0.admin = membership.isAdmin
        })
    case .roleRevoked(let role, let member):
      .roleRevoked(
        .with {
          $0.roleID = role.rawValue
          $0.memberID = member.rawValue
        })
    }
  }

}

/// nil for 0: PUBLIC as a grantee, the owner as a grantor.
func wireRole(_ wire: UInt32) -> ObjectID? { wire == 0 ? nil : ObjectID(rawValue: wire) }

/// nil for 0: all.
func wirePrivileges(_ wire: UInt32) -> Privileges? { wire == 0 ? nil : Privileges(rawValue: wire) }

extension PrivilegeCommand {
  var wireKind: Kunlog_Metadata_V1_Command.OneOf_Kind {
    switch self {
    case .grant(let privileges, let objects, let grantees, let withGrantOption, let scope, let grantor):
      .grantPrivileges(
        .with {
          $0.privileges = privileges?.rawValue ?? 0
          $0.objectIds = objects.map(\.rawValue)
          $0.granteeIds = grantees.map { $0?.rawValue ?? 0 }
          $0.withGrantOption = withGrantOption
          $0.grantorID = grantor?.rawValue ?? 0
          if let kind = scope.wire { $0.scope.kind = kind }
        })
    case .revoke(let privileges, let objects, let grantees, let grantOptionOnly, let scope, let grantor, let isCascade):
      .revokePrivileges(
        .with {
          $0.privileges = privileges?.rawValue ?? 0
          $0.objectIds = objects.map(\.rawValue)
          $0.granteeIds = grantees.map { $0?.rawValue ?? 0 }
          $0.grantOptionOnly = grantOptionOnly
          $0.grantorID = grantor?.rawValue ?? 0
          $0.cascade = isCascade
          if let kind = scope.wire { $0.scope.kind = kind }
        })
    case .grantRoles(let roles, let members, let withAdminOption):
      .grantRoles(
        .with {
          $0.roleIds = roles.map(\.rawValue)
          $0.memberIds = members.map(\.rawValue)
          $0.withAdminOption = withAdminOption
        })
    case .revokeRoles(let roles, let members, let adminOptionOnly):
      .revokeRoles(
        .with {
          $0.roleIds = roles.map(\.rawValue)
          $0.memberIds = members.map(\.rawValue)
          $0.adminOptionOnly = adminOptionOnly
        })
    }
  }

}

extension PrivilegeScope {
  fileprivate var wire: Kunlog_Metadata_V1_PrivilegeScope.OneOf_Kind? {
    switch self {
    case .object: nil
    case .column(let attribute): .column(UInt32(clamping: attribute))
    case .contents: .contents(true)
    case .new(.table, let role): .newTablesOf(role.rawValue)
    case .new(.sequence, let role): .newSequencesOf(role.rawValue)
    case .new(.function, let role): .newFunctionsOf(role.rawValue)
    case .new(.type, let role): .newTypesOf(role.rawValue)
    case .new(.schema, let role): .newSchemasOf(role.rawValue)
    case .withheld(.function, let role): .functionsWithheldBy(role.rawValue)
    case .withheld(.type, let role): .typesWithheldBy(role.rawValue)
    // No privilege fits these, and none fits the mark: the leader refuses them alike.
    case .new, .withheld: .closed(true)
    case .closed: .closed(true)
    }
  }

  init(_ wire: Kunlog_Metadata_V1_PrivilegeScope) {
    self =
      switch wire.kind {
      case nil: .object
      case .column(let attribute): .column(attribute: Int(attribute))
      case .contents: .contents
      case .newTablesOf(let role): .new(.table, of: ObjectID(rawValue: role))
      case .newSequencesOf(let role): .new(.sequence, of: ObjectID(rawValue: role))
      case .newFunctionsOf(let role): .new(.function, of: ObjectID(rawValue: role))
      case .newTypesOf(let role): .new(.type, of: ObjectID(rawValue: role))
      case .newSchemasOf(let role): .new(.schema, of: ObjectID(rawValue: role))
      case .functionsWithheldBy(let role): .withheld(.function, by: ObjectID(rawValue: role))
      case .typesWithheldBy(let role): .withheld(.type, by: ObjectID(rawValue: role))
      case .closed: .closed
      }
  }
}
