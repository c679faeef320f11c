import Metadata
import SQLPlan
import SQLTypes

// Privileges on tables, columns and routines.
extension InformationSchema {
  private var grantedRelations: [Relation] { objects.tables.map(Relation.table) + objects.views.map(Relation.view) }

  /// A row for each privilege that the reader has granted or holds, with the columns that name the object.
  private func rows(_ grants: [PrivilegeGrant], naming object: [(String, StoredValue)]) -> [CatalogRow] {
    grants.filter { grant in
      guard let reader = objects.reader, let grantee = grant.grantee else { return true }
      return image.acts(reader, as: grantee) || grant.grantor.map { image.acts(reader, as: $0) } == true
    }.flatMap { grant in
      grant.privileges.words.map { word in
        let isGrantable = grant.grantee == image.owner(of: grant.objectID) || grant.grantOptions.words.contains(word)
        var row: CatalogRow = [
          "grantor": .name(names.roleName(grant.grantor?.rawValue ?? 0)),
          "grantee": .name(grant.grantee.map { names.roleName($0.rawValue) } ?? "PUBLIC"),
          "privilege_type": .text(word), "is_grantable": .text(isGrantable ? "YES" : "NO"),
        ]
        for (column, value) in object { row[column] = value }
        return row
      }
    }
  }

  private func naming(_ prefix: String, _ schema: ObjectID, _ name: String) -> [(String, StoredValue)] {
    [
      (prefix + "_catalog", .name(session.database)), (prefix + "_schema", .name(names.schemaName(schema))),
      (prefix + "_name", .name(name)),
    ]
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
          grants, naming: naming("table", relation.schemaID, relation.name) + [("column_name", .name(column.name))])
      }
    }
  }

  func routinePrivileges() -> [CatalogRow] {
    objects.routines.flatMap {
      rows(
        CatalogGrants(objects).entries($0.id, .object),
        naming: naming("routine", $0.schemaID, $0.name) + naming("specific", $0.schemaID, "\($0.name)_\($0.id)"))
    }
  }
}
