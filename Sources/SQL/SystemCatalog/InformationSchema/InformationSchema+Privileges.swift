import Metadata
import SQLPlanner
import SQLTypes

// Privileges and roles.
extension InformationSchema {
  private var grantedRelations: [Relation] { objects.tables.map(Relation.table) + objects.views.map(Relation.view) }

  /// A row for each privilege that the reader has granted or holds, with the columns that name the object.
  private func rows(_ grants: [PrivilegeGrant], naming object: CatalogRow) -> [CatalogRow] {
    grants.filter { grant in
      guard let reader = objects.reader, let grantee = grant.grantee else { return true }
      return image.acts(reader, as: grantee) || grant.grantor.map { image.acts(reader, as: $0) } == true
    }.flatMap { grant in
      grant.privileges.words.map { word in
        let isGrantable = grant.grantee == image.owner(of: grant.objectID) || grant.grantOptions.words.contains(word)
        return object + [
          "grantor": .name(names.roleName(grant.grantor?.rawValue ?? 0)),
          "grantee": .name(grant.grantee.map { names.roleName($0.rawValue) } ?? "PUBLIC"),
          "privilege_type": .text(word), "is_grantable": .text(isGrantable ? "YES" : "NO"),
        ]
      }
    }
  }

  func tablePrivileges() -> [CatalogRow] {
    grantedRelations.flatMap {
      rows(CatalogGrants(objects).entries($0.id, .object), naming: naming("table", $0.schemaID, $0.name))
    }.map {
      var row = $0
      row["with_hierarchy"] = .text(row["privilege_type"] == .text("SELECT") ? "YES" : "NO")
      return row
    }
  }

  /// Privileges on a whole table are listed for each of its columns.
  func columnPrivileges() -> [CatalogRow] {
    grantedRelations.flatMap { relation in
      let whole = CatalogGrants(objects).entries(relation.id, .object)
      return (image.asTable(relation.id)?.columns ?? []).flatMap { column -> [CatalogRow] in
        guard let scope = image.scope(ofColumn: column.name, of: relation.id) else { return [] }
        var grants = whole + CatalogGrants(objects).entries(relation.id, scope)
        for place in grants.indices { grants[place].privileges.formIntersection(scope.all(on: .table)) }
        return rows(
          grants, naming: naming("table", relation.schemaID, relation.name) + ["column_name": .name(column.name)])
      }
    }
  }

  func routinePrivileges() -> [CatalogRow] {
    objects.routines.flatMap { rows(CatalogGrants(objects).entries($0.id, .object), naming: naming($0)) }
  }

  /// The privileges that one of the session's roles has granted or holds.
  func ofEnabledRoles(_ privileges: (Self) -> [CatalogRow]) -> [CatalogRow] {
    let enabled = Set(enabledRoles().map { $0["role_name"] })
    return privileges(self).filter { enabled.contains($0["grantor"]) || enabled.contains($0["grantee"]) }
  }

  func typePrivileges() -> [CatalogRow] {
    let ofTypes = composites.map { type, _ in
      (type.schemaID, type.name, CatalogGrants(objects).entries(type.id, .object))
    }
    // Everybody may use the row type of a relation.
    let ofRelations = tablesAndViews.map { table in
      var grants = [table.ownerID, nil].map { PrivilegeGrant(objectID: table.id, grantee: $0, privileges: .usage) }
      for place in grants.indices { grants[place].grantor = table.ownerID }
      return (table.schemaID, table.name, grants)
    }
    return (ofTypes + ofRelations).flatMap { schema, name, grants in
      rows(grants, naming: naming("udt", schema, name) + ["privilege_type": .text("TYPE USAGE")])
    }
  }

  func usagePrivileges() -> [CatalogRow] {
    func usage(_ kind: String, _ id: ObjectID, _ schema: ObjectID, _ name: String) -> [CatalogRow] {
      let object = naming("object", schema, name) + ["object_type": .text(kind)]
      let all = rows(CatalogGrants(objects).entries(id, .object), naming: object)
      return all.filter { $0["privilege_type"] == .text("USAGE") }
    }
    return definedDomains.flatMap { usage("DOMAIN", $0.type.id, $0.type.schemaID, $0.type.name) }
      + objects.sequences.flatMap { usage("SEQUENCE", $0.id, $0.schemaID, $0.name) }
  }

  func enabledRoles() -> [CatalogRow] {
    let all = PredefinedRole.allCases.map(\.id) + image.roles.keys.sorted()
    return all.filter { image.acts(objects.sessionRole, as: $0) }.map {
      ["role_name": .name(names.roleName($0.rawValue))]
    }
  }

  func applicableRoles() -> [CatalogRow] {
    CatalogGrants(objects).memberships.filter { image.acts(objects.sessionRole, as: $0.memberID) }.map {
      [
        "grantee": .name(names.roleName($0.memberID.rawValue)), "role_name": .name(names.roleName($0.roleID.rawValue)),
        "is_grantable": .yes($0.isAdmin),
      ]
    }
  }
}
