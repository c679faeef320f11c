import Metadata

/// A MySQL database becomes a schema of the cluster's first database.
struct MySQLAdapter: Adapter {
  func connect(to address: ServerAddress, _ sockets: Sockets) throws -> any Database {
    try MySQLDatabase(address, sockets)
  }

  func home(of plan: ImportPlan, _ login: ImportControl.Login) throws -> ImportHome {
    guard let mysql = login.mysql else { throw ImportFailure("no compute node serves MySQL's protocol") }
    return ImportHome(
      target: mysql.with(database: plan.database), stream: login.postgres, server: mysql.with(database: ""),
      schema: plan.database)
  }

  func bookmarkLayout(_ plan: ImportPlan) -> BookmarkLayout {
    BookmarkLayout(name: plan.ownName, textType: "longtext", listing: "SHOW TABLES")
  }

  func value(fromStream value: [UInt8], of column: ImportedTable.Column) -> [UInt8] { column.fromPostgres(value) }
}
