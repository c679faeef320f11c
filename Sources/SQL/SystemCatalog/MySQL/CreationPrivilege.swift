import Metadata
import SQLPlanner
import SQLTypes

/// MySQL's privileges to create certain objects. PostgreSQL's grants lack them, so they are access settings of the role.
///
/// Earlier versions did not record them. So a role that is not strict also has them wherever they were not revoked.
package enum CreationPrivilege: String, CaseIterable {
  case temporaryTable = "create temporary tables"
  case view = "create view"
  case routine = "create routine"
  case event

  /// As in MySQL, a grant follows the database's name. nil stands for `*.*`.
  private func setting(for schema: SchemaDefinition?) -> String {
    rawValue.split(separator: " " as Character).joined(separator: "_")
      + (schema.map { "_" + String($0.name.utf8.fnvHash, radix: 16) } ?? "")
  }

  /// What GRANT and REVOKE have said about exactly this grantee and database; nil if nothing.
  package func isGranted(to role: ObjectID?, on schema: SchemaDefinition?, _ image: Image) -> Bool? {
    if let role, let flag = RoleAccess(role, image).flag(setting(for: schema)) { return flag }
    // Only GRANT ALL gives USAGE in this scope.
    let hasAll = (image.grants[schema?.id ?? WellKnown.firstDatabase] ?? []).contains {
      $0.grantee == role && $0.scope == .contents && $0.privileges.contains(.usage)
    }
    return hasAll ? true : nil
  }

  package func isHeld(by role: ObjectID, on schema: SchemaDefinition?, _ image: Image) -> Bool {
    let container = schema?.id ?? WellKnown.firstDatabase
    if let owner = image.owner(of: container), image.acts(role, as: owner) { return true }
    let grantees: [ObjectID?] = image.inheritedRoles(of: role) + [nil]
    let flags = grantees.flatMap { [isGranted(to: $0, on: schema, image), isGranted(to: $0, on: nil, image)] }
    if flags.contains(true) { return true }
    return !flags.contains(false) && !RoleAccess(role, image).isStrict
      && !image.privileges(of: role, on: container).isEmpty
  }

  /// - Parameter flag: nil after GRANT ALL and REVOKE ALL.
  package func commands(setting flag: Bool?, for role: ObjectID, on schema: SchemaDefinition?, _ image: Image)
    -> [Command]
  {
    image.properties(of: role).setting(
      .setting(name: RoleAccess.settingPrefix + setting(for: schema), value: flag == true ? "on" : "off"), flag != nil)
  }
}
