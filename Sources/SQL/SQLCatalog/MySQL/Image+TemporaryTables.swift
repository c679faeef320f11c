import Metadata
import SQLTree

extension Image {
  /// The catalog's name for a table that a MySQL client has named. A session's temporary tables share one schema, but each
  /// belongs to a database and hides only that database's table.
  ///
  /// - Parameter current: the session's database.
  package func catalogName(_ name: RelationName, in current: String?) -> RelationName {
    func relation(in schema: String) -> Relation? {
      schemaNames[schema].flatMap { self.relation(named: name.name, in: $0) }
    }
    guard name.catalog == nil, case .table(let temporary)? = relation(in: "pg_temp"),
      let database = name.schema ?? current,
      let own = temporary.options[MySQLTable.databaseOption], own == database || relation(in: database) != nil
    else { return name }
    var found = name
    found.schema = own == database ? schemas[temporary.schemaID]?.name : database
    return found
  }
}
