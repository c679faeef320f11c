import Metadata
import SQLTree
import SQLTypes
import SessionModel

extension CatalogLookup {
  /// The tables and partitions for VACUUM or ANALYZE. Warns of names that are left out.
  ///
  /// - Parameter names: none stands for all tables of the database that the role owns.
  package func maintainedTables(_ names: [RelationName], _ verb: String, text: String) throws(SQLError) -> [ObjectID] {
    let image = session.image
    var tables: [ObjectID] = []
    for name in names {
      // The catalog's relations are not stored.
      guard name.schema != "pg_catalog",
        try optionalRelation(name) != nil || !name.name.hasPrefix("pg_")
      else { continue }
      guard case .table(let table) = try relation(name, text: text) else {
        session.report(
          .warning(.warning, "skipping \"\(name.name)\" --- cannot \(verb) non-tables or special system tables"))
        continue
      }
      if mayMaintain(table) {
        tables += image.family(of: table.id).map(\.id)
      } else {
        session.report(.warning(.warning, "skipping \"\(name.name)\" --- only table or database owner can \(verb) it"))
      }
    }
    if names.isEmpty {
      tables = image.tables.values.filter { table in
        image.schemas[table.schemaID].map { $0.session == nil || $0.session == session.reference } == true
          && mayMaintain(table)
      }.map(\.id).sorted()
    }
    return tables
  }

  private func mayMaintain(_ table: TableDefinition) -> Bool {
    (try? checkMayMaintain(table)) != nil
      || session.image.databases[session.databaseID].map { session.image.acts(session.roleID, as: $0.ownerID) } == true
  }
}
