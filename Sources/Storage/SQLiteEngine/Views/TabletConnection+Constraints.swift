import SQLTypes
import StorageEngine
import TabletSQL

extension TabletConnection {
  /// The name of `Image.identifyingKey` in a tablet without a primary key. A fork may have another definition than the catalog.
  func identifyingIndex() throws(EngineFailure) -> String? {
    guard try rowLocking().hasHiddenKey else { return nil }
    let name = TabletSchema.literal(.text(TabletSchema.tableName(tablet)))
    return try rows(
      """
      SELECT i.name FROM pragma_index_list(\(name)) i WHERE i."unique" AND NOT i.partial AND NOT EXISTS (
        SELECT 1 FROM pragma_index_info(i.name) WHERE cid NOT IN (SELECT cid FROM pragma_table_xinfo(\(name)) WHERE "notnull"))
      ORDER BY length(i.name), i.name
      """
    ).first?.first?.textValue
  }

  /// Removes NOT NULL and UNIQUE from a fork's schema, so that it can hold rows that are older than these constraints.
  /// Call it within a transaction of an applier, which ignores CHECK anyway. No statement may write the fork afterwards.
  ///
  /// - Parameter kept: the name of an index that stays unique.
  func dropConstraints(except kept: String?) throws(EngineFailure) {
    let name = TabletSchema.literal(.text(TabletSchema.tableName(tablet)))
    let table = try objects()[TabletSchema.tableName(tablet)]?.text ?? ""
    let version = (try integer("PRAGMA main.schema_version") ?? 0) + 1
    try changeSchema { () throws(EngineFailure) in
      try execute([
        "PRAGMA writable_schema = ON",
        "UPDATE main.sqlite_schema SET sql = \(TabletSchema.literal(.text(TabletSchema.withoutNotNull(table)))) "
          + "WHERE name = \(name)",
        "UPDATE main.sqlite_schema SET sql = 'CREATE' || substr(sql, length('CREATE UNIQUE ')) "
          + "WHERE tbl_name = \(name) AND substr(sql, 1, length('CREATE UNIQUE ')) = 'CREATE UNIQUE ' "
          + "AND name IS NOT \(TabletSchema.literal(kept.map(StoredValue.text) ?? .null))",
        "PRAGMA main.schema_version = \(version)", "PRAGMA writable_schema = RESET",
      ])
    }
  }
}
