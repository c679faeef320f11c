import Metadata
import SQLTypes

// Privileges and memberships. The log does not record grantors, so the owner is shown as the grantor of all.

extension CatalogView {
  /// `relacl` and its kin; NULL if nothing was granted.
  func accessList(_ id: ObjectID, _ scope: PrivilegeScope = .object) -> StoredValue {
    guard image.grants[id]?.contains(where: { $0.scope == scope || scope == .object && $0.scope == .closed }) == true
    else { return .null }
    let (owner, grants) = entries(id, scope)
    return .text(
      ArrayText.text(
        grants.map { grant in
          let letters = AccessList.names.filter { grant.privileges.words.contains($0.name) }.map {
            "\($0.letter)" + (grant.grantOptions.words.contains($0.name) ? "*" : "")
          }
          return "\(grant.grantee.map(listedName) ?? "")=\(letters.joined())/\(listedName(owner))"
        }))
  }

  private func listedName(_ role: ObjectID) -> String { Self.quote(roleName(role.rawValue)) }

  /// The grants, after that of the owner where PostgreSQL lists it.
  private func entries(_ id: ObjectID, _ scope: PrivilegeScope) -> (owner: ObjectID, grants: [PrivilegeGrant]) {
    let owner =
      scope.creator ?? image.schemas[id].map { ObjectID(rawValue: shownOwner(of: $0)) } ?? image.owner(of: id)
      ?? WellKnown.firstRole
    let grants = (image.grants[id] ?? []).filter { $0.scope == scope && $0.grantee != owner }
    guard let target = image.privilegeTarget(id), scope == .object || target == .database else {
      return (owner, grants)
    }
    return (owner, [PrivilegeGrant(objectID: id, grantee: owner, privileges: scope.all(on: target))] + grants)
  }

  func members() -> [CatalogRow] {
    image.memberships.sorted { $0.key < $1.key }.flatMap(\.value).map {
      [
        "roleid": .oid($0.roleID.rawValue), "member": .oid($0.memberID.rawValue),
        "grantor": .oid(Self.bootstrapOwnerOID), "admin_option": .boolean($0.isAdmin),
      ]
    }
  }

  func defaultPrivileges() -> [CatalogRow] {
    var rows: [CatalogRow] = []
    for id in image.databases.values.filter({ $0.name == session.database }).map(\.id) + schemas.map(\.id) {
      for scope in Set((image.grants[id] ?? []).map(\.scope)).sorted() {
        guard let creator = scope.creator else { continue }
        rows.append([
          "oid": .number(Int(ObjectID.firstUser.rawValue) + rows.count), "defaclrole": .oid(creator.rawValue),
          "defaclnamespace": .oid(image.schemas[id]?.id.rawValue ?? 0),
          "defaclobjtype": .text(scope == .newTables(of: creator) ? "r" : "S"), "defaclacl": accessList(id, scope),
        ])
      }
    }
    return rows
  }

  func tablePrivileges() -> [CatalogRow] {
    (tables.map(Relation.table) + views.map(Relation.view)).flatMap { relation in
      let (owner, grants) = entries(relation.id, .object)
      return grants.flatMap { grant in
        grant.privileges.words.map { word -> CatalogRow in
          let isGrantable = grant.grantee == owner || grant.grantOptions.words.contains(word)
          return [
            "grantor": .name(roleName(owner.rawValue)),
            "grantee": .name(grant.grantee.map { roleName($0.rawValue) } ?? "PUBLIC"),
            "table_catalog": .name(session.database), "table_schema": .name(schemaName(relation.schemaID)),
            "table_name": .name(relation.name),
            "privilege_type": .text(word), "is_grantable": .text(isGrantable ? "YES" : "NO"),
            "with_hierarchy": .text(word == "SELECT" ? "YES" : "NO"),
          ]
        }
      }
    }
  }
}
