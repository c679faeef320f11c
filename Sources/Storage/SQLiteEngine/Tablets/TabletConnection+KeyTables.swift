import Metadata
import StorageEngine
import TabletSQL

/// The key tables of GIN indexes in a tablet's file, and the triggers that keep them current (`KeyTable`). Call these
/// methods within a transaction.
extension TabletConnection {
  /// Drops an index with its key tables, if it exists.
  func dropIndex(_ id: ObjectID) throws(EngineFailure) {
    for name in [TabletSchema.indexName(id), TabletSchema.sortedName(id)] {
      try run("DROP INDEX IF EXISTS main.\(TabletSchema.quoted(name))")
    }
    let prefix = KeyTable.prefix(id)
    for type in ["trigger", "table"] {
      for name in try names(type) where name.hasPrefix(prefix) {
        try run("DROP \(type) main.\(TabletSchema.quoted(name))")
      }
    }
  }

  /// The triggers, or the key tables.
  func names(_ type: String) throws(EngineFailure) -> [String] {
    try objects().filter { $1.type == type && $0.hasPrefix("k") && $0.dropFirst().first?.isNumber == true }.keys
      .sorted()
  }

  /// Gives the key tables of indexes the names that belong to other ids, and drops their triggers.
  func renumberKeyTables(_ ids: [(old: ObjectID, new: ObjectID)]) throws(EngineFailure) {
    for (old, _) in ids {
      for name in try names("trigger") where name.hasPrefix(KeyTable.prefix(old)) {
        try run("DROP TRIGGER main.\(TabletSchema.quoted(name))")
      }
    }
    let tables = try names("table")
    var renamed: [(from: String, to: String)] = []
    for (old, new) in ids {
      let prefix = KeyTable.prefix(old)
      for name in tables where name.hasPrefix(prefix) {
        renamed.append((name, KeyTable.prefix(new) + name.dropFirst(prefix.count)))
      }
    }
    // In two steps, as one may get the name that another one has had.
    for (from, to) in renamed {
      try run("ALTER TABLE main.\(TabletSchema.quoted(from)) RENAME TO \(TabletSchema.quoted("~" + to))")
    }
    for (_, to) in renamed {
      try run("ALTER TABLE main.\(TabletSchema.quoted("~" + to)) RENAME TO \(TabletSchema.quoted(to))")
    }
  }

  /// Deletes all rows of a tablet. Its triggers would do that row by row.
  func deleteAllRows(of tablet: TabletID) throws(EngineFailure) {
    let triggers = try rows("SELECT name, sql FROM sqlite_schema WHERE type = 'trigger' ORDER BY name")
    for row in triggers { try run("DROP TRIGGER \(TabletSchema.quoted(row[0].textValue ?? ""))") }
    for name in try names("table") { try run("DELETE FROM \(TabletSchema.quoted(name))") }
    try run("DELETE FROM \(TabletSchema.quoted(TabletSchema.tableName(tablet)))")
    for row in triggers { try run(row[1].textValue ?? "") }
  }
}
