import Metadata
import SQLite
import StorageEngine
import TabletSQL

/// The table `_kunlog_change`, in which triggers list the rows that change during `ShadowWork`, with their former values.
enum ChangeList {
  private static let triggers = ["_kunlog_inserted", "_kunlog_deleted", "_kunlog_updated", "_kunlog_moved"]

  /// Makes a tablet's file list its changes, within a transaction.
  static func create(_ connection: TabletConnection) throws(EngineFailure) -> FormerTable {
    try drop(connection)
    let id = connection.tablet
    let former = try FormerTable(connection, id)
    let database = try connection.database()
    let table = TabletSchema.tableName(id)
    let rowID = former.key.isEmpty ? [] : [former.rowID].compactMap(\.self)
    let names = rowID + former.allNames
    var declarations = rowID
    for name in former.allNames {
      // Keys must be equal, and expressions have the same values, as in the table.
      let column = try connection.checked { () throws(SQLiteError) in try database.column(name, of: table) }
      declarations.append(
        "\(TabletSchema.quoted(name)) \(column.type) COLLATE \(column.collation.isEmpty ? "BINARY" : column.collation)")
    }
    try connection.run(
      "CREATE TABLE _kunlog_change (_kunlog_number INTEGER PRIMARY KEY, _kunlog_present, "
        + "\(declarations.joined(separator: ", ")))")
    let columns = list(names)
    func note(_ row: String, isPresent: Bool) -> String {
      let values = names.map { "\(row).\(TabletSchema.quoted($0))" }.joined(separator: ", ")
      return "INSERT INTO _kunlog_change (_kunlog_present, \(columns)) VALUES (\(isPresent ? 1 : 0), \(values)); END"
    }
    let target = "ON \(TabletSchema.quoted(table)) BEGIN"
    try connection.run("CREATE TRIGGER _kunlog_inserted AFTER INSERT \(target) \(note("NEW", isPresent: false))")
    try connection.run("CREATE TRIGGER _kunlog_deleted AFTER DELETE \(target) \(note("OLD", isPresent: true))")
    try connection.run("CREATE TRIGGER _kunlog_updated AFTER UPDATE \(target) \(note("OLD", isPresent: true))")
    let key = list(former.keyNames)
    try connection.run(
      "CREATE TRIGGER _kunlog_moved AFTER UPDATE OF \(key) \(target) \(note("NEW", isPresent: false))")
    return former
  }

  /// Ends that, within a transaction, and drops the trees of an unfinished `IndexBuild`.
  static func drop(_ connection: TabletConnection) throws(EngineFailure) {
    let names = try connection.objects().keys.sorted()
    for name in names where triggers.contains(name) { try connection.run("DROP TRIGGER main.\(name)") }
    for name in names where name == "_kunlog_change" || name.hasPrefix(IndexTree.prefix) {
      try connection.run("DROP TABLE main.\(name)")
    }
  }

  static func list(_ names: [String]) -> String { names.map(TabletSchema.quoted).joined(separator: ", ") }
}
