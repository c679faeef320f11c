import Metadata
import SQLPlan
import SQLTypes

/// Privileges and memberships as `pg_catalog` shows them.
struct CatalogGrants: CatalogPart {
  let objects: CatalogView
  init(_ objects: CatalogView) { self.objects = objects }

  /// `relacl` and its kin; NULL if the object has the privileges that it starts with.
  func accessList(_ id: ObjectID, _ scope: PrivilegeScope = .object) -> StoredValue {
    let grants = image.grants[id] ?? []
    let isChanged =
      image.functions[id] != nil
      ? grants != [PrivilegeGrant(objectID: id, grantee: nil, privileges: .execute)]
      : grants.contains { $0.scope == scope || scope == .object && $0.scope == .closed }
    return isChanged ? text(entries(id, scope)) : .null
  }

  private func text(_ entries: [PrivilegeGrant]) -> StoredValue {
    func name(_ role: ObjectID?) -> String { role.map { Quoting.name(names.roleName($0.rawValue)) } ?? "" }
    return .text(
      ArrayText.text(
        entries.map { grant in
          let letters = AccessList.names.filter { grant.privileges.words.contains($0.name) }.map {
            "\($0.letter)" + (grant.grantOptions.words.contains($0.name) ? "*" : "")
          }
          return "\(name(grant.grantee))=\(letters.joined())/\(name(grant.grantor))"
        }))
  }

  /// The grants, each with its grantor, and with the owner's own where PostgreSQL lists that.
  func entries(_ id: ObjectID, _ scope: PrivilegeScope) -> [PrivilegeGrant] {
    guard let target = image.privilegeTarget(id), let actual = image.owner(of: id) else { return [] }
    let owner = scope.creator ?? image.schemas[id].map { ObjectID(rawValue: objects.shownOwner(of: $0)) } ?? actual
    let (all, supported) = (image.grants[id] ?? [], image.supportedGrants(on: id))
    var grants = (supported.filter(all.contains) + all.filter { !supported.contains($0) }).filter {
      $0.scope == scope && $0.grantee != owner
    }
    var isPublicFirst = target.isPublicByDefault || target == .database && scope == .object
    if case .new(let kind, _) = scope, kind.isPublicByDefault, target == .database,
      !all.contains(where: { $0.scope == .withheld(kind, by: owner) })
    {
      grants.insert(PrivilegeGrant(objectID: id, grantee: nil, privileges: kind.all), at: 0)
      isPublicFirst = true
    }
    if scope == .object || target == .database {
      let place = isPublicFirst && grants.first.map { $0.grantee == nil } == true ? 1 : 0
      grants.insert(PrivilegeGrant(objectID: id, grantee: owner, privileges: scope.all(on: target)), at: place)
    }
    for place in grants.indices where grants[place].grantor == nil { grants[place].grantor = owner }
    return grants
  }

  func members() -> [CatalogRow] {
    (PredefinedRole.memberships + image.memberships.sorted { $0.key < $1.key }.flatMap(\.value)).map {
      [
        "roleid": .oid($0.roleID.rawValue), "member": .oid($0.memberID.rawValue),
        "grantor": .oid(CatalogOID.bootstrapOwner), "admin_option": .boolean($0.isAdmin),
      ]
    }
  }

  func defaultPrivileges() -> [CatalogRow] {
    let letters: [PrivilegeTarget: String] = [.table: "r", .sequence: "S", .function: "f", .type: "T", .schema: "n"]
    var rows: [CatalogRow] = []
    for id in image.databases.values.filter({ $0.name == session.database }).map(\.id) + names.schemas.map(\.id) {
      let scopes = (image.grants[id] ?? []).map { grant -> PrivilegeScope in
        if case .withheld(let kind, let creator) = grant.scope { .new(kind, of: creator) } else { grant.scope }
      }
      for scope in Set(scopes).sorted() {
        guard case .new(let kind, let creator) = scope else { continue }
        rows.append([
          "oid": .number(Int(ObjectID.firstUser.rawValue) + rows.count), "defaclrole": .oid(creator.rawValue),
          "defaclnamespace": .oid(image.schemas[id]?.id.rawValue ?? 0),
          "defaclobjtype": .text(letters[kind] ?? ""), "defaclacl": text(entries(id, scope)),
        ])
      }
    }
    return rows
  }
}
