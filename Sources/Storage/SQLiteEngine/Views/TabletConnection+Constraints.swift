import SQLTypes
import StorageEngine
import TabletSQL

extension TabletConnection {
  /// Removes NOT NULL and UNIQUE from a fork's schema, so that it can hold rows that are older than these constraints.
  /// Call it within a transaction of an applier, which ignores CHECK anyway. No statement may write the fork afterwards.
  func dropConstraints() throws(EngineFailure) {
    let name = TabletSchema.literal(.text(TabletSchema.tableName(tablet)))
    let table = try rows("SELECT sql FROM main.sqlite_schema WHERE name = \(name)").first?.first?.textValue ?? ""
    let version = (try integer("PRAGMA main.schema_version") ?? 0) + 1
    try changeSchema { () throws(EngineFailure) in
      try execute([
        "PRAGMA writable_schema = ON",
        "UPDATE main.sqlite_schema SET sql = \(TabletSchema.literal(.text(TabletSchema.withoutNotNull(table)))) "
          + "WHERE name = \(name)",
        "UPDATE main.sqlite_schema SET sql = 'CREATE' || substr(sql, length('CREATE UNIQUE ')) "
          + "WHERE tbl_name = \(name) AND substr(sql, 1, length('CREATE UNIQUE ')) = 'CREATE UNIQUE '",
        "PRAGMA main.schema_version = \(version)", "PRAGMA writable_schema = RESET",
      ])
    }
  }
}
