import Metadata
import MySQLTables

/// Chooses the names that tables have in MySQL.
package enum TableNames {
  private static let reservedDatabases = [
    "mysql", "sys", "information_schema", "performance_schema", MySQLRowStore.ownDatabase,
  ]

  /// The name for a tablet's table, and the one to take if that is in use. nil: the image does not have the table.
  static func places(of tablet: TabletID, table id: ObjectID, in image: Image) -> [TablePlace]? {
    guard let table = image.tables[id], let schema = image.schemas[table.schemaID],
      let database = image.databases[schema.databaseID ?? WellKnown.firstDatabase]
    else { return nil }
    // The schemas of the first database are the databases that MySQL's clients see.
    let prefix = database.id == WellKnown.firstDatabase ? "" : database.name + "_"
    return places(of: tablet, named: table.name, in: schema.name == "public" ? database.name : prefix + schema.name)
  }

  static func places(of tablet: TabletID, named name: String, in database: String) -> [TablePlace] {
    let folder = MySQLTable.identifier(
      database, suffix: reservedDatabases.contains(database.lowercased()) ? "kunlog" : nil)
    return [nil, "\(tablet)"].map { TablePlace(database: folder, name: MySQLTable.identifier(name, suffix: $0)) }
  }
}
