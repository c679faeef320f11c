import Metadata
import SQLPlanner
import SQLTypes

// `user_privileges`, `schema_privileges`, `table_privileges` and `column_privileges`.
extension MySQLCatalog {
  /// Only those who may read `mysql.user` see other users.
  var visibleUsers: [RoleDefinition] {
    image.roles.values.filter { role in objects.reader.map { $0 == role.id || image.readsMySQLUsers($0) } ?? true }
      .sorted { $0.name < $1.name }
  }

  func privilegeRows(_ relation: String) -> [CatalogRow] {
    let grants = Dictionary(grouping: image.grants.sorted { $0.key < $1.key }.flatMap(\.value), by: \.grantee)
    return visibleUsers.flatMap { role in
      var own = grants[role.id] ?? []
      if role.isSuperuser {
        let (database, all) = (WellKnown.firstDatabase, PrivilegeScope.contents.all(on: .database))
        own.removeAll { $0.objectID == database }
        own.append(
          PrivilegeGrant(objectID: database, grantee: role.id, privileges: all, grantOptions: all, scope: .contents))
      }
      var rows = own.flatMap { self.rows(of: $0, in: relation) }
      if rows.isEmpty, relation == "user_privileges" {
        rows = [["privilege_type": .text("USAGE"), "is_grantable": .yes(false)]]
      }
      for place in rows.indices { rows[place]["grantee"] = .text("'\(role.name)'@'%'") }
      return rows
    }
  }

  private func rows(of grant: PrivilegeGrant, in relation: String) -> [CatalogRow] {
    let (id, containers) = (grant.objectID, image.containers(of: grant.objectID))
    let table = image.asTable(id)
    let home: String? =
      switch grant.scope {
      case .column: "column_privileges"
      case .object where table != nil: "table_privileges"
      case .contents: image.schemas[id] == nil ? "user_privileges" : "schema_privileges"
      default: nil
      }
    guard home == relation, containers.last == WellKnown.firstDatabase else { return [] }
    let column = table?.columns.first { image.scope(ofColumn: $0.name, of: id) == grant.scope }
    return grant.mysqlWords.map {
      [
        "table_schema": .text(image.schemas[containers[0]]?.name ?? ""), "table_name": .text(table?.name ?? ""),
        "column_name": .text(column?.name ?? ""), "privilege_type": .text($0),
        "is_grantable": .yes(!grant.grantOptions.isEmpty),
      ]
    }
  }
}

extension PrivilegeGrant {
  /// Its privileges by their names in MySQL.
  package var mysqlWords: [String] {
    privileges.subtracting([.usage, .truncate, .connect, .temporary]).words
      + (scope == .contents && privileges.contains(.create) ? ["DROP", "ALTER"] : [])
  }
}
