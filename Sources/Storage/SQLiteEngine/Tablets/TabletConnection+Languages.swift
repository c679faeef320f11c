import Metadata
import SQLTypes
import SQLite
import StorageEngine
import TabletSQL

/// The B-trees in the order of a language (`IndexDefinition.languages`), which can change with ICU's version.
///
/// A file's `application_id` is the version that has sorted them. The engine sorts them again before it uses a file with
/// another version (`TabletFile.admit`), so all files in use have this process's order.
extension TabletConnection {
  /// Call it in each transaction that may create such a tree.
  func noteLanguageVersion() throws(EngineFailure) {
    try execute(["PRAGMA main.application_id = \(SQLiteDatabase.languageVersion)"])
  }

  /// The trees that another version has sorted, or whose rows it has chosen. A unique index might fail in one replica alone.
  func outdatedTrees(among objects: SchemaObjects) throws(EngineFailure) -> [String] {
    guard try integer("PRAGMA main.application_id") != SQLiteDatabase.languageVersion else { return [] }
    return objects.filter {
      $1.text.hasPrefix("CREATE INDEX ") && $1.text.contains(SQLType.localeCollationPrefix)
    }.keys.sorted()
  }

  /// Sorts those again, and leaves nothing in the write-ahead log. Blocks.
  func sortOutdatedTrees() throws(EngineFailure) {
    try inTransaction { () throws(EngineFailure) in
      for name in try outdatedTrees(among: objects()) { try run("REINDEX main.\(TabletSchema.quoted(name))") }
      try noteLanguageVersion()
    }
    try run("PRAGMA main.wal_checkpoint(TRUNCATE)")
  }

  /// Drops the trees that these indexes do not have, or have with other languages.
  func dropSortedTrees(except indexes: [IndexDefinition], of table: TableDefinition) throws(EngineFailure) {
    for name in try objects().filter({ $1.type == "index" && $0.hasSuffix(TabletSchema.sortedSuffix) }).keys.sorted() {
      let stored = try rows("SELECT coll FROM pragma_index_xinfo('\(name)', 'main') WHERE key ORDER BY seqno").map {
        $0[0].textValue.flatMap { $0.hasPrefix(SQLType.localeCollationPrefix) ? $0 : nil }
      }
      let wanted = indexes.first { TabletSchema.sortedName($0.id) == name }?.languages(in: table) ?? []
      guard wanted.isEmpty || !stored.starts(with: wanted.map { $0?.sqliteLanguageName }) else { continue }
      try run("DROP INDEX main.\(TabletSchema.quoted(name))")
    }
  }
}
