import Metadata
import SQLTypes

// Privileges and memberships.

extension CatalogView {
  /// The same as `information_schema` shows it: without the objects that the session's role has no privilege on.
  var limited: CatalogView {
    var view = self
    let role = image.role(named: session.user)
    if role?.isSuperuser != true { view.reader = role?.id ?? ObjectID(rawValue: 0) }
    return view
  }

  func isShown(_ id: ObjectID) -> Bool {
    guard let reader, image.privilegeTarget(id) != nil else { return true }
    return !image.privileges(of: reader, onAnyColumnOf: id).isEmpty
  }

  func isShown(_ column: String, of id: ObjectID) -> Bool {
    guard let reader, let scope = image.scope(ofColumn: column, of: id) else { return true }
    return !image.privileges(of: reader, on: id, scope: scope).isEmpty
  }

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
    func name(_ role: ObjectID?) -> String { role.map { Self.quote(roleName($0.rawValue)) } ?? "" }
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
  private func entries(_ id: ObjectID, _ scope: PrivilegeScope) -> [PrivilegeGrant] {
    guard let target = image.privilegeTarget(id), let actual = image.owner(of: id) else { return [] }
    let owner = scope.creator ?? image.schemas[id].map { ObjectID(rawValue: shownOwner(of: $0)) } ?? actual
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
        "grantor": .oid(Self.bootstrapOwnerOID), "admin_option": .boolean($0.isAdmin),
      ]
    }
  }

  func defaultPrivileges() -> [CatalogRow] {
    let letters: [PrivilegeTarget: String] = [.table: "r", .sequence: "S", .function: "f", .type: "T", .schema: "n"]
    var rows: [CatalogRow] = []
    for id in image.databases.values.filter({ $0.name == session.database }).map(\.id) + schemas.map(\.id) {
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

  // MARK: information_schema

  private var grantedRelations: [Relation] { tables.map(Relation.table) + views.map(Relation.view) }

  /// A row for each privilege that the reader has granted or holds, with the columns that name the object.
  private func rows(_ grants: [PrivilegeGrant], naming object: [(String, StoredValue)]) -> [CatalogRow] {
    grants.filter { grant in
      guard let reader, let grantee = grant.grantee else { return true }
      return image.acts(reader, as: grantee) || grant.grantor.map { image.acts(reader, as: $0) } == true
    }.flatMap { grant in
      grant.privileges.words.map { word in
        let isGrantable = grant.grantee == image.owner(of: grant.objectID) || grant.grantOptions.words.contains(word)
        var row: CatalogRow = [
          "grantor": .name(roleName(grant.grantor?.rawValue ?? 0)),
          "grantee": .name(grant.grantee.map { roleName($0.rawValue) } ?? "PUBLIC"),
          "privilege_type": .text(word), "is_grantable": .text(isGrantable ? "YES" : "NO"),
        ]
        for (column, value) in object { row[column] = value }
        return row
      }
    }
  }

  private func naming(_ prefix: String, _ schema: ObjectID, _ name: String) -> [(String, StoredValue)] {
    [
      (prefix + "_catalog", .name(session.database)), (prefix + "_schema", .name(schemaName(schema))),
      (prefix + "_name", .name(name)),
    ]
  }

  func tablePrivileges() -> [CatalogRow] {
    grantedRelations.flatMap { rows(entries($0.id, .object), naming: naming("table", $0.schemaID, $0.name)) }.map {
      var row = $0
      row["with_hierarchy"] = .text(row["privilege_type"] == .text("SELECT") ? "YES" : "NO")
      return row
    }
  }

  /// Privileges on a whole table are listed for each of its columns.
  func columnPrivileges() -> [CatalogRow] {
    grantedRelations.flatMap { relation in
      let whole = entries(relation.id, .object)
      return (image.asTable(relation.id)?.columns ?? []).flatMap { column -> [CatalogRow] in
        guard let scope = image.scope(ofColumn: column.name, of: relation.id) else { return [] }
        var grants = whole + entries(relation.id, scope)
        for place in grants.indices { grants[place].privileges.formIntersection(scope.all(on: .table)) }
        return rows(
          grants, naming: naming("table", relation.schemaID, relation.name) + [("column_name", .name(column.name))])
      }
    }
  }

  func routinePrivileges() -> [CatalogRow] {
    routines.flatMap {
      rows(
        entries($0.id, .object),
        naming: naming("routine", $0.schemaID, $0.name) + naming("specific", $0.schemaID, "\($0.name)_\($0.id)"))
    }
  }
}
